import { canonicalText } from '../canonical-text.js';
import type { Addressed, Cluster, Specification } from '../specification.js';
import { handled, successors } from '../steps.js';
import { fingerprintOf, mix } from './fingerprints.js';

/**
 * A step of one node, in interned form: its new variables and its messages are given by their numbers in {@link
 * Values}.
 */
export interface CompiledStep {
  /** The step's action or handler, as an index into a list of the specification's actions followed by its handlers. */
  readonly rule: number;
  readonly choice: string | undefined;
  readonly node: number;
  /** Number of the new value of the shared variables. Negative if the step does not change them. */
  readonly shared: number;
  /** The different messages that the step sends, and how often it sends each. */
  readonly sends: readonly number[];
  readonly copies: readonly number[];
  /** For each message in `sends`: whether the step is disabled if that message was sent before. */
  readonly once: readonly boolean[];
  readonly consumes: boolean;
  /** The step invariant that this step violates, if any. */
  readonly violation: RuleViolation | undefined;
}

export interface RuleViolation {
  readonly rule: string;
  readonly what: string;
}

/**
 * A specification that interns all node states, messages and shared variables: equal values get the same number. So a
 * node's steps are computed only once for each of its states, and a cluster state is a few small integers.
 *
 * A state's fingerprint is the XOR of the fingerprints of its parts. A state has one fingerprint for each permutation
 * of the nodes that symmetry reduction considers.
 */
export class CompiledSpecification<Node, Message extends Addressed, Shared> {
  readonly nodes: Values<Node>;
  readonly messages: Values<Message>;
  readonly shareds: Values<Shared>;
  readonly rules: readonly string[];
  /**
   * Cache for {@link stepsOfNode}. The array is indexed by the number of the node's state. Each map's key combines the
   * node's index with the number of the shared variables.
   */
  private ownSteps: (Map<number, readonly CompiledStep[]> | undefined)[] = [];
  /** Receiver of each message, by number of the message. */
  private readonly receivers: number[] = [];
  /**
   * Cache of the steps that handle a message, indexed by the message's number and then by the number of the receiver's
   * state.
   */
  private messageSteps: (readonly CompiledStep[] | undefined)[][] = [];
  private rareSteps: (Map<number, readonly CompiledStep[]> | undefined)[] = [];
  /** Approximate size of the cached lists of steps, in array elements. */
  private cachedSlots = 0;
  /** Results of {@link overheard}: by message, then by shared variables. */
  private readonly overheardBy: (Map<number, number> | undefined)[] = [];

  /** @param renamings permutations of the nodes; the first is the identity */
  constructor(
    readonly specification: Specification<Node, Message, Shared>,
    readonly renamings: readonly (readonly number[])[],
  ) {
    const { renamed, actions, handlers } = specification;
    this.nodes = new Values(renamings, renamed.node);
    this.messages = new Values(renamings, renamed.message);
    this.shareds = new Values(renamings, renamed.shared);
    this.rules = [...actions, ...handlers].map(({ name }) => name);
  }

  /** Steps by which node `self` can act without a message. */
  stepsOfNode(self: number, node: number, shared: number): readonly CompiledStep[] {
    let known = this.ownSteps[node];
    if (known === undefined) {
      known = new Map();
      this.ownSteps[node] = known;
    }
    const key = shared * MAX_NODES + self;
    let steps = known.get(key);
    if (steps === undefined) {
      steps = this.computeOwnSteps(self, node, shared);
      known.set(key, steps);
      this.countCached(SLOTS_PER_ENTRY);
    }
    return steps;
  }

