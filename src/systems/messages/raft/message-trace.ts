import type { CheckResult, Link, Micros, NodeId, PartialMessage, PartialStep, PartialTraceChecker } from 'assay/plugin';
import { type PartialTraceEvent, raftTraceSpecification, type TraceHeader, type Wires } from 'assay/plugin';
import type { Syncs, TraceEvidence } from '../../../core/contracts/trace-specification.js';
import { TraceFile } from '../line-file.js';

/** The checker remembers every term of a message or an entry. Beyond this many, further messages are not checked. */
const MOST_TERMS = 20_000;

export interface TraceSettings {
  readonly nodes: readonly NodeId[];
  /** Absent if the trace is not saved. */
  readonly save?: Wires['save'] | undefined;
  /** Whether the nodes are meant to keep their state in a restart. */
  readonly durable?: boolean;
  /** See the trace's header. */
  readonly isStrict?: boolean | undefined;
  readonly quorums?: NonNullable<TraceHeader['network']>['quorums'];
  /** Whether a fault may have made one of the node's writes fail so far. Absent if that is unknown. */
  readonly mayHaveFailedWrite?: ((node: NodeId) => boolean) | undefined;
  readonly syncs?: Syncs | undefined;
  /** Gets each event of the trace. */
  readonly onEvent?: ((event: PartialTraceEvent) => void) | undefined;
}

/** The trace of the messages of one Raft group, which is checked against the specification as it grows. */
export class MessageTrace {
  readonly file: TraceFile;
  private readonly checker: PartialTraceChecker;
  private readonly terms = new Set<number>();

  /** @param name the file in the run's folder */
  constructor(
    private readonly settings: TraceSettings,
    name: string,
  ) {
    const { nodes, durable = false, isStrict, quorums, save, mayHaveFailedWrite, syncs } = settings;
    const network = { durable, namesProperties: true, ...(isStrict && { isStrict }), ...(quorums && { quorums }) };
    this.file = new TraceFile(name, { nodes, network }, save);
    const survey = raftTraceSpecification.survey();
    survey.finish({
      header: this.file.header,
      hidesMessages: true,
      doubtful: [],
      inRunTime: true,
      mayHaveFailedWrite,
      syncs,
    });
    this.checker = survey.partialChecker(nodes);
  }

  get nodes(): readonly NodeId[] {
    return this.settings.nodes;
  }

  get isFull(): boolean {
    return this.terms.size > MOST_TERMS;
  }

  /** Returns the message for its `Receive` events, which need not repeat the entries. */
  send(timeUs: Micros, { from, to }: Link, message: PartialMessage): PartialMessage {
    this.add(timeUs, from, { name: 'Send', to, message });
    this.terms.add(message.term);
    if (message.type !== 'AppendEntries') return message;
    const { type, term, prevLogIndex, prevLogTerm, leaderCommit, rpcNumber, entries } = message;
    for (const entry of entries ?? message.lastEntries ?? []) this.terms.add(entry.term ?? term);
    const entryCount = message.entryCount ?? entries?.length;
    return { type, term, prevLogIndex, prevLogTerm, entryCount, leaderCommit, rpcNumber };
  }

  add(timeUs: Micros, node: NodeId, step: PartialStep): void {
    const event = this.file.add(timeUs, node, step);
    this.checker.observe(event);
    this.settings.onEvent?.(event);
  }

  conclude(): CheckResult {
    return this.checker.conclude(0);
  }

  evidence(): TraceEvidence {
    return this.checker.evidence?.() as TraceEvidence;
  }
}
