import { hash32 } from '../../core/kernel/hash.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import { sumOfChangeReach } from '../../results/store/change.js';
import { withChosenOnly } from '../drawing/chosen-nemeses.js';
import { type PreviewRun, proposeOneRun, type WorkUnit } from '../loop/strategy.js';
import type { RunRequest } from '../runs/run-request.js';
import type { RunSummary } from '../runs/run-summary.js';
import { FailureAvoidance } from './avoidance.js';
import type { HuntedCluster } from './clusters/cluster.js';
import { EpisodeMemory } from './episodes/memory.js';
import { Remembered } from './episodes/remembered.js';
import { continuations } from './follow-ups/follow-warnings.js';
import { repeatsAlone } from './follow-ups/repeats.js';
import { nightLogger } from './night-logger.js';
import { PlayedScenarios } from './played-scenarios.js';
import { possibleScenarios } from './possible-scenarios.js';
import type { Requirement } from './requirement.js';
import { teaches } from './run-overlap.js';
import type { Search } from './search.js';
import type { HuntContext, Plan, Source, Turn, TurnRuns } from './source.js';
import { SteeredRuns } from './sources/conformance.js';
import { sharedEpisodes } from './sources/episodes.js';
import { lastingFaults } from './sources/lasting-faults.js';
import { missingEpisodes } from './sources/missing-evidence.js';
import { openingRuns } from './sources/opening.js';
import { otherScenarios } from './sources/other-scenarios.js';
import { ownPlugins } from './sources/own-plugins.js';
import { randomRuns } from './sources/random-runs.js';
import { rememberedRuns } from './sources/remembered-runs.js';
import { requiredRuns } from './sources/required-runs.js';
import { standardAgain } from './sources/standard-again.js';
import { standardRuns } from './sources/standard-runs.js';
import { testCommandRuns } from './sources/test-commands.js';

/** The sources, in the order in which they are asked. Each is undefined for a cluster that cannot have it. */
const SOURCES: readonly ((search: Search, steered: SteeredRuns | undefined) => Source | undefined)[] = [
  requiredRuns,
  missingEpisodes,
  repeatsAlone,
  testCommandRuns,
  openingRuns,
  standardRuns,
  ownPlugins,
  (_, steered) => steered,
  standardAgain,
  lastingFaults,
  otherScenarios,
  rememberedRuns,
  sharedEpisodes,
  randomRuns,
  continuations,
  nightLogger,
];

/** The search gives up if the cluster fails to start in this many runs from the beginning. Later runs would fail too. */
const MOST_FAILED_STARTS = 3;

const USUAL_REQUEST = { keeps: 'failed', observes: 'situations', endsEarly: true } as const;

interface PlannerOptions {
  /** Sources of the campaign's own. Only the runs that measure the cluster come before theirs. Default: none. */
  readonly first?: readonly Source[];
  /** Whether some runs leave out the faults of known failures. Default: true. */
  readonly avoidsKnown?: boolean;
}

/** Chooses every run of a hunt or a certification on one cluster. The campaign says when to stop. */
export class Planner {
  readonly steered: SteeredRuns | undefined;
  private readonly search: Search;
  private readonly sources: readonly Source[];
  /** The real time that the search had taken before it was resumed. */
  private readonly earlierMs: number;
  private errorsInARow = 0;
  private hasComeUp = false;

  constructor(
    hunt: HuntContext,
    readonly cluster: HuntedCluster,
    record: CampaignRecord,
    { first = [], avoidsKnown = true }: PlannerOptions = {},
  ) {
    const { state, drawer } = hunt;
    const { overlap, opening } = cluster;
    const remembered = new Remembered(state.night?.memory);
    const episodes = opening && new EpisodeMemory(hunt, record, opening, remembered);
    // A run with episodes is too costly to repeat a failure, so there a failure teaches as soon as it is counted.
    const avoidance = new FailureAvoidance(hunt, avoidsKnown ? record : {}, overlap.lanes, (earlier, number) =>
      episodes ? true : teaches(overlap, earlier, number),
    );
    const standard = new PlayedScenarios(state.classics, drawer, state.lastRun > 0, remembered);
    this.earlierMs = record.wallMs;
    const shared = { ...hunt, record, overlap, avoidance, remembered, standard, episodes };
    this.steered = hunt.suite && new SteeredRuns(shared, hunt.suite);
    this.search = { ...shared, steeredTurns: this.steered?.opening.length ?? 0 };
    this.sources = [
      cluster.pace?.(record),
      ...first,
      ...SOURCES.map((sourceOf) => sourceOf(this.search, this.steered)),
    ].filter((source) => source !== undefined);
  }

