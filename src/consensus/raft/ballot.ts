import { majority, type NodeId } from '../../kernel/ids.js';
import type { BugSwitches } from '../bug-switches.js';
import type { BugName } from './bugs.js';
import type { Quorum } from './quorum.js';

/** The votes or pre-votes that a node has got in its current campaign (§5.2). */
export class Ballot {
  private readonly votes = new Set<NodeId>();
  /** Voters whose vote was granted for an earlier term. Only a mutant counts them. */
  private readonly stale = new Set<NodeId>();
  /** Number of repeated votes. Only a mutant counts them. */
  private duplicates = 0;

  constructor(
    private readonly self: NodeId,
    private readonly quorum: Quorum,
    private readonly bugs: BugSwitches<BugName>,
  ) {}

  get voters(): NodeId[] {
    return [...this.votes];
  }

  get hasMajority(): boolean {
    return this.quorum.hasVotes(this.votes, this.stale);
  }

  clear(): void {
    this.votes.clear();
    this.stale.clear();
    this.duplicates = 0;
  }

  add(voter: NodeId): void {
    if (this.bugs.on.countsDuplicateVotes && voter !== this.self && this.votes.has(voter)) this.duplicates++;
    this.stale.delete(voter);
    this.votes.add(voter);
  }

  addStale(voter: NodeId): void {
    if (!this.votes.has(voter)) this.stale.add(voter);
    this.votes.add(voter);
  }

  /** Whether the node takes itself for elected. A mutant may do so without a majority. */
  isWon(peers: number): boolean {
    if (this.hasMajority) return true;
    const { bugs } = this;
    const counted = this.votes.size + this.duplicates;
    if (counted >= majority(peers) && bugs.strikes('electionQuorumOfPeers')) return true;
    return counted >= majority(peers + 1) && (bugs.strikes('countsDuplicateVotes') || bugs.strikes('countsStaleVotes'));
  }
}
