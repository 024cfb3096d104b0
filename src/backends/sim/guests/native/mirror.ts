import { posix } from 'node:path';
import { invariant } from '../../../../core/kernel/errors.js';
import { SystemError } from '../../../../core/ports/system-error.js';
import type { Opened, ProcessFiles } from '../../files/process-files.js';
import { resultOf } from './errno.js';
import { joined, type Message, textsOf, type Wire } from './wire.js';

const MODE = { type: 0o170000, folder: 0o040000, file: 0o100000, link: 0o120000 } as const;

/** Keeps the simulator's disk and the supervisor's real files in sync. */
export class Mirror {
  /** Whether the program tried to make a file larger than the simulator allows. */
  hasOutgrown = false;
  /** Keyed by the real inode number. */
  private readonly opened = new Map<number, Opened>();

  constructor(
    private readonly files: ProcessFiles,
    private readonly wire: Wire,
  ) {}

  /**
   * Sends a file, or a folder with everything below it, to the supervisor. `paths` holds the inodes already sent, so
   * that hard links stay links.
   */
  restore(path = '/', paths = new Map<number, string>()): void {
    const { inode } = this.files.open(path);
    const earlier = paths.get(inode.inode);
    paths.set(inode.inode, path);
    if (inode.kind === 'folder') {
      // Send a folder only once: after a power failure, a moved folder may exist under both its old and its new name.
      if (earlier !== undefined) return;
      this.wire.send('PUT_FOLDER', { a: inode.mode ?? 0o755, b: inode.modifiedUs, bytes: joined(path, '') });
      for (const name of this.files.list(path)) this.restore(posix.join(path, name), paths);
    } else if (earlier === undefined) {
      const { mode = MODE.file | 0o644, modifiedUs, current } = inode;
      this.wire.send('PUT_FILE', { a: mode, b: modifiedUs, c: current.size, bytes: joined(path, current.written) });
    } else this.wire.send('PUT_LINK', { bytes: joined(path, earlier) });
  }

  /** Handles a message about a file, and replies if it is a request. */
  handle(message: Message): void {
    const { files } = this;
    const { kind, a, b, bytes } = message;
    if (kind === 'FILE_WRITE') this.answer(() => this.file(a).write(b, bytes));
    else if (kind === 'FILE_RESIZE') this.answer(() => this.file(a).truncate(b));
    else if (kind === 'FILE_STORED') this.file(a).absorb(b, bytes);
    else if (kind === 'FILE_SYNC') this.sync(a === 0 ? [...this.opened.values()] : [this.file(a)], b);
    else if (kind === 'FILE_MODE') this.file(a).inode.mode = b;
    else {
      const [path, other] = textsOf(message);
      if (kind === 'RESTORED') this.opened.set(a, files.open(path));
      else if (kind === 'FILE_CREATE') this.opened.set(a, this.create(path, b, other));
      else if (kind === 'FILE_LINK') files.link(this.file(a), path);
      else if (kind === 'FILE_RENAME') files.rename(path, other);
      else if (files.stat(path).kind === 'folder') files.removeFolder(path);
      else files.remove(path);
    }
  }

  private create(path: string, mode: number, target: string): Opened {
    const { files } = this;
    const type = mode & MODE.type;
    if (type === MODE.folder) files.makeFolder(path);
    const created =
      type === MODE.link ? files.createWith(path, Buffer.from(target)) : files.open(path, { create: true });
    created.inode.mode = mode;
    return created;
  }

  private sync(files: readonly Opened[], thread: number): void {
    let left = files.length;
    for (const file of files) {
      file.syncInBackground(() => {
        if (--left === 0) this.wire.send('SYNCED', { a: thread });
      });
    }
  }

  private answer(act: () => unknown): void {
    try {
      this.wire.send('ANSWER', { a: Number(act() ?? 0) });
    } catch (error) {
      this.hasOutgrown ||= error instanceof SystemError && error.code === 'EFBIG';
      this.wire.send('ANSWER', { a: resultOf(error) });
    }
  }

  private file(number: number): Opened {
    const file = this.opened.get(number);
    invariant(file, () => `the supervisor names the unknown inode ${number}`);
    return file;
  }
}
