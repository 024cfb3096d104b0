import { type FaultKind, kindsWith, type Weakness } from 'assay/plugin';
import type { Options } from './options.js';

const FORGETS: Weakness = {
  treatment: 'left-out',
  reason: 'most Maelstrom nodes store nothing; pass --durable if yours keeps its state in its folder',
};

const LOSES_STATE: Weakness = {
  ...FORGETS,
  blame:
    'The likely cause: nodes were killed, and most Maelstrom nodes store nothing. If your node stores its state, pass --durable; otherwise leave out the nemesis kill.',
};

const ANSWERS_NOBODY: Weakness = {
  treatment: 'left-out',
  reason: 'this fault blocks requests, and --availability would count them as failures',
};

const WAITS: Weakness = {
  treatment: 'safety-only',
  reason: 'clocks jumped, and many Maelstrom nodes take their timeouts from the wall clock',
};

const OF_STORAGE: readonly FaultKind[] = [...kindsWith('may-crash'), 'disk-slow'];

function each(kinds: readonly FaultKind[], weakness: Weakness): Partial<Record<FaultKind, Weakness>> {
  return Object.fromEntries(kinds.map((kind) => [kind, weakness]));
}

/**
 * The faults under which a node may fail even though it is correct for Maelstrom, whose network only delays messages
 * and cuts links.
 */
export function weaknessesOf({ durable, availability }: Options): Partial<Record<FaultKind, Weakness>> {
  return {
    'clock-jump': WAITS,
    'clock-rate': {
      treatment: 'safety-only',
      reason: 'clocks ran too fast or too slow, which never happens in Maelstrom',
    },
    ...(availability && each([...OF_STORAGE, 'pause', 'late-requests'], ANSWERS_NOBODY)),
    ...(!durable && { ...each(OF_STORAGE, FORGETS), ...each(kindsWith('kills'), LOSES_STATE) }),
  };
}
