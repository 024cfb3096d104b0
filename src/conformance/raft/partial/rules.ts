import { raft } from '../../../../spec/raft/raft.js';
import type { Rule } from '../../../../spec/specification.js';
import { RULES } from '../steps/rules.js';
import { NEEDS, type Need } from './needs.js';

const { invariants, stepInvariants } = raft({ servers: 1, elections: 0, values: 0, restarts: 0 });

function property(name: string): Rule {
  const found = [...invariants, ...stepInvariants].find((invariant) => invariant.name === name);
  if (found === undefined) throw new Error(`spec/raft has no invariant ${name}`);
  return { name, section: found.section, statement: found.statement };
}

/** A rule, and what a trace must record so that every violation of it shows. With less, it does not count as checked. */
export interface PartialRule extends Rule {
  readonly needs: readonly Need[];
}

function of(rule: Rule, ...needs: readonly (keyof typeof NEEDS)[]): PartialRule {
  return { ...rule, needs: needs.map((need) => NEEDS[need]) };
}

/** The rules of complete traces, and the properties of the cluster, as far as they can be checked on a partial trace. */
export const PARTIAL_RULES = {
  updateTerm: of(RULES.updateTerm, 'starts', 'roles', 'allReceived'),
  termMonotonic: of(property('TermMonotonic'), 'starts', 'terms'),
  requestVote: of(RULES.requestVote, 'starts', 'terms', 'roles', 'log', 'sentRequests', 'allReceived'),
  becomeFollower: of(RULES.becomeFollower, 'starts', 'roles', 'followedLeaders'),
  handleRequestVote: of(RULES.handleRequestVote, 'starts', 'terms', 'votes', 'log', 'receivedRequests'),
  voteOnce: of(property('VoteOnce'), 'starts', 'votes'),
  becomeLeader: of(RULES.becomeLeader, 'starts', 'roles', 'voters', 'receivedVotes'),
  clientRequest: of(RULES.clientRequest, 'starts', 'roles', 'log'),
  appendEntries: of(RULES.appendEntries, 'starts', 'roles', 'log', 'commits', 'sentEntries'),
  accept: of(RULES.accept, 'starts', 'roles', 'log', 'commits', 'receivedEntries', 'sentAnswers'),
  reject: of(RULES.reject, 'starts', 'log', 'receivedEntries', 'sentAnswers'),
  advanceCommitIndex: of(RULES.advanceCommitIndex, 'starts', 'roles', 'voters', 'log', 'commits', 'receivedAnswers'),
  followerCommit: of(RULES.followerCommit, 'starts', 'roles', 'log', 'commits', 'receivedEntries'),
  commitMonotonic: of(
    {
      name: 'CommitMonotonic',
      section: 'Figure 2',
      statement: 'The commit index never decreases, and committed entries stay in the log.',
    },
    'starts',
    'commitIndexes',
  ),
  apply: of(RULES.apply, 'starts', 'commits', 'applied', 'skippedEntries'),
  takeSnapshot: of(RULES.takeSnapshot, 'starts', 'log', 'commits', 'takenSnapshots'),
  compact: of(RULES.compact, 'starts', 'log', 'commits', 'compactions'),
  installSnapshot: of(RULES.installSnapshot, 'starts', 'receivedSnapshots', 'installedSnapshots'),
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
  persistentBeforeAnswer: of(RULES.persistentBeforeAnswer, 'starts', 'terms', 'syncs', 'sentVotes', 'sentAnswers'),
  receivedWasSent: of(RULES.receivedWasSent, 'sentEntries', 'sentAnswers', 'sameFields', 'oneProcess'),
  electionSafety: of(property('ElectionSafety'), 'leaders'),
  leaderCompleteness: of(property('LeaderCompleteness'), 'starts', 'roles', 'log', 'commits'),
  logMatching: of(property('LogMatching'), 'digests'),
  stateMachineSafety: of(property('StateMachineSafety'), 'applied', 'digests'),
} as const satisfies Record<string, PartialRule>;
