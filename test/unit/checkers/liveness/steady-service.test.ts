import { describe, expect, it } from 'vitest';
import { HealthTracker } from '../../../../src/checkers/liveness/health.js';
import { type SteadyServiceOptions, steadyService } from '../../../../src/checkers/liveness/steady-service.js';
import type { CheckResult } from '../../../../src/core/contracts/checker.js';
import type { RunEvent, StatusEvent } from '../../../../src/core/history/events.js';
import type { Fault } from '../../../../src/core/ports/faults.js';
import { done, fail, invoke, leads, phase } from '../events.js';

const NODES = ['n1', 'n2', 'n3'];

/** With these options an election takes 1 s, and an outage may take 3 s + 1 s. */
function judge(...events: RunEvent[]): Promise<CheckResult> {
  return judgeWith({}, ...events);
}

async function judgeWith(options: Partial<SteadyServiceOptions>, ...events: RunEvent[]): Promise<CheckResult> {
  const health = new HealthTracker();
  const checker = steadyService(health, {
    nodes: NODES,
    quorum: 2,
    electionMs: 1000,
    operationTimeoutMs: 1000,
    ...options,
  });
  const inOrder = [...events].sort((a, b) => a.timeUs - b.timeUs);
  for (const event of inOrder) for (const each of [health, checker]) each.observe(event);
  return checker.conclude();
}

/** Times in milliseconds. */
function fault(beganMs: number, atMs: number, act: 'inject' | 'heal', what: Fault, id = 1): RunEvent {
  const times = { beganUs: beganMs * 1000, timeUs: atMs * 1000 };
  return { kind: 'fault', ...times, id, nemesis: 'x', phase: act, fault: what, probe: { confirmed: true, detail: '' } };
}

const PAUSE: Fault = { kind: 'pause', nodes: ['n3'] };

/** Clients write every 100 ms. */
function served(fromMs: number, toMs: number): RunEvent[] {
  const events: RunEvent[] = [];
  for (let at = fromMs; at < toMs; at += 100) events.push(...done(at, at + 10, 1, 'write'));
  return events;
}

const RUN = [phase(0, 'load'), leads(100, 'n1', 1), phase(30_000, 'heal')];

it('a leader may be replaced soon after a fault began', async () => {
  const result = await judge(...RUN, fault(900, 1000, 'inject', PAUSE), ...served(0, 30_000), leads(3500, 'n2', 2));
  expect(result.verdict).toBe('valid');
  expect(result.facts.judgedMs).toBe(29_900);
});

it('gives a tick only if an outage could have been found, and claims only what it saw', async () => {
  const short = [phase(0, 'load'), leads(100, 'n1', 1), ...served(0, 3000), phase(3000, 'heal')];
  const summary = expect.stringMatching(/^Outages were not checked: that requires 4.00 s/);
  expect(await judge(...short)).toMatchObject({ verdict: 'valid', caveat: 'not-judged', summary });
  expect(await judge(...RUN)).toMatchObject({ verdict: 'valid', caveat: 'not-judged' });
  const calm = await judge(...RUN, ...served(0, 30_000));
  expect(calm.caveat).toBeUndefined();
  expect(calm.summary).toContain('kept its leader');
  const changed = await judge(...RUN, fault(900, 1000, 'inject', PAUSE), ...served(0, 30_000), leads(3500, 'n2', 2));
  expect(changed.summary).toContain('replaced no working leader');
});

it('a leader that serves clients may not be replaced while a minority is paused', async () => {
  const result = await judge(...RUN, fault(900, 1000, 'inject', PAUSE), ...served(0, 30_000), leads(3800, 'n2', 2));
  expect(result.verdict).toBe('invalid');
  expect(result.anomalies.map(({ kind }) => kind)).toEqual(['needless-leader-change']);
  expect(result.anomalies[0]?.title).toBe(
    'n2 became leader at 3.800 s, although no leader change was needed: n1 and n2 were healthy and connected, and served clients',
  );
});

it('an election after several split votes is not needless, however fast the candidates refuse', async () => {
  const refused = served(1000, 4000).map((event) =>
    event.kind === 'ok' ? { ...event, kind: 'fail', node: 'n1' } : event,
  );
  const load = [...served(0, 1000), ...(refused as RunEvent[]), ...served(4000, 30_000)];
  const result = await judge(...RUN, fault(900, 1000, 'inject', PAUSE), ...load, leads(3950, 'n2', 5));
  expect(result.verdict).toBe('valid');
});

