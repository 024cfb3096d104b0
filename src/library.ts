import type { RunRecord } from './results/store/run-record.js';
import { type Catalogue, findSystem, loadCatalogue } from './run/catalogue/catalogue.js';
import type { RunEnvironment } from './run/context/environment.js';
import { executeRun } from './run/execution/execute-run.js';
import { ownDefaultsOf, RUN_DEFAULTS, runOptions } from './run/plan/defaults.js';
import { checkFile } from './run/recordings/check-history.js';
import type { CheckOptions } from './run/recordings/check-options.js';
import type { CheckedHistory } from './run/recordings/checked-history.js';

/**
 * Executes one run, with the plugins of the current folder. Writes no files unless `environment` has a `store`.
 *
 * @example
 * const { verdict } = await run({ system: 'raft', nemeses: [{ name: 'kill', options: {} }], seed: 42 });
 */
export async function run(
  options: Parameters<typeof runOptions>[0],
  environment: Partial<RunEnvironment> = {},
): Promise<RunRecord> {
  const catalogue = environment.catalogue ?? (await pluginsHere());
  const system = findSystem(options, catalogue);
  return executeRun(runOptions({ ...ownDefaultsOf(system, options.systemOptions, options.nodes), ...options }), {
    catalogue,
    signal: new AbortController().signal,
    onProgress: () => {},
    ...environment,
  });
}

/**
 * Checks a recorded history: a run's folder, or files of another tool.
 *
 * @example
 * const { verdict, model } = await check('history.edn');
 */
export function check(
  target: string | readonly string[],
  options: Partial<CheckOptions> = {},
): Promise<CheckedHistory> {
  return checkFile(target, { budgetMs: RUN_DEFAULTS.checkBudgetMs, catalogue: pluginsHere, ...options });
}

function pluginsHere(): Promise<Catalogue> {
  return loadCatalogue(process.cwd());
}
