import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { unusedInputNote } from '../../core/kernel/notes.js';

/** The paths of the files and runs that a command is to judge, and a note if its `--results` had no effect. */
export async function filesOrRuns(
  names: readonly string[],
  command: Command,
): Promise<{ targets: string[]; unused: string[] }> {
  const targets = await Promise.all(names.map((name) => fileOrRun(name, command.getOptionValue('results'))));
  const isUnused =
    command.getOptionValueSource('results') === 'cli' && targets.every((path, index) => path === names[index]);
  const because = 'you passed a path, and this flag only says where to look for a run id or latest';
  return { targets, unused: isUnused ? [unusedInputNote('--results', because)] : [] };
}

/**
 * Resolves a name to a path: a file or folder, or else the run of that name.
 *
 * @returns the path; if there is neither, the name itself, so that the reader reports it
 * @throws AssayError `not-found` if the name is a prefix of several runs
 */
async function fileOrRun(name: string, results: string): Promise<string> {
  if (name === '-' || existsSync(name)) return name;
  // Imported lazily: the store's schemas are slow to load, and another tool's history does not need them.
  const { ResultsStore } = await import('../../results/store/results.js');
  const store = new ResultsStore(results);
  return store.named(name).length === 0 ? name : store.open(name).path;
}
