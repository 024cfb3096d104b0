import { z } from 'zod';

const natural = z.number().int().nonnegative();

/** A declaration with changed lines. It need not be a function. Lines are those of the new version. */
const changedBlockSchema = z.object({
  from: natural,
  to: natural,
  /** Whether the declaration may begin above `from`, because the diff does not show its beginning. */
  isOpen: z.boolean().optional(),
  /** Its first line, if the diff has that. */
  heading: z.string().optional(),
});

/** It has no blocks if the diff does not show its changed lines. */
const changedFileSchema = z.object({ path: z.string(), blocks: z.array(changedBlockSchema) });

/** The change that `hunt --changed-since` names. */
export const changeSchema = z.object({
  /** The hash of a commit, or the path of a diff. */
  since: z.string(),
  /** Only sources in the languages whose functions Assay sees, and only those whose code has changed. */
  files: z.array(changedFileSchema),
});

/** From best to worst. `calm`: it ran only without faults. `unsure`: it was never entered, but may have run as inlined code. */
export const CHANGE_REACHES = ['faults', 'calm', 'unsure', 'never'] as const;

const changedFunctionSchema = z.object({
  name: z.string(),
  /** As the diff names it. */
  file: z.string(),
  line: natural,
  /** The `from` of each changed block that lies in it. */
  blocks: z.array(natural).optional(),
  reach: z.enum(CHANGE_REACHES),
  /** In how many episodes it ran under faults. A run without episodes counts as one. */
  episodes: natural,
});

/** The program's functions that a change touches, and what some runs have seen of them. */
export const changeReachSchema = z.object({ functions: z.array(changedFunctionSchema) });

export type Change = z.infer<typeof changeSchema>;
export type ChangedFile = z.infer<typeof changedFileSchema>;
export type ChangedBlock = z.infer<typeof changedBlockSchema>;
export type ChangedFunction = z.infer<typeof changedFunctionSchema>;
export type ChangeReach = z.infer<typeof changeReachSchema>;

/** Undefined if no part has any. */
export function sumOfChangeReach(all: readonly (ChangeReach | undefined)[]): ChangeReach | undefined {
  const parts = all.filter((each) => each !== undefined);
  if (parts.length === 0) return undefined;
  const byName = new Map<string, ChangedFunction>();
  for (const each of parts.flatMap(({ functions }) => functions)) {
    const { reach = 'never', episodes = 0 } = byName.get(each.name) ?? {};
    byName.set(each.name, {
      ...each,
      reach: CHANGE_REACHES.find((best) => best === reach || best === each.reach) ?? reach,
      episodes: episodes + each.episodes,
    });
  }
  return { functions: [...byName.values()] };
}
