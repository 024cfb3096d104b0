import { z } from 'zod';
import { DOUBT_REASONS } from '../../core/contracts/checker.js';
import { MARK_REASONS } from '../../core/contracts/marks.js';
import { QUORUM_PROTOCOLS } from '../../core/contracts/quorum-facts.js';
import { WAITS } from '../../core/contracts/waits.js';
import { PLACE_PATTERN, PLACE_SYNTAX_HELP } from '../../core/ports/places.js';
import { TREASONS } from '../../core/ports/traitors.js';
import { assertionTalliesSchema } from './assertion-tally.js';
import { caseResultSchema } from './cases.js';
import { fileOperationsSchema } from './file-operations.js';
import { FORMATS } from './formats.js';
import { judgedPropertySchema } from './properties.js';
import { scheduleSchema } from './schedule.js';
import { playedScriptSchema } from './scripts.js';
import { configurationSchema } from './setup.js';
import { usersPluginsSchema } from './users-plugins.js';

/** With more, programs only start more threads, which still run one at a time. */
export const MAX_PROCESSORS = 16;

/**
 * `results/<id>/run.json`: everything about a run except its events. It is written at the start, with the verdict
 * `unknown` and `finished: false`, and again at the end, so that a killed harness leaves a readable run.
 * `src/manual/24-formats.md` describes the folder's other files.
 */
const verdictSchema = z.enum(['valid', 'invalid', 'unknown']);

const objectStepSchema = z.object({ atUs: z.number(), process: z.number(), operation: z.string() });

const anomalySchema = z.object({
  kind: z.string(),
  formerKind: z.string().optional(),
  formerCheckers: z.array(z.string()).readonly().optional(),
  formerPlaces: z.array(z.string()).readonly().optional(),
  place: z.string().optional(),
  title: z.string(),
  story: z.array(z.string()).readonly(),
  brief: z.array(z.string()).readonly().optional(),
  operations: z.array(z.object({ process: z.number(), invokeUs: z.number() })).readonly(),
  violating: z.number().optional(),
  circumstances: z
    .object({
      answers: z.string().optional(),
      faults: z.string().optional(),
      losses: z.string().optional(),
      staleFiles: z.array(z.string()).readonly().optional(),
      places: z.array(z.string()).readonly().optional(),
      reports: z.string().optional(),
      logs: z.string().optional(),
      triggers: z.array(z.string()).readonly().optional(),
    })
    .optional(),
  messages: z.object({ protocol: z.enum(QUORUM_PROTOCOLS), ids: z.array(z.number()).readonly() }).optional(),
  nodes: z.array(z.string()).readonly().optional(),
  clients: z.array(z.string()).readonly().optional(),
  fromUs: z.number().optional(),
  toUs: z.number().optional(),
  late: z.object({ fromUs: z.number(), toUs: z.number(), byUs: z.number() }).optional(),
  waited: z.object({ fromUs: z.number(), toUs: z.number() }).optional(),
  isSafety: z.boolean().optional(),
  states: z
    .object({
      object: z.string(),
      before: z.string(),
      steps: z.array(objectStepSchema.extend({ state: z.string() })).readonly(),
      refused: objectStepSchema,
    })
    .optional(),
});

const markedFindingSchema = anomalySchema.extend({
  reason: z.enum(MARK_REASONS),
  message: z.string().optional(),
  hadSpoiltBytes: z.boolean().optional(),
  times: z.number().int().positive().optional(),
});

const coverageClassSchema = z.object({
  kind: z.enum(['action', 'outcome', 'state']),
  name: z.string(),
  statement: z.string(),
  source: z.string(),
  rarity: z.enum(['common', 'uncommon', 'rare']).optional(),
  by: z.string().optional(),
  guard: z.boolean().optional(),
});

/** A coverage point (a kind of step, outcome or state), and how often the run reached it. */
export const coverageCountSchema = coverageClassSchema.extend({ times: z.number().int().nonnegative() });

export const checkResultSchema = z.object({
  checker: z.string(),
  /** The workload whose checker this is, if the run has several or the verdict is `invalid`. */
  workload: z.string().optional(),
  verdict: verdictSchema,
  /** Why a valid check gets no check mark: it had nothing to judge, or saw something suspicious. */
  caveat: z.enum(['not-judged', 'warning']).optional(),
  /** The first step that the check warns about. */
  suspect: z
    .object({ timeUs: z.number(), node: z.string().optional(), lacksEntries: z.boolean().optional() })
    .optional(),
  /** Why the verdict is unknown. Absent: the checker could not decide. */
  reason: z.enum(DOUBT_REASONS).optional(),
  isSafety: z.boolean().optional(),
  isPartial: z.boolean().optional(),
  /** Why the check is unknown, or has not judged everything. If absent, the summary gives the reason. */
  lacks: z.string().optional(),
  summary: z.string(),
  anomalies: z.array(anomalySchema).readonly(),
  /** Findings that do not count as violations. Absent if there is none. */
  marked: z.array(markedFindingSchema).readonly().optional(),
  facts: z.record(z.string(), z.union([z.number(), z.string()])),
  properties: z.array(judgedPropertySchema).readonly().optional(),
  coverage: z
    .array(coverageCountSchema.extend({ firstUs: z.number().optional() }))
    .readonly()
    .optional(),
});

