import { describe, expect, it } from 'vitest';
import { TraceContents } from '../../../../../src/conformance/raft/partial/observed.js';
import type { PartialTraceEvent, RecordableEvent } from '../../../../../src/core/history/raft/schema.js';

type Event = Readonly<Record<string, unknown>> & { readonly name: string };

const observed = (events: readonly Event[], recorded?: readonly RecordableEvent[], nodes?: readonly string[]) => {
  const observations = new TraceContents();
  for (const [line, event] of events.entries()) {
    observations.note({ kind: 'trace', node: 'a', file: 'f', line, ...event } as unknown as PartialTraceEvent);
  }
  const header = recorded || nodes ? { kind: 'header', format: 'assay-trace/1', recorded, nodes } : undefined;
  observations.finish(header as Parameters<TraceContents['finish']>[0]);
  return observations;
};
const send = (type: string, fields: object = {}): Event => ({ name: 'Send', to: 'b', message: { type, ...fields } });
const receive = (type: string, fields: object = {}): Event => ({
  name: 'Receive',
  from: 'c',
  message: { type, ...fields },
});
const ROLES = ['BecomeFollower', 'BecomeCandidate', 'BecomeLeader'].map((name) => ({ name }));
const MESSAGES = ['RequestVote', 'RequestVoteResponse', 'AppendEntries', 'AppendEntriesResponse'];
/** A step of each kind, with its fields. */
const ALL: readonly Event[] = [
  { name: 'InitState', term: 0, votedFor: null },
  ...ROLES,
  { name: 'UpdateTerm' },
  { name: 'Vote', candidate: 'b' },
  { name: 'Append', from: 1, entries: [] },
  { name: 'Durable', lastIndex: 1 },
  { name: 'AdvanceCommit', commitIndex: 1 },
  { name: 'Apply', from: 1, entries: [] },
  ...MESSAGES.flatMap((type) => [send(type), receive(type)]),
];
const leavingOut = (...names: string[]) => ALL.filter(({ name }) => !names.includes(name));

describe('events that a trace records completely', () => {
  it.each<[step: Event, kind: RecordableEvent]>([
    [{ name: 'InitState' }, 'starts'],
    [{ name: 'Append' }, 'appends'],
    [{ name: 'AdvanceCommit' }, 'commits'],
    [send('RequestVote'), 'sends'],
    [receive('RequestVote'), 'receives'],
    [{ name: 'Durable' }, 'durability'],
  ])('are of the kinds that occur in it: $name', (step, kind) => {
    const observations = observed([step, { name: 'Vote', node: 'b' }]);
    expect([...observations.of('a').recorded]).toEqual([kind]);
    expect(observations.of('a').has(kind)).toBe(true);
    expect([...observations.of('b').recorded]).toEqual([]);
    expect([...observations.of('never').recorded]).toEqual([]);
  });

  it('exclude changes of roles if one kind of change never occurs', () => {
    for (const { name } of ROLES) expect(observed([{ name }]).of('a').has('roles')).toBe(false);
    for (const { name } of ROLES) expect(observed(leavingOut(name)).of('a').has('roles')).toBe(false);
    const apart = observed(ROLES.map((step, position) => ({ ...step, node: position === 0 ? 'b' : 'a' })));
    expect(['a', 'b', 'c'].map((node) => apart.of(node).has('roles'))).toEqual([true, true, false]);
  });

  it('exclude changes of logs if snapshots are sent but installations never occur', () => {
    const append = { name: 'Append' };
    expect(observed([append]).of('a').has('appends')).toBe(true);
    for (const snapshot of [send('InstallSnapshot'), receive('InstallSnapshot')]) {
      expect(observed([append, snapshot]).of('a').has('appends')).toBe(false);
      expect(
        observed([append, snapshot, { name: 'InstallSnapshot', node: 'b' }])
          .of('a')
          .has('appends'),
      ).toBe(true);
    }
  });

  it('are those that the header lists, if there is one', () => {
    const observations = observed(ALL, ['roles', 'commits']);
    expect([...observations.of('a').recorded]).toEqual(['roles', 'commits']);
    expect([...observed(ALL, undefined, ['a']).of('a').recorded]).toContain('sends');
  });

  it('exclude all events of a node with unreadable lines', () => {
    const observations = observed(ALL.flatMap((event) => [event, { ...event, node: 'b' }]));
    observations.distrust('b');
    expect(observations.of('b').recorded.size).toBe(0);
    expect(observations.of('a').recorded.size).toBe(7);
  });
});

