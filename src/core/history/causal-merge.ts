import { canonicalJson } from '../kernel/canonical-json.js';
import type { NodeId } from '../kernel/ids.js';
import type { TraceEvent } from './trace.js';

/**
 * Merges the steps of several nodes whose timestamps are only approximate. It orders by time, except that each message
 * is sent before it is first received. A step that is delayed for this gets the later time.
 *
 * @param events the steps of all nodes; the steps of each single node must be in order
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
    // Take the earliest step that does not wait for an unsent message. If all of them wait, no order is valid: take the
    // earliest anyway, and the checkers will report it.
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