const traitorPeriodSchema = z.object({
  node: z.string(),
  behaviour: z.enum(TREASONS),
  against: z.array(z.string()).readonly(),
  fromUs: z.number(),
  toUs: z.number().nullable(),
  confirmed: z.boolean(),
  misdeeds: z.number(),
  byCopies: z.literal(true).optional(),
  hits: z
    .array(z.object({ timeUs: z.number(), text: z.string(), node: z.string().optional() }))
    .readonly()
    .optional(),
  restartsTwin: z.literal(true).optional(),
  losesTwin: z.literal(true).optional(),
});

/** The system's words for its nodes' roles and terms. */
export const nodeVocabularySchema = z.object({
  leader: z.string(),
  candidate: z.string(),
  candidateMeans: z.string(),
  follower: z.string(),
  term: z.string(),
  change: z.string(),
  progress: z.string(),
  areGuesses: z.boolean().optional(),
});

export const HEAL_MODES = ['at-once', 'majority-first'] as const;

/** All options of a run, including defaults, so that it can be repeated. */
export const runOptionsSchema = z.object({
  system: z.string(),
  /** Options of the system by name: `{ reads: 'follower' }`. */
  systemOptions: z.record(z.string(), z.unknown()),
  backend: z.string(),
  nodes: z.number().int().min(1).max(99),
  /** Set by the run if its nodes are `n0`, `n1`, … If absent, they begin with `n1`. */
  firstNode: z.literal(0).optional(),
  workload: z.string(),
  workloadOptions: z.record(z.string(), z.unknown()),
  /** `[{ name: 'partition', options: { shape: 'bridge' } }]` */
  nemeses: z.array(
    z.object({
      name: z.string(),
      options: z.record(z.string(), z.unknown()),
      /** Whether the nemesis is a default: if it cannot inject any of its faults, the run continues without it. */
      ifPossible: z.boolean().optional(),
    }),
  ),
  /** Faults and operations at fixed times, instead of nemeses. */
  schedule: scheduleSchema.optional(),
  timeLimitMs: z.number().positive(),
  /** Time within which the cluster must serve again after all faults are healed. */
  recoveryMs: z.number().positive(),
  /**
   * After how long the run gives up each wait. It is then cut off, and is never valid. The record of a run that gave up
   * nothing lacks the option, and a schedule ignores it. Default: each wait lasts until its check has a verdict.
   */
  giveUpMs: z.partialRecord(z.enum(WAITS), z.number().positive()).optional(),
  /**
   * With `majority-first`, the last fault in force is healed for a majority first, and the cluster must converge after
   * each step. A schedule has these steps among its faults, and needs the option for their check. Default: `at-once`.
   */
  heal: z.enum(HEAL_MODES).optional(),
  /**
   * Whether a node that crashes under load is started again, so that the run can show more. A schedule has these
   * restarts among its faults, and ignores the option. Default: false.
   */
  restartsCrashed: z.boolean().optional(),
  /**
   * The most nodes that ever are traitors or crash in the run. Crashes do not count if the system promises to be `durable`.
   * Default: no limit, but with default nemeses the number of traitors that the system tolerates.
   */
  mostFaulty: z.number().int().min(0).max(99).optional(),
  /**
   * Whether each episode ends with an audit. A schedule lists its faults and reads, and keeps the option for what the nodes
   * are asked beside those. Default: only with a nemesis for one.
   */
  audits: z.boolean().optional(),
  concurrency: z.number().int().min(1),
  /** Number of extra clients per node that are pinned to that node. Absent: none. */
  nodeClients: z.number().int().min(0).max(100).optional(),
  /** Time in which the servers must start. Absent: the backend's limit. */
  startTimeoutMs: z.number().positive().optional(),
  /**
   * Whether a lean run of guests leaves out requests that tell little: operations early in an outage, new connections, and
   * polls of nodes whose role stays the same. Default: true, except with bare quorums.
   */
  sparesRequests: z.boolean().optional(),
  /**
   * Whether Linux programs see the same on every machine: the project's path, `PATH`, the order of a folder's entries, and
   * the inodes and owners of files. Default: true.
   */
  pinsHost: z.boolean().optional(),
  /**
   * Whether the recovery of a simulated cluster begins with reads alone. A run of guests sets it, and so does one in which a
   * nemesis has a `load`. Its schedules keep it.
   */
  readsFirst: z.boolean().optional(),
  /**
   * Whether the nodes are asked for their status no more often than clients invoke operations. A run with episodes sets
   * it, and its schedules keep it.
   */
  lean: z.boolean().optional(),
  /**
   * How many processors the Linux programs of simulated nodes see. Their threads still run one at a time. Default: 2 if a
   * nemesis holds threads at functions, and otherwise 1.
   */
  processors: z.int().min(1).max(MAX_PROCESSORS).optional(),
  /**
   * Whether threads may be held at functions. Without `processors`, a Go program then gets `GOMAXPROCS=2`. A run with
   * such holds sets it. Its schedules keep it, and so does its record if it left out the episodes with the holds.
   */
  holdsThreads: z.boolean().optional(),
  /** Places at which no fault is aimed unless it names them, and harm that files are spared (`core/ports/places.ts`). */
  avoids: z.array(z.string().regex(PLACE_PATTERN, `must be a place, such as ${PLACE_SYNTAX_HELP}`)).optional(),
  /** How often earlier runs have crashed a node at each file operation that they saw. `at=any-file` goes on from there. */
  triedFiles: z.record(z.string(), z.number().int().nonnegative()).optional(),
  /** Operations per second of all processes together, on an open-loop schedule. */
  rate: z.number().positive().max(1_000_000),
  operationTimeoutMs: z.number().positive(),
  checkBudgetMs: z.number().positive(),
  seed: z.number().int().nonnegative(),
  /** The user's plugins that the run used. The run fills this in. Absent if all plugins are Assay's own. */
  usersPlugins: usersPluginsSchema,
});

