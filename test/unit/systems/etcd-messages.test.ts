import protobuf from 'protobufjs/minimal.js';
import { describe, expect, it } from 'vitest';
import { digestOf } from '../../../src/systems/decoders/digest.js';
import { decoderOf } from '../../../src/systems/decoders/formats.js';
import etcd from '../../../src/systems/etcd.js';
import { decode, recorded, type Stream } from './decoders/streams.js';

function read(stream: Stream): unknown[] {
  const given = etcd.peerMessages?.(etcd.options.parse({}));
  if (given === undefined) throw new Error('etcd names no decoder');
  return decode(decoderOf(given), stream).map((message) => 'raft' in message && message.raft);
}

/** Encodes a Protobuf message from the values of its fields by number. */
function encoded(fields: Record<number, number | Buffer>): Buffer {
  const writer = protobuf.Writer.create();
  for (const [field, value] of Object.entries(fields)) {
    if (typeof value === 'number') writer.uint32(8 * Number(field)).uint64(value);
    else writer.uint32(8 * Number(field) + 2).bytes(value);
  }
  return Buffer.from(writer.finish());
}

function posted(body: Buffer, path = '/raft'): Stream {
  return [
    ['opener', Buffer.concat([Buffer.from(`POST ${path} HTTP/1.1\r\nContent-Length: ${body.length}\r\n\r\n`), body])],
    ['listener', Buffer.from('HTTP/1.1 204 No Content\r\n\r\n')],
  ];
}

function streamed(path: string, status: string, body: string): Stream {
  return [
    ['opener', Buffer.from(`GET ${path} HTTP/1.1\r\n\r\n`)],
    ['listener', Buffer.from(`HTTP/1.1 ${status}\r\nContent-Length: ${body.length}\r\n\r\n${body}`)],
  ];
}

describe('the recorded connections of etcd', () => {
  it.each([
    ['etcd-3.4-appends', 5, [10, 2, 10], [11, 11], [12, 11]],
    ['etcd-3.7-appends', 4, [19, 3, 19], [20, 20], [21, 20]],
  ])('%s: an append that continues another gets its term and its last index', (name, term, first, ...later) => {
    const [prevLogIndex, prevLogTerm, leaderCommit] = first;
    const noOp = { term, digest: digestOf(Buffer.alloc(0)) };
    expect(read(recorded(name)).slice(0, 3)).toMatchObject([
      { type: 'AppendEntries', term, prevLogIndex, prevLogTerm, leaderCommit, entries: [noOp] },
      ...later.map(([prevLogIndex, leaderCommit]) => ({ term, prevLogIndex, prevLogTerm: term, leaderCommit })),
    ]);
  });

  it('tell pre-votes from votes, and leave out the answers to heartbeats', () => {
    const vote = { type: 'RequestVoteResponse', term: 2, granted: true };
    const acknowledged = (matchIndex: number) => ({
      type: 'AppendEntriesResponse',
      term: 2,
      success: true,
      matchIndex,
    });
    expect(read(recorded('etcd-3.4-messages'))).toEqual([vote, ...[4, 7, 7, 7, 8, 8].map(acknowledged)]);
    expect(read(recorded('etcd-3.7-messages'))).toEqual([
      { ...vote, preVote: true },
      vote,
      ...[4, 6, 7, 7].map(acknowledged),
    ]);
  });

  it("show a snapshot's end before its database has come", () => {
    expect(read(recorded('etcd-3.7-snapshot'))).toEqual([
      { type: 'InstallSnapshot', term: 4, lastIncludedIndex: 43, lastIncludedTerm: 4 },
    ]);
  });
});

describe('a message that etcd posts', () => {
  it('is refused if it does not end', () => {
    const head = Buffer.from(`POST /raft HTTP/1.1\r\nContent-Length: ${2 ** 30}\r\n\r\n`);
    expect(() => read([['opener', head], ...Array(65).fill(['opener', Buffer.alloc(2 ** 20)])])).toThrow(
      'does not end',
    );
  });

  const command = Buffer.from('put');
  it.each([
    [
      'an append',
      { 1: 3, 4: 7, 5: 6, 6: 2 ** 33, 7: encoded({ 2: 6, 4: command }), 8: 9 },
      {
        type: 'AppendEntries',
        prevLogIndex: 2 ** 33,
        prevLogTerm: 6,
        entries: [{ term: 6, digest: digestOf(command) }],
        leaderCommit: 9,
      },
    ],
    ['a heartbeat', { 1: 8, 4: 7, 8: 9 }, { type: 'AppendEntries', entries: [], leaderCommit: 9 }],
    ['a rejection', { 1: 4, 4: 7, 6: 9, 10: 1 }, { type: 'AppendEntriesResponse', success: false, prevLogIndex: 9 }],
    ['an answer that only tells the term', { 1: 4, 4: 7 }, { type: 'AppendEntriesResponse', matchIndex: 0 }],
    ['a request for a vote', { 1: 5, 4: 7, 5: 6, 6: 9 }, { type: 'RequestVote', lastLogIndex: 9, lastLogTerm: 6 }],
    ['a pre-vote', { 1: 17, 4: 7 }, { type: 'RequestVote', lastLogIndex: 0, lastLogTerm: 0, preVote: true }],
    ['a refused vote', { 1: 6, 4: 7, 10: 1 }, { type: 'RequestVoteResponse', granted: false }],
    ['a transfer', { 1: 14, 4: 7 }, { type: 'TimeoutNow' }],
  ])('is read as %s', (_, fields, expected) => {
    expect(read(posted(encoded(fields)))).toEqual([{ term: 7, ...expected }]);
  });

  it.each([
    ['a forwarded proposal', 2],
    ['a forwarded transfer', 13],
    ['a forwarded read', 15],
    ['the answer to a read', 16],
  ])('is left out if it is %s', (_, type) => {
    expect(read(posted(encoded({ 1: type, 4: 7, 7: encoded({ 4: command }) })))).toEqual([]);
  });
});

it("skips the rest of the peers' API, and a refused stream", () => {
  expect(read(posted(Buffer.from('no message'), '/leases'))).toEqual([]);
  expect(read(streamed('/raft/probing', '200 OK', '{"OK":true}'))).toEqual([]);
  expect(read(streamed('/raft/stream/msgapp/1', '410 Gone', 'removed member'))).toEqual([]);
});

it('refuses a stream of an unknown format', () => {
  expect(() => read(streamed('/raft/stream/v3/1', '200 OK', ''))).toThrow('unknown format');
  expect(() => read(streamed('/raft/stream/msgapp/1', '200 OK', 'x'))).toThrow('unknown format');
});
