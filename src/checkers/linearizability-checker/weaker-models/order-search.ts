import { CompiledModel, ILLEGAL_STEP } from '../compiled-model.js';
import { type Model, NEVER } from '../model.js';
import { VisitedConfigurations } from '../visited-configurations.js';
import { type Guarantee, READ_BIT, UPDATE_BIT } from './guarantees.js';
import { type Prerequisites, prerequisitesOf, type SessionHistory } from './sessions.js';
import type { Decision } from './version-order.js';

/**
 * Periods in which only the order of the sessions matters, ascending and disjoint. Outside of them, operations also
 * respect the times of their calls and returns.
 */
export type RelaxedPeriods = readonly (readonly [from: number, to: number])[];

/**
 * The general search for an order: Wing & Gong's search, constrained by session order instead of real time. An
 * observation is added as soon as it is possible, because moving it earlier keeps any valid order valid. Among the
 * updates that may come next, the search first tries one that produces the result of a waiting observation, then the
 * one that was called first. Dead-end configurations are cached and compared exactly.
 *
 * With `windows`, it tries only orders that respect real time outside the windows. A history that is linearizable
 * except at a few places has such an order, which is then found quickly. Finding none proves nothing.
 *
 * The search can be paused and continued.
 */
export class OrderSearch<State, Input, Output> {
  /** Number of configurations visited so far. */
  visited = 0;
  /** Memory used by the visited configurations, in 32-bit words. */
  memory = 0;
  private readonly model: CompiledModel<State, Input, Output>;
  private readonly prerequisites: Prerequisites;
  /**
   * Whether every operation waits for all earlier ones of its process, so that only the process's next one is possible.
   */
  private readonly strict: boolean;
  /** The state of each key. */
  private readonly states: Int32Array;
  private readonly done: Uint8Array;
  /** The operations of each process. */
  private readonly sessions: number[][];
  /**
   * For each process: how many of its operations are in the order (`doneCount`), and the length of the prefix of its
   * session that is completely in the order (`started`).
   */
  private readonly doneCount: Int32Array;
  private readonly started: Int32Array;
  /**
   * For each process: how many of its awaited operations (see {@link Prerequisites}), counted from the first, are in
   * the order.
   */
  private readonly met: Int32Array;
  private readonly sessionIndex: Int32Array;
  private readonly awaitedIndex: Int32Array;
  private remaining = 0;
  private readonly trail: { readonly op: number; readonly state: number }[] = [];
  private readonly frames: Frame[] = [];
  private readonly seen = new VisitedConfigurations();
  private outcome: Decision | undefined;
  /** The current time. Operations called later are not possible yet. */
  private now = Number.POSITIVE_INFINITY;
  private furthest = -1;
  private readonly calls: Float64Array;
  private readonly returns: Float64Array;
  /** The value of {@link now} at the furthest point that the search has reached. */
  stuckAt = Number.NEGATIVE_INFINITY;

  constructor(
    model: Model<State, Input, Output>,
    private readonly history: SessionHistory<Input, Output>,
    guarantee: Guarantee,
    private readonly windows?: RelaxedPeriods,
  ) {
    const { size, inputs, outputs, returned, processes, keys } = history;
    const ranks = Int32Array.from(returned, (known) => (known === 1 ? 0 : NEVER));
    this.model = new CompiledModel(model, { size, inputs, outputs, callRank: ranks, returnRank: ranks });
    this.prerequisites = prerequisitesOf(history, guarantee);
    this.strict = (guarantee.before & guarantee.after) === (READ_BIT | UPDATE_BIT);
    this.states = new Int32Array(keys).fill(this.model.initial);
    this.done = new Uint8Array(size);
    this.doneCount = new Int32Array(processes);
    this.started = new Int32Array(processes);
    this.met = new Int32Array(processes);
    this.sessionIndex = new Int32Array(size);
    this.awaitedIndex = new Int32Array(size).fill(-1);
    this.sessions = Array.from({ length: processes }, () => []);
    for (let op = 0; op < size; op++) {
      this.sessionIndex[op] = (this.sessions[history.process[op] as number] as number[]).push(op) - 1;
      if (returned[op] === 1) this.remaining++;
    }
    for (const awaited of this.prerequisites.awaited) {
      for (let index = 0; index < awaited.length; index++) this.awaitedIndex[awaited[index] as number] = index;
    }
    this.calls = stretched(history.calls, windows, 0);
    this.returns = stretched(history.returns, windows, 1);
    this.enter(0);
  }

