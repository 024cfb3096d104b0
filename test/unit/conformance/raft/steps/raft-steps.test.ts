import { describe, expect, it } from 'vitest';
import { NO_ROUND } from '../../../../../src/consensus/raft/messages.js';
import {
  accepts,
  answersVote,
  applies,
  asksVote,
  become,
  breaks,
  commits,
  E1,
  E2,
  enters,
  entriesAfter,
  holds,
  installed,
  judgeSteps,
  LEGAL,
  n2Leads,
  rejects,
  snapshot,
  votes,
} from '../judge-steps.js';
import { append, durable, entry, init, type Line, NODES, receive, send } from '../trace.js';

const E3 = entry(1, 12);
const E4 = entry(1, 13);

/** n3 learns about term 1 from the first two entries. */
const n3Follows: readonly Line[] = [
  send('n1', 'n3', entriesAfter(1, 0, 0, [E1, E2], 2)),
  receive('n3', 'n1', entriesAfter(1, 0, 0, [E1, E2], 2)),
  enters('n3', 1),
  become.follower('n3', 1, 'n1'),
  append('n3', 1, 1, E1, E2),
  commits('n3', 1, 2),
  applies('n3', 1, E1, E2),
];

describe('raftStepsChecker', () => {
  it('accepts a legal trace and counts its events', async () => {
    const { verdict, facts, summary } = await judgeSteps(LEGAL);
    expect(verdict).toBe('valid');
    expect(summary).toBe(`All ${LEGAL.length} events of 3 nodes are steps of the specification.`);
    expect(facts).toMatchObject({
      consumed: LEGAL.length,
      foreign: 0,
      unobserved: 0,
    });
  });

  it('the verdict is unknown for a trace that is empty, lacks a node, or has too few steps', async () => {
    expect((await judgeSteps([])).verdict).toBe('unknown');
    expect((await judgeSteps(LEGAL.filter(([node]) => node !== 'n3'))).verdict).toBe('unknown');
    expect((await judgeSteps(LEGAL.slice(0, 3))).verdict).toBe('unknown');
    expect((await judgeSteps([...LEGAL.slice(0, 5), durable('n1', 1, 'n1', 0)])).verdict).toBe('unknown');
  });

  it('the verdict is unknown for a trace with foreign events', async () => {
    const stranger = await judgeSteps([...LEGAL, init('n9')]);
    expect(stranger.verdict).toBe('unknown');
    expect(stranger.facts).toMatchObject({ foreign: 1, consumed: LEGAL.length });
    const other = [...LEGAL, ['n1', { name: 'PrePrepare' }] as unknown as Line];
    expect((await judgeSteps(other)).verdict).toBe('unknown');
  });

  it('describes a violation: node, event, state before, allowed steps, what happened, and the rule', async () => {
    const { anomalies, summary } = await judgeSteps([...LEGAL, append('n3', 0, 1, E1)]);
    expect(summary).toContain('n3 put 1 entry of term 1 at index 1 of its log (event 2 of n3)');
    expect(anomalies[0]?.story).toEqual([
      'Before event 2 of n3, at 0.037 s, it was follower in term 0, no vote, log to index 0 of term 0, commit index 0, applied 0.',
      'According to the specification, n3 was expected to leave its log unchanged, because the last message brought no new entries that it may accept.',
      'What happened: n3 put 1 entry of term 1 at index 1 of its log.',
      'AcceptAppendEntriesRequest (§5.3): A server follows the leader of its term. It drops conflicting entries and appends the entries that it lacks. It advances its commit index to leaderCommit, but not past the last entry in the message.',
    ]);
  });

  it.each<[guard: string | undefined, lines: readonly Line[]]>([
    ['NotVotedYet', [receive('n2', 'n3', asksVote(1, 2, 1)), votes('n2', 1, 'n3')]],
    ['UpToDate', [receive('n2', 'n3', asksVote(2, 1, 1)), enters('n2', 2), votes('n2', 2, 'n3')]],
    ['UpToDate', [receive('n2', 'n3', asksVote(2, 1, 1)), enters('n2', 2), send('n2', 'n3', answersVote(2, true))]],
    ['HasPrevious', [receive('n2', 'n1', entriesAfter(1, 4, 1, [E4], 1)), append('n2', 1, 3, E4)]],
    ['HasPrevious', [receive('n2', 'n1', entriesAfter(1, 4, 1, [E4], 1)), send('n2', 'n1', accepts(1, 5))]],
    ['CurrentTerm', [receive('n2', 'n3', entriesAfter(0, 2, 1, [E3], 1)), append('n2', 1, 3, E3)]],
    ['LaterTerm', [receive('n2', 'n3', answersVote(1, false)), enters('n2', 2)]],
    [undefined, [receive('n2', 'n3', answersVote(2, false)), enters('n2', 3)]],
  ])('names the guard that failed, if one did: %s', async (guard, lines) => {
    const [first] = (await judgeSteps([...LEGAL, ...lines])).anomalies;
    expect(first).toBeDefined();
    expect(first?.story[4]?.match(/^The guard that failed is (\w+): /)?.[1]).toBe(guard);
  });

  it('describes a leader that ignores a later term as the leader that it was', async () => {
    const { anomalies } = await judgeSteps([
      ...LEGAL,
      receive('n1', 'n3', answersVote(3, false)),
      append('n1', 1, 3, E3),
    ]);
    expect(anomalies[0]?.story[0]).toContain('it was leader in term 1, vote for n1,');
  });

  it('goes on after a violation with the state that the trace claims, and describes two violations of each rule', async () => {
    const three = [entry(1, 1), entry(1, 2), entry(1, 3)].map((added, position) =>
      append('n3', 0, position + 1, added),
    );
    const { anomalies, facts } = await judgeSteps([...LEGAL, ...three]);
    expect(anomalies).toHaveLength(2);
    expect(facts.AcceptAppendEntriesRequest).toBe(3);
    expect(anomalies[1]?.story[0]).toContain('log to index 1 of term 1');
  });

  it("accepts the same trace if nodes' traces are read one after another, in any order", async () => {
    for (const order of [NODES, [...NODES].reverse(), ['n2', 'n3', 'n1']]) {
      const all = [...LEGAL, ...n3Follows];
      const { anomalies } = await judgeSteps(order.flatMap((node) => all.filter(([of]) => of === node)));
      expect(anomalies, order.join()).toEqual([]);
    }
  });

  it('after a restart a node owes no answers and has only its recovered state', async () => {
    const again = init('n2', { term: 1, votedFor: 'n1', log: [E1, E2] });
    await holds([receive('n2', 'n1', entriesAfter(1, 2, 1, [E3], 2)), again]);
    await breaks('AcceptAppendEntriesRequest', [
      receive('n2', 'n1', entriesAfter(1, 2, 1, [], 0)),
      again,
      send('n2', 'n1', accepts(1, 2)),
    ]);
    await breaks('FollowerCommit', [again, commits('n2', 1, 2)]);
    await breaks('BecomeLeader', [
      ...n2Leads.slice(0, 10),
      init('n2', { term: 2, votedFor: 'n2', log: [E1, E2] }),
      become.leader('n2', 2, 'n2', 'n3'),
    ]);
  });
});

