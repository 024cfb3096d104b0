import type { Micros } from '../../core/kernel/units.js';
import type { Clock, TimerHandle } from '../../core/ports/clock.js';
import { EventQueue, type Scheduler, type TimedEvent } from '../network/event-queue.js';

/** Events before the harness's other work gets a turn. */
const EVENTS_PER_TURN = 5000;

/** An event that holds memory while it waits. */
export interface SizedEvent extends TimedEvent {
  readonly size?: number;
}

/** Makes events happen in real time, never early. An event that is late still sees the time for which it was scheduled. */
export class RealScheduler implements Scheduler {
  nowUs: Micros = 0;
  /** The sizes of all events that wait. */
  size = 0;
  /** The scheduler's time as a clock, with which probes measure the same however busy the machine is. */
  readonly clock: Clock;
  private readonly queue = new EventQueue();
  /** When the next turn is due. */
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

  /** Sets {@link nowUs} to the real time. Between events it stands still otherwise. */
  catchUp(): void {
    this.nowUs = this.real.nowUs();
  }

  at(timeUs: Micros, event: SizedEvent): void {
    if (this.isStopped) return;
    this.size += event.size ?? 0;
    this.queue.push(timeUs, event);
    if (timeUs < this.dueUs) this.planTurn(timeUs);
  }

  /** How long the next event has been due. */
  behindUs(): Micros {
    return this.queue.size === 0 ? 0 : Math.max(0, this.real.nowUs() - this.queue.nextTimeUs());
  }

  /** No event happens from now on. */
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
