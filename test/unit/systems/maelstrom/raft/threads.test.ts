import { describe, expect, it } from 'vitest';
import type { Bug } from './threaded-raft.js';
import { judge } from './threads.setup.js';
import { brokenRules } from './wire.js';

describe('nodes with threads, under loss, duplication, reordering and kills', () => {
  it.each<[Bug, string, number]>([
    ['votes twice', 'VoteOnce', 2],
    ['stores no vote', 'VoteOnce', 10],
    ['ignores logs when it votes', 'HandleRequestVoteRequest', 1],
    ['counts duplicated votes', 'BecomeLeader', 4],
    ['counts stale votes', 'BecomeLeader', 6],
    ['takes two for a majority', 'ElectionSafety', 2],
    ['commits with a minority', 'CommitQuorum', 2],
    ['commits entries of earlier terms', 'AdvanceCommitIndex', 1],
    ['truncates for a stale request', 'RejectAppendEntriesRequest', 1],
    ['counts stale answers', 'CommitQuorum', 1],
    ['ignores prevLogTerm', 'LogMatching', 1],
    ['stays leader in a later term', 'ElectionSafety', 1],
    ['accepts an earlier term', 'AcceptAppendEntriesRequest', 2],
  ])('a node that %s breaks %s', (bug, rule, seed) => {
    expect(brokenRules(judge(seed, bug))).toContain(rule);
  });
});
