import { type KillHint, type Mutant, switchesOf } from '../../contracts/mutant.js';
import { type BugName, type Bugs, NO_BUGS } from '../parallel-raft/bugs.js';

type ParallelRaftMutant = Mutant<BugName, KillHint>;

/** Faults that leave followers behind and then change the leader. */
const LEADER_CHANGES = 'partition,kill:target=leader';
const LOSSES = 'packet:kind=loss,partition';

/** Known bugs of ParallelRaft. */
export const PARALLEL_RAFT_MUTANTS: readonly ParallelRaftMutant[] = [
  {
    name: 'parallel-no-merge',
    summary: 'a new leader fills the holes of its own log with no-ops, whatever entries its voters have',
    origin: 'Raft with out-of-order acknowledgements and nothing else: the problem that the merge stage solves (§4.3)',
    bug: 'skipsMerge',
    kill: { nemesis: LEADER_CHANGES, noticedBy: 'history' },
  },
  {
    name: 'parallel-ghost-entries',
    summary:
      'a follower that adopts a merged log keeps its own entries where the leader has others, so entries come back that were never committed',
    origin: 'what ParallelRaft as published may do: Gu et al., "Raft with Out-of-Order Executions" (2021)',
    bug: 'keepsGhosts',
    kill: { nemesis: LEADER_CHANGES, noticedBy: 'steps' },
  },
  {
    name: 'parallel-stale-leader',
    summary: 'nodes vote for candidates that lack the latest merged log',
    origin: 'the counterpart of elections without a comparison of logs (Raft §5.4.1)',
    bug: 'electsStaleLogs',
    kill: { nemesis: LEADER_CHANGES, noticedBy: 'steps' },
  },
  {
    name: 'parallel-serves-before-merge',
    summary: 'a new leader answers reads before its merged log is committed and executed',
    origin: 'the counterpart of reads before the first commit of a term (Raft thesis §6.4)',
    bug: 'servesBeforeMerge',
    kill: { nemesis: LEADER_CHANGES, noticedBy: 'steps' },
  },
  {
    name: 'parallel-window-ignored',
    summary: 'an entry overtakes entries before its look-behind window, with which it was never compared',
    origin: 'Cao et al., "PolarFS" (VLDB 2018), §4.2: the window limits the size of holes',
    bug: 'ignoresWindow',
    kill: { nemesis: LOSSES, options: { lookBehind: 1 }, noticedBy: 'trace' },
  },
  {
    name: 'parallel-conflict-ignored',
    summary: 'an entry overtakes entries that use the same keys',
    origin: 'Cao et al., "PolarFS" (VLDB 2018), §4.2: entries in conflict are executed in the order of the log',
    bug: 'ignoresConflicts',
    kill: { nemesis: LOSSES, noticedBy: 'trace' },
  },
  {
    name: 'parallel-dropped-conflicts-forgotten',
    summary: 'a leader does not compare new entries with those that it has dropped after a snapshot',
    origin: 'an early version of this implementation, in which two accounts of one ledger got wrong balances',
    bug: 'forgetsDropped',
    kill: { nemesis: LOSSES, options: { snapshotEntries: 20, trailingEntries: 0 }, noticedBy: 'steps' },
  },
  {
    name: 'parallel-own-vote-unsynced',
    summary: 'a candidate counts its own vote before it is durable, so a single node can win one term twice',
    origin: 'an early version of this implementation',
    bug: 'countsUnsyncedVote',
    kill: { nemesis: 'disk:kind=full,target=all,duration=2s,interval=100ms', nodes: 1, noticedBy: 'trace' },
  },
];

export function parallelRaftBugs(name: string | undefined): Bugs {
  return switchesOf(PARALLEL_RAFT_MUTANTS, NO_BUGS, name);
}
