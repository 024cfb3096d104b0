import { z } from 'zod';
import { failureSchema } from './schedule.js';

const natural = z.number().int().nonnegative();

/** The `fault` of the runs in which none took effect. */
export const NO_FAULT = 'none';

/**
 * How a run ended, the worst first. `known`: it had only known failures. `unknown`: it prevents a valid verdict.
 * `inconclusive`: its verdict is unknown, and its campaign tolerates that.
 */
export const RUN_OUTCOMES = ['invalid', 'known', 'unknown', 'valid', 'inconclusive'] as const;

/** The runs of one workload in which one kind of fault took effect, and which ended in the same way. */
const gridEntrySchema = z.object({
  workload: z.string(),
  fault: z.string(),
  outcome: z.enum(RUN_OUTCOMES),
  runs: natural,
  /** The confirmed faults of that kind. */
  faults: natural,
  /** Those of them that also count for an earlier workload of the same run. */
  shared: natural.optional(),
  /** The failure of the first of these runs. */
  failure: failureSchema.optional(),
  /** The first few that had a folder. The campaign may have deleted them since. */
  runIds: z.array(z.string()).optional(),
});

/** What the runs of a search have tested, by workload and kind of fault. */
export const faultGridSchema = z.array(gridEntrySchema);

export type GridEntry = z.infer<typeof gridEntrySchema>;

const MOST_RUN_IDS = 3;

/** Joins the entries with the same workload, fault and outcome. */
export function sumOfGrids(grids: readonly (readonly GridEntry[] | undefined)[]): GridEntry[] {
  const sums = new Map<string, GridEntry>();
  for (const entry of grids.flatMap((grid) => grid ?? [])) {
    const key = `${entry.outcome} ${entry.fault} ${entry.workload}`;
    const sum = sums.get(key);
    sums.set(key, sum ? joined(sum, entry) : entry);
  }
  return [...sums.values()];
}

function joined(first: GridEntry, later: GridEntry): GridEntry {
  const runIds = [...(first.runIds ?? []), ...(later.runIds ?? [])].slice(0, MOST_RUN_IDS);
  const shared = (first.shared ?? 0) + (later.shared ?? 0);
  return {
    ...first,
    ...(shared > 0 && { shared }),
    runs: first.runs + later.runs,
    faults: first.faults + later.faults,
    ...(runIds.length > 0 && { runIds }),
  };
}
