import type { ListingAction } from '../specification.js';
import type { Defect } from './defects.js';
import type { ParallelRaftMessage } from './messages.js';
import {
  areInConflict,
  type Entry,
  isMajority,
  type Log,
  mayExecute,
  NOT_ELECTED,
  type Node,
  type Shared,
} from './node.js';
import { stepRule } from './rules.js';
import { valueName } from './words.js';

/** The size of a bounded model. */
export interface ParallelRaftBounds {
  readonly nodes: number;
  /** Number of elections. The first is that of term 1. */
  readonly terms: number;
  /** Number of values that clients request, each once. */
  readonly values: number;
  /** Length of the look-behind window. */
  readonly window: number;
}

type ParallelRaftAction = ListingAction<Node, ParallelRaftMessage, Shared>;

/** Steps that a node can take without a message. */
export function parallelRaftActions(bounds: ParallelRaftBounds, defect: Defect | undefined): ParallelRaftAction[] {
  const all = [...Array(bounds.nodes).keys()];
  const othersOf = (self: number) => all.filter((node) => node !== self);

  const askForVote: ParallelRaftAction = {
    ...stepRule('AskForVote'),
    steps(node, self, shared) {
      if (node.state === 'Leader' || shared.elections >= bounds.terms) return [];
      const { currentTerm, mergeTerm, log } = node;
      const term = currentTerm + 1;
      const candidate: Node = {
        ...{ ...node, ...NOT_ELECTED, state: 'Candidate', currentTerm: term, votedFor: self },
        ...{ votes: [self], gathered: log },
      };
      return [
        {
          node: candidate,
          sends: othersOf(self).map((to) => ({ type: 'AskForVote', from: self, to, term, mergeTerm })),
          shared: { ...shared, elections: shared.elections + 1 },
        },
      ];
    },
  };

  const mergeLogs: ParallelRaftAction = {
    ...stepRule('MergeLogs'),
    steps(node, self, shared) {
      if (node.state !== 'Candidate' || !isMajority(node.votes.length, bounds.nodes)) return [];
      const { currentTerm: term, mergeTerm: former } = node;
      const log: Log = (defect === 'no-merge' ? node.log : node.gathered).map(
        (entry): Entry => entry ?? { term, value: null, conflicts: [] },
      );
      return [
        {
          node: { ...node, ...NOT_ELECTED, state: 'Merging', mergeTerm: term, log, adopters: [self] },
          sends: othersOf(self).map((to) => ({ type: 'SendLog', from: self, to, term, log })),
          shared: { ...shared, merges: [...shared.merges, { term, former, log }] },
        },
      ];
    },
  };

  const becomeLeader: ParallelRaftAction = {
    ...stepRule('BecomeLeader'),
    steps(node, self) {
      if (node.state !== 'Merging') return [];
      if (!isMajority(node.adopters.length, bounds.nodes) && defect !== 'serves-before-merge') return [];
      const committed = node.log.map((_, place) => place + 1);
      const term = node.currentTerm;
      return [
        {
          node: { ...node, state: 'Leader', committed, holders: node.log.map(() => all) },
          ...(committed.length > 0 && {
            sends: othersOf(self).map((to) => ({ type: 'Commit', from: self, to, term, indexes: committed }) as const),
          }),
        },
      ];
    },
  };

  const clientRequest: ParallelRaftAction = {
    ...stepRule('ClientRequest'),
    steps(node, self, shared) {
      const value = shared.requested;
      if (node.state !== 'Leader' || value >= bounds.values) return [];
      const { currentTerm: term, log } = node;
      const index = log.length + 1;
      const conflicts = log.flatMap((other, place) =>
        place + 1 >= index - bounds.window && areInConflict(other?.value, value) ? [place + 1] : [],
      );
      const entry: Entry = { term, value, conflicts };
      return [
        {
          node: { ...node, log: [...log, entry], holders: [...node.holders, [self]] },
          sends: othersOf(self).map((to) => ({ type: 'SendEntry', from: self, to, term, index, entry })),
          shared: { ...shared, requested: value + 1 },
          choice: valueName(value),
        },
      ];
    },
  };

  const commitEntry: ParallelRaftAction = {
    ...stepRule('CommitEntry'),
    steps(node, self) {
      if (node.state !== 'Leader') return [];
      const { currentTerm: term, committed, holders } = node;
      return holders.flatMap((having, place) => {
        const index = place + 1;
        if (committed.includes(index) || !isMajority(having.length, bounds.nodes)) return [];
        return [
          {
            node: { ...node, committed: withIndex(committed, index) },
            sends: othersOf(self).map((to) => ({ type: 'Commit', from: self, to, term, indexes: [index] }) as const),
            choice: `entry ${index}`,
          },
        ];
      });
    },
  };

  const executeEntry: ParallelRaftAction = {
    ...stepRule('ExecuteEntry'),
    steps(node) {
      const { committed, executed, log } = node;
      return committed.flatMap((index) => {
        const entry = log[index - 1];
        if (executed.includes(index) || !entry) return [];
        const window = defect === 'ignores-window' ? log.length : bounds.window;
        const known = defect === 'ignores-conflicts' ? withoutConflicts(node) : node;
        if (!mayExecute(known, index, window)) return [];
        return [{ node: { ...node, executed: [...executed, index] }, choice: `entry ${index}` }];
      });
    },
  };

  return [askForVote, mergeLogs, becomeLeader, clientRequest, commitEntry, executeEntry];
}

function withoutConflicts(node: Node): Node {
  return { ...node, log: node.log.map((entry) => entry && { ...entry, conflicts: [] }) };
}

export function withIndex(indexes: readonly number[], ...added: readonly number[]): readonly number[] {
  return [...new Set([...indexes, ...added])].sort((left, right) => left - right);
}
