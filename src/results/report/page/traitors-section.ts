import { grouped } from '../../../core/kernel/count.js';
import { formatDuration } from '../../../core/kernel/units.js';
import { formatTime } from '../axis.js';
import type { RunView } from '../run-view/run-view.js';
import { html, type Markup } from './markup.js';
import { verdictBadge } from './verdict-badge.js';

/**
 * Which nodes were traitors, when, with which behaviour, and how many misdeeds they counted. Undefined without
 * traitors.
 */
export function traitorsSection({ traitors, endUs }: RunView): Markup | undefined {
  if (traitors.length === 0) return undefined;
  const rows = traitors.map(
    ({ node, behaviour, against, fromUs, toUs, confirmed, misdeeds }) => html`<tr>
<th scope="row"><span class="traitor-name">${node}</span></th>
<td data-label="behaviour">${behaviour}${confirmed ? undefined : html` ${verdictBadge('unknown', 'not confirmed')}`}</td>
<td data-label="against">${against.join(' ')}</td>
<td class="nowrap" data-label="from">${formatTime(fromUs, 10_000)}</td>
<td class="nowrap" data-label="to">${toUs === null ? 'the end' : formatTime(toUs, 10_000)}<div class="checkfacts">for ${formatDuration((toUs ?? endUs) - fromUs)}</div></td>
<td class="number" data-label="misdeeds">${grouped(misdeeds)}</td></tr>`,
  );
  return html`<section id="traitors"><h2>Traitors</h2>
<p class="lede">The Byzantine fault made these nodes break the protocol. A misdeed is a message that the traitor changed, added or withheld, as counted by the traitor itself. What a node reports after it became a traitor does not count as evidence.</p>
<table class="stack"><thead><tr><th scope="col">Node</th><th scope="col">Behaviour</th><th scope="col">Against</th><th scope="col">From</th><th scope="col">To</th><th scope="col" class="number">Misdeeds</th></tr></thead>
<tbody>${rows}</tbody></table></section>`;
}
