import { lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join, posix } from 'node:path';
import { modeOf } from '../../backends/docker/containers/first-files.js';
import type { FileSystem } from '../../backends/sim/files/file-system.js';
import type { StartAndVolumes } from '../../core/contracts/companions.js';
import type { NodeCommand, ServerImage } from '../../core/contracts/system.js';
import type { Micros } from '../../core/kernel/units.js';
import { localPathOf } from '../archive/host.js';
import type { GuestProgram } from '../guest.js';
import { followLinks } from '../linux/follow-links.js';
import type { ImageSettings } from './cache.js';
import { writablePathsIn } from './writable.js';

/** The files of a container in the simulator: those of its image or, without one, those of this machine. */
export interface RootFileSystem extends Omit<ImageSettings, 'name' | 'digest'> {
  /** A program that runs its arguments as the command line. */
  readonly program: GuestProgram;
  /** The name of the image or program, for the report. */
  readonly name: string;
  /** Undefined if this machine's own files are used. */
  readonly folder: string | undefined;
  /** The program, if it is one of this machine's that stands in for the image's. */
  readonly standIn?: string | undefined;
  /** Further files and folders of this machine, by their path in the root. */
  readonly mounted?: Readonly<Record<string, string>>;
  /** Files that the root lacks, as contents by path. They are written to the simulated disk. */
  readonly files: Readonly<Record<string, string>>;
}

const FILE = 0o100000;
const LINK = 0o120777;

/** The full command line: the image's entry point, then `command`, or the image's own command if `command` is empty. */
export function commandLineOf(root: RootFileSystem, image: ServerImage, command: readonly string[]): string[] {
  const { entrypoint, command: own } = root;
  const [program, ...words] = command;
  if (program === undefined) return [...entrypoint, ...own];
  if (!('name' in image && image.skipsEntrypoint)) return [...entrypoint, ...command];
  return [[...entrypoint, ...own.slice(0, 1)].find((word) => posix.basename(word) === program) ?? program, ...words];
}

interface Furniture {
  readonly image: ServerImage;
  /** Default: that of the image. */
  readonly user?: string | undefined;
  readonly dataFolder: string | undefined;
  readonly volumes?: StartAndVolumes['volumes'];
  readonly workingFolder: string;
  readonly files: Readonly<Record<string, string>>;
  readonly modes?: NodeCommand['modes'];
}

/**
 * Fills an empty disk with the folders in which the server may write, and with its first files. The image's files in the data
 * folder and in volumes are copied, and those that its user may change. All others stay in the image, read-only.
 */
export function populateDisk(disk: FileSystem, root: RootFileSystem, furniture: Furniture, nowUs: Micros): void {
  const { image, dataFolder, volumes = [], workingFolder, files, modes } = furniture;
  const writable = writablePathsIn(
    root,
    furniture.user || ('name' in image && image.user) || root.user,
    'name' in image,
  );
  // Do not overwrite existing files: a member that rejoins the cluster has already been given some.
  const there = new Set(disk.files().map(([path]) => path));
  const put = (path: string, content: Uint8Array, mode: number) => {
    if (!there.has(path)) disk.putFile(path, content, nowUs).mode = mode;
  };
  const copy = (path: string): void => {
    const source = root.folder === undefined ? undefined : join(root.folder, path);
    const status = source === undefined ? undefined : lstatSync(source, { throwIfNoEntry: false });
    if (source === undefined || status === undefined) disk.putFolder(path, nowUs);
    else if (status.isSymbolicLink()) put(path, Buffer.from(readlinkSync(source)), LINK);
    else if (status.isFile()) put(path, readFileSync(source), status.mode);
    else {
      disk.putFolder(path, nowUs).mode = status.mode;
      for (const name of readdirSync(source).sort()) copy(posix.join(path, name));
    }
  };
  for (const path of [...writable.folders, workingFolder]) disk.putFolder(realPath(root, path), nowUs);
  for (const path of [...root.volumes, ...(dataFolder === undefined ? [] : [dataFolder])]) copy(realPath(root, path));
  for (const { path } of volumes) copy(realPath(root, path));
  for (const path of writable.files) copy(path);
  for (const [path, text] of Object.entries({ ...root.files, ...files })) {
    put(realPath(root, path), Buffer.from(text), FILE | modeOf(path, text, modes));
  }
}

/**
 * Resolves the root's symbolic links in a path, such as /var/run. Otherwise a folder on the simulated disk would hide
 * the link.
 */
export function realPath({ folder = localPathOf('/') }: Pick<RootFileSystem, 'folder'>, path: string): string {
  return followLinks(path, (each) => {
    const file = join(folder, each);
    return lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink() ? readlinkSync(file) : undefined;
  });
}
