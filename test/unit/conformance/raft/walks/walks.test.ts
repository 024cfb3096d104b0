import { describe, expect, it } from 'vitest';
import { difference } from '../../../../../spec/raft/server.js';
import { tracedRaft } from '../../../../../spec/raft/traced.js';
import { judgeFile } from './judge.js';
import { record } from './record.js';
import { alarms, type Happens, installs, WALKS, walkWith } from './walks.setup.js';

const ignoresOwnTerm: Happens = ({ rule, before, received }) =>
  rule === 'IgnoreVoteRequest' &&
  received?.type === 'RequestVoteRequest' &&
  received.term === before.currentTerm &&
  before.votedFor === null;

describe('random walks of the specification', () => {
  const moves = WALKS.flatMap((each) => each.moves);

  it('take every action and handler that a model takes', () => {
    const { actions, handlers } = tracedRaft({ servers: 3, preVote: true });
    const taken = new Set(moves.map(({ rule }) => rule));
    const missing = [...actions, ...handlers].map(({ name }) => name).filter((name) => !taken.has(name));
    expect(missing).toEqual(['FollowerRead', 'LoseDisk']);
  });

  it.for<[string, Happens]>([
    ['a later leader commits', ({ rule, after }) => rule === 'AdvanceCommitIndex' && after.currentTerm > 2],
    [
      'a follower drops conflicting entries',
      ({ rule, before: { log }, after }) =>
        rule === 'AcceptAppendEntriesRequest' && difference(log, after.log, log.length) !== undefined,
    ],
    ['a snapshot is installed', installs],
    [
      'a restart loses entries',
      ({ rule, before, after }) => rule === 'Restart' && after.log.length < before.log.length,
    ],
    [
      'a message of an earlier term arrives',
      ({ received, before }) => (received?.term ?? Number.NaN) < before.currentTerm,
    ],
  ])('have steps in which %s', ([, happens]) => {
    expect(moves.some(happens)).toBe(true);
  });
});

describe('a walk with parts left out', () => {
  it('is accepted by `assay spec trace` if a node ignores a candidate of its own term', async () => {
    expect(alarms(await judgeFile(record(walkWith([ignoresOwnTerm]).moves)))).toEqual([]);
  });
});
