import { grouped } from '../../../core/kernel/count.js';
import { formatDuration } from '../../../core/kernel/units.js';
import { formatTime } from '../axis.js';
import { faultKey } from '../run-view/item-keys.js';
import type { FaultWindow, RunView } from '../run-view/run-view.js';
import { html, type Markup } from './markup.js';
import { foldedSection } from './section.js';
import { showInTimelineButton } from './show-button.js';
import { verdictBadge } from './verdict-badge.js';

/** Each fault with what its probes found after the injection and after the heal. */
export function faultsSection({ faults }: RunView): Markup {
  const rows = faults.map(
    (fault) => html`<tr>
<th scope="row">${fault.nemesis}<div class="checkfacts">${fault.kind} ${fault.description}</div></th>
<td class="nowrap" data-label="from">${formatTime(fault.fromUs, 10_000)} ${showInTimelineButton(faultKey(fault))}<div class="checkfacts">${fault.healed ? `for ${formatDuration(fault.toUs - fault.fromUs)}` : 'never healed'}</div></td>
<td class="number" data-label="acknowledged meanwhile">${grouped(fault.acknowledged)}</td>
<td data-label="injected">${fault.idle ? idleMarkup(fault) : probeMarkup(fault.inject)}</td>
<td data-label="healed">${fault.heal ? probeMarkup(fault.heal) : 'no heal was recorded'}</td>
</tr>`,
  );
  const effective = faults.filter(({ inject, idle }) => inject.confirmed && !idle);
  return foldedSection(
    {
      id: 'faults',
      title: 'Faults',
      gist: `${grouped(faults.length)} injected, ${grouped(effective.length)} took effect`,
    },
    html`<p class="lede">Assay confirms that each fault took effect, and later that it was healed. A fault that changed nothing does not count towards a valid verdict.</p>
${
  rows.length === 0
    ? html`<p class="muted">No fault was injected.</p>`
    : html`<table class="stack"><thead><tr><th scope="col">Fault</th><th scope="col">From</th><th scope="col" class="number">Operations<br>acknowledged<br>meanwhile</th><th scope="col">Injected</th><th scope="col">Healed</th></tr></thead>
<tbody>${rows}</tbody></table>`
}`,
  );
}

function idleMarkup({ inject, idle }: FaultWindow): Markup {
  return html`${verdictBadge('unknown', 'no effect')} <div class="checkfacts">${inject.detail}, but ${idle}</div>`;
}

function probeMarkup(probe: FaultWindow['inject']): Markup {
  return html`${verdictBadge(probe.confirmed ? 'valid' : 'unknown', probe.confirmed ? 'confirmed' : 'not confirmed')} <div class="checkfacts">${probe.detail}</div>`;
}
