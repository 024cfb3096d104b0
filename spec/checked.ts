import type { AnySpecification } from './protocol.js';
import type { Action, Addressed, Rule, Step, Transition } from './specification.js';
import { SpecificationError } from './specification-error.js';

// Turns mistakes in a user's specification into errors. Left unnoticed, they would make different states compare equal
// or equal states compare different, and so give a wrong verdict.

type Values = Record<string, unknown>;

/**
 * Validates a specification, and returns a copy with the given name whose values are frozen.
 *
 * @throws SpecificationError if it is malformed. The copy's rules also throw one if they misbehave.
 */
export function checked(given: AnySpecification, name: string, size: number): AnySpecification {
  demand(
    given?.words !== undefined && Array.isArray(given.stepInvariants),
    'specification(bounds) must return what defineSpecification({ … }) returns',
  );
  const { initial, actions, handlers, invariants, stepInvariants } = given;
  const { nodes } = initial;
  demandPlurals(given, 'the specification', ['action', 'handler', 'invariant', 'stepInvariant', 'nodeField']);
  demand(
    Array.isArray(nodes) && nodes.length === size,
    `initial.nodes must have the length ${size}, to match bounds.nodes, but has the length ${nodes?.length ?? 0}`,
  );
  demand(
    [...nodes].every((node) => typeof node === 'object' && !Array.isArray(node)),
    'each of initial.nodes must be an object with the variables of a node',
  );
  demandRules('action or handler', [...actions, ...handlers], 'effect');
  demandRules('invariant', [...invariants, ...stepInvariants], 'violation');
  return {
    ...given,
    name,
    initial: frozen(initial, 'initial'),
    actions: actions.map((action) => checkedAction(action as Action<unknown, Addressed, unknown>, size)),
    handlers: handlers.map((handler) => checkedStep(handler as Transition<unknown, Addressed, unknown>, size)),
    invariants: invariants.map(checkedInvariant),
    stepInvariants: stepInvariants.map(checkedInvariant),
    ...(given.overhear && { overhear: calling('overhear', given.overhear, (shared) => frozen(shared, 'shared')) }),
  };
}

function demand(condition: boolean, otherwise: string): void {
  if (!condition) throw new SpecificationError(otherwise);
}

/**
 * Rejects singular keys, such as `action` for `actions`. The file is loaded without type checking, so a list under the
 * wrong key would be silently ignored.
 */
function demandPlurals(given: object, owner: string, singulars: readonly string[]): void {
  for (const name of singulars) demand(!(name in given), `${owner} has "${name}", but the field is called "${name}s"`);
}

function demandRules(kind: string, rules: readonly Pick<Rule, 'name' | 'statement'>[], method: string): void {
  rules.forEach((rule, index) => {
    const { name, statement } = rule ?? {};
    demand(typeof name === 'string' && name !== '', `each ${kind} needs a name`);
    demand(typeof statement === 'string', `${name} needs a statement: one sentence that describes it`);
    demand(typeof (rule as Values)[method] === 'function', `${name} needs a function ${method}`);
    demand(rules.findIndex((other) => other.name === name) === index, `more than one ${kind} is called ${name}`);
  });
}

/** Wraps a function of the specification: its result passes through `check`, and errors are attributed to `part`. */
function calling<Inputs extends unknown[], Result>(
  part: string,
  given: (...inputs: Inputs) => Result,
  check: (result: Result, ...inputs: Inputs) => Result,
): (...inputs: Inputs) => Result {
  return (...inputs) => {
    try {
      return check(given(...inputs), ...inputs);
    } catch (error) {
      throw SpecificationError.from(part, error);
    }
  };
}

function checkedInvariant<Kind extends Rule & { violation(...inputs: never[]): string | undefined }>(rule: Kind): Kind {
  const wrong = `${rule.name} must return undefined if it holds, and otherwise a string that describes the violation`;
  const violation = calling(`the invariant ${rule.name}`, rule.violation.bind(rule), (what) => {
    demand(what === undefined || what === null || typeof what === 'string', wrong);
    return what ?? undefined;
  });
  return { ...rule, violation };
}

