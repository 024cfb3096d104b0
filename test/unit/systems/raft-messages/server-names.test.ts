import { describe, expect, it } from 'vitest';
import type { Body } from '../../../../src/systems/maelstrom/message.js';
import { checkedMapping } from '../../../../src/systems/messages/raft/mapping.js';
import { Translator } from '../../../../src/systems/messages/raft/translator.js';

/** Translates and delivers the messages in turn. n2 writes those with `in_reply_to`, and n1 all others. */
function translated(bodies: readonly Body[], mapping: object = {}, ofServers = true) {
  const translator = new Translator(['n1', 'n2'], checkedMapping(mapping, 'test'), ofServers);
  const messages = bodies.map((body, id) => {
    const [from, to] = body.in_reply_to ? ['n2', 'n1'] : ['n1', 'n2'];
    const named = { number: id, link: { from, to }, body, asks: body.msg_id, answers: body.in_reply_to };
    const message = translator.sent(named);
    if (message) translator.delivered(named, message);
    return message;
  });
  return { messages, last: messages.at(-1), types: messages.map((each) => each?.type) };
}

const vote = { Term: 1, LastLogIndex: 0, LastLogTerm: 0 };
const append = { Term: 1, PrevLogIndex: 0, PrevLogTerm: 0, LeaderCommit: 0, Entries: [] };

describe("the types of a server's messages", () => {
  it.each<[unknown, object, string | undefined]>([
    ['Raft.RequestVote', vote, 'RequestVote'],
    ['/raft/vote', vote, 'RequestVote'],
    ['/raft/vote', { Term: 1 }, 'RequestVoteResponse'],
    ['Node.HandleAppendEntries', append, 'AppendEntries'],
    ['/api/append/main.Args', append, 'AppendEntries'],
    ['PreVote/VoteRequest', vote, undefined],
    ['Raft.Probe', vote, 'Other'],
    ['Raft.InstallSnapshot', { Term: 1, LastIncludedIndex: 5 }, 'InstallSnapshot'],
    ['Raft.InstallSnapshot', { Term: 1, LastIncludedIndex: 5, Tail: [{ Term: 1 }] }, 'Other'],
    ['KV.Append', { Key: 'k', LeaderId: 1 }, undefined],
    [undefined, vote, 'RequestVote'],
    [undefined, append, 'AppendEntries'],
    [undefined, { Term: 1, VoteGranted: true }, 'RequestVoteResponse'],
    [undefined, { Term: 1, Success: true }, 'Other'],
    [undefined, { ...vote, ...append }, 'Other'],
  ])('%s with %j is %s', (type, fields, expected) => {
    expect(translated([{ type, ...fields }]).types).toEqual([expected]);
  });

  it('are recognized if a stream has a method of its own', () => {
    const methods = ['AppendEntries', 'AppendEntriesPipeline', 'AppendEntriesStream', 'StreamAppendEntries'];
    const { types } = translated(methods.map((method) => ({ type: `${method}/Request`, ...append })));
    expect(types).toEqual(methods.map(() => 'AppendEntries'));
  });

  it('are not recognized in these ways for a Maelstrom node', () => {
    expect(translated([{ type: 'Raft.RequestVote', ...vote }, append], {}, false).types).toEqual(['Other', 'Other']);
  });

  it('are told apart by their fields if the mapping gives both requests one type', () => {
    const mapping = { RequestVote: { type: '/rpc' }, AppendEntries: { type: '/rpc' } };
    const bodies = [append, vote].map((fields) => ({ type: '/rpc', ...fields }));
    expect(translated(bodies, mapping).types).toEqual(['AppendEntries', 'RequestVote']);
  });

  it('take the answer to a pre-vote for no vote', () => {
    const call = (type: string, id: number) => [
      { type, msg_id: id, ...vote },
      { in_reply_to: id, Term: 1, VoteGranted: true },
    ];
    const { types } = translated([...call('Raft.PreVote', 1), ...call('Raft.Vote', 2)]);
    expect(types).toEqual([undefined, undefined, 'RequestVote', 'RequestVoteResponse']);
  });

  it("give a snapshot without fields its leader's term", () => {
    expect(translated([append, { type: '/snapshot' }]).last).toEqual({ type: 'Other', term: 1 });
  });
});

