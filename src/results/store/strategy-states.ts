import { z } from 'zod';
import { calibrationSchema } from './calibration.js';
import { changeReachSchema, changeSchema } from './change.js';
import { faultGridSchema } from './fault-grid.js';
import { nightLogSchema } from './night-log.js';
import { triggerCountsSchema } from './occurrences.js';
import { commandCountsSchema, runOptionsSchema } from './run-record.js';
import { failureSchema } from './schedule.js';
import { setupSchema } from './setup.js';
import { timeSpentSchema } from './time-spent.js';

const natural = z.number().int().nonnegative();

/** The one workload of all runs of a campaign, with the options that the user gave. */
export const chosenWorkloadSchema = z.object({ name: z.string(), options: z.record(z.string(), z.unknown()) });

/** The budgets with which a hunt just reaches each goal, at its measured pace. */
const huntEstimateSchema = z.object({
  verdictMs: natural,
  /** Absent if no standard scenario was left to play. */
  scenariosMs: natural.optional(),
  /** The `--runs` for all standard scenarios. */
  scenariosRuns: natural.optional(),
});

/** What the user chose for all runs of a search. An exploration has only the first two. */
export const searchChoicesSchema = z.object({
  systemOptions: z.record(z.string(), z.unknown()),
  nodes: z.number().int().optional(),
  /** Default: each run draws a workload that the system can run. */
  workload: chosenWorkloadSchema.optional(),
  /** The only nemeses, with the options that stay fixed. Default: any. */
  nemeses: z.array(chosenWorkloadSchema).readonly().optional(),
  /** The nemeses, kinds of fault, kinds of damage and sources that are left out. */
  without: z.array(z.string()).readonly().optional(),
  /** For guests: the number of traitors, whatever the system promises. */
  withTraitors: natural.optional(),
  /** Whether power failures may damage files in every way that POSIX allows. */
  posixDisk: z.boolean().optional(),
  /** The change whose functions the summary lists. */
  change: changeSchema.optional(),
  /** For servers: figures that override the measured ones, and the start timeout. */
  calibration: calibrationSchema.optional(),
  startTimeoutMs: z.number().optional(),
});

/** What hunts and explorations have in common. */
export const searchSchema = searchChoicesSchema.extend({
  /** Hunts only: for each of the user's nemeses that the hunt may use, the number of runs that had it. */
  ownNemeses: z.record(z.string(), natural).optional(),
  /** Likewise for the user's workloads and scenarios. */
  ownWorkloads: z.record(z.string(), natural).optional(),
  ownScenarios: z.record(z.string(), natural).optional(),
  /** The number of runs at which the search ends, with those of the searches that it continues and of other shards. */
  runLimit: natural.optional(),
  /** Operations and injected faults of all runs. */
  operations: natural,
  faults: natural,
  /** The confirmed faults by kind, and the episodes. */
  faultKinds: z.record(z.string(), natural).optional(),
  episodes: natural.optional(),
  /** It lacks the runs of a resumed search that had no grid. */
  grid: faultGridSchema.optional(),
  /** Hunts only: the workloads and the kinds of fault that its runs may have. */
  possible: z.object({ workloads: z.array(z.string()), faults: z.array(z.string()) }).optional(),
  /** Hunts only. Absent until a run has shown its pace. */
  estimate: huntEstimateSchema.optional(),
  /** How often a node was spared a fault, because its run had as many faulty nodes as the system tolerates. */
  spared: natural.optional(),
  /** Extra schedules that clusters played after their first one: a run with four scripted scenarios or episodes adds three. */
  laterSchedules: natural.optional(),
  /** Runs of guests that gave the same events when they were made twice. */
  twice: natural.optional(),
  spentMs: timeSpentSchema.optional(),
  /**
   * `read` counts the runs whose messages could be read as Raft's, and `unread` the others. `lacked` says what the
   * check of messages lacked in an unread run.
   */
  messages: z.object({ read: natural, unread: natural, lacked: z.string().optional() }).optional(),
  /** Id of the search that this one has resumed. */
  continues: z.string().optional(),
});

