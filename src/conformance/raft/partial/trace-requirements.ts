import type { RecordableEvent } from '../../../core/history/raft/schema.js';
import type { TraceContents } from './observed.js';

/** Something that a trace must record for the check to find every violation of a rule. */
export interface TraceRequirement {
  /** Completes the phrase "needs …". */
  readonly words: string;
  readonly isMet: (trace: TraceContents) => boolean;
}

/** Builds a test of whether every node records all events of this kind. */
function all(kind: RecordableEvent): (trace: TraceContents) => boolean {
  return (trace) => trace.everyNode((node) => node.has(kind));
}

/**
 * Whether each node's trace begins with its start. Otherwise the node may have received messages before the trace
 * began.
 */
const fromStart = (trace: TraceContents) => trace.everyNode((node) => node.beginsWithStart === true);
const receives = (trace: TraceContents) => all('receives')(trace) && fromStart(trace);

function received(words: string, type: string, ...fields: readonly string[]): TraceRequirement {
  return { words, isMet: (trace) => receives(trace) && trace.fields.has(`Receive ${type}`, ...fields) };
}

/** Like {@link received}, for messages that a node may also record as a class of their own. */
function receivedAs(
  kind: RecordableEvent,
  words: string,
  type: string,
  ...fields: readonly string[]
): TraceRequirement {
  const recorded = (trace: TraceContents) => trace.everyNode((node) => node.has('receives') || node.has(kind));
  return {
    words,
    isMet: (trace) => recorded(trace) && fromStart(trace) && trace.fields.has(`Receive ${type}`, ...fields),
  };
}

function sent(words: string, type: string, ...fields: readonly string[]): TraceRequirement {
  return { words, isMet: (trace) => all('sends')(trace) && trace.fields.has(`Send ${type}`, ...fields) };
}

const ROLE_STEPS = ['UpdateTerm', 'BecomeFollower', 'BecomeCandidate', 'BecomeLeader'];
const rolesHaveTerms = (trace: TraceContents) => ROLE_STEPS.every((name) => !trace.fields.lacks(name, 'term'));

export const TRACE_REQUIREMENTS = {
  starts: { words: 'starts', isMet: all('starts') },
  recoveredState: {
    words: 'the recovered state at each start',
    isMet: (trace) => trace.fields.has('InitState', 'term', 'votedFor', 'snapshotIndex', 'log'),
  },
  terms: {
    words: 'terms',
    isMet: (trace) =>
      !trace.fields.lacks('Vote', 'term') &&
      (trace.fields.has('State', 'term') ||
        ((trace.fields.has('UpdateTerm') || all('roles')(trace)) && rolesHaveTerms(trace))),
  },
  roles: {
    words: 'all changes of role',
    isMet: (trace) => all('roles')(trace) && rolesHaveTerms(trace),
  },
  preCandidates: { words: 'the role pre-candidate', isMet: (trace) => trace.tells('BecomePreCandidate') },
  leaders: {
    words: 'each election with its term',
    isMet: (trace) =>
      trace.network !== undefined ||
      trace.fields.has('BecomeLeader', 'term') ||
      trace.fields.has('State', 'role', 'term'),
  },
  followedLeaders: {
    words: 'the leaders that followers follow',
    isMet: (trace) => trace.fields.has('BecomeFollower', 'leader'),
  },
  votes: {
    words: 'votes',
    isMet: (trace) =>
      trace.fields.has('Vote', 'term', 'candidate') ||
      trace.fields.has('State', 'term', 'votedFor') ||
      (all('sends')(trace) && trace.fields.has('Send RequestVoteResponse', 'granted')),
  },
  voters: { words: 'the voters', isMet: (trace) => trace.knowsVoters },
  log: {
    words: 'all appends with their terms',
    isMet: (trace) =>
      all('appends')(trace) &&
      trace.fields.has('Append', 'from', 'entries') &&
      trace.fields.has('InitState', 'snapshotIndex', 'log') &&
      !trace.fields.lacks('entry', 'term'),
  },
  digests: {
    words: 'terms and digests of appended entries',
    isMet: (trace) => trace.fields.has('Append', 'from', 'entries') && trace.fields.has('entry', 'term', 'digest'),
  },
  commits: {
    words: 'all commits',
    isMet: (trace) => all('commits')(trace) && trace.fields.has('AdvanceCommit', 'commitIndex'),
  },
  commitIndexes: {
    words: 'commit indexes',
    isMet: (trace) => trace.fields.has('AdvanceCommit', 'commitIndex') || trace.fields.has('State', 'commitIndex'),
  },
  applied: { words: 'applied entries', isMet: (trace) => trace.fields.has('Apply', 'from', 'entries') },
  skippedEntries: {
    words: 'installed snapshots',
    isMet: (trace) => trace.everyNode((node) => trace.showsInstalledSnapshots(node)),
  },
  syncs: {
    words: 'completed syncs',
    isMet: (trace) => all('durability')(trace) && trace.fields.has('Durable', 'term', 'votedFor', 'lastIndex'),
  },
  takenSnapshots: {
    words: 'snapshots with their indexes',
    isMet: (trace) => trace.fields.has('TakeSnapshot', 'index'),
  },
  compactions: { words: 'compactions with their indexes', isMet: (trace) => trace.fields.has('Compact', 'index') },
  installedSnapshots: { words: 'installed snapshots', isMet: (trace) => trace.fields.has('InstallSnapshot', 'index') },
  allReceived: { words: 'received messages of all types', isMet: (trace) => receives(trace) && trace.allMessages },
  receivedRequests: receivedAs('votes', 'received requests for votes', 'RequestVote', 'lastLogIndex', 'lastLogTerm'),
  receivedVotes: receivedAs('votes', 'received votes', 'RequestVoteResponse', 'granted'),
  receivedEntries: received(
    'received entries',
    'AppendEntries',
    ...['prevLogIndex', 'prevLogTerm', 'entries', 'leaderCommit'],
  ),
  receivedAnswers: receivedAs(
    'acknowledgements',
    'received acknowledgements',
    'AppendEntriesResponse',
    'success',
    'matchIndex',
  ),
  receivedSnapshots: received('received snapshots', 'InstallSnapshot', 'lastIncludedIndex'),
  sentRequests: sent('sent requests for votes', 'RequestVote', 'lastLogIndex', 'lastLogTerm'),
  sentVotes: sent('sent votes', 'RequestVoteResponse', 'granted'),
  sentEntries: sent('sent entries', 'AppendEntries', 'prevLogIndex', 'prevLogTerm', 'entries', 'leaderCommit'),
  sentAnswers: sent('sent acknowledgements', 'AppendEntriesResponse', 'success', 'matchIndex'),
  sameFields: {
    words: 'the same fields in sent and received messages',
    isMet: (trace) => all('sends')(trace) && all('receives')(trace) && trace.fields.unsent().length === 0,
  },
  // Needed because a process that is killed may lose its last records.
  oneProcess: {
    words: 'nodes that start only once',
    isMet: (trace) => trace.everyNode((node) => node.hasOnlyProcess),
  },
} as const satisfies Record<string, TraceRequirement>;
