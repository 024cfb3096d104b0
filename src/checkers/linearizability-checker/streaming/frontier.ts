import type { Model, Operation } from '../model.js';
import type { OnlineDecider } from './online-decider.js';

/** A state that the object may have at one moment of the history. */
interface Configuration<State> {
  readonly state: State;
  readonly hash: string | number;
  /** Running operations that have taken effect, as a bit for each slot. */
  readonly done: number;
  /** How many operations of each crashed kind have taken effect. */
  readonly used: readonly number[];
}

/** What all configurations have in common at one moment. */
export interface CommonState<State, Input, Output> {
  readonly state: State;
  /** Running operations that have not taken effect yet, if operations take effect only when they must. */
  readonly waiting: readonly Operation<Input, Output>[];
  /** Inputs of operations that never returned and may take effect later. */
  readonly unused: readonly Input[];
}

/** Operations with the same input that never returned. */
interface CrashedKind<Input> {
  readonly input: Input;
  called: number;
}

const SLOTS = 31;

/**
 * Lowe's just-in-time linearization ("Testing for linearizability", 2017), event by event. It keeps all configurations
 * that the history so far allows. Each is a state, with the running operations that have already taken effect. An
 * operation takes effect only when a return requires it, except that read-only operations (observers) take effect as
 * soon as they can. Of two configurations with the same state, one dominates the other if it satisfied more observers
 * and used fewer crashed operations.
 *
 * Memory grows with concurrency, not with the length of the history. An operation's result must already be known when
 * its call is passed in.
 */
export class Frontier<State, Input, Output> implements OnlineDecider<State, Input, Output> {
  readonly name = 'frontier';
  /** Number of configurations created so far. */
  visited = 0;
  private configurations: Configuration<State>[];
  private readonly running: (Operation<Input, Output> | undefined)[] = [];
  /** Slots of operations that only observe, as bits. */
  private observers = 0;
  private readonly crashed: CrashedKind<Input>[] = [];
  private readonly crashedByText = new Map<string, CrashedKind<Input>>();

  /** @param limit the most configurations that are kept at the same time */
  constructor(
    private readonly model: Model<State, Input, Output>,
    initial: State,
    private readonly limit: number,
  ) {
    this.configurations = [{ state: initial, hash: this.hashOf(initial), done: 0, used: [] }];
  }

  /** The state, if it is certain: no operation is running or crashed, and there is only one configuration. */
  get onlyState(): State | undefined {
    if (this.configurations.length !== 1 || this.crashed.length > 0 || this.running.some(Boolean)) return undefined;
    return this.configurations[0]?.state;
  }

  /**
   * What all configurations agree on; see {@link CommonState}. `undefined` if they differ in the state, or in which running
   * operations have taken effect.
   */
  get agreed(): CommonState<State, Input, Output> | undefined {
    const [first, ...others] = this.configurations;
    if (first === undefined) return undefined;
    if (!others.every((other) => other.done === first.done && this.sameState(first, other))) return undefined;
    const unused = this.crashed.flatMap(({ input, called }, kind) => {
      const used = Math.min(...this.configurations.map((each) => each.used[kind] ?? 0));
      return Array.from({ length: called - used }, () => input);
    });
    const waiting = this.running.flatMap((each, slot) => (each && (first.done & (1 << slot)) === 0 ? [each] : []));
    return { state: first.state, waiting, unused };
  }

  call(operation: Operation<Input, Output>): number | 'gave up' {
    if (operation.return === undefined) {
      this.callCrashed(operation.input);
      return -1;
    }
    let slot = this.running.indexOf(undefined);
    if (slot < 0) slot = this.running.length;
    if (slot >= SLOTS) return 'gave up';
    this.running[slot] = operation;
    if (this.model.readOnly?.(operation.input, operation.output)) this.observers |= 1 << slot;
    this.configurations = this.configurations.map((each) => this.observed(each));
    return slot;
  }

  private callCrashed(input: Input): void {
    if (this.model.readOnly?.(input, undefined)) return;
    const text = JSON.stringify(input);
    const known = this.crashedByText.get(text);
    if (known) known.called++;
    else {
      const kind = { input, called: 1 };
      this.crashedByText.set(text, kind);
      this.crashed.push(kind);
    }
  }

  return_(slot: number): 'legal' | 'illegal' | 'gave up' {
    const bit = 1 << slot;
    const ready = new Antichain<State>(this.model, this.observers);
    const waiting: Configuration<State>[] = [];
    const seen = new Antichain<State>(this.model, this.observers);
    for (const configuration of this.configurations) {
      if ((configuration.done & bit) !== 0) ready.add(configuration);
      else if (seen.add(configuration)) waiting.push(configuration);
    }
    const made: Configuration<State>[] = [];
    for (let next = waiting.pop(); next; next = waiting.pop()) {
      made.length = 0;
      this.successors(next, made);
      for (const each of made) {
        if (++this.visited % 64 === 0 && seen.size + ready.size > this.limit) return 'gave up';
        if ((each.done & bit) !== 0) ready.add(each);
        else if (seen.add(each)) waiting.push(each);
      }
    }
    this.running[slot] = undefined;
    this.observers &= ~bit;
    const left = new Antichain<State>(this.model, this.observers);
    for (const { state, hash, done, used } of ready.members()) left.add({ state, hash, done: done & ~bit, used });
    this.configurations = left.members();
    if (this.configurations.length > this.limit) return 'gave up';
    return this.configurations.length === 0 ? 'illegal' : 'legal';
  }