/** n1 appends an entry that no other node has, then learns about n2's term and replaces it by n2's entry. */
const conflicting: readonly Line[] = [
  append('n1', 1, 3, E3),
  ...n2Leads,
  send('n2', 'n1', entriesAfter(2, 2, 1, [entry(2, 0)], 1)),
  receive('n1', 'n2', entriesAfter(2, 2, 1, [entry(2, 0)], 1)),
  enters('n1', 2),
  become.follower('n1', 2, 'n2'),
  append('n1', 2, 3, entry(2, 0)),
];

describe('terms and roles (§5.1, §5.2)', () => {
  it('UpdateTerm: a node enters exactly the later term that a message shows', async () => {
    await holds([receive('n1', 'n3', answersVote(3, false)), enters('n1', 3), become.follower('n1', 3, null)]);
    await breaks('UpdateTerm', [enters('n3', 5)]);
    await breaks('UpdateTerm', [receive('n1', 'n3', answersVote(3, false)), enters('n1', 4)]);
    await breaks('UpdateTerm', [enters('n1', 1)]);
  });

  it('UpdateTerm: a later term must be entered', async () => {
    for (const message of [answersVote(3, false), answersVote(3, false, true), accepts(3, 1), installed(3, 1)]) {
      await breaks('UpdateTerm', [receive('n1', 'n3', message), append('n1', 1, 3, E3)]);
      await holds([receive('n1', 'n3', message)]);
    }
    await breaks('UpdateTerm', [
      receive('n2', 'n3', entriesAfter(2, 2, 1, [])),
      receive('n2', 'n3', entriesAfter(2, 2, 1, [])),
      enters('n2', 2),
      become.follower('n2', 2, 'n3'),
    ]);
  });

  it('UpdateTerm: a node does not enter the term of a granted pre-vote', async () => {
    await holds([receive('n1', 'n3', answersVote(2, true, true)), append('n1', 1, 3, E3)]);
    await breaks('UpdateTerm', [receive('n1', 'n3', answersVote(2, true, true)), enters('n1', 2)]);
  });

  it("UpdateTerm: a node may ignore a candidate's term only if nodes stick to their leader", async () => {
    const ignores = [receive('n2', 'n3', asksVote(2, 2, 1)), receive('n2', 'n1', entriesAfter(1, 2, 1, [], 1))];
    await holds(ignores);
    await breaks('UpdateTerm', ignores, { stickToLeader: false });
    await holds([receive('n2', 'n3', asksVote(2, 2, 1)), enters('n2', 2), votes('n2', 2, 'n3')]);
  });

  it("UpdateTerm: every step has the node's current term", async () => {
    const { anomalies } = await judgeSteps([...LEGAL, commits('n1', 2, 2, true)]);
    expect(anomalies[0]?.kind).toBe('UpdateTerm');
    expect(anomalies[0]?.story[1]).toContain('to act in term 1, not in term 2');
  });

  it('BecomeFollower: a node follows only the leader that sent the last message', async () => {
    await breaks('BecomeFollower', [become.follower('n2', 1, 'n3')]);
    await breaks('BecomeFollower', [
      receive('n1', 'n3', answersVote(3, false)),
      enters('n1', 3),
      become.follower('n1', 3, 'n3'),
    ]);
  });

  it('BecomeFollower: a leader may step down, but not follow another of its term', async () => {
    await holds([become.follower('n1', 1, null)]);
    await breaks('BecomeFollower', [receive('n1', 'n2', entriesAfter(1, 2, 1, [])), become.follower('n1', 1, 'n2')]);
  });

  it('BecomeFollower: a candidate that hears from the leader of its term must follow it', async () => {
    const heard = [become.candidate('n3', 1), votes('n3', 1, 'n3'), receive('n3', 'n1', entriesAfter(1, 0, 0, []))];
    await holds([...heard, become.follower('n3', 1, 'n1'), become.candidate('n3', 2), votes('n3', 2, 'n3')]);
    await breaks('BecomeFollower', [...heard, become.candidate('n3', 2), votes('n3', 2, 'n3')]);
  });
});

