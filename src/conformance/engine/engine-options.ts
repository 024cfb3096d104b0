import type { TraceMapping } from '../../../spec/mapping.js';
import type { Addressed, Step } from '../../../spec/specification.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import type { TraceReader } from '../trace-reader.js';
import type { EventHooks } from './event-hooks.js';
import type { EventLocator } from './refusals.js';
import type { SafetyChecker } from './safety-checker.js';

export interface EngineOptions<Node, Message extends Addressed, Shared> {
  readonly nodes: readonly NodeId[];
  readonly mapping: TraceMapping<Node, Message, Shared>;
  /**
   * Whether the events of all nodes arrive in the order in which they happened. Default: false, so only each node's own
   * events are assumed to be in order.
   */
  readonly inOrder?: boolean | undefined;
  /**
   * Whether the timestamps of all nodes come from one clock. Default: true. With separate clocks, the check cannot tell
   * a forged message from a send that a killed node failed to record.
   */
  readonly oneClock?: boolean | undefined;
  /** Whether events are {@link inOrder} and none is missing. A receipt without a send is then refused immediately. */
  readonly isComplete?: boolean | undefined;
  /**
   * Whether the specification is a user's, not a built-in one. If so, an event that the engine cannot read may be a
   * real step, and later refusals of that node may be false positives.
   */
  readonly isOwn?: boolean | undefined;
  /** The reader that parses the events, if the mapping needs more of its fields. */
  readonly reader?: TraceReader | undefined;
  /**
   * Set for a trace that is read from files. Reports then show file positions instead of times, and times do not affect
   * the verdict.
   */
  readonly written?: WrittenTrace | undefined;
  /** Called after each step of the specification. */
  onStep?(rule: string, input: unknown, step: Step<Node, Message>, timeUs: Micros): void;
  /** Called around each event that is judged, for checks that read the specification's states. */
  readonly watcher?: EventHooks<Node, Message> | undefined;
  /** A watcher that is also told of refused steps and violated invariants. */
  readonly safety?: SafetyChecker<Node, Message> | undefined;
}

export interface WrittenTrace {
  readonly placeOf: EventLocator;
  /**
   * Whether the sender's trace is known to continue after the receiver's event number `eventNumber`. If so, a missing
   * send cannot be explained by a truncated trace.
   */
  outlasts(sender: number, receiver: number, eventNumber: number): boolean;
}
