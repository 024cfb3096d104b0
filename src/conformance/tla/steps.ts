import { count } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { type ActionEvent, lateInitError, nearestNameHint, parsePath } from '../follow/events.js';
import type { PrintedStep } from '../follow/stories.js';
import type { ModelDescription, StepRequest } from './requests.js';

/** An event with its names resolved against the specification. */
export interface ResolvedStep {
  readonly event: ActionEvent;
  readonly request: StepRequest;
}

/** Looks up the names of events in a specification. Values stay JSON, because TLA+ has no types. */
export class StepResolver {
  /** All steps so far, by their numbers. */
  readonly all: ResolvedStep[] = [];
  /** A note on what the events say, but no step checks. */
  ignored: string | undefined;

  /** @param names what the specification calls itself, its initial predicate and its next-state relation */
  constructor(
    private readonly description: ModelDescription,
    private readonly names: { readonly module: string; readonly init: string; readonly step: string },
  ) {}

  /**
   * Resolves a trace. Each file may begin with an event of the initial predicate, and their values are merged.
   *
   * @param start the place of the first state, if no event gives it
   * @throws AssayError `unknown-name` or `bad-file`, with the place of the event
   */
  ofFiles(
    files: readonly (readonly ActionEvent[])[],
    start: string,
  ): { first: ResolvedStep; others: ResolvedStep[][] } {
    const inits = files.flatMap(([event]) => (event && this.isInit(event) ? [event] : []));
    const [withChoices] = inits.filter(
      ({ args, picks, isItf }) => !isItf && Object.keys({ ...args, ...picks }).length > 0,
    );
    if (withChoices)
      this.ignored = `${withChoices.place}: the "args" and "picks" of the first state were not checked; record the initial values in "state" instead`;
    const observed = inits.flatMap((event) => this.at(event, () => this.observedOf(event)));
    const [init = { action: this.names.init, place: start }] = inits;
    const first = this.added(init, { action: [], args: {}, picks: {}, observed });
    const others = files.map((events) =>
      events.flatMap((event, index) => {
        if (!this.isInit(event)) return this.at(event, () => this.of(event));
        if (index > 0) throw lateInitError(event);
        return [];
      }),
    );
    return { first, others };
  }

  /**
   * The full names of an action. An action of an instance, such as `M!Send`, is also called `Send`.
   *
   * @throws AssayError `unknown-name`
   */
  actionsCalled(name: string): string[] {
    const known = Object.keys(this.description.parameters);
    const found = known.includes(name) ? [name] : known.filter((each) => each.endsWith(`!${name}`));
    if (found.length > 0) return found;
    const { module, step } = this.names;
    throw new AssayError(
      'unknown-name',
      `${step} of ${module} takes no action "${name}"`,
      nearestNameHint(name, known),
    );
  }

  told({ event, request }: ResolvedStep): PrintedStep {
    const [action = ''] = request.action;
    const parameters = Object.keys(request.args).length > 0 ? this.description.parameters[action] : undefined;
    return {
      event,
      action: event.action,
      args: (parameters ?? []).map((_, index) => (index in request.args ? JSON.stringify(request.args[index]) : '_')),
      picks: Object.entries(request.picks).map(([name, json]) => [name, JSON.stringify(json)]),
    };
  }

  private isInit({ action }: ActionEvent): boolean {
    return [this.names.init, 'Init'].includes(action) && !Object.hasOwn(this.description.parameters, action);
  }

  private of(event: ActionEvent): ResolvedStep {
    const { parameters, picks: bound } = this.description;
    const isAny = event.action === this.names.step || (event.action === 'Next' && !Object.hasOwn(parameters, 'Next'));
    const action = isAny ? [] : this.actionsCalled(event.action);
    // The picks of a trace in ITF are only hints.
    const picks = (!event.isItf && event.picks) || {};
    const stranger = Object.keys(picks).find((name) => !bound.includes(name));
    if (stranger !== undefined) throw this.unknown('\\E with the variable', stranger, bound);
    const args = argumentsOf(event, parameters[action[0] ?? ''] ?? []);
    return this.added(event, { action, args, picks, observed: this.observedOf(event) });
  }

  private observedOf({ state }: ActionEvent): StepRequest['observed'] {
    const { variables } = this.description;
    return Object.entries(state ?? {}).map(([path, value]) => {
      const parsed = parsePath(path);
      if (parsed === undefined) {
        const problem = `"${path}" is neither a variable nor a path into a variable, such as log[n1][2].term`;
        throw new AssayError('bad-file', problem, 'Correct the event.');
      }
      const variable = variables.indexOf(parsed.variable);
      if (variable < 0) throw this.unknown('variable', parsed.variable, variables);
      return { path, variable, keys: parsed.selectors.map(({ key }) => key), value };
    });
  }

  private added(event: ActionEvent, request: Omit<StepRequest, 'event'>): ResolvedStep {
    const step = { event, request: { ...request, event: this.all.length } };
    this.all.push(step);
    return step;
  }

  private at<Result>({ place }: ActionEvent, resolve: () => Result): Result {
    try {
      return resolve();
    } catch (error) {
      throw error instanceof AssayError
        ? new AssayError(error.code, `${place}: ${error.message}`, error.wayOut)
        : error;
    }
  }

  private unknown(what: string, name: string, names: readonly string[]): AssayError {
    const message = `the module ${this.names.module} has no ${what} "${name}"`;
    return new AssayError('unknown-name', message, nearestNameHint(name, names));
  }
}

/** The arguments by their positions. An event may leave out all, or some if it names them. */
function argumentsOf({ action, args }: ActionEvent, parameters: readonly string[]): StepRequest['args'] {
  const given = Object.entries(args ?? []);
  const isList = Array.isArray(args);
  const stranger = isList ? undefined : given.find(([name]) => !parameters.includes(name));
  if (stranger !== undefined || (isList && given.length > 0 && given.length !== parameters.length)) {
    const takes = `${count(parameters.length, 'argument')}${parameters.length > 0 ? ` (${parameters.join(', ')})` : ''}`;
    const wayOut = 'Give "args" as an array of all arguments, or as an object with parameter names as keys.';
    throw new AssayError(
      'bad-file',
      `${action} takes ${takes}, but the event has ${stranger?.[0] ?? given.length}`,
      wayOut,
    );
  }
  return Object.fromEntries(given.map(([name, json]) => [isList ? name : parameters.indexOf(name), json]));
}
