import type { Random, TraceEvent } from 'assay/plugin';
import type { TrackedMessage } from '../../../../../src/systems/maelstrom/message.js';
import type { Observer } from '../../../../../src/systems/maelstrom/observer.js';

/**
 * The longest delay, in trace events, between a `Send` and writing the message, or between a delivery and its
 * `Receive`.
 */
const MOST_LAG = 200;

/**
 * Shows the messages in a trace of the reference Raft to an observer, as the network would see them if the nodes had threads:
 * each is written some time after its `Send`, and delivered some time before its `Receive`.
 */
export function overhear(trace: readonly TraceEvent[], random: Random, observer: Observer): void {
  const seen: { at: number; show: () => void }[] = [];
  const sent = new Map<string, { envelope: TrackedMessage; from: number; written: (typeof seen)[number] }>();
  const latest = new Map<string, { start: number; writes: { from: number; written: (typeof seen)[number] }[] }>();
  for (const [at, event] of trace.entries()) {
    const { node } = event;
    if (event.name === 'InitState') {
      // A process cannot write after its successor has started, so move its late writes back to the time of their
      // `Send`.
      for (const { from, written } of latest.get(node)?.writes ?? []) if (written.at >= at) written.at = from;
      latest.set(node, { start: at, writes: [] });
      seen.push({ at, show: () => observer.started?.(at, node) });
    } else if (event.name === 'Send') {
      const envelope = { id: at, writer: node, src: node, dest: event.to, body: { ...(event.message as object) } };
      const written = { at: at + random.int(0, MOST_LAG), show: () => observer.sent?.(at, envelope) };
      const key = `${node} ${event.to} ${JSON.stringify(event.message)}`;
      // Of equal messages, keep only the first: any later `Receive` may be of that one.
      if (!sent.has(key)) sent.set(key, { envelope, from: at, written });
      latest.get(node)?.writes.push({ from: at, written });
      seen.push(written);
    } else if (event.name === 'Receive') {
      const message = sent.get(`${event.from} ${node} ${JSON.stringify(event.message)}`);
      if (message === undefined) continue;
      const { envelope, from, written } = message;
      if (written.at >= at) written.at = random.int(from, at - 1);
      const earliest = Math.max(written.at, latest.get(node)?.start ?? 0, at - MOST_LAG);
      seen.push({ at: random.int(earliest, at - 1) + 0.5, show: () => observer.delivered?.(at, envelope) });
    }
  }
  for (const { show } of seen.sort((one, other) => one.at - other.at)) show();
}
