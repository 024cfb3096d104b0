import type { NodeId } from 'assay/plugin';

/** The end of a log. */
export interface LogEnd {
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** What one line of etcd's log says about Raft. */
export type LogMessage =
  /** A process is starting. The lines that it logs before `started` are not Raft steps. */
  | { readonly is: 'starting' }
  /**
   * The state that the process recovered from disk. The last entry's term may be later than `term`, because etcd writes
   * `term` after the entries.
   */
  | ({ readonly is: 'started'; readonly term: number; readonly commitIndex: number } & LogEnd)
  | { readonly is: 'role'; readonly role: string; readonly term: number }
  /** The node was asked for its vote. `vote` is the candidate for which it had already voted. */
  | {
      readonly is: 'asked';
      readonly does: string;
      readonly request: string;
      readonly candidate: NodeId | undefined;
      readonly candidateEnd: LogEnd;
      /** The node's own term, which it may have entered because of the request. */
      readonly term: number;
      readonly vote: NodeId | null | undefined;
      readonly end: LogEnd;
    }
  | { readonly is: 'asks'; readonly voter: NodeId | undefined; readonly term: number; readonly end: LogEnd }
  | { readonly is: 'answer'; readonly voter: NodeId | undefined; readonly term: number; readonly granted: boolean }
  | { readonly is: 'higher-term'; readonly type: string; readonly sender: NodeId | undefined; readonly term: number }
  | { readonly is: 'leader'; readonly leader: NodeId | undefined; readonly term: number };

type Groups = Readonly<Record<string, string>>;

/** etcd's member ids are hexadecimal; 0 is none. */
const id = (name: string) => `(?<${name}>[0-9a-f]+)`;
const OWN_END = String.raw`logterm: (?<ownTerm>\d+), index: (?<ownIndex>\d+)`;
const TERM = String.raw`at term (?<term>\d+)`;

/** Patterns for the log messages of etcd 3.4, each with its parser. `names` maps member ids to nodes. */
const MESSAGES: readonly (readonly [RegExp, (groups: Groups, names: ReadonlyMap<string, NodeId>) => LogMessage])[] = [
  [/^starting an etcd server$/, () => ({ is: 'starting' })],
  [
    /^newRaft .*\bterm: (?<term>\d+), commit: (?<commit>\d+), .*lastindex: (?<ownIndex>\d+), lastterm: (?<ownTerm>\d+)/,
    ({ term, commit, ...end }) => ({
      is: 'started',
      term: Number(term),
      commitIndex: Number(commit),
      ...endOf(end as Groups),
    }),
  ],
  [
    new RegExp(`^[0-9a-f]+ became (?<role>[a-z-]+) ${TERM}$`),
    ({ role = '', term }) => ({ is: 'role', role, term: Number(term) }),
  ],
  [
    new RegExp(
      `^[0-9a-f]+ \\[${OWN_END}, vote: ${id('vote')}\\] (?<does>cast|rejected|ignored) (?<request>\\w+) (?:for|from) ` +
        `${id('candidate')} \\[logterm: (?<logTerm>\\d+), index: (?<logIndex>\\d+)\\] ${TERM}`,
    ),
    (groups, names) => ({
      is: 'asked',
      does: groups.does ?? '',
      request: groups.request ?? '',
      candidate: names.get(groups.candidate ?? ''),
      candidateEnd: { lastIndex: Number(groups.logIndex), lastTerm: Number(groups.logTerm) },
      term: Number(groups.term),
      vote: groups.vote === '0' ? null : names.get(groups.vote ?? ''),
      end: endOf(groups),
    }),
  ],
  [
    new RegExp(`^[0-9a-f]+ \\[${OWN_END}\\] sent MsgVote request to ${id('voter')} ${TERM}$`),
    (groups, names) => ({
      is: 'asks',
      voter: names.get(groups.voter ?? ''),
      term: Number(groups.term),
      end: endOf(groups),
    }),
  ],
  [
    new RegExp(`^[0-9a-f]+ received MsgVoteResp (?<rejection>rejection )?from ${id('voter')} ${TERM}$`),
    ({ rejection, voter = '', term }, names) => ({
      is: 'answer',
      voter: names.get(voter),
      term: Number(term),
      granted: rejection === undefined,
    }),
  ],
  [
    new RegExp(`received a (?<type>\\w+) message with higher term from ${id('sender')} \\[term: (?<term>\\d+)\\]$`),
    ({ type = '', sender = '', term }, names) => ({
      is: 'higher-term',
      type,
      sender: names.get(sender),
      term: Number(term),
    }),
  ],
  [
    new RegExp(`^raft\\.node: [0-9a-f]+ (?:elected leader|changed leader from [0-9a-f]+ to) ${id('leader')} ${TERM}$`),
    ({ leader = '', term }, names) => ({ is: 'leader', leader: names.get(leader), term: Number(term) }),
  ],
];

function endOf({ ownIndex, ownTerm }: Groups): LogEnd {
  return { lastIndex: Number(ownIndex), lastTerm: Number(ownTerm) };
}

/**
 * Reads one line of a log in JSON.
 *
 * @param names the nodes by member id
 */
export function readLogLine(line: string, names: ReadonlyMap<string, NodeId>): LogMessage | undefined {
  const text = /"msg":"([^"]*)"/.exec(line)?.[1];
  if (text === undefined) return undefined;
  for (const [pattern, read] of MESSAGES) {
    const groups = pattern.exec(text);
    if (groups) return read(groups.groups ?? {}, names);
  }
  return undefined;
}

/** Maps the member ids in etcd's logs to nodes. A node gets another id each time that it joins with an empty disk. */
export function memberNames(logs: ReadonlyMap<NodeId, readonly string[]>): Map<string, NodeId> {
  const names = new Map<string, NodeId>();
  for (const [node, lines] of logs) {
    for (const line of lines) {
      const member = /"local-member-id":"([0-9a-f]+)"/.exec(line)?.[1];
      // A server that has not learnt its id yet logs 0, which also stands for no vote and no leader.
      if (member !== undefined && member !== '0') names.set(member, node);
    }
  }
  return names;
}
