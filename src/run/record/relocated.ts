import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { MEMBERSHIP } from '../../checkers/liveness/membership-changes.js';
import type { RunOptions, RunRecord } from '../../results/store/run-record.js';
import { quote } from './replay-command.js';

/** The options that give the events of a stored run. Without the check `membership`, it waited longer for a change that was stuck. */
export function optionsToRepeat({ options, checks, counts }: RunRecord): RunOptions {
  const mayHaveWaited = 'remove-member' in counts.faults && checks.some(({ facts }) => Number(facts.failedProbes) > 0);
  const wasJudged = checks.some(({ checker }) => checker === MEMBERSHIP);
  return mayHaveWaited && !wasJudged ? { ...options, judgesChanges: false } : options;
}

/**
 * The options of a stored run, for the current folder. A file that they name and that is not here gets its path in the folder from
 * which the run was started, if it is still there.
 */
export function relocated<Options extends RunOptions>(
  options: Options,
  { workingFolder }: Pick<RunRecord, 'workingFolder'>,
): Options {
  if (workingFolder === undefined) return options;
  const moved = (path: string): string | undefined => {
    const there = resolve(workingFolder, path);
    return !existsSync(path) && existsSync(there) && statSync(there).isFile() ? there : undefined;
  };
  // Among a program's arguments, a plain word such as `raft` may be meant as a word.
  const movedWord = (word: string): string => {
    const path = /[./]/.test(word) ? moved(word) : undefined;
    return path === undefined ? word : quote(path);
  };
  const systemOptions = Object.entries(options.systemOptions).map(([name, value]) => [
    name,
    typeof value === 'string' ? (moved(value) ?? value.replace(/(?<=^|[\s=])[^\s'"=]+(?=\s|$)/g, movedWord)) : value,
  ]);
  return { ...options, systemOptions: Object.fromEntries(systemOptions) };
}
