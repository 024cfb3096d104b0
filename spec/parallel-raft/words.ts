import { entriesOf } from '../log.js';
import { nodeName, type Renaming, type Words } from '../specification.js';
import type { Entry, Indexes } from './entries.js';
import type { Message } from './messages.js';
import type { Node, Shared } from './node.js';

export const WORDS: Words<Node, Message, Shared> = {
  node: (node) => ({
    state: node.state,
    currentTerm: `${node.currentTerm}`,
    votedFor: node.votedFor === null ? 'none' : nodeName(node.votedFor),
    mergeTerm: `${node.mergeTerm}`,
    log: entriesInWords([...entriesOf(node.log), ...node.beyond]),
    snapshotIndex: `${node.snapshotIndex}`,
    committed: indexesInWords(node.committed),
    executed: indexesInWords(node.executed),
    votes: node.votes.map(nodeName).join(', ') || 'none',
    gathered: entriesInWords(node.gathered),
    reported: node.reported.map((held, peer) => `${nodeName(peer)}: ${indexesInWords(held)}`).join('; ') || 'none',
  }),
  shared: () => ({}),
  message(message) {
    const parts = [
      `term ${message.term}`,
      'mergeTerm' in message &&
        `has the merged log of term ${message.mergeTerm} and entries up to ${message.completeTo}`,
      'snapshot' in message && message.snapshot && `a snapshot up to ${message.snapshot.length}`,
      'entries' in message && entriesInWords(message.entries),
      'committed' in message && `committed: ${indexesInWords(message.committed)}`,
      'held' in message && `has ${indexesInWords(message.held)}`,
    ];
    return { kind: message.type, content: parts.filter(Boolean).join(', ') };
  },
};

/** Permutes the nodes in the variables and messages. */
export const RENAMED: Renaming<Node, Message, Shared> = {
  node: (node, to) => ({
    ...node,
    votedFor: node.votedFor === null ? null : (to[node.votedFor] as number),
    votes: node.votes.map((voter) => to[voter] as number).sort((left, right) => left - right),
    reported: node.reported.map((_, peer) => node.reported[to.indexOf(peer)] as Indexes),
  }),
  message: (message, to) => ({ ...message, from: to[message.from] as number, to: to[message.to] as number }),
  shared: (shared) => shared,
};

/** Joins the items with commas, and truncates a list of more than 8. */
export function listed(items: readonly (string | number)[]): string {
  return items.length > 8 ? `${items.slice(0, 8).join(', ')} and ${items.length - 8} more` : items.join(', ');
}

/** Describes a set of indexes: "1 to 4, 6". */
export function indexesInWords({ to, beyond }: Indexes): string {
  return listed([...(to > 1 ? [`1 to ${to}`] : to === 1 ? [1] : []), ...beyond]) || 'none';
}

/** Describes entries with their indexes: "[1: a no-op of term 1, 3: v2 of term 1]". */
export function entriesInWords(entries: readonly Entry[]): string {
  return entries.length === 0
    ? 'no entries'
    : `[${listed(entries.map((each) => `${each.index}: ${entryName(each)}`))}]`;
}

export function entryName(entry: Entry | undefined): string {
  if (entry === undefined) return 'nothing';
  return `${entry.digest === 0 ? 'a no-op' : `v${entry.digest}`} of term ${entry.term}`;
}
