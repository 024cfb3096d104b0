import type { Addressed, Cluster, Specification } from '../specification.js';
import { CompiledSpecification, type CompiledStep, type RuleViolation } from './compiled-specification.js';
import type { Fingerprint } from './fingerprints.js';
import { Places, type PortableStates } from './portable-states.js';
import type { StateQueue } from './state-queue.js';

/**
 * A message is stored in a state as one integer: its number in the high bits, and in this many low bits the count of
 * its undelivered copies. The count is 0 once all copies were delivered.
 */
const COUNT_BITS = 6;
const COUNT_MASK = (1 << COUNT_BITS) - 1;
/** Used instead of a count for a message that was never sent. */
const ABSENT = COUNT_MASK;
const SHARED_KEY = 1 << 16;
const MESSAGE_KEY = 1 << 17;

/** A step that is enabled in a state. The object is reused for the next step. */
export interface Move {
  /** The array that holds the current state, from position `start` to `end`. */
  states: Int32Array;
  start: number;
  end: number;
  node: number;
  /** Position in `states` of the message that the step handles. Negative if there is none. */
  messageIndex: number;
  step: CompiledStep;
  /** Number of the new value of the shared variables. */
  shared: number;
  /** For each message that the step sends, its position in `states`. Negative if it was never sent before. */
  readonly indexes: number[];
}

/** Identifies a step among those that are enabled in one state. */
export type Choice = Pick<Move, 'node' | 'messageIndex' | 'step'>;

/**
 * A specification as a transition system, with states encoded as arrays of small integers. A state consists of its
 * fingerprints (two words for each permutation of the nodes), the nodes, the shared variables, and the messages in the
 * order in which they were first sent.
 *
 * The network keeps each message until it is delivered, and may deliver it at any time or never. As in
 * Vanlightly/raft-tlaplus, delivered messages stay in the state: handlers that do not consume a message can still see
 * it.
 */
export class TransitionSystem<Node, Message extends Addressed, Shared> {
  readonly compiled: CompiledSpecification<Node, Message, Shared>;
  /** Fingerprints of the state after a step: see {@link fingerprintAfter}. */
  readonly fingerprints: Int32Array;
  private readonly size: number;
  private readonly renamings: number;
  /** Offsets in a state: the nodes follow the fingerprints, then come the shared variables, then the messages. */
  private readonly nodesAt: number;
  private readonly sharedAt: number;
  private readonly messagesAt: number;
  private readonly move: Move;

  /** @param symmetry whether states that differ only in the names of nodes have the same fingerprint */
  constructor(
    readonly specification: Specification<Node, Message, Shared>,
    symmetry: boolean,
  ) {
    this.size = specification.initial.nodes.length;
    const identity = [...Array(this.size).keys()];
    const { alike = () => true } = specification;
    const renamings = symmetry
      ? permutations(identity).filter((to) => to.every((other, one) => one === other || alike(one, other)))
      : [identity];
    this.renamings = renamings.length;
    this.compiled = new CompiledSpecification(specification, renamings);
    this.nodesAt = 2 * this.renamings;
    this.sharedAt = this.nodesAt + this.size;
    this.messagesAt = this.sharedAt + 1;
    this.fingerprints = new Int32Array(this.nodesAt);
    this.move = {
      states: this.fingerprints,
      start: 0,
      end: 0,
      node: 0,
      messageIndex: -1,
      step: NO_STEP,
      shared: -1,
      indexes: [],
    };
  }

  initial(): Int32Array {
    const { compiled, specification } = this;
    const state = new Int32Array(this.messagesAt);
    specification.initial.nodes.forEach((node, index) => {
      state[this.nodesAt + index] = compiled.nodes.number(node);
    });
    state[this.sharedAt] = compiled.shareds.number(specification.initial.shared);
    this.fingerprintWhole(state);
    return state;
  }

