import { grouped } from '../../../core/kernel/count.js';
import { formatDuration } from '../../../core/kernel/units.js';
import type { RunView } from '../run-view/run-view.js';
import { html, type Markup } from './markup.js';
import { foldedSection } from './section.js';

/** Latency percentiles by outcome. Undefined if no operation completed. */
export function latencySection({ latency }: RunView): Markup | undefined {
  const [first] = latency;
  if (first === undefined) return undefined;
  const rows = latency.map(
    (each) => html`<tr><th scope="row">${each.title}</th>
<td class="number" data-label="operations">${grouped(each.count)}</td>
<td class="number" data-label="median">${formatDuration(each.p50Us)}</td>
<td class="number" data-label="95 %">${formatDuration(each.p95Us)}</td>
<td class="number" data-label="99 %">${formatDuration(each.p99Us)}</td>
<td class="number" data-label="maximum">${formatDuration(each.maxUs)}</td></tr>`,
  );
  return foldedSection(
    { id: 'latency', title: 'Latency', gist: `median ${formatDuration(first.p50Us)} (${first.title})` },
    html`<p class="lede">Latency is measured from the time for which an operation was scheduled, so it includes any wait for a free client.</p>
<table class="stack"><thead><tr><th scope="col">Outcome</th><th scope="col" class="number">Operations</th><th scope="col" class="number">Median</th><th scope="col" class="number">95 %</th><th scope="col" class="number">99 %</th><th scope="col" class="number">Maximum</th></tr></thead>
<tbody>${rows}</tbody></table>`,
  );
}
