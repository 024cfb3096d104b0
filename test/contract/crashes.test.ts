import { beforeAll, describe } from 'vitest';
import { processBackend } from '../../src/backends/process/backend.js';
import { simBackend } from '../../src/guests/sim-backend.js';
import { buildFolder, compileC, lacksSupervisor } from '../support/native.js';
import { compileWasi, lacksWasi } from '../support/wasm.js';
import { describeCrashes, PUPPET_SCRIPT, puppetOf } from './crashes.js';

// docker.test.ts has the same cases for containers.

describeCrashes(
  'a child process',
  processBackend,
  puppetOf(() => ({ file: process.execPath, args: [PUPPET_SCRIPT] })),
);

describeCrashes(
  'JavaScript in the simulator',
  simBackend,
  puppetOf(() => ({ file: PUPPET_SCRIPT, args: ['sandbox'] })),
  ([, , , end]) => (end === 'segv' ? 'JavaScript cannot touch bad memory' : undefined),
);

describeCrashes(
  'a program in lock-step',
  simBackend,
  puppetOf(() => ({ file: process.execPath, args: [PUPPET_SCRIPT, 'lock-step'], lockStep: true })),
  ([, trouble]) => (/failed-call|unreadable|empty/.test(trouble) ? 'it has no files of its own' : undefined),
);

describe.skipIf(await lacksSupervisor())('with the supervisor', () => {
  const folder = buildFolder();
  let file: string;
  beforeAll(async () => {
    file = await compileC('puppet.c', folder);
  });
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
  describeCrashes(
    'WebAssembly in the simulator',
    simBackend,
    puppetOf(() => ({ file, args: [] })),
  );
});