describe('elections (§5.2, §5.4.1)', () => {
  it('RequestVote: a leader does not campaign, and other nodes campaign in the next term', async () => {
    await holds([become.candidate('n2', 2), votes('n2', 2, 'n2')]);
    await breaks('RequestVote', [become.candidate('n1', 2), votes('n1', 2, 'n1')]);
    await breaks('RequestVote', [become.candidate('n2', 3), votes('n2', 3, 'n2')]);
  });

  it('RequestVote: a candidate votes for itself', async () => {
    await breaks('RequestVote', [become.candidate('n2', 2), become.candidate('n2', 3), votes('n2', 3, 'n2')]);
  });

  it('RequestVote: a late request describes the log at the beginning of the candidacy', async () => {
    const campaigns = [become.candidate('n2', 2), votes('n2', 2, 'n2')];
    await holds([...campaigns, become.candidate('n2', 3), votes('n2', 3, 'n2'), send('n2', 'n1', asksVote(2, 2, 1))]);
    await breaks('RequestVote', [...campaigns, send('n2', 'n1', asksVote(2, 3, 1))]);
    await breaks('RequestVote', [...campaigns, send('n2', 'n1', asksVote(2, 2, 0))]);
    await breaks('RequestVote', [...campaigns, send('n2', 'n1', asksVote(3, 2, 1))]);
    await breaks('RequestVote', [send('n3', 'n1', asksVote(1, 0, 0))]);
  });

  it('HandleRequestVoteRequest: a node votes for a candidate that asked for its vote', async () => {
    const asked = receive('n3', 'n2', asksVote(2, 2, 1));
    await holds([
      asked,
      enters('n3', 2),
      votes('n3', 2, 'n2'),
      durable('n3', 2, 'n2', 0),
      send('n3', 'n2', answersVote(2, true)),
    ]);
    await breaks('HandleRequestVoteRequest', [votes('n3', 0, 'n1')]);
    await breaks('HandleRequestVoteRequest', [votes('n3', 0, 'n3')]);
    await breaks('HandleRequestVoteRequest', [asked, enters('n3', 2), votes('n3', 2, 'n1')]);
  });

  it("HandleRequestVoteRequest: the candidate's log is at least as up-to-date", async () => {
    const voted = (index: number, term: number) => [
      receive('n2', 'n3', asksVote(2, index, term)),
      enters('n2', 2),
      votes('n2', 2, 'n3'),
    ];
    await holds(voted(2, 1));
    await holds(voted(1, 2));
    await breaks('HandleRequestVoteRequest', voted(1, 1));
    await breaks('HandleRequestVoteRequest', voted(9, 0));
  });

  it('HandleRequestVoteRequest: a node votes once in a term', async () => {
    await breaks('HandleRequestVoteRequest', [receive('n2', 'n3', asksVote(1, 2, 1)), votes('n2', 1, 'n3')]);
    await holds([receive('n2', 'n1', asksVote(1, 0, 0)), send('n2', 'n1', answersVote(1, false))]);
    await breaks('HandleRequestVoteRequest', [
      receive('n3', 'n2', asksVote(2, 2, 1)),
      enters('n3', 2),
      votes('n3', 2, 'n2'),
      votes('n3', 2, 'n2'),
    ]);
  });

  it('HandleRequestVoteRequest: a vote is not refused without a reason', async () => {
    const asked = [receive('n3', 'n2', asksVote(2, 2, 1)), enters('n3', 2)];
    await breaks('HandleRequestVoteRequest', [...asked, receive('n3', 'n2', asksVote(2, 2, 1)), votes('n3', 2, 'n2')]);
    await breaks('HandleRequestVoteRequest', [...asked, votes('n3', 2, 'n2'), send('n3', 'n2', answersVote(2, false))]);
    // A node may refuse if it hears from a leader, but must then stay in its own term.
    await holds([receive('n3', 'n2', asksVote(2, 2, 1)), send('n3', 'n2', answersVote(0, false))]);
    await breaks('HandleRequestVoteRequest', [
      receive('n3', 'n2', asksVote(2, 2, 1)),
      send('n3', 'n2', answersVote(2, false)),
    ]);
  });

  it('HandleRequestVoteRequest: each request is answered at most once, and correctly', async () => {
    await breaks('HandleRequestVoteRequest', [send('n2', 'n3', answersVote(1, false))]);
    await breaks('HandleRequestVoteRequest', [send('n2', 'n1', answersVote(1, true))]);
    const stale = [receive('n2', 'n3', asksVote(0, 0, 0)), send('n2', 'n3', answersVote(1, false))];
    await holds(stale);
    await breaks('HandleRequestVoteRequest', [...stale, send('n2', 'n3', answersVote(1, false))]);
    await breaks('HandleRequestVoteRequest', [
      receive('n2', 'n3', asksVote(0, 0, 0)),
      send('n2', 'n3', answersVote(0, false)),
    ]);
    await breaks('HandleRequestVoteRequest', [
      receive('n2', 'n3', asksVote(0, 9, 9)),
      send('n2', 'n3', answersVote(1, true)),
    ]);
  });

  it('BecomeLeader: a candidate needs the votes of a majority in its term', async () => {
    await holds(n2Leads);
    const [campaign, election] = [n2Leads.slice(0, 3), n2Leads.slice(0, 10)];
    await breaks('BecomeLeader', [...campaign, become.leader('n2', 2, 'n2', 'n3')]);
    await breaks('BecomeLeader', [...campaign, become.leader('n2', 2, 'n2')]);
    await breaks('BecomeLeader', [...campaign, become.leader('n2', 2, 'n2', 'n2')]);
    await breaks('BecomeLeader', [...election, become.leader('n2', 2, 'n2', 'n1')]);
    await breaks('BecomeLeader', [become.leader('n3', 0, 'n3', 'n1')]);
    await breaks('BecomeLeader', [
      ...campaign,
      receive('n2', 'n3', answersVote(1, true)),
      become.leader('n2', 2, 'n2', 'n3'),
    ]);
    await breaks('BecomeLeader', [
      ...campaign,
      receive('n2', 'n3', answersVote(2, false)),
      become.leader('n2', 2, 'n2', 'n3'),
    ]);
  });

  it('BecomeLeader: votes of an earlier candidacy do not count', async () => {
    await breaks('BecomeLeader', [
      ...n2Leads.slice(0, 10),
      become.candidate('n2', 3),
      votes('n2', 3, 'n2'),
      durable('n2', 3, 'n2', 2),
      become.leader('n2', 3, 'n2', 'n3'),
    ]);
  });

  it("BecomeLeader: a candidate's own vote must be durable, even if it does not count it", async () => {
    const inMemory = n2Leads.slice(0, 10).filter(([node, { name }]) => node !== 'n2' || name !== 'Durable');
    await breaks('BecomeLeader', [...inMemory, become.leader('n2', 2, 'n2', 'n3')]);
    await breaks('BecomeLeader', [
      ...inMemory,
      receive('n2', 'n1', answersVote(2, true)),
      become.leader('n2', 2, 'n1', 'n3'),
    ]);
  });
});

