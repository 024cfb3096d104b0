import { readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { FileSystem } from '../../backends/sim/files/file-system.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import type { ListedFile } from '../../core/ports/programs.js';
import { statOf } from '../../core/reading/files.js';
import { localPathOf, withOriginalPaths } from '../archive/host.js';
import { hostPathOf } from '../linux/launch.js';
import { type RootFileSystem, realPath } from './root.js';

const TYPE = 0o170000;
const FILE = 0o100000;

/** The files below a folder, sorted by path. Without a root, the disk lies over this machine's files. */
export function filesIn(folder: string, disk: FileSystem, root: RootFileSystem | undefined): ListedFile[] {
  const { folder: image, mounted = {} } = root ?? {};
  const onDisk = new Map(disk.files());
  const real = (path: string) => realPath({ folder: image }, path);
  const onMachine = (path: string) =>
    image === undefined ? localPathOf(hostPathOf({ mounted }, path)) : hostPathOf({ image, mounted }, path);
  const isBelow = (path: string) => path.startsWith(join(top, '/'));
  const top = real(withOriginalPaths(folder));
  const listed = (path: string): string[] => {
    const entries = tryOrUndefined(() => readdirSync(onMachine(path), { withFileTypes: true }));
    if (!entries) return [path];
    return entries.flatMap((entry) => (entry.isDirectory() ? listed : Array.of<string>)(posix.join(path, entry.name)));
  };
  const paths = new Set([...onDisk.keys(), ...[top, ...Object.keys(mounted).filter(isBelow)].flatMap(listed)]);
  return [...paths]
    .filter(isBelow)
    .sort()
    .flatMap((path) => {
      const target = real(path);
      // A link without a target counts as a file.
      const mode = onDisk.get(target)?.mode ?? statOf(onMachine(target))?.mode ?? FILE;
      if ((mode & TYPE) !== FILE) return [];
      return { path: posix.join(folder, path.slice(top.length)), isExecutable: (mode & 0o111) !== 0 };
    });
}
