import { AssayError } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import { EventQueue, type Scheduler, type TimedEvent } from '../network/event-queue.js';
import type { PowerFailureLosses } from './files/file-system.js';
import type { MessageGate } from './message-gate.js';
import type { Wiretap } from './wiretap.js';

/**
 * How many microtask turns pass between an event that resumed the harness's code and the next event.
 *
 * That code (clients, nemeses, the runner) is async, and the turns let it reach its next request or sleep. The language
 * fixes the order of microtasks, so any number of turns is deterministic. Code that needs more turns continues a few
 * events later.
 */
const TURNS = 5;

/** Further turns for the longer chains of promises between a guest's answer and its client. */
const LINGERING_TURNS = 30;

/** The same from one step in Raft's words to the next, between which no event may happen. */
const TURNS_OF_STEPS = 80;

/** Events between two yields to Node's event loop, for signals, progress output and aborts. */
const EVENTS_PER_PAUSE = 20_000;

/**
 * Events between two calls of `onBusy`. The callback exists so that real time never has to trigger a yield to the event
 * loop, which would change the order of events.
 */
const EVENTS_PER_CALL = 16;

/** If the harness's code goes this long in real time without waiting for an event, the simulation counts as stuck. */
const STALLED_MS = 10_000;

/** The total real time that one simulation waits for its nodes' real timers and file I/O. */
const PATIENCE_MS = 500;

/** The most that one turn of Node's event loop counts for these limits. A longer one may have stood at a breakpoint. */
const LONGEST_TURN_MS = 20;

export const DEFAULT_START_DATE_MS = Date.UTC(2025, 0, 1);

const SETTLED = Promise.resolve();

/** What an `DebugObserver` is told while events happen. */
export interface EventObserver {
  /** Called with the time of the next event. If it throws, the simulation ends. */
  beforeEvent(timeUs: Micros): void;
  /** Called when a guest has a new process, before its first turn. */
  onProcess(node: NodeId): void;
  /** Called in place of the power failure of a node's disk, after the process has died. It must call `losePower`, once. */
  onPowerFailure(disk: object, losePower: () => PowerFailureLosses): PowerFailureLosses;
}

/** Virtual time: the queue of events, and the harness's code that waits for them. */
export class World implements Scheduler {
  nowUs: Micros = 0;
  /** What the wall clocks show at the time 0. */
  startMs = DEFAULT_START_DATE_MS;
  readonly queue = new EventQueue();
  wiretap: Wiretap | undefined;
  /** Only in a run with steps in Raft's words. */
  gate: MessageGate | undefined;
  /** Whether {@link runAlone} has taken over. The harness's timers then never fire. */
  isAlone = false;
  /** How many sleeps and requests the harness is waiting for. Only an event can resolve these promises. */
  private awaited = 0;
  private woken = false;
  private extraTurns = 0;
  private running = false;
  private isPauseDue = false;
  private readonly outsideWork = new Set<() => boolean>();
  private patienceMs = PATIENCE_MS;

  /**
   * @param alwaysLingers for a run with few events. The next one may be far away, so the harness's code must not be left
   * waiting for it.
   */
  constructor(
    private readonly onBusy: () => void = () => {},
    public alwaysLingers = false,
    readonly onlooker?: EventObserver,
  ) {}

  at(timeUs: Micros, event: TimedEvent): void {
    this.queue.push(timeUs, event);
  }

  /** Call when the harness begins to wait for an event. */
  await(): void {
    this.awaited++;
  }

  /** Call within an event, before it resolves a promise of the harness. */
  wake(): void {
    this.awaited--;
    this.woken = true;
  }

  /** Call within an event that may resolve promises: the harness's code then runs before the next event. */
  linger(): void {
    this.woken = true;
    this.extraTurns = LINGERING_TURNS;
  }

  /**
   * Yields to Node's event loop before the next event: once, and then for as long as `isBusy` returns true and {@link
   * PATIENCE_MS} is not used up.
   */
  pause(isBusy: () => boolean): void {
    this.outsideWork.add(isBusy);
    this.isPauseDue = true;
  }