describe('pre-votes (thesis §9.6)', () => {
  const preVote = true;
  const asks = [become.preCandidate('n2', 1), send('n2', 'n3', asksVote(2, 2, 1, true))];
  const granted = [
    ...asks,
    receive('n3', 'n2', asksVote(2, 2, 1, true)),
    send('n3', 'n2', answersVote(2, true, true)),
    receive('n2', 'n3', answersVote(2, true, true)),
  ];
  const campaigns = [become.candidate('n2', 2), votes('n2', 2, 'n2')];
  /** The rules that these lines violate after the legal beginning, in which n1 also asks for pre-votes. */
  const after = async (lines: readonly Line[]) => {
    const start = LEGAL.filter(([, { name }]) => name === 'InitState');
    const asked = [become.preCandidate('n1', 0), receive('n1', 'n2', answersVote(1, true, true))];
    const { anomalies } = await judgeSteps([...start, ...asked, ...LEGAL.slice(3), ...lines], { preVote });
    return [...new Set(anomalies.map(({ kind }) => kind))].filter((kind) => kind !== 'ReceivedWasSent');
  };

  it('PreVote: a node campaigns only with the pre-votes of a majority for this candidacy', async () => {
    expect(await after([...granted, ...campaigns])).toEqual([]);
    expect(await after(campaigns)).toEqual(['PreVote']);
    expect(await after([...asks, ...campaigns])).toEqual(['PreVote']);
    expect(await after([...granted, become.preCandidate('n2', 1), ...campaigns])).toEqual(['PreVote']);
    expect(await after([...asks, receive('n2', 'n3', answersVote(1, false, true)), ...campaigns])).toEqual(['PreVote']);
    expect(await after([...asks, receive('n2', 'n3', answersVote(3, true, true)), ...campaigns])).toEqual(['PreVote']);
  });

  it('PreVote: a leader does not ask for pre-votes, and no node does if they are switched off', async () => {
    expect(await after([become.preCandidate('n1', 1)])).toEqual(['PreVote']);
    await breaks('PreVote', [become.preCandidate('n2', 1)]);
  });

  it('PreVote: a pre-candidate asks with its own log, for the next term', async () => {
    for (const asked of [asksVote(1, 2, 1, true), asksVote(2, 3, 1, true), asksVote(2, 2, 2, true)]) {
      expect(await after([become.preCandidate('n2', 1), send('n2', 'n3', asked)])).toEqual(['PreVote']);
    }
    expect(await after([send('n2', 'n3', asksVote(2, 2, 1, true))])).toEqual(['PreVote']);
    await breaks('PreVote', [send('n2', 'n3', asksVote(2, 2, 1, true))]);
  });

  it('PreVote: is granted only for a later term and an up-to-date log', async () => {
    const answered = async (asked: object, answer: object) =>
      after([receive('n2', 'n3', asked), send('n2', 'n3', answer)]);
    expect(await answered(asksVote(2, 2, 1, true), answersVote(2, true, true))).toEqual([]);
    // A node may always refuse, because it may be hearing from a leader.
    expect(await answered(asksVote(2, 2, 1, true), answersVote(1, false, true))).toEqual([]);
    expect(await answered(asksVote(2, 1, 1, true), answersVote(2, true, true))).toEqual(['PreVote']);
    expect(await answered(asksVote(1, 2, 1, true), answersVote(1, true, true))).toEqual(['PreVote']);
    expect(await answered(asksVote(2, 1, 1, true), answersVote(2, false, true))).toEqual(['PreVote']);
    await breaks(
      'PreVote',
      [receive('n2', 'n3', asksVote(2, 2, 1, true)), send('n2', 'n3', answersVote(1, false, true))],
      {
        stickToLeader: false,
      },
    );
  });

  it('PreVote: a node that does not hear from a leader answers before its next step', async () => {
    const asked = (term: number) => [become.preCandidate('n3', 0), receive('n2', 'n3', asksVote(term, 0, 0, true))];
    const next = become.preCandidate('n2', 1);
    expect(await after([...asked(1), send('n2', 'n3', answersVote(1, false, true)), next])).toEqual([]);
    expect(await after([...asked(1), next])).toEqual(['PreVote']);
    expect(await after([...asked(1), send('n2', 'n1', answersVote(1, false, true)), next])).toEqual(['PreVote']);
    expect(await after([...asked(2), next])).toEqual([]);
    // A killed process owes no answer.
    expect(await after([...asked(1), init('n2', { term: 1, votedFor: 'n1', log: [E1, E2] }), next])).toEqual([]);
  });

  it('a node that grants a pre-vote does not enter the term', async () => {
    expect(await after([receive('n3', 'n2', asksVote(2, 2, 1, true)), enters('n3', 2)])).toEqual(['UpdateTerm']);
  });
});

