// What a certification has tested: its one build, and the options and promises of its runs.
import { z } from 'zod';

export const testedBuildSchema = z.object({
  parts: z
    .record(z.string(), z.string())
    .describe('A hash of each part of the program, of the plugins, and of the command line.'),
  isPartial: z
    .boolean()
    .optional()
    .describe(
      'Present if an older version of Assay made some runs, and recorded neither their build nor their options.',
    ),
});

/** Of the runs with a verdict. */
export const testedOptionsSchema = z.object({
  runs: z.number().int(),
  /** By flag. `choices` are the values that the adapter lists, if it does. */
  options: z.record(z.string(), z.object({ tried: z.array(z.string()), choices: z.array(z.string()).optional() })),
  unpromised: z.array(
    z.object({
      promise: z.string().describe("The adapter's field that decides this."),
      check: z.string().describe('What was not checked.'),
      runs: z.number().int().describe('In how many runs.'),
    }),
  ),
});

export type TestedBuild = z.infer<typeof testedBuildSchema>;
export type TestedOptions = z.infer<typeof testedOptionsSchema>;
