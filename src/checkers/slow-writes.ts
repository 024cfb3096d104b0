import type { FaultEvent } from '../core/history/events.js';
import type { NodeId } from '../core/kernel/ids.js';
import { type Micros, usFromMs } from '../core/kernel/units.js';

interface Delay {
  readonly nodes: readonly NodeId[];
  readonly fromUs: Micros;
  untilUs: Micros;
}

/** Tracks the periods in which a slow disk or a pause may have kept a node from finishing its writes. */
export class SlowWrites {
  private readonly delays = new Map<number, Delay>();

  observe({ id, phase, fault, timeUs, beganUs = 0 }: FaultEvent): void {
    if (fault.kind !== 'disk-slow' && fault.kind !== 'pause') return;
    const delay = this.delays.get(id) ?? { nodes: fault.nodes, fromUs: beganUs, untilUs: Number.POSITIVE_INFINITY };
    this.delays.set(id, delay);
    // Extend a `disk-slow` period past its heal, because an fsync that began before the heal still takes the full
    // delay.
    if (phase === 'heal') delay.untilUs = timeUs + (fault.kind === 'disk-slow' ? usFromMs(fault.byMs) : 0);
  }

  /** The longest time between `fromUs` and `toUs` in which nothing delayed the node's writes. */
  longestFreeUs(node: NodeId, fromUs: Micros, toUs: Micros): Micros {
    const own = [...this.delays.values()].filter(({ nodes }) => nodes.includes(node));
    let longestUs = 0;
    let freeFromUs = fromUs;
    for (const delay of own.sort((left, right) => left.fromUs - right.fromUs)) {
      longestUs = Math.max(longestUs, Math.min(toUs, delay.fromUs) - freeFromUs);
      freeFromUs = Math.max(freeFromUs, delay.untilUs);
    }
    return Math.max(longestUs, toUs - freeFromUs);
  }
}
