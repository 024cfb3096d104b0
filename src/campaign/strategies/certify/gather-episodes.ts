import { join } from 'node:path';
import { hash32 } from '../../../core/kernel/hash.js';
import type { CampaignRecord, CampaignRun } from '../../../results/store/campaign-record.js';
import { RunFolder } from '../../../results/store/results.js';
import { countEpisodes, type RunOptions } from '../../../results/store/run-record.js';
import { STANDARD_EPISODE_SOURCE } from '../../../results/store/sources.js';
import { optionsToRepeat } from '../../../run/record/relocated.js';
import { EPISODES_IN_A_RUN } from '../../drawing/draw-episodes.js';
import { leftOutScenario } from '../../drawing/one-scenario.js';
import { usersScenariosOf } from '../../drawing/users-plugins.js';
import { type PreviewRun, proposeOneRun, type WorkUnit } from '../../loop/strategy.js';
import { simulatedServerCluster } from '../../planner/clusters/simulated-servers.js';
import { Planner } from '../../planner/planner.js';
import { unplayedScenarios } from '../../planner/played-scenarios.js';
import { overlapForFewRuns } from '../../planner/run-overlap.js';
import type { HuntContext } from '../../planner/source.js';
import {
  estimateEpisodeCount,
  MISSING_EVIDENCE,
  runsForMissingEvidence,
  type ScriptedRun,
  ScriptedRuns,
} from '../../planner/sources/missing-evidence.js';
import type { CampaignEnvironment } from '../../runs/environment.js';
import type { RunRequest } from '../../runs/run-request.js';
import { isInterrupted, isRepeatedByResume, type RunSummary } from '../../runs/run-summary.js';
import type { TimeBudget } from '../../runs/time-budget.js';
import { asChosen, drawerFor, searchWith } from './drawn-runs.js';
import {
  episodesNeeded,
  hasNewViolation,
  isNothingMissing,
  missingEvidenceOf,
  type RequiredEvidence,
  sum,
  unfiredScenarioNote,
} from './needs.js';
import type { PlannedCampaign } from './plan-campaign.js';

type Turns = AsyncGenerator<WorkUnit | 'wait'>;

/** The planner's next turn, for a drawn run or for this script. */
type NextRun = (script?: ScriptedRun) => Turns;

/** The evidence that is still missing at the end gets runs of its own: one try for each fault or episode, and this many more. */
const SPARE_TRIES = 2;

/** At least this share of the needed episodes comes from the hunt's sources. Many workloads would otherwise use up all. */
const DRAWN_SHARE = 0.5;

/** A campaign gives up once it has this many inconclusive runs, and more of those than of others. */
const MOST_UNKNOWN = 5;

/**
 * What an episode usually costs, compared with one of the opening. The first run has little load, a script has few
 * episodes for its start, and drawn runs have more nodes and more leaders.
 */
const COSTS = { first: 0.6, opening: 1, scripted: 1.3, drawn: 1.9 } as const;

/**
 * Gathers the evidence that a profile needs of a server in the simulator. Breadth comes first: the opening of a hunt,
 * which plays each standard scenario once, and then an episode for each kind of fault and each workload that it has not
 * had. The hunt's further runs give the remaining episodes.
 */
export class EpisodeGathering {
  /** The episodes that each run in progress is to play, by its title. */
  private readonly running = new Map<string, number>();
  private readonly ended = { unknown: 0, others: 0 };
  private isOver = false;
  private hasBreadth = false;
  /** The episodes of the runs that have begun, and the sum of their {@link COSTS}. */
  private readonly begun = { episodes: 0, cost: 0 };
  private readonly hunt: HuntContext;
  private readonly scripts: ScriptedRuns;
  readonly ahead: number;

  /** @param onRun gets each run after it has been counted */
  constructor(
    private readonly record: CampaignRecord,
    private readonly needs: RequiredEvidence,
    { options, catalogue }: PlannedCampaign,
    private readonly environment: CampaignEnvironment & { readonly budget: TimeBudget },
    private readonly onRun: (run: RunSummary) => void,
  ) {
    const { seed, calibration } = options;
    const drawer = drawerFor(options, needs.backend, catalogue, true);
    this.hunt = searchWith(drawer, { seed, calibration }, environment, record.shard?.of);
    this.scripts = new ScriptedRuns(drawer, record);
    this.ahead = overlapForFewRuns(this.hunt.shards).ahead;
  }

