import type { DataFile, LogStep, LogSteps, NodeId } from 'assay/plugin';
import { type LogEnd, type LogMessage, memberNames, readLogLine } from './log-messages.js';
import { WalSteps } from './wal-steps.js';
import { readWriteAheadLog } from './write-ahead-log.js';

interface Line {
  readonly number: number;
  readonly message: LogMessage;
}

const ROLES = new Map<string, 'BecomeFollower' | 'BecomePreCandidate' | 'BecomeCandidate' | 'BecomeLeader'>([
  ['follower', 'BecomeFollower'],
  ['pre-candidate', 'BecomePreCandidate'],
  ['candidate', 'BecomeCandidate'],
  ['leader', 'BecomeLeader'],
]);

/** Messages that only a leader sends. */
const OF_LEADERS: readonly string[] = ['MsgApp', 'MsgHeartbeat', 'MsgSnap'];

/**
 * Reads Raft steps from etcd's logs, which are JSON lines of level `info`. They show every role change and vote, and what
 * no message shows: the state that a member recovers at each start. If the adapter's `dataFiles` names the write-ahead
 * logs, entries and commit indexes come from those.
 */
export function readLogSteps(
  logs: ReadonlyMap<NodeId, readonly string[]>,
  { nodes, files }: { readonly nodes: readonly NodeId[]; readonly files: ReadonlyMap<NodeId, readonly DataFile[]> },
): LogSteps {
  const names = memberNames(logs);
  const named = new Set(names.values());
  const read = new Map<NodeId, Line[]>();
  for (const [node, lines] of logs) {
    const told: Line[] = [];
    for (const [position, line] of lines.entries()) {
      const message = readLogLine(line, names);
      if (message) told.push({ number: position + 1, message });
    }
    read.set(node, told);
  }
  const sent = sentVotes(read);
  const wals = walsOf(read, files, names);
  return {
    recorded: [
      ...(['starts', 'roles'] as const),
      // Claim that all votes are recorded only if every member's log is there. Without a member's log, its id is
      // unknown, and so are its votes.
      ...(nodes.every((node) => named.has(node)) ? (['votes'] as const) : []),
      ...(nodes.every((node) => wals.has(node)) ? (['appends'] as const) : []),
    ],
    steps: [...read].flatMap(([node, lines]) => stepsOf(node, lines, sent, wals.get(node))),
  };
}

/** The members' write-ahead logs. Empty if one of them is missing or incomplete. */
function walsOf(
  logs: ReadonlyMap<NodeId, readonly Line[]>,
  files: ReadonlyMap<NodeId, readonly DataFile[]>,
  names: ReadonlyMap<string, NodeId>,
): ReadonlyMap<NodeId, WalSteps> {
  const wals = new Map<NodeId, WalSteps>();
  for (const [node, lines] of logs) {
    const parts = files.get(node) ?? [];
    const [first] = parts;
    if (first === undefined) return new Map();
    const starts = lines.flatMap(({ message }) => (message.is === 'started' ? [message] : []));
    const records = readWriteAheadLog(parts.map(({ bytes }) => bytes));
    const wal = new WalSteps({ node, file: first.path }, records, names, starts);
    if (!wal.isWhole) return new Map();
    wals.set(node, wal);
  }
  return wals;
}

/** A vote: who voted, in which term, for whom. */
const voteOf = (voter: NodeId, term: number, candidate: NodeId) => `${voter} ${term} ${candidate}`;

/**
 * Votes that another node has seen. They are durable: etcd syncs a vote before it sends it, and a candidate's vote for
 * itself before it asks others. The log does not mention these syncs.
 */
function sentVotes(logs: ReadonlyMap<NodeId, readonly Line[]>): ReadonlySet<string> {
  const sent = new Set<string>();
  for (const [node, lines] of logs) {
    for (const { message } of lines) {
      if (message.is === 'answer' && message.granted && message.voter !== undefined && message.voter !== node) {
        sent.add(voteOf(message.voter, message.term, node));
      }
      if (message.is === 'asked' && isVoteRequest(message) && message.candidate !== undefined) {
        sent.add(voteOf(message.candidate, message.term, message.candidate));
      }
    }
  }
  return sent;
}

/**
 * Whether this is a real vote request in `term`. An ignored request does not count, because then only the receiver's
 * own term is known.
 */
function isVoteRequest({ request, does }: LogMessage & { readonly is: 'asked' }): boolean {
  return request === 'MsgVote' && does !== 'ignored';
}

