import { count, grouped } from '../../core/kernel/count.js';
import { rewordForUsers } from '../../core/kernel/plain-words.js';
import { printable } from '../../core/kernel/printable.js';
import { shortHash } from '../../core/kernel/program-hash.js';
import { casesSection } from '../../results/report/campaign/cases-section.js';
import { caveatsSection } from '../../results/report/campaign/caveats-section.js';
import { reportUrlOf } from '../../results/report/campaign/report-link.js';
import { episodeSourcesSection, SOURCES_HEADING } from '../../results/report/campaign/sources-section.js';
import { describeEffect, describeUnknownRuns, unknownRows } from '../../results/report/campaign/unknown-runs.js';
import { html, type Markup } from '../../results/report/page/markup.js';
import { definitionsSection, outcomesOf, propertiesSection } from '../../results/report/page/properties-section.js';
import { foldedSection, mainWithContents, plainSection, type Section } from '../../results/report/page/section.js';
import { renderPage } from '../../results/report/page/shell.js';
import { VERDICT_WORDS, verdictBadge } from '../../results/report/page/verdict-badge.js';
import { CAMPAIGN_FILES } from '../../results/store/campaign-record.js';
import type { CaveatCount, Caveats } from '../../results/store/caveats.js';
import type { PropertyRow } from '../../results/store/properties.js';
import { describePlugins } from '../../results/store/users-plugins.js';
import { describeReported } from '../../results/verdict/reported-runs.js';
import { caveatRows, describeRunShare } from '../../results/words/describe-caveats.js';
import { describeSource } from '../../results/words/describe-sources.js';
import { caseLines, SUITE_HEADING } from '../../results/words/describe-suite.js';
import {
  optionRows,
  skippedCheckLines,
  testedScopeLines,
  textSection,
  UNPROMISED_HEADING,
} from './describe-options.js';
import { certificateBanner, failureNameOf, notTestedOf, openingLines } from './opening.js';
import type { Certificate } from './schema.js';
import { signerOf } from './seal.js';

const BUILD = 'Build and adapter';
const UNLISTED_RUNS = 'randomized runs that found nothing and were not stored';
const HOW_TO_VERIFY =
  'To check this page and the results, run your own installation of Assay: assay verify certificate.json';

/** Renders the certificate as plain text, for an email or a terminal. */
export function renderCertificateText(certificate: Certificate): string {
  const { caveats = [], faults, failures } = certificate;
  const rows = rowsOf(certificate);
  const width = Math.max(...rows.map(([name]) => name.length));
  const lines = [
    `CERTIFICATE: ${VERDICT_WORDS[certificate.verdict].toUpperCase()}`,
    '',
    certificate.statement,
    ...openingLines(certificate),
    certificate.meaning,
    ...caveats,
    '',
    ...rows.map(([name, value]) => `${name.padEnd(width)}  ${value}`),
    ...textSection(
      'Failures',
      failures.flatMap((failure) => [
        `${failureNameOf(failure)} in ${count(failure.runs, 'run')}, such as ${failure.runId}`,
        `  ${failure.headline}`,
      ]),
    ),
    ...testedScopeLines(certificate),
    '',
    'Faults',
    ...faults.map((fault) => `  ${describeFault(fault)}`),
    ...(certificate.excused.counts.length
      ? ['', 'What the verdict leaves out', ...caveatLines(certificate.excused, certificate.properties ?? [])]
      : []),
    ...textSection('The properties in detail', certificate.properties?.flatMap(definitionLines) ?? []),
    ...textSection(SUITE_HEADING, caseLines(certificate.conformance, { hasRules: true })),
    ...textSection(SOURCES_HEADING, certificate.sources?.map(describeSource) ?? []),
    ...textSection('Not tested', notTestedOf(certificate)),
    ...textSection(
      BUILD,
      buildRows(certificate).map(([name, hash]) => `${hash}  ${name}`),
    ),
    '',
    isEveryRunListed(certificate) ? 'Runs' : `Runs (not listed: ${UNLISTED_RUNS})`,
    ...storedRuns(certificate).map(
      ({ verdict, title, seed }) =>
        `  ${verdict.padEnd(7)}  ${rewordForUsers(title)}${seed === undefined ? '' : `, seed ${seed}`}`,
    ),
    '',
    HOW_TO_VERIFY,
    '',
  ];
  return printable(lines.join('\n'));
}

