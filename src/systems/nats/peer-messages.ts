// The Raft of nats-server 2.9 to 2.15 (server/raft.go). Its numbers are little-endian, and a server's id has eight bytes.
import { digestOf, type ExactMessage, type NodeId, type PeerMessages } from 'assay/plugin';
import { type Published, routeReader } from './routes.js';

type Raft = ExactMessage['raft'];

/** A subject on which one server expects replies from another. Only the request names the group. */
interface Inbox {
  readonly group: string;
  readonly expects: 'votes' | 'acknowledgements' | 'catch-up';
  /** The leader's latest term. */
  term: number;
  /** The terms of the unanswered requests for votes, oldest first. */
  asked: number[];
  /** The id of the server that replies. */
  replier?: string;
}

/** All entries of a message share one index of the log. */
interface Append {
  readonly term: number;
  readonly commit: number;
  readonly previous: { readonly prevLogIndex: number; readonly prevLogTerm: number };
  readonly entries: readonly { readonly type: number; readonly data: Buffer }[];
  readonly digest: number;
  /** The term of the last leader that sent this message in a catch-up with 2.11.5 or later. Otherwise 0. */
  readonly leaderTerm: number;
}

const ENTRY = { oldSnapshot: 1, peerState: 2, addPeer: 3, removePeer: 4, leaderTransfer: 5, snapshot: 6 } as const;
const FIRST_ENTRY_BYTE = 42;
const ID_BYTES = 8;

/** A group's name tells its first number of replicas: `S-R5F-H1K0H8k7` has five. */
const REPLICAS = /^[SC]-R(\d+)/;
/** Before 2.10.10, a vote names the term that the voter had before the request. */
const VOTES_WITH_OLD_TERM = /^2\.(\d\.|10\.\d\b)/;
/** Since 2.11.5, a catch-up message ends with its sender's term. An older server stores it, and sends it on unchanged. */
const NAMES_LEADER_TERM = /^2\.(11\.([5-9]|\d\d+)|(1[2-9]|[2-9]\d)\.\d+)/;
/** Beyond this number, the inboxes that have gone longest without a request are forgotten. */
const MOST_INBOXES = 100_000;
const MOST_UNANSWERED_VOTES = 64;

/** How to read the messages of all Raft groups of one cluster. */
export function peerMessages(): PeerMessages {
  const groups = new RaftGroups();
  return {
    quorums: 'majority',
    decoder({ opener, listener }) {
      const read = routeReader();
      return (bytes, writer) =>
        read(bytes, writer).flatMap((message) =>
          writer === 'opener' ? groups.read(message, opener, listener) : groups.read(message, listener, opener),
        );
    },
  };
}

/** What the routes of a cluster share: a reply may take another route than its request. */
class RaftGroups {
  private inboxes = new Map<string, Inbox>();
  private olderInboxes = new Map<string, Inbox>();
  /** The ids of each group's members, according to the latest entries. */
  private readonly members = new Map<string, Set<string>>();

  read({ subject, reply, payload, version }: Published, from: NodeId, to: NodeId): ExactMessage[] {
    const [, kind, name = ''] = subject.split('.');
    const expect = (expects: Inbox['expects'], group: string, term: number): Inbox =>
      this.open(`${reply} ${from} ${to}`, { group, expects, term, asked: [] });
    if (kind === 'V') {
      const [term, lastLogTerm, lastLogIndex] = [numberAt(payload, 0), numberAt(payload, 8), numberAt(payload, 16)];
      const inbox = expect('votes', name, term);
      inbox.asked = [...inbox.asked.slice(-MOST_UNANSWERED_VOTES), term];
      const voters = Number(REPLICAS.exec(name)?.[1]) || undefined;
      return [{ group: name, voters, raft: { type: 'RequestVote', term, lastLogIndex, lastLogTerm } }];
    }
    if (kind === 'AE') {
      const append = appendOf(payload);
      const { replier } = expect('acknowledgements', name, append.term);
      const sent = { group: name, voters: this.votersAfter(name, append), raft: newEntries(append, replier) };
      // Unlike Raft's TimeoutNow, a transfer may be stored and acknowledged as an entry.
      return sent.raft.type === 'TimeoutNow' ? [sent, { ...sent, raft: { type: 'Other', term: append.term } }] : [sent];
    }
    // Followers forward proposals on the other subjects.
    if (kind !== 'R' && kind !== 'CR' && kind !== 'CP') return [];
    const inbox = this.find(`${subject} ${to} ${from}`);
    if (inbox === undefined) throw new Error(`a reply to ${subject} has no request`);
    const { group, expects } = inbox;
    if (expects === 'votes') return votes(payload, inbox, version).map((raft) => ({ group, raft }));
    if (expects === 'acknowledgements') {
      inbox.replier ??= payload.toString('latin1', 16, 16 + ID_BYTES);
      if (reply !== undefined) expect('catch-up', group, inbox.term);
      return [{ group, raft: acknowledgement(payload, inbox.term, reply !== undefined) }];
    }
    const append = appendOf(payload);
    // The leader may have been elected again since the follower asked.
    const term = Math.max(inbox.term, this.find(`${reply} ${from} ${to}`)?.term ?? 0);
    const raft = catchUp(append, term, version);
    if (reply !== undefined) expect('acknowledgements', group, Math.max(term, raft.term));
    return [{ group, raft }];
  }

  private find(key: string): Inbox | undefined {
    return this.inboxes.get(key) ?? this.olderInboxes.get(key);
  }

