import type { HintWithStepVerdict, PatchedMutant } from '../../../core/contracts/mutant.js';
import {
  BRIEF_RUN,
  ISOLATED_LEADERS,
  JOINT_SHRINKS,
  LEADER_LEAVES,
  LOSSY_JOINS,
  SHORT_TIMEOUTS,
  SLOW_LINKS,
} from './triggers.js';

export const MEMBERSHIP: readonly PatchedMutant<HintWithStepVerdict>[] = [
  {
    name: 'member-change-before-term-commit',
    summary: 'a new leader changes the configuration before it has committed an entry of its term',
    origin: 'Ongaro, "bug in single-server membership changes", raft-dev, 2015-07-10',
    patch: `
--- src/consensus/raft/membership.ts
@@ changeConfiguration
     if (log.configurationIndex > commitIndex) return;
-    if (commitIndex < node.noOpIndex) return;
     const next =
@@ changeConfiguration
     if (next === undefined) return;
+    if (commitIndex < node.noOpIndex) tookEffect();
     node.counters.membershipChanges++;
`,
    kill: {
      nemesis: 'membership:change=deposed,duration=1s,interval=500ms',
      noticedBy: 'steps',
      steps: { rule: 'ChangeConfiguration' },
    },
  },
  {
    name: 'member-changes-overlap',
    summary: 'a leader changes the configuration again before the last change is committed',
    origin: 'Raft thesis §4.1; hashicorp/raft issue #84',
    patch: `
--- src/consensus/raft/membership.ts
@@ changeConfiguration
     if (node.role !== 'leader' || node.leadershipTransfer.isTransferring) return;
-    if (log.configurationIndex > commitIndex) return;
+    if (log.configurationIndex > commitIndex && configuration.next !== undefined) return;
     if (commitIndex < node.noOpIndex) return;
@@ changeConfiguration
     if (next === undefined) return;
+    if (log.configurationIndex > commitIndex) tookEffect();
     node.counters.membershipChanges++;
`,
    kill: {
      nemesis: 'membership:change=two,duration=1s,interval=500ms',
      noticedBy: 'steps',
      steps: { rule: 'ChangeConfiguration' },
    },
  },
  {
    name: 'member-removed-leader-counts-itself',
    summary: 'a leader that removes itself still counts its own copy of an entry',
    origin: 'Raft thesis §4.2.2',
    patch: `
--- src/consensus/raft/quorum.ts
@@ agreed
       let filled = 0;
-      if (hasSelf) scratch[filled++] = own;
+      if (!hasSelf) tookEffect();
+      scratch[filled++] = own;
       for (const voter of progress) scratch[filled++] = of(voter);
`,
    kill: {
      nemesis: 'membership:change=leader,duration=1s,interval=500ms',
      noticedBy: 'trace',
      steps: { rule: 'AdvanceCommitIndex' },
    },
  },
  {
    name: 'member-learner-decides',
    summary: "a learner's votes and acknowledgements count toward a majority",
    origin: 'Raft thesis §4.2.1',
    patch: `
--- src/consensus/raft/configuration.ts
@@ electoratesOf
 export function electoratesOf(
-  { voters, next }: Configuration,
+  { voters, next, learners = [] }: Configuration,
   self: NodeId,
@@ electoratesOf
   return (next === undefined ? [voters] : [voters, next]).map((list) => ({
-    voters: list,
+    voters: [...list, ...learners],
     majority: majority(list.length),
-    hasSelf: list.includes(self),
-    progress: list.flatMap((id) => progress.get(id) ?? []),
+    hasSelf: [...list, ...learners].includes(self),
+    progress: [...list, ...learners].flatMap((id) => progress.get(id) ?? []),
   }));
--- src/consensus/raft/quorum.ts
@@ count
   count(configuration: Configuration, progress: ReadonlyMap<NodeId, Progress>): void {
+    if (configuration.learners !== undefined) tookEffect();
     this.electorates = electoratesOf(configuration, this.self, progress);
--- src/consensus/raft/membership.ts
@@ useConfiguration
     node.configuration = configuration;
-    node.peers = votersOf(configuration).filter((voter) => voter !== node.id);
+    node.peers = membersOf(configuration).filter((voter) => voter !== node.id);
     if (node.role === 'leader') this.followMembers();
`,
    kill: {
      nemesis: 'membership:change=replace,duration=1s,interval=500ms',
      noticedBy: 'steps',
      steps: { rule: 'ReadIndex' },
    },
  },
  {
    name: 'member-snapshot-omits-configuration',
    summary: 'a snapshot does not contain the configuration, so a node returns to the initial configuration',
    origin: 'Raft thesis §5.1',
    patch: `
--- src/consensus/raft/compaction.ts
@@ takeSnapshot
     const configuration = node.log.configurationAt(index);
-    node.snapshot = { index, term, data, ...(configuration && { configuration }) };
+    if (configuration !== undefined) tookEffect();
+    node.snapshot = { index, term, data };
     node.log.snapshotTaken(index, configuration);
`,
    kill: {
      nemesis: 'membership:duration=2s,interval=500ms,kill:duration=500ms,interval=500ms',
      options: { snapshotEntries: 20, trailingEntries: 5 },
      noticedBy: 'trace',
      steps: { rule: 'InstallSnapshot' },
    },
  },
  {
    name: 'member-uses-committed-configuration',
    summary: 'a node uses the latest configuration that it knows to be committed, not the latest in its log',
    origin: 'Raft thesis §4.1',
    patch: `
--- src/consensus/raft/membership.ts
@@ useConfiguration
     const { node } = this;
-    const configuration = node.log.configuration ?? node.initialConfiguration;
+    if (node.log.configurationIndex > node.commitIndex) tookEffect();
+    const configuration = node.log.configurationAt(node.commitIndex) ?? node.initialConfiguration;
     if (configuration === node.configuration && node.quorum.isCounted) return;
--- src/consensus/raft/commitment.ts
@@ advanceCommit
     this.applyCommitted();
+    node.membership.useConfiguration();
     if (index - node.snapshot.index >= node.options.snapshotEntries)
`,
    kill: {
      nemesis: 'membership:duration=1s,interval=500ms',
      noticedBy: 'trace',
      steps: { rule: 'AdvanceCommitIndex' },
    },
  },
  {
    name: 'storage-wiped-node-votes',
    summary: 'a node that returns with an empty disk votes and campaigns at once',
    origin: 'nats-io/nats-server PR #7038; camunda/camunda PR #30290',
    patch: `
--- src/consensus/raft/election.ts
@@ hasJoined
     const { node } = this;
-    return node.log.lastIndex >= node.joinedIndex;
+    if (node.log.lastIndex < node.joinedIndex) tookEffect();
+    return true;
   }
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: LOSSY_JOINS,
      noticedBy: 'steps',
      steps: { rule: 'LearnersFollow', onlyIf: 'the node then votes or campaigns' },
    },
  },
  {
    name: 'member-direct-swap',
    summary: 'several voters change in one entry, without joint consensus',
    origin: 'Raft thesis §4.1, §4.3',
    patch: `
--- src/consensus/raft/membership-requests.ts
@@ next
     const hasSameVoters = next.voters.length === current.voters.length && next.voters.every(isIn(current.voters));
-    return isJoint && !hasSameVoters ? joint(current, next, this.holdsJoint) : next;
+    if (isJoint && !hasSameVoters) tookEffect();
+    return next;
   }
`,
    kill: {
      ...JOINT_SHRINKS,
      noticedBy: 'steps',
      steps: { rule: 'ChangeConfiguration', onlyIf: 'more than one voter changes' },
    },
  },
  {
    name: 'member-joint-union-quorum',
    summary:
      'in joint consensus, a single majority of all voters is enough, instead of separate majorities of the old and the new voters',
    origin: 'microsoft/CCF issue #3948',
    patch: `
--- src/consensus/raft/quorum.ts
@@ count
   count(configuration: Configuration, progress: ReadonlyMap<NodeId, Progress>): void {
-    this.electorates = electoratesOf(configuration, this.self, progress);
+    const { voters, next } = configuration;
+    const united = next && tookEffect() ? { voters: [...new Set([...voters, ...next])] } : configuration;
+    this.electorates = electoratesOf(united, this.self, progress);
   }
`,
    kill: {
      ...JOINT_SHRINKS,
      noticedBy: 'trace',
      steps: { rule: 'AdvanceCommitIndex', onlyIf: 'the entry lacks a majority of either the old or the new voters' },
    },
  },
  {
    name: 'member-config-not-rolled-back',
    summary: 'a node keeps using a configuration whose entry was overwritten',
    origin: 'canonical/raft issue #250',
    patch: `
--- src/consensus/raft/follower.ts
@@ replaceLogFrom
     node.trace({ name: 'Append', term: node.currentTerm, from, entries });
-    node.membership.useConfiguration();
+    const latest = node.log.configuration ?? node.initialConfiguration;
+    if (latest !== node.configuration && node.log.configurationIndex < from) tookEffect();
+    else node.membership.useConfiguration();
   }
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: `membership:change=two,duration=50ms,interval=50ms,partition:shape=leader-minority,duration=250ms,interval=50ms,${SLOW_LINKS}`,
      nodes: 5,
      seeds: 30,
      noticedBy: 'steps',
      steps: { rule: 'LearnersFollow', onlyIf: 'the node campaigns before the next configuration arrives' },
    },
  },
  {
    name: 'member-new-leader-ignores-uncommitted-config',
    summary: 'a new leader ignores the uncommitted configuration in its log',
    origin: 'eBay/NuRaft PR #67',
    patch: `
--- src/consensus/raft/membership.ts
@@ useConfiguration
     const { node } = this;
-    const configuration = node.log.configuration ?? node.initialConfiguration;
+    const { log } = node;
+    const isInherited = node.role === 'leader' && log.termAt(log.configurationIndex) !== node.currentTerm;
+    const waits = isInherited && log.configurationIndex > node.commitIndex && tookEffect();
+    const configuration =
+      (waits ? log.configurationAt(node.commitIndex) : log.configuration) ?? node.initialConfiguration;
     if (configuration === node.configuration && node.quorum.isCounted) return;
--- src/consensus/raft/election.ts
@@ becomeLeader
     node.progress.clear();
+    node.membership.useConfiguration();
     node.membership.followMembers();
--- src/consensus/raft/commitment.ts
@@ advanceCommit
     this.applyCommitted();
+    node.membership.useConfiguration();
     if (index - node.snapshot.index >= node.options.snapshotEntries)
`,
    kill: {
      ...LEADER_LEAVES,
      noticedBy: 'trace',
      steps: { rule: 'AdvanceCommitIndex', onlyIf: 'the entry lacks a majority in the latest configuration' },
    },
  },
  {
    name: 'member-removed-leader-never-steps-down',
    summary: 'a leader whose removal is committed refuses clients, but keeps sending heartbeats',
    origin: 'etcd-io/etcd issue #11038',
    patch: `
--- src/consensus/raft/membership.ts
@@ configurationCommitted
     if (!isCommitted || node.quorum.hasSelf) this.changeConfiguration();
-    else node.becomeFollower(node.currentTerm, null);
+    else tookEffect();
   }
--- src/consensus/raft/clients.ts
@@ request
     const needsLeader = !isRead || reads !== 'follower';
-    if (node.leadershipTransfer.isTransferring && needsLeader) node.reply(id, { type: 'redirect', leader: null });
+    const isRemoved = !node.quorum.hasSelf && node.log.configurationIndex <= node.commitIndex;
+    if (isRemoved) node.reply(id, { type: 'redirect', leader: null });
+    else if (node.leadershipTransfer.isTransferring && needsLeader) node.reply(id, { type: 'redirect', leader: null });
     else if (isRead) this.read(id, operation);
`,
    kill: { ...LEADER_LEAVES, noticedBy: 'availability', steps: { rule: 'RemovedLeaderStepsDown' } },
  },
  {
    name: 'member-remove-deletes-raft-state',
    summary: 'a node that learns of its removal erases its term, vote and log',
    origin: 'Jepsen on RethinkDB 2.2.3',
    patch: `
--- src/consensus/raft/membership.ts
@@
 import type { Raft } from './raft.js';
+import { NO_SNAPSHOT } from './records.js';
@@ configurationCommitted
     if (!isCommitted || node.quorum.hasSelf) this.changeConfiguration();
-    else node.becomeFollower(node.currentTerm, null);
+    else {
+      node.becomeFollower(node.currentTerm, null);
+      tookEffect();
+      node.currentTerm = 0;
+      node.votedFor = null;
+      node.compaction.installSnapshot(NO_SNAPSHOT);
+      node.follower.replaceLogFrom(1, []);
+    }
   }
--- src/consensus/raft/compaction.ts
@@ installSnapshot
-  private installSnapshot(snapshot: Snapshot): void {
+  installSnapshot(snapshot: Snapshot): void {
     const { node } = this;
--- src/consensus/raft/follower.ts
@@ replaceLogFrom
-  private replaceLogFrom(from: number, entries: readonly Entry[]): void {
+  replaceLogFrom(from: number, entries: readonly Entry[]): void {
     const { node } = this;
`,
    kill: { ...LEADER_LEAVES, noticedBy: 'trace', steps: { rule: 'UpdateTerm' } },
  },
  {
    name: 'member-promote-lagging-learner',
    summary: 'a learner becomes a voter before it has caught up',
    origin: 'Raft thesis §4.2.1',
    patch: `
--- src/consensus/raft/membership-requests.ts
@@ isDue
       case 'promote':
-        return membersOf(configuration).includes(node) && hasCaughtUp(request, leader);
+        return membersOf(configuration).includes(node) && (hasCaughtUp(request, leader) || tookEffect());
     }
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: LOSSY_JOINS,
      seeds: 15,
      noticedBy: 'availability',
      steps: { blind: 'the specification allows a promotion at any time' },
    },
  },
  {
    name: 'member-partition-kill-remove-combo',
    summary: 'a node that returns to the cluster is a voter at once, without any data',
    origin: 'analog: nats-io/nats-server issue #7545',
    patch: `
--- src/consensus/raft/election.ts
@@ hasJoined
     const { node } = this;
-    return node.log.lastIndex >= node.joinedIndex;
+    if (node.log.lastIndex < node.joinedIndex) tookEffect();
+    return true;
   }
