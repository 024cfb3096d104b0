import { count, grouped } from '../../core/kernel/count.js';
import { groupBy } from '../../core/kernel/maps.js';
import { formatDuration } from '../../core/kernel/units.js';
import { BUG_REPLAY_PROFILE } from '../store/bugs.js';
import { CAMPAIGN_FILES, storedRunsOf } from '../store/campaign-record.js';
import { HISTORY_FILE, REPORT_FILE, RUN_RECORD_FILE } from '../store/results.js';
import { byVerdict, countRuns, tallyOf } from '../verdict/tally.js';
import { describeBugChanges, describeWork } from '../words/describe-bugs.js';
import { describeScenario, nameWithOptions } from '../words/describe-run.js';
import { bugsSection } from './campaign/bugs-section.js';
import { isCertification, kindOf } from './campaign/kind.js';
import { testedTotalsOf } from './campaign/sum-counts.js';
import { type ListEntry, type ListedHunt, recordOf, startedAt, verdictOf } from './list-results.js';
import { html, type Markup } from './page/markup.js';
import { renderPage } from './page/shell.js';
import { verdictBadge } from './page/verdict-badge.js';
import { readableTime } from './page/verdict-banner.js';

/**
 * The page that lists the bugs, the campaigns and then the runs, with a filter.
 *
 * @param isServed false for a file in the folder of results, which can neither delete nor unpack
 */
export function renderListPage(folder: string, entries: readonly ListEntry[], script: string, isServed = true): string {
  const bugs = bugSections(entries);
  return renderPage({
    title: `Assay: results of ${folder}`,
    body: html`<main class="column list">
<p class="eyebrow"><span><b>Assay</b> results</span><span class="mono">${folder}</span></p>
${bugs.length > 0 ? html`<h1>Bugs and results</h1>${bugs}<section><h2>Runs and campaigns</h2></section>` : html`<h1>Runs and campaigns</h1>`}
${entries.length === 0 ? html`<p class="lede">There are no results yet. Start a run: <code>npx --no assay run raft</code></p>` : list(entries, isServed, bugs.length === 0)}
</main>`,
    script,
    asksServer: isServed,
  });
}

/** For each folder of bugs, what its newest whole campaign knew. That has the earlier nights too. */
function bugSections(entries: readonly ListEntry[]): Markup[] {
  const ids = new Set(entries.map(({ id }) => id));
  const linkTo = (id: string, file: string) => (ids.has(id) ? `${encodeURIComponent(id)}/${file}` : undefined);
  const nights = entries.flatMap((entry) => {
    const { bugs, system, profile } = entry.kind === 'campaign' ? entry.campaign : {};
    return profile !== BUG_REPLAY_PROFILE && bugs?.nights.some(({ at }) => at === bugs.at) ? { bugs, system } : [];
  });
  return [...groupBy(nights, ({ bugs, system }) => `${system} ${bugs.folder}`).values()]
    .flatMap((alike) => alike.slice(0, 1))
    .map(({ bugs, system }) => bugsSection(bugs, `Bugs of ${system}: ${describeBugChanges(bugs)}`, linkTo, false));
}

function list(all: readonly ListEntry[], isServed: boolean, isFirst: boolean): Markup {
  const isCampaign = ({ kind }: ListEntry) => Number(kind === 'campaign' || kind === 'hunt');
  const entries = all.toSorted((left, right) => isCampaign(right) - isCampaign(left));
  const parts = new Set(entries.flatMap(runsOf));
  return html`<div class="toolbar"><label>Filter <input type="search" placeholder="invalid docker partition" aria-label="Show only rows that contain these words"${isFirst ? html` autofocus` : undefined}></label><span class="muted"><span id="count">${entries.length}</span> shown</span></div>
<table class="stack rows"><thead><tr><th scope="col">Verdict</th><th scope="col">What</th><th scope="col" class="number">Seed</th><th scope="col">Started</th><th scope="col" class="number">Size</th><th scope="col">Files</th></tr></thead>
<tbody>${entries.map((entry) => row(entry, parts.has(entry.id), isServed))}</tbody></table>`;
}

function runsOf(entry: ListEntry): string[] {
  return entry.kind === 'campaign' || entry.kind === 'hunt'
    ? storedRunsOf(entry.kind === 'hunt' ? entry.hunt : entry.campaign)
    : [];
}

function deleteButton(entry: ListEntry): Markup {
  const { length } = runsOf(entry);
  return html`<button type="button" class="small" data-delete="${entry.id}" aria-label="Delete ${entry.id}${length > 0 ? ` and its ${count(length, 'run')}` : ''}">Delete</button>`;
}

function row(entry: ListEntry, isPart: boolean, isServed: boolean): Markup {
  const href = (file: string) => `${encodeURIComponent(entry.id)}/${file}`;
  return html`<tr data-row="${entry.id}">
<td class="nowrap">${badge(entry)}</td>
<th scope="row">${what(entry, href)}</th>
<td class="number" data-label="seed">${seedOf(entry)}</td>
<td class="nowrap" data-label="started">${readableTime(startedAt(entry))}${lengthOf(entry)}</td>
<td class="number" data-label="size">${sizeOf(entry.bytes)}</td>
<td>${files(entry, href, isServed)} ${isPart || !isServed || entry.kind === 'broken' ? undefined : deleteButton(entry)}</td></tr>`;
}

