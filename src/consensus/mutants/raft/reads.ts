import type { HintWithStepVerdict, PatchedMutant } from '../../../core/contracts/mutant.js';
import { BRIEF_RUN, BUSY_NEW_LEADERS, ISOLATED_LEADERS, SHORT_TIMEOUTS, SLOW_LINKS } from './triggers.js';

export const READS: readonly PatchedMutant<HintWithStepVerdict>[] = [
  {
    name: 'read-leader-local',
    summary: 'a leader answers reads without confirming that it still leads',
    origin: 'etcd-io/etcd issue #741; hashicorp/consul issue #54',
    patch: `
--- src/consensus/raft/clients.ts
@@ read
     } else {
-      // Thesis §6.4, steps 1 and 2: a new leader's commitIndex may be too low until its no-op is committed.
-      reads.add(id, operation, Math.max(node.commitIndex, node.noOpIndex));
+      tookEffect();
+      reads.serveAtOnce('read-index', id, operation);
     }
`,
    kill: {
      nemesis: 'partition:shape=isolate-leader,duration=2s,interval=2s',
      options: { checkQuorum: false },
      workload: 'register:reads=0.9',
      load: { concurrency: 30 },
      noticedBy: 'history',
      steps: { rule: 'ReadIndex' },
    },
  },
  {
    name: 'read-index-before-term-commit',
    summary: 'a new leader serves reads before it committed an entry of its term',
    origin: 'etcd-io/etcd issue #7331; tikv/tikv PR #6340; Raft thesis §6.4',
    patch: `
--- src/consensus/raft/clients.ts
@@ read
     } else {
-      // Thesis §6.4, steps 1 and 2: a new leader's commitIndex may be too low until its no-op is committed.
-      reads.add(id, operation, Math.max(node.commitIndex, node.noOpIndex));
+      if (node.commitIndex < node.noOpIndex) tookEffect();
+      reads.add(id, operation, node.commitIndex);
     }
`,
    kill: { ...BUSY_NEW_LEADERS, noticedBy: 'history', steps: { rule: 'ReadIndex' } },
  },
  {
    name: 'read-index-no-wait-for-apply',
    summary: 'a confirmed read does not wait until its index is applied',
    origin: 'Raft thesis §6.4 step 4; etcd-io/etcd issue #13464; openraft change-log 89bb48f8',
    patch: `
--- src/consensus/raft/reads.ts
@@ serve
       if (round > this.confirmedRound) break;
-      if (readIndex > this.node.lastApplied()) break;
+      if (readIndex > this.node.lastApplied()) tookEffect();
       ready++;
`,
    kill: { ...BUSY_NEW_LEADERS, noticedBy: 'trace', steps: { rule: 'ReadIndex' } },
  },
  {
    name: 'read-index-old-heartbeat-acks',
    summary: 'a leader confirms a read with answers to messages that it sent before the read arrived',
    origin: 'etcd-io/etcd issue #20418; etcd-io/raft PR #397',
    patch: `
--- src/consensus/raft/reads.ts
@@ recordEcho
   recordEcho(progress: Progress, { round, sentAtUs }: LeaderStamp): void {
-    if (round !== NO_ROUND) progress.recordEcho(round, sentAtUs);
+    if (round === NO_ROUND) return;
+    const confirmsLaterRead = round < (this.pending.at(-1)?.round ?? 0) && tookEffect();
+    progress.recordEcho(confirmsLaterRead ? this.round : round, sentAtUs);
   }
`,
    kill: {
      nemesis: 'packet:kind=delay,delay=1s,links=one-node,duration=3s,interval=1s',
      nodes: 3,
      options: { checkQuorum: false },
      workload: 'register:reads=0.8',
      load: { concurrency: 30, operationTimeoutMs: 8000 },
      noticedBy: 'history',
      steps: { rule: 'ReadIndex' },
    },
  },
  {
    name: 'read-index-former-round-echoed',
    summary:
      'a rejection echoes the heartbeat number of an earlier term, so a restarted leader can mistake it for an answer to its latest heartbeat',
    origin: 'a bug in the reference Raft, found by reading the code',
    patch: `
--- src/consensus/raft/follower.ts
@@ roundOf
   roundOf({ term, round }: AppendEntries | InstallSnapshot): number {
-    return term === this.node.currentTerm ? round : NO_ROUND;
+    if (term !== this.node.currentTerm) tookEffect();
+    return round;
   }
`,
    kill: {
      nemesis: 'pause:target=leader',
      options: { checkQuorum: false },
      noticedBy: 'steps',
      steps: { rule: 'RejectAppendEntriesRequest' },
    },
  },
  {
    name: 'lease-no-drift-bound',
    summary: "a leader's lease lasts longer than the voters wait before they elect a new leader",
    origin: 'Raft thesis §6.4.1; tikv/tikv issue #964',
    patch: `
--- src/consensus/raft/reads.ts
@@ Reads
   private readonly leaseUs: Micros;
+  private readonly longLeaseUs: Micros;
@@ constructor
     this.leaseUs = Math.floor(usFromMs(options.electionTimeoutMs) / options.clockDriftBound);
+    this.longLeaseUs = 2 * usFromMs(options.electionTimeoutMs);
   }
@@ holdsLease
     const start = this.quorum.agreed(nowUs, echoedSentAtUsOf);
-    return nowUs - start < this.leaseUs && !this.leaseGivenUp;
+    const holds = nowUs - start < this.longLeaseUs && !this.leaseGivenUp;
+    if (holds && nowUs - start >= this.leaseUs) tookEffect();
+    return holds;
   }
`,
    kill: {
      nemesis: 'partition:shape=isolate-leader,duration=2s,interval=2s',
      options: { reads: 'lease', heartbeatMs: 400 },
      workload: 'register:reads=0.9',
      load: { concurrency: 30 },
      seeds: 15,
      noticedBy: 'history',
      steps: { rule: 'LeaseRead', onlyIf: 'the leader has sent a message since its lease ended' },
    },
  },
  {
    name: 'lease-no-drift-margin',
    summary: 'a lease lasts a whole election timeout, with no margin for clocks that drift',
    origin: 'Raft thesis §6.4.1; tikv/tikv issue #964',
    patch: `
--- src/consensus/raft/reads.ts
@@ Reads
   private readonly leaseUs: Micros;
+  private readonly longLeaseUs: Micros;
@@ constructor
     this.leaseUs = Math.floor(usFromMs(options.electionTimeoutMs) / options.clockDriftBound);
+    this.longLeaseUs = usFromMs(options.electionTimeoutMs);
   }
@@ holdsLease
     const start = this.quorum.agreed(nowUs, echoedSentAtUsOf);
-    return nowUs - start < this.leaseUs && !this.leaseGivenUp;
+    const holds = nowUs - start < this.longLeaseUs && !this.leaseGivenUp;
+    if (holds && nowUs - start >= this.leaseUs) tookEffect();
+    return holds;
   }
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: 'partition:shape=isolate-leader,duration=1s,interval=500ms',
      options: { reads: 'lease', clockDriftBound: 2 },
      workload: 'register:reads=0.9',
      noticedBy: 'steps',
      steps: { rule: 'LeaseRead', onlyIf: 'the leader has sent a message since its lease ended' },
    },
  },
  {
    name: 'lease-without-vote-stickiness',
    summary: 'leaders answer reads by lease although voters do not wait for the lease to end',
    origin: 'tikv/raft-rs PR #141; Raft thesis §4.2.3, §6.4.1',
    patch: `
--- src/consensus/raft/election.ts
@@ handleRequestVote
     if (preVote) {
-      const granted =
-        term > node.currentTerm && !this.hearsFromLeader() && this.hasJoined() && this.isUpToDate(message);
+      const granted = term > node.currentTerm && this.hasJoined() && this.isUpToDate(message);
+      if (granted && this.hearsFromLeader()) tookEffect();
       node.send(from, { type: 'RequestVoteResponse', term: granted ? term : node.currentTerm, preVote, granted });
@@ handleRequestVote
     }
-    // Thesis §4.2.3: a node that hears from a leader neither votes nor adopts the candidate's term, except if that leader
-    // told the candidate to campaign.
-    if (term > node.currentTerm && (transfer || !this.hearsFromLeader())) node.becomeFollower(term, null);
+    if (term > node.currentTerm && !transfer && this.hearsFromLeader()) tookEffect();
+    if (term > node.currentTerm) node.becomeFollower(term, null);
     const free = node.votedFor === null || node.votedFor === from;
-    // A response can move this node to the candidate's term soon after the node has heard from the leader of an earlier
-    // term. It must not vote then either.
-    const sticks = !transfer && node.votedFor !== from && this.hearsFromLeader();
-    const granted = term === node.currentTerm && free && !sticks && this.hasJoined() && this.isUpToDate(message);
+    const granted = term === node.currentTerm && free && this.hasJoined() && this.isUpToDate(message);
     if (granted && node.votedFor !== from) {
`,
    kill: {
      nemesis: 'partition:shape=bridge',
      options: { reads: 'lease', preVote: false },
      noticedBy: 'trace',
      steps: {
        blind: 'the step check ignores timing; the safety rule knows when the voter last heard from its leader',
        safety: 'LeaderStickiness',
      },
    },
  },
  {
    name: 'lease-stickiness-to-later-terms-only',
    summary:
      'a node enters a later term because of a response, and then votes in that term although it has just heard from its leader',
    origin: 'a bug in the reference Raft, found by checking it against the specification',
    patch: `
--- src/consensus/raft/election.ts
@@ handleRequestVote
     const sticks = !transfer && node.votedFor !== from && this.hearsFromLeader();
-    const granted = term === node.currentTerm && free && !sticks && this.hasJoined() && this.isUpToDate(message);
+    const granted = term === node.currentTerm && free && this.hasJoined() && this.isUpToDate(message);
+    if (granted && sticks) tookEffect();
     if (granted && node.votedFor !== from) {
`,
    kill: {
      nemesis: 'partition:shape=bridge',
      options: { reads: 'lease', preVote: false },
      noticedBy: 'trace',
      notYet:
        'needs a rare order of events: a leader is cut off, a rejection moves a voter to a later term, and a candidate asks for its vote within one election timeout; test/unit/consensus/raft/reads.test.ts constructs it',
      steps: { blind: 'the step check ignores timing, so it cannot see that the voter had just heard from its leader' },
    },
  },
  {
    name: 'persist-commit-index-regress-read',
    summary: 'a node that leads after its restart serves reads at the commit index that it found on its disk',
    origin: 'etcd-io/raft PR #105',
    patch: `
--- src/consensus/raft/raft.ts
@@ Raft
   commitIndex = 0;
+  recoveredCommit: number | undefined;
   lastApplied = 0;
@@ start
     this.commitIndex = this.snapshot.index;
+    if (recovered.length > 0) this.recoveredCommit = this.commitIndex;
     this.lastApplied = this.snapshot.index;
--- src/consensus/raft/clients.ts
@@ read
-      reads.add(id, operation, Math.max(node.commitIndex, node.noOpIndex));
+      const trusts = node.commitIndex < node.noOpIndex && node.commitIndex === node.recoveredCommit && tookEffect();
+      reads.add(id, operation, trusts ? node.commitIndex : Math.max(node.commitIndex, node.noOpIndex));
     }
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: `${SLOW_LINKS},kill:target=all,duration=50ms,interval=600ms`,
      noticedBy: 'history',
      steps: { rule: 'ReadIndex' },
    },
  },
  {
    name: 'read-dirty-applied-at-append',
    summary: 'reads see commands that are appended but not committed',
    origin: 'Redis-Raft Jepsen report (aborted reads)',
    patch: `
--- src/consensus/raft/clients.ts
@@ answerRead
     const { node } = this;
-    node.reply(id, node.machine.answerRead(key));
+    const appended = node.log.slice(node.lastApplied + 1, node.log.lastIndex).flatMap(({ command }) => command ?? []);
+    let { machine } = node;
+    if (appended.some(({ operation }) => operation.key === key)) {
+      tookEffect();
+      machine = node.restore(machine.encode().data);
+      for (const command of appended) machine.apply(command);
+    }
+    node.reply(id, machine.answerRead(key));
   }
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: ISOLATED_LEADERS,
      options: { ...SHORT_TIMEOUTS, reads: 'lease', retries: false },
      noticedBy: 'history',
      steps: { blind: 'traces do not contain answers to clients' },
    },
  },
  {
    name: 'lease-wall-clock',
    summary: 'nodes measure leases and the time since the last leader contact with the wall clock, which may jump',
    origin: 'sofastack/sofa-jraft issue #24; tikv/tikv issue #964',
    patch: `
--- src/consensus/node/host.ts
@@ nowUs
   private nowUs(): Micros {
-    return this.ports.clock.nowUs();
+    return Math.round(this.ports.clock.wallMs() * 1000);
   }
--- src/consensus/raft/raft.ts
@@ begin
   private begin(nowUs: Micros): void {
+    if (nowUs < this.nowUs) tookEffect();
     this.nowUs = nowUs;
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: `clock:kind=jump,target=all,duration=300ms,interval=200ms,${ISOLATED_LEADERS}`,
      options: { ...SHORT_TIMEOUTS, reads: 'lease' },
      noticedBy: 'availability',
      steps: { blind: 'the step check ignores timing' },
    },
  },
  {
    name: 'lease-checked-before-pause',
    summary:
      'a leader checks its lease against the time of its latest heartbeat instead of the current time, so the lease outlasts a process pause',
    origin: 'hashicorp/raft issue #603; tikv/tikv issue #964',
    patch: `
--- src/consensus/raft/reads.ts
@@ Reads
   private readonly leaseUs: Micros;
+  tickUs: Micros = 0;
@@ holdsLease
     const start = this.quorum.agreed(nowUs, echoedSentAtUsOf);
-    return nowUs - start < this.leaseUs && !this.leaseGivenUp;
+    if (this.leaseGivenUp) return false;
+    return nowUs - start < this.leaseUs || (this.tickUs - start < this.leaseUs && tookEffect());
   }
--- src/consensus/raft/replication.ts
@@ heartbeatTimerFired
     node.emit({ kind: 'set-timer', timer: HEARTBEAT_TIMER, afterUs: node.heartbeatUs });
+    node.reads.tickUs = node.nowUs;
     if (node.options.checkQuorum && !this.hearsFromMajority()) {
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: 'pause:target=leader,resume=requests-first,duration=700ms,interval=300ms',
      options: { ...SHORT_TIMEOUTS, reads: 'lease', roaming: true },
      load: { ...BRIEF_RUN.load, concurrency: 40 },
      noticedBy: 'history',
      steps: { rule: 'LeaseRead', onlyIf: 'the leader has sent a message since its lease ended' },
    },
  },
  {
    name: 'lease-forgotten-by-restarted-voter',
    summary: 'a node votes at once after its restart, although it may have renewed the lease of a leader just before',
    origin: 'Raft thesis §6.4.1',
    patch: `
--- src/consensus/raft/raft.ts
@@ start
     });
-    // Just before the crash, this node may have heard from a leader that still relies on its lease. The records do not
-    // show this. So the node behaves as if it had just heard from a leader: it waits for an election timeout before it
-    // votes.
-    if (recovered.length > 0) this.heardFromLeaderUs = nowUs;
+    if (recovered.length > 0) tookEffect();
     this.election.restartElectionTimer();
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: `${ISOLATED_LEADERS},kill:target=one,duration=1ms,interval=60ms`,
      options: { ...SHORT_TIMEOUTS, reads: 'lease' },
      noticedBy: 'trace',
      steps: { blind: 'the step check ignores timing' },
    },
  },
];
