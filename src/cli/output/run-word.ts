import { resolve } from 'node:path';
import { REPORT_FILE } from '../../results/store/results.js';
import { type Failure, nameOf } from '../../results/verdict/failure.js';
import { quote } from '../../run/record/replay-command.js';
import { shortPath } from './print-checks.js';

export function pathWord(path: string): string {
  return quote(shortPath(path) || '.');
}

/** The argument that names the run in another command: its id, or its path if `--results` put it elsewhere. */
export function runWord(results: string, runId: string): string {
  return isUsual(results) ? runId : pathWord(`${results}/${runId}`);
}

/** @param failure where to stop, unless the run stops there anyway */
export function debugLine(results: string, runId: string, failure?: Failure): string {
  const at = failure ? ` --at ${quote(`violation:${nameOf(failure)}`)}` : '';
  return `Debug: npx --no assay debug ${runWord(results, runId)}${at}`;
}

export function isUsual(results: string): boolean {
  return results === resolve(process.env.ASSAY_RESULTS ?? 'results');
}

export function reportLine(results: string, runId: string): string {
  return `  Report: ${shortPath(`${results}/${runId}/${REPORT_FILE}`)}`;
}
