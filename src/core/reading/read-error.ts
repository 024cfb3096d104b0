import { AssayError, messageOf } from '../kernel/errors.js';

/** An error that names the unreadable file and the reason. An {@link AssayError} stays as it is. */
export function unreadableFileError(file: string, error: unknown): Error {
  if (error instanceof AssayError) return error;
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  const missing = code === 'ENOENT';
  return new AssayError(
    missing ? 'not-found' : 'bad-file',
    missing ? `there is no file ${file}` : `cannot read ${file}: ${messageOf(error)}`,
    missing
      ? 'Name a file, or a run: `assay serve` lists all runs.'
      : 'The file may be incomplete. Try to decompress it with the tool that compressed it.',
    { cause: error },
  );
}
