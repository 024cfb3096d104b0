import type { StoreProject } from '../support/nights.js';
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
