import { describe, expect, it } from 'vitest';
import type { Feature } from '../../../../spec/raft/features.js';
import { LONG_AGO } from '../../../../spec/raft/leases.js';
import type { RaftMessage } from '../../../../spec/raft/messages.js';
import { raft } from '../../../../spec/raft/raft.js';
import type { Bookkeeping, Entry, Server } from '../../../../spec/raft/server.js';
import { stepsBy } from './taken.js';

/*
 * Tests each action in a state in which it can be taken, with all its changes, and in states that lack one condition
 * for it. The tests that count the states of a model notice a wrong guard, but not a wrong message.
 */

/** The changes of a step, its messages, and the text that describes its choice. */
interface Taken {
  readonly choice?: string;
  readonly sends?: readonly RaftMessage[] | undefined;
  readonly [changed: string]: unknown;
}

const BOUNDS = { servers: 3, elections: 2, values: 2, restarts: 1 };

/** The steps that n1 can take with this action. It is a follower of term 1, except for the given variables. */
function stepsOf(name: string, ...features: Feature[]) {
  const { initial, actions } = raft({ ...BOUNDS, features });
  const action = actions.find((candidate) => candidate.name === name);
  const [first] = initial.nodes as [Server];
  return (over: Partial<Server> = {}, known: Partial<Bookkeeping> = {}): Taken[] => {
    const [node, shared] = [
      { ...first, ...over },
      { ...initial.shared, ...known },
    ];
    return stepsBy(action, node, 0, shared).map((step) => ({
      ...changes(node, step.node),
      ...(step.shared && changes(shared, step.shared)),
      ...(step.choice !== undefined && { choice: step.choice }),
      ...((step.sends?.length ?? 0) > 0 && { sends: step.sends }),
    }));
  };
}

function changes(before: object, after: object): object {
  const old = before as Record<string, unknown>;
  return Object.fromEntries(
    Object.entries(after).filter(([key, value]) => JSON.stringify(old[key]) !== JSON.stringify(value)),
  );
}

const log = (...terms: number[]): Entry[] => terms.map((term, value) => ({ term, value }));
const toOthers = (message: object) => [1, 2].map((to) => ({ from: 0, to, ...message }));
const leader = { state: 'Leader', currentTerm: 2 } as const;

