import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { performRequest } from '../../../src/campaign/runs/perform-request.js';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import { hash32 } from '../../../src/core/kernel/hash.js';
import { run } from '../../../src/library.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import * as plugin from '../../../src/systems/plugin/index.js';
import { huntedRequest, inMemory } from '../../support/campaign-runs.js';
import { folderWith } from '../../support/plugin-folder.js';

/** n1 is elected, and sends an entry every 100 ms. It commits the entry when it has `argv[3]` acknowledgements. */
const SERVER = `const net = require('node:net');
const [id, needed] = process.argv.slice(-2);
const lines = (socket, handle) => require('node:readline').createInterface({ input: socket }).on('line', (line) => {
  const [, call, type, json] = /^(\\d+) (\\w+) (.*)/.exec(line) ?? [];
  if (json) handle(Number(call), type, JSON.parse(json));
});
const send = (socket, call, type, fields) => socket.write(call + ' ' + type + ' ' + JSON.stringify({ term: 1, ...fields }) + '\\n');
net.createServer((socket) => lines(socket, (call, type) => send(socket, call, type + 'Reply', { success: true }))).listen(7000);
require('node:http').createServer((_, response) => response.end('null')).listen(8080);
if (id === 'n1') setTimeout(() => {
  const peers = ['n2', 'n3'].map((host) => net.connect(7000, host));
  // A forwarded request, and another service on Raft's port.
  require('node:http').get('http://n2:8080/', (response) => response.resume());
  net.connect(7000, 'n3').write('? ping\\n');
  let [last, acknowledged] = [0, 0];
  for (const peer of peers) {
    lines(peer, (call) => { acknowledged = Math.max(acknowledged, call); });
    send(peer, 0, 'RequestVote', { lastLogIndex: 0, lastLogTerm: 0 });
  }
  setInterval(() => {
    const leaderCommit = needed === '0' ? last : acknowledged;
    const request = { prevLogIndex: last, prevLogTerm: last && 1, entries: [{ term: 1 }], leaderCommit };
    last++;
    for (const peer of peers) send(peer, last, 'AppendEntries', request);
  }, 100);
}, 50);`;

/** The manual's example of a decoder. */
function decoderOfManual(): plugin.PeerDecoder {
  const manual = readFileSync(join(import.meta.dirname, '../../../src/manual/31-peer-messages.md'), 'utf8');
  const [, code] = /const decoder: PeerDecoder = (.*?\n {6}\}\));/s.exec(manual) ?? [];
  return new Function('framed', `return ${code}`)(plugin.framed);
}

async function runOf(needed: number, nemesis: string, isRead = true) {
  const program = join(folderWith({ 'server.cjs': SERVER }), 'server.cjs');
  const system = plugin.defineSystem({
    name: 'replicas',
    offers: ['read', 'write'],
    node: {
      kind: 'guest',
      program,
      clientPort: 8080,
      peerPorts: [7000],
      command: ({ id }) => ({ command: ['server', id, `${needed}`] }),
    },
    client: (context) =>
      plugin.httpClient(context, { request: () => ({ path: '/' }), outcome: () => plugin.outcomes.fail('no store') }),
    observation: isRead ? { peerMessages: { decoder: decoderOfManual() } } : {},
  });
  const catalogue = { ...(await loadCatalogue(undefined)), systems: new Map([[system.name, system]]) };
  const nemeses = parsePluginSpecs('nemesis', nemesis);
  const events: string[] = [];
  const { checks, options } = await run(
    { system: system.name, nodes: 3, nemeses, rate: 5, seed: 1, timeLimitMs: 2000, recoveryMs: 1000 },
    // The server serves no client, and Assay would wait long to see whether it is only slow.
    { catalogue, needsOnlyVerdict: true, onEvent: (event) => events.push(JSON.stringify(event)) },
  );
  return { events, options, catalogue, check: checks.find(({ checker }) => checker === 'raft-messages') };
}

const SLOW = 'packet:kind=delay,links=all,delay=300ms,interval=300ms,duration=1s';

it('a leader that does not wait for acknowledgements breaks the quorum only if they are late', async () => {
  expect((await runOf(0, 'none')).check?.verdict).toBe('valid');
  expect((await runOf(0, SLOW)).check?.anomalies[0]?.kind).toBe('CommitQuorum');
});

it('one that waits is valid, is warned of its missing syncs, and has the same events as without the decoder', async () => {
  const { check, events } = await runOf(1, SLOW);
  expect(check).toMatchObject({ verdict: 'valid', facts: { 'in part: CommitQuorum': expect.any(Number) } });
  expect(check?.facts).toMatchObject({
    'foreign connections': 1,
    'first foreign connection': expect.stringContaining('port 7000 of n3'),
  });
  expect(check?.properties?.find(({ name }) => name === 'Commit quorum')?.lacks).toContain('had not synced');
  expect(check?.summary).toContain('although it had completed no sync');
  const unread = await runOf(1, SLOW, false);
  expect(unread.check).toBeUndefined();
  expect(events.length).toBeGreaterThan(20);
  expect(events).toEqual(unread.events);
});

it('a cut waits for an acknowledgement, and a hunt gets the situations that the messages showed', async () => {
  const { events, options, catalogue } = await runOf(
    1,
    'partition:cue=message,type=acknowledgement,interval=1s,rounds=1',
  );
  const cut = events.map((line) => JSON.parse(line)).find(({ kind }) => kind === 'fault');
  // Only followers acknowledge, and the sender is the node that all cut links have in common.
  const isOnAllLinks = (node: string) => cut.fault.links.every((link: object) => Object.values(link).includes(node));
  expect(['n1', 'n2', 'n3'].filter(isOnAllLinks)).toEqual([expect.stringMatching(/n[23]/)]);

  const request = { ...huntedRequest({ ...options, nemeses: [] }), tellsYields: true };
  const { reach, yields } = await performRequest(request, inMemory(catalogue));
  const reached = reach?.classes.filter(({ times }) => times > 0).map(({ name }) => name);
  expect(reached).toEqual(['vote granted', 'leader commits entries of its term']);
  expect(yields?.episodes[0]?.reached).toContain(hash32('outcome leader commits entries of its term', 0));
});
