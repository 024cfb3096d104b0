import { majority, type NodeId } from '../../../core/kernel/ids.js';

interface TermFacts {
  readonly term: number;
  /** The last log entry of each candidate in this term. */
  readonly candidates: { readonly lastIndex: number; readonly lastTerm: number }[];
  /** Maps each voter to the candidate that it voted for. */
  readonly votes: Map<NodeId, NodeId>;
  /** Whether the term has a leader. */
  led: boolean;
  /** The highest index that the term's leader committed; 0 if none. */
  committed: number;
}

/** How many of the latest terms are kept, because another node's trace, read later, may add facts about them. */
const KEPT = 1024;

/**
 * Collects facts about each term, to count split votes and stale candidates. The facts do not depend on times, so the
 * nodes' traces may be read in any order. A term that is forgotten before all nodes have left it is not counted, so the
 * counts may be too low, never too high.
 */
export class TermCoverage {
  splitVotes = 0;
  staleCandidates = 0;
  private readonly facts = new Map<number, TermFacts>();
  private highest = 0;
  private readonly majority: number;
  /** The latest term that each node entered, by its index in the cluster. */
  private readonly entered: number[];
  /** Terms up to this one are forgotten. */
  private forgottenTo = 0;
  /** The last entry that was committed in a forgotten term. */
  private committedTerm = 0;
  private committedIndex = 0;

  constructor(size: number) {
    this.majority = majority(size);
    this.entered = new Array<number>(size).fill(0);
  }

  enters(nodeIndex: number, term: number): void {
    if (term > (this.entered[nodeIndex] as number)) this.entered[nodeIndex] = term;
    if (term > this.highest) this.highest = term;
  }

  candidate(term: number, lastIndex: number, lastTerm: number): void {
    this.of(term)?.candidates.push({ lastIndex, lastTerm });
  }

  vote(term: number, voter: NodeId, candidate: NodeId): void {
    this.of(term)?.votes.set(voter, candidate);
  }

  /** Called when a node becomes leader of the term, or follows its leader. */
  led(term: number): void {
    const facts = this.of(term);
    if (facts) facts.led = true;
  }

  committed(term: number, index: number): void {
    const facts = this.of(term);
    if (facts && index > facts.committed) facts.committed = index;
  }

  /** Called once, after the last event. */
  conclude(): void {
    this.forget(this.facts.size, Number.POSITIVE_INFINITY);
  }

  private of(term: number): TermFacts | undefined {
    if (term <= this.forgottenTo) return undefined;
    let facts = this.facts.get(term);
    if (facts === undefined) {
      if (this.facts.size === KEPT) this.forget(KEPT / 2, Math.min(...this.entered));
      facts = { term, candidates: [], votes: new Map(), led: false, committed: 0 };
      this.facts.set(term, facts);
    }
    return facts;
  }

  /**
   * Forgets the `count` lowest terms, and first counts their coverage points. Only terms below `left` are counted,
   * because all nodes have left those and their facts are complete.
   */
  private forget(count: number, left: number): void {
    const lowest = [...this.facts.values()].sort((one, other) => one.term - other.term).slice(0, count);
    for (const facts of lowest) {
      if (facts.term < left) this.count(facts);
      this.facts.delete(facts.term);
      this.forgottenTo = facts.term;
    }
  }

  private count({ term, candidates, votes, led, committed }: TermFacts): void {
    for (const { lastIndex, lastTerm } of candidates) {
      const behind =
        lastTerm < this.committedTerm || (lastTerm === this.committedTerm && lastIndex < this.committedIndex);
      if (behind) this.staleCandidates++;
    }
    if (committed > 0) {
      this.committedTerm = term;
      this.committedIndex = committed;
    }
    // Do not count the last term as a split vote: its votes may still have been in flight when the trace ended.
    if (!led && term < this.highest && this.isSplit(votes)) this.splitVotes++;
  }

  private isSplit(votes: ReadonlyMap<NodeId, NodeId>): boolean {
    const received = new Map<NodeId, number>();
    for (const candidate of votes.values()) received.set(candidate, (received.get(candidate) ?? 0) + 1);
    return received.size > 1 && Math.max(...received.values()) < this.majority;
  }
}
