import { count, grouped } from '../../core/kernel/count.js';
import { rewordForUsers } from '../../core/kernel/plain-words.js';
import { formatDuration } from '../../core/kernel/units.js';
import { suiteOf } from '../properties/cases.js';
import { propertiesOfCampaign, replaysBesideRuns } from '../properties/table.js';
import { type CampaignRecord, type CampaignRun, storedRunsOf } from '../store/campaign-record.js';
import { causesOf, describeChanges } from '../verdict/causes.js';
import { verdictForCi } from '../verdict/known.js';
import { checkLabelOf } from '../verdict/marks.js';
import { describeReported, reportedRunsOf } from '../verdict/reported-runs.js';
import { countRuns } from '../verdict/tally.js';
import { describeReproduced } from '../words/describe-reproduced.js';
import { notTestedOf } from '../words/describe-result.js';
import { sourceRows } from '../words/describe-sources.js';
import { assertionsSection } from './campaign/assertions-section.js';
import { campaignBanner, verdictWordOf } from './campaign/banner.js';
import { bugsSection, nightsSection } from './campaign/bugs-section.js';
import { casesSection } from './campaign/cases-section.js';
import { caveatsSection } from './campaign/caveats-section.js';
import { changeSection } from './campaign/change-section.js';
import { failuresSection } from './campaign/failures-section.js';
import { foldedCommand } from './campaign/folded-command.js';
import { functionsSection } from './campaign/functions-section.js';
import { isCertification, kindOf } from './campaign/kind.js';
import { knownFailuresSection } from './campaign/known-section.js';
import { limitsSection } from './campaign/limits-section.js';
import { reportUrlOf } from './campaign/report-link.js';
import { episodeSourcesSection } from './campaign/sources-section.js';
import { tallySection } from './campaign/tally-section.js';
import { testedSection } from './campaign/tested-section.js';
import { coverageTables } from './page/coverage-tables.js';
import { html, type Markup } from './page/markup.js';
import { definitionsSection, propertiesSection } from './page/properties-section.js';
import { foldedSection, mainWithContents, plainSection, type Section } from './page/section.js';
import { renderPage } from './page/shell.js';
import { unusualPart } from './page/unusual-section.js';
import { verdictBadge } from './page/verdict-badge.js';

/**
 * A campaign of any kind as one HTML file without a script: its verdict, its violations, how its runs ended, and links to their
 * reports. A section is left out if the record has nothing for it.
 */
export function renderCampaignHtml(campaign: CampaignRecord): string {
  const what = isCertification(campaign) ? `${campaign.profile} campaign` : kindOf(campaign).noun;
  const properties = propertiesOfCampaign(campaign);
  const sections = [
    changeSection(campaign),
    propertiesSection(properties, { foldsUnbroken: verdictForCi(campaign) === 'invalid' }),
    bugsSection(campaign),
    causesSection(campaign),
    failuresSection(campaign),
    testedSection(campaign),
    nightsSection(campaign),
    knownFailuresSection(campaign),
    leftOutSection(campaign),
    caveatsSection(campaign.caveats, properties),
    casesSection(suiteOf(campaign), storedRunsOf(campaign)),
    limitsSection(campaign),
    tallySection(campaign),
    episodeSourcesSection(sourceRows(campaign)),
    reachSection(campaign),
    assertionsSection(campaign),
    functionsSection(campaign),
    definitionsSection(properties, replaysBesideRuns(campaign)),
    runsSection(campaign),
  ];
  return renderPage({
    title: `${verdictWordOf(campaign)}: ${campaign.system}, ${what} (seed ${campaign.seed})`,
    body: html`${campaignBanner(campaign)}
${mainWithContents(sections)}
<footer class="column">Written by Assay. This file loads nothing from the network. Links to runs work only while the run folders are next to the campaign’s folder.</footer>`,
  });
}

/** The violations of the listed runs: each cause once, with the shortest run that shows it. */
function causesSection({ runs, since }: CampaignRecord): Section | undefined {
  const changes = since && describeChanges(since);
  const causes = causesOf(runs.filter(({ isKnown }) => !isKnown)).filter(({ verdict }) => verdict === 'invalid');
  if (causes.length === 0 && changes === undefined) return undefined;
  const rows = causes.map(
    ({ name, verdict, runs: alike, shortest }) => html`<tr><td class="nowrap">${verdictBadge(verdict)}</td>
<th scope="row"><a href="${reportUrlOf(shortest.runId)}">${name}</a><div class="checkfacts">${headlineOf(shortest)}</div>${foldedCommand('repeat this run', shortest.replay)}</th>
<td class="number" data-label="runs">${grouped(alike.length)}</td></tr>`,
  );
  const unusual = causes.flatMap(({ name, shortest }) => unusualPart(shortest.unusual, name) ?? []);
  return plainSection(
    { id: 'causes', title: 'Failures' },
    html`${changes === undefined ? undefined : html`<p>${changes}</p>`}
${rows.length === 0 ? undefined : html`<table class="stack"><thead><tr><th scope="col">Verdict</th><th scope="col">Failure, and the simplest run that shows it</th><th scope="col" class="number">Runs</th></tr></thead><tbody>${rows}</tbody></table>`}
${unusual.length > 0 ? html`<details class="proof"><summary>What is unusual in these runs</summary>${unusual}</details>` : undefined}`,
  );
}

