import { describe, expect, it } from 'vitest';
import { namedBody } from '../../../../src/systems/decoders/named.js';
import { Translator } from '../../../../src/systems/messages/raft/translator.js';

const ack = { type: 'AppendEntriesResponse', term: 1, success: true, matchIndex: 2 };
const translate = (value: unknown, ofServers = true) =>
  new Translator(['n1', 'n2'], {}, ofServers).sent({
    number: 1,
    link: { from: 'n1', to: 'n2' },
    body: namedBody(value),
  });

describe("a batch of Raft's messages", () => {
  it.each<[unknown]>([
    [{ from: 'x', payload: [ack, ack] }],
    [{ type: 'Batch', messages: [ack] }],
    [[ack, ack]],
    [{ term: 1, acks: [{ success: true, matchIndex: 2 }] }],
    [{ groups: [{ id: 1, messages: [{ to: 2, msg: { term: 1, voteGranted: true } }] }] }],
    [{ messages: [{ RequestVote: { term: 1, candidateId: 1 } }] }],
  ])('is unreadable from a server, and is no error from a Maelstrom node: %j', (value) => {
    expect(() => translate(value)).toThrow('holds a batch');
    expect(() => translate(value, false)).not.toThrow();
  });

  it('is not seen in the entries and results of a snapshot', () => {
    const entries = [{ term: 1, type: 'append', command: 'x' }];
    expect(translate({ type: 'Snapshot', term: 1, entries, results: [{ success: true }] })).toHaveProperty('term', 1);
  });
});