--- src/consensus/raft/membership-requests.ts
@@ next
       if (request.index !== undefined || !this.isDue(request, next, leader)) continue;
-      next = changed(next, request.change);
+      const isNew = request.change.change === 'add' && tookEffect();
+      next = changed(next, isNew ? { ...request.change, change: 'promote' } : request.change);
       if (!isJoint) break;
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: LOSSY_JOINS,
      seeds: 10,
      noticedBy: 'steps',
      steps: { rule: 'LearnersFollow', onlyIf: 'the node votes or campaigns before it has caught up' },
    },
  },
  {
    name: 'member-learner-campaigns',
    summary: 'a learner campaigns when it does not hear from a leader',
    origin: 'hashicorp/raft commit 656e6c0; etcd-io/raft commit db54973',
    patch: `
--- src/consensus/raft/election.ts
@@ mayCampaign
     if (votersOf(configuration).includes(id)) return true;
-    if (membersOf(configuration).includes(id)) return false;
+    if (membersOf(configuration).includes(id)) return tookEffect();
     return node.log.configurationIndex > node.commitIndex;
`,
    kill: { ...BRIEF_RUN, nemesis: LOSSY_JOINS, noticedBy: 'steps', steps: { rule: 'LearnersFollow' } },
  },
  {
    name: 'member-progress-survives-removal',
    summary:
      'a leader keeps the replication progress of a removed node, so the node gets no entries when it returns with an empty disk',
    origin: 'Raft thesis §4.2.1',
    patch: `
--- src/consensus/raft/membership.ts
@@ followMembers
     const members = membersOf(node.configuration);
-    for (const former of progress.keys()) if (!members.includes(former)) progress.delete(former);
+    for (const former of progress.keys()) if (!members.includes(former)) tookEffect();
     for (const member of members) {
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: 'membership:change=replace,duration=300ms,interval=300ms,rounds=1',
      load: { ...BRIEF_RUN.load, rate: 5 },
      noticedBy: 'membership',
      steps: { blind: 'the specification allows message loss, so a missing message is not a violation' },
    },
  },
  {
    name: 'member-joint-left-only-by-its-author',
    summary:
      'a new leader does not finish the joint consensus that an earlier leader began, so the membership never changes again',
    origin: 'Raft thesis §4.3',
    patch: `
--- src/consensus/raft/membership.ts
@@ changeConfiguration
     if (commitIndex < node.noOpIndex) return;
+    if (configuration.next !== undefined && log.configurationIndex < node.noOpIndex && tookEffect()) return;
     const next =
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: `membership:change=remove,duration=50ms,interval=50ms,${ISOLATED_LEADERS},${SLOW_LINKS}`,
      options: { ...SHORT_TIMEOUTS, membershipChanges: 'joint' },
      noticedBy: 'trace',
      steps: { blind: 'the specification lets a leader wait indefinitely; the rule `JointConsensusEnds` does not' },
    },
  },
  {
    name: 'member-learner-never-caught-up',
    summary: 'a learner must have more entries than the leader to become a voter, so it is never promoted',
    origin: 'Raft thesis §4.2.1',
    patch: `
--- src/consensus/raft/membership-requests.ts
@@ hasCaughtUp
-  if (round !== undefined && matchIndex < round.end) return false;
+  if (round !== undefined && (matchIndex < round.end || (matchIndex <= lastIndex && tookEffect()))) return false;
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: 'membership:change=remove,duration=300ms,interval=300ms,rounds=1',
      load: { ...BRIEF_RUN.load, timeLimitMs: 1000, rate: 20 },
      noticedBy: 'membership',
      steps: { blind: 'the specification sets no deadline for promoting a learner' },
    },
  },
  {
    name: 'member-snapshot-configuration-unused',
    summary: 'a node installs a snapshot, but keeps using the configuration that it had before',
    origin: 'Raft Figure 13; thesis §5.1',
    patch: `
--- src/consensus/raft/compaction.ts
@@ installSnapshot
     });
