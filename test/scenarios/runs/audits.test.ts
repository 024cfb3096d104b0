import { expect, it } from 'vitest';
import { withoutTraceCheckers } from '../../../src/campaign/runs/perform-request.js';
import type { Answer, Client, ClientContext, System } from '../../../src/core/contracts/system.js';
import type { Workload } from '../../../src/core/contracts/workload.js';
import type { Operation, RunEvent } from '../../../src/core/history/events.js';
import { sleep } from '../../../src/core/ports/clock.js';
import { nodesOf } from '../../../src/core/ports/faults.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { scheduleSchema } from '../../../src/results/store/schedule.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { omissionsOf } from '../../../src/run/plan/omissions.js';
import { planRun } from '../../../src/run/plan/plan-run.js';
import { CATALOGUE, played } from './played.js';

const PAUSE = { name: 'pause', options: { target: 'leader', after: 'calm', until: 'served', duration: '100ms' } };
const CUT = { name: 'partition', options: { shape: 'isolate-leader', duration: '2500ms' } };
const DELAY = { name: 'packet', options: { kind: 'delay', links: 'one-node', delay: '100ms', duration: '1500ms' } };
const KILL = { name: 'kill', options: { after: 'episode' } };
const POWER = { name: 'power', options: { after: 'episode', damage: 'unsynced' } };

function run(episodes: RunOptions['nemeses'][], others: Partial<RunOptions> = {}): RunOptions {
  const nemeses = episodes.flatMap((own, index) =>
    own.map(({ name, options }) => ({ name, options: { ...options, interval: '200ms', episode: String(index + 1) } })),
  );
  return runOptions({ system: 'raft', nodes: 3, rate: 2, timeLimitMs: 3000, seed: 1, nemeses, ...others });
}

const whole = await played(run([[CUT, POWER], [PAUSE], [KILL], [CUT, KILL]]));

const isUpdate = (event: RunEvent) => 'f' in event && event.f !== 'read';

it('an audit has a bare majority acknowledge an update, crashes it at once, and lets the others return first', () => {
  expect(whole.record.verdict, whole.record.narrative.join(' ')).toBe('valid');
  const faults = whole.events.filter((event) => event.kind === 'fault').filter(({ nemesis }) => nemesis === 'power');
  const [absent, witness, last] = faults.filter(({ phase }) => phase === 'inject').toSorted((a, b) => a.id - b.id);
  expect([absent, witness, last].flatMap((each) => (each ? nodesOf(each.fault) : [])).sort()).toEqual([
    'n1',
    'n2',
    'n3',
  ]);
  expect(witness?.beganUs).toBe(last?.beganUs);
  const acknowledged = whole.events.find((event) => event.kind === 'ok' && event.timeUs + 1 === witness?.beganUs);
  expect(acknowledged).toSatisfy(isUpdate);
  expect(acknowledged).toHaveProperty('node', last && nodesOf(last.fault)[0]);

  const [firstUs = 0, alsoUs, lastUs = 0] = [absent, witness, last].map(
    (each) => faults.find(({ id, phase }) => id === each?.id && phase === 'heal')?.beganUs,
  );
  expect(alsoUs).toBe(firstUs);
  const meanwhile = whole.events.filter(({ timeUs }) => timeUs > firstUs && timeUs <= lastUs);
  const { key } = acknowledged as { key: string };
  expect(meanwhile.filter(({ kind }) => kind === 'ok').filter(isUpdate)).not.toEqual([]);
  const later = whole.events.filter(({ kind, timeUs }) => kind === 'invoke' && timeUs > (witness?.beganUs ?? 0));
  expect(later).toContainEqual(expect.objectContaining({ f: 'read', key, isAdded: true }));
  expect(later.filter(isUpdate)).not.toContainEqual(expect.objectContaining({ key }));
});

it('a crash is followed by reads of the keys of earlier episodes without one', async () => {
  const { events, record } = await played(run([[PAUSE], [PAUSE], [KILL]], { workloadOptions: { keys: '2' } }));
  const [, , lastUs = 0] = record.episodeStartsUs ?? [];
  const healedUs = events.findLast(({ kind }) => kind === 'fault')?.timeUs ?? 0;
  const keysOf = (some: RunEvent[]) => [...new Set(some.map((event) => 'key' in event && event.key))];
  const written = keysOf(events.filter((each) => each.kind === 'ok' && isUpdate(each) && each.timeUs < lastUs));
  const read = keysOf(events.filter((each) => each.kind === 'invoke' && each.isAdded && each.timeUs > healedUs));
  expect(written.length).toBeGreaterThan(2);
  expect(read).toEqual(expect.arrayContaining(written));
});

