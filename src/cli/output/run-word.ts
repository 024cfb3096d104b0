import { resolve } from 'node:path';
import { quote } from '../../run/record/replay-command.js';
import { shortPath } from './print-checks.js';

export function pathWord(path: string): string {
  return quote(shortPath(path) || '.');
}

/** The argument that names the run in another command: its id, or its path if `--results` put it elsewhere. */
export function runWord(results: string, runId: string): string {
  return isUsual(results) ? runId : pathWord(`${results}/${runId}`);
}

export function isUsual(results: string): boolean {
  return results === resolve(process.env.ASSAY_RESULTS ?? 'results');
}
