import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { violated } from '../support/mutants.js';
import { nightly, sized } from '../support/nightly.js';
import { PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { repeatIfUnlucky, searchFor } from '../support/repeat-run.js';
import { lacksDocker } from '../support/requirements.js';
import { runInDocker } from '../support/run-in-docker.js';

/** Runs a system with a bug until a checker finds something. */
const untilFound = (checker: string, args: readonly string[], folder?: string) =>
  searchFor(
    (record) => violated(record).includes(checker),
    (seed) => runInDocker(seed, args, folder),
  );

describe.skipIf(await lacksDocker())('assay run --backend docker', () => {
  // Nightly only, because `.ci/run` already certifies the reference Raft in Docker for every commit.
  nightly(it.each(['raft', 'pbft']))(
    "finds %s valid with the README's command, under each of its faults",
    async (system) => {
      const readme = readFileSync(join(PACKAGE_ROOT, 'README.md'), 'utf8');
      const [, flags = ''] = new RegExp(`^npx --no assay run ${system} --backend docker (.*)`, 'm').exec(readme) ?? [];
      const { verdict, counts, checks } = await repeatIfUnlucky((seed) =>
        runInDocker(seed, [system, ...flags.split(' ')]),
      );
      expect(verdict).toBe('valid');
      for (const kind of ['cut', 'kill', 'clock-jump']) expect(counts.faults[kind]?.confirmed, kind).toBeGreaterThan(0);
      expect(counts.leaderChanges).toBeGreaterThan(0);
      expect(counts.traceEvents).toBeGreaterThan(1000);
      const judged = checks.filter(({ caveat }) => caveat !== 'not-judged').map(({ checker }) => checker);
      expect(judged).toEqual(expect.arrayContaining(['linearizability', `${system}-steps`]));
    },
  );

  nightly(it)('detects a stale read if followers answer reads, and the report explains it', async () => {
    const folder = temporaryFolder();
    const args = ['raft', '--reads', 'follower', '--nemesis', 'partition', '--time-limit', '15'];
    const record = await untilFound('linearizability', args, folder);
    expect(record.verdict).toBe('invalid');
    expect(violated(record)).toEqual(['linearizability']);
    expect(readFileSync(join(folder, 'results', record.id, 'report.html'), 'utf8')).toContain('stale-read');
  });

  it('detects acknowledgements before fsync in the traces, without any fault', async () => {
    const args = ['raft', '--mutant', 'persist-ack-before-fsync', '--nodes', '3', '--nemesis', 'none'];
    const record = await repeatIfUnlucky((seed) => runInDocker(seed, [...args, '--time-limit', '2', '--rate', '20']));
    expect(violated(record)).toContain('raft-safety');
  });

  nightly(it)('detects acknowledgements before fsync under power failures', async () => {
    const args = ['raft', '--mutant', 'persist-ack-before-fsync', '--nemesis', 'power', '--time-limit', '15'];
    const record = await untilFound('raft-safety', args);
    expect(record.verdict).toBe('invalid');
    expect(violated(record)).toContain('raft-safety');
  });

  it('finds etcd valid, a server from another project', async () => {
    const folder = temporaryFolder();
    const faults = sized('kill:target=leader,interval=1s,duration=4s,rounds=1', 'partition,kill,pause');
    const args = ['etcd', '--nodes', '3', '--nemesis', faults, '--time-limit', sized('7', '25')];
    const { id, verdict, narrative, checks } = await repeatIfUnlucky((seed) => runInDocker(seed, args, folder));
    expect(narrative.join(' ')).toContain('No violation was found');
    expect(verdict).toBe('valid');
    expect(checks.map(({ checker }) => checker)).toContain('steady-service');
    const messages = checks.find(({ checker }) => checker === 'raft-messages');
    expect(messages?.facts['checked CommitQuorum'], messages?.summary).toBeGreaterThan(0);
    // The history must record sync times (`syncUs`): without them, steady-service judges nothing.
    const history = gunzipSync(readFileSync(join(folder, 'results', id, 'history.ndjson.gz')));
    expect(history.includes('"syncUs":')).toBe(true);
  });
});