describe('the actions of plain Raft', () => {
  it('Restart keeps only term, vote and log', () => {
    const steps = stepsOf('Restart');
    const node: Partial<Server> = {
      ...leader,
      votedFor: 0,
      log: log(1),
      commitIndex: 1,
      votesGranted: [0, 1],
      nextIndex: [2, 2, 2],
      matchIndex: [0, 1, 0],
      pendingResponse: [false, true, false],
    };
    expect(steps(node, { elections: 1 })).toEqual([
      {
        state: 'Follower',
        commitIndex: 0,
        votesGranted: [],
        nextIndex: [1, 1, 1],
        matchIndex: [0, 0, 0],
        pendingResponse: [false, false, false],
        restarts: 1,
      },
    ]);
    expect(steps(node, { restarts: 1 })).toEqual([]);
  });

  it('RequestVote enters the next term, votes for itself and asks all others', () => {
    const steps = stepsOf('RequestVote');
    for (const state of ['Follower', 'Candidate'] as const) {
      const [step, ...others] = steps({ state, currentTerm: 3, log: log(1, 2), votesGranted: [1] });
      expect(others).toEqual([]);
      expect(step).toMatchObject({
        currentTerm: 4,
        votedFor: 0,
        votesGranted: [0],
        elections: 1,
        sends: toOthers({ type: 'RequestVoteRequest', term: 4, lastLogTerm: 2, lastLogIndex: 2 }),
      });
    }
    expect(steps({ log: [] })[0]?.sends).toEqual(
      toOthers({ type: 'RequestVoteRequest', term: 2, lastLogTerm: 0, lastLogIndex: 0 }),
    );
    expect(steps(leader)).toEqual([]);
    expect(steps({}, { elections: 1 })).toHaveLength(1);
    expect(steps({}, { elections: 2 })).toEqual([]);
  });

  it('BecomeLeader requires a quorum of votes, and assumes that the others have the whole log', () => {
    const steps = stepsOf('BecomeLeader');
    const candidate = { state: 'Candidate', votesGranted: [0, 2], log: log(1, 1) } as const;
    const before = { matchIndex: [1, 1, 1], pendingResponse: [true, true, true] };
    expect(steps({ ...candidate, ...before })).toEqual([
      { state: 'Leader', nextIndex: [3, 3, 3], matchIndex: [0, 0, 0], pendingResponse: [false, false, false] },
    ]);
    expect(steps({ ...candidate, votesGranted: [0] })).toEqual([]);
    expect(steps({ ...candidate, state: 'Follower' })).toEqual([]);
  });

  it('ClientRequest appends a value that no client has requested yet', () => {
    const steps = stepsOf('ClientRequest');
    const [one, two] = [0, 1].map((value) => [...log(1), { term: 2, value }]);
    expect(steps({ ...leader, log: log(1) })).toEqual([
      { log: one, acked: [false, null], choice: 'v1' },
      { log: two, acked: [null, false], choice: 'v2' },
    ]);
    expect(steps({ ...leader, log: log(1) }, { acked: [true, null] })).toEqual([
      { log: two, acked: [true, false], choice: 'v2' },
    ]);
    expect(steps({ ...leader, log: log(1) }, { acked: [false, true] })).toEqual([]);
    expect(steps({ log: log(1) })).toEqual([]);
  });

  it("AdvanceCommitIndex commits up to the highest entry that a quorum has, if it is from the leader's term", () => {
    const steps = stepsOf('AdvanceCommitIndex');
    const known = { acked: [false, null] };
    const node = { ...leader, log: log(2, 2), matchIndex: [0, 1, 0] };
    expect(steps(node, known)).toEqual([{ commitIndex: 1, acked: [true, null] }]);
    // A value is acknowledged only in the step that commits it.
    expect(steps({ ...node, matchIndex: [0, 2, 0] }, { acked: [false, false] })).toEqual([
      { commitIndex: 2, acked: [true, true] },
    ]);
    expect(steps(node, { acked: [false, false] })).toEqual([{ commitIndex: 1, acked: [true, false] }]);
    expect(steps({ ...node, commitIndex: 1, matchIndex: [0, 2, 1] }, { acked: [false, false] })).toEqual([
      { commitIndex: 2, acked: [false, true] },
    ]);
    expect(steps(node, { acked: [true, null] })).toEqual([{ commitIndex: 1 }]);
    // The leader's own matchIndex does not count.
    expect(steps({ ...node, matchIndex: [2, 0, 0] }, known)).toEqual([]);
    expect(steps({ ...node, commitIndex: 1 }, known)).toEqual([]);
    expect(steps({ ...node, log: log(1, 2) }, known)).toEqual([]);
    expect(steps({ ...node, log: log(1, 2), matchIndex: [0, 0, 2] }, known)).toEqual([
      { commitIndex: 2, acked: [true, null] },
    ]);
    expect(steps({ ...node, state: 'Follower' }, known)).toEqual([]);
  });

  it('AppendEntries sends the next entry, if there is one, with index and term of the preceding one', () => {
    const steps = stepsOf('AppendEntries');
    const node: Partial<Server> = { ...leader, log: log(1, 2), commitIndex: 2, nextIndex: [9, 2, 3] };
    const request = { type: 'AppendEntriesRequest', from: 0, term: 2 };
    const [second] = log(1, 2).slice(1);
    expect(steps(node)).toEqual([
      {
        pendingResponse: [false, true, false],
        choice: 'to n2',
        sends: [{ ...request, to: 1, prevLogIndex: 1, prevLogTerm: 1, entries: [second], commitIndex: 2 }],
      },
      {
        pendingResponse: [false, false, true],
        choice: 'to n3',
        sends: [{ ...request, to: 2, prevLogIndex: 2, prevLogTerm: 2, entries: [], commitIndex: 2 }],
      },
    ]);
    const begins = steps({ ...node, nextIndex: [9, 1, 1], pendingResponse: [false, true, false] });
    expect(begins.map(({ choice, sends }) => [choice, sends?.[0]])).toEqual([
      ['to n3', { ...request, to: 2, prevLogIndex: 0, prevLogTerm: 0, entries: log(1), commitIndex: 1 }],
    ]);
    expect(steps({ ...node, state: 'Candidate' })).toEqual([]);
  });
});

