import type { PartialMessage, PartialTraceEvent } from '../../../core/history/raft/schema.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { appendTo, getOrAdd } from '../../../core/kernel/maps.js';
import type { PartialNode } from './node.js';
import type { PossibleState } from './possible-state.js';

/** How many of a link's latest messages are examined to find out how far the receiver's trace extends. */
const COMPARED = 16;

interface Receipt {
  readonly message: PartialMessage;
  /** Number of the event in the receiver's trace. */
  readonly number: number;
  readonly event: PartialTraceEvent;
  readonly states: readonly PossibleState[];
}

/**
 * Matches received messages with sent ones, to find forgeries. It does not use the nodes' clocks, and a send may be
 * read after its receipt.
 *
 * A receipt without a send counts as forged only if the sender's trace cannot have been cut off before the send. That
 * is certain if the sender's trace has the receipt of a message that the receiver sent later.
 */
export class ExchangedMessages {
  /** Sent messages, with the number of the first event that sent each, by sender, receiver, type and term. */
  private readonly sent = new Map<string, Map<string, { readonly message: PartialMessage; readonly number: number }>>();
  /**
   * The same messages, further grouped by log index. This narrows the search when a receipt must be compared field by
   * field, because one side recorded fewer fields.
   */
  private readonly sentAbout = new Map<string, PartialMessage[]>();
  /** Received messages without duplicates, by receiver and sender. */
  private readonly received = new Map<string, Map<string, Receipt>>();

  send(from: PartialNode, to: NodeId, message: PartialMessage): void {
    const known = getOrAdd(this.sent, sentKey(from.id, to, message), () => new Map());
    const text = JSON.stringify(message);
    if (known.has(text)) return;
    known.set(text, { message, number: from.eventNumber });
    const key = aboutKey(from.id, to, message, indexOf(message));
    appendTo(this.sentAbout, key, message);
  }

  receive(node: PartialNode, from: NodeId, message: PartialMessage, event: PartialTraceEvent): void {
    const known = getOrAdd(this.received, `${node.id} ${from}`, () => new Map());
    const text = JSON.stringify(message);
    if (!known.has(text)) known.set(text, { message, number: node.eventNumber, event, states: node.states });
  }

  /** Receipts of messages that `sender` did not send, although its trace continues past them. */
  forged(receiver: PartialNode, sender: PartialNode): Receipt[] {
    const receipts = this.received.get(`${receiver.id} ${sender.id}`);
    if (receipts === undefined) return [];
    const reached = this.reached(receiver.id, sender.id);
    return [...receipts.values()].filter(
      ({ number, message }) => number < reached && !this.wasSent(sender.id, receiver.id, message),
    );
  }

  /** Whether `to` received any message from `from`. */
  passed(from: NodeId, to: NodeId): boolean {
    return this.received.has(`${to} ${from}`);
  }

  /**
   * Among the messages from `from` that `to` received, finds the one sent last, and returns its event number in the
   * trace of `from`. The trace of `to` certainly continues past that event.
   */
  private reached(from: NodeId, to: NodeId): number {
    const alike = (message: PartialMessage) => this.sent.get(sentKey(from, to, message));
    const latest = [...(this.received.get(`${to} ${from}`)?.values() ?? [])]
      .flatMap(({ message }) => alike(message)?.get(JSON.stringify(message)) ?? [])
      .sort((one, other) => other.number - one.number);
    // Use the earliest compatible send: the receipt may belong to an earlier message whose send was recorded with
    // different fields.
    const earliest = ({ message }: (typeof latest)[number]) =>
      [...(alike(message)?.values() ?? [])].find((sent) => compatible(sent.message, message))?.number ?? 0;
    return Math.max(0, ...latest.slice(0, COMPARED).map(earliest));
  }

  private wasSent(from: NodeId, to: NodeId, message: PartialMessage): boolean {
    const alike = this.sent.get(sentKey(from, to, message));
    if (alike === undefined) return false;
    if (alike.has(JSON.stringify(message))) return true;
    // There is no exact match. One side may have recorded fewer fields, so compare only the fields that both have.
    const index = indexOf(message);
    if (index === undefined) return [...alike.values()].some((sent) => compatible(sent.message, message));
    return [index, undefined].some((at) =>
      this.sentAbout.get(aboutKey(from, to, message, at))?.some((sent) => compatible(sent, message)),
    );
  }
}

function sentKey(from: NodeId, to: NodeId, { type, term }: PartialMessage): string {
  return `${from} ${to} ${type} ${term}`;
}

function aboutKey(from: NodeId, to: NodeId, message: PartialMessage, index: number | undefined): string {
  return `${sentKey(from, to, message)} ${index}`;
}

/** The log index that best distinguishes the messages of one type. */
function indexOf(message: PartialMessage): number | undefined {
  switch (message.type) {
    case 'RequestVote':
      return message.lastLogIndex;
    case 'AppendEntries':
      return message.prevLogIndex;
    case 'AppendEntriesResponse':
      return message.matchIndex;
    case 'InstallSnapshot':
    case 'InstallSnapshotResponse':
      return message.lastIncludedIndex;
    default:
      return undefined;
  }
}

function compatible(left: unknown, right: unknown): boolean {
  if (left === undefined || right === undefined) return true;
  if (typeof left !== 'object' || typeof right !== 'object' || left === null || right === null) return left === right;
  if (Array.isArray(left) && Array.isArray(right) && left.length !== right.length) return false;
  const [one, other] = [left as Record<string, unknown>, right as Record<string, unknown>];
  return Object.keys(one).every((field) => compatible(one[field], other[field]));
}
