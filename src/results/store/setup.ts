import { z } from 'zod';
import { ASSERTION_TYPES } from '../../core/history/assertions.js';

/** How the adapter starts the nodes. */
export const configurationSchema = z.object({
  /** That of the first node, without the program's name. */
  commandLine: z.array(z.string()),
  /** A hash of all nodes' arguments, variables and files. */
  hash: z.string(),
  /** Those that the program's executable is built with. Absent if it has none, or is in an image. */
  sanitizers: z.array(z.string()).optional(),
});

/** What a run tested, and with which version of Assay. A field is absent if it is not known. */
export const setupSchema = z.object({
  programHash: z.string().optional(),
  /** The system's options, but for those that name the program. */
  options: z.record(z.string(), z.unknown()),
  configuration: configurationSchema.optional(),
  assay: z.string().optional(),
  revision: z.number().int().optional(),
  /** The program's own assertion, if that is the run's failure. */
  assertion: z.object({ type: z.enum(ASSERTION_TYPES), isDeclared: z.boolean() }).optional(),
});

export type NodeConfiguration = z.infer<typeof configurationSchema>;
export type TestedSetup = z.infer<typeof setupSchema>;
