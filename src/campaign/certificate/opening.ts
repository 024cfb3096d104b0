// The first screen of a certificate: whether to ship, the first failure, the build and the profile, what holds and what was not tested.

import { BACKEND_NAMES, isConcurrentRealTime, traitsByName } from '../../core/contracts/traits.js';
import { count, enumerated, grouped } from '../../core/kernel/count.js';
import { rewordForUsers } from '../../core/kernel/plain-words.js';
import { shortHash } from '../../core/kernel/program-hash.js';
import { reportUrlOf } from '../../results/report/campaign/report-link.js';
import { html, type Markup } from '../../results/report/page/markup.js';
import { linkIntoFold } from '../../results/report/page/section.js';
import { VERDICT_WORDS, verdictSign } from '../../results/report/page/verdict-badge.js';
import { readableTime } from '../../results/report/page/verdict-banner.js';
import { propertyLines } from '../../results/report/properties-text.js';
import { CAMPAIGN_FILES } from '../../results/store/campaign-record.js';
import type { PropertyRow } from '../../results/store/properties.js';
import { caveatRows, describeExpected, describeToReview } from '../../results/words/describe-caveats.js';
import { describeFaultsTested } from '../../results/words/describe-faults-tested.js';
import { backendNameOf, describeWhere } from '../../results/words/describe-result.js';
import { describeCases, SUITE_HEADING } from '../../results/words/describe-suite.js';
import { faultNameOf } from '../../results/words/fault-names.js';
import { splitHeadline } from '../../results/words/headline.js';
import { PLUGIN_PREFIX, WHOLE_PROGRAM_PREFIX } from './current-build.js';
import type { Certificate } from './schema.js';

/** How many parts of the build, properties and omissions the opening names. Sections below have all. */
const MOST_NAMED = 4;

/** About one line of the page. */
const LONGEST_FAULTS = 130;

/** With these, a certification can test less than its profile. Its command has them only if they replace a default or a drawn value. */
const FLAGS_OF_SCOPE =
  /(?<= )--(?:assay-)?(?:(?:varied-runs|workload|concurrency|rate|recovery|operation-timeout) \S+|plugins none\b)/g;

interface Answer {
  readonly name: string;
  readonly text: string | undefined;
  /** The section with the details. */
  readonly link?: string | undefined;
}

/** The lines after the statement. */
export function openingLines(certificate: Certificate): string[] {
  const { properties = [], advice = '', failures: [first] = [] } = certificate;
  const answers = answersOf(certificate).map(({ name, text }) => `${name}: ${text}`);
  const failure = first
    ? [`First failure: ${failureNameOf(first)}. ${firstSentenceOf(first.headline)} (${first.runId})`]
    : [];
  return [advice, ...failure, '', ...propertyLines(properties, { columns: 100 }), '', ...answers, ''];
}

export function certificateBanner(certificate: Certificate): Markup {
  const { verdict, startedAt, system, subject = system, advice, statement, failures: [first] = [] } = certificate;
  const failure =
    first &&
    html`<dt><a href="#failures">First failure</a></dt><dd><a href="${reportUrlOf(first.runId)}"><b>${failureNameOf(first)}</b>: ${firstSentenceOf(first.headline)}</a></dd>`;
  const answers = [{ name: 'Result', text: statement }, ...answersOf(certificate)].map(
    ({ name, text, link }: Answer) =>
      html`<dt>${link ? html`<a href="${link}">${name}</a>` : name}</dt><dd>${text}</dd>`,
  );
  return html`<header class="verdict ${verdict} brief"><div class="column">
<p class="eyebrow"><span><b>Assay</b> certificate</span><a href="${CAMPAIGN_FILES.html}">Campaign</a><time datetime="${startedAt}">${readableTime(startedAt)}</time></p>
<h1>${verdictSign(verdict)}<span>${VERDICT_WORDS[verdict]}</span> <small>${subject}</small></h1>
${advice && html`<p class="headline">${advice}</p>`}
<dl class="facts">${failure}${answers}</dl>
</div></header>`;
}

/** What the campaign could not test, after the simulator or Docker if no run used it. Each has its reason. */
export function notTestedOf({ notTested, backends }: Certificate): string[] {
  const used = backends?.map(({ backend }) => backend) ?? [];
  // Child processes test nothing that both of the others lack.
  const unused = BACKEND_NAMES.filter((name) => !used.includes(name) && !isConcurrentRealTime(traitsByName(name)))
    .map(backendNameOf)
    .filter((name) => used.length > 0 && !notTested.some((text) => text.startsWith(`${name} (`)));
  return [...unused.map((name) => `${name} (all runs were ${describeWhere(used)})`), ...notTested.map(rewordForUsers)];
}

export function failureNameOf({ name, isKnown }: NonNullable<Certificate['failures']>[number]): string {
  return isKnown ? `${name} (known)` : name;
}

