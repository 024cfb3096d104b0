import { canonicalText } from '../../../spec/canonical-text.js';
import type { TraceMapping } from '../../../spec/mapping.js';
import type { Addressed, Cluster, Step } from '../../../spec/specification.js';
import { thrownInWords } from '../../../spec/specification-error.js';
import type { RunEvent } from '../../core/history/events.js';
import { hash32 } from '../../core/kernel/hash.js';
import type { Micros } from '../../core/kernel/units.js';
import { NO_INDEX, TraceReader } from '../trace-reader.js';
import { CausalOrder, type ParsedEvent } from './causal-order.js';
import type { EngineOptions } from './engine-options.js';
import { type EngineContext, FollowedNode } from './followed-node.js';
import { compileCopier } from './generated-checks.js';
import { InvariantChecker } from './invariants.js';
import { PlainEventReader, UnreadableEvent } from './plain-events.js';
import { ReceivedWasSentCheck } from './receipts.js';
import { RefusedSteps } from './refusals.js';
import { type CountedRule, RuleIndex } from './rules.js';
import { SentMessages } from './sent-messages.js';
import { StateCheckSchedule } from './state-check-schedule.js';

/**
 * Replays a trace as steps of a specification, for any protocol. The specification allows a behaviour of the whole
 * cluster exactly if it allows each node's steps and each received message was sent. So there is no search over
 * interleavings, and time is linear in the trace's length.
 */
export class Engine<Node, Message extends Addressed, Shared> implements EngineContext<Node, Message, Shared> {
  readonly rules: RuleIndex<Node, Message, Shared>;
  readonly refusals: RefusedSteps<Node, Message>;
  readonly invariants: InvariantChecker<Node, Message, Shared>;
  readonly nodes: readonly FollowedNode<Node, Message, Shared>[];
  readonly sent = new SentMessages<Message>();
  readonly receipts: ReceivedWasSentCheck<Node, Message, Shared>;
  readonly schedule: StateCheckSchedule;
  readonly same: (specified: Message, recorded: Message) => boolean;
  readonly copy: (node: Node) => Node;
  events = 0;
  /**
   * `foreign` counts the events that the mapping does not know, or whose node is not in the cluster. `foreignNames`
   * keeps the first few unknown event names, for the summary.
   */
  foreign = 0;
  readonly foreignNames = new Map<string, string>();
  /**
   * Nodes whose state in the specification may have missed a step: before any refusal, they recorded an unknown event,
   * or received a message without a type or with several possible handlers.
   */
  readonly misread = new Set<number>();
  /** Describes the first message that several handlers of a user's specification accepted. */
  ambiguity: string | undefined;
  /** Messages that the mapping cannot read. */
  unread = 0;
  uncompared = 0;
  /** Number of cuts that were due but skipped, because the nodes' states were not known to be consistent. */
  skippedCuts = 0;
  hasSkippedLastCut = false;
  /**
   * Number of events that were not judged because the specification could not continue after a refused step of their
   * node.
   */
  unjudged = 0;
  /** Events that were not judged, because their node had become a traitor. */
  ofTraitors = 0;
  /**
   * Describes an error that the specification or the mapping threw, unless an earlier refused step explains it. Once
   * this is set, no more events are checked.
   */
  failure: string | undefined;
  private readonly mapping: TraceMapping<Node, Message, Shared>;
  private readonly reader: TraceReader;
  private readonly handlers: ReadonlyMap<string, (node: FollowedNode<Node, Message, Shared>, event: unknown) => void>;
  private readonly order: CausalOrder<Message> | undefined;
  /** Number of events of each node so far. */
  private readonly observed: number[];
  private readonly lost = new Set<number>();
  private shared: Shared;
  private readonly plain: PlainEventReader<Node, Message, Shared>;
  private current: FollowedNode<Node, Message, Shared> | undefined;
  private nowUs: Micros = 0;
  private isFinished = false;
  private source: string | undefined;

  constructor(private readonly options: EngineOptions<Node, Message, Shared>) {
    const { nodes: ids, mapping, inOrder = false, reader = new TraceReader(ids), written, safety } = options;
    const { specification, cutsAfter } = mapping;
    this.mapping = mapping;
    this.reader = reader;
    this.same = mapping.same ?? ((one, other) => canonicalText(one) === canonicalText(other));
    this.copy = compileCopier(specification.initial.nodes[0] as Node);
    this.rules = new RuleIndex(specification, cutsAfter ?? []);
    this.refusals = new RefusedSteps(
      mapping as TraceMapping<Node, Message, unknown>,
      ids,
      written?.placeOf,
      (refusal, kind) => safety?.refused(refusal, kind),
    );
    this.invariants = new InvariantChecker(specification, ids, this.refusals, () => this.place(), safety);
    this.plain = new PlainEventReader(specification, ids);
    this.nodes = specification.initial.nodes.map((state, self) => new FollowedNode(self, state, this));
    this.observed = ids.map(() => 0);
    this.shared = specification.initial.shared;
    this.handlers = new Map(Object.entries(mapping.events ?? {}));
    this.order = inOrder ? undefined : new CausalOrder(ids.length, (event) => this.deliver(event), !written);
    this.receipts = new ReceivedWasSentCheck(options, this.nodes, this.sent, this.refusals);
    this.schedule = new StateCheckSchedule(cutsAfter ? undefined : () => this.cluster());
    if (safety) safety.engine = this;
  }

