import type { Reached } from '../../../core/contracts/coverage.js';
import { grouped } from '../../../core/kernel/count.js';
import { html, type Markup } from './markup.js';

/** `where` is for campaigns: the number of runs that reached the coverage point, with a link to the first. */
interface Row extends Reached {
  readonly where?: Markup;
}

/** The title for each kind of coverage point. The tables have this order. */
const TITLES = {
  state: 'states of the cluster',
  outcome: 'outcomes of guards',
  action: 'actions',
} as const satisfies Record<Reached['kind'], string>;

/**
 * A table of the coverage points that were never reached, followed by tables of those that were.
 *
 * @param open whether the first table is expanded: true for a campaign, which has not tested these points; false for a
 * single run, which need not reach everything
 * @param where title of the column with the runs that reached a coverage point
 */
export function coverageTables(rows: readonly Row[], { open, where }: { open: boolean; where?: string }): Markup {
  const never = rows.filter(({ times }) => times === 0);
  const tables = Object.entries(TITLES).flatMap(([kind, title]) => {
    const all = rows.filter((row) => row.kind === kind);
    const reached = all.filter(({ times }) => times > 0);
    return reached.length === 0
      ? []
      : [folded(`${reached.length} of ${all.length} ${title} were reached`, reachedTable(reached, where), false)];
  });
  const neverTable =
    never.length === 0
      ? []
      : [folded(`${never.length} of ${rows.length} were never reached`, missedTable(never), open)];
  return html`${neverTable}${tables}`;
}

function folded(title: string, content: Markup, open: boolean): Markup {
  return html`<details class="more reach"${open ? html` open` : undefined}><summary>${title}</summary>${content}</details>`;
}

/**
 * The table of coverage points that were never reached. Those that a certification requires come first and are
 * highlighted.
 */
function missedTable(rows: readonly Row[]): Markup {
  const notable = rows.filter(({ rarity }) => rarity !== undefined);
  const others = rows.filter(({ rarity }) => rarity === undefined);
  const lines = [...notable, ...others].map(
    (row) => html`<tr${row.rarity === undefined ? undefined : html` class="notable"`}>
<th scope="row">${row.name}</th>
<td data-label="kind" class="muted nowrap">${row.kind}</td>
<td>${row.statement} <span class="source">${row.source}</span></td>
${notable.length === 0 ? undefined : html`<td data-label="try">${nemeses(row.by)}</td>`}</tr>`,
  );
  return html`<table class="stack"><thead><tr><th scope="col">Never reached</th><th scope="col">Kind</th><th scope="col">What it is</th>${notable.length === 0 ? undefined : html`<th scope="col">Nemeses that reach it</th>`}</tr></thead><tbody>${lines}</tbody></table>`;
}

/** Nemeses as the command line reads them. A line may break after each comma. */
function nemeses(text: string | undefined): Markup | undefined {
  if (text === undefined) return undefined;
  return html`<code>${text.split(',').flatMap((one, index) => (index === 0 ? [one] : [html`,<wbr>`, one]))}</code>`;
}

function reachedTable(rows: readonly Row[], where: string | undefined): Markup {
  const lines = rows.map(
    (row) => html`<tr>
<th scope="row">${row.name}</th>
<td>${row.statement} <span class="source">${row.source}</span></td>
<td class="number" data-label="times">${grouped(row.times)}</td>
${where === undefined ? undefined : html`<td class="number" data-label="${where}">${row.where}</td>`}</tr>`,
  );
  return html`<table class="stack"><thead><tr><th scope="col">Reached</th><th scope="col">What it is</th><th scope="col" class="number">Times</th>${where === undefined ? undefined : html`<th scope="col" class="number">${where}</th>`}</tr></thead><tbody>${lines}</tbody></table>`;
}
