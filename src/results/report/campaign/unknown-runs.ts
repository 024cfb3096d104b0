import { count } from '../../../core/kernel/count.js';
import type { TallyRow, UnknownReason } from '../../store/campaign-record.js';
import { preventsValidVerdict } from '../../verdict/judge.js';
import type { RunTally } from '../../verdict/tally.js';
import { UNKNOWN_POLICIES } from '../../verdict/unknowns.js';

/** The rows of unknown runs: first those that leave the verdict open, then the most frequent. */
export function unknownRows(tally: RunTally): TallyRow[] {
  return tally
    .filter(({ verdict }) => verdict === 'unknown')
    .sort(
      (left, right) =>
        Number(preventsValidVerdict(right)) - Number(preventsValidVerdict(left)) || right.runs - left.runs,
    );
}

/** "3 runs undecided (linearizability)" */
export function describeUnknownRuns(row: TallyRow): string {
  return `${count(row.runs, 'run')} ${describeReason(row)}`;
}

/** "undecided (linearizability)" */
export function describeReason(
  { reason = 'undecided', checker = 'evidence' }: TallyRow,
  words: Partial<Record<UnknownReason['reason'], string>> = {},
): string {
  return `${words[reason] ?? UNKNOWN_POLICIES[reason].words}${checker === 'evidence' ? '' : ` (${checker})`}`;
}

/** What these unknown runs mean for the verdict of their campaign. */
export function describeEffect(row: TallyRow): string {
  return preventsValidVerdict(row) || row.role === 'replaced'
    ? stableEffectText(row)
    : 'tolerated among randomized runs';
}

/** Like {@link describeEffect}, but do not reword it: JUnit test names contain it. */
export function stableEffectText(row: TallyRow): string {
  if (preventsValidVerdict(row)) return 'rules out a valid verdict';
  if (row.role === 'replaced') return 'repeated';
  return 'tolerated in a sample';
}
