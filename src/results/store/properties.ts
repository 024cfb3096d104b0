import { z } from 'zod';

const natural = z.number().int().nonnegative();

const propertySchema = z.object({
  name: z.string().min(1),
  statement: z.string().describe('The property in one sentence.'),
  link: z.string().optional().describe("Where it is defined: a path in Assay's package, or what a plugin gave."),
});

export const judgedPropertySchema = propertySchema.extend({
  evidence: z.object({ count: natural, unit: z.string().min(1) }),
  brokenBy: z.array(z.string()).readonly().optional(),
  lacks: z.string().optional(),
  isBesideWarnings: z.boolean().optional(),
});

/** What a run can say of a property. If its checks differ, the earlier outcome counts. */
export const OUTCOMES = ['broken', 'undecided', 'held', 'partly', 'unchecked'] as const;

const evidenceSchema = z.record(z.string(), natural);

/** One property over any number of runs. */
export const propertyCountSchema = propertySchema.extend({
  checks: z.array(z.string()).describe('The checks that judge it.'),
  runs: z
    .partialRecord(z.enum(OUTCOMES), natural)
    .describe('The runs that had such a check, by outcome. `partly`: the check saw too little to confirm all of it.'),
  evidence: evidenceSchema.describe('What the checks examined in the runs in which it held, by unit.'),
  partialEvidence: evidenceSchema.describe('The same for the runs that checked it in part.'),
  violations: z.array(z.string()).describe('The kinds of violation that broke it.'),
  known: natural.describe('Of the runs that broke it, those that had only known failures.'),
  excused: natural.describe('Findings against it that were not counted as violations, including the expected effects.'),
  expected: natural.optional().describe('Of those, the expected effects of faults. Absent if there are none.'),
  lacks: z
    .partialRecord(z.enum(OUTCOMES), z.string())
    .describe('For each outcome but `held` and `broken`: its reason in the first such run.'),
});

export const PROPERTY_STATUSES = ['holds', 'partly', 'broken', 'undecided', 'unchecked'] as const;

/** A row of the table of properties. */
export const propertyRowSchema = propertyCountSchema.extend({
  status: z
    .enum(PROPERTY_STATUSES)
    .describe(
      '`holds`: no run broke it or left it undecided, most runs with its check confirmed all of it, and no case of the conformance suite is lacking.',
    ),
  summary: z.string().describe('The evidence, the violations or what was lacking, in a few words.'),
});

export type Outcome = (typeof OUTCOMES)[number];
export type PropertyCount = z.infer<typeof propertyCountSchema>;
export type PropertyRow = z.infer<typeof propertyRowSchema>;
export type PropertyStatus = PropertyRow['status'];

/** The number of runs that had a check of the property. */
export function runsOf({ runs }: PropertyCount): number {
  return Object.values(runs).reduce((sum, each) => sum + each, 0);
}
