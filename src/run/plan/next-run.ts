import {
  CLIENTS_THAT_KEEP_UP,
  LEAST_DURING_FAULTS,
  NEEDS_MORE_THAN_TIME_FACT,
} from '../../checkers/evidence/evidence.js';
import type { UnknownReason } from '../../results/store/campaign-record.js';
import { hasScriptedScenarios, type RunOptions, type RunRecord } from '../../results/store/run-record.js';
import { unknownReasonOf } from '../../results/verdict/unknown-reason.js';
import { mayBeBug, mayRepeat } from '../../results/verdict/unknowns.js';

/** In a shorter run, a nemesis with the default interval may not have a turn. */
const SHORTEST_MS = 20_000;

/** What is still missing after this long is not missing by chance, unless the load is so low that it takes longer. */
const LONG_ENOUGH_MS = 80_000;

/** How often the same run is made again after a busy machine may have spoilt it. A probe may also fail for good. */
const MOST_REPEATS: Partial<Record<UnknownReason['reason'], number>> = { overloaded: 2, 'probe-failed': 1 };

/**
 * The run to make after one that is unknown by bad luck. Undefined if another run would not help, or could hide a bug.
 *
 * @param earlier the runs that came before `record`, oldest first
 */
export function nextRun(options: RunOptions, record: RunRecord, earlier: readonly RunRecord[]): RunOptions | undefined {
  const why = unknownReasonOf(record);
  if (!why || mayBeBug(why) || !mayRepeat(why, { virtualTime: record.virtualTime === true })) return undefined;
  // A scenario has its own length.
  if (hasScriptedScenarios(options) || record.cases) return undefined;
  const lack = lackOf(record);
  if (lack !== undefined && (lack !== CLIENTS_THAT_KEEP_UP || record.virtualTime)) return undefined;
  if (why.reason === 'thin-evidence') return longerRun(options, record, earlier.at(-1));
  const repeats = earlier.filter((each) => unknownReasonOf(each)?.reason === why.reason).length;
  return repeats < (MOST_REPEATS[why.reason] ?? 0) ? options : undefined;
}

/** What more time alone would not give the run. */
function lackOf({ checks }: RunRecord): unknown {
  return checks.map(({ facts }) => facts[NEEDS_MORE_THAN_TIME_FACT]).find((each) => each !== undefined);
}

/** The same run with twice the time limit. */
function longerRun(options: RunOptions, record: RunRecord, shorter: RunRecord | undefined): RunOptions | undefined {
  const { ok, fail, info, shed, okDuringFaults: served } = record.counts;
  const isGaining = served < LEAST_DURING_FAULTS && served > (shorter?.counts.okDuringFaults ?? 0);
  if (options.timeLimitMs >= LONG_ENOUGH_MS && !isGaining) return undefined;
  const timeLimitMs = Math.max(SHORTEST_MS, 2 * options.timeLimitMs);
  if (lackOf(record) === undefined) return { ...options, timeLimitMs };
  // In real time, the machine sets the pace. The same operations are spread over the longer time, so about as many must succeed.
  const rate = Math.ceil((1000 * (ok + fail + info + shed)) / timeLimitMs);
  return { ...options, timeLimitMs, rate: Math.min(options.rate, rate) };
}
