import type { Operation } from '../model.js';
import type { Scalar } from '../models/operations.js';
import type { RegisterAction, RegisterView } from '../register/register-view.js';
import { ZoneTracker } from '../register/zones.js';
import type { OnlineDecider } from './online-decider.js';

/** The operation that runs in a slot. Slots and these objects are reused. */
interface Running {
  action: RegisterAction;
  /** The numbers of the value that the operation writes and of the value that it replaces; −1 if there is none. */
  value: number;
  replaces: number;
  call: number;
  /** Its index among all calls. */
  openIndex: number;
}

/** A failed compare-and-set for which no moment with another value is known yet. */
interface FailedCas {
  readonly value: number;
  readonly call: number;
  readonly rank: number;
}

/**
 * Decides a register by zones, event by event. A value has a number as long as it can be read, and numbers are reused.
 * Gives up if a value is written again while reads may still return the earlier write, or if it cannot decide
 * whether the register held another value when a compare-and-set failed.
 *
 * @see ZoneTracker
 */
export class RegisterStream<State, Input, Output> implements OnlineDecider<State, Input, Output> {
  readonly name = 'unique-writes monitor';
  readonly visited = 0;
  private readonly zones: ZoneTracker;
  private readonly numbers = new Map<Scalar, number>();
  private readonly valueOf: Scalar[] = [];
  private readonly free: number[] = [];
  /** Reference counts: for each value's number, how many compare-and-sets still expect that value. */
  private readonly references: number[] = [];
  private readonly retired = new Set<number>();
  private readonly running: Running[] = [];
  private readonly freeSlots: number[] = [];
  /** Ranks of calls in ascending order. `returned` says, at the same index, whether the operation has returned. */
  private readonly openCalls: number[] = [];
  private firstOpen = 0;
  /** Number of calls already removed from the front of `openCalls`. */
  private droppedCalls = 0;
  private readonly returned: boolean[] = [];
  private rank = 0;
  private runningCount = 0;
  private crashed = 0;
  private failedCas: FailedCas[] = [];

  constructor(
    private readonly view: RegisterView<State, Input, Output>,
    initial: State,
  ) {
    this.numberOf(view.valueOf(initial));
    this.zones = new ZoneTracker({ capacity: 64, over: (value) => this.retire(value) });
  }

  get onlyState(): State | undefined {
    if (this.runningCount > 0 || this.crashed > 0 || this.failedCas.length > 0) return undefined;
    const value = this.zones.onlyValue;
    return value === undefined ? undefined : this.view.stateOf(this.valueOf[value] as Scalar);
  }

  call(operation: Operation<Input, Output>): number | 'gave up' {
    const action = this.view.action(operation.input, operation.output);
    if (action === undefined) return 'gave up';
    const call = this.rank++;
    const crashed = operation.return === undefined;
    const writes = action.kind === 'write' || (action.kind === 'cas' && action.expected !== action.value);
    let value = -1;
    let replaces = -1;
    if (writes) {
      const known = this.numbers.get(action.value);
      if (known !== undefined && this.zones.has(known)) return 'gave up';
      value = this.numberOf(action.value);
      if (action.kind === 'cas') {
        replaces = this.numberOf(action.expected);
        this.addReference(replaces);
      }
      this.zones.callWrite(0, value, replaces, call);
      if (crashed) this.crashed++;
    }
    if (crashed) return -1;
    this.runningCount++;
    const openIndex = this.droppedCalls + this.openCalls.length;
    const slot = this.freeSlots.pop() ?? this.running.push({ action, value, replaces, call, openIndex }) - 1;
    const running = this.running[slot] as Running;
    running.action = action;
    running.value = value;
    running.replaces = replaces;
    running.call = call;
    running.openIndex = openIndex;
    this.openCalls.push(call);
    this.returned.push(false);
    return slot;
  }

  return_(slot: number): 'legal' | 'illegal' | 'gave up' {
    const rank = this.rank++;
    const running = this.running[slot] as Running;
    this.freeSlots.push(slot);
    this.runningCount--;
    if (!this.judge(running, rank)) return 'illegal';
    if (running.replaces >= 0) this.removeReference(running.replaces);
    return this.forgetOldValues(running.openIndex) ? 'legal' : 'gave up';
  }

  end(): 'legal' | 'gave up' {
    return this.failedCas.length === 0 ? 'legal' : 'gave up';
  }

  private judge({ action, value, call }: Running, rank: number): boolean {
    switch (action.kind) {
      case 'write':
        return this.zones.returnWrite(0, value, call, rank) === undefined;
      case 'read':
        return this.read(action.value, call, rank);
      case 'cas':
        if (value < 0) return this.read(action.value, call, rank);
        return this.zones.returnWrite(0, value, call, rank) === undefined;
      case 'not': {
        const number = this.numbers.get(action.value);
        if (number !== undefined) this.failedCas.push({ value: number, call, rank });
        return true;
      }
    }
  }

  private read(value: Scalar, call: number, rank: number): boolean {
    const number = this.numbers.get(value);
    return number !== undefined && this.zones.returnRead(0, number, call, rank) === undefined;
  }

  /** Drops values that can no longer be read. Returns false if a failed compare-and-set still needed one of them. */
  private forgetOldValues(openIndex: number): boolean {
    const { openCalls, returned: ended } = this;
    ended[openIndex - this.droppedCalls] = true;
    while (ended[this.firstOpen]) this.firstOpen++;
    if (this.firstOpen > 1024) {
      openCalls.splice(0, this.firstOpen);
      ended.splice(0, this.firstOpen);
      this.droppedCalls += this.firstOpen;
      this.firstOpen = 0;
    }
    if (this.failedCas.length > 0) {
      this.failedCas = this.failedCas.filter(({ value, call, rank }) => !this.zones.heldOther(value, call, rank));
    }
    this.zones.collect(openCalls[this.firstOpen] ?? this.rank);
    return this.failedCas.every(({ value }) => this.zones.has(value));
  }

  private numberOf(value: Scalar): number {
    const known = this.numbers.get(value);
    if (known !== undefined) return known;
    const number = this.free.pop() ?? this.valueOf.length;
    this.valueOf[number] = value;
    this.numbers.set(value, number);
    return number;
  }

  private addReference(number: number): void {
    this.references[number] = (this.references[number] ?? 0) + 1;
  }

  private removeReference(number: number): void {
    const left = (this.references[number] ?? 1) - 1;
    this.references[number] = left;
    if (left === 0 && this.retired.delete(number)) this.free.push(number);
  }

  private retire(number: number): void {
    this.numbers.delete(this.valueOf[number] as Scalar);
    if ((this.references[number] ?? 0) > 0) this.retired.add(number);
    else this.free.push(number);
  }
}
