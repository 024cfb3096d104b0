import type { Value } from '../history/events.js';
import { getOrAdd } from '../kernel/maps.js';
import type { Random } from '../kernel/random.js';

/**
 * Awkward keys: they look like a missing key, a number, an object's property or a format's syntax, or are as long as
 * many stores allow.
 */
const KEYS = ['', '0', '__proto__', 'constructor', 'null', 'a b\n"c"\\', 'ключ🔑', 'k'.repeat(1024)];

/**
 * Awkward values: they look like a missing value or like each other, or overflow a smaller type. None is a whole number
 * from 1 to 2³⁰, so none collides with an ordinary value in that range.
 */
const VALUES: readonly Value[] = [
  ...[0, '0', '', false, true, 'null', [], [0], {}, { 0: 0 }],
  ...[-1, 0.5, 2 ** 31 - 1, 2 ** 31, -(2 ** 31) - 1, 2 ** 32, Number.MAX_SAFE_INTEGER, -Number.MAX_SAFE_INTEGER],
  ...['\n"\\', '🔑', 'v'.repeat(300)],
];

/** Fraction of the writes that use one of {@link VALUES}, until all of those have been written to that key. */
const SHARE = 0.5;

/** Keys and values at which programs often go wrong. No key gets a value twice, so a read still shows which write it saw. */
export class BoundaryValues {
  private readonly names = new Map<string, string>();
  private readonly unusedKeys: string[];
  private readonly unused = new Map<string, Value[]>();

  constructor(private readonly random: Random) {
    this.unusedKeys = random.shuffle(KEYS);
  }

  /** Maps an ordinary key to a boundary key, always the same one. When none is left, returns the ordinary key. */
  key(usual: string): string {
    return getOrAdd(this.names, usual, () => this.unusedKeys.pop() ?? usual);
  }

  /** The next boundary value to write to `key`. Undefined if the caller should write an ordinary value. */
  value(key: string): Value | undefined {
    const unused = getOrAdd(this.unused, key, () => this.random.shuffle(VALUES));
    return this.random.chance(SHARE) ? unused.pop() : undefined;
  }
}
