import type { PartialMessage, PartialStep, PartialTraceChecker } from 'assay/plugin';
import { type CheckResult, type Micros, type NodeId, raftTraceSpecification, type Wires } from 'assay/plugin';
import type { Body, TrackedMessage } from '../maelstrom/message.js';
import type { Observer } from '../maelstrom/observer.js';
import { type NameMapping, TUTORIAL_MAPPING } from './mapping.js';
import { MessageCounts } from './tally.js';
import { TraceFile } from './trace-file.js';
import { Translator, UnreadableMessage } from './translator.js';
import { verdictOnMessages } from './verdict.js';

/** The file in the run's folder. */
const MESSAGE_TRACE = 'raft-messages.ndjson';

/** The checker remembers every term and entry. Beyond these limits, further messages are not checked. */
const MOST = { terms: 20_000, entries: 500_000 };

export interface RaftContext {
  readonly nodes: readonly NodeId[];
  /**
   * `auto` uses the mapping of Maelstrom's tutorial if the messages match it. In that mode, only a broken safety
   * property makes the run invalid.
   */
  readonly mapping: NameMapping | 'auto';
  readonly save: Wires['save'];
  /** Whether the nodes are meant to keep their state in a restart. */
  readonly durable?: boolean;
  /** Whether a fault may have made one of the node's writes fail so far. Absent if that is unknown. */
  readonly mayHaveFailedWrite?: ((node: NodeId) => boolean) | undefined;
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
  return new MessageTrace(context);
}

class MessageTrace implements Observer {
  private readonly nodes: ReadonlySet<NodeId>;
  private readonly translator: Translator;
  private readonly file: TraceFile;
  private readonly checker: PartialTraceChecker;
  private readonly tally = new MessageCounts();
  /** The trace form of each message in flight. */
  private readonly underWay = new WeakMap<Body, PartialMessage>();
  /** Each node's latest start, held back until the first Raft message. A run without any Raft message has no trace. */
  private waiting: Map<NodeId, Micros> | undefined = new Map();
  private readonly hasStarted = new Set<NodeId>();
  private readonly terms = new Set<number>();
  private entries = 0;

  constructor(private readonly context: RaftContext) {
    const { nodes, mapping, durable = false, save, mayHaveFailedWrite } = context;
    this.nodes = new Set(nodes);
    this.translator = new Translator(nodes, mapping === 'auto' ? TUTORIAL_MAPPING : mapping);
    this.file = new TraceFile(MESSAGE_TRACE, { nodes, network: { durable } }, save);
    const survey = raftTraceSpecification.survey();
    survey.finish({ header: this.file.header, hidesMessages: true, doubtful: [], inRunTime: true, mayHaveFailedWrite });
    this.checker = survey.partialChecker(nodes);
  }

  started(timeUs: Micros, node: NodeId): void {
    this.translator.started(node);
    if (this.waiting !== undefined) {
      this.waiting.set(node, timeUs);
      return;
    }
    if (this.hasStarted.has(node)) this.tally.firstRestartUs ??= timeUs;
    if (!this.isFull) this.take(timeUs, node, { name: 'InitState' });
  }

  sent(timeUs: Micros, envelope: TrackedMessage): void {
    const { writer, dest } = envelope;
    this.takeSent(timeUs, envelope);
    for (const step of (this.isFull ? undefined : this.context.implied?.(envelope)) ?? []) {
      this.begin();
      this.take(timeUs, this.nodes.has(writer) ? writer : dest, step);
    }
  }

  private takeSent(timeUs: Micros, envelope: TrackedMessage): void {
    const { writer, src, dest, body } = envelope;
    // Skip all but messages between two different nodes. `src` is checked too, because a node may forward a request
    // under the client's name.
    if (!this.nodes.has(writer) || !this.nodes.has(dest) || !this.nodes.has(src) || writer === dest) return;
    if (this.isFull) {
      this.tally.late++;
      return;
    }
    const message = this.read(envelope);
    if (message === undefined || (message.type === 'Other' && this.waiting !== undefined)) return;
    this.begin();
    this.take(timeUs, writer, { name: 'Send', to: dest, message });
    this.terms.add(message.term);
    if (message.type === 'RequestVoteResponse') this.tally.votesCarryLists ||= Object.values(body).some(Array.isArray);
    if (message.type !== 'AppendEntries') {
      this.underWay.set(body, message);
      return;
    }
    // The receive event need not repeat the message's entries.
    const { type, term, prevLogIndex, prevLogTerm, leaderCommit, rpcNumber, entries, lastEntries } = message;
    const entryCount = message.entryCount ?? entries?.length;
    this.entries += (entries ?? lastEntries)?.length ?? 0;
    this.underWay.set(body, { type, term, prevLogIndex, prevLogTerm, entryCount, leaderCommit, rpcNumber });
  }

  delivered(timeUs: Micros, envelope: TrackedMessage): void {
    const message = this.underWay.get(envelope.body);
    if (message === undefined || this.isFull) return;
    this.translator.delivered(envelope, message);
    this.take(timeUs, envelope.dest, { name: 'Receive', from: envelope.writer, message });
  }

  conclude(): CheckResult | undefined {
    const { context, tally, translator, file } = this;
    return verdictOnMessages({ ...context, tally, translator, file, checked: this.checker.conclude(0) });
  }

  private get isFull(): boolean {
    return this.terms.size > MOST.terms || this.entries > MOST.entries;
  }

  private begin(): void {
    for (const [node, startedUs] of this.waiting ?? []) this.take(startedUs, node, { name: 'InitState' });
    this.waiting = undefined;
  }

  private read(envelope: TrackedMessage): PartialMessage | undefined {
    try {
      const message = this.translator.sent(envelope);
      this.tally.count(envelope, message);
      return message;
    } catch (error) {
      if (!(error instanceof UnreadableMessage)) throw error;
      this.tally.cannotRead(envelope, error.message);
      return undefined;
    }
  }

  private take(timeUs: Micros, node: NodeId, step: PartialStep): void {
    if (step.name === 'InitState') this.hasStarted.add(node);
    this.checker.observe(this.file.add(timeUs, node, step));
  }
}
