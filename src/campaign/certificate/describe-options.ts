import { count, grouped } from '../../core/kernel/count.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import type { Certificate } from './schema.js';

type Scope = Pick<Certificate, 'options' | 'unpromised'>;

export const UNPROMISED_HEADING = 'Not checked, because the adapter does not promise it';

/** More numbers than these are shown as a range. */
const MOST_VALUES = 6;

/** The options and the promises of a certification, in an order that does not depend on that of its runs. */
export function certifiedScopeOf({ tested }: CampaignRecord): Scope {
  const byValue = (left: string, right: string): number =>
    Number.parseFloat(left) - Number.parseFloat(right) || (left < right ? -1 : 1);
  return {
    options:
      tested &&
      Object.entries(tested.options).map(([flag, { tried, choices }]) => ({
        flag,
        tried: tried.toSorted(byValue),
        ...(choices && { notTried: choices.filter((value) => !tried.includes(value)) }),
      })),
    unpromised: tested?.unpromised
      .toSorted((left, right) => right.runs - left.runs || byValue(left.check, right.check))
      .map(({ promise, check, runs }) => ({ promise, check, runs, of: tested.runs })),
  };
}

export function optionRows({ options = [] }: Scope): [flag: string, tried: string, notTried: string][] {
  return options.map(({ flag, tried, notTried }) => {
    const isRange = tried.length > MOST_VALUES && tried.every((value) => /^-?\d/.test(value));
    const values = isRange
      ? `${count(tried.length, 'value')} from ${tried[0]} to ${tried.at(-1)}`
      : tried.map((value) => value || '""').join(', ');
    return [flag, values, notTried ? notTried.join(', ') : 'any other'];
  });
}

/** "that few elections are slow (the promise slowElections, in 3 of 40 runs)" */
export function skippedCheckLines({ unpromised = [] }: Scope): string[] {
  return unpromised.map(
    ({ promise, check, runs, of }) =>
      `${check} (the promise ${promise}${runs < of ? `, in ${grouped(runs)} of ${count(of, 'run')}` : ''})`,
  );
}

/** Each option with its values, and the checks that were left off. */
export function testedScopeLines(scope: Scope): string[] {
  const rows = optionRows(scope);
  const width = Math.max(...rows.map(([flag]) => flag.length));
  const options = rows.map(
    ([flag, tried, others]) => `${flag.padEnd(width)}  ${tried}${others && ` (not tried: ${others})`}`,
  );
  return [
    ...textSection('Options that were tried', options),
    ...textSection(UNPROMISED_HEADING, skippedCheckLines(scope)),
  ];
}

/** The same in a few lines, for the end of a certification. */
export function briefScopeLines(scope: Scope): string[] {
  const { options = [] } = scope;
  const lists = {
    'Options that were varied': options.flatMap(({ flag, tried }) => (tried.length > 1 ? flag : [])),
    'Options with one value': options.flatMap(({ flag, tried }) =>
      tried.length > 1 ? [] : `${flag} ${tried[0] || '""'}`,
    ),
    'Values that were not tried': options.flatMap(({ flag, notTried }) =>
      notTried?.length ? `${flag} ${notTried.join('|')}` : [],
    ),
  };
  return [
    ...Object.entries(lists).flatMap(([heading, items]) => (items.length > 0 ? `${heading}: ${items.join(', ')}` : [])),
    ...textSection(`${UNPROMISED_HEADING}:`, skippedCheckLines(scope)).slice(1),
  ];
}

export function textSection(heading: string, lines: readonly string[]): string[] {
  return lines.length > 0 ? ['', heading, ...lines.map((line) => `  ${line}`)] : [];
}