  /** Calls `visit` for every step that is enabled in a state. */
  eachStep(states: Int32Array, start: number, end: number, visit: (move: Move) => void): void {
    const { compiled, move } = this;
    move.states = states;
    move.start = start;
    move.end = end;
    move.messageIndex = -1;
    const shared = states[start + this.sharedAt] as number;
    const nodesAt = start + this.nodesAt;
    for (let node = 0; node < this.size; node++) {
      const steps = compiled.stepsOfNode(node, states[nodesAt + node] as number, shared);
      for (let index = 0; index < steps.length; index++) {
        move.node = node;
        move.step = steps[index] as CompiledStep;
        if (this.canSend(move)) visit(move);
      }
    }
    for (let at = start + this.messagesAt; at < end; at++) {
      const entry = states[at] as number;
      const message = entry >> COUNT_BITS;
      const node = compiled.receiver(message);
      const steps = compiled.stepsWithMessage(states[nodesAt + node] as number, message);
      for (let index = 0; index < steps.length; index++) {
        const step = steps[index] as CompiledStep;
        if (step.consumes && (entry & COUNT_MASK) === 0) continue;
        move.node = node;
        move.messageIndex = at;
        move.step = step;
        if (this.canSend(move)) visit(move);
      }
    }
  }

  /**
   * Rebuilds the {@link Move} for a step that {@link eachStep} passed to its callback earlier. That object has been
   * reused since.
   */
  moveOf(state: Int32Array, choice: Choice): Move {
    const { move } = this;
    Object.assign(move, { states: state, start: 0, end: state.length, ...choice });
    this.canSend(move);
    return move;
  }

  /**
   * Whether the step may send its messages: it may not repeat a message that can be sent only once. Also sets {@link
   * Move.indexes} and {@link Move.shared}.
   */
  private canSend(move: Move): boolean {
    const { states, start, end, step, indexes } = move;
    const { sends } = step;
    let shared = step.shared >= 0 ? step.shared : (states[start + this.sharedAt] as number);
    for (let index = 0; index < sends.length; index++) {
      const message = sends[index] as number;
      let position = -1;
      for (let at = start + this.messagesAt; at < end; at++) {
        if ((states[at] as number) >> COUNT_BITS !== message) continue;
        position = at;
        break;
      }
      if (position >= 0 && step.once[index]) return false;
      indexes[index] = position;
      for (let left = step.copies[index] as number; left > 0; left--) shared = this.compiled.overheard(shared, message);
    }
    move.shared = shared;
    return true;
  }

  /** Computes the fingerprints of the state after the step, into {@link fingerprints}. */
  fingerprintAfter({ states, start, node, messageIndex, step, shared, indexes }: Move): void {
    const { compiled, fingerprints } = this;
    const before = states[start + this.nodesAt + node] as number;
    for (let word = 0; word < fingerprints.length; word++) fingerprints[word] = states[start + word] as number;
    if (step.node !== before) {
      compiled.nodes.toggle(fingerprints, before, node, compiled.renamings);
      compiled.nodes.toggle(fingerprints, step.node, node, compiled.renamings);
    }
    const sharedBefore = states[start + this.sharedAt] as number;
    if (shared !== sharedBefore) {
      compiled.shareds.toggle(fingerprints, sharedBefore, SHARED_KEY);
      compiled.shareds.toggle(fingerprints, shared, SHARED_KEY);
    }
    const { sends, copies } = step;
    let consumed = messageIndex >= 0 && step.consumes ? 1 : 0;
    for (let index = 0; index < sends.length; index++) {
      const at = indexes[index] as number;
      // A node may send itself the very message that it is handling. In that case, combine the send and the delivery
      // into one change of the count.
      const less = at === messageIndex ? consumed : 0;
      consumed -= less;
      const entry = at < 0 ? ((sends[index] as number) << COUNT_BITS) | ABSENT : (states[at] as number);
      this.recount(entry, (copies[index] as number) - less);
    }
    if (consumed > 0) this.recount(states[messageIndex] as number, -1);
  }

