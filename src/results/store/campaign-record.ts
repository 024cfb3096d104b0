import { z } from 'zod';
import { DOUBT_REASONS } from '../../core/contracts/checker.js';
import { FAULT_KINDS } from '../../core/ports/fault-kinds.js';
import { assertionTalliesSchema } from './assertion-tally.js';
import { bugsStateSchema } from './bugs.js';
import { calibrationSchema } from './calibration.js';
import { caveatsSchema } from './caveats.js';
import { fileOperationsSchema } from './file-operations.js';
import { FORMATS } from './formats.js';
import { functionCoverageSchema } from './function-coverage.js';
import { knownFailuresStateSchema } from './known-failures.js';
import { failureOccurrenceSchema } from './occurrences.js';
import { propertyCountSchema } from './properties.js';
import {
  checkResultSchema,
  coverageCountSchema,
  nodeVocabularySchema,
  runOptionsSchema,
  runRecordSchema,
} from './run-record.js';
import { failureSchema } from './schedule.js';
import { sourcesSchema } from './sources.js';
import {
  chosenWorkloadSchema,
  explorationStateSchema,
  huntStateSchema,
  proofStateSchema,
  searchSchema,
  standardScenariosSchema,
} from './strategy-states.js';
import { suiteSchema } from './suite.js';
import { testedBuildSchema, testedOptionsSchema } from './tested.js';
import { signTalliesSchema, unusualSchema } from './unusual.js';
import { usersPluginsSchema } from './users-plugins.js';

/** The files of a campaign's folder. */
export const CAMPAIGN_FILES = {
  json: 'campaign.json',
  html: 'campaign.html',
  junit: 'junit.xml',
  summary: 'summary.md',
} as const;

/** How thorough a campaign is. */
export const PROFILES = ['quick', 'standard', 'thorough'] as const;

const verdictSchema = z.enum(['valid', 'invalid', 'unknown']);

/**
 * Why a campaign counts a run as unknown. `excused`: its service was slow, but the load may have exceeded what the
 * system is made for. `no-start`: the campaign chose a size in which the cluster does not start.
 */
export const UNKNOWN_REASONS = [...DOUBT_REASONS, 'excused', 'no-start'] as const;

const unknownReasonSchema = z.object({
  reason: z.enum(UNKNOWN_REASONS),
  checker: z.string().optional(),
  summary: z.string(),
  /** Present if a check of safety is undecided. */
  isSafety: z.boolean().optional(),
});

/** A row of the tally: the runs that ended in the same way. */
const countSchema = z.object({
  verdict: verdictSchema,
  /**
   * `required`: the campaign is valid only if these runs are. `drawn`: a random sample, of which some may be
   * inconclusive. `replaced`: each was superseded by another run.
   */
  role: z.enum(['required', 'drawn', 'replaced']),
  runs: z.number().int().positive(),
  /** For unknown runs: the reason, the checker that gave it, the first such run, and the runs that have folders. */
  reason: unknownReasonSchema.shape.reason.optional(),
  checker: z.string().optional(),
  isSafety: unknownReasonSchema.shape.isSafety,
  first: z.object({ title: z.string(), summary: z.string(), replay: z.string().optional() }).optional(),
  runIds: z.array(z.string()).optional(),
});

