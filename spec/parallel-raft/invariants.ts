import { entriesOf, firstDifference } from '../log.js';
import { type Invariant, nodeName, type StepInvariant } from '../specification.js';
import { areInConflict, entryOf, has, held, type Indexes, sameEntry } from './entries.js';
import type { Message } from './messages.js';
import { isElected, isMajority, type Node, type Shared } from './node.js';
import { entryName } from './words.js';

export const INVARIANTS: readonly Invariant<Node, Shared>[] = [
  {
    name: 'ElectionSafety',
    section: 'Raft §5.2',
    statement: 'A term has at most one leader.',
    violation: ofPairs((one, other, first, second) => {
      if (one.currentTerm !== other.currentTerm || !isElected(one) || !isElected(other)) return undefined;
      return `${first} and ${second} were both elected in term ${one.currentTerm}`;
    }),
  },
  {
    name: 'LogMatching',
    section: 'CE',
    statement: 'Logs that continue the same merged log never have different entries at the same index.',
    violation: ofPairs((one, other, first, second) => {
      const index = one.mergeTerm === other.mergeTerm ? difference(one, other, held(one), held(other)) : undefined;
      return index === undefined ? undefined : `${first} and ${second} have different entries at index ${index}`;
    }),
  },
  {
    name: 'MergedByMajority',
    section: '§4.3',
    statement: 'A majority has adopted the merged log of a leader, or a later merged log.',
    violation({ nodes }) {
      for (const [position, { state, currentTerm }] of nodes.entries()) {
        const adopters = nodes.filter(({ mergeTerm }) => mergeTerm >= currentTerm).length;
        if (state !== 'Leader' || isMajority(adopters, nodes.length)) continue;
        return `${nodeName(position)} leads term ${currentTerm}, but its merged log is on only ${adopters} of ${nodes.length} nodes`;
      }
      return undefined;
    },
  },
  {
    name: 'StateMachineSafety',
    section: '§4.4',
    statement: 'Two nodes never execute different entries at the same index.',
    violation: ofPairs((one, other, first, second) => {
      const index = difference(one, other, one.executed, other.executed);
      if (index === undefined) return undefined;
      return `at index ${index}, ${first} executed ${entryName(entryOf(one, index))}, and ${second} ${entryName(entryOf(other, index))}`;
    }),
  },
  {
    name: 'LeaderCompleteness',
    section: '§4.3',
    statement: 'An elected node has every entry that was committed in earlier terms.',
    violation: ofPairs((leader, other, first, second) => {
      // Skip a node that is in a later term than the leader. An old leader need not have entries that were committed
      // after its term.
      if (!isElected(leader) || other.currentTerm > leader.currentTerm) return undefined;
      const index = difference(other, leader, other.committed, held(other));
      if (index === undefined) return undefined;
      return `${first} was elected in term ${leader.currentTerm} without ${entryName(entryOf(other, index))} at index ${index}, which ${second} knows to be committed`;
    }),
  },
];

export const STEP_INVARIANTS: readonly StepInvariant<Node, Message>[] = [
  {
    name: 'NoGhosts',
    section: 'CE',
    statement:
      'An entry that was left out of a merged log never appears in a later merged log, even if a node still has the entry.',
    violation({ state, log, mergeTerm }, after, self) {
      if (state !== 'Candidate' || !isElected(after)) return undefined;
      // Look for an entry of an older term beyond the candidate's own log. The candidate had the whole previous merged
      // log, so that merge must have left such an entry out.
      const ghost = entriesOf(after.log, log.length + 1).find(({ term }) => term < mergeTerm);
      return (
        ghost &&
        `${nodeName(self)} merged ${entryName(ghost)} at index ${ghost.index}, which the merged log of term ${mergeTerm} had left out`
      );
    },
  },
  {
    name: 'ConflictsInOrder',
    section: '§4.2',
    statement: 'Every node executes entries that are in conflict in the order of the log.',
    violation({ executed, log }, after, self) {
      if (executed.beyond.length === 0 || executed === after.executed || log !== after.log) return undefined;
      const { to, beyond } = after.executed;
      const entry = entryOf(
        after,
        to > executed.to ? executed.to + 1 : (beyond.find((at, position) => at !== executed.beyond[position]) ?? 0),
      );
      const early = executed.beyond.find((index) => {
        const other = entry && index > entry.index && entryOf(after, index);
        return other && areInConflict(entry, other);
      });
      return early === undefined ? undefined : `${nodeName(self)} executed entry ${early} before entry ${entry?.index}`;
    },
  },
];

/** Builds an invariant that tries `violation` on every ordered pair of nodes, and returns the first violation. */
function ofPairs(
  violation: (one: Node, other: Node, oneName: string, otherName: string) => string | undefined,
): Invariant<Node, Shared>['violation'] {
  return ({ nodes }) => {
    for (const [first, one] of nodes.entries()) {
      for (const [second, other] of nodes.entries()) {
        const found = first === second ? undefined : violation(one, other, nodeName(first), nodeName(second));
        if (found !== undefined) return found;
      }
    }
    return undefined;
  };
}

/**
 * Finds an index that is in both `some` and `others`, and at which `other` lacks the entry that `one` has. A forgotten
 * entry matches anything.
 */
function difference(one: Node, other: Node, some: Indexes, others: Indexes): number | undefined {
  const differs = (index: number): boolean => {
    const [entry, counterpart] = [entryOf(one, index), entryOf(other, index)];
    if (entry === undefined || !has(some, index) || !has(others, index)) return false;
    return counterpart === undefined ? index > other.log.length : !sameEntry(entry, counterpart);
  };
  const end = Math.min(some.to, others.to);
  return firstDifference(one.log, other.log, end, sameEntry) ?? [...some.beyond, ...others.beyond].find(differs);
}
