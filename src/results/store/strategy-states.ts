import { z } from 'zod';
import { calibrationSchema } from './calibration.js';
import { runOptionsSchema } from './run-record.js';

const natural = z.number().int().nonnegative();

/** The one workload of all runs of a campaign, with the options that the user gave. */
export const chosenWorkloadSchema = z.object({ name: z.string(), options: z.record(z.string(), z.unknown()) });

/** How fast real nodes were seen to be. */
const timingSchema = z.object({
  /** From the loss of the leader to the next update that succeeds. */
  electionMs: natural,
  /** Within this time, most operations succeed while there is no fault. */
  answerMs: natural,
  /** Present if no leader could be found. */
  leaderless: z.boolean().optional(),
});

/** The runs of a search in which one checker warned, and the first of them. */
const warningSchema = z.object({
  checker: z.string(),
  runs: z.number().int().positive(),
  title: z.string(),
  summary: z.string(),
  replay: z.string(),
  runId: z.string().optional(),
});

/** What hunts and explorations have in common. */
export const searchSchema = z.object({
  /** Options that the user gave. They are the same in every run. */
  systemOptions: z.record(z.string(), z.unknown()),
  nodes: z.number().int().optional(),
  workload: chosenWorkloadSchema.optional(),
  /** Of a hunt: `--without` and `--posix-disk`. */
  without: z.array(z.string()).optional(),
  posixDisk: z.boolean().optional(),
  /** What the user gave for runs on servers. */
  calibration: calibrationSchema.optional(),
  startTimeoutMs: z.number().optional(),
  /** Operations and injected faults of all runs. */
  operations: natural,
  faults: natural,
  /** Schedules that a cluster played after its first: a run with four sequences of faults adds three. */
  laterSchedules: natural.optional(),
  /** Runs of guests that gave the same events when they were made twice. */
  twice: natural.optional(),
  /** Only of runs that no seed repeats, and of guests. */
  warnings: z.array(warningSchema).optional(),
  /** Runs in which the nodes' messages were read as Raft's, the others, and what the check of messages lacked in those. */
  messages: z.object({ read: natural, unread: natural, lacked: z.string().optional() }).optional(),
  /** Id of the search that this one has resumed. */
  continues: z.string().optional(),
});

export const huntStateSchema = z.object({
  /** False if no checker read the nodes' traces. */
  traces: z.boolean().optional(),
  /** Number of the last run that is over, also if another shard made it. */
  lastRun: natural,
  /** The last run of each shard, if the hunt was merged from shards that ended at different runs. 0: the shard was missing. */
  ends: z.array(natural).optional(),
  /** What its first runs measured, if the hunt scales its faults by that. */
  timing: timingSchema.optional(),
  /** Of guests: the hash of their program, and the last run before a resumed hunt found another. */
  programHash: z.string().optional(),
  changedAfter: natural.optional(),
  /** The single measurements. `timing` is the middle one. */
  measured: z.array(timingSchema).optional(),
  /** Runs in which a checker warned, each with a hash of the kind of its warnings. Further runs vary them. */
  suspects: z.array(z.object({ sign: z.number(), options: runOptionsSchema })).optional(),
  /** What the runs reached. */
  reached: z.array(z.string()),
  /** Runs that reached something first in their lane, and what that was. New runs are variations of them. */
  leads: z.array(z.object({ run: natural, options: runOptionsSchema, reached: z.array(z.string()).optional() })),
});

/** The next run of the systematic search. */
const placeSchema = z.object({
  /** The search is trying the schedules with up to this many faults, and has tried so many of them. */
  faults: z.number().int().positive(),
  tried: natural,
  /** For each fault of the run, its index among those that could be added. */
  path: z.array(natural),
});

export const explorationStateSchema = z.object({
  /** Only the schedules with up to this many faults are tried. */
  faults: natural.optional(),
  /** All schedules with up to this many faults were tried. */
  complete: z.object({ faults: natural, schedules: natural }).optional(),
  /** Where the exploration goes on. */
  position: z.object({
    /** Hash of the moments of the run without faults. With other moments, a path would mean another schedule. */
    fingerprint: z.number().optional(),
    systematic: placeSchema,
    /** Number of turns that are over, and of the runs of the next one that were counted. */
    turns: natural,
    runsOfTurn: natural,
  }),
});

export const proofStateSchema = z.object({
  /** Id of the run or campaign that failed, and the names of its violations. */
  failed: z.string(),
  causes: z.array(z.string()),
  /** How often the failure was seen, or how often it is assumed to occur. */
  rate: z.union([z.object({ failed: natural, runs: natural }), z.object({ assumed: z.number() })]),
  /** Clean runs that give 99 % confidence, and runs with new seeds that are made. */
  needed: natural,
  runs: natural,
  /** Whether to continue after a violation, in order to measure how often it occurs. */
  measures: z.boolean(),
  /** Titles of the runs that repeat a failed run with its own seed. */
  again: z.array(z.string()),
});

export type ChosenWorkload = z.infer<typeof chosenWorkloadSchema>;
export type Timing = z.infer<typeof timingSchema>;
export type SearchWarning = z.infer<typeof warningSchema>;
export type HuntState = z.infer<typeof huntStateSchema>;
export type ExplorationState = z.infer<typeof explorationStateSchema>;
export type ProofState = z.infer<typeof proofStateSchema>;
export type Place = z.infer<typeof placeSchema>;