function definitionLines(row: PropertyRow): string[] {
  return [`${row.name}: ${row.statement}${row.link ? ` (${row.link})` : ''}`, `  ${outcomesOf(row)}`];
}

function caveatLines(caveats: Caveats, properties: readonly PropertyRow[]): string[] {
  const rows = Object.values(caveatRows(caveats)).flat();
  const labelOf = ({ reason, expected }: CaveatCount): string => (expected ? `${reason} (expected)` : reason);
  const width = Math.max(...rows.map((row) => labelOf(row).length));
  return rows.map((row) => {
    const { summary, title, runId = rewordForUsers(title) } = row.example;
    return `  ${labelOf(row).padEnd(width)}  ${describeRunShare(row, caveats, properties)}: ${row.message ?? summary} (${runId})`;
  });
}

/** The certificate as one page without a script. */
export function renderCertificateHtml(certificate: Certificate): string {
  const { system, verdict, properties = [], excused, conformance, sources } = certificate;
  const sections = [
    failuresSection(certificate),
    propertiesSection(properties),
    leftOutSection(certificate),
    limitsSection(certificate),
    excused && caveatsSection(excused, properties),
    casesSection(
      conformance,
      storedRuns(certificate).map(({ id }) => id),
    ),
    faultsSection(certificate),
    optionsSection(certificate),
    episodeSourcesSection(sources),
    buildSection(certificate),
    definitionsSection(properties),
    runsSection(certificate),
  ];
  return renderPage({
    title: `Certificate: ${system}, ${VERDICT_WORDS[verdict].toLowerCase()}`,
    body: html`${certificateBanner(certificate)}
${mainWithContents(sections)}
<footer class="column"><a href="${CAMPAIGN_FILES.html}">The campaign’s page</a> has more on each run. ${HOW_TO_VERIFY}</footer>`,
  });
}

function failuresSection({ failures = [] }: Certificate): Section | undefined {
  if (failures.length === 0) return undefined;
  const rows = failures.map(
    (failure) =>
      html`<tr><th scope="row"><a href="${reportUrlOf(failure.runId)}">${failureNameOf(failure)}</a><div class="checkfacts">${failure.headline}</div></th><td class="number" data-label="runs">${grouped(failure.runs)}</td></tr>`,
  );
  return plainSection(
    { id: 'failures', title: 'Failures' },
    html`<table class="stack"><thead><tr><th scope="col">What a run broke first, and the simplest run that shows it</th><th scope="col" class="number">Runs</th></tr></thead><tbody>${rows}</tbody></table>`,
  );
}

function leftOutSection(certificate: Certificate): Section {
  const unchecked = (certificate.properties ?? [])
    .filter(({ status }) => status === 'unchecked' || status === 'undecided')
    .map(({ name, summary }) => `${name} (${summary.replace(/^not checked: /, '')})`);
  const gaps = [...notTestedOf(certificate), ...unchecked];
  const checks = skippedCheckLines(certificate);
  return plainSection({ id: 'left-out', title: 'Not tested' }, [
    gaps.length > 0 ? list(gaps) : undefined,
    checks.length > 0 ? html`<h3>${UNPROMISED_HEADING}</h3>${list(checks)}` : undefined,
    gaps.length + checks.length === 0 ? html`<p>Nothing that this profile covers.</p>` : undefined,
  ]);
}

function limitsSection({ meaning, caveats = [] }: Certificate): Section {
  return plainSection(
    { id: 'limits', title: 'Limits' },
    [meaning, ...caveats].map((text) => html`<p>${text}</p>`),
  );
}

function faultsSection({ faults }: Certificate): Section {
  const sum = (figure: 'injected' | 'confirmed'): number => faults.reduce((all, fault) => all + fault[figure], 0);
  const rows = faults.map(({ kind, injected, confirmed, acknowledged }) => [
    kind,
    ...[injected, confirmed, acknowledged].map((figure) => grouped(figure)),
  ]);
  return foldedSection(
    { id: 'faults', title: 'Faults', gist: `${grouped(sum('confirmed'))} of ${grouped(sum('injected'))} confirmed` },
    table(['Kind', 'Injected', 'Confirmed', 'Acknowledged operations'], rows),
  );
}

function optionsSection(certificate: Certificate): Section | undefined {
  const { options } = certificate;
  if (!options) return undefined;
  const rows = optionRows(certificate).map(([flag, tried, others]) => [flag, tried, others || 'none']);
  const varied = options.filter(({ tried }) => tried.length > 1).length;
  return foldedSection(
    { id: 'options', title: 'Options', gist: `${grouped(varied)} of ${grouped(options.length)} varied` },
    html`<p>Each value was tried in at least one run, but not in every combination.</p>${table(['Option', 'Tried', 'Not tried'], rows)}`,
  );
}

