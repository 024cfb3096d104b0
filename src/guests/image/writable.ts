import { lstatSync, readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { getOrAdd } from '../../core/kernel/maps.js';
import type { ImageSettings } from './cache.js';

/** An unpacked image. It has no `folder` if this machine's files stand in for it. */
type Unpacked = Pick<ImageSettings, 'name' | 'openFolders' | 'openFiles'> & { readonly folder: string | undefined };

/** The parts of an image that go onto the simulated disk, so that the server may change them. */
export interface WritablePaths {
  readonly folders: readonly string[];
  readonly files: readonly string[];
}

/** The folders under which an image's users keep data. */
const VARIABLE = /^\/(var|run|home|tmp|data|assay)(\/|$)/;
/** Folders to which entry points write when they run as root. */
const OF_ROOT = ['/etc', '/root', '/run', '/var/lib', '/var/log'];
/** Folders of the distribution. Root may write there too, but only installers do. */
const OF_SYSTEM = /^\/(assay|s?bin|boot|dev|etc|lib\w*|media|mnt|proc|sys|usr|var)$/;
const CODE = /\/(node_modules|(site|dist)-packages|__pycache__)(\/|$)|\.(jar|class|so(\.\d+)*|a|py|pyc|beam)$/;

/**
 * Each process start mounts every entry of a writable folder and copies every writable file. An image whose user owns a
 * whole program has far more, so the places nearest to `/` are taken first.
 */
const MOST = { entries: 1500, files: 500, bytes: 8 * 2 ** 20, bytesOfFile: 2 ** 20 } as const;

const known = new WeakMap<Unpacked, Map<string, WritablePaths>>();

/**
 * Where the server may write, as in Docker.
 *
 * @param user the user that the container starts as
 * @param isNamed whether Assay did not build the image, so that root's programs may write anywhere
 */
export function writablePathsIn(root: Unpacked, user: string, isNamed: boolean): WritablePaths {
  const { folder } = root;
  if (folder === undefined) return { folders: [], files: [] };
  const isRoot = /^(root|0|)(:|$)/.test(user);
  const key = `${isRoot} ${isNamed}`;
  const ofRoot = getOrAdd(known, root, () => new Map<string, WritablePaths>());
  if (!ofRoot.has(key)) {
    const more = isRoot && isNamed ? placesOfRoot(folder, root.name) : { folders: [], files: [] };
    const always = root.openFolders.filter((path) => VARIABLE.test(path) || entriesOf(folder, path).length === 0);
    const entries = (path: string) => entriesOf(folder, path).length;
    const bytes = (path: string) => lstatSync(join(folder, path)).size;
    const small = [...root.openFiles, ...more.files].filter(
      (path) => !CODE.test(path) && bytes(path) <= MOST.bytesOfFile,
    );
    const others = [...root.openFolders, ...more.folders].filter((path) => !CODE.test(path) && !VARIABLE.test(path));
    ofRoot.set(key, {
      folders: [...always, ...nearestFirst(others, entries, MOST.entries), ...(isRoot ? OF_ROOT : [])],
      files: nearestFirst(small, bytes, MOST.bytes).slice(0, MOST.files),
    });
  }
  return ofRoot.get(key) as WritablePaths;
}

/** The paths whose costs fit the budget together. */
function nearestFirst(paths: readonly string[], costOf: (path: string) => number, budget: number): string[] {
  // Settings are what a server most likely changes.
  const rank = (path: string) => (/conf|\/etc\//.test(path) ? 0 : 100) + path.split('/').length;
  let left = budget;
  return [...new Set(paths)]
    .sort((one, other) => rank(one) - rank(other))
    .filter((path) => {
      const cost = costOf(path);
      if (cost > left) return false;
      left -= cost;
      return true;
    });
}

/** What the image adds to its distribution: folders such as /conf and /opt, and the server's own settings in /etc. */
function placesOfRoot(folder: string, image: string): WritablePaths {
  const isOwn = (path: string) => posix.basename(path).length > 3 && image.includes(posix.basename(path));
  const open = [
    ...entriesOf(folder, '/').filter((path) => !OF_SYSTEM.test(path)),
    ...entriesOf(folder, '/etc').filter(isOwn),
    '/usr/local/etc',
  ];
  const found = { folders: [] as string[], files: [] as string[] };
  for (const path of open) {
    const status = lstatSync(join(folder, path), { throwIfNoEntry: false });
    if (status?.isFile()) found.files.push(path);
    if (!status?.isDirectory() || CODE.test(path)) continue;
    found.folders.push(path);
    if (open.length < 10 * MOST.entries) open.push(...entriesOf(folder, path));
  }
  return found;
}

function entriesOf(folder: string, path: string): string[] {
  if (!lstatSync(join(folder, path), { throwIfNoEntry: false })?.isDirectory()) return [];
  return readdirSync(join(folder, path))
    .sort()
    .map((name) => posix.join(path, name));
}
