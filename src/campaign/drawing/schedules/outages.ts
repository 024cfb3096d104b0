import { type DirectedSchedule, kill, membership, partition, pause, WAITED_OUT } from './notation.js';

/** With these options, Raft promises to keep serving during the faults. */
export const STEADY = { preVote: 'true', checkQuorum: 'true', roaming: 'false' } as const;

const WHEN_IDLE = { ...WAITED_OUT, pausesMs: [4000, 8000], isQuiet: true } as const;

/** Faults that last so long that the other nodes must serve without the victims. Some begin after a nearly idle period. */
export const OUTAGES: readonly DirectedSchedule[] = [
  [partition({}, WAITED_OUT)],
  [partition({ shape: 'random-links' }, WAITED_OUT)],
  [partition({ shape: 'one-way-follower' }, { ...WAITED_OUT, favours: STEADY })],
  [kill({}, WAITED_OUT)],
  [membership({}, WAITED_OUT)],
  [kill({ target: 'minority' }, WHEN_IDLE)],
  [pause({ target: 'leader' }, WHEN_IDLE)],
  [partition({ shape: 'leader-minority' }, WHEN_IDLE)],
];
