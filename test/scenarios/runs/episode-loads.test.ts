import { expect, it } from 'vitest';
import { withoutTraceCheckers } from '../../../src/campaign/perform-request.js';
import { idleChecker } from '../../../src/core/contracts/checker.js';
import type { Answer, ClientContext, System } from '../../../src/core/contracts/system.js';
import type { Workload } from '../../../src/core/contracts/workload.js';
import type { Operation, RunEvent } from '../../../src/core/history/events.js';
import { lifetimeMsOf } from '../../../src/core/history/lifetime.js';
import { sleep } from '../../../src/core/ports/clock.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { scheduleSchema } from '../../../src/results/store/schedule.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { withNewerDefaults } from '../../../src/run/plan/newer-defaults.js';
import { planRun } from '../../../src/run/plan/plan-run.js';
import { replayCommand } from '../../../src/run/record/replay-command.js';
import { inTurn, restInTurn } from '../../support/turns.js';
import { CATALOGUE, played } from './played.js';

const CUT = { shape: 'isolate-leader', after: 'calm', until: 'served', interval: '200ms', duration: '1s' };
const SHOWS = { rule: 'reads-need-update', checker: 'availability' };

/** Each episode replaces the leader under its load. */
function run(loads: string[], others: Partial<RunOptions> = {}): RunOptions {
  const nemeses = loads.map((load, index) => ({
    name: 'partition',
    options: { ...CUT, load, episode: String(index + 1) },
  }));
  return runOptions({
    system: 'raft',
    nodes: 3,
    rate: 20,
    timeLimitMs: 1000,
    seed: 1,
    audits: true,
    nemeses,
    ...others,
  });
}

type Spoil = (operation: Operation, answer: Answer, context: ClientContext<unknown>) => Answer | Promise<Answer>;

/** The reference Raft, whose answers are changed. */
function spoiled(spoil: Spoil, more: Partial<System> = {}) {
  const raft = CATALOGUE.systems.get('raft') as System;
  const client: System['client'] = (context) => {
    const inner = raft.client(context);
    return { invoke: async (operation) => spoil(operation, await inner.invoke(operation), context) };
  };
  return withoutTraceCheckers({ ...CATALOGUE, systems: new Map([['raft', { ...raft, client, ...more }]]) });
}

/** A leader serves reads only once it has served an update. */
function needingUpdate({ hangsUs = 0, ...more }: { hangsUs?: number } & Partial<System> = {}) {
  let writer: string | undefined;
  return spoiled(async ({ f }, answer, { clock }) => {
    if (answer.type !== 'ok') return answer;
    if (f !== 'read') writer = answer.node;
    if (answer.node === writer) return answer;
    await sleep(clock, hangsUs);
    return { type: 'fail', error: 'not caught up', node: answer.node ?? '' };
  }, more);
}

function invokedUnderFaults(events: readonly RunEvent[]): Set<string>[] {
  const faults = events.filter((event) => event.kind === 'fault');
  return faults
    .filter(({ phase }) => phase === 'inject')
    .map(({ id, beganUs = 0 }) => {
      const healedUs = faults.findLast((each) => each.id === id)?.timeUs ?? 0;
      const invoked = events.filter((event) => event.kind === 'invoke');
      const under = invoked.filter(({ timeUs }) => timeUs >= beganUs && timeUs < healedUs);
      return new Set(under.map(({ f }) => (f === 'read' ? 'read' : 'update')));
    });
}

const findingsOf = ({ record }: Awaited<ReturnType<typeof played>>) =>
  record.checks.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind));

const mixed = await played(run(['reads', 'updates', 'none', 'all'], { heal: 'majority-first' }));

it('an episode changes the leader under only reads, only updates or no load, and a correct cluster is valid', () => {
  expect(invokedUnderFaults(mixed.events).slice(0, 4)).toEqual(
    [['read'], ['update'], [], ['read', 'update']].map((each) => new Set(each)),
  );
  expect(mixed.record.counts.leaderChanges).toBe(4);
  expect(mixed.record.verdict, mixed.record.narrative.join(' ')).toBe('valid');
  // No wait for an update has run into its limit.
  expect(mixed.record.durationUs).toBeLessThan(15_000_000);
});

inTurn(it)('the schedule of such a run gives the same operations', async () => {
  const again = await played(mixed.recorder.scheduled(mixed.record.options, SHOWS));
  const answers = ({ events }: typeof mixed) => events.filter(({ kind }) => ['ok', 'fail', 'info'].includes(kind));
  expect(answers(again)).toEqual(answers(mixed));
});

inTurn(it)('silence does not count against the evidence of a run', async () => {
  const options = run(['all', 'none'], { rate: 30 });
  const [first, silent] = options.nemeses as [RunOptions['nemeses'][0], RunOptions['nemeses'][0]];
  const nemeses = [first, { ...silent, options: { ...silent.options, duration: '2m' } }];
  const { record } = await played({ ...options, nemeses }, undefined, withoutTraceCheckers(CATALOGUE));
  expect(record.verdict, record.narrative.join(' ')).toBe('valid');
});

it('a steady load hides a leader that reads only after an update', async () => {
  expect((await played(run(['all']), undefined, needingUpdate())).record.verdict).toBe('valid');
});