it.each([
  ['for a second', undefined, served(1000, 2000)],
  ['before and after the clients are idle', undefined, [...served(1000, 2000), ...served(24_000, 25_000)]],
  ['for long', 'warning', served(1000, 25_000)],
])('nodes that refuse everything %s get the caveat %s', async (_, caveat, requests) => {
  const refused = requests.map((event) => ({
    ...event,
    f: 'read',
    ...(event.kind === 'ok' && { kind: 'fail', node: 'n1' }),
  }));
  const result = await judge(...RUN, ...served(0, 1000), ...(refused as RunEvent[]), ...served(25_000, 30_000));
  expect([result.verdict, result.caveat]).toEqual(['valid', caveat]);
});

describe('a majority that refuses every update', () => {
  const follows = (atMs: number, node: string, term = 1): RunEvent => ({
    kind: 'status',
    timeUs: atMs * 1000,
    node,
    status: { up: true, role: 'follower', term },
  });
  const NOBODY_LEADS = NODES.map((node) => follows(1000, node));
  const ONE_PAUSED = [fault(400, 500, 'inject', PAUSE), ...NOBODY_LEADS];

  it.each<[string, string[], number, RunEvent[]]>([
    ['without a leader, for over three times the limit', ['outage'], 14_000, NOBODY_LEADS],
    ['without a leader, for less', [], 12_000, NOBODY_LEADS],
    ['beside a leader that the clients do not find', [], 25_000, NOBODY_LEADS.slice(1)],
    ['while one node does not say its role', [], 25_000, NOBODY_LEADS.slice(0, 2)],
    ['with a leader in between', [], 20_000, [...NOBODY_LEADS, leads(10_000, 'n2', 2), follows(10_050, 'n2')]],
    ['while its terms rise', [], 25_000, [...NOBODY_LEADS, follows(2000, 'n2', 2)]],
    [
      'while its terms rise, for over twelve elections a node',
      ['outage'],
      26_000,
      [...ONE_PAUSED, follows(2000, 'n2', 2)],
    ],
  ])('%s, has the violations %j', async (_, kinds, untilMs, statuses) => {
    expect(await kindsOf({}, statuses, untilMs)).toEqual(kinds);
  });

  it('gets more time if its statuses have no terms', async () => {
    const statuses = NOBODY_LEADS.map((event) => ({ ...event, status: { up: true, role: 'follower' } }) as RunEvent);
    expect(await kindsOf({}, statuses, 25_000)).toEqual([]);
  });

  it('is not blamed for the refusals of another node', async () => {
    expect(await kindsOf({}, ONE_PAUSED, 25_000, 'n3')).toEqual([]);
  });

  it.each([{ backsOff: true }, { failedElections: 5 }, { hidesTerms: true }])(
    'gets more time with %j',
    async (options) => {
      expect(await kindsOf(options, NOBODY_LEADS, 25_000)).toEqual([]);
    },
  );

  async function kindsOf(options: Partial<SteadyServiceOptions>, statuses: RunEvent[], untilMs: number, node = 'n1') {
    const refused = served(1000, untilMs).map((event) => ({
      ...event,
      ...(event.kind === 'ok' && { kind: 'fail', node }),
    }));
    const load = [...served(0, 1000), ...(refused as RunEvent[]), ...served(untilMs, 30_000)];
    return (await judgeWith(options, ...RUN, ...statuses, ...load)).anomalies.map(({ kind }) => kind);
  }
});

it.each<[string, Fault]>([
  ['a majority is paused', { kind: 'pause', nodes: ['n2', 'n3'] }],
  ['messages are lost', { kind: 'loss', links: [{ from: 'n1', to: 'n3' }], probability: 0.5 }],
  ['a node still sends but hears nobody', { kind: 'cut', links: ['n1', 'n2'].map((from) => ({ from, to: 'n3' })) }],
])('nothing is judged while %s', async (_, what) => {
  const result = await judge(...RUN, fault(0, 0, 'inject', what), ...served(0, 30_000), leads(9000, 'n2', 2));
  expect(result.verdict).toBe('valid');
  expect(result.facts.judgedMs).toBe(0);
});

