import type { ListingHandler } from '../specification.js';
import { withIndex } from './actions.js';
import type { Defect } from './defects.js';
import type { ParallelRaftMessage } from './messages.js';
import { NOT_ELECTED, type Node, union, withEntry, withMember } from './node.js';
import { stepRule } from './rules.js';

type ParallelRaftHandler = ListingHandler<Node, ParallelRaftMessage>;

/** Steps by which a node handles a message. It handles a message from a later term only after it has entered that term. */
export function parallelRaftHandlers(defect: Defect | undefined): ParallelRaftHandler[] {
  const updateTerm: ParallelRaftHandler = {
    ...stepRule('UpdateTerm'),
    consumes: false,
    handle(node, { term }) {
      if (term <= node.currentTerm) return undefined;
      return { node: { ...node, ...NOT_ELECTED, state: 'Follower', currentTerm: term, votedFor: null } };
    },
  };

  const handleAskForVote: ParallelRaftHandler = {
    ...stepRule('HandleAskForVote'),
    consumes: true,
    handle(node, message) {
      if (message.type !== 'AskForVote' || message.term !== node.currentTerm || node.votedFor !== null)
        return undefined;
      if (message.mergeTerm < node.mergeTerm && defect !== 'elects-stale-logs') return undefined;
      const { currentTerm: term, mergeTerm, log } = node;
      const { from: to, to: from } = message;
      return { node: { ...node, votedFor: to }, reply: { type: 'AnswerVote', from, to, term, mergeTerm, log } };
    },
  };

  const handleAnswerVote: ParallelRaftHandler = {
    ...stepRule('HandleAnswerVote'),
    consumes: true,
    handle(node, message) {
      if (message.type !== 'AnswerVote' || message.term !== node.currentTerm) return undefined;
      if (node.state !== 'Candidate') return undefined;
      const counts = message.mergeTerm === node.mergeTerm || defect === 'merges-ghosts';
      const gathered = counts ? union(node.gathered, message.log) : node.gathered;
      return { node: { ...node, votes: withMember(node.votes, message.from), gathered } };
    },
  };

  const handleSendLog: ParallelRaftHandler = {
    ...stepRule('HandleSendLog'),
    consumes: true,
    handle(node, message) {
      if (message.type !== 'SendLog' || message.term !== node.currentTerm) return undefined;
      const { term, log, from: to, to: from } = message;
      return {
        node: { ...node, ...NOT_ELECTED, state: 'Follower', mergeTerm: term, log },
        reply: { type: 'ReportEntry', from, to, term, index: 0 },
      };
    },
  };

  const handleSendEntry: ParallelRaftHandler = {
    ...stepRule('HandleSendEntry'),
    consumes: true,
    handle(node, message) {
      if (message.type !== 'SendEntry' || message.term !== node.currentTerm || node.mergeTerm !== message.term) {
        return undefined;
      }
      const { term, index, entry, from: to, to: from } = message;
      return {
        node: { ...node, log: withEntry(node.log, index, entry) },
        reply: { type: 'ReportEntry', from, to, term, index },
      };
    },
  };

  const handleReportEntry: ParallelRaftHandler = {
    ...stepRule('HandleReportEntry'),
    consumes: true,
    handle(node, message) {
      if (message.type !== 'ReportEntry' || message.term !== node.currentTerm) return undefined;
      const { index, from } = message;
      if (node.state === 'Merging' && index === 0) {
        return { node: { ...node, adopters: withMember(node.adopters, from) } };
      }
      if (node.state !== 'Leader' || index === 0) return undefined;
      const holders = node.holders.map((having, place) => (place === index - 1 ? withMember(having, from) : having));
      return { node: { ...node, holders } };
    },
  };

  const handleCommit: ParallelRaftHandler = {
    ...stepRule('HandleCommit'),
    consumes: true,
    handle(node, message) {
      if (message.type !== 'Commit' || message.term !== node.currentTerm || node.mergeTerm !== message.term) {
        return undefined;
      }
      return { node: { ...node, committed: withIndex(node.committed, ...message.indexes) } };
    },
  };

  return [
    ...[updateTerm, handleAskForVote, handleAnswerVote, handleSendLog],
    ...[handleSendEntry, handleReportEntry, handleCommit],
  ];
}
