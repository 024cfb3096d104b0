import { posix } from 'node:path';
import { BLOCK_BYTES } from '../../backends/sim/files/bytes.js';
import type { Inode } from '../../backends/sim/files/names.js';
import type { OpenSimFile, ProcessFiles } from '../../backends/sim/files/process-files.js';
import { invariant } from '../../core/kernel/errors.js';
import type { Micros } from '../../core/kernel/units.js';
import type { SystemError } from '../../core/ports/system-error.js';
import { SHARED_MEMORY_FOLDER } from '../boot.js';
import type { LinuxEnvironment } from '../guest.js';
import { attributesOf } from './attributes.js';
import { resultOf } from './errno.js';
import type { ReportWithPrefix } from './wire/messages.js';
import type { SupervisorPipes } from './wire/wire.js';

const MODE = { type: 0o170000, folder: 0o040000, file: 0o100000, link: 0o120000 } as const;

/** Keeps the simulator's disk and its /dev/shm the same as the supervisor's real files. */
export class DiskMirror {
  /** The world's time at which the process last ran. */
  lastTurnUs: Micros = 0;
  /** By the numbers that messages give them. */
  private readonly opened = new Map<number, OpenSimFile>();

  constructor(
    private readonly kernel: Pick<LinuxEnvironment, 'files' | 'memory' | 'boot' | 'mounts'>,
    private readonly wire: SupervisorPipes,
  ) {}

  /** Sends all files to the supervisor. */
  restore(): void {
    this.send(this.kernel.files, '/', new Map());
    this.send(this.kernel.memory, SHARED_MEMORY_FOLDER, new Map());
    this.kernel.mounts?.mount(this.wire);
  }

  /** Gives the running node a program in its shared memory, and returns its path. Only between turns. */
  addProgram(name: string, content: Uint8Array): string {
    const path = posix.join(SHARED_MEMORY_FOLDER, name);
    const { boot, memory } = this.kernel;
    if (memory.list(SHARED_MEMORY_FOLDER).includes(name)) return path;
    boot.memory.system.putFile(path, content, 0).mode = MODE.file | 0o755;
    this.send(memory, path, new Map());
    return path;
  }

  /** Carries out a report about a file, and returns its result. */
  handle(report: ReportWithPrefix<'file'>): number {
    if (this.kernel.mounts?.admits(report, (number) => this.file(number)) === false) {
      return report.kind === 'fileCreate' ? report.folder : 0;
    }
    try {
      return this.change(report) ?? 0;
    } catch (error) {
      if (!report.isQuestion) throw error;
      return resultOf(error);
    }
  }

  /** @param paths those of the inodes that are already sent, so that hard links stay links */
  private send(files: ProcessFiles, path: string, paths: Map<Inode, string>): void {
    // What an image or an adapter has put there lies hidden beneath the mount.
    if (files === this.kernel.files && (path === SHARED_MEMORY_FOLDER || this.kernel.mounts?.hides(path))) return;
    const opened = files.open(path);
    const { inode } = opened;
    const earlierPath = paths.get(inode);
    if (earlierPath !== undefined) {
      // After a power failure, a moved folder may exist under both its old and its new name.
      if (inode.kind === 'file') this.wire.send('putLink', { path, earlierPath });
      return;
    }
    paths.set(inode, path);
    const common = { path, file: this.add(files, opened), ...attributesOf(inode) };
    if (inode.kind === 'file') {
      const { current } = inode;
      const isUnbuffered = opened.outlet?.offDisk?.isUnbuffered === true;
      const isDamaged = inode.flippedBits > 0;
      const { size } = current;
      const content = current.read(0, Math.min(BLOCK_BYTES, current.writtenSize));
      this.wire.send('putFile', { ...common, size, content, isUnbuffered, isDamaged, isWatched: inode.isWatched });
      for (const extent of current.extents(BLOCK_BYTES)) this.wire.send('patchFile', { ...common, size, ...extent });
      return;
    }
    this.wire.send('putFile', common);
    for (const name of files.list(path)) this.send(files, posix.join(path, name), paths);
  }

