import type { Addressed } from '../../../spec/specification.js';
import type { FollowedNode } from './followed-node.js';

/** Callbacks before and after each event. They find the event in `node.current`. */
export interface EventHooks<Node, Message extends Addressed> {
  beforeEvent(node: WatchedNode<Node, Message>): void;
  afterEvent(node: WatchedNode<Node, Message>): void;
}

export type WatchedNode<Node, Message extends Addressed> = Readonly<
  Pick<
    FollowedNode<Node, Message, unknown>,
    'self' | 'state' | 'current' | 'eventNumber' | 'starts' | 'isTraitor' | 'received' | 'shown'
  >
>;
