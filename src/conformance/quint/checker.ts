import type { LookupDefinition } from '@informalsystems/quint/dist/src/names/base.js';
import type { CheckResult } from '../../core/contracts/checker.js';
import { count } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { type ActionEvent, lateInitError, nearestNameHint } from '../follow/events.js';
import { DEFAULT_MAX_STATES, type StateIdentity, searchInterleavings } from '../follow/orders.js';
import { MismatchExplainer } from '../follow/stories.js';
import { verdictOf } from '../follow/verdict.js';
import type { ActionCall } from './choices.js';
import { Evaluator } from './evaluator.js';
import { QuintFormatter } from './formatter.js';
import type { QuintSpecification } from './specification.js';
import { hashOf, isSameState } from './states.js';
import { isActionDefinition, parametersOf, type ResolvedStep, StepResolver, shortNames } from './steps.js';
import { type CandidateState, type StopReason, TraceReplayer } from './trace-replayer.js';
import { type Value, ValueBuilder } from './values.js';

export interface CheckerOptions {
  /** The action that produces the initial state. Default: `init`. */
  readonly init?: string | undefined;
  /**
   * The top-level action through which to take every event. By default, an event's own action is called directly, and
   * the action `step` is used only where that is not possible.
   */
  readonly step?: string | undefined;
  readonly invariants?: readonly string[] | undefined;
  /**
   * Maximum number of specification states that may match the trace at any one point. Beyond it, the verdict is
   * unknown.
   */
  readonly maxStates?: number | undefined;
}

const IDENTITY: StateIdentity<CandidateState> = {
  hashOf: ({ state }) => hashOf(state),
  isSame: (one, other) => one.isClean === other.isClean && isSameState(one.state, other.state),
};

/**
 * Checks the events of one trace against a specification.
 *
 * @param files the events of each file
 * @param notes collects notes about what the check tolerated
 * @throws AssayError if an option or an event does not fit the names and types of the specification
 */
export function checkEvents(
  specification: QuintSpecification,
  files: readonly (readonly ActionEvent[])[],
  options: CheckerOptions,
  notes: string[] = [],
): CheckResult {
  const { init = 'init', step = 'step', maxStates = DEFAULT_MAX_STATES } = options;
  const invariants = new Map(options.invariants?.map((name) => [name, invariantOf(specification, name)]));
  const evaluator = new Evaluator(specification, actionOf(specification, '--init', init));
  if (evaluator.variables.length === 0) {
    throw new AssayError('bad-argument', `the action ${init} assigns no variable`, 'Choose another with --init.');
  }
  const values = new ValueBuilder(specification);
  const steps = new StepResolver(specification, values, evaluator.variables);
  const stepCall = stepOf(specification, options.step, files);
  const first = firstStep(steps, files, { action: init, place: `the start of ${specification.file}` });
  const others = files.map((events) =>
    events.slice(events[0]?.action === init ? 1 : 0).map((event) => laterStep(steps.of(event), init, stepCall)),
  );

  const alwaysThroughStep = options.step !== undefined;
  const follower = new TraceReplayer(evaluator, values, { invariants, step: stepCall, alwaysThroughStep, maxStates });
  const search = searchInterleavings<ResolvedStep, CandidateState, StopReason>(first, others, IDENTITY, maxStates);
  let move = search.next();
  while (!move.done) {
    const [from, next] = move.value;
    move = search.next(follower.take(from.length > 0 ? from : [{ state: [], isClean: true }], next));
  }
  const followed = move.value;
  notes.push(...notesOf(follower));

  const telling = new QuintFormatter(specification, values, shortNames(evaluator.variables));
  const possible = followed.kind === 'followed' && followed.candidates.find(({ violation }) => violation)?.violation;
  return verdictOf({
    checker: 'quint-steps',
    title: `${specification.main} in ${specification.file}`,
    stories: new MismatchExplainer('Quint', step, maxStates),
    files: others,
    invariants: [...invariants.keys()],
    facts: {
      comparedValues: [first, ...others.flat()].reduce((sum, { observed }) => sum + observed.length, 0),
      mostStates: follower.mostCandidates,
      evaluations: follower.evaluations,
    },
    ending:
      followed.kind === 'followed'
        ? {
            kind: 'followed',
            possible: possible ? { invariant: possible.invariant, step: telling.step(possible.step) } : undefined,
          }
        : {
            ...followed,
            stops: followed.stops.map((stop) => telling.stop(stop, first)),
            unknownReason:
              typeof followed.unknownReason === 'object'
                ? telling.stop(followed.unknownReason, first)
                : followed.unknownReason,
          },
  });
}

