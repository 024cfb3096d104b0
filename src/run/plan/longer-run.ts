import { LEAST_DURING_FAULTS, NEEDS_MORE_THAN_TIME_FACT } from '../../checkers/evidence/evidence.js';
import { hasScriptedScenarios, type RunOptions, type RunRecord } from '../../results/store/run-record.js';
import { unknownReasonOf } from '../../results/verdict/unknown-reason.js';
import { mayBeBug } from '../../results/verdict/unknowns.js';

/** In a shorter run, a nemesis with the default interval may not have a turn. */
const SHORTEST_MS = 20_000;

/** What is still missing after this long is not missing by chance, unless the load is so low that it takes longer. */
const LONG_ENOUGH_MS = 80_000;

/**
 * The run to make after one that only lacks evidence: the same, with twice the time limit. Undefined if more time would
 * not help.
 *
 * @param shorter the run that came before `record`
 */
export function longerRun(options: RunOptions, record: RunRecord, shorter?: RunRecord): RunOptions | undefined {
  const why = unknownReasonOf(record);
  if (why?.reason !== 'thin-evidence' || mayBeBug(why)) return undefined;
  const served = record.counts.okDuringFaults;
  const isGaining = served < LEAST_DURING_FAULTS && served > (shorter?.counts.okDuringFaults ?? 0);
  if (options.timeLimitMs >= LONG_ENOUGH_MS && !isGaining) return undefined;
  // A scenario has its own length.
  if (hasScriptedScenarios(options) || record.cases) return undefined;
  if (record.checks.some(({ facts }) => NEEDS_MORE_THAN_TIME_FACT in facts)) return undefined;
  return { ...options, timeLimitMs: Math.max(SHORTEST_MS, 2 * options.timeLimitMs) };
}
