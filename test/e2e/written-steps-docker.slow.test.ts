import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, inject, it } from 'vitest';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import { compileTo } from '../support/compile.js';
import { removeImagesOf } from '../support/docker.js';
import { nightly } from '../support/nightly.js';
import { assay, PACKAGE_ROOT } from '../support/program.js';
import { repeatIfUnlucky, searchFor } from '../support/repeat-run.js';
import { lacksDocker, lacksGo } from '../support/requirements.js';
import { runInDocker } from '../support/run-in-docker.js';

const SOURCES = join(PACKAGE_ROOT, 'test/guests/go/raft');

const lacksTools = (await lacksDocker()) || (await lacksGo());

describe.skipIf(lacksTools)('a Raft in Go that writes its steps in containers', () => {
  const folder = mkdtempSync(join(inject('sharedFolder'), 'go-raft-'));
  const system = ['go-raft', '--bin', join(folder, 'raft'), '--rate', '20'];

  beforeAll(async () => {
    mkdirSync(join(folder, 'systems'));
    writeFileSync(
      join(folder, 'systems/go-raft.mts'),
      `export { default } from ${JSON.stringify(join(SOURCES, 'adapter.ts'))};`,
    );
    await compileTo(join(folder, 'raft'), { compiler: 'go', args: [], folder: 'go/raft', env: { CGO_ENABLED: '0' } });
  });
  afterAll(() => removeImagesOf(new Engine().docker, 'go-raft'));

  it('is judged by the executed specification, over a kill of its leader', async () => {
    const args = [...system, '--nemesis', 'kill:target=leader,interval=1s,duration=2s', '--time-limit', '4'];
    const { verdict, narrative, counts } = await repeatIfUnlucky((seed) => runInDocker(seed, args, folder));
    expect(verdict, narrative.join(' ')).toBe('valid');
    expect(counts.faults.kill?.confirmed).toBeGreaterThan(0);
    expect(narrative).toContain('The specification raft was executed.');
    expect(narrative.join(' ')).toMatch(/All [\d,]+ events of 3 nodes are steps of the specification/);
  });

  nightly(it)('is refused at the vote for a stale candidate, also by raft.qnt', async () => {
    const faults = ['--nemesis', 'partition:shape=isolate-one,interval=2s,duration=2s', '--time-limit', '20'];
    const args = [...system, '--rate', '5', '--bug', 'stale-candidate', ...faults];
    const { checks } = await searchFor(
      ({ verdict }) => verdict === 'invalid',
      (seed) => runInDocker(seed, args, folder),
    );
    expect(checks.find(({ checker }) => checker === 'raft-steps')?.summary).toContain('HandleRequestVoteRequest');
    const { stdout } = await assay(folder, [
      'spec',
      'trace',
      'latest',
      '--spec',
      join(PACKAGE_ROOT, 'spec/raft/raft.qnt'),
    ]);
    expect(stdout).toMatch(/other-state: .*HandleRequestVoteRequest/);
  });
});
