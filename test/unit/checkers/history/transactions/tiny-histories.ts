import type {
  MicroOperation,
  Transaction,
  TransactionModel,
} from '../../../../../src/checkers/history/transactions/index.js';
import { Random } from '../../../../../src/core/kernel/random.js';

/**
 * Creates two to five transactions of up to three steps on up to three keys. Their results are random, and mostly
 * prefixes of one order of the writes to the key.
 */
export function tinyHistory(seed: number, model: TransactionModel, values: 'unique' | 'few' = 'unique'): Transaction[] {
  const random = new Random(seed);
  const size = random.int(2, 5);
  const keys = random.int(1, 3);
  const steps = random.int(1, 3);
  const writes = random.pick([0.3, 0.5, 0.7]);
  const spread = random.pick([4, 12, 30]);
  const written = Array.from({ length: keys }, (): number[] => []);
  let last = 0;
  const nextValue = () => (values === 'unique' ? ++last : random.int(1, 2));
  const free = Array.from({ length: random.int(1, size) }, () => 0);
  const planned = Array.from({ length: size }, () => {
    const process = random.int(0, free.length - 1);
    const invokeUs = (free[process] ?? 0) + random.int(0, spread);
    const completeUs = invokeUs + random.int(0, spread);
    free[process] = completeUs;
    const outcome = random.pick(['ok', 'ok', 'ok', 'ok', 'ok', 'ok', 'info', 'fail'] as const);
    const operations = Array.from({ length: random.int(1, steps) }, () => {
      const key = random.int(0, keys - 1);
      const value = random.chance(writes) ? nextValue() : undefined;
      if (value !== undefined) written[key]?.push(value);
      return { key, value };
    });
    return { process, invokeUs, completeUs, outcome, operations };
  });
  const orders = written.map((list) => (random.chance(0.5) ? list : random.shuffle(list)));
  const answer = (key: number): MicroOperation[2] => {
    const order = random.chance(0.95) ? (orders[key] as number[]) : random.shuffle(orders[key] as number[]);
    const seen = order.slice(0, random.int(0, order.length));
    if (model === 'list-append') return random.chance(0.02) ? [...seen, random.int(1, last + 1)] : seen;
    return random.chance(0.01) ? last + 1 : (seen.at(-1) ?? null);
  };
  return planned.map(({ process, invokeUs, completeUs, outcome, operations }) => ({
    process,
    invokeUs,
    ...(outcome !== 'info' && { completeUs }),
    outcome,
    operations: operations.map(({ key, value }): MicroOperation => {
      if (value !== undefined) return [model === 'list-append' ? 'append' : 'w', key, value];
      return ['r', key, outcome === 'ok' ? answer(key) : null];
    }),
  }));
}
