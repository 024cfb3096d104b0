import { type Draft, nodeName } from '../specification.js';
import type { Commit, Prepare } from './messages.js';
import { type Certificate, type Decision, itemAt, type Replica, type Slot, withItem, withMember } from './replica.js';
import { isTraitor, primaryIn, type Setting } from './setting.js';
import { followWith, multicastVote, type PbftAction, type PbftGuard, type PbftHandler } from './step.js';
import { requestName } from './words.js';

/** The view in which a replica takes part. Between its VIEW-CHANGE and the NEW-VIEW, it takes part in none. */
export function votingView({ defect }: Setting, { view, active }: Replica): number | undefined {
  if (active) return view;
  return defect === 'votes-after-view-change' ? view - 1 : undefined;
}

export function inItsView(setting: Setting): PbftGuard<{ readonly view: number }> {
  return {
    name: 'InItsView',
    statement: 'The replica has entered this view, and has not left it.',
    holds: (node, { view }) => view === votingView(setting, node),
    allows: ({ active, view }, step) =>
      active ? `only steps of view ${view}, not of view ${step.view}` : `nothing before view ${view} begins`,
  };
}

/**
 * The paper's predicate prepared(m, v, n, i): whether `votes` PREPAREs from other honest replicas are enough. The
 * traitors' PREPAREs are counted in addition, and so is the replica's own if it is a backup.
 */
export function isPrepared(setting: Setting, self: number, view: number, votes: number): boolean {
  const { bounds, quorums } = setting;
  const primary = primaryIn(setting, view);
  const isPrimaryAmong = primary === self || isTraitor(setting, primary);
  return votes + 1 + bounds.traitors.length - (isPrimaryAmong ? 1 : 0) >= quorums.prepares;
}

/**
 * The paper's predicate committed-local(m, v, n, i), for a prepared request: whether `votes` COMMITs from other honest
 * replicas are enough. The replica's own COMMIT and those of all traitors are counted in addition.
 */
export function isCommitted({ bounds, quorums }: Setting, votes: number): boolean {
  return votes + 1 + bounds.traitors.length >= quorums.quorum;
}

/**
 * Lists the replica's accepted requests of its current view, as choices for the actions `Prepared` and
 * `CommittedLocal`.
 */
export function slotsOf(setting: Setting, node: Replica): Certificate[] {
  const view = votingView(setting, node) ?? node.view;
  return node.slots.map(({ sequence, digest }) => ({ sequence, view, digest }));
}

/** Queues a request for execution. Only in a stepwise model is a second decision for the same sequence number kept. */
export function decide({ bounds }: Setting, node: Draft<Replica>, decision: Decision): void {
  const { sequence, digest, view } = decision;
  const isSame = (other: Decision): boolean =>
    !bounds.stepwise || (other.digest === digest && (other.view === null) === (view === null));
  if (sequence <= node.executed.length || itemAt(node.committed, sequence, isSame)) return;
  node.committed = withItem(node.committed, { sequence, view, digest }, isSame);
}

const sameDigest: PbftGuard<Certificate> = {
  name: 'SameDigest',
  statement: 'The digest is the one that the replica accepted.',
  holds: ({ slots }, { sequence, digest }) => itemAt(slots, sequence)?.digest === digest,
  allows: ({ slots }, { sequence, digest }) =>
    `only digest ${requestName(itemAt(slots, sequence)?.digest ?? null)}, which it had accepted, not ${requestName(digest)}`,
};

function inPhase(name: string, phase: Slot['phase'], statement: string): PbftGuard<Certificate> {
  return {
    name,
    statement,
    holds: ({ slots }, { sequence }) => itemAt(slots, sequence)?.phase === phase,
    allows({ slots }, { sequence }) {
      const own = itemAt(slots, sequence)?.phase;
      if (own === undefined) return 'nothing, because it had accepted no pre-prepare at that sequence number';
      return `nothing, because it had ${own === 'pre-prepared' ? 'not prepared' : `already ${own}`} this request`;
    },
  };
}

const isAccepted = inPhase(
  'IsAccepted',
  'pre-prepared',
  'The replica has accepted the request, and not prepared it yet.',
);
const isPreparedHere = inPhase(
  'IsPrepared',
  'prepared',
  'The replica has prepared the request, and not committed it yet.',
);

const isNewVote: PbftGuard<Prepare | Commit> = {
  name: 'IsNewVote',
  statement: 'The vote is from another replica, and was not counted before.',
  holds: (node, { sequence, from }, self) => from !== self && !votesAt(node, sequence).includes(from),
};

