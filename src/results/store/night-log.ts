import { z } from 'zod';
import { sumByName } from '../../core/kernel/sum-by-name.js';
import { huntMemorySchema, rememberedEpisodeSchema } from './hunt-memory.js';

const amount = z.number().nonnegative();

/** In the record of a hunt with a memory: the memory that it began with, and what it has to add. */
export const nightLogSchema = z.object({
  /** Absent on the first night, and after a loss. Its `build` already counts tonight's program. */
  memory: huntMemorySchema.optional(),
  /** A sentence if the memory could not be read, and one if it could not be written. */
  warning: z.string().optional(),
  unwritten: z.string().optional(),
  /** Present if the hunt only reads the memory. */
  isReadOnly: z.boolean().optional(),
  /** The scenarios that the cluster can have, in groups that each get this `share` of all runs or episodes. */
  scenarios: z.array(z.object({ names: z.array(z.string()), share: amount })),
  /** As in `sources`, which a hunt without episodes lacks. */
  tried: z.record(z.string(), amount),
  inconclusive: z.record(z.string(), amount),
  situations: z.array(z.string()),
  /** The episodes that reached something that no night had, or whose leads are open. */
  episodes: z.array(rememberedEpisodeSchema),
  /** The wall-clock time of its runs, and of those since a function or a situation was last new. Absent: none was. */
  cpuMs: amount,
  sinceNewMs: amount.optional(),
  /** For the geometric mean of the time from the last heal until the cluster served, in milliseconds. */
  recoveries: z.object({ runs: amount, sumOfLogs: amount }),
});

export type NightLog = z.infer<typeof nightLogSchema>;

export function emptyNightLog(): NightLog {
  const recoveries = { runs: 0, sumOfLogs: 0 };
  return { scenarios: [], tried: {}, inconclusive: {}, situations: [], episodes: [], cpuMs: 0, recoveries };
}

/** Joins the logs of a night's shards. Undefined if they have none. */
export function joinNightLogs(logs: readonly NightLog[]): NightLog | undefined {
  if (logs.length === 0) return undefined;
  const sumOf = (figure: (log: NightLog) => number): number => logs.reduce((sum, log) => sum + figure(log), 0);
  const sinceNew = logs.flatMap(({ sinceNewMs }) => sinceNewMs ?? []);
  return {
    memory: logs.find(({ memory }) => memory)?.memory,
    warning: logs.find(({ warning }) => warning)?.warning,
    isReadOnly: logs.some(({ isReadOnly }) => isReadOnly) || undefined,
    scenarios: logs.find(({ scenarios }) => scenarios.length > 0)?.scenarios ?? [],
    tried: sumByName(logs.map(({ tried }) => tried)),
    inconclusive: sumByName(logs.map(({ inconclusive }) => inconclusive)),
    situations: [...new Set(logs.flatMap(({ situations }) => situations))],
    episodes: logs.flatMap(({ episodes }) => episodes),
    cpuMs: sumOf(({ cpuMs }) => cpuMs),
    // The shards ran side by side.
    sinceNewMs: sinceNew.length > 0 ? logs.length * Math.min(...sinceNew) : undefined,
    recoveries: {
      runs: sumOf(({ recoveries }) => recoveries.runs),
      sumOfLogs: sumOf(({ recoveries }) => recoveries.sumOfLogs),
    },
  };
}
