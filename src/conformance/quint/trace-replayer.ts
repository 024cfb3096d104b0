import type { LookupDefinition } from '@informalsystems/quint/dist/src/names/base.js';
import { type ActionCall, type ChoiceHints, type EvaluationFailure, withoutModules } from './choices.js';
import type { Evaluator } from './evaluator.js';
import { hashOf, isSameState, type State } from './states.js';
import type { ObservedValue, ResolvedStep } from './steps.js';
import type { Value, ValueBuilder } from './values.js';

/** A state in which the specification may be after the events so far. */
export interface CandidateState {
  readonly state: State;
  /** Whether some path to this state satisfies all invariants. */
  readonly isClean: boolean;
  /** The first violation on some path to this state. */
  readonly violation?: Violation | undefined;
}

export interface Violation {
  readonly kind: 'violation';
  readonly invariant: string;
  readonly failure: EvaluationFailure;
  readonly step: ResolvedStep;
  readonly state: State;
}

/** Why one combination of choices, starting in the state `before`, does not match the event. */
export type MismatchReason = { readonly before: State } & (
  | { readonly kind: 'failed'; readonly failure: EvaluationFailure }
  | { readonly kind: 'differs'; readonly differences: readonly Difference[] }
  | { readonly kind: 'unassigned'; readonly variable: number }
  | { readonly kind: 'other-action' }
  | { readonly kind: 'elsewhere' }
  | { readonly kind: 'no-state' }
);

export interface Difference {
  readonly observed: ObservedValue;
  /** The value in the specification's state. Undefined if that state has no such part. */
  readonly specified: Value | undefined;
}

/** Why the trace cannot be followed beyond a step. */
export type StopReason =
  | Violation
  | {
      readonly kind: 'refused';
      readonly step: ResolvedStep;
      readonly reasons: readonly MismatchReason[];
      readonly from: number;
    }
  /** The step could be neither taken nor refused. If `reason` is absent, it has too many choices or results. */
  | {
      readonly kind: 'undecided';
      readonly step: ResolvedStep;
      readonly reason?: MismatchReason | undefined;
      /** Set if the step was taken, and this invariant cannot be evaluated after it. */
      readonly invariant?: string;
    };

export interface StepAndInvariants {
  readonly invariants: ReadonlyMap<string, LookupDefinition>;
  /** The specification's top-level action that covers all steps, if it has one. */
  readonly step: ActionCall | undefined;
  /**
   * Whether every event is taken through `step`. Otherwise `step` is used only for events whose action cannot be taken
   * directly.
   */
  readonly alwaysThroughStep: boolean;
  readonly maxStates: number;
}

/** Limits the work per event: at most this number × `maxStates` combinations of choices are evaluated. */
const CHOICES_PER_STATE = 20;
const MOST_REASONS = 200;
/**
 * Quint's error codes for undefined results, such as a missing key or a division by zero, and for a failed `assert`.
 */
const UNDEFINED = ['QNT503', 'QNT505', 'QNT506', 'QNT507', 'QNT508', 'QNT510'];
const NOT_SET = 'QNT502';

/** Replays the steps of a trace in the specification, from every state that the specification may be in. */
export class TraceReplayer {
  /** Largest number of candidates so far. */
  mostCandidates = 1;
  /** Combinations of choices that were evaluated. */
  evaluations = 0;
  /** Steps of an ITF trace that the specification allows only with other picks than the recorded ones. */
  readonly withOtherPicks = new Set<ResolvedStep>();
  /**
   * Actions that do not assign all variables, in a specification without `step`. The unassigned variables kept their
   * values.
   */
  readonly partialActions = new Set<string>();

  constructor(
    private readonly evaluator: Evaluator,
    private readonly values: ValueBuilder,
    private readonly rules: StepAndInvariants,
  ) {}