  /**
   * Processes events until `main` ends.
   *
   * @throws AssayError `harness` if `main` waits for something that no event will bring; the signal's reason if it is
   * aborted; any error of `main`
   */
  async run<T>(main: () => Promise<T>, signal: AbortSignal): Promise<T> {
    if (this.running) throw new AssayError('harness', 'the simulator is already running: only one run() at a time');
    this.running = true;
    try {
      let ended = false;
      const result = main().finally(() => {
        ended = true;
      });
      // Avoid an unhandled rejection: the `return` below awaits the result, but possibly a few turns later.
      result.catch(() => {});
      const isEnded = () => ended;
      while (!isEnded()) {
        await this.turnEvents(isEnded, signal);
        await macrotask();
        if (this.outsideWork.size > 0) await this.waitForOutsideWork();
        signal.throwIfAborted();
        if (this.awaited === 0) await this.waitForMain(isEnded);
      }
      return await result;
    } finally {
      this.running = false;
    }
  }

  /**
   * Lets the nodes go on without the harness, until `isDone` or for `mostUs`. No client sends a new request, and no fault
   * begins or ends. The run cannot go on afterwards.
   */
  runAlone(isDone: () => boolean, mostUs: Micros): void {
    const { queue } = this;
    const untilUs = this.nowUs + mostUs;
    this.isAlone = true;
    while (!isDone() && queue.size > 0 && queue.nextTimeUs() <= untilUs) this.next();
  }

  /**
   * Processes events for a while, and lets the harness's code run in between. This is the hottest loop, so it uses
   * callbacks: a thousand awaits would cost more than the events.
   */
  private turnEvents(isEnded: () => boolean, signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      let events = 0;
      let turns = 0;
      const turn = () => {
        if (++turns < TURNS + (this.gate ? TURNS_OF_STEPS : this.extraTurns)) {
          SETTLED.then(turn);
          return;
        }
        turns = 0;
        this.extraTurns = this.alwaysLingers ? LINGERING_TURNS : 0;
        this.woken = false;
        try {
          while (!this.woken) {
            if (this.isPauseDue || isEnded() || this.awaited === 0 || ++events > EVENTS_PER_PAUSE) {
              this.isPauseDue = false;
              resolve();
              return;
            }
            this.onlooker?.beforeEvent(this.queue.nextTimeUs());
            this.next();
            if (events % EVENTS_PER_CALL !== 0) continue;
            this.onBusy();
            if (signal.aborted) return resolve();
          }
          SETTLED.then(turn);
        } catch (error) {
          reject(error);
        }
      };
      SETTLED.then(turn);
    });
  }

  private async waitForOutsideWork(): Promise<void> {
    while (this.patienceMs > 0 && [...this.outsideWork].some((isBusy) => isBusy())) {
      const start = performance.now();
      await macrotask();
      this.patienceMs -= waitedMs(start);
    }
    this.outsideWork.clear();
  }

  private next(): void {
    this.nowUs = this.queue.nextTimeUs();
    this.queue.pop()?.happen();
  }

  /**
   * Waits until `main` ends or waits for an event again. Meanwhile `main` runs its own code or does real I/O, and
   * virtual time stands still.
   */
  private async waitForMain(isEnded: () => boolean): Promise<void> {
    for (let stalledMs = 0; !isEnded() && this.awaited === 0; ) {
      const start = performance.now();
      await macrotask();
      stalledMs += waitedMs(start);
      if (stalledMs > STALLED_MS) {
        throw new AssayError(
          'harness',
          `the simulation is stuck at ${this.nowUs} µs: Assay is waiting for something that no pending event can cause`,
          'Code that runs in the simulator may wait only for the cluster’s clock and requests.',
        );
      }
    }
  }
}

function waitedMs(sinceMs: number): number {
  return Math.min(LONGEST_TURN_MS, performance.now() - sinceMs);
}

function macrotask(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}
