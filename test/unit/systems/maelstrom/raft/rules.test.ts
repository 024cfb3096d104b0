import type { PartialStep } from 'assay/plugin';
import { describe, expect, it } from 'vitest';
import { nodeFactsOf } from '../../../../../src/core/history/raft/network-trace.js';
import { TUTORIAL_MAPPING } from '../../../../../src/systems/messages/raft/mapping.js';
import type { RaftContext } from '../../../../../src/systems/messages/raft/observer.js';
import { brokenRules, EMPTY, FIVE, THREE, Wire } from './wire.js';

interface Pair {
  readonly what: string;
  readonly rule: string;
  readonly title: string;
  readonly context?: Partial<RaftContext>;
  /** Plays a transcript that is only just legal. With `bug` set, it is only just illegal. */
  readonly play: (wire: Wire, bug: boolean) => void;
}

/** Durable nodes that also tell of their disks. */
const TELLING: Partial<RaftContext> = {
  durable: true,
  mapping: TUTORIAL_MAPPING,
  implied: ({ body }) => (body.step ? nodeFactsOf(body.step as PartialStep) : undefined),
};

function restart(wire: Wire, node: string, recovered: object): void {
  wire.start(node);
  wire.write(node, 'c1', { type: 'init_ok', step: { name: 'State', ...recovered } });
}

function tellVoters(wire: Wire, node: string, voters: readonly string[][]): void {
  wire.write(node, 'c1', { type: 'state', step: { name: 'State', voters } });
}

