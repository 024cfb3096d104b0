import { describe, expect, it } from 'vitest';
import { entriesOf } from '../../../../spec/log.js';
import type { Feature } from '../../../../spec/raft/features.js';
import { raft } from '../../../../spec/raft/raft.js';
import type { Entry, Server } from '../../../../spec/raft/server.js';
import { stepsBy } from './taken.js';

const change = (term: number, configuration: number[], more: Partial<Entry> = {}): Entry => ({
  term,
  value: null,
  configuration,
  ...more,
});
const value: Entry = { term: 2, value: 0 };

/** The steps of n1, which leads term 2 and has committed an entry of it. n1 and n2 are in the initial configuration. */
function stepsOf(feature: Feature, name: string, over: Partial<Server> = {}, self = 0) {
  const size = { servers: 3, elections: 3, values: 2, restarts: 1, members: 2, changes: 2 };
  const { initial, actions } = raft({ ...size, features: [feature] });
  const leader = { state: 'Leader', currentTerm: 2, log: [value], commitIndex: 1 } as const;
  const node = { ...(initial.nodes[self] as Server), ...leader, ...over };
  const action = actions.find((candidate) => candidate.name === name);
  return stepsBy(action, node, self, initial.shared).map(({ node, choice }) => ({ node, choice }));
}

describe('joint consensus', () => {
  const joint = { configuration: [0, 1], next: [1, 2] };
  const log = [value, change(2, joint.configuration, { next: joint.next })];

  it('begins with the old configuration and any other one', () => {
    const steps = stepsOf('joint-consensus', 'EnterJointConsensus');
    expect(steps.map(({ choice }) => choice)).toEqual(['{n1}', '{n2}', '{n3}', '{n1,n3}', '{n2,n3}', '{n1,n2,n3}']);
    expect(steps[4]?.node).toMatchObject({ ...joint, log });
    expect(stepsOf('joint-consensus', 'EnterJointConsensus', { log, ...joint, commitIndex: 2 })).toEqual([]);
  });

  it('needs majorities of both configurations', () => {
    const commits = (matchIndex: number[]) =>
      stepsOf('joint-consensus', 'AdvanceCommitIndex', { log, ...joint, matchIndex });
    expect(commits([0, 2, 0])).toEqual([]);
    expect(commits([0, 0, 2])).toEqual([]);
    expect(commits([0, 2, 2])).toHaveLength(1);
    const elected = (votesGranted: number[]) =>
      stepsOf('joint-consensus', 'BecomeLeader', { state: 'Candidate', log, ...joint, votesGranted });
    expect(elected([0, 1])).toEqual([]);
    expect(elected([0, 1, 2])).toHaveLength(1);
  });

  it('ends with the new configuration once the joint one is committed, in any term', () => {
    const leaves = (over: Partial<Server>) =>
      stepsOf('joint-consensus', 'LeaveJointConsensus', { log, ...joint, ...over });
    expect(leaves({ commitIndex: 1 })).toEqual([]);
    const [step] = leaves({ commitIndex: 2, currentTerm: 3 });
    expect(step?.node.configuration).toEqual([1, 2]);
    expect(step?.node.next).toBeUndefined();
    expect(entriesOf(step?.node.log ?? []).at(-1)).toEqual(change(3, [1, 2]));
  });
});

describe('a learner', () => {
  const learns = { configuration: [0, 1], learners: [2] };
  const log = [value, change(2, learns.configuration, { learners: learns.learners })];

  it('is added without a vote, and becomes a voter once it has every committed entry', () => {
    expect(stepsOf('learners', 'AddLearner').map(({ node }) => node)).toMatchObject([{ ...learns, log }]);
    const promotes = (matchIndex: number[]) =>
      stepsOf('learners', 'PromoteLearner', { log, ...learns, commitIndex: 2, matchIndex });
    expect(promotes([0, 2, 1])).toEqual([]);
    const [step] = promotes([0, 2, 2]);
    expect(step?.node.configuration).toEqual([0, 1, 2]);
    expect(step?.node.learners).toBeUndefined();
  });

  it('neither counts nor campaigns', () => {
    const copies = (matchIndex: number[]) => stepsOf('learners', 'AdvanceCommitIndex', { log, ...learns, matchIndex });
    expect(copies([0, 0, 2])).toEqual([]);
    expect(copies([0, 2, 0])).toHaveLength(1);
    const campaigns = (self: number) =>
      stepsOf('learners', 'RequestVote', { state: 'Follower', log, ...learns }, self).length;
    expect([campaigns(1), campaigns(2)]).toEqual([1, 0]);
  });
});
