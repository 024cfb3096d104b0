// A history may leave a convention open, such as what a read of nil means. A verdict must hold under each reading.
import type { ConventionName, OpenConvention } from '../../checkers/importers/conventions.js';
import { UnreadableOperation } from '../../checkers/models/event-pairs.js';
import { allMarked, type CheckResult, worstVerdict } from '../../core/contracts/checker.js';
import { enumerated } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { CheckedHistory } from './checked-history.js';

/** A history as judged under one reading, and the conventions that it leaves open. */
export interface JudgedReading<Checked extends CheckedHistory> {
  readonly checked: Checked;
  readonly open: readonly OpenConvention[];
}

/**
 * Judges a history under each reading that could change its verdict. If two verdicts differ, the result is unknown, and
 * says how to choose. The usual reading drops no observation, so most valid histories are checked only once.
 *
 * @param check judges it with these conventions read in their other way
 */
export async function underEachReading<Checked extends CheckedHistory>(
  check: (otherwise: readonly ConventionName[]) => Promise<JudgedReading<Checked>>,
): Promise<Checked> {
  let given: readonly ConventionName[] = [];
  const first = await check(given).catch((error: unknown) => {
    if (!(error instanceof UnreadableOperation)) throw error;
    // Some objects are never empty, so a read of nil can only have an unknown result.
    given = ['nilRead'];
    return check(given);
  });
  // A file that cannot be read in some way does not allow that reading.
  const checkWith = (other: readonly OpenConvention[]): Promise<Checked | undefined> =>
    check([...given, ...other.map(({ name }) => name)]).then(
      ({ checked }) => checked,
      (error: unknown) => (error instanceof AssayError ? undefined : Promise.reject(error)),
    );
  const open = first.open.filter(({ name }) => !given.includes(name));
  const isValid = first.checked.verdict === 'valid';
  const ignoring = isValid ? [] : open.filter(({ effect }) => effect === 'ignores');
  const lenient = (ignoring.length > 0 && (await checkWith(ignoring))) || first.checked;
  if (lenient.verdict === 'valid' && !isValid) {
    for (const one of ignoring.length > 1 ? ignoring : [])
      if ((await checkWith([one]))?.verdict === 'valid') return undecided(first.checked, lenient, [one]);
    return undecided(first.checked, lenient, ignoring);
  }
  if (lenient.verdict === 'unknown')
    return first.checked.verdict === 'invalid' ? undecided(first.checked, lenient, ignoring) : lenient;
  const others = open.filter(({ effect }) => effect === 'either' || (effect === 'excuses' && !isValid));
  for (const changed of subsetsOf(others)) {
    const other = await checkWith([...ignoring, ...changed]);
    if (other && other.verdict !== lenient.verdict) return undecided(lenient, other, changed);
  }
  return lenient;
}

/** Those that are not empty, the smallest first. */
function subsetsOf<Item>(items: readonly Item[]): Item[][] {
  const all = items.reduce<Item[][]>((sets, item) => sets.flatMap((set) => [set, [...set, item]]), [[]]);
  return all.sort((one, other) => one.length - other.length).slice(1);
}

/** The worse of two results, as unknown. Its violations are only marked. */
function undecided<Checked extends CheckedHistory>(
  usual: Checked,
  other: Checked,
  changed: readonly OpenConvention[],
): Checked {
  const worse = worstVerdict([usual.verdict, other.verdict]) === usual.verdict ? usual : other;
  const questions = changed.map(({ question, place }) =>
    place ? `${question} (line ${place.line}${place.file ? ` of ${place.file}` : ''})` : question,
  );
  const lacks = `the history does not say ${enumerated(questions)}`;
  const under = (reading: 'usual' | 'other'): string =>
    enumerated(changed.map((each) => `${each[reading].means} (${each[reading].flag})`));
  const choice = `Undecided: ${lacks}. It is ${usual.verdict} if ${under('usual')}, and ${other.verdict} if ${under('other')}. Pass the flag that is true of your history.`;
  const qualified = (result: CheckResult): CheckResult => ({
    ...result,
    verdict: 'unknown',
    summary: `${choice} In the ${worse === usual ? 'first' : 'second'} case: ${result.summary}`,
    lacks,
    ...allMarked(result, 'incomplete-record'),
  });
  const checks = worse.checks.map((each) => (each.verdict === worse.verdict ? qualified(each) : each));
  return { ...worse, verdict: 'unknown', checks };
}
