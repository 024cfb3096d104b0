import { readFileSync } from 'node:fs';
import { runInNewContext } from 'node:vm';
import type { FactLines } from 'assay/plugin';
import { describe, expect, it } from 'vitest';
import { loadCatalogue } from '../../../../../src/run/catalogue/catalogue.js';
import { MessagesStep } from '../../../../../src/run/diagnosis/doctor/messages-step.js';
import { runOptions } from '../../../../../src/run/plan/defaults.js';
import { planRun } from '../../../../../src/run/plan/plan-run.js';
import { folderWith } from '../../../../support/plugin-folder.js';
import { catalogueOf, REGISTERS } from '../../../../support/short-adapters.js';
import { recorded, type Stream } from '../../../systems/decoders/streams.js';

/** What the step prints about one connection to each of these ports. */
async function printed(streams: Record<number, Stream>, catalogue = catalogueOf(REGISTERS)): Promise<string> {
  const step = MessagesStep.of(
    await planRun(runOptions({ system: 'registers', workload: 'register', nodes: 3 }), await catalogue),
  );
  for (const [port, stream] of Object.entries(streams)) {
    const connection = { opener: 'n1', listener: 'n2', port: Number(port) };
    const sizes = { opener: 0, listener: 0 };
    for (const [writer, bytes] of stream) {
      sizes[writer] += bytes.length;
      step?.observe(0, { kind: 'written', connection, writer, bytes });
      step?.observe(0, { kind: 'delivered', connection, writer, bytes: sizes[writer] });
    }
  }
  const { result, detail, wayOut } = step?.conclude() ?? {};
  return `${result} ${detail}\n${wayOut}`;
}

const lines = (...bodies: object[]): Stream =>
  bodies.map((body, at) => [at % 2 ? 'listener' : 'opener', Buffer.from(`${JSON.stringify(body)}\n`)]);
const OWN_NAMES = lines(
  { type: 'elect', term: 1, lastLogIndex: 0, lastLogTerm: 0 },
  { term: 1, granted: true },
  { type: 'push', term: 1, prevLogIndex: 0, prevLogTerm: 0, entries: [] },
  { term: 1, success: true },
);

