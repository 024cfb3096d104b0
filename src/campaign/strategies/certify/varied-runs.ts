import { areGuests } from '../../../core/contracts/node-traits.js';
import type { System } from '../../../core/contracts/system.js';
import { variesOptions } from '../../../core/contracts/system-groups.js';
import { isConcurrentRealTime } from '../../../core/contracts/traits.js';
import { count, grouped } from '../../../core/kernel/count.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { hash32 } from '../../../core/kernel/hash.js';
import { LOAD_OPTIONS, type VariedRun } from '../../../results/store/campaign-record.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { type Catalogue, originOf, traitsOf, withPlugins } from '../../../run/catalogue/catalogue.js';
import { RUN_DEFAULTS } from '../../../run/plan/defaults.js';
import { planRun, workloadsFor } from '../../../run/plan/plan-run.js';
import { RunDrawer } from '../../drawing/draw-run.js';
import { type MeasuringEnvironment, measureGuests } from '../../drawing/measure-guests.js';
import { drawWhole } from '../../drawing/one-scenario.js';
import { usersScenariosOf } from '../../drawing/users-plugins.js';
import type { CampaignStep } from './campaign-step.js';
import type { CertifyOptions } from './options.js';
import { scenarioRunTitle } from './users-scenarios.js';

/** The maximum number of draws for one run. A draw is discarded if it conflicts with the user's options. */
const MAX_DRAWINGS = 10;

/**
 * Every nth varied run takes the next of the rare schedules. Even a quick certification has enough runs for all of
 * them.
 */
const RARE_EVERY = 7;

/**
 * Plans short runs the way a hunt draws them: each has its own options, cluster, clients and fault times. Values that
 * the user chose are kept.
 *
 * System options are varied only if the adapter declares with `varies` that this is safe. Any other
 * adapter keeps its options and, in the simulator, its number of nodes.
 */
export async function planVariedRuns(
  options: CertifyOptions & { readonly variedRuns: number },
  backend: string,
  system: System,
  all: Catalogue,
  measuring?: MeasuringEnvironment,
): Promise<{ readonly steps: CampaignStep[]; readonly leftOut: string[] }> {
  if (options.variedRuns === 0) return { steps: [], leftOut: [] };
  // Use only Assay's own plugins: for others, it is unknown which options a correct system survives.
  const catalogue = withPlugins(all, (plugin) => originOf(plugin) === 'assay');
  const { onlyWorkload: workload } = options;
  const isUsers = workload && catalogue.workloads.get(workload.name) !== all.workloads.get(workload.name);
  if (isUsers || (!workload && workloadsFor(system, catalogue).length === 0)) {
    return { steps: [], leftOut: ["randomized runs (they need one of Assay's own workloads)"] };
  }
  const { systemOptions, startTimeoutMs } = options;
  const isVariable = variesOptions(system) === true;
  const traits = traitsOf(backend, all);
  // For child processes and guests, faults and load are scaled to the measured timing.
  const adapts = isConcurrentRealTime(traits) || areGuests(system, traits);
  const nodes = options.nodes ?? (isVariable || adapts ? undefined : system.defaultNodes);
  const drawer = new RunDrawer(
    { system: system.name, systemOptions, backend, nodes, workload, startTimeoutMs },
    catalogue,
  );
  const chosen = { ...(!isVariable && { systemOptions }), ...loadChosenIn(options) };

  const draw = async (
    title: string,
    drawing: (seed: number) => Promise<RunOptions | undefined>,
  ): Promise<CampaignStep | undefined> => {
    for (let attempt = 0; attempt < MAX_DRAWINGS; attempt++) {
      try {
        const seed = hash32(`${title} #${attempt}`, options.seed % 0x1_0000_0000);
        const drawn = await drawing(seed);
        if (!drawn) return undefined;
        const { options: run } = await planRun({ ...drawn, ...chosen }, all);
        const judgesService = (isVariable || adapts) && !asksForHarderLoad(run, drawn);
        return { title, options: run, repetition: 1, keeps: 'failed', judgesService, endsEarly: true };
      } catch (error) {
        if (!(error instanceof AssayError) || error.code === 'plugin') throw error;
      }
    }
    return undefined;
  };
  const steps: CampaignStep[] = [];
  const { failing } = areGuests(system, traits)
    ? await measureGuests(drawer, options.seed, { ...measuring, catalogue })
    : {};
  if (failing)
    steps.push({
      title: `varied run 1 (${backend})`,
      options: failing,
      repetition: 1,
      keeps: 'failed',
      endsEarly: true,
    });
  const rare = await drawer.certified(options.seed);
  for (let number = steps.length + 1; number <= options.variedRuns; number++) {
    const schedule = number % RARE_EVERY === 0 ? rare[number / RARE_EVERY - 1] : undefined;
    const step = await draw(`varied run ${number} (${backend})`, (seed) =>
      schedule ? drawer.drawWith(schedule, seed) : drawer.draw(seed),
    );
    if (step) steps.push(step);
  }
  const leftOut: string[] = [];
  const impossible = options.variedRuns - steps.length;
  if (impossible > 0)
    leftOut.push(
      `${count(impossible, 'randomized run')} (the random options conflicted with the options that you passed)`,
    );
  if (!isVariable && !adapts) {
    leftOut.push(
      `other options and cluster sizes of ${system.name} (if it supports all of them, add \`varies: true\` to its adapter)`,
    );
  }
  // A user's scenario says which options its nemeses get, so it may have the user's nemeses too.
  const ofUser = new RunDrawer(drawer.target.givenOptions, all);
  if (drawer.target.timing) ofUser.target.adapt(drawer.target.timing);
  const first: CampaignStep[] = [];
  for (const scenario of usersScenariosOf(ofUser)) {
    const step = await draw(scenarioRunTitle(scenario), (seed) => drawWhole(scenario, ofUser, seed));
    if (step) first.push(step);
  }
  return { steps: [...first, ...steps], leftOut };
}