it.each([
  [true, 'invalid'],
  [false, 'valid'],
])('what follows the heal of a link is judged only if its probe confirmed it: %s', async (confirmed, verdict) => {
  const cut: Fault = { kind: 'cut', links: [{ from: 'n1', to: 'n3' }] };
  const heal = { ...fault(900, 1000, 'heal', cut), probe: { confirmed, detail: '' } };
  const result = await judge(...RUN, fault(0, 0, 'inject', cut), heal, ...served(0, 30_000), leads(19_000, 'n2', 2));
  expect(result.verdict).toBe(verdict);
});

it('a change does not count if another fault had begun by then, although its probe was later', async () => {
  const next = fault(3700, 4000, 'inject', { kind: 'kill', nodes: ['n1'] }, 2);
  const events = [...RUN, fault(900, 1000, 'inject', PAUSE), ...served(0, 30_000), leads(3800, 'n2', 2)];
  expect((await judge(...events, next)).verdict).toBe('valid');
});

it('an outage does not count if a fault had begun by then whose probe took longer than the outage', async () => {
  const kill: Fault = { kind: 'kill', nodes: ['n1'] };
  const slow: Fault = { kind: 'disk-slow', nodes: ['n1', 'n2'], byMs: 9000 };
  const short = [fault(900, 1000, 'inject', kill), fault(9000, 9100, 'heal', kill), invoke(1100, 2, 'write')];
  expect((await judge(...RUN, ...short, fault(20_000, 20_100, 'inject', slow, 2))).verdict).toBe('invalid');
  const result = await judge(...RUN, ...short, fault(500, 10_000, 'inject', slow, 2));
  expect(result.verdict).toBe('valid');
  expect(result.facts.judgedMs).toBe(500);
});

it('beside a partial partition, only outages count, and only if the system promises to tolerate it', async () => {
  const cut = [...RUN, fault(0, 0, 'inject', { kind: 'cut', links: [{ from: 'n1', to: 'n3' }] })];
  const promise = { partialPartitions: true };
  const outage = [...cut, invoke(1100, 2, 'write'), ...served(9000, 30_000)];
  expect((await judgeWith(promise, ...outage)).summary).toContain('although n1 and n2 were healthy and connected');
  expect((await judge(...outage)).verdict).toBe('valid');
  expect((await judgeWith(promise, ...cut, ...served(0, 30_000), leads(9000, 'n2', 2))).summary).toMatch(
    /The majority served clients\.$/,
  );
});

it('a period before a fault of unknown beginning is not judged', async () => {
  const { beganUs: _, ...old } = fault(0, 5000, 'inject', PAUSE) as RunEvent & { beganUs: number };
  const result = await judge(...RUN, old, ...served(0, 30_000), leads(4000, 'n2', 2));
  expect(result.verdict).toBe('valid');
});

it('a cluster that changes its leader again and again is unsteady, even if it never serves for long', async () => {
  const elections = [2000, 3000, 4000, 5000, 6000].map((at, index) => leads(at, index % 2 ? 'n1' : 'n2', index + 2));
  expect((await judge(...RUN, fault(900, 1000, 'inject', PAUSE), ...elections.slice(1))).verdict).toBe('valid');
  const result = await judge(...RUN, fault(900, 1000, 'inject', PAUSE), ...elections);
  expect(result.anomalies.map(({ kind }) => kind)).toEqual(['leader-churn']);
  expect(result.anomalies[0]?.title).toContain('5 leader changes from 1.000 s to 6.000 s');
});

it('a majority must serve clients while a minority is paused', async () => {
  const paused = [...RUN, fault(900, 1000, 'inject', PAUSE)];
  const again = (at: number) => served(at, 30_000);
  expect((await judge(...paused, invoke(1100, 2, 'write'), ...again(5000))).verdict).toBe('valid');
  const result = await judge(...paused, invoke(1100, 2, 'write'), ...again(5200));
  expect(result.anomalies.map(({ kind }) => kind)).toEqual(['outage']);
  expect(result.anomalies[0]?.title).toBe(
    'no update succeeded from 1.100 s to 5.210 s, although n1 and n2 were healthy and connected',
  );
});

it('nothing is known about an interrupted run, because the event of a fault comes late', async () => {
  const [load, leader] = RUN as [RunEvent, RunEvent];
  const events = [load, leader, fault(900, 1000, 'inject', PAUSE), ...served(0, 9000), leads(3800, 'n2', 2)];
  expect(await judge(...events)).toMatchObject({ verdict: 'unknown', anomalies: [], marked: [{ reason: 'cut-off' }] });
  expect((await judge(...events, phase(9000, 'heal'))).verdict).toBe('invalid');
});

