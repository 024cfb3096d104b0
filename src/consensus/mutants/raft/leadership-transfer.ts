import type { HintWithStepVerdict, PatchedMutant } from '../../../core/contracts/mutant.js';

export const LEADERSHIP_TRANSFER: readonly PatchedMutant<HintWithStepVerdict>[] = [
  {
    name: 'transfer-to-node-behind',
    summary:
      'a leader hands its leadership over to a node that lacks entries, and the others vote for that node without comparing logs',
    origin: 'analog: databendlabs/openraft issue #1805; Raft thesis §3.10',
    patch: `
--- src/consensus/raft/leadership-transfer.ts
@@ sendTimeoutNow
     if (this.transfer?.target !== progress.id) return;
-    if (progress.matchIndex < node.log.lastIndex) return;
+    if (progress.matchIndex < node.log.lastIndex) tookEffect();
     node.reads.giveUpLease();
--- src/consensus/raft/election.ts
@@ isUpToDate
-  private isUpToDate({ lastLogIndex, lastLogTerm }: RequestVote): boolean {
+  private isUpToDate({ lastLogIndex, lastLogTerm, transfer = false }: RequestVote): boolean {
     const { lastTerm, lastIndex } = this.node.log;
-    return lastLogTerm > lastTerm || (lastLogTerm === lastTerm && lastLogIndex >= lastIndex);
+    return (
+      lastLogTerm > lastTerm || (lastLogTerm === lastTerm && lastLogIndex >= lastIndex) || (transfer && tookEffect())
+    );
   }
`,
    kill: {
      nemesis: 'transfer:to=behind,duration=1s,interval=1s',
      noticedBy: 'trace',
      steps: { rule: 'TimeoutNow' },
    },
  },
  {
    name: 'transfer-serves-clients',
    summary: 'a leader keeps accepting requests during a leadership transfer',
    origin: 'Raft thesis §3.10; tikv/raft-rs PR #283',
    patch: `
--- src/consensus/raft/clients.ts
@@ request
     const needsLeader = !isRead || reads !== 'follower';
-    if (node.leadershipTransfer.isTransferring && needsLeader) node.reply(id, { type: 'redirect', leader: null });
-    else if (isRead) this.read(id, operation);
+    if (node.leadershipTransfer.isTransferring && needsLeader) tookEffect();
+    if (isRead) this.read(id, operation);
     else if (node.role !== 'leader') node.reply(id, { type: 'redirect', leader: node.leader });
`,
    kill: {
      nemesis: 'transfer:to=behind,duration=1s,interval=1s',
      noticedBy: 'steps',
      steps: { rule: 'NoRequestsInTransfer' },
    },
  },
  {
    name: 'transfer-never-resumes',
    summary: 'after a failed leadership transfer, the leader never accepts requests again',
    origin: 'hashicorp/raft PR #493',
    patch: `
--- src/consensus/raft/leadership-transfer.ts
@@ transferTimerFired
     if (this.transfer === undefined) return;
-    node.trace({ name: 'ResumeLeadership', term: node.currentTerm });
-    this.endTransfer();
-    node.membership.changeConfiguration();
+    tookEffect();
+    // With itself as the target, the leader tells nobody to campaign, and goes on refusing requests.
+    this.transfer = { ...this.transfer, target: node.id };
+    node.reply(this.transfer.id, NOT_TRANSFERRED);
   }
`,
    kill: {
      nemesis: 'transfer:to=down,rounds=1',
      noticedBy: 'availability',
      steps: { blind: 'a trace does not show that a leader refuses requests' },
    },
  },
  {
    name: 'transfer-obeys-former-leader',
    summary: 'a node obeys a TimeoutNow from an earlier term, and its campaign deposes the current leader',
    origin: 'Raft thesis §3.10 and §5.1',
    patch: `
--- src/consensus/raft/leadership-transfer.ts
@@ handleTimeoutNow
     if (node.follower.followIfLeader(from, term)) node.election.becomeCandidate(true);
+    else if (node.role !== 'leader' && tookEffect()) node.election.becomeCandidate(true);
   }
`,
    kill: {
      nemesis: 'transfer:to=available,duration=1s,interval=1s,packet:kind=duplicate',
      noticedBy: 'steps',
      steps: { rule: 'PreVote' },
    },
  },
  {
    name: 'transfer-keeps-lease',
    summary:
      'a leader keeps serving lease reads after it starts a leadership transfer, although the target can be elected before the lease ends',
    origin: 'tikv/tikv issue #1593; tikv/raft-rs issue #234',
    patch: `
--- src/consensus/raft/reads.ts
@@ holdsLease
     const start = this.quorum.agreed(nowUs, echoedSentAtUsOf);
-    return nowUs - start < this.leaseUs && !this.leaseGivenUp;
+    const holds = nowUs - start < this.leaseUs;
+    if (holds && this.leaseGivenUp) tookEffect();
+    return holds;
   }
`,
    kill: {
      nemesis: 'transfer:to=isolated,duration=1s,interval=1s',
      options: { reads: 'lease' },
      noticedBy: 'steps',
      steps: { rule: 'LeaseRead' },
    },
  },
];
