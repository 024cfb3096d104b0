import type { CheckResult, Micros, NodeId, PartialMessage, PartialStep, Wires } from 'assay/plugin';
import type { Body, TrackedMessage } from '../maelstrom/message.js';
import type { Observer } from '../maelstrom/observer.js';
import { type NameMapping, TUTORIAL_MAPPING } from './mapping.js';
import { MessageTrace, type TraceSettings } from './message-trace.js';
import { MessageCounts } from './tally.js';
import { Translator, UnreadableMessage } from './translator.js';
import { verdictOnMessages } from './verdict.js';

export interface RaftContext extends TraceSettings {
  /**
   * `auto` uses the mapping of Maelstrom's tutorial if the messages match it. In that mode, only a broken safety
   * property makes the run invalid.
   */
  readonly mapping: NameMapping | 'auto';
  readonly save: Wires['save'];
  /** The name of the run's workload. */
  readonly workload?: string | undefined;
  /**
   * Derives steps that Raft's own fields do not show from a message, such as the state that the node started with or the
   * set of voters. They follow the message.
   */
  readonly implied?: (message: TrackedMessage) => readonly PartialStep[];
}

/** Makes a partial trace of the messages between nodes, and checks it against Raft's specification as the run goes on. */
export function raftObserver(context: RaftContext): Observer {
  return new RaftObserver(context);
}

class RaftObserver implements Observer {
  private readonly nodes: ReadonlySet<NodeId>;
  private readonly translator: Translator;
  private readonly trace: MessageTrace;
  private readonly tally = new MessageCounts();
  /** The trace form of each message in flight. */
  private readonly underWay = new WeakMap<Body, PartialMessage>();
  /** Each node's latest start, held back until the first Raft message. A run without any Raft message has no trace. */
  private waiting: Map<NodeId, Micros> | undefined = new Map();
  private readonly hasStarted = new Set<NodeId>();

  constructor(private readonly context: RaftContext) {
    const { nodes, mapping } = context;
    this.nodes = new Set(nodes);
    this.translator = new Translator(nodes, mapping === 'auto' ? TUTORIAL_MAPPING : mapping);
    this.trace = new MessageTrace(context);
  }

  started(timeUs: Micros, node: NodeId): void {
    this.translator.started(node);
    if (this.waiting !== undefined) {
      this.waiting.set(node, timeUs);
      return;
    }
    if (this.hasStarted.has(node)) this.tally.firstRestartUs ??= timeUs;
    if (!this.trace.isFull) this.take(timeUs, node, { name: 'InitState' });
  }

  sent(timeUs: Micros, envelope: TrackedMessage): void {
    const { writer, dest } = envelope;
    this.takeSent(timeUs, envelope);
    for (const step of (this.trace.isFull ? undefined : this.context.implied?.(envelope)) ?? []) {
      this.begin();
      this.take(timeUs, this.nodes.has(writer) ? writer : dest, step);
    }
  }

  private takeSent(timeUs: Micros, envelope: TrackedMessage): void {
    const { writer, src, dest, body } = envelope;
    // Skip all but messages between two different nodes. `src` is checked too, because a node may forward a request
    // under the client's name.
    if (!this.nodes.has(writer) || !this.nodes.has(dest) || !this.nodes.has(src) || writer === dest) return;
    if (this.trace.isFull) {
      this.tally.late++;
      return;
    }
    const message = this.read(envelope);
    if (message === undefined || (message.type === 'Other' && this.waiting !== undefined)) return;
    this.begin();
    this.underWay.set(body, this.trace.send(timeUs, { from: writer, to: dest }, message));
    if (message.type === 'RequestVoteResponse') this.tally.noteVote(body);
  }

  delivered(timeUs: Micros, envelope: TrackedMessage): void {
    const message = this.underWay.get(envelope.body);
    if (message === undefined || this.trace.isFull) return;
    this.translator.delivered(envelope, message);
    this.take(timeUs, envelope.dest, { name: 'Receive', from: envelope.writer, message });
  }

  conclude(): CheckResult | undefined {
    const { context, tally, translator, trace } = this;
    return verdictOnMessages({ ...context, tally, translator, file: trace.file, checked: trace.conclude() });
  }

  private begin(): void {
    for (const [node, startedUs] of this.waiting ?? []) this.take(startedUs, node, { name: 'InitState' });
    this.waiting = undefined;
  }

  private read(envelope: TrackedMessage): PartialMessage | undefined {
    try {
      const message = this.translator.sent(envelope);
      this.tally.count(envelope.body.type, message);
      return message;
    } catch (error) {
      if (!(error instanceof UnreadableMessage)) throw error;
      this.tally.cannotRead(envelope, error.message);
      return undefined;
    }
  }

  private take(timeUs: Micros, node: NodeId, step: PartialStep): void {
    if (step.name === 'InitState') this.hasStarted.add(node);
    this.trace.add(timeUs, node, step);
  }
}
