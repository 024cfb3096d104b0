import { z } from 'zod';
import { FAULT_KINDS } from '../ports/faults.js';
import { checkResultSchema, nodeWordsSchema, reachedSchema, runOptionsSchema, runRecordSchema } from './run-record.js';
import { usersPluginsSchema } from './users-plugins.js';

/** The files of a campaign's folder. */
export const CAMPAIGN_FILES = { json: 'campaign.json', html: 'campaign.html', junit: 'junit.xml' } as const;

/** How thorough a campaign is. */
export const PROFILES = ['quick', 'standard', 'thorough'] as const;

const verdictSchema = z.enum(['valid', 'invalid', 'unknown']);

/** What a campaign records of each run. The run's own folder has the rest. */
const campaignRunSchema = z.object({
  /** Name of the run's folder, which lies next to the campaign's. */
  runId: z.string(),
  /** "register × partition (sim)": the cell of the matrix. */
  title: z.string(),
  workload: z.string(),
  nemesis: z.string(),
  backend: z.string(),
  seed: z.number().int().nonnegative(),
  verdict: verdictSchema,
  /** The reason for the verdict, in one or two sentences. */
  headline: z.string(),
  /** The broken rule or other kind of anomaly that came first; for an unknown verdict, what left it open. */
  cause: z.string().optional(),
  checks: z.array(
    z.object({
      checker: z.string(),
      verdict: verdictSchema,
      caveat: checkResultSchema.shape.caveat,
      summary: z.string(),
      /** The story of the worst anomaly. Absent without anomalies. */
      story: z.array(z.string()).optional(),
    }),
  ),
  replay: z.string(),
  durationUs: z.number(),
  wallMs: z.number(),
  counts: runRecordSchema.shape.counts,
  /** Whether a node was not back in service after its fault was healed. */
  nodesNotBack: z.boolean().optional(),
  /** Whether a probe did not confirm that a fault took effect or was healed. */
  probeFailed: z.boolean().optional(),
  /** What ended the run early: the user, or a failure of the harness. `assay certify --resume` repeats such a run, unless it found a violation. */
  stoppedBy: z.enum(['user', 'harness']).optional(),
  /** False for a varied run in which slow service is no failure. */
  judgesService: z.boolean().optional(),
});

/** A varied run that found nothing. It has no folder, and its verdict is not part of the campaign's. */
const variedRunSchema = z.object({
  title: z.string(),
  verdict: z.enum(['valid', 'unknown']),
  options: runOptionsSchema,
  judgesService: campaignRunSchema.shape.judgesService,
  /** Set if the run is inconclusive for another reason than too little evidence. */
  doubt: z.object({ checker: z.string(), summary: z.string(), replay: z.string() }).optional(),
});

/** Options of the clients that varied runs draw, unless the user chose them. */
export const LOAD_OPTIONS = ['concurrency', 'rate', 'operationTimeoutMs', 'recoveryMs'] as const;

/** Options of `assay certify`. They and the installed plugins determine every run of a campaign. */
const certifyOptionsSchema = z.object({
  system: z.string(),
  systemOptions: z.record(z.string(), z.unknown()),
  profile: z.enum(PROFILES),
  backends: z.array(z.string()),
  seed: z.number().int().nonnegative(),
  nodes: z.number().int().optional(),
  concurrency: z.number(),
  rate: z.number(),
  operationTimeoutMs: z.number(),
  recoveryMs: z.number(),
  checkBudgetMs: z.number(),
  /** Absent in records of older versions, in which all plugins joined and no run was varied. */
  plugins: z.array(z.string()).optional(),
  variedRuns: z.number().int().optional(),
  drawnLoad: z.array(z.enum(LOAD_OPTIONS)).optional(),
});

/** What a campaign set out to do. `--resume` and `assay merge` continue from it. */
export const campaignPlanSchema = z.object({
  options: certifyOptionsSchema,
  /** All runs of the campaign in their order, also those of other shards. */
  runs: z.array(
    campaignRunSchema
      .pick({ title: true, workload: true, nemesis: true, backend: true, seed: true })
      .extend({ varied: z.boolean().optional() }),
  ),
  /** Kinds of fault that the runs on each backend inject. */
  faults: z.array(z.object({ backend: z.string(), kinds: z.array(z.enum(FAULT_KINDS)) })),
});

/** A part of a campaign: the third of eight is `{ index: 3, of: 8 }`. */
const shardSchema = z.object({ index: z.number().int().positive(), of: z.number().int().positive() });

/** What all runs together reached. */
const reachSchema = z.object({
  /** Number of runs that left a trace. Only these count here. */
  runs: z.number().int().positive(),
  classes: z.array(
    reachedSchema.extend({
      /** Number of runs that reached the class. */
      runs: z.number().int().nonnegative(),
      /** Folder of the first run that reached the class. Absent if none with a folder did. */
      example: z.string().optional(),
    }),
  ),
});

/** Whether the runs together are enough evidence for a verdict. */
const evidenceSchema = z.object({ verdict: verdictSchema, summary: z.string(), wayOut: z.string().optional() });

/**
 * `results/<id>/campaign.json`: a certification, or another set of runs with a common verdict. It is written after
 * every run, with `finished: false` until the last, so that a stopped campaign is recognizable.
 */
export const campaignRecordSchema = z.object({
  format: z.literal(1),
  id: z.string(),
  system: z.string(),
  words: nodeWordsSchema.optional(),
  backends: z.array(z.string()),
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
  runs: z.array(campaignRunSchema),
  /** Runs in real time that found nothing and tested too little. A repetition has taken the place of each in `runs`. */
  replaced: z.array(campaignRunSchema).optional(),
  /** Varied runs that failed are in `runs` instead. */
  varied: z.array(variedRunSchema).optional(),
  /** Absent if no run left a trace, and in records of older versions. */
  reach: reachSchema.optional(),
  /** Absent until the campaign is finished. */
  evidence: evidenceSchema.optional(),
  /** What changed since the last campaign with the same options: its id, and kinds of violations. */
  since: z
    .object({ id: z.string(), new: z.array(z.string()), still: z.array(z.string()), gone: z.array(z.string()) })
    .optional(),
  /** Absent in records of older versions. */
  plan: campaignPlanSchema.optional(),
  /** Only in the record of a shard. */
  shard: shardSchema.optional(),
  /** The limit of `--budget`, and the titles of the runs for which there was no time. */
  budget: z.object({ limitMs: z.number(), leftOut: z.array(z.string()) }).optional(),
  /** Absent if all plugins are Assay's own, and in records of older versions. */
  usersPlugins: usersPluginsSchema,
  /** Combinations that cannot be tested, each as a sentence with the reason. */
  leftOut: z.array(z.string()),
  /** The command that repeats the campaign. */
  command: z.string(),
});

export type CampaignRecord = z.infer<typeof campaignRecordSchema>;
export type CampaignReach = NonNullable<CampaignRecord['reach']>;
export type CampaignEvidence = NonNullable<CampaignRecord['evidence']>;
export type CampaignRun = CampaignRecord['runs'][number];
export type CampaignPlan = NonNullable<CampaignRecord['plan']>;
export type VariedRun = z.infer<typeof variedRunSchema>;
export type LoadOption = (typeof LOAD_OPTIONS)[number];
export type Shard = NonNullable<CampaignRecord['shard']>;
