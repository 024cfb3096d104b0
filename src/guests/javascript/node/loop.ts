import { AsyncResource } from 'node:async_hooks';
import { firstIndexWhere } from '../../../core/kernel/binary-search.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { IoEvent } from '../calls.js';
import type { SyscallClient } from './system.js';

export type Task = () => void;

export interface Alarm {
  readonly dueUs: Micros;
  readonly ring: Task;
}

/** A guest that is never idle ends its turn after this many rounds, so that time passes and input arrives. */
const ROUNDS_PER_TURN = 16;

/** The guest's event loop, with the phases of Node's: timers, input and output, immediates. */
export class EventLoop {
  /** The timers, sockets and other objects that keep the process alive. */
  readonly holders = new Set<object>();
  /** Event handlers, by the id of a stream, a listener or a sync. */
  readonly handlers = new Map<number, (event: IoEvent) => void>();
  readonly immediates = new Set<Task>();
  /** Sorted so that the earliest alarm is last. */
  private readonly alarms: Alarm[] = [];
  private readonly completions: Task[] = [];

  constructor(private readonly system: SyscallClient) {}

  get isAlive(): boolean {
    return this.holders.size > 0 || this.completions.length > 0;
  }

  hold(holder: object, holds: boolean): void {
    if (holds) this.holders.add(holder);
    else this.holders.delete(holder);
  }

  setAlarm(afterUs: Micros, ring: Task): Alarm {
    const alarm = { dueUs: this.system.nowUs() + afterUs, ring };
    this.alarms.splice(this.indexOf(alarm.dueUs), 0, alarm);
    return alarm;
  }

  clearAlarm(alarm: Alarm): void {
    const index = this.alarms.indexOf(alarm, this.indexOf(alarm.dueUs));
    if (index >= 0) this.alarms.splice(index, 1);
  }

  /** Runs the callback in the next I/O phase, as Node does after work in its thread pool. */
  complete(task: Task): void {
    const resource = new AsyncResource('Completion');
    this.completions.push(() => resource.runInAsyncScope(task));
  }

  /**
   * Yields the callbacks in order while the process is alive. The caller must drain all ticks and microtasks between
   * two callbacks.
   */
  *tasks(): Generator<Task, void> {
    const { system, alarms, completions, immediates } = this;
    for (let rounds = 0; this.isAlive; ) {
      const nowUs = system.nowUs();
      while ((alarms.at(-1)?.dueUs ?? Infinity) <= nowUs) yield (alarms.pop() as Alarm).ring;
      if (!this.isAlive) return;
      const isBusy = completions.length > 0 || immediates.size > 0;
      if (!isBusy || ++rounds === ROUNDS_PER_TURN) {
        rounds = 0;
        for (const event of system.wait(isBusy ? nowUs : alarms.at(-1)?.dueUs))
          yield () => this.handlers.get(event.id)?.(event);
      }
      yield* completions.splice(0);
      for (const task of [...immediates]) if (immediates.delete(task)) yield task;
    }
  }

  /** The index of the first alarm that is due at or before `dueUs`. */
  private indexOf(dueUs: Micros): number {
    return firstIndexWhere(this.alarms, (alarm) => alarm.dueUs <= dueUs);
  }
}