  /** @param through the checker that got the event. If two share the engine, it listens to the first that gets any. */
  observe(observed: RunEvent, through?: string): void {
    this.source ??= through;
    if (through !== this.source) return;
    const { reader, mapping } = this;
    const event = reader.read(observed);
    if (event === undefined) return;
    this.events++;
    const { name, node, peer, content, timeUs } = reader;
    if (node === NO_INDEX) {
      this.foreign++;
      return;
    }
    let message: Message | undefined;
    const eventNumber = ++(this.observed[node] as number);
    if ((name === 'Send' || name === 'Receive') && peer !== NO_INDEX) {
      const from = name === 'Send' ? node : peer;
      const to = name === 'Send' ? peer : node;
      try {
        message = mapping.message ? mapping.message(content, from, to) : this.plain.message(content, from, to);
      } catch (error) {
        this.fail(error, node, eventNumber, name);
      }
    }
    const digest = message === undefined ? 0 : this.digestOf(message);
    const read = { event, name, node, timeUs, message, digest };
    if (this.order === undefined) this.deliver(read);
    else this.order.add(read);
  }

  private digestOf(message: Message): number {
    return this.mapping.digest?.(message) ?? hash32(canonicalText(message));
  }

  /** Called after the last event. */
  finish(): void {
    if (this.isFinished) return;
    this.isFinished = true;
    const { order } = this;
    const { safety } = this.options;
    this.guarded(() => {
      // Check the invariants before flushing the buffered receipts. A killed process may not have recorded a send, and
      // then no cut after the flush is consistent.
      if (order?.isEmpty === false) this.cut();
      order?.flush();
      this.refusals.violations.step = undefined;
      if (safety) safety.event = undefined;
      this.cut();
    });
    if (safety) safety.event = undefined;
    if (this.failure === undefined) this.receipts.finish(this.misread);
    safety?.finish?.();
  }

  private guarded(work: () => void): void {
    try {
      if (this.failure === undefined) work();
    } catch (error) {
      this.failure = `at the end of the trace, ${thrownInWords(error)}`;
    }
  }

  private deliver(read: ParsedEvent<Message>): void {
    if (this.failure !== undefined) return;
    const node = this.nodes[read.node] as FollowedNode<Node, Message, Shared>;
    const { starts } = node;
    const { watcher, safety } = this.options;
    const { total: refused } = this.refusals;
    if (node.isTraitor) {
      this.ofTraitors++;
      return;
    }
    if (read.name === 'Send' && read.message !== undefined && this.lost.size > 0) this.sent.add(read.digest);
    if (this.lost.size > 0 && this.lost.has(read.node)) {
      this.unjudged++;
      return;
    }
    this.nowUs = read.timeUs;
    this.current = node;
    this.refusals.violations.step = read.event;
    if (safety) {
      safety.event = read.event;
      safety.nowUs = read.timeUs;
    }
    try {
      node.begin(read);
      watcher?.beforeEvent(node);
      safety?.beforeEvent(node);
      this.step(node, read);
      watcher?.afterEvent(node);
      safety?.afterEvent(node);
      if (safety && this.refusals.total > 0 && read.name !== 'Send' && read.name !== 'Receive')
        this.schedule.afterSuspectEvent(this.refusals.total > refused);
      if (node.isTraitor) this.sent.excuse(read.node);
      if (node.starts !== starts) this.receipts.started(read.node, read.timeUs);
      if (this.schedule.follows(read.timeUs)) this.cut();
    } catch (error) {
      if (this.refusals.total > 0) this.lost.add(read.node);
      else this.fail(error, read.node, node.eventNumber, read.name);
    }
  }

  private fail(error: unknown, node: number, eventNumber: number, name: string): void {
    const { nodes, written } = this.options;
    const at = written?.placeOf(node, eventNumber) ?? `event ${eventNumber} of ${nodes[node]}`;
    this.failure ??= `at ${at} (${name}), ${error instanceof UnreadableEvent ? error.message : thrownInWords(error)}`;
  }

  private place(): string | undefined {
    const { current } = this;
    return current && this.options.written?.placeOf(current.self, current.eventNumber);
  }

