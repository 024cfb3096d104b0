import { DEADLINE_CHECK_MASK, type DeadlineCheck, noDeadline } from '../budget/deadline.js';
import { NEVER } from '../model.js';
import { CAS, FAILED_CAS, READ, type RegisterHistory, WRITE } from '../register/register-history.js';
import { RegisterSweep } from '../register/sweep/register-sweep.js';
import { uniqueWritesMonitor } from '../register/unique-writes.js';

/** Number of configurations that one test may visit. */
const PATIENCE = 10_000;

/**
 * Tests whether some operations of a register contradict each other, whatever the outcome of the others. This is fast
 * for a few operations of a long history, because it skips operations that cannot matter.
 */
export class RegisterContradictions {
  /** For each value: the updates that write it. */
  private readonly producers: (number[] | undefined)[];
  /** For each operation: 1 if its outcome counts as known. */
  private readonly certain: Uint8Array;

  constructor(
    private readonly history: RegisterHistory,
    pulse: DeadlineCheck = noDeadline,
  ) {
    const { size, kinds, values, valueCount } = history;
    this.producers = new Array(valueCount);
    this.certain = new Uint8Array(size);
    for (let op = 0; op < size; op++) {
      if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
      if (kinds[op] !== WRITE && kinds[op] !== CAS) continue;
      const value = values[op] as number;
      const known = this.producers[value];
      if (known) known.push(op);
      else this.producers[value] = [op];
    }
  }

  /**
   * Whether the operations contradict each other when all others count as called with an unknown outcome. `undefined`
   * if the limit was reached.
   *
   * @param since an optional rank at which the register may hold any value. Operations that returned before it are left
   *   out, and operations called before it may have taken effect before it.
   */
  contradict(operations: readonly number[], since: number | undefined, pulse: DeadlineCheck): boolean | undefined {
    const part = this.part(operations, since, pulse);
    if (since === undefined) {
      const monitored = uniqueWritesMonitor(part, pulse);
      if (monitored) return monitored.verdict === 'illegal';
    }
    const sweep = new RegisterSweep(part, since === undefined ? {} : { since });
    while (sweep.visited < PATIENCE) {
      pulse();
      const outcome = sweep.run(250);
      if (outcome) return outcome.verdict === 'illegal';
    }
    return undefined;
  }

  /** The update that wrote the value which this operation observed. If several qualify, the one that returned last. */
  origin(op: number): number | undefined {
    const { kinds, values, expected, callRank, returnRank } = this.history;
    if (kinds[op] !== READ && kinds[op] !== CAS) return undefined;
    const value = (kinds[op] === CAS ? expected[op] : values[op]) as number;
    let latest: number | undefined;
    for (const producer of this.producers[value] ?? []) {
      if (producer === op || (callRank[producer] as number) > (returnRank[op] as number)) continue;
      if (latest === undefined || (returnRank[producer] as number) > (returnRank[latest] as number)) latest = producer;
    }
    return latest;
  }

  /**
   * Builds a history of these operations and of the others that may affect them. The others count as never returned.
   */
  private part(operations: readonly number[], since: number | undefined, pulse: DeadlineCheck): RegisterHistory {
    const { kinds, values, expected, callRank, returnRank } = this.history;
    const others = this.othersThatMatter(operations, since, pulse);
    const chosen = [...operations, ...others];
    const size = chosen.length;
    const numbers = new Map<number, number>(since === undefined ? [[0, 0]] : []);
    // With `since`, reserve number 0 for the unknown initial value, which may differ from all values in the operations.
    const base = since === undefined ? 0 : 1;
    const numberOf = (value: number) => {
      const known = numbers.get(value);
      if (known !== undefined) return known;
      numbers.set(value, numbers.size + base);
      return numbers.size - 1 + base;
    };
    const part = {
      size,
      kinds: new Uint8Array(size),
      values: new Int32Array(size),
      expected: new Int32Array(size),
      callRank: new Int32Array(size),
      returnRank: new Int32Array(size),
      refused: new Uint8Array(size),
    };
    chosen.forEach((op, index) => {
      if ((index & DEADLINE_CHECK_MASK) === 0) pulse();
      part.kinds[index] = kinds[op] as number;
      part.values[index] = numberOf(values[op] as number);
      part.expected[index] = kinds[op] === CAS ? numberOf(expected[op] as number) : 0;
      part.callRank[index] = callRank[op] as number;
      part.returnRank[index] = index < operations.length ? (returnRank[op] as number) : NEVER;
    });
    return { ...part, valueCount: numbers.size + base };
  }

  /** The updates whose values the operations observed, directly or through a chain of compare-and-sets. */
  private othersThatMatter(operations: readonly number[], since: number | undefined, pulse: DeadlineCheck): number[] {
    for (const op of operations) this.certain[op] = 1;
    try {
      return this.others(operations, since, pulse);
    } finally {
      for (const op of operations) this.certain[op] = 0;
    }
  }

  private others(operations: readonly number[], since: number | undefined, pulse: DeadlineCheck): number[] {
    const { certain } = this;
    const { size, kinds, values, expected, returnRank } = this.history;
    const isPossible = (op: number) => certain[op] === 0 && (since === undefined || (returnRank[op] as number) > since);
    const others: number[] = [];
    for (const op of operations) {
      if (kinds[op] !== FAILED_CAS) continue;
      // Include all updates: one of the operations is a failed compare-and-set, and any update may have caused its
      // mismatch.
      for (let other = 0; other < size; other++) {
        if ((other & DEADLINE_CHECK_MASK) === 0) pulse();
        if ((kinds[other] === WRITE || kinds[other] === CAS) && isPossible(other)) others.push(other);
      }
      return others;
    }
    const wanted = new Set<number>();
    for (const op of operations) {
      if (kinds[op] === READ) wanted.add(values[op] as number);
      if (kinds[op] === CAS) wanted.add(expected[op] as number);
    }
    for (const value of wanted) {
      for (const producer of this.producers[value] ?? []) {
        if (!isPossible(producer)) continue;
        others.push(producer);
        if (kinds[producer] === CAS) wanted.add(expected[producer] as number);
      }
    }
    return others;
  }
}
