import type { Micros } from '../../../core/kernel/units.js';

/** Identical messages sent within this time are in flight together. One that is sent later is a retransmission. */
const TOGETHER_US = 5000;

/**
 * Matches the sends of identical messages on one link with their arrivals. Returns each send's arrival time, or
 * undefined if it was lost. Both lists are in time order.
 *
 * A trace cannot tell identical messages apart. Those in flight together are assumed to arrive in order. Otherwise an
 * arrival belongs to the latest send before it, because a node retransmits when the first message was lost.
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
