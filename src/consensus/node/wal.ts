import { crc32 } from 'node:zlib';
import type { DurableRecord } from '../../core/contracts/protocol.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { Disk, UnmadeWrite, Write } from '../../core/ports/disk.js';

/** Name of the file that holds a node's protocol state. */
export const WAL_FILE = 'wal';

/**
 * Size of a frame's header. A frame on disk is, in little endian: payload length, CRC-32 of the payload, CRC-32 of
 * those eight bytes, payload (JSON).
 *
 * The header has its own checksum because a wrong length would make a damaged record look like a torn tail. That
 * checksum also carries a flag: its bits are inverted if earlier frames were not yet synced when this one was written.
 */
const HEADER_BYTES = 12;

/** Storage writes whole sectors: after a torn write, the unwritten sectors read as zeros. */
const SECTOR_BYTES = 512;

export interface RecoveredLog {
  readonly records: DurableRecord[];
  /** Number of bytes from the start that hold these records. */
  readonly validBytes: number;
  /** Number of bytes after them: the rest of a write that a crash tore. It was never acknowledged. */
  readonly tornBytes: number;
}

/** A node's write-ahead log. Records are appended, made durable by `sync`, and replaced as a whole by a compaction. */
export class WriteAheadLog {
  /** How many frames this process has appended, and how many of them it knows to be durable. */
  private appended = 0;
  private synced = 0;

  constructor(
    private readonly disk: Disk,
    private readonly file: string = WAL_FILE,
  ) {}

  /**
   * Reads all records. Call it once, at boot. A torn tail is cut off the file.
   *
   * @throws AssayError `bad-file` if a record was damaged after it had been written: acknowledged records must be
   * neither guessed nor silently dropped
   */
  recover(): Pick<RecoveredLog, 'records' | 'tornBytes'> {
    const writes = this.disk.readWrites?.(this.file);
    const known = writes && recordsOf(writes);
    if (known) return { records: known, tornBytes: 0 };
    const bytes = this.disk.read(this.file);
    if (bytes === undefined) return { records: [], tornBytes: 0 };
    const recovered = decodeRecords(bytes, this.file);
    if (recovered.tornBytes > 0) this.disk.truncate(this.file, recovered.validBytes);
    return recovered;
  }

  append(records: readonly DurableRecord[]): void {
    // One write for each record, so that a power failure may keep some records and lose others.
    for (const record of records) this.disk.append(this.file, new Frame(record, this.appended++ > this.synced));
  }

  /** Calls `done` when all earlier appends are durable. */
  sync(done: (error?: Error) => void): void {
    this.disk.sync(this.file, this.counting(done));
  }

  /** Replaces the whole log by `records`, atomically. Calls `done` when that is durable. */
  replace(records: readonly DurableRecord[], done: (error?: Error) => void): void {
    this.disk.replace(this.file, new Frames(records), this.counting(done));
  }

  private counting(done: (error?: Error) => void): (error?: Error) => void {
    const { appended } = this;
    return (error) => {
      if (!error) this.synced = appended;
      done(error);
    };
  }
}

/** The records of these writes; undefined if any of the writes is plain bytes. */
function recordsOf(writes: readonly Write[]): DurableRecord[] | undefined {
  const records: DurableRecord[] = [];
  for (const write of writes) {
    if (write instanceof Frame) records.push(write.record);
    else if (write instanceof Frames) records.push(...write.records);
    else return undefined;
  }
  return records;
}

/** A record to write. It is encoded only if the disk needs its bytes. */
class Frame implements UnmadeWrite {
  constructor(
    readonly record: DurableRecord,
    private readonly followsUnsynced: boolean,
  ) {}

  bytes(): Uint8Array {
    const frame = encodeRecord(this.record);
    if (this.followsUnsynced) frame.writeInt32LE(~frame.readInt32LE(8), 8);
    return frame;
  }
}

/** The records that replace the whole log. */
class Frames implements UnmadeWrite {
  constructor(readonly records: readonly DurableRecord[]) {}

  bytes(): Uint8Array {
    return Buffer.concat(this.records.map(encodeRecord));
  }
}