describe('the actions that features add', () => {
  it('PreVote asks all others for a pre-vote for the next term', () => {
    const steps = stepsOf('PreVote', 'pre-vote');
    for (const state of ['Follower', 'Candidate', 'PreCandidate'] as const) {
      expect(steps({ state, currentTerm: 3, log: log(1, 2), preVotesGranted: [0, 1] })[0]).toMatchObject({
        preVotesGranted: [0],
        sends: toOthers({ type: 'PreVoteRequest', term: 4, lastLogTerm: 2, lastLogIndex: 2 }),
      });
    }
    expect(steps({ currentTerm: 3 })[0]).toMatchObject({ state: 'PreCandidate' });
    expect(steps(leader)).toEqual([]);
    expect(steps({}, { elections: 2 })).toEqual([]);
  });

  it('RequestVote requires pre-votes, which do not count as votes', () => {
    const steps = stepsOf('RequestVote', 'pre-vote');
    const node = { state: 'PreCandidate', preVotesGranted: [0, 2] } as const;
    expect(steps(node)).toMatchObject([{ state: 'Candidate', votesGranted: [0], preVotesGranted: [] }]);
    expect(steps({ ...node, preVotesGranted: [0] })).toEqual([]);
    expect(steps({ ...node, state: 'Candidate' })).toEqual([]);
  });

  it('Compact replaces applied entries by a snapshot', () => {
    const steps = stepsOf('Compact', 'snapshots');
    expect(steps({ log: log(1, 1, 1), commitIndex: 2 })).toEqual([
      { snapshotIndex: 1, choice: 'up to entry 1' },
      { snapshotIndex: 2, choice: 'up to entry 2' },
    ]);
    expect(steps({ log: log(1, 1, 1), commitIndex: 2, snapshotIndex: 1 })).toEqual([
      { snapshotIndex: 2, choice: 'up to entry 2' },
    ]);
    expect(steps({ log: log(1, 1, 1), commitIndex: 2, snapshotIndex: 2 })).toEqual([]);
    expect(steps({ log: log(1, 1, 1), commitIndex: 2, lastApplied: 1 })).toHaveLength(1);
  });

  it('SendSnapshot sends the snapshot to each follower', () => {
    const steps = stepsOf('SendSnapshot', 'snapshots');
    const node = { ...leader, log: log(1, 2), snapshotIndex: 1, commitIndex: 1 };
    const upTo = { lastIncludedIndex: 1, lastIncludedTerm: 1, snapshot: log(1) };
    expect(steps(node)).toEqual(
      toOthers({ type: 'InstallSnapshotRequest', term: 2, ...upTo }).map((message) => ({
        sends: [message],
        choice: `to n${message.to + 1}`,
      })),
    );
    expect(steps({ ...node, snapshotIndex: 0 })).toEqual([]);
    expect(steps({ ...node, state: 'Follower' })).toEqual([]);
  });

  it('AppendEntries sends no entries that the snapshot covers', () => {
    const steps = stepsOf('AppendEntries', 'snapshots');
    const node: Partial<Server> = { ...leader, log: log(1, 2), snapshotIndex: 1, commitIndex: 1, nextIndex: [3, 1, 2] };
    expect(steps(node).map(({ choice }) => choice)).toEqual(['to n3']);
    expect(steps({ ...node, snapshotIndex: 0 }).map(({ choice }) => choice)).toEqual(['to n2', 'to n3']);
  });

  it('ClientRetry appends a request again', () => {
    const steps = stepsOf('ClientRetry', 'sessions');
    const node = { ...leader, log: log(2) };
    expect(steps(node, { acked: [false, null] })).toEqual([
      { log: [...log(2), { term: 2, value: 0 }], retries: 1, choice: 'v1' },
    ]);
    expect(steps(node, { acked: [null, true] })).toMatchObject([{ choice: 'v2' }]);
    expect(steps(node, { acked: [false, null], retries: 1 })).toEqual([]);
    expect(steps({ ...node, state: 'Follower' }, { acked: [false, null] })).toEqual([]);
  });

  it('ReadRequest begins a round for the current commit index', () => {
    const steps = stepsOf('ReadRequest', 'reads');
    const node = { ...leader, log: log(2), commitIndex: 1, round: 3 };
    expect(steps(node, { acked: [true, false] })).toEqual([
      { reads: [{ id: 0, readIndex: 1, round: 4, mustSee: [0] }], readsBegun: 1 },
    ]);
    expect(steps({ ...node, log: log(1) })).toEqual([]);
    expect(steps({ ...node, state: 'Follower' })).toEqual([]);
    expect(steps(node, { readsBegun: 1 })).toEqual([]);
  });

  it('ReadIndex answers each read that a quorum has confirmed', () => {
    const steps = stepsOf('ReadIndex', 'reads');
    const [one, two] = [2, 3].map((round) => ({ id: round, readIndex: 1, round, mustSee: [0, 1] })) as [never, never];
    const node = { ...leader, log: log(2, 2), commitIndex: 1, reads: [one, two], echoedRound: [0, 2, 0] };
    // The second value is not there yet.
    expect(steps(node)).toEqual([{ reads: [two], missed: [1], choice: 'read 3 at index 1' }]);
    expect(steps({ ...node, echoedRound: [0, 0, 3] }).map(({ reads }) => reads)).toEqual([[two], [one]]);
    expect(steps({ ...node, echoedRound: [9, 1, 1] })).toEqual([]);
    expect(steps({ ...node, commitIndex: 0 })).toEqual([]);
    expect(steps({ ...node, commitIndex: 2 })).toEqual([{ reads: [two], choice: 'read 3 at index 2' }]);
    expect(steps(node, { missed: [0] })).toMatchObject([{ missed: [0, 1] }]);
  });

  it('Tick advances a clock, within the drift and up to the highest value', () => {
    const steps = stepsOf('Tick', 'leases');
    expect(steps({ clock: 1 }, { clocks: [1, 1, 1] })).toEqual([{ clock: 2, clocks: [2, 1, 1] }]);
    expect(steps({ clock: 1 }, { clocks: [1, 0, 1] })).toEqual([]);
    expect(steps({ clock: 3 }, { clocks: [3, 3, 3] })).toHaveLength(1);
    expect(steps({ clock: 4 }, { clocks: [4, 4, 4] })).toEqual([]);
  });

  it('LeaseRead answers a read at once while a lease lasts', () => {
    const steps = stepsOf('LeaseRead', 'leases');
    const node = { ...leader, log: log(2, 2), commitIndex: 1, clock: 2, echoedSentAt: [LONG_AGO, 2, LONG_AGO] };
    expect(steps(node, { acked: [true, true] })).toEqual([{ readsBegun: 1, missed: [1] }]);
    expect(steps({ ...node, echoedSentAt: [2, 1, 1] })).toEqual([]);
    expect(steps({ ...node, state: 'Follower' })).toEqual([]);
    expect(steps({ ...node, log: log(1, 2) })).toEqual([]);
    expect(steps({ ...node, lastApplied: 0 })).toEqual([]);
    expect(steps(node, { readsBegun: 1 })).toEqual([]);
  });

  it('Durable writes the state to disk, and sends the messages that waited for it', () => {
    const steps = stepsOf('Durable', 'durability');
    const disk = { currentTerm: 1, votedFor: null, log: [] };
    const node = { currentTerm: 2, votedFor: 0, log: log(2), disk };
    const now = { currentTerm: 2, votedFor: 0, log: log(2) };
    expect(steps(node)).toEqual([{ disk: now, durableIndex: 1 }]);
    for (const lacks of [{ currentTerm: 1 }, { votedFor: null }, { log: [] }, { log: log(2, 2) }]) {
      expect(
        steps({ ...node, disk: { ...now, ...lacks }, durableIndex: lacks.log?.length === 0 ? 0 : 1 }),
      ).toHaveLength(1);
    }
    expect(steps({ ...node, disk: { ...now, log: log(1) }, durableIndex: 0 })).toHaveLength(1);
    expect(steps({ ...node, disk: now, durableIndex: 1 })).toEqual([]);
    const held = [{ type: 'RequestVoteRequest', from: 0, to: 1, term: 2, lastLogTerm: 2, lastLogIndex: 1 }] as const;
    expect(steps({ ...node, disk: now, durableIndex: 1, held })).toEqual([{ held: [], sends: held }]);
  });
});
