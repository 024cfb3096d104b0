import type { Addressed, Guard } from '../../../spec/specification.js';

/** A message that a step of the specification has sent. */
export interface Posted<Node, Message> {
  readonly message: Message;
  readonly rule: string;
  /** The condition for whose failure the message is a refusal. */
  readonly unmet: Guard<Node, never> | undefined;
}

/** Messages that are kept for one peer. In practice fewer are outstanding; beyond that, the oldest is dropped. */
const KEPT = 256;

/** The messages that a node has sent in the specification, but not yet in its trace. It may send each later, or never. */
export class Outbox<Node, Message extends Addressed> {
  private byPeer: Posted<Node, Message>[][] = [];
  /** Peers and types of which messages were dropped. */
  private readonly dropped = new Set<string>();

  constructor(private readonly same: (specified: Message, recorded: Message) => boolean) {}

  add(posted: Posted<Node, Message>): void {
    const { to } = posted.message;
    const list = this.byPeer[to] ?? [];
    this.byPeer[to] = list;
    if (list.length === KEPT) this.dropped.add(`${to} ${list.shift()?.message.type}`);
    list.push(posted);
  }

  /** Removes the message. Returns whether it was there. The newest is the most likely. */
  take(message: Message): boolean {
    const list = this.byPeer[message.to] ?? [];
    for (let place = list.length - 1; place >= 0; place--) {
      const specified = (list[place] as Posted<Node, Message>).message;
      if (specified !== message && !this.same(specified, message)) continue;
      if (place === list.length - 1) list.pop();
      else list.splice(place, 1);
      return true;
    }
    return false;
  }

  /** Whether the message may be one that was dropped. */
  mayHaveDropped({ to, type }: Message): boolean {
    return this.dropped.has(`${to} ${type}`);
  }

  /** Removes the message of the same type with the most equal fields: the one that a wrong message stands for. */
  takeSimilar(message: Message): Posted<Node, Message> | undefined {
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
