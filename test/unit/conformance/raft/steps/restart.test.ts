import { describe, expect, it } from 'vitest';
import { raftStepsChecker } from '../../../../../src/conformance/raft/raft-steps.js';
import type { RunEvent } from '../../../../../src/core/history/events.js';
import type { TraceEvent } from '../../../../../src/core/history/trace.js';
import {
  type Assumed,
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
  eventsOf,
  holds,
  installed,
  judgeEvents,
  judgeSteps,
  LEGAL,
  rejects,
  snapshot,
  votes,
} from '../judge-steps.js';
import { append, durable, entry, init, type Line, NODES, receive, send } from '../trace.js';

const E3 = entry(1, 12);
/** n2 restarts with its synced state, except for the fields in `over`. */
const again = (over: object = {}) => init('n2', { term: 1, votedFor: 'n1', log: [E1, E2], ...over });
const told = (index: number, commit = 0) => receive('n2', 'n1', { ...entriesAfter(1, index, 1, [], commit), round: 2 });
const accepted = (index: number) => send('n2', 'n1', { ...accepts(1, index), round: 2 });

describe('a restarted node', () => {
  it('Restart: has a log whose terms never fall', async () => {
    await holds([init('n3', { term: 2, log: [E1, { term: 2, digest: 0 }] })]);
    await breaks('Restart', [init('n3', { term: 2, log: [{ term: 2, digest: 0 }, E2] })]);
  });

  it('HandleRequestVoteRequest: has its recovered vote', async () => {
    const asked = receive('n2', 'n3', asksVote(1, 2, 1));
    await breaks('HandleRequestVoteRequest', [again(), asked, votes('n2', 1, 'n3')]);
    const unsynced = [
      receive('n2', 'n1', asksVote(2, 2, 1)),
      enters('n2', 2),
      durable('n2', 2, null, 2),
      votes('n2', 2, 'n1'),
    ];
    const other = [receive('n2', 'n3', asksVote(2, 2, 1)), votes('n2', 2, 'n3')];
    await holds([...unsynced, again({ term: 2, votedFor: null }), ...other]);
  });

  it.each([{ term: 0, votedFor: null }, { votedFor: null }, { votedFor: 'n3' }, { log: [E1] }])(
    'Restart: has not lost what was durable: %o',
    (recovered) => breaks('Restart', [again(recovered)]),
  );

  it('has its recovered log', async () => {
    const loses = [receive('n2', 'n1', entriesAfter(1, 2, 1, [E3], 1)), append('n2', 1, 3, E3), again()];
    await holds([...loses, told(3), send('n2', 'n1', { ...rejects(1, 3, 0, 3), round: 2 })]);
    await breaks('AcceptAppendEntriesRequest', [...loses, told(3), accepted(3)]);
    await holds([again({ log: [E1, E2, E3] }), told(3), accepted(3)]);
    await holds([again({ snapshotIndex: 2, snapshotTerm: 1, log: [] }), told(2), accepted(2)]);
  });

  it('has committed and applied the entries that its snapshot covers, and must commit the rest again', async () => {
    await holds([again(), told(2, 1), commits('n2', 1, 1), applies('n2', 1, E1)]);
    const fromSnapshot = again({ snapshotIndex: 1, snapshotTerm: 1, log: [E2] });
    await holds([fromSnapshot, told(2, 2), commits('n2', 1, 2), applies('n2', 2, E2)]);
    await breaks('FollowerCommit', [fromSnapshot, told(2, 1), commits('n2', 1, 1)]);
    await breaks('Apply', [fromSnapshot, told(2, 2), commits('n2', 1, 2), applies('n2', 1, E1, E2)]);
  });

  it('PersistentBeforeAnswer: need not sync its recovered state', async () => {
    const takes = [receive('n2', 'n1', entriesAfter(1, 2, 1, [E3], 1)), append('n2', 1, 3, E3)];
    await breaks('PersistentBeforeAnswer', [...takes, told(3), accepted(3)]);
    await holds([...takes, again({ log: [E1, E2, E3] }), told(3), accepted(3)]);
    const asked = receive('n3', 'n2', asksVote(2, 2, 1));
    const voted = [asked, enters('n3', 2), votes('n3', 2, 'n2')];
    const grant = send('n3', 'n2', answersVote(2, true));
    await breaks('PersistentBeforeAnswer', [...voted, grant]);
    await holds([...voted, init('n3', { term: 2, votedFor: 'n2' }), asked, grant]);
    const heard = [receive('n3', 'n2', entriesAfter(2, 0, 0, [])), send('n3', 'n2', accepts(2, 0))];
    await breaks('PersistentBeforeAnswer', [...voted, ...heard]);
    await holds([...voted, init('n3', { term: 2 }), ...heard]);
  });

  it('InstallSnapshot: has lost the received pieces of a snapshot', async () => {
    const piece = receive('n2', 'n1', snapshot(1, 3, 1, { done: false }));
    const rest = receive('n2', 'n1', snapshot(1, 3, 1, { offset: 5 }));
    const install: Line = ['n2', { name: 'InstallSnapshot', index: 3, term: 1, log: [] }];
    await holds([piece, rest, install]);
    await breaks('InstallSnapshot', [piece, again(), rest, install]);
    await holds([piece, again(), rest, send('n2', 'n1', installed(1, 3, 0, false))]);
  });

  it('RequestVote: does not ask for votes of a candidacy from before the restart', async () => {
    const campaign = [become.candidate('n2', 2), votes('n2', 2, 'n2')];
    const asks = send('n2', 'n3', asksVote(2, 2, 1));
    await holds([...campaign, asks]);
    await breaks('RequestVote', [...campaign, again({ term: 2, votedFor: 'n2' }), asks]);
  });

  it('does not lead, and has no votes', async () => {
    const leader = init('n1', { term: 1, votedFor: 'n1', log: [E1, E2] });
    await breaks('AppendEntries', [leader, send('n1', 'n2', entriesAfter(1, 2, 1, []))]);
    await breaks('AcceptAppendEntriesRequest', [leader, append('n1', 1, 3, E3)]);
    const granted = [become.candidate('n2', 2), votes('n2', 2, 'n2'), receive('n2', 'n3', answersVote(2, true))];
    const next = [become.candidate('n2', 3), votes('n2', 3, 'n2'), become.leader('n2', 3, 'n2', 'n3')];
    await breaks('BecomeLeader', [...granted, again({ term: 2, votedFor: 'n2' }), ...next]);
  });
});

