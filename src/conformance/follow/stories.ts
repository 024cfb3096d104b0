import type { Anomaly } from '../../core/contracts/checker.js';
import { count, grouped } from '../../core/kernel/count.js';
import { unreachable } from '../../core/kernel/errors.js';
import type { ActionEvent } from './events.js';

/** A step, with its values as the specification's language writes them. */
export interface PrintedStep {
  readonly event: Pick<ActionEvent, 'place' | 'node' | 'label'>;
  readonly action: string;
  readonly args: readonly string[];
  readonly picks: readonly Named[];
}

type Named = readonly [name: string, value: string];
export type PrintedState = readonly Named[];

/** Why a formula does not hold. A `quote` is source text with its file and line. */
export type PrintedFailure = { readonly chosen?: readonly string[] } & (
  | { readonly kind: 'guard'; readonly quote: string; readonly operands: readonly Named[] }
  | { readonly kind: 'empty-set'; readonly quote: string }
  | { readonly kind: 'not-in-set'; readonly quote: string; readonly name: string; readonly value: string }
  | { readonly kind: 'contradiction'; readonly name: string; readonly argument: string; readonly pick: string }
  | { readonly kind: 'large-set'; readonly quote: string; readonly name: string }
  | { readonly kind: 'error'; readonly quote: string | undefined; readonly message: string }
);

/** Why one way to take a step does not match the event. */
export type PrintedMismatch =
  | { readonly kind: 'failed'; readonly failure: PrintedFailure; readonly hasCalled: boolean }
  | { readonly kind: 'differs'; readonly differences: readonly PrintedDifference[] }
  | { readonly kind: 'unassigned'; readonly variable: string }
  | { readonly kind: 'other-action' | 'elsewhere' | 'no-state' };

export type PrintedDifference = { readonly path: string } & (
  | {
      /** Each is undefined if its side has no such part. */
      readonly recorded?: string | undefined;
      readonly specified?: string | undefined;
    }
  /** Of two sets: the elements that only one of them has. */
  | { readonly onlyRecorded: readonly string[]; readonly onlySpecified: readonly string[] }
);

/** The last steps to a state, and the number of those before them. */
export interface PrintedPath {
  readonly steps: readonly { readonly text: string; readonly changes: readonly string[] }[];
  readonly earlier: number;
}

export interface PrintedViolation {
  readonly invariant: string;
  readonly failure: PrintedFailure | undefined;
  readonly path?: PrintedPath;
  readonly state: PrintedState;
}

/** Why a trace cannot be followed beyond a step. */
export type PrintedDeadEnd = { readonly step: PrintedStep } & (
  | ({ readonly kind: 'violation' } & PrintedViolation)
  | {
      readonly kind: 'refused';
      readonly reasons: readonly PrintedMismatch[];
      readonly before: PrintedState;
      /** How many states fit the trace before the step. */
      readonly from: number;
    }
  /** If `reason` is absent, the step has too many choices or results. */
  | {
      readonly kind: 'undecided';
      readonly reason?: PrintedMismatch | undefined;
      /** Set if the step was taken, and this invariant cannot be evaluated after it. */
      readonly invariant?: string | undefined;
      readonly isFirst: boolean;
    }
);

const MOST_REASONS = 6;
const MOST_ELEMENTS = 3;
/** Of two values that are compared, longer ones are shown only around the place where they begin to differ. */
const LONGEST_VALUE = 150;
/** Maximum length of a line on the terminal, in characters. `--json` does not truncate. */
const LONGEST_LINE = 500;

/** Describes a step with its position: "n1.ndjson, line 4: vote("n1") of node n1". */
export function stepInWords({ event, action, args, picks }: PrintedStep): string {
  const withArgs = args.length > 0 ? `(${args.join(', ')})` : '';
  const withPicks = picks.length > 0 ? ` with ${picks.map(([name, value]) => `${name} = ${value}`).join(', ')}` : '';
  return `${event.place}: ${event.label ?? action}${withArgs}${withPicks}${event.node ? ` of node ${event.node}` : ''}`;
}