/** The names of the standard scenarios that a hunt has not played, and of those among them that its cluster cannot have. */
export const standardScenariosSchema = z.object({
  /** Those that it set out to play, in their order. */
  all: z.array(z.string()).optional(),
  unplayed: z.array(z.string()),
  /** Those that have had their turn in vain, so more time would not help: no fault took effect, or the hunt avoided one. */
  ineffective: z.array(z.string()).optional(),
  /** Those whose run the user or the budget has stopped. */
  interrupted: z.array(z.string()).optional(),
  impossible: z.array(z.string()),
  /** Those that an earlier night has played. They only come round from time to time. */
  earlier: z.array(z.string()).optional(),
  /** The run that played the last possible one, and the hunt's real time at its end. */
  completed: z.object({ run: natural, wallMs: natural }).optional(),
});

/** A `Sometimes` or `Reachable` that a run has made true, and in which episode, if in any. */
const cameTrueSchema = z.object({ assertion: z.string(), episode: z.number().optional() });
export type TrueAssertions = z.infer<typeof cameTrueSchema>;

export const huntStateSchema = z.object({
  classics: standardScenariosSchema.optional(),
  /** In a hunt of test commands: what became of each, and how many runs reached an `eventually_` or a `finally_`. */
  commands: z.object({ counts: commandCountsSchema, closed: natural }).optional(),
  /** With `--changed-since`: which changed functions ran. */
  changed: changeReachSchema.optional(),
  /** False if no checker read the nodes' traces. */
  traces: z.boolean().optional(),
  /** Number of the last finished run, even if another shard made it. */
  lastRun: natural,
  /** The last run of each shard, if the hunt was merged from shards that ended at different runs. 0: the shard was missing. */
  ends: z.array(natural).optional(),
  /** The timing that the hunt's first runs measured, if it scales its faults to that. */
  timing: calibrationSchema.optional(),
  /**
   * For guests: `programHash` is the hash of their program. If a resumed hunt found that the program had changed,
   * `changedAfter` is the last run with the old one.
   */
  programHash: z.string().optional(),
  changedAfter: natural.optional(),
  /** The hash of the adapter, the other plugins, the nodes' settings and Assay, with which the suite's cases were played. */
  harnessHash: z.string().optional(),
  /** The individual measurements. `timing` is their median. */
  measured: z.array(calibrationSchema).optional(),
  /** Runs in which a checker warned. Later runs are variations of them. `sign` is a hash of the kinds of warning. */
  suspects: z.array(z.object({ sign: z.number(), options: runOptionsSchema })).optional(),
  /** The coverage points that the runs reached. */
  reached: z.array(z.string()),
  /**
   * Runs that were the first in their lane to reach some coverage points, with those points. New runs are variations of
   * them.
   */
  leads: z.array(
    z.object({
      run: natural,
      options: runOptionsSchema,
      reached: z.array(z.string()).optional(),
      cameTrue: z.array(cameTrueSchema).optional(),
      /** The episodes that reached new coverage, and how much. */
      novel: z.array(z.object({ episode: natural, points: natural })).optional(),
    }),
  ),
  /** The first runs with each failure, and their faults and options. Later runs have less of what these have in common. */
  culprits: z
    .array(
      z.object({
        run: natural,
        failure: z.string(),
        traits: z.array(z.string()),
        /** In a run with episodes: what came with the failure. */
        counts: triggerCountsSchema.optional(),
        /** The only workload of several that had a violation, unless that is the main one. */
        workload: z.string().optional(),
        /** The places that the run avoided. */
        avoids: z.array(z.string()).optional(),
      }),
    )
    .optional(),
  /** For each trigger of a failure: from how many runs the hunt has left it out. */
  avoided: z.record(z.string(), natural).optional(),
  /** Only with `--bugs` or `--memory-of`. */
  night: nightLogSchema.optional(),
});

/** The next run of the systematic search. */
const placeSchema = z.object({
  /** The search is trying the schedules with up to `faults` faults, and has tried `tried` of them. */
  faults: z.number().int().positive(),
  tried: natural,
  /**
   * The path to the run in the search tree: for each of its faults, the index among the faults that could be added
   * there.
   */
  path: z.array(natural),
});