/** The options of the clients and checks that the user chose, and that drawn runs keep. */
export function loadChosenIn(options: CertifyOptions): Partial<RunOptions> {
  const { checkBudgetMs, drawnLoad = [] } = options;
  const chosen: Partial<RunOptions> = {};
  // Pass on the check budget only if the user changed it. The default is meant for long runs: with it, one short
  // history that no checker can decide would cost a minute.
  if (checkBudgetMs !== RUN_DEFAULTS.checkBudgetMs) chosen.checkBudgetMs = checkBudgetMs;
  for (const name of LOAD_OPTIONS) if (!drawnLoad.includes(name)) chosen[name] = options[name];
  return chosen;
}

/** Whether the user asks for more load or shorter timeouts than the drawn options and faults were meant for. */
export function asksForHarderLoad(run: RunOptions, drawn: RunOptions): boolean {
  return (
    run.rate > drawn.rate ||
    run.concurrency > drawn.concurrency ||
    run.recoveryMs < drawn.recoveryMs ||
    run.operationTimeoutMs < drawn.operationTimeoutMs
  );
}

/** Describes what the varied runs without a violation covered. Only runs with enough evidence count toward that. */
export function describeVariedRuns(varied: readonly VariedRun[]): string {
  const valid = varied.filter(({ verdict }) => verdict === 'valid').map(({ options }) => options);
  const excused = varied.filter(({ doubt }) => doubt?.reason === 'excused').length;
  const slow = excused > 0 ? ` except slow service in ${count(excused, 'run')}, which heavy load may explain` : '';
  const all = `${count(varied.length, 'short randomized run')} found nothing${slow}`;
  if (valid.length === 0) return `${all}, but no run had enough evidence for a verdict.`;
  const distinct = (of: (run: RunOptions) => number) => [...new Set(valid.map(of))].sort((a, b) => a - b);
  const clients = distinct(({ concurrency }) => concurrency);
  const changed = [...new Set(valid.flatMap(({ systemOptions }) => Object.keys(systemOptions)))].filter(
    (name) => new Set(valid.map(({ systemOptions }) => JSON.stringify(systemOptions[name]))).size > 1,
  );
  const covered = [
    `nodes: ${distinct(({ nodes }) => nodes).join(', ')}`,
    `clients: ${[...new Set([clients[0], clients.at(-1)])].join(' to ')}`,
    ...(changed.length > 0 ? [`${count(changed.length, 'option')} varied`] : []),
  ];
  return `${all}; ${grouped(valid.length)} had enough evidence (${covered.join('; ')}).`;
}