/** A failure that a hunt or an exploration found. */
export const foundFailureSchema = failureSchema.extend({
  /** What happened, in one or two sentences. */
  headline: z.string(),
  /** The name of a known or found failure that preceded this one in each of its runs, if any. */
  after: z.string().optional(),
  /** The failures that followed it in its first run. They do not count for that run, because they may be its effects. */
  alsoFound: z.array(failureSchema).optional(),
  /** In an exploration, which counts a rule once for all places: the places at which it was broken. */
  places: z.array(z.string()).optional(),
  /** In a hunt with episodes: the fault or the place that came closest before it in its stored run. */
  closest: z.string().optional(),
  /** Stored runs in which another one came closest. Two bugs often break the same rule. */
  variants: z.array(z.object({ closest: z.string(), runId: z.string() })).optional(),
  /** Number of runs that ended with it. */
  runs: z.number().int().positive(),
  /** The number of the first such run, and the time that the search had taken by then. */
  firstRun: z.number().int().nonnegative(),
  afterMs: z.number(),
  /** Whether the failure recurred when the first run was repeated with the same seed. Absent if that was not tried. */
  reproduced: z.boolean().optional(),
  /** For a non-deterministic guest: says how two runs with the same seed differ, and that nothing was shrunk. */
  divergence: z.string().optional(),
  /**
   * For a run that cannot be replayed: how often it was retried before shrinking, and how often the failure recurred.
   */
  cameBack: z.object({ failed: z.number().int(), runs: z.number().int() }).optional(),
  /** Says why shrinking has left a long run. */
  gaveUp: z.string().optional(),
  /** The command that repeats the smallest run or schedule, if it was not stored, as for lack of time. */
  unstored: z.string().optional(),
  /** Present if no time has been found yet to shrink it. `--resume` then does that. */
  awaitsShrinking: z.boolean().optional(),
  /** The triggers that it still had in its smallest run. It needs no others. */
  keptTriggers: z.array(z.string()).readonly().optional(),
  /** The system's options that shrinking has tried in vain to reset. */
  keptOptions: z.array(z.string()).optional(),
  /** What sets the run of `story`, or else `smallest`, apart from the valid runs. Added when the campaign ends. */
  unusual: unusualSchema.optional(),
  /** The smallest run with this failure that was found. */
  smallest: z
    .object({
      options: runOptionsSchema,
      runId: z.string().optional(),
      replay: z.string(),
      /** Present if another failure comes first in that run. */
      isLater: z.boolean().optional(),
    })
    .optional(),
  /**
   * The smallest run, converted to a schedule and shrunk further, with its story. If no schedule reproduces the
   * failure, this is the smallest run itself.
   */
  story: z
    .object({
      runId: z.string(),
      replay: z.string(),
      events: z.array(z.string()),
      /** Present if `assay shrink` may find a smaller run. */
      isUnfinished: z.boolean().optional(),
      /** Present if the schedule has all that the smallest run had before its violation. */
      isWhole: z.boolean().optional(),
    })
    .optional(),
});

/** What a campaign records of each run. The run's own folder has the rest. */
export const campaignRunSchema = z.object({
  /** Name of the run's folder, which lies next to the campaign's. */
  runId: z.string(),
  /** "register × partition (sim)": the cell of the matrix. */
  title: z.string(),
  workload: z.string(),
  /** The names in `workload`, if it has several. */
  workloads: z.array(z.string()).optional(),
  /** The workloads whose checkers found a violation. Crashes, logs, liveness and traces belong to none. */
  failedWorkloads: z.array(z.string()).optional(),
  nemesis: z.string(),
  backend: z.string(),
  seed: z.number().int().nonnegative(),
  verdict: verdictSchema,
  /** The reason for the verdict, in one or two sentences. */
  headline: z.string(),
  /** The broken rule or other kind of anomaly that came first; for an unknown verdict, what left it open. */
  cause: z.string().optional(),
  /** `failure` says why an invalid run failed, and `doubt` below why a run is unknown. */
  failure: failureSchema.optional(),
  /**
   * For an invalid run: `isKnown` is true if it had only known failures. Otherwise, `after` names a known failure that
   * preceded `failure`, if one did.
   */
  isKnown: z.boolean().optional(),
  after: z.string().optional(),
  /** The run's other failures, in the order of time. Each may be a consequence of the one that `after` names. */
  later: z.array(z.object({ failure: failureSchema, headline: z.string(), after: z.string().optional() })).optional(),
  /** Only for the simplest run with its failure. */
  unusual: unusualSchema.optional(),
  doubt: unknownReasonSchema.optional(),
  reproduced: runRecordSchema.shape.reproduced,
  checks: z.array(
    z.object({
      checker: z.string(),
      workload: checkResultSchema.shape.workload,
      verdict: verdictSchema,
      caveat: checkResultSchema.shape.caveat,
      /** Only with the caveat `warning`: whether the check also had nothing to judge. */
      judgedNothing: z.boolean().optional(),
      summary: z.string(),
      /** The story of the worst anomaly. Absent without anomalies. */
      story: z.array(z.string()).optional(),
    }),
  ),
  replay: z.string(),
  durationUs: z.number(),
  wallMs: z.number(),
  counts: runRecordSchema.shape.counts,
  /** The number of the nodes' steps that a specification judged. Absent if none did. */
  judgedSteps: z.number().optional(),
  /** Whether a node was not back in service after its fault was healed. */
  nodesNotBack: z.boolean().optional(),
  /** Whether a probe did not confirm that a fault took effect or was healed. */
  probeFailed: z.boolean().optional(),
  /** What ended the run early: the user, the budget, or a failure of the harness. `assay certify --resume` repeats such a run, unless it found a violation. */
  stoppedBy: z.enum(['user', 'budget', 'harness']).optional(),
  /** For a run that gathers evidence of a server in the simulator: the episodes that it played. */
  episodes: z.number().int().optional(),
  /** False for a varied run in which slow service does not count as a failure. */
  judgesService: z.boolean().optional(),
});

