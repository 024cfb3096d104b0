import { type FailureId, failureIn, isFindingOf, sameFailure } from './failure.js';
import type { Finding } from './findings.js';
import { relatedFailure } from './related-failure.js';

/**
 * How far a violation may differ from a stored failure:
 *
 * - `exact`: not at all. Only such a match sets aside a run's violation, for `--known` and for accepted bugs.
 * - `alike`: other operations may have changed its rule, and the stored place may be only the function of a crash.
 * - `no-worse`: alike, and covered by the same reason. Only lost writes, which are the worst, cover another rule.
 */
export type MatchStrictness = 'exact' | 'alike' | 'no-worse';

/** The rule of a history that no simpler rule describes, such as that of a counter. */
const UNNAMED = 'not-linearizable';

/** Whether a known failure or a bug's symptom matches a violation. A finding also matches by its former names. */
export function matches(
  stored: FailureId,
  violation: FailureId | Pick<Finding, 'checker' | 'anomaly'>,
  closeness: MatchStrictness,
): boolean {
  const isFinding = 'anomaly' in violation;
  const seen = isFinding ? failureIn(violation) : violation;
  const isSame = isFinding ? isFindingOf(stored, violation) : sameFailure(stored, seen);
  if (closeness === 'exact') {
    const { formerPlaces = [] } = isFinding ? violation.anomaly : {};
    const places = [seen.place, ...formerPlaces];
    // An entry without a place must not hide the failures that have one.
    return isSame && (places.includes(stored.place) || places.includes(stored.place ?? ''));
  }
  if (closeness === 'no-worse' && !isSame && stored.rule !== 'lost-write') return false;
  const related = relatedFailure(stored);
  if (related && sameFailure(related, seen)) return true;
  if (stored.checker === seen.checker && seen.rule === UNNAMED) return true;
  return isSame && (stored.place !== undefined || seen.place === undefined);
}
