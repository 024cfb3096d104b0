import { Random } from '../../../src/core/kernel/random.js';
import { get, type Input, put, type Recorded, type Report, range, remove, Store, txn, type Watch } from './records.js';

export interface Shape {
  /** The kinds of traffic in etcd's tests. */
  readonly traffic: 'etcd' | 'kubernetes' | 'puts' | 'puts and deletes';
  readonly operations: number;
  readonly timedOut: number;
  /** Number of outages. Half of all timeouts happen in them, as runs of consecutive requests. */
  readonly outages: number;
  readonly keys: number;
  readonly clients: number;
  readonly versions: boolean;
  readonly watches: number;
}

/** The size of a report in etcd's own test data. */
export const LARGE = { operations: 8620, timedOut: 835, outages: 6, keys: 10, clients: 12 } as const;

/** Nanoseconds between two requests. */
const TICK = 1_000_000;

/** A valid report. Half of the writes that time out take effect, and a fifth of those do so late. */
export function generate(shape: Shape, seed: number): Report {
  const random = new Random(seed);
  const store = new Store(shape.versions);
  const next = traffic(shape, store, random);
  const timeouts = new Set<number>();
  const length = Math.floor(shape.timedOut / 2 / shape.outages);
  for (let outage = 0; outage < shape.outages; outage++) {
    const start = random.int(0, shape.operations - length);
    for (let at = start; at < start + length; at++) timeouts.add(at);
  }
  while (timeouts.size < shape.timedOut) timeouts.add(random.int(0, shape.operations - 1));
  const operations: Recorded[] = [];
  const late = new Map<number, Input[]>();
  const times = [0, 0];
  for (let at = 0; at < shape.operations; at++) {
    const now = (at + shape.clients) * TICK;
    for (const input of late.get(at) ?? []) store.answer(input);
    let input = next();
    while (timeouts.has(at) && input.Type === 'range') input = next();
    const spread = () => random.int(1, (shape.clients * TICK) / 2 - 1);
    const record = { ClientId: at % shape.clients, Input: input, Call: now - spread(), Return: now + spread() };
    if (!timeouts.has(at)) operations.push({ ...record, Output: store.answer(input) });
    else {
      // A client learns the id of a lease only from the answer, so a grant that timed out is recorded with id 0.
      const asked: Input = input.Type === 'leaseGrant' ? { Type: 'leaseGrant', LeaseGrant: { LeaseID: 0 } } : input;
      operations.push({ ...record, Input: asked, Output: { Revision: 0, Error: 'context deadline exceeded' } });
      const due = at + 1 + Math.floor(random.exponential(shape.operations / 40));
      if (random.chance(0.4)) store.answer(asked);
      else if (random.chance(1 / 6)) late.set(due, [...(late.get(due) ?? []), asked]);
    }
    while (times.length <= store.revision) times.push(now + TICK);
  }
  const watches = Array.from({ length: shape.watches }, (_, index) => watchOf(store, times, index, random));
  return { operations, watches };
}

/** The first watch sees everything, as in etcd's tests. The others see a part. */
function watchOf({ events, revision }: Store, times: readonly number[], index: number, random: Random): Watch {
  const whole = index === 0 && random.chance(revision > 100 ? 1 : 0.5);
  const from = whole ? 1 : random.int(1, revision);
  const to = whole ? revision : Math.min(revision, from + random.int(0, 60));
  const WithPrefix = whole || events.length === 0 || random.chance(0.6);
  const Key = WithPrefix ? 'k' : random.pick(events).Key;
  const WithPrevKV = random.chance(0.5);
  const Responses: Watch['Responses'] = [];
  for (const event of events) {
    const { Revision } = event;
    if (Revision < from || Revision > to || !(WithPrefix || event.Key === Key)) continue;
    const last = Responses.at(-1);
    const shown = structuredClone({ ...event, PrevValue: WithPrevKV ? event.PrevValue : null });
    if (last && (last.Revision === Revision || random.chance(0.2))) {
      last.Events.push(shown);
      last.Revision = Revision;
    } else Responses.push({ Events: [shown], IsProgressNotify: false, Revision, Time: times[Revision] as number });
  }
  if (random.chance(0.5))
    Responses.push({ Events: [], IsProgressNotify: true, Revision: to, Time: times[to] as number });
  return {
    Request: {
      Key,
      Revision: whole || random.chance(0.8) || Responses.length === 0 ? from : 0,
      WithPrefix,
      WithPrevKV,
    },
    Responses,
  };
}

