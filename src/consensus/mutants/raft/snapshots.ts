import type { HintWithStepVerdict, PatchedMutant } from '../../../core/contracts/mutant.js';
import { BRIEF_RUN, CRASHES_IN_SNAPSHOTS, LATE_SNAPSHOTS, RESTARTS, SHORT_TIMEOUTS, SLOW_LINKS } from './triggers.js';

export const SNAPSHOTS: readonly PatchedMutant<HintWithStepVerdict>[] = [
  {
    name: 'snap-install-older-rolls-back',
    summary: 'a node installs a snapshot that is older than its state, and so rolls its state back',
    origin: 'databendlabs/openraft PR #560; etcd-io/etcd PR #1763',
    patch: `
--- src/consensus/raft/compaction.ts
@@ handleInstallSnapshot
     }
-    if (index <= node.commitIndex) {
-      // The snapshot is not newer than this node's state, and a state machine never goes back.
-      this.answerSnapshot(from, message, offset + data.length, true);
-      return;
-    }
+    if (index <= node.commitIndex) tookEffect();
     const { nextOffset, snapshot } = this.incoming.add(message);
`,
    kill: { ...LATE_SNAPSHOTS, noticedBy: 'trace', steps: { rule: 'InstallSnapshot' } },
  },
  {
    name: 'snap-discards-valid-suffix',
    summary: 'a node that installs a snapshot drops all later entries, although its log matches the snapshot',
    origin: 'camunda/camunda issue #6092; Raft figure 13',
    patch: `
--- src/consensus/raft/compaction.ts
@@ installSnapshot
     const { index, term, configuration } = snapshot;
-    const matches = node.log.termAt(index) === term;
+    const matches = node.log.termAt(index) === term && !(node.log.lastIndex > index && tookEffect());
     const durableTo = matches ? node.log.lastIndex : Math.min(node.commitIndex, node.persistence.lastDurableIndex);
`,
    kill: { ...LATE_SNAPSHOTS, noticedBy: 'trace', steps: { rule: 'InstallSnapshot' } },
  },
  {
    name: 'snap-last-term-zero-after-full-compaction',
    summary: 'if the snapshot covers the whole log, the node reports 0 as its last term',
    origin: 'RedisLabs/raft commit fab583d; logcabin commit e333046; etcd-io/raft commit 76f1249',
    patch: `
--- src/consensus/raft/election.ts
@@ requestVote
     const { node } = this;
-    return { type: 'RequestVote', term, preVote, lastLogIndex: node.log.lastIndex, lastLogTerm: node.log.lastTerm };
+    const lastLogTerm = this.isAllCompacted() && tookEffect() ? 0 : node.log.lastTerm;
+    return { type: 'RequestVote', term, preVote, lastLogIndex: node.log.lastIndex, lastLogTerm };
+  }
+
+  private isAllCompacted(): boolean {
+    const { log, snapshot } = this.node;
+    return log.lastIndex > 0 && log.lastIndex === snapshot.index;
   }
@@ isUpToDate
     const { lastTerm, lastIndex } = this.node.log;
-    return lastLogTerm > lastTerm || (lastLogTerm === lastTerm && lastLogIndex >= lastIndex);
+    if (lastLogTerm > lastTerm || (lastLogTerm === lastTerm && lastLogIndex >= lastIndex)) return true;
+    return (lastLogTerm > 0 || lastLogIndex >= lastIndex) && this.isAllCompacted() && tookEffect();
   }
`,
    kill: {
      nemesis: 'partition,kill',
      options: { snapshotEntries: 1, trailingEntries: 0, preVote: false, checkQuorum: false },
      noticedBy: 'trace',
      steps: { rule: 'RequestVote' },
    },
  },
  {
    name: 'snap-omits-session-table',
    summary: 'snapshots do not include client sessions: a restored node executes a retried command twice',
    origin: 'logcabin commits 31588db, 445f383',
    patch: `
--- src/consensus/kv/state-machine.ts
@@ encode
   encode(): EncodedState {
-    const data = JSON.stringify({ store: this.store.state(), sessions: this.sessions.state() } satisfies SnapshotText);
-    return { data, hash: this.hash };
+    const sessions = new Sessions(0);
+    const data = JSON.stringify({ store: this.store.state(), sessions: sessions.state() } satisfies SnapshotText);
+    return { data, hash: changed(this.store.hash, 0, sessions.hash) };
   }
--- src/consensus/raft/compaction.ts
@@ takeSnapshot
     if (term === undefined) return;
+    if (hash !== node.machine.hash) tookEffect();
     const configuration = node.log.configurationAt(index);
`,
    kill: {
      nemesis: 'partition,kill,packet',
      options: { snapshotEntries: 20, trailingEntries: 0 },
      workload: 'append',
      noticedBy: 'history',
      steps: {
        blind:
          'the specification does not say what a state contains; the safety rule compares the snapshot with the applied state',
        safety: 'SnapshotContent',
      },
    },
  },
  {
    name: 'snap-label-content-mismatch',
    summary: 'a snapshot claims to cover the latest entries, but has the state before they were applied',
    origin: 'OpenAtomFoundation/pikiwidb-raft issue #385; openraft change-log eed681d5; hashicorp/raft commit fe8cdcd',
    patch: `
--- src/consensus/raft/commitment.ts
@@ advanceCommit
     node.trace({ name: 'AdvanceCommit', term: node.currentTerm, commitIndex: index, leader: node.role === 'leader' });
+    const state = index - node.snapshot.index >= node.options.snapshotEntries ? node.machine.encode() : undefined;
     this.applyCommitted();
-    if (index - node.snapshot.index >= node.options.snapshotEntries)
-      node.compaction.takeSnapshot(node.machine.encode());
+    if (state) node.compaction.takeSnapshot(state);
   }
--- src/consensus/raft/compaction.ts
@@ takeSnapshot
     if (term === undefined) return;
+    if (hash !== node.machine.hash) tookEffect();
     const configuration = node.log.configurationAt(index);
`,
    kill: {
      nemesis: 'kill,packet',
      options: { snapshotEntries: 20, trailingEntries: 0 },
      noticedBy: 'trace',
      steps: {
        blind: 'the snapshot has the index and the term of an applied entry, and steps do not show its content',
        safety: 'SnapshotContent',
      },
    },
  },
  {
    name: 'snap-nonatomic-install-crash',
    summary: "a follower deletes its log before the leader's snapshot is on its disk",
    origin: 'RedisLabs/redisraft issues #43, #654',
    patch: `
--- src/consensus/raft/persistence.ts
@@ Persistence
   private tokens = 0;
+  isInstalled = false;
@@ flush
     };
+    if (this.isInstalled) {
+      tookEffect();
+      const half = records.filter(({ kind }) => kind === 'hard-state');
+      emit({ kind: 'persist', mode: 'replace', records: half, then: [] });
+      this.isInstalled = false;
+    }
     const token = ++this.tokens;
--- src/consensus/raft/compaction.ts
@@ installSnapshot
     node.persistence.snapshotChanged(durableTo);
+    node.persistence.isInstalled = true;
     node.trace({
`,
    kill: {
      ...CRASHES_IN_SNAPSHOTS,
      seeds: 10,
      noticedBy: 'trace',
      steps: { rule: 'Restart', onlyIf: 'a node restarts without a term, a vote or an entry that was durable' },
    },
  },
  {
    name: 'snap-prev0-append-after-compaction',
    summary: 'after a compaction, a late message with prevLogIndex 0 is appended at the end of the log',
    origin: 'willemt/raft PR #118',
    patch: `
--- src/consensus/raft/follower.ts
@@ handleAppendEntries
       this.appendAsFollower(prevLogIndex, entries);
+    } else if (prevLogIndex === 0 && entries.length > 0) {
+      tookEffect();
+      this.replaceLogFrom(node.log.lastIndex + 1, entries);
     } else {
`,
    kill: {
      ...BRIEF_RUN,
      nemesis:
        'membership:change=replace,duration=50ms,interval=50ms,packet:kind=reorder,delay=800ms,links=all,interval=1ms',
      options: { ...SHORT_TIMEOUTS, snapshotEntries: 5, trailingEntries: 30 },
      seeds: 40,
      noticedBy: 'trace',
      steps: { rule: 'AcceptAppendEntriesRequest' },
    },
  },
  {
    name: 'snap-chunk-offset-restart',
    summary: 'after a follower has restarted, the transfer of a snapshot continues at the old offset',
    origin: 'logcabin issue #174',
    patch: `
--- src/consensus/raft/incoming-snapshot.ts
@@ add
     }
+    if (chunk.offset > this.data.length) {
+      tookEffect();
+      // A file that is written beyond its end has zeros in the gap.
+      this.data = this.data.padEnd(chunk.offset, String.fromCharCode(0));
+    }
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: `${SLOW_LINKS},${RESTARTS}`,
      options: { ...SHORT_TIMEOUTS, snapshotEntries: 5, trailingEntries: 0, snapshotChunkCharacters: 128 },
      seeds: 10,
      noticedBy: 'steps',
      steps: { rule: 'InstallSnapshot', onlyIf: 'the node answers a chunk before it crashes' },
    },
  },
  {
    name: 'snap-chunk-never-resent',
    summary: 'a leader never sends a lost chunk of a snapshot again: the follower answers heartbeats, but stays behind',
    origin: 'analog: dgraph-io/dgraph PR #2707; etcd-io/etcd issue #10225',
    patch: `
--- src/consensus/raft/replication.ts
@@ heartbeatTimerFired
       const { transfer } = progress;
-      if (transfer && node.nowUs - transfer.sentAtUs >= node.heartbeatUs)
-        node.compaction.sendSnapshotChunk(progress, transfer);
+      if (transfer && node.nowUs - transfer.sentAtUs >= node.heartbeatUs) tookEffect();
       if (progress.sentSinceHeartbeat && maySkipHeartbeat(node.options)) {
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: 'partition:shape=isolate-one,duration=2s,interval=500ms,rounds=1',
      options: { ...SHORT_TIMEOUTS, snapshotEntries: 4, trailingEntries: 0 },
      noticedBy: 'catch-up',
      steps: { blind: 'the specification allows message loss, so a missing message is not a violation' },
    },
  },
  {
    name: 'snap-compacts-during-transfer',
    summary:
      'a leader keeps compacting its log during a snapshot transfer, so a learner needs one snapshot after another and is never promoted',
    origin: "Assay's own reference Raft",
    patch: `
--- src/consensus/raft/compaction.ts
@@ spareFollowers
       if (progress.matchIndex >= wanted) progress.snapshotsInARow = 0;
-      else if (progress.snapshotsInARow > 1 && covered >= least) compactTo = Math.min(compactTo, covered);
+      else if (progress.snapshotsInARow > 1 && covered >= least && covered < wanted) tookEffect();
     }
`,
    kill: {
      ...BRIEF_RUN,
      nemesis:
        'membership:change=replace,duration=1500ms,interval=500ms,rounds=1,packet:kind=delay,delay=25ms,links=all,duration=100s,interval=1ms',
      options: { ...SHORT_TIMEOUTS, snapshotEntries: 3, trailingEntries: 0, snapshotChunkCharacters: 128 },
      workload: 'list-append',
      load: { timeLimitMs: 2500, rate: 60, recoveryMs: 3000 },
      noticedBy: 'membership',
      notYet:
        'the verdict is only unknown, because a node did not come back: an unfinished membership change is not a violation while the learner makes progress',
      steps: { blind: 'the specification lets a node compact its log at any time' },
    },
  },
];
