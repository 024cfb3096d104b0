import { expect, it } from 'vitest';
import { compareEvents } from '../../../src/campaign/changed/triggering-situation.js';
import { ScheduleRecorder } from '../../../src/campaign/shrink/schedule-recorder.js';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import { nodesOf } from '../../../src/core/ports/faults.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { firstFailureOf, showsFailure } from '../../../src/results/verdict/failure.js';
import { verdictSentences } from '../../../src/results/verdict/findings.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { executeRun } from '../../../src/run/execution/execute-run.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { planRun } from '../../../src/run/plan/plan-run.js';
import { RunEvents } from '../../../src/run/record/run-events.js';
import { copied } from '../../unit/results/report/sample-twins.js';

const catalogue = await loadCatalogue('.');

/** Four nodes that send nothing while they are idle. n0 leads for ever. */
function store(nemeses: string, more: Partial<RunOptions> = {}, own: object = { traitors: 1 }): RunOptions {
  return runOptions({
    system: 'maelstrom',
    backend: 'sim',
    systemOptions: { bin: 'test/guests/javascript/voting-store.cjs', args: '2', ...own },
    workload: 'lin-kv',
    workloadOptions: { keys: 1 },
    nodes: 4,
    rate: 40,
    timeLimitMs: 1000,
    operationTimeoutMs: 300,
    recoveryMs: 1000,
    nemeses: parsePluginSpecs('nemesis', nemeses),
    ...more,
  });
}

async function watched(options: RunOptions) {
  const events: RunEvent[] = [];
  const totalsUs: number[] = [];
  const record = await executeRun(options, {
    catalogue,
    signal: new AbortController().signal,
    needsOnlyVerdict: true,
    onProgress: ({ totalUs }) => totalsUs.push(totalUs),
    onEvent: (event) => events.push(event),
  });
  const injected = events.flatMap((event) => (event.kind === 'fault' && event.phase === 'inject' ? [event] : []));
  const struck = (kind: string) => [
    ...new Set(injected.flatMap(({ fault }) => (fault.kind === kind ? nodesOf(fault) : []))),
  ];
  return { record, events, injected, struck, totalsUs };
}

const SPLIT = 'byzantine:nodes=n0,cut=true,duration=1s';

it('a twin meets the cluster and splits it before the first operation, and its schedule shows the same violation', async () => {
  const { record, events, injected, totalsUs } = await watched(store(SPLIT));
  const twins = injected.flatMap(({ fault, timeUs }) => (fault.kind === 'byzantine' ? [{ ...fault, timeUs }] : []));
  const invokedUs = events.flatMap(({ kind, timeUs }) => (kind === 'invoke' ? [timeUs] : []));
  expect(twins[0]?.against).toEqual(['n1', 'n2', 'n3']);
  expect(twins[1]?.against.length).toBeLessThan(3);
  expect(invokedUs[0]).toBeGreaterThan(twins[1]?.timeUs ?? Infinity);
  // The wait was longer than the time limit, and took nothing from it.
  expect(record.counts.ok).toBeGreaterThan(10);
  expect(totalsUs.at(-1)).toBeGreaterThan(2_000_000);
  // The meeting is no fault that could have been confirmed.
  expect(record.counts.faults.byzantine?.injected).toBe(twins.filter(({ against }) => against.length < 3).length);
  expect(verdictSentences(record).join(' ')).not.toContain('may be the cause');

  const recorder = new ScheduleRecorder();
  for (const event of events) recorder.observe(event);
  const failure = firstFailureOf(record);
  if (!failure) throw new Error('the twins split nothing');
  const again = await watched(recorder.scheduled(record.options, failure));
  const answers = (all: RunEvent[]) => all.filter(({ kind }) => kind === 'ok').slice(0, 20);
  expect(answers(again.events)).toEqual(answers(events));
  expect(showsFailure(again.record, failure)).toBe(true);
});

it("a replay's triggering situation names the twin", () => {
  const runEvents = new RunEvents();
  for (const event of copied(2, 6, { against: ['n2'] })) runEvents.onEvent(event);
  const steps = runEvents.injections.map(({ fault }) => ({ fromUs: 2e6, fault, met: {} }));
  expect(compareEvents(steps, runEvents)?.how).toContain('n1: twin n1′ for n2');
});

