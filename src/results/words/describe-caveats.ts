import type { MarkReason } from '../../core/contracts/marks.js';
import { count, enumerated, grouped } from '../../core/kernel/count.js';
import { groupBy } from '../../core/kernel/maps.js';
import type { CaveatCount, Caveats, ExpectedEffect } from '../store/caveats.js';
import { type PropertyCount, runsOf } from '../store/properties.js';
import type { RunRecord } from '../store/run-record.js';
import { countMarked, sumOfCaveats } from '../verdict/caveats.js';
import { EXCUSE_RULES, type VerdictEffect } from '../verdict/reasons.js';

const EFFECT_WORDS: Readonly<Record<VerdictEffect, string>> = {
  excused: 'Not counted as a violation',
  unproven: 'Unproven',
  inconclusive: 'Inconclusive',
  consequence: 'Not counted',
};

/** One and many of each expected effect. */
const EXPECTED_WORDS: Readonly<Record<ExpectedEffect, readonly [one: string, many: string]>> = {
  'disk-exit': ['exit after a disk fault', 'exits after disk faults'],
  'removed-exit': ['exit of a removed member', 'exits of removed members'],
  'wiped-member': ['empty restart of a wiped member', 'empty restarts of wiped members'],
  'skewed-timer': ['timer skewed by a fault', 'timers skewed by faults'],
  'killed-command': ['test command that lost its node', 'test commands that lost their nodes'],
  treason: ['rule broken by a traitor', 'rules broken by traitors'],
  'unanswered-dequeue': ['value taken by an unanswered dequeue', 'values taken by unanswered dequeues'],
  'unsynced-entries': ['restart without the latest entries', 'restarts without the latest entries'],
};

/** How much of a message the summary quotes. */
const LONGEST_QUOTE = 60;

/** "Not counted as a violation because a fault had broken the node's disk", or with `expected` "Expected because …". */
export function describeMark(reason: CaveatCount['reason'], expected?: ExpectedEffect): string {
  if (reason === 'warning') return 'Warning';
  if (reason === 'not-judged') return 'Not checked';
  const { effect, because } = EXCUSE_RULES[reason];
  return `${expected ? 'Expected' : EFFECT_WORDS[effect]} because ${because}`;
}

/**
 * A check's marked findings in sentences, those with the same reason and message once.
 *
 * @param above the text right above the sentences. The findings that it tells get only their reason.
 */
export function describeMarked(check: RunRecord['checks'][number], above = ''): string[] {
  // The summary of an inconclusive check may have told the finding, with its reason.
  const counts = countMarked([check]).filter(
    ({ times, example }) => check.verdict !== 'unknown' || times > 1 || !check.summary.includes(example.summary),
  );
  const rows = sumOfCaveats([{ counts, checked: {} }]).counts;
  const isTold = ({ example }: CaveatCount) => above.includes(example.summary);
  const markOf = ({ reason, expected }: CaveatCount) => describeMark(reason, expected);
  const more = (times: number) => (times > 0 ? ` (and ${grouped(times)} more)` : '');
  return [
    ...[...groupBy(rows.filter(isTold), markOf)].map(([mark, told]) => {
      const findings = told.length > 1 ? count(told.length, 'finding') : 'finding';
      return `${mark}: the ${findings} above${more(timesOf(told) - told.length)}.`;
    }),
    ...rows.filter((row) => !isTold(row)).map((row) => `${markOf(row)}: ${row.example.summary}${more(row.times - 1)}.`),
  ];
}

/**
 * The rows in the order in which they are shown, each kind with the most frequent first: the findings to review
 * (`marked`), warnings, what was not judged, and the expected effects of faults.
 */
export function caveatRows({
  counts,
}: Caveats): Record<'marked' | 'warnings' | 'unjudged' | 'expected', CaveatCount[]> {
  const sorted = counts.toSorted((left, right) => right.times - left.times);
  const byReason = groupBy(
    sorted.filter(({ expected }) => !expected),
    ({ reason }) => reason,
  );
  const { warning = [], 'not-judged': unjudged = [], ...marked } = Object.fromEntries(byReason);
  const expected = [...groupBy(sorted, (row) => row.expected)].flatMap(([effect, rows]) => (effect ? rows : []));
  return { marked: Object.values(marked).flat(), warnings: warning, unjudged, expected };
}

export function timesOf(rows: readonly CaveatCount[]): number {
  return rows.reduce((sum, { times }) => sum + times, 0);
}

/** "104 exits after disk faults" */
export function describeEffect(effect: ExpectedEffect, times: number): string {
  return count(times, ...EXPECTED_WORDS[effect]);
}

