import { kill, membership, partition, pause, type Steps } from 'assay/plugin';
import { LONG_ROUND } from './rounds.js';

/** With these options, Raft promises to keep serving during the faults. */
export const STEADY_SERVICE_OPTIONS = { preVote: 'true', checkQuorum: 'true', roaming: 'false' } as const;

const WHEN_IDLE = { ...LONG_ROUND, pausesMs: [4000, 8000], isQuiet: true } as const;

/** Faults that last so long that the other nodes must serve without the victims. Some begin after a nearly idle period. */
export const OUTAGES: readonly Steps[] = [
  [partition({}, LONG_ROUND)],
  [partition({ shape: 'random-links' }, LONG_ROUND)],
  [partition({ shape: 'one-way-follower' }, { ...LONG_ROUND, favours: STEADY_SERVICE_OPTIONS })],
  [kill({}, LONG_ROUND)],
  [membership({}, LONG_ROUND)],
  [kill({ target: 'minority' }, WHEN_IDLE)],
  [pause({ target: 'leader' }, WHEN_IDLE)],
  [partition({ shape: 'leader-minority' }, WHEN_IDLE)],
];