it('clients that rarely read do not make an outage of one failed read', async () => {
  const reads = [invoke(1100, 2, 'read'), fail(2100, 2, 'read'), ...done(9000, 9010, 2, 'read')];
  const result = await judge(...RUN, fault(900, 1000, 'inject', PAUSE), ...served(0, 30_000), ...reads);
  expect(result.verdict).toBe('valid');
});

it('earlier faults may still delay an election if each failed one makes the next one slower', async () => {
  const apart: Fault = { kind: 'pause', nodes: ['n1', 'n2'] };
  const faults = [fault(900, 1000, 'inject', PAUSE), fault(2000, 2000, 'inject', apart, 2)];
  const events = [...RUN, ...faults, fault(6000, 6000, 'heal', apart, 2), invoke(6100, 2, 'write')];
  const cluster = [...served(0, 2000), ...served(12_000, 30_000)];
  expect((await judge(...events, ...cluster)).verdict).toBe('invalid');
  expect((await judgeWith({ backsOff: true }, ...events, ...cluster)).verdict).toBe('valid');
  const again = [...served(0, 2000), ...served(7000, 8000), ...served(14_000, 30_000)];
  const late = invoke(8100, 3, 'write');
  expect((await judgeWith({ backsOff: true }, ...events, ...again, late)).verdict).toBe('invalid');
});

it("an outage may last twice as long if a client's library backs off", async () => {
  const until = (ms: number) => [...RUN, ...served(0, 2000), invoke(2100, 2, 'write'), ...served(ms, 30_000)];
  expect((await judge(...until(8000))).verdict).toBe('invalid');
  expect((await judgeWith({ clientsBackOff: true }, ...until(8000))).verdict).toBe('valid');
  expect((await judgeWith({ clientsBackOff: true }, ...until(12_000))).verdict).toBe('invalid');
});

it('outages and needless elections count only once the effects of a fault have ended', async () => {
  const paused = [...RUN, fault(900, 1000, 'inject', PAUSE)];
  const outage = [...paused, ...served(0, 2000), invoke(2100, 2, 'write'), ...served(12_000, 30_000)];
  const election = [...paused, ...served(0, 30_000), leads(8000, 'n2', 2)];
  for (const events of [outage, election]) {
    expect((await judgeWith({ settlesMs: 1000 }, ...events)).verdict).toBe('invalid');
    expect((await judgeWith({ settlesMs: 10_000 }, ...events)).verdict).toBe('valid');
  }
});

it.each([
  [0, 8, 'invalid'],
  [3, 8, 'invalid'],
  [24, 1, 'invalid'],
  [24, 8, 'valid'],
])('if %i elections may fail, an outage of 8 s that ends in term %i is %s', async (failedElections, term, verdict) => {
  const outage = [
    ...RUN,
    ...served(0, 1000),
    invoke(1100, 2, 'write'),
    leads(9000, 'n1', term),
    ...served(9100, 30_000),
  ];
  expect((await judgeWith({ failedElections }, ...outage)).verdict).toBe(verdict);
});

describe('an outage of 8 s', () => {
  const outage = [...RUN, ...served(0, 1000), invoke(1100, 2, 'write'), ...served(9100, 30_000)];
  const reports = (node: string, status: StatusEvent['status']): RunEvent => ({
    kind: 'status',
    timeUs: 1_050_000,
    node,
    status,
  });
  const deposed = reports('n1', { up: true, term: 1 });

  it('is not excused by earlier elections, or by the old term of a node that lags', async () => {
    const earlier = [leads(200, 'n1', 20), reports('n2', { up: true, term: 1 })];
    expect((await judgeWith({ failedElections: 24 }, ...outage, ...earlier)).anomalies).toMatchObject([
      { kind: 'outage' },
    ]);
  });

  it.each([
    ['clients learn of the new leader first', [], 24, [deposed, leads(9300, 'n2', 8)]],
    ['too many elections fail', ['outage'], 3, [deposed, leads(9300, 'n2', 8)]],
    ['a leader is elected early', ['outage'], 24, [deposed, leads(3000, 'n2', 8)]],
    ['the leader hangs', ['outage'], 24, [reports('n1', { up: false }), reports('n2', { up: true, leader: 'n1' })]],
  ])('in which terms are hidden and %s has the violations %j', async (_, kinds, failedElections, statuses) => {
    const { anomalies } = await judgeWith({ failedElections, hidesTerms: true }, ...outage, ...statuses);
    expect(anomalies.map(({ kind }) => kind)).toEqual(kinds);
  });
});

