import { afterAll, describe, expect, it } from 'vitest';
import { dockerBackend } from '../../src/backends/docker/backend.js';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import type { System } from '../../src/core/contracts/system.js';
import type { CrashEvent } from '../../src/core/history/events.js';
import { Random } from '../../src/core/kernel/random.js';
import { sleep } from '../../src/core/ports/clock.js';
import fragileServer from '../scenarios/plugins/fragile-server.js';
import { removeImagesOf } from '../support/docker.js';
import { lacksDocker } from '../support/requirements.js';

/**
 * A server whose main thread is nearly always inside an fsync, where no signal reaches it. Another thread panics if a
 * write fails.
 */
const SERVER = `
import { fsyncSync, openSync, writeSync } from 'node:fs';
import { createServer } from 'node:http';
import { isMainThread, Worker } from 'node:worker_threads';

const file = openSync('/assay/data/' + (isMainThread ? 'large' : 'small'), 'w');
if (isMainThread) {
  new Worker(new URL(import.meta.url));
  const bytes = Buffer.alloc(40_000_000, 1);
  setInterval(() => (writeSync(file, bytes, 0, bytes.length, 0), fsyncSync(file)), 1);
  createServer((_, response) => response.end('{}')).listen(8080);
} else {
  setInterval(() => {
    try {
      writeSync(file, 'x', 0);
    } catch (error) {
      writeSync(2, 'panic: ' + error.message + '\\n');
    }
  }, 1);
}
`;

const syncing = {
  ...fragileServer,
  name: 'syncing-server',
  leaderless: true,
  node: {
    kind: 'container',
    image: { files: { '/app/server.mjs': SERVER } },
    command: () => ({ command: ['node', '/app/server.mjs'] }),
    dataFolder: '/assay/data',
    clientPort: 8080,
    peerPorts: [],
    immune: {},
  },
  status: async (requests, node) => ({
    up: (await requests.request(node, { method: 'GET', path: '/', timeoutMs: 5000 })).kind === 'answered',
  }),
} as System;

function startWith(command: string[], startTimeoutMs?: number) {
  return dockerBackend.start({
    system: { ...syncing, node: { ...syncing.node, command: () => ({ command }) } } as System,
    systemOptions: syncing.options.parse({}),
    nodes: ['n1'],
    kinds: ['power'],
    random: new Random(1),
    startTimeoutMs,
    onNote: () => {},
    onProgress: () => {},
    signal: new AbortController().signal,
  });
}

describe.skipIf(await lacksDocker())('a server whose power fails', () => {
  afterAll(() => removeImagesOf(new Engine().docker, syncing.name));

  it('sees no error of its disk, even if its main thread is within a sync', async () => {
    const lines: string[] = [];
    const crashes: CrashEvent[] = [];
    {
      await using cluster = await dockerBackend.start({
        system: syncing,
        systemOptions: syncing.options.parse({}),
        nodes: ['n1'],
        kinds: ['power'],
        random: new Random(1),
        onLog: (_, log) => lines.push(...log.lines.map(({ text }) => text)),
        onCrash: (crash) => crashes.push(crash),
        onNote: () => {},
        onProgress: () => {},
        signal: new AbortController().signal,
      });
      for (let round = 0; round < 3; round++) {
        await sleep(cluster.clock, 300_000);
        const failure = await cluster.faults.inject({ kind: 'power', nodes: ['n1'] });
        expect(failure.probe).toMatchObject({ confirmed: true, detail: expect.stringContaining('its disk lost') });
        await failure.undo();
      }
    }
    expect({ lines: lines.slice(0, 1), crashes }).toEqual({ lines: [], crashes: [] });
  });

  it('keeps what its start script has written without a sync', async () => {
    const install = `cd /assay/data; [ -e made ] || { touch made; sync made; echo "require('http').createServer((_, r) => r.end()).listen(8080)" >conf.cjs; }`;
    await using cluster = await startWith(['sh', '-c', `${install}; exec node conf.cjs`]);
    const failure = await cluster.faults.inject({ kind: 'power', nodes: ['n1'] });
    expect(await failure.undo()).toMatchObject({ confirmed: true });
  });

  it('has as long to start as the run says, and the error names the option', async () => {
    await expect(startWith(['sleep', '60'], 500)).rejects.toMatchObject({
      message: expect.stringContaining('n1 did not answer within 0.5 s'),
      wayOut: expect.stringContaining('--start-timeout'),
    });
  });
});
