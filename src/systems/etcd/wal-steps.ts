import type { LogStep, NodeId } from 'assay/plugin';
import type { LogEnd, LogMessage } from './log-messages.js';
import type { WalRecord } from './write-ahead-log.js';

/** The state that a starting process recovers from the disk. */
type Recovered = LogEnd & { readonly term: number; readonly commitIndex: number };

type SnapshotStep = 'TakeSnapshot' | 'InstallSnapshot';

/**
 * Merges the records of a member's write-ahead log with the messages of its text log. The two share no clock, so each
 * message is positioned by its content: the state recovered at a start, the end of the Raft log, and the term.
 */
export class WalSteps {
  /** The state on the disk before each record, and after the last one. */
  private readonly states: readonly Recovered[];
  private readonly snapshots: ReadonlyMap<WalRecord, SnapshotStep>;
  /** Index of the first record that has not yet been emitted as steps. */
  private next = 0;
  /** Index of the first record that the current process did not write. */
  private until: number;
  /** Number of starts so far. */
  private started = 0;

  /** @param starts the states that the processes recovered, in order */
  constructor(
    private readonly at: { readonly node: NodeId; readonly file: string },
    private readonly records: readonly WalRecord[],
    private readonly names: ReadonlyMap<string, NodeId>,
    private readonly starts: readonly Recovered[],
  ) {
    this.snapshots = snapshotSteps(records);
    this.states = statesBetween(records, this.snapshots);
    this.until = this.positionOf(starts[0], 0) ?? records.length;
  }

  /**
   * Whether the text log shows every start from the first one on, and each start recovered a state that the disk once
   * had. If not, parts of one of the two logs are missing, and the records cannot be placed.
   */
  get isWhole(): boolean {
    if (this.records.length === 0 || this.starts[0]?.lastIndex !== 0) return false;
    let position: number | undefined = 0;
    for (const recovered of this.starts) {
      position = this.positionOf(recovered, position);
      if (position === undefined) return false;
    }
    return true;
  }

  /** Returns the records that precede this start, and whether the process recovered a shorter log than they contain. */
  start(recovered: Recovered): { before: LogStep[]; lost: boolean } {
    const before = this.upTo(this.until);
    this.started++;
    this.until = this.positionOf(this.starts[this.started], this.next) ?? this.records.length;
    return { before, lost: !this.endsAt(recovered) };
  }

  /** Returns the steps of the records that were written before this message. `follows` holds the next few messages. */
  before(message: LogMessage, follows: readonly LogMessage[]): LogStep[] {
    const term = 'term' in message && message.is !== 'higher-term' ? message.term : undefined;
    const steps = term === undefined ? [] : this.upTo(this.endOfEarlierTerms(term));
    const end = endIn(message) ?? endIn(follows.find(({ is }) => is === 'asks'));
    const isCandidate = message.is === 'role' && message.role === 'candidate';
    if (end === undefined || (message.is === 'role' && !isCandidate)) return steps;
    const position = this.positionOfEnd(end, term);
    return position === undefined ? steps : [...steps, ...this.upTo(position)];
  }

  /**
   * Whether the log on disk, at the current position, ends with this entry. After a crash it may not, because some
   * entries were never written.
   */
  endsAt({ lastIndex, lastTerm }: LogEnd): boolean {
    const state = this.states[this.next];
    return state?.lastIndex === lastIndex && state.lastTerm === lastTerm;
  }

  rest(): LogStep[] {
    return this.upTo(this.records.length);
  }

  /**
   * Finds the first position whose state equals the recovered one. If the process recovered only part of the log, no
   * position matches its log end. The result is then the last position with the same term and commit index, which
   * reveals the missing entries.
   */
  private positionOf(recovered: Recovered | undefined, from: number): number | undefined {
    if (recovered === undefined) return undefined;
    let last: number | undefined;
    for (let position = from; position < this.states.length; position++) {
      const state = this.states[position];
      if (state?.term !== recovered.term || state.commitIndex !== recovered.commitIndex) continue;
      if (state.lastIndex === recovered.lastIndex && state.lastTerm === recovered.lastTerm) return position;
      last = position;
    }
    return last;
  }

