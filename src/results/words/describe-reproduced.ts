import type { RunRecord } from '../store/run-record.js';
import { causeOfRun } from '../story/cause.js';
import { failedCaseOf } from '../story/failed-case.js';
import { describeFinding, NOT_REPRODUCED_NOTE, nodeStatementsOf, openingSentences } from '../verdict/findings.js';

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

/** The sentences with which the report of a run opens. A story, or the steps of a case, tell the faults and who answered. */
export function openingSentencesOf(
  run: Parameters<typeof openingSentences>[0] & Pick<RunRecord, 'story' | 'cases'>,
): string[] {
  const told = run.checks.flatMap(({ anomalies }) =>
    anomalies.flatMap((each) => [each.circumstances?.answers, each.circumstances?.faults, ...nodeStatementsOf(each)]),
  );
  const isTold = run.story !== undefined || failedCaseOf(run) !== undefined;
  const { first } = (run.verdict === 'invalid' && causeOfRun(run)) || {};
  const lead = [
    ...(first?.isDeparture ? [describeFinding(first)] : []),
    ...openingSentences(run).filter((sentence) => !isTold || !told.includes(sentence)),
  ];
  return [...lead, ...describeReproduced(run, lead.join(' '))];
}
