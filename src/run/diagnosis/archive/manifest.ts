import { json } from 'node:stream/consumers';
import { z } from 'zod';
import { AssayError, messageOf } from '../../../core/kernel/errors.js';
import { tarEntries } from '../../../core/reading/tar-entries.js';
import { ARCHIVE_PARTS } from '../../../guests/archive/host.js';
import { anyFormatSchema, refuseNewerFormat } from '../../../results/store/formats.js';
import { bytesOfArchive } from './archive-bytes.js';

/** No archive unpacks to more. */
export const ARCHIVE_LIMITS = { bytes: 2 ** 32, entries: 500_000, bytesOfManifest: 2 ** 26 } as const;

/** The `kind` of a file that was left out although it does not look like a secret. */
export const UNTRACKED = 'not tracked by git';

const leftOutSchema = z.object({
  /** They are also among `unread`. A file is not needed if it was copied to the nodes' disks, and no program opened it. */
  files: z.array(z.object({ part: z.string(), path: z.string(), kind: z.string(), isNeeded: z.boolean() })),
  /** Those to which the answers and the run's options refer. */
  variables: z.array(z.string()),
});

/** What an archive lacks, because it may be secret. */
export type LeftOut = z.infer<typeof leftOutSchema>;

const manifestSchema = z.object({
  format: anyFormatSchema('archive'),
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
  /** Absent in archives of older versions, which have their secrets. */
  leftOut: leftOutSchema.optional(),
  /** See `queryHost`. */
  answers: z.record(z.string(), z.unknown()),
});

/** The first entry of an archive. */
export type Manifest = z.infer<typeof manifestSchema>;

/** @throws AssayError `bad-file`, and as `bytesOfArchive` does */
export async function readManifest(file: string): Promise<Manifest> {
  const fields = await manifestJson(file).catch((error) => {
    throw error?.code === 'bad-argument' ? error : damagedArchiveError(file, error);
  });
  refuseNewerFormat(file, fields, 'archive');
  const { data, error } = manifestSchema.safeParse(fields);
  if (!data)
    throw damagedArchiveError(
      file,
      `its ${ARCHIVE_PARTS.manifest} has an invalid field "${error.issues[0]?.path.join('.')}"`,
    );
  return data;
}

async function manifestJson(file: string): Promise<unknown> {
  for await (const { name, size = 0, content } of tarEntries(bytesOfArchive(file))) {
    if (name === ARCHIVE_PARTS.manifest && size <= ARCHIVE_LIMITS.bytesOfManifest) return await json(content);
    break;
  }
  throw new Error(`it does not begin with ${ARCHIVE_PARTS.manifest}`);
}

export function damagedArchiveError(file: string, why: unknown): AssayError {
  const wayOut = 'Download the archive again, or create a new archive with `assay replay RUN --pack FILE`.';
  return new AssayError('bad-file', `${file} is not an intact Assay archive: ${messageOf(why)}`, wayOut);
}

export function showSize(bytes: number): string {
  return bytes < 2 ** 20 ? `${Math.ceil(bytes / 2 ** 10)} KiB` : `${(bytes / 2 ** 20).toFixed(1)} MiB`;
}
