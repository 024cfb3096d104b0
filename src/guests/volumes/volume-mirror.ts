import { constants } from 'node:fs';
import type { InodeAttributes } from '../../backends/sim/files/attributes.js';
import type { FileContent } from '../../backends/sim/files/bytes.js';
import type { File } from '../../backends/sim/files/file.js';
import type { Inode } from '../../backends/sim/files/names.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { attributesOf } from '../linux/attributes.js';
import type { SupervisorPipes } from '../linux/wire/wire.js';
import type { SharedVolume } from './shared-volume.js';

/** Where a file waits between its old name and its new one. No program runs meanwhile. */
const WAITING = 'assay/moving-';

const NOWHERE: Pick<SupervisorPipes, 'send'> = { send() {} };

/** A file or folder as the supervisor has it. */
interface Shown {
  inode: Inode;
  readonly entries: Map<string, Shown>;
  attributes: InodeAttributes | undefined;
  mode: number | undefined;
  /** A power failure gives a file another one. */
  content?: FileContent;
  version: number;
}

/** Keeps a supervisor's real copy of a volume the same as the volume, which lies on another disk. */
export class VolumeMirror {
  /** The path of a socket or a named pipe that another machine has made. */
  channel: string | undefined;
  private root: Shown | undefined;
  /** By their identities. */
  private readonly shown = new Map<Inode, Shown>();
  private readonly numbers = new WeakMap<Inode, number>();
  private readonly inodes = new Map<number, Inode>();
  private orders = NOWHERE;
  private sent = 0;

  /** @param lastNumber files get the numbers after this one, by which messages name them */
  constructor(
    private readonly volume: SharedVolume,
    private readonly path: string,
    private lastNumber: number,
  ) {}

  /**
   * Sends what has changed since the last call.
   *
   * @param wire absent after the process's own changes, which the supervisor has already
   */
  update(wire?: SupervisorPipes): void {
    const { root } = this.volume;
    const path = this.path.slice(1);
    const { sent } = this;
    this.orders = wire ?? NOWHERE;
    this.root ??= this.create(root, path);
    this.root.inode = root;
    if (this.patch(this.root, path)) {
      const waiting = new Map<Shown, string>();
      const live = this.liveBelow(root, new Map());
      this.detach(this.root, path, live, waiting);
      for (const identity of this.shown.keys()) if (!live.has(identity)) this.shown.delete(identity);
      this.attach(this.root, path, waiting);
    }
    if (this.sent > sent) this.orders.send('volumesChanged');
  }

  numberOf(inode: Inode): number {
    const identity = this.volume.identityOf(inode);
    const number = getOrAdd(this.numbers, identity, () => ++this.lastNumber);
    this.inodes.set(number, inode);
    return number;
  }

  inodeOf(number: number): Inode | undefined {
    return this.inodes.get(number);
  }

  /** Where the process has a file, for messages. */
  pathOf(number: number): string {
    const inode = this.inodes.get(number);
    const wanted = inode && this.shown.get(this.volume.identityOf(inode));
    return (wanted && this.root && find(wanted, this.root, this.path)) ?? this.path;
  }

  /** Updates contents and attributes under the names that the supervisor has. Returns whether names have changed. */
  private patch(item: Shown, path: string): boolean {
    const { inode, entries } = item;
    const { present } = this.volume;
    if (inode.kind === 'file') {
      this.patchFile(item, inode, path);
      return false;
    }
    if (this.takeAttributes(item)) this.send('patchFile', { path, ...attributesOf(inode) });
    const wanted = present.entriesOf(inode);
    let differs = wanted.size !== entries.size;
    for (const [name, entry] of entries) {
      if (this.patch(entry, `${path}/${name}`) || wanted.get(name) !== entry.inode) differs = true;
    }
    return differs;
  }

  private patchFile(item: Shown, file: File, path: string): void {
    const { present } = this.volume;
    const { version, size } = present.stateOf(file);
    const isReplaced = item.content !== file.current;
    if (!this.takeAttributes(item) && !isReplaced && version === item.version) return;
    const common = { path, ...attributesOf({ ...file, attributes: item.attributes, mode: item.mode }) };
    if (isReplaced) this.send('patchFile', common);
    this.send('patchFile', { ...common, size });
    const ranges = this.orders === NOWHERE ? [] : file.current.changedSince(isReplaced ? 0 : item.version);
    for (const [offset, end] of ranges.filter(([from]) => from < size)) {
      this.send('patchFile', { ...common, size, offset, bytes: present.read(file, offset, Math.min(end, size)) });
    }
    item.content = file.current;
    item.version = version;
  }

