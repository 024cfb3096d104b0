import { tracedRaft } from '../../../../spec/raft/traced.js';
import type { Rule } from '../../../../spec/specification.js';
import { RECEIVED_WAS_SENT } from '../../engine/receipts.js';
import { TRACE_REQUIREMENTS, type TraceRequirement } from './trace-requirements.js';

const { actions, handlers, invariants, stepInvariants } = tracedRaft({ servers: 1, preVote: true });

/**
 * The name, section and statement of a rule of `spec/raft`. The checks in this folder restate the rule for ranges of
 * possible states.
 */
function specified(name: string): Rule {
  const found = [...actions, ...handlers, ...invariants, ...stepInvariants].find((rule) => rule.name === name);
  if (found === undefined) throw new Error(`spec/raft has no rule ${name}`);
  return { name, section: found.section, statement: found.statement };
}

const BECOME_FOLLOWER: Rule = {
  name: 'BecomeFollower',
  section: '§5.2, thesis §6.2',
  statement:
    'A server becomes a follower when it hears from a leader or enters a later term; a leader may also step down if no majority answers it.',
};

const FOLLOWER_COMMIT: Rule = {
  name: 'FollowerCommit',
  section: 'Figure 2',
  statement: 'If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new entry).',
};

/**
 * A rule, with what a trace must record for the check to find every violation of it. If the trace records less, the
 * rule does not count as fully checked.
 */
export interface PartialRule extends Rule {
  readonly needs: readonly TraceRequirement[];
}

function of(rule: Rule, ...needs: readonly (keyof typeof TRACE_REQUIREMENTS)[]): PartialRule {
  return { ...rule, needs: needs.map((need) => TRACE_REQUIREMENTS[need]) };
}

/** Used only for messages. In a node's trace, such a step breaks `ClientRequest`. */
export const LEADER_APPEND_ONLY = of(specified('LeaderAppendOnly'), 'log');

/** Used only for messages. It is the part of `AdvanceCommitIndex` that no variant of Raft may break. */
export const COMMIT_QUORUM: PartialRule = {
  name: 'CommitQuorum',
  section: '§5.3',
  statement: 'An entry is committed only once a majority of the voters has stored it.',
  needs: [],
};

/** A commit by exactly half of the voters, which is safe only as long as more than half of them elect. */
export const COMMIT_BY_HALF: PartialRule = { ...COMMIT_QUORUM, name: 'CommitByHalf' };

/**
 * The rules that are checked on a partial trace: the specification's steps and invariants, each with what the trace
 * must record for it.
 */
export const PARTIAL_RULES = {
  updateTerm: of(specified('UpdateTerm'), 'starts', 'roles', 'allReceived'),
  termMonotonic: of(specified('TermMonotonic'), 'starts', 'terms'),
  requestVote: of(specified('RequestVote'), 'starts', 'terms', 'roles', 'log', 'sentRequests', 'allReceived'),
  becomeFollower: of(BECOME_FOLLOWER, 'starts', 'roles', 'followedLeaders'),
  handleRequestVote: of(specified('HandleRequestVoteRequest'), 'starts', 'terms', 'votes', 'log', 'receivedRequests'),
  voteOnce: of(specified('VoteOnce'), 'starts', 'votes'),
  becomeLeader: of(specified('BecomeLeader'), 'starts', 'roles', 'voters', 'receivedVotes'),
  clientRequest: of(specified('ClientRequest'), 'starts', 'roles', 'log'),
  appendEntries: of(specified('AppendEntries'), 'starts', 'roles', 'log', 'commits', 'sentEntries'),
  accept: of(
    specified('AcceptAppendEntriesRequest'),
    'starts',
    'roles',
    'log',
    'commits',
    'receivedEntries',
    'sentAnswers',
  ),
  reject: of(specified('RejectAppendEntriesRequest'), 'starts', 'log', 'receivedEntries', 'sentAnswers'),
  advanceCommitIndex: of(
    specified('AdvanceCommitIndex'),
    'starts',
    'roles',
    'voters',
    'log',
    'commits',
    'receivedAnswers',
  ),
  followerCommit: of(FOLLOWER_COMMIT, 'starts', 'roles', 'log', 'commits', 'receivedEntries'),
  commitMonotonic: of(
    {
      name: 'CommitMonotonic',
      section: 'Figure 2',
      statement: 'The commit index never decreases, and committed entries stay in the log.',
    },
    'starts',
    'commitIndexes',
  ),
  apply: of(specified('Apply'), 'starts', 'commits', 'applied', 'skippedEntries'),
  takeSnapshot: of(specified('TakeSnapshot'), 'starts', 'log', 'commits', 'takenSnapshots'),
  compact: of(specified('Compact'), 'starts', 'log', 'commits', 'compactions'),
  installSnapshot: of(specified('InstallSnapshot'), 'starts', 'receivedSnapshots', 'installedSnapshots'),
  durable: of(
    {
      name: 'DurableSurvivesRestart',
      section: 'Figure 2',
      statement: 'After a restart, a server has the term, vote and log that were durable.',
    },
    'starts',
    'recoveredState',
    'log',
    'syncs',
  ),
  persistentBeforeAnswer: of(
    specified('PersistentBeforeAnswer'),
    'starts',
    'recoveredState',
    'terms',
    'syncs',
    'sentVotes',
    'sentAnswers',
  ),
  receivedWasSent: of(RECEIVED_WAS_SENT, 'sentEntries', 'sentAnswers', 'sameFields', 'oneProcess'),
  electionSafety: of(specified('ElectionSafety'), 'leaders'),
  leaderCompleteness: of(specified('LeaderCompleteness'), 'starts', 'roles', 'log', 'commits'),
  logMatching: of(specified('LogMatching'), 'digests'),
  stateMachineSafety: of(specified('StateMachineSafety'), 'applied', 'digests'),
} as const satisfies Record<string, PartialRule>;