  private step(node: FollowedNode<Node, Message, Shared>, read: ParsedEvent<Message>): void {
    const { mapping, sent } = this;
    const { event, name, message, digest } = read;
    if (name === 'Send' || name === 'Receive') {
      if (name === 'Receive') node.settle();
      if (message === undefined) {
        this.unread++;
        if (name === 'Receive' && !mapping.message) this.passOver(read.node);
      } else if (name === 'Send') {
        if (mapping.send) mapping.send(node, message);
        else node.send(message);
        if (message.from !== read.node) return;
        sent.add(digest);
        if (mapping.inside) for (const part of mapping.inside(message) ?? NO_MESSAGES) sent.add(this.digestOf(part));
      } else {
        this.receipts.add(node, message);
        if (mapping.receive) mapping.receive(node, message, event);
        else {
          node.receive(message);
          this.plain.compareState(node, event);
        }
      }
      return;
    }
    const handler = this.handlers.get(name);
    if (handler !== undefined) {
      handler(node, event);
      return;
    }
    const rule = this.rules.find(name);
    if (rule === undefined && !(name === 'State' && 'state' in event)) {
      this.foreign++;
      this.passOver(read.node);
      const { foreignNames } = this;
      if (foreignNames.size === NAMED || foreignNames.has(name)) return;
      const place = this.place();
      foreignNames.set(name, place === undefined ? name : `${name} at ${place}`);
      return;
    }
    if (rule?.isHandler) node.handledBy(name);
    else if (rule) node.take(name, this.plain.parameters(rule.rule, event, node, this.shared));
    this.plain.compareState(node, event);
  }

  private passOver(node: number): void {
    if (!this.refusals.nodes.has(node) && this.invariants.violations.total === 0) this.misread.add(node);
  }

  handled(node: number, message: Message, taken: CountedRule<Node, Message, Shared>, before: Node): void {
    if (!this.options.isOwn || this.misread.has(node)) return;
    const other = this.rules
      .handlersOf(message.type)
      .find((each) => each !== taken && each.rule.consumes !== false && !each.firstFailed(before, message, node));
    if (!other) return;
    this.ambiguity ??= `Both ${taken.rule.name} and ${other.rule.name} accept a message ${message.type}, and the trace does not say which the node took. Give them guards that exclude each other.`;
    this.passOver(node);
  }

  numberOf(id: unknown): number {
    return this.reader.nodeIndexOf(typeof id === 'number' ? String(id) : id);
  }

  knowsUnsent({ digest }: ParsedEvent<Message>): boolean {
    return this.mapping.digest === undefined && this.mapping.same === undefined && !this.sent.has(digest);
  }

  mayResend({ message, digest }: ParsedEvent<Message>): boolean {
    const { resends = true } = this.mapping;
    return (typeof resends === 'function' ? resends(message as Message) : resends) && this.sent.has(digest);
  }

  taken(counted: CountedRule<Node, Message, Shared>, input: unknown, step: Step<Node, Message>, timeUs: Micros): void {
    const { rule, cuts } = counted;
    const { overhear } = this.mapping.specification;
    if (rule.note) this.shared = rule.note(this.shared, input, step);
    if (overhear) for (const message of step.sends) this.shared = overhear(this.shared, message);
    // Count the step's messages as sent, because a trace need not record its sends. Skip this if the mapping has its
    // own `digest`: the nodes of such a mapping do record their sends.
    if (this.mapping.digest === undefined) for (const message of step.sends) this.noteSent(message);
    this.invariants.judgeStep(step, timeUs);
    this.options.onStep?.(rule.name, input, step, timeUs);
    this.schedule.afterStep(cuts);
  }

  private noteSent(message: Message): void {
    const digest = this.digestOf(message);
    this.sent.add(digest);
    this.order?.noteSent(message, digest);
  }

  /**
   * Checks the invariants if the nodes' states form a consistent cut: all nodes have started, and every receipt has its
   * send.
   */
  private cut(): void {
    const haveStarted = !this.mapping.starts || this.nodes.every(({ starts, isTraitor }) => starts > 0 || isTraitor);
    this.hasSkippedLastCut = !haveStarted || !this.receipts.areExplained;
    if (!this.hasSkippedLastCut) this.invariants.judgeCut(this.cluster(), this.nowUs);
    else if (this.refusals.total === 0) this.skippedCuts++;
  }

  private cluster(): Cluster<Node, Shared> {
    // A node that has left the specification may never make the changes that are expected of it.
    const nodes = this.nodes.map((node) => (this.refusals.total > 0 ? node.asShown(node.state) : node.state));
    return { nodes, shared: this.shared };
  }
}

/** How many unknown event names a summary lists. */
const NAMED = 3;

const NO_MESSAGES: readonly never[] = [];