function votesAt({ slots }: Replica, sequence: number): readonly number[] {
  return itemAt(slots, sequence)?.votes ?? [];
}

export interface VoteRules {
  readonly prepared: PbftAction<Certificate>;
  readonly committedLocal: PbftAction<Certificate>;
  readonly handlers: readonly PbftHandler[];
}

/** The rules of §4.2 by which replicas count votes, and move a request to its next phase once they have enough. */
export function voteRules(setting: Setting): VoteRules {
  const { defect, quorums } = setting;
  const inView = inItsView(setting);
  const ofSlots = {
    choices: (node: Replica) => slotsOf(setting, node),
    label: ({ sequence }: Certificate) => `for ${sequence}`,
  };
  const hasPrepares = (node: Replica, { view, sequence }: Certificate, self: number): boolean =>
    isPrepared(setting, self, view, votesAt(node, sequence).length);

  const prepared: PbftAction<Certificate> = {
    name: 'Prepared',
    section: '§4.2',
    statement: 'Once a request is prepared, the replica keeps its certificate and multicasts a COMMIT.',
    ...ofSlots,
    guards: [
      ...[inView, isAccepted, sameDigest],
      {
        name: 'HasPrepares',
        statement: 'The replica has matching PREPAREs from enough backups to form a quorum, counting the primary.',
        holds: (node, request, self) => hasPrepares(node, request, self) || defect === 'commits-unprepared',
        allows: () => `to prepare only with PREPAREs from ${quorums.prepares} backups`,
      },
    ],
    effect(node, { sequence, view, digest }, step) {
      const request = { sequence, view, digest };
      if (defect !== 'commits-unprepared' || hasPrepares(node, request, step.self))
        node.prepared = withItem(node.prepared, request);
      node.slots = withItem(node.slots, { sequence, digest, phase: 'prepared', votes: [] });
      if (defect === 'executes-prepared') decide(setting, node, request);
      multicastVote(setting, step, 'Commit', request);
    },
  };

  const committedLocal: PbftAction<Certificate> = {
    name: 'CommittedLocal',
    section: '§4.2',
    statement: 'Once a request is committed-local, the replica may execute it.',
    ...ofSlots,
    guards: [
      ...[inView, isPreparedHere, sameDigest],
      {
        name: 'HasCommits',
        statement: 'The replica has matching COMMITs from a quorum, including its own.',
        holds: (node, { sequence }) => isCommitted(setting, votesAt(node, sequence).length),
        allows: () => `to commit only with COMMITs from ${quorums.quorum} replicas`,
      },
    ],
    effect(node, request) {
      const { sequence, digest } = request;
      node.slots = withItem(node.slots, { sequence, digest, phase: 'committed', votes: [] });
      decide(setting, node, request);
    },
  };

  const counting =
    (next: PbftAction<Certificate>): PbftHandler<Prepare | Commit>['effect'] =>
    (node, { view, sequence, from }, step) => {
      const slot = itemAt(node.slots, sequence);
      if (slot === undefined) return;
      const { digest, phase, votes } = slot;
      node.slots = withItem(node.slots, { sequence, digest, phase, votes: withMember(votes, from) });
      followWith(setting, next, node, { sequence, view, digest }, step);
    };

  const handlePrepare: PbftHandler<Prepare> = {
    name: 'HandlePrepare',
    section: '§4.2',
    statement: 'A replica counts the PREPAREs of backups that match a pre-prepare that it has accepted.',
    on: ['Prepare'],
    guards: [
      ...[inView, isAccepted, ...(defect === 'prepares-of-any-digest' ? [] : [sameDigest]), isNewVote],
      {
        name: 'FromBackup',
        statement: 'The PREPARE is not from the primary, whose pre-prepare is its vote.',
        holds: (_, { view, from }) => from !== primaryIn(setting, view),
        allows: (_, { from }) => `not to count a PREPARE of ${nodeName(from)}`,
      },
    ],
    effect: counting(prepared),
  };

  const handleCommit: PbftHandler<Commit> = {
    name: 'HandleCommit',
    section: '§4.2',
    statement: 'A replica counts the COMMITs that match a request that it has prepared.',
    on: ['Commit'],
    guards: [inView, isPreparedHere, sameDigest, isNewVote],
    effect: counting(committedLocal),
  };

  return { prepared, committedLocal, handlers: [handlePrepare, handleCommit] };
}
