import type { RunEvent } from '../../src/core/history/events.js';
import type { Fault, FaultKind } from '../../src/core/ports/faults.js';

export interface FaultSpan {
  readonly kind: FaultKind;
  /** The affected nodes. For a fault of links, the node that all the links have in common. */
  readonly nodes: readonly string[];
  /** `beganUs` is when the injection began, and `fromUs` when a probe confirmed it. */
  readonly beganUs: number;
  readonly fromUs: number;
  readonly untilUs: number;
}

/** The faults of a history in their order, each with the time in which it was in force. */
export function spansOf(events: readonly RunEvent[]): FaultSpan[] {
  const faults = events.filter((event) => event.kind === 'fault');
  return faults
    .filter(({ phase }) => phase === 'inject')
    .map(({ id, fault, timeUs, beganUs = timeUs }) => ({
      kind: fault.kind,
      nodes: nodesOf(fault),
      beganUs,
      fromUs: timeUs,
      untilUs: faults.find((other) => other.id === id && other.phase === 'heal')?.timeUs ?? Number.POSITIVE_INFINITY,
    }));
}

function nodesOf(fault: Fault): readonly string[] {
  if ('nodes' in fault) return fault.nodes;
  const ends = new Set(fault.links.map(({ from }) => from));
  return [...ends].filter((node) => fault.links.every(({ from, to }) => from === node || to === node));
}
