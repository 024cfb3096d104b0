import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ResultsStore, type RunFolder } from '../../../src/results/store/results.js';
import { measureProgram } from '../measure-program.js';
import type { Bug } from './bug.js';
import type { Choice } from './choice.js';
import { violationsIn } from './violations.js';

/**
 * Runs the bug's schedule, or else its aimed command, on both releases.
 *
 * @param all the bugs whose evidence must not match, if they are of the same system
 * @returns what is wrong, or undefined if the bad release shows only the bug's evidence and the fixed one is valid
 */
export async function flawOf(
  bug: Bug,
  all: readonly Bug[],
  { checkout, isKept }: Pick<Choice, 'checkout' | 'isKept'>,
  results: string,
): Promise<string | undefined> {
  const folderOf = (release: string): string => join(results, `show-${bug.name}-${release}`);
  const bad = isKept ? runsIn(folderOf(bug.bad)) : await aimedRuns(bug, bug.bad, checkout, folderOf(bug.bad));
  const violations = (await Promise.all(bad.map(violationsIn))).flat();
  if (!violations.some(bug.isShownBy)) return `not shown on ${bug.bad}. See ${folderOf(bug.bad)}`;
  const others = all.filter(
    ({ name, system, isShownBy }) => system === bug.system && name !== bug.name && violations.some(isShownBy),
  );
  if (others.length > 0)
    return `its run also has the evidence of ${others.map(({ name }) => name).join(', ')}. See ${folderOf(bug.bad)}`;
  if (isKept) return undefined;
  const fixed = await aimedRuns(bug, bug.fixed, checkout, folderOf(bug.fixed));
  const records = await Promise.all(fixed.map((run) => run.readRecord()));
  const passes = records.length > 0 && records.every(({ verdict }) => verdict === 'valid');
  return passes ? undefined : `not valid on ${bug.fixed}. See ${folderOf(bug.fixed)}`;
}

async function aimedRuns(
  { system, aimed = '', schedule }: Bug,
  release: string,
  checkout: string,
  folder: string,
): Promise<RunFolder[]> {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const command = schedule ? ['replay', schedule] : ['run', system, '--backend', 'sim', ...aimed.trim().split(/\s+/)];
  const { output } = await measureProgram([...command, '--release', release, '--results', 'results'], folder, checkout);
  writeFileSync(join(folder, 'output.txt'), output);
  return runsIn(folder);
}

function runsIn(folder: string): RunFolder[] {
  const store = new ResultsStore(join(folder, 'results'));
  return store.named('').map((id) => store.open(id));
}
