import type { PatchedMutant } from '../../core/contracts/mutant.js';

/** Options for only two groups, one initial and one spare, between which the ranges keep moving back and forth. */
const RESTLESS = { groups: 1, rebalanceMs: 200 } as const;
const SHORT = { timeLimitMs: 6000 } as const;

export const MULTI_RAFT_MUTANTS: readonly PatchedMutant[] = [
  {
    name: 'multi-serves-released-range',
    summary: 'a group keeps serving a range that it has released to another group',
    origin: 'consensus guide, MultiRaft: a key belongs to one group',
    patch: `
--- src/consensus/multiraft/group-machine.ts
@@ release
     const leaving = isAll ? whole.machine : whole.machine.part(isWithin);
-    const rest = isAll ? undefined : whole.machine.part((key) => !isWithin(key));
-    this.served = this.served.flatMap((range) => (range === whole ? remains(whole, { from, to }, rest) : [range]));
+    tookEffect();
     const { data, hash } = leaving.encode();
`,
    kill: { nemesis: 'none', options: RESTLESS, load: SHORT, noticedBy: 'trace' },
  },
  {
    name: 'multi-ignores-map-version',
    summary:
      'a group executes a command for a range that has moved to another group, if a client with an outdated range map sends the command',
    origin: 'consensus guide, MultiRaft: a client with an outdated map is redirected',
    patch: `
--- src/consensus/multiraft/group-machine.ts
@@ machineOf
   private machineOf(slot: number): StateMachine | undefined {
-    return this.served.find(({ from, to }) => from <= slot && slot < to)?.machine;
+    const range = this.served.find(({ from, to }) => from <= slot && slot < to);
+    if (range !== undefined) return range.machine;
+    tookEffect();
+    const machine = StateMachine.empty(this.context.options);
+    this.served.push({ from: slot, to: slot + 1, machine });
+    return machine;
   }
`,
    kill: { nemesis: 'none', options: RESTLESS, load: SHORT, noticedBy: 'history' },
  },
  {
    name: 'multi-takes-earlier-release',
    summary: 'a group that takes over a range installs outdated data, left from an earlier move of that range',
    origin: 'consensus guide, MultiRaft: moves of a range',
    patch: `
--- src/consensus/multiraft/multiraft.ts
@@ advanceMove
     } else {
-      this.propose(source, { type: 'release', move });
+      if (released?.from === move.from && released.to === move.to && target.isLeader) {
+        tookEffect();
+        this.propose(target, { type: 'take', move, state: released.state });
+      } else this.propose(source, { type: 'release', move });
     }
`,
    kill: { nemesis: 'none', options: RESTLESS, load: SHORT, noticedBy: 'history' },
  },
  {
    name: 'multi-takes-twice',
    summary: 'a repeated command to take over a range overwrites what clients wrote after the first command',
    origin: 'consensus guide, MultiRaft: moves of a range',
    patch: `
--- src/consensus/multiraft/group-machine.ts
@@ take
     const { group, trace, options } = this.context;
-    if (this.latestTaken >= id) return;
+    if (this.latestTaken >= id) tookEffect();
     this.latestTaken = id;
`,
    kill: {
      nemesis: 'packet:kind=delay,delay=100ms,links=all,duration=10s,interval=100ms,kill:duration=300ms,interval=300ms',
      options: RESTLESS,
      load: { timeLimitMs: 12_000 },
      noticedBy: 'trace',
    },
  },
  {
    name: 'multi-ignores-moved-sessions',
    summary: 'a group ignores the client sessions that came with a range, so it executes a retried command twice',
    origin: 'consensus guide, MultiRaft; Raft thesis §6.3',
    patch: `
--- src/consensus/multiraft/group-machine.ts
@@ take
     this.latestTaken = id;
-    const machine = StateMachine.decode(state, options);
+    const machine = StateMachine.decode(state, { ...options, hasMoved: true });
     this.served = [...this.served.filter((range) => range.from !== from), { from, to, machine }];
--- src/consensus/kv/state-machine.ts
@@ StateMachineOptions
   readonly maxSessions: number;
+  readonly hasMoved?: boolean;
 }
@@ apply
     const known = this.sessions.answerWithoutExecuting(session.client, session.serial);
-    if (known !== undefined) return known;
+    if (known !== undefined) return this.options.hasMoved && tookEffect() ? this.store.execute(operation) : known;
     const outcome = this.store.execute(operation);
`,
    kill: {
      // To expose the bug, a command must be executed just before its leader dies, and its range must move before the
      // client retries it.
      nemesis: 'kill:target=any,duration=300ms,interval=300ms',
      options: { groups: 1, rebalanceMs: 50 },
      workload: 'append',
      load: { timeLimitMs: 10_000, rate: 500, concurrency: 60 },
      noticedBy: 'history',
    },
  },
  {
    name: 'multi-finishes-before-taken',
    summary: 'the range map sends clients to the new group before that group has taken over the range',
    origin: 'consensus guide, MultiRaft: moves of a range',
    patch: `
--- src/consensus/multiraft/multiraft.ts
@@ advanceMove
     } else if (released !== undefined && released.move >= move.id) {
-      this.propose(target, { type: 'take', move, state: released.state });
+      if (this.mapGroup.isLeader) {
+        tookEffect();
+        this.propose(this.mapGroup, { type: 'finish', move: move.id });
+      } else this.propose(target, { type: 'take', move, state: released.state });
     } else {
`,
    kill: { nemesis: 'none', options: RESTLESS, load: SHORT, noticedBy: 'trace' },
  },
  {
    name: 'multi-quiesced-group-never-wakes',
    summary:
      'the followers of an idle group stop their election timers, and nothing restarts the timers when the leader fails',
    origin: 'analog: tikv/raft-rs issue #325',
    patch: `
--- src/consensus/multiraft/group.ts
@@ Group
   heartbeatUs: Micros | undefined;
+  wroteUs: Micros = 0;
--- src/consensus/multiraft/multiraft.ts
@@ timerFired
       const group = this.anyGroup(timer.slice(0, slash));
+      const isQuiet = !group.isLeader && group.leader !== null && this.nowUs - group.wroteUs > IDLE_AFTER_US;
+      if (isQuiet && tookEffect()) return;
       this.feed(group, { kind: 'timer', timer: timer.slice(slash + 1) });
@@ carryOut
         case 'persist':
+          group.wroteUs = this.nowUs;
           this.log.write(id, effect);
`,
    kill: {
      // After a quiet second, the leader loses entries that its followers have. Only a follower can then win an
      // election, and the bug has stopped the followers' timers.
      nemesis:
        'pause:target=all,duration=1200ms,interval=100ms,rounds=1,disk:kind=slow,target=all,delay=50ms,duration=10s,interval=1ms,power:target=one,duration=50ms,interval=3s',
      nodes: 3,
      options: { groups: 3, rebalanceMs: 0 },
      load: { timeLimitMs: 3000, rate: 60, recoveryMs: 5000 },
      seeds: 30,
      noticedBy: 'availability',
    },
  },
];
