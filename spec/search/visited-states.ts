import { type Fingerprint, mix } from './fingerprints.js';

const WORDS = 4;
const EMPTY = 0;

/**
 * The set of visited states, as a hash table of fingerprints. It also stores the fingerprint of each state's
 * predecessor. Threads can share its memory: `add` returns true only to the thread that adds a state first.
 *
 * A slot has four words: the high and low word of the state's fingerprint, then those of its predecessor's. In an empty
 * slot, the first word is 0.
 */
export class VisitedStates {
  private readonly slots: Int32Array;
  private readonly mask: number;

  /** @param memory zeros, with the length that {@link bytesFor} returns */
  constructor(readonly memory: ArrayBufferLike) {
    this.slots = new Int32Array(memory);
    this.mask = this.slots.length / WORDS - 1;
  }

  /** Number of bytes that a set of `states` states needs. */
  static bytesFor(states: number): number {
    return 2 ** Math.ceil(Math.log2(Math.max(1024, 2 * states))) * WORDS * Int32Array.BYTES_PER_ELEMENT;
  }

  /** An empty set with room for at least `states` states. */
  static for(states: number, allocate: (bytes: number) => ArrayBufferLike): VisitedStates {
    return new VisitedStates(allocate(VisitedStates.bytesFor(states)));
  }

  /** Number of states at which the table is half full. Beyond that, it gets slow. */
  get capacity(): number {
    return (this.mask + 1) / 2;
  }

  /** Adds a state. Returns whether it is new. */
  add(high: number, low: number, fromHigh: number, fromLow: number): boolean {
    const { slots, mask } = this;
    const key = high === EMPTY ? 1 : high;
    // Set the lowest bit of the low word, so that a stored 0 can mean that another thread is still writing the slot.
    const value = low | 1;
    for (let slot = this.slotOf(key, value); ; slot = (slot + 1) & mask) {
      const at = slot * WORDS;
      let found = Atomics.load(slots, at);
      if (found === EMPTY) {
        found = Atomics.compareExchange(slots, at, EMPTY, key);
        if (found === EMPTY) {
          slots[at + 2] = fromHigh;
          slots[at + 3] = fromLow;
          Atomics.store(slots, at + 1, value);
          return true;
        }
      }
      if (found !== key) continue;
      let other = Atomics.load(slots, at + 1);
      while (other === EMPTY) other = Atomics.load(slots, at + 1);
      if (other === value) return false;
    }
  }

  /** Fingerprint of the state from which a state was first reached. */
  predecessor(high: number, low: number): Fingerprint | undefined {
    const { slots, mask } = this;
    const key = high === EMPTY ? 1 : high;
    const value = low | 1;
    for (let slot = this.slotOf(key, value); slots[slot * WORDS] !== EMPTY; slot = (slot + 1) & mask) {
      const at = slot * WORDS;
      if (slots[at] === key && slots[at + 1] === value) {
        return { high: slots[at + 2] as number, low: slots[at + 3] as number };
      }
    }
    return undefined;
  }

  /** First slot to try. Depends only on the stored words, so that {@link addAll} can compute it too. */
  private slotOf(key: number, value: number): number {
    return mix(key, value) & this.mask;
  }

  /** A copy with twice the capacity. */
  larger(allocate: (bytes: number) => ArrayBufferLike): VisitedStates {
    const next = new VisitedStates(allocate(2 * this.memory.byteLength));
    next.addAll(this);
    return next;
  }

  /** Adds all states of a smaller set. Several threads can share the work: each adds one of `parts` parts. */
  addAll({ slots }: VisitedStates, part = 0, parts = 1): void {
    const end = partStart(slots.length, part + 1, parts);
    for (let at = partStart(slots.length, part, parts); at < end; at += WORDS) {
      if (slots[at] === EMPTY) continue;
      this.add(slots[at] as number, slots[at + 1] as number, slots[at + 2] as number, slots[at + 3] as number);
    }
  }
}

function partStart(length: number, part: number, parts: number): number {
  return Math.floor((length / WORDS / parts) * part) * WORDS;
}