/** A varied run that found nothing. It has a folder only as an example: of a finding in `caveats`, or of its cases. */
export const variedRunSchema = z.object({
  /** Only for a run of conformance cases. */
  runId: z.string().optional(),
  title: z.string(),
  verdict: z.enum(['valid', 'unknown']),
  options: runOptionsSchema,
  judgesService: campaignRunSchema.shape.judgesService,
  counts: campaignRunSchema.shape.counts.optional(),
  judgedSteps: campaignRunSchema.shape.judgedSteps,
  doubt: unknownReasonSchema.extend({ replay: z.string().optional() }).optional(),
});

/** Options of the clients that varied runs draw, unless the user chose them. */
export const LOAD_OPTIONS = ['concurrency', 'rate', 'operationTimeoutMs', 'recoveryMs'] as const;

/** Options of `assay certify`. They and the installed plugins determine every run of a campaign. */
const certifyOptionsSchema = z.object({
  system: z.string(),
  systemOptions: z.record(z.string(), z.unknown()).readonly(),
  profile: z.enum(PROFILES),
  /** Backends to run on, in this order. Each must be usable on this machine. */
  backends: z.array(z.string()).readonly(),
  seed: z.number().int().nonnegative(),
  /** Nodes of each cluster; if undefined, the system's default. */
  nodes: z.number().int().optional(),
  /** The workload of all runs. Default: those of the profile that the system can run. */
  onlyWorkload: chosenWorkloadSchema.optional(),
  concurrency: z.number(),
  rate: z.number(),
  operationTimeoutMs: z.number(),
  recoveryMs: z.number(),
  checkBudgetMs: z.number(),
  /**
   * Names of the workloads and nemeses to use from the user's folder; `[]` for none. Default: all. Plugins created
   * programmatically are always used.
   */
  plugins: z.array(z.string()).readonly().optional(),
  /** Number of short runs with drawn options, clients and faults. Default: the profile's. */
  variedRuns: z.number().int().optional(),
  /**
   * The load options above that the user left at their defaults. Varied runs draw their own values for these, and runs
   * on servers derive them from the calibration. Default: none.
   */
  drawnLoad: z.array(z.enum(LOAD_OPTIONS)).readonly().optional(),
  /** Figures of a server that override the measured ones. */
  calibration: calibrationSchema.optional(),
  /** Default: the adapter's, or in Docker derived from the calibration. */
  startTimeoutMs: z.number().optional(),
  /** For runs on servers in real time. */
  nodeClients: z.number().int().optional(),
});

/** What a campaign set out to do. `--resume` and `assay merge` continue from it. */
export const campaignPlanSchema = z.object({
  options: certifyOptionsSchema,
  /** All runs of the campaign in their order, also those of other shards. */
  runs: z.array(
    campaignRunSchema
      .pick({ title: true, workload: true, nemesis: true, backend: true, seed: true })
      // `calibrated` marks a run whose times are set only after the server has been measured. Its `nemesis` is a
      // description of its faults. A `varied` run is drawn when its turn comes.
      .extend({ varied: z.boolean().optional(), calibrated: z.boolean().optional() }),
  ),
  /** Kinds of fault that the runs on each backend inject. */
  faults: z.array(z.object({ backend: z.string(), kinds: z.array(z.enum(FAULT_KINDS)) })),
  /**
   * For a server in the simulator: the evidence that is gathered in episodes, by runs that are not in `runs`. `nemeses`
   * are the user's own.
   */
  needs: z
    .object({
      backend: z.string(),
      episodes: z.number().int(),
      faultsOfEachKind: z.number().int(),
      episodesOfEachWorkload: z.number().int(),
      workloads: z.array(z.string()),
      nemeses: z.array(z.string()),
    })
    .optional(),
});

