import { LEADER_WORDS } from '../contracts/node-words.js';
import { count, grouped, pluralOf } from '../kernel/count.js';
import { formatDuration } from '../kernel/units.js';
import type { CampaignRecord, CampaignRun } from '../store/campaign-record.js';
import { REPORT_FILE } from '../store/results.js';
import { describePlugins } from '../store/users-plugins.js';
import { causesOf, describeChanges } from '../verdict/causes.js';
import { caveatsOf, markOf } from '../verdict/marks.js';
import { withOptions } from './describe-run.js';
import { commandWords } from './page/command-words.js';
import { html, type Markup } from './page/markup.js';
import { reachTables } from './page/reach-tables.js';
import { renderPage } from './page/shell.js';
import { VERDICT_WORDS, verdictBadge, verdictSign } from './page/verdict-badge.js';
import { readableTime } from './page/verdict-banner.js';

/** A campaign as one HTML file without a script: its verdict, a matrix of its runs, and links to their reports. */
export function renderCampaignHtml(campaign: CampaignRecord): string {
  const word = campaign.finished ? VERDICT_WORDS[campaign.verdict] : 'Unfinished';
  return renderPage({
    title: `${word}: ${campaign.system}, ${campaign.profile} campaign (seed ${campaign.seed})`,
    body: html`${banner(campaign, word)}
<main class="column">
${causesSection(campaign)}
${caveatsSection(campaign)}
<section id="matrix"><h2>Runs by nemesis and workload</h2><p class="lede">Each verdict is one run. Click it to open the run’s report.</p>${matrix(campaign)}</section>
${reachSection(campaign)}
<section id="runs"><h2>All runs</h2>${runTable(campaign)}</section>
${leftOutSection(campaign)}
</main>
<footer class="column">Written by Assay. This file loads nothing from the network. Its links open the reports in the folders next to its own.</footer>`,
  });
}

/** Why runs were not valid: each cause once, with the shortest run that shows it. */
function causesSection({ runs, since }: CampaignRecord): Markup | undefined {
  const changes = since && describeChanges(since);
  const causes = causesOf(runs);
  if (causes.length === 0 && changes === undefined) return undefined;
  const rows = causes.map(
    ({ name, verdict, runs: alike, shortest }) => html`<tr><td class="nowrap">${verdictBadge(verdict)}</td>
<th scope="row"><a href="${reportOf(shortest)}">${name}</a><div class="checkfacts">${shortest.headline}</div><code class="pick">${commandWords(shortest.replay)}</code></th>
<td class="number" data-label="runs">${grouped(alike.length)}</td></tr>`,
  );
  return html`<section id="causes"><h2>Causes</h2>
${changes === undefined ? undefined : html`<p>${changes}</p>`}
${rows.length === 0 ? undefined : html`<table class="stack"><thead><tr><th scope="col">Verdict</th><th scope="col">Cause, and the simplest run that shows it</th><th scope="col" class="number">Runs</th></tr></thead><tbody>${rows}</tbody></table>`}</section>`;
}

/** Checks that warned or judged nothing: each once, with the first run in which it did. */
function caveatsSection({ runs }: CampaignRecord): Markup | undefined {
  const rows = caveatsOf(runs).map(
    ({ caveat, checker, share, first, summary }) => html`<tr><td class="nowrap">${verdictBadge(caveat)}</td>
<th scope="row"><a href="${reportOf(first)}">${checker}</a> ${share}<div class="checkfacts">${first.title}: ${summary}</div></th></tr>`,
  );
  if (rows.length === 0) return undefined;
  return html`<section id="caveats"><h2>Warnings, and what was not judged</h2><p class="lede">These do not change a verdict.</p>
<table class="stack"><thead><tr><th scope="col">Mark</th><th scope="col">Checker, and the first such run</th></tr></thead><tbody>${rows}</tbody></table></section>`;
}

/** The run's verdict, and beside it whether a check warned. */
function runBadges({ verdict, checks }: CampaignRun): Markup {
  const warns = checks.some((check) => markOf(check) === 'warning');
  return html`${verdictBadge(verdict)}${warns ? html` ${verdictBadge('warning')}` : undefined}`;
}

/** The checks of a run that judged nothing. */
function unjudgedOf({ checks }: CampaignRun): Markup | undefined {
  const names = checks.filter((check) => markOf(check) === 'not-judged').map(({ checker }) => checker);
  if (names.length === 0) return undefined;
  return html`<div class="checkfacts">${verdictBadge('not-judged', `Not judged: ${names.join(', ')}`)}</div>`;
}

