import { onlyReads } from '../../core/history/only-reads.js';
import { usFromMs } from '../../core/kernel/units.js';
import { isSteered } from '../../core/ports/steering.js';
import type { CaseResult } from '../../results/store/cases.js';
import type { RunRecord } from '../../results/store/run-record.js';
import { findingsOf } from '../../results/verdict/findings.js';
import type { Clients } from '../load/clients.js';
import { type PlayedScript, ScriptPlayer } from '../steps/player.js';
import type { Testbed } from '../testbed.js';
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
  if (plan.options.schedule) return undefined;
  const player = new ScriptPlayer({
    clock,
    injector,
    wire,
    workload,
    signal,
    system: plan.system,
    nodes: cluster.nodes,
    load: clients.load,
    maySkip: maySkipDraws(run),
    random: run.random.fork('raft steps'),
    recoveryMs: plan.options.recoveryMs,
    patienceUs: usFromMs(PATIENCE * clients.electionsMs),
  });
  hooks.add({ prolongsLoad: () => true, recordFields: ({ checks }) => ({ cases: casesOf(player.played, checks) }) });
  return player;
}

/** The script that was begun last before the first violation has failed. Later ones met a damaged cluster, and do not count. */
function casesOf(played: readonly PlayedScript[], checks: RunRecord['checks']): CaseResult[] {
  const times = findingsOf(checks).map(({ anomaly }) => anomaly.toUs ?? anomaly.fromUs ?? Number.MAX_VALUE);
  const violationUs = Math.min(...times);
  const begun = played.filter(({ fromUs }) => fromUs <= violationUs);
  return begun.flatMap(({ name, outcome, elections }, index): CaseResult[] => {
    if (times.length > 0 && index === begun.length - 1) return [{ name, result: 'failed', elections }];
    return outcome ? [{ name, ...outcome, elections }] : [];
  });
}
