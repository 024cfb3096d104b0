import type { Deadline, DeadlineCheck } from '../budget/deadline.js';
import type { Model } from '../model.js';
import type { Guarantee } from './guarantees.js';
import { interleave } from './interleaving.js';
import { OrderSearch, type RelaxedPeriods } from './order-search.js';
import { byKey, isLegalOrder, restrictHistory, type SessionHistory } from './sessions.js';
import { type Decision, orderVersions } from './version-order.js';
import { type Contradiction, type Versions, versionsOf } from './versions.js';

/** Memory limit of one search, in 32-bit words. */
const MEMORY = 1 << 25;
/**
 * Number of operations to scan between two checks of the time limit. It is divided by the history's size to get a
 * number of configurations, because visiting one may scan the whole history.
 */
const SLICE = 100_000;

/**
 * Configuration budget of one guided search, which tries only orders that respect real time outside its {@link
 * Windows}.
 */
const GUIDED = 50_000;

/** A new window extends this many median operation durations to each side. */
const FIRST_WINDOW = 4;

/** Adds a window around a time, or doubles the window that is already there. */
function widen(windows: RelaxedPeriods, at: number, length: number): RelaxedPeriods {
  if (!Number.isFinite(at)) return [];
  const here = windows.find(([from, to]) => from <= at && at <= to);
  const reach = here ? here[1] - here[0] : FIRST_WINDOW * length;
  const centre = here ? (here[0] + here[1]) / 2 : at;
  const fresh: [number, number] = [centre - reach, centre + reach];
  const apart: (readonly [number, number])[] = [];
  for (const window of windows) {
    if (window[1] < fresh[0] || window[0] > fresh[1]) apart.push(window);
    else {
      fresh[0] = Math.min(fresh[0], window[0]);
      fresh[1] = Math.max(fresh[1], window[1]);
    }
  }
  return [...apart, fresh].sort((left, right) => left[0] - right[0]);
}

/** The versions of each key, separately. */
function versionsOfKeys<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: SessionHistory<Input, Output>,
): (Versions | Contradiction | undefined)[] {
  if (history.keys === 1) return [versionsOf(model, history)];
  return byKey(history).map((positions) => versionsOf(model, restrictHistory(history, positions)));
}

/**
 * Decides one guarantee: by the versions that the results reveal, or else by a search that can be paused and continued.
 */
export class GuaranteeDecider<State, Input, Output> {
  decision: Decision | undefined;
  /** Whether the search has reached its memory limit. */
  exhausted = false;
  private search: OrderSearch<State, Input, Output> | undefined;
  private guided: OrderSearch<State, Input, Output> | undefined;
  private windows: RelaxedPeriods = [];
  private guidedEnough = false;

  constructor(
    private readonly model: Model<State, Input, Output>,
    readonly history: SessionHistory<Input, Output>,
    private readonly guarantee: Guarantee,
    private readonly versions: readonly (Versions | Contradiction | undefined)[] = versionsOfKeys(model, history),
  ) {}

  /** Decides by the versions, if they are known. @throws OutOfBudget if time runs out first */
  byVersions(deadline: Deadline): Decision | undefined {
    const { history, guarantee } = this;
    const positions = byKey(history, deadline.pulse);
    const revealed: Versions[] = [];
    for (const [key, versions] of this.versions.entries()) {
      if (versions === undefined) continue;
      if ('because' in versions) {
        const operations = versions.operations.map((op) => positions[key]?.[op] as number);
        return this.confirm({ verdict: 'violated', operations, because: versions.because }, deadline.pulse);
      }
      revealed.push(versions);
    }
    if (revealed.length < history.keys) return undefined;
    const [only] = revealed;
    if (only && revealed.length === 1)
      return this.confirm(orderVersions(history, only, guarantee, deadline.pulse), deadline.pulse);
    return this.confirm(interleave(history, positions, revealed, deadline), deadline.pulse);
  }

  /**
   * Searches until the guarantee is decided, this many configurations were visited, or time is up. It first tries
   * orders that respect real time except in a few windows, then all orders.
   *
   * @param memory the search's memory limit, in 32-bit words
   * @throws OutOfBudget if time runs out while the result is confirmed
   */
  bySearch(configurations: number, deadline: Deadline, memory = MEMORY): Decision | undefined {
    if (this.decision || this.exhausted) return this.decision;
    this.guide(configurations, deadline);
    if (this.decision) return this.decision;
    this.search ??= new OrderSearch(this.model, this.history, this.guarantee);
    this.confirm(this.advance(this.search, configurations, deadline), deadline.pulse);
    if (this.search.memory > memory) this.exhausted = true;
    if (this.decision || this.exhausted) this.search = undefined;
    return this.decision;
  }

  /** Runs the guided search. Where it gets stuck, this adds or widens a window in which real time may be violated. */
  private guide(configurations: number, deadline: Deadline): void {
    for (let end = configurations; end > 0 && !this.guidedEnough; ) {
      this.guided ??= new OrderSearch(this.model, this.history, this.guarantee, this.windows);
      const { guided } = this;
      const before = guided.visited;
      const decision = this.advance(guided, Math.min(end, GUIDED - before), deadline);
      if (decision?.verdict === 'holds') this.confirm(decision, deadline.pulse);
      if (decision?.verdict === 'holds' || deadline.passed()) return;
      end -= Math.max(1, guided.visited - before);
      if (decision === undefined && guided.visited < GUIDED) return;
      this.guided = undefined;
      this.windows = widen(this.windows, guided.stuckAt, this.typicalLength());
      const [first] = this.windows;
      this.guidedEnough = first === undefined || first[1] - first[0] > 4 * this.span();
    }
  }

  /** The median duration of an operation. */
  private typicalLength(): number {
    const { calls, returns } = this.history;
    const lengths = returns.map((end, op) => end - (calls[op] as number)).filter((length) => length < Infinity);
    return Math.max(1e-9, lengths.sort()[lengths.length >> 1] ?? 1);
  }

  private span(): number {
    const { calls, returns } = this.history;
    let [from, to] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
    for (let op = 0; op < calls.length; op++) {
      from = Math.min(from, calls[op] as number);
      const end = returns[op] as number;
      to = Math.max(to, end === Number.POSITIVE_INFINITY ? (calls[op] as number) : end);
    }
    return to - from;
  }

  private advance(
    search: OrderSearch<State, Input, Output>,
    configurations: number,
    deadline: Deadline,
  ): Decision | undefined {
    const end = search.visited + configurations;
    const slice = Math.max(1, Math.floor(SLICE / this.history.size));
    while (search.visited < end && !deadline.passed()) {
      const decision = search.run(Math.min(slice, end - search.visited));
      if (decision) return decision;
    }
    return undefined;
  }

  /** Stores a decision. For `holds`, it first replays the order, and throws if the replay fails. */
  confirm(decision: Decision | undefined, pulse: DeadlineCheck): Decision | undefined {
    if (
      decision?.verdict === 'holds' &&
      !isLegalOrder(this.model, this.history, this.guarantee, decision.order, pulse)
    ) {
      throw new Error(`${this.guarantee.model}: the order found for ${this.model.name} does not replay`);
    }
    this.decision = decision;
    return decision;
  }
}
