import type { Addressed } from '../../../spec/specification.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';

/** Size of the Bloom filter in 32-bit words (1 MiB). Each digest sets two bits of one word. */
const WORDS = 1 << 18;
const RECENT = 1 << 9;

/** Maximum number of receipts that wait for their sends. One node's trace may be read long before another's. */
const WAITING = 1 << 17;

/** The receipt of a message whose send was not read yet. */
export interface ReceiveWithoutSend<Message> {
  readonly digest: number;
  /** Number of the event in the receiver's trace. */
  readonly eventNumber: number;
  readonly timeUs: Micros;
  readonly message: Message;
  /** The node that delivered the message, which may have forwarded it for its author. */
  readonly carrier: NodeId;
  /** The receiver's state. */
  readonly before: unknown;
}

/**
 * The set of sent messages, as a Bloom filter of their digests, in constant memory. The filter has no false negatives,
 * so a sent message is never reported as forged. A forged message is missed with probability {@link chanceUnnoticed}.
 * One send explains any number of receipts, because the network may duplicate messages.
 */
export class SentMessages<Message extends Addressed> {
  private readonly words = new Int32Array(WORDS);
  /**
   * A small cache of the latest digests, which lookups try first. The filter itself does not fit in the CPU cache, so
   * writes to it are also batched.
   */
  private readonly recent = new Int32Array(RECENT);
  private readonly batch = new Int32Array(RECENT);
  private batched = 0;
  private waiting: ReceiveWithoutSend<Message>[] = [];
  /**
   * Number of waiting receipts that were dropped because the buffer was full, and so were never matched with a send.
   */
  dropped = 0;

  add(digest: number): void {
    this.recent[digest & (RECENT - 1)] = digest;
    this.batch[this.batched++] = digest;
    if (this.batched === RECENT) this.flush();
  }

  private flush(): void {
    for (; this.batched > 0; this.batched--) {
      const digest = this.batch[this.batched - 1] as number;
      (this.words[digest >>> 14] as number) |= bitsOf(digest);
    }
  }

  has(digest: number): boolean {
    if (digest !== 0 && this.recent[digest & (RECENT - 1)] === (digest | 0)) return true;
    this.flush();
    const bits = bitsOf(digest);
    return ((this.words[digest >>> 14] as number) & bits) === bits;
  }

  /** Keeps a receipt until its send is read. */
  await(receipt: ReceiveWithoutSend<Message>): void {
    if (this.waiting.length === WAITING && this.unsent().length > WAITING / 2) {
      this.dropped += this.waiting.length - WAITING / 2;
      this.waiting = this.waiting.slice(-WAITING / 2);
    }
    this.waiting.push(receipt);
  }

  /**
   * Drops the waiting receipts of messages that name this node as their sender. Called when the node becomes a traitor,
   * whose sends are not checked.
   */
  excuse(sender: number): void {
    this.waiting = this.waiting.filter(({ message }) => message.from !== sender);
  }

  /** Receipts without a send so far. */
  unsent(): readonly ReceiveWithoutSend<Message>[] {
    if (this.waiting.length > 0) this.waiting = this.waiting.filter(({ digest }) => !this.has(digest));
    return this.waiting;
  }

  /** Probability that a forged message is not noticed. */
  get chanceUnnoticed(): number {
    let squares = 0;
    this.flush();
    for (let index = 0; index < WORDS; index += SAMPLED) squares += ones(this.words[index] as number) ** 2;
    return (squares * SAMPLED) / 32 ** 2 / WORDS;
  }
}

/** Sampling step: {@link SentMessages.chanceUnnoticed} is estimated from every 16th word of the filter. */
const SAMPLED = 16;

/** The two bits that a digest sets in its word. Other bits of the digest choose the word. */
function bitsOf(digest: number): number {
  return (1 << (digest & 31)) | (1 << ((digest >>> 5) & 31));
}

function ones(word: number): number {
  let count = 0;
  for (let rest = word; rest !== 0; rest &= rest - 1) count++;
  return count;
}
