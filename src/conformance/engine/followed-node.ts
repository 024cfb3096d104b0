import { canonicalText } from '../../../spec/canonical-text.js';
import type { TracedEvent, TracedNode } from '../../../spec/mapping.js';
import type { Addressed, Guard, Rule, Step } from '../../../spec/specification.js';
import { failedGuard, takeStep } from '../../../spec/steps.js';
import type { Micros } from '../../core/kernel/units.js';
import type { ParsedEvent } from './causal-order.js';
import { Outbox } from './outbox.js';
import type { RefusedStep, RefusedSteps } from './refusals.js';
import type { CountedGuard, CountedRule, RuleIndex } from './rules.js';

/** The part of the engine that a {@link FollowedNode} uses. */
export interface EngineContext<Node, Message extends Addressed, Shared> {
  readonly rules: RuleIndex<Node, Message, Shared>;
  readonly refusals: RefusedSteps<Node, Message>;
  /** Number of sends that could not be compared with the specification's. */
  uncompared: number;
  numberOf(id: unknown): number;
  copy(node: Node): Node;
  same(specified: Message, recorded: Message): boolean;
  mayResend(event: ParsedEvent<Message>): boolean;
  /** Whether no step can have sent this message. This does not rely on the outbox, which may have dropped messages. */
  knowsUnsent(event: ParsedEvent<Message>): boolean;
  /** Called after a handler has consumed a message, with the node's state before that step. */
  handled(node: number, message: Message, taken: CountedRule<Node, Message, Shared>, before: Node): void;
  /** Called after each step. */
  taken(rule: CountedRule<Node, Message, Shared>, input: unknown, step: Step<Node, Message>, timeUs: Micros): void;
}

/** An effect of a step that the trace has yet to show. */
interface Due<Message> {
  readonly rule: string;
  /** The event that took the step. */
  readonly cause: ParsedEvent<Message>;
  readonly eventNumber: number;
}

/** A change of a variable that the specification has made and the trace has yet to show. */
interface Expected<Node, Message> extends Due<Message> {
  readonly variable: keyof Node & string;
  readonly former: unknown;
  readonly along: Partial<Node> | undefined;
}

const NO_PARAMETERS = {};

/** Replays one node's trace, and holds that node's state in the specification. */
export class FollowedNode<Node, Message extends Addressed, Shared> implements TracedNode<Node, Message> {
  /** How many times the node has started in the trace. */
  starts = 0;
  isTraitor = false;
  /** The current event, and its number in this node's trace, starting at 1. */
  current!: ParsedEvent<Message>;
  eventNumber = 0;
  /** The state before the current event's first step. */
  private before: Node;
  /** The last rule that was taken. */
  private taken: string | undefined;
  /**
   * The last received message. `arrivedIn` is the node's state when the message arrived, and `receivedIn` is the state
   * in which the last handler was tried on it.
   */
  received: Message | undefined;
  private arrivedIn: Node;
  private receivedIn: Node;
  private answer: (Due<Message> & Pick<Addressed, 'to' | 'type'>) | undefined;
  private expected: Expected<Node, Message>[] = [];
  private postponed: ((next: TracedEvent) => void) | undefined;
  private readonly outbox: Outbox<Node, Message>;

  constructor(
    readonly self: number,
    public state: Node,
    private readonly engine: EngineContext<Node, Message, Shared>,
  ) {
    this.before = state;
    this.arrivedIn = state;
    this.receivedIn = state;
    this.outbox = new Outbox(engine.same);
  }

  /** Called before the mapping gets the event. */
  begin(event: ParsedEvent<Message>): void {
    const { postponed } = this;
    if (postponed !== undefined) {
      this.postponed = undefined;
      postponed(event.event);
    }
    this.current = event;
    this.eventNumber++;
    this.before = this.state;
  }

  numberOf(id: unknown): number {
    return this.engine.numberOf(id);
  }

  start(): void {
    this.starts++;
    this.expected = [];
    this.answer = undefined;
    this.received = undefined;
    this.outbox.clear();
  }

  turn(): void {
    this.isTraitor = true;
  }

  take(name: string, input: unknown = NO_PARAMETERS): void {
    const { state, self } = this;
    const counted = this.engine.rules.named(name);
    const guard = counted.firstFailed(state, input, self);
    if (guard !== undefined) this.refuseByGuard(counted.rule, guard, input);
    this.step(counted, input);
  }

