import type { Micros } from '../../../core/kernel/units.js';

/** A message that a replica must send again. */
export interface Owed {
  readonly to: number;
  /** The message's type and identifying numbers: "Commit 3 17". */
  readonly key: string;
  /** The message, described for a report. */
  readonly what: string;
  readonly timeUs: Micros;
  readonly eventNumber: number;
}

/**
 * The messages that a replica must retransmit. They may wait for its disk indefinitely, but they are sent in order. So
 * an owed message is overdue once the replica sends a message that it decided on later.
 */
export class OwedMessages {
  /**
   * Owed messages by receiver and key: `earlier` from before the replica decided on the message `witness`, `later` from
   * after.
   */
  private earlier = new Map<string, Owed>();
  private later = new Map<string, Owed>();
  private witness: string | undefined;

  get isEmpty(): boolean {
    return this.earlier.size + this.later.size === 0;
  }

  add(owed: Owed): void {
    const name = `${owed.to} ${owed.key}`;
    if (!this.later.has(name)) this.later.set(name, owed);
  }

  /** Records that the replica has decided to send a message that it has not sent before. */
  decides(key: string): void {
    if (this.earlier.size > 0) return;
    [this.earlier, this.later] = [this.later, this.earlier];
    this.witness = key;
  }

  /** Records a send. Returns an owed message that should have been sent before it, if any. */
  sends(to: number, key: string): Owed | undefined {
    this.earlier.delete(`${to} ${key}`);
    this.later.delete(`${to} ${key}`);
    if (key !== this.witness) return undefined;
    const [overdue] = this.earlier.values();
    this.earlier.clear();
    return overdue;
  }
}