  private change(report: ReportWithPrefix<'file'>): number | undefined {
    switch (report.kind) {
      case 'fileLocked':
      case 'fileMapped':
      case 'fileWatched':
        return undefined;
      case 'fileWrite':
        return this.file(report.file).write(report.offset, report.bytes);
      case 'fileAttributes': {
        const { accessed, modified, changed, reserved } = report;
        return void this.file(report.file).setAttributes(report.mode, { accessed, modified, changed, reserved });
      }
      case 'fileResize':
        return void this.file(report.file).truncate(report.size);
      case 'fileZero':
        return void this.file(report.file).zero(report.offset, report.length);
      case 'fileStored':
        return void this.file(report.file).absorb(
          report.offset,
          report.bytes,
          report.isOfEarlierTurn ? this.lastTurnUs : undefined,
        );
      case 'fileUsed': {
        const { inode } = this.file(report.file);
        return void (inode.kind === 'file' && inode.noteUse(report.isRead ? 'read' : 'stat'));
      }
      case 'fileFlushed':
        return void this.file(report.file).noteFlush();
      case 'fileSync':
        return void this.sync(report);
      case 'fileCreate':
        return this.create(report);
      case 'fileLink':
        return void this.filesOf(report.folder).link(this.file(report.file), this.pathOf(report.folder, report.name));
      case 'fileRename': {
        const [from, to] = [
          this.pathOf(report.fromFolder, report.fromName),
          this.pathOf(report.toFolder, report.toName),
        ];
        const files = this.filesOf(report.toFolder);
        return void (report.isExchange ? files.exchange(from, to) : files.rename(from, to));
      }
      case 'fileRemove': {
        const [files, path] = [this.filesOf(report.folder), this.pathOf(report.folder, report.name)];
        return void (files.open(path).inode.kind === 'folder' ? files.removeFolder(path) : files.remove(path));
      }
    }
  }

  /** A socket or a named pipe is an empty file with that mode. */
  private create({ folder, name, mode, target }: ReportWithPrefix<'fileCreate'>): number {
    const [files, path] = [this.filesOf(folder), this.pathOf(folder, name)];
    const type = mode & MODE.type;
    if (type === MODE.folder) files.makeFolder(path);
    if (type === MODE.link) files.createWith(path, Buffer.from(target));
    const created = name === '' ? files.createUnnamed() : files.open(path, { create: true });
    created.inode.mode = mode;
    return this.add(files, created);
  }

  private sync({ file, thread, isDataOnly, offset, length }: ReportWithPrefix<'fileSync'>): void {
    const files =
      file === 0 ? [...this.opened].flatMap(([number, each]) => (number > 0 ? [each] : [])) : [this.file(file)];
    const scope = { dataOnly: isDataOnly, range: length > 0 ? { offset, length } : undefined };
    let left = files.length;
    const done = (error?: SystemError) => {
      if (--left === 0) this.wire.send('synced', { thread, error: error ? resultOf(error) : 0 });
    };
    for (const each of files) each.syncInBackground(done, scope, file !== 0);
  }

  private filesOf(number: number): ProcessFiles {
    return number < 0 ? this.kernel.memory : (this.kernel.mounts?.filesOf(number) ?? this.kernel.files);
  }

  private pathOf(folder: number, name: string): string {
    const above = this.file(folder).locate();
    invariant(above, () => `the supervisor has changed ${name} in a folder that was removed`);
    return posix.join(above, name);
  }

  private add(files: ProcessFiles, opened: OpenSimFile): number {
    const remote = this.kernel.mounts?.numberOf(files, opened);
    if (remote !== undefined) return remote;
    const number = files === this.kernel.memory ? -opened.inode.inode : opened.inode.inode;
    this.opened.set(number, opened);
    return number;
  }

  private file(number: number): OpenSimFile {
    const file = this.opened.get(number) ?? this.kernel.mounts?.file(number);
    invariant(file, () => `the supervisor names the unknown file ${number}`);
    return file;
  }
}