  takeAsShown(name: string, input?: unknown): void {
    const { state, expected } = this;
    this.state = this.asShown(state);
    this.take(name, input);
    const after = this.state;
    const valuesIn = (node: Node, names: Partial<Node> = {}): Partial<Node> =>
      Object.fromEntries(Object.keys(names).map((name) => [name, node[name as keyof Node]])) as Partial<Node>;
    this.expected = expected.map((each) => ({
      ...each,
      former: after[each.variable],
      along: valuesIn(after, each.along),
    }));
    const ahead = expected.map(({ variable, along }) => ({ ...valuesIn(state, along), [variable]: state[variable] }));
    this.state = Object.assign({}, after, ...ahead);
  }

  private refuseByGuard(rule: Rule, guard: Guard<Node, unknown>, input: unknown): void {
    const { state, self } = this;
    this.report({
      rule,
      guard,
      allowed: () => guard.allows?.(state, input, self) ?? `not to take ${rule.name} in this state`,
    });
  }

  allows(name: string, input: unknown = NO_PARAMETERS): boolean {
    return this.engine.rules.named(name).firstFailed(this.state, input, this.self) === undefined;
  }

  receive(message: Message): void {
    this.received = message;
    this.arrivedIn = this.state;
    this.taken = undefined;
    for (const counted of this.engine.rules.handlersOf(message.type)) {
      const { rule } = counted;
      this.receivedIn = this.state;
      const guard = counted.firstFailed(this.state, message, this.self);
      const failed = guard ?? this.step(counted, message).unmet;
      if (failed !== undefined) (failed as CountedGuard<Node>).failures++;
      if (guard !== undefined || rule.consumes === false) continue;
      this.engine.handled(this.self, message, counted, this.receivedIn);
      return;
    }
  }

  defer(message: Message): void {
    for (const { firstFailed } of this.engine.rules.handlersOf(message.type)) {
      const guard = firstFailed(this.state, message, this.self);
      if (guard !== undefined) (guard as CountedGuard<Node>).failures++;
    }
  }

  /** Checks that the handler `name` took the last step, and refuses the current event otherwise. */
  handledBy(name: string): void {
    if (this.taken !== name) this.refuse(name, `not to take the step ${name} in response to the last message`);
  }

  private step(counted: CountedRule<Node, Message, Shared>, input: unknown): Step<Node, Message> {
    const { rule } = counted;
    const step = takeStep(rule, this.state, input, this.self, this.engine.copy(this.state));
    counted.times++;
    this.state = step.after;
    this.taken = rule.name;
    for (const message of step.sends) this.outbox.add({ message, rule: rule.name, unmet: step.unmet });
    this.engine.taken(counted, input, step, this.current.timeUs);
    return step;
  }

  trySend(message: Message): boolean {
    if (this.answer?.to === message.to && this.answer.type === message.type) this.answer = undefined;
    return this.outbox.take(message) || this.engine.mayResend(this.current);
  }

  mayHaveSent(message: Message): boolean {
    return this.outbox.mayHaveDropped(message);
  }

  send(message: Message, rule?: string): void {
    if (!this.trySend(message)) this.refuseSend(message, rule);
  }

  private refuseSend(message: Message, rule: string | undefined): void {
    const { outbox, engine } = this;
    if (outbox.mayHaveDropped(message) && !engine.knowsUnsent(this.current)) {
      engine.uncompared++;
      return;
    }
    const similar = outbox.takeSimilar(message);
    const allowed = (): string => `to ${engine.refusals.send(similar?.message, message)}`;
    const blamed = this.blame(rule ?? similar?.rule);
    this.report({ ...blamed, ...(similar?.unmet && { guard: similar.unmet }), allowed });
  }

  shows<Name extends keyof Node & string>(variable: Name, value: Node[Name], rule?: string): void {
    const { expected } = this;
    if (this.state[variable] !== value) this.compare(variable, value, rule);
    for (let index = expected.length - 1; index >= 0; index--) {
      if (expected[index]?.variable !== variable) continue;
      if (index === expected.length - 1) expected.pop();
      else expected.splice(index, 1);
    }
  }

