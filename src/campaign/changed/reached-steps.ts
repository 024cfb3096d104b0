// Whether a run of scripts in Raft's words has reached the situation that triggered a bug.

import { BY_LOT, parseScripts } from '../../core/contracts/raft-steps.js';
import { wasCutShort } from '../../results/store/cases.js';
import type { RunRecord } from '../../results/store/run-record.js';
import type { StoredScript } from '../../results/store/scripts.js';
import type { SituationMatch } from './triggering-situation.js';

/** Whether a pass of the script shows that certain steps have reached their goals. */
export function provesSituation(stored: StoredScript | undefined): boolean {
  if (!stored || stored.script === BY_LOT) return false;
  return parseScripts(stored.script).every((way) => !way.skipsStalls && way.steps.some(({ mayStall }) => !mayStall));
}

/**
 * Why the last script of the run's schedule has not passed, as a clause without a full stop. Undefined if it has, or if the
 * schedule has no scripts.
 */
export function whyStepsMissed({ options, cases = [] }: Pick<RunRecord, 'options' | 'cases'>): string | undefined {
  const scripts = options.schedule?.scripts;
  if (!scripts) return undefined;
  const { result, step, reason = 'the run ended before its steps' } = cases[scripts.length - 1] ?? {};
  if (cases.some((each) => each.result === 'failed' || wasCutShort(each))) return 'the steps led to another violation';
  if (result === 'departed' && step) return `a node decided wrongly at "${step}" (${reason})`;
  if (result !== 'passed') return step ? `the steps stalled at "${step}" (${reason})` : reason;
  return provesSituation(scripts.at(-1)) ? undefined : 'the script names no step that must reach its goal';
}

/** How the run of a schedule with scripts compares with the one that failed. */
export function compareSteps(record: RunRecord): SituationMatch {
  const why = whyStepsMissed(record);
  const how = why ?? 'the steps that lead to it reached their goals';
  return { isReached: !why, isPlayed: !why, how, losses: [], isCutElsewhere: false };
}
