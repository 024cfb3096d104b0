import { isTwin, type NodeId, originalOf, type TwinSides, twinOf } from 'assay/plugin';
import type { TrackedMessage } from './message.js';

/** How many of a twin's latest requests are remembered. */
const MOST_REQUESTS = 10_000;

/**
 * Decides which twin reads a message between nodes. The sides decide, but a reply returns to the twin that asked, even
 * if they have changed meanwhile: both twins use the same `msg_id`s, so the other would take it for its own.
 */
export class TwinRoutes {
  /** For each node that has had a twin: the requests that the twin, and not the original, has sent last. */
  private readonly requests = new Map<NodeId, Set<string>>();

  constructor(private readonly sides: TwinSides | undefined) {}

  started(machine: string): void {
    const node = originalOf(machine);
    if (node !== machine && !this.requests.has(node)) this.requests.set(node, new Set());
  }

  /** The machine that reads the message. Undefined if the receiver is on the other side. */
  readerOf(message: TrackedMessage): string | undefined {
    const { writer, dest, body } = message;
    if (this.requests.size === 0) return dest;
    if (dest === originalOf(writer)) return writer;
    const reader = this.askerOf(message) ?? this.onSideOf(writer, dest);
    if (reader !== undefined && body.msg_id) this.remember(writer, requestKey(reader, body.msg_id));
    return reader;
  }

  private onSideOf(writer: string, dest: NodeId): string | undefined {
    const reader = this.sides?.reached(writer, dest) ?? dest;
    return this.sides?.meet(writer, reader) ? reader : undefined;
  }

  private askerOf({ writer, dest, body }: TrackedMessage): string | undefined {
    const requests = this.requests.get(dest);
    // Some languages write 0 for a missing id.
    if (!requests || !body.in_reply_to) return undefined;
    if (requests.has(requestKey(writer, body.in_reply_to))) return twinOf(dest);
    return isTwin(writer) ? undefined : dest;
  }

  private remember(writer: string, key: string): void {
    const node = originalOf(writer);
    const requests = this.requests.get(node);
    requests?.delete(key);
    if (!requests || writer === node) return;
    requests.add(key);
    if (requests.size > MOST_REQUESTS) requests.delete(requests.values().next().value as string);
  }
}

function requestKey(receiver: string, id: unknown): string {
  return `${receiver} ${typeof id === 'object' ? '' : id}`;
}
