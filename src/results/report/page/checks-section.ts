import { grouped } from '../../../core/kernel/count.js';
import { groupBy } from '../../../core/kernel/maps.js';
import { formatDuration } from '../../../core/kernel/units.js';
import { propertiesOfRun } from '../../properties/table.js';
import { checkLabelOf, checkNameOf } from '../../verdict/marks.js';
import { checkAnchorOf } from '../anchors.js';
import type { RunView } from '../run-view/run-view.js';
import { camelCaseToWords } from './camel-case.js';
import { html, type Markup } from './markup.js';
import { definitionsList, propertiesTable } from './properties-section.js';
import { foldedSection } from './section.js';
import { VERDICT_WORDS, verdictBadge } from './verdict-badge.js';

/** The table of properties, and each checker's verdict with the figures behind it. */
export function checksSection({ run }: RunView): Markup {
  const properties = propertiesOfRun(run);
  // Several workloads may have the same checker. A campaign links to the one that has warned.
  const byWarning = run.checks.toSorted((one, other) => +(other.caveat === 'warning') - +(one.caveat === 'warning'));
  const isLinked = (check: (typeof byWarning)[number]) =>
    byWarning.find(({ checker }) => checker === check.checker) === check;
  const rows = run.checks.map(
    (check) => html`<tr${isLinked(check) ? html` id="${checkAnchorOf(check.checker)}"` : undefined}>
<th scope="row">${checkNameOf(check, run.checks)}</th>
<td class="nowrap">${verdictBadge(checkLabelOf(check))}</td>
<td>${check.summary}<div class="checkfacts">${Object.entries(check.facts)
      .map(([name, fact]) => factText(name, fact))
      .join(' · ')}</div></td>
</tr>`,
  );
  const marks = [...groupBy(run.checks, checkLabelOf)].map(([mark, { length }]) =>
    verdictBadge(mark, `${length} ${VERDICT_WORDS[mark].toLowerCase()}`),
  );
  return foldedSection(
    { id: 'checks', title: 'Checks', gist: marks, isOpen: run.verdict !== 'invalid' },
    html`${propertiesTable(properties)}
<h3>Each check</h3><p class="lede">The run is invalid if a checker finds a violation. Otherwise, the run is unknown if a checker cannot decide. “Warning” and “Not checked” do not change the verdict.</p>
${
  rows.length === 0
    ? html`<p class="muted">No checker gave a verdict, because the run ended too early.</p>`
    : html`<table class="stack"><thead><tr><th scope="col">Checker</th><th scope="col">Verdict</th><th scope="col">Findings</th></tr></thead>
<tbody>${rows}</tbody></table>
<h3>The properties in detail</h3>${definitionsList(properties)}`
}`,
  );
}

/** "states visited 48,211", "recovery 12.4 ms" */
function factText(name: string, fact: number | string): string {
  if (typeof fact === 'string') return `${camelCaseToWords(name)} ${fact}`;
  if (name.endsWith('Ms')) return `${camelCaseToWords(name.slice(0, -2))} ${formatDuration(fact * 1000)}`;
  return `${camelCaseToWords(name)} ${grouped(fact)}`;
}