  /** Visits about `configurations` more. Returns `undefined` if that was not enough. */
  run(configurations: number): Decision | undefined {
    const end = this.visited + configurations;
    while (this.outcome === undefined && this.visited < end) this.advance();
    return this.outcome;
  }

  /** Tries the next move of the current configuration, or leaves the configuration if there is none. */
  private advance(): void {
    const frame = this.frames.at(-1);
    if (frame === undefined) {
      this.outcome = { verdict: 'violated', operations: [] };
      return;
    }
    const op = frame.moves[frame.cursor++];
    if (op === undefined) {
      this.frames.pop();
      this.undo(frame.trailStart);
      return;
    }
    const trailStart = this.trail.length;
    this.put(op);
    this.enter(trailStart);
  }

  private enter(trailStart: number): void {
    this.visited++;
    const waiting: number[] = [];
    const moves: number[] = [];
    for (let again = true; again; ) {
      again = false;
      this.updateTime();
      waiting.length = 0;
      moves.length = 0;
      for (let process = 0; process < this.sessions.length; process++) {
        if (this.advanceSession(process, waiting, moves)) again = true;
      }
      if (this.windows && this.trail.length > this.furthest) {
        this.furthest = this.trail.length;
        this.stuckAt = this.now;
      }
    }
    if (this.remaining === 0) {
      this.outcome = { verdict: 'holds', order: this.trail.map(({ op }) => op) };
      return;
    }
    const configuration = this.configuration();
    if (!this.seen.add(configuration, 0, [])) {
      this.undo(trailStart);
      return;
    }
    this.memory += configuration.length;
    this.frames.push({ trailStart, moves: this.ranked(moves, waiting), cursor: 0 });
  }

  /**
   * Adds the observations of a process that are possible now, and lists its other possible or waiting operations.
   * Returns true if it added any.
   */
  private advanceSession(process: number, waiting: number[], moves: number[]): boolean {
    const { model, history } = this;
    const line = this.sessions[process] as readonly number[];
    let found = false;
    this.catchUp(process);
    for (let index = this.started[process] as number; index < line.length; index++) {
      const op = line[index] as number;
      if (this.done[op] === 1) continue;
      if (
        (this.prerequisites.needs[op] as number) <= (this.met[process] as number) &&
        (this.calls[op] as number) <= this.now
      ) {
        const operationClass = model.classOf[op] as number;
        const state = this.states[history.key[op] as number] as number;
        const next = model.step(state, operationClass);
        if (next === ILLEGAL_STEP) waiting.push(op);
        else if (model.readOnly[operationClass]) {
          this.put(op);
          this.catchUp(process);
          found = true;
          continue;
        } else if (history.returned[op] === 1 || next !== state) moves.push(op);
      }
      if (this.strict && history.returned[op] === 1) break;
    }
    return found;
  }

  /** Sets the current time to the first return that is still to come. */
  private updateTime(): void {
    if (this.windows === undefined) return;
    this.now = Number.POSITIVE_INFINITY;
    for (let process = 0; process < this.sessions.length; process++) {
      const line = this.sessions[process] as readonly number[];
      this.catchUp(process);
      for (let index = this.started[process] as number; index < line.length; index++) {
        const op = line[index] as number;
        if (this.done[op] === 1 || this.history.returned[op] === 0) continue;
        this.now = Math.min(this.now, this.returns[op] as number);
        break;
      }
    }
  }

  private catchUp(process: number): void {
    const line = this.sessions[process] as readonly number[];
    let started = this.started[process] as number;
    while (started < line.length && this.done[line[started] as number] === 1) started++;
    this.started[process] = started;
    const awaited = this.prerequisites.awaited[process] as readonly number[];
    let met = this.met[process] as number;
    while (met < awaited.length && this.done[awaited[met] as number] === 1) met++;
    this.met[process] = met;
  }