  /** Updates {@link fingerprints} for a message whose number of undelivered copies changes. */
  private recount(entry: number, change: number): void {
    const { compiled, fingerprints } = this;
    const message = entry >> COUNT_BITS;
    const count = entry & COUNT_MASK;
    if (count !== ABSENT) compiled.messages.toggle(fingerprints, message, MESSAGE_KEY + count);
    compiled.messages.toggle(fingerprints, message, MESSAGE_KEY + (count === ABSENT ? change : count + change));
  }

  /** Length of the state after the step. */
  lengthAfter({ start, end, step, indexes }: Move): number {
    let length = end - start;
    for (let index = 0; index < step.sends.length; index++) if ((indexes[index] as number) < 0) length++;
    return length;
  }

  /** Writes the state after the step. Requires a call of {@link fingerprintAfter} for the same step. */
  writeAfter(
    target: Int32Array,
    at: number,
    { states, start, end, node, messageIndex, step, shared, indexes }: Move,
  ): void {
    const { fingerprints } = this;
    for (let from = start + fingerprints.length, to = at + fingerprints.length; from < end; from++, to++) {
      target[to] = states[from] as number;
    }
    for (let word = 0; word < fingerprints.length; word++) target[at + word] = fingerprints[word] as number;
    target[at + this.nodesAt + node] = step.node;
    target[at + this.sharedAt] = shared;
    if (messageIndex >= 0 && step.consumes) (target[at + messageIndex - start] as number)--;
    let last = at + end - start;
    for (let index = 0; index < step.sends.length; index++) {
      const position = indexes[index] as number;
      const to = position < 0 ? last++ : at + position - start;
      const count = (position < 0 ? 0 : (target[to] as number) & COUNT_MASK) + (step.copies[index] as number);
      if (count >= ABSENT) throw new RangeError(`a message is in flight more than ${ABSENT - 1} times`);
      target[to] = ((step.sends[index] as number) << COUNT_BITS) | count;
    }
  }

  /** The state after a step. */
  after(move: Move): Int32Array {
    this.fingerprintAfter(move);
    const state = new Int32Array(this.lengthAfter(move));
    this.writeAfter(state, 0, move);
    return state;
  }

  /** Result of {@link findLeast}. */
  leastHigh = 0;
  leastLow = 0;
  /** Finds the least of a state's fingerprints, which is the same for all states that are equal by symmetry. */
  findLeast(fingerprints: Int32Array, start: number): void {
    let high = fingerprints[start] as number;
    let low = fingerprints[start + 1] as number;
    for (let word = start + 2; word < start + this.nodesAt; word += 2) {
      const otherHigh = fingerprints[word] as number;
      const otherLow = fingerprints[word + 1] as number;
      if (otherHigh < high || (otherHigh === high && otherLow < low)) {
        high = otherHigh;
        low = otherLow;
      }
    }
    this.leastHigh = high;
    this.leastLow = low;
  }

  fingerprint(state: Int32Array): Fingerprint {
    this.findLeast(state, 0);
    return { high: this.leastHigh, low: this.leastLow };
  }

  /**
   * Computes the fingerprint of the nodes and the shared variables only, into {@link leastHigh} and {@link leastLow}.
   */
  fingerprintWithoutMessages(states: Int32Array, start: number): void {
    const { compiled } = this;
    const shared = states[start + this.sharedAt] as number;
    let high = compiled.shareds.high(shared, 0, SHARED_KEY);
    let low = compiled.shareds.low(shared, 0, SHARED_KEY);
    for (let node = 0; node < this.size; node++) {
      const number = states[start + this.nodesAt + node] as number;
      high ^= compiled.nodes.high(number, 0, node);
      low ^= compiled.nodes.low(number, 0, node);
    }
    this.leastHigh = high;
    this.leastLow = low;
  }

  /** The first invariant that a state violates. */
  violation(states: Int32Array, start: number): RuleViolation | undefined {
    return this.compiled.violation(this.cluster(states, start));
  }

