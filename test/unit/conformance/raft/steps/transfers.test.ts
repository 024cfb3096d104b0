import { describe, expect, it } from 'vitest';
import type { RaftStep } from '../../../../../src/core/history/trace.js';
import {
  accepts,
  answersVote,
  asksVote,
  become,
  breaks,
  E1,
  E2,
  enters,
  entriesAfter,
  holds,
  judgeSteps,
  LEGAL,
  votes,
} from '../judge-steps.js';
import { append, durable, entry, type Line, receive, send } from '../trace.js';

const begins = (node: string, target: string, term = 1): Line => [node, { name: 'TransferLeadership', term, target }];
const resumes = (node: string): Line => [node, { name: 'ResumeLeadership', term: 1 }];
const reads = (how: 'lease' | 'read-index', ...read: number[]): Line => [
  'n1',
  { name: 'ServeRead', term: 1, how, reads: read, index: 2 } satisfies RaftStep,
];
const now = (term = 1) => ({ type: 'TimeoutNow', term });
const told = (term: number, lastLogIndex: number, lastLogTerm: number) => ({
  ...asksVote(term, lastLogIndex, lastLogTerm),
  transfer: true,
});

/** n1 leads term 1 and tells n2, which has its whole log, to campaign. */
const tellsN2: readonly Line[] = [begins('n1', 'n2'), send('n1', 'n2', now()), receive('n2', 'n1', now())];
/** n2 campaigns in term 2. */
const n2Campaigns: readonly Line[] = [become.candidate('n2', 2), votes('n2', 2, 'n2'), durable('n2', 2, 'n2', 2)];
const n2Asks: readonly Line[] = [send('n2', 'n1', told(2, 2, 1)), receive('n1', 'n2', told(2, 2, 1))];
/** n1 grants n2 its vote. */
const n1Votes: readonly Line[] = [
  enters('n1', 2),
  votes('n1', 2, 'n2'),
  durable('n1', 2, 'n2', 2),
  send('n1', 'n2', answersVote(2, true)),
];

describe('steps of a leadership transfer', () => {
  it('a node that its leader told to campaign needs no pre-votes', async () => {
    const preVote = { preVote: true };
    const { anomalies } = await judgeSteps([...LEGAL, ...tellsN2, ...n2Campaigns, ...n2Asks, ...n1Votes], preVote);
    // The legal beginning has an election without pre-votes, and the transfer adds no second violation.
    expect(anomalies.map(({ title }) => title)).toEqual([expect.stringContaining('term 1')]);
    await holds([...tellsN2, ...n2Campaigns, ...n2Asks, ...n1Votes]);
  });

  it('TimeoutNow: only a leader sends it, and only to a node that has acknowledged its whole log', async () => {
    await breaks('TimeoutNow', [send('n1', 'n2', now())]);
    await breaks('TimeoutNow', [begins('n1', 'n3'), send('n1', 'n2', now())]);
    await breaks('TimeoutNow', [begins('n1', 'n3'), send('n1', 'n3', now())]);
    await breaks('TimeoutNow', [append('n1', 1, 3, entry(1, 5)), begins('n1', 'n2'), send('n1', 'n2', now())]);
    const both = entriesAfter(1, 0, 0, [E1, E2]);
    await holds([
      send('n1', 'n3', both),
      receive('n3', 'n1', both),
      enters('n3', 1),
      become.follower('n3', 1, 'n1'),
      append('n3', 1, 1, E1, E2),
      durable('n3', 1, null, 2),
      send('n3', 'n1', accepts(1, 2)),
      begins('n1', 'n3'),
      receive('n1', 'n3', accepts(1, 2)),
      send('n1', 'n3', now()),
    ]);
  });

  it('NoRequestsInTransfer: a leader takes no requests until the transfer has failed', async () => {
    const write = append('n1', 1, 3, entry(1, 5));
    await breaks('NoRequestsInTransfer', [begins('n1', 'n2'), write]);
    await holds([begins('n1', 'n2'), resumes('n1'), write]);
    await breaks('NoRequestsInTransfer', [
      begins('n1', 'n2'),
      ['n1', { name: 'ReadRequest', term: 1, read: 1, readIndex: 2, round: 2 }],
    ]);
  });

  it('LeaseRead: a leader that told another node to campaign has no lease any more, also after it resumed', async () => {
    await holds([reads('lease', 1)]);
    await holds([begins('n1', 'n3'), resumes('n1'), reads('lease', 1)]);
    await breaks('LeaseRead', [...tellsN2.slice(0, 2), resumes('n1'), reads('lease', 1)]);
  });

  it('HandleTimeoutNow: a node obeys the leader of its term, and no other', async () => {
    await breaks('HandleTimeoutNow', [...tellsN2, receive('n2', 'n1', entriesAfter(1, 2, 1, [], 1))]);
    // n2 is in term 2 when the message of term 1 arrives, and does not campaign.
    const late = [...tellsN2.slice(0, 2), ...n2Campaigns, receive('n2', 'n1', now())];
    await holds(late);
    await breaks('RequestVote', [
      ...late,
      become.candidate('n2', 3),
      votes('n2', 3, 'n2'),
      durable('n2', 3, 'n2', 2),
      send('n2', 'n1', told(3, 2, 1)),
    ]);
  });

  it('RequestVote: only a candidate that was told to campaign says so', async () => {
    await breaks('RequestVote', [...n2Campaigns, send('n2', 'n1', told(2, 2, 1))]);
    await breaks('RequestVote', [...tellsN2, ...n2Campaigns, send('n2', 'n1', asksVote(2, 2, 1))]);
  });

  it('voters do not ignore a candidate that their leader told to campaign', async () => {
    const refuses = send('n1', 'n2', answersVote(1, false));
    const asks = asksVote(2, 2, 1);
    await holds([...n2Campaigns, send('n2', 'n1', asks), receive('n1', 'n2', asks), refuses]);
    const { verdict } = await judgeSteps([...LEGAL, ...tellsN2, ...n2Campaigns, ...n2Asks, refuses]);
    expect(verdict).toBe('invalid');
  });

  it('TransferLeadership, ResumeLeadership: only a leader begins a transfer, and ends only one that has begun', async () => {
    await breaks('TransferLeadership', [begins('n2', 'n1')]);
    await breaks('TransferLeadership', [begins('n1', 'n1')]);
    await breaks('TransferLeadership', [begins('n1', 'n2'), begins('n1', 'n3')]);
    await breaks('ResumeLeadership', [resumes('n1')]);
  });
});
