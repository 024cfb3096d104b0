import { count } from '../../../core/kernel/count.js';
import type { Count, UnknownReason } from '../../store/campaign-record.js';
import { leavesOpen } from '../../verdict/judge.js';
import type { Tally } from '../../verdict/tally.js';
import { UNKNOWNS } from '../../verdict/unknowns.js';

/** The rows of unknown runs: first those that leave the verdict open, then the most frequent. */
export function unknownRows(tally: Tally): Count[] {
  return tally
    .filter(({ verdict }) => verdict === 'unknown')
    .sort((left, right) => Number(leavesOpen(right)) - Number(leavesOpen(left)) || right.runs - left.runs);
}

/** "3 runs undecided (linearizability)" */
export function describeUnknownRuns(row: Count): string {
  return `${count(row.runs, 'run')} ${describeReason(row)}`;
}

/** "undecided (linearizability)" */
export function describeReason(
  { reason = 'undecided', checker = 'evidence' }: Count,
  words: Partial<Record<UnknownReason['reason'], string>> = {},
): string {
  return `${words[reason] ?? UNKNOWNS[reason].words}${checker === 'evidence' ? '' : ` (${checker})`}`;
}

/** What these unknown runs mean for the verdict of their campaign. */
export function describeEffect(row: Count): string {
  return leavesOpen(row) || row.role === 'replaced' ? effectOf(row) : 'tolerated among randomized runs';
}

/** Like {@link describeEffect}, but do not reword it: JUnit test names contain it. */
export function effectOf(row: Count): string {
  if (leavesOpen(row)) return 'rules out a valid verdict';
  if (row.role === 'replaced') return 'repeated';
  return 'tolerated in a sample';
}