  /** The position after the last hard-state record of an earlier term. */
  private endOfEarlierTerms(term: number): number {
    let position = this.next;
    for (let index = this.next; index < this.until; index++) {
      const record = this.records[index];
      if (record === undefined || record.term >= term) break;
      if (record.is === 'state') position = index + 1;
    }
    return position;
  }

  private positionOfEnd({ lastIndex, lastTerm }: LogEnd, term = Number.POSITIVE_INFINITY): number | undefined {
    for (let index = this.next; index <= this.until; index++) {
      const state = this.states[index];
      if (state === undefined || state.term > term) return undefined;
      if (state.lastIndex === lastIndex && state.lastTerm === lastTerm) return index;
    }
    return undefined;
  }

  private upTo(position: number): LogStep[] {
    const steps: LogStep[] = [];
    for (; this.next < position; this.next++) {
      const record = this.records[this.next];
      const after = this.states[this.next + 1];
      if (record && after) steps.push(...this.stepsIn(record, after));
    }
    return steps;
  }

  private stepsIn(record: WalRecord, { lastIndex }: Recovered): LogStep[] {
    const at = { ...this.at, line: record.number };
    switch (record.is) {
      case 'entry':
        return [{ ...at, name: 'Append', from: record.index, entries: [{ term: record.term, digest: record.digest }] }];
      case 'state': {
        const { term, vote, commitIndex } = record;
        const votedFor = vote === '0' ? null : this.names.get(vote);
        return [
          { ...at, name: 'Durable', term, lastIndex, ...(votedFor !== undefined && { votedFor }) },
          { ...at, name: 'AdvanceCommit', commitIndex },
        ];
      }
      case 'snapshot': {
        const name = this.snapshots.get(record);
        return name ? [{ ...at, name, index: record.index, term: record.term }] : [];
      }
    }
  }
}

function endIn(message: LogMessage | undefined): LogEnd | undefined {
  return message?.is === 'asked' || message?.is === 'asks' ? message.end : undefined;
}

/**
 * Tells a member's own snapshots from those of a leader, which end with an entry that its log lacks. It leaves out a
 * leader's snapshot that a crash has undone, and an own one that a leader's has overtaken.
 */
function snapshotSteps(records: readonly WalRecord[]): Map<WalRecord, SnapshotStep> {
  const steps = new Map<WalRecord, SnapshotStep>();
  const terms = new Map<number, number>();
  let [lastIndex, covered] = [0, 0];
  for (const [position, record] of records.entries()) {
    if (record.is === 'entry') {
      terms.set(record.index, record.term);
      lastIndex = record.index;
    }
    if (record.is !== 'snapshot' || record.index <= covered) continue;
    const isOwn = record.index <= lastIndex && terms.get(record.index) === record.term;
    if (!isOwn && !isCommitted(record.index, records.slice(position + 1))) continue;
    steps.set(record, isOwn ? 'TakeSnapshot' : 'InstallSnapshot');
    covered = record.index;
    if (!isOwn) lastIndex = record.index;
  }
  return steps;
}

/** A start ignores a leader's snapshot unless the hard state after it covers it (`ValidSnapshotEntries` in wal.go). */
function isCommitted(index: number, later: readonly WalRecord[]): boolean {
  const belongs = (record: WalRecord) =>
    (record.is === 'entry' && record.index > index) || (record.is === 'snapshot' && record.index < index);
  const next = later.find((record) => !belongs(record));
  return next?.is === 'state' && next.commitIndex >= index;
}

function statesBetween(records: readonly WalRecord[], snapshots: ReadonlyMap<WalRecord, SnapshotStep>): Recovered[] {
  let state: Recovered = { term: 0, commitIndex: 0, lastIndex: 0, lastTerm: 0 };
  const states = [state];
  for (const record of records) {
    if (record.is === 'entry') state = { ...state, lastIndex: record.index, lastTerm: record.term };
    if (record.is === 'state') state = { ...state, term: record.term, commitIndex: record.commitIndex };
    if (record.is === 'snapshot' && snapshots.get(record) === 'InstallSnapshot') {
      state = { ...state, lastIndex: record.index, lastTerm: record.term };
    }
    states.push(state);
  }
  return states;
}
