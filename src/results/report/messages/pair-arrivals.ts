import { getOrAdd } from '../../../core/kernel/maps.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { LineContent, SentMessage, TraceLine } from './trace-lines.js';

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

/** Collects sendings and arrivals, which may be anywhere in a file, and then tells each message when it has arrived. */
export class Deliveries {
  private readonly copies = new Map<string, { readonly sent: SentMessage[]; readonly arrivals: TraceLine[] }>();

  note(content: Exclude<LineContent, { kind: 'step' }>, line: TraceLine): void {
    const { sent, arrivals } = getOrAdd(this.copies, content.key, () => ({ sent: [], arrivals: [] }));
    if (content.kind === 'sent') sent.push(content.message);
    else arrivals.push(line);
  }

  pair(): void {
    for (const { sent, arrivals } of this.copies.values()) {
      const lines = new Map(arrivals.toReversed().map(({ timeUs, number }) => [timeUs, number]));
      const timesUs = pairArrivals(
        sent.map(({ sentUs }) => sentUs),
        arrivals.map(({ timeUs }) => timeUs),
      );
      for (const [at, each] of sent.entries())
        Object.assign(each, { deliveredUs: timesUs[at], deliveryId: lines.get(timesUs[at] ?? -1) });
    }
  }
}
