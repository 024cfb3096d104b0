import { dirname } from 'node:path';
import { AssayError } from '../../../core/kernel/errors.js';
import { type CampaignPlan, type CampaignRecord, campaignPlanSchema } from '../../../results/store/campaign-record.js';
import { cannotResume, openCampaign } from '../../../results/store/open-campaign.js';
import { ResultsStore } from '../../../results/store/results.js';
import { findSystem } from '../../../run/catalogue/catalogue.js';
import { catalogueFor } from '../../../run/catalogue/overridden-plugins.js';
import { optionsAtDefault, parseOptions } from '../../../run/catalogue/parse-options.js';
import { withCalibration } from '../../calibration/calibrate.js';
import { buildOfCampaign } from '../../certificate/current-build.js';
import { resumedBuild } from '../../certificate/one-build.js';
import { isOfShard, requireJobs, runCampaign } from '../../loop/campaign.js';
import { createCampaign } from '../../loop/campaign-files.js';
import { unfiredScenarioNote } from '../../planner/sources/missing-evidence.js';
import type { CampaignEnvironment, StoredCampaign } from '../../runs/environment.js';
import { isInterrupted, matrixCellOf } from '../../runs/run-summary.js';
import { withBudget } from '../../runs/time-budget.js';
import { CaseRuns } from './case-runs.js';
import { CertifyStrategy } from './certify-strategy.js';
import { usersPluginsIn } from './chosen-plugins.js';
import { unfiredScenarios } from './needs.js';
import type { CertifyOptions } from './options.js';
import { isVariedRun, type PlannedCampaign, planCampaign } from './plan-campaign.js';

export type CertifyEnvironment = Omit<CampaignEnvironment, 'runs' | 'shrinks' | 'onFailure'>;

/**
 * Makes short varied runs, and then the profile's matrix of workloads and nemeses on each backend, and gives one verdict. Each run
 * of the matrix has a folder of its own; the campaign's folder gets the record as JSON, HTML and JUnit, and the certificate.
 *
 * @throws AssayError for unknown names, bad options or an unusable backend, before the first run
 */
export async function certify(
  { unavailable, ...given }: CertifyOptions,
  unstarted: CertifyEnvironment,
): Promise<StoredCampaign> {
  const environment = withBudget(unstarted);
  const { store, shard } = environment;
  requireJobs(environment);
  const planned = await planCampaign(given, environment.catalogue);
  const { options, runs, command, words, usersPlugins, catalogue } = planned;
  if (shard && shard.of > runs.length && !planned.needs) {
    throw new AssayError(
      'bad-argument',
      `the campaign has ${runs.length} runs, too few for ${shard.of} shards`,
      `Use at most ${runs.length} shards.`,
    );
  }
  const { system, backends, profile, seed } = options;
  const schema = findSystem(options, catalogue).options;
  const parsed = parseOptions(`system ${system}`, schema, options.systemOptions);
  const atDefault = optionsAtDefault(schema, options.systemOptions, parsed);
  const { folder, record } = createCampaign(store, {
    system,
    ...(atDefault && { optionsAtDefault: atDefault }),
    backends: [...backends],
    profile,
    seed,
    command,
    plan: planOf(planned),
    build: { parts: await buildOfCampaign(options, catalogue) },
    leftOut: [...planned.leftOut],
    ...(unavailable && { unavailable: [...unavailable] }),
    ...(words && { words }),
    ...(shard && { shard }),
    ...(usersPlugins.length > 0 && { usersPlugins: [...usersPlugins] }),
  });
  const strategy = new CertifyStrategy(record, planned, environment, await CaseRuns.of(record, planned));
  return runCampaign(folder, record, strategy, { ...environment, catalogue });
}

/**
 * Continues a campaign that was interrupted or that had too little time, with its own options. Runs that the harness did
 * not complete are repeated, unless they found a violation. If this version of Assay cannot make one of its runs,
 * the campaign takes today's plan, and keeps the runs that it has made.
 *
 * @param name the campaign's id, the beginning of an id, its folder, or `latest`
 * @throws AssayError if there is no such campaign, if nothing is left to do, or if the program or the plugins have changed since
 */
