import type { Value } from '../../../core/history/events.js';
import type { PairedOperation } from '../../../core/history/pairing.js';
import { canonicalJson } from '../../../core/kernel/canonical-json.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Pair } from '../../models/kafka-operations.js';

/** The part of an operation that concerns one log. */
export type LogOperation = Send | Poll | CommittedOffsetsAnswer;

export interface Send {
  readonly kind: 'send';
  readonly operation: PairedOperation;
  readonly message: Value;
  readonly offset: number | undefined;
}

export interface Poll {
  readonly kind: 'poll';
  readonly operation: PairedOperation;
  readonly pairs: readonly Pair[];
}

/** An answer to `list_committed_offsets`. */
export interface CommittedOffsetsAnswer {
  readonly kind: 'listing';
  readonly operation: PairedOperation;
  readonly offset: number;
}

/** A message at an offset, with the first step that showed it there. */
export interface MessageAtOffset {
  readonly offset: number;
  readonly message: Message;
  readonly shownBy: Send | Poll;
}

export interface Message {
  readonly value: Value;
  readonly sends: Send[];
  /** By offset. */
  readonly placements: Map<number, MessageAtOffset>;
  /** The first poll that returned it. */
  polledBy?: Poll;
}

export interface OffsetSlot {
  readonly offset: number;
  readonly placements: [MessageAtOffset, ...MessageAtOffset[]];
  polledBy?: Poll;
  /** When the earliest poll that returned this offset began. */
  polledFromUs: Micros;
}

/** Two offsets that one client got consecutively, within one step or across two. */
export interface ConsecutiveOffsets<Of extends Send | Poll> {
  readonly before: number;
  readonly after: number;
  readonly steps: readonly [Of, Of];
}

/**
 * What the clients learned about one log. Its size grows with the number of messages, not with how often they are
 * polled.
 */
export class ObservedLog {
  readonly slots = new Map<number, OffsetSlot>();
  /** By canonical JSON. */
  readonly messages = new Map<string, Message>();
  /**
   * Jumps: pairs of offsets that a client polled one after the other but that are not adjacent, each with the first
   * poll that did so. Whether a jump skipped a message is only known at the end.
   */
  readonly jumps = new Map<string, ConsecutiveOffsets<Poll>>();
  readonly backwardSends: ConsecutiveOffsets<Send>[] = [];
  readonly listings: CommittedOffsetsAnswer[] = [];
  highestPolled = Number.NEGATIVE_INFINITY;
  /**
   * The latest final poll, if no later poll has reached a higher offset. An acknowledged message that is still missing
   * then counts as `unseen`.
   */
  stalledPoll: Poll | undefined;

  constructor(readonly key: string) {}

  /** @param previous the same client's last send that got an offset */
  addSend(send: Send, previous: Send | undefined): void {
    const message = this.messageOf(send.message);
    message.sends.push(send);
    if (send.offset === undefined) return;
    this.place(send.offset, message, send);
    if (previous?.offset !== undefined && send.offset <= previous.offset) {
      this.backwardSends.push({ before: previous.offset, after: send.offset, steps: [previous, send] });
    }
  }

  /** @param previous the poll that this one continues */
  addPoll(poll: Poll, previous: Poll | undefined): void {
    let before = previous?.pairs.at(-1)?.[0];
    let earlier = previous ?? poll;
    for (const [offset, value] of poll.pairs) {
      const message = this.messageOf(value);
      message.polledBy ??= poll;
      const slot = this.place(offset, message, poll);
      slot.polledBy ??= poll;
      slot.polledFromUs = Math.min(slot.polledFromUs, poll.operation.invoke.timeUs);
      if (offset > this.highestPolled) {
        this.highestPolled = offset;
        this.stalledPoll = undefined;
      }
      if (before !== undefined && offset !== before + 1) {
        const jump = `${before} ${offset}`;
        if (!this.jumps.has(jump)) this.jumps.set(jump, { before, after: offset, steps: [earlier, poll] });
      }
      before = offset;
      earlier = poll;
    }
  }

  /** The acknowledged sends whose messages no poll has returned. */
  unpolled(): Send[] {
    return [...this.messages.values()].flatMap(({ sends, polledBy }) =>
      polledBy === undefined ? sends.filter(({ operation }) => operation.completion?.kind === 'ok') : [],
    );
  }

  private messageOf(value: Value): Message {
    const text = typeof value === 'number' ? String(value) : canonicalJson(value);
    return getOrAdd(this.messages, text, () => ({ value, sends: [], placements: new Map() }));
  }

  private place(offset: number, message: Message, shownBy: Send | Poll): OffsetSlot {
    const known = this.slots.get(offset);
    if (known !== undefined && message.placements.has(offset)) return known;
    const placement = { offset, message, shownBy };
    message.placements.set(offset, placement);
    known?.placements.push(placement);
    const slot = known ?? { offset, placements: [placement], polledFromUs: Number.POSITIVE_INFINITY };
    this.slots.set(offset, slot);
    return slot;
  }
}
