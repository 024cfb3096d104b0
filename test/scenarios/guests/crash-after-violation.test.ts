import { join } from 'node:path';
import { expect, it } from 'vitest';
import { run } from '../../../src/library.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { defineSystem, httpClient, outcomes, z } from '../../../src/systems/plugin/index.js';
import { folderWith } from '../../support/plugin-folder.js';

/** It grants every lock to everybody, and crashes after 3 s. */
const SERVER = `let token = 0;
setTimeout(() => { throw new Error('boom'); }, 3000);
require('node:http').createServer((request, response) => {
  response.setHeader('Content-Type', 'application/json');
  response.end(JSON.stringify({ lease: String(++token), token, ttlMs: 2000 }));
}).listen(8080);`;

it('a lock with two holders is reported, although a later crash cuts the run off', async () => {
  const system = defineSystem({
    name: 'generous',
    offers: ['acquire', 'renew', 'release'],
    node: { kind: 'guest', program: join(folderWith({ 'server.cjs': SERVER }), 'server.cjs'), clientPort: 8080 },
    client: (context) =>
      httpClient(context, {
        request: () => ({ path: '/' }),
        outcome: (_, body, { f }) => (f === 'release' ? outcomes.ok() : outcomes.ok(z.json().parse(body))),
      }),
  });
  const catalogue = { ...(await loadCatalogue(undefined)), systems: new Map([[system.name, system]]) };
  const options = { system: system.name, workload: 'lock', nodes: 1, nemeses: [], rate: 30, seed: 1 };
  const { checks } = await run({ ...options, timeLimitMs: 20_000 }, { catalogue });
  expect(Object.fromEntries(checks.map(({ checker, verdict }) => [checker, verdict]))).toMatchObject({
    crashes: 'invalid',
    'cut-off': 'unknown',
    'leased-locks': 'invalid',
  });
});
