import type { Addressed, Specification } from '../specification.js';
import type { RuleViolation } from './compiled-specification.js';
import { type Counterexample, pathThrough } from './counterexample.js';
import { Coverage } from './findings.js';
import type { Fingerprint } from './fingerprints.js';
import type { PortableStates } from './portable-states.js';
import { StateQueue } from './state-queue.js';
import { type Move, TransitionSystem } from './transition-system.js';
import { VisitedStates } from './visited-states.js';

/** A step that violates a step invariant, or whose new state violates a state invariant. */
export interface ViolatingStep extends RuleViolation {
  /** Absent if the initial state violates the invariant. */
  readonly from?: Fingerprint;
  readonly to: Fingerprint;
}

/** Initial capacity for states whose invariants were checked. */
const FIRST_CAPACITY = 1 << 16;

/** The breadth-first search behind {@link explore}, which the caller drives in small slices. */
export class Explorer<Node, Message extends Addressed, Shared> {
  distinct = 0;
  generated = 0;
  violated: ViolatingStep | undefined;
  readonly coverage: Coverage;
  private readonly system: TransitionSystem<Node, Message, Shared>;
  /**
   * The states whose invariants were already checked, fingerprinted without their messages. Invariants do not depend on
   * messages, so one check serves all states that differ only in those.
   */
  private checked = new VisitedStates(new ArrayBuffer(VisitedStates.bytesFor(FIRST_CAPACITY)));
  private checkedCount = 0;
  private frontier = new StateQueue();
  private next = new StateQueue();
  /** Number of states of the frontier that were expanded. */
  private expanded = 0;
  /** Fingerprint of the state that is being expanded. */
  private fromHigh = 0;
  private fromLow = 0;

  /** @param visited visited states. The caller replaces the set by a larger one before it is full. */
  constructor(
    specification: Specification<Node, Message, Shared>,
    options: { readonly symmetry: boolean },
    public visited: VisitedStates,
  ) {
    this.system = new TransitionSystem(specification, options.symmetry);
    this.coverage = new Coverage(this.system.compiled.rules);
  }

  /** Number of states of this level that were not expanded yet. */
  get open(): number {
    return this.frontier.count - this.expanded;
  }

  /** Number of states found for the next level. */
  get found(): number {
    return this.next.count;
  }

  /** Puts the initial state on the frontier. */
  begin(): void {
    const { system, frontier } = this;
    const state = system.initial();
    const { high, low } = system.fingerprint(state);
    this.generated = 1;
    this.distinct = 1;
    this.visited.add(high, low, high, low);
    const at = frontier.push(state.length);
    frontier.data.set(state, at);
    const violation = system.violation(state, 0);
    if (violation) this.violated = { ...violation, to: { high, low } };
  }

  /**
   * Expands at most `states` open states of this level. Stops after a violation, or once `room` new states were found;
   * the last expansion may exceed that.
   */
  expand(states: number, room: number): void {
    const { system, frontier } = this;
    const enough = this.distinct + room;
    const until = Math.min(frontier.count, this.expanded + states);
    while (this.expanded < until && this.distinct < enough && this.violated === undefined) {
      const start = frontier.start(this.expanded);
      system.findLeast(frontier.data, start);
      this.fromHigh = system.leastHigh;
      this.fromLow = system.leastLow;
      system.eachStep(frontier.data, start, frontier.end(this.expanded), this.visitStep);
      this.expanded++;
    }
  }

  /** Continues with the states found for the next level. */
  nextLevel(): void {
    [this.frontier, this.next] = [this.next, this.frontier];
    this.next.truncate(0);
    this.expanded = 0;
  }

  /** Removes at most `count` open states, for another explorer to expand. */
  give(count: number): PortableStates {
    const first = Math.max(this.expanded, this.frontier.count - count);
    const given = this.system.export(this.frontier, first);
    this.frontier.truncate(first);
    return given;
  }

  /** Adds open states that another explorer gave away. */
  receive(states: PortableStates): void {
    this.system.import(states, this.frontier);
  }

  /**
   * Reconstructs the path to a violation. The steps are replayed, because the search kept only the states'
   * fingerprints.
   */
  counterexample(violated: ViolatingStep): Counterexample {
    const path: Fingerprint[] = [violated.to];
    const first = this.system.fingerprint(this.system.initial());
    for (let at = violated.from; at !== undefined && !equal(at, first); ) {
      path.push(at);
      at = this.visited.predecessor(at.high, at.low);
      if (at === undefined) throw new Error('a state without a predecessor');
    }
    return pathThrough(this.system, violated.from === undefined ? [] : path.reverse());
  }

  private readonly visitStep = (move: Move): void => {
    const { system } = this;
    const { step } = move;
    this.generated++;
    this.coverage.step(step.rule);
    system.fingerprintAfter(move);
    system.findLeast(system.fingerprints, 0);
    const high = system.leastHigh;
    const low = system.leastLow;
    const isNew = this.visited.add(high, low, this.fromHigh, this.fromLow);
    if (step.violation) this.violate(step.violation, high, low);
    if (!isNew) return;
    this.distinct++;
    this.coverage.newState(step.rule);
    const at = this.next.push(system.lengthAfter(move));
    system.writeAfter(this.next.data, at, move);
    this.check(at, high, low);
  };

  /** Checks the invariants in a new state, unless they were checked in a state that differs only in its messages. */
  private check(at: number, high: number, low: number): void {
    const { system } = this;
    system.fingerprintWithoutMessages(this.next.data, at);
    if (this.checkedCount >= this.checked.capacity)
      this.checked = this.checked.larger((bytes) => new ArrayBuffer(bytes));
    if (!this.checked.add(system.leastHigh, system.leastLow, 0, 0)) return;
    this.checkedCount++;
    const violation = system.violation(this.next.data, at);
    if (violation) this.violate(violation, high, low);
  }

  private violate(violation: RuleViolation, high: number, low: number): void {
    this.violated ??= { ...violation, from: { high: this.fromHigh, low: this.fromLow }, to: { high, low } };
  }
}

function equal(left: Fingerprint, right: Fingerprint): boolean {
  return left.high === right.high && left.low === right.low;
}
