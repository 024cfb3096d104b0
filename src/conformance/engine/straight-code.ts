import type { Guard, StepInvariant, Transition } from '../../../spec/specification.js';
import { failedGuard, partsOf } from '../../../spec/steps.js';

// A loop over the guards of any rule calls hundreds of functions from one place, and V8 can then inline none. These functions
// write such loops out, once for each rule. They decide nothing: the functions that they call are the specification's.

/** Compiled code by its text. Runs share it, and so what V8 has learned about it. */
const compiled = new Map<string, (...values: readonly unknown[]) => unknown>();
const MOST_COMPILED = 2000;

/**
 * The value of an expression, in which `f0`, `f1` … are these functions.
 *
 * @param of keeps the code apart from equal code for other functions
 * @returns undefined if Node was started with --disallow-code-generation-from-strings
 */
function evaluated<Value>(of: string, expression: string, functions: readonly unknown[] = []): Value | undefined {
  const code = `${JSON.stringify(of)}; return ${expression};`;
  let make = compiled.get(code);
  if (make === undefined) {
    try {
      make = new Function(...functions.map((_, place) => `f${place}`), code) as NonNullable<typeof make>;
    } catch {
      return undefined;
    }
    if (compiled.size === MOST_COMPILED) compiled.clear();
    compiled.set(code, make);
  }
  return make(...functions) as Value;
}

export type FirstFailed<Node> = (node: Node, input: unknown, self: number) => Guard<Node, unknown> | undefined;

/** `failedGuard` for these guards. */
export function firstFailedOf<Node>(rule: string, guards: readonly Guard<Node, unknown>[]): FirstFailed<Node> {
  const looped: FirstFailed<Node> = (node, input, self) => failedGuard(guards, node, input, self);
  const tests = guards.map((_, place) => `if (!f${place + 1}.holds(node, input, self)) return f${place + 1};`);
  // The loop throws the same again, and names the guard.
  const code = `(node, input, self) => { try { ${tests.join(' ')} } catch { return f0(node, input, self); } }`;
  return evaluated(`${rule}: ${guards.map(({ name }) => name)}`, code, [looped, ...guards]) ?? looped;
}

/** The same effect. If features have added to it, it calls their parts itself. */
export function straightEffect<Effect extends Transition<never, never, never>['effect']>(
  rule: string,
  effect: Effect,
): Effect {
  const parts = partsOf(effect);
  const calls = parts.map((_, place) => `f${place}(node, input, step);`);
  return parts.length === 1
    ? effect
    : (evaluated(rule, `(node, input, step) => { ${calls.join(' ')} }`, parts) ?? effect);
}

export type MayViolate<Node, Message> = (before: Node, after: Node, self: number, sent: readonly Message[]) => boolean;

/** Tells whether a step may violate one of these invariants. */
export function mayViolateOf<Node, Message>(
  invariants: readonly StepInvariant<Node, Message>[],
): MayViolate<Node, Message> {
  const tests = invariants.map((_, place) => `f${place}.violation(before, after, self, sent) !== undefined`);
  const code = `(before, after, self, sent) => ${[...tests, 'false'].join(' || ')}`;
  return evaluated(`${invariants.map(({ name }) => name)}`, code, invariants) ?? (() => true);
}

/**
 * Makes a function that copies an object with the same fields as this one, like `{ ...node }`. V8 gives each such copy of
 * a copy a new shape, which makes it and every guard that reads it several times slower. An object literal has one shape.
 */
export function copierOf<Node>(sample: Node): (node: Node) => Node {
  const names = Object.keys(sample ?? {});
  const fields = names.map((name) => `${JSON.stringify(name)}: node[${JSON.stringify(name)}]`);
  const code = `(node) => {
    let place = 0;
    for (const name in node) if (name !== f0[place++]) return { ...node };
    return place === ${names.length} ? { ${fields.join(', ')} } : { ...node };
  }`;
  return evaluated('copy', code, [names]) ?? ((node) => ({ ...node }));
}
