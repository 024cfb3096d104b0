import { join } from 'node:path';
import { expect, it } from 'vitest';
import { RunDrawer } from '../../../src/campaign/drawing/draw-run.js';
import { continuationOf, followable } from '../../../src/campaign/planner/follow-ups/continuations.js';
import type { FollowUpName, RunWithWarning } from '../../../src/campaign/runs/run-summary.js';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import type { Value } from '../../../src/core/history/events.js';
import { Random } from '../../../src/core/kernel/random.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { defineSystem, httpClient, outcomes } from '../../../src/systems/plugin/index.js';
import { performHunted } from '../../support/campaign-runs.js';
import { folderWith } from '../../support/plugin-folder.js';

/**
 * Servers that only say whether they found their disk damaged when they started. They compact it five times a second, and a
 * crash in the middle of that damages it. With `rot`, n2 also damages its disk after a second, and logs that. With
 * `restarted`, they compact only once they have been restarted.
 */
const SERVER = `const fs = require('node:fs');
const [id, bug] = process.argv.slice(-2);
const [half, rotten, started] = ['/assay/data/half', '/assay/data/rotten', '/assay/data/started'];
const isDamaged = fs.existsSync(half) || fs.existsSync(rotten);
if (isDamaged) console.error('error: the snapshot is corrupt');
else if (bug !== 'restarted' || fs.existsSync(started)) setInterval(() => { fs.writeFileSync(half, ''); fs.unlinkSync(half); }, 200);
fs.writeFileSync(started, '');
console.error('error: unexpected flag');
if (id === 'n2') console.error('error: cannot connect to a peer');
if (bug === 'rot' && id === 'n2' && !isDamaged)
  setTimeout(() => { fs.writeFileSync(rotten, ''); console.error('error: checksum mismatch'); }, 1000);
require('node:http').createServer((_, response) => response.end(isDamaged ? 'damaged' : 'intact')).listen(8080);`;

/** The verdicts of a run with an episode, and of its follow-up of this name. Undefined if it gets none. */
async function followed(name: FollowUpName, given: { bug: string; episode: string; loses: Loses; without?: string[] }) {
  const program = join(folderWith({ 'server.cjs': SERVER }), 'server.cjs');
  // The servers store nothing, so the clients share the registers, and know who leads.
  const fresh = () => ({ values: new Map<string | undefined, Value>(), damaged: new Set<string>(), leader: 'n1' });
  let shared = fresh();
  const system = defineSystem({
    name: 'disks',
    offers: ['read', 'write'],
    node: { kind: 'guest', program, clientPort: 8080, command: ({ id }) => ({ command: ['server', id, given.bug] }) },
    client: (context) =>
      httpClient(context, {
        request: () => ({ path: '/' }),
        outcome(_status, _body, { f, key, value = null }) {
          if (f !== 'read') return outcomes.ok(shared.values.set(key, value).get(key));
          return outcomes.ok(given.loses(shared) ? null : (shared.values.get(key) ?? null));
        },
      }),
    async status(requests, node) {
      const reply = await requests.request(node, { method: 'GET', path: '/', timeoutMs: 200 });
      if (reply.kind !== 'answered') return { up: false };
      if (JSON.stringify(reply.body).includes('damaged')) shared.damaged.add(node);
      return { up: true, role: node === shared.leader ? 'leader' : 'follower', leader: shared.leader };
    },
    promises: { consistency: 'linearizable' },
    administration: {
      async transferLeadership(_requests, _leader, target) {
        shared.leader = target;
        return { confirmed: true, detail: `${target} leads` };
      },
    },
  });
  const catalogue = { ...(await loadCatalogue(undefined)), systems: new Map([[system.name, system]]) };
  const cluster = { system: 'disks', backend: 'sim', nodes: 3, systemOptions: {} };
  // A run is valid only after a change of the leader.
  const nemeses = parsePluginSpecs(
    'nemesis',
    `${given.episode},episode=1,transfer:to=available,interval=1s,duration=10ms,episode=2`,
  );
  const options = runOptions({
    ...cluster,
    nemeses,
    audits: true,
    rate: 20,
    timeLimitMs: 500,
    recoveryMs: 3000,
    seed: 1,
  });
  const first = await performHunted(options, catalogue);
  expect(first.verdict, first.headline).toBe('valid');
  // One is routine, and all nodes log the other.
  expect(first.warned?.some(({ sign }) => /connect|flag/.test(sign ?? ''))).toBe(false);

  const possible = await new RunDrawer({ ...cluster, without: given.without ?? [] }, catalogue).possible();
  const warned = (await followable(first.warned ?? [], options, possible)).find(({ followUp }) => followUp === name);
  shared = fresh();
  return warned && (await performHunted(continuationOf(warned, 0)(warned, 200, new Random(1)), catalogue)).verdict;
}

/** Whether the cluster has lost its data. */
type Loses = (cluster: { damaged: ReadonlySet<string>; leader: string }) => boolean;

const ROT = { bug: 'rot', episode: 'packet:kind=delay,links=all,delay=10ms,interval=200ms,duration=1500ms' };
const CRASH = { bug: 'none', episode: 'kill:target=one,after=calm,victim=2,at=create:half,interval=100ms,duration=1s' };

it('a node that has logged an error shows its damage once it has restarted and leads', async () => {
  const loses: Loses = ({ damaged, leader }) => damaged.has(leader);
  expect(await followed('reading', { ...ROT, loses })).toBe('invalid');
});

it('a crash that has damaged one node loses data once every node has had it', async () => {
  expect(await followed('crashing-all', { ...CRASH, loses: ({ damaged }) => damaged.size === 3 })).toBe('invalid');
});

it('the other nodes also get the restart that led the damaged node to its file operation', async () => {
  const restart = 'kill:target=one,after=calm,victim=2,interval=100ms,duration=50ms,episode=1';
  const episode = `${restart},kill:target=one,after=heal,victim=2,at=create:half,duration=1s`;
  const loses: Loses = ({ damaged }) => damaged.size === 3;
  expect(await followed('crashing-all', { bug: 'restarted', episode, loses })).toBe('invalid');
});

it.each(['reading', 'crashing-all'] as const)('%s finds nothing in a cluster that repairs the damage', async (name) => {
  expect(await followed(name, { ...CRASH, loses: () => false })).toBe('valid');
});

it('an error gets no follow-up if the user allows no crash', async () => {
  expect(await followed('reading', { ...ROT, loses: () => false, without: ['kill'] })).toBeUndefined();
});

it('a power failure is not repeated at every node after a kill, if the user allows no such kill', async () => {
  const cluster = { system: 'raft', backend: 'sim', nodes: 3, systemOptions: {} };
  const options = runOptions({ ...cluster, seed: 1 });
  const crash = (kind: string) => ({ fromUs: 1, fault: { kind, nodes: ['n2'] }, at: { node: 'n2' } });
  const isFollowed = async (kinds: string[], without: string[]) => {
    const possible = await new RunDrawer({ ...cluster, without }, await loadCatalogue(undefined)).possible();
    const warned = { run: { schedule: { faults: kinds.map(crash) } }, node: 'n2', atUs: 2, followUp: 'crashing-all' };
    return (await followable([warned as unknown as RunWithWarning], options, possible)).length > 0;
  };
  expect(await isFollowed(['kill', 'power'], [])).toBe(true);
  expect(await isFollowed(['power'], ['kill'])).toBe(true);
  expect(await isFollowed(['kill', 'power'], ['kill'])).toBe(false);
});
