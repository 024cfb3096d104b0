import { rewordForUsers } from '../../../core/kernel/plain-words.js';
import type { Caveats } from '../../store/caveats.js';
import { caveatRows, describeMark, describeRunShare } from '../../words/describe-caveats.js';
import { html, type Markup } from '../page/markup.js';
import { verdictBadge } from '../page/verdict-badge.js';
import { foldedCommand } from './folded-command.js';
import { reportUrlOf } from './report-link.js';

/** What a campaign excused, warned of or did not judge, each with one run. Its page and its certificate have this table. */
export function caveatsSection(caveats: Caveats): Markup | undefined {
  const rows = Object.values(caveatRows(caveats))
    .flat()
    .map((row) => {
      const { reason, message } = row;
      const { title, summary, runId, replay } = row.example;
      const isOfCheck = reason === 'warning' || reason === 'not-judged';
      return html`<tr><th scope="row">${isOfCheck ? verdictBadge(reason) : html`${reason}<div class="checkfacts">${describeMark(reason)}</div>`}</th>
<td>${describeRunShare(row, caveats)}${message && html`: <code>${message}</code>`}<div class="checkfacts">${runId ? html`<a href="${reportUrlOf(runId)}">${rewordForUsers(title)}</a>` : rewordForUsers(title)}: ${summary}</div>${runId ? undefined : replay && foldedCommand('repeat this run', replay)}</td></tr>`;
    });
  if (rows.length === 0) return undefined;
  return html`<section id="caveats"><h2>Not counted as violations, or not checked</h2><p class="lede">These findings and skipped checks do not affect the verdict, but each could hide a real bug.</p>
<table class="stack"><thead><tr><th scope="col" style="width: 25%">Reason</th><th scope="col">Check, message and an example run</th></tr></thead><tbody>${rows}</tbody></table></section>`;
}
