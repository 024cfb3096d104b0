import type { TraitorPeriod } from '../../../core/history/traitors.js';
import { grouped } from '../../../core/kernel/count.js';
import { formatDuration } from '../../../core/kernel/units.js';
import { twinOf } from '../../../core/ports/traitors.js';
import { describeTraitorActions } from '../../words/describe-traitors.js';
import { formatTime } from '../axis.js';
import type { RunView } from '../run-view/run-view.js';
import { describeFindings } from '../traitor-strips.js';
import { html, type Markup } from './markup.js';
import { foldedSection } from './section.js';
import { verdictBadge } from './verdict-badge.js';

/** Which nodes were traitors, when, and what they did. Undefined without traitors. */
export function traitorsSection(view: RunView): Markup | undefined {
  const { traitors, twins, endUs } = view;
  if (traitors.length === 0) return undefined;
  const scripted = traitors.filter(({ byCopies }) => !byCopies);
  const forgetful = traitors.filter(({ byCopies, behaviour }) => byCopies && behaviour === 'amnesia');
  return foldedSection(
    { id: 'traitors', title: 'Traitors', gist: [...new Set(traitors.map(({ node }) => node))].join(', ') },
    html`${scripted.length > 0 ? scriptedTable(scripted, endUs) : undefined}
${twins.length > 0 ? twinsTable(view) : undefined}
${forgetful.length > 0 ? amnesiaTable(forgetful) : undefined}`,
  );
}

function scriptedTable(traitors: readonly TraitorPeriod[], endUs: number): Markup {
  const rows = traitors.map(
    ({ node, behaviour, against, fromUs, toUs, confirmed, misdeeds }) => html`<tr>
<th scope="row"><span class="traitor-name">${node}</span></th>
<td data-label="behaviour">${behaviour}${caveat(confirmed)}</td>
<td data-label="against">${against.join(' ')}</td>
${timeCells({ fromUs, toUs }, endUs)}
<td class="number" data-label="misdeeds">${grouped(misdeeds)}</td></tr>`,
  );
  return html`<p class="lede">The Byzantine fault made these nodes break the protocol. A misdeed is a message that the traitor changed, added or withheld, as counted by the traitor itself. Assay does not trust what a node reports after it becomes a traitor.</p>
<table class="stack"><thead><tr><th scope="col">Node</th><th scope="col">Behaviour</th><th scope="col">Against</th><th scope="col">From</th><th scope="col">To</th><th scope="col" class="number">Misdeeds</th></tr></thead>
<tbody>${rows}</tbody></table>`;
}

function twinsTable({ twins, endUs }: RunView): Markup {
  const rows = twins.flatMap((life) =>
    life.sides.map(
      (sides) => html`<tr>
<th scope="row" class="nowrap"><span class="traitor-name">${life.node}</span> <span class="traitor-name twin">${twinOf(life.node)}</span>${caveat(life.confirmed)}</th>
<td data-label="heard ${life.node}">${sides.withOriginal.join(' ') || 'no node'}</td>
<td data-label="heard ${twinOf(life.node)}">${sides.withTwin.join(' ') || 'no node'}</td>
${timeCells(sides, endUs)}
<td data-label="observed">${describeFindings(life, sides)}</td></tr>`,
    ),
  );
  return html`<h3>Twins</h3>
<p class="lede">A twin is a second copy of a node, with the same name and keys. It starts from a copy of the node’s disk. Both copies follow the protocol, but each other node hears only one of them. If several nodes have twins, twins talk to twins, and originals talk to originals. Assay does not trust what a node reports after it gets a twin.</p>
<table class="stack"><thead><tr><th scope="col">Twins</th><th scope="col">Heard the original</th><th scope="col">Heard the twin</th><th scope="col">From</th><th scope="col">To</th><th scope="col">Observed</th></tr></thead>
<tbody>${rows}</tbody></table>`;
}

function amnesiaTable(periods: readonly TraitorPeriod[]): Markup {
  const rows = periods.map(
    (period) => html`<tr>
<th scope="row"><span class="traitor-name">${period.node}</span>${caveat(period.confirmed)}</th>
<td class="nowrap" data-label="disk copied">${formatTime(period.fromUs, 10_000)}</td>
<td class="nowrap" data-label="restarted from the copy">${period.toUs === null ? 'never' : formatTime(period.toUs, 10_000)}</td>
<td data-label="effect">${describeTraitorActions(period)}</td></tr>`,
  );
  return html`<h3>Amnesia</h3>
<p class="lede">A node with amnesia restarts from an older copy of its disk, and so forgets what it has promised since. Assay does not trust what the node reports after that restart.</p>
<table class="stack"><thead><tr><th scope="col">Node</th><th scope="col">Disk copied</th><th scope="col">Restarted from the copy</th><th scope="col">Effect</th></tr></thead>
<tbody>${rows}</tbody></table>`;
}

function timeCells({ fromUs, toUs }: Pick<TraitorPeriod, 'fromUs' | 'toUs'>, endUs: number): Markup {
  return html`<td class="nowrap" data-label="from">${formatTime(fromUs, 10_000)}</td>
<td class="nowrap" data-label="to">${toUs === null ? 'the end' : formatTime(toUs, 10_000)}<div class="checkfacts">for ${formatDuration((toUs ?? endUs) - fromUs)}</div></td>`;
}

function caveat(isConfirmed: boolean): Markup | undefined {
  return isConfirmed ? undefined : html` ${verdictBadge('unknown', 'not confirmed')}`;
}
