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

export { type CertifyEnvironment, type CertifyOptions, certify } from './campaign/strategies/matrix/certify.js';
export { type Catalogue, loadCatalogue } from './catalogue/catalogue.js';
export { AssayError, type ErrorCode } from './kernel/errors.js';
export { check, run } from './library.js';
export { checkFile } from './recordings/check-history.js';
export type { CheckedHistory } from './recordings/checked-history.js';
export { RUN_DEFAULTS, runOptions } from './run/defaults.js';
export { executeRun, type RunEnvironment } from './run/execute-run.js';
export type { Progress } from './run/progress.js';
export type { CampaignRecord } from './store/campaign-record.js';
export { ResultsStore, RunFolder } from './store/results.js';
export type { RunOptions, RunRecord } from './store/run-record.js';
