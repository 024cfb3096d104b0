import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { type RunRecord, runRecordSchema } from '../../src/store/run-record.js';
import { assay, temporaryFolder } from '../support/program.js';
import { lacksDocker } from '../support/requirements.js';
import { runUntil } from '../support/run-until.js';

interface Found {
  readonly exitCode: number | undefined;
  readonly record: RunRecord;
  readonly report: string;
  /** The run's folder. */
  readonly stored: string;
}

/** Runs the program in containers and returns what it found, and its report. */
async function verdictOf(seed: number, args: readonly string[]): Promise<Found> {
  const folder = temporaryFolder();
  const { exitCode, stdout } = await assay(folder, [
    'run',
    ...args,
    ...['--seed', String(seed), '--backend', 'docker', '--json'],
  ]);
  const record = runRecordSchema.parse(JSON.parse(stdout));
  const stored = join(folder, 'results', record.id);
  return { exitCode, record, stored, report: readFileSync(join(stored, 'report.html'), 'utf8') };
}

const violated = (record: RunRecord) =>
  record.checks.filter(({ verdict }) => verdict === 'invalid').map(({ checker }) => checker);

/** Runs a correct system until there is enough evidence. An invalid verdict is final. */
const judged = (...args: string[]) =>
  runUntil(
    (seed) => verdictOf(seed, args),
    ({ record }) => record.verdict !== 'unknown',
  );

/** Runs a system with a bug until a checker finds something. */
const untilFound = (checker: string, ...args: string[]) =>
  runUntil(
    (seed) => verdictOf(seed, args),
    ({ record }) => violated(record).includes(checker),
  );

describe.skipIf(await lacksDocker())('assay run --backend docker', () => {
  it('finds the reference Raft valid, with a confirmed fault of each kind and a leader change', async () => {
    const { exitCode, record } = await judged('raft', '--nemesis', 'partition,kill,pause,clock', '--time-limit', '25');
    expect(record.narrative.join(' ')).toContain('No violation was found');
    expect(exitCode).toBe(0);
    for (const kind of ['cut', 'kill', 'pause']) expect(record.counts.faults[kind]?.confirmed).toBeGreaterThan(0);
    expect(record.counts.leaderChanges).toBeGreaterThan(0);
    expect(record.counts.traceEvents).toBeGreaterThan(1000);
  });

  it('detects a stale read if followers answer reads, and the report explains it', async () => {
    const { exitCode, record, report } = await untilFound(
      'linearizability',
      ...['raft', '--reads', 'follower', '--nemesis', 'partition', '--time-limit', '15'],
    );
    expect(exitCode).toBe(1);
    expect(violated(record)).toEqual(['linearizability']);
    expect(report).toContain('stale-read');
  });

  it('detects acknowledgements before fsync under power failures', async () => {
    const { exitCode, record } = await untilFound(
      'raft-safety',
      ...['raft', '--mutant', 'persist-ack-before-fsync', '--nemesis', 'power', '--time-limit', '15'],
    );
    expect(exitCode).toBe(1);
    expect(violated(record)).toContain('raft-safety');
  });

  it('finds etcd valid, a server from another project', async () => {
    const { exitCode, record, stored } = await judged(
      ...['etcd', '--nodes', '3', '--nemesis', 'partition,kill,pause', '--time-limit', '25'],
    );
    expect(record.narrative.join(' ')).toContain('No violation was found');
    expect(exitCode).toBe(0);
    expect(record.checks.map(({ checker }) => checker)).toContain('steady-service');
    // Without this measurement, steady-service judges nothing.
    expect(gunzipSync(readFileSync(join(stored, 'history.ndjson.gz'))).includes('"syncUs":')).toBe(true);
  });
});
