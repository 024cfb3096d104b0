import { entriesOf } from '../log.js';
import type { Invariant } from '../specification.js';
import { answerOf, type Change, each, extend, type RaftAction, type RaftGuard, type Setting } from './extend.js';
import { IS_LEADER } from './guards.js';
import type { AppendEntriesRequest, AppendEntriesResponse, Envelope, Stamp } from './messages.js';
import { isQuorumOf, quorumInWords, whoHad } from './quorums.js';
import type { RaftSpecification } from './raft.js';
import { byNewNumber } from './renaming.js';
import { appliedIndex, ascending, type Bookkeeping, type Server, termAt } from './server.js';
import { byServer, valueName } from './words.js';

export interface ReadVariables {
  /** Only for a leader: the newest confirmation round for which it has sent a message. */
  readonly round: number;
  /** Only for a leader: for each server, the newest round that the server has echoed. */
  readonly echoedRound: readonly number[];
  /** Only for a leader: the reads that wait for confirmation. */
  readonly reads: readonly Read[];
}

interface Read {
  readonly id: number;
  readonly readIndex: number;
  /** The round that a quorum must echo. */
  readonly round: number;
  /** In a model: values that were acknowledged before the read began. */
  readonly mustSee?: readonly number[];
}

/** A read is answered from the state that results from applying the log up to `index`. */
export interface Served {
  readonly index: number;
}

export interface ReadsBookkeeping {
  /** Number of reads so far. */
  readonly readsBegun: number;
  /** Values that a read did not return although they were acknowledged before it began. In ascending order. */
  readonly missed: readonly number[];
}

/**
 * The names of the rules that carry a {@link Stamp}. `STAMPING` rules send a leader's message with a stamp, `ECHOING`
 * rules copy the stamp to the response, and `HEARING_ECHOES` rules handle that response.
 */
export const STAMPING = ['AppendEntries', 'SendSnapshot'];
export const ECHOING = [
  ...['RejectAppendEntriesRequest', 'AcceptAppendEntriesRequest'],
  ...['RejectSnapshot', 'InstallSnapshot', 'KeepSnapshotPiece'],
];
export const HEARING_ECHOES = ['HandleAppendEntriesResponse', 'HandleInstallSnapshotResponse'];

export const SERVES_APPLIED: RaftGuard<Served> = {
  name: 'ServesApplied',
  statement: 'The answer is from the state after the last entry that the server has applied.',
  holds: (node, { index }) => index === appliedIndex(node),
  allows: (node) => `to serve reads from the state after index ${appliedIndex(node)}, the last that it has applied`,
};