/** What cannot be tested, and the runs for which there was no time. */
function leftOutSection({ leftOut, budget }: CampaignRecord): Markup | undefined {
  const noTime = budget?.leftOut ?? [];
  if (leftOut.length + noTime.length === 0) return undefined;
  return html`<section id="left-out"><h2>Not tested</h2>
${leftOut.length === 0 ? undefined : html`<ul>${leftOut.map((reason) => html`<li>${reason}</li>`)}</ul>`}
${noTime.length === 0 ? undefined : html`<details${noTime.length > 20 ? undefined : html` open`}><summary>${count(noTime.length, 'run')} left out by the budget in time</summary><ul>${noTime.map((title) => html`<li>${title}</li>`)}</ul></details>`}</section>`;
}

/** What all runs together reached. */
function reachSection({ reach, runs, replaced = [], varied = [] }: CampaignRecord): Markup | undefined {
  if (reach === undefined) return undefined;
  const rows = reach.classes.map(({ runs: reachedBy, example, ...reached }) => ({
    ...reached,
    where:
      example === undefined
        ? html`${grouped(reachedBy)}`
        : html`<a href="${reportOf({ runId: example })}" title="Opens the first of these runs">${grouped(reachedBy)}</a>`,
  }));
  const made = runs.length + replaced.length + varied.length;
  const traced =
    reach.runs === made ? (made === 1 ? 'the only run' : `all ${grouped(made)} runs`) : `${reach.runs} of ${made} runs`;
  return html`<section id="reach"><h2>What the runs reached</h2>
<p class="lede">Counted in the nodes’ traces of ${traced}. The campaign did not test what no run reached.</p>
${reachTables(rows, { open: true, where: 'Runs' })}</section>`;
}

function banner(campaign: CampaignRecord, word: string): Markup {
  const { runs } = campaign;
  const total = (figure: (run: CampaignRun) => number) => runs.reduce((sum, run) => sum + figure(run), 0);
  const faults = runs.flatMap((run) => Object.values(run.counts.faults));
  const figures: [string, string][] = [
    ['runs', grouped(runs.length)],
    ['valid', grouped(runs.filter(({ verdict }) => verdict === 'valid').length)],
    ['invalid', grouped(runs.filter(({ verdict }) => verdict === 'invalid').length)],
    ['unknown', grouped(runs.filter(({ verdict }) => verdict === 'unknown').length)],
    ['operations', grouped(total(({ counts }) => counts.ok + counts.fail + counts.info))],
    ['acknowledged under faults', grouped(total(({ counts }) => counts.okDuringFaults))],
    [
      'faults confirmed',
      `${grouped(faults.reduce((sum, { confirmed }) => sum + confirmed, 0))} of ${grouped(faults.reduce((sum, { injected }) => sum + injected, 0))}`,
    ],
    [pluralOf((campaign.words ?? LEADER_WORDS).change), grouped(total(({ counts }) => counts.leaderChanges))],
  ];
  return html`<header class="verdict ${campaign.verdict}"><div class="column">
<p class="eyebrow"><span><b>Assay</b> campaign report</span><time datetime="${campaign.startedAt}">${readableTime(campaign.startedAt)}</time></p>
<h1>${verdictSign(campaign.verdict)}<span>${word}</span></h1>
<p class="subject"><b>${withOptions(campaign.system, campaign.plan?.options.systemOptions ?? {})}</b> on ${campaign.backends.join(' and ')}: profile ${campaign.profile}, seed ${campaign.seed}${campaign.shard ? `, shard ${campaign.shard.index} of ${campaign.shard.of}` : ''}, ${formatDuration(campaign.wallMs * 1000)} of real time</p>
<p class="lead">${narrative(campaign)}</p>
${campaign.usersPlugins && html`<p class="subject">Your plugins: ${describePlugins(campaign.usersPlugins)}</p>\n`}<dl class="figures">${figures.map(([label, value]) => html`<div><dt>${label}</dt><dd>${value}</dd></div>`)}</dl>
<div class="replay"><code tabindex="0" role="group" aria-label="Command that repeats the campaign">${commandWords(campaign.command)}</code></div>
</div></header>`;
}