describe('what a trace records', () => {
  it('members: those of the header, or all that the trace mentions', () => {
    const voters = { name: 'State', voters: [['e', 'd'], ['f']] };
    expect(observed([receive('RequestVote'), send('RequestVote'), voters]).members).toEqual([
      'a',
      'b',
      'c',
      'd',
      'e',
      'f',
    ]);
    expect(observed([send('RequestVote')], undefined, ['z', 'a']).members).toEqual(['a', 'z']);
  });

  it('voters, if a state has them', () => {
    expect(observed([{ name: 'State', voters: [['a']] }, { name: 'State' }]).tellsVoters).toBe(true);
    expect(observed([{ name: 'State', term: 1 }]).tellsVoters).toBe(false);
  });

  it('names and fields of steps and of received messages', () => {
    const observations = observed([
      { name: 'Vote', term: undefined, candidate: 'b' },
      receive('AppendEntries', { leaderCommit: 1, prevLogIndex: undefined }),
      send('RequestVote', { lastLogIndex: 1 }),
    ]);
    expect(['Vote', 'candidate', 'term', 'Apply'].map((what) => observations.tells(what))).toEqual([
      true,
      true,
      false,
      false,
    ]);
    const inMessages = ['AppendEntries', 'leaderCommit', 'prevLogIndex', 'RequestVote', 'lastLogIndex'];
    expect(inMessages.map((what) => observations.messagesTell(what))).toEqual([true, true, false, false, false]);
  });

  it('types of sent messages', () => {
    const sent = observed([send('RequestVote'), receive('AppendEntries')]);
    expect(['RequestVote', 'AppendEntries'].map((type) => sent.sends(type))).toEqual([true, false]);
    expect(observed([], ['sends']).sends('AppendEntries')).toBe(true);
    expect(observed([], undefined, ['a']).sends('AppendEntries')).toBe(false);
  });

  it('all messages with a term, if every type occurs and none is omitted', () => {
    expect(observed(ALL).allMessages).toBe(true);
    for (const type of MESSAGES) {
      const others = MESSAGES.filter((other) => other !== type).map((other) => receive(other));
      expect(observed(others).allMessages, type).toBe(false);
    }
    const transfers = observed(ALL);
    transfers.otherMessages = true;
    expect(transfers.allMessages).toBe(false);
  });

  it('every kind of step that all nodes take', () => {
    const lacking = (...events: Parameters<typeof observed>) =>
      observed(...events)
        .lacking()
        .filter((what) => !/[. ]/.test(what));
    expect(lacking(ALL)).toEqual([]);
    const steps = ['InitState', 'Vote', 'Append', 'Durable', 'AdvanceCommit', 'Apply', 'Send', 'Receive'];
    for (const name of steps) expect(lacking(leavingOut(name))).toEqual([name]);
    // Other implementations may send TimeoutNow without recording the other steps of a transfer.
    expect(lacking([...ALL, receive('TimeoutNow')])).toEqual(['TransferLeadership']);
    expect(lacking([...ALL, receive('TimeoutNow'), { name: 'TransferLeadership' }])).toEqual([]);
  });

  it('what is missing: nothing in a complete trace, everything in an empty one', () => {
    const whole = ALL.map((event) => ({ term: 1, ...event }));
    expect(observed(whole).missing()).toEqual([]);
    expect(observed([]).missing()).toEqual([
      'starts',
      'roles',
      'terms',
      'votes',
      "the log's length",
      'commit indexes',
      'sent messages',
      'received messages',
      'completed syncs',
      'applied entries',
    ]);
    expect(observed([...leavingOut('Receive'), receive('RequestVote'), { name: 'State', term: 1 }]).missing()).toEqual([
      'some kinds of messages',
    ]);
  });

  it.each<[what: string, told: Event]>([
    ['roles', { name: 'State', role: 'leader' }],
    ['terms', { name: 'State', term: 1 }],
    ['votes', { name: 'State', votedFor: null }],
    ['votes', { name: 'Vote', candidate: 'b' }],
    ['votes', receive('RequestVoteResponse', { granted: true })],
    ["the log's length", { name: 'State', lastIndex: 1 }],
    ["the log's length", { name: 'Append' }],
    ['commit indexes', { name: 'State', commitIndex: 1 }],
    ['applied entries', { name: 'State', applied: 1 }],
    ['applied entries', { name: 'Apply' }],
  ])('%s, even if only one kind of event shows them', (what, told) => {
    expect(observed([told]).missing()).not.toContain(what);
    expect(observed([{ name: 'Compact' }]).missing()).toContain(what);
  });
});
