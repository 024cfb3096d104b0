import { describe, expect, it } from 'vitest';
import type { Configuration, EntryRef } from '../../../../../src/core/history/trace.js';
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
  judgeSteps,
  LEGAL,
  n2Leads,
  snapshot,
  votes,
} from '../judge-steps.js';
import { append, durable, entry, init, type Line, receive, send } from '../trace.js';

/** An entry that changes the configuration. Its digest follows from its voters. */
const changeTo = (term: number, voters: string[], over: Partial<Configuration> = {}): EntryRef => ({
  term,
  digest: Number(`9${voters.join('').replaceAll('n', '')}${over.next?.length ?? ''}`),
  configuration: { voters, ...over },
});

const CHANGES = [
  ...['AddServer', 'RemoveServer', 'EnterJointConsensus', 'LeaveJointConsensus', 'AddLearner', 'PromoteLearner'],
];

const LOGS: Readonly<Record<string, readonly EntryRef[]>> = { n2: [E1, E2], n3: [] };

/** n1 appends `entries` at index 3 and sends them to a follower, which acknowledges them. */
function replicate(follower: string, ...entries: readonly EntryRef[]): Line[] {
  const known = LOGS[follower]?.length ?? 0;
  const missing = [E1, E2].slice(known);
  const last = 2 + entries.length;
  const message = entriesAfter(1, known, known === 0 ? 0 : 1, [...missing, ...entries], 1);
  const voted = follower === 'n3' ? null : 'n1';
  return [
    append('n1', 1, 3, ...entries),
    durable('n1', 1, 'n1', last),
    send('n1', follower, message),
    receive(follower, 'n1', message),
    ...(follower === 'n3' ? [enters('n3', 1), become.follower('n3', 1, 'n1')] : []),
    append(follower, 1, known + 1, ...missing, ...entries),
    ...(follower === 'n3' ? [commits('n3', 1, 1)] : []),
    durable(follower, 1, voted, last),
    send(follower, 'n1', accepts(1, last)),
    receive('n1', follower, accepts(1, last)),
  ];
}

