import type { Defect } from './defects.js';
import { extend, without } from './extend.js';
import { FEATURES, type Feature } from './features.js';
import { type RaftSpecification, raft } from './raft.js';
import { rejoin } from './rejoin.js';

/** What the check of a trace must know about the servers that recorded it. */
export interface TracedServers {
  readonly servers: number;
  /** Whether servers ask for pre-votes before they campaign (thesis §9.6). */
  readonly preVote: boolean;
  /** How long a lease lasts by the leader's clock (thesis §6.4.1). Default: its length is not checked. */
  readonly lease?: number | undefined;
}

/** Raft with all its features, for traces. All servers vote at first, and the first term is 0. */
export function tracedRaft(traced: TracedServers, defect?: Defect): RaftSpecification {
  const { servers, preVote, lease = Number.POSITIVE_INFINITY } = traced;
  const features = Object.keys(FEATURES) as Feature[];
  const bounds = { servers, members: servers, elections: 0, values: 0, restarts: 0 };
  const whole = raft({ ...bounds, features, lease, stateHashes: true }, defect);
  const nodes = whole.initial.nodes.map((node) => ({
    ...node,
    currentTerm: 0,
    disk: { currentTerm: 0, votedFor: null, log: node.log, snapshotIndex: 0 },
  }));
  const fresh = rejoin({ ...whole, initial: { ...whole.initial, nodes } });
  return preVote ? fresh : withoutPreVotes(fresh);
}

/**
 * Disables pre-votes but keeps the feature, because it also lets servers ignore candidates, which servers without
 * pre-votes may do too.
 */
function withoutPreVotes(base: RaftSpecification): RaftSpecification {
  const switchedOn = {
    name: 'PreVotesOn',
    statement: 'The servers ask for pre-votes.',
    holds: () => false,
    allows: () => 'to campaign without pre-votes, which are switched off',
  };
  const changed = extend(without(base, 'HasPreVotes'), { changes: { PreVote: { guards: [switchedOn] } } });
  return { ...changed, stepInvariants: changed.stepInvariants.filter(({ name }) => name !== 'PreVoteQuorum') };
}
