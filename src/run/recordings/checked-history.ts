import type { LinearizabilityDetails } from '../../checkers/history/linearizability/details.js';
import type { HistoryFormat } from '../../checkers/importers/formats.js';
import type { CheckResult, Verdict } from '../../core/contracts/checker.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { ModelName } from './history-models.js';

export interface CheckedHistory {
  readonly file: string;
  readonly verdict: Verdict;
  readonly format: HistoryFormat;
  /** Model by which the operations were judged; undefined if the run's own checkers judged them. */
  readonly model?: ModelName;
  readonly checks: readonly CheckResult[];
  readonly operations: number;
  /** For each key: algorithm, effort, and operations that contradict each other. */
  readonly linearizability?: LinearizabilityDetails;
  /** Remarks for the reader: an incomplete last line, a missing trace, assumptions, and what was not used. */
  readonly notes: readonly string[];
}

/**
 * The error for a history that has nothing to judge.
 *
 * @param skipped the reader's remarks on what the file holds instead
 */
export function noOperationsError(file: string, format: HistoryFormat, skipped: readonly string[] = []): AssayError {
  return new AssayError(
    'bad-file',
    `${file} contains no operation of a client, so there is nothing to check${skipped.length > 0 ? ` (${skipped.join('; ')})` : ''}`,
    format === 'assay'
      ? 'A history has lines such as {"kind":"invoke","timeUs":0,"process":0,"f":"read","key":"k1"}.'
      : 'The run may have ended before any client began. Check the log of that run.',
  );
}
