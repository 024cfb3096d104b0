import { LEFT_OUT_SCENARIO, type Scenario } from '../../../core/contracts/scenario.js';
import { count, grouped } from '../../../core/kernel/count.js';
import { hash32 } from '../../../core/kernel/hash.js';
import type { CampaignRecord, VariedRun } from '../../../results/store/campaign-record.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { type Catalogue, findSystem, originOf, withPlugins } from '../../../run/catalogue/catalogue.js';
import { workloadsFor } from '../../../run/plan/plan-run.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import { drawWhole, leftOutScenario, unplayableScenarios } from '../../drawing/one-scenario.js';
import { usersScenariosOf } from '../../drawing/users-plugins.js';
import { type PreviewRun, proposeOneRun, type WorkUnit } from '../../loop/strategy.js';
import { clusterOf } from '../../planner/clusters/index.js';
import { Planner } from '../../planner/planner.js';
import type { HuntContext } from '../../planner/source.js';
import { certifiedScenarios } from '../../planner/sources/certified-scenarios.js';
import type { RunRequest } from '../../runs/run-request.js';
import type { CampaignStep, Drawn } from './campaign-step.js';
import { asChosen, drawerFor, suitsDrawnRuns } from './drawn-runs.js';
import type { CertifyOptions } from './options.js';
import { backendForVariedRuns } from './profiles.js';

/** The short runs that a profile needs where runs have no episodes. */
export interface RandomizedPlan {
  readonly steps: readonly CampaignStep[];
  readonly leftOut: readonly string[];
  /** Only if there are steps. `ofUser` also has the user's plugins. */
  readonly drawers?: Readonly<Record<'builtIn' | 'ofUser', RunDrawer>>;
}

/**
 * Plans one run for each of the user's scenarios, and the turns that the planner will fill.
 *
 * @throws AssayError `plugin` if one of the user's scenarios is wrong
 */
export async function planRandomizedRuns(options: CertifyOptions, all: Catalogue): Promise<RandomizedPlan> {
  const { backends, onlyWorkload: workload, variedRuns = 0, seed } = options;
  const backend = backendForVariedRuns(backends);
  const ofUser = drawerFor(options, backend ?? (backends[0] as string), all);
  const leftOut = await unplayableScenarios(ofUser);
  // The planner gets only Assay's own plugins: for others, it is unknown which options a correct system survives.
  const catalogue = withPlugins(all, (plugin) => originOf(plugin) === 'assay');
  const hasWorkload = workload
    ? catalogue.workloads.get(workload.name) === all.workloads.get(workload.name)
    : workloadsFor(findSystem(options, all), catalogue).length > 0;
  const isWanted = backend !== undefined && variedRuns > 0;
  if (isWanted && !hasWorkload) leftOut.unshift("randomized runs (they need one of Assay's own workloads)");
  const isPossible = isWanted && hasWorkload;
  const steps: CampaignStep[] = [];
  const add = (title: string, drawn: CampaignStep['drawn']) => {
    const standIn = ofUser.target.plain(seedOf(title, seed));
    steps.push({ title, options: standIn, drawn, repetition: 1, keeps: 'failed', endsEarly: true });
  };
  for (const scenario of usersScenariosOf(ofUser)) {
    const title = `${LEFT_OUT_SCENARIO}${scenario.name}`;
    const run = isPossible && (await drawWhole(scenario, ofUser, seedOf(title, seed)));
    if (run) add(title, { scenario, unmeasured: run });
    else if (await ofUser.canPlay(scenario))
      leftOut.push(leftOutScenario(scenario, 'no randomized run of this certification can play it'));
  }
  if (!isPossible) return { steps, leftOut };
  for (let number = 1; number <= variedRuns; number++) add(`varied run ${number} (${backend})`, { number });
  if (!suitsDrawnRuns(ofUser.target)) {
    leftOut.unshift(
      `other options and cluster sizes of ${options.system} (if it supports all of them, add \`varies: true\` to its adapter)`,
    );
  }
  return { steps, leftOut, drawers: { builtIn: drawerFor(options, backend, catalogue), ofUser } };
}

function seedOf(title: string, campaignSeed: number): number {
  return hash32(title, campaignSeed % 0x1_0000_0000);
}

/** Takes the randomized runs from the planner. */
export class RandomizedRuns {
  private constructor(
    private readonly planner: Planner,
    private readonly drawer: RunDrawer,
    private readonly ofUser: RunDrawer,
  ) {}

  /** Measures the nodes first, if they are guests. */
  static async begin(hunt: HuntContext, ofUser: RunDrawer, record: CampaignRecord): Promise<RandomizedRuns> {
    const cluster = await clusterOf(hunt);
    // No run learns from another's result. So shards and resumed campaigns make the same runs, and store no search.
    const overlap = { ...cluster.overlap, ahead: Number.MAX_SAFE_INTEGER };
    // Each run must be whole and random. So none is shortened for the budget, none measures child processes in each shard,
    // and none avoids the faults of known failures.
    const pace = hunt.drawer.kind === 'processes' ? undefined : cluster.pace;
    const planner = new Planner(
      hunt,
      { ...cluster, overlap, pace, fitted: undefined },
      { ...record, known: undefined },
      [await certifiedScenarios(hunt)],
    );
    return new RandomizedRuns(planner, hunt.drawer, ofUser);
  }

  /** The turn for this step. Undefined if the planner has given up. */
  async *turnFor(step: CampaignStep, drawn: Drawn, peek: PreviewRun): AsyncGenerator<'wait', WorkUnit | undefined> {
    const { title, options } = step;
    if ('scenario' in drawn) return { propose: proposeOneRun(() => this.ofScenario(step, drawn)), learn() {} };
    const turn = yield* this.planner.turn({ number: drawn.number, seed: options.seed }, peek);
    if (!turn) return undefined;
    const request = async (): Promise<RunRequest> => {
      const { observes: _, ...run } = (await turn.propose()) as RunRequest;
      // A measuring run that has failed must be made as it was.
      const chosen = !run.measures && asChosen(run.options, this.drawer);
      // Without an observer, the summary has the record, and so the coverage.
      return { ...run, ...chosen, title };
    };
    return { propose: proposeOneRun(request), learn: turn.learn };
  }

  private async ofScenario(
    { title, options }: CampaignStep,
    drawn: Extract<Drawn, { scenario: Scenario }>,
  ): Promise<RunRequest> {
    const { ofUser } = this;
    const { timing } = this.drawer.target;
    if (timing) ofUser.target.adapt(timing);
    const run = (await drawWhole(drawn.scenario, ofUser, options.seed)) ?? drawn.unmeasured;
    return { title, keeps: 'failed', endsEarly: true, ...asChosen(run, ofUser) };
  }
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
