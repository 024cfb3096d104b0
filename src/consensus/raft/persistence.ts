import type { Effect } from '../../core/contracts/protocol.js';
import { invariant } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { RaftLog } from './log.js';
import type { RaftMessage } from './messages.js';
import { NO_SNAPSHOT, type RaftRecord, type Snapshot } from './records.js';

/** The state that must be durable (Figure 2). */
export interface PersistentState {
  readonly currentTerm: number;
  readonly votedFor: NodeId | null;
  readonly log: RaftLog;
  readonly snapshot: Snapshot;
}

/** The trace step that follows a completed write. If the log is truncated during the write, `lastIndex` is lowered. */
interface DurableStep {
  readonly name: 'Durable';
  readonly term: number;
  readonly votedFor: NodeId | null;
  lastIndex: number;
}

/**
 * Decides what is written to disk and when. At most one `persist` effect is in progress; the next one writes everything
 * that changed meanwhile (group commit). A message that depends on state that is not durable yet waits for its write.
 */
export class Persistence {
  private durableIndex = 0;
  /** Index of the first entry that no `persist` effect has contained yet. */
  private unwrittenFrom = 1;
  private hardStateUnwritten = false;
  /** Whether the next write replaces all records, because there is a new snapshot. */
  private replaceAll = false;
  /** The write in progress. */
  private writing: { readonly token: number; readonly hardState: boolean; readonly step: DurableStep } | undefined;
  /** Effects that wait for the next write. */
  private waiting: Effect<RaftMessage>[] = [];
  private tokens = 0;

  /** Marks the log up to `lastIndex` as durable, because it was just recovered from disk. */
  recovered(lastIndex: number): void {
    this.durableIndex = lastIndex;
    this.unwrittenFrom = lastIndex + 1;
  }

  hardStateChanged(): void {
    this.hardStateUnwritten = true;
  }

  /** Marks the log from index `from` on as unwritten and not durable, because it has changed. */
  logChanged(from: number): void {
    if (from < this.unwrittenFrom) this.unwrittenFrom = from;
    if (from <= this.durableIndex) this.durableIndex = from - 1;
    if (this.writing && from <= this.writing.step.lastIndex) this.writing.step.lastIndex = from - 1;
  }

  /**
   * Makes the next write replace all records, because there is a new snapshot. The log up to `unchangedTo` has not
   * changed.
   */
  snapshotChanged(unchangedTo: number): void {
    this.replaceAll = true;
    this.logChanged(unchangedTo + 1);
  }

  /** Index up to which the current log survives a power failure. */
  get lastDurableIndex(): number {
    return this.durableIndex;
  }

  get isHardStateDurable(): boolean {
    return !this.hardStateUnwritten && this.writing?.hardState !== true;
  }

  /** Whether the term, the vote and the log up to `index` are durable, so that messages may depend on them. */
  isDurable(index: number): boolean {
    return this.isHardStateDurable && index <= this.durableIndex;
  }

  /** Delays an effect until the whole current state is durable. */
  hold(effect: Effect<RaftMessage>): void {
    if (this.waiting.length === 0) this.waiting = [effect];
    else this.waiting.push(effect);
  }

  /** Call this when the write in progress has become durable. */
  completed(token: number): void {
    const { writing } = this;
    invariant(writing?.token === token, () => `persisted ${token}, but ${writing?.token ?? 'nothing'} was under way`);
    this.writing = undefined;
    if (writing.step.lastIndex > this.durableIndex) this.durableIndex = writing.step.lastIndex;
  }

  /** Whether {@link flush} would do nothing. A cheap test, for every step. */
  isIdle(lastIndex: number): boolean {
    if (this.writing) return true;
    return this.unwrittenFrom > lastIndex && !this.hardStateUnwritten && !this.replaceAll && this.waiting.length === 0;
  }

  /** Starts the next write, if something changed and no write is in progress. */
  flush(state: PersistentState, emit: (effect: Effect<RaftMessage>) => void): void {
    if (this.writing) return;
    const records = this.takeRecords(state);
    if (records.length === 0) {
      // The whole state is durable, so the delayed effects need not wait any longer.
      for (const effect of this.waiting) emit(effect);
      if (this.waiting.length > 0) this.waiting = [];
      return;
    }
    const step: DurableStep = {
      name: 'Durable',
      term: state.currentTerm,
      votedFor: state.votedFor,
      lastIndex: state.log.lastIndex,
    };
    const token = ++this.tokens;
    this.writing = { token, hardState: this.hardStateUnwritten, step };
    emit({
      kind: 'persist',
      mode: this.replaceAll ? 'replace' : 'append',
      records,
      then: afterTrace(step, this.waiting),
      token,
    });
    this.waiting = [];
    this.hardStateUnwritten = false;
    this.replaceAll = false;
    this.unwrittenFrom = state.log.lastIndex + 1;
  }

  private takeRecords({ currentTerm, votedFor, log, snapshot }: PersistentState): RaftRecord[] {
    const from = this.replaceAll ? snapshot.index + 1 : this.unwrittenFrom;
    const entries: RaftRecord | undefined =
      from <= log.lastIndex ? { kind: 'entries', from, entries: log.slice(from, log.lastIndex) } : undefined;
    // Fast path for the most frequent case, only new entries. The array is long-lived, so use a literal, which has no
    // spare capacity.
    if (entries && !this.hardStateUnwritten && !this.replaceAll) return [entries];
    const records: RaftRecord[] = [];
    if (this.hardStateUnwritten || this.replaceAll) {
      records.push({ kind: 'hard-state', term: currentTerm, votedFor });
    }
    if (this.replaceAll && snapshot !== NO_SNAPSHOT) records.push({ kind: 'snapshot', snapshot });
    if (entries) records.push(entries);
    return records;
  }
}

/**
 * Prepends the trace step to the waiting effects. Usually at most one effect waits, so that case gets an array literal,
 * which takes a third of the memory of a spread.
 */
function afterTrace(step: DurableStep, waiting: readonly Effect<RaftMessage>[]): Effect<RaftMessage>[] {
  const trace: Effect<RaftMessage> = { kind: 'trace', step };
  const [first] = waiting;
  if (first === undefined) return [trace];
  return waiting.length === 1 ? [trace, first] : [trace, ...waiting];
}
