import fc from 'fast-check';
import { IS_NIGHTLY } from './nightly.js';

// Every commit meets the same cases. New ones are drawn at night, where a failure prints its seed.
if (!IS_NIGHTLY) fc.configureGlobal({ seed: 1 });