function badge(entry: ListEntry): Markup {
  if (entry.kind === 'broken') return verdictBadge('unknown', 'Broken');
  const { finished, verdict } = recordOf(entry);
  if (verdict === 'invalid' && verdictOf(entry) === 'valid')
    return html`${verdictBadge('valid')}<div class="checkfacts">except for known failures</div>`;
  // Show an invalid verdict even if unfinished: a stopped campaign may already have found a violation.
  return finished || verdictOf(entry) === 'invalid'
    ? verdictBadge(verdictOf(entry))
    : verdictBadge('unknown', 'Unfinished');
}

function what(entry: ListEntry, href: (file: string) => string): Markup {
  switch (entry.kind) {
    case 'run': {
      const { run } = entry;
      const { ok, okDuringFaults } = run.counts;
      return html`<a href="${href(REPORT_FILE)}">${nameWithOptions(run.options.system, run.options.systemOptions)} on ${run.options.backend}: ${describeScenario(run)}</a>
<div class="checkfacts">${run.finished ? `${grouped(ok)} acknowledged, ${grouped(okDuringFaults)} under faults · ` : 'still running, or Assay was killed · '}${entry.id}</div>`;
    }
    case 'campaign': {
      const { campaign } = entry;
      const tally = tallyOf(campaign);
      const verdicts = Object.entries(byVerdict(tally)).flatMap(([verdict, runs]) =>
        runs > 0 ? `${grouped(runs)} ${verdict}` : [],
      );
      return html`<a href="${href(CAMPAIGN_FILES.html)}">${kindOf(campaign).title}: ${campaign.system} on ${campaign.backends.join(' and ')}${isCertification(campaign) ? `, profile ${campaign.profile}` : ''}</a>
<div class="checkfacts">${failureLinks(campaign.failures ?? [])}${count(countRuns(tally), 'run')}${verdicts.length > 0 ? `: ${verdicts.join(', ')}` : ''} · ${entry.id}</div>
<div class="checkfacts">${describeWork(testedTotalsOf(campaign))}${campaign.bugs && ` · bugs: ${describeBugChanges(campaign.bugs)}`}</div>`;
    }
    case 'hunt':
      return html`${entry.title}: ${entry.hunt.system}<div class="checkfacts">${failureLinks(entry.hunt.failures)}${entry.id}</div>`;
    case 'broken':
      return html`${entry.id}<div class="checkfacts">${entry.reason}</div>`;
  }
}

function failureLinks(failures: ListedHunt['failures']): Markup[] {
  return failures.map(({ rule, smallest, story: shown = smallest }) =>
    shown?.runId === undefined
      ? html`${rule} · `
      : html`<a href="${encodeURIComponent(shown.runId)}/${REPORT_FILE}">${rule}</a> · `,
  );
}

function files(entry: ListEntry, href: (file: string) => string, isServed: boolean): Markup | undefined {
  switch (entry.kind) {
    case 'run':
      return html`<a href="${href(RUN_RECORD_FILE)}" download="${entry.id}.json">record</a> ${isServed ? html`<a href="${href(HISTORY_FILE)}" download="${entry.id}.ndjson">history</a>` : undefined}`;
    case 'campaign':
      return html`<a href="${href(CAMPAIGN_FILES.json)}" download="${entry.id}.json">record</a> <a href="${href(CAMPAIGN_FILES.junit)}" download="${entry.id}.xml">JUnit</a>${entry.hasCertificate ? html` <a href="${href('certificate.html')}">certificate</a>` : undefined}`;
    case 'hunt':
      return html`<a href="${href(entry.file)}" download="${entry.id}.json">record</a>`;
    case 'broken':
      return undefined;
  }
}

function seedOf(entry: ListEntry): string {
  if (entry.kind === 'run') return String(entry.run.options.seed);
  if (entry.kind === 'hunt') return String(entry.hunt.seed);
  return entry.kind === 'campaign' ? String(entry.campaign.seed) : '';
}

function lengthOf(entry: ListEntry): Markup | undefined {
  if (entry.kind === 'run' && entry.run.finished) {
    return html`<div class="checkfacts">${formatDuration(entry.run.durationUs)}</div>`;
  }
  return entry.kind === 'campaign' || entry.kind === 'hunt'
    ? html`<div class="checkfacts">${formatDuration(recordOf(entry).wallMs * 1000)}</div>`
    : undefined;
}

function sizeOf(bytes: number): string {
  if (bytes < 1000) return `${bytes} B`;
  return bytes < 1e6 ? `${(bytes / 1e3).toFixed(0)} kB` : `${(bytes / 1e6).toFixed(1)} MB`;
}
