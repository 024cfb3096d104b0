import { describe, expect, it } from 'vitest';
import type { ExactMessage, PeerDecoder } from '../../../src/core/contracts/peer-messages.js';
import { decoderOf } from '../../../src/systems/decoders/formats.js';
import nats from '../../../src/systems/nats.js';
import { decode, recorded } from './decoders/streams.js';

function newDecoder(): PeerDecoder {
  const given = nats.peerMessages?.(nats.options.parse({}));
  if (given === undefined) throw new Error('nats names no decoder');
  return decoderOf(given);
}

const read = (name: string) => decode(newDecoder(), recorded(name)) as ExactMessage[];

describe('the recorded routes of NATS', () => {
  it('name the group of each reply, and its size', () => {
    const group = 'S-R3F-ocStqg70';
    const entries = [{ term: 1, digest: expect.any(Number) }];
    expect(read('nats-2.9-election').slice(0, 7)).toEqual([
      { group: '_meta_', raft: { type: 'RequestVote', term: 1, lastLogIndex: 0, lastLogTerm: 0 } },
      { group: '_meta_', raft: { type: 'RequestVoteResponse', term: 1, granted: false } },
      { group, voters: 3, raft: { type: 'RequestVote', term: 1, lastLogIndex: 0, lastLogTerm: 0 } },
      { group, raft: { type: 'RequestVoteResponse', term: 1, granted: true } },
      {
        group,
        voters: 3,
        raft: { type: 'AppendEntries', term: 1, prevLogIndex: 0, prevLogTerm: 0, entries, leaderCommit: 0 },
      },
      { group, raft: { type: 'AppendEntriesResponse', term: 1, success: true, matchIndex: 1 } },
      {
        group,
        raft: { type: 'AppendEntries', term: 1, prevLogIndex: 1, prevLogTerm: 1, entries: [], leaderCommit: 1 },
      },
    ]);
  });

  it('show a meta group that has two members while it grows', () => {
    expect(read('nats-2.15-election').flatMap(({ voters }) => voters ?? [])).toEqual([3, 2]);
  });

  it('show the entries of a catch-up only if the release names the term of their sender', () => {
    const [first, refusal, , snapshot, ...entries] = read('nats-2.15-catch-up').map(({ raft }) => raft);
    expect(refusal).toEqual({ type: 'AppendEntriesResponse', term: 4, success: false });
    expect(snapshot).toEqual({ type: 'InstallSnapshot', term: 4, lastIncludedIndex: 22 });
    expect(entries[4]).toEqual({ ...first, leaderCommit: undefined });
    const older = read('nats-2.9-catch-up').map(({ raft }) => raft);
    expect(older.slice(3, 7)).toEqual(Array(4).fill({ type: 'Other', term: 1 }));
  });
});

function numbers(...values: number[]): Buffer {
  const bytes = Buffer.alloc(8 * values.length);
  for (const [at, value] of values.entries()) bytes.writeUInt32LE(value, 8 * at);
  return bytes;
}

const idOf = (node: string) => Buffer.from(node.padEnd(8));

type Entry = readonly [type: number, data: Buffer];

/** The message of a leader whose log ended at index 9 of term 2. */
function append(term: number, entries: readonly Entry[], ...leaderTerm: number[]): Buffer {
  const parts = entries.flatMap(([type, data]) => [Buffer.from([data.length + 1, 0, 0, 0, type]), data]);
  const head = [idOf('n1'), numbers(term, 8, 2, 9), Buffer.from([entries.length, 0])];
  return Buffer.concat([...head, ...parts, Buffer.from(leaderTerm)]);
}

const answer = (term: number, index: number, success: number) =>
  Buffer.concat([numbers(term, index), idOf('n2'), Buffer.from([success])]);
const voteRequest = (term: number) => Buffer.concat([numbers(term, 2, 9), idOf('n1')]);
const vote = (term: number) => Buffer.concat([numbers(term), idOf('n2'), Buffer.from([1])]);
const COMMAND: Entry = [0, Buffer.from('put')];

/** Two servers, of which each writes on a route of its own. */
function cluster(version = '2.15.3') {
  const decoder = newDecoder();
  const writer = (opener: string, listener: string) => {
    const route = decoder({ opener, listener, port: 6222 });
    route(Buffer.from(`INFO {"version":"${version}"}\r\n`), 'opener');
    return (subjects: string, payload: Buffer, operation = 'RMSG $SYS') => {
      const parts = [Buffer.from(`${operation} ${subjects} ${payload.length}\r\n`), payload, Buffer.from('\r\n')];
      return route(Buffer.concat(parts), 'opener') as ExactMessage[];
    };
  };
  return { n1: writer('n1', 'n2'), n2: writer('n2', 'n1') };
}

const raftOf = (messages: readonly ExactMessage[]) => messages.map(({ raft }) => raft);