function headlineOf(run: CampaignRun): string {
  return [run.headline, ...describeReproduced(run, run.headline)].join(' ');
}

/** The run's verdict, and beside it whether a check warned. */
function runBadges({ verdict, checks }: CampaignRun): Markup {
  const warns = checks.some((check) => checkLabelOf(check) === 'warning');
  return html`${verdictBadge(verdict)}${warns ? html` ${verdictBadge('warning')}` : undefined}`;
}

/** The checks of a run that judged nothing. */
function unjudgedOf({ checks }: CampaignRun): Markup | undefined {
  const names = checks
    .filter((check) => check.judgedNothing || checkLabelOf(check) === 'not-judged')
    .map(({ checker }) => checker);
  if (names.length === 0) return undefined;
  return html`<div class="checkfacts">${verdictBadge('not-judged', `Not checked: ${names.join(', ')}`)}</div>`;
}

/** What cannot be tested, and the runs for which there was no time. */
function leftOutSection(campaign: CampaignRecord): Section | undefined {
  const leftOut = notTestedOf(campaign);
  const noTime = campaign.budget?.leftOut ?? [];
  if (leftOut.length + noTime.length === 0) return undefined;
  return plainSection(
    { id: 'left-out', title: 'Not tested' },
    html`${leftOut.length === 0 ? undefined : html`<ul>${leftOut.map((reason) => html`<li>${reason}</li>`)}</ul>`}
${noTime.length === 0 ? undefined : html`<details${noTime.length > 20 ? undefined : html` open`}><summary>${count(noTime.length, 'run')} left out because the time budget ran out</summary><ul>${noTime.map((title) => html`<li>${rewordForUsers(title)}</li>`)}</ul></details>`}`,
  );
}

/** The coverage of all runs together. */
function reachSection(campaign: CampaignRecord): Section | undefined {
  const { reach } = campaign;
  if (reach === undefined) return undefined;
  const rows = reach.classes.map(({ runs: reachedBy, example, ...reached }) => ({
    ...reached,
    where:
      example === undefined
        ? html`${grouped(reachedBy)}`
        : html`<a href="${reportUrlOf(example)}" title="Opens the first of these runs">${grouped(reachedBy)}</a>`,
  }));
  const made = countRuns(campaign.tally);
  const traced =
    reach.runs === made ? (made === 1 ? 'the only run' : `all ${grouped(made)} runs`) : `${reach.runs} of ${made} runs`;
  const gist = `${grouped(rows.filter(({ times }) => times > 0).length)} of ${count(rows.length, 'coverage point')} reached`;
  return foldedSection(
    { id: 'reach', title: 'Coverage', gist },
    html`<p class="lede">Assay counted these coverage points in the ${reach.ofMessages ? 'messages between the nodes' : 'nodes’ traces'} of ${traced}. A point that no run reached is untested${reach.ofMessages ? ', unless it happened without a message that proves it' : undefined}.</p>
${coverageTables(rows, { open: true, where: 'Runs' })}`,
  );
}

function runsSection(campaign: CampaignRecord): Section | undefined {
  if (campaign.runs.length === 0) return undefined;
  const listed = new Map(campaign.runs.map((run) => [run.runId, run]));
  const rows = reportedRunsOf(campaign).map(({ runId, title, verdict, seed }) => {
    const run = listed.get(runId);
    if (!run)
      return html`<tr><td>${verdictBadge(verdict)}</td><th scope="row"><a href="${reportUrlOf(runId)}">${rewordForUsers(title)}</a></th><td class="number" data-label="seed">${seed}</td><td></td><td></td></tr>`;
    return html`<tr><td>${runBadges(run)}</td>
<th scope="row"><a href="${reportUrlOf(run.runId)}">${rewordForUsers(run.title)}</a><div class="checkfacts">${headlineOf(run)}</div>${unjudgedOf(run)}${foldedCommand('repeat this run', run.replay)}</th>
<td class="number" data-label="seed">${run.seed}</td>
<td class="number" data-label="acknowledged">${grouped(run.counts.ok)}<div class="checkfacts">${grouped(run.counts.okDuringFaults)} under faults</div></td>
<td class="number" data-label="duration">${formatDuration(run.durationUs)}<div class="checkfacts">${formatDuration(run.wallMs * 1000)} of real time</div></td></tr>`;
  });
  return foldedSection(
    { id: 'runs', title: 'Runs', gist: describeReported(rows.length) },
    html`<table class="stack"><thead><tr><th scope="col">Verdict</th><th scope="col">Run</th><th scope="col" class="number">Seed</th><th scope="col" class="number">Acknowledged</th><th scope="col" class="number">Duration</th></tr></thead><tbody>${rows}</tbody></table>`,
  );
}
