import { nodeName } from '../specification.js';
import { type Change, each, extend, type RaftAction, type RaftHandler, type Setting } from './extend.js';
import { IS_NOT_LEADER, UP_TO_DATE } from './guards.js';
import type { Envelope, RaftMessage, RequestVoteRequest } from './messages.js';
import { isQuorumOf, quorumInWords } from './quorums.js';
import type { RaftSpecification } from './raft.js';
import { renamedServers } from './renaming.js';
import { ascending, endOf, peersOf, type Server } from './server.js';
import { names } from './words.js';

export interface PreVoteVariables {
  /** Only for a pre-candidate: the servers that granted it a pre-vote, in ascending order. */
  readonly preVotesGranted: readonly number[];
}

export interface PreVoteRequest extends Envelope {
  readonly type: 'PreVoteRequest';
  /** The term in which the sender would be a candidate: its own term plus 1. */
  readonly term: number;
  readonly lastLogTerm: number;
  readonly lastLogIndex: number;
}

export interface PreVoteResponse extends Envelope {
  readonly type: 'PreVoteResponse';
  /** The term of the request if the pre-vote is granted, otherwise the voter's own term. */
  readonly term: number;
  readonly voteGranted: boolean;
}

/**
 * PreVote (thesis §9.6): a server starts an election only after a quorum has said that it would vote for the server.
 * This feature also lets servers that hear from a leader ignore candidates (thesis §4.2.3). Because the model has no
 * clocks, they may do so at any time.
 */
