import type { Addressed, Cluster } from '../specification.js';
import type { RuleViolation } from './compiled-specification.js';
import type { Fingerprint } from './fingerprints.js';
import type { Choice, Move, TransitionSystem } from './transition-system.js';

export interface Counterexample extends RuleViolation {
  /** The initial state, followed by each step with its new state. The last step or state violates the invariant. */
  readonly path: readonly PathStep[];
}

export interface PathStep {
  /** Absent for the initial state. */
  readonly action?: string;
  readonly node?: number;
  readonly choice?: string;
  /** The message that the step handled. */
  readonly message?: unknown;
  /** The messages that the step sent. */
  readonly sent?: readonly unknown[];
  readonly cluster: Cluster<unknown, unknown>;
  /** Undelivered messages, in the order in which they were first sent. */
  readonly messages: readonly unknown[];
}

/** Replays the behaviour whose states after the initial one have these fingerprints. It ends in a violation. */
export function pathThrough<Node, Message extends Addressed, Shared>(
  system: TransitionSystem<Node, Message, Shared>,
  fingerprints: readonly Fingerprint[],
): Counterexample {
  let state = system.initial();
  let violation = system.violation(state, 0);
  const path: PathStep[] = [initialStep(system, state)];
  for (const [index, target] of fingerprints.entries()) {
    const last = index === fingerprints.length - 1;
    const from = state;
    let reached: Int32Array | undefined;
    system.eachStep(from, 0, from.length, (move) => {
      if (reached) return;
      const after = system.after(move);
      const { high, low } = system.fingerprint(after);
      if (high !== target.high || low !== target.low) return;
      violation = move.step.violation ?? system.violation(after, 0);
      if (last && violation === undefined) return;
      reached = after;
      path.push(pathStep(system, from, move, after));
    });
    if (reached === undefined) throw new Error('no step leads to the next state of the path');
    state = reached;
  }
  if (violation === undefined) throw new Error('the path leads to no violation');
  // Return the violation as found on this replayed path. With symmetry reduction, the one that the search found may use
  // other node names.
  return { ...violation, path };
}

export function initialStep<Node, Message extends Addressed, Shared>(
  system: TransitionSystem<Node, Message, Shared>,
  state: Int32Array,
): PathStep {
  return { cluster: system.cluster(state, 0), messages: system.messages(state) };
}

export function pathStep<Node, Message extends Addressed, Shared>(
  system: TransitionSystem<Node, Message, Shared>,
  from: Int32Array,
  { node, messageIndex, step }: Choice | Move,
  after: Int32Array,
): PathStep {
  return {
    action: system.compiled.rules[step.rule] as string,
    node,
    ...(step.choice !== undefined && { choice: step.choice }),
    ...(messageIndex >= 0 && { message: system.messageAt(from, messageIndex) }),
    sent: step.sends.flatMap((message, index) =>
      Array(step.copies[index]).fill(system.compiled.messages.value(message)),
    ),
    cluster: system.cluster(after, 0),
    messages: system.messages(after),
  };
}
