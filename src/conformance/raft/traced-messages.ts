import { type Log, logFrom } from '../../../spec/log.js';
import type { Configuration as Servers } from '../../../spec/raft/configurations.js';
import { LONG_AGO } from '../../../spec/raft/leases.js';
import type { AppendEntriesResponse, RaftMessage, Stamp } from '../../../spec/raft/messages.js';
import { ascending, type Entry } from '../../../spec/raft/server.js';
import type { InstallSnapshotResponse } from '../../../spec/raft/snapshots.js';
import type * as Wire from '../../consensus/raft/messages.js';
import { sizeOfData } from '../../core/history/data-size.js';
import type { Configuration, EntryRef } from '../../core/history/trace.js';
import { mix32 } from '../../core/kernel/hash.js';
import type { NodeId } from '../../core/kernel/ids.js';

/** A message as recorded in a trace. A message of another implementation may lack any field. */
type Recorded = Omit<Wire.AppendEntries, 'entries'> & { readonly entries: readonly EntryRef[] };
export type TracedMessage = Recorded | Exclude<Wire.RaftMessage, Wire.AppendEntries>;

const NO_ENTRIES: readonly Entry[] = [];

/** Converts the values in a trace to those of the specification. */
export class TraceToSpec {
  private readonly numbers: Map<NodeId, number>;
  /** The configuration entries seen so far, by log index. */
  private readonly changes = new Map<number, readonly Entry[]>();

  constructor(nodes: readonly NodeId[]) {
    this.numbers = new Map(nodes.map((id, number) => [id, number]));
  }

  /**
   * The server's number in the specification. An id outside the cluster gets a new number, but that server never votes
   * or has an entry.
   */
  server(id: NodeId): number {
    const number = this.numbers.get(id) ?? this.numbers.size;
    this.numbers.set(id, number);
    return number;
  }

  vote(id: NodeId | null): number | null {
    return id === null ? null : this.server(id);
  }

  entries(entries: readonly EntryRef[]): readonly Entry[] {
    if (entries.length === 0) return NO_ENTRIES;
    return entries.map(({ term, digest: value, configuration }) =>
      configuration === undefined ? { term, value } : { term, value, ...this.configuration(configuration) },
    );
  }

  /**
   * Fills in the configurations of these entries, which start at index `from`. A trace may give an entry's
   * configuration in logs and omit it elsewhere.
   */
  completed(from: number, entries: readonly Entry[]): readonly Entry[] {
    const { changes } = this;
    let result = entries;
    for (let position = 0; position < entries.length; position++) {
      const entry = entries[position] as Entry;
      if (entry.configuration === undefined && changes.size === 0) continue;
      const atIndex = changes.get(from + position);
      const known = atIndex?.find(({ term, value }) => term === entry.term && value === entry.value);
      if (entry.configuration === undefined) result = known ? result.with(position, known) : result;
      else if (known === undefined) changes.set(from + position, [...(atIndex ?? []), entry]);
    }
    return result;
  }

  completedIn(message: RaftMessage): RaftMessage {
    if (this.changes.size === 0 || message.type !== 'AppendEntriesRequest') return message;
    const entries = this.completed(message.prevLogIndex + 1, message.entries);
    return entries === message.entries ? message : { ...message, entries };
  }

  /** A log that begins with a snapshot up to this index. */
  log(
    index: number,
    term: number,
    configuration: Configuration | undefined,
    after: readonly EntryRef[] = [],
  ): Log<Entry> {
    const entries = this.completed(index + 1, this.entries(after));
    if (index === 0) return logFrom(1, entries);
    const last: Entry = { term, value: null, covered: true, ...(configuration && this.configuration(configuration)) };
    return logFrom(index, [last, ...entries]);
  }

  configuration({ voters, next, learners }: Configuration): Servers {
    const servers = (ids: readonly NodeId[]): number[] => ascending(ids.map((id) => this.server(id)));
    return {
      configuration: servers(voters),
      next: next && servers(next),
      learners: learners?.length ? servers(learners) : undefined,
    };
  }