  cluster(states: Int32Array, start: number): Cluster<Node, Shared> {
    const { compiled } = this;
    const nodes = states.subarray(start + this.nodesAt, start + this.sharedAt);
    return {
      nodes: Array.from(nodes, (node) => compiled.nodes.value(node)),
      shared: compiled.shareds.value(states[start + this.sharedAt] as number),
    };
  }

  /** Undelivered messages. */
  messages(state: Int32Array): Message[] {
    return Array.from(state.subarray(this.messagesAt))
      .flatMap((entry) => Array<number>(entry & COUNT_MASK).fill(entry >> COUNT_BITS))
      .map((message) => this.compiled.messages.value(message));
  }

  /** Number of the message at a position of a state. */
  messageNumber(state: Int32Array, position: number): number {
    return (state[position] as number) >> COUNT_BITS;
  }

  messageAt(state: Int32Array, position: number): Message {
    return this.compiled.messages.value(this.messageNumber(state, position));
  }

  /**
   * The states from index `first` on, in a form that another transition system of the same specification can import.
   */
  export(from: StateQueue, first: number): PortableStates {
    const { compiled } = this;
    const nodes = new Places(compiled.nodes);
    const shareds = new Places(compiled.shareds);
    const messages = new Places(compiled.messages);
    const start = from.start(first);
    const data = from.data.slice(start, from.end(from.count - 1));
    const lengths = new Int32Array(from.count - first);
    for (let index = 0; index < lengths.length; index++) {
      const at = from.start(first + index) - start;
      const end = from.end(first + index) - start;
      lengths[index] = end - at;
      this.renumber(data, at, end, nodes, shareds, messages);
    }
    return { nodes: nodes.list, shareds: shareds.list, messages: messages.list, data, lengths };
  }

  /** Adds the states that another transition system has exported to a queue. */
  import({ nodes, shareds, messages, data, lengths }: PortableStates, into: StateQueue): void {
    const { compiled } = this;
    const numbers = {
      nodes: nodes.map((value) => compiled.nodes.number(value as Node)),
      shareds: shareds.map((value) => compiled.shareds.number(value as Shared)),
      messages: messages.map((value) => compiled.messages.number(value as Message)),
    };
    const of = (list: readonly number[]) => ({ of: (position: number) => list[position] as number });
    let at = 0;
    for (const length of lengths) {
      const to = into.push(length);
      into.data.set(data.subarray(at, at + length), to);
      this.renumber(into.data, to, to + length, of(numbers.nodes), of(numbers.shareds), of(numbers.messages));
      at += length;
    }
  }

  private renumber(states: Int32Array, at: number, end: number, nodes: To, shareds: To, messages: To): void {
    for (let node = at + this.nodesAt; node < at + this.sharedAt; node++) {
      states[node] = nodes.of(states[node] as number);
    }
    states[at + this.sharedAt] = shareds.of(states[at + this.sharedAt] as number);
    for (let position = at + this.messagesAt; position < end; position++) {
      const entry = states[position] as number;
      states[position] = (messages.of(entry >> COUNT_BITS) << COUNT_BITS) | (entry & COUNT_MASK);
    }
  }

  private fingerprintWhole(state: Int32Array): void {
    const { compiled } = this;
    for (let node = 0; node < this.size; node++) {
      compiled.nodes.toggle(state, state[this.nodesAt + node] as number, node, compiled.renamings);
    }
    compiled.shareds.toggle(state, state[this.sharedAt] as number, SHARED_KEY);
  }
}

/** Maps numbers of values to other numbers. */
interface To {
  of(number: number): number;
}

const NO_STEP: CompiledStep = {
  rule: 0,
  choice: undefined,
  node: 0,
  shared: -1,
  sends: [],
  copies: [],
  once: [],
  consumes: false,
  violation: undefined,
};

function permutations(items: readonly number[]): number[][] {
  if (items.length <= 1) return [[...items]];
  return items.flatMap((first) => permutations(items.filter((item) => item !== first)).map((rest) => [first, ...rest]));
}
