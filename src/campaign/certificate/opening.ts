// The first screen of a certificate: whether to ship, which build was tested under which faults, and what holds.

import { count, enumerated } from '../../core/kernel/count.js';
import { rewordForUsers } from '../../core/kernel/plain-words.js';
import { shortHash } from '../../core/kernel/program-hash.js';
import { html, type Markup } from '../../results/report/page/markup.js';
import { outcomesOf } from '../../results/report/page/properties-section.js';
import { propertyLines } from '../../results/report/properties-text.js';
import type { PropertyRow } from '../../results/store/properties.js';
import { describeExpected, describeToReview } from '../../results/words/describe-caveats.js';
import { describeFaultsTested } from '../../results/words/describe-faults-tested.js';
import { describeWhere } from '../../results/words/describe-result.js';
import { describeCases, SUITE_HEADING } from '../../results/words/describe-suite.js';
import { faultNameOf } from '../../results/words/fault-names.js';
import { PLUGIN_PREFIX, WHOLE_PROGRAM_PREFIX } from './current-build.js';
import type { Certificate } from './schema.js';

/** How many parts of the build, and how many omissions, the opening names. Sections below have all. */
const MOST_NAMED = 4;

/** The lines after the statement. Empty for a certificate of an older version, whose text must not change. */
export function openingLines(certificate: Certificate): string[] {
  const { properties, advice = '' } = certificate;
  if (properties === undefined) return [];
  const answers = answersOf(certificate).map(([name, text]) => `${name}: ${text}`);
  return [advice, '', ...propertyLines(properties, { columns: 100 }), '', ...answers, ''];
}

export function openingMarkup(certificate: Certificate): Markup {
  const answers = answersOf(certificate).map(([name, text]) => html`<dt>${name}</dt><dd>${text}</dd>`);
  return html`<p class="headline">${certificate.advice}</p>
<dl class="facts"><dt>Result</dt><dd>${certificate.statement}</dd>${answers}</dl>`;
}

export function definitionLines(row: PropertyRow): string[] {
  return [`${row.name}: ${row.statement}${row.link ? ` (${row.link})` : ''}`, `  ${outcomesOf(row)}`];
}

function answersOf(certificate: Certificate): (readonly [name: string, text: string])[] {
  const { excused } = certificate;
  const [findings, expected] = excused ? [describeToReview(excused), describeExpected(excused)] : [];
  const partly = namesWith(certificate, 'partly');
  return [
    ['Build', describeBuild(certificate)],
    ['Faults', describeFaultsTested(certificate.faults).replace(/^Faults: /, '')],
    ...(certificate.conformance ? [[SUITE_HEADING, describeCases(certificate.conformance)] as const] : []),
    ...(partly.length > 0 ? [['Checked in part', `${enumerated(partly)}.`] as const] : []),
    ['Not checked', describeGaps(certificate)],
    ...(findings ? [['Findings', `${findings} (listed below).`] as const] : []),
    ...(expected ? [['Effects of faults', `${expected}.`] as const] : []),
  ];
}

function namesWith({ properties = [] }: Certificate, ...statuses: readonly PropertyRow['status'][]): string[] {
  return properties.filter(({ status }) => statuses.includes(status)).map(({ name }) => name);
}

/** "etcd, version 3.5.21 (hash of the program in sim: 1f0c9a2b77aa), tested by Assay 0.1.0." */
function describeBuild({ system, subject = system, build, versions }: Certificate): string {
  const parts = Object.entries(build?.parts ?? {});
  const named = parts.filter(([name]) => name.startsWith(WHOLE_PROGRAM_PREFIX) || name.startsWith(PLUGIN_PREFIX));
  const hashes = named.map(([name, hash]) => `hash of ${name}: ${shortHash(hash).replace(/^\w+:/, '')}`);
  const server = versions['server version'];
  const version = server ? `, version ${enumerated(server)}` : '';
  const assay = `Assay ${enumerated(versions.assay ?? [])}`.trim();
  return `${subject}${version}${hashes.length > 0 ? ` (${fewOf(hashes)}), tested by ${assay}` : `, built into ${assay}`}.`;
}

function describeGaps(certificate: Certificate): string {
  const { notTested, unpromised = [], backends = [] } = certificate;
  const unchecked = namesWith(certificate, 'unchecked', 'undecided');
  // "remove-member on sim (why)" becomes "Membership changes".
  const omitted = notTested.map((text) => {
    const what = rewordForUsers(text).replace(/ \(.*\)$|: .*/s, '');
    const [, kind, backend = ''] = /^(\S+) on (\S+)$/.exec(what) ?? [];
    return kind === undefined
      ? what
      : `${faultNameOf(kind)}${backends.length > 1 ? ` ${describeWhere([backend])}` : ''}`;
  });
  const sentences = [
    unchecked.length > 0 && `${enumerated(unchecked)}.`,
    omitted.length > 0 && `${fewOf([...new Set(omitted)], '; ')}.`,
    unpromised.length > 0 &&
      `${count(unpromised.length, 'stricter check')} that the adapter does not ask for (listed below).`,
  ];
  return sentences.filter(Boolean).join(' ') || 'Nothing that this profile covers.';
}

function fewOf(items: readonly string[], separator = ', '): string {
  const more = items.length - MOST_NAMED;
  return [...items.slice(0, MOST_NAMED), ...(more > 0 ? [`and ${more} more`] : [])].join(separator);
}
