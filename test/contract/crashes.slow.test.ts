import { beforeAll, describe, expect, it } from 'vitest';
import { processBackend } from '../../src/backends/process/backend.js';
import type { System } from '../../src/core/contracts/system.js';
import { Random } from '../../src/core/kernel/random.js';
import { simBackend } from '../../src/guests/sim-backend.js';
import { buildFolder, compileC, lacksSupervisor } from '../support/native.js';
import { compileWasi, lacksWasi } from '../support/wasm.js';
import { describeCrashes, PUPPET_SCRIPT, puppetOf } from './crashes.js';
import { itStopsGracefully } from './graceful-stops.js';
import { witness } from './witness/systems.js';

// docker.slow.test.ts has the same cases for containers.

describeCrashes(
  'a child process',
  processBackend,
  puppetOf(() => ({ file: process.execPath, args: [PUPPET_SCRIPT] })),
);

describeCrashes(
  'JavaScript in the simulator',
  simBackend,
  puppetOf(() => ({ file: PUPPET_SCRIPT, args: ['sandbox'] })),
  // JavaScript cannot touch bad memory.
  ([, , , end]) => end !== 'segv',
);

describeCrashes(
  'a program in lock-step',
  simBackend,
  puppetOf(() => ({ file: process.execPath, args: [PUPPET_SCRIPT, 'lock-step'], lockStep: true })),
  // It has no files of its own.
  ([, trouble]) => !/full|failed-call|unreadable|empty/.test(trouble),
);

itStopsGracefully(
  'a child process',
  processBackend,
  puppetOf(() => ({ file: process.execPath, args: [PUPPET_SCRIPT] })),
);
itStopsGracefully(
  'JavaScript in the simulator',
  simBackend,
  puppetOf(() => ({ file: PUPPET_SCRIPT, args: ['sandbox'] })),
);

describe.skipIf(await lacksSupervisor())('with the supervisor', () => {
  const folder = buildFolder();
  let file: string;
  beforeAll(async () => {
    file = await compileC('puppet.c', folder);
  });
  itStopsGracefully(
    'a Linux program in the simulator',
    simBackend,
    puppetOf(() => ({ file, args: [] })),
  );
  describeCrashes(
    'a Linux program in the simulator',
    simBackend,
    puppetOf(() => ({ file, args: [] })),
  );
});

describe.skipIf(await lacksWasi('c'))('with a compiler for WASI', () => {
  let file: string;
  beforeAll(async () => {
    file = await compileWasi('c', '../native/puppet.c');
  });
  itStopsGracefully(
    'WebAssembly in the simulator',
    simBackend,
    puppetOf(() => ({ file, args: [] })),
    false,
  );
  describeCrashes(
    'WebAssembly in the simulator',
    simBackend,
    puppetOf(() => ({ file, args: [] })),
  );
});

it('a simulated server that has returned empty may refuse to join until its status is up, not only until it listens', async () => {
  const puppet = witness('puppet', {
    kind: 'guest',
    program: PUPPET_SCRIPT,
    command: () => ({ command: ['puppet', 'server'] }),
    clientPort: 7080,
  });
  let isAsked = false;
  const system: System = {
    ...puppet,
    // The leader that adds the node again is the node itself, which is down then.
    status: async (...args) => (isAsked ? puppet.status(...args) : { up: true, role: 'leader' }),
    changeMembership: async () => ({ confirmed: true, detail: 'agreed' }),
  };
  const nodes = ['n1'];
  const reports: string[] = [];
  await using cluster = await simBackend.start({
    system,
    systemOptions: {},
    nodes,
    random: new Random(1),
    onCrash: ({ cause }) => reports.push(cause),
    onNote: (_, excuse) => excuse && reports.push(excuse),
    onProgress: () => {},
    signal: new AbortController().signal,
  });
  const body = { operation: { value: Buffer.from('exit 1').toString('hex') } };
  const exit = () => cluster.requests.request('n1', { path: '/', body, timeoutMs: 1000 });
  await cluster.run(async () => {
    await (await cluster.faults.inject({ kind: 'remove-member', nodes, wipe: true })).undo();
    await exit();
    await (await cluster.faults.inject({ kind: 'kill', nodes })).undo();
    isAsked = true;
    await cluster.status('n1');
    await exit();
  });
  expect(reports).toEqual(['no-member', 'exit']);
});
