import { z } from 'zod';

export const LCOV_FILE = 'coverage.lcov';

/**
 * From best to worst. `calm`: it ran before the first fault of some run. `faults`: it ran only after one had begun.
 * `unsure`: it was never entered, but may have run as inlined code.
 */
const REACHES = ['calm', 'faults', 'unsure', 'never'] as const;

const functionSchema = z.object({
  name: z.string(),
  package: z.string(),
  file: z.string().optional(),
  line: z.number().optional(),
  reach: z.enum(REACHES),
  /** When it first ran, if the runs are put one after another. */
  firstUs: z.number().optional(),
});

/** Which functions of the nodes' program ran in some runs. */
export const functionCoverageSchema = z.object({
  /** The virtual time of these runs together. */
  durationUs: z.number(),
  functions: z.array(functionSchema),
  /** What Assay cannot see, in sentences. */
  limits: z.array(z.string()),
  /** The functions that the adapter lacks, such as `changeMembership`. */
  lacks: z.array(z.string()),
});

export type FunctionCoverage = z.infer<typeof functionCoverageSchema>;
export type CoveredFunction = z.infer<typeof functionSchema>;
export type FunctionReach = CoveredFunction['reach'];

export function hasRun({ reach }: CoveredFunction): boolean {
  return reach === 'calm' || reach === 'faults';
}

/** The coverage of these runs in their order. Undefined if none has any. */
export function joinCoverage(all: readonly (FunctionCoverage | undefined)[]): FunctionCoverage | undefined {
  const parts = all.filter((each) => each !== undefined);
  if (parts.length <= 1) return parts[0];
  const byName = new Map<string, CoveredFunction>();
  let durationUs = 0;
  for (const part of parts) {
    for (const each of part.functions) {
      const earlier = byName.get(each.name);
      const firstUs = earlier?.firstUs ?? (each.firstUs === undefined ? undefined : durationUs + each.firstUs);
      const isBetter = !earlier || REACHES.indexOf(each.reach) < REACHES.indexOf(earlier.reach);
      if (isBetter) byName.set(each.name, { ...each, ...(firstUs !== undefined && { firstUs }) });
    }
    durationUs += part.durationUs;
  }
  const unionOf = (field: 'limits' | 'lacks'): string[] => [...new Set(parts.flatMap((part) => part[field]))];
  return { durationUs, functions: [...byName.values()], limits: unionOf('limits'), lacks: unionOf('lacks') };
}
