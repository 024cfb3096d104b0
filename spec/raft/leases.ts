import { nodeName } from '../specification.js';
import { answerOf, type Change, each, extend, type RaftAction, type RaftGuard, type Setting } from './extend.js';
import { IS_LEADER } from './guards.js';
import type { AppendEntriesRequest, AppendEntriesResponse, Envelope, RaftMessage, Stamp } from './messages.js';
import { isQuorumOf, quorumInWords, whoHad } from './quorums.js';
import type { RaftSpecification } from './raft.js';
import {
  acknowledged,
  answered,
  ECHOING,
  HEARING_ECHOES,
  LINEARIZABLE_READS,
  missedInWords,
  SERVES_APPLIED,
  type Served,
  STAMPING,
} from './reads.js';
import { byNewNumber } from './renaming.js';
import { appliedIndex, type Server, termAt } from './server.js';
import { byServer } from './words.js';

export interface LeaseVariables {
  /**
   * The server's clock, in ticks. It keeps running across a restart. In a trace, it is the time of the server's latest
   * message.
   */
  readonly clock: number;
  /** Time at which the server last heard from a leader, by its own clock. */
  readonly heardAt: number;
  /** Only for a leader: for each server, the send time of the newest message that the server has answered. */
  readonly echoedSentAt: readonly number[];
}

export interface ClocksBookkeeping {
  /** The clocks of all servers. No two differ by more than the drift. */
  readonly clocks: readonly number[];
  readonly readsBegun: number;
  readonly missed: readonly number[];
}

/** Minimum election timeout, in ticks. */
const ELECTION_TIMEOUT = 3;
/** Maximum difference between two clocks, in ticks. */
const DRIFT = 1;
/**
 * Duration of a lease, in ticks. Twice the drift is subtracted because two clocks can measure the same period that
 * differently: one may be behind at the beginning and ahead at the end.
 */
const LEASE = ELECTION_TIMEOUT - 2 * DRIFT;
export const LONG_AGO = Number.MIN_SAFE_INTEGER;

/**
 * Leases (thesis §6.4.1): after a quorum has answered a leader, no other leader can be elected for a while, so the
 * leader can answer reads locally. This relies on §4.2.3: after hearing from a leader, a server refuses to vote until
 * an election timeout has passed.
 */
export function leases(base: RaftSpecification, setting: Setting): RaftSpecification {
  const { bounds, defect } = setting;
  const { servers, reads: mostReads = 1, lease: safe = LEASE } = bounds;
  const lease = defect === 'lease-without-drift-bound' ? (safe * ELECTION_TIMEOUT) / LEASE : safe;

  const leaseRead: RaftAction<Served> = {
    name: 'LeaseRead',
    section: 'thesis §6.4.1',
    statement:
      'A leader answers a read at once while its lease lasts. The lease begins when the leader sends a round of messages, provided that a majority answers them. The lease is valid only after the leader has committed an entry of its term.',
    // Read only when all committed entries are applied: the model acknowledges a value on commit, whereas a real server
    // waits until it is applied.
    choices: (node, _, { readsBegun = 0 }) =>
      readsBegun < mostReads && appliedIndex(node) >= node.commitIndex ? [{ index: appliedIndex(node) }] : [],
    guards: [
      SERVES_APPLIED,
      IS_LEADER,
      {
        name: 'AppliedOwnTerm',
        statement: 'The leader has applied an entry of its term.',
        holds: ({ log, currentTerm }, { index }) => termAt(log, index) === currentTerm,
        allows: ({ currentTerm }) =>
          `to serve reads by its lease only once it has applied an entry of its term ${currentTerm}`,
      },
      {
        name: 'LeaseLasts',
        statement: 'A quorum has answered messages that the leader sent within the last lease period.',
        holds: (node, _, self) => isQuorumOf(node, hasRenewed(node, self, lease)),
        allows: (node, _, self) =>
          `to serve reads by its lease only while ${quorumInWords(node)} has answered a message sent within the last lease period, by the leader's clock; ${whoHad(node, hasRenewed(node, self, lease))}`,
      },
    ],
    effect() {},
    note: (shared, _, { before }) =>
      answered({ ...shared, readsBegun: (shared.readsBegun ?? 0) + 1 }, before, acknowledged(shared)),
  };

  const never = Array<number>(servers).fill(LONG_AGO);
  const forget: Change = { effect: (node) => Object.assign(node, { echoedSentAt: never }) };
  const stamp: Change<AppendEntriesRequest> = {
    choices: (requests, { clock = 0 }) => requests.map((request) => ({ ...request, sentAt: clock })),
    effect(node, { sentAt }) {
      if (sentAt !== undefined) node.clock = sentAt;
    },
  };
  const echo: Change<Envelope & Stamp> = {
    effect({ currentTerm }, { term, sentAt }, step) {
      // Echo the send time only for a message of the current term. A server that rejects an earlier term's message
      // makes no promise to its sender.
      if (sentAt !== undefined) answerOf<AppendEntriesResponse>(step).sentAt = term === currentTerm ? sentAt : LONG_AGO;
    },
  };
  const hear: Change<Envelope & Stamp> = {
    effect(node, { from, sentAt = LONG_AGO }) {
      const { clock = 0, echoedSentAt = [] } = node;
      const since = defect === 'lease-from-answer' ? clock : sentAt;
      if (since > (echoedSentAt[from] as number)) node.echoedSentAt = echoedSentAt.with(from, since);
    },
  };

  const leasing = extend(base, {
    restarted: ({ clock = 0 }) => ({ clock, echoedSentAt: never }),
    shared: { readsBegun: 0, missed: [] },
    actions: [leaseRead],
    changes: {
      ...each(base, ['BecomeLeader', 'UpdateTerm'], forget),
      ...each(base, STAMPING, stamp),
      ...each(base, ECHOING, echo),
      ...each(base, HEARING_ECHOES, hear),
    },
    invariants: [LINEARIZABLE_READS],
    renamed: { node: ({ echoedSentAt = [] }, to) => ({ echoedSentAt: byNewNumber(echoedSentAt, to) }) },
    words: {
      node: ({ clock, echoedSentAt = [] }) => ({
        clock: `${clock}`,
        ...byServer('echoedSentAt', echoedSentAt.map(time)),
      }),
      shared: missedInWords,
      message: (message) =>
        'sentAt' in message && message.sentAt !== undefined ? `sent at ${time(message.sentAt)}` : undefined,
    },
  });
  return bounds.lease === undefined ? withTicks(leasing, setting, lease) : leasing;
}

