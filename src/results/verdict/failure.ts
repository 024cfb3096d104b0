import { ASSERTIONS_CHECK } from '../../checkers/nodes/assertions/checker.js';
import type { RunRecord } from '../store/run-record.js';
import type { FailureId } from '../store/schedule.js';
import { type Finding, findingsOf } from './findings.js';

export type { FailureId };

/** Whether the same checker saw the same rule broken, and at the same place if `wanted` has one. */
export function sameFailure(wanted: FailureId, seen: FailureId | undefined): boolean {
  if (seen === undefined || !sameName(wanted.rule, seen.rule) || !sameName(wanted.checker, seen.checker)) return false;
  if ((wanted.place ?? seen.place) === seen.place) return true;
  // A stored campaign may name a crash by its function alone.
  return seen.checker !== ASSERTIONS_CHECK && seen.place?.startsWith(`${wanted.place}: `) === true;
}

/** People write these names by hand, and reports spell them as `stale-read`, `StaleRead` or "Stale read". */
export function sameName(one: string, other: string): boolean {
  const plain = (name: string) => name.toLowerCase().replace(/[-_ ]/g, '');
  return one === other || plain(one) === plain(other);
}

/** Whether the finding is this failure, also by the names that an earlier release gave its rule, checker and place. */
export function isFindingOf(wanted: FailureId, finding: Pick<Finding, 'checker' | 'anomaly'>): boolean {
  const seen = failureIn(finding);
  const { formerKind, formerCheckers = [seen.checker], formerPlaces = [] } = finding.anomaly;
  const place = formerPlaces.find((each) => each === wanted.place) ?? seen.place;
  const former = formerKind === undefined ? [] : formerCheckers.map((checker) => ({ rule: formerKind, checker }));
  return [seen, ...former].some((names) => sameFailure(wanted, { ...names, place }));
}

/** The anomalies of a failure that these checks have found. */
export function anomaliesOf(failure: FailureId, checks: RunRecord['checks']): RunRecord['checks'][number]['anomalies'] {
  return checks.flatMap(({ checker, anomalies }) =>
    anomalies.filter((anomaly) => anomaly.place === failure.place && isFindingOf(failure, { checker, anomaly })),
  );
}

/** The check that judges this failure. If several workloads have it, the one that is least in order. */
export function checkOfFailure(
  checks: RunRecord['checks'],
  { checker }: FailureId,
): RunRecord['checks'][number] | undefined {
  const same = checks.filter((check) => sameName(check.checker, checker));
  const having = (verdict: string) => same.find((check) => check.verdict === verdict);
  return having('invalid') ?? having('unknown') ?? same.find(({ caveat, marked }) => caveat ?? marked) ?? same[0];
}

/** Keeps only the fields that identify the failure. */
export function failureOf({ rule, checker, place }: FailureId): FailureId {
  return { rule, checker, ...(place !== undefined && { place }) };
}

/** "LogMatching at Append" */
export function nameOf({ rule, place }: FailureId): string {
  return place === undefined || place === rule ? rule : `${rule} at ${place}`;
}

/** A failure's name for the middle of a sentence. A place of several words, such as the start of a message, is quoted. */
export function nameInSentence(name: string): string {
  return name.replace(/^(\S+ at )(\S+ .*)$/s, '$1“$2”');
}

/** The rule that a run broke first. Undefined unless a check is invalid. */
export function firstFailureOf({ checks }: Pick<RunRecord, 'checks'>): FailureId | undefined {
  const checker = checks.find(({ verdict }) => verdict === 'invalid')?.checker;
  if (checker === undefined) return undefined;
  const [cause] = findingsOf(checks);
  return cause ? failureIn(cause) : { rule: checker, checker };
}

/** The finding of this failure, if the run has one. It need not be the first. */
export function findingOf(checks: RunRecord['checks'], wanted: FailureId): Finding | undefined {
  const findings = findingsOf(checks);
  // A rule may be broken at several places.
  const later = findings.flatMap((finding) => finding.others.map((anomaly) => ({ ...finding, anomaly, others: [] })));
  return [...findings, ...later].find((finding) => isFindingOf(wanted, finding));
}

/** The finding that a run is about: the one that its schedule shows, or else the first. */
export function mainFindingOf({ checks, options }: Pick<RunRecord, 'checks' | 'options'>): Finding | undefined {
  const shows = options.schedule?.shows;
  return (shows && findingOf(checks, shows)) ?? findingsOf(checks)[0];
}

/** Whether the run has this failure, first or later. */
export function showsFailure(run: Pick<RunRecord, 'checks'>, wanted: FailureId): boolean {
  return sameFailure(wanted, firstFailureOf(run)) || findingOf(run.checks, wanted) !== undefined;
}

export function failureIn({ checker, anomaly }: Pick<Finding, 'checker' | 'anomaly'>): FailureId {
  return failureOf({ rule: anomaly.kind, checker, place: anomaly.place });
}

/**
 * Up to three failures: the rule that was broken first, the worst violation that its checker
 * found, and the first violation that clients saw.
 */
export function keyFailuresOf({ checks }: Pick<RunRecord, 'checks'>): FailureId[] {
  const findings = findingsOf(checks);
  const [cause] = findings;
  if (cause === undefined) return [firstFailureOf({ checks }) ?? []].flat();
  const worst = checks.find(({ checker, anomalies }) => checker === cause.checker && anomalies[0])?.anomalies[0];
  const seen = findings.find(({ anomaly }) => anomaly.operations.length > 0);
  return findings
    .filter(
      (each) =>
        each === cause || each === seen || (each.checker === cause.checker && each.anomaly.kind === worst?.kind),
    )
    .map(failureIn);
}
