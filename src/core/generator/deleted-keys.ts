import type { Operation } from '../history/events.js';
import type { Random } from '../kernel/random.js';
import { mix } from './mix.js';

/** About so many keys have a value. A node that falls behind knows them, and misses their deletion. */
const STOCK = 4;

/** The more keys there are, the more often a deleted one is written again. This bounds the final reads. */
const MOST_KEYS = 400;

/** Reads go to the keys that were deleted last. */
const RECENT = 24;

/** The share of the operations that take the newest key, and so may race with its last update. */
const HASTY = 0.2;

/**
 * Writes the keys `d1`, `d2` and so on, deletes them later, and reads them. Most are never written again, so a value that
 * returns stays visible. Outcomes are ignored, so that shrinking can drop an operation without changing the others.
 */
export class DeletedKeys {
  private readonly present: string[] = [];
  private readonly deleted: string[] = [];

  /** @param newValue returns a value that no key has had */
  constructor(
    private readonly random: Random,
    private readonly newValue: () => number,
  ) {}

  /** Returns an operation in this share of the calls. */
  next(share: number): Operation | undefined {
    const { random, present, deleted } = this;
    if (!random.chance(share)) return undefined;
    return mix<Operation>(random, [
      [STOCK, () => ({ f: 'write', key: this.keyToWrite(), value: this.newValue() })],
      [present.length, () => ({ f: 'delete', key: this.move(present, deleted, random.chance(HASTY)) })],
      [Math.min(1, present.length), () => ({ f: 'read', key: random.pick(present) })],
      [Math.min(STOCK, deleted.length), () => ({ f: 'read', key: random.pick(deleted.slice(-RECENT)) })],
    ]);
  }

  all(): string[] {
    return [...this.deleted, ...this.present];
  }

  private keyToWrite(): string {
    const { random, present, deleted } = this;
    const used = present.length + deleted.length;
    const isHasty = random.chance(HASTY);
    if (deleted.length > 0 && (isHasty || random.chance(used / MOST_KEYS))) return this.move(deleted, present, isHasty);
    const key = `d${used + 1}`;
    present.push(key);
    return key;
  }

  private move(from: string[], to: string[], takesNewest: boolean): string {
    const key = (takesNewest ? from.pop() : from.shift()) as string;
    to.push(key);
    return key;
  }
}
