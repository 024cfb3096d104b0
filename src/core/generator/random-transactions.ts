import type { Operation, Value } from '../history/events.js';
import type { Random } from '../kernel/random.js';
import { RotatingKeys } from './rotating-keys.js';

export interface TransactionOptions {
  /** `append` for lists, `w` for registers. */
  readonly write: 'append' | 'w';
  /** Number of keys in use at any one time. */
  readonly keys: number;
  /** Number of steps on a key before a new one replaces it. */
  readonly uses: number;
  /** Largest number of steps in a transaction. */
  readonly steps: number;
  /** Share of reads among the steps. */
  readonly reads: number;
  /** Whether a few keys get most steps, and `uses` counts only writes. Default: false. */
  readonly keysAsInElle?: boolean;
}

/**
 * Random transactions for the checker `transactions`. They write each value only once, so that a read shows which
 * transaction it saw.
 */
export class RandomTransactions {
  private readonly keys: RotatingKeys;
  private written = 0;

  constructor(
    private readonly random: Random,
    private readonly options: TransactionOptions,
  ) {
    this.keys = new RotatingKeys(random.fork('keys'), options.keys, options.uses);
  }

  next(): Operation {
    const { random, options } = this;
    const value = Array.from({ length: random.int(1, options.steps) }, (): Value => {
      const isRead = random.chance(options.reads);
      const key = options.keysAsInElle ? this.keys.nextSkewed(!isRead) : this.keys.next();
      return isRead ? ['r', key, null] : [options.write, key, ++this.written];
    });
    return { f: 'txn', value };
  }

  /** Later transactions use other keys. */
  renewKeys(): void {
    this.keys.renew();
  }

  /** One read of each key that this transaction writes. */
  readsOf({ value }: Operation): Operation[] {
    return (value as [string, string, Value][]).flatMap(([f, key]) => (f === 'r' ? [] : readOf(key)));
  }

  /** One read of every key that the transactions have used. */
  finalReads(): Operation[] {
    return this.keys.all().map(readOf);
  }
}

function readOf(key: string): Operation {
  return { f: 'txn', value: [['r', key, null]] };
}
