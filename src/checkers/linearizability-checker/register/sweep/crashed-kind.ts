import { appendTo } from '../../append-to.js';
import { NEVER } from '../../model.js';
import { CAS, type RegisterHistory, WRITE } from '../register-history.js';

/**
 * A group of identical updates that never returned. They are interchangeable, so their uses are limited only by how
 * many have been called so far. If a sweep does not count the uses, each use has a price instead.
 */
export class CrashedUpdateGroup {
  private readonly calls: readonly number[];
  /** The price of a use, by the number of calls so far. */
  private readonly prices: Int32Array;

  /** @param members in the order of their calls */
  constructor(
    readonly isWrite: boolean,
    /** The expected value of a compare-and-set. */
    readonly expected: number,
    readonly value: number,
    readonly members: readonly number[],
    callRank: Int32Array,
  ) {
    this.calls = members.map((member) => callRank[member] as number);
    this.prices = new Int32Array(members.length + 1);
  }

  /** Whether a further use is possible before the return with this rank, after `uses` earlier ones. */
  allows(uses: number, rank: number): boolean {
    return (this.calls[uses] ?? NEVER) < rank;
  }

  priceAfter(called: number): number {
    return this.prices[called] as number;
  }

  setPrice(price: number): void {
    this.prices.fill(price);
  }

  /**
   * Raises prices after a pass that used this kind too often. `ranks` has one entry for each use: the rank of the
   * return that followed it.
   *
   * At no time may there be more uses than calls so far. This finds the time with the largest excess, and raises the
   * price of all uses up to then by that excess. That is one step of the subgradient method on the Lagrangian dual
   * (Held & Karp 1971).
   */
  raisePrices(ranks: readonly number[]): void {
    let excess = 0;
    let exceeded = 0;
    for (let called = 1; called <= this.calls.length; called++) {
      const end = this.calls[called] ?? NEVER;
      const over = ranks.filter((rank) => rank < end).length - called;
      if (over > excess) {
        excess = over;
        exceeded = called;
      }
    }
    for (let called = 1; called <= exceeded; called++) (this.prices[called] as number) += excess;
  }
}

export function groupCrashedUpdates({
  size,
  kinds,
  values,
  expected,
  callRank,
  returnRank,
}: RegisterHistory): CrashedUpdateGroup[] {
  const byText = new Map<string, number[]>();
  for (let op = 0; op < size; op++) {
    if (returnRank[op] !== NEVER || (kinds[op] !== WRITE && kinds[op] !== CAS)) continue;
    const text = `${kinds[op]} ${expected[op]} ${values[op]}`;
    appendTo(byText, text, op);
  }
  return [...byText.values()].map((members) => {
    const [first] = members as [number, ...number[]];
    members.sort((left, right) => (callRank[left] as number) - (callRank[right] as number));
    return new CrashedUpdateGroup(
      kinds[first] === WRITE,
      expected[first] as number,
      values[first] as number,
      members,
      callRank,
    );
  });
}
