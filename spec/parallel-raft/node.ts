import type { Action, Guard, Handler } from '../specification.js';
import type { Defect } from './defects.js';
import type { Entries, Entry, Indexes } from './entries.js';
import type { Message } from './messages.js';

/** One node's variables. */
export interface Node extends Entries {
  /** A `Merging` node was elected, but its merged log is not committed and executed yet. */
  readonly state: 'Follower' | 'Candidate' | 'Merging' | 'Leader';
  readonly currentTerm: number;
  readonly votedFor: number | null;
  /** The term of the merged log that this node adopted last. */
  readonly mergeTerm: number;
  readonly snapshotIndex: number;
  readonly committed: Indexes;
  readonly executed: Indexes;
  /** Only for a candidate: the nodes that voted for it, and the entries that they sent with their votes. */
  readonly votes: readonly number[];
  readonly gathered: readonly Entry[];
  /** Only for an elected node: the last index of its merged log, and the entries that each node has acknowledged. */
  readonly mergedTo: number;
  readonly reported: readonly Indexes[];
}

/** Counters that keep a model within its bounds. */
export interface Shared {
  readonly elections: number;
  readonly requests: number;
  readonly restarts: number;
}

/** A cluster, and the bounds of its model. A trace needs only `nodes` and `window`. */
export interface Setting {
  readonly nodes: number;
  /** Length of the look-behind window. */
  readonly window: number;
  /** The maximum numbers of elections, of values that clients request, and of restarts. Default: 0. */
  readonly terms?: number;
  readonly values?: number;
  readonly restarts?: number;
  /** Optional steps to include in the model: `snapshots`, `step-downs`. */
  readonly features?: readonly string[];
  /** A bug to switch on in the specification. */
  readonly defect?: Defect | undefined;
}

export type Acts<Parameters = unknown> = Action<Node, Message, Shared, Parameters>;
export type Handles<Received> = Handler<Node, Message, Received>;

export const FOLLOWER = { state: 'Follower', votes: [], gathered: [], mergedTo: 0, reported: [] } as const;

export function isElected({ state }: Node): boolean {
  return state === 'Merging' || state === 'Leader';
}

export function isMajority(count: number, nodes: number): boolean {
  return 2 * count > nodes;
}

export const IS_ELECTED: Guard<Node, unknown> = {
  name: 'IsElected',
  statement: 'The node has won the election of its term.',
  holds: isElected,
};

export const IS_NOT_ELECTED: Guard<Node, unknown> = {
  name: 'IsNotElected',
  statement: 'The node has not won the election of its term.',
  holds: (node) => !isElected(node),
};

export const HAS_ADOPTED: Guard<Node, unknown> = {
  name: 'HasAdopted',
  statement: 'The node is a follower that has adopted the merged log of its term.',
  holds: ({ state, mergeTerm, currentTerm }) => state === 'Follower' && mergeTerm === currentTerm,
  allows: ({ currentTerm }) => `to take this step only as a follower with the merged log of term ${currentTerm}`,
};

export const IN_TERM: Guard<Node, { readonly term: number }> = {
  name: 'InTerm',
  statement: 'The message and the node have the same term.',
  holds: ({ currentTerm }, { term }) => term === currentTerm,
  allows: ({ currentTerm }) => `to take this step only with a message of term ${currentTerm}`,
};
