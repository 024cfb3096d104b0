import type { Operation } from '../../../src/checkers/linearizability-checker/index.js';
import { Random } from '../../../src/core/kernel/random.js';
import type { Shape } from './shape.js';
import type { Subject } from './subject.js';

/** Position of the operation with the fault, as a share of the history. */
const SPOILT_AT = 0.99;
/**
 * Size of the window that `spoilt` sees, in operations before and after that position. Far fewer can be in flight at
 * once.
 */
const AROUND = 10_000;

/**
 * A history of a family, in the order of calls. Equal shapes and seeds give equal histories. It is generated lazily, so
 * only the operations around the fault are kept in memory.
 */
export function* operationsOf<Input, Output>(
  subject: Subject<Input, Output>,
  shape: Shape,
  seed: number,
): Generator<Operation<Input, Output>> {
  const random = new Random(seed);
  const legal = subject.simulate(shape, random.fork('history'));
  if (shape.fault === undefined) {
    yield* legal;
    return;
  }
  const target = Math.floor(shape.operations * SPOILT_AT);
  // With crashes, the window starts at the first operation, because a crashed update may take effect at any later time.
  const from = shape.crashed ? 0 : Math.max(0, target - AROUND);
  const to = Math.min(shape.operations, target + AROUND);
  const window: Operation<Input, Output>[] = [];
  let index = 0;
  for (const operation of legal) {
    if (index < from || index >= to) yield operation;
    else window.push(operation);
    if (++index === to) {
      spoil(subject, shape, window, target - from, random.fork('fault'));
      yield* window;
    }
  }
}

/** {@link operationsOf}, as an array. */
export function generate<Input, Output>(
  subject: Subject<Input, Output>,
  shape: Shape,
  seed: number,
): Operation<Input, Output>[] {
  return Array.from(operationsOf(subject, shape, seed));
}

/** Puts the fault into the first possible operation from `target` on, or else into the last one before it. */
function spoil<Input, Output>(
  subject: Subject<Input, Output>,
  { fault = 'dead' }: Shape,
  window: Operation<Input, Output>[],
  target: number,
  random: Random,
): void {
  const indexes = [...window.keys()];
  for (const index of [...indexes.slice(target), ...indexes.slice(0, target).reverse()]) {
    if (window[index]?.return === undefined) continue;
    const spoilt = subject.spoilt(window, index, fault, random);
    if (spoilt === undefined) continue;
    window[index] = spoilt;
    return;
  }
  throw new RangeError(`no operation of this ${subject.name} history can be given the fault "${fault}"`);
}
