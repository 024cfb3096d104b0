import { describe, expect, it } from 'vitest';
import { entriesOf } from '../../../../spec/log.js';
import type { Feature } from '../../../../spec/raft/features.js';
import { LONG_AGO } from '../../../../spec/raft/leases.js';
import type { RaftMessage } from '../../../../spec/raft/messages.js';
import { raft } from '../../../../spec/raft/raft.js';
import type { Entry, Server } from '../../../../spec/raft/server.js';
import { handledBy, stepsBy } from './taken.js';

/** Messages from n2 to n1, a follower of term 3. */
const from = { from: 1, to: 0, term: 3 } as const;
const back = { from: 0, to: 1, term: 3 } as const;
const log = (...terms: number[]): Entry[] => terms.map((term, value) => ({ term, value }));

/**
 * Returns a function that handles a message with this rule, and returns the changed variables and the reply. Undefined
 * if the rule does not apply.
 */
function made(name: string, ...features: Feature[]) {
  const { initial, handlers } = raft({ servers: 3, elections: 2, values: 2, restarts: 1, features });
  const rule = handlers.find((handler) => handler.name === name);
  return (message: RaftMessage, over: Partial<Server> = {}) => {
    const node = { ...(initial.nodes[0] as Server), currentTerm: 3, ...over };
    const handled = handledBy(rule, node, message);
    if (handled === undefined) return undefined;
    const old = node as unknown as Record<string, unknown>;
    const changed = Object.entries(handled.node).filter(
      ([key, value]) => JSON.stringify(old[key]) !== JSON.stringify(value),
    );
    return { ...Object.fromEntries(changed), ...(handled.reply && { reply: handled.reply }) };
  };
}

const asks = (term: number, lastLogIndex = 0, lastLogTerm = 0): RaftMessage => ({
  ...from,
  type: 'PreVoteRequest',
  term,
  lastLogIndex,
  lastLogTerm,
});
const asksVote = (term: number): RaftMessage => ({
  ...from,
  type: 'RequestVoteRequest',
  term,
  lastLogIndex: 0,
  lastLogTerm: 0,
});
const preVote = (voteGranted: boolean, term: number): RaftMessage => ({
  ...from,
  type: 'PreVoteResponse',
  voteGranted,
  term,
});
const entries = (over: object = {}): RaftMessage => ({
  ...from,
  type: 'AppendEntriesRequest',
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries: [],
  commitIndex: 0,
  ...over,
});
const acknowledges = (over: object = {}): RaftMessage => ({
  ...from,
  type: 'AppendEntriesResponse',
  success: true,
  matchIndex: 1,
  ...over,
});

