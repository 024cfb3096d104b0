import { Readable, type Transform } from 'node:stream';
import * as zlib from 'node:zlib';
import { AssayError } from '../kernel/errors.js';

const CHUNK = 256 * 1024;
/** Maximum number of nested layers of compression. Each layer can shrink a file a thousandfold. */
const MAX_PACKINGS = 3;

interface Packing {
  /** First bytes of every file that is compressed this way. */
  readonly magic: readonly number[];
  readonly name: string;
  /** Shell command that decompresses a file to standard output. */
  readonly command: string;
  readonly unpack?: () => Transform;
}

const PACKINGS: readonly Packing[] = [
  { magic: [0x1f, 0x8b], name: 'gzip', command: 'gunzip -c', unpack: () => zlib.createGunzip({ chunkSize: CHUNK }) },
  { magic: [0x28, 0xb5, 0x2f, 0xfd], name: 'zstd', command: 'zstd -dc', ...zstd() },
  { magic: [0xfd, 0x37, 0x7a, 0x58, 0x5a], name: 'xz', command: 'xz -dc' },
  { magic: [0x42, 0x5a, 0x68], name: 'bzip2', command: 'bunzip2 -c' },
  { magic: [0x04, 0x22, 0x4d, 0x18], name: 'lz4', command: 'lz4 -dc' },
];

/**
 * Decompresses bytes if their beginning says that they are compressed. Does not extract archives.
 *
 * @param times how often they have been decompressed before
 * @throws AssayError `bad-file` if Node cannot decompress them, with a command that can
 */
export async function* decompressed(
  bytes: AsyncIterable<Uint8Array>,
  file: string,
  times = 0,
): AsyncGenerator<Uint8Array> {
  const { first, whole } = await begun(bytes);
  const packing = PACKINGS.find(({ magic }) => magic.every((byte, index) => first[index] === byte));
  if (packing === undefined) return yield* whole;
  if (times === MAX_PACKINGS) {
    throw new AssayError('bad-file', `${file} is compressed more than ${MAX_PACKINGS} times`, 'Decompress it first.');
  }
  if (packing.unpack === undefined) {
    throw new AssayError(
      'bad-file',
      `${file} is compressed with ${packing.name}, which Node ${process.version} cannot decompress`,
      `Decompress it first: ${packing.command} ${file} | assay check -`,
    );
  }
  const source = Readable.from(whole, { objectMode: false });
  const unpack = packing.unpack();
  source.on('error', (error) => unpack.destroy(error));
  unpack.on('close', () => source.destroy());
  yield* decompressed(source.pipe(unpack), file, times + 1);
}

export type ArchiveKind = 'tar' | 'zip';

/** The kind of archive that begins with these bytes. Undefined if they are no archive. */
export function archiveKind(first: Uint8Array): ArchiveKind | undefined {
  if (first[0] === 0x50 && first[1] === 0x4b && first[2] === 3 && first[3] === 4) return 'zip';
  return new TextDecoder('latin1').decode(first.subarray(257, 262)) === 'ustar' ? 'tar' : undefined;
}

/** Number of bytes that suffice to recognize compression and archives. */
const HEAD = 512;

/** The first bytes of a stream. Closes the stream. */
export async function headOf(bytes: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const { first, whole } = await begun(bytes);
  // A generator that never started does not run its `finally`, so start it before ending it.
  await whole.next();
  await whole.return(undefined);
  return first;
}

/** The first bytes of a stream, and the whole stream including them. */
export async function begun(
  bytes: AsyncIterable<Uint8Array>,
): Promise<{ readonly first: Uint8Array; readonly whole: AsyncGenerator<Uint8Array> }> {
  const rest = bytes[Symbol.asyncIterator]();
  const pieces: Uint8Array[] = [];
  let length = 0;
  while (length < HEAD) {
    const next = await rest.next();
    if (next.done) break;
    pieces.push(next.value);
    length += next.value.length;
  }
  const first = pieces.length === 1 ? (pieces[0] as Uint8Array) : Buffer.concat(pieces);
  async function* whole(): AsyncGenerator<Uint8Array> {
    try {
      if (first.length > 0) yield first;
      for (let next = await rest.next(); !next.done; next = await rest.next()) yield next.value;
    } finally {
      await rest.return?.();
    }
  }
  return { first, whole: whole() };
}

/** Node can decompress zstd from 22.15 on. */
function zstd(): Pick<Packing, 'unpack'> {
  const { createZstdDecompress } = zlib as { createZstdDecompress?: () => Transform };
  return createZstdDecompress === undefined ? {} : { unpack: createZstdDecompress };
}

/** Decompresses a message of gzip or deflate, or its beginning. It throws if the result would be longer than `mostBytes`. */
export function inflate(bytes: Buffer, mostBytes: number, isWhole = true): Buffer {
  const finishFlush = isWhole ? zlib.constants.Z_FINISH : zlib.constants.Z_SYNC_FLUSH;
  try {
    return zlib.unzipSync(bytes, { maxOutputLength: mostBytes, finishFlush });
  } catch (cause) {
    throw new Error('a message is damaged, or compressed by something other than gzip or deflate', { cause });
  }
}
