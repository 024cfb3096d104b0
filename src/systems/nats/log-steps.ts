import type { LogStep, LogSteps, NodeId } from 'assay/plugin';

/** A line about one Raft group. */
interface Line {
  readonly number: number;
  readonly text: string;
}

/** The lines of one group by node. */
type GroupLog = ReadonlyMap<NodeId, readonly Line[]>;

const RAFT_LINE = /\[DBG\] RAFT \[(\w+) - ([^\]]+)\] (.*)$/;
const VOTE_REQUEST =
  /^(Sending out|Received a) voteRequest &?\{term:(\d+) lastTerm:(\d+) lastIndex:(\d+) candidate:(\w+)/;
const ANSWER = /^Sending a voteResponse &\{.* granted:(true|false)/;
const RECEIVED_ANSWER = /^Received a voteResponse &\{.* peer:(\w+) granted:true/;
const STARTED = /^Started( \(cluster size|$)/;

/** Log messages after which a candidate's term may have changed while it is still a candidate. */
const CHANGES_TERM = /^(Received append entry in candidate state|Stepping down from|Term higher than ours)/;

/** The Raft group that decides on which servers streams are placed. Its quorum grows as servers discover each other. */
const META_GROUP = '_meta_';

/** The name of any other group tells its number of replicas: `S-R5F-H1K0H8k7` has five. */
const REPLICAS = /^[SC]-R(\d+)/;

/**
 * Reads the elections of each Raft group from the debug logs of nats-server 2.9 to 2.15. The Raft of 2.9 differs from the
 * paper on purpose, so some steps are left out:
 *
 * - It writes its term and vote to the disk after it has answered, and it goes back to the term of its last entry when a
 *   leader's entries do not fit its log. After either, the term is unknown, as for a node that starts.
 * - An answer to a request for votes names the voter's term before it voted. The voter's own log shows for which
 *   election it voted.
 * - Followers accept entries from leaders of earlier terms, so a new leader says nothing about the term.
 */
export function readLogSteps(logs: ReadonlyMap<NodeId, readonly string[]>): LogSteps[] {
  const { groups, names } = groupsIn(logs);
  return [...groups].map(([group, log]) => {
    const nodes = [...log.keys()];
    const votes = votesIn(log, names);
    // Claim complete votes only if the voters' logs are there, since only a voter's log shows which election its vote
    // belongs to. The meta group is excluded, because its quorum changes.
    const isWhole = group !== META_GROUP && nodes.length > 1;
    return {
      group,
      nodes,
      replicas: Number(REPLICAS.exec(group)?.[1] ?? nodes.length),
      recorded: ['starts', 'roles', ...(isWhole ? (['votes'] as const) : [])],
      forgetsTerms: true,
      steps: [...log].flatMap(([node, lines]) => stepsOf(node, lines, { nodes, names, votes })),
    };
  });
}

/** The log lines of each group, and a map from the ids in those lines to nodes. */
function groupsIn(logs: ReadonlyMap<NodeId, readonly string[]>) {
  const groups = new Map<string, Map<NodeId, Line[]>>();
  const names = new Map<string, NodeId>();
  for (const [node, lines] of logs) {
    for (const [position, line] of lines.entries()) {
      const [, id, group, text] = RAFT_LINE.exec(line) ?? [];
      if (id === undefined || group === undefined || text === undefined) continue;
      names.set(id, node);
      const log = groups.get(group) ?? new Map<NodeId, Line[]>();
      groups.set(group, log);
      const known = log.get(node) ?? [];
      log.set(node, known);
      known.push({ number: position + 1, text });
    }
  }
  return { groups, names };
}

interface VoteRequest {
  readonly isOwn: boolean;
  readonly term: number;
  readonly lastTerm: number;
  readonly lastIndex: number;
  readonly candidate: NodeId | undefined;
}

function voteRequest(text: string, names: ReadonlyMap<string, NodeId>): VoteRequest | undefined {
  const [, way, term, lastTerm, lastIndex, candidate = ''] = VOTE_REQUEST.exec(text) ?? [];
  if (way === undefined) return undefined;
  return {
    isOwn: way === 'Sending out',
    term: Number(term),
    lastTerm: Number(lastTerm),
    lastIndex: Number(lastIndex),
    candidate: names.get(candidate),
  };
}

/** For each voter and candidate, the terms in which the voter voted for it, in order. */
function votesIn(log: GroupLog, names: ReadonlyMap<string, NodeId>): ReadonlyMap<string, readonly number[]> {
  const votes = new Map<string, number[]>();
  for (const [voter, lines] of log) {
    for (const [position, { text }] of lines.entries()) {
      const request = voteRequest(text, names);
      if (request === undefined || request.isOwn) continue;
      // A node that is killed may have answered without logging it, so a missing answer counts as a vote.
      if (answerAfter(lines, position) === false) continue;
      const key = `${voter} ${request.candidate}`;
      votes.set(key, [...(votes.get(key) ?? []), request.term]);
    }
  }
  return votes;
}

/** Whether the node granted the vote request in `lines[position]`. Undefined if it did not log its answer. */
function answerAfter(lines: readonly Line[], position: number): boolean | undefined {
  for (let next = position + 1; next < lines.length; next++) {
    const text = lines[next]?.text ?? '';
    const granted = ANSWER.exec(text)?.[1];
    if (granted !== undefined) return granted === 'true';
    if (STARTED.test(text) || text.startsWith('Received a voteRequest')) return undefined;
  }
  return undefined;
}

interface Group {
  readonly nodes: readonly NodeId[];
  readonly names: ReadonlyMap<string, NodeId>;
  readonly votes: ReadonlyMap<string, readonly number[]>;
}

function stepsOf(node: NodeId, lines: readonly Line[], { nodes, names, votes }: Group): LogStep[] {
  const steps: LogStep[] = [];
  /** The term in which the node is a candidate. Undefined if it may have changed. */
  let campaign: number | undefined;
  for (const [position, { number: line, text }] of lines.entries()) {
    const at = { node, line };
    const request = voteRequest(text, names);
    const voter = names.get(RECEIVED_ANSWER.exec(text)?.[1] ?? '');
    if (STARTED.test(text) || text.startsWith('AppendEntry did not match')) {
      steps.push({ ...at, name: 'InitState' });
      campaign = undefined;
    } else if (text === 'Switching to follower') {
      steps.push({ ...at, name: 'BecomeFollower' });
      campaign = undefined;
    } else if (text === 'Switching to leader') {
      steps.push({ ...at, name: 'BecomeLeader', term: campaign });
    } else if (CHANGES_TERM.test(text)) {
      campaign = undefined;
    } else if (request !== undefined) {
      const { isOwn, term, lastTerm: lastLogTerm, lastIndex: lastLogIndex, candidate } = request;
      const message = { type: 'RequestVote', term, lastLogIndex, lastLogTerm } as const;
      if (isOwn) {
        campaign = term;
        const others = nodes.filter((other) => other !== node);
        steps.push({ ...at, name: 'BecomeCandidate', term });
        steps.push(...others.map((to): LogStep => ({ ...at, name: 'Send', to, message })));
      } else if (candidate !== undefined) {
        steps.push({ ...at, name: 'Receive', from: candidate, message });
        if (answerAfter(lines, position) === true) steps.push({ ...at, name: 'Vote', term, candidate });
      }
    } else if (voter !== undefined && campaign !== undefined) {
      const term = electionOf(votes.get(`${voter} ${node}`), campaign);
      const message = { type: 'RequestVoteResponse', term, granted: true } as const;
      steps.push({ ...at, name: 'Receive', from: voter, message });
    }
  }
  return steps;
}

/**
 * The term for which a received vote counts: `campaign` if the voter voted in that term, otherwise the last earlier
 * term in which it did.
 */
function electionOf(terms: readonly number[] = [], campaign: number): number {
  if (terms.includes(campaign)) return campaign;
  return Math.max(...terms.filter((term) => term < campaign), 0) || campaign;
}
