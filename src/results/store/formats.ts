import { AssayError } from '../../core/kernel/errors.js';

/** The number that each kind of file gets today. `upgrade/README.md` says when to raise one. */
export const FORMATS = { run: 2, campaign: 1, schedule: 1 } as const;

/** @throws AssayError `bad-file` if a later version of Assay has written the file */
export function refuseNewerFormat(file: string, json: unknown, kind: keyof typeof FORMATS): void {
  const { format } = Object(json);
  if (typeof format !== 'number' || format <= FORMATS[kind]) return;
  throw new AssayError(
    'bad-file',
    `${file} is from a newer version of Assay: it has the format ${format}, and this version reads up to ${FORMATS[kind]}`,
    'Upgrade Assay.',
  );
}