/** A part of a campaign: the third of eight is `{ index: 3, of: 8 }`. */
const shardSchema = z.object({ index: z.number().int().positive(), of: z.number().int().positive() });

/** The coverage of all runs together. */
const reachSchema = z.object({
  /** Number of runs that left a trace. Only these count here. */
  runs: z.number().int().positive(),
  /** Whether the points are the situations that the messages between servers showed. Absent: they are of traces. */
  ofMessages: z.literal(true).optional(),
  classes: z.array(
    coverageCountSchema.extend({
      /** Number of runs that reached the coverage point. */
      runs: z.number().int().nonnegative(),
      /** Folder of the first run that reached the coverage point. Absent if no run with a folder did. */
      example: z.string().optional(),
    }),
  ),
});

/** Whether the runs together are enough evidence for a verdict. */
const evidenceSchema = z.object({ verdict: verdictSchema, summary: z.string(), wayOut: z.string().optional() });

const limitsSchema = z.object({
  runs: z.number().int().optional(),
  budgetMs: z.number().optional(),
  /** The campaign's `wallMs` at which the budget is used up. */
  endMs: z.number().optional(),
  failFast: z.boolean().optional(),
  jobs: z.number().int().optional(),
});

export type CampaignLimits = z.infer<typeof limitsSchema>;

/**
 * `results/<id>/campaign.json`: a certification, a hunt, an exploration or the proof of a fix. It is rewritten
 * periodically, with `finished: false` until the last write, so that a stopped campaign is recognizable.
 */
