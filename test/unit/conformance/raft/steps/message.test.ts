import { describe, expect, it } from 'vitest';
import type { RaftMessage } from '../../../../../spec/raft/messages.js';
import { describeStep } from '../../../../../src/conformance/raft/describe-step.js';
import { digestOf, readMessage, TraceToSpec } from '../../../../../src/conformance/raft/traced-messages.js';
import { sizeOfData } from '../../../../../src/core/history/data-size.js';
import { accepts, answersVote, asksVote, E1, entriesAfter, installed, rejects, snapshot } from '../judge-steps.js';
import { entry, NODES } from '../trace.js';

const WHOLE = {
  'a request for a vote': asksVote(1, 2, 1),
  'an answer to a vote request': answersVote(1, true),
  entries: entriesAfter(1, 2, 1, [E1], 2),
  'an acceptance': accepts(1, 2),
  'a refusal': rejects(1, 2, 1, 2),
  'a snapshot': snapshot(1, 2, 1),
  'an answer to a snapshot': installed(1, 2),
};

/** Fields that a message of each type must have. */
const NEEDED: Readonly<Record<string, readonly string[]>> = {
  RequestVote: ['type', 'term', 'lastLogIndex', 'lastLogTerm'],
  RequestVoteResponse: ['type', 'term'],
  AppendEntries: ['type', 'term', 'prevLogIndex', 'prevLogTerm', 'leaderCommit', 'entries'],
  AppendEntriesResponse: ['type', 'term'],
  InstallSnapshot: ['type', 'term', 'lastIncludedIndex', 'lastIncludedTerm', 'offset', 'data'],
  InstallSnapshotResponse: ['type', 'term', 'lastIncludedIndex'],
};

describe('a message of a trace', () => {
  it.each(Object.entries(WHOLE))('is read only if it has all fields that the rules need: %s', (_, message) => {
    expect(readMessage(message)).toBe(message);
    for (const field of NEEDED[message.type] as readonly string[]) {
      expect(readMessage({ ...message, [field]: undefined }), field).toBeUndefined();
      expect(readMessage({ ...message, [field]: { of: 'another kind' } }), field).toBeUndefined();
    }
  });

  it('is not a Raft message if it has another type or is not an object', () => {
    for (const content of [{ type: 'Gossip', term: 1 }, 'AppendEntries', 7, null, undefined]) {
      expect(readMessage(content)).toBeUndefined();
    }
  });

  it('with a piece of a snapshot has its length, even if the trace file has only that number', () => {
    expect(sizeOfData('state')).toBe(5);
    expect(sizeOfData('120 characters')).toBe(120);
    expect(sizeOfData('of 120 characters')).toBe(17);
    expect(sizeOfData('120 characters, and more')).toBe(24);
  });

  it.each([
    [asksVote(3, 7, 2), 'RequestVote of term 3 with a log that ends at index 7 of term 2'],
    [asksVote(3, 7, 2, true), 'pre-vote RequestVote of term 3 with a log that ends at index 7 of term 2'],
    [answersVote(3, true), 'RequestVoteResponse of term 3 that grants the vote'],
    [answersVote(3, false, true), 'pre-vote RequestVoteResponse of term 3 that refuses the vote'],
    [entriesAfter(3, 7, 2, [E1], 6), 'AppendEntries of term 3 with 1 entry after index 7 of term 2, leaderCommit 6'],
    [accepts(3, 8), 'AppendEntriesResponse of term 3 that accepts the entries up to index 8'],
    [
      rejects(3, 7, 2, 5),
      'AppendEntriesResponse of term 3 that rejects the entries after index 7 (round 1; conflict: term 2, index 5)',
    ],
    [snapshot(3, 7, 2), 'InstallSnapshot of term 3 with a snapshot up to index 7 of term 2, from character 0'],
    [installed(3, 7), 'InstallSnapshotResponse of term 3 for index 7, installed'],
    [installed(3, 7, 5, false), 'InstallSnapshotResponse of term 3 for index 7, next character 5'],
  ])('is described by its main fields: %#', (message, words) => {
    const event = { kind: 'trace', timeUs: 0, node: 'n1' } as const;
    expect(describeStep({ ...event, name: 'Send', to: 'n2', message })).toBe(`sent n2 ${words}`);
    expect(describeStep({ ...event, name: 'Receive', from: 'n2', message: { ...message, type: 'Gossip' } })).toBe(
      'received an unrecognized message from n2',
    );
  });
});

describe('the digest of a message', () => {
  const digest = (message: object, from = 0, to = 1) =>
    digestOf(new TraceToSpec(NODES).message(message, from, to) as RaftMessage);

  it('distinguishes senders and receivers', () => {
    const digests = [0, 1, 2].flatMap((from) => [0, 1, 2].map((to) => digest(accepts(1, 1), from, to)));
    expect(new Set(digests).size).toBe(9);
  });

  it.each([
    asksVote(3, 7, 2),
    answersVote(3, true),
    entriesAfter(3, 7, 2, [entry(3, 40), entry(3, 41)], 6),
    accepts(3, 7),
    rejects(3, 7, 2, 5),
    snapshot(3, 7, 2, { done: false }),
    installed(3, 7, 5, false),
  ])('distinguishes messages by each field: $type', (message: object) => {
    const others = Object.entries(message).flatMap(([field, value]): object[] => {
      if (field === 'type') return [];
      if (field === 'sentAtUs') return [1, 2 ** 32].map((later) => ({ ...message, [field]: value + later }));
      if (typeof value === 'number') return [{ ...message, [field]: value + 1 }];
      return [{ ...message, [field]: typeof value === 'boolean' ? !value : field === 'data' ? 'a longer one' : [] }];
    });
    expect(others.filter((other) => digest(other) === digest(message))).toEqual([]);
    expect(digest({ ...message })).toBe(digest(message));
  });

  it('distinguishes entries by terms, digests and order', () => {
    const [one, other] = [entry(3, 40), entry(2, 2 ** 40 + 41)];
    const lists = [
      [one, other],
      [other, one],
      [one, { ...other, term: 3 }],
      [one, { ...other, digest: 41 }],
      [one],
      [one, other, other],
    ];
    expect(new Set(lists.map((entries) => digest(entriesAfter(3, 7, 2, entries)))).size).toBe(lists.length);
  });
});
