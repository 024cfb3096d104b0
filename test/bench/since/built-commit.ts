import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';

/**
 * Puts the files of a commit into an empty folder, and builds them there. Reuses the working tree's packages if the
 * commit has the same dependencies.
 */
export async function buildCommit(commit: string, workingTree: string, folder: string): Promise<void> {
  const found = await execa('git', ['rev-parse', '--verify', '--quiet', '--end-of-options', `${commit}^{commit}`], {
    cwd: workingTree,
    reject: false,
  });
  if (found.exitCode !== 0) throw new Error(`there is no commit "${commit}". Name one as git does, such as HEAD~3.`);
  await execa('git', ['archive', found.stdout], { cwd: workingTree, buffer: false }).pipe('tar', ['-x', '-C', folder]);
  const lockOf = (root: string) => readFileSync(join(root, 'package-lock.json'), 'utf8');
  if (lockOf(folder) === lockOf(workingTree))
    symlinkSync(join(workingTree, 'node_modules'), join(folder, 'node_modules'));
  else await execa('npm', ['ci', '--ignore-scripts'], { cwd: folder });
  await execa('npm', ['run', 'build'], { cwd: folder });
}