  end(): 'legal' {
    return 'legal';
  }

  private successors(from: Configuration<State>, into: Configuration<State>[]): void {
    for (let slot = 0; slot < this.running.length; slot++) {
      const operation = this.running[slot];
      const bit = 1 << slot;
      if (operation === undefined || (from.done & bit) !== 0 || (this.observers & bit) !== 0) continue;
      const state = this.model.step(from.state, operation.input, operation.output);
      if (state !== undefined) into.push(this.made(from, state, from.done | bit, from.used));
    }
    for (let kind = 0; kind < this.crashed.length; kind++) {
      const { input, called } = this.crashed[kind] as CrashedKind<Input>;
      const uses = from.used[kind] ?? 0;
      if (uses >= called) continue;
      const state = this.model.step(from.state, input, undefined);
      if (state === undefined) continue;
      const used = Array.from({ length: Math.max(from.used.length, kind + 1) }, (_, each) => from.used[each] ?? 0);
      used[kind] = uses + 1;
      const made = this.made(from, state, from.done, used);
      if (!this.sameState(made, from)) into.push(made);
    }
  }

  private made(from: Configuration<State>, state: State, done: number, used: readonly number[]): Configuration<State> {
    const changed = state !== from.state;
    return this.observed({ state, hash: changed ? this.hashOf(state) : from.hash, done, used });
  }

  /** Lets all observations take effect that are possible in this state. */
  private observed(configuration: Configuration<State>): Configuration<State> {
    let { done } = configuration;
    for (let slot = 0; slot < this.running.length; slot++) {
      const bit = 1 << slot;
      if ((this.observers & bit) === 0 || (done & bit) !== 0) continue;
      const { input, output } = this.running[slot] as Operation<Input, Output>;
      if (this.model.step(configuration.state, input, output) !== undefined) done |= bit;
    }
    if (done === configuration.done) return configuration;
    const { state, hash, used } = configuration;
    return { state, hash, done, used };
  }

  /**
   * Whether two configurations have the same state. Equal hashes are not enough if the model has `equals`, because they
   * may collide.
   */
  private sameState(left: Configuration<State>, right: Configuration<State>): boolean {
    return left.hash === right.hash && (this.model.equals?.(left.state, right.state) ?? true);
  }

  private hashOf(state: State): string | number {
    return this.model.hash ? this.model.hash(state) : JSON.stringify(state);
  }
}

/** Up to this number of configurations, a linear search is faster than a map. */
const FEW = 16;

/** A set of configurations in which none dominates another. */
class Antichain<State> {
  size = 0;
  /** All configurations, as long as there are only few. */
  private few: Configuration<State>[] | undefined = [];
  private byState: Map<string | number, Configuration<State>[]> | undefined;

  constructor(
    private readonly model: Pick<Model<State, never, never>, 'equals'>,
    private readonly observers: number,
  ) {}

  /** Returns false if another configuration dominates this one. */
  add(configuration: Configuration<State>): boolean {
    const alike = this.alike(configuration.hash);
    for (const other of alike) if (this.dominates(other, configuration)) return false;
    let kept = 0;
    for (const other of alike) if (!this.dominates(configuration, other)) alike[kept++] = other;
    this.size += kept + 1 - alike.length;
    alike.length = kept;
    alike.push(configuration);
    return true;
  }

  members(): Configuration<State>[] {
    return this.few ?? [...(this.byState as Map<string | number, Configuration<State>[]>).values()].flat();
  }

  /** The configurations that may have the same state as one with this hash. Some may have another state. */
  private alike(hash: string | number): Configuration<State>[] {
    if (this.few !== undefined) {
      if (this.few.length < FEW) return this.few;
      this.byState = new Map();
      for (const each of this.few) this.inState(this.byState, each.hash).push(each);
      this.few = undefined;
    }
    return this.inState(this.byState as Map<string | number, Configuration<State>[]>, hash);
  }

  private inState(byState: Map<string | number, Configuration<State>[]>, hash: string | number) {
    let alike = byState.get(hash);
    if (alike === undefined) {
      alike = [];
      byState.set(hash, alike);
    }
    return alike;
  }

  private dominates(left: Configuration<State>, right: Configuration<State>): boolean {
    if (left.hash !== right.hash) return false;
    if ((left.done & ~this.observers) !== (right.done & ~this.observers)) return false;
    if ((right.done & ~left.done) !== 0) return false;
    if (left.used.some((uses, kind) => uses > (right.used[kind] ?? 0))) return false;
    return this.model.equals === undefined || this.model.equals(left.state, right.state);
  }
}