describe('pre-votes', () => {
  it('HandlePreVoteRequest: are granted for a later term, if the log is at least as up-to-date', () => {
    const answers = made('HandlePreVoteRequest', 'pre-vote');
    const reply = (voteGranted: boolean, term: number) => ({
      reply: { ...back, type: 'PreVoteResponse', term, voteGranted },
    });
    expect(answers(asks(4))).toEqual(reply(true, 4));
    expect(answers(asks(3))).toEqual(reply(false, 3));
    expect(answers(asks(2))).toEqual(reply(false, 3));
    expect(answers(asks(4, 1, 1), { log: log(1, 1) })).toEqual(reply(false, 3));
    expect(answers(asks(4, 2, 1), { log: log(1, 1) })).toEqual(reply(true, 4));
    expect(answers(asksVote(4))).toBeUndefined();
  });

  it('HandlePreVoteResponse: are counted by a pre-candidate if they are for the next term', () => {
    const counts = made('HandlePreVoteResponse', 'pre-vote');
    const asking = { state: 'PreCandidate', preVotesGranted: [0, 2] } as const;
    expect(counts(preVote(true, 4), asking)).toEqual({ preVotesGranted: [0, 1, 2] });
    expect(counts(preVote(true, 4), { ...asking, preVotesGranted: [0, 1] })).toEqual({});
    expect(counts(preVote(true, 3), asking)).toBeUndefined();
    expect(counts(preVote(false, 4), asking)).toBeUndefined();
    expect(counts(preVote(true, 4), { ...asking, state: 'Candidate' })).toBeUndefined();
    expect(counts({ ...from, type: 'RequestVoteResponse', term: 4, voteGranted: true }, asking)).toBeUndefined();
  });

  it('IgnoreVoteRequest: may be refused by any server, which keeps its term', () => {
    const ignores = made('IgnoreVoteRequest', 'pre-vote');
    const refused = { term: 3, voteGranted: false };
    for (const state of ['Follower', 'PreCandidate', 'Candidate', 'Leader'] as const) {
      expect(ignores(asks(4), { state })).toEqual({ reply: { ...back, type: 'PreVoteResponse', ...refused } });
      expect(ignores(asksVote(4), { state })).toEqual({ reply: { ...back, type: 'RequestVoteResponse', ...refused } });
      expect(ignores(asksVote(3), { state })).toBeDefined();
      expect(ignores(asksVote(2), { state })).toBeUndefined();
      expect(ignores(entries({ term: 4 }), { state })).toBeUndefined();
    }
  });

  it('UpdateTerm: raise the term of a server only if they are refused', () => {
    const enters = made('UpdateTerm', 'pre-vote');
    const asking = { state: 'PreCandidate', preVotesGranted: [0], votedFor: 0 } as const;
    const entered = { currentTerm: 4, state: 'Follower', votedFor: null, preVotesGranted: [] };
    expect(enters(preVote(false, 4), asking)).toEqual(entered);
    expect(enters(asksVote(4), asking)).toEqual(entered);
    expect(enters(preVote(true, 4), asking)).toBeUndefined();
    expect(enters(asks(4), asking)).toBeUndefined();
  });

  it('AcceptAppendEntriesRequest, RejectAppendEntriesRequest: end when the pre-candidate hears from a leader', () => {
    const asking = { state: 'PreCandidate', preVotesGranted: [0] } as const;
    expect(made('AcceptAppendEntriesRequest', 'pre-vote')(entries(), asking)).toMatchObject({
      state: 'Follower',
      preVotesGranted: [],
      reply: { success: true },
    });
    const rejects = made('RejectAppendEntriesRequest', 'pre-vote');
    const unfit = entries({ prevLogIndex: 1, prevLogTerm: 1 });
    expect(rejects(unfit, asking)).toMatchObject({ state: 'Follower', preVotesGranted: [], reply: { success: false } });
    expect(rejects(unfit, { state: 'Candidate' })).toBeUndefined();
    expect(rejects(entries(), asking)).toBeUndefined();
    expect(rejects(entries({ term: 2 }), asking)).toEqual({ reply: expect.objectContaining({ success: false }) });
  });
});

describe('snapshots', () => {
  const snapshot = (index: number, over: object = {}): RaftMessage => ({
    ...from,
    type: 'InstallSnapshotRequest',
    lastIncludedIndex: index,
    lastIncludedTerm: 2,
    snapshot: log(1, 2).slice(0, index),
    ...over,
  });
  const answer = (lastIncludedIndex: number) => ({
    reply: { ...back, type: 'InstallSnapshotResponse', lastIncludedIndex },
  });

  it('RejectSnapshot: are rejected if they are from an earlier term', () => {
    const rejects = made('RejectSnapshot', 'snapshots');
    expect(rejects(snapshot(2, { term: 2 }))).toEqual(answer(0));
    expect(rejects(snapshot(2))).toBeUndefined();
    expect(rejects(entries({ term: 2 }))).toBeUndefined();
  });

  it('InstallSnapshot: replace the log, except the entries after them if the log has their last entry', () => {
    const installs = made('InstallSnapshot', 'snapshots');
    const installed = { log: log(1, 2), snapshotIndex: 2, commitIndex: 2, ...answer(2) };
    expect(installs(snapshot(2))).toEqual(installed);
    expect(installs(snapshot(2), { state: 'Candidate' })).toEqual({ ...installed, state: 'Follower' });
    const { log: _, ...besides } = installed;
    expect(installs(snapshot(2), { log: log(1, 2, 3) })).toEqual(besides);
    expect(installs(snapshot(2), { log: log(1, 1, 3) })).toEqual(installed);
    expect(installs(snapshot(2), { log: log(1, 2), commitIndex: 2, state: 'Candidate' })).toEqual({
      state: 'Follower',
      ...answer(2),
    });
    expect(installs(snapshot(2), { state: 'Leader' })).toBeUndefined();
    expect(installs(snapshot(2, { term: 2 }))).toBeUndefined();
    expect(installs(entries())).toBeUndefined();
  });

  it("HandleInstallSnapshotResponse: raise the follower's matchIndex at the leader, and never lower it", () => {
    const learns = made('HandleInstallSnapshotResponse', 'snapshots');
    const told = (lastIncludedIndex: number, term = 3): RaftMessage => ({
      ...from,
      type: 'InstallSnapshotResponse',
      term,
      lastIncludedIndex,
    });
    const node = { nextIndex: [1, 1, 1], matchIndex: [0, 0, 0] };
    expect(learns(told(2), node)).toEqual({ nextIndex: [1, 3, 1], matchIndex: [0, 2, 0] });
    expect(learns(told(2), { nextIndex: [1, 5, 1], matchIndex: [0, 4, 0] })).toEqual({});
    expect(learns(told(2, 2), node)).toBeUndefined();
    expect(learns(acknowledges(), node)).toBeUndefined();
  });

  it('AcceptAppendEntriesRequest: cover entries that are acknowledged without being compared', () => {
    const accepts = made('AcceptAppendEntriesRequest', 'snapshots');
    const node = { log: log(1, 2), snapshotIndex: 2, commitIndex: 2 };
    // Entries that the snapshot covers are not compared, neither by term nor by value.
    const sent = { prevLogIndex: 1, prevLogTerm: 7, entries: [{ term: 7, value: 7 }] };
    expect(accepts(entries(sent), node)).toEqual({
      reply: { ...back, type: 'AppendEntriesResponse', success: true, matchIndex: 2 },
    });
    expect(accepts(entries({ prevLogIndex: 0 }), node)).toMatchObject({ reply: { matchIndex: 0 } });
    expect(accepts(entries({ prevLogIndex: 2, prevLogTerm: 2, entries: log(3), commitIndex: 3 }), node)).toMatchObject({
      log: [...log(1, 2), ...log(3)],
      commitIndex: 3,
      reply: { matchIndex: 3 },
    });
  });
});