/** The candidate for which the node votes with this message. */
function votesFor(node: NodeId, message: LogMessage): { candidate: NodeId; term: number } | undefined {
  if (message.is === 'role' && message.role === 'candidate') return { candidate: node, term: message.term };
  if (message.is !== 'asked' || !isVoteRequest(message) || message.does !== 'cast') return undefined;
  return message.candidate === undefined ? undefined : { candidate: message.candidate, term: message.term };
}

function stepsOf(
  node: NodeId,
  lines: readonly Line[],
  sent: ReadonlySet<string>,
  wal: WalSteps | undefined,
): LogStep[] {
  // Find the last line on which each vote is cast, because only that one is certainly durable. A node that crashes
  // before its sync may cast the same vote again after the restart.
  const lastCast = new Map<string, number>();
  for (const { number, message } of lines) {
    const vote = votesFor(node, message);
    if (vote) lastCast.set(voteOf(node, vote.term, vote.candidate), number);
  }
  const steps: LogStep[] = [];
  let isStarting = false;
  for (const [position, { number: line, message }] of lines.entries()) {
    if (message.is === 'starting') isStarting = true;
    if (message.is === 'started') isStarting = false;
    // Skip lines until `started`: a starting process logs "became follower" before the state that it recovered.
    if (isStarting) continue;
    const at = { node, line };
    if (wal === undefined) {
      steps.push(...stepsIn(message, at));
    } else if (message.is === 'started') {
      const { before, lost } = wal.start(message);
      steps.push(...before, ...stepsIn(message, at, lost));
    } else {
      const follows = lines.slice(position + 1, position + 4).map((next) => next.message);
      steps.push(...wal.before(message, follows));
      const isKnown = !('end' in message) || message.end === undefined || wal.endsAt(message.end);
      steps.push(...stepsIn(isKnown ? message : { ...message, end: undefined }, at));
    }
    const vote = votesFor(node, message);
    if (vote === undefined) continue;
    const { candidate: votedFor, term } = vote;
    const key = voteOf(node, term, votedFor);
    if (sent.has(key) && lastCast.get(key) === line) steps.push({ ...at, name: 'Durable', term, votedFor });
  }
  return [...steps, ...(wal?.rest() ?? [])];
}

/** @param lostEntries whether the process starts with a shorter log than the write-ahead log has */
function stepsIn(message: LogMessage, at: Pick<LogStep, 'node' | 'line'>, lostEntries = false): LogStep[] {
  switch (message.is) {
    case 'starting':
      return [];
    case 'started': {
      const { term, commitIndex, lastIndex } = message;
      return [
        {
          ...at,
          name: 'InitState',
          term,
          ...(lostEntries && { snapshotIndex: 0, log: Array.from({ length: lastIndex }, () => ({})) }),
        },
        { ...at, name: 'State', role: 'follower', term, commitIndex, lastIndex },
      ];
    }
    case 'role': {
      const name = ROLES.get(message.role);
      return name === undefined ? [] : [{ ...at, name, term: message.term }];
    }
    case 'asked': {
      const { does, candidate, candidateEnd, term, vote: votedFor, end } = message;
      const before: LogStep = { ...at, name: 'State', term, votedFor, ...end };
      if (!isVoteRequest(message) || candidate === undefined) return [before];
      const request = { type: 'RequestVote', term, ...lastLog(candidateEnd) } as const;
      const receives: LogStep = { ...at, name: 'Receive', from: candidate, message: request };
      return does === 'cast' ? [before, receives, { ...at, name: 'Vote', term, candidate }] : [before, receives];
    }
    case 'asks': {
      const { voter, term, end } = message;
      if (voter === undefined) return [];
      return [{ ...at, name: 'Send', to: voter, message: { type: 'RequestVote', term, ...lastLog(end) } }];
    }
    case 'answer': {
      const { voter, term, granted } = message;
      if (voter === undefined || voter === at.node) return [];
      return [{ ...at, name: 'Receive', from: voter, message: { type: 'RequestVoteResponse', term, granted } }];
    }
    case 'higher-term': {
      const { type, sender, term } = message;
      if (sender === undefined || !OF_LEADERS.includes(type)) return [];
      return [{ ...at, name: 'Receive', from: sender, message: { type: 'AppendEntries', term } }];
    }
    case 'leader': {
      const { leader, term } = message;
      return leader === undefined || leader === at.node ? [] : [{ ...at, name: 'BecomeFollower', term, leader }];
    }
  }
}

function lastLog(end: LogEnd | undefined) {
  return end && { lastLogIndex: end.lastIndex, lastLogTerm: end.lastTerm };
}
