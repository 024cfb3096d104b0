import { z } from 'zod';
import { failureSchema } from './schedule.js';

// A sign is a kind of log line, a function that ran, or the value of an option.

/** In the folder of a failing run: what its campaign found unusual in it. */
export const UNUSUAL_FILE = 'unusual.json';

/** In the folder of a failing run: the functions that ran, in the order of their first entries. */
export const FUNCTIONS_FILE = 'functions.json';

const natural = z.number().int().nonnegative();
const counts = z.record(z.string(), natural);

/** The signs of some runs. */
const signTallySchema = z.object({
  runs: natural,
  episodes: natural,
  /** How many faults of each kind took effect. */
  faults: counts,
  /** How many runs had each sign. */
  had: counts,
  /** How often one node of one run logged a kind of line at most, if more than once. */
  most: counts,
  /** Present if there were too many kinds of line to keep them all. */
  lacksLines: z.boolean().optional(),
});

/** The signs of a campaign's runs. */
export const signTalliesSchema = z.object({
  valid: signTallySchema,
  /** The episodes that failing runs completed before their violations began. */
  beginnings: signTallySchema,
  /** For each failure: its runs, up to the violation. */
  failing: z.array(z.object({ failure: failureSchema, tally: signTallySchema })),
});

const functionEntrySchema = z.object({
  name: z.string(),
  /** "raft.go:731" */
  source: z.string().optional(),
  node: z.string().optional(),
  timeUs: z.number(),
});

export const functionEntriesSchema = z.array(functionEntrySchema);

const unusualSignSchema = z.object({
  kind: z.enum(['line', 'function']),
  /** The first such line, or the name of the function. */
  text: z.string(),
  ...functionEntrySchema.omit({ name: true }).shape,
  /** For a line: its number in the node's log, and how often that node logged its kind before the violation. */
  number: natural.optional(),
  times: natural.optional(),
  /** For a function: the first of the other unusual ones that the node entered right after it, and the number of all. */
  followers: z
    .object({ first: z.array(functionEntrySchema.pick({ name: true, source: true })), all: natural })
    .optional(),
  /** How many of the valid and of the failing runs have it. */
  valid: natural,
  failing: natural,
  /** Present if only its frequency is unusual: how often one node of a valid run logged it at most. */
  mostIfValid: natural.optional(),
  /**
   * Why it says little. `calm`: it came before any fault. `fault`: it came with `fault`, of which valid runs had too few.
   * `once`: the other runs with this failure lack it.
   */
  doubt: z.enum(['calm', 'fault', 'once']).optional(),
  fault: z.string().optional(),
});

const unusualOptionSchema = z.object({
  flag: z.string(),
  value: z.string(),
  /** Whether the failure went away when shrinking reset it. */
  isKept: z.boolean(),
  /** Present if all failing runs have it, and so few valid ones that chance is unlikely. Small numbers count as equal. */
  valid: natural.optional(),
});

/** What sets a failing run apart from the valid runs of its campaign. */
export const unusualSchema = z.object({
  /** What it was compared with. `beginnings` counts failing runs, and `episodes` the valid episodes of those. */
  basis: z.object({ runs: natural, beginnings: natural, episodes: natural, failing: natural }),
  /** How many lines and functions a valid run has, on average, that no other valid run has. */
  byChance: z.number(),
  lacksLines: z.boolean().optional(),
  /** The most telling first, and those with a `doubt` last. Absent if the run has neither logs nor functions. */
  signs: z.array(unusualSignSchema).optional(),
  /** The number of signs that were left out. */
  more: natural,
  options: z.array(unusualOptionSchema),
});

export const unusualFileSchema = unusualSchema.extend({ campaign: z.string() });

export type SignTally = z.infer<typeof signTallySchema>;
export type SignTallies = z.infer<typeof signTalliesSchema>;
export type FunctionEntry = z.infer<typeof functionEntrySchema>;
export type UnusualSign = z.infer<typeof unusualSignSchema>;
export type UnusualOption = z.infer<typeof unusualOptionSchema>;
export type UnusualFindings = z.infer<typeof unusualSchema>;
