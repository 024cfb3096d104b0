import type { Configuration } from '../../core/history/trace.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Electorate, electoratesOf } from './configuration.js';
import type { Progress } from './progress.js';

/** Computes majorities among the current voters. Joint consensus needs a majority of both voter lists. */
export class Quorum {
  private electorates: readonly Electorate[] = [];
  /**
   * Scratch buffer for {@link reachedBy}, with one number per node. Reused, because every response from a follower
   * needs it.
   */
  private readonly scratch: number[] = [];

  constructor(private readonly self: NodeId) {}

  /** False until the first call of {@link count}. */
  get isCounted(): boolean {
    return this.electorates.length > 0;
  }

  get hasSelf(): boolean {
    return this.electorates.some(({ hasSelf }) => hasSelf);
  }

  /** Recomputes the lists of voters. Call it whenever the configuration or a leader's followers have changed. */
  count(configuration: Configuration, progress: ReadonlyMap<NodeId, Progress>): void {
    this.electorates = electoratesOf(configuration, this.self, progress);
  }

  hasVotes(votes: ReadonlySet<NodeId>): boolean {
    return this.electorates.every(({ voters, majority }) => {
      let granted = 0;
      for (const voter of voters) if (votes.has(voter)) granted++;
      return granted >= majority;
    });
  }

  /**
   * The largest value that a majority has reached, for example the highest index that a majority stores. `own` is the
   * leader's value, and `of` gives a follower's.
   */
  agreed(own: number, of: (progress: Progress) => number): number {
    const { scratch } = this;
    let agreed = Number.POSITIVE_INFINITY;
    for (const { majority, hasSelf, progress } of this.electorates) {
      let filled = 0;
      if (hasSelf) scratch[filled++] = own;
      for (const voter of progress) scratch[filled++] = of(voter);
      if (scratch.length !== filled) scratch.length = filled;
      agreed = Math.min(agreed, reachedBy(majority, scratch));
    }
    return agreed;
  }
}

/**
 * The largest value that at least `count` of `values` reach. Sorts `values` in place, with insertion sort because they
 * are few.
 */
export function reachedBy(count: number, values: number[]): number {
  for (let index = 1; index < values.length; index++) {
    const value = values[index] as number;
    let place = index;
    while (place > 0 && (values[place - 1] as number) < value) {
      values[place] = values[place - 1] as number;
      place--;
    }
    values[place] = value;
  }
  return values[count - 1] ?? 0;
}