  private open(key: string, fresh: Inbox): Inbox {
    const known = this.find(key);
    const inbox = known?.group === fresh.group ? known : fresh;
    inbox.term = fresh.term;
    if (2 * this.inboxes.size >= MOST_INBOXES) [this.olderInboxes, this.inboxes] = [this.inboxes, new Map()];
    this.inboxes.set(key, inbox);
    return inbox;
  }

  /** The size of the group if these entries set it. */
  private votersAfter(group: string, { entries }: Append): number | undefined {
    const sizes: number[] = [];
    for (const { type, data } of entries) {
      if (type === ENTRY.peerState) {
        const ids = data.toString('latin1', 8, 8 + ID_BYTES * data.readUInt32LE(4)).match(/.{8}/gs);
        this.members.set(group, new Set(ids));
        sizes.push(data.readUInt32LE(0));
      } else if (type === ENTRY.addPeer || type === ENTRY.removePeer) {
        const members = this.members.get(group);
        members?.[type === ENTRY.addPeer ? 'add' : 'delete'](data.toString('latin1'));
        if (members) sizes.push(members.size);
      }
    }
    return sizes.length === 0 ? undefined : Math.max(1, Math.min(...sizes));
  }
}

function numberAt(payload: Buffer, at: number): number {
  if (payload.readUInt16LE(at + 6) > 0) throw new Error('a term or an index is too large');
  return payload.readUIntLE(at, 6);
}

function appendOf(payload: Buffer): Append {
  const entries = [];
  let at = FIRST_ENTRY_BYTE;
  for (let left = payload.readUInt16LE(at - 2); left > 0; left--) {
    const end = at + 4 + payload.readUInt32LE(at);
    if (end > payload.length) throw new Error('an entry is longer than its message');
    entries.push({ type: payload.readUInt8(at + 4), data: payload.subarray(at + 5, end) });
    at = end;
  }
  return {
    term: numberAt(payload, 8),
    commit: numberAt(payload, 16),
    previous: { prevLogIndex: numberAt(payload, 32), prevLogTerm: numberAt(payload, 24) },
    entries,
    digest: digestOf(payload.subarray(FIRST_ENTRY_BYTE, at)),
    // A varint.
    leaderTerm: payload.subarray(at, at + 7).reduceRight((sum, byte) => sum * 128 + (byte & 127), 0),
  };
}

function isSnapshot({ entries: [first] }: Append): boolean {
  return first?.type === ENTRY.snapshot || first?.type === ENTRY.oldSnapshot;
}

/** @param receiver its id, if that is known */
function newEntries(append: Append, receiver: string | undefined): Raft {
  const { term, commit, previous, entries, digest } = append;
  // A server that gives a stream more replicas sends its state before it leads.
  if (isSnapshot(append)) return { type: 'InstallSnapshot', term };
  // Some releases keep this entry out of the log.
  if (entries[0]?.type === ENTRY.leaderTransfer)
    return { type: entries[0].data.toString('latin1') === receiver ? 'TimeoutNow' : 'Other', term };
  const listed = entries.length === 0 ? [] : [{ term, digest }];
  return { type: 'AppendEntries', term, ...previous, entries: listed, leaderCommit: commit };
}

/**
 * A leader catches a follower up with the messages in its log, which have the term and the commit index of the leader
 * that created them.
 *
 * @param latestTerm that of the sender's last new message
 * @param version the sender's release
 */
function catchUp(append: Append, latestTerm: number, version: string): Raft {
  const { term, leaderTerm, previous, entries, digest } = append;
  // A snapshot of an earlier term may be another leader's message, which the sender has stored.
  if (isSnapshot(append) && entries[1]?.type === ENTRY.peerState && term >= latestTerm)
    return { type: 'InstallSnapshot', term, lastIncludedIndex: previous.prevLogIndex };
  if (leaderTerm === 0 || !NAMES_LEADER_TERM.test(version) || isSnapshot(append))
    return { type: 'Other', term: Math.max(term, latestTerm) };
  return { type: 'AppendEntries', term: leaderTerm, ...previous, entries: [{ term, digest }] };
}

/**
 * A follower that accepts entries or asks for a catch-up names its last entry's term in place of its own term.
 *
 * @param leaderTerm the latest term in which the receiver has sent it entries
 */
function acknowledgement(payload: Buffer, leaderTerm: number, asksForCatchUp: boolean): Raft {
  const type = 'AppendEntriesResponse';
  const [term, matchIndex] = [numberAt(payload, 0), numberAt(payload, 8)];
  if (payload[24] !== 1) return { type, term: asksForCatchUp ? leaderTerm : term, success: false };
  // With an entry of another term, it may answer a message of an earlier term. It promises nothing, but a leader may count it.
  return term === leaderTerm ? { type, term, success: true, matchIndex } : { type, term: leaderTerm, matchIndex };
}

/** If a vote may answer several requests, returns an answer without `granted` for each. */
function votes(payload: Buffer, inbox: Inbox, version: string): Raft[] {
  const type = 'RequestVoteResponse';
  const [term, granted] = [numberAt(payload, 0), (payload.readUInt8(16) & 1) === 1];
  if (!VOTES_WITH_OLD_TERM.test(version)) return [{ type, term, granted }];
  const possible = inbox.asked.filter((asked) => asked >= term);
  inbox.asked = possible.slice(1);
  if (!granted) return [{ type, term, granted }];
  return possible.map((asked) => ({ type, term: asked, ...(possible.length === 1 && { granted }) }));
}
