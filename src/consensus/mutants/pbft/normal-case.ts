import type { PatchedMutant } from '../../../core/contracts/mutant.js';
import { BRIEF_RUN, SHORT_RUN } from './triggers.js';

export const NORMAL_CASE: readonly PatchedMutant[] = [
  {
    name: 'pbft-prepare-digest-view-ignored',
    summary: 'a replica counts the PREPAREs for a sequence number whatever their view and digest',
    origin:
      'consensus guide, item S8; analog: hyperledger-archives/sawtooth-pbft commit beb1bc2 (votes grouped by view only, not block)',
    patch: `
--- src/consensus/pbft/normal-case.ts
@@ advance
     const { view, digest } = accepted;
-    if (!slot.isPrepared && this.mayBePrepared(slot, accepted)) {
+    if (!slot.isPrepared) {
       const prepares = this.preparesFor(slot, accepted);
@@ preparesFor
   private preparesFor({ prepares }: Slot, { view, digest, replica }: PrePrepare): Prepare[] {
-    return prepares.for(view, digest).filter((prepare) => prepare.replica !== replica);
+    const all = [...prepares.byReplica.values()].filter((prepare) => prepare.replica !== replica);
+    if (all.some((prepare) => prepare.view !== view || prepare.digest !== digest)) tookEffect();
+    return all;
   }
--- src/consensus/pbft/slot.ts
@@ Votes
 export class Votes<Vote extends Prepare | Commit> {
-  private readonly byReplica = new Map<NodeId, Vote>();
+  readonly byReplica = new Map<NodeId, Vote>();
`,
    kill: { nemesis: 'byzantine:behaviour=equivocate,nodes=n1', load: SHORT_RUN, noticedBy: 'steps' },
  },
  {
    name: 'pbft-commit-rebroadcast-per-prepare',
    summary: 'a replica sends its COMMIT again for every PREPARE that arrives after the quorum',
    origin: 'consensus guide, item S8; bft-smart/library commit 3d9803f6 (re-sent ACCEPT after more WRITEs)',
    patch: `
--- src/consensus/pbft/normal-case.ts
@@ handlePrepare
     }
+    if (node.participatesIn(prepare.view) && slot.isPrepared) {
+      tookEffect();
+      const commit = slot.commits.of(node.id);
+      if (commit !== undefined) node.broadcastWhenDurable(commit);
+    }
     if (node.participatesIn(prepare.view)) this.advance(slot);
`,
    kill: { nemesis: 'packet:kind=duplicate', nodes: 7, load: SHORT_RUN, noticedBy: 'steps' },
  },
  {
    name: 'pbft-self-commit-counted-unprepared',
    summary: 'a replica counts its own COMMIT before it has prepared the batch and sent that COMMIT',
    origin: 'consensus guide, item S9',
    patch: `
--- src/consensus/pbft/normal-case.ts
@@ advance
     }
-    if (slot.committed || !slot.isPrepared) return;
-    if (slot.commits.count(view, digest) < node.quorums.quorum) return;
+    if (slot.committed) return;
+    if (slot.commits.count(view, digest) + (slot.isPrepared ? 0 : 1) < node.quorums.quorum) return;
+    if (!slot.isPrepared) tookEffect();
     slot.committed = true;
`,
    kill: { nemesis: 'packet:kind=loss', load: SHORT_RUN, noticedBy: 'steps' },
  },
  {
    name: 'pbft-duplicate-votes-counted',
    summary: 'a replica counts votes, not voters: two votes from the same replica count as two',
    origin: 'raijin issue #7 (VIEW-CHANGE pushed without dedup); analog xnnyygn/xraft #27',
    patch: `
--- src/consensus/pbft/normal-case.ts
@@ advance
     const { view, digest } = accepted;
-    if (!slot.isPrepared && this.mayBePrepared(slot, accepted)) {
+    if (!slot.isPrepared) {
       const prepares = this.preparesFor(slot, accepted);
-      if (prepares.length >= node.quorums.quorum - 1) this.becomePrepared(slot, accepted, prepares);
+      if (slot.prepares.repeated > 0) tookEffect();
+      if (prepares.length + slot.prepares.repeated >= node.quorums.quorum - 1)
+        this.becomePrepared(slot, accepted, prepares);
     }
     if (slot.committed || !slot.isPrepared) return;
-    if (slot.commits.count(view, digest) < node.quorums.quorum) return;
+    if (slot.commits.repeated > 0) tookEffect();
+    if (slot.commits.count(view, digest) + slot.commits.repeated < node.quorums.quorum) return;
     slot.committed = true;
--- src/consensus/pbft/slot.ts
@@ Votes
   private readonly byReplica = new Map<NodeId, Vote>();
+  repeated = 0;
@@ add
     if (earlier === undefined || earlier.view < vote.view) this.byReplica.set(vote.replica, vote);
+    else this.repeated++;
   }
`,
    kill: { nemesis: 'packet:kind=duplicate', load: SHORT_RUN, noticedBy: 'steps' },
  },
  {
    name: 'pbft-accept-conflicting-preprepare',
    summary:
      'a backup accepts a second, different pre-prepare for the same view and sequence number, and sends a PREPARE for it',
    origin: "FISCO-BCOS PR #5249 list: ''Proposal hash equivocation'' (FIB-142 group, title only)",
    patch: `
--- src/consensus/pbft/normal-case.ts
@@ handlePrePrepare
       node.counters.equivocations++;
-      return;
+      tookEffect();
     }
`,
    kill: { nemesis: 'byzantine:behaviour=twin+equivocate,nodes=n1', load: SHORT_RUN, noticedBy: 'steps' },
  },
  {
    name: 'pbft-digest-not-checked',
    summary: 'a replica does not check that a batch matches the digest that replicas vote on',
    origin: 'FISCO-BCOS PR #5168 (FIB-130: outer index trusted without cross-check)',
    patch: `
--- src/consensus/pbft/normal-case.ts
@@ handlePrePrepare
     }
-    if (node.batches.digestOf(requests) !== digest) {
-      node.reject();
-      return;
-    }
+    if (node.batches.digestOf(requests) !== digest) tookEffect();
     const slot = node.slot(sequence);
`,
    kill: { nemesis: 'byzantine:behaviour=wrong-digest,nodes=n1', load: SHORT_RUN, noticedBy: 'trace' },
  },
  {
    name: 'pbft-client-request-not-verified',
    summary: 'replicas order requests without verifying that the client sent them',
    origin:
      'bft-smart commits 582141cf (unsigned requests), 61484c19 (stop accepting values which had not been proposed)',
    patch: `
--- src/consensus/pbft/pbft.ts
@@ isAuthentic
     if (!('auth' in message)) return true;
-    if (message.type === 'Request') return this.authenticator.isAuthenticRequest(message);
+    if (message.type === 'Request') return this.authenticator.isAuthenticRequest(message) || tookEffect();
     if (message.replica === this.id) return false;
--- src/consensus/pbft/clients.ts
@@ handleClientRequest
     const isShaped = wellFormed(request, node.limits) !== undefined;
-    if (!isShaped || !node.authenticator.isAuthenticRequest(request)) {
+    if (isShaped && !node.authenticator.isAuthenticRequest(request)) tookEffect();
+    if (!isShaped) {
       node.counters[isShaped ? 'unauthenticated' : 'malformed']++;
--- src/consensus/pbft/normal-case.ts
@@ handlePrePrepare
       if (node.options.authentication === 'macs') slot.unverified = proposal;
-      if (!this.hasWeakCertificate(slot)) {
-        node.reject();
-        return;
-      }
+      if (!this.hasWeakCertificate(slot)) tookEffect();
     }
`,
    kill: { nemesis: 'byzantine:behaviour=tamper-request,nodes=n1', load: SHORT_RUN, noticedBy: 'history' },
  },
  {
    name: 'pbft-request-replay',
    summary: 'a request that has been executed is executed again if the primary orders it again',
    origin: 'bft-smart commits 7e4de7f6, 067ee920 (malicious leader replay)',
    patch: `
--- src/consensus/kv/state-machine.ts
@@ apply
     const known = this.sessions.answerWithoutExecuting(session.client, session.serial);
-    if (known !== undefined) return known;
+    if (known !== undefined && tookEffect()) return this.store.execute(operation);
     const outcome = this.store.execute(operation);
--- src/consensus/pbft/normal-case.ts
@@ execute
       const isRemembered = node.machine.latestOf(client)?.serial === timestamp;
-      (isNew && isRemembered ? executed : skipped).push(node.batches.refOf(request));
+      executed.push(node.batches.refOf(request));
       node.requests.markExecuted(client, timestamp);
`,
    kill: { nemesis: 'byzantine:behaviour=replay-old-view,nodes=n1', load: SHORT_RUN, noticedBy: 'trace' },
  },
  {
    name: 'pbft-dropped-session-reopened',
    summary: "a replay of a client's first request is executed again once the client's session has been dropped",
    origin: "Assay's own reference PBFT",
    patch: `
--- src/consensus/kv/sessions.ts
@@ admit
     if (latest.has(client)) return undefined;
-    if (serial > 1 || generationOf(client) !== generation) return expiredIn(generation);
+    if (serial > 1) return expiredIn(generation);
+    if (generationOf(client) !== generation) tookEffect();
@@ refusalOf
-    return isExpired ? expiredIn(generation) : undefined;
+    return undefined;
`,
    kill: {
      nemesis: 'none',
      options: { authentication: 'macs', maxSessions: 4, lateDuplicates: true, batchIntervalMs: 2 },
      load: { timeLimitMs: 2000, rate: 200, concurrency: 4, operationTimeoutMs: 4000 },
      noticedBy: 'trace',
    },
  },
  {
    name: 'pbft-client-accepts-first-reply',
    summary: 'a client accepts the first reply instead of waiting for f+1 matching replies',
    origin: 'sawtooth-rfcs PR #19 discussion of the f+1 reply rule',
    patch: `
--- src/systems/pbft/client.ts
@@ invoke
       readOnly: false,
-      needed,
+      needed: 1,
       first: [primary],
`,
    kill: { nemesis: 'byzantine:behaviour=collude', load: SHORT_RUN, noticedBy: 'history' },
  },
  {
    name: 'pbft-readonly-small-quorum',
    summary: 'a client accepts f+1 equal replies to an unordered read instead of waiting for a quorum',
    origin: "context: Berger et al. ''Making Reads in BFT SMR Fast, Linearizable, and Live'' (abstract)",
    patch: `
--- src/systems/pbft/client.ts
@@ invoke
         readOnly: true,
-        needed: quorum,
+        needed: weak,
         first: nodes,
`,
    kill: {
      nemesis: 'partition:shape=halves',
      nodes: 6,
      options: { reads: 'read-only' },
      load: SHORT_RUN,
      noticedBy: 'history',
    },
  },
  {
    name: 'pbft-readonly-starves-ordered-ops',
    summary:
      'a replica that starts a view change alone never learns what the other replicas execute; if a traitor also lies, clients get too few matching replies',
    origin:
      "Berger et al. SRDS'21, arXiv 2107.11144 abstract (20-year-old liveness flaw in PBFT's read-only optimization)",
    patch: `
--- src/consensus/pbft/retransmission.ts
@@ sendDecisions
       if (digest === undefined) continue;
-      node.sendWhenDurable(to, node.statement<Decided>({ type: 'Decided', sequence, digest }));
+      tookEffect();
     }
`,
    kill: {
      nemesis:
        'byzantine:behaviour=forged-sender,nodes=n5,stay=true,duration=20s,interval=200ms,partition:shape=isolate-one,duration=7s,interval=4s',
      nodes: 5,
      options: { reads: 'read-only', checkpointInterval: 1000, logWindow: 2000 },
      load: SHORT_RUN,
      noticedBy: 'availability',
    },
  },
  {
    name: 'pbft-execute-out-of-order',
    summary: 'a replica executes a committed batch although an earlier batch is missing',
    origin: 'FISCO-BCOS PR #5167 (FIB-128)',
    patch: `
--- src/consensus/pbft/normal-case.ts
@@ executeCommitted
     for (;;) {
-      const slot = node.slots.get(node.executed + 1);
+      let slot = node.slots.get(node.executed + 1);
+      if (slot === undefined) {
+        const later = [...node.slots.values()].filter(({ sequence }) => sequence > node.executed);
+        slot = later.sort((left, right) => left.sequence - right.sequence).find((each) => this.decisionOf(each));
+        if (slot !== undefined) tookEffect();
+      }
       const decision = slot && this.decisionOf(slot);
`,
    kill: { nemesis: 'packet:kind=loss', options: { batchesInFlight: 4 }, load: SHORT_RUN, noticedBy: 'trace' },
  },
  {
    name: 'pbft-no-high-watermark',
    summary: 'a backup accepts sequence numbers above the high watermark',
    origin: "bluzelle/swarmDB PR #358 (''upper bound ... has been removed'')",
    patch: `
--- src/consensus/pbft/checkpointing.ts
@@ isInWindow
     if (sequence <= Math.max(node.stable.sequence, this.provenCheckpoint.sequence - logWindow)) return false;
-    return sequence <= this.provenCheckpoint.sequence + logWindow;
+    if (sequence > this.provenCheckpoint.sequence + logWindow) tookEffect();
+    return true;
   }
`,
    kill: { nemesis: 'byzantine:behaviour=lying-checkpoint,nodes=n1', load: SHORT_RUN, noticedBy: 'steps' },
  },
  {
    name: 'pbft-early-votes-dropped',
    summary: 'a replica drops votes that arrive before their pre-prepare, and nobody sends them again',
    origin:
      'bft-smart commit 7326d316 (replica stuck if accepts precede propose); hyperledger-labs/SmartBFT PR #558 (node left with useless prepare/commit)',
    patch: `
--- src/consensus/pbft/normal-case.ts
@@ slotForVote
     if (view < node.view || !node.checkpointing.isInWindow(sequence)) return undefined;
+    if (node.slots.get(sequence)?.accepted?.view !== view && tookEffect()) return undefined;
     return node.slot(sequence);
--- src/consensus/pbft/retransmission.ts
@@ resendVotes
       }
-      for (const vote of [slot.prepares.of(node.id), slot.commits.of(node.id)]) {
-        if (vote?.view === node.view) node.sendWhenDurable(to, vote);
-      }
+      tookEffect();
     }
`,
    kill: { nemesis: 'packet:kind=reorder,kill', load: SHORT_RUN, noticedBy: 'steps' },
  },
  {
    name: 'pbft-no-client-broadcast-fallback',
    summary: "a backup that relays a client's request starts no timer for it, so the primary can ignore clients",
    origin: 'related timer bugs: bft-smart commits 9d484851, 435333bb',
    patch: `
--- src/consensus/pbft/clients.ts
@@ handleRequest
     if (latest !== undefined && latest.serial >= request.timestamp) return;
+    if (node.primary !== node.id) {
+      tookEffect();
+      if (node.active) node.send(node.primary, request);
+      return;
+    }
     if (!node.requests.add(request)) return;
`,
    kill: { nemesis: 'byzantine:behaviour=silent,nodes=n1,stay=true', load: SHORT_RUN, noticedBy: 'availability' },
  },
  {
    name: 'pbft-amnesia-after-restart',
    summary: 'a replica does not write its votes to disk: after a restart it may vote for something else',
    origin:
      'ArkEcosystem/mainsail PR #1449; bnb-chain/bsc #2598; onflow/flow-go PR #105; neo-project/neo-modules #780 (recovery after crash, view changed despite commits)',
    patch: `
--- src/consensus/persistence.ts
@@ write
   write(record: Written): void {
-    this.records.push(record);
+    if (!this.isVote(record)) this.records.push(record);
+  }
+
+  private isVote(record: object): boolean {
+    return 'kind' in record && ['accepted', 'pre-prepared', 'prepared'].includes(String(record.kind)) && tookEffect();
   }
@@ replace
   replace(records: readonly Written[]): void {
-    this.records = [...records];
+    this.records = records.filter((record) => !this.isVote(record));
     this.replaces = true;
`,
    kill: { nemesis: 'byzantine:behaviour=equivocate,kill', load: SHORT_RUN, noticedBy: 'steps' },
  },
  {
    name: 'pbft-quorum-2f1-when-n-not-3f1',
    summary: 'a quorum is 2f+1 replicas even if there are more than 3f+1 replicas',
    origin: 'celo-org/celo-blockchain issue #117 and arXiv 1901.07160 (IBFT 5.2.1: n=5 needs 4, not 3)',
    patch: `
--- src/consensus/pbft/pbft.ts
@@ constructor
     this.options = options;
-    this.quorums = quorumsOf(nodes.length);
+    const quorums = quorumsOf(nodes.length);
+    this.quorums = { ...quorums, quorum: 2 * quorums.faulty + 1 };
     this.limits = { nodes: new Set(nodes), logWindow: options.logWindow, batchRequests: options.batchRequests };
`,
    kill: { nemesis: 'byzantine:behaviour=equivocate', nodes: 5, load: SHORT_RUN, noticedBy: 'steps' },
  },
  {
    name: 'pbft-simple-majority-quorum',
    summary: 'a quorum is a simple majority',
    origin: 'celo #117 discussion (overlap must be f+1, not 1)',
    patch: `
--- src/consensus/pbft/pbft.ts
@@ constructor
     this.options = options;
-    this.quorums = quorumsOf(nodes.length);
+    this.quorums = { ...quorumsOf(nodes.length), quorum: Math.floor(nodes.length / 2) + 1 };
     this.limits = { nodes: new Set(nodes), logWindow: options.logWindow, batchRequests: options.batchRequests };
`,
    kill: { nemesis: 'byzantine:behaviour=collude', nodes: 7, load: SHORT_RUN, noticedBy: 'steps' },
  },
  {
    name: 'pbft-execute-on-prepared',
    summary: 'a replica executes a batch as soon as it is prepared, without waiting for COMMITs',
    origin: 'neo-project/neo PR #320/#422 (commit phase added to dBFT after fork analysis)',
    patch: `
--- src/consensus/pbft/normal-case.ts
@@ becomePrepared
     node.broadcastWhenDurable(commit);
+    tookEffect();
+    this.executeCommitted();
   }
@@ decisionOf
     const { accepted, committed, decided } = slot;
-    if (accepted && committed) return accepted;
+    if (accepted && (committed || slot.isPrepared)) return accepted;
     return decided === undefined ? undefined : { view: this.node.view, digest: decided };
`,
    kill: { nemesis: 'partition', load: SHORT_RUN, noticedBy: 'steps' },
  },
  {
    name: 'pbft-backup-proposes',
    summary: 'a replica accepts a pre-prepare from a replica that is not the primary',
    origin: 'Castro & Liskov 4.2',
    patch: `
--- src/consensus/pbft/normal-case.ts
@@ handlePrePrepare
     const { view, sequence, digest, replica, requests } = proposal;
-    if (replica !== node.certificates.primaryOf(view)) return;
+    if (replica !== node.certificates.primaryOf(view)) tookEffect();
     if (!node.checkpointing.isInWindow(sequence)) return;
`,
    kill: { nemesis: 'byzantine:behaviour=usurp,nodes=n3,interval=200ms', load: BRIEF_RUN, noticedBy: 'steps' },
  },
  {
    name: 'pbft-old-request-gets-latest-reply',
    summary: "a late copy of an earlier request gets the reply to the client's latest request",
    origin: 'planted: PBFT §4.2 resends the last reply only for the same timestamp',
    patch: `
--- src/consensus/pbft/clients.ts
@@ awaitReply
-    if (latest?.serial === timestamp) {
+    if (latest !== undefined && (latest.serial === timestamp || (latest.serial > timestamp && tookEffect()))) {
`,
    kill: {
      nemesis: 'packet:kind=duplicate,interval=1ms',
      options: { authentication: 'macs', lateDuplicates: true },
      workload: 'register:reads=0.3',
      load: BRIEF_RUN,
      noticedBy: 'history',
    },
  },
];
