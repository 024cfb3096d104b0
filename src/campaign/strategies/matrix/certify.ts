import type { KeyObject } from 'node:crypto';
import { dirname, join } from 'node:path';
import type { Catalogue } from '../../../catalogue/catalogue.js';
import { catalogueFor } from '../../../catalogue/namesakes.js';
import { issueCertificate } from '../../../certificate/issue-certificate.js';
import { AssayError } from '../../../kernel/errors.js';
import { hash32 } from '../../../kernel/hash.js';
import { renderBriefHtml } from '../../../report/brief-html.js';
import { renderCampaignHtml } from '../../../report/campaign-html.js';
import { campaignJunit } from '../../../report/junit.js';
import type { Progress } from '../../../run/progress.js';
import {
  CAMPAIGN_FILES,
  type CampaignPlan,
  type CampaignRecord,
  type CampaignRun,
  campaignPlanSchema,
  type LoadOption,
  type Shard,
  type VariedRun,
} from '../../../store/campaign-record.js';
import { openCampaign } from '../../../store/open-campaign.js';
import { REPORT_FILE, ResultsStore, RunFolder, TRACE_FILE, timeStamp } from '../../../store/results.js';
import type { RunRecord } from '../../../store/run-record.js';
import { causesOf, changesSince } from '../../../verdict/causes.js';
import { earlierCampaign } from '../../earlier-campaign.js';
import { passedItsChecks } from '../../only-evidence.js';
import { RunQueue } from '../../run-queue.js';
import { cellOf, summaryOfRun } from '../../summary-of-run.js';
import { TimeBudget } from '../../time-budget.js';
import { doubtOf } from '../random/hunted-run.js';
import { CampaignCoverage } from './campaign-coverage.js';
import { usersPluginsIn } from './chosen-plugins.js';
import { type CampaignFrame, concludeCampaign, isRepeatedByResume, runsOfShard } from './conclude-campaign.js';
import { nextForEvidence } from './more-evidence.js';
import { type CampaignStep, type PlannedCampaign, planCampaign } from './plan-campaign.js';
import type { ProfileName } from './profiles.js';

export interface CertifyOptions {
  readonly system: string;
  readonly systemOptions: Readonly<Record<string, unknown>>;
  readonly profile: ProfileName;
  /** Backends to run on, in this order. Each must be usable on this machine. */
  readonly backends: readonly string[];
  readonly seed: number;
  /** Nodes of each cluster; if undefined, the system's default. */
  readonly nodes?: number | undefined;
  readonly concurrency: number;
  readonly rate: number;
  readonly operationTimeoutMs: number;
  readonly recoveryMs: number;
  readonly checkBudgetMs: number;
  /**
   * Names of the workloads and nemeses from the user's folder that join; `[]` for none. Default: all. Plugins that a program
   * made always join.
   */
  readonly plugins?: readonly string[] | undefined;
  /** Number of short simulated runs with drawn options, clients and faults. Default: the profile's. */
  readonly variedRuns?: number | undefined;
  /** Which of the values above are mere defaults, so that varied runs draw their own. Default: none. */
  readonly drawnLoad?: readonly LoadOption[] | undefined;
}

export interface CertifyEnvironment {
  readonly catalogue: Catalogue;
  readonly store: ResultsStore;
  readonly signal: AbortSignal;
  /** Performs only this part of the campaign. `mergeShards` joins the parts. */
  readonly shard?: Shard | undefined;
  /** Real time after which no further run begins. */
  readonly budgetMs?: number | undefined;
  /**
   * Number of simulated runs at a time. Default: 1, on the calling thread. Other threads load plugins from their files; a
   * run with a plugin that has no file stays on the calling thread.
   */
  readonly jobs?: number | undefined;
  /** Ed25519 private key that signs the certificate. */
  readonly signKey?: KeyObject | undefined;
  /** Default: the machine's clock. */
  readonly nowMs?: () => number;
  readonly onProgress: (
    progress: Progress,
    position: { readonly number: number; readonly of: number; readonly title: string },
  ) => void;
  /** Called for each run that has a folder. A varied run has one only if it failed. */
  readonly onRun: (record: RunRecord, title: string) => void;
}

