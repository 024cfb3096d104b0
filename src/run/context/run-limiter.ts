import type { Cluster } from '../../backends/cluster.js';
import type { CheckResult } from '../../core/contracts/checker.js';
import type { RunEvent } from '../../core/history/events.js';
import type { Micros } from '../../core/kernel/units.js';
import type { EarlyEnd } from '../../results/store/run-record.js';
import { CancellableClock } from './cancellable-clock.js';
import type { EpisodeStopLimits } from './episode-stop-rule.js';

/** Limits that end a run early. */
export interface RunLimits {
  /**
   * The maximum number of history and trace events together. Unlike a time limit, it ends a simulated run at the same
   * point on every machine.
   */
  readonly mostEvents?: number | undefined;
  /** Whether the run ends soon after a safety violation, or only once its cluster also serves nobody. */
  readonly endsAtViolation?: boolean | 'if-silent' | undefined;
  /** Returns how much real time the run has left. */
  readonly leftMs?: (() => number) | undefined;
  /** A limit on the real time of a simulated run. Unlike `leftMs`, it does not shorten the checkers' time. */
  readonly patienceMs?: number | undefined;
  /** Multiplies the time budget of each checker. Default: 1. */
  readonly checkBudgetFactor?: number | undefined;
  /** For a replay: where the original run was cut off. This run ends after the same number of events. */
  readonly repeats?: EarlyEnd | undefined;
  /** The run is cut off this long after its load, on its own clock. If it ends before that, it has no last phase. */
  readonly afterLoadUs?: Micros | undefined;
  /** Default: the run plays all its episodes. */
  readonly episodes?: EpisodeStopLimits | undefined;
}

/**
 * A check that would make a campaign unknown gets this many times its budget. So does a replay of a decided run, whose
 * verdict may have needed that time.
 */
export const LONGER_CHECK = 10;

/** The time budget that each checker gets even if the run has no time left. */
const LAST_CHECK_MS = 500;

/** How often the clock is polled while a run waits. */
const LOOK_MS = 100;

/** Ends a run at one of its limits. Such a run keeps the violations that no later event could undo, and is never valid. */
export class RunLimiter {
  /** Undefined unless the run was cut off. */
  cut: EarlyEnd | undefined;
  /** Aborted when the run is cut off, and when the user interrupts it. */
  readonly signal: AbortSignal;
  private readonly stop = new AbortController();
  private readonly startedMs = performance.now();
  private clock: CancellableClock | undefined;
  private events = 0;
  private latestUs: Micros = 0;
  private untilUs: Micros = Number.POSITIVE_INFINITY;

  /** @param onCut called at the cut, before anything else happens in the run */
  constructor(
    readonly limits: RunLimits,
    private readonly usersSignal: AbortSignal,
    private readonly onCut: () => void,
  ) {
    this.signal = this.stop.signal;
  }

  /** Counts an event that has been recorded. */
  observe(event: RunEvent): void {
    const { mostEvents, repeats, afterLoadUs } = this.limits;
    const { timeUs } = event;
    if (afterLoadUs !== undefined && event.kind === 'phase' && event.phase === 'heal')
      this.untilUs = timeUs + afterLoadUs;
    this.events++;
    if (timeUs > this.latestUs) this.latestUs = timeUs;
    if (this.events === repeats?.events) this.end(repeats.reason, repeats.wait);
    else if (this.events === mostEvents || timeUs > this.untilUs) this.end('events');
  }

  /**
   * Cuts the run off if its real time is up. A simulation calls this directly, because it blocks the polling timer for
   * long periods.
   */
  look(): void {
    if (this.isLate()) this.end('time');
  }

  end(reason: EarlyEnd['reason'], wait?: EarlyEnd['wait']): void {
    if (this.signal.aborted) return;
    this.cut = { reason, ...(wait && { wait }), events: this.events, atUs: this.latestUs };
    this.clock?.stop();
    this.onCut();
    this.stop.abort();
  }

  /** Ends the run as an interruption does. */
  abort(): void {
    this.stop.abort();
  }

  /** Performs a part of the run that a limit may end. Errors caused by the cut are ignored. */
  async during(part: () => Promise<void>): Promise<void> {
    const { usersSignal, limits } = this;
    const interrupt = () => this.stop.abort(usersSignal.reason);
    if (usersSignal.aborted) interrupt();
    if (limits.repeats?.events === 0) this.end(limits.repeats.reason);
    this.look();
    if (this.cut) return;
    usersSignal.addEventListener('abort', interrupt);
    const watch = limits.leftMs && setInterval(() => this.look(), LOOK_MS);
    try {
      await part();
    } catch (error) {
      if (!this.cut) throw error;
    } finally {
      clearInterval(watch);
      usersSignal.removeEventListener('abort', interrupt);
    }
  }

  /**
   * Wraps the cluster with a clock that stops at the cut. Otherwise, in real time, clients and nemeses would continue
   * after the run.
   */
  withStoppingClock(cluster: Cluster): Cluster {
    const clock = new CancellableClock(cluster.clock);
    this.clock = clock;
    if (this.cut) clock.stop();
    return Object.create(cluster, { clock: { value: clock } });
  }

  /** A checker's time budget: `usualMs` times the factor, reduced if the run has less time left. */
  checkBudgetMs(usualMs: number): number {
    const wantedMs = usualMs * (this.limits.checkBudgetFactor ?? 1);
    return Math.min(wantedMs, Math.max(LAST_CHECK_MS, this.limits.leftMs?.() ?? wantedMs));
  }

  /** The cut, once the checks are done. A run also counts as cut off if a check is undecided because time ran out. */
  after(checks: readonly CheckResult[]): EarlyEnd | undefined {
    const isUndecided = ({ verdict, reason = 'undecided' }: CheckResult) =>
      verdict === 'unknown' && reason === 'undecided';
    if (checks.some(isUndecided) && !checks.some(({ verdict }) => verdict === 'invalid')) this.look();
    return this.cut;
  }

  private isLate(): boolean {
    const { leftMs, patienceMs = Number.POSITIVE_INFINITY } = this.limits;
    return (leftMs?.() ?? 1) <= 0 || performance.now() - this.startedMs >= patienceMs;
  }
}
