import { AssayError } from '../../../core/kernel/errors.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { bytesOf, type Disk, type Write } from '../../../core/ports/disk.js';
import type { TimedEvent } from '../../network/event-queue.js';
import type { SimDisk } from '../disk.js';
import type { File, FlippedBit } from './file.js';
import { WriteFailure } from './write-failure.js';

/** The machine that a disk belongs to. */
export interface DiskOwner {
  deliver(event: { handle(): void }): void;
  /** Number of the machine's current process. Completions for earlier processes are dropped. */
  readonly incarnation: number;
}

/** A file that the process has written to. */
interface Opened {
  /** Where appends go: the file itself, or the new file of the latest `replace` call. */
  file: File;
  /** The contents of the `replace` calls that have not completed yet, oldest first. */
  readonly replacements: Write[];
  /** The error of a write or sync that has failed. It is sticky: every later sync of this process reports it. */
  failure?: WriteFailure;
}

/**
 * A machine's file system as hosted nodes use it: files in one folder, which is synced whenever a name changes. So
 * replacing a file is atomic.
 */
export class HostedNodeDisk implements Disk {
  private readonly opened = new Map<string, Opened>();

  constructor(
    private readonly disk: SimDisk,
    private readonly owner: DiskOwner,
  ) {}

  read(name: string): Uint8Array | undefined {
    return this.synced(name)?.current.read(0, Number.POSITIVE_INFINITY);
  }

  readWrites(name: string): readonly Write[] | undefined {
    return this.synced(name)?.current.writes;
  }

  append(name: string, write: Write): void {
    const opened = this.open(name);
    if (opened.failure) return;
    const { faults, random, system } = this.disk;
    this.count('write', name);
    if (opened.failure) return;
    if (faults.full === 0) {
      opened.file.append(system.nextNumber(), write);
      return;
    }
    // The first write that finds no space may still be stored in part.
    opened.failure = new WriteFailure(name);
    const bytes = bytesOf(write);
    const stored = random.int(0, Math.max(0, bytes.length - 1));
    if (stored > 0) opened.file.append(system.nextNumber(), bytes.subarray(0, stored));
  }

  sync(name: string, done: (error?: Error) => void): void {
    this.count('sync', name);
    const { file, failure } = this.open(name);
    const upTo = this.disk.system.nextNumber();
    this.disk.queue(new Completion(this.owner, () => file.sync(upTo), done, failure));
  }

  replace(name: string, write: Write, done: (error?: Error) => void): void {
    const opened = this.open(name);
    const { faults, system } = this.disk;
    this.count('write', name);
    if (faults.full > 0) opened.failure ??= new WriteFailure(name);
    const file = system.newFile(write, 0);
    if (!opened.failure) {
      opened.file = file;
      opened.replacements.push(write);
    }
    const rename = () => {
      opened.replacements.shift();
      system.link(name, file);
    };
    this.disk.queue(new Completion(this.owner, rename, done, opened.failure));
  }

  truncate(name: string, length: number): void {
    const bytes = this.read(name);
    if (bytes) this.disk.system.putFile(name, bytes.subarray(0, length), 0);
    this.opened.delete(name);
  }

  /** Flips one bit of a file while no process runs. Undefined if the file is empty or missing. */
  flipBit(name: string): FlippedBit | undefined {
    return this.disk.damagedBy(this.synced(name)?.flipBit(name, this.disk.random));
  }

  /**
   * Decides at random how many of a file's unfinished `replace` calls took effect before the process died. Anything
   * appended after such a call is lost.
   */
  close(): void {
    const { system, random } = this.disk;
    for (const [path] of system.files()) {
      const replacements = this.opened.get(path.slice(1))?.replacements ?? [];
      const last = replacements[random.int(0, replacements.length) - 1];
      if (last) system.putFile(path, last, 0);
    }
    this.opened.clear();
  }

  private count(call: 'write' | 'sync', name: string): void {
    const failing = this.disk.failingCall?.count(call);
    if (!failing) return;
    failing.hit = { timeUs: this.disk.nowUs, path: name };
    // The host stops at its next sync, however late that is.
    failing.hasStoppedNode = true;
    this.open(name).failure ??= new WriteFailure(name, failing.fault.error);
  }

  private find(name: string): File | undefined {
    const { inode } = this.disk.system.locate(name);
    return inode?.kind === 'file' ? inode : undefined;
  }

  private synced(name: string): File | undefined {
    if (this.disk.faults.unreadable > 0) {
      const wayOut = 'Replace the disk, and restore its files from a copy.';
      throw new AssayError('bad-file', `cannot read the file "${name}": input/output error`, wayOut);
    }
    const file = this.find(name);
    file?.sync(Number.POSITIVE_INFINITY);
    return file;
  }

  private open(name: string): Opened {
    return getOrAdd(this.opened, name, () => ({
      file: this.find(name) ?? this.disk.system.putFile(name, new Uint8Array(), 0),
      replacements: [],
    }));
  }
}

class Completion implements TimedEvent {
  private readonly incarnation: number;

  constructor(
    private readonly owner: DiskOwner,
    private readonly effect: () => void,
    private readonly done: (error?: Error) => void,
    private readonly failure: Error | undefined,
  ) {
    this.incarnation = owner.incarnation;
  }

  happen(): void {
    if (this.incarnation !== this.owner.incarnation) return;
    // Apply the effect now, even if the process is paused: the disk keeps working. Only the callback waits for the
    // process.
    if (!this.failure) this.effect();
    this.owner.deliver(this);
  }

  handle(): void {
    this.done(this.failure);
  }
}
