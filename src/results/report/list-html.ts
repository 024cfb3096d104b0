import { count, formatSize, grouped } from '../../core/kernel/count.js';
import { groupBy } from '../../core/kernel/maps.js';
import { formatDuration } from '../../core/kernel/units.js';
import { BUG_REPLAY_PROFILE } from '../store/bugs.js';
import { CAMPAIGN_FILES } from '../store/campaign-record.js';
import { CAMPAIGN_RECORD_FILES } from '../store/open-campaign.js';
import { HISTORY_FILE, REPORT_FILE, RUN_RECORD_FILE } from '../store/results.js';
import { byVerdict, countRuns } from '../verdict/tally.js';
import { describeBugChanges, describeWork } from '../words/describe-bugs.js';
import { hasTestedLittle, LITTLE_TESTED } from '../words/describe-result.js';
import { describeScenario, nameWithOptions } from '../words/describe-run.js';
import { changedOptionsOf, optionsInTitle } from '../words/describe-system.js';
import { violationAnchorOf } from './anchors.js';
import { bugFolderSection } from './campaign/bugs-section.js';
import { isCertification, kindOf } from './campaign/kind.js';
import { testedTotalsOf } from './campaign/sum-counts.js';
import { type ListedFindings, listedFindingsOf } from './list-findings.js';
import { FAILURES_FIRST, groupResults, type ListGroup, listedVerdictOf, runIdsOf } from './list-groups.js';
import { bugsShownBy, describeCopy, describeStoredRuns } from './list-origins.js';
import { type ListEntry, recordOf, startedAt, verdictOf } from './list-results.js';
import { html, type Markup } from './page/markup.js';
import { renderPage } from './page/shell.js';
import { verdictBadge } from './page/verdict-badge.js';
import { readableTime } from './page/verdict-banner.js';

/**
 * The page that lists the bugs, and then all results under a filter: failures first, and runs under their campaign.
 *
 * @param isServed false for a file in the folder of results, which can neither delete nor unpack
 */
