import { relative, sep } from 'node:path';
import type { ProgramOverRelease } from '../../core/contracts/system.js';
import { filesIn, hashOfFiles, hashOfValue } from '../build/file-hashes.js';
import { localPath } from '../docker/containers/image-recipe.js';

/** A program's files, without its documentation and the results of a build by hand. */
export function sourcesIn(folder: string): string[] {
  return filesIn(folder, /(?<!\.md)$/).filter((file) => !relative(folder, file).startsWith(`target${sep}`));
}

/** Covers what goes into a build. It is the same on every machine. */
export function hashOfRelease(program: ProgramOverRelease): string {
  const folder = localPath(program.folder);
  return hashOfValue([program.package, program.release, hashOfFiles(folder, sourcesIn(folder))]);
}