const PAIRS: readonly Pair[] = [
  {
    what: 'a leader of the lowest term without votes, although another node has asked for some',
    rule: 'BecomeLeader',
    title: 'n0 led term 2 with at most 1 of 3 votes',
    play(wire, bug) {
      if (bug) wire.ask('n1', 'n2', 5);
      wire.append('n0', 'n1', 2);
    },
  },
  {
    what: 'a leader without votes, unless its voters are still unknown',
    rule: 'BecomeLeader',
    title: 'n0 led term 1 with at most 1 of 3 votes',
    context: TELLING,
    play(wire, bug) {
      tellVoters(wire, 'n0', []);
      if (bug) tellVoters(wire, 'n0', [THREE]);
      wire.ask('n0', 'n1', 1);
      wire.append('n0', 'n1', 1);
    },
  },
  {
    what: 'a commit without a copy, unless an earlier leader whose voters were unknown had sent the entry',
    rule: 'CommitQuorum',
    title: 'n1 committed index 3 in term 2',
    context: TELLING,
    play(wire, bug) {
      tellVoters(wire, 'n0', []);
      wire.agree(wire.ask('n0', 'n1', 1));
      wire.answer(wire.append('n0', 'n1', 1, EMPTY, [1]));
      wire.agree(wire.ask('n1', 'n2', 2, [2, 1]));
      wire.append('n1', 'n2', 2, EMPTY, [1, 2], bug ? 3 : 2);
    },
  },
  ...(
    [
      ['term', { term: 0 }, 'n1 started in term 0'],
      ['vote', { votedFor: null }, 'n1 started in term 1 without its vote for n0'],
      ['acknowledged entries', { lastIndex: 1 }, 'n1 started with a log that ends at index 1'],
    ] as const
  ).map(
    ([what, less, title]): Pair => ({
      what: `a start without the ${what}`,
      rule: 'DurableSurvivesRestart',
      title,
      context: TELLING,
      play: (wire, bug) =>
        restart(wire.replicated(), 'n1', { term: 1, votedFor: 'n0', lastIndex: 3, ...(bug && less) }),
    }),
  ),
  {
    what: 'a start without entries that a leader had synced',
    rule: 'DurableSurvivesRestart',
    title: 'n0 started with a log that ends at index 2',
    context: TELLING,
    play(wire, bug) {
      wire.replicated().write('n0', 'c1', { type: 'sync', step: { name: 'Durable', term: 1, lastIndex: bug ? 3 : 2 } });
      restart(wire, 'n0', { term: 1, lastIndex: 2 });
    },
  },
  {
    what: 'a start with fewer entries, unless a later leader may have replaced them',
    rule: 'DurableSurvivesRestart',
    title: 'n1 started with a log that ends at index 2',
    context: { ...TELLING, nodes: FIVE },
    play(wire, bug) {
      for (const voter of ['n1', 'n3']) wire.agree(wire.ask('n0', voter, 1));
      wire.agree(wire.append('n0', 'n1', 1, EMPTY, [1, 1]));
      for (const voter of ['n3', 'n4']) wire.agree(wire.ask('n2', voter, 2));
      wire.append('n2', bug ? 'n3' : 'n1', 2, EMPTY, [2]);
      restart(wire, 'n1', { term: 1, lastIndex: 2 });
    },
  },
  {
    what: 'a second vote, even if none arrives',
    rule: 'VoteOnce',
    title: 'n1 voted for n0 and for n2 in term 1',
    play(wire, bug) {
      wire.answer(wire.ask('n0', 'n1', 1));
      wire.answer(wire.ask(bug ? 'n2' : 'n0', 'n1', 1));
    },
  },
  {
    what: 'a vote that a durable node forgets',
    rule: 'VoteOnce',
    title: 'n1 voted for n0 and for n2 in term 1',
    context: { durable: true },
    play(wire, bug) {
      wire.answer(wire.ask('n0', 'n1', 1));
      wire.start('n1');
      wire.answer(wire.ask('n2', 'n1', 1), bug);
    },
  },
  {
    what: 'a second vote, unless another server with an empty disk gives it',
    rule: 'VoteOnce',
    title: 'n1 voted for n0 and for n2 in term 1',
    context: {
      durable: true,
      implied: ({ body }) => (body.joined ? { started: { mayHaveForgotten: true } } : undefined),
    },
    play(wire, bug) {
      wire.answer(wire.ask('n0', 'n1', 1));
      wire.start('n1');
      wire.write('n1', 'c1', { type: 'init_ok', joined: !bug });
      wire.answer(wire.ask('n2', 'n1', 1));
    },
  },
  {
    what: 'a vote for another node by a leader that needed its own',
    rule: 'VoteOnce',
    title: 'n0 voted for itself and for n2 in term 1',
    play(wire, bug) {
      wire.replicated().answer(wire.ask('n2', 'n0', 1, [3, 1]), bug);
    },
  },
  {
    what: 'a vote for an older log, although the acknowledgement may be written after the request came',
    rule: 'HandleRequestVoteRequest',
    title:
      'n1 voted in term 2 for n2, whose log ends at index 3 of term 1, although its own log had reached index 4 of term 1',
    play(wire, bug) {
      const [entries, request] = [
        wire.replicated().append('n0', 'n1', 1, [3, 1], [1]),
        wire.ask('n2', 'n1', 2, [3, 1]),
      ];
      wire.answer(entries, bug, bug ? 1 : 2);
      wire.answer(request);
    },
  },
  {
    what: 'a vote for an older log, unless a later leader can have replaced the entries',
    rule: 'HandleRequestVoteRequest',
    title: 'n1 voted in term 3 for n4, whose log ends at index 1 of term 0',
    context: { nodes: FIVE },
    play(wire, bug) {
      for (const voter of ['n1', 'n2']) wire.agree(wire.ask('n0', voter, 1));
      wire.agree(wire.append('n0', 'n1', 1, [1, 0], [1]));
      for (const voter of ['n3', 'n4']) wire.agree(wire.ask('n2', voter, 2));
      wire.append('n2', bug ? 'n3' : 'n1', 2);
      wire.answer(wire.ask('n4', 'n1', 3));
    },
  },
  {
    what: 'a leader that counts a duplicated vote',
    rule: 'BecomeLeader',
    title: 'n0 led term 1 with at most 2 of 5 votes',
    context: { nodes: FIVE },
    play(wire, bug) {
      const vote = wire.agree(wire.ask('n0', 'n1', 1));
      wire.deliver(bug ? vote : wire.answer(wire.ask('n0', 'n2', 1)));
      wire.append('n0', 'n1', 1);
    },
  },
  {
    what: 'a leader that counts a vote of an earlier term, unless its own message leaves late',
    rule: 'BecomeLeader',
    title: 'n0 led term 2 with at most 1 of 3 votes',
    play(wire, bug) {
      wire.agree(wire.ask('n0', 'n1', 1));
      wire.ask('n0', 'n1', 2);
      wire.append('n0', 'n1', bug ? 2 : 1);
    },
  },
  {
    what: 'a commit before the acknowledgement has arrived',
    rule: 'CommitQuorum',
    title: 'n0 committed index 4 in term 1, which at most 1 of 3 nodes had acknowledged',
    play(wire, bug) {
      const answer = wire.answer(wire.replicated().append('n0', 'n1', 1, [3, 1], [1]));
      if (!bug) wire.deliver(answer);
      wire.append('n0', 'n1', 1, [4, 1], [], 4);
    },
  },
  {
    what: 'a commit by a leader that should have stepped down',
    rule: 'CommitQuorum',
    title: 'n0 committed index 4 in term 1',
    play(wire, bug) {
      const answer = wire.answer(wire.replicated().append('n0', 'n1', 1, [3, 1], [1]));
      const request = wire.ask('n2', 'n0', 2);
      if (bug) wire.answer(request, false);
      wire.deliver(answer);
      wire.append('n0', 'n1', 1, [4, 1], [], 4);
    },
  },
  {
    what: "a commit of an earlier term's entry (Figure 8), unless its leader can have committed it",
    rule: 'AdvanceCommitIndex',
    title: "n1 committed index 2 in term 2 by counting copies of an earlier term's entry",
    play(wire, bug) {
      wire.agree(wire.ask('n0', 'n1', 1));
      const answer = wire.answer(wire.append('n0', 'n1', 1, [1, 0], [1]));
      if (!bug) wire.deliver(answer);
      wire.agree(wire.ask('n1', 'n2', 2, [2, 1]));
      wire.agree(wire.append('n1', 'n2', 2, [1, 0], [1]));
      wire.append('n1', 'n2', 2, [2, 1], [], 2);
    },
  },
  {
    what: 'a rejection of acknowledged entries, unless the request may have been handled first',
    rule: 'RejectAppendEntriesRequest',
    title: 'n1 rejected the entries after index 4 of term 1, although it had acknowledged that index',
    play(wire, bug) {
      const first = wire.replicated().append('n0', 'n1', 1, [3, 1], [1]);
      if (bug) wire.answer(first);
      const second = wire.append('n0', 'n1', 1, [4, 1]);
      if (!bug) wire.answer(first);
      wire.answer(second, false);
    },
  },
  ...[true, false].map(
    (durable): Pair => ({
      what: `a candidate that has lost acknowledged entries${durable ? ' in a restart' : ', unless it restarted'}`,
      rule: 'RequestVote',
      title:
        'n1 had lost entries: it asked for votes in term 2 with a log that ends at index 1 of term 0, although its log had earlier reached index 3 of term 1',
      context: { durable },
      play(wire, bug) {
        wire.replicated();
        if (durable || !bug) wire.start('n1');
        wire.ask('n1', 'n2', 2, durable && !bug ? [3, 1] : [1, 0]);
      },
    }),
  ),
  {
    what: 'an acknowledgement of entries that never came',
    rule: 'AcceptAppendEntriesRequest',
    title: 'n2 acknowledged the log of n0 in term 1, although it cannot have index 3 of term 1',
    play(wire, bug) {
      const request = wire.replicated().append('n0', 'n2', 1, [3, 1]);
      if (!bug) wire.append('n0', 'n2', 1, [1, 0], [1, 1]);
      wire.answer(request);
    },
  },
  {
    what: 'the same, unless a snapshot came',
    rule: 'AcceptAppendEntriesRequest',
    title: 'n2 acknowledged the log of n0 in term 1',
    play(wire, bug) {
      wire.replicated().deliver(wire.write('n0', bug ? 'n1' : 'n2', { type: 'install_snapshot', term: 1 }));
      wire.answer(wire.append('n0', 'n2', 1, [3, 1]));
    },
  },
  {
    what: 'the same, unless a deposed leader sent a snapshot of what it got from its successor',
    rule: 'AcceptAppendEntriesRequest',
    title: 'n2 acknowledged the log of n1 in term 2',
    play(wire, bug) {
      wire.replicated().agree(wire.ask('n1', 'n2', 2, [3, 1]));
      if (!bug) wire.append('n1', 'n0', 2, [3, 1], [2]);
      wire.deliver(wire.write('n0', 'n2', { type: 'install_snapshot', term: 1 }));
      wire.answer(wire.append('n1', 'n2', 2, [4, 2]));
    },
  },
  {
    what: 'the same, unless the node made them in a term in which it sent nothing',
    rule: 'AcceptAppendEntriesRequest',
    title: 'n2 acknowledged the log of n1 in term 3, although it cannot have index 2 of term 1',
    play(wire, bug) {
      wire.agree(wire.ask('n0', 'n1', 1));
      wire.agree(wire.ask('n0', 'n1', 2, [2, 1]));
      wire.agree(wire.append('n0', 'n1', 2, [1, 0], [1]));
      wire.agree(wire.ask('n1', 'n2', 3, [2, 1]));
      wire.answer(wire.append('n1', bug ? 'n2' : 'n0', 3, [2, 1]));
    },
  },
  {
    what: 'entries that are accepted after an entry of another term',
    rule: 'LogMatching',
    title:
      'n0 accepted entries from n1 after index 4 of term 2, although its own entry at that index has a different term',
    play(wire, bug) {
      wire.replicated().append('n0', 'n2', 1, [3, 1], [1]);
      wire.agree(wire.ask('n1', 'n2', 2, [3, 1]));
      wire.answer(wire.append('n1', 'n0', 2, [4, 2], [2]), bug);
    },
  },
  {
    what: 'a log with a command at another index than its leader had it',
    rule: 'LogMatching',
    title: 'n1 sent another command at index 3 of term 1',
    play(wire, bug) {
      wire.replicated().agree(wire.ask('n1', 'n2', 2, [3, 1]));
      const entries = [{ term: 1, op: { type: 'read_ok', key: bug ? 1 : 2, value: 7 }, isCommitted: true }];
      wire.write('n1', 'n2', { type: 'append_entries', term: 2, prev_log_index: 2, prev_log_term: 1, entries });
    },
  },
  {
    what: 'entries of an earlier term that are accepted, unless the answer leaves late',
    rule: 'TermMonotonic',
    title: 'n1 accepted entries of n0 in term 1, after it had been in term 2',
    play(wire, bug) {
      wire.replicated();
      if (bug) wire.ask('n1', 'n2', 2, [3, 1]);
      const request = wire.append('n0', 'n1', 1, [3, 1]);
      if (!bug) wire.ask('n1', 'n2', 2, [3, 1]);
      wire.answer(request);
    },
  },
];

