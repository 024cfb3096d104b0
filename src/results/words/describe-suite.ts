import { count, grouped } from '../../core/kernel/count.js';
import { type CaseRow, NO_MESSAGES, type SuiteState } from '../store/suite.js';

export const SUITE_HEADING = 'Conformance suite';

export const CASE_WORDS: Readonly<Record<CaseRow['result'], string>> = {
  passed: 'passed',
  failed: 'failed',
  departed: 'departed from the rule',
  'not-reached': 'not reached',
  'ruled-out': 'ruled out',
  unplayed: 'still to play',
};

/** "Conformance suite: 31 of 40 cases passed, 2 not reached, 7 still to play." */
export function describeSuite(suite: SuiteState | undefined): string | undefined {
  return suite && `${SUITE_HEADING}: ${describeCases(suite)}`;
}

/** The same without the heading. */
export function describeCases({ cases, obstacle, noMessages, electionsByLot }: SuiteState): string {
  if (obstacle || noMessages) return `${obstacle ?? NO_MESSAGES}.`;
  const earlier = cases.filter(({ isEarlier }) => isEarlier).length;
  const parts = Object.entries(CASE_WORDS).flatMap(([wanted, words]) => {
    const times = cases.filter(({ result }) => result === wanted).length;
    if (wanted !== 'passed') return times > 0 ? `${times} ${words}` : [];
    return `${times} of ${count(cases.length, 'case')} ${words}${earlier > 0 ? ` (${earlier} on earlier nights)` : ''}`;
  });
  return `${parts.join(', ')}.${electionsByLot ? ` Elections by lot: ${grouped(electionsByLot)}.` : ''}`;
}

/** A warning for each case in which a node broke the rule without harm, or after which the cluster did not recover in time. */
export function describeDepartures(suite: SuiteState | undefined): string[] {
  return listedCases(suite)
    .filter(({ result, departure }) => result === 'departed' || (result === 'not-reached' && departure))
    .map((row) => {
      const what = row.result === 'departed' ? 'a node departed from the rule of' : 'a witness objected in';
      return `warning: ${what} the case ${row.name} (${describeCaseEnd(row)}). ${row.rule}`;
    });
}

/** What there is to say beside the result: the step at which the case ended, and why. Empty if nothing. */
export function describeCaseEnd({
  result,
  step,
  reason,
  isEarlier,
}: Pick<CaseRow, 'result' | 'step' | 'reason' | 'isEarlier'>): string {
  if (result === 'failed') return reason ? `violation: ${reason}` : '';
  return [isEarlier && 'on an earlier night', step && `at "${step}"`, reason].filter(Boolean).join(': ');
}

const LISTED_FIRST: readonly CaseRow['result'][] = [
  'failed',
  'departed',
  'not-reached',
  'unplayed',
  'ruled-out',
  'passed',
];

/** The rows of a table. It has none if no case could be played, because one sentence says that. */
export function listedCases(suite: SuiteState | undefined): CaseRow[] {
  if (!suite || suite.obstacle || suite.noMessages) return [];
  return suite.cases.toSorted((left, right) => LISTED_FIRST.indexOf(left.result) - LISTED_FIRST.indexOf(right.result));
}

/** The table as text. A further line has the reason, and with `hasRules` the rule. */
export function caseLines(suite: SuiteState | undefined, { hasRules = false } = {}): string[] {
  const rows = listedCases(suite);
  const widthOf = (field: 'name' | 'section') => Math.max(...rows.map((row) => row[field].length));
  return rows.flatMap((row) => [
    `${row.name.padEnd(widthOf('name'))}  ${row.section.padEnd(widthOf('section'))}  ${CASE_WORDS[row.result]}`,
    ...[hasRules && row.rule, describeCaseEnd(row)].flatMap((text) => (text ? `    ${text}` : [])),
  ]);
}
