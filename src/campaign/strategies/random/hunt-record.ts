import { z } from 'zod';
import { HUNT_FILE } from '../../../store/results.js';
import { runOptionsSchema } from '../../../store/run-record.js';
import { usersPluginsSchema } from '../../../store/users-plugins.js';

export { HUNT_FILE };

const failureSchema = z.object({
  /** The rule that was broken first, and the checker that noticed it. */
  rule: z.string(),
  checker: z.string(),
  /** The kind of step at which it broke, for rules over traces. */
  place: z.string().optional(),
  /** What happened, in one or two sentences. */
  headline: z.string(),
  /** Number of runs that ended with it. */
  runs: z.number().int().positive(),
  /** Number of the first of them, and the time that the hunt had taken by then. */
  firstRun: z.number().int().positive(),
  afterMs: z.number(),
  /** The smallest run with this violation that was found. */
  smallest: z.object({ options: runOptionsSchema, runId: z.string().optional(), replay: z.string() }).optional(),
  /** That run as a schedule, shrunk further, and what happens in it. If no schedule repeats the violation, the run itself. */
  story: z.object({ runId: z.string(), replay: z.string(), events: z.array(z.string()) }).optional(),
});

/** `results/<id>/hunt.json`: what a hunt found, and what it needs to go on. It is written again and again. */
export const huntRecordSchema = z.object({
  format: z.literal(1),
  id: z.string(),
  system: z.string(),
  systemOptions: z.record(z.string(), z.unknown()),
  /** The system, if it is the user's. */
  usersPlugins: usersPluginsSchema,
  nodes: z.number().int().optional(),
  /** Absent: the simulator. */
  backend: z.string().optional(),
  /** False if no checker read the nodes' traces. */
  traces: z.boolean().optional(),
  seed: z.number().int().nonnegative(),
  startedAt: z.string(),
  /** Whether the budget was used up. False while the hunt goes on, and after it was stopped. */
  finished: z.boolean(),
  wallMs: z.number(),
  verdict: z.enum(['valid', 'invalid', 'unknown']),
  runs: z.object({ valid: z.number().int(), invalid: z.number().int(), unknown: z.number().int() }),
  operations: z.number().int(),
  faults: z.number().int(),
  failures: z.array(failureSchema),
  /** The first run that could not be judged, and how many there were. Those in containers keep their folders. */
  error: z
    .object({ runs: z.number().int(), message: z.string(), replay: z.string(), runIds: z.array(z.string()).optional() })
    .optional(),
  /** For each checker that could not decide in simulated runs: how many these were, and the first of them. */
  doubts: z
    .array(z.object({ checker: z.string(), runs: z.number().int(), summary: z.string(), replay: z.string() }))
    .optional(),
  /** What the runs reached, and the runs that reached something first. New runs are variations of them. */
  reached: z.array(z.string()),
  leads: z.array(z.object({ run: z.number().int(), options: runOptionsSchema })),
});

export const HUNTS = { noun: 'hunt', file: HUNT_FILE, command: 'hunt', schema: huntRecordSchema };

export type HuntRecord = z.infer<typeof huntRecordSchema>;
export type HuntFailure = z.infer<typeof failureSchema>;

/** Number of runs that have ended. */
export function performed({ runs }: HuntRecord): number {
  return runs.valid + runs.invalid + runs.unknown;
}
