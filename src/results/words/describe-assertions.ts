import { sourceLocationOf } from '../../core/history/assertions.js';
import { count, grouped } from '../../core/kernel/count.js';
import { type AssertionTally, MAX_ASSERTIONS, wasBroken } from '../store/assertion-tally.js';

/** From worst to best. `not reached` is for an assertion that need not be. */
export const ASSERTION_STATES = ['broken', 'never reached', 'never true', 'excused', 'held', 'not reached'] as const;
type AssertionState = (typeof ASSERTION_STATES)[number];

const MOST_NAMED = 5;

export function stateOf(tally: AssertionTally): AssertionState {
  const { type, wasTrue, wasFalse, wasExcused } = tally;
  if (wasBroken(tally)) return 'broken';
  if (wasExcused > 0) return 'excused';
  if (wasTrue > 0 || type === 'Unreachable') return 'held';
  if (wasFalse > 0) return 'never true';
  return type === 'AlwaysOrUnreachable' ? 'not reached' : 'never reached';
}

/** Names what the program asks for, and no run has done. */
export function describeGaps(all: readonly AssertionTally[], predicate = ''): string | undefined {
  const gaps = all.filter((tally) => stateOf(tally).startsWith('never'));
  return gaps.length > 0
    ? `Untested assertions, which the verdict does not cover: ${named(gaps)}${predicate}.`
    : undefined;
}

/** How many assertions of a campaign held, which ones are gaps, and which were excused. */
export function describeAssertions(all: readonly AssertionTally[] | undefined): string | undefined {
  if (all === undefined) return undefined;
  const counts = ASSERTION_STATES.flatMap((state) => {
    const { length } = all.filter((each) => stateOf(each) === state);
    return length > 0 ? `${grouped(length)} ${state === 'excused' ? 'not counted as broken' : state}` : [];
  });
  const excused = all.filter(({ wasExcused }) => wasExcused > 0);
  const undeclared = all.filter(({ isDeclared }) => !isDeclared).length;
  return [
    `The program reported ${count(all.length, 'assertion')}: ${counts.join(', ')}.`,
    describeGaps(all),
    excused.length > 0 &&
      `These assertions failed on an injected disk error, and those failures are not counted as violations: ${named(excused)}.`,
    all.length >= MAX_ASSERTIONS &&
      'The list of assertions is full, so Assay now records a new assertion only if it fails. Do not put variable values into assertion messages.',
    undeclared > 0 &&
      `The program does not declare ${undeclared < all.length ? 'all of ' : ''}its assertions, so Assay cannot list every assertion that was never reached.`,
  ]
    .filter(Boolean)
    .join(' ');
}

function named(some: readonly AssertionTally[]): string {
  const names = some
    .slice(0, MOST_NAMED)
    .map((each) => `"${each.message}"${each.file === undefined ? '' : ` (${sourceLocationOf(each)})`}`);
  return [...names, ...(some.length > names.length ? [`${grouped(some.length - names.length)} more`] : [])].join(', ');
}
