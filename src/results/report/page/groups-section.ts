import { count, grouped } from '../../../core/kernel/count.js';
import type { RunView } from '../run-view/run-view.js';
import { html, type Markup } from './markup.js';
import { foldedSection } from './section.js';

/** The Raft groups of nodes that take part in several. Undefined for other systems. */
export function groupsSection({ groups, nodes }: RunView): Markup | undefined {
  if (groups.length === 0) return undefined;
  const rows = groups.map(
    ({ id, term, leader, nodes: shares }) => html`<tr><th scope="row">${id}</th>
<td data-label="leader">${leader ?? html`<span class="bad">none</span>`}</td>
<td class="number" data-label="term">${grouped(term)}</td>
${shares.map(
  ({ terms, committed }, index) =>
    html`<td class="number" data-label="${nodes[index]?.id ?? ''}">${grouped(committed)}${
      terms > 0 ? html` <span class="muted nowrap">led ${count(terms, 'term')}</span>` : undefined
    }</td>`,
)}</tr>`,
  );
  return foldedSection(
    { id: 'groups', title: 'Groups', gist: count(groups.length, 'Raft group') },
    html`<p class="lede">Each group is a separate Raft cluster. The table shows each group’s last leader and term. A node’s column shows its commit index, and in how many terms it was the leader.</p>
<table class="stack"><thead><tr><th scope="col">Group</th><th scope="col">Leader</th><th scope="col" class="number">Term</th>${nodes.map(
      ({ id }) => html`<th scope="col" class="number">${id}</th>`,
    )}</tr></thead>
<tbody>${rows}</tbody></table>`,
  );
}