export function preVote(base: RaftSpecification, { bounds, defect }: Setting): RaftSpecification {
  const askPreVotes: RaftAction = {
    name: 'PreVote',
    section: 'thesis §9.6',
    statement:
      'Before an election, a server asks the others whether they would vote for it. This changes no term and no vote.',
    choices: (_node, _self, { elections }) => (elections < bounds.elections ? [{}] : []),
    guards: [IS_NOT_LEADER],
    effect(node, _, { self, sends }) {
      node.state = 'PreCandidate';
      node.preVotesGranted = [self];
      for (const to of peersOf(node, self)) {
        sends.push({ type: 'PreVoteRequest', from: self, to, term: node.currentTerm + 1, ...endOf(node.log) });
      }
    },
  };

  const handlePreVoteRequest: RaftHandler<PreVoteRequest> = {
    name: 'HandlePreVoteRequest',
    section: 'thesis §9.6',
    statement:
      'A server grants a pre-vote for a later term if the log of the sender is at least as up-to-date as its own. Its state does not change.',
    on: ['PreVoteRequest'],
    guards: [],
    conditions: [
      {
        name: 'AsksLaterTerm',
        statement: "The request is for a later term than the server's.",
        holds: ({ currentTerm }, { term }) => term > currentTerm,
      },
      UP_TO_DATE,
    ],
    effect({ currentTerm }, { from, term }, { self, unmet, sends }) {
      sends.push({
        type: 'PreVoteResponse',
        from: self,
        to: from,
        term: unmet ? currentTerm : term,
        voteGranted: !unmet,
      });
    },
  };

  const handlePreVoteResponse: RaftHandler<PreVoteResponse> = {
    name: 'HandlePreVoteResponse',
    section: 'thesis §9.6',
    statement: 'A pre-candidate records who would vote for it in the next term.',
    on: ['PreVoteResponse'],
    guards: [
      {
        name: 'GrantsNextTerm',
        statement: 'The server is a pre-candidate, and the response grants a pre-vote for its next term.',
        holds: ({ state, currentTerm }, { voteGranted, term }) =>
          voteGranted && state === 'PreCandidate' && term === currentTerm + 1,
      },
    ],
    effect(node, { from }) {
      node.preVotesGranted = ascending([...new Set([...(node.preVotesGranted ?? []), from])]);
    },
  };

  const ignoreVoteRequest: RaftHandler<RequestVoteRequest | PreVoteRequest> = {
    name: 'IgnoreVoteRequest',
    section: 'thesis §4.2.3',
    statement: 'A leader, or a server that hears from a leader, may deny its vote without entering the later term.',
    on: ['RequestVoteRequest', 'PreVoteRequest'],
    guards: [
      {
        name: 'NotEarlierTerm',
        statement: "The request is for the server's term or a later one.",
        holds: ({ currentTerm }, { term }) => term >= currentTerm,
      },
    ],
    effect({ currentTerm: term }, request, { self, sends }) {
      const type = request.type === 'PreVoteRequest' ? 'PreVoteResponse' : 'RequestVoteResponse';
      sends.push({ type, from: self, to: request.from, term, voteGranted: false });
    },
  };

  const campaign: Change = {
    guards: [
      {
        name: 'HasPreVotes',
        statement: 'A quorum has granted the server its pre-vote, or the leader has told the server to campaign.',
        holds: mayCampaign,
        allows: (node) =>
          `to campaign in term ${node.currentTerm + 1} only with the pre-votes of ${quorumInWords(node)}; it had pre-votes from ${names(node.preVotesGranted ?? [], 'nobody')}`,
      },
    ],
    effect(node) {
      if (defect === 'pre-votes-count-as-votes') node.votesGranted = node.preVotesGranted ?? [];
      node.preVotesGranted = NOBODY;
    },
  };

  const enterTerm: Change<RaftMessage> = {
    ...FORGETS_PRE_VOTES,
    guards: [
      {
        name: 'TermHasBegun',
        statement:
          'The message is not a pre-vote request or a granted pre-vote. Those messages carry the term of a future election.',
        holds: (_, message) =>
          message.type !== 'PreVoteRequest' && !(message.type === 'PreVoteResponse' && message.voteGranted),
      },
    ],
  };

  return extend(base, {
    restarted: () => ({ preVotesGranted: NOBODY }),
    actions: [askPreVotes],
    handlers: [handlePreVoteRequest, handlePreVoteResponse, ignoreVoteRequest],
    changes: {
      RequestVote: campaign,
      UpdateTerm: enterTerm,
      ...each(base, ['RejectAppendEntriesRequest', 'AcceptAppendEntriesRequest'], FORGETS_PRE_VOTES),
    },
    sentOnce: ({ type }) => type === 'PreVoteRequest',
    invariants: [
      {
        name: 'PreVoteRaisesNoTerm',
        section: 'thesis §9.6',
        statement: 'Only an election begins a new term; a request for pre-votes never does.',
        violation({ nodes, shared }) {
          const term = Math.max(...nodes.map(({ currentTerm }) => currentTerm));
          if (term <= 1 + shared.elections) return undefined;
          return `a server is in term ${term}, but there were only ${shared.elections} elections since term 1`;
        },
      },
    ],
    stepInvariants: [
      {
        name: 'PreVoteQuorum',
        section: 'thesis §9.6',
        statement: 'A server starts an election only with the pre-votes of a quorum.',
        violation(before, after, self) {
          const campaigns = after.state === 'Candidate' && after.currentTerm > before.currentTerm;
          if (!campaigns || mayCampaign(before)) return undefined;
          return `${nodeName(self)} started an election in term ${after.currentTerm} with the pre-votes of ${names(before.preVotesGranted ?? [])}`;
        },
      },
    ],
    renamed: { node: ({ preVotesGranted = [] }, to) => ({ preVotesGranted: renamedServers(preVotesGranted, to) }) },
    words: { node: ({ preVotesGranted = [] }) => ({ preVotesGranted: names(preVotesGranted) }) },
  });
}

const NOBODY: readonly number[] = [];

const FORGETS_PRE_VOTES: Change = {
  effect(node) {
    if (node.state !== 'PreCandidate') node.preVotesGranted = NOBODY;
  },
};

function mayCampaign(node: Server): boolean {
  const { state, preVotesGranted = [], toldToCampaign = false } = node;
  return toldToCampaign || (state === 'PreCandidate' && isQuorumOf(node, (server) => preVotesGranted.includes(server)));
}
