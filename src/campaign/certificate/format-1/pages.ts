// The earliest certificates have no hashes of their pages, so `assay verify` compares the pages with these words. Do not reword them.

import { count, grouped } from '../../../core/kernel/count.js';
import { html } from '../../../results/report/page/markup.js';
import { VERDICT_WORDS } from '../../../results/report/page/verdict-badge.js';
import { readableTime } from '../../../results/report/page/verdict-banner.js';
import { CERTIFICATE_FILES } from '../schema.js';
import { signerOf } from '../seal.js';
import type { StoredCertificate } from './schema.js';

const HOW_TO_VERIFY =
  'This page can be changed by anyone. Only certificate.json can be checked: npx assay verify certificate.json';

/** Compares a page with what was written for a certificate without `pages`. That leaves the HTML's style sheet unchecked. */
export function compareUnhashedPage(
  certificate: StoredCertificate,
  name: string,
  bytes: Buffer,
): 'same' | 'same words' | 'changed' {
  if (name === CERTIFICATE_FILES.html)
    return hasUnhashedWords(certificate, bytes.toString()) ? 'same words' : 'changed';
  return bytes.equals(Buffer.from(unhashedText(certificate))) ? 'same' : 'changed';
}

/** `certificate.txt` of a certificate without `pages`. */
function unhashedText(certificate: StoredCertificate): string {
  const { verdict, statement, meaning, faults, notTested, runs } = certificate;
  const rows = rowsOf(certificate);
  const width = Math.max(...rows.map(([name]) => name.length));
  return [
    `CERTIFICATE: ${VERDICT_WORDS[verdict].toUpperCase()}`,
    '',
    statement,
    meaning,
    '',
    ...rows.map(([name, value]) => `${name.padEnd(width)}  ${value}`),
    '',
    'Faults',
    ...faults.map(
      ({ kind, injected, confirmed, acknowledged }) =>
        `  ${kind}: ${grouped(confirmed)} of ${grouped(injected)} confirmed, ${count(acknowledged, 'acknowledged operation')}`,
    ),
    ...(notTested.length > 0 ? ['', 'Not tested', ...notTested.map((reason) => `  ${reason}`)] : []),
    '',
    'Runs',
    ...runs.map((run) => `  ${run.verdict.padEnd(7)}  ${run.title}, seed ${run.seed}`),
    '',
    HOW_TO_VERIFY,
    '',
  ].join('\n');
}

/** Whether `page` has the words that `certificate.html` of a certificate without `pages` had. */
function hasUnhashedWords(certificate: StoredCertificate, page: string): boolean {
  const { system, verdict, startedAt, statement, meaning, faults, notTested, runs } = certificate;
  const word = VERDICT_WORDS[verdict];
  const expected = html`Certificate: ${system}, ${word.toLowerCase()}
Assay certificate ${readableTime(startedAt)} ${word} ${statement} ${meaning}
What was tested Fact Value ${rowsOf(certificate)}
Faults Kind Injected Confirmed Acknowledged operations
${faults.map(({ kind, injected, confirmed, acknowledged }) => [kind, [injected, confirmed, acknowledged].map((each) => grouped(each))])}
${notTested.length > 0 ? ['Not tested', notTested] : []}
Runs Verdict Run Seed ${runs.map((run) => [VERDICT_WORDS[run.verdict], run.title, run.seed])}
${HOW_TO_VERIFY}`;
  return wordsOf(page) === wordsOf(expected.text);
}

function wordsOf(page: string): string {
  return page.replace(/<style>[^<]*<\/style>|<[^<>]*>|\s/g, '');
}

type Row = readonly [name: string, value: string];

function rowsOf(certificate: StoredCertificate): Row[] {
  const { totals, coverage, versions } = certificate;
  const never = coverage?.never.length ? `; never: ${coverage.never.join(', ')}` : '';
  const reached = coverage && `${grouped(coverage.reached)} of ${grouped(coverage.of)} actions, outcomes and states`;
  return [
    ['Campaign', certificate.campaign],
    ['Started', certificate.startedAt],
    ['Runs', `${grouped(totals.valid)} valid, ${grouped(totals.invalid)} invalid, ${grouped(totals.unknown)} unknown`],
    [
      'Operations',
      `${grouped(totals.operations)}, of which ${grouped(totals.acknowledged)} were acknowledged, ${grouped(totals.acknowledgedUnderFaults)} under faults`,
    ],
    ...(reached ? [['Coverage', reached + never] as const] : []),
    ...Object.entries(versions).map(([fact, values]): Row => [fact, values.join('; ')]),
    ['Repeat', certificate.command],
    ['Digest', certificate.digest],
    ['Signed by', signerOf(certificate)],
  ];
}