describe("the doctor's step for the messages between servers", () => {
  it.each([
    ['go-gob', 'net-rpc'],
    ['go-gob-http', 'net-rpc'],
    ['go-http', 'json-http'],
    ['go-jsonrpc', 'json-lines'],
  ])('finds that %s is %s', async (name, format) => {
    expect(await printed({ 7000: recorded(name) })).toMatch(
      new RegExp(`^warning .*\n.*\n  observation: { peerMessages: { decoder: '${format}' } },$`),
    );
  });

  it('names the ports if others carry something else, and maps the types that it recognizes by their fields', async () => {
    const text = await printed({ 7000: OWN_NAMES, 8080: lines({ key: 'k' }) });
    expect(text).toContain('no AppendEntries has a field that Assay knows as its `leaderCommit`');
    expect(text).toContain(
      "ports: [ 7000 ], mapping: { RequestVote: { type: 'elect' }, AppendEntries: { type: 'push', leaderCommit: '…' } }",
    );
  });

  it('only gives a hint if the traffic is not Raft, is unreadable, or is TLS', async () => {
    const raw = (hex: string): Stream => [['opener', Buffer.from(hex, 'hex')]];
    expect(await printed({ 1: lines({ type: 'gossip', hops: 1 }) })).toMatch(
      /^skipped .*json-lines.*gossip: hops.*type: '…'/s,
    );
    expect(await printed({ 1: raw('ff'.repeat(50)) })).toMatch(/^skipped no shipped decoder/);
    expect(await printed({ 1: raw('160301000501000001ff') })).toMatch(/^skipped .*TLS/);
  });

  it('names a port that it cannot read, if the others show no Raft', async () => {
    const gossip = lines({ type: 'gossip', hops: 1 });
    expect(await printed({ 8300: [['opener', Buffer.alloc(50, 0xff)]], 8301: gossip })).toContain(
      'No shipped decoder reads all of port 8300. If Raft is there, write one',
    );
    expect(await printed({ 8301: gossip })).not.toContain('No shipped decoder');
  });

  it('lists the methods of gRPC, and finds their .proto file near the adapter', async () => {
    const adapter = `export default { name: 'registers', offers: ['read', 'write'], client() {},
      node: ${JSON.stringify(REGISTERS.node)} };`;
    const proto = readFileSync(new URL('../../../systems/decoders/streams/peer.proto', import.meta.url), 'utf8');
    const among = (files: Record<string, string>) =>
      printed(
        { 7000: recorded('node-grpc') },
        loadCatalogue(folderWith({ 'systems/registers.mjs': adapter, ...files })),
      );
    expect(await among({})).toMatch(/^skipped the servers call \/test.raft.Peer\/RequestVote.*NAME.proto/s);
    expect(await among({ 'api/a.proto': 'broken', 'api/peer.proto': proto })).toContain(
      "decoder: 'grpc', protos: [ new URL('../api/peer.proto', import.meta.url) ]",
    );
    const [service = '', messages = ''] = proto.split(/(?=message VoteRequest)/);
    const types = `syntax = "proto3"; package test.raft; ${messages}`;
    expect(await among({ 'api/peer.proto': service, 'api/types.proto': types })).toMatch(/peer.proto.*types.proto/);
  });

  it("says what an adapter's own line reads", async () => {
    const under = (decoder: string) =>
      printed({ 7000: recorded('go-gob') }, catalogueOf({ ...REGISTERS, observation: { peerMessages: { decoder } } }));
    expect(await under('net-rpc')).toMatch(/^ok read 5 messages of Raft/);
    expect(await under('json-http')).toMatch(/^warning Raft's properties would not be checked: .*could not be read/);
  });

  it('fails on a mapping that runs refuse, and recommends no line with it', async () => {
    const under = (mapping: Record<string, { type: string }>) =>
      printed(
        { 7000: OWN_NAMES },
        catalogueOf({ ...REGISTERS, observation: { peerMessages: { decoder: 'json-lines', ports: 'all', mapping } } }),
      );
    const refused = await under({ Snapshot: { type: 'dump' } });
    expect(refused).toMatch(/^failed .* has the unknown field Snapshot\n.*InstallSnapshot/);
    expect(refused).not.toContain('observation:');
    expect(await under({ InstallSnapshot: { type: 'dump' } })).toMatch(/^warning .*InstallSnapshot: { type: 'dump' }/s);
  });
});

describe("the doctor's step for another quorum protocol", () => {
  const ballot = { round: 2, node: 1 };
  const PAXOS = lines(
    { type: 'prepare', ballot, from_slot: 1 },
    { type: 'prepare_ok', ballot, ok: true },
    { type: 'accept', ballot, slot: 1, value: 'a' },
    { type: 'accepted', ballot, slot: 1 },
    { type: 'gossip', load: 3 },
  );
  const withFacts = (facts: FactLines, traffic = PAXOS) =>
    printed(
      { 7000: traffic },
      catalogueOf({ ...REGISTERS, observation: { peerMessages: { decoder: 'json-lines', ports: 'all', facts } } }),
    );
  const drafted = async (): Promise<string> =>
    /facts: (\{.*\}) \} \},$/s.exec(await printed({ 7000: PAXOS }))?.[1] ?? '';

  it('drafts a line for each type, and says what it could not place', async () => {
    const text = await printed({ 7000: PAXOS });
    expect(text).toContain('Assay could not place gossip.');
    expect(text).toContain(
      'prepare_ok: (m) => ({ epoch: [m.ballot.round, m.ballot.node], promised: m.ok, isGuess: true }),',
    );
  });

  it('takes its own draft for guesses, until the user has confirmed each line', async () => {
    const draft = await drafted();
    expect(await withFacts(runInNewContext(`(${draft})`))).toMatch(/^warning read 0 messages .* unknown or guessed/);
    const confirmed = draft.replaceAll(', isGuess: true', '').replace('() => undefined', '() => ({})');
    expect(await withFacts(runInNewContext(`(${confirmed})`))).toMatch(/^ok read 5 messages/);
  });

  describe('with a message whose only field looks like its type', () => {
    const traffic = lines(
      { AcceptDecide: { n: 2, entries: ['a'] } },
      { Accepted: { n: 2, accepted_idx: 1 } },
      { NotAccepted: { n: { n: 3, pid: 1 } } },
    );

    it("drafts its line under the message's name, and asks for a missing slot", async () => {
      const text = await printed({ 7000: traffic });
      expect(text).toMatch(/^ +NotAccepted: \(m\) => .* refused: true/m);
      expect(text).toMatch(/^ +AcceptDecide: .* add the `slot`/m);
    });

    it('says which line overrides another', async () => {
      expect(await withFacts({ n: () => undefined, NotAccepted: () => ({}) }, traffic)).toContain(
        'For NotAccepted/n, the line `n` overrides the line `NotAccepted`.',
      );
    });
  });

  it('names a line that reads a wrong field', async () => {
    expect(await withFacts({ prepare: (m) => ({ epoch: m.n, asked: true }) })).toContain(
      'the line `prepare` of `facts` returned undefined as `epoch`',
    );
  });
});
