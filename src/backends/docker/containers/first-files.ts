import { posix } from 'node:path';
import type { NodeCommand } from '../../../core/contracts/system.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { SERVER_UID } from './sidecar-contract.js';
import type { TarFile } from './tar.js';

/** The folder in which a server may write. Images that Assay builds have it. */
export const DATA_DIR = '/assay/data';

/** The server of an image that Assay did not build. */
export interface ThirdPartyServer {
  /** Undefined if the image starts as root, and does not show which user it becomes. */
  readonly uid: number | undefined;
  readonly dataFolder: string | undefined;
}

export function modeOf(path: string, content: string, modes: NodeCommand['modes']): number {
  return modes?.[path] ?? (content.startsWith('#!') ? 0o755 : 0o644);
}

/**
 * The files that a node finds at its first start, as entries of an archive for `/`. They belong to the server, so that it
 * can rewrite them, and replace them if they are below {@link DATA_DIR}.
 *
 * They are world-writable only among the data of an unknown user: MariaDB, for one, ignores such a file of settings.
 */
export function initialNodeFiles(
  { files = {}, modes }: Pick<NodeCommand, 'files' | 'modes'>,
  foreigner?: ThirdPartyServer,
): TarFile[] {
  const isForeign = foreigner !== undefined;
  const isAmongData = (path: string) =>
    ['/assay', foreigner?.dataFolder].some((folder) => path.startsWith(`${folder}/`));
  const folders = new Set<string>();
  const entries = Object.entries(files).map(([path, content]): TarFile => {
    if (!path.startsWith('/') || posix.normalize(path) !== path || path.endsWith('/')) {
      throw new AssayError(
        'plugin',
        `The system's command has a file without an absolute path: "${path}"`,
        `Write it to ${DATA_DIR}.`,
      );
    }
    // Add entries only for folders that the image lacks: an entry for an existing folder would change its owner.
    const isNew = (folder: string) =>
      folder.startsWith(`${DATA_DIR}/`) || (isForeign && `${folder}/`.startsWith('/assay/'));
    for (let folder = posix.dirname(path); isNew(folder); folder = posix.dirname(folder)) folders.add(folder);
    const isOpen = isForeign && foreigner.uid === undefined && isAmongData(path) && modes?.[path] === undefined;
    const mode = modeOf(path, content, modes) | (isOpen ? 0o022 : 0);
    return { name: path.slice(1), content, owner: isForeign ? (foreigner.uid ?? 0) : SERVER_UID, mode };
  });
  const mode = isForeign ? 0o777 : 0o755;
  // In this order, each folder comes before the folders that it contains.
  const parents = [...folders]
    .sort()
    .map((folder) => ({ name: `${folder.slice(1)}/`, content: '', owner: SERVER_UID, mode }));
  return [...parents, ...entries];
}

/**
 * The folders to create in an image that Assay did not build: the one for the clock offset, and the data folder if it
 * lies under `/assay`.
 */
export function thirdPartyImageFolders({
  preloads,
  dataFolder = '',
}: {
  preloads: boolean;
  dataFolder: string | undefined;
}): TarFile[] {
  const folders = initialNodeFiles(
    { files: { [posix.join(dataFolder, '/file')]: '' } },
    { uid: undefined, dataFolder },
  ).filter(({ name }) => name.endsWith('/'));
  return [...folders, ...(preloads ? [{ name: 'assay/clock/', content: '', mode: 0o755 }] : [])];
}
