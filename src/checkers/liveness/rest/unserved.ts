import type { CompletionEvent, InvokeEvent, Operation, ProcessId, RunEvent } from '../../../core/history/events.js';
import { onlyReads } from '../../../core/history/only-reads.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../../core/kernel/units.js';
import { readOrUpdateOf } from '../availability.js';

/** Operations that a working cluster completes in any state. It may rightly refuse others, such as a `cas`, an `enqueue` or a transaction across shards. */
export const UNCONDITIONAL_OPERATIONS: ReadonlySet<string> = new Set([
  'read',
  'write',
  'append',
  'add',
  'increment',
  'generate',
]);

/** How long a correct cluster may need to drain the backlog that one operation caused. */
const BACKLOG_US = {
  /** The client gave up, but the cluster may still work on it. */
  givenUp: usFromMs(2000),
  /** A lagging node must still receive the operation's effect, perhaps through a snapshot sent in tiny chunks. */
  answered: usFromMs(500),
} as const;

/** A failure within this share of the timeout leaves nothing behind. A read that fails later may still wait in one node's queue. */
const PROMPT = 1 / 20;

const MOST_REPEATED = 200;

/** Statistics of the operations with the same `f`. */
export interface OperationKindStats {
  tries: number;
  /** The latest that failed, with its error. */
  failed?: { readonly operation: Operation; readonly error: string | undefined };
  /** The latest that succeeded, with its result. */
  served?: CompletionEvent;
}

/** Tracks the operations that the cluster did not serve during a run, so that the last phase can repeat them. */
export class UnservedOperations {
  private readonly invoked = new Map<ProcessId, InvokeEvent>();
  /** For each `f` and key (see {@link operationNameOf}): the latest unserved operation, unless a later one succeeded. */
  private readonly latest = new Map<string, { readonly operation: Operation; readonly endUs: Micros }>();
  readonly kinds = new Map<string, OperationKindStats>();
  /** How long a correct cluster may need to drain the backlog of all operations so far. */
  backlogUs: Micros = 0;
  /** When the faults were healed. */
  recoveryUs: Micros = Number.POSITIVE_INFINITY;
  /**
   * Failures since {@link recoveryUs}. `nodes`: where operations failed. `areRefusals`: whether every failure was a
   * prompt refusal, not a timeout. `lastUs`: when the latest unserved operation was invoked.
   */
  readonly failures = { nodes: new Set<NodeId | undefined>(), areRefusals: true, lastUs: 0 };

  /** Of the transactions that write: whether the latest failed, and whether one has succeeded since the faults were healed. */
  private readonly writes = { hasFailed: false, hasRecovered: false };

  /**
   * The node that answers each process, as long as every process sticks to one node. The whole map becomes undefined
   * once a process is answered by a second node.
   */
  private nodeOf: Map<ProcessId, NodeId | undefined> | undefined = new Map();

  constructor(private readonly operationTimeoutMs: number) {}

  observe(event: RunEvent): void {
    if (event.kind === 'invoke') this.invoked.set(event.process, event);
    else if (event.kind === 'ok' || event.kind === 'fail' || event.kind === 'info') this.complete(event);
    else if (event.kind === 'phase' && event.phase === 'recovery') this.recoveryUs = event.timeUs;
  }

  operations(): Operation[] {
    return [...this.latest.values()].slice(-MOST_REPEATED).map(({ operation }) => operation);
  }

  /**
   * Whether each client has stuck to one node, and there were failures after the faults, all of them prompt refusals.
   */
  get areRefusedAtHome(): boolean {
    return this.nodeOf !== undefined && this.failures.nodes.size > 0 && this.failures.areRefusals;
  }

  /** Whether transactions that write were failing when the load ended. */
  get areWritesRefused(): boolean {
    return this.writes.hasFailed && !this.writes.hasRecovered;
  }

  get hadUpdates(): boolean {
    return [...this.kinds.values()].some(({ failed, served }) => {
      const example = served ?? failed?.operation;
      return example !== undefined && readOrUpdateOf(example) === 'update';
    });
  }

  private complete(event: CompletionEvent): void {
    const invoke = this.invoked.get(event.process);
    if (!invoke) return;
    this.invoked.delete(event.process);
    const { kind: type, timeUs: endUs, f } = event;
    const isGivenUp =
      type === 'info' || (type === 'fail' && endUs - invoke.timeUs >= usFromMs(this.operationTimeoutMs) / 2);
    // Other failures may have gone through the log, such as a mismatch.
    const isRefused =
      type === 'fail' &&
      UNCONDITIONAL_OPERATIONS.has(f) &&
      endUs - invoke.timeUs < PROMPT * usFromMs(this.operationTimeoutMs);
    this.backlogUs += isGivenUp ? BACKLOG_US.givenUp : isRefused ? 0 : BACKLOG_US.answered;
    if (type === 'info') this.nodeOf?.delete(event.process);
    else if ((this.nodeOf?.get(event.process) ?? event.node) === event.node)
      this.nodeOf?.set(event.process, event.node);
    else this.nodeOf = undefined;
    if (isWritingTransaction(invoke)) {
      this.writes.hasFailed = type !== 'ok';
      this.writes.hasRecovered ||= type === 'ok' && invoke.timeUs >= this.recoveryUs;
    }
    const kind = this.kinds.get(f) ?? { tries: 0 };
    if (kind.tries++ === 0) this.kinds.set(f, kind);
    if (type === 'ok') {
      kind.served = event;
      if (this.latest.size === 0) return;
      const name = operationNameOf(invoke);
      if (invoke.timeUs >= (this.latest.get(name)?.endUs ?? 0)) this.latest.delete(name);
      return;
    }
    const { key, value } = invoke;
    const operation = { f, ...(key !== undefined && { key }), ...(value !== undefined && { value }) };
    kind.failed = { operation, error: event.error };
    if (invoke.timeUs >= this.recoveryUs) {
      this.failures.nodes.add(event.node);
      this.failures.areRefusals &&= !isGivenUp && event.node !== undefined;
      if (isGivenUp || UNCONDITIONAL_OPERATIONS.has(f)) this.failures.lastUs = invoke.timeUs;
    }
    if (!isGivenUp && !UNCONDITIONAL_OPERATIONS.has(f)) return;
    this.latest.delete(operationNameOf(operation));
    this.latest.set(operationNameOf(operation), { operation, endUs });
  }
}

export function isWritingTransaction(operation: Operation): boolean {
  return operation.f === 'txn' && !onlyReads(operation);
}

/**
 * A name that identifies an operation by its `f` and key. For an operation without a key, the value is used instead.
 */
export function operationNameOf({ f, key, value }: Operation): string {
  return `${f} ${key ?? JSON.stringify(value)}`;
}
