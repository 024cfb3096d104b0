import { setTimeout as wait } from 'node:timers/promises';
import type Docker from 'dockerode';
import { AssayError } from '../../../core/kernel/errors.js';
import { SIGTERM, type StopSignal } from '../../../core/kernel/stop-signals.js';
import { type Micros, msFromUs } from '../../../core/kernel/units.js';
import type { Clock } from '../../../core/ports/clock.js';
import { isCleanStop } from '../../crashes/rule.js';
import { exitsWithin } from '../../graceful-stop.js';
import { oneAtATime } from '../../one-at-a-time.js';
import type { Engine } from '../engine/engine.js';

/** A fault's demand that the server's process stay killed (`down`) or paused. If there are both kinds, `down` wins. */
export type DownOrPaused = 'down' | 'paused';

export type ProcessState = 'running' | 'paused' | 'stopped';

/** A process exit that neither a fault nor the run's shutdown caused. */
export interface UnexpectedExit {
  readonly exitCode: number;
  /** Whether the kernel killed a process of the container because memory ran out. */
  readonly outOfMemory: boolean;
  /**
   * When the harness asked the engine to start the process, in milliseconds of the harness's wall clock. The engine's
   * own start time is not used, because the engine records it too late.
   */
  readonly startedMs: number;
  /** Time of the end, in milliseconds of the engine's wall clock. */
  readonly endedMs: number;
}

/** Time in which the engine must bring the process into the wanted state. */
const STATE_TIMEOUT_MS = 10_000;
const STEP_AGAIN_MS = 100;

/** Exit codes after SIGKILL. The engine reports 255 if it lost the real code. */
const KILLED_CODES: ReadonlySet<number> = new Set([137, 255]);

/**
 * A server's process across its restarts. It is killed, paused and started as the faults in force require, and each
 * unexpected exit is reported once.
 *
 * All changes and checks go through one queue. It is therefore harmless if the engine's events arrive late: an event
 * only queues a check, and the check knows whether the exit was requested.
 */
export class ServerProcess {
  /**
   * Whether the server may have a reason to exit: it is no member of the cluster, or a fault is damaging its disk. It
   * then stays down until it is asked to run again. Its exit is reported like any other.
   */
  mayEnd = false;
  /** How many holds have been released. If this count changes, a restart may be in progress. */
  releases = 0;
  /** When each start was requested, by the harness's wall clock. */
  readonly startsMs: number[] = [];
  /** When each fault sent the stop signal, by the same clock. */
  private readonly signalsMs: number[] = [];
  /** The signal that those faults sent. */
  private sentSignal = SIGTERM;
  /** Awaited before each start. */
  beforeStart: (() => Promise<void> | undefined) | undefined;
  /** Called after each start. */
  onStart: (() => void) | undefined;
  /** Holds of the faults in force. The server runs again when the last one is released. */
  private readonly holds = new Map<symbol, DownOrPaused>();
  private readonly enqueue = oneAtATime();
  /** Whether a process was started whose end has not been seen yet. */
  private isAlive = false;
  /** The request that was sent to end the process, if any. */
  private endRequest: 'kill' | 'stop' | undefined;
  /** Whether the last process crashed. A crashed server stays down until a later fault kills it and is undone. */
  private hasCrashed = false;
  private isStopping = false;

  constructor(
    private readonly engine: Pick<Engine, 'ask'>,
    private readonly container: string,
    /**
     * Called before the next process starts, so that the log still ends with the crashed one. If it gives a pause, the
     * server starts again after that.
     */
    private readonly onUnexpectedExit: (end: UnexpectedExit) => Promise<Micros | undefined>,
  ) {}

  /** Starts the server for the first time. */
  start(): Promise<void> {
    return this.enqueue(async () => {
      await this.beforeStart?.();
      this.startsMs.push(Date.now());
      await this.engine.ask(`start ${this.container}`, (docker) => docker.getContainer(this.container).start());
      this.isAlive = true;
      this.onStart?.();
    });
  }

  /** Whether any fault holds the process in this state. */
  isHeld(hold: DownOrPaused): boolean {
    return [...this.holds.values()].includes(hold) || (hold === 'down' && this.isAlive && this.wasTerminated());
  }

  /** Adds a hold and waits until the process is in the state that all holds require together. */
  async hold(hold: DownOrPaused): Promise<symbol> {
    const token = Symbol(hold);
    this.holds.set(token, hold);
    await this.reachWantedState();
    return token;
  }

  /** Runs `act` and then adds a hold. Changes that other faults request meanwhile wait for both. */
  async holdAfter<Result>(hold: DownOrPaused, act: () => Promise<Result>): Promise<{ token: symbol; result: Result }> {
    const token = Symbol(hold);
    const result = await this.enqueue(async () => {
      const result = await act();
      this.holds.set(token, hold);
      return result;
    });
    await this.reachWantedState();
    return { token, result };
  }

  /** Holds the process down, after it has had the signal and `graceMs` to exit. The result is whether it did. */
  holdGracefully(clock: Clock, signal: StopSignal, graceMs: number): Promise<{ token: symbol; result: boolean }> {
    return this.holdAfter('down', async () => {
      if ((await this.checkState()) === 'stopped') return true;
      this.signalsMs.push(Date.now());
      this.sentSignal = signal;
      await this.order('signal', (container) => container.kill({ signal: signal.number }));
      return exitsWithin(clock, graceMs, async () => !this.isStopping && (await this.checkState()) !== 'stopped');
    });
  }