  async *turns(peek: PreviewRun): Turns {
    const { record, needs, hunt } = this;
    const failed = this.takeUnfinished();
    record.classics ??= unplayedScenarios((await (await hunt.drawer.possible()).treason()) === 'twins');
    hunt.state.classics = record.classics;
    const cluster = await simulatedServerCluster(hunt);
    const runs = this.plannedRuns(new Planner(hunt, cluster, record, [this.scripts]), peek);
    for (const run of failed) yield this.repeating(run);
    if (failed.length > 0) yield 'wait';
    for (let number = cluster.opening.steps.length; number > 0 && !this.hasEnded(); number--) yield* runs();
    yield 'wait';
    if (!this.hasEnded() && (await cluster.measure?.(peek))) yield* this.scripted(runs);
    this.hasBreadth = true;
    while (!this.hasEnded()) {
      if (this.episodesToBegin() <= 0) yield 'wait';
      if (this.episodesToBegin() <= 0) break;
      yield* runs();
    }
    const mostTries = SPARE_TRIES + Math.max(needs.faultsOfEachKind, needs.episodesOfEachWorkload);
    for (let tries = 0; tries < mostTries && !this.hasEnded() && !hasNewViolation(record); tries++) {
      yield* this.scripted(runs);
      yield 'wait';
    }
    yield 'wait';
    if (record.budget && !this.environment.budget.hasTime() && !isNothingMissing(missingEvidenceOf(needs, record)))
      record.budget.isUsedUp = true;
    await this.noteUntriedScenarios();
    this.isOver = true;
  }

  /** How many episodes like those so far would take as long as the remaining ones, as far as that can be foreseen. */
  episodesLeft(): number {
    if (this.isOver) return 0;
    const chosen = this.hasBreadth ? 0 : estimateEpisodeCount(missingEvidenceOf(this.needs, this.record));
    const drawn = Math.max(0, this.episodesToBegin() - chosen, this.hasBreadth ? 0 : this.drawnLacking());
    const usualCost = this.begun.cost / this.begun.episodes || 1;
    return this.inProgress() + (chosen * COSTS.scripted + drawn * COSTS.drawn) / usualCost;
  }

  private async noteUntriedScenarios(): Promise<void> {
    const { record, hunt } = this;
    const { tried = {}, inconclusive = {} } = record.sources ?? {};
    for (const scenario of usersScenariosOf(hunt.drawer)) {
      const isTried = (tried[scenario.name] ?? 0) > (inconclusive[scenario.name] ?? 0);
      if (!isTried && (await hunt.drawer.canPlay(scenario)))
        record.leftOut.push(leftOutScenario(scenario, 'no conclusive episode played it'));
    }
  }

  private costOf({ measures, number }: RunRequest): number {
    if (measures) return COSTS.first;
    return number === undefined ? COSTS.scripted : this.hasBreadth ? COSTS.drawn : COSTS.opening;
  }

  private inProgress(): number {
    return sum([...this.running.values()], (episodes) => episodes);
  }

  /**
   * A run with a violation counts in full, or a server that always fails would never be done. The drawn episodes are
   * still played, so that one bug does not hide others, unless most runs fail in their first episode.
   */
  private episodesToBegin(): number {
    const { record, needs } = this;
    const runs = record.runs.filter(({ episodes }) => episodes !== undefined);
    const failed = runs.filter(({ verdict, isKnown }) => verdict === 'invalid' && !isKnown);
    const lacking = missingEvidenceOf(needs, record).episodes - EPISODES_IN_A_RUN * failed.length;
    const failsAtOnce = failed.filter(({ episodes }) => episodes === 1).length > runs.length / 2;
    return (failsAtOnce ? lacking : Math.max(lacking, this.drawnLacking())) - this.inProgress();
  }

  /** How many more episodes the hunt's sources must give to reach {@link DRAWN_SHARE}. Negative once they exceed it. */
  private drawnLacking(): number {
    const { sources, shard } = this.record;
    const drawn = Object.entries(sources?.bySource ?? {}).filter(
      ([name]) => name !== STANDARD_EPISODE_SOURCE && name !== MISSING_EVIDENCE,
    );
    return Math.floor(DRAWN_SHARE * episodesNeeded(this.needs, shard)) - sum(drawn, ([, { episodes }]) => episodes);
  }

  private hasEnded(): boolean {
    const { unknown, others } = this.ended;
    return this.isOver || (unknown >= MOST_UNKNOWN && unknown > others);
  }

  /**
   * Drops the runs that the user or the budget stopped, and returns those that ended with an error. These may have met a
   * bug, such as a node that spins, so no other run can take their place.
   */
  private takeUnfinished(): CampaignRun[] {
    const { record } = this;
    const isUnfinished = (run: CampaignRun) => run.episodes !== undefined && isRepeatedByResume(run);
    record.runs = record.runs.flatMap((run) => {
      if (!isUnfinished(run) || !isInterrupted(run)) return [run];
      // If the stopped run was a repetition, the run with the error comes back.
      const index = record.replaced?.findLastIndex(({ title }) => title === run.title) ?? -1;
      return (index >= 0 && record.replaced?.splice(index, 1)) || [];
    });
    return record.runs.filter(isUnfinished);
  }

  /** Makes a stored run again, with the same seed and faults. */
  private repeating({ runId, title, judgesService }: CampaignRun): WorkUnit {
    const request = async (): Promise<RunRequest> => {
      const folder = new RunFolder(join(this.environment.store.path, runId));
      const options = optionsToRepeat(await folder.readRecord());
      return { title, options, judgesService, keeps: 'always', endsEarly: true };
    };
    return this.gathering({ propose: proposeOneRun(request), learn() {} }, title);
  }

  /** Whether a run with this title has begun. One with excused slow service has no folder, and is among the varied runs. */
  private hasBegun(title: string): boolean {
    const { runs, varied = [] } = this.record;
    return this.running.has(title) || [...runs, ...varied].some((run) => run.title === title);
  }

