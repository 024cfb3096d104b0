import { join } from 'node:path';
import { runOptions } from 'assay';
import { describe, expect, it } from 'vitest';
import type { RunEvent } from '../../../src/core/history/events.js';
import { scheduleSchema } from '../../../src/results/store/schedule.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { planRun } from '../../../src/run/plan/plan-run.js';
import { compileTo } from '../../support/compile.js';
import { buildFolder, lacksSupervisor } from '../../support/native.js';
import { NATIVE_GUESTS } from '../../support/native-systems.js';
import { played } from '../runs/played.js';

const catalogue = await loadCatalogue(NATIVE_GUESTS);
const folder = buildFolder();

const HOLDS = { at: 'store#lock2', rounds: '5', duration: '250ms', interval: '10ms', episode: '1' };

/** @param sparing the nemesis that leaves bare quorums, if any does */
async function holding(race: string, sparing?: string) {
  const args = ['-O2', '-fno-inline', '-pthread', 'quorum.c'];
  const bin = await compileTo(join(folder, 'quorum'), { compiler: 'cc', args, folder: 'native/races' });
  const bare = sparing ? [{ name: sparing, options: { after: 'quorum', episode: '1' } }] : [];
  const load = { rate: 12, concurrency: 16, operationTimeoutMs: 2000, workloadOptions: { keys: '2' } };
  const nemeses = [{ name: 'stall', options: HOLDS }, ...bare];
  const common = { system: 'quorum', backend: 'sim', nodes: 3, seed: 2, timeLimitMs: 1000, audits: true };
  return played(runOptions({ ...common, ...load, systemOptions: { bin, race }, nemeses }), undefined, catalogue);
}

describe.skipIf(await lacksSupervisor())('a replica that lets an older write replace a newer one', () => {
  it('is masked by the others, unless the audit has bare quorums', async () => {
    expect((await holding('unlocked')).record.verdict).toBe('valid');
    const { record, recorder, events } = await holding('unlocked', 'kill');
    expect(record.checks).toContainEqual(expect.objectContaining({ checker: 'linearizability', verdict: 'invalid' }));

    const scheduled = recorder.scheduled(record.options, { rule: 'none', checker: 'none' });
    const schedule = scheduleSchema.parse(JSON.parse(JSON.stringify(scheduled.schedule)));
    const repeated = await played({ ...scheduled, schedule }, undefined, catalogue);
    const answers = (all: readonly RunEvent[]) => all.filter(({ kind }) => kind === 'ok');
    expect(answers(repeated.events)).toEqual(answers(events));
  });

  it.each(['kill', 'partition'])('is not suspected in a correct store, with %s', async (sparing) => {
    const { record, events } = await holding('none', sparing);
    expect(record.verdict, record.narrative.join(' ')).toBe('valid');
    const own = events.filter((event) => event.kind === 'fault').filter(({ nemesis }) => nemesis === sparing);
    expect(own.filter(({ phase }) => phase === 'inject')).toHaveLength(3);
  });
});

it('only a crash or a cut can leave a bare quorum', async () => {
  const nemeses = [{ name: 'pause', options: { after: 'quorum', episode: '1' } }];
  await expect(planRun(runOptions({ system: 'raft', nemeses }), catalogue)).rejects.toThrow(
    'nemesis pause with after=quorum must crash nodes or cut them off',
  );
});