  private compare(variable: keyof Node & string, value: unknown, rule: string | undefined): void {
    const { state } = this;
    if (!(variable in Object(state))) throw new Error(`the specification has no variable ${variable}`);
    if (typeof state[variable] === 'object' && canonicalText(state[variable]) === canonicalText(value)) return;
    const allowed = (): string => `to have ${this.engine.refusals.variable(state, variable)}`;
    this.report({ ...this.blame(rule), variable, allowed });
    this.state = { ...state, [variable]: value };
  }

  expect<Name extends keyof Node & string>(
    variable: Name,
    former: Node[Name],
    rule: string,
    along?: Partial<Node>,
  ): void {
    this.expected.push({ variable, former, along, rule, cause: this.current, eventNumber: this.eventNumber });
  }

  expectAnswer(type: string, rule: string): void {
    const { received, current: cause, eventNumber } = this;
    this.answer = received && { to: received.from, type, rule, cause, eventNumber };
  }

  shown<Name extends keyof Node & string>(variable: Name): Node[Name] {
    for (const each of this.expected) {
      if (each.variable === variable) return each.former as Node[Name];
      if (each.along !== undefined && variable in each.along) return each.along[variable] as Node[Name];
    }
    return this.state[variable];
  }

  settle(): void {
    if (this.answer !== undefined) {
      this.reportMissing(this.answer, () => 'answer it');
      this.answer = undefined;
    }
    if (this.expected.length > 0) this.refuseUnshown();
  }

  private refuseUnshown(): void {
    const { state } = this;
    // Report only the first missing change: the others usually follow from it.
    const first = this.expected[0] as Expected<Node, Message>;
    this.reportMissing(first, () => this.engine.refusals.change(state, first.variable, first.former));
    this.state = this.asShown(state);
    this.before = this.state;
    this.expected = [];
  }

  private reportMissing(missing: Due<Message> & { readonly variable?: string }, due: () => string): void {
    const { rule, variable = '', cause, eventNumber } = missing;
    const { current, engine } = this;
    const { refusals } = engine;
    this.report({
      rule: engine.rules.words(rule),
      variable,
      eventNumber,
      timeUs: cause.timeUs,
      allowed: () => `only to ${due()}`,
      did: () => `${refusals.event(cause)}, and did not ${due()}. Instead, it ${refusals.event(current)}`,
    });
  }

  beforeNext(choose: (next: TracedEvent) => void): void {
    this.postponed = choose;
  }

  refuse(rule: string, allowed: string, claimed: Partial<Node> = {}): void {
    const [variable = ''] = Object.keys(claimed);
    this.report({ ...this.blame(rule), variable, allowed: () => allowed });
    this.state = { ...this.state, ...claimed };
    this.expected = this.expected.filter(({ variable }) => !(variable in claimed));
  }

  /**
   * Chooses the rule that a refusal names. If that rule is a handler, also finds the guard that the last received
   * message failed.
   */
  private blame(given: string | undefined): Pick<RefusedStep<Node>, 'rule' | 'guard'> {
    const { received, self } = this;
    const { rules } = this.engine;
    const handlers = received === undefined ? [] : rules.handlersOf(received.type);
    const name = given ?? this.taken ?? handlers.at(-1)?.rule.name;
    if (name === undefined) return { rule: NO_STEP };
    const handler = handlers.find(({ rule }) => rule.name === name)?.rule;
    const guards: readonly Guard<Node, unknown>[] = handler ? [...handler.guards, ...(handler.conditions ?? [])] : [];
    const triedIn = handler?.consumes === false ? this.arrivedIn : this.receivedIn;
    return { rule: rules.words(name), guard: failedGuard(guards, triedIn, received, self) };
  }

  /** The state without the changes that the trace has yet to show. */
  asShown(state: Node): Node {
    const formers = this.expected.map(({ variable, former, along }) => ({ ...along, [variable]: former }));
    return Object.assign({}, state, ...formers.reverse());
  }

  private report(refusal: Pick<RefusedStep<Node>, 'rule' | 'allowed'> & Partial<RefusedStep<Node>>): void {
    const { self, eventNumber, current } = this;
    const { refusals } = this.engine;
    const did = (): string => refusals.event(current);
    refusals.add({
      node: self,
      eventNumber,
      timeUs: current.timeUs,
      before: this.asShown(this.before),
      did,
      ...refusal,
    });
  }
}

const NO_STEP = {
  name: 'NoStep',
  section: '',
  statement: 'A node changes its state and sends messages only in a step.',
};
