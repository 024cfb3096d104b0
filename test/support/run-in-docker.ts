import { expect } from 'vitest';
import { type RunRecord, runRecordSchema } from '../../src/results/store/run-record.js';
import { assay, MAY_REPEAT, temporaryFolder } from './program.js';

const EXIT_CODES = { valid: 0, invalid: 1, unknown: 2 };

/**
 * Runs `assay run` in containers, expects the exit code of its verdict, and returns its record. On a busy machine, Assay
 * may have to run again for longer.
 */
export function runInDocker(seed: number, args: readonly string[], folder = temporaryFolder()): Promise<RunRecord> {
  return runIn('docker', seed, [...args, MAY_REPEAT], folder);
}

/** The same in the simulator, with one run. */
export function runInSimulator(args: readonly string[], folder = temporaryFolder()): Promise<RunRecord> {
  return runIn('sim', 1, args, folder);
}

async function runIn(backend: string, seed: number, args: readonly string[], folder: string): Promise<RunRecord> {
  const flags = ['--backend', backend, '--seed', String(seed), '--json'];
  const { exitCode, stdout, stderr } = await assay(folder, ['run', ...args, ...flags]);
  expect(stdout, stderr).not.toBe('');
  const record = runRecordSchema.parse(JSON.parse(stdout));
  expect(exitCode, record.narrative.join(' ')).toBe(EXIT_CODES[record.verdict]);
  return record;
}
