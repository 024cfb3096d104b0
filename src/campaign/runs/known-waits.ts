import { AVAILABILITY_CHECK } from '../../checkers/liveness/availability.js';
import { CATCH_UP_CHECK } from '../../checkers/liveness/catch-up.js';
import { HEALED_MAJORITY_CHECK } from '../../checkers/liveness/healed-majority.js';
import { LEFT_BEHIND_RULE } from '../../checkers/liveness/lag-under-load.js';
import { AT_REST_CHECK } from '../../checkers/liveness/rest/results.js';
import { STUCK_RULE } from '../../checkers/liveness/rest/service-goals.js';
import type { Wait } from '../../core/contracts/waits.js';
import type { CampaignRecord, FoundFailure } from '../../results/store/campaign-record.js';
import { countEpisodes, type RunOptions } from '../../results/store/run-record.js';
import { RECOVERY_WAIT_SHARE } from '../../run/faults/episodes.js';

/** The failures that only a long wait proves, by their check and rule. */
const WAIT_OF: Readonly<Record<string, Readonly<Record<string, Wait>>>> = {
  [AVAILABILITY_CHECK]: { 'not-recovered': 'service', [STUCK_RULE]: 'service' },
  [HEALED_MAJORITY_CHECK]: { 'stuck-majority': 'service', [LEFT_BEHIND_RULE]: 'catch-up' },
  [CATCH_UP_CHECK]: { [LEFT_BEHIND_RULE]: 'catch-up', 'not-added': 'catch-up', [STUCK_RULE]: 'catch-up' },
  [AT_REST_CHECK]: { 'stayed-down': 'restart' },
};

/**
 * A run waits for a restart and so many `elections`, but at least `leastMs`: a leader's retries to a node that was away
 * often back off to several seconds.
 */
const PATIENCE = { elections: 4, leastMs: 10_000 } as const;

/**
 * Makes a run with episodes give up the waits for which the hunt has stored a failure. Returns the same object if there is
 * none. Such a failure has made the hunt invalid, so giving up cannot change its verdict.
 */
export function withKnownWaits(
  options: RunOptions,
  { failures = [], known, hunt }: Pick<CampaignRecord, 'failures' | 'known' | 'hunt'>,
): RunOptions {
  const failsHunt = ({ smallest, story, after, firstRun, checker }: FoundFailure): boolean =>
    (smallest ?? story) !== undefined &&
    // The wait may have been only a consequence, or a failure of the program before it was changed.
    after === undefined &&
    firstRun > (hunt?.changedAfter ?? -1) &&
    // Shrinking may yet show that it is an accepted bug. The hunt is then valid, unless a later wait is another bug.
    !known?.failures.some((each) => each.checker === checker);
  const waits = failures.filter(failsHunt).flatMap(({ checker, rule }) => WAIT_OF[checker]?.[rule] ?? []);
  if (waits.length === 0 || countEpisodes(options) === 0) return options;
  const { electionMs = Number.POSITIVE_INFINITY, startMs = 0, restartMs = startMs } = hunt?.timing ?? {};
  // An episode that has waited this long for service is its run's last anyway.
  const mostMs = RECOVERY_WAIT_SHARE * options.recoveryMs;
  const ms = Math.round(Math.max(PATIENCE.leastMs, Math.min(mostMs, restartMs + PATIENCE.elections * electionMs)));
  return { ...options, giveUpMs: Object.fromEntries(waits.map((wait) => [wait, ms])) };
}
