import { count } from '../../../core/kernel/count.js';
import { rewordForUsers } from '../../../core/kernel/plain-words.js';
import type { CaveatCount, Caveats } from '../../store/caveats.js';
import type { PropertyRow } from '../../store/properties.js';
import {
  caveatRows,
  describeExpected,
  describeMark,
  describeRunShare,
  describeToReview,
  timesOf,
} from '../../words/describe-caveats.js';
import { caveatAnchorOf } from '../anchors.js';
import { html, type Markup } from '../page/markup.js';
import { foldedSection, type Section } from '../page/section.js';
import { verdictBadge } from '../page/verdict-badge.js';
import { foldedCommand } from './folded-command.js';
import { reportUrlOf } from './report-link.js';

/**
 * What a campaign's verdict leaves out, each with one run: findings and warnings (`#findings`), skipped checks and the
 * expected effects of faults (`#expected`). Its page and its certificate have these tables.
 */
export function caveatsSection(caveats: Caveats, properties: readonly PropertyRow[]): Section | undefined {
  if (caveats.counts.length === 0) return undefined;
  const { marked, warnings, unjudged, expected } = caveatRows(caveats);
  const isOpen = marked.length + warnings.length > 0;
  // What needs a review hides the rest.
  const part = (id: string, title: string, lede: string, rows: readonly CaveatCount[]): Markup | undefined =>
    rows.length === 0
      ? undefined
      : html`<details class="more reach"${id === 'findings' || !isOpen ? html` open` : undefined}><summary>${title}</summary><p class="lede" id="${id}">${lede}</p>
<table class="stack"><thead><tr><th scope="col" style="width: 25%">Reason</th><th scope="col">Check, message and an example run</th></tr></thead><tbody>${rows.map((row) => rowOf(row, describeRunShare(row, caveats, properties)))}</tbody></table></details>`;
  const gist = [
    describeToReview(caveats) ?? 'no finding to review',
    warnings.length > 0 && count(warnings.length, 'warning'),
    unjudged.length > 0 && count(unjudged.length, 'skipped check'),
    expected.length > 0 && count(timesOf(expected), 'expected effect of a fault', 'expected effects of faults'),
  ];
  return foldedSection(
    { id: 'caveats', title: 'What the verdict leaves out', gist: gist.filter(Boolean).join(', '), isOpen },
    html`${part('findings', 'To review', 'These are not counted as violations, but each could hide a real bug.', [...marked, ...warnings])}
${part('skipped', 'Skipped checks', 'A check skips a run, or a part of it, that lacks what the check needs. An inconclusive run confirms no property either.', unjudged)}
${part('expected', 'Expected effects of faults', `${describeExpected(caveats)}.`, expected)}`,
  );
}

function rowOf(row: CaveatCount, share: string): Markup {
  const { reason, expected, message } = row;
  const { title, summary, runId, replay } = row.example;
  const isOfCheck = reason === 'warning' || reason === 'not-judged';
  return html`<tr><th scope="row">${isOfCheck ? verdictBadge(reason) : html`${reason}<div class="checkfacts">${describeMark(reason, expected)}</div>`}</th>
<td>${share}${message && html`: <code>${message}</code>`}<div class="checkfacts">${runId ? html`<a href="${reportUrlOf(runId, caveatAnchorOf(row))}">${rewordForUsers(title)}</a>` : rewordForUsers(title)}: ${summary}</div>${runId ? undefined : replay && foldedCommand('repeat this run', replay)}</td></tr>`;
}
