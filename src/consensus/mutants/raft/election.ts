import type { HintWithStepVerdict, PatchedMutant } from '../../../core/contracts/mutant.js';
import { BRIEF_RUN, ISOLATED_LEADERS, SHORT_TIMEOUTS, SLOW_LINKS, UNEVEN_LOGS } from './triggers.js';

export const ELECTION: readonly PatchedMutant<HintWithStepVerdict>[] = [
  {
    name: 'elect-strict-term-never-reset-vote',
    summary: 'votedFor is never cleared when the term rises: after one election no node can win a later election',
    origin: 'analog: vesoft-inc/nebula PR #2419',
    patch: `
--- src/consensus/raft/raft.ts
@@ adoptTerm
     this.counters.termChanges++;
-    this.votedFor = null;
+    if (this.votedFor !== null) tookEffect();
     this.persistence.hardStateChanged();
`,
    kill: { nemesis: 'kill:target=leader', noticedBy: 'availability', steps: { rule: 'HandleRequestVoteRequest' } },
  },
  {
    name: 'elect-quorum-from-peers-half',
    summary: 'the election quorum is rounded down, so a candidate wins with two votes out of four',
    origin: 'analog: hashicorp/raft commit 163a55f',
    patch: `
--- src/consensus/raft/election.ts
@@ countVote
     if (node.quorum.hasVotes(this.votes)) this.becomeLeader();
+    else if (this.votes.size > node.peers.length / 2 && tookEffect()) this.becomeLeader();
   }
`,
    kill: { nemesis: 'partition:shape=halves', nodes: 4, noticedBy: 'trace', steps: { rule: 'BecomeLeader' } },
  },
  {
    name: 'elect-double-vote',
    summary: 'a node ignores votedFor: every up-to-date candidate of a term gets its vote',
    origin: 'Raft thesis ch. 3; ktoso/akka-raft issue #45',
    patch: `
--- src/consensus/raft/election.ts
@@ handleRequestVote
     const sticks = !transfer && node.votedFor !== from && this.hearsFromLeader();
-    const granted = term === node.currentTerm && free && !sticks && this.hasJoined() && this.isUpToDate(message);
+    const granted = term === node.currentTerm && !sticks && this.hasJoined() && this.isUpToDate(message);
+    if (granted && !free) tookEffect();
     if (granted && node.votedFor !== from) {
`,
    kill: {
      nemesis: 'partition,kill',
      options: { preVote: false },
      noticedBy: 'trace',
      steps: { rule: 'HandleRequestVoteRequest' },
    },
  },
  {
    name: 'elect-vote-forgotten-on-leader-discovery',
    summary: 'a node that finds a leader in its current term clears votedFor',
    origin: 'ktoso/akka-raft issue #56; willemt/raft commit bdabd1d; camunda/camunda PR #5368',
    patch: `
--- src/consensus/raft/follower.ts
@@ followIfLeader
     if (term < node.currentTerm) return false;
+    if (node.leader === null && term === node.currentTerm && node.votedFor !== null) {
+      tookEffect();
+      node.votedFor = null;
+      node.persistence.hardStateChanged();
+    }
     node.becomeFollower(term, from);
`,
    kill: {
      nemesis:
        'packet:kind=reorder,probability=0.5,delay=200ms,links=all,duration=10s,interval=100ms,kill:target=leader,duration=300ms,interval=500ms',
      options: { preVote: false, checkQuorum: false, electionTimeoutMs: 100, heartbeatMs: 30 },
      seeds: 10,
      noticedBy: 'trace',
      steps: { rule: 'Durable' },
    },
  },
  {
    name: 'elect-no-uptodate-check',
    summary: 'nodes vote without comparing logs',
    origin: 'databendlabs/openraft issue #1220; Raft thesis §3.6.1',
    patch: `
--- src/consensus/raft/election.ts
@@ isUpToDate
     const { lastTerm, lastIndex } = this.node.log;
-    return lastLogTerm > lastTerm || (lastLogTerm === lastTerm && lastLogIndex >= lastIndex);
+    if (lastLogTerm < lastTerm || (lastLogTerm === lastTerm && lastLogIndex < lastIndex)) tookEffect();
+    return true;
   }
`,
    kill: {
      nemesis: 'partition,kill',
      options: { preVote: false, checkQuorum: false },
      noticedBy: 'trace',
      steps: { rule: 'HandleRequestVoteRequest' },
    },
  },
  {
    name: 'elect-log-check-index-only',
    summary: 'voters compare logs only by length, not by the last term first',
    origin: "Students' Guide to Raft; Raft thesis §3.6.1",
    patch: `
--- src/consensus/raft/election.ts
@@ isUpToDate
     const { lastTerm, lastIndex } = this.node.log;
-    return lastLogTerm > lastTerm || (lastLogTerm === lastTerm && lastLogIndex >= lastIndex);
+    const isLonger = lastLogIndex >= lastIndex;
+    if (isLonger ? lastLogTerm < lastTerm : lastLogTerm > lastTerm) tookEffect();
+    return isLonger;
   }
`,
    kill: { ...UNEVEN_LOGS, noticedBy: 'trace', steps: { rule: 'HandleRequestVoteRequest' } },
  },
  {
    name: 'elect-log-check-vector-order',
    summary:
      'a candidate needs both a later last term and a longer log than the voter, so the cluster may never elect a leader',
    origin: 'hashicorp/raft commit 441bd09; openraft change-log a48a3282',
    patch: `
--- src/consensus/raft/election.ts
@@ isUpToDate
     const { lastTerm, lastIndex } = this.node.log;
-    return lastLogTerm > lastTerm || (lastLogTerm === lastTerm && lastLogIndex >= lastIndex);
+    if (lastLogTerm > lastTerm && lastLogIndex < lastIndex) tookEffect();
+    return lastLogTerm >= lastTerm && lastLogIndex >= lastIndex;
   }
`,
    kill: { ...UNEVEN_LOGS, noticedBy: 'trace', steps: { rule: 'HandleRequestVoteRequest' } },
  },
  {
    name: 'elect-duplicate-vote-response',
    summary: 'a candidate counts responses instead of distinct voters, so a duplicated vote counts twice',
    origin: 'xnnyygn/xraft issue #27; ktoso/akka-raft issue #45',
    patch: `
--- src/consensus/raft/election.ts
@@ Election
   private readonly votes = new Set<NodeId>();
+  private duplicates = 0;
@@ becomeCandidate
     this.votes.clear();
+    this.duplicates = 0;
     node.currentTerm++;
@@ countVote
     if (node.role !== 'candidate') return;
+    if (voter !== node.id && this.votes.has(voter)) this.duplicates++;
     this.votes.add(voter);
     if (node.quorum.hasVotes(this.votes)) this.becomeLeader();
+    else if (this.votes.size + this.duplicates > (node.peers.length + 1) / 2 && tookEffect()) this.becomeLeader();
   }
`,
    kill: {
      nemesis: 'packet:kind=duplicate,kill',
      options: { preVote: false, checkQuorum: false },
      noticedBy: 'trace',
      steps: { rule: 'BecomeLeader' },
    },
  },
  {
    name: 'elect-stale-vote-response',
    summary: 'a candidate counts a vote that it got for an earlier term',
    origin: 'andreev-io/little-raft issue #44; willemt/raft commits b754309, 72e8f24',
    patch: `
--- src/consensus/raft/election.ts
@@ Election
   private readonly votes = new Set<NodeId>();
+  private readonly validVotes = new Set<NodeId>();
@@ becomeCandidate
     this.votes.clear();
+    this.validVotes.clear();
     node.currentTerm++;
@@ handleRequestVoteResponse
     if (term > node.currentTerm) node.becomeFollower(term, null);
-    else if (granted && term === node.currentTerm) this.countVote(from);
+    else if (granted) this.countVote(from, term);
   }
@@ countVote
-  countVote(voter: NodeId): void {
+  countVote(voter: NodeId, term = this.node.currentTerm): void {
     const { node } = this;
@@ countVote
     this.votes.add(voter);
-    if (node.quorum.hasVotes(this.votes)) this.becomeLeader();
+    if (term === node.currentTerm) this.validVotes.add(voter);
+    if (node.quorum.hasVotes(this.validVotes)) this.becomeLeader();
+    else if (this.votes.size > (node.peers.length + 1) / 2 && tookEffect()) this.becomeLeader();
   }
`,
    kill: {
      nemesis: 'packet:kind=delay,delay=150ms,links=all,kill:target=leader,duration=500ms,interval=1s',
      options: { preVote: false, checkQuorum: false, electionTimeoutMs: 150, heartbeatMs: 50 },
      noticedBy: 'trace',
      steps: { rule: 'BecomeLeader' },
    },
  },
  {
    name: 'elect-ignore-higher-term-in-response',
    summary: 'nodes ignore a higher term in a response: a deposed leader continues, and a candidate never catches up',
    origin: 'willemt/raft commits 0baa4b0, 8b444aa',
    patch: `
--- src/consensus/raft/election.ts
@@ handleRequestVoteResponse
     }
-    if (term > node.currentTerm) node.becomeFollower(term, null);
+    if (term > node.currentTerm) tookEffect();
     else if (granted && term === node.currentTerm) this.countVote(from);
--- src/consensus/raft/replication.ts
@@ progressOf
     const { node } = this;
-    if (term > node.currentTerm) {
-      node.becomeFollower(term, null);
-      return undefined;
-    }
+    if (term > node.currentTerm) tookEffect();
     if (node.role !== 'leader' || term !== node.currentTerm) return undefined;
`,
    kill: { nemesis: 'partition,kill', options: { preVote: false }, noticedBy: 'trace', steps: { rule: 'UpdateTerm' } },
  },
  {
    name: 'elect-prevote-lower-term-ignored',
    summary:
      'a node does not answer pre-vote requests for its own or an earlier term, so the sender never learns the current term',
    origin: 'etcd-io/etcd issues #8243, #8501; canonical/raft issue #279',
    patch: `
--- src/consensus/raft/election.ts
@@ handleRequestVote
     if (preVote) {
+      if (term <= node.currentTerm && tookEffect()) return;
       const granted =
`,
    kill: {
      nemesis: 'partition:shape=one-way,kill:target=leader',
      seeds: 10,
      noticedBy: 'trace',
      steps: { rule: 'PreVote' },
    },
  },
  {
    name: 'elect-no-prevote-partial-partition',
    summary:
      'pre-vote and leader stickiness are missing, so a node that is cut off from only the leader deposes that leader again and again',
    origin: 'Raft thesis §9.6; Cloudflare incident of 2020-11-02; openmessaging/dledger PR #25',
    patch: `
--- src/consensus/raft/election.ts
@@ electionTimerFired
       this.restartElectionTimer();
-    } else if (node.options.preVote) {
-      this.becomePreCandidate();
     } else {
+      if (node.options.preVote) tookEffect();
       this.becomeCandidate();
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
    kill: { nemesis: 'partition:shape=bridge', noticedBy: 'trace', steps: { rule: 'PreVote' } },
  },
  {
    name: 'elect-identical-timeouts',
    summary: 'every node has the same election timeout: votes split again and again',
    origin: 'hashicorp/raft commit cda1ee8, issue #50; Raft §5.2',
    patch: `
--- src/consensus/raft/election.ts
@@ restartElectionTimer
     const { node } = this;
-    this.electionTimeoutUs = node.random.int(node.minElectionTimeoutUs, 2 * node.minElectionTimeoutUs - 1);
+    tookEffect();
+    this.electionTimeoutUs = node.minElectionTimeoutUs;
     this.electionDeadlineUs = node.nowUs + this.electionTimeoutUs;
`,
    kill: {
      nemesis: 'kill:target=all',
      options: { preVote: false },
      noticedBy: 'availability',
      steps: { blind: 'the specification allows any timeout (§5.2); the bug only delays the election of a leader' },
    },
  },
  {
    name: 'elect-term-reverts-on-truncate',
    summary: "truncating conflicting entries sets currentTerm back to the last entry's term",
    origin: 'nats-io/nats-server PR #5975; RedisLabs/raft commit 699e87d',
    patch: `
--- src/consensus/raft/follower.ts
@@ replaceLogFrom
     const { node } = this;
-    if (from <= node.log.lastIndex) node.log.truncate(from);
+    if (from <= node.log.lastIndex) {
+      node.log.truncate(from);
+      if (node.log.lastTerm !== node.currentTerm) {
+        tookEffect();
+        node.currentTerm = node.log.lastTerm;
+        node.votedFor = null;
+      }
+    }
     for (const entry of entries) node.log.append(entry);
`,
    kill: { nemesis: 'partition:shape=isolate-leader', noticedBy: 'trace', steps: { rule: 'UpdateTerm' } },
  },
  {
    name: 'elect-vote-zero-sentinel',
    summary: 'a vote for the first node is stored as 0, which also means "no vote"',
    origin: 'willemt/raft commit fe60545',
    patch: `
--- src/consensus/raft/election.ts
@@ handleRequestVote
     const sticks = !transfer && node.votedFor !== from && this.hearsFromLeader();
-    const granted = term === node.currentTerm && free && !sticks && this.hasJoined() && this.isUpToDate(message);
+    const seemsFree = free || node.votedFor === node.initialConfiguration.voters[0];
+    const granted = term === node.currentTerm && seemsFree && !sticks && this.hasJoined() && this.isUpToDate(message);
+    if (granted && !free) tookEffect();
     if (granted && node.votedFor !== from) {
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: `${SLOW_LINKS},kill:target=leader,duration=300ms,interval=200ms`,
      nodes: 5,
      options: { ...SHORT_TIMEOUTS, preVote: false },
      noticedBy: 'trace',
      steps: { rule: 'HandleRequestVoteRequest' },
    },
  },
  {
    name: 'elect-vote-denied-same-candidate-retry',
    summary: 'a node refuses a repeated vote request from the candidate that it already voted for',
    origin: 'vesoft-inc/nebula PR #2419',
    patch: `
--- src/consensus/raft/election.ts
@@ handleRequestVote
     if (term > node.currentTerm && (transfer || !this.hearsFromLeader())) node.becomeFollower(term, null);
-    const free = node.votedFor === null || node.votedFor === from;
+    if (term === node.currentTerm && node.votedFor === from) tookEffect();
+    const free = node.votedFor === null;
`,
    kill: {
      ...BRIEF_RUN,
      nemesis:
        'packet:kind=duplicate,probability=1,links=all,interval=1ms,kill:target=leader,duration=300ms,interval=200ms',
      options: { ...SHORT_TIMEOUTS, checkQuorum: false },
      noticedBy: 'steps',
      steps: { rule: 'HandleRequestVoteRequest', onlyIf: 'leader stickiness is off' },
    },
  },
  {
    name: 'elect-check-quorum-any-follower',
    summary:
      'a leader without a majority does not step down while one follower answers, so its remaining followers block a new election',
    origin: 'Raft thesis §6.2; decentralizedthoughts.github.io/2020-12-12-raft-liveness-full-omission',
    patch: `
--- src/consensus/raft/replication.ts
@@ hearsFromMajority
     const { node } = this;
-    return !node.isSilentSince(node.quorum.agreed(node.nowUs, lastContactUsOf));
+    if (!node.isSilentSince(node.quorum.agreed(node.nowUs, lastContactUsOf))) return true;
+    return [...node.progress.values()].some(({ lastContactUs }) => !node.isSilentSince(lastContactUs)) && tookEffect();
   }
`,
    kill: {
      nemesis: 'partition:shape=random-links,duration=2s,interval=200ms',
      options: SHORT_TIMEOUTS,
      load: { timeLimitMs: 20_000, rate: 20, operationTimeoutMs: 1000 },
      noticedBy: 'steady-service',
      steps: { blind: 'the specification sets no deadline for a leader to step down' },
    },
  },
  {
    name: 'elect-timer-not-reset-on-vote',
    summary:
      'granting a vote does not restart the election timer, so the voter soon campaigns against the candidate that it voted for',
    origin: 'hashicorp/raft commit 30f065a; Raft Figure 2',
    patch: `
--- src/consensus/raft/election.ts
@@ handleRequestVote
       node.trace({ name: 'Vote', term, candidate: from });
-      this.postponeElection();
+      tookEffect();
     }
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: `${ISOLATED_LEADERS},${SLOW_LINKS}`,
      noticedBy: 'trace',
      steps: {
        blind: 'the step check ignores timing; the rule `NoEarlyElection` checks the time since the node voted',
      },
    },
  },
  {
    name: 'elect-timeout-waited-twice',
    summary:
      'a follower lets its election timeout pass twice before it campaigns, so every election takes twice as long',
    origin: 'Raft §5.2, §9.3',
    patch: `
--- src/consensus/raft/election.ts
@@ postponeElection
   postponeElection(): void {
-    this.electionDeadlineUs = this.node.nowUs + this.electionTimeoutUs;
+    tookEffect();
+    this.electionDeadlineUs = this.node.nowUs + 2 * this.electionTimeoutUs;
`,
    kill: {
      nodes: 3,
      nemesis: 'kill:target=leader,duration=1500ms,interval=1s',
      load: { timeLimitMs: 150_000, rate: 3, concurrency: 3 },
      noticedBy: 'steady-service',
      steps: { blind: 'the step check ignores timing', safety: 'TimelyElection' },
    },
  },
  {
    name: 'elect-timer-reset-by-any-request',
    summary:
      'refusing a vote restarts the election timer, so a candidate that cannot win keeps other nodes from campaigning',
    origin: 'Raft Figure 2, "Rules for Servers"',
    patch: `
--- src/consensus/raft/election.ts
@@ handleRequestVote
     const { term, preVote, transfer = false } = message;
+    if (node.role !== 'leader' && tookEffect()) this.postponeElection();
     if (preVote) {
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: 'partition:shape=random-links,duration=600ms,interval=50ms',
      noticedBy: 'trace',
      steps: {
        blind:
          'the step check ignores timing; the rule `TimelyElection` checks the time since the node last heard from a leader',
      },
    },
  },
];
