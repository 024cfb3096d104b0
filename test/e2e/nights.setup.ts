import { cpSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { inject } from 'vitest';
import { StoreProject } from '../support/nights.js';
import { temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

/** Without a budget, a slow machine makes the same runs. Busy runs would use up a night of so few. */
export const LIMITS = '--without bit-flip,stall,busy-load,largest-cluster --jobs 1';

/** The exit code and the first line of a command. */
export async function outcome(
  { folder }: StoreProject,
  line: string,
): Promise<[number | undefined, string | undefined]> {
  const { exitCode, stdout } = await quickAssay(folder, line.split(' '));
  return [exitCode, stdout.split('\n')[0]];
}

export function night(project: StoreProject, seed: number, runs = 1, limits = LIMITS) {
  return outcome(project, `hunt store --bugs bugs --seed ${seed} --runs ${runs} ${limits}`);
}

let firstNight: Promise<string> | undefined;

/** A copy of a project whose first night has found the bug `UNSYNCED`. Tests share that night, because shrinking is slow. */
export async function afterFirstNight(): Promise<StoreProject> {
  firstNight ??= (async () => {
    const original = new StoreProject(mkdtempSync(join(inject('sharedFolder'), 'night-')));
    original.commit('UNSYNCED');
    await night(original, 2);
    return original.folder;
  })();
  const project = new StoreProject(temporaryFolder());
  cpSync(await firstNight, project.folder, { recursive: true, verbatimSymlinks: true });
  return project;
}
