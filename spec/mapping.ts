import type { Addressed, Specification } from './specification.js';

/**
 * Maps the events of a trace to steps of a specification. Only `specification` is required. By default:
 *
 * - `{ name: 'Receive', from, message }`: the node takes the handlers that are enabled for the message.
 * - `{ name: 'Send', to, message }`: a step of the node must have sent this message.
 * - `{ name: ACTION, …parameters }`: the node takes this action, which must be enabled.
 * - `{ name: HANDLER }`: this handler must have handled the last message.
 * - `{ name: 'State', state }`: no step.
 * - Each of these but `Send` may have `state`: the values of some variables after the step, which are compared with the
 *   specification's.
 */
export interface TraceMapping<Node, Message extends Addressed, Shared> {
  /**
   * The specification for the number of nodes in the trace. Its bounds do not matter, because the trace supplies each
   * step's parameters.
   */
  readonly specification: Specification<Node, Message, Shared>;
  /** Handlers for the trace's events, by event name. Each takes the corresponding steps in the specification. */
  // biome-ignore lint/suspicious/noExplicitAny: each name has its own type of event
  readonly events?: Readonly<Record<string, (node: TracedNode<Node, Message>, event: any) => void>>;
  /**
   * Converts the message of a `Send` or `Receive` to the specification's form. Undefined if it cannot be parsed. If
   * nodes forward signed messages, `from` of the result is the author, and {@link digest} must ignore the receiver.
   */
  message?(content: unknown, from: number, to: number): Message | undefined;
  /** Replaces {@link TracedNode.receive}. It may call that method. */
  receive?(node: TracedNode<Node, Message>, message: Message, event: TracedEvent): void;
  /**
   * Replaces {@link TracedNode.send}. It may call that method, for example after taking the action that sends the
   * message.
   */
  send?(node: TracedNode<Node, Message>, message: Message): void;
  /** Whether a recorded message is the one that a step sent. Default: their JSON is equal. */
  same?(specified: Message, recorded: Message): boolean;
  /** A 32-bit hash of a message, including its sender and receiver. Default: a hash of its JSON, which is slow. */
  digest?(message: Message): number;
  /**
   * Whether this message is authenticated, so that the node in its `from` must really have sent it. Messages from
   * traitors are never checked. Default: true.
   */
  isAuthentic?(message: Message): boolean;
  /**
   * Returns the messages that are embedded in this one, such as the pre-prepares in a NEW-VIEW. They count as sent
   * along with it, by the same sender.
   */
  inside?(message: Message): readonly Message[] | undefined;
  /** Whether a node may send a message again that it has sent before. Default: true. */
  readonly resends?: boolean | ((message: Message) => boolean);
  /** Whether each node's trace begins with an event that calls {@link TracedNode.start}. Default: false. */
  readonly starts?: boolean;
  /**
   * The actions and handlers after which the cluster's invariants are checked. They are also checked after faults and
   * at the end. Default: after every step, unless both the trace and the nodes' states are large.
   */
  readonly cutsAfter?: readonly string[];
  /**
   * Maps a refusal to the kind of anomaly that is reported. A key is a guard's name, `RULE.variable`, a variable or a
   * rule. Default kind: the rule's name.
   */
  readonly kinds?: Readonly<Record<string, string>>;
  /** Describes an event, without naming the node: "voted for n2 in term 4". */
  describeEvent?(event: TracedEvent): string | undefined;
  /** Describes a state, to complete "it was …": "follower in term 3". Default: lists all variables. */
  describeState?(node: Node): string;
  /**
   * Describes what the node may do instead of a refused send: "accept the entries up to index 7".
   *
   * @param specified the most similar message that a step has sent, if there is one
   */
  describeSend?(specified: Message | undefined, recorded: Message): string;
  /** Describes the change of `variable` from `former` to its value in `node`, as an action: "enter term 4". */
  describeChange?(variable: keyof Node & string, node: Node, former: unknown): string | undefined;
}

export interface TracedEvent {
  readonly name: string;
}

/**
 * A node of the specification that follows one real node's trace. A refused step is reported, and the node then
 * continues from the state that the trace claims.
 */
export interface TracedNode<Node, Message> {
  readonly self: number;
  readonly state: Node;
  /** The last message passed to {@link receive} since the process started. */
  readonly received: Message | undefined;
  /** The specification's number for the node with this id in the trace; -1 if the cluster has no such node. */
  numberOf(id: unknown): number;
  /** Marks a process start. Forgets the changes and messages that the previous process had yet to record or send. */
  start(): void;
  /**
   * Marks the node as a traitor. Its later events are not checked, and other nodes may receive any message in its name.
   */
  turn(): void;
  /** Takes an action with its parameters, or a handler with its message. Refused if a guard fails. */
  take(rule: string, input?: unknown): void;
  /**
   * Like {@link take}, but runs the step on the state without the changes that the trace has yet to show. Those changes
   * are then reapplied, and override the step's.
   */
  takeAsShown(rule: string, input?: unknown): void;
  /** Whether {@link take} would accept this step. */
  allows(rule: string, input?: unknown): boolean;
  /**
   * Runs the handlers that are enabled for the message, in order, until one consumes it. It is no error if none is
   * enabled.
   */
  receive(message: Message): void;
  /**
   * Leaves a received message unhandled, for a later {@link take}. The guard that rejects it now is counted for
   * coverage.
   */
  defer(message: Message): void;
  /** Like {@link send}, but returns false instead of reporting a refusal. */
  trySend(message: Message): boolean;
  /**
   * Whether a step may have sent this message although the engine no longer knows: it keeps only a limited number of
   * messages that the trace has yet to show. {@link send} accepts such a message and counts it as uncompared.
   */
  mayHaveSent(message: Message): boolean;
  /**
   * The trace shows that the node sent this message. Refused unless a step of the specification has sent it.
   *
   * @param rule the rule that a refusal names. Default: the one that sent the most similar message.
   */
  send(message: Message, rule?: string): void;
  /**
   * The trace shows the value of a variable. Refused if the specification has a different value.
   *
   * @param rule the rule that a refusal names. Default: the last one that was taken or tried.
   */
  shows<Name extends keyof Node & string>(variable: Name, value: Node[Name], rule?: string): void;
  /**
   * Requires the trace to show this variable's new value before {@link settle}. Otherwise the step is refused, and the
   * variable reverts to `former`.
   *
   * @param along the former values of variables that changed with it, and that the trace need not show
   */
  expect<Name extends keyof Node & string>(
    variable: Name,
    former: Node[Name],
    rule: string,
    along?: Partial<Node>,
  ): void;
  /** Requires the node to answer the last message with a message of this type before {@link settle}. */
  expectAnswer(type: string, rule: string): void;
  /**
   * A variable's value as far as the trace has shown it: the former value while a change is still expected, otherwise
   * the current value.
   */
  shown<Name extends keyof Node & string>(variable: Name): Node[Name];
  /**
   * Refuses the changes and answers that the trace has failed to show (see {@link expect}). Call it when the node takes
   * its next input. Each `Receive` calls it too.
   */
  settle(): void;
  /** Defers a choice that depends on the node's next event. If the trace ends first, `choose` is never called. */
  beforeNext(choose: (next: TracedEvent) => void): void;
  /**
   * Reports that the event does not match the step that the specification took. The report has the guard of this rule
   * that failed for the last message, if there is one.
   *
   * @param allowed what the specification allows instead: "to append 2 entries at index 7"
   * @param claimed the values with which the node continues. The first key is looked up in {@link TraceMapping.kinds}.
   */
  refuse(rule: string, allowed: string, claimed?: Partial<Node>): void;
}