  message(content: unknown, from: number, to: number): RaftMessage | undefined {
    const message = readMessage(content);
    switch (message?.type) {
      case 'AppendEntries': {
        const { term, prevLogIndex, prevLogTerm, leaderCommit: commitIndex, round, sentAtUs: sentAt } = message;
        const entries = this.entries(message.entries);
        return {
          type: 'AppendEntriesRequest',
          from,
          to,
          term,
          prevLogIndex,
          prevLogTerm,
          entries,
          commitIndex,
          round,
          sentAt,
        };
      }
      case 'AppendEntriesResponse': {
        const { type, term, round, sentAtUs: sentAt } = message;
        if (message.success)
          return { type, from, to, term, success: true, matchIndex: message.matchIndex, round, sentAt };
        const { prevLogIndex, conflictTerm, conflictIndex } = message;
        return {
          type,
          from,
          to,
          term,
          success: false,
          matchIndex: 0,
          round,
          sentAt,
          prevLogIndex,
          conflictTerm,
          conflictIndex,
        };
      }
      case 'RequestVote': {
        const { term, preVote, lastLogTerm, lastLogIndex, transfer = false } = message;
        const request = { from, to, term, lastLogTerm, lastLogIndex };
        return preVote ? { type: 'PreVoteRequest', ...request } : { type: 'RequestVoteRequest', ...request, transfer };
      }
      case 'RequestVoteResponse': {
        const type = message.preVote ? 'PreVoteResponse' : 'RequestVoteResponse';
        return { type, from, to, term: message.term, voteGranted: message.granted === true };
      }
      case 'InstallSnapshot': {
        const { term, lastIncludedIndex, lastIncludedTerm, offset, done, round, sentAtUs: sentAt } = message;
        return {
          type: 'InstallSnapshotRequest',
          from,
          to,
          term,
          lastIncludedIndex,
          lastIncludedTerm,
          round,
          sentAt,
          snapshot: this.log(lastIncludedIndex, lastIncludedTerm, message.configuration),
          piece: { offset, size: sizeOfData(message.data), done },
        };
      }
      case 'InstallSnapshotResponse': {
        const {
          type,
          term,
          installed,
          lastIncludedIndex: index,
          nextOffset: offset,
          round,
          sentAtUs: sentAt,
        } = message;
        const wanted = installed ? undefined : { index, offset };
        const answered = installed && offset > 0 ? { offset: 0, end: offset } : undefined;
        return { type, from, to, term, lastIncludedIndex: installed ? index : 0, wanted, answered, round, sentAt };
      }
      case 'TimeoutNow':
        return { type: 'TimeoutNow', from, to, term: message.term };
      case undefined:
        return undefined;
    }
  }
}

/** Undefined if the content of a `Send` or `Receive` is not a Raft message, or lacks a field that the rules read. */
export function readMessage(content: unknown): TracedMessage | undefined {
  const message = (content ?? {}) as Readonly<Record<string, unknown>>;
  return typeof message.term === 'number' && isWhole(message) ? (content as TracedMessage) : undefined;
}

function has(value: unknown): boolean {
  return typeof value === 'number';
}

function isWhole(message: Readonly<Record<string, unknown>>): boolean {
  switch (message.type) {
    case 'AppendEntries':
      return (
        has(message.prevLogIndex) &&
        has(message.prevLogTerm) &&
        has(message.leaderCommit) &&
        Array.isArray(message.entries)
      );
    case 'RequestVote':
      return has(message.lastLogIndex) && has(message.lastLogTerm);
    case 'InstallSnapshot':
      return (
        [message.lastIncludedIndex, message.lastIncludedTerm, message.offset].every(has) &&
        typeof message.data === 'string'
      );
    case 'InstallSnapshotResponse':
      return has(message.lastIncludedIndex);
    case 'AppendEntriesResponse':
    case 'RequestVoteResponse':
    case 'TimeoutNow':
      return true;
    default:
      return false;
  }
}

