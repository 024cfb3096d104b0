import { AssayError } from '../../kernel/errors.js';
import type { Random } from '../../kernel/random.js';
import type { Micros } from '../../kernel/units.js';
import { bytesOf, type Disk, type Write } from '../../ports/disk.js';
import type { TimedEvent } from '../network/event-queue.js';
import type { World } from './world.js';

/** Range of the time that a sync takes, as on a datacentre SSD without a capacitor. */
const SYNC_US: readonly [Micros, Micros] = [1000, 3000];

/** One version of a file. Its first `durable` writes survive a power failure. */
interface Content {
  writes: Write[];
  durable: number;
  /** The error of a write that found the disk full. It is final for the process: every later sync reports it. */
  failure?: DiskFull;
}

/**
 * The versions of a file: one, or several while replacements are in progress. Readers see the first, appends go to the
 * last.
 */
type SimFile = [Content, ...Content[]];

/** The error of a write for which a fault leaves no space. */
export class DiskFull extends AssayError {
  constructor(file: string) {
    super('no-space', `cannot write the file "${file}": no space left on the disk`);
  }
}

/** Damage to a stored file. */
export interface FlippedBit {
  /** Which bit, for the report. */
  readonly detail: string;
  /** Restores the bit, as a copy of the disk would. */
  restore(): void;
}

/** The machine that a disk belongs to. */
export interface DiskOwner {
  deliver(event: { handle(): void }): void;
  /** Number of the machine's current process. Completions for earlier processes are dropped. */
  readonly incarnation: number;
}

/**
 * One machine's disk, in memory. A kill keeps all writes. A power failure loses any suffix of the unsynced writes and
 * may tear the first one that it loses. A replacement in progress has either taken full effect or none.
 */
export class SimDisk implements Disk {
  private readonly files = new Map<string, SimFile>();
  /** Time at which the last requested operation completes. The disk executes one at a time. */
  private idleUs: Micros = 0;
  /** Numbers of faults in force that make the disk full or unreadable, and the time that they add to each sync. */
  readonly faults = { full: 0, unreadable: 0, slowUs: 0 };
  private flippedBits = 0;

  constructor(
    private readonly world: World,
    private readonly owner: DiskOwner,
    private readonly random: Random,
  ) {}

  /** Whether a fault makes a file unreadable or wrong. */
  get isDamaged(): boolean {
    return this.faults.unreadable + this.flippedBits > 0;
  }

  read(file: string): Uint8Array | undefined {
    const content = this.readable(file);
    if (content === undefined) return undefined;
    const bytes = Buffer.concat(content.writes.map(bytesOf));
    // Keep the joined bytes: the next process reads them again.
    content.writes = [bytes];
    content.durable = 1;
    return bytes;
  }

  readWrites(file: string): readonly Write[] | undefined {
    const content = this.readable(file);
    if (content === undefined) return undefined;
    content.durable = content.writes.length;
    return content.writes;
  }

  append(file: string, write: Write): void {
    const content = lastOf(this.open(file));
    if (this.faults.full > 0 || content.failure) this.overflow(file, content, write);
    else content.writes.push(write);
  }

  sync(file: string, done: (error?: Error) => void): void {
    const content = lastOf(this.open(file));
    const upTo = content.writes.length;
    const { failure } = content;
    this.complete(
      () => {
        if (!failure) content.durable = Math.max(content.durable, upTo);
      },
      done,
      failure,
    );
  }

  replace(file: string, write: Write, done: (error?: Error) => void): void {
    const contents = this.open(file);
    const last = lastOf(contents);
    if (this.faults.full > 0 || last.failure) {
      last.failure ??= new DiskFull(file);
      this.complete(() => {}, done, last.failure);
      return;
    }
    contents.push({ writes: [write], durable: 1 });
    this.complete(() => contents.shift(), done);
  }

  truncate(file: string, length: number): void {
    const bytes = this.read(file);
    if (bytes) this.files.set(file, [{ writes: [bytes.subarray(0, length)], durable: 1 }]);
  }

  /** Writes and syncs a byte for a probe, whether a process runs or not. */
  tryWrite(done: (error?: Error) => void): void {
    const harness: DiskOwner = { incarnation: 0, deliver: (event) => event.handle() };
    this.complete(() => {}, done, this.faults.full > 0 ? new DiskFull('probe') : undefined, harness);
  }

