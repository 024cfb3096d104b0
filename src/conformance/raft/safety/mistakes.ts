// Names the steps that the specification has refused. Nothing here decides whether a step is legal.

import type { RaftMessage } from '../../../../spec/raft/messages.js';
import { agreedIndex, electoratesOf } from '../../../../spec/raft/quorums.js';
import {
  appliedIndex,
  difference,
  diskOf,
  durableIndexOf,
  endOf,
  type Server,
  termAt,
} from '../../../../spec/raft/server.js';
import type { BuiltInStep } from '../../../core/history/trace.js';
import type { RefusedStep } from '../../engine/refusals.js';
import type { Mistake } from '../../engine/safety-checker.js';
import type { RaftFindings, RaftRule } from './rules.js';
import type { RaftNode } from './timers/timing.js';

/** False stands for a mistake that the node has not made. */
type Mistakes = readonly (Mistake<RaftRule> | false)[];

/** The steps whose `term` is the node's own. */
const IN_TERM = /^(UpdateTerm|Become|Vote$|Append$|AdvanceCommit|ReadRequest|ServeRead)/;

export function raftMistakes(safety: RaftFindings, refusal: RefusedStep<Server>, node: RaftNode): Mistake<RaftRule>[] {
  const { received, self, eventNumber, current } = node;
  const { currentTerm } = refusal.before;
  const event = current.event as BuiltInStep;
  const id = safety.ids[self];
  if (refusal.eventNumber < eventNumber) {
    if (refusal.variable !== 'currentTerm' || received === undefined) return [];
    const message = `a message of term ${received.term} from ${safety.ids[received.from]}`;
    return [['HigherTermEntered', `${id} stayed in term ${currentTerm} after ${message}`, received.from]];
  }
  const term = IN_TERM.test(event.name) && 'term' in event ? event.term : currentTerm;
  const mistakes: Mistakes = [
    term < currentTerm && ['TermMonotonic', `${id} went back from term ${currentTerm} to term ${term}`],
    ...(event.name === 'Send' && current.message
      ? ofMessage(safety, refusal, current.message)
      : ofStep(safety, refusal, node, event)),
  ];
  return mistakes.filter((mistake) => mistake !== false);
}

function ofStep(safety: RaftFindings, refusal: RefusedStep<Server>, node: RaftNode, event: BuiltInStep): Mistakes {
  const { ids } = safety;
  const { before, node: self } = refusal;
  const { currentTerm, votedFor, log } = before;
  const [id, guard, applied] = [ids[self], refusal.guard?.name, appliedIndex(before)];
  switch (event.name) {
    case 'InitState': {
      const disk = diskOf(before);
      const lost = describeRange(event.snapshotIndex + event.log.length + 1, durableIndexOf(before));
      return [
        guard === 'KeepsTerm' && [
          'TermMonotonic',
          `${id} restarted in term ${event.term}, although term ${disk.currentTerm} was durable`,
        ],
        guard === 'KeepsVote' && [
          'VoteSurvivesRestart',
          `${id} restarted and forgot that it had voted for ${ids[disk.votedFor ?? self]} in term ${event.term}`,
          disk.votedFor ?? self,
        ],
        guard === 'TermsInOrder' && [
          'LogMatching',
          `${id} restarted with entries of an earlier term after those that had replaced them`,
        ],
        guard === 'KeepsLog' && ['LogSurvivesRestart', `${id} lost the durable ${lost} in a restart`],
      ];
    }
    case 'Vote': {
      const { candidate, term } = event;
      const other = ids.indexOf(candidate);
      const isSecond = term === currentTerm && votedFor !== null && votedFor !== other;
      return [
        isSecond && [
          'VoteOnce',
          `${id} voted for ${ids[votedFor]} and for ${candidate} in term ${term}`,
          votedFor,
          other,
        ],
        guard === 'UpToDate' && [
          'VoteImpliesUpToDate',
          `${id} voted in term ${term} for ${candidate}, whose log was less up-to-date than its own`,
          other,
        ],
      ];
    }
    case 'BecomeLeader': {
      const { voters, term } = event;
      const has = (server: number): boolean =>
        before.votesGranted.includes(server) && voters.includes(ids[server] ?? '');
      return [
        guard === 'HasVotes' && [
          'ElectionQuorum',
          `${id} became leader of term ${term} with ${tally(ids, before, 'votes', has)}`,
        ],
        new Set(voters).size < voters.length && [
          'QuorumDistinct',
          `${id} became leader of term ${term} by counting a vote more than once`,
        ],
      ];
    }
    case 'AdvanceCommit': {
      const { commitIndex: index, leader, term } = event;
      if (index > log.length)
        return [
          [
            'StateMachineSafety',
            `${id} advanced its commit index to ${index}, but its log ends at index ${log.length}`,
          ],
        ];
      const committed = `${id}, leader of term ${term}, committed index ${index}`;
      const has = (server: number): boolean =>
        (server === self ? durableIndexOf(before) : (before.matchIndex[server] ?? 0)) >= index;
      return [
        leader &&
          termAt(log, index) !== term && [
            'CommitRule',
            `${committed} of the earlier term ${termAt(log, index)} by counting its copies`,
          ],
        leader &&
          agreedIndex(before, self) < index && [
            'CommitQuorum',
            `${committed} with ${tally(ids, before, 'durable copies', has)}`,
          ],
      ];
    }
    case 'Append':
      return ofAppend(safety, before, node, event);
    case 'Apply': {
      const { from, entries } = event;
      const last = from + entries.length - 1;
      return [
        from !== applied + 1 && [
          from > applied ? 'AppliedContiguous' : 'AppliedMonotonic',
          `${id} applied index ${from} after index ${applied}`,
        ],
        last > before.commitIndex && [
          'StateMachineSafety',
          `${id} applied index ${last}, but its commit index was ${before.commitIndex}`,
        ],
        guard === 'AppliesOwnLog' && [
          'StateMachineSafety',
          `${id} applied different entries from index ${from} on than it had committed`,
        ],
      ];
    }
    case 'InstallSnapshot': {
      const { index, term } = event;
      const drops = termAt(log, index) === term && event.log.length < log.length - index;
      return [
        index < applied && [
          'AppliedMonotonic',
          `${id} had applied index ${applied} and went back to a snapshot that ends at index ${index}`,
        ],
        drops && [
          'TruncateOnlyOnConflict',
          `${id} dropped ${describeRange(index + 1, log.length)} when it installed a snapshot that ends within its log`,
        ],
      ];
    }
    default:
      return [];
  }
}

