import { describe } from 'vitest';
import { simBackend } from '../../src/backends/sim/backend.js';
import { lacksSupervisor } from '../support/native.js';
import { IS_NIGHTLY } from '../support/nightly.js';
import { describeClusterContract } from './cluster.js';
import { describePromises } from './promises.js';
import { syncingWitness } from './witness/systems.js';

// The witness of child processes, under the real `node` in the simulator.
describe.skipIf(await lacksSupervisor())('a Linux program', () => {
  if (IS_NIGHTLY) describeClusterContract(simBackend, syncingWitness, async () => []);
  describePromises(simBackend, syncingWitness);
});
