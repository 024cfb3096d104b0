import { sourceLocationOf } from '../../../core/history/assertions.js';
import { grouped } from '../../../core/kernel/count.js';
import type { AssertionTally } from '../../store/assertion-tally.js';
import type { CampaignRecord } from '../../store/campaign-record.js';
import { ASSERTION_STATES, describeAssertions, stateOf } from '../../words/describe-assertions.js';
import { html, type Markup } from '../page/markup.js';

const COUNTS = [
  ['wasTrue', 'Runs where true'],
  ['wasFalse', 'Runs where false'],
  ['wasExcused', 'Runs not counted'],
] as const;

/** What became of each of the program's own assertions, the worst first. */
export function assertionsSection({ assertions }: CampaignRecord): Markup | undefined {
  if (assertions === undefined) return undefined;
  const rows = ASSERTION_STATES.flatMap((state) => assertions.filter((each) => stateOf(each) === state)).map(row);
  return html`<section id="assertions"><h2>The program's own assertions</h2><p>${describeAssertions(assertions)}</p>
<table class="stack"><thead><tr><th scope="col">Assertion</th><th scope="col">Result</th>${COUNTS.map(([, title]) => html`<th scope="col" class="number">${title}</th>`)}</tr></thead>
<tbody>${rows}</tbody></table></section>`;
}

function row(tally: AssertionTally): Markup {
  const state = stateOf(tally);
  const counts = COUNTS.map(
    ([name, title]) => html`<td class="number" data-label="${title.toLowerCase()}">${grouped(tally[name])}</td>`,
  );
  return html`<tr><th scope="row">${tally.message}<br><span class="muted">${[tally.type, sourceLocationOf(tally)].filter(Boolean).join(', ')}</span></th><td class="nowrap${state === 'broken' ? ' bad' : ''}">${state === 'excused' ? 'not counted as broken' : state}</td>${counts}</tr>`;
}