function firstSentenceOf(headline: string): string {
  return splitHeadline(headline, Number.POSITIVE_INFINITY).headline;
}

function answersOf(certificate: Certificate): Answer[] {
  const { excused, conformance, faults, properties = [] } = certificate;
  const [holding, partly] = [namesWith(certificate, 'holds'), namesWith(certificate, 'partly')];
  const warnings = excused ? caveatRows(excused).warnings.length : 0;
  const toReview = [excused && describeToReview(excused), warnings > 0 && count(warnings, 'warning')].filter(Boolean);
  const expected = excused && describeExpected(excused);
  const answers: Answer[] = [
    { name: 'Build', text: describeBuild(certificate), link: linkIntoFold('build') },
    { name: 'Profile', text: describeProfile(certificate) },
    {
      name: 'Holds',
      text: ifAny(holding, `${grouped(holding.length)} of ${count(properties.length, 'property')}: ${fewOf(holding)}.`),
      link: '#properties',
    },
    { name: 'Checked in part', text: ifAny(partly, `${enumerated(partly)}.`), link: '#properties' },
    { name: 'Not tested', text: describeGaps(certificate), link: '#left-out' },
    {
      name: 'Faults',
      text: describeFaultsTested(faults, LONGEST_FAULTS).replace(/^Faults: /, ''),
      link: linkIntoFold('faults'),
    },
    { name: SUITE_HEADING, text: conformance && describeCases(conformance), link: linkIntoFold('cases') },
    { name: 'Findings', text: ifAny(toReview, `${toReview.join(', and ')}.`), link: '#findings' },
    { name: 'Effects of faults', text: expected && `${expected}.`, link: '#expected' },
  ];
  return answers.filter(({ text }) => text);
}

function ifAny(items: readonly unknown[], text: string): string | undefined {
  return items.length > 0 ? text : undefined;
}

function namesWith({ properties = [] }: Certificate, ...statuses: readonly PropertyRow['status'][]): string[] {
  return properties.filter(({ status }) => statuses.includes(status)).map(({ name }) => name);
}

/** "etcd, version 3.5.21 (hash of the program in sim: 1f0c9a2b77aa), tested by Assay 1.0.0+7c612b027." */
function describeBuild({ system, subject = system, build, versions }: Certificate): string {
  const parts = Object.entries(build?.parts ?? {});
  const named = parts.filter(([name]) => name.startsWith(WHOLE_PROGRAM_PREFIX) || name.startsWith(PLUGIN_PREFIX));
  const hashes = named.map(([name, hash]) => `hash of ${name}: ${shortHash(hash).replace(/^\w+:/, '')}`);
  const server = versions['server version'];
  const version = server ? `, version ${enumerated(server)}` : '';
  const assay = `Assay ${enumerated(versions.assay ?? [])}`.trim();
  return `${subject}${version}${hashes.length > 0 ? ` (${fewOf(hashes)}), tested by ${assay}` : `, built into ${assay}`}.`;
}

/** "thorough, in the simulator. Changed by `--varied-runs 0`." */
function describeProfile({ profile, backends = [], command }: Certificate): string | undefined {
  const where = backends.length > 0 ? `, ${describeWhere(backends.map(({ backend }) => backend))}` : '';
  const flags = command.match(FLAGS_OF_SCOPE)?.map((flag) => `\`${flag}\``);
  return profile && `${profile}${where}.${flags ? ` Changed by ${enumerated(flags)}.` : ''}`;
}

function describeGaps(certificate: Certificate): string {
  const { unpromised = [], backends = [] } = certificate;
  const unchecked = namesWith(certificate, 'unchecked', 'undecided');
  // "remove-member on sim (why)" becomes "Membership changes".
  const omitted = notTestedOf(certificate).map((text) => {
    const what = text.replace(/ \(.*\)$|: .*/s, '');
    const [, kind, backend = ''] = /^(\S+) on (\S+)$/.exec(what) ?? [];
    return kind === undefined
      ? what
      : `${faultNameOf(kind)}${backends.length > 1 ? ` ${describeWhere([backend])}` : ''}`;
  });
  const isAlways = unpromised.every(({ runs, of }) => runs === of);
  const sentences = [
    omitted.length > 0 && `${fewOf([...new Set(omitted)], '; ').replace(/^./, (letter) => letter.toUpperCase())}.`,
    unchecked.length > 0 && `${enumerated(unchecked)}.`,
    unpromised.length > 0 &&
      `${count(unpromised.length, 'guarantee')} that the adapter does not ${isAlways ? '' : 'always '}promise.`,
  ];
  return sentences.filter(Boolean).join(' ') || 'Nothing that this profile covers.';
}

function fewOf(items: readonly string[], separator = ', '): string {
  const more = items.length - MOST_NAMED;
  return [...items.slice(0, MOST_NAMED), ...(more > 0 ? [`and ${more} more`] : [])].join(separator);
}
