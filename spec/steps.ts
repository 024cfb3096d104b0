import type { Action, Addressed, Draft, Guard, Handler, Step, Successor, Transition } from './specification.js';
import { SpecificationError } from './specification-error.js';

// The functions that take a step of a specification. The model checker and the trace checker share them.

/** The first guard that does not hold; undefined if all do. */
export function failedGuard<Node, Input>(
  guards: readonly Guard<Node, Input>[],
  node: Node,
  input: Input,
  self: number,
): Guard<Node, Input> | undefined {
  for (const guard of guards) {
    try {
      if (!guard.holds(node, input, self)) return guard;
    } catch (error) {
      throw SpecificationError.from(`the guard ${guard.name}`, error);
    }
  }
  return undefined;
}

/** Runs the effect on `after`, a copy of the node, whether the guards hold or not. */
export function takeStep<Node, Message, Input>(
  rule: Transition<Node, Message, Input> & Pick<Handler<Node, Message, Input>, 'conditions'>,
  before: Node,
  input: Input,
  self: number,
  after: Node = { ...before },
): Step<Node, Message> {
  const { conditions } = rule;
  const unmet = conditions && failedGuard(conditions, before, input, self);
  const step: Step<Node, Message> = { self, before, after, unmet, sends: [] };
  rule.effect(after as Draft<Node>, input, step);
  return step;
}

type AnyEffect = Transition<never, never, never>['effect'];

const PARTS = new WeakMap<AnyEffect, readonly AnyEffect[]>();

/** Combines effects into one that runs them in order. */
export function inTurn<Node, Message, Input>(
  ...effects: Transition<Node, Message, Input>['effect'][]
): Transition<Node, Message, Input>['effect'] {
  const parts = effects.flatMap(partsOf);
  const all: (typeof effects)[number] = (node, input, step) => {
    for (const part of parts) part(node, input, step);
  };
  PARTS.set(all, parts);
  return all;
}

/** The effects that {@link inTurn} combined into this one. For any other effect, a list of just that effect. */
export function partsOf<Effect extends AnyEffect>(effect: Effect): readonly Effect[] {
  return (PARTS.get(effect) as readonly Effect[] | undefined) ?? [effect];
}

const NO_PARAMETERS: readonly unknown[] = [{}];

/** All steps that node `self` can take by this action within the model's bounds. */
export function successors<Node, Message, Shared>(
  action: Action<Node, Message, Shared>,
  node: Node,
  self: number,
  shared: Shared,
): readonly Successor<Node, Message, Shared>[] {
  return (action.choices?.(node, self, shared) ?? NO_PARAMETERS).flatMap((parameters) => {
    if (failedGuard(action.guards, node, parameters, self)) return [];
    const step = takeStep(action, node, parameters, self);
    return {
      node: step.after,
      sends: step.sends,
      ...(action.note && { shared: action.note(shared, parameters, step) }),
      ...(action.label && { choice: action.label(parameters) }),
    };
  });
}

/** The step by which the receiver handles the message. Undefined if the handler is not enabled. */
export function handled<Node, Message extends Addressed>(
  handler: Handler<Node, Message>,
  node: Node,
  message: Message,
): Successor<Node, Message, never> | undefined {
  if (handler.on?.includes(message.type) === false) return undefined;
  if (failedGuard(handler.guards, node, message, message.to)) return undefined;
  const { after, sends } = takeStep(handler, node, message, message.to);
  return { node: after, sends };
}
