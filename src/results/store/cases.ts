import { z } from 'zod';
import { playedStepSchema } from './scripts.js';

/** How a script in Raft's words has ended, such as a case of the conformance suite. */
export const caseResultSchema = z.object({
  name: z.string(),
  /**
   * - `passed`: the messages show that its situation arose, and no violation followed.
   * - `failed`: the run's first violation came while it was played.
   * - `not-reached`: a step stalled in each attempt, or a node departed from the rule without harm.
   * - `ruled-out`: the server lacks a feature that the situation needs.
   */
  result: z.enum(['passed', 'failed', 'not-reached', 'ruled-out']),
  /** The step that stalled, and why. */
  step: z.string().optional(),
  reason: z.string().optional(),
  /** The rule of its own from which a node has departed. */
  departure: z.string().optional(),
  /** If it has failed: the steps of its attempt up to the violation. */
  played: z.array(z.string()).optional(),
  /** If it has failed: the same steps, with their times and the nodes' names. */
  steps: z.array(playedStepSchema).optional(),
  /** If it has failed: the rules of the specification that it tests. */
  rules: z.array(z.string()).optional(),
  /** If a case of the suite has failed: its rule, and the section of Raft's paper or thesis, or the name of the shared rule. */
  rule: z.string().optional(),
  section: z.string().optional(),
  /** Set if a witness or a finding shows that the case's own rule was broken. */
  isRuleBroken: z.literal(true).optional(),
  /** Set if a lost rename explains the violation. The suite counts the case as not reached. */
  isUnrelated: z.literal(true).optional(),
  /** How many leaders were elected in all its attempts. */
  elections: z.number().int().nonnegative(),
  /** Set if Assay has read no message of Raft, so that no script can be played. */
  noMessages: z.literal(true).optional(),
});

export type CaseResult = z.infer<typeof caseResultSchema>;
