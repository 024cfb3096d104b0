import { unreachable } from '../../core/kernel/errors.js';
import type { PrintedDeadEnd, PrintedFailure, PrintedMismatch, PrintedState, PrintedStep } from '../follow/stories.js';
import type { EvaluationFailure } from './choices.js';
import { differenceOf, type MeasuredDifference } from './difference.js';
import type { QuintSpecification } from './specification.js';
import type { State } from './states.js';
import type { ResolvedStep } from './steps.js';
import type { MismatchReason, StopReason } from './trace-replayer.js';
import type { Value, ValueBuilder } from './values.js';

/** Turns the evaluator's values and expressions into text, from which `MismatchExplainer` makes sentences. */
export class QuintFormatter {
  /** @param variables the variables' names, in the order in which a state has them */
  constructor(
    private readonly specification: QuintSpecification,
    private readonly values: ValueBuilder,
    private readonly variables: readonly string[],
  ) {}

  step({ event, call, picks }: ResolvedStep): PrintedStep {
    return {
      event,
      action: call.name,
      args: call.args.map((arg) => this.values.show(arg)),
      picks: [...picks].map(([name, byType]) => [name, this.values.show([...byType.values()][0] as Value)]),
    };
  }

  /** @param first the step that gives the first state */
  stop(stop: StopReason, first: ResolvedStep): PrintedDeadEnd {
    const step = this.step(stop.step);
    switch (stop.kind) {
      case 'violation':
        return { ...stop, step, failure: this.failure(stop.failure), state: this.state(stop.state) };
      case 'undecided':
        return { ...stop, step, reason: stop.reason && this.reason(stop.reason), isFirst: stop.step === first };
      case 'refused': {
        const distances = stop.reasons.map((each) =>
          this.differences(each).reduce((sum, { distance }) => sum + distance, 0),
        );
        const nearest = stop.reasons[distances.indexOf(Math.min(...distances))] as MismatchReason;
        const others = stop.reasons.filter((each) => each !== nearest && each.before === nearest.before);
        const reasons = [nearest, ...others].map((each) => this.reason(each));
        return { ...stop, step, reasons, before: this.state(nearest.before) };
      }
      default:
        return unreachable(stop);
    }
  }

  private reason(reason: MismatchReason): PrintedMismatch {
    switch (reason.kind) {
      case 'differs':
        return { kind: 'differs', differences: this.differences(reason).map(({ told }) => told) };
      case 'unassigned':
        return { kind: 'unassigned', variable: this.variables[reason.variable] as string };
      case 'failed':
        return { kind: 'failed', failure: this.failure(reason.failure), hasCalled: Boolean(reason.failure.isGuided) };
      default:
        return reason;
    }
  }

  private differences(reason: MismatchReason): MeasuredDifference[] {
    const { rv } = this.specification.quint;
    return (reason.kind === 'differs' ? reason.differences : []).map(({ observed: { path, value }, specified }) =>
      differenceOf(path, rv.toQuintEx(value), specified && rv.toQuintEx(specified)),
    );
  }

  private failure(failure: EvaluationFailure): PrintedFailure {
    const { specification, values } = this;
    if (failure.kind === 'error') {
      const { reference, message } = failure.error;
      return { kind: 'error', quote: reference === undefined ? undefined : specification.quote(reference), message };
    }
    const quote = specification.quote(failure.id);
    if (failure.kind === 'not-in-set') return { ...failure, quote, value: values.show(failure.value) };
    if (failure.kind !== 'guard') return { ...failure, quote };
    const operands = failure.operands.map(({ id, value }) => [specification.textOf(id), values.show(value)] as const);
    return { kind: 'guard', quote, operands };
  }

  private state(state: State): PrintedState {
    return state.map((value, index) => [this.variables[index] as string, this.values.show(value)]);
  }
}
