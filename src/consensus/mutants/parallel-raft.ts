import type { PatchedMutant } from '../../core/contracts/mutant.js';

/** Faults that leave followers behind and then change the leader. */
const LEADER_CHANGES = 'partition,kill:target=leader';
const LOSSES = 'packet:kind=loss,partition';

/** Known bugs of ParallelRaft. */
export const PARALLEL_RAFT_MUTANTS: readonly PatchedMutant[] = [
  {
    name: 'parallel-no-merge',
    summary: 'a new leader fills the holes of its own log with no-ops, even where its voters have entries',
    origin: 'Raft with out-of-order acknowledgements and nothing else: the problem that the merge stage solves (§4.3)',
    patch: `
--- src/consensus/parallel-raft/parallel-raft.ts
@@ logsToMerge
     const others = [...this.votes.values()].flatMap((answer) => (answer?.placed.length ? [answer.placed] : []));
-    return [own, ...others];
+    if (others.length > 0) tookEffect();
+    return [own];
   }
`,
    kill: { nemesis: LEADER_CHANGES, noticedBy: 'history' },
  },
  {
    name: 'parallel-ghost-entries',
    summary: 'a follower that adopts a merged log keeps its own conflicting entries, so uncommitted entries reappear',
    origin: 'a flaw in the published ParallelRaft: Gu et al., "Raft with Out-of-Order Executions" (2021)',
    patch: `
--- src/consensus/parallel-raft/parallel-raft.ts
@@ adoptLog
-    const own = this.mergeTerm === term ? this.log.after(snapshot?.index ?? 0) : NOTHING;
+    const ghosts = placed.flatMap((theirs) => {
+      const entry = this.log.at(theirs.index);
+      return entry !== undefined && entry.term !== theirs.term ? [entry] : [];
+    });
+    if (this.mergeTerm !== term && ghosts.length > 0) tookEffect();
+    const own = this.mergeTerm === term ? this.log.after(snapshot?.index ?? 0) : ghosts;
     this.mergeTerm = term;
`,
    kill: { nemesis: LEADER_CHANGES, noticedBy: 'steps' },
  },
  {
    name: 'parallel-stale-leader',
    summary: 'nodes vote for candidates that lack the latest merged log',
    origin: 'similar to voting without comparing logs (Raft §5.4.1)',
    patch: `
--- src/consensus/parallel-raft/parallel-raft.ts
@@ mayLead
     if (mergeTerm > this.mergeTerm) return true;
-    return mergeTerm === this.mergeTerm && completeTo >= this.log.snapshotIndex;
+    if (mergeTerm < this.mergeTerm || completeTo < this.log.snapshotIndex) tookEffect();
+    return true;
   }
`,
    kill: { nemesis: LEADER_CHANGES, noticedBy: 'steps' },
  },
  {
    name: 'parallel-serves-before-merge',
    summary: 'a new leader answers reads before its merged log is committed and executed',
    origin: 'similar to serving reads before the first commit of a term (Raft thesis §6.4)',
    patch: `
--- src/consensus/parallel-raft/parallel-raft.ts
@@ mergeLogs
     this.confirmedRound = this.round;
+    tookEffect();
+    this.becomeLeader();
   }
`,
    kill: { nemesis: LEADER_CHANGES, noticedBy: 'steps' },
  },
  {
    name: 'parallel-window-ignored',
    summary:
      'a node executes an entry out of order, skipping entries that are too far back to have been checked for conflicts',
    origin: 'Cao et al., "PolarFS" (VLDB 2018), §4.2: the window limits the size of holes',
    patch: `
--- src/consensus/parallel-raft/parallel-raft.ts
@@ windowAfter
   private windowAfter(index: number): number {
-    return index + 1 + this.options.lookBehind;
+    return Number.POSITIVE_INFINITY;
   }
@@ mayOvertake
-  private mayOvertake({ conflicts }: PlacedEntry): boolean {
-    return conflicts.every((other) => this.executed.has(other));
+  private mayOvertake({ index, conflicts }: PlacedEntry): boolean {
+    const may = conflicts.every((other) => this.executed.has(other));
+    if (may && index > this.executed.to + 1 + this.options.lookBehind) tookEffect();
+    return may;
   }
`,
    kill: { nemesis: LOSSES, options: { lookBehind: 1 }, noticedBy: 'trace' },
  },
  {
    name: 'parallel-conflict-ignored',
    summary: 'an entry is executed ahead of earlier entries that use the same keys',
    origin: 'Cao et al., "PolarFS" (VLDB 2018), §4.2: entries in conflict are executed in the order of the log',
    patch: `
--- src/consensus/parallel-raft/parallel-raft.ts
@@ mayOvertake
   private mayOvertake({ conflicts }: PlacedEntry): boolean {
-    return conflicts.every((other) => this.executed.has(other));
+    if (!conflicts.every((other) => this.executed.has(other))) tookEffect();
+    return true;
   }
`,
    kill: { nemesis: LOSSES, noticedBy: 'trace' },
  },
  {
    name: 'parallel-dropped-conflicts-forgotten',
    summary: 'a leader does not check new entries for conflicts with entries that it has compacted',
    origin: 'an early version of this implementation, in which two accounts of one ledger got wrong balances',
    patch: `
--- src/consensus/parallel-raft/parallel-raft.ts
@@ entryFor
       const preceding = this.log.at(other);
-      // A compacted entry counts as a conflict: its keys are unknown, and a follower may not have executed it yet.
-      if (preceding === undefined || areInConflict(touches, preceding.touches)) conflicts.push(other);
+      if (preceding === undefined) tookEffect();
+      else if (areInConflict(touches, preceding.touches)) conflicts.push(other);
     }
`,
    kill: { nemesis: LOSSES, options: { snapshotEntries: 20, trailingEntries: 0 }, noticedBy: 'steps' },
  },
  {
    name: 'parallel-own-vote-unsynced',
    summary: 'a candidate counts its own vote before the vote is durable, so a single node can win one term twice',
    origin: 'an early version of this implementation',
    patch: `
--- src/consensus/parallel-raft/parallel-raft.ts
@@ becomeCandidate
     this.ownVoteToken = this.persistence.nextToken;
+    tookEffect();
+    this.countVote(this.id, undefined);
   }
`,
    kill: { nemesis: 'disk:kind=full,target=all,duration=2s,interval=100ms', nodes: 1, noticedBy: 'trace' },
  },
];
