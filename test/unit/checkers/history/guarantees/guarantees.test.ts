import { describe, expect, it } from 'vitest';
import { checkBankTotals } from '../../../../../src/checkers/history/guarantees/bank-totals.js';
import { type GuaranteeName, guaranteeNamed } from '../../../../../src/checkers/history/guarantees/catalogue.js';
import { guarantee } from '../../../../../src/checkers/history/guarantees/checker.js';
import { checkBoundedCounter } from '../../../../../src/checkers/history/guarantees/counters.js';
import { drainedQueue } from '../../../../../src/checkers/history/guarantees/drained-queue.js';
import { checkFinalReads } from '../../../../../src/checkers/history/guarantees/final-reads.js';
import { checkLongFork } from '../../../../../src/checkers/history/guarantees/long-fork.js';
import { checkMonotonic } from '../../../../../src/checkers/history/guarantees/monotonic.js';
import { checkSetFull } from '../../../../../src/checkers/history/guarantees/set-full.js';
import { checkTotalQueue } from '../../../../../src/checkers/history/guarantees/total-queue.js';
import { counter, type Operation as Linear, set } from '../../../../../src/checkers/linearizability-checker/index.js';
import type { Operation } from '../../../../../src/checkers/models/operation.js';
import type { RunEvent, Value } from '../../../../../src/core/history/events.js';
import { done, fail, info, invoke } from '../../events.js';
import { isLinearizable } from '../../linearizability-checker/brute-force.js';
import { compare, randomHistory, returnOf } from './histories.js';

/** Sequential operations of two clients in turns: `[f, argument, result]`. */
type Told = readonly [f: string, asked?: Value, answered?: Value];

const events = (...told: readonly Told[]): RunEvent[] =>
  told.flatMap(([f, asked = null, answered], index) => {
    const [begin, end] = done(10 * index, 10 * index + 5, index % 2, f, { value: asked });
    return [begin as RunEvent, { ...(end as RunEvent), value: answered ?? asked } as RunEvent];
  });

async function judge(name: GuaranteeName, history: readonly RunEvent[], initial?: Value) {
  const checker = guarantee(name, { ...(initial !== undefined && { initial }) });
  for (const event of history) checker.observe(event);
  return checker.conclude(1000);
}

const read = (answer: Value): Told => ['read', null, answer];
const txn = (...steps: Value[]): Told => ['txn', steps];