export interface Campaign {
  readonly record: CampaignRecord;
  readonly folder: string;
}

/**
 * Runs the profile's matrix of workloads and nemeses on each backend and gives one verdict. Each run has a folder of its
 * own; the campaign's folder gets the record as JSON, HTML and JUnit, written again after every run.
 *
 * @throws AssayError for unknown names, bad options or an unusable backend, before the first run
 */
export async function certify(given: CertifyOptions, environment: CertifyEnvironment): Promise<Campaign> {
  const { catalogue, store, shard } = environment;
  requireJobs(environment);
  const startedAt = new Date();
  // Before the campaign's folder is created, so that a wrong option leaves no empty folder.
  const planned = await planCampaign(given, catalogue);
  const { options, steps } = planned;
  if (shard && shard.of > steps.length) {
    throw new AssayError(
      'bad-argument',
      `the campaign has ${steps.length} runs, too few for ${shard.of} shards`,
      `Use at most ${steps.length} shards.`,
    );
  }
  const part = shard ? `-shard-${shard.index}-of-${shard.of}` : '';
  const name = `${timeStamp(startedAt)}-certify-${options.system}-${options.profile}-${options.seed}${part}`;
  const folder = store.create(name);
  const frame = { ...frameOf(planned), id: folder.id, startedAt: startedAt.toISOString(), ...(shard && { shard }) };
  return folder.whileInUse(() =>
    perform({ folder, frame, steps, environment: { ...environment, catalogue: planned.catalogue } }),
  );
}

/**
 * Continues a campaign that was interrupted or that had too little time, with its own options. Runs that the harness did
 * not complete are repeated, unless they found a violation.
 *
 * @param name the campaign's id, the beginning of an id, its folder, or `latest`
 * @throws AssayError if there is no such campaign, if nothing is left to do, or if the plugins have changed since
 */
export async function resumeCampaign(name: string, environment: CertifyEnvironment): Promise<Campaign> {
  requireJobs(environment);
  const { folder, record } = await openCampaign(environment.store, name);
  return folder.whileInUse(() => resume(folder, record, environment));
}

async function resume(folder: RunFolder, record: CampaignRecord, environment: CertifyEnvironment): Promise<Campaign> {
  const { plan } = record;
  if (plan === undefined) {
    throw new AssayError(
      'unsupported',
      `${folder.id} does not say which runs it planned`,
      `Repeat it: ${record.command}`,
    );
  }
  const all = await catalogueFor(folder.id, record.usersPlugins, environment.catalogue);
  // Records of older versions have neither option.
  const { plugins = usersPluginsIn(plan, all), variedRuns = 0 } = plan.options;
  const planned = await planCampaign({ ...plan.options, plugins, variedRuns }, all, plan);
  const { catalogue } = planned;
  const now = frameOf(planned).plan;
  if (fixedPartOf(now) !== fixedPartOf(plan)) {
    throw new AssayError(
      'unsupported',
      `${folder.id} cannot continue: Assay or its plugins have changed, and would plan other runs`,
      `Begin again: ${record.command}`,
    );
  }
  const earlier = record.runs.filter((run) => !isRepeatedByResume(run));
  const own = runsOfShard(planned.steps, record.shard);
  const made = new Set([...earlier, ...(record.varied ?? [])].map(({ title }) => title));
  const more = nextForEvidence(
    own,
    record.shard ? [] : plan.faults,
    { runs: earlier, replaced: record.replaced ?? [] },
    catalogue,
  );
  if (more === undefined && earlier.length === record.runs.length && own.every(({ title }) => made.has(title))) {
    throw new AssayError('bad-argument', `${folder.id} is complete`, `Repeat it: ${record.command}`);
  }
  const { id, startedAt, shard } = record;
  const frame = { ...frameOf(planned), plan, id, startedAt, ...(shard && { shard }) };
  if (JSON.stringify(now.runs) !== JSON.stringify(plan.runs)) {
    frame.leftOut.push('some varied runs as they were first drawn (this version of Assay draws others in their place)');
  }
  return perform({
    folder,
    frame,
    steps: planned.steps,
    // The campaign may lie in another results folder than the given one. All its runs belong next to it.
    environment: { ...environment, catalogue, store: new ResultsStore(dirname(folder.path)) },
    before: { ...record, runs: earlier },
  });
}

