import type { NodeId } from '../../../core/kernel/ids.js';
import { KnownLog } from './known-log.js';
import { ANY_RANGE, contains, describeRange, hull, type Range } from './range.js';

export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

/** Maximum number of states kept for one node. If there are more, they are merged into one that covers them all. */
const MOST = 12;

/**
 * A state that a node may be in, given its trace so far. If the trace is ambiguous, a node has several possible states.
 * Within one state, a variable may be a range or unknown. Immutable.
 */
export interface PossibleState {
  readonly roles: readonly Role[];
  readonly term: Range;
  /** Null if the node has not voted in its term; undefined if its vote is unknown. */
  readonly vote: NodeId | null | undefined;
  readonly log: KnownLog;
  readonly commit: Range;
  readonly applied: Range;
  /** Whether the node may still append the entries, or install the snapshot, of the last message. */
  readonly pending: boolean;
}

export const ROLES: readonly Role[] = ['follower', 'pre-candidate', 'candidate', 'leader'];

/** The state in which nothing is known. It covers every other state. */
export const UNKNOWN_STATE: PossibleState = {
  roles: ROLES,
  term: ANY_RANGE,
  vote: undefined,
  log: KnownLog.unknown,
  commit: ANY_RANGE,
  applied: ANY_RANGE,
  pending: false,
};

export const isSurelyLeader = ({ roles }: PossibleState) => roles.every((role) => role === 'leader');

/** Drops states that another one covers, and merges the rest if there are too many. */
export function mergeStates(states: readonly PossibleState[]): readonly PossibleState[] {
  if (states.length === 1) return states;
  const kept: PossibleState[] = [];
  for (const state of states) {
    if (kept.some((other) => covers(other, state))) continue;
    for (let position = kept.length - 1; position >= 0; position--) {
      if (covers(state, kept[position] as PossibleState)) kept.splice(position, 1);
    }
    kept.push(state);
  }
  return kept.length <= MOST ? kept : [kept.reduce(joined)];
}

function covers(wide: PossibleState, narrow: PossibleState): boolean {
  return (
    contains(wide.term, narrow.term) &&
    contains(wide.commit, narrow.commit) &&
    contains(wide.applied, narrow.applied) &&
    (wide.pending || !narrow.pending) &&
    (wide.vote === undefined || wide.vote === narrow.vote) &&
    narrow.roles.every((role) => wide.roles.includes(role)) &&
    wide.log.covers(narrow.log)
  );
}

function joined(left: PossibleState, right: PossibleState): PossibleState {
  return {
    roles: ROLES.filter((role) => left.roles.includes(role) || right.roles.includes(role)),
    term: hull(left.term, right.term),
    vote: left.vote === right.vote ? left.vote : undefined,
    log: left.log.common(right.log),
    commit: hull(left.commit, right.commit),
    applied: hull(left.applied, right.applied),
    pending: left.pending || right.pending,
  };
}

/** Describes what is known of a state: "follower in term 3, vote for n1, log to index 7, commit index 5". */
function describe({ roles, term, vote, log, commit, applied }: PossibleState): string {
  const ifKnown = (name: string, range: Range) => !contains(range, ANY_RANGE) && `${name} ${describeRange(range)}`;
  const standing = [roles.length < ROLES.length && roles.join(' or '), ifKnown('in term', term)].filter(Boolean);
  const details = [
    vote !== undefined && (vote === null ? 'no vote' : `vote for ${vote}`),
    ifKnown('log to index', log.lastIndex),
    ifKnown('commit index', commit),
    applied.from > 0 && `applied ${describeRange(applied)}`,
  ].filter(Boolean);
  if (standing.length > 0) return [standing.join(' '), ...details].join(', ');
  return details.length > 0 ? `in a state with ${details.join(', ')}` : 'in a state that the trace does not show';
}

/** The states of a node before a step: "it was …", "it was in one of 2 states: …; or …". */
export function describeStates(states: readonly PossibleState[]): string {
  const described = [...new Set(states.map(describe))];
  return described.length === 1
    ? `it was ${described[0]}`
    : `it was in one of ${described.length} states: ${described.slice(0, 3).join('; or ')}`;
}
