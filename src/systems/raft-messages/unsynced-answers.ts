import { type Anomaly, type Link, type Micros, type NodeId, type PartialMessage, showTime } from 'assay/plugin';

/** The most deliveries of new entries that are remembered for one node. */
const MOST_DELIVERIES = 256;

/** What was delivered to one node in the latest term, with the number of syncs that it had completed by then. */
interface Delivered {
  readonly term: number;
  readonly voteRequests: Map<NodeId, number>;
  /** The first answer that told of the term. It may name a candidate, whose vote a node can store before it is asked. */
  told?: number;
  /** The first deliveries of entries that the term's leader has created, in the order of their indexes. */
  readonly entries: { readonly after: number; readonly syncs: number }[];
  lastIndex: number;
}

/**
 * Finds votes and acknowledgements that cannot be durable, because their node has completed no sync since the request
 * came. That breaks no safety property until a power failure follows.
 */
export class UnsyncedAnswers {
  /** One vote and one acknowledgement: the first under load, where a fault can follow them, or else the last before. */
  readonly found = new Map<string, Anomaly>();
  private readonly byNode = new Map<NodeId, Delivered>();
  /** The last term in which a leader has sent an entry of its own, with the first such entry. Only those are surely new. */
  private own = { term: 0, index: 0 };

  constructor(private readonly loadUs: () => Micros = () => 0) {}

  /** @param syncs how many syncs the receiver has completed */
  delivered({ from, to }: Link, message: PartialMessage, syncs: number): void {
    const { term } = message;
    if ('preVote' in message && message.preVote) return;
    let known = this.byNode.get(to);
    if (known === undefined || known.term < term) {
      known = { term, voteRequests: new Map(), entries: [], lastIndex: 0 };
      this.byNode.set(to, known);
    }
    if (known.term > term) return;
    if (message.type === 'RequestVote' && !known.voteRequests.has(from))
      known.voteRequests.set(from, known.told ?? syncs);
    if (message.type.endsWith('Response')) known.told ??= syncs;
    // The entries in a snapshot are not new if they come again.
    if (message.type === 'InstallSnapshot')
      known.lastIndex = Math.max(known.lastIndex, message.lastIncludedIndex ?? Number.POSITIVE_INFINITY);
    if (message.type !== 'AppendEntries' || message.prevLogIndex === undefined || !message.entryCount) return;
    const end = message.prevLogIndex + message.entryCount;
    const after = Math.max(known.lastIndex, message.prevLogIndex, this.own.index - 1);
    if (this.own.term !== term || end <= after) return;
    known.lastIndex = end;
    if (known.entries.push({ after, syncs }) > MOST_DELIVERIES) known.entries.shift();
  }

  /** @param syncs how many syncs the sender has completed */
  sent(timeUs: Micros, link: Link, message: PartialMessage, syncs: number): void {
    const { from, to } = link;
    const { term } = message;
    if (message.type === 'AppendEntries' && term > this.own.term && message.prevLogIndex !== undefined) {
      const at = message.entries?.findIndex((entry) => entry.term === term) ?? -1;
      if (at >= 0) this.own = { term, index: message.prevLogIndex + 1 + at };
    }
    const known = this.byNode.get(from);
    if (known?.term !== term) return;
    if (message.type === 'RequestVoteResponse' && message.granted && !message.preVote) {
      if (known.voteRequests.get(to) === syncs) this.report(timeUs, link, 'vote', `voted for ${to}`, term);
    } else if (message.type === 'AppendEntriesResponse' && message.success) {
      const { matchIndex = 0 } = message;
      const covered = known.entries.splice(0, known.entries.findLastIndex(({ after }) => after < matchIndex) + 1);
      if (covered.at(-1)?.syncs === syncs)
        this.report(timeUs, link, 'acknowledgement', `acknowledged new entries up to index ${matchIndex}`, term);
    }
  }

  private report(timeUs: Micros, { from, to }: Link, place: string, did: string, term: number): void {
    if ((this.found.get(place)?.fromUs ?? -1) >= this.loadUs()) return;
    const title = `${from} ${did} in term ${term}, although it had completed no sync since the request came`;
    const story = [`At ${showTime(timeUs)}, ${title}.`, 'A power failure could make it forget that promise.'];
    const when = { fromUs: timeUs, toUs: timeUs };
    this.found.set(place, {
      kind: 'PersistentBeforeAnswer',
      place,
      title,
      story,
      operations: [],
      nodes: [from, to],
      ...when,
    });
  }
}
