import type { CaseRow, SuiteState } from '../../store/suite.js';
import { CASE_WORDS, describeCaseEnd, describeCases, listedCases, SUITE_HEADING } from '../../words/describe-suite.js';
import { caseAnchorOf } from '../anchors.js';
import { html } from '../page/markup.js';
import { foldedSection, type Section } from '../page/section.js';
import { type Mark, verdictBadge } from '../page/verdict-badge.js';
import { reportUrlOf } from './report-link.js';

export const CASE_MARKS: Readonly<Record<CaseRow['result'], Mark>> = {
  passed: 'valid',
  failed: 'invalid',
  departed: 'warning',
  'not-reached': 'unknown',
  'ruled-out': 'not-judged',
  unplayed: 'not-judged',
};

/** The cases of the conformance suite, each with its rule and its result, and a link if its run is among the stored ones. */
export function casesSection(suite: SuiteState | undefined, storedRuns: readonly string[]): Section | undefined {
  if (!suite) return undefined;
  // A report opens with its violation, so a failed case needs no anchor.
  const linked = ({ name, result, runId = '' }: CaseRow) =>
    storedRuns.includes(runId)
      ? html`<a href="${reportUrlOf(runId, result === 'failed' ? undefined : caseAnchorOf(name))}">${name}</a>`
      : name;
  const rows = listedCases(suite).map(
    (row) => html`<tr><td class="nowrap">${verdictBadge(CASE_MARKS[row.result], CASE_WORDS[row.result])}</td>
<th scope="row">${linked(row)}<div class="checkfacts">${describeCaseEnd(row)}</div></th>
<td data-label="rule">${row.rule}</td><td class="nowrap" data-label="section">${row.section}</td></tr>`,
  );
  const table = html`<table class="stack"><thead><tr><th scope="col">Result</th><th scope="col">Case</th><th scope="col">Rule</th><th scope="col">Section</th></tr></thead><tbody>${rows}</tbody></table>`;
  return rows.length > 0
    ? foldedSection({ id: 'cases', title: SUITE_HEADING, gist: describeCases(suite) }, table)
    : foldedSection(
        { id: 'cases', title: SUITE_HEADING, gist: 'no case was played' },
        html`<p>${describeCases(suite)}</p>`,
      );
}
