import type { CheckLabel } from '../verdict/marks.js';

export interface Suite {
  readonly name: string;
  readonly timestamp: string;
  readonly wallMs: number;
  readonly cases: readonly Case[];
  readonly properties?: readonly (readonly [name: string, value: string])[];
}

export interface Case {
  readonly name: string;
  readonly className: string;
  readonly verdict: CheckLabel;
  readonly message: string;
  readonly details: string;
}

/** Maps `invalid` to a failure, `unknown` to an error, and `not-judged` to a skipped test. */
export function junitXml(suites: readonly Suite[]): string {
  const all = suites.flatMap(({ cases }) => cases);
  const lines = suites.flatMap((suite) => [
    `  <testsuite name="${escaped(suite.name)}" ${counts(suite.cases)} time="${seconds(suite.wallMs)}" timestamp="${escaped(suite.timestamp)}">`,
    ...propertyLines(suite.properties ?? []),
    // Give the run's whole time to the first case, so that the suite's sum is right. The time of each checker is not
    // known.
    ...suite.cases.flatMap((each, index) => caseLines(each, index === 0 ? suite.wallMs : 0)),
    '  </testsuite>',
  ]);
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="assay" ${counts(all)}>`,
    ...lines,
    '</testsuites>',
    '',
  ].join('\n');
}

function propertyLines(properties: NonNullable<Suite['properties']>): string[] {
  if (properties.length === 0) return [];
  const lines = properties.map(
    ([name, value]) => `      <property name="${escaped(name)}" value="${escaped(value)}"/>`,
  );
  return ['    <properties>', ...lines, '    </properties>'];
}

function caseLines({ name, className, verdict, message, details }: Case, wallMs: number): string[] {
  const open = `    <testcase name="${escaped(name)}" classname="${escaped(className)}" time="${seconds(wallMs)}"`;
  if (verdict === 'valid') return [`${open}><system-out>${escaped(message)}</system-out></testcase>`];
  if (verdict === 'warning') return [`${open}><system-err>Warning: ${escaped(message)}</system-err></testcase>`];
  if (verdict === 'not-judged') return [`${open}><skipped message="${escaped(message)}"/></testcase>`];
  const kind = verdict === 'invalid' ? 'failure' : 'error';
  return [
    `${open}>`,
    `      <${kind} type="${verdict}" message="${escaped(message)}">${escaped(details)}</${kind}>`,
    '    </testcase>',
  ];
}

function counts(cases: readonly Case[]): string {
  const failures = cases.filter(({ verdict }) => verdict === 'invalid').length;
  const errors = cases.filter(({ verdict }) => verdict === 'unknown').length;
  const skipped = cases.filter(({ verdict }) => verdict === 'not-judged').length;
  return `tests="${cases.length}" failures="${failures}" errors="${errors}"${skipped > 0 ? ` skipped="${skipped}"` : ''}`;
}

function seconds(milliseconds: number): string {
  return (milliseconds / 1000).toFixed(3);
}

/**
 * Escapes markup, and replaces control characters: XML 1.0 cannot hold most of them, and a CI log would interpret the
 * others.
 */
function escaped(text: string): string {
  return text
    .replace(/[^\t\n\r\u0020-\u007E\u00A0-\uD7FF\uE000-\uFFFD\u{10000}-\u{10FFFF}]/gu, '\uFFFD')
    .replace(/&/g, '&amp;')
    .replace(/</g, '&lt;')
    .replace(/>/g, '&gt;')
    .replace(/"/g, '&quot;')
    .replace(/\n/g, '&#10;');
}
