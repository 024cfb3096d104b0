import type { Addressed, Specification } from './specification.js';

/**
 * How the events of a trace are steps of a specification. All fields but the first are optional. Without them:
 *
 * - `{ name: 'Receive', from, message }`: the node takes the handlers that are enabled for the message.
 * - `{ name: 'Send', to, message }`: a step of the node must have sent this message.
 * - `{ name: ACTION, …parameters }`: the node takes this action, which must be enabled.
 * - `{ name: HANDLER }`: this handler must have handled the last message.
 * - `{ name: 'State', state }`: no step.
 * - Each of these but `Send` may have `state`, with the values of some variables after the step. They are compared.
 */
export interface TraceMapping<Node, Message extends Addressed, Shared> {
  /** With as many nodes as the trace has. Its bounds do not matter, because the trace supplies the parameters. */
  readonly specification: Specification<Node, Message, Shared>;
  /** What the node does in the specification when it records an event, by the event's name. */
  // biome-ignore lint/suspicious/noExplicitAny: each name has its own type of event
  readonly events?: Readonly<Record<string, (node: TracedNode<Node, Message>, event: any) => void>>;
  /**
   * The specification's message for the one in a `Send` or `Receive`. Undefined if it cannot be read. If nodes forward
   * signed messages, its `from` is the author, and {@link digest} must leave out the receiver.
   */
  message?(content: unknown, from: number, to: number): Message | undefined;
  /** Replaces {@link TracedNode.receive}, which it may call. */
  receive?(node: TracedNode<Node, Message>, message: Message, event: TracedEvent): void;
  /** Replaces {@link TracedNode.send}, which it may call: for example after the action that sends the message. */
  send?(node: TracedNode<Node, Message>, message: Message): void;
  /** Whether a recorded message is the one that a step sent. Default: their JSON is equal. */
  same?(specified: Message, recorded: Message): boolean;
  /** A 32-bit hash of a message with its sender and receiver. Default: that of its JSON, which is slow. */
  digest?(message: Message): number;
  /** Whether a received message must have been sent by its `from`, unless that node is a traitor. Default: true. */
  isAuthentic?(message: Message): boolean;
  /** Further messages of the sender inside this one. They count as sent with it. */
  inside?(message: Message): readonly Message[] | undefined;
  /** Whether a node may send a message again that it has sent before. Default: true. */
  readonly resends?: boolean | ((message: Message) => boolean);
  /** Whether each node's trace begins with an event that calls {@link TracedNode.start}. Default: false. */
  readonly starts?: boolean;
  /**
   * Actions and handlers after which the invariants judge the cluster, in addition to faults and the end. Default: every
   * step, unless both the trace and the nodes' states are large.
   */
  readonly cutsAfter?: readonly string[];
  /** The kind of an anomaly, by the name of the guard, by `RULE.variable`, by variable or by rule. Default: the rule's name. */
  readonly kinds?: Readonly<Record<string, string>>;
  /** What a node did, without its subject: "voted for n2 in term 4". */
  describeEvent?(event: TracedEvent): string | undefined;
  /** Completes "it was …": "follower in term 3". Default: all variables. */
  describeState?(node: Node): string;
  /**
   * What a node may do in place of a send that is refused: "accept the entries up to index 7".
   *
   * @param specified the most similar message that a step has sent, if there is one
   */
  describeSend?(specified: Message | undefined, recorded: Message): string;
  /** What a node does when the variable gets the value that it has in this state: "enter term 4". */
  describeChange?(variable: keyof Node & string, node: Node, former: unknown): string | undefined;
}

export interface TracedEvent {
  readonly name: string;
}

/**
 * One node of the specification, which follows one node's trace. A refused step is reported, and the node then goes on
 * with the state that the trace claims.
 */
export interface TracedNode<Node, Message> {
  readonly self: number;
  readonly state: Node;
  /** The last message that this process got through {@link receive}. */
  readonly received: Message | undefined;
  /** The number of the node that the trace calls so; -1 if the cluster has none. */
  numberOf(id: unknown): number;
  /** A process starts. What the one before it still had to record or send is forgotten. */
  start(): void;
  /** The node becomes a traitor. Its later events are not judged, and others may receive anything in its name. */
  turn(): void;
  /** Takes an action with its parameters, or a handler with its message. Refused if a guard fails. */
  take(rule: string, input?: unknown): void;
  /** Like {@link take}, but before the changes that the trace has yet to show. These then override the step's own. */
  takeAsShown(rule: string, input?: unknown): void;
  /** Whether {@link take} would accept this step. */
  allows(rule: string, input?: unknown): boolean;
  /** Takes each handler that is enabled for the message, in their order, until one consumes it. There may be none. */
  receive(message: Message): void;
  /** Leaves a received message in the network, for a later {@link take}. Coverage counts the guard that fails for it now. */
  defer(message: Message): void;
  /** Like {@link send}, but returns false instead of a refusal. */
  trySend(message: Message): boolean;
  /** Whether a step may have sent this message, but so many waited that it was forgotten. {@link send} then excuses and counts it. */
  mayHaveSent(message: Message): boolean;
  /**
   * Refused unless a step has sent this message.
   *
   * @param rule the rule that a refusal names. Default: the one that sent the most similar message.
   */
  send(message: Message, rule?: string): void;
  /**
   * The trace gives the value of a variable. Refused if the specification has another.
   *
   * @param rule the rule that a refusal names. Default: the last one that was taken or tried.
   */
  shows<Name extends keyof Node & string>(variable: Name, value: Node[Name], rule?: string): void;
  /**
   * The trace must show the value of this variable before {@link settle}. Otherwise it goes back to `former`.
   *
   * @param along the former values of variables that changed with it, and that the trace need not show
   */
  expect<Name extends keyof Node & string>(
    variable: Name,
    former: Node[Name],
    rule: string,
    along?: Partial<Node>,
  ): void;
  /** The node must answer the last message with one of this type before {@link settle}. */
  expectAnswer(type: string, rule: string): void;
  /** The former value of a variable that the trace has yet to show; otherwise its current one. */
  shown<Name extends keyof Node & string>(variable: Name): Node[Name];
  /** The node has its next input, so it must have shown what was expected. Each `Receive` does this too. */
  settle(): void;
  /** Postpones a choice that only the node's next event shows. At the end of the trace, nothing is called. */
  beforeNext(choose: (next: TracedEvent) => void): void;
  /**
   * Reports that the event does not match the step that the specification took. The report has the guard of this rule
   * that failed for the last message, if there is one.
   *
   * @param allowed what the specification allows instead: "to append 2 entries at index 7"
   * @param claimed the values with which the node goes on. The first is the variable for {@link TraceMapping.kinds}.
   */
  refuse(rule: string, allowed: string, claimed?: Partial<Node>): void;
}
