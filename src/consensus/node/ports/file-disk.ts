import * as fs from 'node:fs';
import { open, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { AssayError, invariant, messageOf } from '../../../core/kernel/errors.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { bytesOf, type Disk, type Write } from '../../../core/ports/disk.js';
import { makeFolder } from '../../../core/reading/files.js';
import type { Logger } from '../log.js';
import {
  applyPowerLoss,
  readSyncedLength,
  SYNCED_SUFFIX,
  TEMPORARY_SUFFIX,
  truncateDurably,
  WHOLE_FILE_SYNCED,
} from './power-loss.js';

const write = promisify(fs.write);
const fdatasync = promisify(fs.fdatasync);
const close = promisify(fs.close);

export interface FileDiskOptions {
  readonly log: Logger;
  /** Called before each write, to flush the trace: it must contain the steps that led to the write. */
  readonly beforeWrite?: () => void;
}

/**
 * A node's disk as files in one folder. Appends of one turn of the event loop go out in one write, and all syncs
 * requested by then share one fdatasync. The first I/O error of a file is final: after a failed fsync the state of the
 * disk is unknown, so every later sync reports the error again instead of retrying.
 */
export class FileDisk implements Disk {
  private readonly files = new Map<string, StoredFile>();

  /**
   * Creates the folder if it is missing, and applies a power failure that was requested for this boot.
   *
   * @throws the file system's error if the folder is not usable
   */
  constructor(
    private readonly folder: string,
    private readonly options: FileDiskOptions,
  ) {
    makeFolder(folder);
    applyPowerLoss(folder, options.log);
  }

  /**
   * Reads a file, and first syncs any part that is not durable yet. Otherwise a node could act on a recovered vote and
   * then lose that vote in the next power failure.
   */
  read(file: string): Uint8Array | undefined {
    // Unlike `existsSync`, this throws if the folder cannot be read, so the node does not mistake its log for missing.
    if (fs.statSync(join(this.folder, file), { throwIfNoEntry: false }) === undefined) return undefined;
    return this.file(file).readAll();
  }

  append(file: string, write: Write): void {
    this.file(file).enqueue({ kind: 'append', bytes: bytesOf(write) });
  }

  sync(file: string, done: (error?: Error) => void): void {
    this.file(file).enqueue({ kind: 'sync', done });
  }

  replace(file: string, write: Write, done: (error?: Error) => void): void {
    this.file(file).enqueue({ kind: 'replace', bytes: bytesOf(write), done });
  }

  truncate(file: string, length: number): void {
    this.file(file).truncate(length);
  }

  /** Completes all requested operations and closes the files. */
  async close(): Promise<void> {
    await Promise.all([...this.files.values()].map((file) => file.close()));
    this.files.clear();
  }

  private file(name: string): StoredFile {
    return getOrAdd(this.files, name, () => new StoredFile(this.folder, name, () => this.options.beforeWrite?.()));
  }
}

type Job =
  | { readonly kind: 'append'; readonly bytes: Uint8Array }
  | { readonly kind: 'sync'; readonly done: (error?: Error) => void }
  | { readonly kind: 'replace'; readonly bytes: Uint8Array; readonly done: (error?: Error) => void };

/** One file, its queued jobs, and its companion file, which records the synced length. */
class StoredFile {
  private readonly path: string;
  private readonly companion: number;
  private descriptor: number;
  private size: number;
  /** Whether the file was created since the last sync of the folder. A power failure could still lose its name. */
  private isNameNew: boolean;
  private jobs: Job[] = [];
  private working: Promise<void> | undefined;
  private failure: Error | undefined;

  constructor(
    private readonly folder: string,
    name: string,
    private readonly beforeWrite: () => void,
  ) {
    this.path = join(folder, name);
    // Create the companion first: a file without one counts as never synced.
    const companionPath = this.path + SYNCED_SUFFIX;
    const hasCompanion = fs.existsSync(companionPath);
    this.companion = fs.openSync(companionPath, fs.constants.O_RDWR | fs.constants.O_CREAT, 0o644);
    if (!hasCompanion) this.recordSynced(0);
    this.isNameNew = !fs.existsSync(this.path);
    this.descriptor = fs.openSync(this.path, fs.constants.O_RDWR | fs.constants.O_CREAT, 0o644);
    this.size = fs.fstatSync(this.descriptor).size;
  }

  readAll(): Uint8Array {
    this.assertIdle('read');
    const bytes = fs.readFileSync(this.path);
    if (readSyncedLength(this.path + SYNCED_SUFFIX, this.size) < this.size) {
      fs.fdatasyncSync(this.descriptor);
    }
    this.recordSynced(this.size);
    return bytes;
  }

  truncate(length: number): void {
    this.assertIdle('truncate');
    invariant(length <= this.size, () => `cannot cut ${this.path} of ${this.size} bytes to ${length}`);
    truncateDurably(this.path, length);
    this.size = length;
    this.recordSynced(length);
  }

  enqueue(job: Job): void {
    this.jobs.push(job);
    // Deferred, so that all requests of one turn of the event loop go out together.
    this.working ??= Promise.resolve().then(() => this.work());
  }

  async close(): Promise<void> {
    while (this.working) await this.working;
    await close(this.descriptor);
    await close(this.companion);
  }

  private async work(): Promise<void> {
    while (this.jobs.length > 0) {
      const [first] = this.jobs;
      const batch = first?.kind === 'replace' ? this.jobs.splice(0, 1) : this.takeUntilReplace();
      try {
        if (this.failure) throw this.failure;
        this.beforeWrite();
        if (first?.kind === 'replace') await this.replaceAll(first.bytes);
        else await this.appendAndSync(batch);
      } catch (error) {
        this.failure ??= diskFailure(this.path, error);
      }
      for (const job of batch) {
        // The callback runs in its own microtask, so that an error that it throws is not mistaken for an I/O error.
        if (job.kind !== 'append') queueMicrotask(() => job.done(this.failure));
      }
    }
    this.working = undefined;
  }

  private takeUntilReplace(): Job[] {
    const end = this.jobs.findIndex((job) => job.kind === 'replace');
    return this.jobs.splice(0, end < 0 ? this.jobs.length : end);
  }

  private async appendAndSync(batch: readonly Job[]): Promise<void> {
    const chunks = batch.flatMap((job) => (job.kind === 'append' ? [job.bytes] : []));
    if (chunks.length > 0) {
      const bytes = chunks.length === 1 && chunks[0] ? chunks[0] : Buffer.concat(chunks);
      for (let offset = 0; offset < bytes.length; ) {
        const { bytesWritten } = await write(this.descriptor, bytes, offset, bytes.length - offset, this.size);
        offset += bytesWritten;
        this.size += bytesWritten;
      }
    }
    if (!batch.some((job) => job.kind === 'sync')) return;
    await fdatasync(this.descriptor);
    if (this.isNameNew) await this.syncFolder();
    this.recordSynced(this.size);
  }

  private async replaceAll(bytes: Uint8Array): Promise<void> {
    const temporaryPath = this.path + TEMPORARY_SUFFIX;
    const temporary = await open(temporaryPath, 'w', 0o644);
    try {
      await temporary.writeFile(bytes);
      await temporary.datasync();
    } finally {
      await temporary.close();
    }
    // Until the new length is recorded, a crash may leave the old file or the new one. Both are complete, so a
    // simulated power failure must not truncate either.
    this.recordSynced(WHOLE_FILE_SYNCED);
    await rename(temporaryPath, this.path);
    await this.syncFolder();
    const replaced = this.descriptor;
    this.descriptor = fs.openSync(this.path, fs.constants.O_RDWR);
    this.size = bytes.length;
    this.recordSynced(this.size);
    await close(replaced);
  }

  private async syncFolder(): Promise<void> {
    const folder = await open(this.folder, 'r');
    try {
      await folder.sync();
    } finally {
      await folder.close();
    }
    this.isNameNew = false;
  }

  /**
   * Stores the synced length in the companion file. This is one small write of fixed width, which a SIGKILL cannot
   * tear. It needs no fsync, because it need not survive a real power failure.
   */
  private recordSynced(synced: number | typeof WHOLE_FILE_SYNCED): void {
    fs.writeSync(this.companion, `${String(synced).padEnd(16)}\n`, 0);
  }

  private assertIdle(what: string): void {
    invariant(!this.working, () => `${what} of ${this.path} during writes: it is only allowed at boot`);
  }
}

function diskFailure(path: string, error: unknown): AssayError {
  // Pass an AssayError on unchanged: it comes from flushing the trace before the write, not from this file.
  if (error instanceof AssayError) return error;
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  const isFull = code === 'ENOSPC' || code === 'EDQUOT' || code === 'EFBIG';
  return new AssayError(
    isFull ? 'no-space' : 'bad-file',
    `cannot write ${path}: ${messageOf(error)}`,
    isFull
      ? 'Free some space, then restart the node: it lost nothing that it had acknowledged.'
      : 'Check the disk before you restart the node.',
    { cause: error },
  );
}
