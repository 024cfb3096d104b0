import { eventsInOrder } from '../events-in-order.js';
import { NEVER, type RankedHistory } from '../model.js';
import type { Scalar } from '../models/operations.js';

/** The operations of each owner, in the order of their calls. */
export class OperationsByOwner {
  private constructor(
    private readonly lanes: ReadonlyMap<Scalar, readonly number[]>,
    private readonly ownerOf: (op: number) => Scalar,
    private readonly history: RankedHistory<unknown, unknown>,
  ) {}

  /** Returns `undefined` if operations of one owner overlap, or if one that never returned is not its owner's last. */
  static of(history: RankedHistory<unknown, unknown>, ownerOf: (op: number) => Scalar): OperationsByOwner | undefined {
    const { callRank, returnRank } = history;
    const lanes = new Map<Scalar, number[]>();
    for (const event of eventsInOrder(history)) {
      if ((event & 1) === 1) continue;
      const op = event >> 1;
      const lane = lanes.get(ownerOf(op));
      if (lane === undefined) {
        lanes.set(ownerOf(op), [op]);
        continue;
      }
      if ((returnRank[lane[lane.length - 1] as number] as number) > (callRank[op] as number)) return undefined;
      lane.push(op);
    }
    return new OperationsByOwner(lanes, ownerOf, history);
  }

  all(): Iterable<readonly number[]> {
    return this.lanes.values();
  }

  /** Operations of the same owner up to and including this one, without those that never returned. */
  upTo(op: number): number[] {
    const calledBefore = (other: number) =>
      (this.history.callRank[other] as number) <= (this.history.callRank[op] as number);
    return this.whole(op).filter(calledBefore);
  }

  /** All operations of the same owner, without those that never returned. */
  whole(op: number): number[] {
    const lane = this.lanes.get(this.ownerOf(op)) as readonly number[];
    return lane.filter((other) => this.history.returnRank[other] !== NEVER);
  }
}
