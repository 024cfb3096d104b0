import type { Operation, Outcome, Value } from '../../core/history/events.js';
import type { PairedOperation } from '../../core/history/pairing.js';
import { canonicalJson } from '../../core/kernel/canonical-json.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import type { Operation as Timed } from '../linearizability-checker/index.js';
import type { ObjectModel } from './linearizable-objects.js';
import { UserModelState } from './machine-state.js';

/**
 * Your own sequential model: what operations do to one object, one after another. Each key is an object of its own, and
 * the operations without a key share one.
 *
 * @example
 * const counter: StateMachine<{ count: number }> = {
 *   initial: { count: 0 },
 *   refusals: ['empty'],
 *   apply(state, { f }) {
 *     if (f === 'take' && state.count === 0) return outcomes.fail('empty');
 *     if (f !== 'read') state.count += f === 'take' ? -1 : 1;
 *     return outcomes.ok(state.count);
 *   },
 * };
 */
export interface StateMachine<State extends object = object> {
  /**
   * Arrays, maps, sets, and objects or instances whose fields are public. Every part is copied, so `===` never finds one
   * equal to an object outside the state.
   */
  readonly initial: State;
  /**
   * Changes `state`, which is a copy, and returns what the client must return: `outcomes.ok(result)` in JSON, with null
   * for "not found", or a refusal, which changes nothing. It must depend on its arguments alone. The check tries
   * orders that never happened, so it must answer every operation in every state.
   */
  apply(state: State, operation: Operation): Outcome;
  /**
   * The errors with which `apply` refuses, such as `cas-mismatch`. The model must agree with a client that reports one.
   * Any other failure, such as "not the leader", only says that nothing happened. The check warns of those that look like
   * refusals. Default: none.
   */
  readonly refusals?: readonly string[];
  /** Each `f` that never changes the state. Naming them makes the check quicker. Default: `read`. */
  readonly reads?: readonly string[];
}

/** A result as canonical JSON, or the error of a refusal. */
type Reply = { readonly json: string } | { readonly refusal: string };

/** So many steps are applied twice, to notice a model that depends on something else. */
const REPEATED_STEPS = 64;
/** Enough to reduce the story of a shrunk run. Longer ones would use up the check's budget in each try of the shrinker. */
const QUESTION_CONFIGURATIONS = 200;
/** Longer values and states are cut in sentences. */
const MOST_LETTERS = 200;

/** @throws AssayError `plugin` if the model breaks its contract; so do the functions of the result */
export function machineModel<State extends object>(
  machine: StateMachine<State>,
): ObjectModel<UserModelState<State>, Operation, Reply> {
  if (typeof machine?.apply !== 'function' || typeof machine.initial !== 'object' || machine.initial === null) {
    const wayOut = 'Give a name such as "cas-register", or { initial: { count: 0 }, apply(state, operation) { … } }.';
    throw new AssayError('plugin', 'a model needs an `initial` object and an `apply` function', wayOut);
  }
  const { refusals = [], reads = ['read'] } = machine;
  let steps = 0;

  function applied(state: UserModelState<State>, operation: Operation): [UserModelState<State>, Reply | undefined] {
    const first = appliedOnce(machine, state, operation);
    if (steps++ < REPEATED_STEPS && JSON.stringify(appliedOnce(machine, state, operation)) !== JSON.stringify(first)) {
      const wayOut =
        'Keep everything that the model remembers in its state, and do not use the clock or random numbers.';
      throw broken('gave two different answers or states', state, operation, wayOut);
    }
    const [next, reply] = first;
    if (reply && 'refusal' in reply && !refusals.includes(reply.refusal))
      throw broken(
        `refused with "${reply.refusal}"`,
        state,
        operation,
        'Add that error to the `refusals` of the model.',
      );
    if (reads.includes(operation.f) && next.text !== state.text)
      throw broken(
        'changed its state',
        state,
        operation,
        'If that is intended, give the model a `reads` list without this operation.',
      );
    return first;
  }

  return {
    model: {
      // The checker has shortcuts for the names of the built-in models, so a user chooses none.
      name: 'state machine',
      init: new UserModelState(machine.initial),
      step(state, operation, reply) {
        const [next, expected] = applied(state, operation);
        return reply === undefined || agrees(reply, expected, operation) ? next : undefined;
      },
      hash: ({ text }) => text,
      partition: ({ key = '' }) => key,
      readOnly: ({ f }, reply) => reads.includes(f) || (reply !== undefined && 'refusal' in reply),
      questionConfigurations: QUESTION_CONFIGURATIONS,
      describe: (operation, reply) => describe(operation, reply),
      describeState: ({ text }) => text,
    },
    interpret: (pair) => interpret(pair, refusals),
    expected: (state, operation) => describe(operation, applied(state, operation)[1], ' without a result'),
  };
}

