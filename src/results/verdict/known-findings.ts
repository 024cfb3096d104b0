// Finds a run's known failures and their consequences.

import { STILL_CRASHED_FACT } from '../../checkers/liveness/availability.js';
import { LIVENESS_CHECKS } from '../../checkers/liveness/checks.js';
import { HEALED_MAJORITY_CHECK } from '../../checkers/liveness/healed-majority.js';
import { SLOW_SERVICE_CHECKS } from '../../checkers/liveness/rest/results.js';
import { isOfUnknownCause } from '../../checkers/nodes/crashes/crash-signature.js';
import { CRASHES_CHECK, isEachPlaceDistinct } from '../../checkers/nodes/crashes/crashes.js';
import { type Anomaly, type CheckResult, findingsIn, periodOf } from '../../core/contracts/checker.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import type { KnownFailure } from '../store/known-failures.js';
import type { RunRecord } from '../store/run-record.js';
import { applyReasons } from './apply-reasons.js';
import { nameOf, sameName } from './failure.js';
import { sortByTime } from './findings.js';
import { matches } from './matching.js';

/** For this long after a known failure of a node, what the same checker finds at that node is a consequence. */
export const AFTERMATH_US = 1_000_000;

/** An outage that begins within this time after a known failure is a consequence. */
const OUTAGE_WITHIN_US = 30_000_000;

type Entry = Omit<KnownFailure, 'reason'>;

interface Found {
  readonly checker: string;
  readonly anomaly: Anomaly;
}

export interface KnownFailureResult {
  /** The known failures that the run had, as indexes into the list. */
  readonly known: readonly number[];
  /** The anomalies of each of them. */
  readonly matched: readonly (readonly Anomaly[])[];
  /** The run's checks, with these failures and their consequences marked. */
  readonly checks: RunRecord['checks'];
  /** The name of a known failure that came before the first new one. */
  readonly after: string | undefined;
}

/**
 * Judges a run's checks as a campaign does.
 *
 * @param judgesService false if the run's load may exceed the system's capacity
 */
export function setAsideKnownFailures(
  checks: RunRecord['checks'],
  list: readonly Entry[],
  judgesService = true,
): KnownFailureResult {
  const all = (checks as CheckResult[]).flatMap((check) =>
    findingsIn(check).map((anomaly): Found => ({ checker: check.checker, anomaly })),
  );
  const down = checks.flatMap(({ facts }) => String(facts[STILL_CRASHED_FACT] ?? '').split(', '));
  const matched = new Map<number, Anomaly[]>();
  const known: Found[] = [];
  const outages: Found[] = [];
  const consequences = new Set<Anomaly>();
  /** For each new failure: the first known one before it. */
  const afters: (string | undefined)[] = [];
  for (const found of sortByTime(all, ({ anomaly }) => anomaly)) {
    const earlier = list.filter((_, at) => matched.has(at)).map(nameOf);
    const at = list.findIndex((entry) => isListed(entry, found, earlier));
    const isOutage = [...known, ...outages].some((cause) => explainsOutage(cause, found, down));
    if (at >= 0) getOrAdd(matched, at, () => []).push(found.anomaly);
    if (at >= 0 || known.some((each) => isSameStep(each.anomaly, found.anomaly))) known.push(found);
    else if (isOutage || known.some((cause) => followsAtOnce(cause, found))) consequences.add(found.anomaly);
    else afters.push(earlier[0]);
    if (isOutage) outages.push(found);
  }
  const isKnown = (check: CheckResult, anomaly: Anomaly): boolean =>
    known.some((each) => (check.anomalies.length > 0 ? each.anomaly === anomaly : each.checker === check.checker));
  return {
    known: [...matched.keys()],
    matched: [...matched.values()],
    checks: applyReasons(checks, { isKnown, consequences, hasHeavyLoad: !judgesService }),
    after: afters[0],
  };
}

/** @param earlier the names of the known failures that the run had before */
function isListed(entry: Entry, found: Found, earlier: readonly string[]): boolean {
  return (
    matches(entry, found, 'exact') &&
    isThatCrash(entry, found.anomaly) &&
    (entry.with ?? []).every((trigger) => found.anomaly.circumstances?.triggers?.includes(trigger)) &&
    (!entry.after || earlier.some((name) => sameName(name, entry.after ?? '')))
  );
}

/** Crashes of an unknown cause share a name. An entry of that name covers only the crash that it was made for. */
function isThatCrash({ place, example, isReplayed }: Entry, { title }: Anomaly): boolean {
  return !isOfUnknownCause(place) || isReplayed === true || example?.includes(title) === true;
}

/** Two checkers of the trace may reject one step, each under its own name for the rule. */
function isSameStep({ place, fromUs, nodes }: Anomaly, other: Anomaly): boolean {
  if (!place || fromUs === undefined) return false;
  return place === other.place && fromUs === other.fromUs && nodes?.[0] === other.nodes?.[0];
}

/** One wrong step often breaks several rules. Each crash and each assertion is a failure of its own. */
function followsAtOnce(cause: Found, { checker, anomaly: { fromUs = 0, nodes: [node] = [] } }: Found): boolean {
  if (node === undefined || checker !== cause.checker || isEachPlaceDistinct(checker)) return false;
  return node === cause.anomaly.nodes?.[0] && fromUs - (cause.anomaly.fromUs ?? 0) <= AFTERMATH_US;
}

/** @param down the nodes that had crashed, and were not started again by the end of the run */
function explainsOutage(cause: Found, { checker, anomaly }: Found, down: readonly string[]): boolean {
  const { operations, nodes = [] } = cause.anomaly;
  const isOfLiveness = LIVENESS_CHECKS.includes(cause.checker);
  // A wrong answer stops no cluster.
  if (operations.length > 0 && !isOfLiveness) return false;
  // `healed-majority` judges nothing while a crashed node is down.
  const explained = [
    ...SLOW_SERVICE_CHECKS,
    ...([CRASHES_CHECK, HEALED_MAJORITY_CHECK].includes(cause.checker) ? [] : [HEALED_MAJORITY_CHECK]),
  ];
  if (![checker, ...(anomaly.formerCheckers ?? [])].some((each) => explained.includes(each))) return false;
  if (periodOf(anomaly).fromUs <= periodOf(cause.anomaly).toUs + OUTAGE_WITHIN_US) return true;
  if (isEachPlaceDistinct(cause.checker)) return nodes.some((node) => down.includes(node));
  // A node with a wrong state may never catch up.
  return !isOfLiveness && anomaly.nodes?.length === 1 && anomaly.nodes[0] === nodes[0];
}