describe('the Raft of NATS', () => {
  it('gives all entries of a message one index', () => {
    const [message] = raftOf(cluster().n1('$NRG.AE.g $NRG.R.a', append(3, [COMMAND, COMMAND])));
    expect(message).toMatchObject({ term: 3, prevLogIndex: 9, prevLogTerm: 2, entries: [{ term: 3 }] });
  });

  it("counts an acknowledgement of an earlier term's entry for the leader's term, without a promise", () => {
    const { n1, n2 } = cluster();
    n1('$NRG.AE.g $NRG.R.a', append(3, []));
    expect(n2('$NRG.R.a', answer(2, 9, 1))).toEqual([
      { group: 'g', raft: { type: 'AppendEntriesResponse', term: 3, matchIndex: 9 } },
    ]);
  });

  it.each([
    ['2.11.4', [], { type: 'Other', term: 300 }],
    // An older release sends on the term with which another leader had ended the message.
    ['2.10.29', [2], { type: 'Other', term: 300 }],
    ['2.11.4', [2], { type: 'Other', term: 300 }],
    ['unknown', [2], { type: 'Other', term: 300 }],
    ['2.11.5', [172, 2], { type: 'AppendEntries', term: 300 }],
    ['2.11.10', [172, 2], { type: 'AppendEntries', term: 300 }],
    ['2.15.3', [172, 2], { type: 'AppendEntries', term: 300, entries: [{ term: 2 }] }],
  ])("does not take a catch-up of %s for the leadership of the entry's term", (version, leaderTerm, expected) => {
    const { n1, n2 } = cluster(version);
    n1('$NRG.AE.g $NRG.R.a', append(300, []));
    n2('$NRG.R.a $NRG.CR.b', answer(1, 4, 0));
    expect(raftOf(n1('$NRG.CR.b $NRG.R.a', append(2, [COMMAND], ...leaderTerm)))).toMatchObject([expected]);
    expect(raftOf(n2('$NRG.R.a', answer(2, 10, 1)))).toMatchObject([{ term: 300 }]);
  });

  it("does not take a stored snapshot of an earlier leader for the sender's own", () => {
    const { n1, n2 } = cluster('2.10.29');
    n1('$NRG.AE.g $NRG.R.a', append(3, []));
    n2('$NRG.R.a $NRG.CR.b', answer(1, 4, 0));
    const snapshot: Entry[] = [
      [6, Buffer.from('state')],
      [2, numbers(0)],
    ];
    expect([2, 3].flatMap((term) => raftOf(n1('$NRG.CR.b $NRG.R.a', append(term, snapshot))))).toEqual([
      { type: 'Other', term: 3 },
      { type: 'InstallSnapshot', term: 3, lastIncludedIndex: 9 },
    ]);
  });

  it.each([
    ['2.9.10', [5], 4, [{ term: 5, granted: true }]],
    ['2.10.9', [5, 6], 4, [{ term: 5 }, { term: 6 }]],
    ['2.10.9', [3, 6], 4, [{ term: 6, granted: true }]],
    ['2.10.10', [5, 6], 5, [{ term: 5, granted: true }]],
  ])('finds the term of a vote of %s after requests in terms %j', (version, asked, named, expected) => {
    const { n1, n2 } = cluster(version);
    for (const term of asked) n1('$NRG.V.g $NRG.R.v', voteRequest(term));
    expect(raftOf(n2('$NRG.R.v', vote(named)))).toEqual(
      expected.map((fields) => ({ type: 'RequestVoteResponse', ...fields })),
    );
  });

  it('counts the members after a removal, however many peers get it', () => {
    const { n1 } = cluster();
    const state = Buffer.concat([Buffer.from([3, 0, 0, 0, 3, 0, 0, 0]), ...['n1', 'n2', 'n3'].map(idOf)]);
    const entries: Entry[] = [[2, state], ...Array(2).fill([4, idOf('n3')])];
    expect(entries.map((entry) => n1('$NRG.AE.g $NRG.R.a', append(3, [entry]))[0]?.voters)).toEqual([3, 2, 2]);
  });

  it('takes neither a transfer nor the state of a growing stream for an entry', () => {
    const { n1, n2 } = cluster();
    const typeOf = (entry: Entry) => n1('$NRG.AE.g $NRG.R.a', append(3, [entry])).map(({ raft }) => raft.type);
    expect(typeOf([6, Buffer.from('state')])).toEqual(['InstallSnapshot']);
    n2('$NRG.R.a', answer(3, 10, 1));
    expect([typeOf([5, idOf('n2')]), typeOf([5, idOf('n3')])]).toEqual([['TimeoutNow', 'Other'], ['Other']]);
  });

  it('is read on a route of one account and behind headers, and other subjects are skipped', () => {
    const { n1 } = cluster();
    const expected = n1('$NRG.V.g $NRG.R.v', voteRequest(5));
    expect(expected).toHaveLength(1);
    expect(n1('$NRG.V.g $NRG.R.v', voteRequest(5), 'RMSG')).toEqual(expected);
    const headers = Buffer.from('NATS/1.0\r\n\r\n');
    expect(n1('$NRG.V.g $NRG.R.v 12', Buffer.concat([headers, voteRequest(5)]), 'HMSG $SYS')).toEqual(expected);
    expect(n1('$NRG.P.g', Buffer.from('put'))).toEqual([]);
    expect(n1('orders + inbox workers', Buffer.from('RMSG $NRG.V.g 1\r\n'), 'RMSG $G')).toEqual([]);
  });

  it('is unreadable if a route is compressed, or a reply has no request', () => {
    expect(() => decode(newDecoder(), [['opener', Buffer.from('ff06000053327354774f', 'hex')]])).toThrow('compressed');
    expect(() => cluster().n2('$NRG.R.a', answer(3, 10, 1))).toThrow('has no request');
  });
});