/** Encodes one record as a frame. The header says that all earlier frames were synced. */
export function encodeRecord(record: DurableRecord): Buffer {
  const payload = JSON.stringify(record);
  const length = Buffer.byteLength(payload);
  const frame = Buffer.allocUnsafe(HEADER_BYTES + length);
  frame.write(payload, HEADER_BYTES);
  frame.writeUInt32LE(length, 0);
  frame.writeUInt32LE(crc32(frame.subarray(HEADER_BYTES)), 4);
  frame.writeUInt32LE(crc32(frame.subarray(0, 8)), 8);
  return frame;
}

/**
 * Decodes a log. A frame is torn if the file ends inside it, or if parts of it were never written, which read as zeros (as
 * in etcd's WAL; JSON contains no zero byte). A torn frame was never synced, and neither were the frames after it. But
 * if a later frame's header says that all earlier frames were synced, the zeros are corruption. So is any other wrong
 * checksum.
 *
 * @throws AssayError `bad-file` for corruption, naming file, offset and record
 */
export function decodeRecords(bytes: Uint8Array, file: string): RecoveredLog {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const records: DurableRecord[] = [];
  let offset = 0;
  while (offset < buffer.length) {
    const torn = (): RecoveredLog => ({ records, validBytes: offset, tornBytes: buffer.length - offset });
    const start = offset + HEADER_BYTES;
    if (start > buffer.length) return torn();
    if (headerAt(buffer, offset) === 'wrong') {
      if (isUnwritten(buffer, offset, Math.min(start + 1, buffer.length))) return torn();
      throw damaged(file, offset, records.length, 'its header does not match its checksum');
    }
    const end = start + buffer.readUInt32LE(offset);
    if (end > buffer.length) return torn();
    const payload = buffer.subarray(start, end);
    if (crc32(payload) !== buffer.readUInt32LE(offset + 4)) {
      if (isUnwritten(buffer, start, end)) return torn();
      throw damaged(file, offset, records.length, 'its content does not match its checksum');
    }
    const record: unknown = JSON.parse(payload.toString());
    if (typeof record !== 'object' || record === null) {
      throw damaged(file, offset, records.length, 'it does not contain a record');
    }
    records.push(record);
    offset = end;
  }
  return { records, validBytes: offset, tornBytes: 0 };
}

function headerAt(buffer: Buffer, offset: number): 'after-synced' | 'after-unsynced' | 'wrong' {
  const difference = crc32(buffer.subarray(offset, offset + 8)) ^ buffer.readInt32LE(offset + 8);
  if (difference === 0) return 'after-synced';
  return difference === ~0 ? 'after-unsynced' : 'wrong';
}

/**
 * Whether a torn write explains the bad checksum of these bytes. It does if some of them were never written, and no
 * later frame says that they were synced.
 *
 * Unwritten bytes show as a sector of zeros, or as a zero in the last byte. That byte is the JSON's closing bracket,
 * which no single bit flip turns into zero.
 */
function isUnwritten(buffer: Buffer, from: number, to: number): boolean {
  if (buffer[to - 1] !== 0 && !hasZeroSector(buffer, from, to)) return false;
  for (let offset = to - 1; offset + HEADER_BYTES < buffer.length; offset++) {
    if (headerAt(buffer, offset) === 'after-synced') return false;
  }
  return true;
}

function hasZeroSector(buffer: Buffer, from: number, to: number): boolean {
  for (let start = from; start < to; start = sectorOf(start) + SECTOR_BYTES) {
    if (isZero(buffer, start, Math.min(to, sectorOf(start) + SECTOR_BYTES))) return true;
  }
  return false;
}

/** Offset at which the sector of this byte begins. */
function sectorOf(offset: number): number {
  return offset - (offset % SECTOR_BYTES);
}

function isZero(buffer: Buffer, from: number, to: number): boolean {
  for (let index = from; index < to; index++) {
    if (buffer[index] !== 0) return false;
  }
  return true;
}

function damaged(file: string, offset: number, record: number, what: string): AssayError {
  return new AssayError(
    'bad-file',
    `the write-ahead log "${file}" is damaged at byte ${offset}, record ${record + 1}: ${what}`,
    'The disk lost data that it had confirmed. Restore the file from a copy, or replace the node by a new one; ' +
      'do not delete the file and restart: the node would forget votes and entries that other nodes rely on.',
  );
}