describe('the latest configuration in a log, committed or not,', () => {
  it('decides whose copies a leader counts', async () => {
    const change = changeTo(1, ['n1', 'n3']);
    await holds([...replicate('n3', change), commits('n1', 1, 3, true)]);
    await breaks('AdvanceCommitIndex', [...replicate('n2', change), commits('n1', 1, 3, true)]);
  });

  it('decides whose votes a candidate counts', async () => {
    const campaigns = (voter: string): Line[] => [
      ...replicate('n2', changeTo(1, ['n2', 'n3'])),
      become.candidate('n2', 2),
      votes('n2', 2, 'n2'),
      durable('n2', 2, 'n2', 3),
      send('n2', voter, asksVote(2, 3, 1)),
      receive(voter, 'n2', asksVote(2, 3, 1)),
      enters(voter, 2),
      votes(voter, 2, 'n2'),
      durable(voter, 2, 'n2', voter === 'n1' ? 3 : 0),
      send(voter, 'n2', answersVote(2, true)),
      receive('n2', voter, answersVote(2, true)),
      become.leader('n2', 2, 'n2', voter),
    ];
    await holds(campaigns('n3'));
    await breaks('BecomeLeader', campaigns('n1'));
  });

  it('decides whose pre-votes count', async () => {
    const asks = (voter: string): Line[] => [
      ...replicate('n2', changeTo(1, ['n2', 'n3'])),
      become.preCandidate('n2', 1),
      send('n2', voter, asksVote(2, 3, 1, true)),
      receive(voter, 'n2', asksVote(2, 3, 1, true)),
      send(voter, 'n2', answersVote(2, true, true)),
      receive('n2', voter, answersVote(2, true, true)),
      become.candidate('n2', 2),
      votes('n2', 2, 'n2'),
    ];
    // Counts violations of PreVote. The legal beginning already has one, because its election has no pre-votes.
    const violations = async (voter: string) =>
      (await judgeSteps([...LEGAL, ...asks(voter)], { preVote: true })).facts.PreVote;
    expect(await violations('n3')).toBe(1);
    expect(await violations('n1')).toBe(2);
  });

  it('decides whose answers confirm a read', async () => {
    const asked = (follower: string): Line[] => [
      ...replicate('n3', changeTo(1, ['n1', 'n3'])),
      ['n1', { name: 'ReadRequest', term: 1, read: 1, readIndex: 2, round: 2 }],
      send('n1', follower, { ...entriesAfter(1, 2, 1, [], 1), round: 2 }),
      receive(follower, 'n1', { ...entriesAfter(1, 2, 1, [], 1), round: 2 }),
      send(follower, 'n1', { ...accepts(1, 2), round: 2 }),
      receive('n1', follower, { ...accepts(1, 2), round: 2 }),
      ['n1', { name: 'ServeRead', term: 1, how: 'read-index', reads: [1], index: 2 }],
    ];
    await holds(asked('n3'));
    await breaks('ReadIndex', asked('n2'));
  });

  it('decides who may take over the leadership', async () => {
    const transfer = (target: string): Line => ['n1', { name: 'TransferLeadership', term: 1, target }];
    const change = append('n1', 1, 3, changeTo(1, ['n1', 'n3'], { learners: ['n2'] }));
    await holds([change, transfer('n3')]);
    await breaks('TransferLeadership', [change, transfer('n2')]);
  });

  it('does not count any more when its entry is removed', async () => {
    const behind: Line[] = [
      append('n1', 1, 3, changeTo(1, ['n1', 'n3'])),
      ...n2Leads,
      send('n2', 'n1', entriesAfter(2, 2, 1, [entry(2, 0)], 1)),
      receive('n1', 'n2', entriesAfter(2, 2, 1, [entry(2, 0)], 1)),
      enters('n1', 2),
      become.follower('n1', 2, 'n2'),
    ];
    const wins: Line[] = [
      become.candidate('n1', 3),
      votes('n1', 3, 'n1'),
      durable('n1', 3, 'n1', 3),
      send('n1', 'n2', asksVote(3, 3, 2)),
      receive('n2', 'n1', asksVote(3, 3, 2)),
      enters('n2', 3),
      votes('n2', 3, 'n1'),
      durable('n2', 3, 'n1', 3),
      send('n2', 'n1', answersVote(3, true)),
      receive('n1', 'n2', answersVote(3, true)),
      become.leader('n1', 3, 'n1', 'n2'),
    ];
    await holds([...behind, append('n1', 2, 3, entry(2, 0)), ...wins]);
  });
});

describe('ChangeConfiguration: a leader changes the configuration', () => {
  const one = changeTo(1, ['n1', 'n2']);
  const other = changeTo(1, ['n1', 'n2', 'n3']);

  it('only once the previous change is committed', async () => {
    await holds([...replicate('n2', one), commits('n1', 1, 3, true), append('n1', 1, 4, other)]);
    await breaks('ChangeConfiguration', [...replicate('n2', one), append('n1', 1, 4, other)]);
    await breaks('ChangeConfiguration', [append('n1', 1, 3, one, other)]);
  });

  it('only once it has committed an entry of its own term', async () => {
    const acknowledged: Line[] = [
      durable('n2', 2, 'n2', 3),
      send('n2', 'n3', entriesAfter(2, 0, 0, [E1, E2, entry(2, 0)], 1)),
      receive('n3', 'n2', entriesAfter(2, 0, 0, [E1, E2, entry(2, 0)], 1)),
      become.follower('n3', 2, 'n2'),
      append('n3', 2, 1, E1, E2, entry(2, 0)),
      commits('n3', 2, 1),
      durable('n3', 2, 'n2', 3),
      send('n3', 'n2', accepts(2, 3)),
      receive('n2', 'n3', accepts(2, 3)),
    ];
    const change = append('n2', 2, 4, changeTo(2, ['n2', 'n3']));
    await holds([...n2Leads, ...acknowledged, commits('n2', 2, 3, true), change]);
    await breaks('ChangeConfiguration', [...n2Leads, ...acknowledged, change]);
  });

  it('only if the majorities before and after have a common node', async () => {
    await holds([append('n1', 1, 3, changeTo(1, ['n1', 'n2']))]);
    await breaks('ChangeConfiguration', [append('n1', 1, 3, changeTo(1, ['n1']))]);
    await holds([append('n1', 1, 3, changeTo(1, ['n1', 'n2'], { learners: ['n3'] }))]);
  });

  it('and the coverage shows how', async () => {
    const reached = async (...changes: EntryRef[]) => {
      const { coverage = [] } = await judgeSteps([...LEGAL, append('n1', 1, 3, ...changes)]);
      const names = coverage.filter(({ name, times }) => times > 0 && CHANGES.includes(name));
      return names.map(({ name }) => name);
    };
    const joint = changeTo(1, ['n1', 'n2', 'n3'], { next: ['n1'] });
    expect(await reached(joint, changeTo(1, ['n1']))).toEqual(['EnterJointConsensus', 'LeaveJointConsensus']);
    const learner = changeTo(1, ['n1', 'n2'], { learners: ['n3'] });
    expect(await reached(one, learner, other)).toEqual(['RemoveServer', 'AddLearner', 'PromoteLearner']);
    expect(await reached(one, other)).toEqual(['AddServer', 'RemoveServer']);
  });

  it('to any other one through joint consensus', async () => {
    const joint = changeTo(1, ['n1', 'n2', 'n3'], { next: ['n1'] });
    const begun = [...replicate('n2', joint), commits('n1', 1, 3, true)];
    await holds([...begun, append('n1', 1, 4, changeTo(1, ['n1']))]);
    await breaks('ChangeConfiguration', [...begun, append('n1', 1, 4, changeTo(1, ['n2']))]);
    await breaks('ChangeConfiguration', [...replicate('n2', joint), append('n1', 1, 4, changeTo(1, ['n1']))]);
  });
});

