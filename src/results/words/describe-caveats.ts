import type { MarkReason } from '../../core/contracts/marks.js';
import { count, grouped } from '../../core/kernel/count.js';
import { groupBy } from '../../core/kernel/maps.js';
import type { CaveatCount, Caveats } from '../store/caveats.js';
import type { RunRecord } from '../store/run-record.js';
import { countMarked, sumOfCaveats } from '../verdict/caveats.js';
import { EXCUSE_RULES, type VerdictEffect } from '../verdict/reasons.js';

export const EFFECT_WORDS: Readonly<Record<VerdictEffect, string>> = {
  excused: 'Not counted as a violation',
  unproven: 'Unproven',
  inconclusive: 'Inconclusive',
  consequence: 'Not counted',
};

/** How much of a message the summary quotes. */
const LONGEST_QUOTE = 60;

/** "Not counted as a violation because a fault had broken the node's disk" */
export function describeMark(reason: CaveatCount['reason']): string {
  if (reason === 'warning') return 'Warning';
  if (reason === 'not-judged') return 'Not checked';
  return `${EFFECT_WORDS[EXCUSE_RULES[reason].effect]} because ${EXCUSE_RULES[reason].because}`;
}

/** A check's marked findings in sentences, those with the same reason and message once. */
export function describeMarked(check: RunRecord['checks'][number]): string[] {
  // The summary of an inconclusive check may have told the finding, with its reason.
  const counts = countMarked([check]).filter(
    ({ times, example }) => check.verdict !== 'unknown' || times > 1 || !check.summary.includes(example.summary),
  );
  return sumOfCaveats([{ counts, checked: {} }]).counts.map(
    ({ reason, times, example }) =>
      `${describeMark(reason)}: ${example.summary}${times > 1 ? ` (and ${grouped(times - 1)} more)` : ''}.`,
  );
}

/** The rows in the order in which they are shown: findings, warnings, what was not judged; each the most frequent first. */
export function caveatRows({ counts }: Caveats): Record<'marked' | 'warnings' | 'unjudged', CaveatCount[]> {
  const byReason = groupBy(
    counts.toSorted((left, right) => right.times - left.times),
    ({ reason }) => reason,
  );
  const { warning = [], 'not-judged': unjudged = [], ...marked } = Object.fromEntries(byReason);
  return { marked: Object.values(marked).flat(), warnings: warning, unjudged };
}

/** "catch-up in 3 of 40 runs", out of the runs that had this check. For findings: "crashes, 5 times in 3 runs". */
export function describeRunShare({ reason, checker, message, times, runs }: CaveatCount, { checked }: Caveats): string {
  if (!(reason in EXCUSE_RULES)) return `${checker} in ${grouped(runs)} of ${count(checked[checker] ?? runs, 'run')}`;
  return `${checker}, ${count(times, 'time')} ${message === undefined ? 'with other messages' : `in ${count(runs, 'run')}`}`;
}

/** A message that is only the name of a rule, such as `committed-entries-lost`. The report has it. */
const RULE_NAME = /^[a-z]+(-[a-z]+)+$/;

/** A line for each reason of the marked findings, and one for the checks that did not judge every run, or an empty one. */
export function summarizeCaveats(caveats: Caveats): { readonly marked: string[]; readonly unjudged: string } {
  const { marked, unjudged } = caveatRows(caveats);
  const reasons = [...groupBy(marked, ({ reason }) => reason)].map(([reason, rows]) => {
    const { message = '', times: quoted = 0 } = rows.find((row) => row.message && !RULE_NAME.test(row.message)) ?? {};
    const quote = `“${message.length > LONGEST_QUOTE ? `${message.slice(0, LONGEST_QUOTE)}…` : message}”`;
    const times = rows.reduce((sum, row) => sum + row.times, 0);
    const example = message && ` (${quoted < times ? `${grouped(quoted)} of them ` : ''}${quote})`;
    return `${count(times, 'unusual event')}, because ${EXCUSE_RULES[reason as MarkReason].because}${example}`;
  });
  const shares = groupBy(unjudged, (row) => describeRunShare(row, caveats).slice(row.checker.length));
  return {
    marked: reasons,
    unjudged: [...shares].map(([share, rows]) => rows.map(({ checker }) => checker).join(', ') + share).join('; '),
  };
}

/** The same in sentences, with the warnings. */
export function describeCampaignCaveats(caveats: Caveats): string[] {
  const { marked, unjudged } = summarizeCaveats(caveats);
  return [
    marked.length > 0 ? `Not counted as violations: ${marked.join('; ')}.` : '',
    ...caveatRows(caveats).warnings.map((row) => `Warning from ${describeRunShare(row, caveats)}.`),
    unjudged && `Not checked, or only in part: ${unjudged}.`,
  ].filter(Boolean);
}
