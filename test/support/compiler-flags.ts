import { IS_NIGHTLY } from './nightly.js';

/**
 * Flags of Node for the processes of tests. V8's optimizing compiler takes a third of a short run, and with less inlining it
 * is done sooner. The night's runs are long, and have the flags that users have.
 */
export const COMPILER_FLAGS: readonly string[] = IS_NIGHTLY
  ? []
  : [
      '--max-inlined-bytecode-size=60',
      '--max-inlined-bytecode-size-cumulative=200',
      '--no-turbo-loop-peeling',
      '--no-parallel-scavenge',
    ];
