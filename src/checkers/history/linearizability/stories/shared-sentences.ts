import { type Micros, showTime } from '../../../../core/kernel/units.js';

/** "1.007 s to 1.008 s", or "from 1.007 s" if the operation never returned. */
export function describeInterval({
  call,
  return: returned,
}: {
  readonly call: Micros;
  readonly return?: Micros;
}): string {
  return returned === undefined ? `from ${showTime(call)}` : `${showTime(call)} to ${showTime(returned)}`;
}

export const NO_ORDER_SENTENCE = 'No order of these operations explains all their results.';

/** The last sentence of a story. @param minimal whether no smaller set of the operations is a contradiction */
export function closingSentence(minimal: boolean): string {
  return minimal
    ? `${NO_ORDER_SENTENCE} Each of these results is needed for the contradiction.`
    : `${NO_ORDER_SENTENCE} Time ran out before Assay could narrow the list down, so some of the operations may be irrelevant.`;
}
