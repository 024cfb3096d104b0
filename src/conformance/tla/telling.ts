import type { CheckResult } from '../../core/contracts/checker.js';
import type {
  PrintedDifference,
  PrintedFailure,
  PrintedMismatch,
  PrintedPath,
  PrintedViolation,
} from '../follow/stories.js';
import type { GeneratedModel } from './model.js';
import type { Difference, Failure, Location, MismatchReason, Path, Undecided, Violation } from './requests.js';
import type { Sources } from './sources.js';
import { describeTlcMessage } from './tlc-output.js';

/** How many steps to a broken invariant a story shows. */
export const MAX_STORY_STEPS = 20;

/** Describes a step of a path. `event` is -1 if no event records it, and `call` is absent if its action has no name. */
export type StepDescriber = (event: number, call: string | undefined) => string;

/** Says why a call of `RandomElement` or its like leaves a verdict open. */
export function describeRandomCall(random: Location, sources: Sources): string {
  return `TLC tries only one of the values that ${sources.quote(random)} allows. Choose the value with \\E instead.`;
}

/**
 * The result of a trace for which TLC may have drawn a random value. Another value may allow a refused step, and may
 * violate an invariant or satisfy it.
 */
export function withRandomnessCaveat(
  result: CheckResult,
  random: Location | undefined,
  sources: Sources,
  invariants: readonly string[],
): CheckResult {
  if (random === undefined || (result.verdict === 'valid' && invariants.length === 0)) return result;
  const [first] = result.anomalies;
  const rest = first
    ? `With the value that TLC chose at random, ${first.title}. ${first.story[0] ?? ''}`.trim()
    : result.summary;
  const lacks = describeRandomCall(random, sources);
  return {
    ...result,
    verdict: 'unknown',
    reason: 'undecided',
    summary: `${lacks} ${rest}`,
    lacks,
    anomalies: [],
  };
}

/** Turns the bridge's answers into text, from which `MismatchExplainer` makes sentences. */
export class TlaFormatter {
  constructor(private readonly model: GeneratedModel) {}

  /** Without a reason, the next-state relation never came to the event's action. */
  reasons(reasons: readonly MismatchReason[]): PrintedMismatch[] {
    return reasons.length === 0 ? [{ kind: 'elsewhere' }] : reasons.map((reason) => this.reason(reason));
  }

  undecided({ unassigned, hasNoState, error }: Undecided): PrintedMismatch | undefined {
    if (hasNoState) return { kind: 'no-state' };
    if (unassigned !== undefined) return { kind: 'unassigned', variable: unassigned };
    if (error === undefined) return undefined;
    const quote = error.at && this.model.sources.quote(error.at);
    const message = describeTlcMessage(error.message, this.model);
    return { kind: 'failed', hasCalled: true, failure: { kind: 'error', quote, message } };
  }

  violation({ invariant, reasons: [reason], path, state }: Violation, words: StepDescriber): PrintedViolation {
    const failure = reason?.kind === 'failed' ? this.failure(reason.failure) : undefined;
    return { invariant, failure, path: this.path(path, words), state };
  }

  path({ steps, earlier }: Path, words: StepDescriber): PrintedPath {
    return { steps: steps.map(({ event, call, changes }) => ({ text: words(event, call), changes })), earlier };
  }

  private reason(reason: MismatchReason): PrintedMismatch {
    if (reason.kind === 'differs') return { kind: 'differs', differences: reason.differences.map(toldDifference) };
    const { failure, hasCalled } = reason;
    return { kind: 'failed', failure: this.failure(failure), hasCalled: hasCalled || 'recorded' in failure };
  }

  private failure(failure: Failure): PrintedFailure {
    const { sources } = this.model;
    const quote = sources.quote(failure.at);
    if (failure.kind === 'not-in-set') return { ...failure, quote, value: JSON.stringify(failure.recorded[0]) };
    if (failure.kind === 'contradiction') {
      const [argument, pick] = failure.recorded;
      return { ...failure, argument: JSON.stringify(argument), pick: JSON.stringify(pick) };
    }
    if (failure.kind === 'empty-set') return { ...failure, quote };
    return { ...failure, quote, operands: failure.operands.map(({ at, value }) => [sources.textOf(at), value]) };
  }
}

function toldDifference(difference: Difference): PrintedDifference {
  if ('onlyRecorded' in difference) {
    return { ...difference, onlyRecorded: difference.onlyRecorded.map((json) => JSON.stringify(json)) };
  }
  return { ...difference, recorded: JSON.stringify(difference.recorded) };
}
