import { AssayError } from '../kernel/errors.js';
import type { NodeId } from '../kernel/ids.js';
import type { Micros } from '../kernel/units.js';
import { PROTOCOL_TRACES } from './protocols.js';
import type { TraceEvent, TraceStep } from './trace.js';

/**
 * A node's step as an event of its trace.
 *
 * @throws AssayError `plugin` if a field of the step would replace the event's `kind` or `node`
 */
export function eventOfStep(timeUs: Micros, node: NodeId, step: TraceStep): TraceEvent {
  const event = { kind: 'trace', timeUs, node, ...step } as TraceEvent;
  if (event.kind === 'trace' && event.node === node) return event;
  throw new AssayError(
    'plugin',
    `${node} recorded a step ${step.name} with a field \`${event.node === node ? 'kind' : 'node'}\``,
    'Rename the field: Assay adds `kind`, `timeUs` and `node` to every step.',
  );
}

/** Writes a trace event as one line of NDJSON, without the newline. */
export function encodeTraceEvent(event: TraceEvent): string {
  return JSON.stringify(storedTraceEvent(event));
}

/**
 * The event as the trace file stores it. Each protocol omits what would make traces huge, such as commands, which the
 * clients' history already has.
 */
export function storedTraceEvent(event: TraceEvent): object {
  for (const { shorten } of PROTOCOL_TRACES) {
    const short = shorten(event);
    if (short !== undefined) return short;
  }
  return event;
}
