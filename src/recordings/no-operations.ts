import type { HistoryFormat } from '../history/importers/formats.js';
import { AssayError } from '../kernel/errors.js';

/** @param skipped the reader's remarks on what the file holds instead */
export function noOperations(file: string, format: HistoryFormat, skipped: readonly string[] = []): AssayError {
  return new AssayError(
    'bad-file',
    `${file} contains no operation of a client, so there is nothing to check${skipped.length > 0 ? ` (${skipped.join('; ')})` : ''}`,
    format === 'assay'
      ? 'A history has lines such as {"kind":"invoke","timeUs":0,"process":0,"f":"read","key":"k1"}.'
      : 'The run may have ended before any client began. Its log says why.',
  );
}
