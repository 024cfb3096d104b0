import { showTime } from '../../core/kernel/units.js';
import type { RunRecord } from '../store/run-record.js';
import { departureOf } from '../story/cause.js';
import { failedCaseOf } from '../story/failed-case.js';
import {
  describeFinding,
  type Finding,
  NOT_REPRODUCED_NOTE,
  nodeStatementsOf,
  openingSentences,
  provenAtUs,
} from '../verdict/findings.js';
import { splitHeadline } from './headline.js';

/**
 * Says whether a failure occurred again with its seed. Empty if that was not tried.
 *
 * @param beside the headline shown next to it, which may already say so
 */
export function describeReproduced(
  { reproduced }: { readonly reproduced?: boolean | undefined },
  beside = '',
): string[] {
  if (reproduced === undefined || beside.includes(NOT_REPRODUCED_NOTE)) return [];
  return [reproduced ? 'This happened again with the same seed.' : NOT_REPRODUCED_NOTE];
}

/** The sentences with which a run's narrative opens: the verdict's, and a departure that came before the violation. */
export function leadOf(run: Parameters<typeof openingSentences>[0] & Pick<RunRecord, 'cases'>): string[] {
  const { tied, earlier } = (run.verdict === 'invalid' && departureOf(run)) || {};
  const aside = ({ kind, title }: Finding['anomaly'], timeUs: number) =>
    `Earlier, at ${showTime(timeUs)}, ${title}, which departs from ${kind}. That may be unrelated.`;
  return [
    ...(tied ? [describeFinding(tied)] : []),
    ...openingSentences(run),
    ...(earlier ? [aside(earlier.anomaly, provenAtUs(earlier.anomaly))] : []),
  ];
}

/** The sentences with which the report of a run opens. A story, or the steps of a case, tell the faults and who answered. */
export function openingSentencesOf(
  run: Parameters<typeof openingSentences>[0] & Pick<RunRecord, 'story' | 'cases'>,
): string[] {
  const anomalies = run.checks.flatMap((check) => check.anomalies);
  const told = anomalies.flatMap((each) => [
    each.circumstances?.answers,
    each.circumstances?.faults,
    ...nodeStatementsOf(each),
  ]);
  const isTold = run.story !== undefined || failedCaseOf(run) !== undefined;
  const lead = leadOf(run).flatMap((sentence) => {
    const [loss, rest] = lossApart(run.story ? [] : anomalies, sentence);
    return [loss, isTold && told.includes(sentence) ? '' : rest].filter(Boolean);
  });
  return [...lead, ...describeReproduced(run, lead.join(' '))];
}

/** Takes a rename that a power failure has undone out of a text about faults, because it is the likeliest cause. */
export function lossApart(anomalies: readonly Finding['anomaly'][], text: string): [loss: string, rest: string] {
  const losses = anomalies.flatMap(({ circumstances: each }) => (each?.staleFiles?.length && each.losses) || []);
  const { headline: loss } = splitHeadline(losses.find((each) => text.includes(each)) ?? '', Number.POSITIVE_INFINITY);
  return [loss, loss ? text.replace(loss, '').replace('  ', ' ').trim() : text];
}