  /** Takes the planner's turns one at a time, and passes over those that an earlier part of the campaign has made. */
  private plannedRuns(planner: Planner, peek: PreviewRun): NextRun {
    const { record, needs, hunt } = this;
    const { shares } = overlapForFewRuns(hunt.shards);
    // Each shard has its own scripts, so only the other turns count for titles, seeds and shares.
    let [number, drawn] = [0, 0];
    const listed = (turn: WorkUnit, script?: ScriptedRun): WorkUnit => {
      if (script) return this.turnOf(script, turn, number);
      const title = `run ${drawn} of episodes (${needs.backend})`;
      const own = { ...turn, share: (drawn - 1) % shares };
      return this.hasBegun(title) ? { ...own, propose: () => undefined } : this.gathering(own, title);
    };
    const end = () => {
      this.isOver = true;
    };
    return async function* (script) {
      if (!script) drawn++;
      const turn = yield* planner.turn({ number: ++number, seed: hash32(`run ${drawn}`, record.seed) }, peek);
      if (turn) yield listed(turn, script);
      else end();
    };
  }

  /** Runs that play just what the evidence lacks. */
  private async *scripted(runs: NextRun): Turns {
    const { record, needs, hunt } = this;
    const possible = await hunt.drawer.possibleScenarios();
    const { classics: scenarios } = record;
    // The first run may have shown that the cluster has no leader.
    if (scenarios)
      scenarios.impossible = scenarios.unplayed.filter((name) => possible.every((each) => each.name !== name));
    for (const script of await runsForMissingEvidence(
      missingEvidenceOf(needs, record),
      hunt.drawer,
      EPISODES_IN_A_RUN,
    )) {
      if (!this.hasEnded()) yield* runs(script);
    }
  }

  private turnOf(script: ScriptedRun, turn: WorkUnit, number: number): WorkUnit {
    const { record, needs, scripts } = this;
    const { label, scenarios } = script;
    const where = `${needs.backend}${record.shard ? `, shard ${record.shard.index}` : ''}`;
    const titleOf = (again: number) => `${label}${again > 1 ? ` ${again}` : ''} (${where})`;
    let again = 1;
    while (this.hasBegun(titleOf(again))) again++;
    const title = titleOf(again);
    scripts.want(number, script, hash32(title, record.seed % 0x1_0000_0000));
    const learn: WorkUnit['learn'] = (runs) => {
      const [run] = runs;
      const state = record.classics;
      turn.learn(runs);
      if (run === undefined || state === undefined || run.verdict === 'unknown' || run.stoppedBy) return;
      const begun = (scripts.played.get(number) ?? []).slice(0, countEpisodes(run.options));
      const isIdle = ({ name, confirmedBy }: ScriptedRun['scenarios'][number]) =>
        state.unplayed.includes(name) && confirmedBy.every((kind) => !run.counts.faults[kind]?.confirmed);
      // A standard scenario may wait in vain, as holds do in a program whose functions Assay cannot see.
      const idle = scenarios.filter((each) => begun.includes(each.name) && isIdle(each));
      record.leftOut.push(...idle.map(({ name }) => unfiredScenarioNote(name)));
      state.unplayed = state.unplayed.filter((name) => !begun.includes(name));
    };
    // The turn loses its wait, because a script depends on no run in progress.
    return this.gathering({ propose: turn.propose, learn }, title);
  }

  /** Makes the turn's first run a listed one of the certification, and counts its episodes. */
  private gathering(turn: WorkUnit, title: string): WorkUnit {
    const { record, running, ended } = this;
    return {
      share: turn.share,
      isReady: turn.isReady,
      propose: async (before) => {
        const proposed = before ? undefined : await turn.propose();
        if (proposed === undefined) return undefined;
        const { options, judgesService } = asChosen(proposed.options, this.hunt.drawer);
        const request: RunRequest = {
          ...proposed,
          title,
          options,
          keeps: 'always',
          ...(!judgesService && { judgesService }),
        };
        const episodes = episodesOf(request.options);
        running.set(title, episodes);
        this.begun.episodes += episodes;
        this.begun.cost += episodes * this.costOf(proposed);
        return request;
      },
      leaveOut: () => {
        running.delete(title);
        this.isOver = true;
        if (record.budget) record.budget.isUsedUp = true;
      },
      learn: (runs: readonly RunSummary[]) => {
        const [run] = runs;
        const unplayed = record.classics?.unplayed ?? [];
        running.delete(title);
        turn.learn(runs);
        if (run === undefined) return;
        ended[run.verdict === 'unknown' ? 'unknown' : 'others']++;
        // An inconclusive run is no evidence.
        if (run.verdict === 'unknown' && record.classics) record.classics.unplayed = unplayed;
        const listed = record.runs.find((each) => each.title === title);
        if (listed) listed.episodes = episodesOf(run.options);
        this.onRun(run);
      },
    };
  }
}

/** A run without episodes counts as one. */
function episodesOf(run: RunOptions): number {
  return Math.max(1, countEpisodes(run));
}
