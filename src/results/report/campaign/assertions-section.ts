import { sourceLocationOf } from '../../../core/history/assertions.js';
import { count, grouped } from '../../../core/kernel/count.js';
import type { AssertionTally } from '../../store/assertion-tally.js';
import type { CampaignRecord } from '../../store/campaign-record.js';
import { ASSERTION_STATES, describeAssertions, stateOf } from '../../words/describe-assertions.js';
import { html, type Markup } from '../page/markup.js';
import { foldedSection, type Section } from '../page/section.js';

const COUNTS = [
  ['wasTrue', 'Runs where true'],
  ['wasFalse', 'Runs where false'],
  ['wasExcused', 'Runs not counted'],
] as const;

/** What became of each of the program's own assertions, the worst first. */
export function assertionsSection({ assertions }: CampaignRecord): Section | undefined {
  if (assertions === undefined) return undefined;
  const rows = ASSERTION_STATES.flatMap((state) => assertions.filter((each) => stateOf(each) === state)).map(row);
  return foldedSection(
    {
      id: 'assertions',
      title: 'Assertions',
      gist: `${count(assertions.length, 'assertion')} of the program`,
      isOpen: assertions.some((each) => stateOf(each) === 'broken'),
    },
    html`<p>${describeAssertions(assertions)}</p>
<table class="stack"><thead><tr><th scope="col">Assertion</th><th scope="col">Result</th>${COUNTS.map(([, title]) => html`<th scope="col" class="number">${title}</th>`)}</tr></thead>
<tbody>${rows}</tbody></table>`,
  );
}

function row(tally: AssertionTally): Markup {
  const state = stateOf(tally);
  const counts = COUNTS.map(
    ([name, title]) => html`<td class="number" data-label="${title.toLowerCase()}">${grouped(tally[name])}</td>`,
  );
  return html`<tr><th scope="row">${tally.message}<br><span class="muted">${[tally.type, sourceLocationOf(tally)].filter(Boolean).join(', ')}</span></th><td class="nowrap${state === 'broken' ? ' bad' : ''}">${state === 'excused' ? 'not counted as broken' : state}</td>${counts}</tr>`;
}
