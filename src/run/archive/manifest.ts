import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { extract } from 'tar-stream';
import { z } from 'zod';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { PARTS } from '../../guests/archive/host.js';
import { bytesOfArchive } from './archive-bytes.js';

export const FORMAT = 1;

/** No archive unpacks to more. */
export const MOST = { bytes: 2 ** 32, entries: 500_000, bytesOfManifest: 2 ** 26 } as const;

const manifestSchema = z.object({
  format: z.literal(FORMAT),
  /** The version that packed it. */
  assay: z.string(),
  system: z.string(),
  /** Present if it has Linux programs. */
  architecture: z.string().optional(),
  /** Folders of the machine that packed it. */
  project: z.string(),
  workingFolder: z.string(),
  /** What it unpacks to, without this manifest. */
  bytes: z.number().int().nonnegative(),
  /** The size of each file that was seen but not opened, by its name in the archive. Its entry is empty. */
  unread: z.record(z.string(), z.number().int().nonnegative()),
  /** See `askHost`. */
  answers: z.record(z.string(), z.unknown()),
});

/** The first entry of an archive. */
export type Manifest = z.infer<typeof manifestSchema>;

/** @throws AssayError `bad-file`, and as `bytesOfArchive` does */
export async function readManifest(file: string): Promise<Manifest> {
  const entries = extract();
  const read = new Promise<string>((resolve, reject) => {
    const lacking = new Error(`it does not begin with ${PARTS.manifest}`);
    entries.once('entry', ({ name, size = 0 }, entry) =>
      name === PARTS.manifest && size <= MOST.bytesOfManifest ? text(entry).then(resolve, reject) : reject(lacking),
    );
    pipeline(bytesOfArchive(file), entries).then(() => reject(lacking), reject);
  });
  const fields: unknown = await read
    .then(JSON.parse)
    .catch((error) => Promise.reject(error?.code === 'bad-argument' ? error : damaged(file, error)))
    .finally(() => entries.destroy());
  const { format } = Object(fields);
  if (format > FORMAT)
    throw new AssayError(
      'bad-file',
      `${file} has the format ${format}, which this version of Assay cannot read`,
      'Upgrade Assay.',
    );
  const { data, error } = manifestSchema.safeParse(fields);
  if (!data) throw damaged(file, `its ${PARTS.manifest} has an invalid field "${error.issues[0]?.path.join('.')}"`);
  return data;
}

export function damaged(file: string, why: unknown): AssayError {
  const wayOut = 'Download the archive again, or create a new archive with `assay replay RUN --pack FILE`.';
  return new AssayError('bad-file', `${file} is not an intact Assay archive: ${messageOf(why)}`, wayOut);
}

export function showSize(bytes: number): string {
  return bytes < 2 ** 20 ? `${Math.ceil(bytes / 2 ** 10)} KiB` : `${(bytes / 2 ** 20).toFixed(1)} MiB`;
}