function ofAppend(
  { ids, engine }: RaftFindings,
  { state, currentTerm, log }: Server,
  { self, received }: RaftNode,
  { from, entries }: BuiltInStep & { readonly name: 'Append' },
): Mistakes {
  const id = ids[self];
  const isStale = state !== 'Leader' && received?.type === 'AppendEntriesRequest' && received.term < currentTerm;
  const removes = from <= log.length;
  const removed = `${id} removed ${describeRange(from, log.length)} from its log`;
  const leader = engine.nodes.find(
    (other) => other.state.state === 'Leader' && other.state.currentTerm === currentTerm,
  );
  // An entry that stays although one before it was replaced.
  const kept = entries.findIndex(({ term }, at) => term === termAt(log, from + at));
  const acknowledged = leader?.state.matchIndex[self] ?? 0;
  return [
    from > log.length + 1 && [
      'LogMatching',
      `${id} has a gap in its log: it appended index ${from} after index ${log.length}`,
    ],
    kept > 0 && [
      'LogMatching',
      `an earlier and a later log of ${id} both have index ${from + kept} of term ${entries[kept]?.term}, but differ at index ${from}`,
    ],
    removes && state === 'Leader' && ['LeaderAppendOnly', `${removed} while it led term ${currentTerm}`],
    isStale && [
      'StaleTerm',
      `${id} accepted entries from a leader of term ${received.term}, although it was in term ${currentTerm}`,
    ],
    removes &&
      from <= acknowledged && [
        'AckedEntryNotTruncated',
        `${removed}, although it had acknowledged everything up to ${acknowledged} in term ${currentTerm}`,
      ],
    removes &&
      (entries[0]?.term ?? termAt(log, from)) === termAt(log, from) && [
        'TruncateOnlyOnConflict',
        `${removed} without a conflict`,
      ],
  ];
}

function ofMessage(
  { ids, engine }: RaftFindings,
  { before, rule }: RefusedStep<Server>,
  message: RaftMessage,
): Mistakes {
  const { from, to, term } = message;
  const [id, peer] = [ids[from], ids[to]];
  const isEarly = rule.name === 'PersistentBeforeAnswer';
  switch (message.type) {
    case 'RequestVoteResponse':
      return [
        isEarly && [
          'VoteImpliesDurable',
          `${id} granted its vote in term ${term} to ${peer} before the vote was durable`,
          to,
        ],
      ];
    case 'RequestVoteRequest':
    case 'PreVoteRequest': {
      const { lastLogIndex, lastLogTerm } = endOf(before.log);
      const isFalse = lastLogIndex !== message.lastLogIndex || lastLogTerm !== message.lastLogTerm;
      return [
        isFalse &&
          !isEarly && ['CandidateLog', `${id} asked for votes in term ${term} and misreported where its log ends`],
      ];
    }
    case 'AppendEntriesResponse':
    case 'InstallSnapshotResponse': {
      if (term !== before.currentTerm) return [];
      const index = message.type === 'AppendEntriesResponse' ? message.matchIndex : message.lastIncludedIndex;
      const leader = engine.nodes[to]?.state;
      const leads = leader?.state === 'Leader' && leader.currentTerm === term;
      const differing = leads
        ? difference(before.log, leader.log, Math.min(index, before.log.length, leader.log.length))
        : undefined;
      const acknowledged = `${id} acknowledged entries up to index ${index} to ${peer}`;
      return [
        index > durableIndexOf(before) && [
          'AckImpliesDurable',
          `${acknowledged}, but its log was durable only up to ${durableIndexOf(before)}`,
          to,
        ],
        differing !== undefined && [
          'AckMatchesLeader',
          `${acknowledged}, but their logs differ, starting at index ${differing}`,
          to,
        ],
      ];
    }
    default:
      return [];
  }
}

/** "1 of the 2 votes that it needs". After a membership change, it also names the voters. */
function tally(ids: readonly string[], server: Server, what: string, has: (server: number) => boolean): string {
  const lists = electoratesOf(server);
  const named = (voters: readonly number[]): string =>
    lists.length === 1 && voters.length === ids.length ? '' : ` from ${voters.map((voter) => ids[voter]).join(', ')}`;
  return lists
    .map(
      (voters) =>
        `${voters.filter(has).length} of the ${(voters.length >> 1) + 1} ${what} that it needs${named(voters)}`,
    )
    .join(', and ');
}

/** "entry 2" or "entries 2 to 5" */
function describeRange(first: number, last: number): string {
  return first === last ? `entry ${first}` : `entries ${first} to ${last}`;
}
