import { type KillHint, type Mutant, switchesOf } from '../../contracts/mutant.js';
import { type BugName, type Bugs, NO_BUGS } from '../multiraft/index.js';

const multiraft = (name: string, bug: BugName, summary: string, origin: string, kill: KillHint): Mutant<BugName> => ({
  name,
  summary,
  origin,
  bug,
  kill,
});

/** Two groups between which the ranges go back and forth. */
const RESTLESS = { groups: 1, rebalanceMs: 200 } as const;
const SHORT = { timeLimitMs: 6000 } as const;

export const MULTI_RAFT_MUTANTS: readonly Mutant<BugName>[] = [
  multiraft(
    'multi-serves-released-range',
    'servesReleasedRanges',
    'a group goes on serving a range that it has released to another group',
    'consensus guide, MultiRaft: a key belongs to one group',
    { nemesis: 'none', options: RESTLESS, load: SHORT, noticedBy: 'trace' },
  ),
  multiraft(
    'multi-ignores-map-version',
    'ignoresMapVersion',
    'a group executes the command of a client whose map is old, although another group has taken the range',
    'consensus guide, MultiRaft: a client with an old map is sent on',
    { nemesis: 'none', options: RESTLESS, load: SHORT, noticedBy: 'history' },
  ),
  multiraft(
    'multi-takes-earlier-release',
    'takesEarlierRelease',
    'a group takes the state that the former group released in an earlier move of the same range',
    'consensus guide, MultiRaft: moves of a range',
    { nemesis: 'none', options: RESTLESS, load: SHORT, noticedBy: 'history' },
  ),
  multiraft(
    'multi-takes-twice',
    'takesTwice',
    'a group that gets the command to take a range again replaces what clients have written since',
    'consensus guide, MultiRaft: moves of a range',
    {
      nemesis: 'packet:kind=delay,delay=100ms,links=all,duration=10s,interval=100ms,kill:duration=300ms,interval=300ms',
      options: RESTLESS,
      load: { timeLimitMs: 12_000 },
      noticedBy: 'trace',
    },
  ),
  multiraft(
    'multi-ignores-moved-sessions',
    'ignoresMovedSessions',
    'a group does not look at the sessions that came with a range, and executes a retry again',
    'consensus guide, MultiRaft; Raft thesis §6.3',
    {
      // A command must be executed just before its leader dies, and its range must move before the client retries it.
      nemesis: 'kill:target=any,duration=300ms,interval=300ms',
      options: { groups: 1, rebalanceMs: 50 },
      workload: 'append',
      load: { timeLimitMs: 10_000, rate: 500, concurrency: 60 },
      noticedBy: 'history',
    },
  ),
  multiraft(
    'multi-finishes-before-taken',
    'finishesBeforeTaken',
    'the map sends clients to the new group before it has taken the range',
    'consensus guide, MultiRaft: moves of a range',
    { nemesis: 'none', options: RESTLESS, load: SHORT, noticedBy: 'trace' },
  ),
  multiraft(
    'multi-quiesced-group-never-wakes',
    'quiescesForEver',
    'the followers of an idle group stop their election timers, and nothing starts them again when the leader fails',
    'analog: tikv/raft-rs issue #325',
    {
      // After a quiet second, a leader loses entries that its followers have. Only they could be elected.
      nemesis:
        'pause:target=all,duration=1200ms,interval=100ms,rounds=1,disk:kind=slow,target=all,delay=50ms,duration=10s,interval=1ms,power:target=one,duration=50ms,interval=3s',
      nodes: 3,
      options: { groups: 3, rebalanceMs: 0 },
      load: { timeLimitMs: 3000, rate: 60, recoveryMs: 5000 },
      seeds: 30,
      noticedBy: 'availability',
    },
  ),
];

/** The switches of the core, with the one of the named mutant on. Without a name, all are off. */
export function multiRaftBugs(name: string | undefined): Bugs {
  return switchesOf(MULTI_RAFT_MUTANTS, NO_BUGS, name);
}