  /** One for each run. They end only if the cluster does not start, or the time is up before it is measured. */
  async *turns(peek: PreviewRun): AsyncGenerator<WorkUnit | 'wait'> {
    const { state, options, overlap } = this.search;
    const { ends = [0] } = state;
    for (let number = state.lastRun + 1; ; number++) {
      const unit = yield* this.turn({ number, seed: hash32(`run ${number}`, options.seed) }, peek);
      if (!unit) return;
      const share = (number - 1) % overlap.shares;
      const isMade = number <= (ends[share % ends.length] ?? 0);
      yield { ...unit, ...(isMade && { propose: () => undefined }), share };
    }
  }

  /**
   * One turn, for a campaign that numbers its turns itself or requires a run. Waits for the cluster's pace, if a drawn
   * run needs that. Undefined if the search has given up.
   */
  async *turn(turn: Turn | Requirement, peek: PreviewRun): AsyncGenerator<'wait', WorkUnit | undefined> {
    if ('kind' in turn) return this.requiredUnit(turn);
    const { cluster } = this;
    const { environment, episodes } = this.search;
    if (!this.mayGoOn()) return undefined;
    if (cluster.awaitsPace?.(turn.number)) {
      yield 'wait';
      if (!environment.budget.hasTime() || !this.mayGoOn() || !(await cluster.measure?.(peek))) return undefined;
    }
    // A script depends on no run in progress.
    const isReady = () =>
      turn.script !== undefined || [episodes, this.steered].every((each) => each?.isReady(turn.number) ?? true);
    return { ...this.unitOf(turn), isReady };
  }

  /** A required run is made whole, even if the search has given up, and the sources of drawn runs learn nothing from it. */
  private requiredUnit(required: Requirement): WorkUnit {
    return {
      propose: proposeOneRun(() => this.firstOf((source) => source.meet?.(required))),
      learn: ([run]) => {
        if (run) for (const source of this.sources) source.learnRequired?.(required, run);
      },
    };
  }

  private mayGoOn(): boolean {
    return this.errorsInARow < (this.hasComeUp ? (this.search.overlap.mostErrors ?? Infinity) : MOST_FAILED_STARTS);
  }

  /** Proposes the planned run, and then those that go on from it. */
  private unitOf(turn: Turn): Pick<WorkUnit, 'propose' | 'learn'> {
    const { state, environment, options } = this.search;
    // Fitting a run to the budget, or following it up, may change times that the user gave.
    const chosenOnly = (request: RunRequest) => ({
      ...request,
      options: withChosenOnly(request.options, options.nemeses),
    });
    let planned: { readonly plan: Plan; readonly request: RunRequest } | undefined;
    const made: RunSummary[] = [];
    return {
      propose: async (before) => {
        if (before === undefined || planned === undefined) {
          const plan = await this.plan(turn);
          const { origins: _, isSteered: __, ...own } = plan;
          const request = {
            ...USUAL_REQUEST,
            title: `run ${turn.number}`,
            number: turn.number,
            traces: state.traces,
            ...(options.change && { changedFiles: options.change.files }),
            ...own,
          };
          planned = { plan, request };
          return chosenOnly(request);
        }
        const { request } = planned;
        const [run = before, ...later] = [...made, before];
        made.push(before);
        const next =
          environment.budget.hasTime() && (await this.firstOf((each) => each.followUp?.(turn, [run, ...later])));
        return next ? chosenOnly({ ...request, ...next, title: `${request.title}, ${next.title}` }) : undefined;
      },
      learn: ([run, ...later]) => {
        state.lastRun = Math.max(state.lastRun, turn.number);
        if (run && planned) this.learn(turn, planned.plan, [run, ...later]);
      },
    };
  }

  private async plan(turn: Turn): Promise<Plan> {
    const { episodes, state } = this.search;
    // The last source with runs always has one.
    const plan = (await this.firstOf((source) => source.next?.(turn))) as Plan;
    episodes?.expect(turn.number, plan.origins ?? []);
    if (state.night?.scenarios.length === 0) state.night.scenarios = await possibleScenarios(this.search);
    return this.cluster.fitted?.(plan) ?? plan;
  }

  private async firstOf<Answer>(
    ask: (source: Source) => Answer | undefined | Promise<Answer | undefined>,
  ): Promise<Answer | undefined> {
    for (const source of this.sources) {
      const answer = await ask(source);
      if (answer !== undefined) return answer;
    }
    return undefined;
  }

  private learn(turn: Turn, plan: Plan, made: TurnRuns): void {
    const { state, standard, avoidance, environment } = this.search;
    const [run] = made;
    this.errorsInARow = run.stoppedBy === 'harness' ? this.errorsInARow + 1 : 0;
    this.hasComeUp ||= run.stoppedBy !== 'harness' || run.counts.ok + run.counts.fail + run.counts.info > 0;
    standard.learn(turn.number, run, Math.round(this.earlierMs + environment.budget.spentMs()));
    avoidance.learn(turn.number, run);
    if (run.changed) state.changed = sumOfChangeReach([state.changed, run.changed]);
    for (const source of this.sources) source.learn?.(turn, plan, made);
  }
}