it('an audit asks every node', () => {
  const asked = whole.events.flatMap((event) => (event.kind === 'invoke' && event.isAdded ? (event.node ?? []) : []));
  expect(new Set(asked)).toEqual(new Set(['n1', 'n2', 'n3']));
});

it('a cut-off leader gets updates whose keys nobody writes again, and the next crash is followed by their reads', async () => {
  const { events } = await played(run([[CUT], [KILL]], { rate: 20, workloadOptions: { keys: '2' } }));
  const [cut, kill] = ['cut', 'kill'].map((kind) =>
    events.find((each) => each.kind === 'fault' && each.fault.kind === kind),
  );
  const invoked = events.filter((event) => event.kind === 'invoke');
  const tail = invoked.filter((each) => isUpdate(each) && each.node !== undefined);
  expect(tail.map(({ timeUs }) => timeUs - (cut?.timeUs ?? 0) < 1000)).toEqual([true, true]);
  const later = invoked.slice(invoked.indexOf(tail[1] as (typeof invoked)[0]) + 1);
  for (const { key } of tail) {
    const ofKey = later.filter((each) => each.key === key);
    expect(ofKey.filter(isUpdate)).toEqual([]);
    expect(ofKey.filter(({ isAdded, timeUs }) => isAdded && timeUs > (kill?.timeUs ?? 0))).not.toEqual([]);
  }
});

/** The reference Raft behind nodes that forward each request, and may spoil it. */
function forwarding(invoke: (inner: Client, operation: Operation, context: ClientContext<unknown>) => Promise<Answer>) {
  const raft = CATALOGUE.systems.get('raft') as System;
  const client: System['client'] = (context) => {
    const inner = raft.client(context);
    const forward = { invoke: ({ node: _, ...operation }: Operation) => inner.invoke(operation) };
    return {
      invoke: async (operation) => ({ ...(await invoke(forward, operation, context)), node: operation.node ?? 'n1' }),
    };
  };
  return withoutTraceCheckers({ ...CATALOGUE, systems: new Map([['raft', { ...raft, client }]]) });
}

it.each([
  [2, 'invalid'],
  [1, 'valid'],
])('under a delay, an update that a slow node sends %i times is %s', async (copies, verdict) => {
  const catalogue = forwarding(async (inner, operation, { clock }) => {
    const isSlow = operation.node !== undefined && operation.value !== undefined && Number(operation.value) % 2 === 1;
    if (!isSlow) return inner.invoke(operation);
    for (let copy = 1; copy < copies; copy++) {
      await sleep(clock, 150_000);
      await inner.invoke(operation);
    }
    await sleep(clock, 200_000);
    return inner.invoke(operation);
  });
  const options = run([[DELAY], [DELAY], [DELAY]], { audits: true, rate: 0.5, workloadOptions: { cas: '0' } });
  const { record } = await played(options, undefined, catalogue);
  expect(record.checks).toContainEqual(expect.objectContaining({ checker: 'linearizability', verdict }));
});

it('nodes that answer a read differently are asked again, because reads that overlap prove nothing', async () => {
  const readsAt = async (odd: string) => {
    const catalogue = forwarding(async (inner, operation) =>
      operation.node === odd ? { type: 'ok', value: 'other' } : inner.invoke(operation),
    );
    const { events } = await played(run([[{ name: 'clock', options: {} }]], { audits: true }), undefined, catalogue);
    return events.filter((event) => event.kind === 'invoke' && event.node === 'n1').length;
  };
  expect(await readsAt('n2')).toBeGreaterThan(await readsAt('nobody'));
});

it('an audit slows the disks of the nodes that return first, until they have crashed', async () => {
  const slow = { name: 'disk', options: { kind: 'slow', delay: '30ms', after: 'episode' } };
  const { events } = await played(run([[slow, POWER]]));
  const injected = events.filter((event) => event.kind === 'fault').filter(({ phase }) => phase === 'inject');
  const [slowed, ...more] = injected.filter(({ fault }) => fault.kind === 'disk-slow');
  const [, witness] = injected.filter(({ fault }) => fault.kind === 'power').toSorted((a, b) => a.id - b.id);
  expect(more).toEqual([]);
  expect(slowed && nodesOf(slowed.fault)).toEqual(witness && nodesOf(witness.fault));
  expect(slowed?.beganUs).toBeLessThan(witness?.beganUs ?? 0);
});