describe('replication (§5.3)', () => {
  it('ClientRequest: a leader appends entries of its own term at the end', async () => {
    await holds([append('n1', 1, 3, E3, E4)]);
    await breaks('ClientRequest', [append('n1', 1, 2, E3)]);
    await breaks('ClientRequest', [append('n1', 1, 4, E3)]);
    await breaks('ClientRequest', [append('n1', 1, 3, entry(0, 9))]);
  });

  it('AppendEntries: a leader sends entries of its own log, and at most its own commit index', async () => {
    const told = (message: object) => [append('n1', 1, 3, E3), send('n1', 'n3', message)];
    await holds(told(entriesAfter(1, 1, 1, [E2, E3], 2)));
    await holds(told(entriesAfter(1, 3, 1, [], 0)));
    await breaks('AppendEntries', told(entriesAfter(1, 1, 1, [E2, E3], 3)));
    await breaks('AppendEntries', told(entriesAfter(1, 1, 0, [E2, E3], 2)));
    await breaks('AppendEntries', told(entriesAfter(1, 1, 1, [E2, E4], 2)));
    await breaks('AppendEntries', told(entriesAfter(1, 1, 1, [entry(2, E2.digest)], 2)));
    await breaks('AppendEntries', told(entriesAfter(1, 2, 1, [E3, E4], 2)));
    await breaks('AppendEntries', told(entriesAfter(1, 4, 1, [], 2)));
    await breaks('AppendEntries', told(entriesAfter(1, 0, 1, [], 2)));
    await breaks('AppendEntries', told(entriesAfter(2, 2, 1, [E3], 2)));
    await breaks('AppendEntries', [send('n2', 'n3', entriesAfter(1, 1, 1, [E2], 1))]);
  });

  it('AcceptAppendEntriesRequest: a follower appends exactly the entries that it lacks', async () => {
    const told = (...steps: Line[]) => [receive('n2', 'n1', entriesAfter(1, 1, 1, [E2, E3, E4], 1)), ...steps];
    await holds(told(append('n2', 1, 3, E3, E4)));
    await breaks('AcceptAppendEntriesRequest', told(append('n2', 1, 3, E3)));
    await breaks('AcceptAppendEntriesRequest', told(append('n2', 1, 3, E4, E3)));
    await breaks('AcceptAppendEntriesRequest', told(append('n2', 1, 2, E2, E3, E4)));
    await breaks('AcceptAppendEntriesRequest', told(append('n2', 1, 3, E3, E4), append('n2', 1, 5, E4)));
    await breaks('AcceptAppendEntriesRequest', told(receive('n2', 'n1', entriesAfter(1, 1, 1, [], 1))));
    await breaks('AcceptAppendEntriesRequest', [append('n2', 1, 3, E3)]);
  });

  it('AcceptAppendEntriesRequest: a conflicting entry is dropped with all that follow it', async () => {
    await holds(conflicting);
    const n1Takes = conflicting.slice(0, -1);
    await breaks('AcceptAppendEntriesRequest', [...n1Takes, append('n1', 2, 4, entry(2, 0))]);
    await breaks('AcceptAppendEntriesRequest', [...n1Takes, become.candidate('n1', 3), votes('n1', 3, 'n1')]);
  });

  it('AcceptAppendEntriesRequest: messages of an earlier leader change nothing', async () => {
    const stale = [...n2Leads, receive('n2', 'n1', entriesAfter(1, 2, 1, [E3], 2))];
    const refusal = { ...rejects(2, 2, 0, 0), round: NO_ROUND };
    await holds([...stale, send('n2', 'n1', refusal)]);
    await breaks('RejectAppendEntriesRequest', [...stale, send('n2', 'n1', { ...refusal, term: 1 })]);
    // The rejection does not confirm the leader's round.
    await breaks('RejectAppendEntriesRequest', [...stale, send('n2', 'n1', { ...refusal, round: 1 })]);
    await breaks('AcceptAppendEntriesRequest', [...stale, send('n2', 'n1', accepts(1, 3))]);
    await breaks('AcceptAppendEntriesRequest', [
      ...n2Leads.slice(0, 9),
      receive('n3', 'n1', entriesAfter(1, 0, 0, [E1], 0)),
      append('n3', 2, 1, E1),
    ]);
  });

  it('AcceptAppendEntriesRequest: a follower acknowledges the last entry of the message, once', async () => {
    const told = [receive('n2', 'n1', entriesAfter(1, 0, 0, [E1], 1))];
    await holds([...told, send('n2', 'n1', accepts(1, 1))]);
    await breaks('AcceptAppendEntriesRequest', [...told, send('n2', 'n1', accepts(1, 2))]);
    await breaks('AcceptAppendEntriesRequest', [...told, send('n2', 'n1', accepts(1, 0))]);
    await breaks('AcceptAppendEntriesRequest', [...told, send('n2', 'n1', accepts(2, 1))]);
    await breaks('AcceptAppendEntriesRequest', [...told, send('n2', 'n3', accepts(1, 1))]);
    await breaks('AcceptAppendEntriesRequest', [...told, send('n2', 'n1', { ...accepts(1, 1), round: 2 })]);
    await breaks('AcceptAppendEntriesRequest', [
      ...told,
      send('n2', 'n1', accepts(1, 1)),
      send('n2', 'n1', accepts(1, 1)),
    ]);
    await breaks('RejectAppendEntriesRequest', [...told, send('n2', 'n1', rejects(1, 0, 0, 3))]);
  });

  it('answers may leave late, in another order, or never', async () => {
    await holds([
      receive('n2', 'n1', entriesAfter(1, 2, 1, [E3], 1)),
      append('n2', 1, 3, E3),
      receive('n2', 'n1', { ...entriesAfter(1, 3, 1, [E4], 1), round: 2 }),
      append('n2', 1, 4, E4),
      receive('n2', 'n1', { ...entriesAfter(1, 4, 1, [], 1), round: 3 }),
      become.candidate('n2', 2),
      votes('n2', 2, 'n2'),
      durable('n2', 2, 'n2', 4),
      send('n2', 'n1', { ...accepts(1, 4), round: 2 }),
      send('n2', 'n1', accepts(1, 3)),
    ]);
  });

  it('RejectAppendEntriesRequest: entries whose predecessor is missing are rejected, with correct conflict information', async () => {
    const gap = receive('n2', 'n1', entriesAfter(1, 4, 1, [E4], 2));
    await holds([gap, send('n2', 'n1', rejects(1, 4, 0, 3))]);
    await breaks('RejectAppendEntriesRequest', [gap, send('n2', 'n1', rejects(1, 4, 0, 2))]);
    await breaks('RejectAppendEntriesRequest', [gap, send('n2', 'n1', rejects(1, 4, 1, 3))]);
    await breaks('RejectAppendEntriesRequest', [gap, send('n2', 'n1', rejects(1, 3, 0, 3))]);
    await breaks('AcceptAppendEntriesRequest', [gap, send('n2', 'n1', accepts(1, 5))]);
    await breaks('AcceptAppendEntriesRequest', [gap, append('n2', 1, 3, E4)]);
    const other = [
      receive('n2', 'n3', entriesAfter(3, 2, 2, [entry(3, 1)], 2)),
      enters('n2', 3),
      become.follower('n2', 3, 'n3'),
    ];
    await holds([...other, send('n2', 'n3', rejects(3, 2, 1, 1))]);
    await breaks('RejectAppendEntriesRequest', [...other, send('n2', 'n3', rejects(3, 2, 1, 2))]);
    await breaks('AcceptAppendEntriesRequest', [...other, append('n2', 3, 3, entry(3, 1))]);
    await breaks('FollowerCommit', [...other, commits('n2', 3, 2)]);
  });
});

