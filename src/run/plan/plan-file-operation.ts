import { AssayError } from '../../core/kernel/errors.js';
import { FILE_VERBS, parseFileOperation } from '../../core/ports/file-operations.js';

export const NO_FILES_REASON = 'Assay sees disk operations only for programs in the simulator';

/** @throws AssayError unless the fault can begin at this file operation */
export function requireFileOperation(
  name: string,
  owner: string,
  { hasGuests, isHold }: Record<'hasGuests' | 'isHold', boolean>,
): void {
  const cannot = `${owner} cannot wait for ${name}`;
  if (!hasGuests) throw new AssayError('unsupported', `${cannot}: ${NO_FILES_REASON}`, 'Leave out "at".');
  if (isHold)
    throw new AssayError(
      'bad-option',
      `${cannot}: a thread can be paused only at a function`,
      'Name a function, or use kill, power or pause.',
    );
  const operation = parseFileOperation(name);
  if (!operation || (Object.hasOwn(FILE_VERBS, operation.step) && operation.file !== '')) return;
  const wayOut = `Write one of ${Object.keys(FILE_VERBS).join(', ')}, then a colon and a file, as in rename:state.json.`;
  throw new AssayError('bad-option', `${cannot}: that is no file operation`, wayOut);
}
