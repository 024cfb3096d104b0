import { onlyReads } from '../../../core/history/only-reads.js';
import { usFromMs } from '../../../core/kernel/units.js';
import { isSteered } from '../../../core/ports/steering.js';
import { isTimed } from '../../../results/store/scripts.js';
import { findingsOf } from '../../../results/verdict/findings.js';
import type { Testbed } from '../../cluster/testbed.js';
import { ScriptPlayer } from '../../faults/steps/player.js';
import { casesOf, withScriptResults } from '../../faults/steps/results.js';
import type { Clients } from '../../load/clients.js';
import { maySkipDraws } from './fault-load.js';

/** A step waits for a message this many times as long as a few elections take. */
const PATIENCE = 2;

/** Plays scripts in Raft's words, and records how each has ended. Undefined in a run without any. */
export function addRaftSteps({ run, cluster, clock, injector }: Testbed, clients: Clients): ScriptPlayer | undefined {
  const { raftWire: wire, hooks, plan, workload, signal } = run;
  if (!wire) return undefined;
  hooks.add({
    onOutcome(operation, { type }) {
      if (type === 'ok' && !onlyReads(operation) && !injector.faults.some(({ fault }) => isSteered(fault)))
        wire.followLastEntry();
    },
  });
  if (isTimed(plan.options)) return undefined;
  const player = new ScriptPlayer({
    clock,
    injector,
    wire,
    workload,
    signal,
    system: plan.system,
    whyNoRivals: plan.system.peerMessages?.(plan.systemOptions)?.cannotShow?.VoteOnce,
    nodes: cluster.nodes,
    quorums: run.quorums,
    functions: cluster.functions,
    files: run.files,
    onDecisivePlaces: run.environment.onDecisivePlaces,
    load: clients.load,
    maySkip: maySkipDraws(run),
    random: run.random.fork('raft steps'),
    recoveryMs: plan.options.recoveryMs,
    patienceUs: usFromMs(PATIENCE * clients.electionsMs),
  });
  hooks.add({
    prolongsLoad: () => true,
    recordFields: ({ checks }) => ({
      cases: casesOf(player.played, checks, { protocol: wire.view.protocol, quorums: run.quorums }),
    }),
  });
  const played = () =>
    player.played.map(({ attempts, endedUs }) => ({ attempts: attempts.map(({ steps }) => steps), endedUs }));
  hooks.add({ recordFields: ({ checks }) => (findingsOf(checks).length > 0 ? { playedScripts: played() } : {}) });
  hooks.add({ explain: (checks) => withScriptResults(checks, player.played) });
  return player;
}