/** The campaign's verdict in a few sentences, which name the first run that decided it. */
function narrative({ runs, verdict, finished, progress, evidence }: CampaignRecord): Markup | string {
  const made = progress ? `${grouped(progress.done)} of ${grouped(progress.of)}` : grouped(runs.length);
  const unfinished = finished ? '' : ` The campaign was stopped after ${made} runs.`;
  const together = evidence === undefined ? '' : ` ${evidence.summary}`;
  const deciding = runs.filter((run) => run.verdict === verdict);
  const [first] = deciding;
  if (verdict === 'valid') {
    const caveats = caveatsOf(runs).map(
      ({ caveat, checker, share }) => ` ${VERDICT_WORDS[caveat]}: ${checker} ${share}.`,
    );
    return `No violation in ${count(runs.length, 'run')}${deciding.length === runs.length ? ', each with enough evidence to find one' : ''}.${caveats.join('')}${together}`;
  }
  if (first === undefined) {
    if (evidence?.verdict !== verdict) return `There is no verdict yet.${unfinished}`;
    return `No violation in ${count(runs.length, 'run')}, but together they are too little evidence.${together} ${evidence.wayOut ?? ''}`;
  }
  const share = `${grouped(deciding.length)} of ${count(runs.length, 'run')}`;
  const words =
    verdict === 'invalid'
      ? `${share} found a violation`
      : `No violation was found, but ${share} gave too little evidence to exclude one`;
  if (verdict === 'invalid') return html`<b>${first.headline}</b> ${words}. The first: ${first.title}.${unfinished}`;
  return `${words}. The first: ${first.title}. ${first.headline}${unfinished}${together}`;
}

/** A row for each nemesis, a column for each workload on each backend. */
function matrix({ runs: all, plan }: CampaignRecord): Markup {
  // Each varied run would need a row and a column of its own.
  const varied = new Set(plan?.runs.filter((run) => run.varied).map(({ title }) => title));
  const runs = all.filter(({ title }) => !varied.has(title));
  const columns = [...new Set(runs.map(columnOf))];
  const nemeses = [...new Set(runs.map(({ nemesis }) => nemesis))];
  if (runs.length === 0) return html`<p class="muted">No run has ended yet.</p>`;
  const rows = nemeses.map(
    (nemesis) =>
      html`<tr><th scope="row">${nemesis.replaceAll(',', ', ')}</th>${columns.map((column) => {
        const cell = runs.filter((run) => run.nemesis === nemesis && columnOf(run) === column);
        return html`<td>${cell.length === 0 ? html`<span class="muted">not run</span>` : cell.map((run) => html`<a class="cell" href="${reportOf(run)}" title="${run.title}: ${run.headline}">${runBadges(run)}</a> `)}</td>`;
      })}</tr>`,
  );
  return html`<div class="scroll"><table><thead><tr><th scope="col">Nemesis</th>${columns.map((column) => html`<th scope="col">${column}</th>`)}</tr></thead><tbody>${rows}</tbody></table></div>`;
}

function runTable({ runs }: CampaignRecord): Markup {
  const rows = runs.map(
    (run) => html`<tr><td>${runBadges(run)}</td>
<th scope="row"><a href="${reportOf(run)}">${run.title}</a><div class="checkfacts">${run.headline}</div>${unjudgedOf(run)}<details><summary class="checkfacts">repeat this run</summary><code class="pick">${run.replay}</code></details></th>
<td class="number" data-label="seed">${run.seed}</td>
<td class="number" data-label="acknowledged">${grouped(run.counts.ok)}<div class="checkfacts">${grouped(run.counts.okDuringFaults)} under faults</div></td>
<td class="number" data-label="duration">${formatDuration(run.durationUs)}<div class="checkfacts">${formatDuration(run.wallMs * 1000)} of real time</div></td></tr>`,
  );
  return html`<table class="stack"><thead><tr><th scope="col">Verdict</th><th scope="col">Run</th><th scope="col" class="number">Seed</th><th scope="col" class="number">Acknowledged</th><th scope="col" class="number">Duration</th></tr></thead><tbody>${rows}</tbody></table>`;
}

function columnOf({ workload, backend }: CampaignRun): string {
  return `${workload} (${backend})`;
}

function reportOf({ runId }: Pick<CampaignRun, 'runId'>): string {
  return `../${encodeURIComponent(runId)}/${REPORT_FILE}`;
}
