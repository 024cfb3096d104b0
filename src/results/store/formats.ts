import { z } from 'zod';
import { AssayError } from '../../core/kernel/errors.js';

/** The number that each kind of file gets today. `upgrade/README.md` says when to raise one. */
export const FORMATS = { run: 2, campaign: 2, certificate: 2, schedule: 2, bugs: 2, memory: 2, archive: 2 } as const;

/** The field `format` of a kind of file whose earlier formats fit today's schema as they are. */
export function anyFormatSchema(kind: keyof typeof FORMATS): z.ZodNumber {
  return z
    .number()
    .int()
    .min(1)
    .max(FORMATS[kind], 'is from a newer version of Assay')
    .overwrite(() => FORMATS[kind]);
}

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