describe('the round and the time in answers to a leader', () => {
  it('include the round of the message, unless the message is from an earlier term', () => {
    const accepts = made('AcceptAppendEntriesRequest', 'reads');
    const rejects = made('RejectAppendEntriesRequest', 'reads');
    expect(accepts(entries({ round: 5 }))).toMatchObject({ reply: { success: true, round: 5 } });
    expect(accepts(entries())).not.toHaveProperty('reply.round');
    const unfit = { prevLogIndex: 1, prevLogTerm: 1, round: 5 };
    expect(rejects(entries(unfit))).toMatchObject({ reply: { success: false, round: 5 } });
    expect(rejects(entries({ ...unfit, term: 2 }))).toMatchObject({ reply: { success: false, round: 0 } });
  });

  it('are used by the leader, which keeps the latest round that each server has answered', () => {
    const counts = made('HandleAppendEntriesResponse', 'reads');
    expect(counts(acknowledges({ round: 5 }), { echoedRound: [0, 4, 9] })).toMatchObject({ echoedRound: [0, 5, 9] });
    expect(counts(acknowledges({ round: 3 }), { echoedRound: [0, 4, 9] })).not.toHaveProperty('echoedRound');
    expect(counts(acknowledges({ round: 5, success: false }))).toMatchObject({ echoedRound: [0, 5, 0] });
    expect(counts(acknowledges({ round: 5, term: 2 }))).toBeUndefined();
    expect(counts(acknowledges())).not.toHaveProperty('echoedRound');
  });

  it('are forgotten with the waiting reads when the leader enters a later term', () => {
    const reads = [{ id: 0, readIndex: 1, round: 2, mustSee: [] }];
    expect(made('UpdateTerm', 'reads')(asksVote(4), { round: 2, echoedRound: [0, 2, 2], reads })).toMatchObject({
      round: 0,
      echoedRound: [0, 0, 0],
      reads: [],
    });
    expect(made('UpdateTerm', 'leases')(asksVote(4), { clock: 3, echoedSentAt: [0, 2, 2] })).toMatchObject({
      echoedSentAt: [LONG_AGO, LONG_AGO, LONG_AGO],
    });
  });

  it('include the time of the message, and the server that answers has heard from the leader', () => {
    const accepts = made('AcceptAppendEntriesRequest', 'leases');
    expect(accepts(entries({ sentAt: 1 }), { clock: 2 })).toMatchObject({ heardAt: 2, reply: { sentAt: 1 } });
    expect(accepts(entries(), { clock: 2 })).toMatchObject({ heardAt: 2 });
    expect(accepts(entries(), { clock: 2 })).not.toHaveProperty('reply.sentAt');
    const rejects = made('RejectAppendEntriesRequest', 'leases');
    const unfit = { prevLogIndex: 1, prevLogTerm: 1, sentAt: 1 };
    expect(rejects(entries(unfit), { clock: 2 })).toMatchObject({ heardAt: 2, reply: { success: false, sentAt: 1 } });
    const former = rejects(entries({ ...unfit, term: 2 }), { clock: 2 });
    expect(former).toMatchObject({ reply: { sentAt: LONG_AGO } });
    expect(former).not.toHaveProperty('heardAt');
    const counts = made('HandleAppendEntriesResponse', 'leases');
    const node = { clock: 3, echoedSentAt: [LONG_AGO, 1, LONG_AGO] };
    expect(counts(acknowledges({ sentAt: 2 }), node)).toMatchObject({ echoedSentAt: [LONG_AGO, 2, LONG_AGO] });
    expect(counts(acknowledges({ sentAt: 0 }), node)).not.toHaveProperty('echoedSentAt');
    expect(counts(acknowledges(), node)).not.toHaveProperty('echoedSentAt');
  });
});

