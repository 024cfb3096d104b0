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
  /** Whether the events of all nodes come in the order in which they happened. Default: only those of each node do. */
  readonly inOrder?: boolean | undefined;
  /** Whether one clock gives the times of all nodes; default: true. Without it, the check cannot find forged messages. */
  readonly oneClock?: boolean | undefined;
  /** Whether, besides {@link inOrder}, no event is missing. Then a receipt without a send is refused at once. */
  readonly isComplete?: boolean | undefined;
  /** Whether the specification is a user's. An event that cannot be read may then be a step that went unnoticed. */
  readonly isOwn?: boolean | undefined;
  /** A reader that other checkers share. */
  readonly reader?: TraceReader | undefined;
  /** Of a trace that was written down earlier. Its places are then shown instead of its times, which decide nothing. */
  readonly written?: WrittenTrace | undefined;
  /** Called after each step of the specification. */
  onStep?(rule: string, input: unknown, step: Step<Node, Message>, timeUs: Micros): void;
  /** Called around each event that is judged, for checks that read the specification's states. */
  readonly watcher?: Watcher<Node, Message> | undefined;
}

/** The node's `current` is the event. */
export interface Watcher<Node, Message extends Addressed> {
  beforeEvent(node: Watched<Node, Message>): void;
  afterEvent(node: Watched<Node, Message>): void;
}

export type Watched<Node, Message extends Addressed> = Readonly<
  Pick<FollowedNode<Node, Message, unknown>, 'self' | 'state' | 'current' | 'eventNumber'>
>;

export interface WrittenTrace {
  readonly placeOf: PlaceOf;
  /** Whether the sender's trace is known to go on beyond this event of the receiver. */
  outlasts(sender: number, receiver: number, eventNumber: number): boolean;
}
