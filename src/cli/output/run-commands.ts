import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { shellQuote } from '../../core/kernel/quote.js';
import type { FoundFailure } from '../../results/store/campaign-record.js';
import { REPORT_FILE } from '../../results/store/results.js';
import { type FailureId, nameOf, sameFailure } from '../../results/verdict/failure.js';
import { replayFileCommand } from '../../run/record/replay-command.js';
import { shortPath } from './print-checks.js';

export function pathArgument(path: string): string {
  return shellQuote(shortPath(path) || '.');
}

/** The argument that names the run in another command: its id, or its path if `--results` put it elsewhere. */
export function runArgumentOf(results: string, runId: string): string {
  return isDefaultResultsFolder(results) ? runId : pathArgument(`${results}/${runId}`);
}

/** @param failure where to stop, unless the run stops there anyway */
export function debugLine(results: string, runId: string, failure?: FailureId): string {
  return `Debug: ${debugAt(results, runId, failure)}`;
}

/** The command that stops a run of a search at this failure. */
export function debugCommand(failure: FoundFailure, results: string, runId: string): string {
  return debugAt(results, runId, isOfOther(failure, runId) ? failure : undefined);
}

function debugAt(results: string, runId: string, failure: FailureId | undefined): string {
  const at = failure ? ` --at ${shellQuote(`violation:${nameOf(failure)}`)}` : '';
  return `npx --no assay debug ${runArgumentOf(results, runId)}${at}`;
}

/** Whether the run is about another failure than this one. A run that was shrunk for the failure is not. */
function isOfOther(failure: FoundFailure, runId: string): boolean {
  const { smallest } = failure;
  if (runId !== smallest?.runId) return false;
  const shows = smallest.options.schedule?.shows;
  return shows ? !sameFailure(failure, shows) : smallest.isLater === true;
}

/** The command that shrinks the smallest run with this failure. */
export function shrinkCommand(failure: FoundFailure, results: string, runId: string): string {
  const rule = failure.smallest?.isLater ? ` --rule ${shellQuote(nameOf(failure))}` : '';
  return `npx --no assay shrink ${runArgumentOf(results, runId)}${rule}`;
}

/** A stored command names its schedule from the folder in which it was made. A resumed campaign may run in another. */
export function fromHere(replay: string, results: string): string {
  const [, inResults] = /^npx --no assay replay .*?([^/\\' ]+[/\\][^/\\']+\.json)'?$/.exec(replay) ?? [];
  const file = inResults && join(results, inResults);
  return file && existsSync(file) ? replayFileCommand(file) : replay;
}

export function isDefaultResultsFolder(results: string): boolean {
  return results === resolve(process.env.ASSAY_RESULTS ?? 'results');
}

export function reportLine(results: string, runId: string): string {
  return `  Report: ${shortPath(`${results}/${runId}/${REPORT_FILE}`)}`;
}
