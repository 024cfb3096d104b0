import type { LogStep, LogSteps, NodeId } from 'assay/plugin';
import { type LogEnd, type LogMessage, memberNames, readLogLine } from './log-messages.js';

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
 * no message shows: the state that a member recovers at each start.
 */
export function readLogSteps(
  logs: ReadonlyMap<NodeId, readonly string[]>,
  { nodes }: { readonly nodes: readonly NodeId[] },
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
  return {
    recorded: [
      ...(['starts', 'roles'] as const),
      // Claim that all votes are recorded only if every member's log is there. Without a member's log, its id is
      // unknown, and so are its votes.
      ...(nodes.every((node) => named.has(node)) ? (['votes'] as const) : []),
    ],
    steps: [...read].flatMap(([node, lines]) => stepsOf(node, lines, sent)),
  };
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

function stepsOf(node: NodeId, lines: readonly Line[], sent: ReadonlySet<string>): LogStep[] {
  // Find the last line on which each vote is cast, because only that one is certainly durable. A node that crashes
  // before its sync may cast the same vote again after the restart.
  const lastCast = new Map<string, number>();
  for (const { number, message } of lines) {
    const vote = votesFor(node, message);
    if (vote) lastCast.set(voteOf(node, vote.term, vote.candidate), number);
  }
  const steps: LogStep[] = [];
  let isStarting = false;
  for (const { number: line, message } of lines) {
    if (message.is === 'starting') isStarting = true;
    if (message.is === 'started') isStarting = false;
    // Skip lines until `started`: a starting process logs "became follower" before the state that it recovered.
    if (isStarting) continue;
    const at = { node, line };
    steps.push(...stepsIn(message, at));
    const vote = votesFor(node, message);
    if (vote === undefined) continue;
    const { candidate: votedFor, term } = vote;
    const key = voteOf(node, term, votedFor);
    if (sent.has(key) && lastCast.get(key) === line) steps.push({ ...at, name: 'Durable', term, votedFor });
  }
  return steps;
}

function stepsIn(message: LogMessage, at: Pick<LogStep, 'node' | 'line'>): LogStep[] {
  switch (message.is) {
    case 'starting':
      return [];
    case 'started': {
      const { term, commitIndex, lastIndex } = message;
      return [
        { ...at, name: 'InitState', term },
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

function lastLog(end: LogEnd): { lastLogIndex: number; lastLogTerm: number } {
  return { lastLogIndex: end.lastIndex, lastLogTerm: end.lastTerm };
}
