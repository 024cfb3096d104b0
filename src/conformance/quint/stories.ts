import type { Anomaly } from '../../core/contracts/checker.js';
import { count, grouped } from '../../core/kernel/count.js';
import { unreachable } from '../../core/kernel/errors.js';
import type { Failure } from './choices.js';
import type { Difference, Reason, Stop } from './follower.js';
import type { QuintSpecification } from './specification.js';
import type { State } from './states.js';
import type { Step } from './steps.js';
import type { Value, Values } from './values.js';

const MOST_REASONS = 6;
/** Maximum length of a line on the terminal, in characters. `--json` does not truncate. */
const LONGEST_LINE = 500;

/** Explains why a trace cannot be followed. */
export class Stories {
  /**
   * @param variables the variables' names, in the order in which a state has them
   * @param stepName name of the specification's top-level action
   */
  constructor(
    private readonly specification: QuintSpecification,
    private readonly values: Values,
    private readonly variables: readonly string[],
    private readonly stepName: string,
  ) {}

  /** Describes a step with its position: "n1.ndjson, line 4: vote("n1") of node n1". */
  step({ event, call, picks }: Step): string {
    const args = call.args.length > 0 ? `(${call.args.map((arg) => this.values.show(arg)).join(', ')})` : '';
    const picked = [...picks].map(
      ([name, byType]) => `${name} = ${this.values.show([...byType.values()][0] as Value)}`,
    );
    const withPicks = picked.length > 0 ? ` with ${picked.join(', ')}` : '';
    return `${event.place}: ${event.label ?? call.name}${args}${withPicks}${event.node ? ` of node ${event.node}` : ''}`;
  }

  anomaly(stop: Exclude<Stop, { kind: 'undecided' }>): Anomaly {
    const { event, call } = stop.step;
    const told =
      stop.kind === 'violation'
        ? {
            kind: stop.invariant,
            title: `${this.step(stop.step)} leads to a state that violates ${stop.invariant}`,
            story: [this.failure(stop.failure, 'The condition'), ...this.state('State after the step', stop.state)],
          }
        : {
            kind: stop.reasons[0]?.kind === 'differs' ? 'other-state' : 'not-enabled',
            title: `${this.step(stop.step)} is not a step of the specification`,
            story: this.refusal(stop),
          };
    const brief = told.story.map((line) => (line.length > LONGEST_LINE ? `${line.slice(0, LONGEST_LINE)}…` : line));
    return {
      ...told,
      place: event.label ?? call.name,
      ...(brief.some((line, place) => line !== told.story[place]) && { brief }),
      operations: [],
      ...(event.node && { nodes: [event.node] }),
    };
  }

  /**
   * Explains why a step could be neither taken nor refused, and what the user can do about it.
   *
   * @param progress how far the trace was followed: "3 of 9 steps"
   * @param first the step that gives the first state
   */
  doubt(stop: Stop, maxStates: number, progress: string, first: Step): string {
    if (stop.kind === 'undecided' && stop.invariant !== undefined && stop.reason?.kind === 'failed') {
      const why = this.failure(stop.reason.failure, 'The condition');
      const state = stop.step === first ? 'the first state' : `the state after ${this.step(stop.step)}`;
      return `The invariant ${stop.invariant} cannot be evaluated in ${state}. ${why} Correct the invariant, or leave it out of --invariant.`;
    }
    const why =
      stop.kind === 'undecided' && stop.reason
        ? this.reason(stop.reason, stop.step).join(' ')
        : `It has too many choices or results for the limit of ${count(maxStates, 'state')}. Give more of "state" or "picks" in the events, or raise --max-states.`;
    return `After ${progress}, ${this.step(stop.step)} could not be decided. ${why}`;
  }

  private refusal({ step, reasons, from }: Extract<Stop, { kind: 'refused' }>): string[] {
    const [first] = reasons as [Reason];
    const here = reasons.filter(({ before }) => before === first.before);
    const told = first.kind === 'differs' ? [first] : here;
    const lines = [...new Set(told.flatMap((reason) => this.reason(reason, step)))];
    const more = lines.length - MOST_REASONS;
    return [
      ...lines.slice(0, MOST_REASONS),
      ...(more > 0 ? [`And ${grouped(more)} more.`] : []),
      ...(here.length > told.length ? ['The action has other results, but none of them is closer to the event.'] : []),
      ...this.state(
        from > 1 ? `State before (one of ${grouped(from)} that fit the trace)` : 'State before',
        first.before,
      ),
    ];
  }

  private reason(reason: Reason, { call, picks, event }: Step): string[] {
    switch (reason.kind) {
      case 'differs':
        return reason.differences.map((difference) => this.difference(difference));
      case 'unassigned':
        return [`It does not assign the variable ${this.variables[reason.variable]}.`];
      case 'other-action':
        return [`Here, ${this.stepName} does not take ${event.label}.`];
      case 'failed': {
        const way = reason.failure.isGuided ? '' : `${this.stepName} does not reach this call. `;
        return [`${way}${this.failure(reason.failure, 'The guard')}`];
      }
      case 'elsewhere':
        if (picks.size > 0) return ['No possible branch has all these picks.'];
        return [`Here, ${this.stepName} does not call ${call.name} with these arguments.`];
      default:
        return unreachable(reason);
    }
  }

  private difference({ observed: { path, value }, specified }: Difference): string {
    const other = specified === undefined ? 'does not exist' : this.values.show(specified);
    return `After the step, ${path} is ${this.values.show(value)} in the trace, but ${other} in the specification.`;
  }

  private failure(failure: Failure, guard: string): string {
    const { specification, values } = this;
    switch (failure.kind) {
      case 'guard': {
        const operands = failure.operands
          .map(({ id, value }) => [specification.textOf(id), values.show(value)])
          .flatMap(([text, value]) => (text === value ? [] : [`${text} is ${value}`]));
        return `${guard} ${specification.quote(failure.id)} is false${operands.length > 0 ? `: ${operands.join(', and ')}` : ''}.`;
      }
      case 'empty-set':
        return `The set ${specification.quote(failure.id)} is empty.`;
      case 'not-in-set':
        return `${failure.name} = ${values.show(failure.value)} is not in the set ${specification.quote(failure.id)}.`;
      case 'large-set':
        return `The set ${specification.quote(failure.id)} is too large to try each element. Give ${failure.name} in "picks", or make it a parameter of the action.`;
      case 'error': {
        const { reference, message } = failure.error;
        const what = reference === undefined ? 'the specification' : specification.quote(reference);
        return `Quint cannot evaluate ${what}: ${message.replace(/\.$/, '')}.`;
      }
      default:
        return unreachable(failure);
    }
  }

  private state(heading: string, state: State): string[] {
    if (state.length === 0) return [];
    return [`${heading}:`, ...state.map((value, place) => `  ${this.variables[place]} = ${this.values.show(value)}`)];
  }
}