/** What must stay the same for a campaign to continue. Its varied runs are a random sample, which each version draws its own way. */
function fixedPartOf({ runs, faults }: CampaignPlan): string {
  return JSON.stringify([runs.map((run) => (run.varied ? run.title : run)), faults]);
}

function requireJobs({ jobs = 1 }: CertifyEnvironment): void {
  if (Number.isInteger(jobs) && jobs >= 1) return;
  throw new AssayError('bad-argument', `jobs cannot be ${jobs}`, 'Give a whole number of at least 1.');
}

function frameOf({ options, command, words, usersPlugins, steps, faults, leftOut }: PlannedCampaign) {
  return {
    system: options.system,
    ...(words && { words }),
    // Parsed, so that a plan that is read from a file equals the same plan made anew.
    plan: campaignPlanSchema.parse({
      options,
      runs: steps.map((step) => ({ ...cellOf(step.options, step.title), ...(step.trial && { varied: true }) })),
      faults,
    }),
    ...(usersPlugins.length > 0 && { usersPlugins: [...usersPlugins] }),
    leftOut: [...leftOut],
    command,
  };
}

/** Writing the campaign's files takes longer than a varied run. */
const VARIED_PER_WRITE = 50;

interface Work {
  readonly folder: RunFolder;
  readonly frame: CampaignFrame;
  readonly steps: readonly CampaignStep[];
  readonly environment: CertifyEnvironment;
  /** The record of the same campaign before it was interrupted, with the runs that count. */
  readonly before?: CampaignRecord;
}