describe("a server's entries", () => {
  const digestOf = (entry: object) => {
    const { last } = translated([{ ...append, Entries: [{ Term: 1, ...entry }] }]);
    return last?.type === 'AppendEntries' ? last.entries?.[0]?.digest : undefined;
  };

  it.each<[object, object]>([
    [{ Command: 'a' }, { Command: 'b' }],
    [{ data: Buffer.from('a') }, { data: Buffer.from('b') }],
    [{ cmd: { id: 2n ** 60n } }, { cmd: { id: 2n ** 60n + 1n } }],
    [
      { op: 'put', key: 'k', value: 1 },
      { op: 'put', key: 'k', value: 2 },
    ],
    [{ Command: { from: 1, to: 2 } }, { Command: { from: 2, to: 1 } }],
  ])('have different digests for different commands (%#)', (one, other) => {
    expect(digestOf(one)).not.toBe(digestOf(other));
  });

  it.each<[object, object]>([
    [{ Command: { a: 1, b: 2, c: null } }, { Command: { b: 2n, a: 1, c: [] } }],
    [{ Command: { 'main.Put': { Key: 'k' } } }, { Command: { Key: 'k' } }],
    [
      { op: 'get', key: 'k' },
      { op: 'get', key: 'k', value: 2, committed: true },
    ],
    [{ Command: { Key: 'k' } }, { Command: { Key: 'k', ResultFound: true } }],
  ])('have one digest for one command in two forms (%#)', (one, other) => {
    expect(digestOf(one)).toBe(digestOf(other) ?? 'none');
  });

  it('may have numbers as texts or BigInts', () => {
    const { last } = translated([{ ...append, Term: '2', LeaderCommit: 0n, Entries: [{ Term: '2' }] }]);
    expect(last).toMatchObject({ term: 2, entries: [{ term: 2 }] });
  });

  it('are placed by their own index if the leader sends its whole log', () => {
    const log = [1, 2, 3].map((Index) => ({ Index, Term: 1, Command: Index }));
    const { last } = translated([
      { ...append, Entries: log.slice(0, 2) },
      { ...append, PrevLogIndex: 2, PrevLogTerm: 1, Entries: log },
    ]);
    expect(last).toMatchObject({ prevLogIndex: 2, entries: [{ digest: digestOf({ Command: 3 }) }] });
  });
});

describe('a mapping of snapshots and heartbeats', () => {
  /** As `translated`, for a format that does not pair messages. Each has its writer. */
  function unpaired(mapping: object, ...bodies: (readonly ['n1' | 'n2', Body])[]) {
    const translator = new Translator(['n1', 'n2'], checkedMapping(mapping, 'test'), true);
    const messages = [['n1', { type: 'AppendEntries', ...append }] as const, ...bodies].map(([src, body], id) =>
      translator.sent({ number: id, link: { from: src, to: src === 'n1' ? 'n2' : 'n1' }, body }),
    );
    return {
      messages: messages.slice(1),
      unknown: [...translator.others.types.keys()],
      unused: translator.names.unused,
    };
  }
  const InstallSnapshot = { type: 'dump', lastIncludedIndex: 'last.index', lastIncludedTerm: 'last.term' };
  const dump = { type: 'dump', term: 1, last: { index: 9, term: 1 }, bytes: 'x'.repeat(100) };

  it('reads each part of a snapshot, and takes only the last answer for an acknowledgement', () => {
    const InstallSnapshotResponse = { type: 'stored', lastIncludedIndex: 'upTo', installed: 'done' };
    const { messages, unknown } = unpaired(
      { InstallSnapshot, InstallSnapshotResponse },
      ['n1', dump],
      ['n2', { type: 'stored', term: 1 }],
      ['n2', { type: 'stored', term: 1, upTo: 9, done: true }],
    );
    expect(unknown).toEqual([]);
    expect(messages).toEqual([
      { type: 'InstallSnapshot', term: 1, lastIncludedIndex: 9, lastIncludedTerm: 1 },
      { type: 'InstallSnapshotResponse', term: 1, installed: false },
      { type: 'InstallSnapshotResponse', term: 1, lastIncludedIndex: 9, installed: true },
    ]);
  });

  it.each(['dumpReply', 'dump'])('knows %s from a follower as the answer to the snapshot', (type) => {
    const { messages } = unpaired({ InstallSnapshot }, ['n1', dump], ['n2', { type, term: 1 }]);
    expect(messages[1]).toEqual({ type: 'InstallSnapshotResponse', term: 1 });
  });

  it("takes a rival leader's snapshot for a request, if answers have a type of their own", () => {
    const { messages } = unpaired({ InstallSnapshot, InstallSnapshotResponse: { type: 'stored' } }, ['n2', dump]);
    expect(messages).toEqual([{ type: 'InstallSnapshot', term: 1, lastIncludedIndex: 9, lastIncludedTerm: 1 }]);
  });

  it('does not miss the fields of a snapshot in a run without one', () => {
    expect([...unpaired({ InstallSnapshot }).unused]).toEqual([]);
  });

  it.each([
    ['pingReply', {}],
    ['pingReply', { heartbeat: ['ping', 'pingReply'] }],
    ['pong', { heartbeatResponse: 'pong' }],
  ])('knows %s with %j as the answer to a heartbeat', (type, more) => {
    const { messages, unknown } = unpaired(
      { heartbeat: 'ping', ...more },
      ['n1', { type: 'ping', term: 1 }],
      ['n2', { type, term: 1, seat: 1 }],
    );
    expect([messages.map((each) => each?.type), unknown]).toEqual([['AppendEntries', undefined], []]);
  });
});
