import { File } from './file.js';
import { FileSystem } from './file-system.js';
import { Folder, type Inode } from './names.js';

/** A disk with the files that processes see on this one now, all of them durable. */
export function copyFileSystem(original: FileSystem): FileSystem {
  const system = new FileSystem();
  copyEntries(original.putFolder('/', 0), system.putFolder('/', 0), system);
  return system;
}

/**
 * Durably copies the entries that a folder lacks from a folder of another disk.
 *
 * @param copies gets the copy of each original
 */
export function copyEntries(from: Folder, to: Folder, system: FileSystem, copies = new Map<Inode, Inode>()): void {
  for (const [name, original] of from.current) {
    const copy = to.current.get(name) ?? system.put(to, name, copies.get(original) ?? copyInode(original, system));
    copies.set(original, copy);
    if (original.kind === 'folder' && copy.kind === 'folder') copyEntries(original, copy, system, copies);
  }
}

/** A durable copy that has no name yet. That of a folder is empty. */
export function copyInode(original: Inode, system: FileSystem): Inode {
  const { mode, attributes, modifiedUs } = original;
  if (original.kind === 'folder')
    return Object.assign(new Folder(system.nextNumber(), modifiedUs), { mode, attributes });
  const file = new File(system.nextNumber(), modifiedUs);
  return Object.assign(file, { mode, attributes, current: original.current.copy(), durable: original.current.copy() });
}
