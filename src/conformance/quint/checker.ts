import type { LookupDefinition } from '@informalsystems/quint/dist/src/names/base.js';
import type { CheckResult } from '../../core/contracts/checker.js';
import { count, enumerated, grouped } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { Call } from './choices.js';
import { Evaluator } from './evaluator.js';
import type { QuintEvent } from './events.js';
import { Follower } from './follower.js';
import { type Followed, follow } from './orders.js';
import { nearest, type QuintSpecification } from './specification.js';
import { isActionDefinition, parametersOf, type Step, Steps, shortNames } from './steps.js';
import { Stories } from './stories.js';
import { Values } from './values.js';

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

export const DEFAULT_MAX_STATES = 10_000;
const CHECKER = 'quint-steps';
/** Limits the search for an interleaving of several files: it gives up after this number × `--max-states` dead ends. */
const DEAD_ENDS_PER_STATE = 10;

/**
 * Checks the events of one trace against a specification.
 *
 * @param files the events of each file
 * @param notes collects notes about what the check tolerated
 * @throws AssayError if an option or an event does not fit the names and types of the specification
 */
export function checkEvents(
  specification: QuintSpecification,
  files: readonly (readonly QuintEvent[])[],
  options: CheckerOptions,
  notes: string[] = [],
): CheckResult {
  const { init = 'init', step = 'step', maxStates = DEFAULT_MAX_STATES } = options;
  const invariants = new Map(options.invariants?.map((name) => [name, invariantOf(specification, name)]));
  const evaluator = new Evaluator(specification, actionOf(specification, '--init', init));
  if (evaluator.variables.length === 0) {
    throw new AssayError('bad-argument', `the action ${init} assigns no variable`, 'Choose another with --init.');
  }
  const values = new Values(specification);
  const steps = new Steps(specification, values, evaluator.variables);
  const stepCall = stepOf(specification, options.step, files);
  const first = firstStep(steps, files, { action: init, place: `the start of ${specification.file}` });
  const others = files.map((events) =>
    events.slice(events[0]?.action === init ? 1 : 0).map((event) => laterStep(steps.of(event), init, stepCall)),
  );

  const alwaysThroughStep = options.step !== undefined;
  const follower = new Follower(evaluator, values, { invariants, step: stepCall, alwaysThroughStep, maxStates });
  const initial = follower.take([{ state: [], isClean: true }], first);
  const followed: Followed =
    'kind' in initial
      ? { kind: 'stopped', taken: 0, stops: [initial], doubt: initial.kind === 'undecided' ? initial : undefined }
      : follow(follower, initial, others, maxStates * DEAD_ENDS_PER_STATE);
  notes.push(...notesOf(follower));

  const stories = new Stories(specification, values, shortNames(evaluator.variables), step);
  const all = others.flat();
  const facts = {
    steps: all.length,
    taken: followed.kind === 'followed' ? all.length : followed.taken,
    comparedValues: [first, ...all].reduce((sum, { observed }) => sum + observed.length, 0),
    mostStates: follower.mostCandidates,
    evaluations: follower.evaluations,
  };
  const result = (verdict: CheckResult['verdict'], summary: string, more?: Partial<CheckResult>): CheckResult => ({
    checker: CHECKER,
    verdict,
    ...(verdict === 'unknown' && { reason: 'undecided' }),
    summary,
    anomalies: [],
    facts,
    ...more,
  });
  const of = `${specification.main} in ${specification.file}`;
  const isSearched = others.filter((each) => each.length > 0).length > 1;

  if (followed.kind === 'stopped') {
    const { doubt, stops, taken } = followed;
    const progress = `${grouped(taken)} of ${count(all.length, 'step')}`;
    const anomalies = stops.flatMap((stop) => (stop.kind === 'undecided' ? [] : [stories.anomaly(stop)]));
    if (doubt === undefined) {
      const summary = isSearched
        ? `No order of the files' events satisfies ${of}. The best one ends after ${progress}, where no file's next event is allowed.`
        : `The trace diverges from ${of} after ${progress}.`;
      return result('invalid', summary, { anomalies });
    }
    if (doubt !== 'too-many-orders') return result('unknown', stories.doubt(doubt, maxStates, progress, first));
    const ends = anomalies.map(({ title, story }) => ` ${title}. ${story[0]}`).join('');
    const wayOut = 'Give the events "order", or raise --max-states.';
    return result(
      'unknown',
      `The files have too many orders to try. ${wayOut} The best one ends after ${progress}.${ends}`,
    );
  }
  if (all.length === 0)
    return result('unknown', 'The trace has no step, so nothing was checked.', { reason: 'thin-evidence' });

  const allowed = `${all.length === 1 ? 'The one step is' : `All ${grouped(all.length)} steps are`} allowed by ${of}${isSearched ? ', in at least one order of the files' : ''}.`;
  const possible = followed.candidates.find(({ violation }) => violation !== undefined)?.violation;
  if (possible !== undefined) {
    const doubt = `But ${possible.invariant} may be violated after ${stories.step(possible.step)}: that depends on choices which the trace does not show. Give more of "state" or "picks" in the events.`;
    return result('unknown', `${allowed} ${doubt}`);
  }
  const compared =
    facts.comparedValues === 0
      ? 'The events give no values of variables to compare.'
      : `Values of variables that agree: ${grouped(facts.comparedValues)}.`;
  const held =
    invariants.size === 0
      ? 'No invariant was checked: name them with --invariant.'
      : `${enumerated([...invariants.keys()])} ${invariants.size === 1 ? 'holds' : 'hold'} in every state.`;
  return result('valid', `${allowed} ${compared} ${held}`);
}

