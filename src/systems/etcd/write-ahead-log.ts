/** The files of a member's write-ahead log. */
export const WAL_FILES = '/assay/data/etcd/member/wal/*.wal';

/** A Raft-related record of etcd's write-ahead log. Other records are skipped. */
export type WalRecord = { readonly number: number } & (
  | { readonly is: 'entry'; readonly index: number; readonly term: number; readonly digest: number }
  /** The hard state: etcd syncs it before it answers. `vote` is a member's id in hexadecimal; `0` is none. */
  | { readonly is: 'state'; readonly term: number; readonly vote: string; readonly commitIndex: number }
  | { readonly is: 'snapshot'; readonly index: number; readonly term: number }
);

/** Types of records: `server/storage/wal/wal.go`. */
const [ENTRY, STATE, CRC, SNAPSHOT] = [2, 3, 4, 5];

/** Fields of a protobuf message by number: integers and byte strings. */
type Message = ReadonlyMap<number, bigint | Uint8Array>;

const EMPTY = new Uint8Array();

/**
 * Reads the files of one member's write-ahead log, in order. Each record is a frame with its length and padding, and its
 * checksum covers all records before it. Reading ends at the zeros that follow the last record, and at a record that a crash
 * cut off.
 */
export function readWriteAheadLog(files: readonly Uint8Array[]): WalRecord[] {
  const records: WalRecord[] = [];
  let crc = 0;
  let number = 0;
  for (const file of files) {
    for (const frame of framesOf(file)) {
      const record = parseMessage(frame);
      if (record === undefined) break;
      const type = numberAt(record, 1);
      const data = bytesAt(record, 3);
      // A file begins with the checksum of the files before it.
      if (type === CRC) crc = numberAt(record, 2);
      else crc = crc32c(data, crc);
      if (crc !== numberAt(record, 2)) break;
      number++;
      const read = recordOf(type, data);
      if (read) records.push({ number, ...read });
    }
  }
  return records;
}

type Unnumbered<Type> = Type extends unknown ? Omit<Type, 'number'> : never;

function recordOf(type: number, data: Uint8Array): Unnumbered<WalRecord> | undefined {
  const message = parseMessage(data);
  if (message === undefined) return undefined;
  const field = (index: number) => numberAt(message, index);
  switch (type) {
    case ENTRY:
      return { is: 'entry', term: field(2), index: field(3), digest: digestOf(bytesAt(message, 4)) };
    case STATE: {
      const vote = message.get(2);
      return {
        is: 'state',
        term: field(1),
        vote: typeof vote === 'bigint' ? vote.toString(16) : '0',
        commitIndex: field(3),
      };
    }
    case SNAPSHOT:
      return { is: 'snapshot', index: field(1), term: field(2) };
    default:
      return undefined;
  }
}

/** The frames of a file: eight bytes with the length, then the record and its padding. */
function* framesOf(file: Uint8Array): Generator<Uint8Array> {
  const view = new DataView(file.buffer, file.byteOffset, file.byteLength);
  for (let at = 0; at + 8 <= file.length; ) {
    const low = view.getUint32(at, true);
    const high = view.getUint32(at + 4, true);
    // The highest bit says that there is padding; the three lowest bits of the same byte are its length.
    const padding = high >>> 31 === 1 ? (high >>> 24) & 7 : 0;
    const length = (high & 0xff_ffff) * 2 ** 32 + low;
    const end = at + 8 + length;
    if (length === 0 || end > file.length) return;
    yield file.subarray(at + 8, end);
    at = end + padding;
  }
}

/** Parses a protobuf message that has no groups or floats. Undefined if it is malformed. */
function parseMessage(bytes: Uint8Array): Message | undefined {
  const fields = new Map<number, bigint | Uint8Array>();
  let at = 0;
  const varint = () => {
    let value = 0n;
    for (let shift = 0n; ; shift += 7n) {
      const byte = bytes[at++];
      if (byte === undefined || shift > 63n) return undefined;
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
  };
  while (at < bytes.length) {
    const key = varint();
    const value = varint();
    if (key === undefined || value === undefined) return undefined;
    const isBytes = (key & 7n) === 2n;
    if (!isBytes && (key & 7n) !== 0n) return undefined;
    if (isBytes && at + Number(value) > bytes.length) return undefined;
    fields.set(Number(key >> 3n), isBytes ? bytes.subarray(at, at + Number(value)) : value);
    if (isBytes) at += Number(value);
  }
  return fields;
}

function numberAt(message: Message, field: number): number {
  const value = message.get(field);
  return typeof value === 'bigint' ? Number(value) : 0;
}

function bytesAt(message: Message, field: number): Uint8Array {
  const value = message.get(field);
  return value instanceof Uint8Array ? value : EMPTY;
}

/** The table for CRC-32C (Castagnoli), the checksum of etcd's write-ahead log. */
const CRC_TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0x82f6_3b78 : crc >>> 1;
  return crc;
});

function crc32c(bytes: Uint8Array, before: number): number {
  let crc = ~before;
  for (const byte of bytes) crc = (CRC_TABLE[(crc ^ byte) & 0xff] ?? 0) ^ (crc >>> 8);
  return ~crc >>> 0;
}

/** Hashes a command from its length and CRC. Collisions are negligibly rare. */
function digestOf(command: Uint8Array): number {
  return (command.length % 2 ** 20) * 2 ** 32 + crc32c(command, 0);
}
