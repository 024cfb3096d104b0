import { z } from 'zod';
import { sumByName } from '../../core/kernel/sum-by-name.js';

const natural = z.number().int().nonnegative();

/** The source of a campaign's first runs. */
export const STANDARD_EPISODE_SOURCE = 'standard-scenarios';

/** The source whose untried scenarios include the campaign's file operations. */
export const CRASH_EPISODE_SOURCE = 'crash-points';

const sourceTallySchema = z.object({
  /** A run without episodes counts as one. */
  episodes: natural,
  /** The estimate of CPU time by which the sources take turns. It is the same on every machine. */
  work: natural,
  wallMs: natural,
  /** The functions and kinds of log line that it reached first. */
  newCoverage: natural,
  /** The names of the failures that it found first. */
  finds: z.array(z.string()),
  /** The scenarios that it has for this cluster. */
  scenarios: z.array(z.string()),
});

/** What the episodes of a simulated server have tried, cost and found. */
export const sourcesSchema = z.object({
  bySource: z.record(z.string(), sourceTallySchema),
  /** How many episodes have had each scenario, and each part of one. */
  tried: z.record(z.string(), natural),
  /** How many of a scenario's episodes missed a trigger, or were in unknown runs. Reports do not count them as tried. */
  inconclusive: z.record(z.string(), natural).optional(),
  /** The confirmed faults of each kind that the cluster can have. */
  faults: z.record(z.string(), natural),
  /** Hashes of the functions and kinds of log line that have been reached. */
  reached: z.array(z.number()),
  /** How many episodes of the first run cost as much as its start. */
  startCost: z.number().optional(),
  /** Whether Assay saw functions of the program, in the latest run that looked for them. */
  showsFunctions: z.boolean().optional(),
});

export type SourceTally = z.infer<typeof sourceTallySchema>;
export type EpisodeSources = z.infer<typeof sourcesSchema>;

/** Something to add to {@link EpisodeSources}. */
export interface EpisodeSourcesDelta extends Partial<Omit<EpisodeSources, 'bySource'>> {
  readonly bySource?: Readonly<Record<string, Partial<SourceTally>>>;
}

export function sumOfSources(parts: readonly (EpisodeSourcesDelta | undefined)[]): EpisodeSources {
  const bySource: EpisodeSources['bySource'] = {};
  for (const [name, added] of parts.flatMap((part) => Object.entries(part?.bySource ?? {}))) {
    const earlier = bySource[name];
    const sum = (field: 'episodes' | 'work' | 'wallMs' | 'newCoverage'): number =>
      Math.round((earlier?.[field] ?? 0) + (added[field] ?? 0));
    bySource[name] = {
      episodes: sum('episodes'),
      work: sum('work'),
      wallMs: sum('wallMs'),
      newCoverage: sum('newCoverage'),
      finds: unionOf([earlier?.finds, added.finds]),
      scenarios: unionOf([earlier?.scenarios, added.scenarios]),
    };
  }
  return {
    bySource,
    tried: sumByName(parts.map((part) => part?.tried)),
    inconclusive: sumByName(parts.map((part) => part?.inconclusive)),
    faults: sumByName(parts.map((part) => part?.faults)),
    reached: unionOf(parts.map((part) => part?.reached)),
    startCost: parts.find((part) => part?.startCost !== undefined)?.startCost,
    showsFunctions: parts.findLast((part) => part?.showsFunctions !== undefined)?.showsFunctions,
  };
}

function unionOf<Item>(lists: readonly (readonly Item[] | undefined)[]): Item[] {
  return [...new Set(lists.flatMap((list) => list ?? []))];
}
