import type { TraceMapping } from '../../../spec/mapping.js';
import type { Addressed, Step } from '../../../spec/specification.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import type { TraceReader } from '../trace-reader.js';
import type { FollowedNode } from './followed-node.js';
import type { PlaceOf } from './refusals.js';

export interface EngineOptions<Node, Message extends Addressed, Shared> {
  readonly nodes: readonly NodeId[];
  readonly mapping: TraceMapping<Node, Message, Shared>;
  /**
   * Whether the events of all nodes arrive in the order in which they happened. Default: only each node's own events
   * are in order.
   */
  readonly inOrder?: boolean | undefined;
  /** Whether all nodes' times come from one clock. Default: true. Otherwise the check cannot detect forged messages. */
  readonly oneClock?: boolean | undefined;
  /** Whether events are {@link inOrder} and none is missing. A receipt without a send is then refused immediately. */
  readonly isComplete?: boolean | undefined;
  /** Whether a user wrote the specification. An unreadable event may then be a step that the engine missed. */
  readonly isOwn?: boolean | undefined;
  /** A reader that other checkers share. */
  readonly reader?: TraceReader | undefined;
  /**
   * Set for a trace that is read from files. Reports then show file positions instead of times, and times do not affect
   * the verdict.
   */
  readonly written?: WrittenTrace | undefined;
  /** Called after each step of the specification. */
  onStep?(rule: string, input: unknown, step: Step<Node, Message>, timeUs: Micros): void;
  /** Called around each event that is judged, for checks that read the specification's states. */
  readonly watcher?: Watcher<Node, Message> | undefined;
}

/** Callbacks around each event. The event itself is the node's `current`. */
export interface Watcher<Node, Message extends Addressed> {
  beforeEvent(node: Watched<Node, Message>): void;
  afterEvent(node: Watched<Node, Message>): void;
}

export type Watched<Node, Message extends Addressed> = Readonly<
  Pick<FollowedNode<Node, Message, unknown>, 'self' | 'state' | 'current' | 'eventNumber'>
>;

export interface WrittenTrace {
  readonly placeOf: PlaceOf;
  /** Whether the sender's trace is known to continue past this event of the receiver. */
  outlasts(sender: number, receiver: number, eventNumber: number): boolean;
}