describe('on a real machine', () => {
  /** With these options, an outage may take 8 s, a sync 166 ms, and a node may be silent for 416 ms. */
  const REAL = { isReal: true, toleratedStallMs: 500 };
  const every = (stepMs: number, fromMs: number, toMs: number) =>
    Array.from({ length: (toMs - fromMs) / stepMs }, (_, index) => fromMs + index * stepMs);
  const STATUSES = every(250, 0, 30_000).flatMap((atMs) =>
    NODES.map(
      (node): StatusEvent => ({ kind: 'status', timeUs: atMs * 1000, node, status: { up: true }, syncUs: 1000 }),
    ),
  );
  const elections = (...timesMs: number[]) =>
    timesMs.map((atMs, index) => ({ ...leads(atMs, 'n1', index + 2), syncUs: 1000 }));
  /** From 10 s on, a client waits in vain for this node. */
  const outage = (toMs: number, node = 'n1') => [
    ...every(1000, 10_000, toMs).flatMap((atMs) => [
      invoke(atMs, 2, 'write'),
      { ...fail(atMs + 990, 2, 'write'), node },
    ]),
    ...served(toMs, 30_000),
  ];
  const OUTAGE = outage(20_000);
  const CHURN = elections(12_000, 13_000, 14_000, 17_000, 18_000);
  const kinds = async (...events: RunEvent[]) =>
    (await judgeWith(REAL, ...RUN, ...events)).anomalies.map(({ kind }) => kind);

  it('outages and leader changes have wider limits', async () => {
    expect(await kinds(...STATUSES, ...OUTAGE, ...CHURN)).toEqual(['leader-churn', 'outage']);
    expect(await kinds(...STATUSES, ...outage(17_000))).toEqual([]);
    const calm = [...STATUSES, ...served(0, 30_000)];
    expect(await kinds(...calm, ...elections(5000, 10_000))).toEqual([]);
    expect(await kinds(...calm, ...elections(5000, 10_000, 15_000))).toEqual(['needless-leader-change']);
  });

  it.each<[string, (event: StatusEvent) => StatusEvent[]]>([
    ['a node answers late', (event) => (event.node === 'n2' ? [] : [event])],
    ['a node does not answer', (event) => [{ ...event, status: { up: event.node !== 'n2' } }]],
    ['the disk is slow', (event) => [{ ...event, syncUs: 200_000 }]],
    ['the disk is not measured', ({ syncUs: _, ...event }) => [event]],
  ])('the count begins anew if %s', async (_, spoil) => {
    const statuses = STATUSES.flatMap((event) => (event.timeUs === 15_000_000 ? spoil(event) : [event]));
    const { verdict, summary } = await judgeWith(REAL, ...RUN, ...statuses, ...OUTAGE, ...CHURN);
    expect(verdict).toBe('valid');
    expect(summary).toContain('stalled');
  });

  it('an outage counts only if clients asked the healthy nodes', async () => {
    const paused = [...STATUSES, fault(900, 1000, 'inject', PAUSE)];
    expect(await kinds(...paused, ...outage(20_000, 'n2'))).toEqual(['outage']);
    expect(await kinds(...paused, ...outage(20_000, 'n3'))).toEqual([]);
  });

  it('reads that fail at once are an outage', async () => {
    const refused = every(500, 10_000, 20_000).flatMap((atMs) => [
      invoke(atMs, 2, 'read'),
      { ...fail(atMs + 5, 2, 'read'), node: 'n1' },
    ]);
    expect(await kinds(...STATUSES, ...refused)).toEqual(['outage']);
  });

  it('healed faults may go on for as long again as they lasted together', async () => {
    const round = (fromMs: number, toMs: number) => [
      fault(fromMs, fromMs, 'inject', PAUSE, fromMs),
      fault(toMs, toMs, 'heal', PAUSE, fromMs),
    ];
    expect(await kinds(...STATUSES, ...OUTAGE, ...round(8000, 9000))).toEqual(['outage']);
    expect(await kinds(...STATUSES, ...OUTAGE, ...round(3000, 7000), ...round(8000, 9000))).toEqual([]);
  });

  it.each([{ toleratedStallMs: 250 }, { operationTimeoutMs: 500 }])('nothing is judged with %o', async (short) => {
    const { summary } = await judgeWith({ ...REAL, ...short }, ...RUN, ...STATUSES, ...OUTAGE, ...CHURN);
    expect(summary).toMatch(/^Not checked: the election timeout or --operation-timeout is so short/);
  });
});

