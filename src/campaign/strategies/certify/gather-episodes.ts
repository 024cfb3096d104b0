import { join } from 'node:path';
import { hash32 } from '../../../core/kernel/hash.js';
import type { CampaignRecord, CampaignRun } from '../../../results/store/campaign-record.js';
import { RunFolder } from '../../../results/store/results.js';
import { countEpisodes, type RunOptions } from '../../../results/store/run-record.js';
import { STANDARD_EPISODE_SOURCE } from '../../../results/store/sources.js';
import { optionsToRepeat } from '../../../run/record/relocated.js';
import { EPISODES_IN_A_RUN } from '../../drawing/draw-episodes.js';
import { type PreviewRun, proposeOneRun, type WorkUnit } from '../../loop/strategy.js';
import type { CampaignEnvironment } from '../../runs/environment.js';
import type { RunRequest } from '../../runs/run-request.js';
import { isInterrupted, isRepeatedByResume, type RunSummary } from '../../runs/run-summary.js';
import type { TimeBudget } from '../../runs/time-budget.js';
import { type HuntedRuns, ServerHunt } from '../hunt/server-hunt.js';
import { estimateEpisodeCount, runsForMissingEvidence, type ScriptedRun } from './fault-scripts.js';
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
import { asksForHarderLoad, loadChosenIn } from './varied-runs.js';

type Turns = AsyncGenerator<WorkUnit | 'wait'>;

/** The evidence that is still missing at the end gets runs of its own: one try for each fault or episode, and this many more. */
const SPARE_TRIES = 2;

/** At least this share of the needed episodes comes from the hunt's sources. Many workloads would otherwise use up all. */
const DRAWN_SHARE = 0.5;

/** The source under which the episodes of scripts are counted. */
const SCRIPTED = 'missing-evidence';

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
  private readonly hunt: ServerHunt;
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
    this.hunt = new ServerHunt(hunted, record, { ...environment, catalogue });
    this.ahead = this.hunt.ahead;
  }

  async *turns(peek: PreviewRun): Turns {
    const { record, needs, hunt } = this;
    const failed = this.takeUnfinished();
    const hunted = await hunt.begin(peek);
    for (const run of failed) yield this.repeating(run);
    if (failed.length > 0) yield 'wait';
    const runs = this.huntedRuns(hunted);
    for (let number = hunted.opening; number > 0 && !this.hasEnded(); number--) yield* runs.next();
    yield 'wait';
    if (!this.hasEnded() && (await hunted.measure())) yield* this.scripted();
    this.hasBreadth = true;
    while (!this.hasEnded()) {
      if (this.episodesToBegin() <= 0) yield 'wait';
      if (this.episodesToBegin() <= 0) break;
      yield* runs.next();
    }
    const mostTries = SPARE_TRIES + Math.max(needs.faultsOfEachKind, needs.episodesOfEachWorkload);
    for (let tries = 0; tries < mostTries && !this.hasEnded() && !hasNewViolation(record); tries++) {
      yield* this.scripted();
      yield 'wait';
    }
    yield 'wait';
    if (record.budget && !this.environment.budget.hasTime() && !isNothingMissing(missingEvidenceOf(needs, record)))
      record.budget.isUsedUp = true;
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
      ([name]) => name !== STANDARD_EPISODE_SOURCE && name !== SCRIPTED,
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

  /** Takes the hunt's turns one at a time, and passes over those that an earlier part of the campaign has made. */
  private huntedRuns({ turns }: HuntedRuns): { next(): Turns } {
    const { needs } = this;
    let number = 0;
    const end = () => {
      this.isOver = true;
    };
    const counted = (turn: WorkUnit, title: string): WorkUnit =>
      this.hasBegun(title) ? { ...turn, propose: () => undefined } : this.gathering(turn, title);
    return {
      async *next() {
        let { done, value } = await turns.next();
        for (; !done && value === 'wait'; { done, value } = await turns.next()) yield value;
        if (done) end();
        else yield counted(value, `run ${++number} of episodes (${needs.backend})`);
      },
    };
  }

  /** Runs that play just what the evidence lacks. */
  private async *scripted(): Turns {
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
      if (!this.hasEnded()) yield this.turnOf(script);
    }
  }

  private turnOf({ label, scenarios }: ScriptedRun): WorkUnit {
    const { record, needs, hunt } = this;
    const where = `${needs.backend}${record.shard ? `, shard ${record.shard.index}` : ''}`;
    const titleOf = (number: number) => `${label}${number > 1 ? ` ${number}` : ''} (${where})`;
    let number = 1;
    while (this.hasBegun(titleOf(number))) number++;
    const title = titleOf(number);
    let names: readonly (string | undefined)[] = [];
    const request = async (): Promise<RunRequest> => {
      const seed = hash32(title, record.seed % 0x1_0000_0000);
      const { run, episodes } = await hunt.drawer.drawScenarios(scenarios, seed, record.sources?.startCost);
      names = episodes.map(({ scenario }) => scenario);
      return { title, options: run, keeps: 'always', endsEarly: true, tellsYields: true };
    };
    const learn: WorkUnit['learn'] = ([run]) => {
      const state = record.classics;
      if (run) hunt.count(run, SCRIPTED);
      if (run === undefined || state === undefined || run.verdict === 'unknown' || run.stoppedBy) return;
      const begun = names.slice(0, countEpisodes(run.options));
      const isIdle = ({ name, kinds }: ScriptedRun['scenarios'][number]) =>
        state.unplayed.includes(name) && kinds.every((kind) => !run.counts.faults[kind]?.confirmed);
      // A standard scenario may wait in vain, as holds do in a program whose functions Assay cannot see.
      const idle = scenarios.filter((each) => begun.includes(each.name) && isIdle(each));
      record.leftOut.push(...idle.map(({ name }) => unfiredScenarioNote(name)));
      state.unplayed = state.unplayed.filter((name) => !begun.includes(name));
    };
    return this.gathering({ propose: proposeOneRun(request), learn }, title);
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