export const explorationStateSchema = z.object({
  /** Only the schedules with up to this many faults are tried. */
  faults: natural.optional(),
  /** All schedules with up to this many faults were tried. */
  complete: z.object({ faults: natural, schedules: natural }).optional(),
  /** Where the exploration resumes. */
  position: z.object({
    /**
     * A hash of the moments of the run without faults. If the moments change, a saved path means a different schedule,
     * so the exploration cannot resume.
     */
    fingerprint: z.number().optional(),
    systematic: placeSchema,
    /** `turns` counts the finished turns. `runsOfTurn` counts the runs of the next turn that were already counted. */
    turns: natural,
    runsOfTurn: natural,
  }),
});

/** How one try of a failure went. */
const trySchema = z.object({
  /**
   * `failed`: it showed the failure. `passed`: it reached the triggering situation, and did not. `diverted`: it had all
   * its faults, but they met something else. `missed`: it says nothing about the failure.
   */
  outcome: z.enum(['failed', 'passed', 'diverted', 'missed']),
  /** Why it did not reach the moment. A clause without a full stop. */
  why: z.string().optional(),
  /** Present if the check that had found the failure did not look for it. */
  isUnchecked: z.boolean().optional(),
  /** The code location that the program no longer reaches, if the fault began at one of its neighbours instead. */
  instead: z.string().optional(),
  /** Another violation that it showed instead. */
  other: failureSchema.optional(),
  /** Absent: it had a timing of its own. `close` tries share most of that of the failed run; `wide` ones have another pace. */
  kind: z.enum(['close', 'wide']).optional(),
});

const numberedTrySchema = trySchema.extend({ number: natural });

/** The setup that had the failure, and the one to be proved. */
const setupsSchema = z.object({ failedOn: setupSchema.optional(), triedOn: setupSchema.optional() });

/** A failure that a proof plays over nearby timings. */
const triedFailureSchema = setupsSchema.extend({
  failure: failureSchema,
  options: runOptionsSchema,
  /** The tries of the build that had the failure, and of the one to be proved. */
  before: z.array(numberedTrySchema),
  after: z.array(numberedTrySchema),
  /** Whether `before` comes from an earlier proof. */
  isInherited: z.boolean().optional(),
  /** The share of tries that is assumed to have failed, and why, unless `before` tells it. */
  assumed: z.object({ rate: z.number(), why: z.string(), isGiven: z.boolean().optional() }).optional(),
  /** Whether it needs no further try. */
  isSettled: z.boolean(),
});

export const proofStateSchema = setupsSchema.extend({
  /** Id of the run or campaign that failed, and the names of its violations. */
  failed: z.string(),
  causes: z.array(z.string()),
  /** How often the failure was seen, or how often it is assumed to occur. */
  rate: z.union([z.object({ failed: natural, runs: natural }), z.object({ assumed: z.number() })]),
  /**
   * `needed` is the number of clean runs that rules out the old rate. `runs` is the number of runs to perform with new
   * seeds.
   */
  needed: natural,
  runs: natural,
  /** Whether to continue after a violation, in order to measure how often it occurs. */
  measures: z.boolean(),
  /** Titles of the runs that repeat a failed run with its own seed. */
  again: z.array(z.string()),
  /** The options that replace those of the failed runs, such as the fixed program. */
  systemOptions: z.record(z.string(), z.string()).optional(),
  /** Whether the user has said that a change of the configuration is the fix. */
  isConfirmed: z.boolean().optional(),
  /** In a proof by seeds: the titles of the runs in which the check that had failed did not look for the failure, and why. */
  unchecked: z.record(z.string(), z.string()).optional(),
  /** Only in a proof by nearby timings, for which `rate`, `needed` and `again` mean nothing. */
  tried: z.array(triedFailureSchema).optional(),
});

export type SearchChoices = z.infer<typeof searchChoicesSchema>;
export type ChosenWorkload = z.infer<typeof chosenWorkloadSchema>;
export type ChosenNemesis = ChosenWorkload;
export type StandardScenariosState = z.infer<typeof standardScenariosSchema>;
export type HuntEstimate = z.infer<typeof huntEstimateSchema>;
export type HuntState = z.infer<typeof huntStateSchema>;
export type ExplorationState = z.infer<typeof explorationStateSchema>;
export type ProofState = z.infer<typeof proofStateSchema>;
export type TryResult = z.infer<typeof trySchema>;
export type NumberedTryResult = z.infer<typeof numberedTrySchema>;
export type TriedFailure = z.infer<typeof triedFailureSchema>;
export type SearchPosition = z.infer<typeof placeSchema>;