it('a sharded system must serve every key, and may change its leaders', async () => {
  const key = { key: 'k3' };
  const unserved = [1000, 2000, 3000, 4000, 5000].flatMap((at) => [
    invoke(at, 2, 'write', key),
    fail(at + 999, 2, 'write', key),
  ]);
  const events = [...RUN, ...served(0, 30_000), ...unserved];
  expect((await judge(...events)).verdict).toBe('valid');
  const { anomalies } = await judgeWith({ sharded: true }, ...events, leads(20_000, 'n2', 2));
  expect(anomalies.map(({ title }) => title)).toEqual([
    expect.stringContaining('no update of k3 succeeded from 1.000 s'),
  ]);
  expect((await judgeWith({ sharded: true, operationTimeoutMs: 300 }, ...events)).summary).toMatch(/^Not checked/);
  const eachOnce = unserved.map((event, index) => ({ ...event, key: `k${Math.floor(index / 2)}` }));
  expect((await judgeWith({ sharded: true }, ...RUN, ...eachOnce)).verdict).toBe('invalid');
});

it('in a lean run, an outage counts only if a dozen operations went unserved in it', async () => {
  const verdictWith = async (operations: number) => {
    const waiting = Array.from({ length: operations }, (_, index) => invoke(1100 + 100 * index, 2 + index, 'write'));
    return (await judgeWith({ isLean: true }, ...RUN, ...waiting, ...served(9000, 30_000))).verdict;
  };
  expect([await verdictWith(3), await verdictWith(12)]).toEqual(['valid', 'invalid']);
});

it.each<[string, string, string, boolean]>([
  ['n4', 'n5', 'invalid', false],
  ['n2', 'n3', 'valid', false],
  ['n2', 'n3', 'invalid', true],
  ['n1', 'n2', 'valid', true],
  ['clients', 'n5', 'valid', true],
])(
  'an outage while TCP waits from %s to %s is %s, with partialPartitions %s',
  async (from, to, verdict, partialPartitions) => {
    const untilUs = 20e6;
    const result = await judgeWith(
      { nodes: [...NODES, 'n4', 'n5'], quorum: 3, partialPartitions },
      ...RUN,
      ...['n2', 'n3'].map(
        (node): RunEvent => ({ kind: 'status', timeUs: 0, node, status: { up: true, role: 'follower' } }),
      ),
      fault(900, 1000, 'inject', { kind: 'pause', nodes: ['n4', 'n5'] }),
      { kind: 'note', timeUs: 2e6, text: '', tcpWaitsUntilUs: untilUs, tcpWaits: [{ from, to, untilUs }] },
      ...served(0, 3000),
      ...done(3000, 19_000, 1, 'write'),
      ...served(19_100, 30_000),
    );
    expect(result.verdict).toBe(verdict);
  },
);

describe('the story of an outage just after a promotion', () => {
  const learner: Fault = { kind: 'remove-member', nodes: ['n3'], wipe: false, staysAt: 'learner' };
  const outage = [
    ...RUN,
    fault(200, 300, 'inject', learner),
    fault(700, 800, 'heal', learner),
    fault(900, 1000, 'inject', { kind: 'kill', nodes: ['n1'] }, 2),
    invoke(1100, 2, 'write'),
    ...served(9000, 10_000),
  ];
  const storyOf = async (...more: RunEvent[]) => (await judge(...outage, ...more)).anomalies[0]?.story.join(' ');
  const reports = (atMs: number, node: string, voters: string[], learners: string[] = []): RunEvent => ({
    ...{ kind: 'status', timeUs: 1000 * atMs, node },
    status: { up: true, members: { voters, learners, asOfIndex: 1 } },
  });

  it('names the members that each node reported then', async () => {
    expect(
      await storyOf(reports(1200, 'n2', NODES), reports(1200, 'n3', ['n1', 'n2'], ['n3']), reports(8900, 'n3', NODES)),
    ).toContain(
      'the nodes disagreed on the members: n2 reported the voters n1, n2 and n3; n3 reported the voters n1 and n2, with the learner n3.',
    );
  });

  it('names the members before and after the change, if the nodes report none', async () => {
    expect(await storyOf()).toContain(
      'At 0.800 s, n3 had been added as a voter, which changed the voters from n1 and n2 to n1, n2 and n3.',
    );
  });
});
