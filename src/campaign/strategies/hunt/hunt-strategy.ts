import { hash32 } from '../../../core/kernel/hash.js';
import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import { withChosenOnly } from '../../drawing/chosen-nemeses.js';
import type { PreviewRun, Strategy, WorkUnit } from '../../loop/strategy.js';
import type { HuntContext, HuntedCluster, NextRunChooser } from '../../planner/clusters/hunted-cluster.js';
import { nextContinuation } from '../../planner/follow-ups/continuations.js';
import { PlainRunChooser } from '../../planner/plain-run-chooser.js';
import { PlayedScenarios } from '../../planner/played-scenarios.js';
import type { RunRequest } from '../../runs/run-request.js';
import type { RunSummary } from '../../runs/run-summary.js';
import { HuntForecast } from './hunt-forecast.js';
import { HUNT_RULES } from './hunt-rules.js';

/**
 * The hunt gives up if the cluster fails to start in this many runs from the beginning, because later runs would fail
 * too.
 */
const MOST_FAILED_STARTS = 3;

const USUAL_REQUEST = { keeps: 'failed', observes: 'situations', endsEarly: true } as const;

/** Numbers the runs of a hunt. The search chooses what they do, and the cluster has the last word. */
export function huntStrategy(hunt: HuntContext, cluster: HuntedCluster, record: CampaignRecord): Strategy {
  const { state, drawer, options, environment } = hunt;
  const { ahead, shares, mostErrors = Infinity } = cluster.horizon;
  const scenarios = new PlayedScenarios(state.classics, drawer, state.lastRun > 0);
  const search: NextRunChooser =
    cluster.search?.(scenarios, record) ?? new PlainRunChooser(hunt, cluster, scenarios, record);
  const goalForecast = new HuntForecast(record, {
    hasEpisodes: drawer.target.givenOptions.episodes === true,
    traits: drawer.target.traits,
    jobs: environment.jobs ?? 1,
    measuredMs: cluster.strategy?.measuredMs,
  });
  const earlierMs = record.wallMs;
  let errorsInARow = 0;
  let hasComeUp = false;

  async function* turns(peek: PreviewRun): AsyncGenerator<WorkUnit | 'wait'> {
    const { ends = [0] } = state;
    const mayGoOn = () => errorsInARow < (hasComeUp ? mostErrors : MOST_FAILED_STARTS);
    for (let number = state.lastRun + 1; mayGoOn(); number++) {
      if (cluster.awaitsPace?.(number)) {
        yield 'wait';
        if (!environment.budget.hasTime() || !mayGoOn() || !(await cluster.measure?.(peek))) return;
      }
      const share = (number - 1) % shares;
      const isMade = number <= (ends[share % ends.length] ?? 0);
      yield {
        share,
        isReady: () => search.isReady?.(number) ?? true,
        propose: isMade ? () => undefined : runsOf(number),
        learn: (runs) => learn(number, runs),
      };
    }
  }

  /** Proposes the drawn run, and then those that go on from it. */
  function runsOf(number: number): WorkUnit['propose'] {
    let first: RunRequest;
    const made: RunSummary[] = [];
    return async (before) => {
      if (before === undefined) {
        first = await request(number);
        return first;
      }
      made.push(before);
      if (!environment.budget.hasTime()) return undefined;
      const [run = before, ...later] = made;
      const choose = search.warningChooser?.(number);
      const next = await (cluster.after ? cluster.after(run, later) : nextContinuation(hunt, number, made, choose));
      return (
        next && {
          ...first,
          ...next,
          options: withChosenOnly(next.options, options.nemeses),
          title: `${first.title}, ${next.title}`,
        }
      );
    };
  }

  async function request(number: number): Promise<RunRequest> {
    const seed = hash32(`run ${number}`, options.seed);
    const asked = await cluster.request({ number, seed, record, draw: () => search.choose(number, seed) });
    // Fitting a run to the budget may have changed times that the user gave.
    const run = withChosenOnly(asked.options, options.nemeses);
    return { ...USUAL_REQUEST, title: `run ${number}`, number, traces: state.traces, ...asked, options: run };
  }

  function learn(number: number, [run, ...later]: readonly RunSummary[]): void {
    state.lastRun = Math.max(state.lastRun, number);
    if (!run) return;
    errorsInARow = run.stoppedBy === 'harness' ? errorsInARow + 1 : 0;
    hasComeUp ||= run.stoppedBy !== 'harness' || run.counts.ok + run.counts.fail + run.counts.info > 0;
    const { ownNemeses = {}, ownWorkloads = {} } = record.search ?? {};
    for (const { options: used } of [run, ...later]) {
      for (const name of new Set(used.nemeses.map((nemesis) => nemesis.name))) countUse(ownNemeses, name);
      countUse(ownWorkloads, used.workload);
    }
    cluster.learn?.(run, record, later);
    scenarios.learn(number, run, Math.round(earlierMs + environment.budget.spentMs()));
    search.learn(number, run, later);
    goalForecast.store(environment.budget.spentMs());
  }

  return { rules: HUNT_RULES, turns, goalForecast, ahead, isUnordered: ahead === Infinity, ...cluster.strategy };
}

function countUse(runsByPlugin: Record<string, number>, name: string): void {
  if (Object.hasOwn(runsByPlugin, name)) runsByPlugin[name] = (runsByPlugin[name] ?? 0) + 1;
}
