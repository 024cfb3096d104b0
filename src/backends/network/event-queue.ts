import type { Micros } from '../../core/kernel/units.js';

/** An event that a {@link Scheduler} fires at a set time. */
export interface TimedEvent {
  happen(): void;
}

/** Fires events in time order: virtual time in the simulator, real time for processes. */
export interface Scheduler {
  /** During an event, the time for which it was scheduled. */
  readonly nowUs: Micros;
  at(timeUs: Micros, event: TimedEvent): void;
}

/**
 * Events, ordered by time and, within one microsecond, by the order of their scheduling. A binary heap
 * over parallel arrays, so that scheduling allocates nothing.
 */
export class EventQueue {
  private readonly times: number[] = [];
  /**
   * The sequence number of each event. It orders events of the same time, so that a seed gives the same order
   * everywhere.
   */
  private readonly sequences: number[] = [];
  private readonly events: TimedEvent[] = [];
  private scheduled = 0;

  get size(): number {
    return this.events.length;
  }

  push(timeUs: Micros, event: TimedEvent): void {
    const { times, sequences, events } = this;
    const sequence = this.scheduled++;
    let at = events.length;
    times.push(timeUs);
    sequences.push(sequence);
    events.push(event);
    while (at > 0) {
      const parent = (at - 1) >> 1;
      const parentTime = times[parent] as number;
      // Stop on a tie too: the new event has the highest sequence number, so it sorts after events with the same time.
      if (parentTime <= timeUs) break;
      times[at] = parentTime;
      sequences[at] = sequences[parent] as number;
      events[at] = events[parent] as TimedEvent;
      at = parent;
    }
    times[at] = timeUs;
    sequences[at] = sequence;
    events[at] = event;
  }

  /** Time of the next event. Only valid while the queue is not empty. */
  nextTimeUs(): Micros {
    return this.times[0] as number;
  }

  /** Removes and returns the next event. */
  pop(): TimedEvent | undefined {
    const { times, sequences, events } = this;
    const first = events[0];
    const event = events.pop();
    if (event === undefined || first === undefined) return undefined;
    const time = times.pop() as number;
    const sequence = sequences.pop() as number;
    const size = events.length;
    if (size === 0) return event;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= size) break;
      const right = child + 1;
      if (right < size && this.before(right, child)) child = right;
      const childTime = times[child] as number;
      if (childTime > time || (childTime === time && (sequences[child] as number) > sequence)) break;
      times[at] = childTime;
      sequences[at] = sequences[child] as number;
      events[at] = events[child] as TimedEvent;
      at = child;
    }
    times[at] = time;
    sequences[at] = sequence;
    events[at] = event;
    return first;
  }

  private before(left: number, right: number): boolean {
    const leftTime = this.times[left] as number;
    const rightTime = this.times[right] as number;
    return (
      leftTime < rightTime ||
      (leftTime === rightTime && (this.sequences[left] as number) < (this.sequences[right] as number))
    );
  }
}