export function renderListPage(folder: string, entries: readonly ListEntry[], script: string, isServed = true): string {
  const bugs = bugSections(entries);
  return renderPage({
    title: `Assay: results of ${folder}`,
    body: html`<main class="column list">
<p class="eyebrow"><span><b>Assay</b> results</span><span class="mono">${folder}</span></p>
<h1>${bugs.length > 0 ? 'Bugs and results' : 'Runs and campaigns'}</h1>
${entries.length === 0 ? html`<p class="lede">There are no results yet. Start a run: <code>npx --no assay run raft</code></p>` : list(entries, isServed, bugs)}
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
    .map(({ bugs, system }) => bugFolderSection(bugs, `Bugs of ${system}: ${describeBugChanges(bugs)}`, linkTo));
}

/** So many of a campaign's runs are in sight at first. If it has more, these are only failing ones. */
const UNFOLDED_RUNS = 5;

/** What all rows share. */
interface Listing {
  readonly isServed: boolean;
  /** The folders that exist. */
  readonly ids: ReadonlySet<string>;
}

function list(entries: readonly ListEntry[], isServed: boolean, bugs: readonly Markup[]): Markup {
  const listing = { isServed, ids: new Set(entries.map(({ id }) => id)) };
  const chips = FAILURES_FIRST.map(
    (verdict) =>
      html`<button type="button" data-only="${verdict}">${verdictBadge(verdict)} <span>${entries.filter((entry) => listedVerdictOf(entry) === verdict).length}</span></button>`,
  );
  return html`<div class="toolbar"><label>Filter <input type="search" placeholder="stale-read, election safety, seed 2" aria-label="Show only results with these words, anomalies or properties" autofocus></label>
<span class="group"><button type="button" data-only="">All <span>${entries.length}</span></button>${chips}</span>
<span class="muted" aria-live="polite"><span id="count">${entries.length}</span> results</span><button type="button" id="others" class="small" hidden></button></div>
${bugs.length > 0 ? html`<div id="unfiltered">${bugs}<section><h2>Runs and campaigns</h2></section></div>` : undefined}
<table class="stack rows"><thead><tr><th scope="col">Verdict</th><th scope="col">What</th><th scope="col" class="number">Seed</th><th scope="col">Started</th><th scope="col" class="number">Size</th><th scope="col">Files</th></tr></thead>
${groupResults(entries).map((group) => groupRows(group, listing))}</table>`;
}

function groupRows(group: ListGroup, listing: Listing): Markup {
  const { head, runs } = group;
  const parts = runs.map((run, at) => {
    const isExtra = runs.length > UNFOLDED_RUNS && (at >= UNFOLDED_RUNS || listedVerdictOf(run) !== 'invalid');
    return row({ head: run, runs: [] }, listing, { owner: head, isExtra });
  });
  return html`<tbody>${row(group, listing)}${parts}</tbody>`;
}

function deleteButton(entry: ListEntry): Markup {
  const { length } = runIdsOf(entry);
  return html`<button type="button" class="small" data-delete="${entry.id}" aria-label="Delete ${entry.id}${length > 0 ? ` and its ${count(length, 'run')}` : ''}">Delete</button>`;
}

/** @param part for a run under its campaign. An extra one is hidden until the reader unfolds the campaign. */
function row(group: ListGroup, listing: Listing, part?: { owner: ListEntry; isExtra: boolean }): Markup {
  const { head: entry, runs } = group;
  const href = (file: string) => `${encodeURIComponent(entry.id)}/${file}`;
  const findings = listedFindingsOf(entry, runs);
  const record = entry.kind === 'run' ? entry.run : entry.kind === 'campaign' ? entry.campaign : undefined;
  const campaign = part?.owner.kind === 'campaign' ? part.owner.campaign : undefined;
  const bugs = campaign ? bugsShownBy(entry.id, campaign) : [];
  const notes = [describeCopy(entry, campaign) ?? [], ...bugs.map((name) => `bug ${name}`)].flat();
  const names = [
    `seed ${seedOf(entry)}`,
    ...bugs,
    ...casesAndBugsOf(entry),
    ...findings.anomalies.map(({ name }) => name),
    ...findings.broken,
    ...findings.aliases,
    record ? nameWithOptions('', changedOptionsOf(record)) : '',
    part?.owner.id ?? '',
  ];
  const fold = html`<button type="button" class="small" data-fold aria-expanded="false">${count(runs.length, 'stored run')}</button>`;
  return html`<tr data-row="${entry.id}" data-verdict="${listedVerdictOf(entry)}" data-names="${names.join('|')}" data-harmless="${findings.harmless.join('|')}"${part && html` class="part${part.isExtra ? ' extra' : ''}"`}>
<td class="nowrap">${badge(entry)}</td>
<th scope="row">${what(group, href, html`${notes.map((note) => html` <span class="note">${note}</span>`)}${failureNames(findings, listing)}`)}${runs.length > UNFOLDED_RUNS ? fold : undefined}</th>
<td class="number" data-label="seed">${seedOf(entry)}</td>
<td class="nowrap" data-label="started">${readableTime(startedAt(entry))}${lengthOf(entry)}</td>
<td class="number" data-label="size">${formatSize(entry.bytes)}</td>
<td>${files(entry, href, listing.isServed)} ${part || !listing.isServed || entry.kind === 'broken' ? undefined : deleteButton(entry)}</td></tr>`;
}

/** The cases that a run has played, or the failed cases and the bugs of a campaign. */
function casesAndBugsOf(entry: ListEntry): string[] {
  if (entry.kind === 'run') return entry.run.cases?.map(({ name }) => name) ?? [];
  const { conformance, bugs } = entry.kind === 'campaign' ? entry.campaign : {};
  const failed = conformance?.cases.filter(({ result }) => result === 'failed') ?? [];
  return [...failed, ...(bugs?.news ?? [])].map(({ name }) => name);
}

function badge(entry: ListEntry): Markup {
  if (entry.kind === 'broken') return verdictBadge('unknown', 'Broken');
  const { finished, verdict } = recordOf(entry);
  if (entry.kind === 'campaign' && hasTestedLittle(entry.campaign))
    return html`${verdictBadge('warning', 'Valid')}<div class="checkfacts">but ${LITTLE_TESTED}</div>`;
  if (verdict === 'invalid' && verdictOf(entry) === 'valid')
    return html`${verdictBadge('valid')}<div class="checkfacts">except for known failures</div>`;
  // Show an invalid verdict even if unfinished: a stopped campaign may already have found a violation.
  return finished || verdictOf(entry) === 'invalid'
    ? verdictBadge(verdictOf(entry))
    : verdictBadge('unknown', 'Unfinished');
}

function what({ head: entry, runs: stored }: ListGroup, href: (file: string) => string, failures: Markup): Markup {
  switch (entry.kind) {
    case 'run': {
      const { run } = entry;
      const { ok, okDuringFaults } = run.counts;
      return html`<a href="${href(REPORT_FILE)}">${run.options.system}${optionsInTitle(run)} on ${run.options.backend}: ${describeScenario(run)}</a>${failures}
<div class="checkfacts">${run.finished ? `${grouped(ok)} acknowledged, ${grouped(okDuringFaults)} under faults · ` : 'still running, or Assay was killed · '}${entry.id}</div>`;
    }
    case 'campaign': {
      const { campaign } = entry;
      const { tally } = campaign;
      const verdicts = Object.entries(byVerdict(tally)).flatMap(([verdict, runs]) =>
        runs > 0 ? `${grouped(runs)} ${verdict}` : [],
      );
      const title = html`${kindOf(campaign).title}: ${campaign.system}${optionsInTitle(campaign)} on ${campaign.backends.join(' and ')}${isCertification(campaign) ? `, profile ${campaign.profile}` : ''}`;
      return html`${entry.files.includes(CAMPAIGN_FILES.json) ? html`<a href="${href(CAMPAIGN_FILES.html)}">${title}</a>` : title}${failures}
<div class="checkfacts">${count(countRuns(tally), 'run')}${verdicts.length > 0 ? `: ${verdicts.join(', ')}` : ''} · ${describeStoredRuns(stored, campaign)} · ${entry.id}</div>
<div class="checkfacts">${describeWork(testedTotalsOf(campaign))}${campaign.bugs && ` · bugs: ${describeBugChanges(campaign.bugs)}`}</div>`;
    }
    case 'broken':
      return html`${entry.id}<div class="checkfacts">${entry.reason}</div>`;
  }
}

/** The anomalies and the broken properties. Each anomaly links to its place in a report. */
function failureNames({ anomalies, broken }: ListedFindings, { ids }: Listing): Markup | undefined {
  const links = anomalies.map(({ name, runId = '' }) =>
    ids.has(runId)
      ? html`<a href="${encodeURIComponent(runId)}/${REPORT_FILE}#${violationAnchorOf(name)}">${name}</a> `
      : html`<span>${name}</span> `,
  );
  if (links.length === 0) return undefined;
  return html`<div class="anomalies">${links}</div>${broken.length > 0 ? html`<div class="broken">Violated: ${broken.join(', ')}</div>` : undefined}`;
}

function files(entry: ListEntry, href: (file: string) => string, isServed: boolean): Markup | undefined {
  switch (entry.kind) {
    case 'run':
      return html`<a href="${href(RUN_RECORD_FILE)}" download="${entry.id}.json">record</a> ${isServed ? html`<a href="${href(HISTORY_FILE)}" download="${entry.id}.ndjson">history</a>` : undefined}`;
    case 'campaign': {
      const record = CAMPAIGN_RECORD_FILES.find((name) => entry.files.includes(name)) ?? CAMPAIGN_FILES.json;
      return html`<a href="${href(record)}" download="${entry.id}.json">record</a>${entry.files.includes(CAMPAIGN_FILES.junit) ? html` <a href="${href(CAMPAIGN_FILES.junit)}" download="${entry.id}.xml">JUnit</a>` : undefined}${entry.files.includes('certificate.html') ? html` <a href="${href('certificate.html')}">certificate</a>` : undefined}`;
    }
    case 'broken':
      return undefined;
  }
}

function seedOf(entry: ListEntry): string {
  if (entry.kind === 'run') return String(entry.run.options.seed);
  return entry.kind === 'campaign' ? String(entry.campaign.seed) : '';
}

function lengthOf(entry: ListEntry): Markup | undefined {
  if (entry.kind === 'run' && entry.run.finished) {
    return html`<div class="checkfacts">${formatDuration(entry.run.durationUs)}</div>`;
  }
  return entry.kind === 'campaign'
    ? html`<div class="checkfacts">${formatDuration(recordOf(entry).wallMs * 1000)}</div>`
    : undefined;
}
