// What `assay hunt --json` and `assay explore --json` print.
import { z } from 'zod';
import { campaignRecordSchema, foundFailureSchema } from './campaign-record.js';
import { huntStateSchema, searchSchema } from './strategy-states.js';

/** The runs of a search in which one checker warned, and the first of them. */
export const warningSchema = z.object({
  checker: z.string(),
  runs: z.number().int().positive(),
  title: z.string(),
  summary: z.string(),
  replay: z.string(),
  runId: z.string().optional(),
});

export type SearchWarning = z.infer<typeof warningSchema>;

/** The fields that hunts and explorations share. */
export const searchFileSchema = campaignRecordSchema
  .pick({
    format: true,
    id: true,
    system: true,
    usersPlugins: true,
    seed: true,
    startedAt: true,
    finished: true,
    wallMs: true,
    verdict: true,
  })
  .extend(searchSchema.pick({ systemOptions: true, nodes: true }).shape)
  .extend({ runs: z.object({ valid: z.number().int(), invalid: z.number().int(), unknown: z.number().int() }) });

export const huntFileSchema = searchFileSchema.extend({
  ...searchSchema.pick({ operations: true, faults: true, workload: true }).shape,
  ...huntStateSchema.pick({ traces: true, reached: true, leads: true, timing: true, commands: true, changed: true })
    .shape,
  warnings: z.array(warningSchema).optional(),
  /** Absent if the backend is the simulator. */
  backend: z.string().optional(),
  failures: z.array(foundFailureSchema),
  /** The first run that could not be judged, and how many there were. Those in containers keep their folders. */
  error: z
    .object({ runs: z.number().int(), message: z.string(), replay: z.string(), runIds: z.array(z.string()).optional() })
    .optional(),
  /** For each checker that could not decide in simulated runs: the number of those runs, and the first of them. */
  doubts: z
    .array(z.object({ checker: z.string(), runs: z.number().int(), summary: z.string(), replay: z.string() }))
    .optional(),
});
