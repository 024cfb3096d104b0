import type { HintWithStepVerdict, PatchedMutant } from '../../../core/contracts/mutant.js';

export const MIXED_VERSIONS: readonly PatchedMutant<HintWithStepVerdict>[] = [
  {
    name: 'upgrade-rejection-counted',
    summary:
      'a leader mistakes rejections in the old message format for acknowledgements, so a cluster of mixed versions loses writes',
    origin: 'analog: redpanda-data/redpanda issue #5506',
    patch: `
--- src/consensus/raft/replication.ts
@@ handleAppendEntriesResponse
     if (message.success) {
+      if (progress.acknowledged !== undefined) progress.acknowledged = message.matchIndex;
       this.recordMatch(progress, message.matchIndex);
+    } else if (!this.understandsHint(message)) {
+      progress.acknowledged ??= progress.matchIndex;
+      this.recordMatch(progress, message.prevLogIndex);
     } else if (message.prevLogIndex > progress.matchIndex) {
--- src/consensus/raft/progress.ts
@@ Progress
   matchIndex = 0;
+  /** What \`matchIndex\` should be. Only the count of effects needs it. */
+  acknowledged: number | undefined;
--- src/consensus/raft/commitment.ts
@@ advanceLeaderCommit
     if (node.log.termAt(index) !== node.currentTerm) return;
+    const acknowledgedBy = (progress: Progress) => progress.acknowledged ?? progress.matchIndex;
+    if (index > node.quorum.agreed(node.persistence.lastDurableIndex, acknowledgedBy)) tookEffect();
     this.advanceCommit(index);
`,
    kill: {
      nemesis: 'upgrade,kill,partition',
      noticedBy: 'steps',
      steps: { rule: 'AdvanceCommitIndex' },
    },
  },
];
