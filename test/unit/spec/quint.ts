import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { PACKAGE_ROOT } from '../../support/program.js';

/** The Quint specifications in the repository. */
export const RAFT_MIRROR = join(PACKAGE_ROOT, 'spec', 'raft', 'raft.qnt');
export const PBFT_MIRROR = join(PACKAGE_ROOT, 'spec', 'pbft', 'pbft.qnt');

/** Runs Quint without colours. The promise resolves whatever the exit code is. */
export function quint(args: readonly string[]) {
  return execa('quint', args, {
    preferLocal: true,
    localDir: PACKAGE_ROOT,
    reject: false,
    all: true,
    env: { NO_COLOR: '1' },
  });
}

export interface Simulation {
  readonly traces: number;
  readonly maxSteps: number;
  readonly seed: number;
  readonly invariants?: readonly string[];
  /** Names of the initial action and of the action for each step. Default: `init` and `step`. */
  readonly init?: string;
  readonly step?: string;
  readonly main?: string;
}

export interface Simulated {
  readonly exitCode: number | undefined;
  /** What Quint printed. */
  readonly output: string;
  /** Traces in the Informal Trace Format, parsed as JSON. */
  readonly traces: readonly unknown[];
}

/** Takes random walks through a module. It uses the `typescript` back end, because Quint would download the others. */
export async function simulate(
  module: string,
  { traces, maxSteps, seed, invariants, init = 'init', step = 'step', main }: Simulation,
): Promise<Simulated> {
  const folder = await mkdtemp(join(tmpdir(), 'assay-quint-'));
  try {
    const { exitCode, all } = await quint([
      ...['run', module, '--backend', 'typescript', '--verbosity', '1', '--mbt', '--init', init, '--step', step],
      ...['--seed', `${seed}`, '--max-steps', `${maxSteps}`, '--max-samples', `${traces}`, '--n-traces', `${traces}`],
      ...['--out-itf', join(folder, '{seq}.itf.json')],
      ...(main ? ['--main', main] : []),
      ...(invariants ? ['--invariants', ...invariants] : []),
    ]);
    const files = (await readdir(folder)).sort();
    const texts = await Promise.all(files.map((file) => readFile(join(folder, file), 'utf8')));
    return { exitCode, output: all, traces: texts.map((text): unknown => JSON.parse(text)) };
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