  /** Steps by which the receiver can handle the message. `node` is the number of the receiver's variables. */
  stepsWithMessage(node: number, message: number): readonly CompiledStep[] {
    const known = this.messageSteps[message]?.[node];
    if (known !== undefined) return known;
    if (node >= MAX_DENSE_NODES) return this.stepsWithMessageRarely(node, message);
    const steps = this.computeMessageSteps(node, message);
    this.countCached(Math.max(0, node + 1 - (this.messageSteps[message]?.length ?? 0)));
    const list = this.messageSteps[message] ?? [];
    this.messageSteps[message] = list;
    for (let index = list.length; index <= node; index++) list.push(undefined);
    list[node] = steps;
    return steps;
  }

  /**
   * The sparse variant of {@link stepsWithMessage}, which caches in maps instead of arrays. It serves models in which
   * nodes have many states, but each message meets few of them.
   */
  private stepsWithMessageRarely(node: number, message: number): readonly CompiledStep[] {
    let known = this.rareSteps[message];
    if (known === undefined) {
      known = new Map();
      this.rareSteps[message] = known;
    }
    let steps = known.get(node);
    if (steps === undefined) {
      steps = this.computeMessageSteps(node, message);
      known.set(node, steps);
      this.countCached(SLOTS_PER_ENTRY);
    }
    return steps;
  }

  /** The receiver of a message. Cached, because it is needed for every message of every state. */
  receiver(message: number): number {
    const known = this.receivers[message];
    if (known !== undefined) return known;
    for (let index = this.receivers.length; index <= message; index++) {
      this.receivers.push(this.messages.value(index).to);
    }
    return this.receivers[message] as number;
  }

  /** The shared variables after the message was sent. */
  overheard(shared: number, message: number): number {
    const { overhear } = this.specification;
    if (overhear === undefined) return shared;
    let known = this.overheardBy[message];
    if (known === undefined) {
      known = new Map();
      this.overheardBy[message] = known;
    }
    let after = known.get(shared);
    if (after === undefined) {
      after = this.shareds.number(overhear(this.shareds.value(shared), this.messages.value(message)));
      known.set(shared, after);
    }
    return after;
  }

  /**
   * Tracks the size of the caches, and clears them when they grow too large. This matters for random walks, which reach
   * most states only once.
   */
  private countCached(slots: number): void {
    this.cachedSlots += slots;
    if (this.cachedSlots < MAX_CACHED_SLOTS) return;
    this.cachedSlots = 0;
    this.ownSteps = [];
    this.messageSteps = [];
    this.rareSteps = [];
  }

  private computeOwnSteps(self: number, node: number, shared: number): CompiledStep[] {
    const before = this.nodes.value(node);
    return this.specification.actions.flatMap((action, rule) =>
      successors(action, before, self, this.shareds.value(shared)).map((step) => ({
        rule,
        choice: step.choice,
        node: this.nodes.number(step.node),
        shared: step.shared === undefined ? -1 : this.shareds.number(step.shared),
        ...this.numbersOf(step.sends),
        consumes: false,
        violation: this.stepViolation(before, step.node, self, step.sends),
      })),
    );
  }

  private computeMessageSteps(node: number, message: number): CompiledStep[] {
    const { actions, handlers } = this.specification;
    const before = this.nodes.value(node);
    const content = this.messages.value(message);
    return handlers.flatMap((handler, index) => {
      const step = handled(handler, before, content);
      if (step === undefined) return [];
      const { node: after, sends } = step;
      return [
        {
          rule: actions.length + index,
          choice: undefined,
          node: this.nodes.number(after),
          shared: -1,
          ...this.numbersOf(sends),
          consumes: handler.consumes ?? true,
          violation: this.stepViolation(before, after, content.to, sends),
        },
      ];
    });
  }

  private numbersOf(messages: readonly Message[]): Pick<CompiledStep, 'sends' | 'copies' | 'once'> {
    const numbers = messages.map((message) => this.messages.number(message));
    const sends = numbers.filter((number, index) => numbers.indexOf(number) === index);
    return {
      sends,
      copies: sends.map((number) => numbers.filter((other) => other === number).length),
      once: sends.map((number) => this.specification.sentOnce(this.messages.value(number))),
    };
  }