it('every third audit leaves the keys at the heal, and the others once the cluster has served an update', async () => {
  const jump = { name: 'clock', options: { duration: '100ms' } };
  const { events } = await played(run([[jump], [jump], [jump]], { audits: true }));
  const heals = events.filter((event) => event.kind === 'fault' && event.phase === 'heal');
  const servesFirst = heals.map((heal) => {
    const later = events.slice(events.indexOf(heal));
    const renewal = later.findIndex((event) => event.kind === 'invoke' && event.renewsKeys);
    return later.slice(0, renewal).some((event) => event.kind === 'ok' && isUpdate(event));
  });
  expect(servesFirst).toEqual([true, true, false]);
});

it('a run with audits finishes although a single node has no link to delay', async () => {
  const { events } = await played(run([[DELAY]], { audits: true, nodes: 1 }));
  expect(events).toContainEqual(expect.objectContaining({ kind: 'phase', phase: 'final' }));
});

it.each([
  ['cuts and crashes', async () => whole],
  ['delays', () => played(run([[DELAY], [DELAY], [DELAY]], { audits: true }))],
])('the stored schedule of a run with audits gives the same history, under %s', async (_, play) => {
  const first = await play();
  expect(first.events.filter((event) => event.kind === 'invoke' && isUpdate(event) && event.node)).not.toEqual([]);
  const { schedule, ...options } = first.recorder.scheduled(first.record.options, { rule: 'any', checker: 'any' });
  const again = await played({ ...options, schedule: scheduleSchema.parse(JSON.parse(JSON.stringify(schedule))) });
  const history = (events: RunEvent[]) =>
    events.map((event) => ({
      ...event,
      ...(event.kind === 'invoke' && { isAdded: 0, renewsKeys: 0, skipped: 0, node: 0 }),
    }));
  expect(history(again.events)).toEqual(history(first.events));
});

it('a schedule without any added read still asks the nodes as its audits did', async () => {
  const register = CATALOGUE.workloads.get('register') as Workload;
  const create: Workload['create'] = (context) => ({ ...register.create(context), readsOf: () => [] });
  const catalogue = { ...CATALOGUE, workloads: new Map([['register', { ...register, create }]]) };
  const options = run([[KILL]], { workload: 'register' });
  const first = await played(options, undefined, catalogue);
  const again = await played(first.recorder.scheduled(options, { rule: 'any', checker: 'any' }), undefined, catalogue);
  const statuses = ({ events }: typeof first) => events.filter(({ kind }) => kind === 'status');
  expect(statuses(again)).toEqual(statuses(first));
});

it('an audit sends no client to another node if the system promises an order only within a session', async () => {
  const raft = { ...(CATALOGUE.systems.get('raft') as System), promises: 'sequential' } as const;
  const { events } = await played(run([[KILL]]), undefined, { ...CATALOGUE, systems: new Map([['raft', raft]]) });
  const added = events.filter((event) => event.kind === 'invoke' && event.isAdded);
  expect(added).not.toEqual([]);
  expect(added.filter((event) => 'node' in event)).toEqual([]);
});

it.each([
  ['persist-nothing', [[KILL]]],
  ['read-leader-local', [[{ ...PAUSE, options: { ...PAUSE.options, resume: 'requests-first' } }]]],
])('with an audit, clients see %s without a trace', async (mutant, episodes) => {
  const options = run(episodes, { systemOptions: { mutant }, audits: true });
  const { record } = await played(options, undefined, withoutTraceCheckers(CATALOGUE));
  expect(record.checks).toContainEqual(expect.objectContaining({ checker: 'linearizability', verdict: 'invalid' }));
});

it.each([
  [run([], { audits: true }), '--audit needs episodes'],
  [run([], { nemeses: [KILL] }), 'nemesis kill with after=episode needs an episode number'],
  [
    run([[{ name: 'pause', options: KILL.options }]]),
    'nemesis pause with after=episode must crash nodes or slow their disks',
  ],
])('an audit that cannot be played is refused (%#)', async (options, message) => {
  await expect(planRun(options, CATALOGUE)).rejects.toThrow(message);
});

it('a run says that a slow disk after an episode without a crash is not used', async () => {
  const slow = { name: 'disk', options: { kind: 'slow', after: 'episode' } };
  const { notUsed } = omissionsOf(await planRun(run([[slow, KILL], [slow]]), CATALOGUE));
  expect(notUsed).toMatch(/^nemesis disk after episode 2 \(it slows disks only before a crash[^;]+$/);
});
