import { DEADLINE_CHECK_MASK, type Deadline, type DeadlineCheck, noDeadline } from '../budget/deadline.js';
import { sortedBy } from '../budget/interruptible-sort.js';
import { OutOfBudget, unlessOutOfBudget } from '../budget/out-of-budget.js';
import { type Model, NEVER } from '../model.js';
import { PartitionDecider } from '../partition-decider.js';
import { type PartitionHistory, restrict } from '../partition-history.js';
import { type RegisterHistory, registerHistory } from '../register/register-history.js';
import { findStaleRead } from '../register/stale-read.js';
import type { Explanation } from './explanation.js';
import { RegisterContradictions } from './register-contradictions.js';

/**
 * An explanation with up to this many operations is readable. If a monitor's core is larger, a {@link Window} may give
 * a smaller explanation.
 */
const READABLE_SIZE = 12;
/**
 * If a monitor's core has more operations than this, it is not reduced: a {@link Window} gives a better explanation.
 */
const LARGE_CORE = 50;
/** Number of configurations that the search may visit for one test. */
const QUESTION_CONFIGURATIONS = 100_000;
/** A history with at most this many operations can be reduced directly. */
const SHORT_HISTORY = 200;

export type Contradiction = Pick<Explanation, 'operations' | 'minimal' | 'since' | 'origins'>;

/** Whether these operations contradict each other; undefined if that stays undecided. */
type Ask = (operations: readonly number[], since?: number) => boolean | undefined;

/** What the steps of one search for a contradiction share. */
interface Inquiry {
  readonly history: PartitionHistory;
  readonly core: readonly number[] | undefined;
  readonly ask: Ask;
  readonly pulse: DeadlineCheck;
}

export function smallContradiction<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: PartitionHistory<Input, Output>,
  core: readonly number[] | undefined,
  deadline: Deadline,
): Contradiction {
  return (
    unlessOutOfBudget(() => reduced(model, history, core, deadline)) ?? {
      // Fall back to the core, which is known to be a contradiction, or else to all returned operations.
      operations: core ?? returnedInCallOrder(history, noDeadline),
      minimal: false,
      origins: [],
    }
  );
}

/** @throws OutOfBudget if there was no time to begin */
function reduced<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: PartitionHistory<Input, Output>,
  core: readonly number[] | undefined,
  deadline: Deadline,
): Contradiction {
  const { pulse } = deadline;
  const register = registerHistory(history, model, pulse);
  if (register === undefined) {
    const inquiry = { history, core, ask: contradictionTest(model, history, deadline), pulse };
    if (model.anyBeginning === undefined) return { ...reduce(inquiry), origins: [] };
    const window = unlessOutOfBudget(() => smallestWindow(inquiry));
    return { ...windowContradiction(inquiry, window), origins: [] };
  }

  const questions = new RegisterContradictions(register, pulse);
  const ask: Ask = (operations, since) => questions.contradict(operations, since, pulse);
  const found = registerContradiction({ history, core, ask, pulse }, register);
  const named = new Set(found.operations);
  const origins = new Set<number>();
  for (const op of found.operations) {
    // Stop if time is up. Finding a window is slow in a long history, and an unfinished reduction may leave very many
    // operations for this loop.
    if (deadline.passed()) break;
    const origin = questions.origin(op);
    if (origin !== undefined && !named.has(origin)) origins.add(origin);
  }
  return { ...found, origins: [...origins] };
}

function registerContradiction(inquiry: Inquiry, register: RegisterHistory): Omit<Contradiction, 'origins'> {
  const { history, core, pulse } = inquiry;
  if ((core && core.length <= LARGE_CORE) || history.size <= SHORT_HISTORY) {
    const whole = reduce(inquiry);
    if (whole.operations.length <= READABLE_SIZE) return whole;
  }
  const stale = unlessOutOfBudget(() => findStaleRead(register, pulse));
  const window =
    stale?.witness !== undefined
      ? { first: stale.witness, operations: [stale.witness, stale.op] }
      : unlessOutOfBudget(() => smallestWindow(inquiry));
  return windowContradiction(inquiry, window);
}

/** Reduces the window's operations to a small contradiction. Without a window, reduces the whole history. */
function windowContradiction(inquiry: Inquiry, window: Window | undefined): Omit<Contradiction, 'origins'> {
  const { history, ask, pulse } = inquiry;
  if (window === undefined) return reduce(inquiry);
  const since = history.callRank[window.first] as number;
  const found = reduce({ history, core: window.operations, ask: (operations) => ask(operations, since), pulse });
  return { ...found, since: window.first };
}

