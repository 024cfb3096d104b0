import { setFlagsFromString } from 'node:v8';
import { isMainThread } from 'node:worker_threads';

let isDone = false;

/**
 * Lets V8 optimize a function only after it has run five times as long as usual. A turn passes through hundreds of small
 * functions, and in a single run their optimization costs more than it gains. Campaigns run in other threads, and keep
 * the default. Later versions of V8 lack the flag.
 */
export function optimizeLater(): void {
  if (isDone || !isMainThread || !process.versions.v8.startsWith('11.3.')) return;
  isDone = true;
  setFlagsFromString('--interrupt-budget=660000');
}
