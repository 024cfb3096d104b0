import { entriesOf, firstKnown, type Log } from '../log.js';
import { nodeName, type Words } from '../specification.js';
import type { Configuration } from './configurations.js';
import type { RaftMessage } from './messages.js';
import type { Bookkeeping, Entry, Server } from './server.js';

export const RAFT_WORDS: Words<Server, RaftMessage, Bookkeeping> = {
  node: (node) => ({
    state: node.state,
    currentTerm: `${node.currentTerm}`,
    votedFor: node.votedFor === null ? 'none' : nodeName(node.votedFor),
    log: logInWords(node.log),
    commitIndex: `${node.commitIndex}`,
    votesGranted: names(node.votesGranted),
    ...byServer('nextIndex', node.nextIndex),
    ...byServer('matchIndex', node.matchIndex),
    ...byServer('pendingResponse', node.pendingResponse),
  }),
  shared: ({ acked }) =>
    Object.fromEntries(
      acked.map((known, value) => [
        valueName(value),
        known === null ? 'not requested' : known ? 'acknowledged' : 'requested',
      ]),
    ),
  message(message) {
    const term = `term ${message.term}`;
    switch (message.type) {
      case 'RequestVoteRequest':
      case 'PreVoteRequest': {
        const { lastLogIndex, lastLogTerm } = message;
        return { kind: message.type, content: `${term}, last entry ${lastLogIndex} of term ${lastLogTerm}` };
      }
      case 'RequestVoteResponse':
      case 'PreVoteResponse':
        return { kind: message.type, content: `${term}, ${message.voteGranted ? 'granted' : 'denied'}` };
      case 'AppendEntriesRequest': {
        const { entries, prevLogIndex, prevLogTerm, commitIndex } = message;
        const after = `after entry ${prevLogIndex} of term ${prevLogTerm}`;
        return {
          kind: message.type,
          content: `${term}, ${logInWords(entries)} ${after}, commitIndex ${commitIndex}`,
        };
      }
      case 'AppendEntriesResponse':
        return {
          kind: message.type,
          content: `${term}, ${message.success ? `has entries up to ${message.matchIndex}` : 'rejected'}`,
        };
      case 'InstallSnapshotRequest': {
        const { snapshot, lastIncludedIndex, lastIncludedTerm } = message;
        const upTo = `up to entry ${lastIncludedIndex} of term ${lastIncludedTerm}`;
        return { kind: message.type, content: `${term}, ${logInWords(snapshot)} ${upTo}` };
      }
      case 'InstallSnapshotResponse':
        return { kind: message.type, content: `${term}, has entries up to ${message.lastIncludedIndex}` };
      case 'TimeoutNow':
        return { kind: message.type, content: term };
    }
  },
};

/** Number of entries at the end of a log that are shown. */
const SHOWN = 8;

/** A log with the term and the value or configuration of each entry: `[1:v1 2:{n1,n2}]`. */
export function logInWords(log: Log<Entry>): string {
  if (log.length === 0) return 'no entries';
  const from = Math.max(firstKnown(log), log.length - SHOWN + 1);
  const entries = entriesOf(log, from).map((entry) => `${entry.term}:${contentInWords(entry)}`);
  return `[${from > 1 ? `${from - 1} more, ` : ''}${entries.join(' ')}]`;
}

function contentInWords(entry: Entry): string {
  if (entry.configuration !== undefined) return configurationInWords(entry);
  return entry.value === null ? 'snapshot' : valueName(entry.value);
}

/** The server's role, for reports: "follower", "pre-candidate". */
export function roleOf({ state }: Server): string {
  return state === 'PreCandidate' ? 'pre-candidate' : state.toLowerCase();
}

/** Lists the servers' names: "n1, n3". */
export function names(servers: readonly number[], none = 'none'): string {
  return servers.map(nodeName).join(', ') || none;
}

/** Describes a vote: "a vote for n2" or "no vote". */
export function voteInWords(votedFor: number | null): string {
  return votedFor === null ? 'no vote' : `a vote for ${nodeName(votedFor)}`;
}

/** A configuration: `{n1,n2}`, with a learner `{n1,n2}+{n3}`, in joint consensus `{n1,n2}&{n2,n3}`. */
export function configurationInWords({ configuration = [], next, learners }: Partial<Configuration>): string {
  const joint = next === undefined ? '' : `&${serversInWords(next)}`;
  return `${serversInWords(configuration)}${joint}${learners === undefined ? '' : `+${serversInWords(learners)}`}`;
}

export function serversInWords(servers: readonly number[]): string {
  return `{${servers.map(nodeName).join(',')}}`;
}

export function valueName(value: number): string {
  return `v${value + 1}`;
}

export function byServer(name: string, list: readonly (number | boolean | string)[]): Record<string, string> {
  return Object.fromEntries(
    list.map((item, server) => [
      `${name}[${nodeName(server)}]`,
      typeof item === 'boolean' ? (item ? 'yes' : 'no') : `${item}`,
    ]),
  );
}
