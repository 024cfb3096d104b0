import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { messageOf } from '../../core/kernel/errors.js';
import { readText } from '../../core/reading/read-text.js';
import { parseEditedJson } from './edited-json.js';
import { anyFormatSchema, FORMATS } from './formats.js';
import { writeFileAtomically } from './results.js';
import { runOptionsSchema } from './run-record.js';

/** In the folder of bugs. The name ends in `.json`, so that the caches of the CI templates keep it. */
export const MEMORY_FILE = 'memory.json';

/** The limit keeps the sums of a file that was edited within whole numbers. */
const amount = z.number().min(0).max(1e15);
const natural = amount.int();

/**
 * On how many nights something was reached, and the last of them. The count stops at {@link OFTEN}, and the last night
 * is left out if it is the memory's last. So the line of something that every night reaches does not change.
 */
const seenSchema = z.tuple([natural.positive(), natural.optional()]);

/** The faults of one episode, or of one run without episodes. */
export const rememberedEpisodeSchema = runOptionsSchema.pick({ nodes: true, nemeses: true }).extend({
  /** A hash of its faults. Its variations count as tried under this name. */
  id: z.string(),
  /** The coverage points that no earlier episode had reached. */
  reached: z.array(z.string()),
  /** A warning or an error in it, which no hunt has had the time to follow. */
  lead: z.string().optional(),
});

/** What the hunts of all nights have tried and reached. It guides the next hunt, and is no evidence for a verdict. */
export const huntMemorySchema = z.object({
  format: anyFormatSchema('memory'),
  nights: natural,
  /** Names the last night, so that one which is resumed or merged again is not added twice. */
  lastNight: z.string(),
  /** How often the program or its harness has changed, and their last hashes and commit. */
  build: natural,
  programHash: z.string().optional(),
  harnessHash: z.string().optional(),
  commit: z.string().optional(),
  /** The last night's flags that decide which faults its runs may have. */
  flags: z.string(),
  /** The time of all runs, and of those since a function or a situation was last new. */
  cpuMs: amount,
  sinceNewMs: amount,
  /** What the latest episodes of each source have cost. */
  sources: z.record(z.string(), z.object({ episodes: amount, work: amount })),
  /** For each scenario, part of one and file operation: how often it was tried, and the build of its last try. */
  tried: z.record(z.string(), z.tuple([amount, natural])),
  /** The last build on which a scenario took effect in a run with a verdict. */
  played: z.record(z.string(), natural),
  /** The states of the protocol, the outcomes of its rules and its actions, by name. */
  situations: z.record(z.string(), seenSchema),
  /** The hashes of functions and of kinds of log line. A program has thousands, and long names. */
  points: z.record(z.string(), seenSchema),
  episodes: z.array(rememberedEpisodeSchema),
});

export type HuntMemory = z.infer<typeof huntMemorySchema>;
export type RememberedEpisode = z.infer<typeof rememberedEpisodeSchema>;
export type Seen = z.infer<typeof seenSchema>;

export const EMPTY_MEMORY: HuntMemory = {
  ...{ format: FORMATS.memory, nights: 0, lastNight: '', build: 0, flags: '', cpuMs: 0, sinceNewMs: 0 },
  ...{ sources: {}, tried: {}, played: {}, situations: {}, points: {}, episodes: [] },
};

/** Nights are counted up to this many for each thing that they reach. */
export const OFTEN = 9;

/**
 * A try counts this much less after each change of the program. It always counts more than none, so that it comes after
 * what was never tried. Where a source asks only whether something was tried, it rounds: one try lasts for three changes.
 */
const AFTER_CHANGE = { factor: 0.8, least: 0.001 } as const;

/** What a try counts as today, which is less if the program has changed since. */
export function triesOf({ tried, build }: Pick<HuntMemory, 'tried' | 'build'>, name: string): number {
  if (!Object.hasOwn(tried, name)) return 0;
  const [times = 0, triedBuild = build] = tried[name] ?? [];
  return Math.max(AFTER_CHANGE.least, times * AFTER_CHANGE.factor ** Math.max(0, build - triedBuild));
}

/** Whether the tries round to zero, as those on much older code do. */
export function isUntried(tries = 0): boolean {
  return Math.round(tries) === 0;
}

/** Neither is present before the first night. */
export interface ReadMemory {
  readonly memory?: HuntMemory | undefined;
  /** Why a file that is there is of no use. */
  readonly damage?: string | undefined;
}

/** Never throws: a hunt without its memory only repeats some work. */
export function readMemory(folder: string): ReadMemory {
  const file = join(folder, MEMORY_FILE);
  if (!existsSync(file)) return {};
  try {
    return {
      memory: parseEditedJson(file, readText(file), huntMemorySchema, {
        kind: 'memory',
        what: "a hunt's memory",
        wayOut: '',
      }),
    };
  } catch (error) {
    return { damage: messageOf(error) };
  }
}

/** Replaces the file at once, so that a killed hunt leaves the old one whole. */
export function writeMemory(folder: string, memory: HuntMemory): void {
  writeFileAtomically(join(folder, MEMORY_FILE), memoryText(memory), { flush: true });
}

/** One line for each entry, sorted by name, so that git shows what a night has changed. */
export function memoryText(memory: HuntMemory): string {
  const block = (lines: readonly string[], open: string, close: string): string =>
    lines.length === 0 ? open + close : `${open}\n${lines.map((line) => `    ${line}`).join(',\n')}\n  ${close}`;
  const textOf = (value: unknown): string => {
    if (Array.isArray(value)) return block(value.map((each) => JSON.stringify(each)).sort(), '[', ']');
    if (typeof value !== 'object' || value === null) return JSON.stringify(value);
    const lines = Object.entries(value).map(([name, each]) => `${JSON.stringify(name)}: ${JSON.stringify(each)}`);
    return block(lines.sort(), '{', '}');
  };
  const fields = Object.entries(huntMemorySchema.parse(memory)).filter(([, value]) => value !== undefined);
  return `{\n${fields.map(([name, value]) => `  "${name}": ${textOf(value)}`).join(',\n')}\n}\n`;
}