export type RunOptions = z.infer<typeof runOptionsSchema>;

/** The options that `assay run --turn-off` takes. */
export const SWITCHES = ['pinsHost', 'sparesRequests'] as const satisfies readonly (keyof RunOptions)[];

/**
 * Whether the run's nemeses play scripted scenarios or episodes. The load then lasts until they have ended, and the
 * time limit is only its minimum length.
 */
export function hasScriptedScenarios({ nemeses }: Pick<RunOptions, 'nemeses'>): boolean {
  return countScenarios({ nemeses }) > 0;
}

/** The number of the run's episodes, and of its scripted scenarios outside them. */
export function countScenarios({ nemeses }: Pick<RunOptions, 'nemeses'>): number {
  const scenarios = nemeses.filter((spec) => spec.options.after === 'calm' && episodeOf(spec) === 0);
  return countEpisodes({ nemeses }) + scenarios.length;
}

export function countEpisodes(run: Pick<RunOptions, 'nemeses'>): number {
  return episodeNumbers(run).length;
}

export function episodeNumbers({ nemeses }: Pick<RunOptions, 'nemeses'>): number[] {
  return [...new Set(nemeses.map(episodeOf))].filter((episode) => episode > 0);
}

/** 0 for a nemesis that plays outside episodes. */
export function episodeOf({ options }: RunOptions['nemeses'][number]): number {
  return Number(options.episode ?? 0);
}

/** Total number of concurrent client processes. */
export function countClientProcesses({ concurrency, nodes, nodeClients = 0 }: RunOptions): number {
  return concurrency + nodes * nodeClients;
}

/** By `TEMPLATE/FILE`: how often a test command started and exited with 0, the faults that it met, and its longest time. */
export const commandCountsSchema = z.record(
  z.string(),
  z.object({ started: z.number(), succeeded: z.number(), faults: z.array(z.string()), longestMs: z.number() }),
);

/** Why a run was cut off, after how many events of history and trace, and the time of the last event. */
const cutSchema = z.object({
  reason: z.enum(['violation', 'standstill', 'events', 'time', 'gave-up']),
  /** Only with `gave-up`. */
  wait: z.enum(WAITS).optional(),
  events: z.number().int().nonnegative(),
  atUs: z.number(),
});

export type EarlyEnd = z.infer<typeof cutSchema>;

