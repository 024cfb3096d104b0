import { canonicalJson } from '../kernel/canonical-json.js';
import type { NodeId } from '../kernel/ids.js';
import type { TraceEvent } from './trace.js';

/**
 * Puts the steps of several nodes into one order, if their times are only about right: by time, but each message is sent before
 * it is first received. A step that has to wait gets the later time.
 *
 * @param events each node's in its own order
 */
export function* mergeCausally(events: readonly TraceEvent[]): Generator<TraceEvent> {
  const queues = new Map<NodeId, { readonly steps: [TraceEvent, string | undefined][]; next: number }>();
  const unsent = new Set<string | undefined>();
  for (const event of events) {
    const queue = queues.get(event.node) ?? { steps: [], next: 0 };
    const message = messageOf(event);
    queues.set(event.node, queue);
    queue.steps.push([event, message]);
    if (event.name === 'Send') unsent.add(message);
  }
  for (let timeUs = 0, left = events.length; left > 0; left--) {
    const heads = [...queues.values()].flatMap((queue) => {
      const [event, message] = queue.steps[queue.next] ?? [];
      return event ? [{ queue, event, message, waits: event.name === 'Receive' && unsent.has(message) }] : [];
    });
    // If all wait, no order is right, and the checkers will say so.
    const [first] = heads.sort((a, b) => Number(a.waits) - Number(b.waits) || a.event.timeUs - b.event.timeUs);
    if (first === undefined) return;
    first.queue.next++;
    if (first.event.name === 'Send') unsent.delete(first.message);
    timeUs = Math.max(timeUs, first.event.timeUs);
    yield { ...first.event, timeUs };
  }
}

function messageOf(event: TraceEvent): string | undefined {
  if (event.name === 'Send') return canonicalJson([event.node, event.to, event.message] as never);
  return event.name === 'Receive' ? canonicalJson([event.from, event.node, event.message] as never) : undefined;
}
