import type { Checker } from '../../core/contracts/checker.js';
import type { TraceContext } from '../../core/contracts/system.js';
import { stepsChecker } from '../engine/steps-checker.js';
import { parallelRaftMapping } from './mapping.js';
import { ParallelRaftSafety } from './safety/parallel-raft-safety.js';

/** What the check of a trace must know about an implementation of ParallelRaft. */
export interface ParallelRaftCheckSettings {
  /**
   * The size of the look-behind window: an entry may be executed before this many preceding entries, if it does not
   * conflict with them.
   */
  readonly lookBehind: number;
  /** How many entries a node keeps in its log although a snapshot covers them. Default: all. */
  readonly trailingEntries?: number;
}

/**
 * The minimum number of entries that the check keeps although a snapshot covers them. It is generous, because a trace
 * file does not record how many its nodes keep.
 */
const KEPT = 4096;

/**
 * Matches the coverage points of the handlers that the mapping tries on every message of their type. Only for these
 * handlers does a trace show which guard rejected a message.
 */
const TRIED = /^Handle(AnswerVote|ReportEntry):/;

/** The checkers for a complete trace of ParallelRaft. */
export function parallelRaftCheckers(
  { nodes, inOrder }: Omit<TraceContext<unknown>, 'options'>,
  { lookBehind, trailingEntries = Number.POSITIVE_INFINITY }: ParallelRaftCheckSettings,
  mapping = parallelRaftMapping(
    { nodes: nodes.length, window: lookBehind },
    Math.max(lookBehind, trailingEntries, KEPT),
  ),
): [safety: Checker, steps: Checker] {
  const safety = new ParallelRaftSafety(nodes);
  return [
    safety.checker(),
    stepsChecker({
      name: 'parallel-raft-steps',
      title: 'ParallelRaft',
      nodes,
      inOrder,
      mapping,
      safety,
      coverage: (classes) => classes.filter(({ kind, name }) => kind === 'action' || TRIED.test(name)),
      unknownReasons: (consumed, { rules }) => ({
        unknownReason:
          rules.named('ExecuteEntry').times === 0 &&
          `Few rules were checked, because no node executed an entry. The trace has ${consumed}.`,
      }),
    }),
  ];
}
