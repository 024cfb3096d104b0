import { count, grouped } from '../../../core/kernel/count.js';
import { groupBy } from '../../../core/kernel/maps.js';
import { rewordForUsers } from '../../../core/kernel/plain-words.js';
import type { CampaignRecord } from '../../store/campaign-record.js';
import { type GridEntry, NO_FAULT, RUN_OUTCOMES } from '../../store/fault-grid.js';
import { verdictForCi } from '../../verdict/known.js';
import type { CheckLabel } from '../../verdict/marks.js';
import { SCENARIO_OUTCOMES, type ScenarioOutcome, scenarioOutcomesOf } from '../../verdict/scenario-outcomes.js';
import { describeScenarioOutcome } from '../../words/describe-unplayed-scenarios.js';
import { faultNameOf } from '../../words/fault-names.js';
import { html, Markup } from '../page/markup.js';
import { foldedSection, type Section } from '../page/section.js';
import { verdictSign } from '../page/verdict-badge.js';
import { reportUrlOf } from './report-link.js';
import { type TestedCell, type TestedGrid, testedGridsOf } from './tested-grids.js';

/** Signs are characters, because a grid has hundreds. `runs` follows a number of runs. */
const OUTCOMES: Readonly<Record<GridEntry['outcome'], Record<'sign' | 'tone' | 'legend' | 'runs', string>>> = {
  invalid: { sign: '✕', tone: 'invalid', legend: 'a run found a violation', runs: 'with a violation' },
  known: { sign: '!', tone: 'unknown', legend: 'a run had a known failure', runs: 'with a known failure' },
  unknown: { sign: '?', tone: 'unknown', legend: 'a run prevents a valid verdict', runs: 'without a verdict' },
  valid: { sign: '✓', tone: 'valid', legend: 'no violation', runs: 'without a violation' },
  inconclusive: { sign: '~', tone: 'plain', legend: 'only inconclusive runs', runs: 'that showed too little' },
};

const SCENARIO_SIGNS: Readonly<Record<ScenarioOutcome, CheckLabel>> = {
  ran: 'valid',
  earlier: 'not-judged',
  waiting: 'warning',
  ineffective: 'not-judged',
  impossible: 'not-judged',
};

/** On a narrow screen, more workloads than this get upright headings. */
const MOST_LEVEL_HEADINGS = 3;

const STYLE = new Markup(`<style>
#matrix .grids { display: flex; flex-wrap: wrap; gap: 8px 40px; align-items: start; }
#matrix .scroll { max-width: 100%; }
#matrix table { width: auto; border-collapse: separate; border-spacing: 2px; }
#matrix th, #matrix td { border: 0; padding: 0; white-space: nowrap; vertical-align: middle; }
#matrix thead th { padding: 0 6px 4px; text-align: center; vertical-align: bottom; }
#matrix tr > :first-child { position: sticky; left: 0; z-index: 1; padding: 0 12px 0 0; text-align: left; background: var(--paper); }
#matrix tbody th { font-weight: 500; }
#matrix td { min-width: 62px; height: 25px; border-radius: 4px; text-align: center; background: color-mix(in srgb, var(--tone) calc(var(--depth) * 1%), var(--tint)); }
#matrix td > * { display: block; padding: 2px 6px; color: var(--ink); }
#matrix td i, #matrix .key i { font-style: normal; font-weight: 700; color: var(--tone); margin-right: 4px; }
#matrix td a { text-decoration: none; text-underline-offset: 2px; }
#matrix td a:hover { outline: 2px solid var(--tone); border-radius: 4px; }
#matrix td.invalid { background: var(--invalid); }
#matrix td.invalid * { color: var(--paper); font-weight: 600; }
#matrix .plain { --tone: var(--muted); --tint: var(--faint); }
#matrix .untested { background: none; outline: 1px dashed var(--line); outline-offset: -1px; }
#matrix .key { display: flex; flex-wrap: wrap; gap: 2px 18px; margin: 0 0 12px; color: var(--muted); font-size: 13px; }
#matrix .key .untested { display: inline-block; width: 20px; height: 12px; margin-right: 6px; outline-color: var(--muted); }
#matrix .scenarios { display: flex; flex-wrap: wrap; gap: 6px; margin: 0 0 12px; padding: 0; list-style: none; font-size: 13.5px; }
#matrix .scenarios li { display: flex; align-items: center; gap: 6px; padding: 3px 10px 3px 7px; border-radius: 14px; background: var(--tint); }
#matrix .scenarios svg { flex: none; width: 14px; height: 14px; color: var(--tone); }
#matrix h3 + p, #matrix ul + p { margin: 0 0 4px; }
@media (max-width: 720px) {
  #matrix table { font-size: 11px; border-spacing: 1px; }
  #matrix tr > :first-child { padding-right: 4px; white-space: normal; font-size: 12px; line-height: 1.1; }
  #matrix .many thead th + th { padding: 0 0 4px; }
  #matrix .many thead span { writing-mode: vertical-rl; rotate: 180deg; }
  #matrix .many td { min-width: 24px; height: 29px; line-height: 1.15; }
  #matrix .many td > * { padding: 1px; }
  #matrix .many td i { display: block; margin: 0; }
}
</style>`);