export const runRecordSchema = z.object({
  format: z.literal(FORMATS.run),
  /** The format of the file, if the record was upgraded from it. The run's other files are as old. */
  upgradedFrom: z.number().int().optional(),
  id: z.string(),
  /** The id of the campaign that made the run. Absent in a shard. */
  campaign: z.string().optional(),
  /** Present if a campaign made the run while it shrank another. */
  isShrunk: z.boolean().optional(),
  /** Present if it counts as too little evidence that all faults missed the leader, as in a certification. */
  mustStrikeLeader: z.boolean().optional(),
  options: runOptionsSchema,
  /** The names of those `systemOptions` that have their default values. Titles omit them. */
  optionsAtDefault: z.array(z.string()).optional(),
  /** The system's words for roles and terms. Absent for the defaults (`LEADER_WORDS`). */
  words: nodeVocabularySchema.optional(),
  /**
   * Name of the user's specification to which the trace's steps belong. If set, no step belongs to a built-in protocol.
   */
  ownSpecification: z.string().optional(),
  /** The known bug with which the nodes started (`--mutant`), if it is a patch. */
  mutant: z.object({ name: z.string(), summary: z.string(), origin: z.string(), patch: z.string() }).optional(),
  /** What Assay may have done to the members. Absent if it changed nothing. */
  memberChanges: z
    .object({
      firstUs: z.number(),
      fewestVoters: z.number(),
      wipes: z.array(z.object({ node: z.string(), timeUs: z.number() })).readonly(),
    })
    .optional(),
  /** True if the trace checkers could assume that the nodes' clocks show the run's time. */
  steadyClocks: z.boolean().optional(),
  /** Whether the trace checkers could judge timers. */
  virtualTime: z.boolean().optional(),
  /** The base folder for relative paths in the options. Present only if the nodes are programs. */
  workingFolder: z.string().optional(),
  /** The file of the archive whose programs the run has played. */
  archive: z.string().optional(),
  archiveDigest: z.string().optional(),
  /** ISO time of the start. */
  startedAt: z.string(),
  finished: z.boolean(),
  /** Duration of the run in its own time, which is virtual in the simulator. `wallMs` is the real time that it took. */
  durationUs: z.number(),
  wallMs: z.number(),
  /** When each episode began. Absent in a run without episodes. */
  episodeStartsUs: z.array(z.number()).optional(),
  /** The scripts in Raft's words that it has played to their end, or up to its first violation. */
  cases: z.array(caseResultSchema).optional(),
  /** The scripts that have begun, if the run has a violation. */
  playedScripts: z.array(playedScriptSchema).optional(),
  verdict: verdictSchema,
  /** The reasons for the verdict, one sentence per item. */
  narrative: z.array(z.string()),
  /** What led to the violation, one event per item. Only for a run whose schedule is meant to show a violation. */
  story: z.array(z.string()).optional(),
  /** Whether the violation occurred again with the same seed. Only for a run that a campaign tried twice. */
  reproduced: z.boolean().optional(),
  checks: z.array(checkResultSchema),
  /** The programs' own assertions. Absent if they have reported none. */
  assertions: assertionTalliesSchema.optional(),
  /** Only for guests. */
  fileOperations: fileOperationsSchema.optional(),
  /** `shed`: operations that were due while every process was busy, and so were dropped. */
  counts: z.object({
    ok: z.number(),
    fail: z.number(),
    info: z.number(),
    shed: z.number(),
    okDuringFaults: z.number(),
    leaderChanges: z.number(),
    /** By kind of fault. `ok`: operations acknowledged while a confirmed fault of that kind was in force; `okAfter`: after one that left too few nodes to serve. */
    faults: z.record(
      z.string(),
      z.object({
        injected: z.number(),
        confirmed: z.number(),
        ok: z.number().optional(),
        okAfter: z.number().optional(),
      }),
    ),
    traceEvents: z.number(),
    /** How often `mostFaulty` has spared a node a fault. */
    spared: z.number().optional(),
    /** Only in a run of test commands. */
    commands: commandCountsSchema.optional(),
    /** How often a known bug (`--mutant`) took effect at each node, as far as the nodes reported it. */
    bugEffects: z.record(z.string(), z.number()).optional(),
    /** Nodes that were made to lie, in the order in which they became traitors; see `core/history/traitors.ts`. */
    treasons: z.array(traitorPeriodSchema).readonly().optional(),
  }),
  /** Versions, kernel, image: what a reader needs in order to trust or to repeat the run. */
  facts: z.record(z.string(), z.string()),
  /** The command that repeats the run. */
  replay: z.string(),
  /** SHA-256 of the structured fields of all events. Only in the simulator, where equal seeds and revisions give equal hashes. */
  streamHash: z.string().optional(),
  /** Only in the simulator: the simulator's `REVISION`. Absent in records of the first revision. */
  revision: z.number().int().optional(),
  /** Absent if Assay's own host runs the nodes. */
  configuration: configurationSchema.optional(),
  /** Absent if the run was not cut off. */
  cutOff: cutSchema.optional(),
  /** Failure of the harness. A run with an error is never valid. */
  error: z.object({ code: z.string(), message: z.string(), wayOut: z.string().optional() }).optional(),
});

export type RunRecord = z.infer<typeof runRecordSchema>;

/** Whether a second execution has had the same events and the same failure. */
export function isRepeatIdentical({ reproduced, streamHash }: RunRecord): boolean {
  return reproduced === true && streamHash !== undefined;
}
