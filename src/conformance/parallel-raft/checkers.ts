import type { Checker } from '../../contracts/checker.js';
import type { TraceContext } from '../../contracts/system.js';
import { ParallelRaftReader } from './reader.js';
import { parallelRaftSafety } from './safety/parallel-raft-safety.js';
import { parallelRaftSteps } from './steps/parallel-raft-steps.js';

/** What the check of a trace must know about an implementation of ParallelRaft. */
export interface ParallelRaftCheckSettings {
  /** Preceding entries that an entry may overtake if it has no conflict with them. */
  readonly lookBehind: number;
}

/** The checkers for a complete trace of ParallelRaft. */
export function parallelRaftCheckers(
  { nodes }: Omit<TraceContext<unknown>, 'options'>,
  { lookBehind }: ParallelRaftCheckSettings,
): Checker[] {
  const reader = new ParallelRaftReader(nodes);
  return [parallelRaftSafety(nodes, reader), parallelRaftSteps({ nodes, lookBehind }, reader)];
}
