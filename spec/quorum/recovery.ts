// The design `recovery`, after Viewstamped Replication Revisited §4.3. A node that has answered a recovery ignores the
// former process from then on, whose messages may still be under way.
import type { Variant } from './designs.js';
import {
  IN_MEMORY,
  latestOf,
  type Node,
  on,
  type QuorumAction,
  type QuorumHandler,
  type QuorumStep,
  record,
  send,
} from './node.js';

/** @param life a number that no earlier restart has had */
export function forget(node: Node, life: number, step: QuorumStep, variant: Variant): void {
  const all = variant.membersIn(1);
  Object.assign(node, IN_MEMORY, {
    promised: 0,
    log: [],
    lives: all.map((each) => (each === step.self ? life : 0)),
    awaited: all.filter((each) => each !== step.self),
  });
  record(node, { is: 'forgot' });
  send(node, step, all, { type: 'Recovery' });
}

export const FINISH_RECOVERY: QuorumAction<object> = {
  name: 'FinishRecovery',
  statement: 'A node that has the state of all others takes part again.',
  choices: ({ awaited }) => (awaited?.length === 0 ? [{}] : []),
  effect(node) {
    node.awaited = null;
  },
  note: (shared) => ({ ...shared, isRecovering: false }),
};

export const RECOVERY_HANDLERS: readonly QuorumHandler[] = [
  on(
    'Recovery',
    'A node sends its state to one that has lost its own.',
    () => true,
    (node, { from, life }, step) => {
      node.lives = node.lives.with(from, life);
      const { promised, log, lives } = node;
      send(node, step, [from], { type: 'RecoveryResponse', promised, log, lives });
    },
  ),
  on(
    'RecoveryResponse',
    'A recovering node takes the highest promise, and for each slot the value of the latest epoch.',
    (node, { to, lives }) => lives[to] === node.lives[to],
    (node, { from, promised, log, lives }) => {
      node.promised = Math.max(node.promised, promised);
      node.log = latestOf([...node.log, ...log]);
      node.lives = node.lives.map((life, at) => Math.max(life, lives[at] ?? 0));
      node.awaited = node.awaited?.filter((each) => each !== from) ?? null;
    },
  ),
];
