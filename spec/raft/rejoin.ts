import { CHANGES, membersOf } from './configurations.js';
import { type Change, each, extend, type RaftAction, type RaftGuard } from './extend.js';
import type { Envelope, Stamp } from './messages.js';
import type { RaftSpecification } from './raft.js';
import { HEARING_ECHOES, STAMPING } from './reads.js';

export interface RejoinVariables {
  /**
   * After losing a disk, the server must not vote until it has the entry at this index. 0 if there is no such entry.
   */
  readonly joinedIndex: number;
  /** The index of the entry that re-added the server after it last lost a disk; 0 if it never did. */
  readonly lostAt: number;
  /**
   * Only for a leader: for each server, the send time of the first message whose answer counts. An answer to an earlier
   * message may reflect a disk that has since been lost. The time is infinite from when the server is added until the
   * leader first sends it a message.
   */
  readonly countsFrom: readonly number[];
}

const HAS_JOINED: RaftGuard = {
  name: 'HasJoined',
  statement: 'If the server has lost its disk, it has since received the entry that added it to the cluster again.',
  holds: ({ log, joinedIndex = 0 }) => log.length >= joinedIndex,
  allows: ({ joinedIndex }) =>
    `to stay a follower until it has index ${joinedIndex}, because it has lost its disk and no longer knows how it voted`,
};

/**
 * Adds the step `LoseDisk`: a server that was removed may lose its disk, and then be added again. Only traces take this
 * step. Whether it is safe depends on the operator, who must wait until the removal is committed.
 */
export function rejoin(base: RaftSpecification): RaftSpecification {
  const [empty] = base.initial.nodes;
  const always = base.initial.nodes.map(() => Number.NEGATIVE_INFINITY);

  const loseDisk: RaftAction<{ readonly joinedIndex: number }> = {
    name: 'LoseDisk',
    section: 'thesis §4.2.1',
    statement: 'A server that is not a member loses its term, its vote and its log. A later entry adds it again.',
    choices: () => [],
    guards: [],
    effect: (node, { joinedIndex }) => Object.assign(node, empty, { lostAt: joinedIndex }),
  };

  const add: Change = {
    effect(node, _, { before }) {
      for (const server of membersOf(node).filter((member) => !membersOf(before).includes(member))) {
        if (server >= always.length) continue;
        node.matchIndex = node.matchIndex.with(server, 0);
        node.echoedRound = node.echoedRound?.with(server, 0) ?? [];
        node.countsFrom = (node.countsFrom ?? always).with(server, Number.POSITIVE_INFINITY);
      }
    },
  };
  const ask: Change<Envelope & Stamp> = {
    effect(node, { to, sentAt = Number.NEGATIVE_INFINITY }) {
      if (node.countsFrom?.[to] === Number.POSITIVE_INFINITY) node.countsFrom = node.countsFrom.with(to, sentAt);
    },
  };
  const fromPresentDisk: RaftGuard<Envelope & Stamp> = {
    name: 'FromPresentDisk',
    statement: 'The message answers a request that was sent after the follower was last added to the cluster.',
    holds: ({ countsFrom = always }, { from, sentAt }) =>
      sentAt === undefined || sentAt >= (countsFrom[from] as number),
  };

  return extend(base, {
    restarted: ({ lostAt = 0 }) => ({ joinedIndex: 0, lostAt, countsFrom: always }),
    actions: [loseDisk],
    changes: {
      Restart: { effect: (node, { joinedIndex = 0 }) => Object.assign(node, { joinedIndex }) },
      BecomeLeader: { effect: (node) => Object.assign(node, { countsFrom: always }) },
      ...each(base, CHANGES, add),
      ...each(base, STAMPING, ask),
      ...each(base, HEARING_ECHOES, { guards: [fromPresentDisk] }),
      ...each(base, ['HandleRequestVoteRequest', 'HandlePreVoteRequest'], { conditions: [HAS_JOINED] }),
      ...each(base, ['PreVote', 'RequestVote'], {
        guards: [
          {
            ...HAS_JOINED,
            name: 'HasJoinedToCampaign',
            holds: (node, _, self) => node.toldToCampaign === true || HAS_JOINED.holds(node, _, self),
          },
        ],
      }),
    },
    stepInvariants: base.stepInvariants
      .filter(({ name }) => name === 'TermMonotonic')
      .map((rule) => ({
        ...rule,
        violation: (before, after, self, sent) =>
          after.lostAt === before.lostAt ? rule.violation(before, after, self, sent) : undefined,
      })),
  });
}