/**
 * Builds the initial step. Each file may begin with an `init` event that gives some of the initial values. The values
 * of all files are merged.
 */
function firstStep(
  steps: StepResolver,
  files: readonly (readonly ActionEvent[])[],
  implied: ActionEvent,
): ResolvedStep {
  const given = files.flatMap(([event]) => (event?.action === implied.action ? [steps.of(event)] : []));
  const [first = steps.of(implied)] = given;
  requireAgreement(given);
  return {
    ...first,
    picks: new Map(given.flatMap(({ picks }) => [...picks])),
    observed: given.flatMap(({ observed }) => observed),
  };
}

/** @throws AssayError `bad-file` if two files give `init` different arguments, or different values for one pick */
function requireAgreement(inits: readonly ResolvedStep[]): void {
  const earlier = new Map<string, { readonly value: Value; readonly place: string }>();
  for (const { event, call, picks } of inits) {
    const named = [
      ...call.args.map((value, index) => [`argument ${index + 1}`, value] as const),
      ...[...picks].map(([name, byType]) => [`the pick ${name}`, [...byType.values()][0] as Value] as const),
    ];
    for (const [name, value] of named) {
      const other = getOrAdd(earlier, name, () => ({ value, place: event.place }));
      if (other.value.equals(value)) continue;
      const problem = `${event.place}: ${name} of ${call.name} differs from the value in ${other.place}`;
      throw new AssayError('bad-file', problem, 'Pass only trace files that come from the same run.');
    }
  }
}

function laterStep(step: ResolvedStep, init: string, through: ActionCall | undefined): ResolvedStep {
  const { place, action } = step.event;
  if (action === init) throw lateInitError(step.event);
  if (step.isHidden && through === undefined) {
    const wayOut = 'Export the action from its module, or pass --step an action that calls this action.';
    throw new AssayError('unknown-name', `${place}: the main module cannot call ${action} directly`, wayOut);
  }
  return step;
}

function actionOf(specification: QuintSpecification, flag: string, name: string): LookupDefinition {
  const definition = specification.definitions.get(name);
  if (definition !== undefined && isActionDefinition(definition)) return definition;
  const actions = [...specification.definitions].flatMap(([each, found]) => (isActionDefinition(found) ? [each] : []));
  const message = `the module ${specification.main} has no action "${name}"`;
  throw new AssayError('unknown-name', message, `Name one with ${flag}. ${nearestNameHint(name, actions)}`);
}

/**
 * Finds the top-level action that covers all steps. A missing one is an error only if `--step` names it or the trace is
 * in ITF.
 */
function stepOf(
  specification: QuintSpecification,
  named: string | undefined,
  files: readonly (readonly ActionEvent[])[],
): ActionCall | undefined {
  const name = named ?? 'step';
  const isNeeded = named !== undefined || files.some((events) => events[1]?.isItf);
  if (!isNeeded && !isActionDefinition(specification.definitions.get(name))) return undefined;
  const definition = actionOf(specification, '--step', name);
  if (parametersOf(definition).length === 0) return { name, definition, args: [] };
  if (!isNeeded) return undefined;
  throw new AssayError(
    'bad-argument',
    `the action ${name} has parameters`,
    'Give --step an action without parameters.',
  );
}

function invariantOf(specification: QuintSpecification, name: string): LookupDefinition {
  const isInvariant = (definition: LookupDefinition) =>
    definition.kind === 'def' &&
    ['val', 'def', 'pureval', 'puredef'].includes(definition.qualifier) &&
    specification.typeOf(definition.id).kind === 'bool';
  const definition = specification.definitions.get(name);
  if (definition !== undefined && isInvariant(definition)) return definition;
  if (definition !== undefined) {
    const message = `${name} (${specification.placeOf(definition.id)}) is not an invariant`;
    throw new AssayError(
      'bad-argument',
      message,
      'Pass --invariant the name of a val that has type bool and no parameters.',
    );
  }
  const names = [...specification.definitions].flatMap(([each, found]) => (isInvariant(found) ? [each] : []));
  throw new AssayError(
    'unknown-name',
    `the module ${specification.main} has no invariant "${name}"`,
    nearestNameHint(name, names),
  );
}

function notesOf({ withOtherPicks, partialActions }: TraceReplayer): string[] {
  const [first] = withOtherPicks;
  return [
    ...(first
      ? [
          `${count(withOtherPicks.size, 'state')} in the trace can be reached only with "picks" that differ from the recorded values (first: ${first.event.place})`,
        ]
      : []),
    ...[...partialActions].map(
      (name) => `${name} does not assign all variables: the unassigned variables kept their values`,
    ),
  ];
}
