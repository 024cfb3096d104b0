import type { RaftFacts, RaftMessage } from '../../../core/history/raft/facts.js';
import type { PossibleVoters } from '../../../core/history/raft/schema.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { KnownEntry } from '../../raft/partial/known-log.js';
import { hull, includes, type Range } from '../../raft/partial/range.js';

/**
 * Number of delivered requests that are kept, to be matched with their responses. A response to an older request is
 * checked without its request.
 */
const MOST_RECEIPTS = 4096;
/** Maximum number of {@link HeldEntry}s kept per node. The oldest is dropped first. */
const MOST_HOLDINGS = 6;
/**
 * Maximum number of index ranges kept for the delivered entries of one term. Beyond that, the first two ranges are
 * merged.
 */
const MOST_RANGES = 16;

/** The latest term in the messages that a node has sent, and the line of the first message with that term. */
export interface LatestSentTerm {
  readonly term: number;
  readonly line: number;
}

/** Evidence that a node's log had this entry, and all entries before it, while the node was in `term`. */
export interface HeldEntry {
  readonly term: number;
  readonly entry: KnownEntry;
  readonly line: number;
  /** The kind of evidence. Only the first two also promise that the entry is durable. */
  readonly by: 'acknowledged' | 'had synced' | 'sent as leader' | 'asked for votes with';
}

/**
 * The first delivery of a request, with what the node had shown by then. The node cannot have handled the request
 * before building those earlier messages.
 */
export interface FirstDelivery {
  readonly message: RaftMessage;
  readonly line: number;
  readonly shown: LatestSentTerm;
  readonly holdings: readonly HeldEntry[];
}

/** What the network has seen of one node: what it has definitely done, and an upper bound on what it can know. */
export class WatchedNode {
  /** Identifies the node's current process: the number of its starts so far. */
  process = 0;
  /**
   * Whether any configuration so far has excluded the node. The network cannot tell whether the node still uses that
   * configuration.
   */
  mayBeNoVoter = false;
  /** The configurations in which it may commit, the current one first. */
  possibleVoters: readonly PossibleVoters[] | undefined;
  /** The latest term in which it may have installed a snapshot that the network did not show. */
  fetchedIn: number | undefined;
  shown: LatestSentTerm = { term: 0, line: 0 };
  /** Like `shown`, but only for votes and acknowledgements, which are not sent until the term is durable. */
  promised: LatestSentTerm = this.shown;
  /** Sorted by term, oldest first. The array is replaced, never mutated. */
  holdings: readonly HeldEntry[] = [];
  /** What earlier processes have promised, until the current one says what it has recovered. */
  inherited: { readonly promised: LatestSentTerm; readonly holdings: readonly HeldEntry[] } | undefined;
  /** The votes that the node has cast, by term. */
  readonly votes = new Map<number, { readonly candidate: NodeId; readonly process: number; readonly line: number }>();
  /** By term: the candidate for which it had voted before it lost its disk. */
  readonly forgottenVotes = new Map<number, NodeId>();
  /** The vote requests that the node has sent, by term. */
  readonly candidacies = new Map<number, { readonly last: KnownEntry | undefined; readonly line: number }>();
  /** For each candidate, its delivered vote request with the latest term. */
  readonly asked = new Map<NodeId, RaftFacts>();
  /** By term: the highest log index and the highest commit index in the messages delivered from that term's leader. */
  readonly offered = new Map<number, { end: number; commit: number }>();
  /** The node may have any entry whose term is at most this, because it received a message with unknown content. */
  anyEntriesUpTo = 0;
  /** For each entry term: the index ranges at which the node may have received an entry of that term, in order. */
  private readonly got = new Map<number, readonly Range[]>();
  private readonly receipts = new Map<number, FirstDelivery>();
  private highestTerm = 0;
  /** The last term in which the node may have acted while its voters were unknown. */
  private unsureUpTo = -1;

  constructor(readonly id: NodeId) {}

  /**
   * Records a start. If `isDurable`, the new process must keep the term and entries that the node has promised in votes
   * and acknowledgements. Otherwise it may have lost everything.
   */
  start(isDurable: boolean): void {
    this.process++;
    if (!isDurable) this.promised = { term: 0, line: 0 };
    this.shown = this.promised;
    this.holdings = this.holdings.filter(({ by }) => isDurable && (by === 'acknowledged' || by === 'had synced'));
    this.inherited = isDurable ? { promised: this.promised, holdings: this.holdings } : undefined;
    this.candidacies.clear();
    this.receipts.clear();
  }

  /** A server that rejoins with an empty disk counts as a new server, without the old votes. */
  forgetVotes(): void {
    for (const [term, { candidate }] of this.votes) this.forgottenVotes.set(term, candidate);
    this.votes.clear();
  }

  hearsOf(term: number): void {
    this.highestTerm = Math.max(this.highestTerm, term);
  }

  tellsVoters(areKnown: boolean): void {
    if (!areKnown) this.unsureUpTo = Number.POSITIVE_INFINITY;
    else this.unsureUpTo = Math.min(this.unsureUpTo, this.highestTerm);
  }

  /** Whether any nodes may have been its voters in this term. */
  isUnsureIn(term: number): boolean {
    return term <= this.unsureUpTo;
  }

  forgetPromises(): void {
    this.promised = this.shown = { term: 0, line: 0 };
    this.holdings = [];
    this.votes.clear();
  }

  shows(term: number, line: number, { promises = false } = {}): void {
    if (term > this.shown.term) this.shown = { term, line };
    if (promises && term > this.promised.term) this.promised = { term, line };
  }

  holds(holding: HeldEntry): void {
    const isAlike = ({ term, by }: HeldEntry) => term === holding.term && by === holding.by;
    if (holding.entry.index <= (this.holdings.find(isAlike)?.entry.index ?? 0)) return;
    // Keep only the latest candidacy, so that repeated campaigns do not evict the node's acknowledgements.
    const isReplaced = (known: HeldEntry) =>
      isAlike(known) || (known.by === holding.by && holding.by === 'asked for votes with');
    const all = [...this.holdings.filter((known) => !isReplaced(known)), holding];
    this.holdings = all.sort((one, other) => one.term - other.term).slice(-MOST_HOLDINGS);
  }

  /** Records that the node may have entries of `term` at these indexes. */
  gets(term: number, indexes: Range): void {
    const known = this.got.get(term) ?? [];
    if (known.some(({ from, to }) => from <= indexes.from && indexes.to <= to)) return;
    const before = known.filter(({ to }) => to + 1 < indexes.from);
    const after = known.filter(({ from }) => from - 1 > indexes.to);
    const all = [...before, known.slice(before.length, known.length - after.length).reduce(hull, indexes), ...after];
    this.got.set(term, all.length > MOST_RANGES ? [all.slice(0, 2).reduce(hull), ...all.slice(2)] : all);
  }

  mayHave({ index, term }: KnownEntry): boolean {
    return term <= this.anyEntriesUpTo || (this.got.get(term) ?? []).some((range) => includes(range, index));
  }

  noteReceipt(message: RaftMessage, line: number): void {
    const { call } = message;
    if (call === undefined || this.receipts.has(call)) return;
    this.receipts.set(call, { message, line, shown: this.shown, holdings: this.holdings });
    if (this.receipts.size < 2 * MOST_RECEIPTS) return;
    for (const number of [...this.receipts.keys()].slice(0, MOST_RECEIPTS)) this.receipts.delete(number);
  }

  receiptOf({ call }: RaftMessage): FirstDelivery | undefined {
    return call === undefined ? undefined : this.receipts.get(call);
  }
}