  /**
   * Takes a step from each candidate, and returns the resulting candidates or the reason to stop. For `init`, pass a
   * single candidate with an empty state.
   */
  take(candidates: readonly CandidateState[], step: ResolvedStep): readonly CandidateState[] | StopReason {
    const through = candidates[0]?.state.length === 0 ? undefined : this.rules.step;
    const isOther = through !== undefined && through.definition.id !== step.call.definition.id;
    const mustBeCalled = isOther && (step.isHidden || this.rules.alwaysThroughStep);
    let found = mustBeCalled ? undefined : this.search(candidates, step, step.call, { picks: step.picks }, isOther);
    // The action itself may lack a pick that `step` makes for it.
    if (isOther && found && 'reasons' in found && found.reasons[0]?.kind === 'elsewhere') found = undefined;
    found ??= this.search(
      candidates,
      step,
      through as ActionCall,
      { picks: step.picks, call: step.call },
      false,
    ) as Found;
    if ('kind' in found && step.event.isItf && step.picks.size > 0) {
      const unguided = this.search(candidates, step, step.call, {}, false) as Found;
      if (!('kind' in unguided)) {
        this.withOtherPicks.add(step);
        found = unguided;
      }
    }
    if ('reasons' in found && candidates[0]?.state.length === 0 && this.allowsNoState(candidates, step)) {
      return { kind: 'undecided', step, reason: { kind: 'no-state', before: [] } };
    }
    if ('kind' in found) return found;
    this.mostCandidates = Math.max(this.mostCandidates, found.length);
    return this.rules.invariants.size === 0 ? found : this.judge(found, step);
  }

  /**
   * Tries every combination of the action's choices from each candidate, and keeps the results that match the event.
   *
   * @param mustBeWhole whether to return undefined if the action leaves a variable unassigned, and so is only part of a
   *   step
   */
  private search(
    from: readonly CandidateState[],
    step: ResolvedStep,
    call: ActionCall,
    guide: ChoiceHints,
    mustBeWhole: boolean,
  ): Found | undefined {
    const { maxStates } = this.rules;
    const after = this.evaluator.variables.map(
      (_, index) =>
        step.observed.find(({ variable, selectors }) => variable === index && selectors.length === 0)?.value,
    );
    // If the event gives the values of all variables, stop at the first combination of choices that yields them: any
    // other would lead to the same state.
    const isComplete = !after.includes(undefined);
    const found = new Candidates();
    const reasons: MismatchReason[] = [];
    const limit = this.evaluations + maxStates * CHOICES_PER_STATE;
    let why: MismatchReason | undefined;
    for (const candidate of from) {
      const before = candidate.state;
      for (const outcome of this.evaluator.outcomes(before, call, { ...guide, after }, maxStates * CHOICES_PER_STATE)) {
        if (++this.evaluations > limit || found.all.length > maxStates) return { kind: 'undecided', step };
        let reason: MismatchReason | undefined;
        if (outcome.kind === 'taken') {
          const unassigned = outcome.after.indexOf(undefined);
          if (unassigned >= 0 && mustBeWhole) return undefined;
          if (unassigned >= 0 && before.length > 0) this.partialActions.add(call.name);
          const state = outcome.after.map((value, index) => value ?? (before[index] as Value));
          reason =
            unassigned >= 0 && before.length === 0
              ? { kind: 'unassigned', variable: unassigned, before }
              : this.mismatch(step, before, state, outcome.called);
          if (reason === undefined) found.add({ ...candidate, state });
          if (reason === undefined && isComplete) break;
        } else reason = { ...outcome, before };
        if (reason === undefined) continue;
        if (mustBeWhole && codeOf(reason) === NOT_SET) return undefined;
        if (makesUnknown(reason)) why ??= reason;
        else keep(reasons, reason);
      }
    }
    if (found.all.length > maxStates) return { kind: 'undecided', step };
    if (why !== undefined && !(isComplete && found.all.length > 0)) return { kind: 'undecided', step, reason: why };
    return found.all.length > 0 ? found.all : { kind: 'refused', step, reasons, from: from.length };
  }

  /** Whether `init` fails whatever the trace says, so that the trace is not to blame. */
  private allowsNoState(start: readonly CandidateState[], init: ResolvedStep): boolean {
    if (init.call.args.length > 0) return false;
    return 'reasons' in (this.search(start, { ...init, observed: [] }, init.call, {}, false) as Found);
  }

