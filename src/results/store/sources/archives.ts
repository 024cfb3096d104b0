import { PassThrough, Readable } from 'node:stream';
import { extract, type Headers } from 'tar-stream';
import { type Entry, fromBuffer, open, type ZipFile } from 'yauzl';
import { grouped } from '../../../core/kernel/count.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { type ArchiveKind, decompressed } from '../../../core/reading/decompress.js';
import type { ByteSource } from './source.js';

/**
 * Any archive may unpack to this many bytes. A limit is needed because a tar must be unpacked whole to list its files.
 */
const UNPACKED = 2 ** 30;
/**
 * Beyond `UNPACKED`, an archive may unpack to this multiple of its size. Real logs compress to a twentieth, whereas a
 * decompression bomb of one repeated byte compresses to a thousandth.
 */
const RATIO = 100;
const MAX_ENTRIES = 200_000;

/**
 * The files of an archive. Only those that are read are extracted.
 *
 * @throws AssayError `bad-file` if it has too many entries, or unpacks to far more than its size
 */
export function filesOfArchive(
  archive: ByteSource,
  kind: ArchiveKind,
  path: string | undefined,
): Promise<ByteSource[]> {
  return kind === 'tar' ? filesOfTar(archive) : filesOfZip(archive, path);
}

async function filesOfTar(archive: ByteSource): Promise<ByteSource[]> {
  const files: ByteSource[] = [];
  let entries = 0;
  let bytes = 0;
  await entryOfTar(archive, ({ name, size = 0, type }) => {
    bytes += size;
    checkLimits(archive, ++entries, bytes);
    if (type === 'file') files.push({ name, size, bytes: () => contentOf(archive, name) });
    return false;
  });
  return files;
}

async function* contentOf(archive: ByteSource, name: string): AsyncGenerator<Uint8Array> {
  const entry = await entryOfTar(archive, (header) => header.name === name);
  if (entry !== undefined) yield* decompressed(entry, name);
}

/** Returns the first entry for which `isWanted` holds, and reads no further. */
function entryOfTar(archive: ByteSource, isWanted: (header: Headers) => boolean): Promise<Readable | undefined> {
  return new Promise((resolve, reject) => {
    const source = Readable.from(limited(archive), { objectMode: false });
    const entries = extract();
    let found: Readable | undefined;
    const fail = (error: Error) => (found === undefined ? reject(error) : found.destroy(error));
    entries.on('entry', (header, entry, next) => {
      let wanted: boolean;
      try {
        wanted = found === undefined && isWanted(header);
      } catch (error) {
        source.destroy(error as Error);
        return;
      }
      if (wanted) {
        // Give the reader a separate stream, because it may stop early and the entry must be read to its end.
        found = entry.pipe(new PassThrough());
        found.on('close', () => source.destroy());
        resolve(found);
        return;
      }
      entry.on('end', next);
      entry.resume();
    });
    entries.on('finish', () => resolve(undefined));
    entries.on('error', fail);
    source.on('error', fail);
    source.pipe(entries);
  });
}

/**
 * Lists the files of a zip. Its table of contents is at its end, so an archive that is not a file must be read into
 * memory whole.
 */
async function filesOfZip(archive: ByteSource, path: string | undefined): Promise<ByteSource[]> {
  const zip = await new Promise<ZipFile>((resolve, reject) => {
    const opened = (error: Error | null, file: ZipFile) => (error ? reject(error) : resolve(file));
    const options = { lazyEntries: true, autoClose: false };
    if (path !== undefined) open(path, options, opened);
    else wholeOf(archive).then((bytes) => fromBuffer(bytes, options, opened), reject);
  });
  checkLimits(archive, zip.entryCount, 0);
  const entries = await new Promise<Entry[]>((resolve, reject) => {
    const found: Entry[] = [];
    zip.on('entry', (entry: Entry) => {
      found.push(entry);
      zip.readEntry();
    });
    zip.on('end', () => resolve(found));
    zip.on('error', reject);
    zip.readEntry();
  });
  return entries
    .filter(({ fileName }) => !fileName.endsWith('/'))
    .map((entry) => ({
      name: entry.fileName,
      size: entry.uncompressedSize,
      bytes: async function* () {
        const stream = await new Promise<Readable>((resolve, reject) =>
          zip.openReadStream(entry, (error, opened) => (error ? reject(error) : resolve(opened))),
        );
        yield* decompressed(stream, entry.fileName);
      },
    }));
}

async function wholeOf(archive: ByteSource): Promise<Buffer> {
  const pieces: Uint8Array[] = [];
  for await (const piece of limited(archive)) pieces.push(piece);
  return Buffer.concat(pieces);
}

async function* limited(archive: ByteSource): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  for await (const piece of archive.bytes()) {
    bytes += piece.length;
    checkLimits(archive, 0, bytes);
    yield piece;
  }
}

function checkLimits({ name, size }: ByteSource, entries: number, bytes: number): void {
  const wayOut = 'Extract the history from the archive, and pass the extracted file.';
  if (entries > MAX_ENTRIES) {
    throw new AssayError('bad-file', `${name} has more than ${grouped(MAX_ENTRIES)} entries`, wayOut);
  }
  // A pipe has the size Infinity, so only the absolute limit applies to it.
  const isFile = Number.isFinite(size);
  if (bytes <= UNPACKED || (isFile && bytes <= RATIO * size)) return;
  const limit = isFile ? `and more than ${RATIO} times its size` : 'which is the limit for a pipe';
  throw new AssayError('bad-file', `${name} unpacks to more than 1 GB, ${limit}`, wayOut);
}
