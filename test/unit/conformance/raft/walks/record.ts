import { entriesOf } from '../../../../../spec/log.js';
import { CHANGES, configurationAt } from '../../../../../spec/raft/configurations.js';
import type { RaftMessage } from '../../../../../spec/raft/messages.js';
import { electoratesOf } from '../../../../../spec/raft/quorums.js';
import { difference, type Entry, type Server, snapshotIndexOf, termAt } from '../../../../../spec/raft/server.js';
import { nodeName } from '../../../../../spec/specification.js';
import type { TraceLine } from '../../../../support/partial-traces.js';
import type { Move } from './walk.js';

/* What nodes record when they take the moves of a walk: the inverse of `src/conformance/raft/mapping.ts`. */

/** The complete trace. With `states`, a `State` follows each move. */
export function record(moves: readonly Move[], { states = false } = {}): TraceLine[] {
  const hasChanges = moves.some(({ rule }) => CHANGES.includes(rule));
  return moves.flatMap((move, timeUs) =>
    [
      ...(move.received ? handled(move, move.received) : acted(move, hasChanges)),
      ...move.sends.map((message) => ({ name: 'Send', to: nodeName(message.to), message: onWire(message) })),
      ...(states ? [stateOf(move.after, hasChanges)] : []),
    ].map((step) => ({ kind: 'trace', timeUs, node: nodeName(move.self), ...step })),
  );
}

function acted({ rule, input, self, before, after }: Move, hasChanges: boolean): TraceLine[] {
  const { currentTerm: term, commitIndex, lastApplied: applied = 0 } = after;
  // biome-ignore lint/suspicious/noExplicitAny: each action has its own parameters
  const given = input as any;
  const stepsDown = after.state === before.state ? [] : [{ name: 'BecomeFollower', term, leader: null }];
  if (rule === 'ClientRequest' || rule === 'ClientRetry' || CHANGES.includes(rule)) {
    return [{ name: 'Append', term, from: given.index, entries: refs([given.entry]) }];
  }
  switch (rule) {
    case 'Restart': {
      const { index: snapshotIndex, term: snapshotTerm, ...rest } = snapshotOf(after);
      const first = hasChanges && { configuration: { voters: names([...after.matchIndex.keys()]) } };
      return [{ name: 'InitState', term, votedFor: voteOf(after), snapshotIndex, snapshotTerm, ...first, ...rest }];
    }
    case 'PreVote':
      return [{ name: 'BecomePreCandidate', term }];
    case 'RequestVote':
      return [
        { name: 'BecomeCandidate', term },
        { name: 'Vote', term, candidate: nodeName(self) },
      ];
    case 'BecomeLeader':
      return [{ name: rule, term, voters: names(given.voters) }];
    case 'StepDown':
      return stepsDown;
    case 'Durable':
      return [{ name: rule, term, votedFor: voteOf(after), lastIndex: given.lastIndex }];
    case 'AdvanceCommitIndex':
      return [{ name: 'AdvanceCommit', term, commitIndex, leader: true }, ...stepsDown];
    case 'Apply':
      return [{ name: rule, from: given.from, entries: refs(given.entries) }];
    case 'TakeSnapshot':
    case 'Compact':
      return [{ name: rule, index: given.lastIncludedIndex, term: given.lastIncludedTerm }];
    case 'ReadRequest':
      return [{ name: rule, term, read: given.id, readIndex: given.readIndex, round: given.round }];
    case 'ReadIndex':
      return [{ name: 'ServeRead', term, how: 'read-index', reads: [given.id], index: applied }];
    case 'LeaseRead':
      return [{ name: 'ServeRead', term, how: 'lease', reads: [], index: applied }];
    case 'TransferLeadership':
      return [{ name: rule, term, target: nodeName(given.to) }];
    case 'ResumeLeadership':
      return [{ name: rule, term }];
    default:
      return [];
  }
}