/** An anomaly of a specification's check, with long lines shortened for the terminal. */
export function anomalyOf(kind: string, title: string, story: readonly string[]): Anomaly {
  const brief = story.map((line) => (line.length > LONGEST_LINE ? `${line.slice(0, LONGEST_LINE)}…` : line));
  return { kind, title, story, ...(brief.some((line, index) => line !== story[index]) && { brief }), operations: [] };
}

export function stateLines(heading: string, state: PrintedState): string[] {
  return state.length === 0 ? [] : [`${heading}:`, ...state.map(([name, value]) => `  ${name} = ${value}`)];
}

export function pathLines({ steps, earlier }: PrintedPath): string[] {
  if (steps.length === 0) return [];
  return [
    earlier > 0 ? `The last ${steps.length} of ${grouped(earlier + steps.length)} steps:` : 'The steps:',
    ...steps.flatMap(({ text, changes }, index) => [
      `  ${earlier + index + 1}. ${text}`,
      ...changes.map((change) => `       ${change}`),
    ]),
  ];
}

function differenceInWords(difference: PrintedDifference): string {
  const { path } = difference;
  if ('onlyRecorded' in difference) {
    const [recorded, specified] = [difference.onlyRecorded, difference.onlySpecified].map((all) => {
      const more = all.length - MOST_ELEMENTS;
      return all.slice(0, MOST_ELEMENTS).join(', ') + (more > 0 ? ` and ${grouped(more)} more` : '');
    });
    if (recorded === '') return `${path} has ${specified} in the specification, but not in the trace`;
    return `${path} has ${recorded} in the trace, but ${specified || 'not'} in the specification`;
  }
  const { recorded, specified } = difference;
  if (recorded === undefined) return `${path} is ${specified} in the specification, but does not exist in the trace`;
  const [one, other = 'does not exist'] = whereApart(specified === undefined ? [recorded] : [recorded, specified]);
  return `${path} is ${one} in the trace, but ${other} in the specification`;
}

/** Shortens two long values to the part in which they begin to differ, so that a line has room for both. */
function whereApart(values: readonly string[]): readonly string[] {
  const [one = '', other] = values;
  if (other === undefined || one.length + other.length <= 2 * LONGEST_VALUE) return values;
  let same = 0;
  while (same < one.length && one[same] === other[same]) same++;
  const start = Math.max(same - LONGEST_VALUE / 3, 0);
  const end = start + LONGEST_VALUE;
  return values.map((value) => `${start > 0 ? '…' : ''}${value.slice(start, end)}${end < value.length ? '…' : ''}`);
}

/** Explains why a trace cannot be followed. */
export class MismatchExplainer {
  /**
   * @param evaluator who evaluates the specification: Quint or TLC
   * @param stepName name of the specification's top-level action
   */
  constructor(
    private readonly evaluator: string,
    private readonly stepName: string,
    private readonly maxStates: number,
  ) {}

  anomaly(stop: Exclude<PrintedDeadEnd, { kind: 'undecided' }>): Anomaly {
    const { event, action } = stop.step;
    const step = stepInWords(stop.step);
    const told =
      stop.kind === 'violation'
        ? anomalyOf(stop.invariant, `${step} leads to a state that violates ${stop.invariant}`, this.violation(stop))
        : anomalyOf(
            stop.reasons[0]?.kind === 'differs' ? 'other-state' : 'not-enabled',
            `${step} is not a step of the specification`,
            this.refusal(stop),
          );
    return { ...told, place: event.label ?? action, ...(event.node && { nodes: [event.node] }) };
  }

  violation({ failure, path, state }: PrintedViolation): string[] {
    return [
      ...(failure ? [this.failure(failure, 'The condition')] : []),
      ...(path ? pathLines(path) : []),
      ...stateLines('State after the step', state),
    ];
  }

