import type { HintWithStepVerdict, PatchedMutant } from '../../../core/contracts/mutant.js';
import { BRIEF_RUN, CRASHES_IN_SNAPSHOTS, SHORT_TIMEOUTS, SLOW_LINKS } from './triggers.js';

export const PERSISTENCE: readonly PatchedMutant<HintWithStepVerdict>[] = [
  {
    name: 'persist-nothing',
    summary: 'term, vote and log are kept only in memory',
    origin: 'Raft figure 2; KanishJebaMathewM/Truxify issue #11254',
    patch: `
--- src/consensus/raft/persistence.ts
@@ hardStateChanged
   hardStateChanged(): void {
-    this.hardStateUnwritten = true;
+    tookEffect();
   }
@@ flush
     if (this.writing) return;
-    const records = this.takeRecords(state);
+    if (this.replaceAll || this.unwrittenFrom <= state.log.lastIndex) tookEffect();
+    this.replaceAll = false;
+    this.recovered(state.log.lastIndex);
+    const records: RaftRecord[] = [];
     if (records.length === 0) {
`,
    kill: { nemesis: 'kill:target=majority', noticedBy: 'trace', steps: { rule: 'PersistentBeforeAnswer' } },
  },
  {
    name: 'persist-vote-not-durable',
    summary: 'currentTerm and votedFor are never written: a restarted node votes again in the same term',
    origin: 'hashicorp/raft issues #661, #507; willemt/raft PR #47; tendermint/tendermint issue #10108',
    patch: `
--- src/consensus/raft/persistence.ts
@@ hardStateChanged
   hardStateChanged(): void {
-    this.hardStateUnwritten = true;
+    tookEffect();
   }
@@ takeRecords
     const records: RaftRecord[] = [];
-    if (this.hardStateUnwritten || this.replaceAll) {
+    if (this.hardStateUnwritten) {
       records.push({ kind: 'hard-state', term: currentTerm, votedFor });
`,
    kill: { nemesis: 'kill:target=all', noticedBy: 'trace', steps: { rule: 'PersistentBeforeAnswer' } },
  },
  {
    name: 'persist-ack-before-fsync',
    summary: 'a follower acknowledges entries before syncing them to disk',
    origin: 'nats-io/nats-server issues #7564, #7567; camunda/camunda issue #4160; lni/dragonboat issue #201',
    patch: `
--- src/consensus/raft/raft.ts
@@ sendWhenDurable
   sendWhenDurable(to: NodeId, message: RaftMessage, index: number): void {
-    if (this.persistence.isDurable(index)) {
+    if (this.persistence.isDurable(index) || (index > 0 && tookEffect())) {
       this.send(to, message);
`,
    kill: { nemesis: 'power:target=majority', noticedBy: 'trace', steps: { rule: 'PersistentBeforeAnswer' } },
  },
  {
    name: 'persist-leader-counts-unsynced-self',
    summary: 'the leader counts its own entry toward the majority before syncing the entry to disk',
    origin: 'etcd-io/etcd issue #14370; Raft thesis §10.2.1',
    patch: `
--- src/consensus/raft/commitment.ts
@@ advanceLeaderCommit
     const { node } = this;
-    const index = node.quorum.agreed(node.persistence.lastDurableIndex, matchIndexOf);
+    const index = node.quorum.agreed(node.log.lastIndex, matchIndexOf);
     if (index <= node.commitIndex) return;
     if (node.log.termAt(index) !== node.currentTerm) return;
+    if (index > node.quorum.agreed(node.persistence.lastDurableIndex, matchIndexOf)) tookEffect();
     this.advanceCommit(index);
`,
    kill: {
      nemesis: 'pause:target=leader,duration=300ms,interval=500ms',
      load: { rate: 1000, concurrency: 50, timeLimitMs: 10_000 },
      noticedBy: 'trace',
      steps: { rule: 'AdvanceCommitIndex' },
    },
  },
  {
    name: 'persist-ignores-failed-write',
    summary: 'a node ignores a failed disk write and continues as if the records were stored',
    origin: 'cockroachdb/cockroach PR #37102; rostamlabs/rostam issue #94',
    patch: `
--- src/consensus/node/host.ts
@@ madeDurable
     try {
-      if (error) throw error;
+      if (error) tookEffect(this.protocol);
       while (this.durable < upTo) {
`,
    kill: {
      nemesis: 'disk:kind=full,target=majority',
      noticedBy: 'trace',
      steps: {
        rule: 'Restart',
        onlyIf: 'a node restarts without an entry that was durable',
        safety: 'LogSurvivesRestart',
      },
    },
  },
  {
    name: 'persist-cuts-damaged-log',
    summary: 'a node mistakes a damaged record for the end of its log, and forgets all later records',
    origin: 'Alagappan et al., Protocol-Aware Recovery for Consensus-Based Storage (FAST 2018)',
    patch: `
--- src/consensus/node/wal.ts
@@ decodeRecords
       if (isUnwritten(buffer, offset, Math.min(start + 1, buffer.length))) return torn();
-      throw damaged(file, offset, records.length, 'its header does not match its checksum');
+      tookEffect();
+      return torn();
     }
@@ decodeRecords
       if (isUnwritten(buffer, start, end)) return torn();
-      throw damaged(file, offset, records.length, 'its content does not match its checksum');
+      tookEffect();
+      return torn();
     }
`,
    kill: {
      nemesis: 'disk:kind=bit-flip,target=majority',
      noticedBy: 'trace',
      steps: {
        rule: 'Restart',
        onlyIf: 'a node restarts without an entry that was durable',
        safety: 'LogSurvivesRestart',
      },
    },
  },
  {
    name: 'storage-no-checksum',
    summary: 'a node uses a record that does not match its checksum',
    origin: 'nats-io/nats-server issue #7549',
    patch: `
--- src/consensus/node/wal.ts
@@ decodeRecords
       if (isUnwritten(buffer, start, end)) return torn();
-      throw damaged(file, offset, records.length, 'its content does not match its checksum');
+      tookEffect();
     }
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: 'disk:kind=bit-flip,duration=300ms,interval=200ms',
      noticedBy: 'trace',
      steps: { rule: 'Restart', onlyIf: 'a node restarts without a term, a vote or an entry that was durable' },
    },
  },
  {
    name: 'storage-wal-resurrects-truncated',
    summary: 'after a restart, truncated entries reappear after the entries that replaced them',
    origin: 'analog: etcd-io/etcd issue #22442',
    patch: `
--- src/consensus/raft/raft.ts
@@ recover
         break;
-      case 'entries':
+      case 'entries': {
+        const tail = this.log.slice(record.from + record.entries.length, this.log.lastIndex);
+        if (tail.length > 0) tookEffect();
         this.log.truncate(record.from);
-        for (const entry of record.entries) this.log.append(entry);
+        for (const entry of [...record.entries, ...tail]) this.log.append(entry);
         break;
+      }
       case 'snapshot':
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: `partition:shape=isolate-leader,duration=200ms,interval=300ms,kill:target=one,duration=10ms,interval=100ms,${SLOW_LINKS}`,
      options: { ...SHORT_TIMEOUTS, checkQuorum: false, reads: 'log', retries: false, maxEntriesPerMessage: 1 },
      seeds: 10,
      noticedBy: 'trace',
      steps: { rule: 'Restart', onlyIf: 'the entries that reappear are from an earlier term' },
    },
  },
  {
    name: 'persist-applied-index-before-apply',
    summary: 'a node writes the applied index first and the state second: after a crash in between, it skips entries',
    origin: 'etcd-io/etcd issue #13766',
    patch: `
--- src/consensus/raft/persistence.ts
@@ Persistence
   private tokens = 0;
+  stored = NO_SNAPSHOT;
@@ flush
     };
+    if (this.replaceAll) {
+      tookEffect();
+      const snapshot = { ...state.snapshot, data: this.stored.data };
+      const half = records.map((record) => (record.kind === 'snapshot' ? { ...record, snapshot } : record));
+      emit({ kind: 'persist', mode: 'replace', records: half, then: [] });
+    }
+    this.stored = state.snapshot;
     const token = ++this.tokens;
--- src/consensus/raft/raft.ts
@@ start
     this.persistence.recovered(this.log.lastIndex);
+    this.persistence.stored = this.snapshot;
     this.machine = this.restore(this.snapshot.data);
`,
    kill: {
      ...CRASHES_IN_SNAPSHOTS,
      noticedBy: 'trace',
      steps: {
        blind: 'a step does not show the state that a node recovers; invariants compare that state across nodes',
      },
    },
  },
];
