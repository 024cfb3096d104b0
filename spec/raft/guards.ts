import type { RaftGuard } from './extend.js';
import type { Envelope } from './messages.js';
import { type Entry, endOf } from './server.js';
import { roleOf } from './words.js';

// Guards that several rules share.

export const IS_LEADER: RaftGuard = {
  name: 'IsLeader',
  statement: 'The server is the leader.',
  holds: ({ state }) => state === 'Leader',
  allows: (node) => `to stay ${roleOf(node)}, because only the leader may take this step`,
};

export const IS_NOT_LEADER: RaftGuard = {
  name: 'IsNotLeader',
  statement: 'The server is not the leader.',
  holds: ({ state }) => state !== 'Leader',
  allows: () => 'to stay leader',
};

export const CURRENT_TERM: RaftGuard<Envelope> = {
  name: 'CurrentTerm',
  statement: "The message has the server's current term.",
  holds: ({ currentTerm }, { term }) => term === currentTerm,
  allows: ({ currentTerm }) => `only messages of its current term ${currentTerm}`,
};

export const TERM_ENTERED: RaftGuard<Envelope> = {
  name: 'TermEntered',
  statement: "The server has entered the message's term, or a later one.",
  holds: ({ currentTerm }, { term }) => term <= currentTerm,
};

export const UP_TO_DATE: RaftGuard<ReturnType<typeof endOf>> = {
  name: 'UpToDate',
  statement: "The candidate's log ends with a later term than the server's, or with the same term and is not shorter.",
  holds({ log }, { lastLogTerm, lastLogIndex }) {
    const own = endOf(log);
    return lastLogTerm > own.lastLogTerm || (lastLogTerm === own.lastLogTerm && lastLogIndex >= own.lastLogIndex);
  },
};

/** The parameters of an action by which a leader appends an entry. */
export interface NewEntry {
  readonly index: number;
  readonly entry: Entry;
}

export const APPENDS: readonly RaftGuard<NewEntry>[] = [
  IS_LEADER,
  {
    name: 'AppendsOwnTerm',
    statement: "The entry has the leader's term, and follows the last entry of its log.",
    holds: ({ log, currentTerm }, { index, entry }) => index === log.length + 1 && entry.term === currentTerm,
    allows: ({ log, currentTerm }) =>
      `to append entries of its own term ${currentTerm} from index ${log.length + 1} on`,
  },
];