/** A picture of what was tested: for each backend a grid of faults and workloads, and for a hunt its standard scenarios. */
export function testedSection(campaign: CampaignRecord): Section | undefined {
  const grids = testedGridsOf(campaign);
  const scenarios = scenariosPart(campaign);
  if (grids.length === 0 && !scenarios) return undefined;
  const gist = [grids.length > 0 && 'each fault with each workload', scenarios && 'the standard scenarios']
    .filter(Boolean)
    .join(', and ');
  // On the page of a failure, most cells only repeat that failure.
  const isOpen = verdictForCi(campaign) !== 'invalid';
  return foldedSection(
    { id: 'matrix', title: 'What was tested', gist, isOpen },
    html`${STYLE}${grids.length > 0 ? gridsPart(grids, campaign) : undefined}${scenarios}`,
  );
}

function gridsPart(grids: readonly TestedGrid[], { search }: CampaignRecord): Markup {
  const cells = grids.flatMap(({ rows }) => rows.flatMap((row) => row.cells));
  const most = Math.max(...cells.map((cell) => cell?.amount ?? 0));
  const key = RUN_OUTCOMES.filter((outcome) => cells.some((cell) => cell?.outcome === outcome)).map((outcome) => {
    const { tone, sign, legend } = OUTCOMES[outcome];
    return html`<span class="${tone}"><i>${sign}</i>${legend}</span>`;
  });
  const links = ` An underlined cell opens a report.${search ? ' A hunt keeps reports of only a few runs.' : ''}`;
  return html`<p class="lede">Each cell counts the faults that took effect. A run’s verdict shows at each of its faults.${cells.some((cell) => cell?.link) ? links : ''}</p>
<p class="key">${key}${cells.includes(undefined) ? html`<span><span class="untested"></span>not tested</span>` : undefined}</p>
<div class="grids">${grids.map((grid) => tableOf(grid, most))}</div>`;
}

function tableOf({ backend, workloads, rows }: TestedGrid, most: number): Markup {
  const body = rows.map(({ fault, cells }) => {
    const name = fault === NO_FAULT ? `${faultNameOf(fault)} (runs)` : faultNameOf(fault);
    const shown = cells.map((cell, index) => cellOf(cell, fault, workloads[index] ?? '', most));
    return html`<tr><th scope="row" title="${fault}">${name}</th>${shown}</tr>\n`;
  });
  return html`<div class="scroll"><table${workloads.length > MOST_LEVEL_HEADINGS ? html` class="many"` : undefined}><thead><tr><th scope="col">On ${backend}</th>${workloads.map((name) => html`<th scope="col"><span>${name}</span></th>`)}</tr></thead>
<tbody>${body}</tbody></table></div>`;
}

/** @param most the largest amount of all cells, which gets the deepest shade */
function cellOf(cell: TestedCell | undefined, fault: string, workload: string, most: number): Markup {
  if (!cell) return html`<td class="untested" title="Not tested"></td>`;
  const { outcome, amount, entries, link } = cell;
  const { tone = 'plain', sign } = outcome ? OUTCOMES[outcome] : {};
  const runs = entries.map((entry) => `${count(entry.runs, 'run')} ${OUTCOMES[entry.outcome].runs}`);
  const parts = [...(fault === NO_FAULT ? [] : [count(amount, 'fault')]), ...runs];
  const opens = link?.failure ? ` Opens the smallest run with ${link.failure}.` : '';
  const title = `${faultNameOf(fault)}, ${workload}: ${parts.join(', ')}.${opens}`;
  const mark = sign && html`<i>${sign}</i>`;
  const figure = amount < 1000 ? amount : `${grouped(Math.floor(amount / 1000))}k`;
  const depth = Math.round((26 * Math.log(amount)) / Math.log(1 + most));
  return html`<td class="${tone}" style="--depth:${depth}" title="${title}">${link ? html`<a href="${reportUrlOf(link.runId)}" aria-label="${title}">${mark}<u>${figure}</u></a>` : html`<span>${mark}${figure}</span>`}</td>`;
}

/** The scenarios that a longer hunt would play come first. */
function scenariosPart(campaign: CampaignRecord): Markup | undefined {
  const byOutcome = groupBy(scenarioOutcomesOf(campaign), ({ outcome }) => outcome);
  if (byOutcome.size === 0) return undefined;
  const groups = [...new Set(['waiting' as const, ...SCENARIO_OUTCOMES])].flatMap((outcome) => {
    const own = byOutcome.get(outcome);
    if (!own) return [];
    const heading = `${outcome === 'ran' || outcome === 'earlier' ? '' : 'never ran: '}${describeScenarioOutcome(outcome, campaign)}`;
    const tone = outcome === 'ran' ? 'valid' : outcome === 'waiting' ? 'unknown' : 'plain';
    const sign = verdictSign(SCENARIO_SIGNS[outcome]);
    // A tick would claim that the scenario found nothing.
    const isNeutral = outcome === 'ran' && campaign.verdict !== 'valid';
    return html`<p class="checkfacts">${own.length} ${heading}</p>
<ul class="scenarios ${isNeutral ? 'plain' : tone}">${own.map(({ name }) => html`<li>${isNeutral ? '●' : sign}<span>${rewordForUsers(name)}</span></li>`)}</ul>`;
  });
  return html`<h3>Standard scenarios</h3>${groups}`;
}