/** "314 timers skewed by faults and 104 exits after disk faults, as expected". Undefined if there are no such effects. */
export function describeExpected(caveats: Caveats): string | undefined {
  const effects = [...groupBy(caveatRows(caveats).expected, (row) => row.expected as ExpectedEffect)];
  const parts = effects.map(([effect, rows]) => describeEffect(effect, timesOf(rows)));
  return parts.length > 0 ? `${enumerated(parts)}, as expected` : undefined;
}

/** "2 findings to review". Undefined if there are none. */
export function describeToReview(caveats: Caveats): string | undefined {
  const times = timesOf(caveatRows(caveats).marked);
  return times > 0 ? `${count(times, 'finding')} to review` : undefined;
}

/**
 * For a warning "catch-up in 3 of 40 runs", out of the runs that had this check. For a skipped check:
 * "catch-up, for Catch-up in 3 of 40 runs". For findings: "crashes, 5 times in 3 runs".
 *
 * @param properties the campaign's table, which has the counts of a skipped check
 */
export function describeRunShare(
  row: CaveatCount,
  caveats: Caveats,
  properties: readonly PropertyCount[] = [],
): string {
  const { reason, checker, message, times, runs } = row;
  if (!(reason in EXCUSE_RULES)) {
    const shares = describeShares([row], caveats, properties);
    return shares.startsWith(`${checker} in `) ? shares : `${checker}, for ${shares}`;
  }
  return `${checker}, ${count(times, 'time')} ${message === undefined ? 'with other messages' : `in ${count(runs, 'run')}`}`;
}

/**
 * "Catch-up, Stability at rest in 3 of 40 runs; Service during faults in 20 of 40 runs". A skipped check is told by the
 * properties that it left unconfirmed, with their counts. It keeps its own name and count only if other checks made up for it.
 */
function describeShares(
  rows: readonly CaveatCount[],
  { checked }: Caveats,
  properties: readonly PropertyCount[],
): string {
  const shares = rows.flatMap(({ reason, checker, runs }) => {
    const open = properties
      .filter(({ checks }) => reason === 'not-judged' && checks.includes(checker))
      .map((each) => {
        const { unchecked = 0, partly = 0 } = each.runs;
        return { name: each.name, runs: unchecked >= runs ? unchecked : unchecked + partly, of: runsOf(each) };
      })
      .filter((each) => each.runs >= runs);
    return open.length > 0 ? open : [{ name: checker, runs, of: checked[checker] ?? runs }];
  });
  return [...groupBy(shares, ({ runs, of }) => `in ${grouped(runs)} of ${count(of, 'run')}`)]
    .map(([share, alike]) => `${[...new Set(alike.map(({ name }) => name))].join(', ')} ${share}`)
    .join('; ');
}

/** A message that is only the name of a rule, such as `committed-entries-lost`. The report has it. */
const RULE_NAME = /^[a-z]+(-[a-z]+)+$/;

/** A line for each reason of the findings to review, and one for the checks that did not judge every run, or an empty one. */
export function summarizeCaveats(
  caveats: Caveats,
  properties: readonly PropertyCount[],
): { readonly marked: string[]; readonly unjudged: string } {
  const { marked, unjudged } = caveatRows(caveats);
  const reasons = [...groupBy(marked, ({ reason }) => reason)].map(([reason, rows]) => {
    const { message = '', times: quoted = 0 } = rows.find((row) => row.message && !RULE_NAME.test(row.message)) ?? {};
    const quote = `“${message.length > LONGEST_QUOTE ? `${message.slice(0, LONGEST_QUOTE)}…` : message}”`;
    const times = timesOf(rows);
    const example = message && ` (${quoted < times ? `${grouped(quoted)} of them ` : ''}${quote})`;
    return `${count(times, 'finding')}, because ${EXCUSE_RULES[reason as MarkReason].because}${example}`;
  });
  return { marked: reasons, unjudged: describeShares(unjudged, caveats, properties) };
}

/** The same in sentences, with the warnings and the expected effects. */
export function describeCampaignCaveats(caveats: Caveats, properties: readonly PropertyCount[]): string[] {
  const { marked, unjudged } = summarizeCaveats(caveats, properties);
  const expected = describeExpected(caveats);
  return [
    marked.length > 0 ? `Not counted as violations: ${marked.join('; ')}.` : '',
    ...caveatRows(caveats).warnings.map((row) => `Warning from ${describeRunShare(row, caveats)}.`),
    unjudged && `Not checked, or only in part: ${unjudged}.`,
    expected ? `${expected}.` : '',
  ].filter(Boolean);
}