/** The `Receive` event, and an event for each variable that the handlers changed. */
function handled({ rule, before, after }: Move, message: RaftMessage): TraceLine[] {
  const { currentTerm: term, log, commitIndex } = after;
  const entersTerm = term !== before.currentTerm;
  const leader = ['AppendEntriesRequest', 'InstallSnapshotRequest'].includes(message.type) ? message.from : null;
  const installs = rule === 'InstallSnapshot' && log !== before.log;
  const from = difference(before.log, log, log.length);
  return [
    { name: 'Receive', from: nodeName(message.from), message: onWire(message) },
    entersTerm && { name: 'UpdateTerm', term },
    ((entersTerm && leader !== null) || after.state !== before.state) && {
      name: 'BecomeFollower',
      term,
      leader: leader === null ? null : nodeName(leader),
    },
    after.votedFor !== null &&
      (entersTerm || after.votedFor !== before.votedFor) && { name: 'Vote', term, candidate: voteOf(after) },
    installs && { name: 'InstallSnapshot', ...snapshotOf(after) },
    !installs && from !== undefined && { name: 'Append', term, from, entries: refs(entriesOf(log, from)) },
    !installs && commitIndex !== before.commitIndex && { name: 'AdvanceCommit', term, commitIndex, leader: false },
  ].filter((step) => step !== false);
}

function stateOf(node: Server, hasChanges: boolean): TraceLine {
  const { state, currentTerm: term, log, commitIndex, lastApplied: applied } = node;
  return {
    name: 'State',
    role: state === 'PreCandidate' ? 'pre-candidate' : state.toLowerCase(),
    term,
    votedFor: voteOf(node),
    lastIndex: log.length,
    lastTerm: termAt(log, log.length),
    commitIndex,
    applied,
    ...(hasChanges && { voters: electoratesOf(node).map(names) }),
  };
}

function onWire(message: RaftMessage): TraceLine {
  const { type, term } = message;
  const stamp = 'round' in message && { round: message.round, sentAtUs: message.sentAt };
  switch (message.type) {
    case 'RequestVoteRequest':
    case 'PreVoteRequest': {
      const { lastLogIndex, lastLogTerm } = message;
      const transfer = 'transfer' in message && { transfer: message.transfer };
      return { type: 'RequestVote', term, preVote: type === 'PreVoteRequest', lastLogIndex, lastLogTerm, ...transfer };
    }
    case 'RequestVoteResponse':
    case 'PreVoteResponse':
      return { type: 'RequestVoteResponse', term, preVote: type === 'PreVoteResponse', granted: message.voteGranted };
    case 'AppendEntriesRequest': {
      const { prevLogIndex, prevLogTerm, entries, commitIndex: leaderCommit } = message;
      return { type: 'AppendEntries', term, prevLogIndex, prevLogTerm, entries: refs(entries), leaderCommit, ...stamp };
    }
    case 'AppendEntriesResponse': {
      const { success, matchIndex, prevLogIndex, conflictTerm, conflictIndex } = message;
      return {
        type,
        term,
        success,
        ...(success ? { matchIndex } : { prevLogIndex, conflictTerm, conflictIndex }),
        ...stamp,
      };
    }
    case 'InstallSnapshotRequest': {
      const { lastIncludedIndex, lastIncludedTerm, snapshot, piece: { offset, size = 0, done } = {} } = message;
      return {
        type: 'InstallSnapshot',
        term,
        lastIncludedIndex,
        lastIncludedTerm,
        offset,
        data: '.'.repeat(size),
        done,
        ...configured(configurationAt(snapshot, lastIncludedIndex)),
        ...stamp,
      };
    }
    case 'InstallSnapshotResponse': {
      const { index: lastIncludedIndex = message.lastIncludedIndex, offset: nextOffset = 0 } = message.wanted ?? {};
      return { type, term, lastIncludedIndex, installed: message.wanted === undefined, nextOffset, ...stamp };
    }
    case 'TimeoutNow':
      return { type, term };
  }
}

function snapshotOf(node: Server): { index: number; term: number; log: TraceLine[] } {
  const { log } = node;
  const index = snapshotIndexOf(node);
  const after = refs(entriesOf(log, index + 1));
  return { index, term: termAt(log, index), log: after, ...configured(configurationAt(log, index)) };
}

function refs(entries: readonly Entry[]): TraceLine[] {
  return entries.map((entry) => ({ term: entry.term, digest: entry.value, ...configured(entry) }));
}

function configured({ configuration, next, learners }: Partial<Entry> = {}): TraceLine {
  if (configuration === undefined) return {};
  const others = { ...(next && { next: names(next) }), ...(learners && { learners: names(learners) }) };
  return { configuration: { voters: names(configuration), ...others } };
}

function voteOf({ votedFor }: Server): string | null {
  return votedFor === null ? null : nodeName(votedFor);
}

function names(servers: readonly number[]): string[] {
  return servers.map(nodeName);
}
