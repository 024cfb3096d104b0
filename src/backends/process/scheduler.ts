import type { Micros } from '../../core/kernel/units.js';
import type { Clock, TimerHandle } from '../../core/ports/clock.js';
import { EventQueue, type Scheduler, type TimedEvent } from '../network/event-queue.js';

/** The most events to handle before yielding to the event loop. */
const EVENTS_PER_TURN = 5000;

/** An event that holds memory while it waits. */
export interface SizedEvent extends TimedEvent {
  readonly size?: number;
}

/** Fires events in real time, never early. A late event still sees its scheduled time as `nowUs`. */
export class RealScheduler implements Scheduler {
  nowUs: Micros = 0;
  /** Total size of the queued events. */
  size = 0;
  /** The scheduler's time as a `Clock`. Probes that use it get the same results however busy the machine is. */
  readonly clock: Clock;
  private readonly queue = new EventQueue();
  /** When `turn` is next scheduled to run. */
  private dueUs = Number.POSITIVE_INFINITY;
  private cancelTurn = () => {};
  private isStopped = false;

  constructor(
    private readonly real: Clock,
    private readonly onError: (error: unknown) => void,
  ) {
    this.clock = {
      nowUs: () => this.nowUs,
      wallMs: () => real.wallMs(),
      setTimer: (afterUs, fire) => {
        const event = { happen: fire };
        this.at(this.nowUs + afterUs, event);
        return event;
      },
      clearTimer: (handle: TimerHandle) => {
        (handle as TimedEvent).happen = () => {};
      },
    };
  }

  /** Advances {@link nowUs} to the real time. Otherwise it stands still between events. */
  catchUp(): void {
    this.nowUs = this.real.nowUs();
  }

  at(timeUs: Micros, event: SizedEvent): void {
    if (this.isStopped) return;
    this.size += event.size ?? 0;
    this.queue.push(timeUs, event);
    if (timeUs < this.dueUs) this.planTurn(timeUs);
  }

  /** How long the next event is overdue. */
  behindUs(): Micros {
    return this.queue.size === 0 ? 0 : Math.max(0, this.real.nowUs() - this.queue.nextTimeUs());
  }

  /** Drops all queued events, and ignores new ones. */
  stop(): void {
    this.isStopped = true;
    this.cancelTurn();
    while (this.queue.pop());
    this.size = 0;
  }

  private planTurn(timeUs: Micros): void {
    this.cancelTurn();
    const afterUs = timeUs - this.real.nowUs();
    if (afterUs > 0) {
      const timer = this.real.setTimer(afterUs, this.turn);
      this.cancelTurn = () => this.real.clearTimer(timer);
      this.dueUs = timeUs;
    } else {
      const immediate = setImmediate(this.turn);
      this.cancelTurn = () => clearImmediate(immediate);
      this.dueUs = Number.NEGATIVE_INFINITY;
    }
  }

  private readonly turn = (): void => {
    const { queue } = this;
    const untilUs = this.real.nowUs();
    this.dueUs = Number.NEGATIVE_INFINITY;
    for (let left = EVENTS_PER_TURN; left > 0 && queue.size > 0 && queue.nextTimeUs() <= untilUs; left--) {
      this.nowUs = queue.nextTimeUs();
      const event = queue.pop() as SizedEvent;
      this.size -= event.size ?? 0;
      try {
        event.happen();
      } catch (error) {
        this.onError(error);
      }
    }
    this.nowUs = untilUs;
    this.dueUs = Number.POSITIVE_INFINITY;
    if (queue.size > 0) this.planTurn(queue.nextTimeUs());
  };
}