function traffic(shape: Shape, store: Store, random: Random): () => Input {
  let id = 0;
  const value = () => String(shape.operations < 20 && random.chance(0.2) ? 0 : ++id);
  const key = () => `k${random.int(1, shape.keys)}`;
  const older = () => Math.max(1, store.revision + 1 - Math.floor(random.exponential(8)));
  const seen = () => store.past[Math.max(1, store.revision - random.int(0, 2))] ?? store.keys;
  const unchanged = (Key: string) => [{ Key, ExpectedRevision: seen().get(Key)?.found.ModRevision ?? 0 }];
  const held = () => random.pick([key(), ...seen().keys()]);
  const leases: number[] = [];
  const grant = (): Input => ({ Type: 'leaseGrant', LeaseGrant: { LeaseID: ++id } });
  const withLease = (use: (lease: number) => Input) => () => {
    for (const lease of store.leases) if (lease > (leases.at(-1) ?? 0)) leases.push(lease);
    const recent = leases.slice(-3).filter((lease) => store.leases.has(lease) || random.chance(0.2));
    return recent.length === 0 || random.chance(0.1) ? grant() : use(random.pick(recent));
  };
  const several = () =>
    random
      .shuffle([...new Set([key(), key(), key(), key()])])
      .map((each, index) =>
        index === 0 || random.chance(0.45) ? put(each, value()) : random.chance(0.8) ? get(each) : remove(each),
      );
  const conditional = (write: (key: string) => ReturnType<typeof put>, chosen: string) =>
    txn([write(chosen)], unchanged(chosen), [get(chosen)]);
  const compact = (): Input => ({ Type: 'compact', Compact: { Revision: older() } });
  const byVersion = () => {
    const { Version = 0 } = seen().get('k1')?.found ?? {};
    return txn([put('k1', value())], [{ Key: 'k1', ExpectedRevision: 0, ExpectedVersion: Version }], [get('k1')]);
  };
  const reads: [number, () => Input][] = [
    [15, () => range(key())],
    [13, () => range('k', 'l')],
    [2, () => range('k', 'l', 0, 1)],
    [10, () => range(key(), '', older())],
    [10, () => range('k', 'l', older())],
  ];
  const mixes: Record<Shape['traffic'], [number, () => Input][]> = {
    puts: [
      [5, () => range(key())],
      [2, () => range('k', 'l')],
      [93, () => txn([put(key(), value())])],
    ],
    'puts and deletes': [...reads, [30, () => txn([put(key(), value())])], [20, () => txn([remove(key())])]],
    etcd: [
      ...reads,
      [18, () => txn([put(key(), value())])],
      [5, () => txn([remove(key())])],
      [10, () => txn(several())],
      [4, () => conditional((each) => put(each, value()), key())],
      [1, () => txn([remove(key())], [...unchanged(key()), ...unchanged(key())], [put(key(), value())])],
      [shape.operations < 20 ? 40 : 7, withLease((lease) => txn([put(key(), value(), lease)]))],
      [shape.operations < 20 ? 20 : 4, withLease((LeaseID) => ({ Type: 'leaseRevoke', LeaseRevoke: { LeaseID } }))],
      [1, compact],
    ],
    kubernetes: [
      [10, () => range('k', 'l', 0, random.pick([0, 5]))],
      [25, () => range(held(), 'l', older(), random.int(1, 5))],
      [10, () => range(held())],
      [35, () => conditional((each) => put(each, value()), held())],
      [8, () => conditional(remove, held())],
      [8, () => conditional((each) => put(each, value()), store.keys.size > 2 * shape.keys ? held() : `k${++id}`)],
      [2, byVersion],
      [2, compact],
    ],
  };
  const choices = mixes[shape.traffic].flatMap(([weight, make]) => Array.from({ length: weight }, () => make));
  return () => random.pick(choices)();
}
