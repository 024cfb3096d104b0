import { EVIDENCE_CHECK } from '../../checkers/evidence/evidence.js';
import type { CheckResult } from '../../core/contracts/checker.js';
import { onlyReads } from '../../core/history/only-reads.js';
import { count } from '../../core/kernel/count.js';
import { usFromMs } from '../../core/kernel/units.js';
import { isSteered } from '../../core/ports/steering.js';
import type { CaseResult } from '../../results/store/cases.js';
import type { RunRecord } from '../../results/store/run-record.js';
import { findingsOf, provenAtUs } from '../../results/verdict/findings.js';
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
    whyNoRivals: plan.system.peerMessages?.(plan.systemOptions)?.cannotShow?.VoteOnce,
    nodes: cluster.nodes,
    load: clients.load,
    maySkip: maySkipDraws(run),
    random: run.random.fork('raft steps'),
    recoveryMs: plan.options.recoveryMs,
    patienceUs: usFromMs(PATIENCE * clients.electionsMs),
  });
  hooks.add({ prolongsLoad: () => true, recordFields: ({ checks }) => ({ cases: casesOf(player.played, checks) }) });
  hooks.add({ explain: (checks) => checks.map((check) => withOutcomes(check, player.played)) });
  return player;
}

/** Tells the user which scripts have not reached their situations, and how many leaders all have elected. */
function withOutcomes(check: CheckResult, scripts: readonly PlayedScript[]): CheckResult {
  if (check.checker !== EVIDENCE_CHECK) return check;
  const elections = scripts.reduce((sum, each) => sum + each.elections, 0);
  const stalls = scripts.flatMap(({ name, outcome: { step, reason } = {} }) =>
    reason ? [`The script "${name}" ${step ? `stalled at "${step}"` : 'was not played'}: ${reason}.`] : [],
  );
  return {
    ...check,
    summary: [check.summary, `The steps elected ${count(elections, 'leader')}.`, ...stalls].join(' '),
  };
}

/** The script with the last step before the first violation has failed. Later ones met a damaged cluster, and do not count. */
function casesOf(scripts: readonly PlayedScript[], checks: RunRecord['checks']): CaseResult[] {
  const resultsOf = (some: readonly PlayedScript[]) =>
    some.flatMap(({ name, outcome, elections }) => (outcome ? [{ name, ...outcome, elections }] : []));
  const findings = findingsOf(checks);
  if (findings.length === 0) return resultsOf(scripts);
  const violationUs = Math.min(...findings.map(({ anomaly }) => provenAtUs(anomaly)));
  const lastSteps = ({ attempts }: PlayedScript) =>
    attempts.map((steps) => steps.filter(({ timeUs }) => timeUs <= violationUs)).findLast(({ length }) => length > 0);
  const at = scripts.findLastIndex(lastSteps);
  const failed = scripts[at];
  if (!failed) return [];
  const { name, elections } = failed;
  const played = lastSteps(failed)?.map(({ text }) => text);
  return [...resultsOf(scripts.slice(0, at)), { name, result: 'failed', played, elections }];
}
