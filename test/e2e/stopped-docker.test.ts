import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import { SIGNAL_DEBOUNCE_MS } from '../../src/cli/session.js';
import type { RunRecord } from '../../src/results/store/run-record.js';
import { ownContainers } from '../support/docker.js';
import { nightly, sized } from '../support/nightly.js';
import { assay, sendSignal, temporaryFolder, untilOutput } from '../support/program.js';
import { searchFor } from '../support/repeat-run.js';
import { lacksDocker } from '../support/requirements.js';
import { runInDocker } from '../support/run-in-docker.js';

const STOPS = [
  ['Ctrl-C', ['SIGINT']],
  ['a second Ctrl-C', ['SIGINT', 'SIGINT']],
  ['SIGTERM', ['SIGTERM']],
  ['a terminal that is closed', ['SIGHUP']],
] as const;

const containers = () => ownContainers(new Engine().docker);

describe.skipIf(await lacksDocker())('a run in containers', () => {
  it.each(STOPS.slice(0, sized(1, undefined)))('exits with 255 on %s, and leaves no container', async (_, signals) => {
    const running = assay(temporaryFolder(), ['run', 'raft', '--backend', 'docker', '--nodes', '2']);
    await untilOutput(running, /load \d+ s/);
    expect(await containers()).toHaveLength(4);
    for (const signal of signals) {
      sendSignal(running, signal);
      await untilOutput(running, /Stop/);
      await delay(SIGNAL_DEBOUNCE_MS);
    }
    expect((await running).exitCode).toBe(255);
    expect(await containers()).toEqual([]);
  });

  it('of a hunt leaves a summary and no container after a second Ctrl-C, although it has a thread of its own', async () => {
    const figures = 'start=2s,restart=1s,election=1s,answer=10ms,rate=100';
    const running = assay(temporaryFolder(), ['hunt', 'etcd', '--seed', '1', '--calibration', figures]);
    while ((await containers()).length < 6) await delay(200);
    sendSignal(running, 'SIGINT');
    await untilOutput(running, /Stop/);
    await delay(SIGNAL_DEBOUNCE_MS);
    sendSignal(running, 'SIGINT');
    expect(await running).toMatchObject({ exitCode: 255, stdout: expect.stringContaining('The results are kept.') });
    expect(await containers()).toEqual([]);
  });

  nightly(it)('injects the packet faults that Docker supports, and names the others', async () => {
    const args = ['etcd', '--nemesis', 'packet:interval=1s', '--time-limit', '20'];
    const hasBoth = ({ verdict, counts }: RunRecord) =>
      verdict === 'invalid' || (verdict === 'valid' && Object.keys(counts.faults).length === 2);
    const record = await searchFor(hasBoth, (seed) => runInDocker(seed, args));
    expect(Object.keys(record.counts.faults).sort()).toEqual(['delay', 'loss']);
    expect(record.narrative.join(' ')).toContain(
      'of packet are not supported here, so they were not tested: duplicate and reorder',
    );
    expect(record.verdict).toBe('valid');
  });
});
