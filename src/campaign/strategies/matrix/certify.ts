import { dirname } from 'node:path';
import { catalogueFor } from '../../../catalogue/namesakes.js';
import { AssayError } from '../../../kernel/errors.js';
import type { Calibration } from '../../../store/calibration.js';
import { type CampaignPlan, campaignPlanSchema, type LoadOption } from '../../../store/campaign-record.js';
import { cannotResume, openCampaign } from '../../../store/open-campaign.js';
import { ResultsStore } from '../../../store/results.js';
import type { ChosenWorkload } from '../../../store/strategy-states.js';
import { withCalibration } from '../../calibration/calibrate.js';
import { type CampaignEnvironment, requireJobs, runCampaign } from '../../campaign.js';
import { type Campaign, createCampaign } from '../../campaign-files.js';
import { cellOf } from '../../run-summary.js';
import { usersPluginsIn } from './chosen-plugins.js';
import { MatrixStrategy } from './matrix-strategy.js';
import { isVaried, type PlannedCampaign, planCampaign } from './plan-campaign.js';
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
  /** The workload of all runs. Default: those of the profile that the system can run. */
  readonly onlyWorkload?: ChosenWorkload | undefined;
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
  /** Number of short runs with drawn options, clients and faults. Default: the profile's. */
  readonly variedRuns?: number | undefined;
  /** Which of the values above are mere defaults, so that varied runs draw their own, and runs on servers follow the calibration. Default: none. */
  readonly drawnLoad?: readonly LoadOption[] | undefined;
  /** Figures of a server that take the place of measured ones. */
  readonly calibration?: Calibration | undefined;
  /** Of runs on servers. Default: they follow from the calibration. */
  readonly startTimeoutMs?: number | undefined;
  readonly nodeClients?: number | undefined;
}

export type CertifyEnvironment = Omit<CampaignEnvironment, 'runs' | 'shrinks' | 'onFailure'>;

/**
 * Makes short varied runs, and then the profile's matrix of workloads and nemeses on each backend, and gives one verdict. Each run
 * of the matrix has a folder of its own; the campaign's folder gets the record as JSON, HTML and JUnit, and the certificate.
 *
 * @throws AssayError for unknown names, bad options or an unusable backend, before the first run
 */
export async function certify(given: CertifyOptions, environment: CertifyEnvironment): Promise<Campaign> {
  const { store, shard } = environment;
  requireJobs(environment);
  const planned = await planCampaign(given, environment.catalogue);
  const { options, steps, command, words, usersPlugins, catalogue } = planned;
  if (shard && shard.of > steps.length) {
    throw new AssayError(
      'bad-argument',
      `the campaign has ${steps.length} runs, too few for ${shard.of} shards`,
      `Use at most ${steps.length} shards.`,
    );
  }
  const { system, backends, profile, seed } = options;
  const { folder, record } = createCampaign(store, {
    ...{
      system,
      backends: [...backends],
      profile,
      seed,
      command,
      plan: planOf(planned),
      leftOut: [...planned.leftOut],
    },
    ...(words && { words }),
    ...(shard && { shard }),
    ...(usersPlugins.length > 0 && { usersPlugins: [...usersPlugins] }),
  });
  return runCampaign(folder, record, new MatrixStrategy(record, planned, environment), { ...environment, catalogue });
}

/**
 * Continues a campaign that was interrupted or that had too little time, with its own options. Runs that the harness did
 * not complete are repeated, unless they found a violation.
 *
 * @param name the campaign's id, the beginning of an id, its folder, or `latest`
 * @throws AssayError if there is no such campaign, if nothing is left to do, or if the plugins have changed since
 */
export async function resumeCampaign(name: string, given: CertifyEnvironment): Promise<Campaign> {
  requireJobs(given);
  const { folder, record } = await openCampaign(given.store, name, 'certify');
  const { plan, command } = record;
  if (plan === undefined) throw cannotResume(record, 'certify');
  return folder.whileInUse(async () => {
    const all = await catalogueFor(folder.id, record.usersPlugins, given.catalogue);
    // Records of older versions have neither option.
    const { plugins = usersPluginsIn(plan, all), variedRuns = 0 } = plan.options;
    const planned = await planCampaign({ ...plan.options, plugins, variedRuns }, all, plan);
    const now = planOf(planned);
    if (fixedPartOf(now) !== fixedPartOf(plan)) {
      throw new AssayError(
        'unsupported',
        `${folder.id} cannot continue: Assay or its plugins have changed, and would plan other runs`,
        `Begin again: ${command}`,
      );
    }
    const isRedrawn = JSON.stringify(now.runs) !== JSON.stringify(plan.runs);
    const leftOut = [...planned.leftOut, ...(isRedrawn ? [REDRAWN] : [])];
    const draft = { ...record, leftOut, command: withCalibration(planned.command, record, all) };
    // The campaign may lie in another results folder than the given one. All its runs belong next to it.
    const environment = { ...given, catalogue: planned.catalogue, store: new ResultsStore(dirname(folder.path)) };
    const strategy = new MatrixStrategy(draft, planned, environment);
    if (strategy.isComplete())
      throw new AssayError('bad-argument', `${folder.id} is complete`, `Repeat it: ${command}`);
    return runCampaign(folder, draft, strategy, environment);
  });
}

const REDRAWN = 'some varied runs as they were first drawn (this version of Assay draws others in their place)';

/** What must stay the same for a campaign to continue. Its varied runs are a random sample, which each version draws its own way. */
function fixedPartOf({ runs, faults }: CampaignPlan): string {
  return JSON.stringify([runs.map((run) => (run.varied ? run.title : run)), faults]);
}

/** Parsed, so that a plan that is read from a file equals the same plan made anew. */
function planOf({ options, steps, faults }: PlannedCampaign): CampaignPlan {
  const runs = steps.map((step) => ({
    ...cellOf(step.options, step.title),
    ...(isVaried(step) && { varied: true }),
    // Each shard measures by itself, and all must have the same plan.
    ...(step.paced && { nemesis: step.paced.label, calibrated: true }),
  }));
  return campaignPlanSchema.parse({ options, runs, faults });
}
