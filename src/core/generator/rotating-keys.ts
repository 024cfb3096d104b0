import { invariant } from '../kernel/errors.js';
import type { Random } from '../kernel/random.js';

/**
 * Chooses keys at random from a few slots. After `usesPerKey` uses, a slot gets a new key. So clients still compete for
 * few keys, but the history of each key stays short. Keys are named `k<slot>` and then `k<slot>.<generation>`.
 */
export class RotatingKeys {
  private readonly slots: Slot[];
  private readonly retired: string[] = [];

  constructor(
    private readonly random: Random,
    slots: number,
    private readonly usesPerKey = Number.POSITIVE_INFINITY,
  ) {
    this.slots = Array.from({ length: slots }, (_, slot) => ({ name: `k${slot + 1}`, generation: 0, uses: 0 }));
  }

  next(): string {
    return this.keyOf(this.random.int(0, this.slots.length - 1), 1);
  }

  /**
   * Chooses a key as Elle does: each slot is picked half as often as the one before, and only a write counts as a use.
   */
  nextSkewed(isWrite: boolean): string {
    let index = 0;
    while (this.random.chance(0.5)) index++;
    return this.keyOf(index % this.slots.length, isWrite ? 1 : 0);
  }

  /** Retires every key that has been used. */
  renew(): void {
    for (const slot of this.slots) if (slot.uses > 0) slot.uses = Number.POSITIVE_INFINITY;
  }

  /** All keys that have been used so far. */
  all(): string[] {
    const current = this.slots.flatMap(({ name, uses }) => (uses > 0 ? [name] : []));
    return [...this.retired, ...current];
  }

  private keyOf(index: number, uses: number): string {
    const slot = this.slots[index];
    invariant(slot, () => `no slot ${index} of ${this.slots.length}`);
    if (slot.uses >= this.usesPerKey) {
      this.retired.push(slot.name);
      slot.generation++;
      slot.name = `k${index + 1}.${slot.generation}`;
      slot.uses = 0;
    }
    slot.uses += uses;
    return slot.name;
  }
}

interface Slot {
  /** The slot's current key. It is cached, because it is read far more often than it changes. */
  name: string;
  generation: number;
  uses: number;
}