export const campaignRecordSchema = z.object({
  format: z.literal(FORMATS.campaign),
  id: z.string(),
  system: z.string(),
  optionsAtDefault: runRecordSchema.shape.optionsAtDefault,
  words: nodeVocabularySchema.optional(),
  backends: z.array(z.string()),
  /** The profile of a certification, or `hunt`, `explore` or `prove-fix`. */
  profile: z.string(),
  seed: z.number().int().nonnegative(),
  /** ISO time of the start. */
  startedAt: z.string(),
  finished: z.boolean(),
  /** Number of completed runs, and of all runs. A run that was stopped halfway is in `runs`, but counts as done only if it found a violation. */
  progress: z.object({ done: z.number().int(), of: z.number().int() }).optional(),
  wallMs: z.number(),
  /** The worst verdict among the runs and the evidence. */
  verdict: verdictSchema,
  /** Every run that was made. */
  tally: z.array(countSchema),
  /** The runs with a folder. A hunt and an exploration make too many to list: they have `tally` and `failures` instead. */
  runs: z.array(campaignRunSchema),
  /** The failures that a search found, excluding known failures. */
  failures: z.array(foundFailureSchema).optional(),
  /** Only in a hunt: what came with each of these, and with the failures that no run counts for. */
  sightings: z.array(failureOccurrenceSchema).optional(),
  known: knownFailuresStateSchema.optional(),
  /** Only with `--bugs`. */
  bugs: bugsStateSchema.optional(),
  /** Of every run that was made. */
  caveats: caveatsSchema,
  /** What the checks of all runs said of each property. Absent until a run has ended. */
  properties: z.array(propertyCountSchema).optional(),
  /**
   * Runs that found nothing but tested too little or did not finish. Each was repeated, and the repetition is in
   * `runs`.
   */
  replaced: z.array(campaignRunSchema).optional(),
  /** The varied runs that found nothing. Those that failed are in `runs` instead. */
  varied: z.array(variedRunSchema).optional(),
  /** The coverage of all runs. Absent if no run left a trace. */
  reach: reachSchema.optional(),
  /** The actions of a user's specification that no trace took. Absent if no check knew them. */
  neverTaken: z.array(z.string()).optional(),
  /** The sum over its runs of guests. */
  fileOperations: fileOperationsSchema.optional(),
  /** Only for Linux programs in the simulator. */
  functions: functionCoverageSchema.optional(),
  /** The programs' own assertions. Absent if no run has reported any. */
  assertions: assertionTalliesSchema.optional(),
  /** Which lines, functions and options the runs had. */
  signs: signTalliesSchema.optional(),
  /** Absent until the campaign is finished. */
  evidence: evidenceSchema.optional(),
  /**
   * The comparison with the last campaign that had the same options: its id, and the kinds of violation that are new,
   * still there, or gone.
   */
  since: z
    .object({ id: z.string(), new: z.array(z.string()), still: z.array(z.string()), gone: z.array(z.string()) })
    .optional(),
  /** The state of the strategy, from which `--resume` and `assay merge` continue. */
  plan: campaignPlanSchema.optional(),
  /** Only in a certification. */
  build: testedBuildSchema.optional(),
  tested: testedOptionsSchema.optional(),
  /** For a plan with `needs`: the standard scenarios that no valid or invalid run has played. */
  classics: standardScenariosSchema.optional(),
  /** Only for a server in the simulator. */
  sources: sourcesSchema.optional(),
  /** Only in a hunt or a certification of a system that some backend can steer. */
  conformance: suiteSchema.optional(),
  search: searchSchema.optional(),
  hunt: huntStateSchema.optional(),
  exploration: explorationStateSchema.optional(),
  proof: proofStateSchema.optional(),
  /** The server's figures, from which the runs in Docker are derived. For merged shards, those of the first shard. */
  calibration: calibrationSchema.optional(),
  /** Only in the record of a shard. */
  shard: shardSchema.optional(),
  /** What the user gave to limit the campaign. `--resume` keeps it. */
  limits: limitsSchema.optional(),
  /** The limit of `--budget`, the titles of the runs for which there was no time, and whether episodes had none. */
  budget: z.object({ limitMs: z.number(), leftOut: z.array(z.string()), isUsedUp: z.boolean().optional() }).optional(),
  /** Absent if all plugins are Assay's own. */
  usersPlugins: usersPluginsSchema,
  /** The backends that a certification would have used by default, but that this machine lacks. */
  unavailable: z.array(z.object({ backend: z.string(), reason: z.string() })).optional(),
  /** Combinations that cannot be tested, each as a sentence with the reason. */
  leftOut: z.array(z.string()),
  /** The command that repeats the campaign. */
  command: z.string(),
});

export type CampaignRecord = z.infer<typeof campaignRecordSchema>;
export type CampaignCoverage = NonNullable<CampaignRecord['reach']>;
export type CampaignEvidence = NonNullable<CampaignRecord['evidence']>;
export type CampaignRun = CampaignRecord['runs'][number];
export type CampaignPlan = NonNullable<CampaignRecord['plan']>;
export type VariedRun = z.infer<typeof variedRunSchema>;
export type LoadOption = (typeof LOAD_OPTIONS)[number];
export type UnavailableBackend = NonNullable<CampaignRecord['unavailable']>[number];
export type Shard = NonNullable<CampaignRecord['shard']>;
export type UnknownReason = z.infer<typeof unknownReasonSchema>;
export type TallyRow = z.infer<typeof countSchema>;
export type FoundFailure = z.infer<typeof foundFailureSchema>;

/** The ids of all of a campaign's runs that have folders. */
export function storedRunsOf(campaign: CampaignRecord): string[] {
  const { runs, replaced = [], varied = [], failures = [], tally, caveats, bugs } = campaign;
  const listed = [
    ...runs,
    ...replaced,
    ...failures.flatMap(({ smallest, story, variants = [] }) => [smallest, story, ...variants]),
    ...(bugs ? [...bugs.replays, ...bugs.occurrences] : []),
    ...caveats.counts.map(({ example }) => example),
    ...varied,
  ];
  return [...new Set([...listed.flatMap((run) => run?.runId ?? []), ...tally.flatMap((row) => row.runIds ?? [])])];
}

/** The id to which the campaign's runs link. Those of a shard are copied to a campaign that has no name yet. */
export function linkedIdOf({ id, shard }: CampaignRecord): string | undefined {
  return shard ? undefined : id;
}
