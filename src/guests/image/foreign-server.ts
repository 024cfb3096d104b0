import { join, posix } from 'node:path';
import { adviceOnBuilding, whyWrongPlatform } from '../../backends/wrong-platform.js';
import { AssayError } from '../../core/kernel/errors.js';
import { isFile } from '../../core/reading/files.js';
import { type RootFileSystem, realPath } from './root.js';

/**
 * An image's platform is only a label: a build may have copied a program for another one into it.
 *
 * @param env the server's variables, with `PATH` and `PWD`
 * @throws AssayError `unsupported` if the program of the command line is such a file
 */
export function refuseForeignServer(
  root: Pick<RootFileSystem, 'name' | 'folder'>,
  program: string,
  env: { PATH: string; PWD: string },
): void {
  const { folder } = root;
  if (folder === undefined) return;
  const places = program.includes('/') ? [env.PWD] : env.PATH.split(':');
  const file = places.map((place) => join(folder, realPath(root, posix.resolve('/', place, program)))).find(isFile);
  const why = file && whyWrongPlatform(file);
  if (!why) return;
  throw new AssayError(
    'unsupported',
    `the simulator cannot run ${program} of ${root.name}, which ${why}`,
    adviceOnBuilding(),
  );
}
