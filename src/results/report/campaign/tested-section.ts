import { worstVerdict } from '../../../core/contracts/checker.js';
import { count, grouped } from '../../../core/kernel/count.js';
import { rewordForUsers } from '../../../core/kernel/plain-words.js';
import type { CampaignRecord, CampaignRun } from '../../store/campaign-record.js';
import { html, Markup } from '../page/markup.js';
import { VERDICT_WORDS, verdictBadge } from '../page/verdict-badge.js';
import { reportUrlOf } from './report-link.js';
import { sumCounts } from './sum-counts.js';

/** The column of the runs in which no fault took effect. */
const NO_FAULT = 'no fault';

/** Upright headings, so that twenty kinds of fault fit on one screen. */
const STYLE = new Markup(`<style>
#matrix table { width: auto; }
#matrix th { white-space: nowrap; }
#matrix thead th { vertical-align: bottom; }
#matrix tbody > tr > *, #matrix .fault { padding: 4px 9px; }
#matrix td, #matrix .fault { text-align: center; }
#matrix td.muted { background: none; }
#matrix td { background: var(--tint); border-left: 1px solid var(--paper); }
#matrix .fault span { writing-mode: vertical-rl; rotate: 180deg; }
#matrix tbody th { padding-left: 0; }
</style>`);

/** A picture of what was tested: on each backend, a row for each workload and a column for each kind of fault. */
export function testedSection({ runs }: CampaignRecord): Markup | undefined {
  if (runs.length === 0) return undefined;
  const kinds = [...new Set(runs.flatMap(kindsIn))].sort((left, right) =>
    left === NO_FAULT ? 1 : right === NO_FAULT ? -1 : left.localeCompare(right),
  );
  const bodies = distinct(runs.map(({ backend }) => backend)).map((backend) => {
    const ofBackend = runs.filter((run) => run.backend === backend);
    // Runs with episodes draw their workload's options, so their backend has one row for each name.
    const hasEpisodes = ofBackend.some(({ episodes }) => episodes !== undefined);
    const rowOf = ({ workload }: CampaignRun): string => (hasEpisodes ? workload.replace(/:.*/, '') : workload);
    const workloads = distinct(ofBackend.map(rowOf));
    const rows = workloads.map((workload, index) => {
      const own = ofBackend.filter((run) => rowOf(run) === workload);
      return html`<tr>${index === 0 ? html`<th scope="rowgroup" rowspan="${workloads.length}">${backend}</th>` : undefined}<th scope="row">${workload}</th>${kinds.map((kind) => cellOf(own.filter((run) => kindsIn(run).includes(kind))))}</tr>`;
    });
    return html`<tbody>${rows}</tbody>`;
  });
  return html`<section id="matrix">${STYLE}<h2>What was tested</h2>
<p class="lede">Each cell counts the runs in which that fault took effect, and shows their worst verdict. Click a cell to open a report.</p>
<div class="scroll"><table><thead><tr><th scope="col">Backend</th><th scope="col">Workload</th>${kinds.map((kind) => html`<th scope="col" class="fault"><span>${kind}</span></th>`)}</tr></thead>${bodies}</table></div></section>`;
}

function cellOf(runs: readonly CampaignRun[]): Markup {
  const verdict = worstVerdict(runs.map((run) => run.verdict));
  const shown = runs.find((run) => run.verdict === verdict);
  if (shown === undefined) return html`<td class="muted" title="Not tested">–</td>`;
  const title = `${VERDICT_WORDS[verdict]}, ${count(runs.length, 'run')}. Opens ${rewordForUsers(shown.title)}`;
  return html`<td class="${verdict}"><a class="cell" href="${reportUrlOf(shown.runId)}" title="${title}" aria-label="${title}">${verdictBadge(verdict, grouped(runs.length))}</a></td>`;
}

function kindsIn(run: CampaignRun): string[] {
  const kinds = sumCounts([run]).faults.flatMap(({ kind, confirmed }) => (confirmed > 0 ? [kind] : []));
  return kinds.length > 0 ? kinds : [NO_FAULT];
}

function distinct(names: readonly string[]): string[] {
  return [...new Set(names)];
}
