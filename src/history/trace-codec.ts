import { PROTOCOL_TRACES } from './protocols.js';
import type { TraceEvent } from './trace.js';

/** Writes a trace event as one line of NDJSON, without the newline. */
export function encodeTraceEvent(event: TraceEvent): string {
  return JSON.stringify(storedTraceEvent(event));
}

/**
 * The event as a trace's file has it. Each protocol leaves out what would make traces huge, such as commands, which the
 * clients' history already has.
 */
export function storedTraceEvent(event: TraceEvent): object {
  for (const { shorten } of PROTOCOL_TRACES) {
    const short = shorten(event);
    if (short !== undefined) return short;
  }
  return event;
}
