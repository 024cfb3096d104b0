import { describe, expect, it } from 'vitest';
import { PEER_FORMATS } from '../../../../src/core/contracts/peer-messages.js';
import { decoderOf } from '../../../../src/systems/decoders/formats.js';
import { rowsOf } from '../../results/properties/rows.js';
import { Peers } from './peers.js';

/** How rqlite's cluster service opens a connection: a byte for the shared port, a length, and Protobuf. */
const SERVICE = Buffer.from([2, 6, 0, 0, 0, 0, 0, 0, 0, 8, 1, 18, 2, 10, 0, 10]);
const TLS = Buffer.from([22, 3, 1, 0, 90, 1]);
const ACKNOWLEDGEMENT = { type: 'AppendEntriesResponse', term: 1, success: true, matchIndex: 2 };

/** n0 leads, and n1 and n2 follow. `between` comes before a second commit, which `followers` acknowledge. */
function judged(between: (peers: Peers) => void, followers: string[], settings = {}) {
  const peers = new Peers(settings);
  between(peers);
  peers.elect('n0', 1, ['n1', 'n2']);
  peers.commit('n0', 1, ['n1', 'n2']);
  between(peers);
  peers.commit('n0', 1, followers, [1, 1]);
  return peers.reader.conclude();
}

describe.each([
  ['another protocol', SERVICE],
  ['TLS', TLS],
])("a connection with %s on Raft's port", (_, bytes) => {
  const foreign = (peers: Peers) => void peers.write('n1', 'n0', bytes);

  it('costs no tick', () => {
    const result = judged(foreign, ['n1']);
    expect(result).toMatchObject({ verdict: 'valid', facts: { 'foreign connections': 2 } });
    expect(rowsOf({ checks: [result] })['Commit quorum']).toBe('holds: 2 commits');
  });

  it('hides no later violation', () => {
    expect(judged(foreign, []).anomalies[0]?.kind).toBe('CommitQuorum');
  });
});

it.each(PEER_FORMATS.filter((format) => format !== 'grpc'))('%s reads on after a foreign connection', (format) => {
  const peers = new Peers({ decoder: decoderOf({ decoder: format }) });
  for (const _ of [1, 2]) peers.write('n1', 'n0', Buffer.concat([SERVICE, Buffer.from('\r\n\r\n')]));
  expect(peers.reader.conclude().facts['bytes between servers']).toBe(2 * (SERVICE.length + 4));
});

it("an unreadable connection that opens as Raft's do ends the check, even if it comes first", () => {
  const result = judged((peers) => void peers.write('n1', 'n0', Buffer.from('{"raft": ?\n')), []);
  expect(result).toMatchObject({ verdict: 'unknown', summary: expect.stringContaining('could not be read') });
});

it.each([{ raft: ACKNOWLEDGEMENT }, { body: ACKNOWLEDGEMENT }])(
  'a skipped connection that later carries %j ends the check, and raises no alarm',
  (message) => {
    const pooled = { connection: { opener: 'n1', listener: 'n0', port: 7000 }, writer: 'opener' } as const;
    const writes = [SERVICE, Buffer.from(`${JSON.stringify(message)}\n`)];
    const next = (peers: Peers) =>
      peers.reader.observe(++peers.timeUs, { kind: 'written', ...pooled, bytes: writes.shift() as Buffer });
    expect(judged(next, [])).toMatchObject({ verdict: 'unknown', anomalies: [] });
  },
);

it('the check is unknown if only the votes and heartbeats can be read', () => {
  const peers = new Peers();
  peers.elect('n0', 1, ['n1', 'n2']);
  peers.write('n0', 'n1', SERVICE);
  peers.commit('n0', 1, []);
  const summary = expect.stringContaining('from n0 to port 7000 of n1 could not be read');
  expect(peers.reader.conclude()).toMatchObject({ verdict: 'unknown', summary });
});

it('acknowledgements that may be on a foreign connection raise no alarm, and earn no tick', () => {
  const peers = new Peers();
  peers.elect('n0', 1, ['n1', 'n2']);
  peers.pass('n0', 'n1', { type: 'AppendEntries', term: 1, prevLogIndex: 0, entries: [{ term: 1 }] });
  peers.write('n1', 'n0', SERVICE);
  peers.commit('n0', 1, []);
  const result = peers.reader.conclude();
  expect(result.anomalies).toEqual([]);
  expect(rowsOf({ checks: [result] })['Commit quorum']).toMatch(/^unchecked.*n1 may have replicated entries/);
});
