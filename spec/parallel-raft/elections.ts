import { appended, firstKnown } from '../log.js';
import { nodeName } from '../specification.js';
import { type Entry, entriesAfter, sameEntry, union, upTo } from './entries.js';
import { ALL, type AnswerVote, type AskForVote, type Message, send } from './messages.js';
import {
  type Acts,
  FOLLOWER,
  type Handles,
  IN_TERM,
  IS_NOT_ELECTED,
  isMajority,
  type Node,
  type Setting,
} from './node.js';
import { entryName } from './words.js';

/** The steps from the start of an election until the new leader serves requests. */
export function elections({ nodes, terms = 0, features = [], defect }: Setting) {
  const stepsDown = features.includes('step-downs');

  const askForVote: Acts = {
    name: 'AskForVote',
    section: 'Raft §5.2',
    statement: 'A node enters the next term as a candidate, votes for itself and asks the others for their votes.',
    choices: (_node, _self, shared) => (shared.elections < terms ? [{}] : []),
    guards: [IS_NOT_ELECTED],
    effect(node, _, { self, sends }) {
      const term = node.currentTerm + 1;
      const ask = { term, mergeTerm: node.mergeTerm, completeTo: node.log.length };
      Object.assign(node, FOLLOWER, { state: 'Candidate', currentTerm: term, votedFor: self, votes: [self] });
      send(sends, { type: 'AskForVote', from: self, to: ALL, ...ask }, nodes);
    },
    note: (shared) => ({ ...shared, elections: shared.elections + 1 }),
  };

  /** The entries of a candidate's merged log, from its own log's first hole onwards. Returns at most `atMost`. */
  function merged({ log, beyond, gathered, currentTerm: term }: Node, atMost = Number.POSITIVE_INFINITY): Entry[] {
    const known = defect === 'no-merge' ? beyond : union(beyond, gathered);
    const byIndex = new Map(known.map((entry) => [entry.index, entry]));
    const length = Math.max(0, (known.at(-1)?.index ?? 0) - log.length) + 1;
    return Array.from({ length: Math.min(length, atMost) }, (_, position) => {
      const index = log.length + 1 + position;
      return byIndex.get(index) ?? { index, term, digest: 0, touches: [], conflicts: [] };
    });
  }

  /**
   * Describes the entry that the merged log must have at the first index where `entries` differs from it. Undefined if
   * they match.
   */
  function mergeError(node: Node, { entries }: { readonly entries: readonly Entry[] }): string | undefined {
    const due = merged(node, entries.length + 1);
    const position = [...entries, undefined].findIndex((entry, at) => !sameEntry(entry, due[at]));
    return position < 0 ? undefined : `${entryName(due[position])} at index ${node.log.length + 1 + position}`;
  }

  const mergeLogs: Acts<{ readonly voters: readonly number[]; readonly entries: readonly Entry[] }> = {
    name: 'MergeLogs',
    section: '§4.3, CE',
    statement: 'A candidate with the votes of a majority merges their logs with its own.',
    choices: (node) => [{ voters: node.votes, entries: merged(node) }],
    guards: [
      {
        name: 'HasMajority',
        statement: 'The node is a candidate, and a majority has voted for it.',
        holds: ({ votes }, { voters }) => isMajority(votes.filter((voter) => voters.includes(voter)).length, nodes),
        allows: ({ votes }) =>
          `to merge with the votes of a majority; it has ${votes.map(nodeName).join(', ') || 'none'}`,
      },
      {
        name: 'IsMerged',
        statement: 'The log has the entries of the node and its voters, a no-op in each hole, and a no-op at its end.',
        holds: (node, merge) => mergeError(node, merge) === undefined,
        allows: (node, merge) => `to have ${mergeError(node, merge)} of its merged log`,
      },
    ],
    effect(node, { entries }) {
      const log = appended(node.log, entries);
      Object.assign(node, FOLLOWER, { state: 'Merging', mergeTerm: node.currentTerm, log, beyond: [] });
      node.mergedTo = log.length;
      node.reported = Array(nodes).fill(upTo(0));
    },
  };

  const becomeLeader: Acts = {
    name: 'BecomeLeader',
    section: '§4.3',
    statement: 'An elected node begins to serve clients after the merge stage.',
    guards: [
      { name: 'IsMerging', statement: 'The node has merged logs.', holds: ({ state }) => state === 'Merging' },
      {
        name: 'MergeIsExecuted',
        statement: 'The merged log of the node is committed and executed.',
        holds: ({ executed, mergedTo }) => executed.to >= mergedTo || defect === 'serves-before-merge',
        allows: ({ mergedTo }) => `to serve once its merged log, which ends at ${mergedTo}, is committed and executed`,
      },
    ],
    effect(node) {
      node.state = 'Leader';
    },
  };

  const stepDown: Acts = {
    name: 'StepDown',
    section: 'Raft thesis §6.2',
    statement: 'A node may become a follower at any time.',
    choices: ({ state }) => (stepsDown && state !== 'Follower' ? [{}] : []),
    guards: [],
    effect: (node) => Object.assign(node, FOLLOWER),
  };

  const reject: Acts<Message> = {
    name: 'Reject',
    section: 'Raft §5.1',
    statement: 'A node may reject any request. The answer carries its term.',
    choices: ({ currentTerm: term }, self) => (stepsDown ? [{ type: 'Rejection', from: self, to: ALL, term }] : []),
    guards: [
      {
        name: 'ReachedTerm',
        statement: 'The node has reached the term that it reports.',
        holds: ({ currentTerm }, { term }) => term <= currentTerm,
      },
    ],
    effect: (_node, rejection, { sends }) => send(sends, rejection, nodes),
  };

  const updateTerm: Handles<Message> = {
    name: 'UpdateTerm',
    section: 'Raft §5.1',
    statement: 'A node that sees a later term enters it, as a follower that has not voted.',
    consumes: false,
    guards: [
      {
        name: 'IsLater',
        statement: 'The message has a later term than the node.',
        holds: ({ currentTerm }, { term }) => term > currentTerm,
        allows: () => 'only to enter a later term that it saw in a message',
      },
    ],
    effect: (node, { term }) => Object.assign(node, FOLLOWER, { currentTerm: term, votedFor: null }),
  };

  const handleAskForVote: Handles<AskForVote> = {
    name: 'HandleAskForVote',
    section: 'Raft §5.2, CE',
    statement:
      'A node grants its vote. It also sends its entries if it has adopted the same merged log as the candidate.',
    on: ['AskForVote'],
    guards: [
      IN_TERM,
      {
        name: 'HasNotVoted',
        statement: 'The node has voted for no other candidate in this term.',
        holds: ({ votedFor }, { from }) => votedFor === null || votedFor === from,
        allows: ({ votedFor }) => `to vote only for ${nodeName(votedFor as number)} in this term`,
      },
      {
        name: 'MayLead',
        statement:
          'The candidate has a later merged log than the node. Or both have the same merged log, and the candidate has every entry that the node has dropped.',
        holds: ({ mergeTerm, log }, ask) =>
          ask.mergeTerm > mergeTerm ||
          (ask.mergeTerm === mergeTerm && ask.completeTo >= firstKnown(log) - 1) ||
          defect === 'elects-stale-logs',
        allows: ({ mergeTerm }, ask) =>
          `to vote for a candidate that is up to date with the merged log of term ${mergeTerm}; this candidate had the merged log of term ${ask.mergeTerm} and entries up to ${ask.completeTo}`,
      },
    ],
    effect(node, { from, term, mergeTerm, completeTo }, { self, sends }) {
      const counts = mergeTerm === node.mergeTerm || defect === 'merges-ghosts';
      node.votedFor = from;
      sends.push({
        type: 'AnswerVote',
        from: self,
        to: from,
        term,
        entries: counts ? entriesAfter(node, completeTo) : [],
      });
    },
  };

  const handleAnswerVote: Handles<AnswerVote> = {
    name: 'HandleAnswerVote',
    section: 'Raft §5.2',
    statement: 'A candidate counts a vote, and keeps the entries of the voter.',
    on: ['AnswerVote'],
    guards: [
      IN_TERM,
      { name: 'IsCandidate', statement: 'The node is a candidate.', holds: ({ state }) => state === 'Candidate' },
    ],
    effect(node, { from, entries }) {
      node.votes = [...new Set([...node.votes, from])].sort((left, right) => left - right);
      node.gathered = union(node.gathered, entries);
    },
  };

  return {
    actions: [askForVote, mergeLogs, becomeLeader, stepDown, reject],
    handlers: [updateTerm, handleAskForVote, handleAnswerVote],
  };
}