describe('commitment (§5.3, §5.4.2)', () => {
  const third = [append('n1', 1, 3, E3)];
  const acknowledged = [...third, receive('n1', 'n3', accepts(1, 3))];

  it('AdvanceCommitIndex: a leader commits only entries that a majority has on disk', async () => {
    await holds([...acknowledged, durable('n1', 1, 'n1', 3), commits('n1', 1, 3, true), applies('n1', 3, E3)]);
    await breaks('AdvanceCommitIndex', [...acknowledged, commits('n1', 1, 3, true)]);
    await breaks('AdvanceCommitIndex', [...third, durable('n1', 1, 'n1', 3), commits('n1', 1, 3, true)]);
    await breaks('AdvanceCommitIndex', [
      ...third,
      receive('n1', 'n3', rejects(1, 3, 0, 1)),
      durable('n1', 1, 'n1', 3),
      commits('n1', 1, 3, true),
    ]);
    await breaks('AdvanceCommitIndex', [commits('n1', 1, 2, true)]);
  });

  it('AdvanceCommitIndex: a leader commits up to the highest such entry', async () => {
    const two = [append('n1', 1, 3, E3, E4), durable('n1', 1, 'n1', 4), receive('n1', 'n3', accepts(1, 4))];
    await holds([...two, commits('n1', 1, 4, true)]);
    await breaks('AdvanceCommitIndex', [...two, commits('n1', 1, 3, true)]);
  });

  it('AdvanceCommitIndex: only entries and acknowledgements of its own term count', async () => {
    const leads = [...n2Leads, durable('n2', 2, 'n2', 3)];
    await holds([...leads, receive('n2', 'n3', accepts(2, 3)), commits('n2', 2, 3, true)]);
    await breaks('AdvanceCommitIndex', [...leads, receive('n2', 'n3', accepts(2, 2)), commits('n2', 2, 2, true)]);
    await breaks('AdvanceCommitIndex', [...leads, receive('n2', 'n3', accepts(1, 3)), commits('n2', 2, 3, true)]);
  });

  it("AdvanceCommitIndex: the step names the node's role correctly", async () => {
    await breaks('AdvanceCommitIndex', [...acknowledged, durable('n1', 1, 'n1', 3), commits('n1', 1, 3)]);
    await breaks('AdvanceCommitIndex', [commits('n2', 1, 2, true)]);
  });

  it('FollowerCommit: a follower commits up to the lower of leaderCommit and the last new entry, once that is appended', async () => {
    const told = receive('n2', 'n1', entriesAfter(1, 2, 1, [E3], 9));
    await holds([told, append('n2', 1, 3, E3), commits('n2', 1, 3), applies('n2', 2, E2, E3)]);
    await holds([receive('n2', 'n1', entriesAfter(1, 2, 1, [E3], 2)), append('n2', 1, 3, E3), commits('n2', 1, 2)]);
    await breaks('FollowerCommit', [told, append('n2', 1, 3, E3), commits('n2', 1, 2)]);
    await breaks('FollowerCommit', [told, append('n2', 1, 3, E3), receive('n2', 'n1', entriesAfter(1, 3, 1, [], 1))]);
    await breaks('FollowerCommit', [receive('n2', 'n1', entriesAfter(1, 1, 1, [], 2)), commits('n2', 1, 2)]);
    await breaks('FollowerCommit', [told, commits('n2', 1, 3), append('n2', 1, 3, E3)]);
    await breaks('FollowerCommit', [commits('n2', 1, 2)]);
  });

  it('Apply: a node applies its entries in order, up to its commit index', async () => {
    const committed = [receive('n2', 'n1', entriesAfter(1, 2, 1, [], 2)), commits('n2', 1, 2)];
    await holds([...committed, applies('n2', 2, E2)]);
    await breaks('Apply', [...committed, applies('n2', 2, E3)]);
    await breaks('Apply', [...committed, applies('n2', 1, E1, E2)]);
    await breaks('Apply', [...committed, applies('n2', 3, E2)]);
    await breaks('Apply', [applies('n2', 2, E2)]);
  });
});

/** n3 installs n1's snapshot, which ends at index 2. */
function installs(...kept: { term: number; digest: number }[]): Line[] {
  return [
    send('n1', 'n3', snapshot(1, 2, 1)),
    receive('n3', 'n1', snapshot(1, 2, 1)),
    enters('n3', 1),
    become.follower('n3', 1, 'n1'),
    ['n3', { name: 'InstallSnapshot', index: 2, term: 1, log: kept }],
    durable('n3', 1, null, 2 + kept.length),
    send('n3', 'n1', installed(1, 2)),
  ];
}