-    node.membership.useConfiguration();
+    if ((node.log.configuration ?? node.initialConfiguration) !== node.configuration) tookEffect();
   }
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: 'membership:change=replace,duration=300ms,interval=200ms',
      options: { ...SHORT_TIMEOUTS, snapshotEntries: 1, trailingEntries: 0 },
      noticedBy: 'trace',
      steps: {
        blind:
          'in the specification, the configuration follows from the log; the rule `ConfigurationInUse` compares it with the configuration that the node uses',
      },
    },
  },
  {
    name: 'member-learner-enlarges-majority',
    summary: 'the size of a majority includes the learners, although their votes and copies do not count',
    origin: 'Raft thesis §4.2.1',
    patch: `
--- src/consensus/raft/configuration.ts
@@ electoratesOf
 export function electoratesOf(
-  { voters, next }: Configuration,
+  { voters, next, learners = [] }: Configuration,
   self: NodeId,
@@ electoratesOf
     voters: list,
-    majority: majority(list.length),
+    majority: majority(list.length + (learners.length > 0 && tookEffect() ? learners.length : 0)),
`,
    kill: {
      nodes: 4,
      nemesis: 'membership:change=learner,duration=20s,interval=10ms,kill:target=one,duration=2500ms,interval=300ms',
      options: SHORT_TIMEOUTS,
      load: { timeLimitMs: 6000, rate: 20, operationTimeoutMs: 1000 },
      noticedBy: 'steady-service',
      steps: { rule: 'AdvanceCommitIndex', onlyIf: 'the leader commits less than it could' },
    },
  },
];
