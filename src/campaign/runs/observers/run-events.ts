import { invariant } from '../../../core/kernel/errors.js';
import { TryWatch } from '../../changed/one-try.js';
import type { RunRequest } from '../run-request.js';
import type { RunObserver } from './observer.js';

/** Tells whether a try showed its failure, or else whether it reached the triggering situation. */
export function runEventsObserver({ options, tries: failure }: RunRequest): RunObserver {
  invariant(failure, () => 'a request that observes the events names no failure');
  const watch = new TryWatch(options, failure);
  return { ...watch.listeners, conclude: (record) => ({ tried: watch.conclude(record) }) };
}