describe('joint consensus', () => {
  it('needs a majority of both configurations', async () => {
    const joint = changeTo(1, ['n1', 'n2', 'n3'], { next: ['n1', 'n3'] });
    await holds([...replicate('n3', joint), commits('n1', 1, 3, true)]);
    await breaks('AdvanceCommitIndex', [...replicate('n2', joint), commits('n1', 1, 3, true)]);
  });
});

describe('RemovedLeaderStepsDown: a leader that removed itself', () => {
  const removed = replicate('n2', changeTo(1, ['n2', 'n3']));
  const acknowledged: Line[] = [
    send('n1', 'n3', entriesAfter(1, 0, 0, [E1, E2, changeTo(1, ['n2', 'n3'])], 1)),
    receive('n3', 'n1', entriesAfter(1, 0, 0, [E1, E2, changeTo(1, ['n2', 'n3'])], 1)),
    enters('n3', 1),
    become.follower('n3', 1, 'n1'),
    append('n3', 1, 1, E1, E2, changeTo(1, ['n2', 'n3'])),
    commits('n3', 1, 1),
    durable('n3', 1, null, 3),
    send('n3', 'n1', accepts(1, 3)),
    receive('n1', 'n3', accepts(1, 3)),
  ];

  it('does not count its own copy', async () => {
    await breaks('AdvanceCommitIndex', [...removed, commits('n1', 1, 3, true), become.follower('n1', 1, null)]);
    await holds([...removed, ...acknowledged, commits('n1', 1, 3, true), become.follower('n1', 1, null)]);
  });

  it('becomes a follower when the removal is committed, not before', async () => {
    const again = receive('n1', 'n2', accepts(1, 3));
    await holds([...removed, ...acknowledged, again, commits('n1', 1, 3, true)]);
    await holds([...removed, ...acknowledged, commits('n1', 1, 3, true), become.follower('n1', 1, null), again]);
    await breaks('RemovedLeaderStepsDown', [...removed, ...acknowledged, commits('n1', 1, 3, true), again]);
  });

  it('may tell the others of the commit before it becomes a follower', async () => {
    const committed = [...removed, ...acknowledged, commits('n1', 1, 3, true)];
    const tells = send('n1', 'n2', entriesAfter(1, 3, 1, [], 3));
    await holds([...committed, tells, become.follower('n1', 1, null)]);
    await breaks('AppendEntries', [...committed, become.follower('n1', 1, null), tells]);
    await breaks('RemovedLeaderStepsDown', [...committed, tells, receive('n1', 'n2', accepts(1, 3))]);
  });
});