/** Whether a recorded answer or vote request is the one that the specification sent to the same node. */
export function sameMessage(specified: RaftMessage, recorded: RaftMessage): boolean {
  if (specified.type !== recorded.type || specified.term !== recorded.term) return false;
  switch (specified.type) {
    case 'AppendEntriesResponse': {
      const { success, matchIndex, prevLogIndex, conflictTerm, conflictIndex = 0 } = recorded as AppendEntriesResponse;
      if (
        success !== specified.success ||
        matchIndex !== specified.matchIndex ||
        !sameStamp(specified, recorded as Stamp)
      )
        return false;
      // A rejection may omit `prevLogIndex` and the conflict hint: Figure 2 has neither, and nodes with the first
      // message version send none.
      const sameHint =
        conflictIndex === 0 || (conflictIndex === specified.conflictIndex && conflictTerm === specified.conflictTerm);
      return success || ((prevLogIndex === undefined || prevLogIndex === specified.prevLogIndex) && sameHint);
    }
    case 'InstallSnapshotResponse':
      return (
        sameStamp(specified, recorded as Stamp) &&
        contentOf(specified) === contentOf(recorded) &&
        sameEnd(specified, recorded as InstallSnapshotResponse)
      );
    default:
      return contentOf(specified) === contentOf(recorded);
  }
}

/** Whether two responses agree on where the snapshot piece ended. */
function sameEnd({ answered: own }: InstallSnapshotResponse, { answered }: InstallSnapshotResponse): boolean {
  return own === undefined || answered === undefined || own.end === answered.end;
}

/**
 * Whether the round and the send time match. The time is ignored if the specification has `LONG_AGO`, as in a response
 * to a former leader.
 */
function sameStamp({ round, sentAt }: Stamp, recorded: Stamp): boolean {
  return (round === undefined || round === recorded.round) && (sentAt === LONG_AGO || sentAt === recorded.sentAt);
}

/** A 32-bit hash of a message. Two different messages rarely collide. */
export function digestOf(message: RaftMessage): number {
  const { from, to, term, type } = message;
  const { round = 0, sentAt = 0 } = message as Stamp;
  return (
    mix32(join(join(join(join(join(contentOf(message), from * 1024 + to), term), type.length), round), sentAt)) | 0
  );
}

/** A hash of the fields that only this type of message has. */
function contentOf(message: RaftMessage): number {
  switch (message.type) {
    case 'AppendEntriesRequest': {
      let hash = join(join(message.prevLogIndex, message.prevLogTerm), message.commitIndex);
      for (const { term, value } of message.entries) hash = join(join(hash, term), value ?? 0);
      return hash;
    }
    case 'AppendEntriesResponse': {
      const { success, matchIndex, prevLogIndex = 0, conflictTerm = 0, conflictIndex = 0 } = message;
      return success ? matchIndex : join(join(-1 - prevLogIndex, conflictTerm), conflictIndex);
    }
    case 'RequestVoteRequest':
    case 'PreVoteRequest':
      return join(join(message.lastLogIndex, message.lastLogTerm), 'transfer' in message && message.transfer ? 1 : 0);
    case 'RequestVoteResponse':
    case 'PreVoteResponse':
      return message.voteGranted ? 1 : 0;
    case 'InstallSnapshotRequest': {
      const { offset = 0, size = 0, done } = message.piece ?? {};
      return join(join(join(message.lastIncludedIndex, message.lastIncludedTerm), offset), done ? size : -size);
    }
    case 'InstallSnapshotResponse':
      return join(join(message.lastIncludedIndex, message.wanted?.index ?? 0), message.wanted?.offset ?? 0);
    case 'TimeoutNow':
      return 0;
  }
}

/** Adds a whole number, which may have more than 32 bits, to a hash. The factors are primes of xxHash. */
function join(hash: number, value: number): number {
  return (Math.imul(hash, 0x9e3779b1) + Math.imul(value | 0, 0x85ebca77) + Math.imul(value / 2 ** 32, 0xc2b2ae3d)) | 0;
}
