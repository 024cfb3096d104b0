import { AssayError } from '../core/kernel/errors.js';
import { isFile, isFolder } from '../core/reading/files.js';
import { readManifest, showSize } from '../run/diagnosis/archive/manifest.js';
import { type OpenedArchive, type Opening, openArchive } from '../run/diagnosis/archive/open-archive.js';
import type { Session } from './session.js';

/**
 * Opens an archive, if the user has agreed to run its code.
 *
 * @throws AssayError `bad-argument` without that consent; and as `openArchive` does
 */
export async function loadArchive(
  file: string,
  isTrusted: boolean,
  session: Session,
  opening: Opening,
): Promise<OpenedArchive> {
  if (isFolder(file))
    throw new AssayError(
      'bad-argument',
      `${file} is a folder`,
      'For several bugs, --pack writes a folder of archives. Name one of them.',
    );
  if (!isFile(file))
    throw new AssayError(
      'not-found',
      `there is no archive ${file}`,
      '`assay replay RUN --pack FILE` writes an archive.',
    );
  const manifest = await readManifest(file);
  const what = `a run of ${manifest.system}, packed by Assay ${manifest.assay}, ${showSize(manifest.bytes)} unpacked`;
  if (!isTrusted) {
    throw new AssayError(
      'bad-argument',
      `${file} (${what}) contains code, which would run with your full permissions`,
      'If you trust whoever made the archive, add --trust. `tar -tvf` lists its files.',
    );
  }
  session.note(`Opening ${file}: ${what}`);
  if (opening.secrets !== undefined && !manifest.leftOut?.files.length)
    session.noteUnused('--secrets', 'no file was left out of the archive');
  return await openArchive(file, manifest, opening);
}