  private stepViolation(before: Node, after: Node, self: number, sent: readonly Message[]): RuleViolation | undefined {
    for (const { name, violation } of this.specification.stepInvariants) {
      const what = violation(before, after, self, sent);
      if (what !== undefined) return { rule: name, what };
    }
    return undefined;
  }

  /** The first invariant that the state violates. */
  violation(cluster: Cluster<Node, Shared>): RuleViolation | undefined {
    for (const { name, violation } of this.specification.invariants) {
      const what = violation(cluster);
      if (what !== undefined) return { rule: name, what };
    }
    return undefined;
  }
}

/** Maximum number of different values of one kind. */
const MAX_VALUES = 2 ** 24;
/** Node states with lower numbers are cached in arrays, others in maps. */
const MAX_DENSE_NODES = 2 ** 13;
/**
 * The size of one map entry, and the maximum size of all caches (a few hundred megabytes). Both are in array elements.
 */
const SLOTS_PER_ENTRY = 8;
const MAX_CACHED_SLOTS = 2 ** 25;
/** Maximum number of nodes. {@link CompiledSpecification.stepsOfNode} packs a node's index into its cache key. */
const MAX_NODES = 2 ** 8;

/** Interns the values of one kind, and computes their fingerprints for each permutation of the nodes. */
export class Values<Value> {
  private readonly numbers = new Map<string, number>();
  private readonly values: Value[] = [];
  /** The high and low word of each fingerprint, by the value's number and then by permutation. */
  private fingerprints = new Int32Array(1024);
  private readonly width: number;

  constructor(
    private readonly renamings: readonly (readonly number[])[],
    private readonly rename: (value: Value, to: readonly number[]) => Value,
  ) {
    this.width = 2 * renamings.length;
  }

  get count(): number {
    return this.values.length;
  }

  number(value: Value): number {
    const text = canonicalText(value);
    const known = this.numbers.get(text);
    if (known !== undefined) return known;
    const number = this.values.length;
    if (number >= MAX_VALUES)
      throw new RangeError(`more than ${MAX_VALUES} different values: the model's bounds are too wide`);
    this.numbers.set(text, number);
    this.values.push(value);
    while ((number + 1) * this.width > this.fingerprints.length) {
      const larger = new Int32Array(2 * this.fingerprints.length);
      larger.set(this.fingerprints);
      this.fingerprints = larger;
    }
    this.renamings.forEach((to, index) => {
      const { high, low } = fingerprintOf(index === 0 ? text : canonicalText(this.rename(value, to)));
      this.fingerprints[number * this.width + 2 * index] = high;
      this.fingerprints[number * this.width + 2 * index + 1] = low;
    });
    return number;
  }

  value(number: number): Value {
    return this.values[number] as Value;
  }

  /**
   * XORs a value into the fingerprints of a state. Doing so a second time removes it.
   *
   * @param key position of the value in the state. With `renamings`, the position is a node and is permuted too.
   */
  toggle(fingerprints: Int32Array, number: number, key: number, renamings?: readonly (readonly number[])[]): void {
    const at = number * this.width;
    for (let word = 0; word < this.width; word += 2) {
      const index = renamings ? ((renamings[word >> 1] as readonly number[])[key] as number) : key;
      (fingerprints[word] as number) ^= mix(this.fingerprints[at + word] as number, index);
      (fingerprints[word + 1] as number) ^= mix(this.fingerprints[at + word + 1] as number, index);
    }
  }

  /** High word of a value's fingerprint, mixed with the value's position in the state. */
  high(number: number, renaming: number, key: number): number {
    return mix(this.fingerprints[number * this.width + 2 * renaming] as number, key);
  }

  low(number: number, renaming: number, key: number): number {
    return mix(this.fingerprints[number * this.width + 2 * renaming + 1] as number, key);
  }
}
