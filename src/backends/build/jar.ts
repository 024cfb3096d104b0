// Reads and writes jars (PKWARE's APPNOTE). A JVM starts in the middle of a turn, so this is synchronous, unlike yauzl.
import { crc32, inflateRawSync } from 'node:zlib';
import { tryOrUndefined } from '../../core/kernel/thrown.js';

const SIGNATURE = {
  local: 'PK\x03\x04',
  central: 'PK\x01\x02',
  end: 'PK\x05\x06',
  end64: 'PK\x06\x06',
  locator: 'PK\x06\x07',
};
const BYTES = { local: 30, central: 46, end: 22, end64: 56, locator: 20 } as const;
const STORED = 0;
const VERSION = 20;
const HAS_UTF8_NAME = 0x800;
const FIRST_DAY = 0x210000;
const MOST_WITHOUT_ZIP64 = 0xffff;
/** The tag of the extra field for large numbers, and what stands in their usual places. */
const ZIP64 = { tag: 1, mark: 0xffffffff } as const;

export interface JarEntry {
  readonly name: string;
  readonly compression: number;
  readonly modified: number;
  readonly checksum: number;
  readonly size: number;
  readonly packed: Buffer;
  /** With it, Spring Boot marks a nested jar that must be unpacked. */
  readonly comment?: Buffer;
}

export interface Jar {
  /** What comes before the entries, such as the script of an executable jar. */
  readonly prefix: Buffer;
  readonly entries: readonly JarEntry[];
}

/** @throws RangeError if it is malformed */
export function readJar(bytes: Buffer): Jar {
  const has = (signature: string, at: number): boolean => bytes.toString('latin1', at, at + 4) === signature;
  const last = bytes.lastIndexOf(SIGNATURE.end, -BYTES.end, 'latin1');
  if (last < 0) throw new RangeError('it is not a jar');
  const end64 = last - BYTES.locator - BYTES.end64;
  const [end, length, offset] = has(SIGNATURE.end64, end64)
    ? [end64, longAt(bytes, end64 + 40), longAt(bytes, end64 + 48)]
    : [last, bytes.readUInt32LE(last + 12), bytes.readUInt32LE(last + 16)];
  // Offsets may or may not count the prefix.
  const base = end - length - offset;
  const entries: JarEntry[] = [];
  let first = end - length;
  for (let at = first; at < end; ) {
    const afterName = at + BYTES.central + bytes.readUInt16LE(at + 28);
    const afterExtra = afterName + bytes.readUInt16LE(at + 30);
    const next = afterExtra + bytes.readUInt16LE(at + 32);
    const usual = [24, 20, 42].map((field) => bytes.readUInt32LE(at + field));
    const [size = 0, packedSize = 0, start = 0] = widened(usual, bytes.subarray(afterName, afterExtra));
    const local = base + start;
    if (!has(SIGNATURE.central, at) || !has(SIGNATURE.local, local)) throw new RangeError('its index is damaged');
    const data = local + BYTES.local + bytes.readUInt16LE(local + 26) + bytes.readUInt16LE(local + 28);
    entries.push({
      name: bytes.toString('utf8', at + BYTES.central, afterName),
      compression: bytes.readUInt16LE(at + 10),
      modified: bytes.readUInt32LE(at + 12),
      checksum: bytes.readUInt32LE(at + 16),
      size,
      packed: bytes.subarray(data, data + packedSize),
      ...(next > afterExtra && { comment: bytes.subarray(afterExtra, next) }),
    });
    if (data + packedSize > end || size >= ZIP64.mark) throw new RangeError('it has an entry that is too large');
    first = Math.min(first, local);
    at = next;
  }
  return { prefix: bytes.subarray(0, first), entries };
}

function longAt(bytes: Buffer, at: number): number {
  return Number(bytes.readBigUInt64LE(at));
}

/** Replaces each mark of Zip64 with its number from the extra fields. Some tools store even small numbers there. */
function widened(values: readonly number[], extra: Buffer): readonly number[] {
  if (!values.includes(ZIP64.mark)) return values;
  let at = 0;
  while (extra.readUInt16LE(at) !== ZIP64.tag) at += 4 + extra.readUInt16LE(at + 2);
  let taken = 0;
  return values.map((value) => (value === ZIP64.mark ? longAt(extra, at + 4 + 8 * taken++) : value));
}

/** @throws RangeError if it is malformed */
export function contentOf({ name, compression, packed }: JarEntry): Buffer {
  const content = compression === STORED ? packed : tryOrUndefined(() => inflateRawSync(packed));
  if (!content) throw new RangeError(`its entry ${name} is damaged`);
  return content;
}

/** Uncompressed, so that its bytes do not depend on the version of zlib. */
export function createJarEntry(name: string, content: Buffer, modified = FIRST_DAY): JarEntry {
  return { name, compression: STORED, modified, checksum: crc32(content), size: content.length, packed: content };
}

export function writeJar({ prefix, entries }: Jar): Buffer {
  const [locals, centrals]: [Buffer[], Buffer[]] = [[], []];
  // The JDK finds the records of Zip64 only if offsets count the prefix.
  let offset = prefix.length;
  for (const { name: text, compression, modified, checksum, size, packed, comment = Buffer.of() } of entries) {
    const name = Buffer.from(text);
    const shared = [
      numbers(2, VERSION, HAS_UTF8_NAME, compression),
      numbers(4, modified, checksum, packed.length, size),
      numbers(2, name.length, 0),
    ];
    locals.push(record('local', ...shared, name), packed);
    const rest = [numbers(2, comment.length, 0, 0), numbers(4, 0, offset), name, comment];
    centrals.push(record('central', numbers(2, VERSION), ...shared, ...rest));
    offset += BYTES.local + name.length + packed.length;
  }
  const index = Buffer.concat(centrals);
  return Buffer.concat([prefix, ...locals, index, ...endOf(entries.length, index.length, offset)]);
}

/** The records that tell where the index is. */
function endOf(count: number, length: number, offset: number): Buffer[] {
  const few = Math.min(count, MOST_WITHOUT_ZIP64);
  const end = record('end', numbers(2, 0, 0, few, few), numbers(4, length, offset), numbers(2, 0));
  if (count < MOST_WITHOUT_ZIP64) return [end];
  return [
    record(
      'end64',
      numbers(8, BYTES.end64 - 12),
      numbers(2, VERSION, VERSION),
      numbers(8, 0, count, count, length, offset),
    ),
    record('locator', numbers(4, 0), numbers(8, offset + length), numbers(4, 1)),
    end,
  ];
}

function record(kind: keyof typeof SIGNATURE, ...fields: readonly Buffer[]): Buffer {
  return Buffer.concat([Buffer.from(SIGNATURE[kind], 'latin1'), ...fields]);
}

function numbers(width: 2 | 4 | 8, ...values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(width * values.length).fill(0);
  for (const [at, value] of values.entries()) bytes.writeUIntLE(value, at * width, Math.min(width, 6));
  return bytes;
}

/** The value of a main attribute in the jar's manifest, such as `Main-Class`. */
export function manifestValue({ entries }: Jar, name: string): string | undefined {
  const entry = entries.find((each) => each.name === 'META-INF/MANIFEST.MF');
  const manifest = entry
    ? contentOf(entry)
        .toString()
        .replace(/\r?\n /g, '')
    : '';
  return new RegExp(`^${name}:(.*)`, 'im').exec(manifest)?.[1]?.trim();
}
