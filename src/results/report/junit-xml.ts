import xmlbuilder from 'xmlbuilder';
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
  const testsuite = suites.map(({ name, cases, wallMs, timestamp, properties = [] }) => ({
    ...{ '@name': name, ...counts(cases), '@time': seconds(wallMs), '@timestamp': timestamp },
    ...(properties.length > 0 && {
      properties: { property: properties.map(([name, value]) => ({ '@name': name, '@value': value })) },
    }),
    // Give the run's whole time to the first case, so that the suite's sum is right. The time of each checker is not
    // known.
    testcase: cases.map((each, index) => ({
      ...{ '@name': each.name, '@classname': each.className, '@time': seconds(index === 0 ? wallMs : 0) },
      ...outcomeOf(each),
    })),
  }));
  const testsuites = { '@name': 'assay', ...counts(suites.flatMap(({ cases }) => cases)), testsuite };
  const document = xmlbuilder.create({ testsuites }, { encoding: 'UTF-8', invalidCharReplacement: '\uFFFD' });
  // XML allows these control characters, but a CI log would interpret them.
  return `${document.end({ pretty: true }).replace(/[\u007F-\u009F]/g, '\uFFFD')}\n`;
}

function outcomeOf({ verdict, message, details }: Case): object {
  if (verdict === 'valid') return { 'system-out': message };
  if (verdict === 'warning') return { 'system-err': `Warning: ${message}` };
  if (verdict === 'not-judged') return { skipped: { '@message': message } };
  return { [verdict === 'invalid' ? 'failure' : 'error']: { '@type': verdict, '@message': message, '#text': details } };
}

function counts(cases: readonly Case[]): object {
  const having = (wanted: CheckLabel) => cases.filter(({ verdict }) => verdict === wanted).length;
  const skipped = having('not-judged') > 0 && { '@skipped': having('not-judged') };
  return { '@tests': cases.length, '@failures': having('invalid'), '@errors': having('unknown'), ...skipped };
}

function seconds(milliseconds: number): string {
  return (milliseconds / 1000).toFixed(3);
}