describe('snapshots (§7)', () => {
  const compacts = (node: string, index: number, term: number): Line => [node, { name: 'Compact', index, term }];

  it('Compact: a node compacts up to a later, applied entry, and records its term', async () => {
    await holds([compacts('n1', 1, 1), compacts('n1', 2, 1)]);
    await breaks('Compact', [compacts('n1', 1, 0)]);
    await breaks('Compact', [compacts('n2', 2, 1)]);
    await breaks('Compact', [compacts('n1', 1, 1), compacts('n1', 1, 1)]);
  });

  it('entries that a snapshot covers are not compared', async () => {
    const compacted = compacts('n1', 2, 1);
    await holds([
      compacted,
      append('n1', 1, 3, E3),
      send('n1', 'n3', entriesAfter(1, 0, 0, [E1, E2, E3], 2)),
      send('n1', 'n3', entriesAfter(1, 2, 1, [E3], 2)),
    ]);
    await holds([
      ...installs(),
      receive('n3', 'n1', entriesAfter(1, 0, 0, [E1, E2, E3], 2)),
      append('n3', 1, 3, E3),
      durable('n3', 1, null, 3),
      send('n3', 'n1', accepts(1, 3)),
    ]);
  });

  it('InstallSnapshot: a node installs a complete snapshot that is newer than its commit index', async () => {
    await holds(installs());
    const told = (message: object, ...steps: Line[]): Line[] => [
      receive('n3', 'n1', message),
      enters('n3', 1),
      become.follower('n3', 1, 'n1'),
      ...steps,
    ];
    const install: Line = ['n3', { name: 'InstallSnapshot', index: 2, term: 1, log: [] }];
    const part = snapshot(1, 2, 1, { done: false });
    const rest = snapshot(1, 2, 1, { offset: 5 });
    await holds(told(part, receive('n3', 'n1', rest), install, send('n3', 'n1', installed(1, 2, 5, false))));
    await holds(told(rest, send('n3', 'n1', installed(1, 2, 0, false))));
    await breaks('InstallSnapshot', told(part, install));
    await breaks('InstallSnapshot', told(rest, install));
    await breaks('InstallSnapshot', told(snapshot(1, 2, 1), receive('n3', 'n1', entriesAfter(1, 0, 0, [], 0))));
    await breaks('InstallSnapshot', told(snapshot(1, 3, 1), install));
    await breaks('InstallSnapshot', told(snapshot(1, 2, 0), install));
    await breaks('InstallSnapshot', told(part, send('n3', 'n1', installed(1, 2, 5, true))));
    await breaks('InstallSnapshot', told(part, send('n3', 'n1', installed(1, 2, 4, false))));
    await breaks('InstallSnapshot', told(part, send('n3', 'n1', installed(1, 3, 5, false))));
    await breaks('InstallSnapshot', [...installs(), send('n3', 'n1', installed(1, 2))]);
  });

  it('InstallSnapshot: an older snapshot changes nothing and is reported as installed', async () => {
    const old = receive('n2', 'n1', snapshot(1, 1, 1));
    await holds([old, send('n2', 'n1', installed(1, 1))]);
    await breaks('InstallSnapshot', [old, ['n2', { name: 'InstallSnapshot', index: 1, term: 1, log: [E2] }]]);
  });

  it("InstallSnapshot: a log that has the snapshot's last entry keeps the entries after it (Figure 13)", async () => {
    const takes = (...log: { term: number; digest: number }[]): Line[] => [
      receive('n2', 'n1', entriesAfter(1, 2, 1, [E3], 1)),
      append('n2', 1, 3, E3),
      receive('n2', 'n1', snapshot(1, 2, 1)),
      ['n2', { name: 'InstallSnapshot', index: 2, term: 1, log }],
    ];
    await holds(takes(E3));
    await breaks('InstallSnapshot', takes());
    await breaks('InstallSnapshot', takes(E4));
    await breaks('InstallSnapshot', installs(E3));
  });

  it('InstallSnapshot: a leader sends only snapshots of applied entries', async () => {
    await breaks('InstallSnapshot', [append('n1', 1, 3, E3), send('n1', 'n3', snapshot(1, 3, 1))]);
    await breaks('InstallSnapshot', [send('n1', 'n3', snapshot(1, 2, 0))]);
    await breaks('InstallSnapshot', [send('n1', 'n3', snapshot(0, 2, 1))]);
    await breaks('InstallSnapshot', [send('n2', 'n3', snapshot(1, 1, 1))]);
  });
});