describe('a trace of messages', () => {
  it.each(PAIRS)('shows $what', ({ rule, title, context, play }) => {
    const [legal, illegal] = [false, true].map((bug) => {
      const wire = new Wire({ mapping: {}, ...context });
      play(wire, bug);
      return wire.conclude();
    });
    expect(brokenRules(legal)).toEqual([]);
    expect(illegal).toMatchObject({
      verdict: 'invalid',
      anomalies: [{ kind: rule, title: expect.stringContaining(title) }],
    });
  });

  it.each([
    ['n2', []],
    ['n1', ['HandleRequestVoteRequest']],
  ])('lets the candidate n2 vote for another only if it may be no voter: %s is being removed', (removed, rules) => {
    const voters = [['n0', 'n1', 'n2'].filter((node) => node !== removed)];
    const wire = new Wire({
      implied: ({ body }) => (body.type === 'remove' ? nodeFactsOf({ name: 'State', voters }) : undefined),
    });
    wire.write('n0', 'c1', { type: 'remove' });
    wire.ask('n2', 'n1', 1);
    wire.answer(wire.ask('n0', 'n2', 1));
    expect(brokenRules(wire.conclude())).toEqual(rules);
  });

  it.each([
    ['n2', []],
    ['n0', ['HandleRequestVoteRequest']],
  ])('judges the candidate n2, which votes for another, after a disk fault on %s', (faulty, rules) => {
    const wire = new Wire({ durable: true, mayHaveFailedWrite: (node) => node === faulty });
    wire.ask('n2', 'n1', 1);
    wire.answer(wire.ask('n0', 'n2', 1));
    expect(brokenRules(wire.conclude())).toEqual(rules);
  });

  it('lets a candidate with a disk give up and vote for another, but not lead that term too', () => {
    const wire = new Wire({ durable: true });
    const request = wire.ask('n2', 'n1', 1);
    wire.answer(wire.ask('n0', 'n2', 1));
    expect(wire.conclude()).toMatchObject({
      verdict: 'valid',
      summary: expect.stringContaining('which a failure to store its vote would explain'),
    });
    wire.agree(request);
    wire.append('n2', 'n1', 1);
    expect(brokenRules(wire.conclude())).toEqual(['VoteOnce']);
  });

  it('shows a leader without a committed entry at its first heartbeat, and names the lines that prove it', () => {
    const wire = new Wire().replicated();
    wire.append('n0', 'n1', 1, [3, 1], [], 3);
    wire.agree(wire.ask('n2', 'n1', 2));
    wire.append('n2', 'n1', 2);
    const { verdict, anomalies = [] } = wire.conclude() ?? {};
    expect([verdict, ...anomalies.map(({ kind }) => kind)]).toEqual([
      'invalid',
      'LeaderCompleteness',
      'HandleRequestVoteRequest',
    ]);
    expect(anomalies[0]?.title).toBe(
      'n2 led term 2 without index 3 of term 1, which n0 had committed (raft-messages.ndjson, line 19)',
    );
    expect(anomalies[0]?.story[0]).toBe('n0 led term 1, and its commit index covered index 3 of term 1 (line 13).');
    expect(JSON.parse(wire.saved[12] ?? '')).toMatchObject({ id: 13, from: 'n0', facts: { committed: { upTo: 3 } } });
    expect(JSON.parse(wire.saved[18] ?? '')).toMatchObject({
      from: 'n2',
      type: 'AppendEntries',
    });
  });

  it.each<[string, (wire: Wire) => void]>([
    ['an entry', (wire) => wire.append('n0', 'n1', 1, [3, 1], [2])],
    ['the commit index', (wire) => wire.append('n0', 'n1', 1, [3, 1], [], 4)],
  ])('blames a deposed leader alone, in one way, for %s of its successor', (_, echo) => {
    const wire = new Wire({ mapping: {} }).replicated();
    wire.agree(wire.ask('n1', 'n2', 2, [3, 1]));
    wire.agree(wire.append('n1', 'n2', 2, EMPTY, [1, 1, 2]));
    wire.append('n1', 'n0', 2, [3, 1], [2], 4);
    echo(wire);
    wire.append('n1', 'n2', 2, [3, 1], [2], 4);
    expect(wire.conclude()?.anomalies).toMatchObject([
      { kind: 'AppendEntries', place: "a deposed leader's request", nodes: ['n0'] },
    ]);
  });

  it('blames a deposed leader in the same way for an older entry of its successor', () => {
    const wire = new Wire({ mapping: {} }).replicated();
    wire.agree(wire.ask('n1', 'n2', 2, [3, 1]));
    wire.append('n1', 'n2', 2, [3, 1]);
    wire.agree(wire.ask('n0', 'n2', 3, [4, 1]));
    wire.append('n0', 'n1', 3, [3, 1], [1]);
    wire.append('n1', 'n2', 2, [3, 1], [1]);
    expect(wire.conclude()?.anomalies).toMatchObject([
      { kind: 'AppendEntries', place: "a deposed leader's request", nodes: ['n1'] },
    ]);
  });

  it('refuses an entry of a later term that follows entries which were sent before', () => {
    const wire = new Wire({ mapping: {} }).replicated();
    wire.append('n0', 'n2', 1, EMPTY, [1, 1, 2]);
    expect(wire.conclude()?.anomalies).toMatchObject([
      { kind: 'AppendEntries', title: expect.stringContaining('with an entry of term 2') },
    ]);
  });

  it('shows a commit of an entry that a later leader already lacks', () => {
    const wire = new Wire().replicated();
    wire.agree(wire.ask('n2', 'n1', 2));
    wire.append('n2', 'n1', 2);
    wire.append('n0', 'n1', 1, [3, 1], [], 3);
    expect(wire.conclude()?.summary).toContain('n0 committed index 3 of term 1, which n2 lacked as leader of term 2');
  });
});
