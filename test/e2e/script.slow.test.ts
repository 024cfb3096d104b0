import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runRecordSchema } from '../../src/results/store/run-record.js';
import { sized } from '../support/nightly.js';
import { folderWith } from '../support/plugin-folder.js';
import { assay, PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

const OFTEN = 'interval=400ms,duration=300ms';

const ADAPTER = `
import { defineSystem, flag, httpClient, outcomes, z } from '${join(PACKAGE_ROOT, 'dist/src/systems/plugin/index.js')}';
export default defineSystem({
  name: 'registers',
  description: 'Registers on the first node.',
  options: z.object({ sync: flag(true).describe('sync each write') }),
  offers: ['read', 'write'],
  node: {
    kind: 'guest',
    program: '${join(PACKAGE_ROOT, 'test/guests/javascript/register-server.cjs')}',
    command: ({ nodes, options }) => ({ command: ['node', '/app/server.cjs', nodes[0], options.sync ? '' : '--no-sync'] }),
    clientPort: 8080,
  },
  client: (context) =>
    httpClient(context, {
      request: ({ f, key, value }) => ({ path: f === 'read' ? '/' + key : '/' + key + '/' + value }),
      outcome: (status, body, { f }) =>
        status !== 200 ? outcomes.unknown('no answer') : f === 'read' ? outcomes.ok(body.value) : outcomes.ok(),
    }),
  status: async (requests, node) => ({
    up: (await requests.request(node, { method: 'GET', path: '/', timeoutMs: 1000 })).kind === 'answered',
  }),
  observation: { leaderless: true },
});`;

async function runIn(folder: string, flags: string, start: typeof quickAssay = quickAssay) {
  const { stdout, stderr } = await start(folder, ['run', ...flags.split(' ')]);
  const read = (file: string) => readFileSync(join(folder, 'results/latest', file), 'utf8');
  const { verdict, streamHash } = runRecordSchema.parse(JSON.parse(read('run.json')));
  return { verdict, output: stdout + stderr, events: { streamHash, log: read('nodes/n1.log') } };
}

it('a server with its own transport keeps its file, and a seed gives the same events in every process', async () => {
  const folder = folderWith({ 'systems/registers.mjs': ADAPTER });
  const flags = `registers --backend sim --nodes 3 --nemesis power:${OFTEN},partition:${OFTEN} --time-limit 4s --rate 30`;
  const first = await runIn(folder, `${flags} --seed 1`);
  expect(first.verdict, first.output).toBe('valid');
  expect(first.events.log.match(/listening/g)?.length).toBeGreaterThan(1);
  for (let run = 1; run < sized(2, 20); run++)
    expect((await runIn(folder, `${flags} --seed 1`, assay)).events).toEqual(first.events);
  expect((await runIn(folder, `${flags} --seed 1 --sync false`)).output).toMatch(/✗ Linearizability +broken/);
});

it("the stored schedule shows liferaft's stale read", async () => {
  const schedule = join(PACKAGE_ROOT, 'src/systems/libraries/liferaft/stale-read.json');
  const { exitCode, stdout } = await quickAssay(temporaryFolder(), ['replay', schedule]);
  expect(stdout).toMatch(/read k5 = nothing/);
  expect(exitCode).toBe(1);
});

describe('a node that spins', () => {
  const FLAGS =
    '--bin node.cjs --backend sim --workload unique-ids --nodes 1 --nemesis none --availability total --seed 1';
  const nodeWith = (id: string) =>
    folderWith({
      'node.cjs': `let served = 0;
        require('node:readline').createInterface({ input: process.stdin }).on('line', function serve(line) {
          const { src, dest, body } = JSON.parse(line);
          while (served > 12) Date.now();
          const answer = { type: body.type + '_ok', in_reply_to: body.msg_id, id: ${id} };
          console.log(JSON.stringify({ src: dest, dest: src, body: answer }));
          served++;
        });`,
    });

  it('makes the run unknown, with its stack and the way out', async () => {
    const { exitCode, stdout, stderr } = await quickAssay(nodeWith('served'), [
      'run',
      'maelstrom',
      ...FLAGS.split(' '),
    ]);
    expect(exitCode).toBe(2);
    expect(stdout).toMatch(/n0 runs in a busy loop without waiting.*serve \(.*node\.cjs:4/s);
    expect(stdout + stderr).toContain('--backend process');
  });

  it('does not hide a violation', async () => {
    const { exitCode, stdout } = await quickAssay(nodeWith('served % 5'), ['run', 'maelstrom', ...FLAGS.split(' ')]);
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining('n0 runs in a busy loop')]);
  });
});
