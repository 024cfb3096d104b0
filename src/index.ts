/**
 * Assay as a library: what the command line does, for programs.
 *
 * ```ts
 * import { check, ResultsStore, run } from 'assay';
 *
 * const store = new ResultsStore('results');
 * const record = await run({ system: 'raft', nemeses: [{ name: 'partition', options: {} }], seed: 42 }, { store });
 * console.log(record.verdict, record.narrative.join(' '));
 * console.log((await check('history.edn')).verdict);
 * ```
 */

export { type CertifyEnvironment, certify } from './campaign/strategies/certify/certify.js';
export type { CertifyOptions } from './campaign/strategies/certify/options.js';
export { AssayError, type ErrorCode } from './core/kernel/errors.js';
export { check, run } from './library.js';
export type { CampaignRecord } from './results/store/campaign-record.js';
export { ResultsStore, type RunFolder } from './results/store/results.js';
export type { RunOptions, RunRecord } from './results/store/run-record.js';
export { type Catalogue, loadCatalogue } from './run/catalogue/catalogue.js';
export type { RunEnvironment } from './run/context/environment.js';
export { executeRun } from './run/execution/execute-run.js';
export { runOptions } from './run/plan/defaults.js';
export type { Progress } from './run/record/progress.js';
export type { CheckedHistory } from './run/recordings/checked-history.js';
