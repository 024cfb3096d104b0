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

/** The behaviour of a traitor, and the nodes that it acts against. */
export interface TraitorPlan {
  readonly behaviour: Behaviour;
  /**
   * Nodes that the traitor treats differently from the rest. Depending on the behaviour, they get no messages,
   * different messages, or the messages of the traitor's twin. Traitors that act together have the same list.
   */
  readonly against: readonly NodeId[];
}