describe('a server that hears from a leader', () => {
  const heard = { clock: 2, heardAt: 0 };
  const longAgo = { clock: 3, heardAt: 0 };

  it.each(['UpdateTerm', 'HandleRequestVoteRequest', 'HandlePreVoteRequest'])(
    '%s: ignores candidates for an election timeout',
    (name) => {
      const handles = made(name, 'pre-vote', 'leases');
      const message = name === 'HandlePreVoteRequest' ? asks(4) : asksVote(name === 'UpdateTerm' ? 4 : 3);
      expect(handles(message, heard)).toBeUndefined();
      expect(handles(message, longAgo)).toBeDefined();
    },
  );

  it('enters a later term of a server that is not a candidate', () => {
    expect(made('UpdateTerm', 'leases')(entries({ term: 4 }), heard)).toMatchObject({ currentTerm: 4 });
  });

  it.each(['RequestVote', 'PreVote'])('%s: does not campaign', (name) => {
    const { initial, actions } = raft({
      servers: 1,
      elections: 2,
      values: 0,
      restarts: 0,
      features: ['pre-vote', 'leases'],
    });
    const action = actions.find((candidate) => candidate.name === name);
    const asking = { state: 'PreCandidate', preVotesGranted: [0] } as const;
    const steps = (over: Partial<Server>) =>
      stepsBy(action, { ...(initial.nodes[0] as Server), ...asking, ...over }, 0, initial.shared);
    expect(steps(heard)).toEqual([]);
    expect(steps(longAgo)).toHaveLength(1);
  });
});

describe('a restart', () => {
  const restarts = (over: Partial<Server>, ...features: Feature[]) => {
    const { initial, actions } = raft({ servers: 2, elections: 2, values: 2, restarts: 1, features });
    const restart = actions.find(({ name }) => name === 'Restart');
    return stepsBy(restart, { ...(initial.nodes[0] as Server), ...over }, 0, initial.shared)[0]?.node;
  };

  it('loses pre-votes and reads', () => {
    expect(restarts({ preVotesGranted: [0, 1] }, 'pre-vote')?.preVotesGranted).toEqual([]);
    const reads = [{ id: 0, readIndex: 1, round: 2, mustSee: [] }];
    expect(restarts({ round: 2, echoedRound: [0, 2], reads }, 'reads')).toMatchObject({
      round: 0,
      echoedRound: [0, 0],
      reads: [],
    });
  });

  it('keeps the snapshot, whose entries are committed and applied', () => {
    const node = {
      log: log(1, 1, 1),
      snapshotIndex: 2,
      commitIndex: 3,
      lastApplied: 3,
      executed: [0, 1, 2],
      sessions: [0, 1, 2],
    };
    expect(restarts(node, 'snapshots', 'sessions')).toMatchObject({
      snapshotIndex: 2,
      commitIndex: 2,
      lastApplied: 2,
      executed: [0, 1],
      sessions: [0, 1],
    });
  });

  it('keeps the clock, and assumes that the server heard from a leader just before', () => {
    expect(restarts({ clock: 2, heardAt: 0, echoedSentAt: [1, 1] }, 'leases')).toMatchObject({
      clock: 2,
      heardAt: 2,
      echoedSentAt: [LONG_AGO, LONG_AGO],
    });
  });

  it('keeps only the state that is on the disk', () => {
    const disk = { currentTerm: 1, votedFor: 1, log: log(1) };
    const held = [asksVote(2)];
    expect(restarts({ currentTerm: 2, votedFor: 0, log: log(1, 2), disk, held }, 'durability')).toMatchObject({
      ...disk,
      disk,
      held: [],
    });
  });
});

