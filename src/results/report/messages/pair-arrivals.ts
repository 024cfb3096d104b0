import type { Micros } from '../../../core/kernel/units.js';

/** Equal messages that are sent within this time travel together. One that is sent later is a retransmission. */
const TOGETHER_US = 5000;

/**
 * When each of several equal messages on one link arrived, or undefined if it did not. Both lists are in the order of time.
 *
 * A trace cannot tell equal messages apart. Those that travel together are taken to arrive in order. Otherwise an arrival
 * belongs to the latest one before it, because a node repeats a message when the first was lost.
 */
export function pairArrivals(sentUs: readonly Micros[], arrivalsUs: readonly Micros[]): (Micros | undefined)[] {
  const received = sentUs.map((): Micros | undefined => undefined);
  const underWay: { readonly index: number; readonly timeUs: Micros }[] = [];
  let next = 0;
  for (const arrivalUs of arrivalsUs) {
    for (let timeUs = sentUs[next]; timeUs !== undefined && timeUs <= arrivalUs; timeUs = sentUs[next]) {
      underWay.push({ index: next++, timeUs });
    }
    const latestUs = underWay.at(-1)?.timeUs ?? 0;
    const [arrived] = underWay.splice(underWay.findLastIndex(({ timeUs }) => timeUs < latestUs - TOGETHER_US) + 1, 1);
    if (arrived) received[arrived.index] = arrivalUs;
  }
  return received;
}
