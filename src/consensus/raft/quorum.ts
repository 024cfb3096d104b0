import type { Configuration } from '../../history/trace.js';
import type { NodeId } from '../../kernel/ids.js';
import type { BugSwitches } from '../bug-switches.js';
import type { BugName } from './bugs.js';
import { type Electorate, electoratesOf, votersOf } from './configuration.js';
import type { Progress } from './progress.js';

const NOBODY: ReadonlySet<NodeId> = new Set();

/** What a majority of the current voters has granted or reached; in joint consensus, a majority of both lists. */
export class Quorum {
  private electorates: readonly Electorate[] = [];
  /** One number per node: a buffer of {@link reachedBy}, reused because every response of a follower needs it. */
  private readonly scratch: number[] = [];

  constructor(
    private readonly self: NodeId,
    private readonly bugs: BugSwitches<BugName>,
  ) {}

  /** False until the first call of {@link count}. */
  get isCounted(): boolean {
    return this.electorates.length > 0;
  }

  get hasSelf(): boolean {
    return this.electorates.some(({ hasSelf }) => hasSelf);
  }

  /** Called whenever the configuration or a leader's followers have changed. */
  count(configuration: Configuration, progress: ReadonlyMap<NodeId, Progress>): void {
    const withLearners = configuration.learners !== undefined && this.bugs.strikes('learnersDecide');
    const isUnited = configuration.next !== undefined && this.bugs.strikes('jointQuorumOfUnion');
    const counted = isUnited ? { voters: votersOf(configuration) } : configuration;
    this.electorates = electoratesOf(counted, this.self, progress, withLearners);
  }

  hasVotes(votes: ReadonlySet<NodeId>, except: ReadonlySet<NodeId> = NOBODY): boolean {
    return this.electorates.every(({ voters, majority }) => {
      let granted = 0;
      for (const voter of voters) if (votes.has(voter) && !except.has(voter)) granted++;
      return granted >= majority;
    });
  }

  /**
   * The largest value that a majority has reached. The leader has reached `own`, a follower `of(progress)`.
   *
   * @param fewer by how many nodes the majority is too small; only a mutant uses it
   */
  agreed(own: number, of: (progress: Progress) => number, fewer = 0): number {
    const { scratch } = this;
    let agreed = Number.POSITIVE_INFINITY;
    for (const { majority, hasSelf, progress } of this.electorates) {
      let filled = 0;
      if (hasSelf || this.bugs.strikes('removedLeaderCountsItself')) scratch[filled++] = own;
      for (const voter of progress) scratch[filled++] = of(voter);
      if (scratch.length !== filled) scratch.length = filled;
      agreed = Math.min(agreed, reachedBy(Math.max(1, majority - fewer), scratch));
    }
    return agreed;
  }
}

/** The largest value that at least `count` of `values` reach. Sorts `values` in place, by insertion: they are few. */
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