/**
 * Builds the initial step. Each file may begin with an `init` event that gives some of the initial values. The values
 * of all files are merged.
 */
function firstStep(steps: Steps, files: readonly (readonly QuintEvent[])[], implied: QuintEvent): Step {
  const given = files.flatMap(([event]) => (event?.action === implied.action ? [steps.of(event)] : []));
  const [first = steps.of(implied)] = given;
  return {
    ...first,
    picks: new Map(given.flatMap(({ picks }) => [...picks])),
    observed: given.flatMap(({ observed }) => observed),
  };
}

function laterStep(step: Step, init: string, through: Call | undefined): Step {
  const { place, action } = step.event;
  if (action === init) {
    const wayOut = 'Check each run on its own. If a node restarts here, name the action for that.';
    throw new AssayError('bad-file', `${place}: only the first event of a file may be ${init}`, wayOut);
  }
  if (step.isHidden && through === undefined) {
    const wayOut = 'Name the action that calls it with --step, or export it from its module.';
    throw new AssayError('unknown-name', `${place}: the main module cannot call ${action} directly`, wayOut);
  }
  return step;
}

function actionOf(specification: QuintSpecification, flag: string, name: string): LookupDefinition {
  const definition = specification.definitions.get(name);
  if (definition !== undefined && isActionDefinition(definition)) return definition;
  const actions = [...specification.definitions].flatMap(([each, found]) => (isActionDefinition(found) ? [each] : []));
  const message = `the module ${specification.main} has no action "${name}"`;
  throw new AssayError('unknown-name', message, `Name one with ${flag}. ${nearest(name, actions)}`);
}

/**
 * Finds the top-level action that covers all steps. A missing one is an error only if `--step` names it or the trace is
 * in ITF.
 */
function stepOf(
  specification: QuintSpecification,
  named: string | undefined,
  files: readonly (readonly QuintEvent[])[],
): Call | undefined {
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
    throw new AssayError('bad-argument', message, 'Give --invariant a val of type bool, without parameters.');
  }
  const names = [...specification.definitions].flatMap(([each, found]) => (isInvariant(found) ? [each] : []));
  throw new AssayError(
    'unknown-name',
    `the module ${specification.main} has no invariant "${name}"`,
    nearest(name, names),
  );
}

function notesOf({ withOtherPicks, partialActions }: Follower): string[] {
  const [first] = withOtherPicks;
  return [
    ...(first
      ? [
          `the recorded picks do not lead to ${count(withOtherPicks.size, 'state')}, but other picks do (first: ${first.event.place})`,
        ]
      : []),
    ...[...partialActions].map((name) => `${name} does not assign all variables: the others kept their values`),
  ];
}
