import { readdirSync } from 'node:fs';
import { processBackend } from '../../src/backends/process/backend.js';
import { processTable, procText } from '../../src/backends/process/tree/process-table.js';
import { ownTemporaryFolder } from '../support/line-cluster.js';
import { describeClusterContract } from './cluster.js';
import { describePromises } from './promises.js';
import { witnessProgram } from './witness/systems.js';

const temporary = ownTemporaryFolder();

/** Lists what clusters left behind: folders of nodes, and processes that inherited this test file's TMPDIR. */
async function leftovers(): Promise<string[]> {
  const processes = processTable().filter(({ pid }) => procText(pid, 'environ').includes(`TMPDIR=${temporary}`));
  const folders = readdirSync(temporary).filter((name) => name.startsWith('assay-nodes-'));
  return [...folders, ...processes.map(({ pid }) => procText(pid, 'cmdline'))];
}

describeClusterContract(processBackend, witnessProgram, leftovers);
describePromises(processBackend, witnessProgram);
