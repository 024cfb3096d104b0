import fc from 'fast-check';
import { IS_NIGHTLY } from './nightly.js';

// Fix the seed, so that every commit is tested on the same cases. The nightly run draws new ones, and a failure prints
// its seed.
if (!IS_NIGHTLY) fc.configureGlobal({ seed: 1 });
