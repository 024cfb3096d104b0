import type { HintWithStepVerdict, PatchedMutant } from '../../../core/contracts/mutant.js';
import { BRIEF_RUN, SHORT_TIMEOUTS, SLOW_LINKS } from './triggers.js';

export const CLIENTS: readonly PatchedMutant<HintWithStepVerdict>[] = [
  {
    name: 'client-ack-by-index-only',
    summary:
      "a node answers a client once the command's log index commits, even if a different entry was committed at that index",
    origin: 'willemt/raft PR #130; openraft change-log 43dd8b6f',
    patch: `
--- src/consensus/raft/clients.ts
@@ answerWaiting
     const waiting = this.waiting.get(index);
-    if (waiting === undefined || waiting.term !== term) return;
+    if (waiting === undefined) return;
+    if (waiting.term !== term) tookEffect();
     this.waiting.delete(index);
@@ abandonRequests
     for (const id of node.reads.endLeadership()) node.reply(id, { type: 'redirect', leader: node.leader });
-    for (const { id } of this.waiting.values()) node.reply(id, { type: 'info', error: 'leadership-lost' });
-    this.waiting.clear();
   }
`,
    kill: {
      nemesis: 'partition:shape=isolate-leader,duration=1s,interval=1s',
      options: { checkQuorum: false },
      load: { concurrency: 30, operationTimeoutMs: 16_000 },
      noticedBy: 'history',
      steps: { blind: 'traces do not contain answers to clients' },
    },
  },
  {
    name: 'session-no-dedup',
    summary: 'nodes execute a command again if the client sends it again',
    origin: 'Raft thesis §6.3; etcd-io/etcd issue #14890; yugabyte/yugabyte-db issue #399',
    patch: `
--- src/consensus/kv/state-machine.ts
@@ apply
     const known = this.sessions.answerWithoutExecuting(session.client, session.serial);
-    if (known !== undefined) return known;
+    if (known !== undefined && tookEffect()) return this.store.execute(operation);
     const outcome = this.store.execute(operation);
`,
    kill: {
      nemesis: 'partition,kill,packet',
      workload: 'append',
      noticedBy: 'history',
      steps: {
        blind:
          "all nodes execute the command again, so their states agree; only the clients' history shows that the state is wrong",
      },
    },
  },
  {
    name: 'session-dedup-only-on-leader',
    summary: 'only the leader recognises a command that was sent again; its followers execute it twice',
    origin: 'CurvineIO/curvine issue #676',
    patch: `
--- src/consensus/kv/state-machine.ts
@@ StateMachineOptions
   readonly maxSessions: number;
+  readonly isFollower?: () => boolean;
 }
@@ apply
     const known = this.sessions.answerWithoutExecuting(session.client, session.serial);
-    if (known !== undefined) return known;
+    if (known !== undefined) return this.options.isFollower?.() && tookEffect() ? this.store.execute(operation) : known;
     const outcome = this.store.execute(operation);
--- src/consensus/raft/raft.ts
@@ constructor
     this.membership = new Membership(this);
-    const machineOptions = { maxSessions: options.maxSessions };
+    const machineOptions = { maxSessions: options.maxSessions, isFollower: () => this.role !== 'leader' };
     this.restore = restore ?? ((snapshot) => StateMachine.decode(snapshot, machineOptions));
`,
    kill: {
      nemesis: 'partition,kill,packet',
      workload: 'append',
      noticedBy: 'trace',
      steps: {
        blind: 'all nodes apply the same entries; the safety rule compares the resulting states',
        safety: 'StateHash',
      },
    },
  },
  {
    name: 'session-expiry-local-clock',
    summary:
      'each node forgets a session after an election timeout on its own clock, so a retried command is executed twice',
    origin: 'Raft thesis §6.3; apache/ratis PR #915',
    patch: `
--- src/consensus/raft/commitment.ts
@@ Commitment
 export class Commitment {
+  private readonly latest = new Map<string, { serial: number; atUs: number }>();
+
   constructor(private readonly node: Raft) {}
@@ applyCommitted
     const from = node.lastApplied + 1;
-    const entries = node.log.slice(from, node.commitIndex);
+    const entries = node.log.slice(from, node.commitIndex).map((entry) => {
+      if (entry.command?.session === undefined) return entry;
+      const { operation, session } = entry.command;
+      const latest = this.latest.get(session.client);
+      this.latest.set(session.client, { serial: session.serial, atUs: node.nowUs });
+      const isLateRetry = latest?.serial === session.serial && node.nowUs - latest.atUs > node.minElectionTimeoutUs;
+      // A command without a session is executed even if it is a retry.
+      return isLateRetry && tookEffect() ? { ...entry, command: { operation } } : entry;
+    });
     node.lastApplied = node.commitIndex;
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: `${SLOW_LINKS},pause:target=leader,duration=300ms,interval=200ms`,
      workload: 'append',
      seeds: 15,
      noticedBy: 'trace',
      steps: {
        blind: 'all nodes apply the same entries; their states differ if only some nodes have forgotten the session',
      },
    },
  },
  {
    name: 'session-dedup-latest-only',
    summary: "nodes deduplicate only a client's latest command, so a late copy of an earlier command is executed again",
    origin: 'Raft thesis §6.3',
    patch: `
--- src/consensus/kv/state-machine.ts
@@ apply
     const known = this.sessions.answerWithoutExecuting(session.client, session.serial);
-    if (known !== undefined) return known;
+    if (known !== undefined) {
+      const isLatest = session.serial >= (this.sessions.latestOf(session.client)?.serial ?? 0);
+      return !isLatest && tookEffect() ? this.store.execute(operation) : known;
+    }
     const outcome = this.store.execute(operation);
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: 'packet:kind=late-requests,links=all,delay=600ms,probability=0.2,duration=10s,interval=1ms',
      noticedBy: 'history',
      steps: {
        blind: "all nodes execute the command again, so their states agree; only the clients' history shows the bug",
      },
    },
  },
  {
    name: 'session-expired-retry-executed',
    summary:
      'after a session is evicted from the full session table, a retried command of that session is executed twice',
    origin: 'Raft thesis §6.3',
    patch: `
--- src/consensus/kv/sessions.ts
@@ answerWithoutExecuting
-      return serial > 1 ? { type: 'info', error: 'session-expired' } : undefined;
+      if (serial > 1) tookEffect();
+      return undefined;
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: SLOW_LINKS,
      options: { ...SHORT_TIMEOUTS, maxSessions: 8, lateDuplicates: true },
      workload: 'append',
      noticedBy: 'history',
      steps: {
        blind: "all nodes execute the command again, so their states agree; only the clients' history shows the bug",
      },
    },
  },
  {
    name: 'session-stale-serial-gets-latest-answer',
    summary: "a late copy of an earlier command is not executed, but gets the answer to the client's latest command",
    origin: 'Raft thesis §6.3',
    patch: `
--- src/consensus/kv/sessions.ts
@@ answerWithoutExecuting
-    return serial < known.serial ? { type: 'info', error: 'stale-serial' } : undefined;
+    return serial < known.serial && tookEffect() ? known.outcome : undefined;
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: SLOW_LINKS,
      options: { ...SHORT_TIMEOUTS, lateDuplicates: true },
      noticedBy: 'history',
      steps: { blind: 'traces do not contain answers to clients' },
    },
  },
  {
    name: 'client-empty-value-is-none',
    summary: 'a write of 0, false or an empty string stores no value',
    origin: "planted: JavaScript's || in place of ??",
    patch: `
--- src/consensus/kv/store.ts
@@ execute
       case 'write':
-        this.write(key, value);
+        if (!value) tookEffect();
+        this.write(key, value || null);
`,
    kill: {
      ...BRIEF_RUN,
      nemesis: SLOW_LINKS,
      workload: 'register:values=boundary',
      noticedBy: 'history',
      steps: {
        blind: "all nodes make the same mistake, so their states agree; only the clients' history shows the bug",
      },
    },
  },
];
