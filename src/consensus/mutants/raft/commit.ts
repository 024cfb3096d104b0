import type { HintWithStepVerdict, PatchedMutant } from '../../../core/contracts/mutant.js';
import { BRIEF_RUN, ISOLATED_LEADERS } from './triggers.js';

export const COMMIT: readonly PatchedMutant<HintWithStepVerdict>[] = [
  {
    name: 'repl-follower-commit-unverified-suffix',
    summary: "a follower commits up to its own last index, beyond what it verified against the leader's log",
    origin: 'scylladb/scylladb issue #9965; atomix/copycat issue #265; rabbitmq/ra PR #508',
    patch: `
--- src/consensus/raft/follower.ts
@@ handleAppendEntries
     const lastNewIndex = prevLogIndex + entries.length;
-    // "min(leaderCommit, index of last new entry)": entries after that one may still differ from the leader's log.
-    node.commitment.advanceCommit(Math.min(message.leaderCommit, lastNewIndex));
+    const commit = Math.min(message.leaderCommit, Math.max(lastNewIndex, node.log.lastIndex));
+    if (commit > Math.max(lastNewIndex, node.commitIndex)) tookEffect();
+    node.commitment.advanceCommit(commit);
     node.sendWhenDurable(
`,
    kill: { nemesis: 'partition:shape=isolate-leader', noticedBy: 'trace', steps: { rule: 'FollowerCommit' } },
  },
  {
    name: 'commit-old-term-by-counting',
    summary: 'an entry of an earlier term is committed once a majority has it (figure 8)',
    origin: 'logcabin issue #44; canonical/raft commit 524f735; nats-io/nats-server PR #6944',
    patch: `
--- src/consensus/raft/commitment.ts
@@ advanceLeaderCommit
     if (index <= node.commitIndex) return;
-    if (node.log.termAt(index) !== node.currentTerm) return;
+    if (node.log.termAt(index) !== node.currentTerm) tookEffect();
     this.advanceCommit(index);
`,
    kill: { nemesis: 'partition,kill', seeds: 15, noticedBy: 'trace', steps: { rule: 'AdvanceCommitIndex' } },
  },
  {
    name: 'commit-self-majority-odd',
    summary: 'an entry commits with one copy less than a majority',
    origin: 'willemt/raft commit 05608a3',
    patch: `
--- src/consensus/raft/commitment.ts
@@ advanceLeaderCommit
     const { node } = this;
-    const index = node.quorum.agreed(node.persistence.lastDurableIndex, matchIndexOf);
+    const index = node.quorum.agreed(node.persistence.lastDurableIndex, matchIndexOf, 1);
     if (index <= node.commitIndex) return;
     if (node.log.termAt(index) !== node.currentTerm) return;
+    if (index > node.quorum.agreed(node.persistence.lastDurableIndex, matchIndexOf)) tookEffect();
     this.advanceCommit(index);
--- src/consensus/raft/quorum.ts
@@ agreed
-  agreed(own: number, of: (progress: Progress) => number): number {
+  agreed(own: number, of: (progress: Progress) => number, fewer = 0): number {
     const { scratch } = this;
@@ agreed
       if (scratch.length !== filled) scratch.length = filled;
-      agreed = Math.min(agreed, reachedBy(majority, scratch));
+      agreed = Math.min(agreed, reachedBy(Math.max(1, majority - fewer), scratch));
     }
`,
    kill: { nemesis: 'partition:shape=isolate-leader', noticedBy: 'trace', steps: { rule: 'AdvanceCommitIndex' } },
  },
  {
    name: 'commit-quorum-peers-half',
    summary: 'in a cluster of even size, an entry commits with copies on half of the nodes',
    origin: 'hashicorp/raft commit 163a55f',
    patch: `
--- src/consensus/raft/commitment.ts
@@ advanceLeaderCommit
     const { node } = this;
-    const index = node.quorum.agreed(node.persistence.lastDurableIndex, matchIndexOf);
+    const fewer = node.configuration.voters.length % 2 === 0 ? 1 : 0;
+    const index = node.quorum.agreed(node.persistence.lastDurableIndex, matchIndexOf, fewer);
     if (index <= node.commitIndex) return;
     if (node.log.termAt(index) !== node.currentTerm) return;
+    if (index > node.quorum.agreed(node.persistence.lastDurableIndex, matchIndexOf)) tookEffect();
     this.advanceCommit(index);
--- src/consensus/raft/quorum.ts
@@ agreed
-  agreed(own: number, of: (progress: Progress) => number): number {
+  agreed(own: number, of: (progress: Progress) => number, fewer = 0): number {
     const { scratch } = this;
@@ agreed
       if (scratch.length !== filled) scratch.length = filled;
-      agreed = Math.min(agreed, reachedBy(majority, scratch));
+      agreed = Math.min(agreed, reachedBy(Math.max(1, majority - fewer), scratch));
     }
`,
    kill: { ...BRIEF_RUN, nemesis: 'none', nodes: 4, noticedBy: 'trace', steps: { rule: 'AdvanceCommitIndex' } },
  },
  {
    name: 'commit-without-voters-replication',
    summary: 'a sole voter commits the entry that adds a second voter without waiting for that voter',
    origin: 'openraft change-log beb0302b; databendlabs/openraft PR #364',
    patch: `
--- src/consensus/raft/commitment.ts
@@ advanceLeaderCommit
     const { node } = this;
-    const index = node.quorum.agreed(node.persistence.lastDurableIndex, matchIndexOf);
+    const own = node.persistence.lastDurableIndex;
+    const wasAlone = node.log.configurationAt(node.commitIndex)?.voters.length === 1;
+    const index = wasAlone ? own : node.quorum.agreed(own, matchIndexOf);
     if (index <= node.commitIndex) return;
     if (node.log.termAt(index) !== node.currentTerm) return;
+    if (index > node.quorum.agreed(node.persistence.lastDurableIndex, matchIndexOf)) tookEffect();
     this.advanceCommit(index);
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: 'membership:change=shrink,duration=300ms,interval=200ms',
      noticedBy: 'trace',
      steps: { rule: 'AdvanceCommitIndex' },
    },
  },
  {
    name: 'commit-apply-cache-across-leader-change',
    summary: 'a node applies entries from a cache, although a later leader has overwritten them',
    origin: 'cockroachdb/cockroach PR #63302',
    patch: `
--- src/consensus/raft/follower.ts
@@ Follower
 export class Follower {
+  readonly cache = new Map<number, Entry>();
+
   constructor(private readonly node: Raft) {}
@@ replaceLogFrom
     const { node } = this;
+    for (const [offset, entry] of node.log.slice(from, node.log.lastIndex).entries())
+      this.cache.set(from + offset, entry);
     if (from <= node.log.lastIndex) node.log.truncate(from);
--- src/consensus/raft/commitment.ts
@@ applyCommitted
     const from = node.lastApplied + 1;
-    const entries = node.log.slice(from, node.commitIndex);
+    const entries = node.log.slice(from, node.commitIndex).map((entry, offset) => {
+      const cached = node.follower.cache.get(from + offset);
+      node.follower.cache.delete(from + offset);
+      return cached && cached.term !== entry.term && tookEffect() ? cached : entry;
+    });
     node.lastApplied = node.commitIndex;
`,
    kill: { ...BRIEF_RUN, nemesis: ISOLATED_LEADERS, noticedBy: 'trace', steps: { rule: 'Apply' } },
  },
];