  private mismatch(
    step: ResolvedStep,
    before: State,
    state: State,
    called: ReadonlySet<string>,
  ): MismatchReason | undefined {
    const { label } = step.event;
    const isLabelled =
      label === undefined || [...called, withoutModules(step.call.name)].includes(withoutModules(label));
    if (!isLabelled) return { kind: 'other-action', before };
    const differences = step.observed.flatMap((observed) => {
      const specified = observed.selectors.reduce((whole, select) => whole && select(whole), state[observed.variable]);
      return specified && this.values.equal(specified, observed.value) ? [] : [{ observed, specified }];
    });
    return differences.length === 0 ? undefined : { kind: 'differs', differences, before };
  }

  /**
   * Checks the invariants in each candidate. Reports a violation only if every path that fits the events violates an
   * invariant.
   */
  private judge(candidates: readonly CandidateState[], step: ResolvedStep): readonly CandidateState[] | StopReason {
    const judged: CandidateState[] = [];
    for (const candidate of candidates) {
      const violation = candidate.isClean ? this.violationIn(candidate.state, step) : undefined;
      if (violation !== undefined && violation.failure.kind !== 'guard') {
        const { failure, invariant } = violation;
        return { kind: 'undecided', step, reason: { kind: 'failed', failure, before: candidate.state }, invariant };
      }
      judged.push(violation ? { ...candidate, isClean: false, violation } : candidate);
    }
    return judged.some(({ isClean }) => isClean) ? judged : (judged[0]?.violation as Violation);
  }

  private violationIn(state: State, step: ResolvedStep): Violation | undefined {
    for (const [invariant, definition] of this.rules.invariants) {
      const failure = this.evaluator.violation(state, definition);
      if (failure !== undefined) return { kind: 'violation', invariant, failure, step, state };
    }
    return undefined;
  }
}

type Found = readonly CandidateState[] | StopReason;

/** Candidates with distinct states. */
class Candidates {
  readonly all: CandidateState[] = [];
  private readonly indexes = new Map<number, number[]>();

  add(candidate: CandidateState): void {
    // Skip hashing for the first candidate, because most steps have only one result.
    if (this.all.length === 0) {
      this.all.push(candidate);
      return;
    }
    if (this.indexes.size === 0) this.indexes.set(hashOf((this.all[0] as CandidateState).state), [0]);
    const hash = hashOf(candidate.state);
    const indexes = this.indexes.get(hash) ?? [];
    const index = indexes.find((each) => isSameState((this.all[each] as CandidateState).state, candidate.state));
    if (index === undefined) this.indexes.set(hash, [...indexes, this.all.push(candidate) - 1]);
    else {
      const { state, isClean, violation = candidate.violation } = this.all[index] as CandidateState;
      this.all[index] = { state, isClean: isClean || candidate.isClean, violation };
    }
  }
}

function codeOf(reason: MismatchReason): string | undefined {
  return reason.kind === 'failed' && reason.failure.kind === 'error' ? reason.failure.error.code : undefined;
}

/** Whether the specification might allow the step, although the evaluator could not take it. */
function makesUnknown(reason: MismatchReason): boolean {
  if (reason.kind !== 'failed') return reason.kind === 'unassigned';
  const { failure } = reason;
  return failure.kind === 'large-set' || (failure.kind === 'error' && !UNDEFINED.includes(failure.error.code));
}

/** Adds `reason` to `reasons`, which keeps only the combinations of choices that came closest to matching the event. */
function keep(reasons: MismatchReason[], reason: MismatchReason): void {
  const lead = reasons[0] === undefined ? 1 : closeness(reason) - closeness(reasons[0]);
  if (lead > 0) reasons.length = 0;
  if (lead >= 0 && reasons.length < MOST_REASONS) reasons.push(reason);
}

function closeness(reason: MismatchReason): number {
  if (reason.kind === 'differs') return 3 + 1 / reason.differences.length;
  if (reason.kind !== 'failed') return 0;
  return reason.failure.isGuided ? 2 : 1;
}
