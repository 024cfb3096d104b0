import { count, grouped } from '../../core/kernel/count.js';
import { rewordForUsers } from '../../core/kernel/plain-words.js';
import { printable } from '../../core/kernel/printable.js';
import { shortHash } from '../../core/kernel/program-hash.js';
import { casesSection } from '../../results/report/campaign/cases-section.js';
import { caveatsSection } from '../../results/report/campaign/caveats-section.js';
import { episodeSourcesSection, SOURCES_HEADING } from '../../results/report/campaign/sources-section.js';
import { describeEffect, describeUnknownRuns, unknownRows } from '../../results/report/campaign/unknown-runs.js';
import { html, type Markup } from '../../results/report/page/markup.js';
import { definitionsSection, propertiesSection } from '../../results/report/page/properties-section.js';
import { renderPage } from '../../results/report/page/shell.js';
import { VERDICT_WORDS, verdictBadge, verdictSign } from '../../results/report/page/verdict-badge.js';
import { readableTime } from '../../results/report/page/verdict-banner.js';
import type { CaveatCount, Caveats } from '../../results/store/caveats.js';
import { describePlugins } from '../../results/store/users-plugins.js';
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
import { fingerprint, parsePublicLine } from './keys.js';
import { definitionLines, openingLines, openingMarkup } from './opening.js';
import type { Certificate } from './schema.js';

/** Renders the certificate as plain text, for an email or a terminal. */
export function renderCertificateText(certificate: Certificate): string {
  const { caveats = [], faults, notTested, runs } = withPlainNames(certificate);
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
    ...testedScopeLines(certificate),
    '',
    'Faults',
    ...faults.map((fault) => `  ${describeFault(fault)}`),
    ...(certificate.excused?.counts.length
      ? ['', 'What the verdict leaves out', ...caveatLines(certificate.excused)]
      : []),
    ...textSection('The properties in detail', certificate.properties?.flatMap(definitionLines) ?? []),
    ...textSection(SUITE_HEADING, caseLines(certificate.conformance, { hasRules: true })),
    ...textSection(SOURCES_HEADING, certificate.sources?.map(describeSource) ?? []),
    ...textSection('Not tested', notTested),
    ...textSection(
      BUILD,
      buildRows(certificate).map(([name, hash]) => `${hash}  ${name}`),
    ),
    '',
    runsHeading(certificate),
    ...runs.map(({ verdict, title, seed }) => `  ${verdict.padEnd(7)}  ${title}, seed ${seed}`),
    '',
    howToVerify(certificate),
    '',
  ];
  return certificate.pages ? printable(lines.join('\n')) : lines.join('\n');
}

/** A certificate without `pages` keeps the stored names, because its pages are verified by comparing their text. */
function withPlainNames(certificate: Certificate): Certificate {
  if (certificate.pages === undefined) return certificate;
  const runs = certificate.runs.map((run) => ({ ...run, title: rewordForUsers(run.title) }));
  return { ...certificate, runs, notTested: certificate.notTested.map(rewordForUsers) };
}

function caveatLines(caveats: Caveats): string[] {
  const rows = Object.values(caveatRows(caveats)).flat();
  const labelOf = ({ reason, expected }: CaveatCount): string => (expected ? `${reason} (expected)` : reason);
  const width = Math.max(...rows.map((row) => labelOf(row).length));
  return rows.map((row) => {
    const { summary, title, runId = rewordForUsers(title) } = row.example;
    return `  ${labelOf(row).padEnd(width)}  ${describeRunShare(row, caveats)}: ${row.message ?? summary} (${runId})`;
  });
}

