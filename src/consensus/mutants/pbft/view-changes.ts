import type { PatchedMutant } from '../../../core/contracts/mutant.js';
import {
  BRIEF_RUN,
  BUSY_RUN,
  NEEDS_LAGGING_REPLICA,
  SHORT_RUN,
  SHORT_TIMEOUTS,
  STALE_CERTIFICATE,
} from './triggers.js';

export const VIEW_CHANGES: readonly PatchedMutant[] = [
  {
    name: 'pbft-no-view-change',
    summary: 'replicas never replace a primary',
    origin: "consensus guide, item S10; bluzelle/swarmDB PR #188 (''view changes not yet implemented'' removed there)",
    patch: `
--- src/consensus/pbft/view-change.ts
@@ viewChangeTimerFired
   viewChangeTimerFired(): void {
-    this.startViewChange(this.node.view + 1);
+    tookEffect();
   }
`,
    kill: { nemesis: 'byzantine:behaviour=silent,nodes=n1,stay=true', load: SHORT_RUN, noticedBy: 'availability' },
  },
  {
    name: 'pbft-vc-drops-prepared',
    summary: 'a VIEW-CHANGE omits the batches that its sender prepared',
    origin: 'raijin issue #8 (small project)',
    patch: `
--- src/consensus/pbft/view-change.ts
@@ ownViewChange
         : [];
+    if (prepared.length > 0) tookEffect();
     return node.statement<ViewChange>({
@@ ownViewChange
       proof,
-      prepared,
+      prepared: [],
       prePrepared,
`,
    kill: { nemesis: 'kill:target=leader', load: SHORT_RUN, noticedBy: 'steps' },
  },
  {
    name: 'pbft-newview-unverified',
    summary: 'backups enter a new view without verifying its NEW-VIEW',
    origin: 'FISCO-BCOS PR #5168 (FIB-124), PR #2447; raijin issue #7; sawtooth-pbft commits e576ac7, 014efac',
    patch: `
--- src/consensus/pbft/view-change.ts
@@ handleNewView
     }
-    if (!node.certificates.isValidNewView(newView)) {
-      node.reject();
-      return;
-    }
+    if (!node.certificates.isValidNewView(newView)) tookEffect();
     const selection = node.certificates.select(newView.viewChanges);
`,
    kill: {
      nemesis: 'byzantine:behaviour=bad-new-view,nodes=n2,kill:target=leader,duration=600ms,interval=1s',
      options: { viewChangeTimeoutMs: 100 },
      load: SHORT_RUN,
      noticedBy: 'steps',
    },
  },
  {
    name: 'pbft-view-goes-backwards',
    summary: 'a replica accepts an old NEW-VIEW and goes back to an earlier view',
    origin: "raijin issue #18 (measured); sawtooth-pbft commit 014efac (''prevent re-use of an old NewView'')",
    patch: `
--- src/consensus/pbft/view-change.ts
@@ handleNewView
     if (view === node.view && node.active) return;
-    if (view < node.view) return;
+    if (view < node.view) tookEffect();
     if (replica !== node.certificates.primaryOf(view)) {
`,
    kill: {
      nemesis: 'byzantine:behaviour=replay-old-view,duration=20s,kill:target=leader,duration=600ms,interval=1s',
      options: { viewChangeTimeoutMs: 100 },
      load: SHORT_RUN,
      noticedBy: 'steps',
    },
  },
  {
    name: 'pbft-vc-not-highest-view-certificate',
    summary:
      'if different batches prepared for one sequence number, a new view proposes the batch from the oldest view instead of the newest',
    origin: "celo-org/celo-blockchain PR #366 (''PREPARED block with the highest round number'')",
    patch: `
--- src/consensus/pbft/certificates.ts
@@ selectByProof
       const claim = prepared.find((each) => each.sequence === sequence);
-      if (claim !== undefined && (best === undefined || claim.view > best.view)) best = claim;
+      if (claim === undefined || claim.view === best?.view) continue;
+      if (best !== undefined && claim.digest !== best.digest) {
+        tookEffect();
+        if (claim.view < best.view) best = claim;
+      } else if (best === undefined || claim.view > best.view) best = claim;
     }
`,
    kill: STALE_CERTIFICATE,
  },
  {
    name: 'pbft-vc-keeps-voting-in-old-view',
    summary: 'a replica keeps voting in the old view after it has sent a VIEW-CHANGE',
    origin: 'sawtooth-pbft commit 5af51a2; neo PR #320 discussion (vote after change view / change view after commit)',
    patch: `
--- src/consensus/pbft/pbft.ts
@@ Pbft
   newView: NewView | undefined;
+  formerView = 0;
@@ participatesIn
   participatesIn(view: number): boolean {
-    return this.active && view === this.view;
+    return this.active ? view === this.view : view === this.formerView && tookEffect();
   }
--- src/consensus/pbft/view-change.ts
@@ startViewChange
     const { node } = this;
+    if (node.active) node.formerView = node.view;
     node.view = view;
--- src/consensus/pbft/normal-case.ts
@@ slotForVote
     const { node } = this;
-    if (view < node.view || !node.checkpointing.isInWindow(sequence)) return undefined;
+    if ((view < node.view && !node.participatesIn(view)) || !node.checkpointing.isInWindow(sequence)) return undefined;
     return node.slot(sequence);
`,
    kill: {
      nemesis: 'packet:kind=delay,links=all,delay=60ms',
      options: { viewChangeTimeoutMs: 150 },
      load: SHORT_RUN,
      noticedBy: 'steps',
    },
  },
  {
    name: 'pbft-vc-quorum-counted-on-wrong-set',
    summary:
      'a new primary ignores VIEW-CHANGEs with older checkpoints when it counts the quorum for a sequence number',
    origin: 'hyperledger-archives/fabric PR #1111',
    patch: `
--- src/consensus/pbft/certificates.ts
@@ selectByClaims
     const claims = viewChanges.map(({ prepared }) => prepared.find((claim) => claim.sequence === sequence));
-    const counted = viewChanges.map(({ stable }) => stable < sequence);
+    const latest = Math.max(...viewChanges.map(({ stable }) => stable));
+    for (const { stable } of viewChanges) if (stable < sequence && stable !== latest) tookEffect();
+    const counted = viewChanges.map(({ stable }) => stable < sequence && stable === latest);
     for (const claim of claims) {
`,
    kill: NEEDS_LAGGING_REPLICA,
  },
  {
    name: 'pbft-vc-no-timeout-backoff',
    summary: 'the timeout does not grow from one failed view change to the next',
    origin: 'symptom: hyperledger-archives/fabric issues #917, #1741',
    patch: `
--- src/consensus/pbft/view-change.ts
@@ currentTimeoutUs
     const { node } = this;
-    return node.timeoutUs * 2 ** Math.min(node.viewChangesWithoutProgress, MAX_DOUBLINGS);
+    if (node.viewChangesWithoutProgress > 0) tookEffect();
+    return node.timeoutUs;
   }
`,
    kill: {
      nemesis: 'packet:kind=delay',
      options: { viewChangeTimeoutMs: 10 },
      load: { timeLimitMs: 3000, recoveryMs: 3000 },
      noticedBy: 'availability',
    },
  },
  {
    name: 'pbft-vc-no-join-on-f1',
    summary: 'a replica does not join a view change that f+1 others have started',
    origin: 'celo PR #366 (f+1 round change rule), sawtooth-pbft commit 0c3cfb4 context',
    patch: `
--- src/consensus/pbft/view-change.ts
@@ considerViewChanges
     const ahead = [...node.viewChanges.values()].filter(({ view }) => view > node.view).map(({ view }) => view);
-    if (ahead.length >= node.quorums.weak) {
-      // §4.5.2: one of these f+1 replicas is honest, and asks for the smallest of their views or a later one.
-      this.startViewChange(Math.min(...ahead));
-      return;
-    }
+    if (ahead.length >= node.quorums.weak) tookEffect();
     if (node.active) return;
`,
    kill: { nemesis: 'packet:kind=loss', options: { viewChangeTimeoutMs: 150 }, load: SHORT_RUN, noticedBy: 'steps' },
  },
  {
    name: 'pbft-vc-messages-not-retransmitted',
    summary: 'lost view-change messages are never resent',
    origin: 'vmware/concord-bft PRs #704, #1282',
    patch: `
--- src/consensus/pbft/retransmission.ts
@@ handleStatus
     const isBehind = view < node.view || (view === node.view && !active);
-    if (isBehind) this.resendView(replica);
+    if (isBehind) tookEffect();
`,
    kill: {
      nemesis:
        'byzantine:behaviour=silent,nodes=n4,stay=true,packet:kind=loss,links=all,probability=0.4,kill:target=leader',
      options: { viewChangeTimeoutMs: 150 },
      load: SHORT_RUN,
      noticedBy: 'availability',
    },
  },
  {
    name: 'pbft-decision-of-one',
    summary: 'a replica trusts a single report that a batch was executed, instead of waiting for f+1 reports',
    origin:
      "the rule of f+1 left out, as in 'pbft-client-accepts-first-reply'; the purpose of the message: Berger et al. SRDS'21, arXiv 2107.11144",
    patch: `
--- src/consensus/pbft/retransmission.ts
@@ handleDecided
     const by = [...decisions.keys()].filter((other) => decisions.get(other) === digest);
-    if (by.length < node.quorums.weak) return;
+    if (by.length < node.quorums.weak) tookEffect();
     slot.decided = digest;
`,
    kill: {
      nemesis:
        'byzantine:behaviour=wrong-digest,nodes=n7,stay=true,interval=500ms,partition:shape=isolate-one,duration=3s,interval=1s',
      nodes: 7,
      load: SHORT_RUN,
      noticedBy: 'steps',
    },
  },
  {
    name: 'pbft-vc-missing-request-body',
    summary: 'when a new view proposes a batch that a replica lacks, the replica never asks for that batch',
    origin: "hyperledger-archives/fabric issue #1984 (''indicates a serious bug'')",
    patch: `
--- src/consensus/pbft/retransmission.ts
@@ wantsBatch
   private wantsBatch(digest: Digest): boolean {
-    return this.node.batches.of(digest) === undefined;
+    if (this.node.batches.of(digest) === undefined) tookEffect();
+    return false;
   }
`,
    kill: NEEDS_LAGGING_REPLICA,
  },
  {
    name: 'pbft-vc-gap-without-null-request',
    summary: 'a new view skips sequence numbers for which nothing was prepared, instead of proposing null requests',
    origin: 'bluzelle/swarmDB PR #358 (null pre-prepares signed by each node -> invalid NEWVIEW -> stall)',
    patch: `
--- src/consensus/pbft/certificates.ts
@@ select
       if (digest === undefined) return undefined;
-      proposals.push({ sequence, digest });
+      if (digest === NULL_DIGEST) tookEffect();
+      else proposals.push({ sequence, digest });
     }
`,
    kill: {
      nemesis:
        'packet:kind=loss,links=all,probability=0.4,duration=2s,interval=500ms,kill:target=leader,duration=300ms,interval=600ms',
      options: { viewChangeTimeoutMs: 100, batchesInFlight: 4 },
      load: BUSY_RUN,
      noticedBy: 'steps',
    },
  },
  {
    name: 'pbft-vc-reexecutes-requests',
    summary: 'a replica executes a batch again if a new view proposes it again',
    origin: 'context: fabric PR #1877',
    patch: `
--- src/consensus/pbft/normal-case.ts
@@ advance
     node.trace({ name: 'CommittedLocal', view, sequence: slot.sequence, digest, by });
+    if (slot.sequence <= node.executed) {
+      tookEffect();
+      this.execute(slot, accepted, node.batches.of(digest) ?? []);
+    }
     this.executeCommitted();
`,
    kill: { nemesis: 'kill:target=leader', load: SHORT_RUN, noticedBy: 'trace' },
  },
  {
    name: 'pbft-vc-commit-lock-livelock',
    summary: 'a replica that has sent a COMMIT never starts a view change',
    origin:
      'nspcc-dev/dbft formal-models/README.md (liveness locks of dBFT 2.0); neo-project/neo-modules #792 as referenced there',
    patch: `
--- src/consensus/pbft/view-change.ts
@@ viewChangeTimerFired
   viewChangeTimerFired(): void {
-    this.startViewChange(this.node.view + 1);
+    const { slots, executed, active } = this.node;
+    const isLocked = [...slots.values()].some((slot) => slot.sequence > executed && slot.isPrepared);
+    if (isLocked && active) tookEffect();
+    else this.startViewChange(this.node.view + 1);
   }
`,
    kill: {
      nemesis: 'byzantine:behaviour=silent,nodes=n1,stay=true,packet:kind=loss,links=all,probability=0.4',
      options: { viewChangeTimeoutMs: 150 },
      load: SHORT_RUN,
      noticedBy: 'availability',
    },
  },
  {
    name: 'pbft-vc-lock-without-unlock',
    summary: 'a replica that has prepared a batch never accepts a different batch from a new view',
    origin:
      'Consensys quorum issue #305; celo issue #116, PR #200; 0xPolygon/pbft-consensus PRs #19, #82 (test cases); linera-protocol PR #891',
    patch: `
--- src/consensus/pbft/normal-case.ts
@@ accept
     const { view, sequence, digest, replica } = header;
+    if (slot.prepared !== undefined && slot.prepared.digest !== digest && tookEffect()) return;
     slot.accept(header);
`,
    kill: {
      // To expose the bug, a batch must prepare at a replica outside the quorum of the next view change. The new view
      // then puts another batch at that sequence number.
      nemesis: 'power:target=majority,cue=ack,duration=70ms,interval=300ms,partition:duration=110ms,interval=100ms',
      options: { viewChangeTimeoutMs: 50, retryMs: 80, statusMs: 15, batchesInFlight: 4, batchIntervalMs: 4 },
      load: { ...BRIEF_RUN, timeLimitMs: 1500, rate: 200 },
      seeds: 20,
      noticedBy: 'steps',
    },
  },
  {
    name: 'pbft-vc-reproposal-time-check',
    summary: 'backups reject a batch that a new view proposes again, because the batch is too old',
    origin: 'hyperledger-indy/indy-plenum issue #1488 (pause 2 of 4 nodes for 30 min -> perpetual view change)',
    patch: `
--- src/consensus/pbft/normal-case.ts
@@ NormalCase
 export class NormalCase {
+  readonly learnedAtUs = new Map<Digest, Micros>();
   private proposedAtUs: Micros = Number.NEGATIVE_INFINITY;
@@ learnBatch
     if (node.batches.add(digest, requests, sequence)) {
+      this.learnedAtUs.set(digest, node.nowUs);
       node.persistence.write({ kind: 'batch', sequence, digest, requests });
--- src/consensus/pbft/view-change.ts
@@ acceptFromNewView
     for (const request of batch ?? []) node.requests.markProposed(request);
-    node.normalCase.accept(node.slot(header.sequence), header);
+    const ageUs = node.nowUs - (node.normalCase.learnedAtUs.get(header.digest) ?? 0);
+    if (batch?.length && ageUs > 2 * node.timeoutUs) tookEffect();
+    else node.normalCase.accept(node.slot(header.sequence), header);
   }
`,
    kill: { nemesis: 'pause', load: SHORT_RUN, noticedBy: 'steps' },
  },
  {
    name: 'pbft-vc-certificate-unverified',
    summary: 'replicas do not verify the prepared certificates in a VIEW-CHANGE',
    origin: 'Castro & Liskov 4.4',
    patch: `
--- src/consensus/pbft/certificates.ts
@@ isValidViewChange
       if (claim.sequence <= last || claim.sequence > stable + logWindow || claim.view >= view) return false;
-      if (authentication === 'signatures' && !this.isPrepared(claim)) return false;
+      if (authentication === 'signatures' && !this.isPrepared(claim)) tookEffect();
       last = claim.sequence;
`,
    kill: {
      nemesis: 'byzantine:behaviour=usurp,nodes=n3,interval=200ms,kill:target=leader,duration=600ms,interval=500ms',
      options: { viewChangeTimeoutMs: 100, retryMs: 100 },
      load: BRIEF_RUN,
      noticedBy: 'steps',
    },
  },
  {
    name: 'pbft-newview-of-other-views',
    summary: 'a NEW-VIEW may contain VIEW-CHANGEs for other views, so batches that prepared later can be lost',
    origin: 'Castro and Liskov §4.4: the VIEW-CHANGEs must be valid for the new view',
    patch: `
--- src/consensus/pbft/certificates.ts
@@ isValidNewView
     if (replica !== this.primaryOf(view) || !this.areQuorum(viewChanges, this.quorums.quorum)) return false;
-    if (viewChanges.some((change) => change.view !== view)) return false;
+    if (viewChanges.some((change) => change.view !== view)) tookEffect();
     if (!viewChanges.every((change) => this.isValidViewChange(change))) return false;
`,
    kill: {
      nemesis:
        'byzantine:behaviour=fuzz,nodes=n2,duration=20s,interval=10ms,partition:shape=isolate-leader,duration=200ms,interval=50ms',
      options: { ...SHORT_TIMEOUTS, checkpointInterval: 5, logWindow: 10 },
      load: BRIEF_RUN,
      noticedBy: 'steps',
    },
  },
  {
    name: 'pbft-vc-timer-ignores-later-views',
    summary:
      'the view-change timer may never start, because replicas in later views do not count toward the quorum that starts the timer',
    origin: 'Castro and Liskov §4.5.2, read literally, on a network that loses messages',
    patch: `
--- src/consensus/pbft/view-change.ts
@@ considerViewChanges
     if (left < quorum || this.timedView === node.view) return;
+    if (changes.length < quorum && tookEffect()) return;
     this.timedView = node.view;
`,
    kill: {
      nemesis: 'partition:shape=random-links,duration=300ms,interval=10ms,kill:target=leader,duration=1s,interval=50ms',
      options: { ...SHORT_TIMEOUTS, viewChangeTimeoutMs: 20, statusMs: 10 },
      load: BRIEF_RUN,
      noticedBy: 'steps',
    },
  },
  {
    name: 'pbft-vc-timer-before-quorum',
    summary: 'the timer for the NEW-VIEW starts without a quorum, so an isolated replica keeps moving to later views',
    origin: 'Castro and Liskov §4.5.2',
    patch: `
--- src/consensus/pbft/view-change.ts
@@ considerViewChanges
-    if (left < quorum || this.timedView === node.view) return;
+    if (this.timedView === node.view) return;
+    if (left < quorum) tookEffect();
     this.timedView = node.view;
`,
    kill: {
      nemesis: 'partition:shape=isolate-one,duration=1s,interval=50ms',
      options: SHORT_TIMEOUTS,
      load: BRIEF_RUN,
      noticedBy: 'steps',
    },
  },
  {
    name: 'pbft-vc-timer-not-restarted',
    summary: 'a backup does not restart its timer after it executes a request, so a busy primary is replaced',
    origin: 'Castro and Liskov §4.4',
    patch: `
--- src/consensus/pbft/view-change.ts
@@ updateViewChangeTimer
+    const wasRunning = this.timedRequest !== undefined;
     this.timedRequest = node.requests.oldest();
     if (this.timedRequest === undefined) node.emit({ kind: 'clear-timer', timer: VIEW_CHANGE_TIMER });
+    else if (wasRunning) tookEffect();
     else node.setTimer(VIEW_CHANGE_TIMER, this.currentTimeoutUs());
`,
    kill: {
      nemesis: 'packet:kind=delay,links=all,delay=5ms,duration=10s,interval=1ms',
      options: { ...SHORT_TIMEOUTS, authentication: 'macs', batchRequests: 4 },
      load: { ...BRIEF_RUN, timeLimitMs: 1000, rate: 150 },
      noticedBy: 'steps',
    },
  },
];
