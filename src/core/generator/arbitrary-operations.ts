import type { WorkloadRun } from '../contracts/workload.js';
import type { Operation } from '../history/events.js';
import { AssayError } from '../kernel/errors.js';
import { Random } from '../kernel/random.js';
import { ArbitraryRandom } from './arbitrary-random.js';
import { drawnOperation } from './drawn-operation.js';
import type { RotatingKeys } from './rotating-keys.js';

/** A value with what its arbitrary needs to shrink it. */
interface Drawn {
  readonly value: unknown;
  readonly context: unknown;
}

/** What Assay uses of an arbitrary. Those of any copy of fast-check 3 or 4 fit. */
export interface OperationArbitrary {
  generate(random: never, biasFactor: number): Drawn & { readonly value: { readonly f: string } };
  shrink(value: never, context: unknown): Iterable<Drawn>;
}

/** One choice in three prefers small and extreme values, as in the first hundred runs of `fc.assert`. */
const BIAS = 3;

/**
 * Draws a workload's operations from an arbitrary of fast-check. Shrinking then simplifies them with its shrinker.
 *
 * The arbitrary draws `{ f, key, value }` in JSON. -0 becomes 0, and a field that is undefined is left out. Anything
 * else that JSON would change, such as NaN, a bigint or a `Map`, ends the run with an error.
 *
 * @param keys gives a key to each operation that has none. Keys that retire after about ten uses keep the check quick.
 * @example
 * const fc = await fastCheck();
 * const operation = fc.record({ f: fc.constantFrom('add', 'remove'), value: fc.string() });
 * // In `create`:
 * return { ...arbitraryOperations(random, operation, keys), finalReads, checkers };
 */
export function arbitraryOperations(
  random: Random,
  arbitrary: OperationArbitrary,
  keys?: RotatingKeys,
): Required<Pick<WorkloadRun, 'next' | 'simplerThan'>> & Pick<WorkloadRun, 'renewKeys'> {
  if (typeof arbitrary?.generate !== 'function' || typeof arbitrary.shrink !== 'function') {
    const wayOut = 'Pass a single arbitrary from fast-check 3 or 4. Combine several arbitraries with fc.oneof(…).';
    throw new AssayError('plugin', 'the second argument of arbitraryOperations is not a fast-check arbitrary', wayOut);
  }
  const origins = new WeakMap<Operation, Drawn>();
  const operationOf = (drawn: Drawn, keyOf: () => string | undefined): Operation => {
    const own = drawnOperation(drawn.value);
    const key = own.key ?? keyOf();
    const operation = key === undefined ? own : { ...own, key };
    origins.set(operation, drawn);
    return operation;
  };
  return {
    next() {
      // Each operation has its own generator, so that one which draws more changes no later one.
      const own = new ArbitraryRandom(new Random(random.uint32()));
      return operationOf(arbitrary.generate(own as never, BIAS), () => keys?.next());
    },
    *simplerThan(operation) {
      const origin = origins.get(operation);
      for (const simpler of origin ? arbitrary.shrink(origin.value as never, origin.context) : []) {
        try {
          const other = operationOf(simpler, () => operation.key);
          // Some steps change only what JSON leaves out, such as a prototype.
          if (JSON.stringify(other) !== JSON.stringify(operation)) yield other;
        } catch (error) {
          // A shrinker may offer what is seldom drawn, such as NaN. The next one may do.
          if (!(error instanceof AssayError)) throw error;
        }
      }
    },
    ...(keys && { renewKeys: () => keys.renew() }),
  };
}
