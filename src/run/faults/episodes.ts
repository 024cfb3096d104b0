import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import { isFileOperation } from '../../core/ports/file-operations.js';
import { isCodeSweep } from '../../core/ports/functions.js';
import type { EpisodeLoad } from '../load/episode-load.js';
import type { RecoveryWatch } from '../load/recovery-watch.js';
import { isAuditNemesis, type PlannedNemesis } from '../plan/plan-nemesis.js';
import { LONGEST_ROUND_MS } from '../plan/round-options.js';
import { FILE_WAIT_MS } from './aim.js';
import type { DataLossCheck } from './audit/audit.js';

interface EpisodesContext {
  readonly clock: Clock;
  readonly recovery: RecoveryWatch;
  readonly recoveryMs: number;
  /** Plays these nemeses, and resolves when their faults are healed. No round begins after `untilUs`. */
  readonly play: (nemeses: readonly PlannedNemesis[], untilUs: Micros) => Promise<unknown>;
  /** Whether the statuses since this time show a cluster at which the next faults can aim. */
  readonly isInOrder: (sinceUs: Micros) => boolean;
  /** Waits for the lagging nodes. Undefined if there is none. */
  readonly untilCaughtUp: () => Promise<void> | undefined;
  /** Makes one more operation due at once. */
  readonly addOperation: () => void;
  /** Undefined if the episodes have no audits. */
  readonly audit: DataLossCheck | undefined;
  /** Undefined if all episodes have the whole load. */
  readonly episodeLoad: EpisodeLoad | undefined;
  /** Called before the first episode. */
  readonly onReady: () => void;
  /** Asked after each episode. False leaves out the remaining ones. */
  readonly mayGoOn: () => boolean;
}

const POLL_US = usFromMs(20);

/**
 * The share of the time for recovery that an episode waits. After that the run goes on to its own recovery, which is
 * judged.
 */
export const RECOVERY_WAIT_SHARE = 1 / 3;

/** How long a cluster that serves again may take to report one leader. A split brain is no reason to stop the faults. */
const SETTLE_MS = 5000;

/** The least time for the rounds of an episode, so that a nemesis that waits for a cue may get one. */
const SHORTEST_MS = 1000;

/** The time that a round of a sweep gets to find a place. */
const PLACE_MS = 200;

/**
 * Plays the nemeses that have the option `episode`, one episode after another on the same cluster. An episode is its
 * faults, their heal, and the wait until the cluster has served a read and an update again. Then come its audit,
 * and the wait for lagging nodes.
 */
export class EpisodePlayer {
  readonly progress = { begun: 0, of: 0 };
  readonly startsUs: Micros[] = [];
  /** The nemeses of the episodes that have not begun. */
  private unplayed: readonly PlannedNemesis[];

  constructor(
    nemeses: readonly PlannedNemesis[],
    private readonly context: EpisodesContext,
  ) {
    this.unplayed = nemeses.filter(({ episode }) => episode !== undefined);
    this.progress.of = new Set(this.unplayed.map(({ episode }) => episode)).size;
  }

  /** The nemeses that a repeat of the run does not need. It always needs the first episode: a run without any has another load. */
  get leftOut(): readonly PlannedNemesis[] {
    return this.progress.begun > 0 ? this.unplayed : this.unplayed.filter(({ episode }) => episode !== this.next);
  }

  /** The number of the episode that begins next. */
  private get next(): number {
    return Math.min(...this.unplayed.map(({ episode = 0 }) => episode));
  }

  async run(): Promise<void> {
    const { clock, play, mayGoOn, audit, episodeLoad, untilCaughtUp } = this.context;
    // A fault shows more once the cluster has something to lose. If it never serves, the first episode is still played.
    if (!this.unplayed.some(({ beginsAtOnce }) => beginsAtOnce)) await this.untilRecovered();
    this.context.onReady();
    while (this.unplayed.length > 0) {
      const number = this.next;
      const own = this.unplayed.filter(({ episode }) => episode === number);
      this.unplayed = this.unplayed.filter(({ episode }) => episode !== number);
      this.progress.begun++;
      this.startsUs.push(clock.nowUs());
      const faults = own.filter((each) => !isAuditNemesis(each));
      const beginning = audit?.begin(own.filter(isAuditNemesis));
      if (beginning) await beginning;
      const playFaults = () =>
        play(faults, clock.nowUs() + usFromMs(Math.max(SHORTEST_MS, ...faults.map(longestMsOf))));
      const only = own.find(({ load }) => load)?.load;
      if (!only || !episodeLoad) await playFaults();
      else if (!(await episodeLoad.during(only, playFaults))) return;
      const recover = () => this.untilRecovered();
      if (!(await (audit ? audit.run(own.filter(isAuditNemesis), recover, untilCaughtUp) : recover()))) return;
      const catchingUp = untilCaughtUp();
      if (catchingUp) await catchingUp;
      if (!mayGoOn()) return;
    }
  }

  private async untilRecovered(): Promise<boolean> {
    const { clock, recovery, recoveryMs, isInOrder, addOperation } = this.context;
    const healedUs = clock.nowUs();
    const deadlineUs = healedUs + RECOVERY_WAIT_SHARE * usFromMs(recoveryMs);
    recovery.begin(healedUs);
    addOperation();
    for (let successes = 0; !recovery.isDone; await sleep(clock, POLL_US)) {
      if (clock.nowUs() >= deadlineUs) return false;
      // The cluster serves, so ask for what is still missing without waiting for the next arrival.
      if (recovery.successes > successes) addOperation();
      successes = recovery.successes;
    }
    const settledUs = clock.nowUs() + usFromMs(SETTLE_MS);
    while (!isInOrder(healedUs) && clock.nowUs() < settledUs) await sleep(clock, POLL_US);
    return true;
  }
}

/** The time that all rounds of the nemesis need if each pause is as long as it can be. */
function longestMsOf({ rounds = 1, intervalMs, durationMs, at }: PlannedNemesis): number {
  const pauseMs = 1.5 * intervalMs + (isCodeSweep(at?.name) ? PLACE_MS : isFileOperation(at?.name) ? FILE_WAIT_MS : 0);
  return Math.round(rounds * (pauseMs + (durationMs === 'any' ? LONGEST_ROUND_MS : durationMs)));
}
