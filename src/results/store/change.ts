import { z } from 'zod';
import { runOptionsSchema } from './run-record.js';

const natural = z.number().int().nonnegative();

/** The source of the episodes that aim at a change. */
export const CHANGE_EPISODE_SOURCE = 'changed-code';

/** A declaration with changed lines. It need not be a function. Lines are those of the new version. */
const changedBlockSchema = z.object({
  from: natural,
  to: natural,
  /** Whether the declaration may begin above `from`, because the diff does not show its beginning. */
  isOpen: z.boolean().optional(),
  /** Its first line, if the diff has that. */
  heading: z.string().optional(),
  /** The number of its changed lines. A line that only logs counts little. */
  weight: z.number(),
  /** The words of the identifiers in those lines, in lower case. */
  words: z.string(),
  /** What is called in and around those lines. */
  calls: z.array(z.string()),
});

const changedFileSchema = z.object({ path: z.string(), blocks: z.array(changedBlockSchema) });

/** What `hunt --changed-since` aims at. */
export const changeSchema = z.object({
  /** The hash of a commit, or the path of a diff. */
  since: z.string(),
  /** Only sources in the languages whose functions Assay sees, and only those whose code has changed. */
  files: z.array(changedFileSchema),
});

/** From best to worst. `calm`: it ran only without faults. `unsure`: it was never entered, but may have run as inlined code. */
export const CHANGE_REACHES = ['faults', 'calm', 'unsure', 'never'] as const;

const changedFunctionSchema = changedBlockSchema.pick({ weight: true, words: true }).extend({
  name: z.string(),
  /** As the diff names it. */
  file: z.string(),
  line: natural,
  reach: z.enum(CHANGE_REACHES),
  /** Where a fault can begin in it: its entry, its closures and its locks. */
  places: z.array(z.string()),
  /** The functions that it seems to call near its changed lines. */
  callees: z.array(z.string()),
  /** In how many episodes it ran under faults. A run without episodes counts as one. */
  episodes: natural,
  /** How many faults began at its places. */
  faults: natural,
});

/** The program's functions that a change touches, and what some runs have seen of them. */
export const changeReachSchema = z.object({ episodes: natural, functions: z.array(changedFunctionSchema) });

/** A run with only the faults of one episode, and the changed functions that ran in it. */
export const aimedEpisodeSchema = z.object({ options: runOptionsSchema, functions: z.array(z.string()) });

export type Change = z.infer<typeof changeSchema>;
export type ChangedFile = z.infer<typeof changedFileSchema>;
export type ChangedBlock = z.infer<typeof changedBlockSchema>;
export type ChangedFunction = z.infer<typeof changedFunctionSchema>;
export type ChangeReach = z.infer<typeof changeReachSchema>;
export type AimedEpisode = z.infer<typeof aimedEpisodeSchema>;

/** Undefined if no part has any. Of the parts that have a function, the last gives its places. */
export function sumOfChangeReach(all: readonly (ChangeReach | undefined)[]): ChangeReach | undefined {
  const parts = all.filter((each) => each !== undefined);
  if (parts.length === 0) return undefined;
  const byName = new Map<string, ChangedFunction>();
  for (const each of parts.flatMap(({ functions }) => functions)) {
    const { reach = 'never', episodes = 0, faults = 0 } = byName.get(each.name) ?? {};
    byName.set(each.name, {
      ...each,
      reach: CHANGE_REACHES.find((best) => best === reach || best === each.reach) ?? reach,
      episodes: episodes + each.episodes,
      faults: faults + each.faults,
    });
  }
  return { episodes: parts.reduce((sum, { episodes }) => sum + episodes, 0), functions: [...byName.values()] };
}
