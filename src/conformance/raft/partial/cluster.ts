import { EpochLeaders } from '../../../core/contracts/quorum-facts.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { LogIndexMap } from './by-index.js';

export interface CommittedTerm {
  readonly term: number;
  readonly node: NodeId;
  /** Whether the term is not recorded, but follows from the rule that a leader commits only entries of its own term. */
  readonly isInferred?: true;
}

interface Election {
  readonly node: NodeId;
  /**
   * The highest index that the leader's log may have had at its election; undefined if the trace does not show its log.
   */
  lastIndex: number | undefined;
}

/** What is known of the entry with one index and term. Each fact names the first node that had it. */
interface KnownEntry {
  readonly term: number;
  digest?: Fact;
  /** The term of the entry before it. */
  before?: Fact;
}

interface Fact {
  readonly value: number;
  readonly node: NodeId;
}

/**
 * Facts about the whole cluster, such as who led each term. Once true, a fact stays true, so the nodes' traces may be
 * read in any order.
 */
export class ClusterFacts {
  /** Leaders by term. */
  readonly leaders = new EpochLeaders<Election>();
  /** For each term: the highest index that any node committed while in that term. */
  readonly commits = new Map<number, { readonly index: number; readonly node: NodeId }>();
  /** Terms of committed entries, by index. */
  readonly committedTerm = new LogIndexMap<CommittedTerm>();
  /** For each index, each term's entry there. */
  private readonly entries = new LogIndexMap<readonly KnownEntry[]>();
  /** Term and digest of each applied entry, with the first node that recorded them, by index. */
  readonly applied = { term: new LogIndexMap<Fact>(), digest: new LogIndexMap<Fact>() };
  /** Candidates that received a vote, by voter and term. */
  readonly votes = new Map<string, NodeId>();

  private highestCommit = 0;
  private latestLed = 0;

  entryAt(index: number, term: number): KnownEntry {
    const others = this.entries.get(index) ?? [];
    const known = others.find((other) => other.term === term);
    if (known !== undefined) return known;
    const added = { term };
    this.entries.set(index, [...others, added]);
    return added;
  }

  /**
   * Records that `node` has committed `index` in `term`. Returns whether that raises the term's highest commit index.
   */
  committed(term: number, index: number, node: NodeId): boolean {
    if (index <= (this.commits.get(term)?.index ?? 0)) return false;
    this.commits.set(term, { index, node });
    this.highestCommit = Math.max(this.highestCommit, index);
    return true;
  }

  /** Notes that `node` leads `term`. Returns another leader of that term, if there is one. */
  leads(term: number, node: NodeId): NodeId | undefined {
    this.latestLed = Math.max(this.latestLed, term);
    return this.leaders.rivalOf(term, { node, lastIndex: undefined })?.node;
  }

  /**
   * Checks a leader of `term` whose log ends at `lastIndex`. Returns an entry that was committed in an earlier term and
   * lies beyond that log, if there is one.
   */
  lackedBy(term: number, lastIndex: number): { index: number; term: number; node: NodeId } | undefined {
    if (lastIndex >= this.highestCommit) return undefined;
    for (const [earlier, { index, node }] of this.commits) {
      if (earlier < term && index > lastIndex) return { index, term: earlier, node };
    }
    return undefined;
  }

  /**
   * Checks a commit of `index` in `term`. Returns a leader of a later term whose log was too short to contain that
   * index, if there is one.
   */
  lacking(term: number, index: number): { term: number; node: NodeId; lastIndex: number } | undefined {
    if (term >= this.latestLed) return undefined;
    for (const [later, { node, lastIndex }] of this.leaders) {
      if (later > term && lastIndex !== undefined && lastIndex < index) return { term: later, node, lastIndex };
    }
    return undefined;
  }
}
