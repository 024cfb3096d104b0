import { rewordForUsers } from '../../../core/kernel/plain-words.js';
import type { CaveatCount, Caveats } from '../../store/caveats.js';
import { caveatRows, describeExpected, describeMark, describeRunShare } from '../../words/describe-caveats.js';
import { html, type Markup } from '../page/markup.js';
import { verdictBadge } from '../page/verdict-badge.js';
import { foldedCommand } from './folded-command.js';
import { reportUrlOf } from './report-link.js';

/**
 * What a campaign's verdict leaves out, each with one run: findings and warnings (`#findings`), skipped checks and the
 * expected effects of faults (`#expected`). Its page and its certificate have these tables.
 */
export function caveatsSection(caveats: Caveats): Markup | undefined {
  if (caveats.counts.length === 0) return undefined;
  const { marked, warnings, unjudged, expected } = caveatRows(caveats);
  const part = (id: string, title: string, lede: string, rows: readonly CaveatCount[]): Markup | undefined =>
    rows.length === 0
      ? undefined
      : html`<h3 id="${id}">${title}</h3><p class="lede">${lede}</p>
<table class="stack"><thead><tr><th scope="col" style="width: 25%">Reason</th><th scope="col">Check, message and an example run</th></tr></thead><tbody>${rows.map((row) => rowOf(row, caveats))}</tbody></table>`;
  return html`<section id="caveats"><h2>What the verdict leaves out</h2>
${part('findings', 'To review', 'These are not counted as violations, but each could hide a real bug.', [...marked, ...warnings])}
${part('skipped', 'Skipped checks', 'A check skips a run, or a part of it, that lacks what the check needs.', unjudged)}
${part('expected', 'Expected effects of faults', `${describeExpected(caveats)}.`, expected)}</section>`;
}

function rowOf(row: CaveatCount, caveats: Caveats): Markup {
  const { reason, expected, message } = row;
  const { title, summary, runId, replay } = row.example;
  const isOfCheck = reason === 'warning' || reason === 'not-judged';
  return html`<tr><th scope="row">${isOfCheck ? verdictBadge(reason) : html`${reason}<div class="checkfacts">${describeMark(reason, expected)}</div>`}</th>
<td>${describeRunShare(row, caveats)}${message && html`: <code>${message}</code>`}<div class="checkfacts">${runId ? html`<a href="${reportUrlOf(runId)}">${rewordForUsers(title)}</a>` : rewordForUsers(title)}: ${summary}</div>${runId ? undefined : replay && foldedCommand('repeat this run', replay)}</td></tr>`;
}