/** The next state and the reply, which is undefined for a success without a result. */
function appliedOnce<State extends object>(
  machine: StateMachine<State>,
  state: UserModelState<State>,
  operation: Operation,
): [UserModelState<State>, Reply | undefined] {
  const copy = state.copy();
  let outcome: Outcome | undefined;
  let json: string | undefined;
  try {
    // The model may keep the value in its state, and change it there.
    outcome = machine.apply(copy, JSON.parse(JSON.stringify(operation)));
    if (outcome?.type === 'ok' && outcome.value !== undefined) json = resultText(outcome.value);
  } catch (cause) {
    const wayOut = /private/.test(messageOf(cause))
      ? 'Assay cannot copy private fields (#name), so make them public.'
      : 'The check also tries orders that never happened. The model must therefore answer every operation in every state, with a refusal if necessary.';
    throw broken(`threw "${messageOf(cause)}"`, state, operation, wayOut, cause);
  }
  if (outcome?.type === 'fail') return [state, { refusal: outcome.error }];
  if (outcome?.type === 'ok') return [new UserModelState(copy), json === undefined ? undefined : { json }];
  const wayOut = 'Return outcomes.ok(result) or outcomes.fail(error) directly, not in a promise.';
  throw broken('returned no outcome', state, operation, wayOut);
}

/** JSON writes every map and set as `{}`, which would make any two of them equal. */
function resultText(result: Value): string {
  const json = JSON.stringify(result, (_, part: unknown) => {
    if (part instanceof Map || part instanceof Set) throw new Error('a result must be JSON, not a Map or a Set');
    return part;
  });
  return canonicalJson(JSON.parse(json));
}

function agrees(reply: Reply, expected: Reply | undefined, operation: Operation): boolean {
  if (expected === undefined) return 'json' in reply && (reply.json === 'null' || isEcho(reply.json, operation));
  if ('json' in expected) return 'json' in reply && reply.json === expected.json;
  return 'refusal' in reply && reply.refusal === expected.refusal;
}

/** If a client reports no result, the history repeats the argument in its place. */
function isEcho(json: string, { value = null }: Operation): boolean {
  return json === canonicalJson(value);
}

function interpret({ invoke, completion }: PairedOperation, refusals: readonly string[]): Timed<Operation, Reply> {
  const { f, key, value, timeUs: call } = invoke;
  const input = { f, ...(key !== undefined && { key }), ...(value !== undefined && { value }) };
  if (completion === undefined || completion.kind === 'info') return { input, call };
  const { kind, error = '', value: result = null, timeUs } = completion;
  if (kind === 'ok') return { input, output: { json: canonicalJson(result) }, call, return: timeUs };
  return { input, ...(refusals.includes(error) && { output: { refusal: error } }), call, return: timeUs };
}

/** `push("a")`, `pop() = "a"`, `pop() refused: empty`. */
function describe(operation: Operation, reply: Reply | undefined, otherwise = ''): string {
  const call = `${operation.f}(${cut(JSON.stringify(operation.value) ?? '')})`;
  if (reply === undefined) return call + otherwise;
  if ('refusal' in reply) return `${call} refused as "${reply.refusal}"`;
  const isBare = otherwise === '' && operation.value !== undefined && isEcho(reply.json, operation);
  return isBare ? call : `${call} = ${cut(reply.json)}`;
}

function cut(text: string): string {
  return text.length <= MOST_LETTERS ? text : `${text.slice(0, MOST_LETTERS - 1)}…`;
}

function broken(
  what: string,
  state: UserModelState<unknown>,
  operation: Operation,
  wayOut: string,
  cause?: unknown,
): AssayError {
  const message = `the model ${what} for ${describe(operation, undefined)} in the state ${cut(state.text)}`;
  return new AssayError('plugin', message, wayOut, { cause });
}
