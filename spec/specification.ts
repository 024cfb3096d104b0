/**
 * A protocol, specified by the steps that its nodes can take. A step depends only on the variables of one node and on
 * its parameters or one message. So the same steps serve to explore the states of a whole cluster (`search/`) and to
 * check the trace of a single node (`mapping.ts`).
 *
 * All values are immutable and plain: numbers, strings, `null`, arrays, logs and objects of these. Two values are equal
 * if their JSON texts are. Nodes are numbered from 0, and shown as n1, n2, …
 *
 * @typeParam Node variables of one node
 * @typeParam Message messages between nodes
 * @typeParam Shared variables of a bounded model that belong to no node: how often something happened, what clients
 *   know
 */
export interface Specification<Node, Message extends Addressed, Shared> {
  readonly name: string;
  readonly initial: Cluster<Node, Shared>;
  /** Steps that a node can take without a message. */
  readonly actions: readonly Action<Node, Message, Shared>[];
  /** Steps by which a node handles a message. */
  readonly handlers: readonly Handler<Node, Message>[];
  /** Whether a message can be sent only once: steps that would send it again are disabled. */
  sentOnce(message: Message): boolean;
  /** The new value of the shared variables after a message was sent. Absent if messages do not change them. */
  overhear?(shared: Shared, message: Message): Shared;
  /** Whether symmetry reduction may exchange two nodes. Absent if it may exchange any two. */
  alike?(one: number, other: number): boolean;
  readonly invariants: readonly Invariant<Node, Shared>[];
  readonly stepInvariants: readonly StepInvariant<Node, Message>[];
  /** Permutes the nodes in a value: `to[i]` is the new number of node i. */
  readonly renamed: Renaming<Node, Message, Shared>;
  readonly words: Words<Node, Message, Shared>;
  /**
   * The names of the variables, parameters and message fields that hold a node or a list of nodes. A trace has node
   * names in them instead of numbers.
   */
  readonly nodeFields?: readonly string[];
}

/** Formats values for display. */
export interface Words<Node, Message, Shared> {
  /** A node's variables by name. */
  node(node: Node): Readonly<Record<string, string>>;
  /** The shared variables by name, except those that the actions already show. */
  shared(shared: Shared): Readonly<Record<string, string>>;
  /** A message's type, and its content except sender and receiver. */
  message(message: Message): { readonly kind: string; readonly content: string };
}

export interface Addressed {
  readonly type: string;
  readonly from: number;
  readonly to: number;
}

export interface Cluster<Node, Shared> {
  readonly nodes: readonly Node[];
  readonly shared: Shared;
}

export interface Renaming<Node, Message, Shared> {
  node(node: Node, to: readonly number[]): Node;
  message(message: Message, to: readonly number[]): Message;
  shared(shared: Shared, to: readonly number[]): Shared;
}

/** Name, source and statement of an action, a handler or an invariant. */
export interface Rule {
  /** The name in ongardie/raft.tla, if there is one. */
  readonly name: string;
  /** Section of the paper: `§5.4.1`, `Figure 2`. */
  readonly section: string;
  /** What the rule says, in a sentence for people. */
  readonly statement: string;
}

/**
 * One condition of a step. If a trace takes a step that is not allowed, the report quotes the first guard that fails.
 */
export interface Guard<Node, Input> {
  /** Unique among the guards of its step: `HasQuorum`. */
  readonly name: string;
  /** What must be true, in a sentence for people. */
  readonly statement: string;
  holds(node: Node, input: Input, self: number): boolean;
  /**
   * Describes what the node may do instead, with concrete values: "to campaign in term 4". Called only if the guard
   * fails.
   */
  allows?(node: Node, input: Input, self: number): string;
}

/** A copy of a node's variables, to which an effect assigns new values. The values themselves stay immutable. */
export type Draft<Node> = { -readonly [Name in keyof Node]: Node[Name] };

/** A step, while its effect runs and afterwards. */
export interface Step<Node, Message> {
  readonly self: number;
  readonly before: Node;
  readonly after: Node;
  /** The first of a handler's {@link Handler.conditions} that fails. */
  readonly unmet: Guard<Node, never> | undefined;
  /** The messages that the step sends. An effect adds to them. */
  sends: Message[];
}

/** What actions and handlers have in common. The input is an action's parameters, or a handler's message. */
export interface Transition<Node, Message, Input> extends Rule {
  /** The step is enabled if all guards hold. A guard may assume that the guards before it hold. */
  readonly guards: readonly Guard<Node, Input>[];
  effect(node: Draft<Node>, input: Input, step: Step<Node, Message>): void;
}

/**
 * A step that a node takes without a message. A trace supplies its parameters; the model checker tries all its
 * `choices`.
 */
// biome-ignore lint/suspicious/noExplicitAny: a list of actions has many types of parameters
export interface Action<Node, Message, Shared, Parameters = any> extends Transition<Node, Message, Parameters> {
  /** The parameters that are within the model's bounds. Default: one choice without parameters. */
  choices?(node: Node, self: number, shared: Shared): readonly Parameters[];
  /** What distinguishes this choice from others, for people: `to n2`, `v1`. */
  label?(parameters: Parameters): string;
  /** The shared variables after the step. Absent if they do not change. */
  note?(shared: Shared, parameters: Parameters, step: Step<Node, Message>): Shared;
}

/** A step by which a node handles a message. */
// biome-ignore lint/suspicious/noExplicitAny: a list of handlers has many types of messages
export interface Handler<Node, Message, Received = any> extends Transition<Node, Message, Received> {
  /** The message types that it handles. Default: all. */
  readonly on?: readonly string[];
  /** Whether this step uses up the message. If not, another handler can still handle it. Default: true. */
  readonly consumes?: boolean;
  /**
   * The conditions for a positive answer, such as granting a vote. Unlike guards, they do not disable the step: its
   * effect reads {@link Step.unmet} to see whether one failed.
   */
  readonly conditions?: readonly Guard<Node, Received>[];
}

/** The result of an enabled step. */
export interface Successor<Node, Message, Shared> {
  readonly node: Node;
  readonly sends: readonly Message[];
  readonly shared?: Shared;
  /** See {@link Action.label}. */
  readonly choice?: string;
}

/** A property of every reachable state. */
export interface Invariant<Node, Shared> extends Rule {
  /** Undefined if the invariant holds; otherwise a description of the violation. */
  violation(cluster: Cluster<Node, Shared>): string | undefined;
}

/** A property of every step of a node. */
export interface StepInvariant<Node, Message> extends Rule {
  /** @param sent messages that the step sends */
  violation(before: Node, after: Node, self: number, sent: readonly Message[]): string | undefined;
}

/** Name of a node, for people. */
export function nodeName(node: number): string {
  return `n${node + 1}`;
}
