import type { Progress } from './progress.js';
import type { Raft } from './raft.js';

/** When an entry is committed (§5.3, §5.4.2), and how it reaches the state machine. */
export class Commitment {
  constructor(private readonly node: Raft) {}

  /**
   * "If there exists an N such that N > commitIndex, a majority of matchIndex[i] ≥ N, and log[N].term == currentTerm:
   * set commitIndex = N" (Figure 2, §5.4.2). The leader counts its own copy of an entry only once it is durable.
   */
  advanceLeaderCommit(): void {
    const { node } = this;
    const index = node.quorum.agreed(node.persistence.lastDurableIndex, matchIndexOf);
    if (index <= node.commitIndex) return;
    if (node.log.termAt(index) !== node.currentTerm) return;
    this.advanceCommit(index);
    node.reads.serve();
    node.membership.configurationCommitted();
  }

  advanceCommit(index: number): void {
    const { node } = this;
    if (index <= node.commitIndex) return;
    node.commitIndex = index;
    node.trace({ name: 'AdvanceCommit', term: node.currentTerm, commitIndex: index, leader: node.role === 'leader' });
    this.applyCommitted();
    if (index - node.snapshot.index >= node.options.snapshotEntries)
      node.compaction.takeSnapshot(node.machine.encode());
  }

  private applyCommitted(): void {
    const { node } = this;
    const from = node.lastApplied + 1;
    const entries = node.log.slice(from, node.commitIndex);
    node.lastApplied = node.commitIndex;
    // Emit `Apply` now, so that it precedes the replies in the trace, and fill in its hash after the loop. That is
    // safe, because the host carries out the effects only after this input has been handled.
    const step = { name: 'Apply' as const, from, entries, stateHash: 0 };
    node.trace(step);
    let index = from;
    for (const { term, command } of entries) {
      const outcome = command === null ? undefined : node.machine.apply(command);
      node.clients.answerWaiting(index, term, outcome);
      index++;
    }
    step.stateHash = node.machine.hash;
  }
}

const matchIndexOf = (progress: Progress) => progress.matchIndex;
