import { grouped } from '../../../core/kernel/count.js';
import { formatDuration } from '../../../core/kernel/units.js';
import { formatTime } from '../axis.js';
import type { PhasesView, ViewChange } from '../phases/view.js';
import type { RunView } from '../run-view/run-view.js';
import { html, type Markup } from './markup.js';
import { foldedSection } from './section.js';

const MAX_ROWS = 60;

/** Every view change: the first replica that requested it, and when each replica entered. Undefined without changes. */
export function viewsSection({ batchPhases: phases }: RunView): Markup | undefined {
  if (phases === undefined || phases.viewChanges.length === 0) return undefined;
  const { viewChanges, furtherViewChanges } = phases;
  const shown = viewChanges.slice(0, MAX_ROWS);
  const left = viewChanges.length - shown.length + furtherViewChanges;
  return foldedSection(
    { id: 'views', title: 'View changes', gist: `${grouped(shown.length + left)} in this run` },
    html`<p class="lede">A replica requests the next view when a client’s request is not executed in time. The new primary starts the view once a quorum has requested it.</p>
<table class="stack"><thead><tr><th scope="col" class="number">View</th><th scope="col">Primary</th><th scope="col">First requested by</th><th scope="col">Entered by</th><th scope="col" class="number">Batches carried over</th></tr></thead>
<tbody>${shown.map((change) => viewRow(phases, change))}</tbody></table>
${left > 0 ? html`<p class="muted">${grouped(left)} later view changes are not shown.</p>` : undefined}`,
  );
}

function viewRow(phases: PhasesView, change: ViewChange): Markup {
  const { view, primary, asked, began, takenOver } = change;
  const isBegun = began.length > 0;
  const time = began[0]?.timeUs ?? asked?.timeUs ?? 0;
  return html`<tr><th scope="row" class="number" data-label="view">${view}</th>
<td data-label="primary">${nodeName(phases, primary, time)}</td>
<td class="nowrap" data-label="first requested by">${asked ? html`${nodeName(phases, asked.node, asked.timeUs)} at ${formatTime(asked.timeUs, 1000)}` : undefined}</td>
<td data-label="entered by">${isBegun ? describeViewStarts(phases, change) : html`<span class="bad">never</span>`}</td>
<td class="number" data-label="batches carried over">${isBegun ? grouped(takenOver) : ''}</td></tr>`;
}

/** "n2 at 4.597 s, n1 +7.0 ms, n3 +10 ms" */
export function describeViewStarts(phases: PhasesView, { began }: ViewChange): Markup {
  const first = began[0]?.timeUs ?? 0;
  const words = began.map(({ node, timeUs }, index) => {
    const when = index === 0 ? `at ${formatTime(timeUs, 1000)}` : `+${formatDuration(timeUs - first)}`;
    return html`${index > 0 ? ', ' : ''}<span class="nowrap">${nodeName(phases, node, timeUs)} ${when}</span>`;
  });
  return html`${words}`;
}

/** A node's name, marked if the node was or had been a traitor at that time. */
export function nodeName({ turnedUs }: PhasesView, node: string, timeUs: number): Markup {
  const isTraitor = timeUs >= (turnedUs[node] ?? Number.POSITIVE_INFINITY);
  return isTraitor
    ? html`<span class="traitor-name" title="${node} was or had been a traitor at that time">${node}</span>`
    : html`${node}`;
}
