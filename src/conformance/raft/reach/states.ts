import type { CoverageClass } from '../../../core/contracts/coverage.js';

type State = CoverageClass & { readonly kind: 'state' };

function state(name: string, source: string, statement: string, extra: Pick<State, 'rarity' | 'by'> = {}): State {
  return { kind: 'state', name, statement, source, ...extra };
}

/**
 * Cluster states in which known bugs of Raft implementations show up. They do not depend on the order in which nodes'
 * traces are read. Only `twoLeaders` depends on time; `leaderships.ts` bounds the error of the nodes' clocks.
 */
export const STATE_COVERAGE = {
  leaderChange: state('leader change', '§5.2', 'A leader is elected, and it is not the first leader of the run.', {
    rarity: 'common',
    by: 'kill',
  }),
  splitVote: state(
    'split vote',
    '§5.2',
    'A term ends without a leader, because two or more candidates split the votes and none had a majority.',
    { rarity: 'rare', by: 'kill:target=leader,packet:kind=delay' },
  ),
  twoLeaders: state(
    'two leaders at one time',
    '§5.2',
    'A leader still leads its term while another node already leads a later term.',
    { rarity: 'uncommon', by: 'pause:target=leader' },
  ),
  oneShort: state('one vote short', '§5.2', 'A candidacy ends one vote short of a majority.'),
  staleCandidate: state(
    'candidate lacks a committed entry',
    '§5.4.1',
    'A server campaigns although its log lacks an entry that was committed in an earlier term. It must not win.',
  ),
  askedInLedTerm: state(
    'vote requested from a follower',
    '§5.2',
    'A candidate requests the vote of a server that already follows the leader of that term. The server must remember its vote.',
  ),
  uncommittedSuffix: state(
    'leadership ends with uncommitted entries',
    '§5.3',
    'A leader is deposed, steps down or crashes while its log has uncommitted entries.',
    { rarity: 'uncommon', by: 'kill' },
  ),
  commitUntold: state(
    'leadership ends before its last commit is announced',
    '§5.3',
    'A leader is deposed, steps down or crashes before it has sent its latest commit index to any server.',
    { rarity: 'rare', by: 'kill:target=leader' },
  ),
  formerOnMajority: state(
    'entry of an earlier term on a majority',
    '§5.4.2, Figure 8',
    'A majority has an entry, but the leader may not commit it yet, because the entry is from an earlier term.',
    { rarity: 'rare', by: 'kill:target=leader,packet:kind=loss' },
  ),
  commitBeyondVerified: state(
    'commit index beyond the compared entry',
    'Figure 2',
    "Both leaderCommit and the follower's log go beyond the last entry of an AppendEntries request. The follower must not commit its extra entries.",
  ),
  leaderUnsynced: state(
    "leader's own disk syncs last",
    'Figure 2',
    "Followers have acknowledged an entry that the leader has not synced. The leader's copy would complete a majority, but must not count yet.",
  ),
  followerBehindSnapshot: state(
    "follower behind the leader's snapshot",
    '§7',
    'A leader has compacted entries that a follower lacks, and sends its snapshot.',
    { rarity: 'uncommon', by: 'kill' },
  ),
  compactedVoter: state(
    'vote requested from a server whose log is all snapshot',
    '§5.4.1, §7',
    "A server whose log has no entry after its snapshot is asked for a vote. It must compare the candidate's log with the snapshot's last entry.",
  ),
} as const satisfies Record<string, State>;
