import { resolve } from 'node:path';
import type { AnyProtocol } from '../../../spec/protocol.js';
import { SpecificationError, thrownInWords } from '../../../spec/specification-error.js';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { importModule } from '../../core/modules/import-module.js';
import { isFile } from '../../core/reading/files.js';

const SCRIPT = /\.m?[jt]s$/;
const CORRECT_IT = 'Correct the file: see `assay docs models`.';

const loaded = new Map<string, AnyProtocol>();

/** Whether the argument is a file path, and not the name of a built-in protocol. */
export function isFilePath(name: string): boolean {
  return /[./\\]/.test(name);
}

/** Builds the hint of the error for a name that is neither a file nor one of the `known` protocols. */
export function unknownProtocolHint(name: string, known: Iterable<string>): string {
  const wayOut = didYouMean(name, known);
  return wayOut.endsWith('?') ? wayOut : `${wayOut} For your own specification, name a file, such as ./paxos.ts.`;
}

/** @throws AssayError `bad-argument` if the file belongs to TLA+ */
function refuseTla(file: string): void {
  if (!/\.(tla|cfg)$/i.test(file)) return;
  throw new AssayError(
    'bad-argument',
    `${file} is not a specification that this command reads`,
    'For TLA+, use `assay spec check FILE.tla` or `assay spec trace TRACE --spec FILE.tla`, and name a .cfg with --config.',
  );
}

/** The protocol that {@link loadProtocol} loaded from this file. Undefined if this thread has not loaded the file. */
export function loadedProtocol(file: string): AnyProtocol | undefined {
  return loaded.get(resolve(file));
}

/**
 * The default export of a user's file.
 *
 * @throws AssayError `not-found`; `plugin` if the file does not load or exports no protocol
 */
export async function loadProtocol(file: string): Promise<AnyProtocol> {
  refuseTla(file);
  if (!isFile(file)) {
    throw new AssayError('not-found', `there is no file ${file}`, '`assay new spec NAME` writes a specification.');
  }
  if (!SCRIPT.test(file)) {
    const quint = file.endsWith('.qnt') ? ' To explore a Quint file, use `quint run`.' : '';
    throw new AssayError(
      'bad-argument',
      `${file} is not TypeScript or JavaScript`,
      `Name a .ts, .mts, .js or .mjs file.${quint}`,
    );
  }
  const { default: exported } = await importModule(resolve(file), { asModule: true }).catch((error: unknown) => {
    const what = error instanceof SyntaxError ? messageOf(error) : thrownInWords(error).replace(/^it threw: /, '');
    throw new AssayError('plugin', `${file} does not load: ${what}`, CORRECT_IT, { cause: error });
  });
  const members: Record<string, unknown> = Object(exported);
  const isProtocol = ['defaults', 'defects', 'features', 'others'].every(
    (member) => typeof members[member] === 'object',
  );
  if (!isProtocol || typeof members.specification !== 'function') {
    throw new AssayError(
      'plugin',
      `${file} has no default export created with defineProtocol`,
      "Write: import { defineProtocol } from 'assay/spec'; export default defineProtocol({ name, bounds, specification });",
    );
  }
  loaded.set(resolve(file), exported as AnyProtocol);
  return exported as AnyProtocol;
}

/**
 * Runs `work`, which calls a user's specification. Errors that the specification throws are reported as errors in that
 * file.
 */
export async function attributeErrorsToFile<Result>(file: string, work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof AssayError || !SpecificationError.isOfUser(error)) throw error;
    throw new AssayError('plugin', `${file}: ${thrownInWords(error)}`, CORRECT_IT, { cause: error });
  }
}
