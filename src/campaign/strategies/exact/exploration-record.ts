import { z } from 'zod';
import { EXPLORATION_FILE } from '../../../store/results.js';
import { usersPluginsSchema } from '../../../store/users-plugins.js';
import { positionSchema } from './position.js';

const natural = z.number().int().nonnegative();

const failureSchema = z.object({
  rule: z.string(),
  checker: z.string(),
  firstRun: natural,
  /** The shrunk run, and what happens in it. */
  story: z.object({ runId: z.string(), replay: z.string(), events: z.array(z.string()) }).optional(),
});

/**
 * `results/<id>/exploration.json`: what an exploration found, and where it goes on. The list of results and `assay clean` read
 * the fields that it shares with the record of a hunt.
 */
const recordSchema = z.object({
  format: z.literal(1),
  id: z.string(),
  system: z.string(),
  systemOptions: z.record(z.string(), z.unknown()),
  /** The system, if it is the user's. */
  usersPlugins: usersPluginsSchema,
  nodes: natural,
  seed: natural,
  faults: natural.optional(),
  startedAt: z.string(),
  /** False while the search goes on, and after it was stopped. */
  finished: z.boolean(),
  wallMs: z.number(),
  verdict: z.enum(['valid', 'invalid', 'unknown']),
  runs: z.object({ valid: natural, invalid: natural, unknown: natural }),
  complete: z.object({ faults: natural, schedules: natural }).optional(),
  failures: z.array(failureSchema),
  error: z.string().optional(),
  position: positionSchema,
});

export type ExplorationRecord = z.infer<typeof recordSchema>;
export type ExplorationFailure = z.infer<typeof failureSchema>;

export const EXPLORATIONS = { noun: 'exploration', file: EXPLORATION_FILE, command: 'explore', schema: recordSchema };