  private ranked(moves: readonly number[], waiting: readonly number[]): number[] {
    return this.windows === undefined ? this.byUse(moves, waiting) : this.byUrgency(moves);
  }

  /**
   * Sorts moves: first those that produce the result of a waiting observation, then those that returned, then by their
   * calls.
   */
  private byUse(moves: readonly number[], waiting: readonly number[]): number[] {
    const { model, history } = this;
    const rank = (move: number): number => {
      const key = history.key[move] as number;
      const next = model.step(this.states[key] as number, model.classOf[move] as number);
      const shows = waiting.some(
        (op) => history.key[op] === key && model.step(next, model.classOf[op] as number) !== ILLEGAL_STEP,
      );
      return (shows ? 0 : 1) + (history.returned[move] === 1 ? 0 : 2);
    };
    return moves
      .map((move) => ({ move, rank: rank(move) }))
      .sort((left, right) => left.rank - right.rank || left.move - right.move)
      .map(({ move }) => move);
  }

  /**
   * Sorts moves by their returns. Of several moves with the same input and output, keeps only the one that returns
   * first.
   */
  private byUrgency(moves: readonly number[]): number[] {
    const first = new Map<number, number>();
    const returns = (op: number) => this.returns[op] as number;
    for (const move of moves) {
      const twin = first.get(this.model.classOf[move] as number);
      if (twin === undefined || returns(move) < returns(twin)) first.set(this.model.classOf[move] as number, move);
    }
    return [...first.values()].sort((left, right) =>
      returns(left) === returns(right) ? left - right : returns(left) < returns(right) ? -1 : 1,
    );
  }

  private put(op: number): void {
    const { model, history } = this;
    const key = history.key[op] as number;
    const state = this.states[key] as number;
    this.trail.push({ op, state });
    this.states[key] = model.step(state, model.classOf[op] as number);
    this.done[op] = 1;
    const process = history.process[op] as number;
    this.doneCount[process] = (this.doneCount[process] as number) + 1;
    if (history.returned[op] === 1) this.remaining--;
  }

  private undo(trailStart: number): void {
    const { history } = this;
    while (this.trail.length > trailStart) {
      const { op, state } = this.trail.pop() as { op: number; state: number };
      this.states[history.key[op] as number] = state;
      this.done[op] = 0;
      const process = history.process[op] as number;
      this.doneCount[process] = (this.doneCount[process] as number) - 1;
      this.started[process] = Math.min(this.started[process] as number, this.sessionIndex[op] as number);
      const awaited = this.awaitedIndex[op] as number;
      if (awaited >= 0) this.met[process] = Math.min(this.met[process] as number, awaited);
      if (history.returned[op] === 1) this.remaining++;
    }
  }

  /**
   * Encodes the current configuration: for each process, its finished prefix and the operations finished beyond it,
   * then the state of each key.
   */
  private configuration(): number[] {
    const configuration: number[] = [];
    for (let process = 0; process < this.sessions.length; process++) {
      const line = this.sessions[process] as readonly number[];
      const started = this.started[process] as number;
      configuration.push(-1 - started);
      let beyond = (this.doneCount[process] as number) - started;
      for (let index = started; beyond > 0; index++) {
        if (this.done[line[index] as number] === 0) continue;
        configuration.push(index);
        beyond--;
      }
    }
    for (const state of this.states) configuration.push(state);
    return configuration;
  }
}

/** Moves each time that lies inside a window to that window's beginning (`side` 0) or end (`side` 1). */
function stretched(times: Float64Array, windows: RelaxedPeriods | undefined, side: 0 | 1): Float64Array {
  if (windows === undefined || windows.length === 0) return times;
  return times.map((time) => windows.find(([from, to]) => from <= time && time <= to)?.[side] ?? time);
}

interface Frame {
  readonly trailStart: number;
  readonly moves: readonly number[];
  cursor: number;
}
