import { enumerated } from '../../../core/kernel/count.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { archiveKind, headOf } from '../../../core/reading/decompress.js';
import { ARCHIVE_PARTS } from '../../../guests/archive/host.js';
import { filesOfArchive } from '../../../results/store/sources/archives.js';
import { type ByteSource, fileSource } from '../../../results/store/sources/source.js';
import { beginsWithManifest } from './is-archive.js';

/**
 * The plain tar of an archive as it reaches its user: compressed, gunzipped by a browser, or in the zip of a CI artifact.
 *
 * @throws AssayError `bad-argument` for a zip that does not hold exactly one archive
 */
export async function* bytesOfArchive(file: string): AsyncGenerator<Uint8Array> {
  const source = fileSource(file);
  const isZip = archiveKind(await headOf(source.bytes())) === 'zip';
  yield* (isZip ? await onlyArchiveIn(source) : source).bytes();
}

async function onlyArchiveIn(zip: ByteSource): Promise<ByteSource> {
  const files = await filesOfArchive(zip, 'zip', zip.name);
  const archives: ByteSource[] = [];
  for (const file of files.filter(({ name }) => !/\.(\w*json|html|log|xml)(\.gz)?$/.test(name)))
    if (await headOf(file.bytes()).then(beginsWithManifest, () => false)) archives.push(file);
  const [first, second] = archives;
  if (first && !second) return first;
  const refusal = (what: string, wayOut: string): AssayError =>
    new AssayError('bad-argument', `${zip.name} is a zip with ${what}`, wayOut);
  if (first)
    throw refusal(
      `several archives: ${enumerated(archives.map(({ name }) => name))}`,
      'Unzip it, and name one of them.',
    );
  if (files.some(({ name }) => name.endsWith(ARCHIVE_PARTS.manifest)))
    throw refusal(
      'the unpacked files of an archive',
      'A zip loses their links and permissions. Use the file that --pack wrote.',
    );
  throw refusal('no archive of Assay', 'Unzip it, and name a run, a schedule or a folder of bugs in it.');
}