/**
 * Adds the rules that compare the clocks of several servers. They are left out for traces, which do not show those
 * clocks.
 */
function withTicks(base: RaftSpecification, { bounds, defect }: Setting, lease: number): RaftSpecification {
  const { servers, ticks = 4 } = bounds;

  const tick: RaftAction = {
    name: 'Tick',
    section: 'thesis §6.4.1',
    statement: 'A clock advances, but is never ahead of another clock by more than the maximum drift.',
    choices: ({ clock = 0 }, _, { clocks = [] }) => (clock < ticks && clock - Math.min(...clocks) < DRIFT ? [{}] : []),
    guards: [],
    effect(node) {
      node.clock = (node.clock ?? 0) + 1;
    },
    note: (shared, _, { self, after }) => ({ ...shared, clocks: (shared.clocks ?? []).with(self, after.clock ?? 0) }),
  };

  const timedOut: RaftGuard = {
    name: 'TimedOut',
    statement: 'The server has not heard from a leader for an election timeout, or was told to campaign.',
    holds: (node) => node.toldToCampaign === true || !hearsLeader(node),
  };

  // Makes a server that hears from a leader ignore candidates. This applies even if the server is already in the
  // candidate's term, because another message may have advanced its term since it last heard from the leader.
  const hearsNoLeader: RaftGuard<RaftMessage> = {
    name: 'HearsNoLeader',
    statement: 'A server that hears from a leader ignores candidates, unless that leader told them to campaign.',
    holds: (node, message) =>
      !hearsLeader(node) ||
      (message.type === 'RequestVoteRequest' ? message.transfer === true : message.type !== 'PreVoteRequest'),
  };

  return extend(base, {
    restarted: () => ({ heardAt: LONG_AGO }),
    shared: { clocks: Array<number>(servers).fill(0) },
    actions: [tick],
    changes: {
      // Treat a restart as hearing from a leader: the server may have answered one just before the restart, and
      // forgotten it.
      Restart: {
        effect(node) {
          if (defect !== 'restart-forgets-leader') node.heardAt = node.clock ?? 0;
        },
      },
      ...each(base, ['RequestVote', 'PreVote'], { guards: [timedOut] }),
      ...each(base, ['UpdateTerm', 'HandleRequestVoteRequest', 'HandlePreVoteRequest'], { guards: [hearsNoLeader] }),
      ...each<Envelope>(base, ECHOING, {
        effect(node, { term }) {
          if (term === node.currentTerm) node.heardAt = node.clock ?? 0;
        },
      }),
    },
    invariants: [
      {
        name: 'LeaseDisjoint',
        section: 'thesis §6.4.1',
        statement: 'While a leader holds a lease, no later term has a leader.',
        violation({ nodes }) {
          for (const [holder, node] of nodes.entries()) {
            if (!holdsLease(node, holder, lease)) continue;
            const newer = nodes.findIndex(
              ({ state, currentTerm }) => state === 'Leader' && currentTerm > node.currentTerm,
            );
            if (newer < 0) continue;
            return `${nodeName(holder)} holds a lease of term ${node.currentTerm}, while ${nodeName(newer)} leads term ${nodes[newer]?.currentTerm}`;
          }
          return undefined;
        },
      },
    ],
    renamed: { shared: ({ clocks = [] }, to) => ({ clocks: byNewNumber(clocks, to) }) },
    words: { node: ({ heardAt }) => ({ heardAt: time(heardAt) }) },
  });
}

/**
 * Whether a server has acknowledged the leader within the lease duration. If the duration is unlimited, as in traces
 * whose messages carry no times, any echoed round counts.
 */
function hasRenewed(
  { clock = 0, echoedSentAt = [], echoedRound = [] }: Server,
  self: number,
  lease: number,
): (server: number) => boolean {
  return (server) =>
    server === self ||
    (echoedSentAt[server] !== LONG_AGO && clock - (echoedSentAt[server] as number) < lease) ||
    (lease === Number.POSITIVE_INFINITY && (echoedRound[server] as number) > 0);
}

function holdsLease(node: Server, self: number, lease: number): boolean {
  return node.state === 'Leader' && !node.leaseGivenUp && isQuorumOf(node, hasRenewed(node, self, lease));
}

function hearsLeader({ clock = 0, heardAt = LONG_AGO }: Server): boolean {
  return clock - heardAt < ELECTION_TIMEOUT;
}

function time(ticks: number = LONG_AGO): string {
  return ticks === LONG_AGO ? 'long ago' : `${ticks}`;
}
