import { expect, it } from 'vitest';
import { ScheduleRecorder } from '../../../src/campaign/shrink/schedule-recorder.js';
import { raftSteps } from '../../../src/core/contracts/raft-steps.js';
import type { System } from '../../../src/core/contracts/system.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import { run } from '../../../src/library.js';
import { firstFailureOf } from '../../../src/results/verdict/failure.js';
import { findPlugin } from '../../../src/run/catalogue/catalogue.js';
import { stepsByLot } from '../../../src/scenarios/conformance/index.js';
import { caseCatalogue, caseSteps, playCase, playSteps, switchRaft } from '../../support/cases.js';
import { DURABLE_RAFT } from '../../support/durable-raft.js';
import { effectsOf } from '../../support/mutants.js';
import { lacksSupervisor } from '../../support/native.js';
import { sized } from '../../support/nightly.js';
import { lacksGo } from '../../support/requirements.js';

const MAELSTROM = { system: 'maelstrom', workload: 'lin-kv', systemOptions: { bin: DURABLE_RAFT, durable: true } };

it.each([
  ['elect-no-uptodate-check', 'shorter-log'],
  ['read-index-before-term-commit', 'read-at-new-leader'],
  ['repl-reply-from-old-leadership-counted', 'late-acknowledgement-of-replaced-entries'],
  ['elect-stale-vote-response', 'late-vote-at-candidate'],
  ['member-learner-decides', 'commit-by-learner'],
  ['member-change-before-term-commit', 'change-at-new-leader'],
  ['member-changes-overlap', 'overlapping-changes'],
  ['member-uses-committed-configuration', 'change-after-restart'],
])('the reference with %s fails the case %s, and passes it without', async (mutant, name) => {
  const record = await playCase({ system: 'raft', systemOptions: { mutant } }, name);
  expect(record.cases?.[0]?.result).toBe('failed');
  expect(effectsOf(record)).toBeGreaterThan(0);
  expect(await playCase({ system: 'raft' }, name)).toMatchObject({ verdict: 'valid', cases: [{ result: 'passed' }] });
});

it.each([
  'vote-after-pre-vote',
  'vote-after-heartbeat',
  'votes-of-two-terms',
  'heartbeat-at-conflicting-log',
  'longer-log-of-follower',
  'entry-of-leader',
])('the reference reaches the case %s, although it has pre-votes and no-ops, and checks its quorum', async (name) => {
  expect(await playCase({ system: 'raft' }, name)).toMatchObject({ verdict: 'valid', cases: [{ result: 'passed' }] });
});

it.each([
  [[], 'ruled-out'],
  [undefined, 'not-reached'],
])('with the change stages %j, the case of a learner is %s', async (changeStages, result) => {
  const mine = { ...findPlugin('system', 'raft', caseCatalogue.systems), name: 'mine', changeStages } as System;
  const catalogue = { ...caseCatalogue, systems: new Map([['mine', mine]]) };
  const { cases } = await playSteps({ system: 'mine' }, caseSteps('commit-by-learner'), { catalogue });
  expect(cases?.[0]?.result).toBe(result);
});

it('a Maelstrom node that does not sync its log fails a case, and passes it if it does', async () => {
  const careless = { ...MAELSTROM, systemOptions: { ...MAELSTROM.systemOptions, args: '--bug no-fsync' } };
  expect((await playCase(careless, 'entry-after-power-failure')).cases?.[0]?.result).toBe('failed');
  expect((await playCase(MAELSTROM, 'entry-after-power-failure')).cases?.[0]?.result).toBe('passed');
});

const SERVERS = (await lacksGo()) || (await lacksSupervisor()) ? [] : [await switchRaft()];

it.each([{ system: 'raft' }, ...SERVERS, ...sized([], [MAELSTROM])])(
  'the schedule of steps by lot repeats their run: $system',
  async (cluster) => {
    const recorder = new ScheduleRecorder();
    const historyInto = (lines: string[]) => (event: RunEvent) => {
      if (['invoke', 'ok', 'fail', 'info'].includes(event.kind)) lines.push(`${event.timeUs} ${event.kind}`);
    };
    const [played, replayed]: [string[], string[]] = [[], []];
    const onEvent = (event: RunEvent) => [recorder.observe(event), historyInto(played)(event)];
    const { options } = await playSteps(cluster, stepsByLot(3, ['kill', 'pause']), { onEvent });
    const scheduled = recorder.scheduled(options, { rule: 'none', checker: 'none' });
    await run(scheduled, { catalogue: caseCatalogue, onEvent: historyInto(replayed) });
    expect(played.length).toBeGreaterThan(20);
    expect(replayed.slice(0, played.length / 2)).toEqual(played.slice(0, played.length / 2));
  },
);

it('the story of a failed case is its steps, and its schedule passes once the mistake is mended', async () => {
  const recorder = new ScheduleRecorder();
  const faulty = { system: 'raft', systemOptions: { mutant: 'elect-no-uptodate-check' } };
  const failed = await playSteps(faulty, caseSteps('shorter-log'), { onEvent: recorder.observe });
  const scheduled = recorder.scheduled(failed.options, firstFailureOf(failed) ?? { rule: '', checker: '' });
  const { verdict, story = [] } = await run(scheduled, { catalogue: caseCatalogue });
  expect(verdict).toBe('invalid');
  expect(story.join('\n')).toMatch(/step "n\d commits 1 with n\d".*step "n\d asks n\d for a vote"/s);
  expect((await run({ ...scheduled, systemOptions: {} }, { catalogue: caseCatalogue })).verdict).toBe('valid');
});

it('a system whose messages Assay cannot read is refused the steps', async () => {
  await expect(playSteps({ system: 'pbft', nodes: 4 }, raftSteps('S2 times out'))).rejects.toThrow(
    /only the simulator can stage/,
  );
});

it('a role that the cluster lacks is refused', async () => {
  await expect(playSteps({ system: 'raft', nodes: 3 }, raftSteps('S4 crashes'))).rejects.toThrow(/need 4 nodes/);
});

it('a run says at which step its script has stalled', async () => {
  const { checks } = await playSteps({ system: 'raft' }, raftSteps('S2 resumes', { name: 'mine' }));
  const { summary } = checks.find(({ checker }) => checker === 'evidence') ?? {};
  expect(summary).toContain('the script "mine" stalled at "S2 resumes": S2 is neither paused nor down.');
});
