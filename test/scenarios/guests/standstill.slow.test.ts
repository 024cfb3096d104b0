import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ScheduleRecorder } from '../../../src/campaign/shrink/schedule-recorder.js';
import type { System } from '../../../src/core/contracts/system.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import { recordedFile } from '../../../src/core/reading/recorded-file.js';
import { run } from '../../../src/library.js';
import { HISTORY_FILE } from '../../../src/results/store/results.js';
import { firstFailureOf } from '../../../src/results/verdict/failure.js';
import { findPlugin, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { checkRecordedRun } from '../../../src/run/recordings/check-recorded-run.js';
import { DURABLE_RAFT } from '../../support/durable-raft.js';
import { temporaryFolder } from '../../support/program.js';
import { smallEnvironment } from '../../support/small-campaign.js';

const all = await loadCatalogue('.');
const refusing: System = {
  ...findPlugin('system', 'maelstrom', all.systems),
  membershipChangeMs: () => 5000,
  changeMembership: async (_, __, { change }) => ({ confirmed: change !== 'remove', detail: `asked to ${change}` }),
};
const catalogue = { ...all, systems: new Map([['maelstrom', refusing]]) };
const STUCK = { checker: 'membership', rule: 'change-stuck' };

it('a standstill ends a run of guests after its episode and its final reads, unless a schedule is to show something else', async () => {
  const { store } = await smallEnvironment({ catalogue });
  const recorder = new ScheduleRecorder();
  const nemeses = ['membership', 'pause'].map((name, at) => ({ name, options: { episode: at + 1, duration: '1s' } }));
  const options = { system: 'maelstrom', systemOptions: { bin: DURABLE_RAFT }, backend: 'sim', nodes: 3, nemeses };
  const given = { ...options, rate: 2, timeLimitMs: 1000, seed: 1 };
  const phases: string[] = [];
  const onEvent = (event: RunEvent) => {
    recorder.observe(event);
    if (event.kind === 'phase') phases.push(event.phase);
  };
  const record = await run(given, { catalogue, store, onEvent });
  expect(phases).toContain('final');
  expect([record.cutOff?.reason, firstFailureOf(record)]).toEqual(['standstill', STUCK]);
  expect(record.counts.faults).not.toHaveProperty('pause');
  const again = await checkRecordedRun(recordedFile(store.open(record.id).file(HISTORY_FILE)), {
    catalogue,
    budgetMs: 60_000,
  });
  expect(firstFailureOf({ checks: [...again.checks] })).toEqual(STUCK);

  const other = recorder.scheduled(record.options, { checker: 'linearizability', rule: 'lost-write' });
  expect((await run(other, { catalogue })).cutOff).toBeUndefined();
});

it('so does a healed majority that is stuck', async () => {
  const bin = join(temporaryFolder(), 'node.cjs');
  const muteN2 = "$&\n  if (me === 'n2' && dest.startsWith('n')) return;";
  writeFileSync(bin, readFileSync(DURABLE_RAFT, 'utf8').replace(/^function send.*/m, muteN2), { mode: 0o755 });
  const systems = new Map([['maelstrom', { ...refusing, electionMs: () => 1000, guessesRoles: () => false }]]);
  const cut = { shape: 'isolate-leader', duration: '300ms', rounds: 1 };
  // Each heal draws its majority, and only one with n2 is stuck.
  const cuts = [1, 2, 3, 4].map((episode) => ({ name: 'partition', options: { ...cut, episode } }));
  const nemeses = [...cuts, { name: 'pause', options: { episode: 5 } }];
  const options = { system: 'maelstrom', systemOptions: { bin }, backend: 'sim', nodes: 3, nemeses };
  const load = { heal: 'majority-first', rate: 2, timeLimitMs: 1000, seed: 1 } as const;
  const record = await run({ ...options, ...load }, { catalogue: { ...all, systems } });
  expect([record.cutOff?.reason, firstFailureOf(record)?.checker]).toEqual(['standstill', 'healed-majority']);
  expect(record.counts.faults).not.toHaveProperty('pause');
});
