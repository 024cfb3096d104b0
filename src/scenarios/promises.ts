import { kill, packet, partition, power, type Steps } from 'assay/plugin';
import { FORCED_ELECTIONS } from './mixing.js';
import { WHOLE_RUN_ROUND } from './rounds.js';

const VOTE = { target: 'one', cue: 'message', type: 'vote' } as const;
const ACKNOWLEDGEMENT = { cue: 'message', type: 'acknowledgement' } as const;

/** Restarts a node so quickly that its peers are still in the same election. */
const AT_ONCE = { lastsMs: [1, 10], pausesMs: [1, 5] } as const;

/** The leader returns as a follower, so that every node can become a candidate of the next term. */
const RESTARTED_LEADERS = kill({ target: 'leader' }, { lastsMs: [1, 30], pausesMs: [600, 1200], rounds: 6 });

/** Two candidates cannot hear each other, and both ask the node between them. */
const BRIDGE = partition({ shape: 'bridge' }, { lastsMs: [2000, 4000], pausesMs: [1, 20], nodes: 3 });

/** Requests are under way for so long that rivals campaign in the same term. */
const SLOW = packet({ kind: 'delay', links: 'all', delay: [60, 200] }, WHOLE_RUN_ROUND);

/** A node crashes right after its vote, and is then asked by a rival in the same term. */
export const AFTER_VOTES: readonly Steps[] = [power(VOTE, AT_ONCE), kill(VOTE, AT_ONCE)].flatMap((crash) => [
  [crash, RESTARTED_LEADERS, BRIDGE],
  [crash, RESTARTED_LEADERS, SLOW],
]);

const CUT_OFF = partition({ shape: 'isolate-one', ...ACKNOWLEDGEMENT }, { lastsMs: [700, 2000], pausesMs: [1, 300] });

/** A follower is lost right after its acknowledgement, which the leader may still count. The next leader needs those entries. */
export const AFTER_ACKNOWLEDGEMENTS: readonly Steps[] = [
  [CUT_OFF, RESTARTED_LEADERS],
  [power({ target: 'one', ...ACKNOWLEDGEMENT }, { ...AT_ONCE, pausesMs: [50, 300] }), FORCED_ELECTIONS],
];
