import { join } from 'node:path';
import { hash32 } from '../../../core/kernel/hash.js';
import type { CampaignRecord, CampaignRun } from '../../../results/store/campaign-record.js';
import { type ResultsStore, RunFolder } from '../../../results/store/results.js';
import { countEpisodes, type RunOptions } from '../../../results/store/run-record.js';
import { STANDARD_EPISODE_SOURCE } from '../../../results/store/sources.js';
import { EPISODES_IN_A_RUN } from '../../drawing/draw-episodes.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import { leftOutScenario } from '../../drawing/one-scenario.js';
import { usersScenariosOf } from '../../drawing/users-plugins.js';
import { proposeOneRun, type WorkUnit } from '../../loop/strategy.js';
import { overlapForEpisodes } from '../../planner/run-overlap.js';
import { MISSING_EVIDENCE, runsForMissingEvidence } from '../../planner/sources/missing-evidence.js';
import type { RunRequest } from '../../runs/run-request.js';
import { isInterrupted, isRepeatedByResume } from '../../runs/run-summary.js';
import type { TimeBudget } from '../../runs/time-budget.js';
import { drawSeedOf } from '../draw-seed.js';
import { seedOf } from './campaign-step.js';
import { asChosen } from './drawn-runs.js';
import type { Gap } from './gap.js';
import { episodesNeeded, isNothingMissing, missingEvidenceOf, type RequiredEvidence, sum } from './needs.js';

/** At least this share of the needed episodes comes from the hunt's sources. Many workloads would otherwise use up all. */
const DRAWN_SHARE = 0.5;

/** A campaign gives up once it has this many inconclusive runs, and more of those than of others. */
const MOST_UNKNOWN = 5;

/** Names and counts the runs with episodes that a certification makes of a server in the simulator. */
export class EpisodeRuns {
  /** The episodes that each run in progress is to play, by its title. */
  private readonly running = new Map<string, number>();
  private readonly ended = { unknown: 0, others: 0 };
  private isOver = false;
  /** The planner's turns so far. Each shard has its own scripts, so only the `drawn` ones count for titles, seeds and shares. */
  private readonly turns = { all: 0, drawn: 0 };

  constructor(
    private readonly record: CampaignRecord,
    readonly needs: RequiredEvidence,
    private readonly drawer: RunDrawer,
    private readonly budget: TimeBudget,
  ) {}

  isAnyMissing(): boolean {
    return !isNothingMissing(missingEvidenceOf(this.needs, this.record));
  }

  /** The hunt's next run. It is passed over if an earlier part of the campaign has made it. */
  drawnRun(): Gap {
    const { record, turns } = this;
    const drawn = ++turns.drawn;
    const title = `run ${drawn} of episodes (${this.needs.backend})`;
    const gap = this.gap(title, { number: ++turns.all, seed: hash32(`run ${drawn}`, drawSeedOf(record)) });
    const share = (drawn - 1) % overlapForEpisodes(record.shard?.of ?? 1).shares;
    const listed = this.hasBegun(title) ? (turn: WorkUnit) => ({ ...turn, propose: () => undefined }) : gap.track;
    return { ...gap, track: (turn) => ({ ...listed(turn), share }) };
  }

  /** Runs that play just what the evidence lacks. */
  async *scriptedRuns(): AsyncGenerator<Gap> {
    const { record, needs, drawer } = this;
    const possible = await drawer.possibleScenarios();
    const { classics: state, shard } = record;
    // The first run may have shown that the cluster has no leader.
    if (state) state.impossible = state.unplayed.filter((name) => possible.every((each) => each.name !== name));
    const where = `${needs.backend}${shard ? `, shard ${shard.index}` : ''}`;
    const scripts = await runsForMissingEvidence(missingEvidenceOf(needs, record), drawer, EPISODES_IN_A_RUN);
    for (const { label, scenarios: script } of scripts) {
      if (this.hasEnded()) return;
      let title = `${label} (${where})`;
      for (let again = 2; this.hasBegun(title); again++) title = `${label} ${again} (${where})`;
      yield this.gap(title, { number: ++this.turns.all, seed: seedOf(title, record), script });
    }
  }

  /** A stored run again, with the same seed and faults. */
  repetition({ runId, title, judgesService }: CampaignRun, store: ResultsStore): Gap {
    return this.gap(title, {
      async request() {
        const { options } = await new RunFolder(join(store.path, runId)).readRecord();
        return { title, options, judgesService, keeps: 'always', mustStrikeLeader: true, endsEarly: true };
      },
    });
  }

  /** The episodes that are still to end. Scripts for missing evidence may add some. */
  left(): number {
    return this.isOver ? 0 : this.inProgress() + Math.max(0, this.toBegin());
  }

  /** Notes what the budget has left out, and which of the user's scenarios are untested. */
  async end(): Promise<void> {
    const { record, drawer } = this;
    if (record.budget && !this.budget.hasTime() && this.isAnyMissing()) record.budget.isUsedUp = true;
    const { tried = {}, inconclusive = {} } = record.sources ?? {};
    for (const scenario of usersScenariosOf(drawer)) {
      const isTried = (tried[scenario.name] ?? 0) > (inconclusive[scenario.name] ?? 0);
      if (!isTried && (await drawer.canPlay(scenario)))
        record.leftOut.push(leftOutScenario(scenario, 'no conclusive episode played it'));
    }
    this.isOver = true;
  }

  private inProgress(): number {
    return sum([...this.running.values()], (episodes) => episodes);
  }

  /**
   * How many episodes must still begin, if all runs in progress turn out valid.
   *
   * A run with a violation counts in full, or a server that always fails would never be done. The drawn episodes are
   * still played, so that one bug does not hide others, unless most runs fail in their first episode.
   */
  toBegin(): number {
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

  hasEnded(): boolean {
    const { unknown, others } = this.ended;
    return this.isOver || (unknown >= MOST_UNKNOWN && unknown > others);
  }

  /**
   * Drops the runs that the user or the budget stopped, and returns those that ended with an error. These may have met a
   * bug, such as a node that spins, so no other run can take their place.
   */
  takeUnfinished(): CampaignRun[] {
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

  /** Whether a run with this title has begun. One with excused slow service has no folder, and is among the varied runs. */
  private hasBegun(title: string): boolean {
    const { runs, varied = [] } = this.record;
    return this.running.has(title) || [...runs, ...varied].some((run) => run.title === title);
  }

  private gap(title: string, wanted: Gap['wanted']): Gap {
    const giveUp = () => {
      this.isOver = true;
    };
    return { backend: this.needs.backend, wanted, track: (turn) => this.counted(turn, title), giveUp };
  }

  /** Makes the turn's run a listed one of the certification, and counts its episodes. */
  private counted(turn: WorkUnit, title: string): WorkUnit {
    const { record, running, ended } = this;
    return {
      ...turn,
      propose: proposeOneRun(async () => {
        const proposed = (await turn.propose()) as RunRequest;
        const { options, judgesService } = asChosen(proposed.options, this.drawer);
        running.set(title, episodesOf(options));
        return {
          ...proposed,
          title,
          options,
          keeps: 'always',
          mustStrikeLeader: true,
          ...(!judgesService && { judgesService }),
        };
      }),
      leaveOut: () => {
        running.delete(title);
        this.isOver = true;
        if (record.budget) record.budget.isUsedUp = true;
      },
      learn: (runs) => {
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
      },
    };
  }
}

/** A run without episodes counts as one. */
function episodesOf(run: RunOptions): number {
  return Math.max(1, countEpisodes(run));
}