describe('the disk and the network', () => {
  it('PersistentBeforeAnswer: acknowledged entries and granted votes are durable', async () => {
    const takes = [receive('n2', 'n1', entriesAfter(1, 2, 1, [E3], 1)), append('n2', 1, 3, E3)];
    await holds([...takes, durable('n2', 1, 'n1', 3), send('n2', 'n1', accepts(1, 3))]);
    await breaks('PersistentBeforeAnswer', [...takes, send('n2', 'n1', accepts(1, 3))]);
    const grants = [receive('n3', 'n2', asksVote(2, 2, 1)), enters('n3', 2), votes('n3', 2, 'n2')];
    await breaks('PersistentBeforeAnswer', [...grants, send('n3', 'n2', answersVote(2, true))]);
    const forNobody = durable('n3', 2, null, 0);
    await breaks('PersistentBeforeAnswer', [...grants, forNobody, send('n3', 'n2', answersVote(2, true))]);
    const isInstalled = installs().filter(([node, { name }]) => node !== 'n3' || name !== 'Durable');
    await breaks('PersistentBeforeAnswer', isInstalled);
  });

  it('PersistentBeforeAnswer: an entry that replaces a durable one is not durable yet', async () => {
    const replaced = [...conflicting, send('n1', 'n2', accepts(2, 3))];
    await breaks('PersistentBeforeAnswer', [append('n1', 1, 3, E3), durable('n1', 1, 'n1', 3), ...replaced.slice(1)]);
    await holds([...conflicting, durable('n1', 2, null, 3), send('n1', 'n2', accepts(2, 3))]);
  });

  it('PersistentBeforeAnswer: an answer may leave in a later term, or after a snapshot', async () => {
    const takes = [receive('n2', 'n1', entriesAfter(1, 2, 1, [E3], 1)), append('n2', 1, 3, E3)];
    const campaigns = [...takes, become.candidate('n2', 2), votes('n2', 2, 'n2')];
    await holds([...campaigns, durable('n2', 2, 'n2', 3), send('n2', 'n1', accepts(1, 3))]);
    await breaks('PersistentBeforeAnswer', [...campaigns, send('n2', 'n1', accepts(1, 3))]);
    const voted = [receive('n3', 'n2', asksVote(2, 2, 1)), enters('n3', 2), votes('n3', 2, 'n2')];
    await holds([
      ...voted,
      become.candidate('n3', 3),
      votes('n3', 3, 'n3'),
      durable('n3', 3, 'n3', 0),
      send('n3', 'n2', answersVote(2, true)),
    ]);
    await holds([
      receive('n3', 'n1', entriesAfter(1, 0, 0, [E1], 0)),
      enters('n3', 1),
      durable('n3', 1, null, 0),
      append('n3', 1, 1, E1),
      receive('n3', 'n1', snapshot(1, 2, 1)),
      ['n3', { name: 'InstallSnapshot', index: 2, term: 1, log: [] }],
      durable('n3', 1, null, 0),
      send('n3', 'n1', accepts(1, 1)),
    ]);
  });

  it("Durable: a sync covers the node's state, except perhaps its latest vote", async () => {
    await holds([
      receive('n3', 'n2', asksVote(2, 2, 1)),
      enters('n3', 2),
      votes('n3', 2, 'n2'),
      durable('n3', 2, null, 0),
    ]);
    await breaks('Durable', [durable('n3', 1, null, 0)]);
    await breaks('Durable', [durable('n2', 1, 'n3', 2)]);
    await breaks('Durable', [durable('n2', 1, 'n1', 3)]);
  });

  it('Durable: a durable term stays durable, and a durable vote stays as long as its term', async () => {
    await breaks('Durable', [durable('n2', 1, null, 2)]);
    await breaks('Durable', [durable('n2', 0, null, 2)]);
    await holds([receive('n2', 'n3', asksVote(2, 0, 0)), enters('n2', 2), durable('n2', 2, null, 2)]);
  });

  it('PersistentBeforeAnswer: the term of an acknowledgement is durable first', async () => {
    const accepted = [...n3Follows, send('n3', 'n1', accepts(1, 2))];
    await breaks('PersistentBeforeAnswer', [...n3Follows, durable('n3', 0, null, 2), send('n3', 'n1', accepts(1, 2))]);
    await breaks('PersistentBeforeAnswer', accepted);
    await holds([...n3Follows, durable('n3', 1, null, 2), send('n3', 'n1', accepts(1, 2))]);
  });

  it('ReceivedWasSent: a message is received as it was sent, perhaps twice or late', async () => {
    const heartbeat = entriesAfter(1, 2, 1, [], 1);
    const heard = [send('n1', 'n2', heartbeat), receive('n2', 'n1', heartbeat), receive('n2', 'n1', heartbeat)];
    const later = append('n1', 1, 3, E3);
    await holds([...heard, later]);
    await breaks('ReceivedWasSent', [...heard.slice(1), later]);
    const changed: object[] = [
      { ...heartbeat, round: 2 },
      { ...heartbeat, sentAtUs: heartbeat.sentAtUs + 1 },
      { ...heartbeat, sentAtUs: heartbeat.sentAtUs + 2 ** 32 },
      { ...heartbeat, leaderCommit: 0 },
      entriesAfter(1, 1, 1, [], 1),
    ];
    for (const other of changed) {
      await breaks('ReceivedWasSent', [send('n1', 'n2', heartbeat), receive('n2', 'n1', other), later]);
    }
    // The checker may read the `Receive` before its `Send`.
    await holds([receive('n2', 'n1', heartbeat), send('n1', 'n2', heartbeat), later]);
    await breaks('ReceivedWasSent', [send('n1', 'n3', heartbeat), receive('n2', 'n1', heartbeat), later]);
  });

  it('ReceivedWasSent: every field of a message counts', async () => {
    const pairs: [object, object][] = [
      [accepts(1, 1), accepts(1, 2)],
      [rejects(1, 1, 0, 2), rejects(1, 1, 0, 1)],
      [rejects(1, 1, 0, 2), rejects(1, 1, 1, 2)],
      [rejects(1, 1, 0, 2), rejects(1, 2, 0, 2)],
      [asksVote(1, 0, 0), asksVote(1, 1, 0)],
      [asksVote(1, 0, 0), asksVote(1, 0, 1)],
      [asksVote(1, 0, 0), asksVote(1, 0, 0, true)],
      [answersVote(1, true), answersVote(1, false)],
      [answersVote(1, true, true), answersVote(1, true)],
      [answersVote(1, true), answersVote(1, false, true)],
      [entriesAfter(1, 0, 0, [E1]), entriesAfter(1, 0, 0, [E2])],
      [entriesAfter(1, 0, 0, [E1]), entriesAfter(1, 0, 0, [entry(2, E1.digest)])],
      [snapshot(1, 2, 1), snapshot(1, 3, 1)],
      [snapshot(1, 2, 1), snapshot(1, 2, 1, { done: false })],
      [snapshot(1, 2, 1), snapshot(1, 2, 1, { offset: 1 })],
      [installed(1, 2, 5, false), installed(1, 2, 4, false)],
      [installed(1, 2), installed(1, 2, 5, false)],
    ];
    const unsent = async (sent: object, received: object) => {
      const { facts } = await judgeSteps([
        ...LEGAL,
        send('n1', 'n3', sent),
        receive('n3', 'n1', received),
        become.follower('n1', 1, null),
      ]);
      return facts.ReceivedWasSent;
    };
    for (const [one, other] of pairs) {
      expect(await unsent(one, one)).toBeUndefined();
      expect(await unsent(one, other), JSON.stringify([one, other])).toBe(1);
      expect(await unsent(other, one)).toBe(1);
    }
  });

  it('ReceivedWasSent: the trace of a killed process may lack its end', async () => {
    const heartbeat = receive('n2', 'n1', entriesAfter(1, 2, 1, [], 1));
    const noEnd = await judgeSteps([...LEGAL, heartbeat]);
    expect([noEnd.verdict, noEnd.facts.unobserved]).toEqual(['valid', 1]);
    const killed = await judgeSteps([...LEGAL, heartbeat, init('n1', { term: 1, votedFor: 'n1', log: [E1, E2] })]);
    expect([killed.verdict, killed.facts.unobserved]).toEqual(['valid', 1]);
  });

  it("messages that are not Raft's are counted, not checked", async () => {
    const { verdict, facts } = await judgeSteps([
      ...LEGAL,
      send('n1', 'n2', { type: 'Ping', term: 1 }),
      receive('n2', 'n1', { type: 'AppendEntries', term: 1 }),
      receive('n2', 'n1', { type: 'InstallSnapshot', term: 1, lastIncludedIndex: 2, lastIncludedTerm: 1, offset: 0 }),
      send('n1', 'n9', asksVote(1, 0, 0)),
    ]);
    expect([verdict, facts.unobserved]).toEqual(['valid', 4]);
  });
});