describe('a snapshot', () => {
  const { configuration } = changeTo(1, ['n1', 'n2']);
  const committed: Line[] = [
    ...replicate('n2', changeTo(1, ['n1', 'n2'])),
    commits('n1', 1, 3, true),
    applies('n1', 3, changeTo(1, ['n1', 'n2'])),
  ];
  const sent = (over: object): Line[] => [
    send('n1', 'n3', snapshot(1, 3, 1, over)),
    receive('n3', 'n1', snapshot(1, 3, 1, over)),
    enters('n3', 1),
    become.follower('n3', 1, 'n1'),
  ];
  const installs = (over: object): Line => ['n3', { name: 'InstallSnapshot', index: 3, term: 1, log: [], ...over }];

  it('InstallSnapshot: has the latest configuration up to its end', async () => {
    await holds([...committed, ...sent({ configuration }), installs({ configuration })]);
    await breaks('InstallSnapshot', [...committed, ...sent({}), installs({})]);
    await holds([...committed, send('n1', 'n3', snapshot(1, 2, 1))]);
  });

  it('InstallSnapshot: is installed with its configuration', async () => {
    await breaks('InstallSnapshot', [...committed, ...sent({ configuration }), installs({})]);
  });
});

describe('LearnersFollow', () => {
  it('a learner does not campaign; a voter and a removed node may', async () => {
    const campaigns = (change: EntryRef): Line[] => [
      ...replicate('n2', change),
      become.candidate('n2', 2),
      votes('n2', 2, 'n2'),
    ];
    await holds(campaigns(changeTo(1, ['n1', 'n2'], { learners: ['n3'] })));
    await holds(campaigns(changeTo(1, ['n1', 'n3'])));
    await breaks('LearnersFollow', campaigns(changeTo(1, ['n1', 'n3'], { learners: ['n2'] })));
  });

  it('a node that lost its disk waits for the entry that added it again', async () => {
    const restarts = (joinedIndex: number) => init('n3', { joinedIndex });
    const asked = receive('n3', 'n2', asksVote(2, 2, 1));
    const begins = [become.candidate('n2', 2), votes('n2', 2, 'n2'), durable('n2', 2, 'n2', 2)];
    const refuses: Line[] = [enters('n3', 2), send('n3', 'n2', answersVote(2, false))];
    const grants: Line[] = [enters('n3', 2), votes('n3', 2, 'n2'), durable('n3', 2, 'n2', 0)];
    const sent = send('n2', 'n3', asksVote(2, 2, 1));
    await holds([restarts(4), ...begins, sent, asked, ...refuses]);
    await breaks('HandleRequestVoteRequest', [restarts(4), ...begins, sent, asked, ...grants]);
    await holds([restarts(0), ...begins, sent, asked, ...grants]);
    await breaks('LearnersFollow', [restarts(4), become.candidate('n3', 1), votes('n3', 1, 'n3')]);
  });
});

describe('a node that returns to the cluster', () => {
  const without = changeTo(1, ['n1', 'n3']);
  const again = changeTo(1, ['n1', 'n3', 'n2']);
  /** n2 acknowledged index 2 before its removal. The others commit the removal, and n1 adds n2 again. */
  const returned: Line[] = [
    ...replicate('n3', without),
    commits('n1', 1, 3, true),
    append('n1', 1, 4, again),
    durable('n1', 1, 'n1', 4),
  ];
  const answered = (sentAtUs: number): Line[] => {
    const stamp = { round: 2, sentAtUs };
    return [
      send('n1', 'n2', { ...entriesAfter(1, 3, 1, [again], 3), round: 2, sentAtUs: 6_000_000_000 }),
      receive('n1', 'n2', { ...accepts(1, 4), ...stamp }),
      commits('n1', 1, 4, true),
    ];
  };

  it('counts only if it answers a message that was sent since', async () => {
    const rules = async (lines: readonly Line[]) =>
      (await judgeSteps([...LEGAL, ...lines])).anomalies
        .map(({ kind }) => kind)
        .filter((kind) => kind !== 'ReceivedWasSent');
    expect(await rules([...returned, ...answered(6_000_000_000)])).toEqual([]);
    expect(await rules([...returned, ...answered(5_999_999_999)])).toEqual(['AdvanceCommitIndex']);
  });
});
