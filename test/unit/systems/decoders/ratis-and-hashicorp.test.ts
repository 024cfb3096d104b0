import { describe, expect, it } from 'vitest';
import type { ExactMessage, PeerDecoder } from '../../../../src/core/contracts/peer-messages.js';
import { decoderOf } from '../../../../src/systems/decoders/formats.js';
import { ratisMessages } from '../../../../src/systems/ratis/messages.js';
import { decode, recorded, type Stream } from './streams.js';

/** A line for each message. An entry is shown by its term, and an answer ends with the position of its request. */
function transcript(decoder: PeerDecoder, stream: Stream): string[] {
  const messages = decode(decoder, stream) as ExactMessage[];
  return messages.map(({ raft: { type, ...fields }, answers }) => {
    const shown = Object.entries(fields).map(([name, value]) =>
      Array.isArray(value) ? `${name}=[${value.map(({ term }) => term)}]` : `${name}=${value}`,
    );
    const request = answers === undefined ? [] : [`to #${messages.findIndex(({ asks }) => asks === answers)}`];
    return [type, ...shown, ...request].join(' ');
  });
}

function digests(decoder: PeerDecoder, name: string): unknown[] {
  return (decode(decoder, recorded(name)) as ExactMessage[]).flatMap(({ raft }) =>
    raft.type === 'AppendEntries' ? (raft.entries ?? []).map(({ digest }) => digest) : [],
  );
}

describe('the messages of Ratis', () => {
  it('count indexes from 1, and a pre-vote has the next term', () => {
    expect(transcript(ratisMessages, recorded('ratis-election'))).toEqual([
      'RequestVote term=1 preVote=true lastLogIndex=0 lastLogTerm=0',
      'RequestVoteResponse term=1 granted=true preVote=true to #0',
      'RequestVote term=1 lastLogIndex=0 lastLogTerm=0',
      'RequestVoteResponse term=1 granted=true to #2',
      'AppendEntries term=1 prevLogIndex=0 prevLogTerm=0 entries=[1] leaderCommit=0',
      'AppendEntriesResponse term=1 success=true matchIndex=1 to #4',
      'AppendEntries term=1 prevLogIndex=1 prevLogTerm=1 entries=[1] leaderCommit=1',
      'AppendEntriesResponse term=1 success=true matchIndex=2 to #6',
    ]);
  });

  it('acknowledge no entry in the answer to a heartbeat', () => {
    expect(transcript(ratisMessages, recorded('ratis-heartbeats')).slice(2)).toEqual([
      'AppendEntries term=3 prevLogIndex=68 prevLogTerm=3 entries=[] leaderCommit=68',
      'AppendEntriesResponse term=3 success=true matchIndex=0 to #2',
    ]);
  });

  it('show a snapshot between a rejection and the same entries again', () => {
    const entries = 'AppendEntries term=3 prevLogIndex=68 prevLogTerm=3 entries=[3,3,3,3,3,3,3] leaderCommit=75';
    expect(transcript(ratisMessages, recorded('ratis-snapshot'))).toEqual([
      entries,
      'AppendEntriesResponse term=3 success=false to #0',
      'InstallSnapshot term=3 lastIncludedIndex=68 lastIncludedTerm=3',
      entries,
      'AppendEntriesResponse term=3 success=true matchIndex=75 to #3',
    ]);
    expect(new Set(digests(ratisMessages, 'ratis-snapshot')).size).toBe(7);
  });
});

describe('the messages of hashicorp/raft', () => {
  const msgpack = decoderOf({ decoder: 'msgpack' });

  it('need no mapping, and an answer acknowledges what its request has sent', () => {
    expect(transcript(msgpack, recorded('hashicorp-election')).slice(2)).toEqual([
      'RequestVote term=3 lastLogIndex=33 lastLogTerm=2 preVote=true',
      'RequestVoteResponse term=3 granted=true preVote=true to #2',
      'RequestVote term=3 lastLogIndex=33 lastLogTerm=2',
      'RequestVoteResponse term=3 granted=true to #4',
      'AppendEntries term=3 prevLogIndex=33 prevLogTerm=2 entries=[3] leaderCommit=32',
      'AppendEntriesResponse term=3 success=false prevLogIndex=33 to #6',
      'AppendEntries term=3 prevLogIndex=30 prevLogTerm=2 entries=[2,2,2,3] leaderCommit=32',
      'AppendEntriesResponse term=3 success=true matchIndex=34 to #8',
      'AppendEntries term=3 prevLogIndex=34 prevLogTerm=3 entries=[] leaderCommit=32',
      'AppendEntriesResponse term=3 success=true matchIndex=34 to #10',
    ]);
    expect(new Set(digests(msgpack, 'hashicorp-election')).size).toBe(4);
  });

  it.each(['election', 'snapshot', 'transfer'])('are read behind any byte for a shared port: %s', (name) => {
    const stream = recorded(`hashicorp-${name}`);
    const plain = decode(msgpack, stream);
    const [[, first], ...rest] = stream as [Stream[number], ...Stream];
    for (let byte = 0; byte < 256; byte++) {
      const start = Buffer.concat([Buffer.of(byte), first]);
      const singly = [...start].map((each) => ['opener', Buffer.of(each)] as const);
      expect(decode(msgpack, [['opener', start], ...rest])).toEqual(plain);
      expect(decode(msgpack, [...singly, ...rest])).toEqual(plain);
    }
  });

  it("go on after a snapshot's bytes and after TimeoutNow, and a heartbeat acknowledges no entry", () => {
    const stream = ['snapshot', 'heartbeat', 'transfer'].flatMap((name) => recorded(`hashicorp-${name}`));
    expect(transcript(msgpack, stream).slice(6)).toEqual([
      'InstallSnapshot term=7 lastIncludedIndex=126 lastIncludedTerm=5',
      expect.stringMatching(/^AppendEntries term=\d entries=\[\]$/),
      expect.stringMatching(/^AppendEntriesResponse term=\d success=true matchIndex=0 to #7$/),
      'RequestVote term=5 lastLogIndex=56 lastLogTerm=4 preVote=true',
    ]);
  });
});
