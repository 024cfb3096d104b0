import { z } from 'zod';
import { playedStepSchema } from './scripts.js';

/** How a script in Raft's words has ended, such as a case of the conformance suite. */
export const caseResultSchema = z.object({
  name: z.string(),
  /**
   * - `passed`: the messages show that its situation arose, and no violation followed.
   * - `failed`: the run's first violation came while it was played. For a case of the suite, its own rule was broken.
   * - `departed`: a witness or a check saw a node depart from the rule, and no violation followed.
   * - `not-reached`: a step stalled in each attempt, or another violation ended the case. It has a `departure` if the cluster
   *   did not recover in time, which may be mere slowness.
   * - `ruled-out`: the server lacks a feature that the situation needs.
   */
  result: z.enum(['passed', 'failed', 'departed', 'not-reached', 'ruled-out']),
  /** The step that stalled, and why. */
  step: z.string().optional(),
  reason: z.string().optional(),
  /** The witness that has seen a wrong decision, or the rule of its own from which a node has departed. */
  departure: z.string().optional(),
  /** If a violation ended it: the steps of its attempt up to the violation. */
  played: z.array(z.string()).optional(),
  /** If a violation ended it: the same steps, with their times and the nodes' names. */
  steps: z.array(playedStepSchema).optional(),
  /** If a violation ended it: the rules of the specification that it tests. */
  rules: z.array(z.string()).optional(),
  /** If a violation ended a case of the suite: its rule, and its section in Raft's paper or thesis, or the shared rule's name. */
  rule: z.string().optional(),
  section: z.string().optional(),
  /** How many leaders were elected in all its attempts. */
  elections: z.number().int().nonnegative(),
  /** Set if Assay has read no message of Raft, so that no script can be played. */
  noMessages: z.literal(true).optional(),
});

export type CaseResult = z.infer<typeof caseResultSchema>;

/** Whether a violation ended the script without failing it. Only a script that a violation ended has `steps`. */
export function wasCutShort({ result, steps }: CaseResult): boolean {
  return result === 'not-reached' && steps !== undefined;
}
