import { setFlagsFromString } from 'node:v8';
import { isMainThread } from 'node:worker_threads';

/** In a single run, a function is optimized only after it has run five times as long as usual. */
const LATER = ['--interrupt-budget=660000'];

/** The threads of a campaign run long enough to optimize as early as usual, but inlining does not pay there. */
const SMALLER = [
  '--max-inlined-bytecode-size=60',
  '--max-inlined-bytecode-size-cumulative=200',
  '--no-turbo-loop-peeling',
];

let isDone = false;

/**
 * Gives V8's optimizing compiler less to do. A turn calls hundreds of small functions, and optimizing them as usual takes
 * up to a seventh of a hunt. Only the V8 of Node 20 gets the flags, because other versions may not know them.
 */
export function limitV8Optimizer(): void {
  if (isDone || !process.versions.v8.startsWith('11.3.')) return;
  isDone = true;
  for (const flag of isMainThread ? LATER : SMALLER) setFlagsFromString(flag);
}