describe('the verdict', () => {
  const verdictOf = async (lines: readonly Line[]) => {
    const { verdict, summary } = await judgeSteps(lines);
    return [verdict, summary];
  };
  const trivial = 'lacks either received messages or appended entries, so hardly any rule was checked.';

  it('is unknown without received messages or appended entries', async () => {
    const appended = LEGAL.findIndex(([, { name }]) => name === 'Append');
    expect(await verdictOf(LEGAL.slice(0, appended))).toEqual([
      'unknown',
      `The trace (${appended} events of 3 nodes) ${trivial}`,
    ]);
    expect((await verdictOf(LEGAL.slice(0, appended + 1)))[0]).toBe('valid');
    const alone: Line[] = [
      init('n1'),
      become.candidate('n1', 1),
      votes('n1', 1, 'n1'),
      ['n1', { name: 'Durable', term: 1, votedFor: 'n1', lastIndex: 0 }],
      become.leader('n1', 1, 'n1'),
      append('n1', 1, 1, E1),
    ];
    const events = alone.map(([node, step], index) => ({ ...step, kind: 'trace', timeUs: index, node }) as const);
    const { verdict, summary } = await judgeEvents(events, {}, ['n1']);
    expect([verdict, summary]).toEqual([
      'valid',
      'A single node receives no message, so hardly any rule was checked (6 events of 1 node).',
    ]);
    // Messages of other protocols do not count as received.
    const foreign: Line = ['n1', { name: 'Receive', from: 'n2', message: { type: 'Ping' } }];
    const silent = LEGAL.filter(([, { name }]) => name === 'InitState');
    expect((await verdictOf([...silent, foreign]))[0]).toBe('unknown');
  });

  it('does not depend on messages of other protocols', async () => {
    const pings = LEGAL.map((): Line => ['n1', { name: 'Send', to: 'n2', message: { type: 'Ping', term: 1 } }]);
    const { verdict, facts } = await judgeSteps([...LEGAL, ...pings]);
    expect([verdict, facts.unobserved]).toEqual(['valid', pings.length]);
  });

  it('ignores messages without a term', async () => {
    const answer = { type: 'AppendEntriesResponse', success: true, matchIndex: 2 };
    const passes = [send('n2', 'n1', answer), receive('n1', 'n2', answer), durable('n2', 1, 'n1', 2)];
    const { verdict, facts } = await judgeSteps([...LEGAL, ...passes]);
    expect([verdict, facts.unobserved]).toEqual(['valid', 2]);
  });

  it('ignores events that are not from a trace', async () => {
    const checker = raftStepsChecker({ nodes: NODES, preVote: false, stickToLeader: true });
    checker.observe({ kind: 'note', timeUs: 0, text: 'a note' } as unknown as RunEvent);
    for (const event of eventsOf(LEGAL, 1000)) checker.observe(event);
    checker.observe({ kind: 'note', timeUs: 0, text: 'another' } as unknown as RunEvent);
    const { verdict, facts } = await checker.conclude(1000);
    expect([verdict, facts.consumed, facts.foreign]).toEqual(['valid', LEGAL.length, 0]);
  });

  it('counts receipts that waited too long for their sends as unobserved', async () => {
    const many = 2 ** 17 + 1;
    const refusal = receive('n2', 'n3', answersVote(1, false));
    const { verdict, facts } = await judgeSteps([...LEGAL, ...Array.from({ length: many }, () => refusal)]);
    expect([verdict, facts.unobserved]).toEqual(['valid', many]);
  });

  it('ignores message types that are names of JavaScript properties', async () => {
    const lines = ['toString', 'constructor', '__proto__'].map((type) => send('n2', 'n1', { type, term: 1 }));
    const { verdict, facts } = await judgeSteps([...LEGAL, ...lines]);
    expect([verdict, facts.unobserved]).toEqual(['valid', 3]);
  });

  it('ReceivedWasSent: a forged message is found if the sender recorded a later event, by a shared clock', async () => {
    const received = eventsOf([...LEGAL, receive('n1', 'n3', answersVote(0, false))], 1000);
    const at = received.at(-1)?.timeUs ?? 0;
    const sender = (timeUs: number): TraceEvent => ({
      kind: 'trace',
      node: 'n3',
      timeUs,
      name: 'Durable',
      term: 0,
      votedFor: null,
      lastIndex: 0,
    });
    const verdictAt = async (timeUs: number, assumed?: Assumed) => {
      const { verdict, facts } = await judgeEvents([...received, sender(timeUs)], assumed);
      return [verdict, facts.unobserved, facts.ReceivedWasSent];
    };
    expect(await verdictAt(at + 1)).toEqual(['invalid', 0, 1]);
    // No violation if the sender's trace may have ended before the send (it was killed), or if its clock may differ.
    expect(await verdictAt(at)).toEqual(['valid', 1, undefined]);
    expect(await verdictAt(at + 1, { oneClock: false })).toEqual(['valid', 1, undefined]);
  });

  it('is unknown if the trace lacks the start of a node', async () => {
    expect(await verdictOf(LEGAL.filter(([node]) => node !== 'n3'))).toEqual([
      'unknown',
      `n3 recorded no start, so the trace (${LEGAL.length - 1} events of 3 nodes) is incomplete.`,
    ]);
    expect(await verdictOf([])).toEqual(['unknown', 'The trace is empty, so no step was checked.']);
    expect(NODES).toHaveLength(3);
  });

  it('is unknown if the trace has foreign events', async () => {
    const stranger = init('n9');
    expect(await verdictOf([...LEGAL, stranger])).toEqual([
      'unknown',
      `1 of ${LEGAL.length + 1} events is not a step of this cluster, so the trace was not checked completely.`,
    ]);
  });
});
