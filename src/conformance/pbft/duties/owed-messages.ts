import type { Micros } from '../../../core/kernel/units.js';

/** A message that a replica must send again. */
export interface Owed {
  readonly to: number;
  /** The type and what it is about: "Commit 3 17". */
  readonly key: string;
  /** The same in words. */
  readonly what: string;
  readonly timeUs: Micros;
  readonly eventNumber: number;
}

/**
 * The messages that a replica must send again. They may wait for its disk for any time, but they leave in order. So one is
 * overdue once a message leaves that the replica decided on later.
 */
export class OwedMessages {
  /** By receiver and key: those from before the decision on `witness`, and the later ones. */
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

  /** The replica has decided on a message that it has not sent before. */
  decides(key: string): void {
    if (this.earlier.size > 0) return;
    [this.earlier, this.later] = [this.later, this.earlier];
    this.witness = key;
  }

  /** The replica sends a message. Returns an owed one that should have left before it. */
  sends(to: number, key: string): Owed | undefined {
    this.earlier.delete(`${to} ${key}`);
    this.later.delete(`${to} ${key}`);
    if (key !== this.witness) return undefined;
    const [overdue] = this.earlier.values();
    this.earlier.clear();
    return overdue;
  }
}