export async function resumeCampaign(name: string, unstarted: CertifyEnvironment): Promise<StoredCampaign> {
  const given = withBudget(unstarted);
  requireJobs(given);
  const { folder, record } = await openCampaign(given.store, name, 'certify');
  const { plan, command } = record;
  if (plan === undefined) throw cannotResume(record, 'certify');
  return folder.whileInUse(async () => {
    const all = await catalogueFor(folder.id, record.usersPlugins, given.catalogue);
    // Plugins that the user has added since must not join the plan.
    const { plugins = usersPluginsIn(plan, all) } = plan.options;
    const planned = await planCampaign({ ...plan.options, plugins }, all);
    const parts = await buildOfCampaign(planned.options, planned.catalogue);
    const build = await resumedBuild(record, parts, dirname(folder.path), planned.catalogue);
    const now = planOf(planned);
    // Shards merge only if their plans are equal, so the stored one stays if it can.
    const isReplanned = !canComplete(record, plan, now);
    const variedIn = ({ runs }: CampaignPlan) => JSON.stringify(runs.filter(({ varied }) => varied));
    const isChanged = isReplanned || variedIn(now) !== variedIn(plan);
    const dropped = `some of the ${isReplanned ? '' : 'randomized '}runs that were first planned (this version of Assay chooses different ones)`;
    const leftOut = [
      ...planned.leftOut,
      ...unfiredScenarios(record).map(unfiredScenarioNote),
      ...(isChanged ? [dropped] : []),
    ];
    const replanned = isReplanned && withPlan(record, now);
    const draft = { ...record, ...replanned, build, leftOut, command: withCalibration(planned.command, record, all) };
    // The campaign may be in a results folder other than the given one. Its new runs must be stored next to it.
    const environment = { ...given, catalogue: planned.catalogue, store: new ResultsStore(dirname(folder.path)) };
    const strategy = new CertifyStrategy(draft, planned, environment, await CaseRuns.of(draft, planned));
    if (!isReplanned && strategy.stoppingRule.isMet())
      throw new AssayError('bad-argument', `${folder.id} is complete`, `Repeat it: ${command}`);
    return runCampaign(folder, draft, strategy, environment);
  });
}

/** An unknown run that today's plan lacks cannot be repeated, so it counts as one that was never made. */
function withPlan({ runs }: CampaignRecord, plan: CampaignPlan): Partial<CampaignRecord> {
  const titles = new Set(plan.runs.map(({ title }) => title));
  return {
    plan,
    runs: runs.filter((run) => !isInterrupted(run) && (run.verdict !== 'unknown' || titles.has(run.title))),
  };
}

/** Whether today's plan has each run that the campaign may still have to make for its stored plan. */
function canComplete({ runs, varied = [], shard }: CampaignRecord, stored: CampaignPlan, now: CampaignPlan): boolean {
  const settled = [...varied, ...runs.filter(({ verdict }) => verdict !== 'unknown')];
  const titles = new Set([...now.runs, ...settled].map(({ title }) => title));
  const own = stored.runs.filter((_, index) => isOfShard(index, shard));
  return stored.needs?.backend === now.needs?.backend && own.every(({ title }) => titles.has(title));
}

/** Builds the plan and passes it through the schema, so that it equals the same plan read from a file. */
function planOf({ options, runs: listed, faults, needs }: PlannedCampaign): CampaignPlan {
  const runs = listed.map((run) => {
    if (isVariedRun(run))
      return { title: run.title, ...run.options, workload: 'random', nemesis: 'random', varied: true };
    // Use the label, not the calibrated nemeses: each shard calibrates separately, but all must have the same plan.
    return {
      ...matrixCellOf(run.options, run.title),
      ...(run.paced && { nemesis: run.paced.label, calibrated: true }),
    };
  });
  return campaignPlanSchema.parse({ options, runs, faults, ...(needs && { needs }) });
}
