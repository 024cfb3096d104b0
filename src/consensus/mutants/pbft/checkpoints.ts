import type { PatchedMutant } from '../../../core/contracts/mutant.js';
import { BRIEF_RUN, SHORT_RUN, SHORT_TIMEOUTS } from './triggers.js';

export const CHECKPOINTS: readonly PatchedMutant[] = [
  {
    name: 'pbft-ckpt-unstable-not-retransmitted',
    summary: 'replicas resend only stable CHECKPOINTs, so the log stays full forever if too many CHECKPOINTs are lost',
    origin: "Castro's thesis, on the retransmission of messages",
    patch: `
--- src/consensus/pbft/retransmission.ts
@@ resendCheckpoints
       if (sequence <= stable) continue;
+      if (sequence > node.stable.sequence && tookEffect()) continue;
       node.sendWhenDurable(to, node.statement<Checkpoint>({ type: 'Checkpoint', sequence, digest }));
`,
    kill: {
      nemesis: 'packet:kind=loss,links=all,duration=20s,interval=10ms',
      options: { ...SHORT_TIMEOUTS, checkpointInterval: 2, logWindow: 4 },
      load: BRIEF_RUN,
      noticedBy: 'steps',
    },
  },
  {
    name: 'pbft-ckpt-stable-without-certificate',
    summary: 'a replica treats its own checkpoint as stable at once, without a quorum',
    origin: "Castro & Liskov 4.3; brief: ''checkpoint certificate missing''",
    patch: `
--- src/consensus/pbft/checkpointing.ts
@@ takeCheckpoint
     node.broadcastWhenDurable(message);
+    tookEffect();
+    this.learnStable({ sequence, digest, proof: [message] });
     if (node.target?.sequence === sequence) this.learnStable(node.target);
`,
    kill: { nemesis: 'partition', load: SHORT_RUN, noticedBy: 'steps' },
  },
  {
    name: 'pbft-ckpt-gc-during-view-change',
    summary:
      'if a checkpoint becomes stable during a view change, the replica also forgets batches that it prepared after that checkpoint',
    origin: 'hyperledger-indy/indy-plenum PR #854',
    patch: `
--- src/consensus/pbft/checkpointing.ts
@@ makeStable
     for (const slot of node.slots.values()) if (slot.sequence <= sequence) node.slots.delete(slot.sequence);
+    for (const slot of node.slots.values())
+      if (!node.active && slot.prepared && tookEffect()) slot.prepared = undefined;
     for (const taken of node.checkpoints.keys()) if (taken <= sequence) node.checkpoints.delete(taken);
`,
    kill: {
      // The replica's first VIEW-CHANGE still lists the batches. So the bug shows only if the next view fails too, or
      // if the replica restarts.
      nemesis:
        'partition:shape=isolate-leader,duration=310ms,interval=70ms,power:target=one,cue=message,duration=1ms,interval=25ms,packet:kind=loss,links=all,probability=0.2,duration=5s,interval=1ms',
      options: {
        ...SHORT_TIMEOUTS,
        authentication: 'macs',
        checkpointInterval: 1,
        batchesInFlight: 4,
        batchRequests: 1,
      },
      load: BRIEF_RUN,
      noticedBy: 'trace',
    },
  },
  {
    name: 'pbft-ckpt-state-transfer-unverified',
    summary: 'a replica installs state from another replica without checking that a quorum signed that state',
    origin:
      'FISCO-BCOS PR #5168 (FIB-127); bft-smart commit b63112bf (hasValidProof did not compare values); bft-smart issue #62',
    patch: `
--- src/consensus/pbft/state-fetching.ts
@@ handleStateChunk
     if (node.target === undefined || sequence <= node.executed) return;
-    if (!node.certificates.isStable(sequence, digest, proof)) {
-      node.reject();
-      return;
-    }
+    if (!node.certificates.isStable(sequence, digest, proof)) tookEffect();
     if (!this.transfer.addChunk(from, chunk)) return;
@@ handleStateChunk
     const data = this.transfer.takeData();
-    if (node.keys.digest(data) !== digest) {
-      node.reject();
-      return;
-    }
+    if (node.keys.digest(data) !== digest) tookEffect();
     this.installState({ sequence, digest, data, proof });
`,
    kill: {
      nemesis:
        'byzantine:behaviour=lying-checkpoint,nodes=n1,duration=20s,interval=10ms,partition:shape=isolate-one,duration=400ms,interval=300ms',
      options: { checkpointInterval: 2, logWindow: 4, statusMs: 30 },
      load: BRIEF_RUN,
      noticedBy: 'trace',
    },
  },
  {
    name: 'pbft-ckpt-laggard-never-recovers',
    summary: 'a lagging replica is never told about the latest stable checkpoint',
    origin: 'vmware/concord-bft PR #912; hyperledger-labs/SmartBFT issue #350; fabric issue #1857',
    patch: `
--- src/consensus/pbft/retransmission.ts
@@ handleStatus
     if (stable === before.stable) this.resendCheckpoints(replica, stable);
-    if (needsProof) this.relayProof(replica);
+    if (needsProof) tookEffect();
     if (view !== before.view || active !== before.active) return;
@@ resendCheckpoints
       if (sequence <= stable) continue;
-      node.sendWhenDurable(to, node.statement<Checkpoint>({ type: 'Checkpoint', sequence, digest }));
+      tookEffect();
     }
--- src/consensus/pbft/state-fetching.ts
@@ handleFetchState
     if (latest < sequence || from > whole.length) return;
-    const data = whole.slice(from, from + node.options.stateChunkCharacters);
-    const done = from + data.length === whole.length;
-    node.send(replica, { type: 'StateChunk', sequence: latest, digest, proof, offset: from, data, done });
+    tookEffect();
   }
`,
    kill: {
      nemesis:
        'byzantine:behaviour=silent,nodes=n4,stay=true,interval=30s,partition:shape=isolate-one,duration=30s,interval=500ms',
      options: { checkpointInterval: 2, logWindow: 4 },
      load: SHORT_RUN,
      noticedBy: 'availability',
    },
  },
  {
    name: 'pbft-ckpt-proof-not-relayed',
    summary:
      'replicas resend only their own CHECKPOINTs: if a traitor withholds its CHECKPOINT, a replica that lags never fetches the state',
    origin: 'an earlier version of this reference PBFT',
    patch: `
--- src/consensus/pbft/retransmission.ts
@@ handleStatus
     if (stable === before.stable) this.resendCheckpoints(replica, stable);
-    if (needsProof) this.relayProof(replica);
+    if (needsProof) tookEffect();
     if (view !== before.view || active !== before.active) return;
`,
    kill: {
      nemesis: 'byzantine:behaviour=mute,nodes=n1,stay=true,duration=1ms,interval=30s',
      options: { checkpointInterval: 2, logWindow: 4, reads: 'read-only' },
      load: BRIEF_RUN,
      noticedBy: 'availability',
    },
  },
  {
    name: 'pbft-ckpt-reply-cache-not-included',
    summary: 'checkpoints do not include the last replies to clients',
    origin: 'bft-smart commit 7c8c0837 (saving replies in DefaultRecoverable)',
    patch: `
--- src/consensus/kv/state-machine.ts
@@ encode
   encode(): EncodedState {
-    const data = JSON.stringify({ store: this.store.state(), sessions: this.sessions.state() } satisfies SnapshotText);
+    const data = JSON.stringify({
+      store: this.store.state(),
+      sessions: new Sessions(0).state(),
+    } satisfies SnapshotText);
     return { data, hash: this.hash };
`,
    kill: {
      nemesis: 'partition:shape=isolate-one,duration=2s,interval=1s',
      options: { checkpointInterval: 10, logWindow: 20 },
      load: SHORT_RUN,
      noticedBy: 'trace',
    },
  },
  {
    name: 'pbft-high-watermark-off-by-one',
    summary: 'a backup accepts the sequence number just above the high watermark',
    origin: 'planted: PBFT §4.3 ends the window at h + L',
    patch: `
--- src/consensus/pbft/normal-case.ts
@@ handlePrePrepare
-    if (!node.checkpointing.isInWindow(sequence)) return;
+    const isAllowed = node.checkpointing.isInWindow(sequence);
+    if (!isAllowed && !(node.checkpointing.isInWindow(sequence - 1) && tookEffect())) return;
`,
    kill: { nemesis: 'byzantine:behaviour=boundary-values,nodes=n1,interval=1ms', load: BRIEF_RUN, noticedBy: 'steps' },
  },
];
