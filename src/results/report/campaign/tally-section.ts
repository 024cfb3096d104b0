import { count, grouped } from '../../../core/kernel/count.js';
import { rewordForUsers } from '../../../core/kernel/plain-words.js';
import type { CampaignRecord, TallyRow } from '../../store/campaign-record.js';
import { preventsValidVerdict } from '../../verdict/judge.js';
import { byVerdict, countRuns, describeTally } from '../../verdict/tally.js';
import { describeAvoided, describeGivenUp } from '../../words/describe-also-found.js';
import { html, type Markup } from '../page/markup.js';
import { foldedSection, type Section } from '../page/section.js';
import { foldedCommand } from './folded-command.js';
import { reportUrlOf } from './report-link.js';
import { judgedRuns } from './sum-counts.js';
import { describeEffect, describeUnknownRuns, unknownRows } from './unknown-runs.js';

/** How many reports a row links to at most. */
const MAX_LINKS = 10;

/** Every run that was made, and the unknown ones by reason. */
export function tallySection(campaign: CampaignRecord): Section {
  const { tally } = campaign;
  const rows = unknownRows(tally).map(rowOf);
  const judged = judgedRuns(campaign).length;
  const isPartial = judged > 0 && judged < countRuns(tally);
  const avoided = [describeAvoided(campaign), describeGivenUp(campaign)].filter(Boolean).join(' ');
  const gist = Object.entries(byVerdict(tally))
    .map(([verdict, runs]) => `${grouped(runs)} ${verdict}`)
    .join(', ');
  return foldedSection(
    {
      id: 'tally',
      title: 'How the runs ended',
      gist,
      isOpen: tally.some((row) => row.verdict === 'unknown' && preventsValidVerdict(row)),
    },
    html`<p class="lede">${describeTally(tally)}${isPartial ? ` The totals at the top count only the operations and faults of the ${count(judged, 'run')} with a valid or invalid verdict.` : ''}${avoided && ` ${avoided}`}</p>
${rows.length === 0 ? undefined : html`<table class="stack"><thead><tr><th scope="col">Runs with an unknown verdict, and an example</th><th scope="col">Effect on the verdict</th></tr></thead><tbody>${rows}</tbody></table>`}`,
  );
}

function rowOf(row: TallyRow): Markup {
  const { first, runIds = [] } = row;
  const links = runIds
    .slice(0, MAX_LINKS)
    .map((id, index) => html` <a href="${reportUrlOf(id)}">report ${index + 1}</a>`);
  const more = runIds.length > MAX_LINKS ? ` and ${grouped(runIds.length - MAX_LINKS)} more` : '';
  return html`<tr><th scope="row">${describeUnknownRuns(row)}
${first && html`<div class="checkfacts">${rewordForUsers(first.title)}: ${first.summary}</div>`}
${links.length === 0 ? undefined : html`<div class="checkfacts">Open${links}${more}</div>`}
${first?.replay && foldedCommand('repeat this run', first.replay)}</th>
<td class="nowrap${preventsValidVerdict(row) ? ' odd' : ''}" data-label="effect">${describeEffect(row)}</td></tr>`;
}
