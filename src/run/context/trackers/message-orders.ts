import { kindOfMessage } from '../../../core/history/signs.js';
import type { NodeId } from '../../../core/kernel/ids.js';

/**
 * Tracks which kinds of messages each node sends consecutively. Without a trace, this is the best sign of a node's
 * state: a vote right after a snapshot, or a rejection right after a request for votes, indicates a rare state.
 */
export class MessageOrderTracker {
  private readonly latest = new Map<NodeId, string>();

  /** @param onOrder gets each change of the kind, as in "sent RequestVote, then AppendEntriesResponse success" */
  constructor(private readonly onOrder: (order: string, from: NodeId) => void) {}

  sent(from: NodeId, message: unknown): void {
    for (const each of unbundled(message)) {
      const kind = kindOfMessage(each);
      const before = this.latest.get(from);
      if (kind === before) continue;
      this.latest.set(from, kind);
      if (before !== undefined) this.onOrder(`sent ${before}, then ${kind}`, from);
    }
  }
}

/**
 * Converts "sent A, then B" to the form that a nemesis's option `order` takes, such as
 * `RequestVote/AppendEntriesResponse.success`. Undefined for any other text.
 */
export function orderOption(text: string): string | undefined {
  const kinds = /^sent (.+), then (.+)$/.exec(text)?.slice(1);
  return kinds?.map((kind) => kind.replace(/[^\w-]+/g, '.')).join('/');
}

/** The messages in a bundle's field `messages`, where each may be wrapped as `[group, message]`. Otherwise the message itself. */
export function unbundled(message: unknown): readonly unknown[] {
  const inside = (message as { readonly messages?: unknown } | null | undefined)?.messages;
  return Array.isArray(inside) ? inside.map((each) => (Array.isArray(each) ? each.at(-1) : each)) : [message];
}
