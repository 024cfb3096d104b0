import type { NodeId } from '../kernel/ids.js';

/** Names of the behaviours of traitors. `src/consensus/pbft/traitor/README.md` describes them. */
export const BEHAVIOURS = [
  'equivocate',
  'silent',
  'selectively-silent',
  'wrong-digest',
  'conflicting-votes',
  'forged-sender',
  'replay-old-view',
  'tamper-request',
  'censor-client',
  'delay',
  'lying-checkpoint',
  'bad-new-view',
  'collude',
  'twin',
  'usurp',
  'stale-certificate',
  'fuzz',
  'mute',
  'withhold',
  'malformed',
  'misquote',
  'boundary-values',
] as const;
export type Behaviour = (typeof BEHAVIOURS)[number];

/**
 * The behaviours that any program can be given, because honest copies of a node carry them out.
 * - `twin`: a second copy runs under the same name, and each other node reaches only one of the two.
 * - `amnesia`: the injection copies the node's disk, and the undo restarts the node from that copy.
 */
export const COPIES = ['twin', 'amnesia'] as const;

/** All that a traitor can be asked to do. */
export const TREASONS = [...BEHAVIOURS, 'amnesia'] as const;
export type ByzantineFault = (typeof TREASONS)[number];

const PRIME = '′';

/** The name of a node's twin in stories and logs: `n1′`. The cluster knows it by the node's name. */
export function twinOf(node: NodeId): string {
  return `${node}${PRIME}`;
}

export function isTwin(machine: string): boolean {
  return machine.endsWith(PRIME);
}

/** The node that a twin stands for. Any other name stays as it is. */
export function originalOf(machine: string): NodeId {
  return isTwin(machine) ? machine.slice(0, -PRIME.length) : machine;
}

/** The behaviour of a traitor, and the nodes that it acts against. */
export interface TraitorPlan<Name extends ByzantineFault = Behaviour> {
  readonly behaviour: Name;
  /**
   * Nodes that the traitor treats differently from the rest. Depending on the behaviour, they get no messages,
   * different messages, or the messages of the traitor's twin. Traitors that act together have the same list.
   */
  readonly against: readonly NodeId[];
}