  /**
   * Explains why a step could be neither taken nor refused, and what the user can do about it.
   *
   * @param progress how far the trace was followed: "3 of 9 steps"
   */
  unknownReason(stop: PrintedDeadEnd, progress: string): string {
    const step = stepInWords(stop.step);
    if (stop.kind === 'undecided' && stop.invariant !== undefined && stop.reason?.kind === 'failed') {
      const why = this.failure(stop.reason.failure, 'The condition');
      const state = stop.isFirst ? 'the first state' : `the state after ${step}`;
      return `The invariant ${stop.invariant} cannot be evaluated in ${state}. ${why} Correct the invariant, or leave it out of --invariant.`;
    }
    if (stop.kind === 'undecided' && stop.reason?.kind === 'no-state')
      return this.reason(stop.reason, stop.step).join(' ');
    const why =
      stop.kind === 'undecided' && stop.reason
        ? this.reason(stop.reason, stop.step).join(' ')
        : `The step has too many choices or results for the limit of ${count(this.maxStates, 'state')}. Record more of "state" or "picks" in the events, or raise --max-states.`;
    return `After ${progress}, ${step} could not be decided. ${why}`;
  }

  private refusal({ step, reasons, before, from }: Extract<PrintedDeadEnd, { kind: 'refused' }>): string[] {
    const told = reasons[0]?.kind === 'differs' ? reasons.slice(0, 1) : reasons;
    const lines = [...new Set(told.flatMap((reason) => this.reason(reason, step)))];
    const more = lines.length - MOST_REASONS;
    return [
      ...lines.slice(0, MOST_REASONS),
      ...(more > 0 ? [`And ${grouped(more)} more.`] : []),
      ...(reasons.length > told.length
        ? ['The action has other possible results, but none of them matches the event better.']
        : []),
      ...stateLines(from > 1 ? `State before (one of ${grouped(from)} that fit the trace)` : 'State before', before),
    ];
  }

  private reason(reason: PrintedMismatch, { action, picks, event }: PrintedStep): string[] {
    switch (reason.kind) {
      case 'differs':
        return reason.differences.map((difference) => `After the step, ${differenceInWords(difference)}.`);
      case 'no-state':
        return [`${action} allows no state, so nothing was checked.`];
      case 'unassigned':
        return [`The action does not assign the variable ${reason.variable}.`];
      case 'other-action':
        return [`Here, ${this.stepName} does not take ${event.label}.`];
      case 'failed': {
        const way = reason.hasCalled ? '' : `${this.stepName} does not reach this call. `;
        return [`${way}${this.failure(reason.failure, 'The guard')}`];
      }
      case 'elsewhere':
        if (picks.length > 0) return ['No possible branch of the action uses all the "picks" of this event.'];
        return [`Here, ${this.stepName} does not call ${action} with these arguments.`];
      default:
        return unreachable(reason);
    }
  }

  private failure(failure: PrintedFailure, guard: string): string {
    const where = failure.chosen?.length ? ` for ${failure.chosen.join(', ')}` : '';
    switch (failure.kind) {
      case 'guard': {
        const values = whereApart(failure.operands.map(([, value]) => value));
        const operands = failure.operands.flatMap(([text, value], index) =>
          text === value ? [] : [`${text} is ${values[index]}`],
        );
        return `${guard} ${failure.quote} is false${where}${operands.length > 0 ? `: ${operands.join(', and ')}` : ''}.`;
      }
      case 'empty-set':
        return `The set ${failure.quote} is empty${where}.`;
      case 'not-in-set':
        return `${failure.name} = ${failure.value} is not in the set ${failure.quote}.`;
      case 'contradiction':
        return `The event contradicts itself: ${failure.name} is ${failure.argument} in "args", but ${failure.pick} in "picks".`;
      case 'large-set':
        return `The set ${failure.quote} is too large to try each element. Give ${failure.name} in "picks", or make it a parameter of the action.`;
      case 'error':
        return `${this.evaluator} cannot evaluate ${failure.quote ?? 'the specification'}: ${failure.message.replace(/\.$/, '')}.`;
      default:
        return unreachable(failure);
    }
  }
}
