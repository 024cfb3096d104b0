import type { CoverageClass, Reached } from '../../../core/contracts/coverage.js';
import { OUTCOME_COVERAGE, type OutcomeCondition } from './outcomes.js';
import { STATE_COVERAGE } from './states.js';

/** The coverage points of a Raft trace, in the order that reports list them: the hardest to reach first. */
export const COVERAGE_POINTS = { ...STATE_COVERAGE, ...OUTCOME_COVERAGE } as const;

export type CoverageKey = keyof typeof COVERAGE_POINTS;

/** How often a trace reached each coverage point. */
export type CoverageCounts = Record<CoverageKey, number>;

/** The cluster settings that determine which coverage points a trace can reach. */
export interface ClusterSettings {
  readonly size: number;
  readonly preVote: boolean;
  readonly stickToLeader: boolean;
}

/**
 * Steps of the specification that a report lists only under a condition: either the named option of the system is on,
 * or (`seen`) the step occurs in the trace.
 */
const LISTED: Readonly<Record<string, OutcomeCondition>> = {
  IgnoreVoteRequest: 'stickToLeader',
  StepDown: 'stickToLeader',
  PreVote: 'preVote',
  HandlePreVoteRequest: 'preVote',
  HandlePreVoteResponse: 'preVote',
  ...Object.fromEntries(
    [
      ...['ClientRetry', 'ReadRequest', 'ReadIndex', 'LeaseRead', 'FollowerRead', 'LoseDisk', 'KeepSnapshotPiece'],
      ...['TransferLeadership', 'TimeoutNow', 'ResumeLeadership', 'HandleTimeoutNow'],
      ...['AddServer', 'RemoveServer', 'EnterJointConsensus', 'LeaveJointConsensus', 'AddLearner', 'PromoteLearner'],
    ].map((name) => [name, 'seen']),
  ),
};

/**
 * The smallest cluster in which coverage points are expected to be reached. In a cluster of two, a majority needs both
 * nodes, so most faults just halt it.
 */
const SMALLEST = 3;

/**
 * The coverage points that a report lists for this cluster.
 *
 * @param ofSpecification the steps and guards. A guard is listed only if it failed, because some can never fail in a
 *   trace.
 */
export function listedCoveragePoints(
  times: CoverageCounts,
  ofSpecification: readonly Reached[],
  cluster: ClusterSettings,
): Reached[] {
  const isListed = (when: OutcomeCondition | undefined, count: number): boolean =>
    when === 'seen' ? count > 0 : when === undefined || cluster[when];
  const classes: [string, CoverageClass & { readonly when?: OutcomeCondition }][] = Object.entries(COVERAGE_POINTS);
  const own = classes.flatMap(([key, { when, rarity, by, ...described }]) => {
    const count = times[key as CoverageKey];
    const expected =
      cluster.size >= SMALLEST && rarity !== undefined ? { rarity, ...(by !== undefined && { by }) } : {};
    return isListed(when, count) ? [{ ...described, ...expected, times: count }] : [];
  });
  const steps = ofSpecification.filter((each) =>
    isListed(each.kind === 'action' ? LISTED[each.name] : 'seen', each.times),
  );
  return [...own, ...steps];
}