async function perform({ folder, frame, steps, environment, before }: Work): Promise<Campaign> {
  const { store, signal, budgetMs, nowMs = () => performance.now() } = environment;
  const startMs = nowMs();
  const own = runsOfShard(steps, frame.shard);
  const runs: CampaignRun[] = [...(before?.runs ?? [])];
  const replaced: CampaignRun[] = [...(before?.replaced ?? [])];
  const varied: VariedRun[] = [...(before?.varied ?? [])];
  const coverage = new CampaignCoverage();
  if (before?.reach) coverage.addAll(before.reach);
  const budget = budgetMs === undefined ? undefined : new TimeBudget(budgetMs, nowMs);
  const noTime: string[] = [];
  const write = (): CampaignRecord => {
    const wallMs = (before?.wallMs ?? 0) + nowMs() - startMs;
    const current = concludeCampaign(frame, {
      runs,
      replaced,
      varied,
      reach: coverage.summary(),
      wallMs: Math.round(wallMs),
      ...(budget && { budget: { limitMs: budget.limitMs, leftOut: noTime } }),
    });
    return writeCampaign(folder, current, store);
  };
  const keep = (run: RunRecord, { title, trial }: CampaignStep): void => {
    budget?.took(run.options.backend, run.wallMs);
    const summary = { ...summaryOfRun(run, title, signal.aborted), ...trial };
    // The first run with a violation keeps its trace. Later runs with the same violation add nothing that a replay
    // could not restore.
    const isKnown = runs.some(({ verdict, cause }) => verdict === summary.verdict && cause === summary.cause);
    if (isKnown && summary.backend === 'sim') new RunFolder(join(store.path, run.id)).remove(TRACE_FILE);
    const earlier = runs.findIndex((each) => each.title === title);
    if (earlier >= 0) replaced.push(...runs.splice(earlier, 1));
    runs.push(summary);
    // A common bug fails most varied runs. The page of the campaign links to the simplest, which keeps its full report.
    if (isKnown && trial && run.verdict === 'invalid' && !causesOf(runs).some(({ shortest }) => shortest === summary)) {
      new RunFolder(join(store.path, run.id)).write(REPORT_FILE, renderBriefHtml(run));
    }
    // A run that will be repeated must not count twice.
    if (!isRepeatedByResume(summary)) coverage.add(run, trial !== undefined);
    environment.onRun(run, title);
    write();
  };
  const note = (run: RunRecord, { title, trial }: CampaignStep): void => {
    const { error, verdict, options, checks } = run;
    // It was interrupted, so `--resume` repeats it.
    if (error) return;
    const doubt = doubtOf(run);
    varied.push({
      title,
      verdict: verdict === 'valid' ? 'valid' : 'unknown',
      options,
      ...trial,
      ...(doubt && { doubt: { ...doubt, replay: run.replay } }),
    });
    // What a run reached was tested only if all its checkers decided.
    if (passedItsChecks(checks)) coverage.add({ checks }, true);
    if (varied.length % VARIED_PER_WRITE === 0) write();
  };
  const made = new Set([...runs, ...varied].map(({ title }) => title));
  const queue = new RunQueue(environment);
  const makeUpForEvidence = async (faults: CampaignPlan['faults']): Promise<void> => {
    while (!signal.aborted) {
      const step = nextForEvidence(own, faults, { runs, replaced }, environment.catalogue);
      if (step === undefined || budget?.hasTimeFor(step.options) === false) return;
      const number = runs.length + varied.length + replaced.length + 1;
      const of = Math.max(number, own.length);
      await queue.add({
        options: step.options,
        mayBegin: () => true,
        onProgress: (progress) => environment.onProgress(progress, { number, of, title: step.title }),
        onEnd: ({ record: run }) => keep(run, step),
      });
      await queue.finish();
    }
  };
  for (const step of budget ? broadFirst(own, frame.plan.options.seed) : own) {
    const { title, options, trial } = step;
    if (made.has(title)) continue;
    await queue.add({
      options,
      trial,
      mayBegin: () => {
        const hasTime = budget?.hasTimeFor(options) ?? true;
        if (!hasTime) noTime.push(title);
        return hasTime;
      },
      onProgress: (progress) =>
        environment.onProgress(progress, { number: runs.length + varied.length + 1, of: own.length, title }),
      onEnd: ({ record: run, isStored }) => (isStored ? keep(run, step) : note(run, step)),
    });
    // Repeat an inconclusive run now: after the last planned run, the budget may be used up.
    if (budget) await makeUpForEvidence([]);
  }
  await queue.finish();
  await makeUpForEvidence(frame.shard || noTime.length > 0 ? [] : frame.plan.faults);
  const record = write();
  await issueCertificate(folder, record, store.path, environment.signKey);
  return { record, folder: folder.path };
}

/**
 * An order for a campaign that may run out of time: every combination once, mixed, and then further seeds. So even a
 * small budget tries many workloads, nemeses and backends.
 */
function broadFirst(steps: readonly CampaignStep[], seed: number): CampaignStep[] {
  const place = ({ title }: CampaignStep) => hash32(title, seed % 0x1_0000_0000);
  return steps.toSorted((left, right) => left.repetition - right.repetition || place(left) - place(right));
}

/** Writes the files of a campaign, compared with the campaign before it. */
export function writeCampaign(folder: RunFolder, campaign: CampaignRecord, store: ResultsStore): CampaignRecord {
  const comparable = campaign.finished && campaign.shard === undefined;
  const earlier = comparable ? earlierCampaign(store, campaign.id, campaign.command) : undefined;
  const record = { ...campaign, ...(earlier && { since: changesSince(earlier, campaign.runs) }) };
  folder.write(CAMPAIGN_FILES.json, `${JSON.stringify(record, null, 2)}\n`);
  folder.write(CAMPAIGN_FILES.html, renderCampaignHtml(record));
  folder.write(CAMPAIGN_FILES.junit, campaignJunit(record));
  return record;
}
