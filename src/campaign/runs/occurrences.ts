import type { Occurrence, Symptom } from '../../results/store/bugs.js';
import type { RunRecord } from '../../results/store/run-record.js';
import { anomaliesOf, type FailureId, failureOf, nameOf } from '../../results/verdict/failure.js';
import { sortByTime } from '../../results/verdict/findings.js';
import { setAsideKnownFailures } from '../../results/verdict/known-findings.js';
import { matches } from '../../results/verdict/matching.js';
import { needsMetBy } from '../changed/symptoms.js';
import type { RunRequest } from './run-request.js';

type Anomalies = RunRecord['checks'][number]['anomalies'];

/**
 * The violations of a run, told apart by the faults that came with them. Those that `--known` lists are left out.
 *
 * @param failures the run's new failures, in the order of time
 */
export function occurrencesIn(record: RunRecord, failures: readonly FailureId[], request: RunRequest): Occurrence[] {
  const { known: list = [], judgesService, samples } = request;
  if (!samples || record.verdict !== 'invalid') return [];
  const { known, matched, checks } = setAsideKnownFailures(record.checks, list, judgesService);
  // A run that never had the fault of an open bug is the best proof of another bug.
  const injected = needsMetBy(Object.keys(record.counts.faults));
  const lacking = samples.needs.filter((need) => !injected.includes(need));
  const occurrencesOf = (failure: FailureId, anomalies: Anomalies, marks: Partial<Occurrence>): Occurrence[] =>
    (anomalies.length > 0 ? sortByTime(anomalies, (each) => each) : [undefined]).map((anomaly) => {
      const near = [...(anomaly?.circumstances?.triggers ?? [])];
      const key = JSON.stringify([failure.checker, nameOf(failure), needsMetBy(near)[0], lacking, Object.keys(marks)]);
      const headline = anomaly?.title ?? nameOf(failure);
      return { key, failure: failureOf(failure), headline, near, fromUs: anomaly?.fromUs, runs: 1, ...marks };
    });
  const all = [
    ...failures.flatMap((failure, index) => {
      const [first, ...others] = sortByTime(anomaliesOf(failure, checks), (each) => each);
      return [
        ...occurrencesOf(failure, first ? [first] : [], index > 0 ? { isLater: true } : {}),
        ...others.flatMap((each) => occurrencesOf(failure, [each], { isLater: true })),
      ];
    }),
    ...known.flatMap((at, index) =>
      list[at]?.bug ? occurrencesOf(list[at], matched[index] as Anomalies, { isKnown: true }) : [],
    ),
  ];
  return all.filter(({ key }, index) => all.findIndex((each) => each.key === key) === index);
}

/** Whether the occurrence may be this symptom, as far as one can tell without shrinking its run. */
export function mayMatchSymptom({ failure, near }: Occurrence, symptom: Symptom): boolean {
  const [need] = symptom.needs;
  return matches(symptom, failure, 'alike') && (need === undefined || needsMetBy(near).includes(need));
}