describe('a guarantee weaker than linearizability', () => {
  it.each<[GuaranteeName, valid: readonly Told[], surplus: readonly Told[], kind: string]>([
    [
      'total-queue',
      [
        ['enqueue', 1],
        ['enqueue', 2],
        ['dequeue', null, 2],
        ['dequeue', null, 2],
        ['drain', null, [1]],
      ],
      [
        ['enqueue', 3],
        ['drain', null, []],
      ],
      'lost-value',
    ],
    [
      'total-queue',
      [
        ['enqueue', 1],
        ['dequeue', null, 1],
      ],
      [['dequeue', null, 7]],
      'impossible-dequeue',
    ],
    ['set-full', [['add', 1], read([]), ['add', 2], read([2]), read([1, 2])], [read([1])], 'lost-element'],
    ['set-full', [['add', 1], read([1])], [read([1, 5])], 'impossible-element'],
    ['bounded-counter', [['add', 2], read(2), ['add', 1], read(3)], [read(2)], 'impossible-sum'],
    ['final-reads', [['add', 3], read(0), ['final-read', null, 3]], [['final-read', null, 2]], 'wrong-final-read'],
    ['final-reads', [['add', 3], read(0), ['decrement', 1], ['final-read', null, 2]], [read(4)], 'impossible-sum'],
    ['final-reads', [['add', 1], ['add', 2], read([]), read([1, 2])], [['final-read', null, [2]]], 'lost-element'],
    [
      'bank-totals',
      [read({ 1: 10, 2: 0 }), ['transfer', { from: 1, to: 2, amount: 4 }], read({ 1: 6, 2: 4 }), read({ 1: 10, 2: 0 })],
      [read({ 1: 6, 2: 0 })],
      'wrong-total',
    ],
    ['bank-totals', [read({ 1: 10, 2: 0 })], [read({ 1: 12, 2: -2 })], 'overdraft'],
    ['bank-totals', [read({ 1: 10, 2: 0 })], [read({ 1: 10, 3: 0 })], 'wrong-accounts'],
    ['bank-totals', [read({ 1: 10, 2: 0 })], [read({ 1: 10, 2: null })], 'missing-balance'],
    [
      'long-fork',
      [txn(['w', 1, 1]), txn(['w', 2, 1]), txn(['r', 1, 1], ['r', 2, null]), txn(['r', 2, null], ['r', 1, null])],
      [txn(['r', 1, null], ['r', 2, 1])],
      'long-fork',
    ],
    ['long-fork', [txn(['w', 1, 1]), txn(['r', 1, 1], ['r', 2, null])], [txn(['r', 1, 3])], 'impossible-read'],
    ['monotonic', [['inc', 'x'], read({ x: 1, y: 0 }), read({ x: 1, y: 2 })], [read({ x: 2, y: 1 })], 'not-monotonic'],
    ['monotonic', [['inc'], read(1), read(2), read(1)], [read(1)], 'not-monotonic'],
  ])('%s: what it allows, and what it forbids', async (name, valid, surplus, kind) => {
    expect(await judge(name, events(...valid))).toMatchObject({ verdict: 'valid', anomalies: [] });
    const broken = await judge(name, events(...valid, ...surplus));
    expect(broken).toMatchObject({ verdict: 'invalid', anomalies: [{ kind }] });
    expect(broken.anomalies[0]?.story.join('\n')).toContain('This is the violation.');
  });

  it.each(['total-queue', 'set-full', 'bounded-counter', 'final-reads', 'bank-totals', 'monotonic'] as const)(
    '%s: is unknown if every operation failed, or if there is no read',
    async (name) => {
      const f = { 'total-queue': 'enqueue', 'bank-totals': 'transfer' }[name as string] ?? 'add';
      const refused = [invoke(1, 0, f, { value: 1 }), fail(2, 0, f)];
      expect((await judge(name, refused)).verdict).toBe('unknown');
      expect((await judge(name, [invoke(1, 0, f, { value: 1 }), info(2, 0, f)])).verdict).toBe('unknown');
      expect((await judge(name, events([f, 1]))).verdict).toBe('unknown');
    },
  );

  it.each([
    [1, { verdict: 'invalid' }],
    [2, { verdict: 'valid', marked: [{ reason: 'unknown-dequeue', kind: 'lost-value', times: 2 }] }],
  ])('in a run, excuses one missing value for each of %i dequeues with an unknown outcome', async (open, result) => {
    const checker = drainedQueue();
    const history: RunEvent[] = [
      ...Array.from({ length: open }, (_, process) => invoke(0, 7 + process, 'dequeue')),
      ...events(['enqueue', 1], ['enqueue', 2]),
      { kind: 'phase', timeUs: 50, phase: 'final' },
      ...done(60, 65, 0, 'dequeue'),
    ];
    for (const event of history) checker.observe(event);
    expect(await checker.conclude(1000)).toMatchObject(result);
  });

  it('reports no loss if an operation with an unknown outcome may have removed the value, or if the queue was not drained', async () => {
    const lost = events(['enqueue', 1], ['drain', null, []]);
    expect((await judge('total-queue', lost)).verdict).toBe('invalid');
    expect((await judge('total-queue', [invoke(0, 7, 'dequeue'), ...lost])).verdict).toBe('unknown');
    expect((await judge('total-queue', events(['enqueue', 1], ['dequeue', null, null]))).verdict).toBe('unknown');
  });

  it('can be checked for each step of a transaction, or for the maps that transactions read', async () => {
    const judgeSteps = async (name: GuaranteeName, transactions: 'steps' | 'snapshots', ...told: readonly Told[]) => {
      const checker = guarantee(name, { transactions });
      for (const event of events(...told)) checker.observe(event);
      const { verdict, anomalies } = await checker.conclude(1000);
      return [verdict, ...anomalies.map(({ kind }) => kind)];
    };
    const reads = (x: Value, y: Value) => txn(['r', 'x', x], ['r', 'y', y]);
    const appends = [txn(['append', 'x', 1], ['append', 'y', 2]), txn(['append', 'x', 3])];
    expect(await judgeSteps('set-full', 'steps', ...appends, reads([1, 3], [2]))).toEqual(['valid']);
    expect(await judgeSteps('set-full', 'steps', ...appends, reads([1], [2]))).toEqual(['invalid', 'lost-element']);
    expect(await judgeSteps('set-full', 'steps', ...appends, reads([1, 3], null))).toEqual(['invalid', 'lost-element']);
    const grows: readonly Told[] = [['increment', 1], reads(1, null), reads(1, 1)];
    expect(await judgeSteps('monotonic', 'snapshots', ...grows)).toEqual(['valid']);
    expect(await judgeSteps('monotonic', 'snapshots', ...grows, reads(2, null))).toEqual(['invalid', 'not-monotonic']);
  });

  it('is checked for each key separately, from the given initial value', async () => {
    const of = (key: string, value: number, at: number) => done(at, at + 5, 0, 'read', { key, value });
    const history = [...of('a', 5, 0), ...of('b', 5, 10)];
    expect((await judge('bounded-counter', history, 5)).verdict).toBe('valid');
    const unsaid = await judge('bounded-counter', history);
    expect(unsaid.summary).toMatch(
      /With the initial value 5 the history would be correct: set it with --initial 5 \(the same holds for 2 of 2 keys\)/,
    );
    await expect(judge('bounded-counter', history, 'x')).rejects.toThrow(/initial value cannot be "x"/);
    await expect(async () => judge('set-full', events(['push', 1]))).rejects.toThrow(
      /set-full has no operation "push"/,
    );
  });

  it('can be selected by its name in Maelstrom', () => {
    expect(['g-counter', 'pn-counter', 'g-set', 'broadcast', 'none'].map(guaranteeNamed)).toEqual([
      'final-reads',
      'final-reads',
      'set-full',
      'set-full',
      undefined,
    ]);
  });
});