describe('waiting for the disk', () => {
  const empty = { currentTerm: 3, votedFor: null, log: [] };
  const granted = { type: 'RequestVoteResponse', ...back, voteGranted: true } as const;

  it('HandleRequestVoteRequest: delays an answer that grants a vote, and not one that refuses it', () => {
    const handles = made('HandleRequestVoteRequest', 'durability');
    expect(handles(asksVote(3))).toEqual({ votedFor: 1, held: [granted] });
    expect(handles(asksVote(3), { disk: empty })).toEqual({ votedFor: 1, held: [granted] });
    expect(handles(asksVote(3), { votedFor: 1, disk: { ...empty, votedFor: 1 } })).toEqual({ reply: granted });
    expect(handles(asksVote(3), { votedFor: 2, disk: empty })).toEqual({ reply: { ...granted, voteGranted: false } });
    expect(handles(asksVote(2), { disk: { ...empty, currentTerm: 2 } })).toEqual({
      reply: { ...granted, voteGranted: false },
    });
  });

  it('AcceptAppendEntriesRequest: delays an acknowledgement of entries that are not on the disk yet', () => {
    const accepts = made('AcceptAppendEntriesRequest', 'durability');
    const held = [granted];
    const answer = { ...back, type: 'AppendEntriesResponse', success: true, matchIndex: 1 };
    const one = entries({ entries: log(3) });
    expect(accepts(one, { disk: empty, held })).toEqual({ log: log(3), held: [granted, answer] });
    expect(accepts(one, { log: log(3), disk: { ...empty, log: log(3) }, durableIndex: 1, held })).toEqual({
      reply: answer,
    });
    expect(accepts(entries(), { disk: empty })).toEqual({ reply: { ...answer, matchIndex: 0 } });
  });

  const stepsOf = (name: string) => {
    const { initial, actions } = raft({ servers: 3, elections: 2, values: 2, restarts: 1, features: ['durability'] });
    const action = actions.find((candidate) => candidate.name === name);
    return (over: Partial<Server>) =>
      stepsBy(action, { ...(initial.nodes[0] as Server), currentTerm: 3, ...over }, 0, initial.shared);
  };

  it('RequestVote, BecomeLeader: delays vote requests until their log is on the disk, and an election until the own vote is', () => {
    expect(stepsOf('RequestVote')({ disk: empty })[0]?.sends).toHaveLength(2);
    const [step] = stepsOf('RequestVote')({ log: log(3), disk: empty });
    expect([step?.sends, entriesOf(step?.node.held ?? []).map(({ type, to }) => [type, to])]).toEqual([
      [],
      [
        ['RequestVoteRequest', 1],
        ['RequestVoteRequest', 2],
      ],
    ]);
    const becomes = stepsOf('BecomeLeader');
    const node = { state: 'Candidate', votedFor: 0, votesGranted: [0, 1] } as const;
    expect(becomes({ ...node, disk: { ...empty, votedFor: 0 } })).toHaveLength(1);
    expect(becomes({ ...node, disk: empty })).toEqual([]);
    expect(becomes({ ...node, disk: { ...empty, currentTerm: 2, votedFor: 0 } })).toEqual([]);
  });

  it("AppendEntries, AdvanceCommitIndex: delays the leader's own copy in a majority, and not the entries that it sends", () => {
    const node: Partial<Server> = { state: 'Leader', votedFor: 0, log: log(3), nextIndex: [1, 1, 1] };
    const sent = stepsOf('AppendEntries')({ ...node, disk: { ...empty, votedFor: 0 } });
    expect(sent.map(({ sends }) => sends?.length)).toEqual([1, 1]);
    const commits = stepsOf('AdvanceCommitIndex');
    const held = { ...node, matchIndex: [0, 1, 0] };
    expect(commits({ ...held, disk: empty })).toEqual([]);
    const [step] = commits({ ...held, disk: { ...empty, log: log(3) }, durableIndex: 1 });
    expect([step?.node.commitIndex, step?.node.disk]).toEqual([1, { ...empty, log: log(3) }]);
  });
});
