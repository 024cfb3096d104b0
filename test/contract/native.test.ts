import { beforeAll, describe } from 'vitest';
import type { Program } from '../../src/core/contracts/program.js';
import { simBackend } from '../../src/guests/sim-backend.js';
import { buildFolder, buildWith, lacksSupervisor, lacksTool, TOOLS } from '../support/native.js';
import { sized } from '../support/nightly.js';
import { describeClusterContract } from './cluster.js';
import { describePromises } from './promises.js';
import { WITNESS_SCRIPT, witnessOf } from './witness/systems.js';

describe.skipIf(await lacksSupervisor())('a Linux program', () => {
  const folder = buildFolder();

  // Except at night, test only the witness in C, which is the cheapest.
  for (const tool of TOOLS.slice(0, sized(1, TOOLS.length))) {
    describe.skipIf(lacksTool(tool))(`made with ${tool}`, () => {
      let program: Program = { file: process.execPath, args: [WITNESS_SCRIPT, '--sync'] };
      const witness = witnessOf('syncing-witness', () => program);
      beforeAll(async () => {
        if (tool !== 'node') program = await buildWith(tool, 'witness', folder);
      });
      describeClusterContract(simBackend, witness, async () => []);
      describePromises(simBackend, witness);
    });
  }
});
