import type { Addressed, Guard } from '../../../spec/specification.js';

/** A message that a step of the specification has sent. */
export interface SentMessage<Node, Message> {
  readonly message: Message;
  readonly rule: string;
  /** If the message is a rejection: the condition that failed. */
  readonly unmet: Guard<Node, never> | undefined;
}

/** Maximum number of messages kept per peer; beyond it, the oldest is dropped. In practice fewer are outstanding. */
const KEPT = 256;

/** The messages that a node has sent in the specification, but not yet in its trace. It may send each later, or never. */
export class Outbox<Node, Message extends Addressed> {
  private byPeer: SentMessage<Node, Message>[][] = [];
  /** The peers and message types for which a message was dropped. */
  private readonly dropped = new Set<string>();

  constructor(private readonly same: (specified: Message, recorded: Message) => boolean) {}

  add(posted: SentMessage<Node, Message>): void {
    const { to } = posted.message;
    const list = this.byPeer[to] ?? [];
    this.byPeer[to] = list;
    if (list.length === KEPT) this.dropped.add(`${to} ${list.shift()?.message.type}`);
    list.push(posted);
  }

  /**
   * Removes the message, and returns whether it was there. Searches from the newest, which is the most likely match.
   */
  take(message: Message): boolean {
    const list = this.byPeer[message.to] ?? [];
    for (let index = list.length - 1; index >= 0; index--) {
      const specified = (list[index] as SentMessage<Node, Message>).message;
      if (specified !== message && !this.same(specified, message)) continue;
      if (index === list.length - 1) list.pop();
      else list.splice(index, 1);
      return true;
    }
    return false;
  }

  /** Whether the message may be one that was dropped. */
  mayHaveDropped({ to, type }: Message): boolean {
    return this.dropped.has(`${to} ${type}`);
  }

  /**
   * Removes and returns the message of the same type with the most matching fields: probably the one that the node
   * should have sent instead.
   */
  takeSimilar(message: Message): SentMessage<Node, Message> | undefined {
    const list = this.byPeer[message.to] ?? [];
    const likeness = (other: Message): number =>
      Object.entries(message).filter(([field, value]) => other[field as keyof Message] === value).length;
    const similar = list
      .filter((posted) => posted.message.type === message.type)
      .sort((one, other) => likeness(one.message) - likeness(other.message))
      .at(-1);
    if (similar !== undefined) list.splice(list.indexOf(similar), 1);
    return similar;
  }

  clear(): void {
    this.byPeer = [];
    this.dropped.clear();
  }
}