  /** Whether a fault had sent the stop signal to the process of that time. Default: now. */
  wasTerminated(atMs = Number.POSITIVE_INFINITY): boolean {
    const startedMs = this.startsMs.findLast((startMs) => startMs <= atMs) ?? 0;
    return this.signalsMs.some((signalMs) => startedMs < signalMs && signalMs <= atMs);
  }

  async release(token: symbol): Promise<void> {
    this.holds.delete(token);
    this.releases++;
    await this.reachWantedState();
  }

  /** Restarts a process that exited while {@link mayEnd} was set, unless a fault holds it down. */
  async ensureState(): Promise<void> {
    await this.reachWantedState();
  }

  /**
   * Returns the process's state once all changes queued before this call are done. If the process has crashed, the
   * crash is reported before this resolves.
   */
  examine(): Promise<ProcessState> {
    return this.enqueue(() => this.checkState());
  }

  /** Sends the container's stop signal, then SIGKILL if the process does not end in time. */
  async stop(graceSeconds: number): Promise<void> {
    this.holds.clear();
    this.isStopping = true;
    await this.enqueue(async () => {
      for (let attempt = 0; attempt < 10 && (await this.checkState()) === 'paused'; attempt++) {
        if (await this.order('unpause', (container) => container.unpause())) await wait(STEP_AGAIN_MS);
      }
      if ((await this.checkState()) === 'stopped') return;
      this.endRequest = 'stop';
      const refusal = await this.order('stop', (container) => container.stop({ t: graceSeconds }));
      if ((await this.checkState()) !== 'stopped' && refusal) throw refusal;
    });
  }

  /** The process's current state, from the engine. */
  async inspect(): Promise<UnexpectedExit & { readonly state: ProcessState }> {
    const { State } = await this.engine.ask(`inspect ${this.container}`, (docker) =>
      docker.getContainer(this.container).inspect(),
    );
    return {
      state: State.Paused ? 'paused' : State.Running ? 'running' : 'stopped',
      exitCode: State.ExitCode,
      outOfMemory: State.OOMKilled,
      startedMs: this.startsMs.at(-1) ?? 0,
      endedMs: Date.parse(State.FinishedAt),
    };
  }

  private reachWantedState(): Promise<void> {
    return this.enqueue(async () => {
      const wanted: ProcessState = this.isHeld('down') ? 'stopped' : this.isHeld('paused') ? 'paused' : 'running';
      const untilMs = performance.now() + STATE_TIMEOUT_MS;
      let refusal: unknown;
      for (let attempt = 1; ; attempt++) {
        const state = await this.checkState();
        if (wanted === 'stopped') this.hasCrashed = false;
        // Start a server that is allowed to exit (such as a removed member) only once. If it then ends by itself, leave
        // it down.
        const hasEnded = this.mayEnd && state === 'stopped' && attempt > 1;
        if (state === wanted || this.hasCrashed || hasEnded) return;
        if (performance.now() > untilMs) {
          throw new AssayError('harness', `${this.container} does not become ${wanted}`, undefined, { cause: refusal });
        }
        if (attempt > 2) await wait(STEP_AGAIN_MS);
        refusal = await this.step(state, wanted);
      }
    });
  }

  /** Takes one step from `state` towards `wanted`. Returns the engine's error, if there was one. */
  private async step(state: ProcessState, wanted: ProcessState): Promise<AssayError | undefined> {
    if (wanted === 'stopped') {
      this.endRequest = 'kill';
      const refusal = await this.order('kill', (container) => container.kill({ signal: 'SIGKILL' }));
      for (let waited = 0; waited < 100; waited++) {
        if ((await this.inspect()).state === 'stopped') break;
        await wait(20);
      }
      return refusal;
    }
    if (state === 'stopped') {
      this.endRequest = undefined;
      await this.beforeStart?.();
      this.startsMs.push(Date.now());
      const refusal = await this.order('start', (container) => container.start());
      this.isAlive ||= refusal === undefined;
      if (refusal === undefined) this.onStart?.();
      return refusal;
    }
    if (wanted === 'paused') return await this.order('pause', (container) => container.pause());
    return await this.order('unpause', (container) => container.unpause());
  }

  /**
   * Sends one request to the engine and returns its error, if there was one. The engine rejects requests that no longer
   * fit the process's state, for example if the process has just ended. The caller checks the state again.
   */
  private async order(
    what: string,
    action: (container: Docker.Container) => Promise<unknown>,
  ): Promise<AssayError | undefined> {
    try {
      await this.engine.ask(`${what} ${this.container}`, (docker) => action(docker.getContainer(this.container)));
      return undefined;
    } catch (error) {
      if (error instanceof AssayError && error.code === 'harness') return error;
      throw error;
    }
  }

  /** Reads the state and reports a crash. Runs only inside `enqueue`. */
  private async checkState(): Promise<ProcessState> {
    const { state, ...end } = await this.inspect();
    const wasAlive = this.isAlive;
    this.isAlive = state !== 'stopped';
    if (this.isAlive || !wasAlive) return state;
    // After a kill request, only SIGKILL's exit code counts as requested. Any other code means that the process crashed
    // before the signal arrived.
    const wasRequested = this.endRequest === 'stop' || (this.endRequest === 'kill' && KILLED_CODES.has(end.exitCode));
    if (wasRequested || (this.wasTerminated() && isCleanStop({ kind: 'exited', code: end.exitCode }, this.sentSignal)))
      return state;
    this.hasCrashed = !this.mayEnd;
    const pauseUs = await this.onUnexpectedExit(end);
    if (pauseUs === undefined) return state;
    this.hasCrashed = false;
    await wait(msFromUs(pauseUs));
    return this.isHeld('down') || this.isStopping || (await this.step(state, 'running')) ? state : 'running';
  }
}