const reads = (history: readonly Operation[]) => history.filter(({ f, end }) => f === 'read' && end === 'ok');
const updates = (history: readonly Operation[]) => history.filter(({ f }) => f !== 'read');
const has = ({ answer }: Operation, value: Value) => (answer as readonly Value[]).includes(value);
const sum = (history: readonly Operation[]) => history.reduce((total, { asked }) => total + (asked as number), 0);

/** A direct and slow implementation of each guarantee's definition. */
describe('each guarantee agrees with a direct implementation of its definition', () => {
  it('total-queue', () => {
    const verdicts = compare(
      checkTotalQueue,
      (history) => {
        const taken = history.filter(({ f, end }) => f === 'dequeue' && end === 'ok');
        const enqueues = history.filter(({ f }) => f === 'enqueue');
        const drains = history.filter(({ f, end }) => f === 'drain' && end === 'ok');
        const out = [
          ...taken.map((by) => ({ by, value: by.answer })),
          ...drains.flatMap((by) => (by.answer as Value[]).map((value) => ({ by, value }))),
        ].filter(({ value }) => value !== null);
        if (out.some(({ by, value }) => !enqueues.some(({ asked, call }) => asked === value && call <= returnOf(by))))
          return true;
        // Values are unique here.
        const lost = enqueues.filter(
          (each) =>
            each.end === 'ok' &&
            !out.some(({ value }) => value === each.asked) &&
            drains.some(({ call }) => call > returnOf(each)),
        );
        const takers = history.filter(({ f, end }) => f !== 'enqueue' && end === 'unknown');
        return lost.length > takers.length && !takers.some(({ f }) => f === 'drain');
      },
      (seed) => {
        let next = 0;
        return randomHistory(seed, 3 + (seed % 5), (random) => {
          if (random.chance(0.5)) return { f: 'enqueue', asked: ++next };
          if (random.chance(0.3))
            return random.chance(0.1) ? { f: 'drain' } : { f: 'drain', answer: random.chance(0.5) ? [] : [next] };
          return random.chance(0.1) ? { f: 'dequeue' } : { f: 'dequeue', answer: random.int(1, Math.max(1, next)) };
        }).map((each) => (each.f === 'drain' && each.answer === null ? { ...each, end: 'unknown' as const } : each));
      },
    );
    expect(Math.min(verdicts.valid, verdicts.invalid, verdicts.unknown)).toBeGreaterThan(100);
  });

  const someSet = (seed: number) =>
    randomHistory(seed, 3 + (seed % 5), (random) =>
      random.chance(0.4)
        ? { f: 'add', asked: random.int(1, 3) }
        : { f: 'read', answer: [1, 2, 3].filter(() => random.chance(0.5)) },
    );

  it('set-full', () => {
    const verdicts = compare(
      checkSetFull,
      (history) =>
        [1, 2, 3].some((value) => {
          const adds = updates(history).filter(({ asked }) => asked === value);
          const present = reads(history).filter((each) => has(each, value));
          if (present.some((each) => !adds.some(({ call }) => call <= returnOf(each)))) return true;
          const acknowledged = adds.filter(({ end }) => end === 'ok');
          const known = [...present, ...acknowledged.slice(0, 1)];
          return reads(history).some(
            (each) =>
              !has(each, value) &&
              known.some((other) => returnOf(other) < each.call) &&
              present.every((other) => returnOf(other) < each.call),
          );
        }),
      someSet,
    );
    expect(Math.min(verdicts.valid, verdicts.invalid)).toBeGreaterThan(100);
  });

  const someCounter = (seed: number) =>
    randomHistory(seed, 3 + (seed % 5), (random) =>
      random.chance(0.5)
        ? { f: 'add', asked: random.pick([1, 1, 2, 5, -1, -3]) }
        : { f: 'read', answer: random.int(-2, 5), final: random.chance(0.3) },
    );
  const begun = (history: readonly Operation[], by: Operation) =>
    updates(history).filter(({ call }) => call <= returnOf(by));
  const surely = (history: readonly Operation[], by: Operation) =>
    updates(history).filter((each) => returnOf(each) < by.call);

  it('bounded-counter', () => {
    const verdicts = compare(
      checkBoundedCounter,
      (history) =>
        reads(history).some((each) => {
          const [possible, sure] = [begun(history, each), surely(history, each)];
          const up = (some: Operation[]) => sum(some.filter(({ asked }) => (asked as number) > 0));
          const down = (some: Operation[]) => sum(some.filter(({ asked }) => (asked as number) < 0));
          const found = each.answer as number;
          return found < up(sure) + down(possible) || found > up(possible) + down(sure);
        }),
      someCounter,
    );
    expect(Math.min(verdicts.valid, verdicts.invalid)).toBeGreaterThan(100);
  });

  it('final-reads of counters', () => {
    const choices = (uncertain: readonly Operation[]): number[] =>
      uncertain.reduce((sums, { asked }) => sums.flatMap((each) => [each, each + (asked as number)]), [0]);
    const verdicts = compare(
      checkFinalReads,
      (history) => {
        const marked = reads(history).filter(({ final }) => final);
        const last = reads(history).at(-1);
        const ended = last && updates(history).every((each) => (each.return ?? each.call) < last.call);
        const final = marked.length > 0 ? marked : ended ? [last] : [];
        const nowhere = reads(history).some((each) => {
          const amounts = begun(history, each).map(({ asked }) => asked as number);
          const most = amounts.reduce((total, amount) => total + Math.max(0, amount), 0);
          const least = amounts.reduce((total, amount) => total + Math.min(0, amount), 0);
          return (each.answer as number) > most || (each.answer as number) < least;
        });
        return (
          nowhere ||
          final.some((each) => {
            const sure = surely(history, each);
            const uncertain = begun(history, each).filter((other) => !sure.includes(other));
            return !choices(uncertain).some((choice) => choice + sum(sure) === each.answer);
          })
        );
      },
      someCounter,
    );
    expect(Math.min(verdicts.valid, verdicts.invalid)).toBeGreaterThan(100);
  });

  it('bank-totals', () => {
    const verdicts = compare(
      checkBankTotals,
      (history) =>
        reads(history).some(({ answer }) => {
          const balances = Object.values(answer as Record<string, number>);
          const first = Object.values(reads(history)[0]?.answer as Record<string, number>);
          const total = (some: number[]) => some.reduce((all, each) => all + each, 0);
          return balances.some((each) => each < 0) || total(balances) !== total(first);
        }),
      (seed) =>
        randomHistory(seed, 2 + (seed % 3), (random) => {
          const first = random.int(-1, 4);
          return { f: 'read', answer: { a: first, b: random.chance(0.8) ? 4 - first : 1 } };
        }),
    );
    expect(Math.min(verdicts.valid, verdicts.invalid)).toBeGreaterThan(100);
  });

  it('long-fork', () => {
    const found = ({ answer }: Operation, key: number) =>
      (answer as readonly (readonly Value[])[]).find((step) => step[1] === key)?.[2];
    const verdicts = compare(
      checkLongFork,
      (history) => {
        const readers = history.filter(({ asked }) => (asked as readonly (readonly Value[])[])[0]?.[0] === 'r');
        const keys = [1, 2, 3];
        return readers.some((one) =>
          readers.some((other) =>
            keys.some((x) =>
              keys.some(
                (y) =>
                  found(one, x) === 1 && found(one, y) === null && found(other, x) === null && found(other, y) === 1,
              ),
            ),
          ),
        );
      },
      (seed) => {
        const writes = [1, 2, 3].map((key) => [['w', key, 1]]);
        return randomHistory(seed, 6, (random) => {
          const write = writes.pop();
          if (write) return { f: 'txn', asked: write, answer: write };
          const keys = [1, 2, 3].filter(() => random.chance(0.8));
          const steps = keys.map((key) => ['r', key, random.chance(0.5) ? 1 : null]);
          return {
            f: 'txn',
            asked: steps.length > 0 ? steps : [['r', 1, null]],
            answer: steps.length > 0 ? steps : [['r', 1, null]],
          };
        });
      },
    );
    expect(Math.min(verdicts.valid, verdicts.invalid)).toBeGreaterThan(100);
  });

  it.each(['any', 'session', 'real-time'] as const)(
    'monotonic: is invalid if no order of the reads lets all numbers grow (%s)',
    (order) => {
      const mayComeBefore = (next: Operation, other: Operation) => {
        if (order === 'any' || next === other) return true;
        return order === 'real-time'
          ? returnOf(other) >= next.call
          : other.process !== next.process || next.call < other.call;
      };
      const fits = (placed: readonly Operation[], next: Operation) =>
        placed.every((before) =>
          Object.entries(before.answer as Record<string, number>).every(
            ([key, number]) => number <= ((next.answer as Record<string, number>)[key] ?? number),
          ),
        );
      const ordered = (placed: readonly Operation[], left: readonly Operation[]): boolean =>
        left.length === 0 ||
        left.some((next) => {
          return (
            left.every((other) => mayComeBefore(next, other)) &&
            fits(placed, next) &&
            ordered(
              [...placed, next],
              left.filter((each) => each !== next),
            )
          );
        });
      const verdicts = compare(
        (history, context) => checkMonotonic(history, { ...context, order }),
        (history) => !ordered([], reads(history)),
        (seed) =>
          randomHistory(seed, 2 + (seed % 4), (random) => {
            const keys = ['x', 'y', 'z'].filter(() => random.chance(0.7));
            return { f: 'read', answer: Object.fromEntries(keys.map((key) => [key, random.int(0, 3)])) };
          }),
      );
      expect(Math.min(verdicts.valid, verdicts.invalid)).toBeGreaterThan(100);
    },
  );

  it('no guarantee rejects a linearizable history', () => {
    let linearizable = 0;
    for (let seed = 1; seed <= 5000; seed++) {
      const ofCounter = someCounter(seed);
      const sums = ofCounter.map(({ f, asked, answer, call, return: returned }) => ({
        input: f === 'read' ? { f, key: '' } : { f: 'add', key: '', value: asked },
        call,
        ...(returned !== undefined && { return: returned, output: f === 'read' ? answer : null }),
      })) as unknown as Linear<never, never>[];
      if (isLinearizable(counter() as never, sums)) {
        linearizable++;
        for (const judged of [checkBoundedCounter, checkFinalReads]) {
          expect(judged(ofCounter, { key: '', assumed: false }).verdict, JSON.stringify(ofCounter)).not.toBe('invalid');
        }
      }
      const ofSet = someSet(seed);
      const members = ofSet.map(({ f, asked, answer, call, return: returned }) => ({
        input: f === 'read' ? { f, key: '' } : { f: 'add', key: '', value: asked },
        call,
        ...(returned !== undefined && { return: returned, output: f === 'read' ? answer : null }),
      })) as unknown as Linear<never, never>[];
      if (isLinearizable(set() as never, members)) {
        linearizable++;
        for (const judged of [checkSetFull, checkFinalReads]) {
          expect(judged(ofSet, { key: '', assumed: false }).verdict, JSON.stringify(ofSet)).not.toBe('invalid');
        }
      }
    }
    expect(linearizable).toBeGreaterThan(500);
  });
});

it('an impossible element of a set does not hide a lost one', async () => {
  const { anomalies } = await judge('set-full', events(['add', 1], read([1, 5]), read([])));
  expect(anomalies.map(({ kind }) => kind)).toEqual(['impossible-element', 'lost-element']);
});
