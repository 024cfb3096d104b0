import type { ScenarioContext } from 'assay/plugin';
import { inOrder, kill, packet, partition, pause, type Steps } from 'assay/plugin';

// Scenarios that take one leader after the other away. Each fault ends as the next begins, so the node that returns has
// another log than the one that stays, and each election is between the two. Of three nodes, each leads in turn.

/** How many leaders a scenario takes away. A deposed one leads again two terms later. */
const TERMS = { from: 4, to: 6 } as const;

const IN_TURN = { after: 'leader', until: 'next' } as const;
const AT_ONCE = { lastsMs: [1, 4], pausesMs: [1, 2] } as const;

const CUT_OFF = partition({ shape: 'leader-minority', ...IN_TURN }, AT_ONCE);
const PAUSED = pause({ target: 'leader', resume: 'requests-first', ...IN_TURN }, AT_ONCE);
const KILLED = kill({ target: 'leader', ...IN_TURN }, AT_ONCE);

/** The followers then have logs of the same term, and of different lengths. */
const LAGGARDS = partition({ shape: 'follower-minority', ...IN_TURN }, AT_ONCE);

/** The deposed leader loads the entries that its successor will replace. */
const RESTART = kill({ target: 'one', after: 'fault' }, { lastsMs: [1, 30], pausesMs: [30, 200] });

/** Votes take so long that candidates meet, and answers arrive in a later term. */
const LATE_VOTES = packet(
  { kind: 'delay', links: 'all', delay: [25, 250], after: 'fault' },
  { lastsMs: [1200, 2500], pausesMs: [1, 2] },
);

/** Messages are under way whenever the fault moves. */
const SLOW = packet(
  { kind: 'delay', links: 'all', delay: [5, 30], after: 'calm', until: 'end' },
  { lastsMs: [1, 2], pausesMs: [1, 2] },
);

/**
 * The leader is the only link between two groups, and is paused while both campaign. It then finds their requests of one term
 * side by side, and its votes of earlier terms arrive late.
 */
const RIVALS: Steps = [
  partition({ shape: 'bridge', after: 'calm', until: 'next' }, { lastsMs: [200, 500], pausesMs: [100, 200] }),
  pause({ target: 'leader', after: 'fault' }, { lastsMs: [400, 1000], pausesMs: [1, 2] }),
];

/** The ways to end a term. An entry is repeated to make it more likely. */
const BY_CUTS: readonly Steps[] = [
  [CUT_OFF],
  [CUT_OFF],
  [CUT_OFF],
  [CUT_OFF],
  [LAGGARDS, CUT_OFF],
  [LAGGARDS, CUT_OFF],
];
const WITH_DELAYS = [...BY_CUTS, [CUT_OFF, LATE_VOTES], [CUT_OFF, LATE_VOTES]];
const WITH_STOPS = [...WITH_DELAYS, [PAUSED], [PAUSED], [KILLED], [LAGGARDS, KILLED], [CUT_OFF, RESTART]];

export const STANDARD_LEADER_CHANGES = inOrder([CUT_OFF, LAGGARDS, CUT_OFF, CUT_OFF, CUT_OFF, CUT_OFF]);

/** The fault ends soon after another node leads, so the episode is short, and needs no measured pace. */
const UNTIL_REPLACED = { after: 'calm', until: 'served' } as const;
const BRIEF = { lastsMs: [300, 300], pausesMs: [200, 200], isUnscaled: true } as const;

/** The ways to change the leader while clients only read, only update, or do nothing. */
export function changesOfLeader(load: 'reads' | 'updates' | 'none'): Steps[] {
  return [
    [partition({ shape: 'isolate-leader', ...UNTIL_REPLACED, load }, BRIEF)],
    [kill({ target: 'leader', ...UNTIL_REPLACED, load }, BRIEF)],
    [pause({ target: 'leader', ...UNTIL_REPLACED, load }, BRIEF)],
  ];
}

export const UNDER_PARTIAL_LOADS = (['reads', 'none', 'updates'] as const).flatMap(changesOfLeader);

export function drawLeaderSuccessions({ random }: ScenarioContext): Steps[] {
  const drawn = (ways: readonly Steps[]) =>
    Array.from({ length: random.int(TERMS.from, TERMS.to) }, () => random.pick(ways)).flat();
  return [drawn(BY_CUTS), drawn(WITH_DELAYS), drawn(WITH_STOPS), [SLOW, ...drawn(WITH_STOPS)], drawn([RIVALS])].map(
    inOrder,
  );
}
