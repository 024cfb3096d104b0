import { fileURLToPath } from 'node:url';
import { IS_NIGHTLY } from './nightly.js';

/**
 * Node flags for test processes. V8's optimizing compiler takes a third of the time of a short run, and finishes sooner
 * with less inlining. Nightly runs are long, so they use the same flags as users.
 */
export const COMPILER_FLAGS: readonly string[] = IS_NIGHTLY
  ? []
  : [
      '--max-inlined-bytecode-size=60',
      '--max-inlined-bytecode-size-cumulative=200',
      '--no-turbo-loop-peeling',
      '--no-parallel-scavenge',
    ];

/** Node flags for Vitest's workers, which live for hundreds of files: they collect garbage less often, and keep their bytecode. */
export const HEAP_FLAGS: readonly string[] = [
  '--min-semi-space-size=16',
  '--no-flush-bytecode',
  '--single-threaded-gc',
];

/** Node flags for a process of the built program. From Node 22 on, it reuses the bytecode of earlier processes. */
export const PROGRAM_FLAGS: readonly string[] = IS_NIGHTLY
  ? []
  : [...COMPILER_FLAGS, ...HEAP_FLAGS, `--require=${fileURLToPath(new URL('compile-cache.cjs', import.meta.url))}`];