/** The certificate as one page without a script. */
export function renderCertificateHtml(certificate: Certificate): string {
  const word = VERDICT_WORDS[certificate.verdict];
  const { caveats = [], faults, notTested, runs, properties } = withPlainNames(certificate);
  const limits = html`<p>${certificate.meaning}</p>${caveats.map((caveat) => html`<p>${caveat}</p>`)}`;
  return renderPage({
    isVerbatim: properties === undefined,
    title: `Certificate: ${certificate.system}, ${word.toLowerCase()}`,
    body: html`<header class="verdict ${certificate.verdict}${properties && ' brief'}"><div class="column">
<p class="eyebrow"><span><b>Assay</b> certificate</span><time datetime="${certificate.startedAt}">${readableTime(certificate.startedAt)}</time></p>
<h1>${verdictSign(certificate.verdict)}<span>${word}</span></h1>
${properties ? openingMarkup(certificate) : html`<p class="lead">${certificate.statement}</p>${limits}`}
</div></header>
<main class="column">${properties && html`${propertiesSection(properties)}<section id="limits"><h2>Limits</h2>${limits}</section>`}${casesSection(certificate.conformance, { isOpen: true })}
<section id="facts"><h2>What was tested</h2>${table(['Fact', 'Value'], rowsOf(certificate))}</section>${scopeSections(certificate)}
<section id="faults"><h2>Faults</h2>${table(
      ['Kind', 'Injected', 'Confirmed', 'Acknowledged operations'],
      faults.map(({ kind, injected, confirmed, acknowledged }) => [
        kind,
        grouped(injected),
        grouped(confirmed),
        grouped(acknowledged),
      ]),
    )}</section>${episodeSourcesSection(certificate.sources)}${certificate.excused && caveatsSection(certificate.excused)}
${notTested.length === 0 ? undefined : html`<section id="left-out"><h2>Not tested</h2><ul>${notTested.map((reason) => html`<li>${reason}</li>`)}</ul></section>`}${certificate.build && html`<section id="build"><h2>${BUILD}</h2>${table(['Part', 'Hash'], buildRows(certificate))}</section>`}${definitionsSection(properties ?? [])}
<section id="runs"><h2>${runsHeading(certificate)}</h2><table class="stack"><thead><tr><th scope="col">Verdict</th><th scope="col">Run</th><th scope="col" class="number">Seed</th></tr></thead><tbody>${runs.map(
      (run) =>
        html`<tr><td class="nowrap">${verdictBadge(run.verdict)}</td><th scope="row">${run.title}</th><td class="number" data-label="seed">${run.seed}</td></tr>`,
    )}</tbody></table></section>
</main>
<footer class="column">${howToVerify(certificate)}</footer>`,
  });
}

function scopeSections(certificate: Certificate): Markup | undefined {
  if (!certificate.options) return undefined;
  const rows = optionRows(certificate).map(([flag, tried, others]) => [flag, tried, others || 'none']);
  const checks = skippedCheckLines(certificate).map((line) => html`<li>${line}</li>`);
  return html`<section id="options"><h2>Options</h2><p>Each value was tried in at least one run, but not in every combination.</p>${table(['Option', 'Tried', 'Not tried'], rows)}</section>
${checks.length === 0 ? undefined : html`<section id="unpromised"><h2>${UNPROMISED_HEADING}</h2><ul>${checks}</ul></section>`}`;
}

const BUILD = 'Build and adapter';

function buildRows({ build }: Certificate): Row[] {
  return Object.entries(build?.parts ?? {}).map(([name, hash]) => [name, shortHash(hash).replace(/^\w+:/, '')]);
}

/** Do not reword the text for a certificate without `pages`: its pages are verified by comparing their text. */
function howToVerify({ pages }: Certificate): string {
  return pages === undefined
    ? 'This page can be changed by anyone. Only certificate.json can be checked: npx assay verify certificate.json'
    : 'To check this page and the results, run your own installation of Assay: assay verify certificate.json';
}

/** The fingerprint of the key that signed the certificate, or "nobody". */
export function signerOf({ signature }: Certificate): string {
  return signature ? fingerprint(parsePublicLine(signature.publicKey)) : 'nobody';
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
    ...unknownRows(tally ?? []).map((row): Row => ['Unknown', `${describeUnknownRuns(row)}: ${describeEffect(row)}`]),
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

/** The heading of the list of runs: "Runs", or a longer one if the list is incomplete. */
function runsHeading({ runs, totals }: Certificate): string {
  return runs.length < totals.runs
    ? 'Runs (not listed: randomized runs that found nothing, and repeated runs)'
    : 'Runs';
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
