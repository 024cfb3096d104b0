import { join } from 'node:path';
import { hash32 } from '../../../core/kernel/hash.js';
import type { CampaignRecord, CampaignRun } from '../../../results/store/campaign-record.js';
import { RunFolder } from '../../../results/store/results.js';
import { countEpisodes, type RunOptions } from '../../../results/store/run-record.js';
import { STANDARD_EPISODE_SOURCE } from '../../../results/store/sources.js';
import { optionsToRepeat } from '../../../run/record/relocated.js';
import { EPISODES_IN_A_RUN } from '../../drawing/draw-episodes.js';
import { RunDrawer } from '../../drawing/draw-run.js';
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
import {
  episodesNeeded,
  hasNewViolation,
  isNothingMissing,
  missingEvidenceOf,
  type RequiredEvidence,
  sum,
  unfiredScenarioNote,
} from './needs.js';
import type { CertifyOptions } from './options.js';
import type { PlannedCampaign } from './plan-campaign.js';
import { withUntriedScenarios } from './users-scenarios.js';
import { asksForHarderLoad, loadChosenIn } from './varied-runs.js';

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
  private readonly options: CertifyOptions;
  readonly ahead: number;

  /** @param onRun gets each run after it has been counted */
  constructor(
    private readonly record: CampaignRecord,
    private readonly needs: RequiredEvidence,
    { options, catalogue }: PlannedCampaign,
    private readonly environment: CampaignEnvironment & { readonly budget: TimeBudget },
    private readonly onRun: (run: RunSummary) => void,
  ) {
    const { system, systemOptions, nodes, onlyWorkload: workload, seed, calibration, startTimeoutMs } = options;
    const hunted = {
      system,
      systemOptions,
      nodes,
      workload,
      backend: needs.backend,
      seed,
      calibration,
      startTimeoutMs,
    };
    this.options = options;
    const shards = record.shard?.of ?? 1;
    const drawer = new RunDrawer({ ...hunted, episodes: true }, catalogue);
    const state = { lastRun: 0, reached: [], leads: [] };
    this.hunt = { options: hunted, environment: { ...environment, catalogue }, drawer, state, shards };
    this.scripts = new ScriptedRuns(drawer, record);
    this.ahead = overlapForFewRuns(shards).ahead;
  }

  async *turns(peek: PreviewRun): Turns {
    const { record, needs, hunt } = this;
    const failed = this.takeUnfinished();
    record.classics ??= unplayedScenarios((await (await hunt.drawer.possible()).treason()) === 'twins');
    hunt.state.classics = record.classics;
    const cluster = await simulatedServerCluster(hunt);
    const runs = this.plannedRuns(new Planner(hunt, cluster, record, [this.scripts]).turns(peek));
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
    record.leftOut = await withUntriedScenarios(record, hunt.drawer);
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
  private plannedRuns(turns: Turns): NextRun {
    let number = 0;
    const end = () => {
      this.isOver = true;
    };
    const counted = (turn: WorkUnit, script?: ScriptedRun): WorkUnit => {
      const title = `run ${++number} of episodes (${this.needs.backend})`;
      if (script) return this.turnOf(script, turn, number);
      return this.hasBegun(title) ? { ...turn, propose: () => undefined } : this.gathering(turn, title);
    };
    return async function* (script) {
      let { done, value } = await turns.next();
      for (; !done && value === 'wait'; { done, value } = await turns.next()) yield value;
      if (done) end();
      else yield counted(value, script);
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
    // The turn loses its share and its wait: each shard plays its own scripts, and they depend on no run in progress.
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
        const request = this.fitted(proposed, title);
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

  private fitted(proposed: RunRequest, title: string): RunRequest {
    const drawn = proposed.options;
    const options = { ...drawn, ...loadChosenIn(this.options) };
    const excuses = asksForHarderLoad(options, drawn) && { judgesService: false };
    return { ...proposed, title, options, keeps: 'always', ...excuses };
  }
}

/** A run without episodes counts as one. */
function episodesOf(run: RunOptions): number {
  return Math.max(1, countEpisodes(run));
}
