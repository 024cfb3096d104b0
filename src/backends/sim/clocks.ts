import type { Micros } from '../../core/kernel/units.js';
import type { Clock, TimerHandle } from '../../core/ports/clock.js';
import type { TimedEvent } from '../network/event-queue.js';
import type { World } from './world.js';

/** The harness's clock, which shows virtual time. */
export class HarnessClock implements Clock {
  constructor(private readonly world: World) {}

  nowUs(): Micros {
    return this.world.nowUs;
  }

  wallMs(): number {
    return this.world.startMs + this.world.nowUs / 1000;
  }

  setTimer(afterUs: Micros, fire: () => void): TimerHandle {
    const timer = new HarnessTimer(this.world, fire);
    this.world.await();
    this.world.at(this.world.nowUs + Math.max(0, Math.round(afterUs)), timer);
    return timer;
  }

  clearTimer(handle: TimerHandle): void {
    if (handle instanceof HarnessTimer) handle.clear();
  }
}

class HarnessTimer implements TimedEvent {
  private pending = true;

  constructor(
    private readonly world: World,
    private readonly fire: () => void,
  ) {}

  happen(): void {
    if (!this.pending || this.world.isAlone) return;
    this.clear();
    this.fire();
  }

  clear(): void {
    if (!this.pending) return;
    this.pending = false;
    this.world.wake();
  }
}

/** The machine that a node's timers belong to. It delays timers of a paused process and drops those of a dead one. */
export interface TimerOwner {
  /** Makes the current process handle `event` as soon as it is running. */
  deliver(event: { handle(): void }): void;
}

/**
 * One machine's clock, with a rate for its monotonic time and an offset for its wall clock. Its timers follow the rate,
 * also after it changes. The clock survives restarts of the machine's process.
 */
export class NodeClock implements Clock {
  /** Called after the wall clock has jumped. */
  onJump: (() => void) | undefined;
  private rate = 1;
  /** Virtual and local time when the rate last changed. */
  private sinceUs: Micros = 0;
  private localUs: Micros = 0;
  private wallOffsetMs = 0;
  private timers: NodeTimer[] = [];

  constructor(
    private readonly world: World,
    private readonly owner: TimerOwner,
  ) {}

  nowUs(): Micros {
    if (this.rate === 1) return this.localUs + this.world.nowUs - this.sinceUs;
    return this.localUs + Math.floor((this.world.nowUs - this.sinceUs) * this.rate);
  }

  wallMs(): number {
    return this.world.startMs + this.nowUs() / 1000 + this.wallOffsetMs;
  }

  setTimer(afterUs: Micros, fire: () => void): TimerHandle {
    const timer = new NodeTimer(this, this.nowUs() + Math.max(0, Math.round(afterUs)), fire);
    timer.position = this.timers.length;
    this.timers.push(timer);
    this.schedule(timer);
    return timer;
  }

  clearTimer(handle: TimerHandle): void {
    if (!(handle instanceof NodeTimer)) return;
    handle.cleared = true;
    this.remove(handle);
  }

  setRate(rate: number): void {
    this.localUs = this.nowUs();
    this.sinceUs = this.world.nowUs;
    this.rate = rate;
    for (const timer of this.timers) this.schedule(timer);
  }

  jumpWall(byMs: number): void {
    this.wallOffsetMs += byMs;
    this.onJump?.();
  }

  /** Drops all timers, because their process died. */
  forgetTimers(): void {
    for (const timer of this.timers) timer.position = -1;
    this.timers = [];
  }

  /** Called by a timer's scheduled event. Delivers the timer, unless it was cleared or rescheduled since. */
  expire(timer: NodeTimer): void {
    // Ignore stale events: a rate change schedules each timer again, and only the latest event counts.
    if (timer.position < 0 || timer.happensUs !== this.world.nowUs) return;
    this.remove(timer);
    this.owner.deliver(timer);
  }

  private schedule(timer: NodeTimer): void {
    timer.happensUs = this.virtualTimeOf(timer.dueUs);
    this.world.at(timer.happensUs, timer);
  }

  /** The earliest virtual time at which this clock shows at least `localUs`. */
  private virtualTimeOf(localUs: Micros): Micros {
    const now = this.world.nowUs;
    if (this.rate === 1) return Math.max(now, localUs - this.localUs + this.sinceUs);
    let virtual = this.sinceUs + Math.ceil((localUs - this.localUs) / this.rate);
    while (this.localUs + Math.floor((virtual - this.sinceUs) * this.rate) < localUs) virtual++;
    return Math.max(now, virtual);
  }

  private remove(timer: NodeTimer): void {
    if (timer.position < 0) return;
    const last = this.timers.pop();
    if (last && last !== timer) {
      this.timers[timer.position] = last;
      last.position = timer.position;
    }
    timer.position = -1;
  }
}

class NodeTimer implements TimedEvent {
  /** Index among the clock's timers; -1 once it fired or was cleared. */
  position = -1;
  /** Virtual time at which it fires, by the clock's current rate. */
  happensUs: Micros = 0;
  /** Whether the timer was cleared. A resumed process may still clear a timer that expired during the pause. */
  cleared = false;

  constructor(
    private readonly clock: NodeClock,
    /** Due time by the node's clock. */
    readonly dueUs: Micros,
    private readonly fire: () => void,
  ) {}

  happen(): void {
    this.clock.expire(this);
  }

  handle(): void {
    if (!this.cleared) this.fire();
  }
}
