import { lstatSync, readdirSync, readlinkSync, type Stats } from 'node:fs';
import { posix } from 'node:path';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { readPart } from '../../../core/reading/files.js';
import type { HostFileUse } from '../../../guests/archive/host.js';
import { Elf } from '../../../guests/linux/places/elf.js';
import { debugFileOf } from '../../../guests/linux/places/symbols.js';

const MOST_LINKS = 40;

export interface TreeEntry {
  readonly status: Stats;
  /** Whether the file's content is needed. */
  isRead: boolean;
  /** Whether the file was only copied to the nodes' disks, where no program opened it. */
  isOnlyCopied?: boolean;
  /** Where a symbolic link leads. */
  target?: string;
}

/** The part of a machine's or an image's files that a run has used. A folder comes before its entries. */
export class FileTree {
  readonly entries = new Map<string, TreeEntry>();
  /** The paths that have led to a file through symbolic links. */
  readonly links = new Map<string, Set<string>>();

  /** @param root where this machine has the files; empty for its own */
  constructor(readonly root: string) {}

  /**
   * Adds a file, with the folders and links on the way to it.
   *
   * @param isOfHarness whether Assay itself will open it. An absolute link would lead it out of the archive.
   * @returns its path without links, unless it does not exist
   */
  add(path: string, use: HostFileUse, isOfHarness = false): string | undefined {
    let real = '/';
    const left = path.split('/');
    for (let links = 0; left.length > 0; ) {
      const next = posix.join(real, left.shift() as string);
      const entry = this.entryAt(next, use !== 'linked');
      if (!entry && left.length === 0 && links > 0) getOrAdd(this.links, next, () => new Set()).add(path);
      if (!entry || links > MOST_LINKS) return undefined;
      if (entry.target === undefined) {
        real = next;
        continue;
      }
      if (isOfHarness && entry.target.startsWith('/')) entry.target = posix.relative(real, entry.target) || '.';
      if (entry.target.startsWith('/')) real = '/';
      left.unshift(...entry.target.split('/'));
      links++;
    }
    if (use === 'read') this.read(real, isOfHarness);
    if (path !== real && use !== 'seen') getOrAdd(this.links, real, () => new Set()).add(path);
    if (use === 'listed')
      for (const name of tryOrUndefined(() => readdirSync(this.root + real)) ?? [])
        this.entryAt(posix.join(real, name), true);
    return real;
  }

  private entryAt(path: string, takesFile: boolean): TreeEntry | undefined {
    const status = this.entries.get(path)?.status ?? tryOrUndefined(() => lstatSync(this.root + path));
    if (!status || !(status.isDirectory() || status.isSymbolicLink() || (takesFile && status.isFile())))
      return undefined;
    return getOrAdd(this.entries, path, () => ({
      status,
      isRead: false,
      ...(status.isSymbolicLink() && { target: readlinkSync(this.root + path) }),
    }));
  }

  /** A program also needs its interpreter, which the kernel opens, and its symbols, at which faults aim. */
  private read(path: string, isOfHarness: boolean): void {
    const entry = this.entries.get(path);
    if (!entry?.status.isFile() || entry.isRead) return;
    const head = tryOrUndefined(() => readPart(this.root + path, 0, 256).toString('latin1'));
    entry.isRead = head !== undefined;
    if (isOfHarness) return;
    const elf = head?.startsWith('\x7fELF') ? Elf.open(this.root + path) : undefined;
    const interpreter = elf
      ? /\/[\w/.+-]*\/ld[\w.-]*\.so[.\d]*(?=\0)/.exec(
          elf.bytesOf('.interp').toString() || readPart(this.root + path, 0, 4096).toString('latin1'),
        )?.[0]
      : entry.status.mode & 0o111 && /^#!\s*(\/\S+)/.exec(head ?? '')?.[1];
    if (interpreter) this.add(interpreter, 'read');
    if (elf) debugFileOf(elf, path, (each) => this.root + (this.add(each, 'read') ?? each));
  }
}