  /** Flips one bit of a file while no process runs. Undefined if the file is empty or missing. */
  flipBit(file: string): FlippedBit | undefined {
    const length = this.read(file)?.length ?? 0;
    const content = this.files.get(file)?.[0];
    if (length === 0 || content === undefined) return undefined;
    const at = this.random.int(0, length - 1);
    const bit = this.random.int(0, 7);
    const flip = () => {
      const bytes = Buffer.from(this.read(file) ?? []);
      bytes[at] = (bytes[at] ?? 0) ^ (1 << bit);
      content.writes = [bytes];
    };
    flip();
    return this.damagedBy({
      detail: `bit ${bit} of byte ${at} in the file ${file} is flipped`,
      restore: () => {
        // A node that did not notice the damage may have replaced the file since.
        if (this.files.get(file)?.[0] === content) flip();
      },
    });
  }

  /** Counts as damaged until the bit is restored. */
  damagedBy(flipped: FlippedBit | undefined): FlippedBit | undefined {
    if (!flipped) return undefined;
    this.flippedBits++;
    return {
      detail: flipped.detail,
      restore: () => {
        this.flippedBits--;
        flipped.restore();
      },
    };
  }

  /** How long the next sync takes. */
  drawSyncUs(): Micros {
    return this.random.int(...SYNC_US) + this.faults.slowUs;
  }

  /** Called when the process died; its writes survive. The machine's incarnation must have changed before. */
  kill(): void {
    this.idleUs = 0;
    for (const [name, file] of this.files) this.files.set(name, [this.survivingVersion(file)]);
  }

  /** Deletes all files. Called when the process is dead. */
  empty(): void {
    this.files.clear();
  }

  /** Writes a whole file, durably. Called while no process runs. */
  put(name: string, text: string): void {
    this.files.set(name, [{ writes: [Buffer.from(text)], durable: 1 }]);
  }

  /** Called when the power failed and the process died. Returns the number of unsynced bytes that were lost. */
  losePower(): number {
    this.kill();
    let lost = 0;
    for (const [{ writes, durable }] of this.files.values()) {
      const kept = this.random.int(durable, writes.length);
      const [torn, ...gone] = writes.splice(kept).map(bytesOf);
      lost += gone.reduce((sum, write) => sum + write.length, 0);
      if (torn === undefined) continue;
      const remains = torn.subarray(0, this.random.int(0, Math.max(0, torn.length - 1)));
      lost += torn.length - remains.length;
      if (remains.length > 0) writes.push(remains);
    }
    // What survived the power failure is durable.
    for (const [content] of this.files.values()) content.durable = content.writes.length;
    return lost;
  }

  /**
   * Picks the version that the file had when the process died. Each replacement in progress may have taken effect or
   * not.
   */
  private survivingVersion(file: SimFile): Content {
    const content = file[this.random.int(0, file.length - 1)] as Content;
    // Appends after an unfinished replacement existed only in the dead process's memory.
    if (content !== file[0]) content.writes.length = 1;
    delete content.failure;
    return content;
  }

  private readable(file: string): Content | undefined {
    if (this.faults.unreadable > 0) {
      const wayOut = 'Replace the disk, and restore its files from a copy.';
      throw new AssayError('bad-file', `cannot read the file "${file}": input/output error`, wayOut);
    }
    return this.files.get(file)?.[0];
  }

  /** Handles a write that the disk has no space for. The first such write may still be stored in part. */
  private overflow(file: string, content: Content, write: Write): void {
    if (content.failure) return;
    content.failure = new DiskFull(file);
    const bytes = bytesOf(write);
    const stored = this.random.int(0, Math.max(0, bytes.length - 1));
    if (stored > 0) content.writes.push(bytes.subarray(0, stored));
  }

  private open(file: string): SimFile {
    let contents = this.files.get(file);
    if (contents === undefined) {
      contents = [{ writes: [], durable: 0 }];
      this.files.set(file, contents);
    }
    return contents;
  }

  private complete(effect: () => void, done: (error?: Error) => void, failure?: Error, owner = this.owner): void {
    const start = Math.max(this.idleUs, this.world.nowUs);
    this.idleUs = start + this.drawSyncUs();
    this.world.at(this.idleUs, new Completion(owner, effect, done, failure));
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
    // The disk keeps working while the process is paused.
    this.effect();
    this.owner.deliver(this);
  }

  handle(): void {
    this.done(this.failure);
  }
}

function lastOf(file: SimFile): Content {
  return file[file.length - 1] as Content;
}