function buildSection(certificate: Certificate): Section {
  const parts = buildRows(certificate);
  return foldedSection(
    { id: 'build', title: 'Build and signature', gist: `signed by ${signerOf(certificate)}` },
    html`${table(['Fact', 'Value'], rowsOf(certificate))}${parts.length > 0 ? html`<h3>${BUILD}</h3>${table(['Part', 'Hash'], parts)}` : undefined}`,
  );
}

function runsSection(certificate: Certificate): Section {
  const rows = storedRuns(certificate).map(
    ({ id, verdict, title, seed }) =>
      html`<tr><td class="nowrap">${verdictBadge(verdict)}</td><th scope="row"><a href="${reportUrlOf(id)}">${rewordForUsers(title)}</a></th><td class="number" data-label="seed">${seed}</td></tr>`,
  );
  return foldedSection(
    { id: 'runs', title: 'Runs', gist: describeReported(rows.length) },
    html`${isEveryRunListed(certificate) ? undefined : html`<p class="lede">The list leaves out ${UNLISTED_RUNS}.</p>`}
<table class="stack"><thead><tr><th scope="col">Verdict</th><th scope="col">Run</th><th scope="col" class="number">Seed</th></tr></thead><tbody>${rows}</tbody></table>`,
  );
}

function buildRows({ build }: Certificate): Row[] {
  return Object.entries(build?.parts ?? {}).map(([name, hash]) => [name, shortHash(hash).replace(/^\w+:/, '')]);
}

type Row = [name: string, value: string];

function rowsOf(certificate: Certificate): Row[] {
  const { totals, tally, coverage, versions, usersPlugins } = certificate;
  const verdicts = `${grouped(totals.valid)} valid, ${grouped(totals.invalid)} invalid, ${grouped(totals.unknown)} unknown`;
  const reached = coverage?.situations?.length ? `: ${coverage.situations.join(', ')}` : '';
  const never = coverage?.never.length ? `; never: ${coverage.never.join(', ')}` : '';
  const rows: [name: string, value: string | undefined][] = [
    ['Campaign', certificate.campaign],
    ['Started', certificate.startedAt],
    ['Runs', verdicts],
    ...unknownRows(tally).map((row): Row => ['Unknown', `${describeUnknownRuns(row)}: ${describeEffect(row)}`]),
    [
      'Operations',
      `${grouped(totals.operations)}, of which ${grouped(totals.acknowledged)} were acknowledged, ${grouped(totals.acknowledgedUnderFaults)} under faults`,
    ],
    [
      'Coverage',
      coverage &&
        `${grouped(coverage.reached)} of ${grouped(coverage.of)} actions, outcomes and states${reached}${never}`,
    ],
    ['Plugins', usersPlugins && describePlugins(usersPlugins)],
    ...Object.entries(versions).map(([fact, values]): Row => [fact, values.join('; ')]),
    ['Repeat', certificate.command],
    ['Digest', certificate.digest],
    ['Signed by', signerOf(certificate)],
  ];
  return rows.filter((row): row is Row => row[1] !== undefined);
}

function storedRuns({ runs, replaced = [], examples = [] }: Certificate) {
  return [...runs, ...replaced, ...examples];
}

function isEveryRunListed(certificate: Certificate): boolean {
  return storedRuns(certificate).length >= certificate.totals.runs;
}

function describeFault({ kind, injected, confirmed, acknowledged }: Certificate['faults'][number]): string {
  return `${kind}: ${grouped(confirmed)} of ${grouped(injected)} confirmed, ${count(acknowledged, 'acknowledged operation')}`;
}

function table(heads: readonly string[], rows: readonly (readonly string[])[]): Markup {
  return html`<table class="stack"><thead><tr>${heads.map((head) => html`<th scope="col">${head}</th>`)}</tr></thead><tbody>${rows.map(
    ([first, ...others]) =>
      html`<tr><th scope="row">${first}</th>${others.map((value, index) => html`<td data-label="${heads[index + 1]}">${value}</td>`)}</tr>`,
  )}</tbody></table>`;
}

function list(items: readonly string[]): Markup {
  return html`<ul>${items.map((item) => html`<li>${item}</li>`)}</ul>`;
}