/**
 * Returns a function that tests whether the history is illegal if only the given operations have a known outcome. With
 * `since`, the object may have held anything at that call, and operations that had returned before are left out. The
 * function returns `undefined` if it reaches its limit.
 */
function contradictionTest<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: PartitionHistory<Input, Output>,
  deadline: Deadline,
): Ask {
  const isUpdate = (op: number) => !model.readOnly?.(history.inputs[op] as Input, history.outputs[op]);
  return (operations, since = -1) => {
    const certain = new Uint8Array(history.size);
    // An operation that was called before `since` may have taken effect before it, so its outcome counts as unknown.
    for (const op of operations) if ((history.callRank[op] as number) >= since) certain[op] = 1;
    const chosen: number[] = [];
    for (let op = 0; op < history.size; op++) {
      if ((op & DEADLINE_CHECK_MASK) === 0) deadline.pulse();
      if (certain[op] === 1 || (isUpdate(op) && (history.returnRank[op] as number) > since)) chosen.push(op);
    }
    const part = restrict(history, chosen, (op) => certain[op] === 1, {
      ...(model.answersKept !== undefined && { keepAnswers: model.answersKept }),
      pulse: deadline.pulse,
    });
    const decider =
      since >= 0 && model.anyBeginning
        ? new PartitionDecider(model.anyBeginning, part)
        : new PartitionDecider(model, part);
    const decision = decider.run(model.questionConfigurations ?? QUESTION_CONFIGURATIONS, deadline);
    if (decision === undefined && deadline.passed()) throw new OutOfBudget('time');
    return decision && decision.verdict === 'illegal';
  };
}

interface Window {
  /** The window begins with the call of this operation. */
  readonly first: number;
  readonly operations: readonly number[];
}

/**
 * Finds the shortest suffix of the history whose operations contradict each other whatever the object held before it.
 * Two or three recent operations may then be enough, where an explanation from the beginning needs hundreds.
 */
function smallestWindow({ history, ask, pulse }: Inquiry): Window | undefined {
  const byCall = returnedInCallOrder(history, pulse);
  const from = (start: number): Window => {
    const first = byCall[start] as number;
    const since = history.callRank[first] as number;
    // Operations that were running at `since` are included, although they may have taken effect before it.
    return { first, operations: byCall.filter((op) => (history.returnRank[op] as number) > since) };
  };
  const illegal = (start: number) => {
    const { first, operations } = from(start);
    return ask(operations, history.callRank[first] as number);
  };
  let start = Math.max(0, byCall.length - 2);
  let legal = byCall.length;
  for (let length = 4; illegal(start) !== true; length *= 2) {
    if (start === 0) return undefined;
    legal = start;
    start = Math.max(0, byCall.length - length);
  }
  while (legal - start > 1) {
    const middle = (start + legal) >> 1;
    if (illegal(middle) === true) start = middle;
    else legal = middle;
  }
  return from(start);
}

function returnedInCallOrder({ size, callRank, returnRank }: PartitionHistory, pulse: DeadlineCheck): number[] {
  const certain: number[] = [];
  for (let op = 0; op < size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    if (returnRank[op] !== NEVER) certain.push(op);
  }
  const inCallOrder = (left: number, right: number) => (callRank[left] as number) - (callRank[right] as number);
  return Array.from(sortedBy(Int32Array.from(certain), inCallOrder, pulse));
}

/**
 * Delta debugging: removes ever smaller groups of operations as long as the rest is still a contradiction. It tries to
 * remove the oldest operations first, because they matter least.
 */
function reduce({ history, core, ask, pulse }: Inquiry): Pick<Explanation, 'operations' | 'minimal'> {
  let kept = returnedInCallOrder(history, pulse);
  try {
    const members = new Set(core);
    if (core && ask(core) === true) kept = kept.filter((op) => members.has(op));
    let chunk = Math.max(1, kept.length >> 1);
    while (true) {
      let released = false;
      let unsure = false;
      for (let start = 0; start < kept.length; ) {
        const rest = [...kept.slice(0, start), ...kept.slice(start + chunk)];
        const illegal = rest.length > 0 && ask(rest);
        if (illegal) {
          kept = rest;
          released = true;
        } else {
          start += chunk;
          unsure ||= illegal === undefined;
        }
      }
      if (chunk > 1) chunk = chunk >> 1;
      else if (!released) return { operations: kept, minimal: !unsure };
    }
  } catch (error) {
    if (!(error instanceof OutOfBudget)) throw error;
    return { operations: kept, minimal: false };
  }
}
