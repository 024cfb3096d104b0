import type { FaultKind, Weakness } from 'assay/plugin';
import type { Options } from './options.js';

const FORGETS: Weakness = {
  treatment: 'left-out',
  reason: 'most such nodes store nothing; give --durable if yours keeps its state in its folder',
};

const ANSWERS_NOBODY: Weakness = {
  treatment: 'left-out',
  reason: '--availability would count the requests that it keeps from a node',
};

const WAITS: Weakness = {
  treatment: 'safety-only',
  reason: 'clocks jumped, and many such nodes take their timeouts from the wall clock',
};

/** The faults under which a node may fail that is correct for Maelstrom, whose network only delays and cuts. */
export function weaknessesOf({ durable, availability }: Options): Partial<Record<FaultKind, Weakness>> {
  return {
    'clock-jump': WAITS,
    ...(availability && { kill: ANSWERS_NOBODY, pause: ANSWERS_NOBODY, 'late-requests': ANSWERS_NOBODY }),
    ...(!durable && { kill: FORGETS, power: FORGETS }),
  };
}
