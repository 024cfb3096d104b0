import { count, enumerated, grouped } from '../../core/kernel/count.js';
import { withoutParameters } from '../../core/ports/function-names.js';
import { shortName } from '../../core/ports/functions.js';
import type { UnusualFindings, UnusualOption, UnusualSign } from '../store/unusual.js';

/** With fewer valid runs, much is new only by chance. */
const FEW_RUNS = 5;

const FEW_SIGNS = 3;

/** The count beside a failure's name may be higher: it includes runs that broke another rule first. */
const FAILING = 'runs whose first failure was this one';

/** The signs without a caveat: the `most` telling ones, earliest first. */
export function strongestSignsOf({ signs = [] }: UnusualFindings, most = Number.POSITIVE_INFINITY): UnusualSign[] {
  return earliestFirst(signs.filter(({ doubt }) => !doubt).slice(0, most));
}

export function weakSignsOf({ signs = [] }: UnusualFindings): UnusualSign[] {
  return earliestFirst(signs.filter(({ doubt }) => doubt));
}

/** If nothing stands out, what came with an untried fault is worth a look, unless it is as much as a restart brings. */
export function fallbackSignsOf(unusual: UnusualFindings): UnusualSign[] {
  const ofFaults = weakSignsOf(unusual).filter(({ doubt }) => doubt === 'fault');
  const size = ofFaults.reduce((sum, { followers }) => sum + 1 + (followers?.all ?? 0), unusual.more);
  return strongestSignsOf(unusual).length === 0 && size <= FEW_SIGNS ? ofFaults : [];
}

function earliestFirst(signs: UnusualSign[]): UnusualSign[] {
  return signs.sort((left, right) => left.timeUs - right.timeUs);
}

/** What the logs and functions were compared with, and how far that can be trusted. Undefined if the run has neither. */
export function describeBaseline(unusual: UnusualFindings): string | undefined {
  const { basis, byChance, signs, lacksLines } = unusual;
  if (!signs) return undefined;
  const samples = basis.runs + basis.beginnings;
  if (samples === 0) return 'There is no valid run or episode to compare the failure with. More runs may provide one.';
  const parts = [
    ...(basis.runs > 0 ? [count(basis.runs, 'valid run')] : []),
    ...(basis.beginnings > 0 ? [`${count(basis.episodes, 'valid episode')} from before violations`] : []),
  ];
  const compared = `Compared with ${enumerated(parts)}`;
  const limit = lacksLines ? ' The logs have too many different lines to identify the new ones.' : '';
  if (strongestSignsOf(unusual).length === 0) return `${compared}, no line or function stands out.${limit}`;
  if (samples < FEW_RUNS)
    return `${compared}. That is a small sample, so any of these differences may be chance.${limit}`;
  const own = count(Math.round(byChance), 'line or function', 'lines or functions');
  const chance =
    byChance >= 0.5 ? ` Even a valid run has about ${own} that no other run has, so a difference may be chance.` : '';
  return `${compared}.${chance}${limit}`;
}

export function functionName(name: string): string {
  return shortName(withoutParameters(name));
}

/** Which runs have the sign: "in 3 of 3 runs that first failed this way, no valid run". */
export function describeRarity({ valid, failing, mostIfValid }: UnusualSign, { basis }: UnusualFindings): string {
  const [one, many] =
    basis.beginnings > 0 ? ['valid run or episode', 'valid runs or episodes'] : ['valid run', 'valid runs'];
  if (mostIfValid !== undefined) return `at most ${mostIfValid > 1 ? count(mostIfValid, 'time') : 'once'} in a ${one}`;
  const ofValid = valid === 0 ? 'no valid run' : count(valid, one, many);
  return basis.failing > 1
    ? `in ${grouped(failing)} of ${grouped(basis.failing)} ${FAILING}, ${ofValid}`
    : `in ${ofValid}`;
}

export function describeSignCaveat({ doubt, fault }: UnusualSign): string | undefined {
  if (doubt === 'calm') return 'This appeared before any fault was injected.';
  if (doubt === 'fault')
    return `This may be normal after any ${fault}: the valid runs had too few faults of that kind to rule that out.`;
  return doubt && 'This did not appear in every failing run.';
}

/** The drawn options that the failure seems to need, and why. */
export function describeOptions({ options, basis }: UnusualFindings): string[] {
  const flag = (option: UnusualOption): string => `\`${option.flag} ${option.value}\``;
  const others = options.filter(({ valid }) => valid === undefined);
  return [
    ...options.flatMap((option) => {
      if (option.valid === undefined) return [];
      const alike = Number.isFinite(Number(option.value)) ? ' or another small value' : '';
      const kept = option.isKept ? ' Shrinking could not reset this option to its default.' : '';
      const few = option.valid === 0 ? 'none' : `only ${grouped(option.valid)}`;
      return `All ${grouped(basis.failing)} ${FAILING} used ${flag(option)}${alike}, but ${few} of ${count(basis.runs, 'valid run')} did.${kept}`;
    }),
    ...(others.length > 0
      ? [
          `Shrinking could not reset ${enumerated(others.map(flag))}. The failure needs ${others.length > 1 ? 'these options, or the timing that they cause' : 'this option, or the timing that it causes'}.`,
        ]
      : []),
  ];
}