/** Reads without the log (thesis §6.4): a round of messages shows that the leader is still the leader. */
export function reads(base: RaftSpecification, { bounds, defect }: Setting): RaftSpecification {
  const { servers, reads: most = 1 } = bounds;

  const readRequest: RaftAction<Read> = {
    name: 'ReadRequest',
    section: 'thesis §6.4',
    statement:
      'A leader assigns an index to a read, and starts a round of messages. The read index is the commitIndex, or a later index if the leader has committed no entry of its term yet.',
    choices({ commitIndex: readIndex, round = 0 }, _, shared) {
      const { readsBegun: id = 0 } = shared;
      return id < most ? [{ id, readIndex, round: round + 1, mustSee: acknowledged(shared) }] : [];
    },
    guards: [
      IS_LEADER,
      {
        name: 'ReadsCommitted',
        statement: 'The read waits for every entry that the leader has committed.',
        holds: ({ commitIndex }, { readIndex }) => readIndex >= commitIndex,
        allows: ({ commitIndex }) => `to give the read at least index ${commitIndex}, its commit index`,
      },
      {
        name: 'ReadsOwnTerm',
        statement:
          "The read waits for an entry of the leader's term, and therefore for every entry that earlier leaders committed.",
        holds: ({ log, currentTerm }, { readIndex }) =>
          readIndex > log.length || termAt(log, readIndex) === currentTerm,
        allows: ({ currentTerm }) => `to give the read at least the first index of its term ${currentTerm}`,
      },
      {
        name: 'NewRound',
        statement: 'The round of messages that confirms the read began after the read arrived.',
        holds: (node, { round }) => round > (node.round ?? 0),
        allows: ({ round }) =>
          `to give the read a later round than ${round}, because messages of that round left before the read arrived`,
      },
    ],
    effect(node, read) {
      node.reads = [...(node.reads ?? []), read];
    },
    note: (shared, { mustSee }) => (mustSee ? { ...shared, readsBegun: (shared.readsBegun ?? 0) + 1 } : shared),
  };

  const waiting = ({ reads = [] }: Server, id: number) => reads.find((read) => read.id === id) as Read;
  const hasEchoed = ({ echoedRound = [] }: Server, self: number, { round }: Read) => {
    return (server: number) => server === self || (echoedRound[server] as number) >= round;
  };

  const isConfirmed: readonly RaftGuard<{ readonly id: number }>[] = [
    {
      name: 'ReadWaits',
      statement: 'The read arrived after the server last became leader, and has not been answered yet.',
      holds: (node, { id }) => waiting(node, id) !== undefined,
      allows: (_, { id }) => `to serve only reads that are waiting; read ${id} is not waiting`,
    },
    {
      name: 'ReadIndexApplied',
      statement: "The server has applied the read's index.",
      holds: (node, { id }) => waiting(node, id).readIndex <= appliedIndex(node),
      allows: (node, { id }) => `to serve read ${id} only once it has applied index ${waiting(node, id).readIndex}`,
    },
    {
      name: 'RoundConfirmed',
      statement: "A quorum has answered messages of the read's round or of a later round.",
      holds: (node, { id }, self) => isQuorumOf(node, hasEchoed(node, self, waiting(node, id))),
      allows: (node, { id }, self) =>
        `to serve read ${id} only once ${quorumInWords(node)} has answered round ${waiting(node, id).round} or a later one; ${whoHad(node, hasEchoed(node, self, waiting(node, id)))}`,
    },
  ];

  /**
   * This action has no `IsLeader` guard. A leader that has just committed its own removal is a follower, but may still
   * answer reads that were already confirmed.
   */
  const readIndex: RaftAction<Served & { readonly id: number }> = {
    name: 'ReadIndex',
    section: 'thesis §6.4',
    statement:
      'A leader answers a read without the log on three conditions. The leader has committed an entry of its term. A majority has answered messages sent after the read arrived. The leader has applied every entry that was committed when the read arrived.',
    choices: (node) => (node.reads ?? []).map(({ id }) => ({ id, index: appliedIndex(node) })),
    label: ({ id, index }) => `read ${id + 1} at index ${index}`,
    guards: [SERVES_APPLIED, ...(defect === 'reads-leader-locally' ? [] : isConfirmed)],
    effect(node, { id }) {
      node.reads = (node.reads ?? []).filter((read) => read.id !== id);
    },
    note: (shared, { id }, { before }) => answered(shared, before, waiting(before, id)?.mustSee),
  };

  const followerRead: RaftAction<Served> = {
    name: 'FollowerRead',
    section: 'thesis §6.4',
    statement: 'A server answers from the state that it has applied, which may be old.',
    // The step changes no state and promises nothing, so a model need not try it.
    choices: () => [],
    guards: [SERVES_APPLIED],
    effect() {},
  };

  const none = { round: 0, echoedRound: Array<number>(servers).fill(0), reads: [] };
  const forget: Change = { effect: (node) => Object.assign(node, none) };
  const stamp: Change<AppendEntriesRequest> = {
    choices: (requests, { round = 0, reads = [] }) =>
      requests.map((request) => ({ ...request, round: Math.max(round, ...reads.map((read) => read.round)) })),
    effect(node, { round = 0 }) {
      if (round > (node.round ?? 0)) node.round = round;
    },
  };
  const echo: Change<Envelope & Stamp> = {
    effect({ currentTerm }, { term, round }, step) {
      // Echo the round only for a message of the current term. The sender of an older message may also lead the current
      // term, where its rounds restart at 1, so an old round could confirm a new read.
      if (round !== undefined) answerOf<AppendEntriesResponse>(step).round = term === currentTerm ? round : 0;
    },
  };
  const hear: Change<Envelope & Stamp> = {
    effect(node, { from, round = 0 }) {
      const { echoedRound = [], reads = [] } = node;
      const echoed = defect === 'counts-old-rounds' ? Math.max(round, ...reads.map((read) => read.round)) : round;
      if (echoed > (echoedRound[from] as number)) node.echoedRound = echoedRound.with(from, echoed);
    },
  };

  return extend(base, {
    restarted: () => none,
    shared: { readsBegun: 0, missed: [] },
    actions: [readRequest, readIndex, followerRead],
    changes: {
      ...each(base, ['BecomeLeader', 'StepDown', 'RequestVote', 'UpdateTerm'], forget),
      ...each(base, STAMPING, stamp),
      ...each(base, ECHOING, echo),
      ...each(base, HEARING_ECHOES, hear),
    },
    invariants: [LINEARIZABLE_READS],
    renamed: { node: ({ echoedRound = [] }, to) => ({ echoedRound: byNewNumber(echoedRound, to) }) },
    words: {
      node: ({ round, echoedRound = [], reads = [] }) => ({
        round: `${round}`,
        ...byServer('echoedRound', echoedRound),
        reads: reads.map(({ readIndex, round }) => `of index ${readIndex} in round ${round}`).join(', ') || 'none',
      }),
      shared: missedInWords,
      message: (message) => ('round' in message && message.round !== undefined ? `round ${message.round}` : undefined),
    },
  });
}

export function acknowledged({ acked }: Bookkeeping): number[] {
  return [...acked.keys()].filter((value) => acked[value] === true);
}

/** The shared variables after a read was answered from the state machine of `node`. */
export function answered(shared: Bookkeeping, node: Server, mustSee: readonly number[] = []): Bookkeeping {
  if (mustSee.length === 0) return shared;
  const seen = entriesOf(node.log, 1, appliedIndex(node)).map(({ value }) => value);
  const missed = new Set([...(shared.missed ?? []), ...mustSee.filter((value) => !seen.includes(value))]);
  return { ...shared, missed: ascending([...missed]) };
}

/**
 * Checks only that a read sees all acknowledged values. Linearizability also requires it to see every value that an
 * earlier read has seen. That follows here, because a value is acknowledged in the step that commits it, so reads see
 * only acknowledged values.
 */
export const LINEARIZABLE_READS: Invariant<Server, Bookkeeping> = {
  name: 'LinearizableReads',
  section: 'thesis §6.4',
  statement: 'A read sees every value that was acknowledged before it began.',
  violation({ shared: { missed = [] } }) {
    if (missed.length === 0) return undefined;
    return `a read did not see ${missed.map(valueName).join(', ')}, acknowledged before it began`;
  },
};

export function missedInWords({ missed = [] }: Bookkeeping): Record<string, string> {
  return { 'missed by reads': missed.map(valueName).join(', ') || 'nothing' };
}