  /** Whether they have changed. The time of a change must not show before the change does. */
  private takeAttributes(item: Shown): boolean {
    const { inode } = item;
    if ((item.attributes === inode.attributes && item.mode === inode.mode) || this.volume.present.isAhead(inode))
      return false;
    item.attributes = inode.attributes;
    item.mode = inode.mode;
    return true;
  }

  /** All files and folders that have a name, by their identities. */
  private liveBelow(inode: Inode, live: Map<Inode, Inode>): Map<Inode, Inode> {
    for (const entry of inode.kind === 'folder' ? this.volume.present.entriesOf(inode).values() : []) {
      const identity = this.volume.identityOf(entry);
      if (!live.has(identity)) this.liveBelow(entry, live.set(identity, entry));
    }
    return live;
  }

  /** Takes away the names that are wrong now. A file that has another name keeps its inode, as open descriptors need. */
  private detach(folder: Shown, path: string, live: ReadonlyMap<Inode, Inode>, waiting: Map<Shown, string>): void {
    const { volume } = this;
    const stays = folder === this.root || live.has(volume.identityOf(folder.inode));
    const wanted = stays && folder.inode.kind === 'folder' ? volume.present.entriesOf(folder.inode) : undefined;
    for (const [name, entry] of folder.entries) {
      const now = live.get(volume.identityOf(entry.inode));
      entry.inode = now ?? entry.inode;
      this.detach(entry, `${path}/${name}`, live, waiting);
      if (now && wanted?.get(name) === now) continue;
      const to = now && !waiting.has(entry) ? WAITING + waiting.size : '';
      if (to) waiting.set(entry, to);
      this.send('moveFile', { path: `${path}/${name}`, to });
      folder.entries.delete(name);
    }
  }

  private attach(root: Shown, rootPath: string, waiting: Map<Shown, string>): void {
    const { volume } = this;
    const fill = (folder: Shown, above: string): void => {
      for (const [name, inode] of folder.inode.kind === 'folder' ? volume.present.entriesOf(folder.inode) : []) {
        const path = `${above}/${name}`;
        const entry = folder.entries.get(name) ?? place(inode, path);
        if (!entry) continue;
        folder.entries.set(name, entry);
        this.shown.set(volume.identityOf(inode), entry);
        this.numberOf(inode);
        if (inode.kind === 'file') this.patchFile(entry, inode, path);
        else fill(entry, path);
      }
    };
    const place = (inode: Inode, path: string): Shown | undefined => {
      const known = this.shown.get(volume.identityOf(inode));
      if (!known) return this.create(inode, path);
      const from = waiting.get(known);
      if (from !== undefined) {
        waiting.delete(known);
        this.send('moveFile', { path: from, to: path });
        return known;
      }
      // After a power failure, a moved folder may exist under both its old and its new name.
      if (inode.kind === 'folder') return undefined;
      const places = [[root, rootPath] as const, ...waiting].map(([folder, above]) => find(known, folder, above));
      this.send('putLink', { path, earlierPath: places.find((each) => each !== undefined) as string });
      return known;
    };
    fill(root, rootPath);
    for (const path of waiting.values()) this.send('moveFile', { path });
  }

  private create(inode: Inode, path: string): Shown {
    const attributes = attributesOf(inode);
    const type = attributes.mode & constants.S_IFMT;
    if (this.orders !== NOWHERE && (type === constants.S_IFSOCK || type === constants.S_IFIFO))
      this.channel = `/${path}`;
    const target = inode.kind === 'file' && type === constants.S_IFLNK && { content: inode.current.written };
    this.send('putFile', { path, file: this.numberOf(inode), ...attributes, ...target });
    const item = { inode, entries: new Map(), attributes: inode.attributes, mode: inode.mode, version: 0 };
    return inode.kind === 'file' ? { ...item, content: inode.current } : item;
  }

  private readonly send: SupervisorPipes['send'] = (kind, values) => {
    this.sent++;
    this.orders.send(kind, values);
  };
}

function find(wanted: Shown, item: Shown, path: string): string | undefined {
  if (item === wanted) return path;
  for (const [name, entry] of item.entries) {
    const found = find(wanted, entry, `${path}/${name}`);
    if (found !== undefined) return found;
  }
  return undefined;
}
