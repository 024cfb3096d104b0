import type { RunRecord } from '../store/run-record.js';
import { NOT_REPRODUCED_NOTE, nodeStatementsOf, openingSentences } from '../verdict/findings.js';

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

/** The sentences with which the report of a run opens. If it has a story, that tells the faults and who answered. */
export function openingSentencesOf(run: Parameters<typeof openingSentences>[0] & Pick<RunRecord, 'story'>): string[] {
  const told = run.checks.flatMap(({ anomalies }) =>
    anomalies.flatMap((each) => [each.circumstances?.answers, each.circumstances?.faults, ...nodeStatementsOf(each)]),
  );
  const lead = openingSentences(run).filter((sentence) => run.story === undefined || !told.includes(sentence));
  return [...lead, ...describeReproduced(run, lead.join(' '))];
}
