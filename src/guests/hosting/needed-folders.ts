import { existsSync } from 'node:fs';
import type { System } from '../../core/contracts/system.js';
import { localPath } from '../../core/reading/local-path.js';

/** The folders of this machine from which programs are started later. */
export function neededFolders({ testCommands }: System): string[] {
  const folder = typeof testCommands === 'object' ? testCommands.folder : undefined;
  return folder === undefined ? [] : [localPath(folder)].filter(existsSync);
}