it('a schedule lasts as long as a run whose clients waited for a twin, also if another traitor was down then', () => {
  const recorder = new ScheduleRecorder();
  const twin = (id: number, node: string, against: string[]): RunEvent => ({
    kind: 'fault',
    phase: 'inject',
    timeUs: id,
    id,
    nemesis: 'byzantine',
    fault: { kind: 'byzantine', nodes: [node], behaviour: 'twin', against },
    probe: { confirmed: true, detail: '' },
  });
  const heal: RunEvent = { kind: 'phase', phase: 'heal', timeUs: 3_000_000 };
  for (const event of [twin(1, 'n0', ['n2']), twin(2, 'n1', ['n2', 'n3']), heal]) recorder.observe(event);
  expect(recorder.scheduled(store(SPLIT), { rule: 'any', checker: 'any' }).timeLimitMs).toBe(3000);
});

it('a violation says so if the system has not promised to tolerate its traitors', async () => {
  const leadWith = async (nemesis: string, own: object) =>
    verdictSentences((await watched(store(`${nemesis},start=copy,interval=1ms`, {}, own))).record).at(-1);
  expect(await leadWith(SPLIT, {})).toBe('The traitors may be the cause: maelstrom does not promise to tolerate any.');
  expect(await leadWith(SPLIT.replace('n0', 'n0+n1'), { traitors: 1 })).toMatch(
    /^Too many faulty nodes may be the cause \(n0 and n1\): maelstrom tolerates 1 traitor/,
  );
});

const KILLS = 'kill:target=all,duration=50ms,interval=100ms';

it('with a limit, crashes strike only the traitor, which is chosen first, and the run counts the rest', async () => {
  const nemeses = `${KILLS},byzantine:nodes=n2,start=copy,duration=100ms,interval=600ms`;
  const { record, struck } = await watched(store(nemeses, { mostFaulty: 1 }));
  expect([struck('byzantine'), struck('kill')]).toEqual([['n2'], ['n2']]);
  expect(record.facts.notTested).toContain(
    `traitors and crashes on more than 1 node in a run (a fault skipped another node ${record.counts.spared} times)`,
  );
  expect(record.replay).toContain('--most-faulty 1');
});

it("a user's own kill of all nodes is not limited, but a default nemesis is", async () => {
  const own = store(KILLS, { timeLimitMs: 200 });
  expect((await watched(own)).struck('kill')).toHaveLength(4);
  const nemeses = own.nemeses.map((each) => ({ ...each, ifPossible: true }));
  expect((await planRun({ ...own, nemeses }, catalogue)).options.mostFaulty).toBe(1);
});

it('crashes do not count for a system that is durable', async () => {
  const options = store(KILLS, { timeLimitMs: 200, mostFaulty: 1 }, { traitors: 1, durable: true });
  expect((await watched(options)).struck('kill')).toHaveLength(4);
});

it('a behaviour that the nodes cannot have is refused before the run, in a nemesis and in a schedule', async () => {
  const ofPbft = (nemeses: string) =>
    runOptions({ system: 'pbft', nodes: 4, nemeses: parsePluginSpecs('nemesis', nemeses) });
  const fault = { kind: 'byzantine', nodes: ['n0'], behaviour: 'silent', against: ['n1'] } as const;
  const schedule = { faults: [{ fromUs: 0, untilUs: 1, nemesis: '', fault }] };
  const refused = [
    [store('byzantine:behaviour=twin+equivocate'), 'Use behaviour=twin or behaviour=amnesia.'],
    [store('byzantine:stay=true,last=silent'), 'Leave out "last".'],
    [store('none', { schedule }), 'Change the behaviour to twin or amnesia.'],
    [ofPbft('byzantine:behaviour=amnesia'), 'Use behaviour=twin.'],
    [ofPbft('byzantine:cut=true'), 'Add the nemesis partition.'],
  ] as const;
  for (const [options, wayOut] of refused)
    await expect(planRun(options, catalogue)).rejects.toMatchObject({ code: 'unsupported', wayOut });
});