function checkedAction(action: Action<unknown, Addressed, unknown>, size: number): Action<unknown, Addressed, unknown> {
  const { name, choices, note } = action;
  demand(choices === undefined || typeof choices === 'function', `the choices of ${name} must be a function`);
  const wrong = `the choices of ${name} must be a list of objects with its parameters`;
  const listed = (list: readonly unknown[]): readonly unknown[] => {
    demand(Array.isArray(list), wrong);
    return list;
  };
  return {
    ...checkedStep(action, size),
    ...(choices && { choices: calling(`the choices of ${name}`, choices, listed) }),
    ...(note && { note: calling(`the note of ${name}`, note, (shared) => frozen(shared, `after ${name}, shared`)) }),
  };
}

function checkedStep<Kind extends Transition<unknown, Addressed, unknown>>(rule: Kind, size: number): Kind {
  const { name, guards, conditions = [], on = [] } = rule as Kind & { conditions?: Kind['guards']; on?: unknown };
  demand(
    name !== 'Send' && name !== 'Receive',
    `no step can be called ${name}: traces use that name for messages. Rename the step`,
  );
  demandPlurals(rule, name, ['guard', 'choice']);
  demand(Array.isArray(guards), `the guards of ${name} must be a list`);
  demand(Array.isArray(on), `"on" of ${name} must be a list of message types`);
  demandRules(`guard of ${name}`, [...guards, ...conditions], 'holds');
  for (const guard of [...guards, ...conditions]) {
    demand(guard.holds.constructor.name !== 'AsyncFunction', `the guard ${guard.name} must not be async`);
  }
  const finish = (returned: unknown, draft: unknown, _: unknown, step: Step<unknown, Addressed>): void => {
    const [node, before] = [draft as Values, step.before as Values];
    const isState = isPlain(returned) && returned !== node && Object.keys(returned).some((field) => field in node);
    if (returned instanceof Promise || (isState && Object.keys(node).every((field) => node[field] === before[field]))) {
      throw new SpecificationError(`the effect of ${name} must assign to the node's variables, and not return them`);
    }
    for (const variable in node) {
      const value = node[variable];
      if (value !== before?.[variable]) node[variable] = frozen(value, `after ${name}, ${variable}`);
    }
    step.sends = step.sends.map((message) => {
      const { type, from, to } = message;
      if (typeof type === 'string' && isNode(from) && isNode(to))
        return frozen(message, `${name} sends ${type}, which`);
      const needs = `a type, and "from" and "to" as numbers from 0 to ${size - 1}`;
      throw new SpecificationError(`${name} sends ${JSON.stringify(message)}, but a message needs ${needs}`);
    });
  };
  const isNode = (node: number): boolean => Number.isInteger(node) && node >= 0 && node < size;
  return { ...rule, effect: calling(`the effect of ${name}`, rule.effect.bind(rule), finish) };
}

function isPlain(value: unknown): value is Values {
  return typeof value === 'object' && value !== null && [Object.prototype, null].includes(Object.getPrototypeOf(value));
}

/**
 * Returns a frozen copy. The original is left alone because it may belong to the program under test. Parts that are
 * already frozen are reused.
 */
function frozen<Value>(value: Value, where: string): Value {
  const isObject = typeof value === 'object' && value !== null;
  if (Array.isArray(value) || isPlain(value)) {
    if (Object.isFrozen(value)) return value;
    const copy = Array.isArray(value)
      ? value.map((item) => frozen(item, where))
      : Object.fromEntries(Object.entries(value).map(([field, part]) => [field, frozen(part, where)]));
    return Object.freeze(copy) as Value;
  }
  if (isObject ? 'toJSON' in value : !['function', 'bigint', 'symbol'].includes(typeof value) && !Number.isNaN(value)) {
    return value;
  }
  const what = Number.isNaN(value) ? 'NaN' : `a ${isObject ? value.constructor.name : typeof value}`;
  throw new SpecificationError(
    `${where} has ${what}. Values must be numbers, strings, booleans, null, arrays or plain objects`,
  );
}
