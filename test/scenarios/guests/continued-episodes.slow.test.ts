import { join } from 'node:path';
import { expect, it } from 'vitest';
import { continuationOf } from '../../../src/campaign/planner/follow-ups/continuations.js';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import type { Value } from '../../../src/core/history/events.js';
import { Random } from '../../../src/core/kernel/random.js';
import { run } from '../../../src/library.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { defineSystem, httpClient, outcomes } from '../../../src/systems/plugin/index.js';
import { performHunted } from '../../support/campaign-runs.js';
import { folderWith } from '../../support/plugin-folder.js';

/**
 * Servers that only hold elections, and keep their votes in memory. After a second, n1 asks for term 1. n2 asks for the
 * next term that it knows of, if it has heard of no leader half a second later.
 *
 * With `stale`, n1 asks for term 2 before the answers have come, and counts those of term 1.
 */
const SERVER = `const net = require('node:net');
const [id, bug] = process.argv.slice(-2);
const lines = (socket, handle) => require('node:readline').createInterface({ input: socket })
  .on('line', (line) => handle(JSON.parse(line))).on('error', () => {});
const send = (socket, message) => socket.write(JSON.stringify(message) + '\\n');
let [term, isLed] = [0, false];
net.createServer((socket) => lines(socket, (request) => {
  isLed ||= request.type === 'AppendEntries';
  const answer = isLed ? { success: true } : { granted: request.term > term };
  term = Math.max(term, request.term);
  setTimeout(() => send(socket, { type: request.type + 'Response', term: request.term, ...answer }), 100);
})).listen(7000);
require('node:http').createServer((_, response) => response.end('null')).listen(8080);

function campaign(delaysMs) {
  const peers = ['n1', 'n2', 'n3'].filter((each) => each !== id).map((host) => net.connect(7000, host));
  const broadcast = (message) => peers.forEach((peer) => send(peer, { ...message, term }));
  for (const peer of peers) lines(peer, ({ granted }) => {
    if (granted) broadcast({ type: 'AppendEntries', prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 });
  });
  for (const ms of delaysMs) setTimeout(() => { term++; broadcast({ type: 'RequestVote', lastLogIndex: 0, lastLogTerm: 0 }); }, ms);
}
if (id === 'n1') setTimeout(() => campaign(bug === 'stale' ? [20, 70] : [20]), 1000);
if (id === 'n2') setTimeout(() => isLed || campaign([20]), 1500);`;

const EPISODE = 'packet:kind=delay,links=all,delay=10ms,interval=200ms,duration=1500ms,episode=1';

/** Makes a run with an episode as a hunt does, and then the first continuation of this kind of warning. */
async function followed(bug: string, kind: string) {
  const program = join(folderWith({ 'server.cjs': SERVER }), 'server.cjs');
  // The servers store nothing, so the clients share the registers.
  const values = new Map<string | undefined, Value>();
  const system = defineSystem({
    name: 'voters',
    offers: ['read', 'write'],
    node: { kind: 'guest', program, clientPort: 8080, command: ({ id }) => ({ command: ['server', id, bug] }) },
    client: (context) =>
      httpClient(context, {
        request: () => ({ path: '/' }),
        outcome: (_, __, { f, key, value = null }) =>
          outcomes.ok(f === 'read' ? (values.get(key) ?? null) : values.set(key, value).get(key)),
      }),
    observation: { peerMessages: { decoder: 'json-lines', ports: [7000] } },
  });
  const catalogue = { ...(await loadCatalogue(undefined)), systems: new Map([[system.name, system]]) };
  const nemeses = parsePluginSpecs('nemesis', EPISODE);
  const options = runOptions({
    system: 'voters',
    nodes: 3,
    nemeses,
    rate: 10,
    timeLimitMs: 500,
    recoveryMs: 900,
    seed: 1,
  });
  const first = await performHunted(options, catalogue);
  const warned = first.warned?.find((each) => each.kind.startsWith(kind));
  if (!warned) throw new Error(`no warning of ${kind}: ${first.headline}`);

  const played = async (given: RunOptions) => {
    values.clear();
    const before: string[] = [];
    let stepUs = Number.POSITIVE_INFINITY;
    const { checks } = await run(given, {
      catalogue,
      onEvent(event) {
        if (event.kind === 'phase' && event.phase === 'load') stepUs = event.timeUs + warned.atUs;
        if ('process' in event && event.timeUs < stepUs) before.push(`${event.timeUs} ${event.kind} ${event.f}`);
      },
    });
    const anomalies = checks.find(({ checker }) => checker === 'raft-messages')?.anomalies ?? [];
    return { before, broken: anomalies.map((anomaly) => anomaly.kind) };
  };
  return { original: await played(options), next: await played(continuationOf(warned, 0)(warned, 600, new Random(1))) };
}

it('a run with episodes repeats up to an unsynced vote, and a power failure then makes the voter vote twice', async () => {
  const { original, next } = await followed('none', 'PersistentBeforeAnswer vote');
  expect(original.broken).toEqual([]);
  expect(next.broken).toContain('VoteOnce');
  expect(original.before.length).toBeGreaterThan(10);
  expect(next.before).toEqual(original.before);
});

it('a leader that counted votes of an earlier term gets a rival, once nobody hears of its own term', async () => {
  const { original, next } = await followed('stale', 'BecomeLeader');
  expect(original.broken).toEqual([]);
  expect(next.broken).toContain('ElectionSafety');
});
