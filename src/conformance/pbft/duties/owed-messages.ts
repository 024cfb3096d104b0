import type { Micros } from '../../../core/kernel/units.js';

/** A message that a replica must send again. */
export interface OwedMessage {
  readonly to: number;
  /** The message's type and identifying numbers: "Commit 3 17". */
  readonly key: string;
  /** The message, described for a report. */
  readonly what: string;
  readonly timeUs: Micros;
  readonly eventNumber: number;
}

/**
 * Tracks the messages that a replica must retransmit. There is no deadline, because messages may wait for the disk
 * indefinitely. But the replica sends messages in order. So an owed message is overdue once the replica sends another
 * message that it decided to send later.
 */
export class OwedMessages {
  /**
   * Owed messages, by receiver and key. `witness` is the key of a new message that the replica has decided to send. The
   * messages in `earlier` were owed before that decision, so they must be sent before the witness. Those in `later`
   * became owed after it.
   */
  private earlier = new Map<string, OwedMessage>();
  private later = new Map<string, OwedMessage>();
  private witness: string | undefined;

  get isEmpty(): boolean {
    return this.earlier.size + this.later.size === 0;
  }

  add(owed: OwedMessage): void {
    const name = `${owed.to} ${owed.key}`;
    if (!this.later.has(name)) this.later.set(name, owed);
  }

  /**
   * Records that the replica has decided to send a new message. That message becomes the witness, unless messages are
   * still owed from before the current witness.
   */
  decides(key: string): void {
    if (this.earlier.size > 0) return;
    [this.earlier, this.later] = [this.later, this.earlier];
    this.witness = key;
  }

  /** Records a send. Returns an owed message that this send has overtaken, if there is one. */
  sends(to: number, key: string): OwedMessage | undefined {
    this.earlier.delete(`${to} ${key}`);
    this.later.delete(`${to} ${key}`);
    if (key !== this.witness) return undefined;
    const [overdue] = this.earlier.values();
    this.earlier.clear();
    return overdue;
  }
}