inTurn(it).each([
  ['reads', 0],
  ['none', 0],
  ['reads', 4_000_000],
])('load=%s shows that leader, and so does the schedule (reads hang for %i µs)', async (load, hangsUs) => {
  const first = await played(run([load, 'all'], { recoveryMs: 30_000 }), undefined, needingUpdate({ hangsUs }));
  expect(findingsOf(first)).toEqual([SHOWS.rule]);
  expect(first.record.narrative[0]).toMatch(
    /^A healthy cluster served no read for [\d.]+ s, until a client sent an update\./,
  );

  const { schedule, ...options } = first.recorder.scheduled(first.record.options, SHOWS);
  const stored = scheduleSchema.parse(JSON.parse(JSON.stringify(schedule)));
  expect(findingsOf(await played({ ...options, schedule: stored }, undefined, needingUpdate({ hangsUs })))).toEqual([
    SHOWS.rule,
  ]);

  // The recovery makes its own reads, so the shrinker needs none after the fault.
  const [{ fromUs = 0, untilUs = 0 } = {}] = stored.faults;
  const operations = stored.operations?.filter(({ atUs }) => atUs < fromUs);
  const short = { ...options, timeLimitMs: Math.ceil((untilUs ?? 0) / 1000), schedule: { ...stored, operations } };
  expect(findingsOf(await played(short, undefined, needingUpdate({ hangsUs })))).toEqual([SHOWS.rule]);
});

restInTurn(it).each([9, 12, 14])(
  'a cluster that serves nobody until %i s is not blamed for its reads',
  async (seconds) => {
    const slow = spoiled(({ f }, answer, { clock }) => {
      if (clock.nowUs() < 1_000_000 || clock.nowUs() > seconds * 1_000_000) return answer;
      return { type: f === 'read' ? 'fail' : 'info', error: 'busy', node: 'n1' };
    });
    const options = run(['reads'], { recoveryMs: 30_000 });
    const nemeses = options.nemeses.map((each) => ({ ...each, options: { ...each.options, interval: '500ms' } }));
    const result = await played({ ...options, nemeses }, undefined, slow);
    expect(result.record.counts.fail).toBeGreaterThan(50);
    expect(findingsOf(result)).toEqual([]);
  },
);

inTurn(it)('failed reads of keys that nobody has written are not taken for that bug', async () => {
  const strict = spoiled(({ f }, answer) =>
    f === 'read' && answer.type === 'ok' && answer.value === null ? { type: 'fail', error: 'no such key' } : answer,
  );
  expect(findingsOf(await played(run(['all', 'reads', 'reads']), undefined, strict))).not.toContain(SHOWS.rule);
});

it('a system that may serve stale reads is not judged', async () => {
  const weak = needingUpdate({ promises: 'sequential' });
  expect(findingsOf(await played(run(['reads'], { recoveryMs: 12_000 }), undefined, weak))).toEqual([]);
});

it('a workload whose draws must all be invoked gets silence, and the run says so', async () => {
  const register = CATALOGUE.workloads.get('register') as Workload;
  const create: Workload['create'] = (context) => {
    const { readsOf: _, ...own } = register.create(context);
    return own;
  };
  const catalogue = { ...CATALOGUE, workloads: new Map([['register', { ...register, create }]]) };
  const { events } = await played(run(['updates']), undefined, catalogue);
  expect(invokedUnderFaults(events)).toEqual([new Set()]);
  expect(events).toContainEqual(expect.objectContaining({ kind: 'note', text: expect.stringContaining('readsOf') }));
});

it('fresh runs of guests read first, and older schedules do not', () => {
  expect(withNewerDefaults(run([]), true).readsFirst).toBe(true);
  expect(withNewerDefaults(run([]), false).readsFirst).toBeUndefined();
  expect(withNewerDefaults(run([], { schedule: { faults: [] } }), true).readsFirst).toBeUndefined();
});

it('other nodes read first only with a restricted load, and their command says if that was turned off', async () => {
  expect(withNewerDefaults(run(['reads']), false).readsFirst).toBe(true);
  const nemeses = [{ name: 'busy-cpu', options: { load: '0.8' } }];
  expect(withNewerDefaults(run([], { nemeses }), false).readsFirst).toBeUndefined();
  const { options } = await planRun(run(['reads'], { readsFirst: false }), CATALOGUE);
  expect(replayCommand(options)).toContain('--turn-off reads-first');
});

it.each([
  [{ load: 'reads' }, { audits: false }, 'nemesis kill with load=reads needs an episode number'],
  [{ load: 'none', episode: '1', cue: 'ack' }, {}, 'sends no updates, so cue=ack would never trigger'],
  [{ load: 'none', episode: '1' }, { nodeClients: 2 }, 'cannot restrict the clients that are pinned to nodes'],
])('a load that cannot be had is refused (%#)', async (options, others, message) => {
  await expect(planRun(run([], { nemeses: [{ name: 'kill', options }], ...others }), CATALOGUE)).rejects.toThrow(
    message,
  );
});

it('a watch may stay open for longer than any timeout, and is no outage', async () => {
  const raft = CATALOGUE.systems.get('raft') as System;
  const client: System['client'] = ({ clock }) => ({
    async invoke(operation) {
      await sleep(clock, 1000 * lifetimeMsOf(operation));
      return { type: 'ok', value: null };
    },
  });
  const register = CATALOGUE.workloads.get('register') as Workload;
  const create: Workload['create'] = (context) => ({
    next: () => ({ f: 'watch', value: { lifeMs: 12_000 } }),
    finalReads: () => [],
    checkers: () =>
      register
        .create(context)
        .checkers()
        .map(({ name }) => idleChecker(name, 'only watches')),
  });
  const systems = new Map([['raft', { ...raft, client }]]);
  const catalogue = { ...CATALOGUE, systems, workloads: new Map([['register', { ...register, create }]]) };
  const options = run([], { audits: false, timeLimitMs: 14_000, recoveryMs: 30_000, operationTimeoutMs: 1000 });
  const result = await played(options, undefined, withoutTraceCheckers(catalogue));
  expect(result.record.counts).toMatchObject({ info: 0, fail: 0 });
  expect(result.record.counts.ok).toBeGreaterThan(10);
  expect(findingsOf(result)).toEqual([]);
});
