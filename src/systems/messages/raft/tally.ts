import type { PartialMessage } from 'assay/plugin';
import type { MessageKind } from './mapping.js';
import type { Named } from './traffic.js';

/** The most non-Raft message types that the report names. */
const MOST_TYPES = 8;

const isEntry = (item: unknown): boolean =>
  Array.isArray(item) || Object.keys(Object(item)).some((name) => /term|ballot|view|round|slot/i.test(name));

const nameOf = (type: unknown) => (typeof type === 'string' ? type.slice(0, 40) : 'no type');

/** Counts how the messages between nodes were classified. */
export class MessageCounts {
  /**
   * Whether votes carry entries, as in Paxos, where acceptors send what they have accepted. A new leader may then assign
   * its own term to those entries.
   */
  votesCarryEntries = false;
  /** For messages in the nodes' own words: the kinds of answer of which one was seen to agree. */
  agreed: Set<MessageKind> | undefined;
  /** Number of messages of each of Raft's kinds that occurs. */
  readonly read = new Map<MessageKind, number>();
  /** Messages that are not Raft's. */
  others = 0;
  readonly otherTypes = new Set<string>();
  /** Messages that have one of Raft's types, but not its fields. */
  unreadable = 0;
  /** Describes the first unreadable message, such as "message 17, a request_vote of n1: it has no term". */
  firstUnreadable = '';
  /** Messages that were not checked, because the judge had reached its limits. */
  late = 0;
  /** The time of the first node restart after Raft messages were seen. */
  firstRestartUs: number | undefined;

  get judged(): number {
    return [...this.read.values()].reduce((sum, times) => sum + times, 0);
  }

  count(type: unknown, message: PartialMessage | undefined): void {
    if (message !== undefined && message.type !== 'Other') {
      this.read.set(message.type as MessageKind, (this.read.get(message.type as MessageKind) ?? 0) + 1);
      return;
    }
    this.others++;
    if (this.otherTypes.size < MOST_TYPES) this.otherTypes.add(nameOf(type));
  }

  /** Notes a message whose names Assay has recognized. */
  noteNames(body: Named['body'], message: PartialMessage): void {
    this.agreed ??= new Set();
    if (message.type === 'AppendEntriesResponse' && message.success !== false) this.agreed.add(message.type);
    if (message.type !== 'RequestVoteResponse') return;
    if (message.granted) this.agreed.add(message.type);
    this.votesCarryEntries ||= Object.values(body).some((each) => Array.isArray(each) && each.some(isEntry));
  }

  cannotRead(named: Named, why: string): void {
    if (this.unreadable++ === 0)
      this.firstUnreadable = `message ${named.number}, ${nameOf(named.body.type)} of ${named.link.from}: ${why}`;
  }
}
