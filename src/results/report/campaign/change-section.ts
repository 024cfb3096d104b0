import { grouped } from '../../../core/kernel/count.js';
import { shortName } from '../../../core/ports/functions.js';
import type { CampaignRecord } from '../../store/campaign-record.js';
import type { ChangedFunction } from '../../store/change.js';
import { describeChange } from '../../words/describe-change.js';
import { html, type Markup } from '../page/markup.js';
import { plainSection, type Section } from '../page/section.js';

/** A longer table is folded, so that the bugs below it stay in view. */
const MOST_SHOWN = 5;

/** How the functions ran that the change of `--changed-since` touches. */
export function changeSection(campaign: CampaignRecord): Section | undefined {
  const change = describeChange(campaign);
  if (!change) return undefined;
  const rows = change.groups.flatMap(({ title, functions }) => functions.map((each) => row(title, each)));
  const table = html`<table class="stack"><thead><tr><th scope="col">Function</th><th scope="col">Result</th><th scope="col" class="number">Episodes</th></tr></thead>
<tbody>${rows}</tbody></table>
<p class="lede">“Episodes” counts those in which the function ran after a fault had begun. A function that ran may still have changed lines that did not.</p>`;
  const gist = change.groups.map(({ title, functions }) => `${title}: ${grouped(functions.length)}.`).join(' ');
  const shown =
    rows.length > MOST_SHOWN ? html`<details class="proof"><summary>${gist}</summary>${table}</details>` : table;
  return plainSection(
    { id: 'change', title: 'The change' },
    html`<p style="overflow-wrap:anywhere">${change.summary} ${change.unmatched}</p>
${rows.length === 0 ? undefined : shown}`,
  );
}

function row(title: string, { name, file, line, episodes }: ChangedFunction): Markup {
  return html`<tr><th scope="row" style="overflow-wrap:anywhere"><code>${shortName(name)}</code><br><span class="muted">${file}:${line}</span></th><td class="nowrap">${title}</td><td class="number" data-label="episodes">${grouped(episodes)}</td></tr>`;
}
