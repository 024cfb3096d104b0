import { createRequire } from 'node:module';
import { dirname, resolve } from 'node:path';
import type * as Ids from '@informalsystems/quint/dist/src/idGenerator.js';
import type * as Visitor from '@informalsystems/quint/dist/src/ir/IRVisitor.js';
import type * as Parser from '@informalsystems/quint/dist/src/parsing/quintParserFrontend.js';
import type * as Files from '@informalsystems/quint/dist/src/parsing/sourceResolver.js';
import type * as Analyzer from '@informalsystems/quint/dist/src/quintAnalyzer.js';
import type * as Builder from '@informalsystems/quint/dist/src/runtime/impl/builder.js';
import type * as Context from '@informalsystems/quint/dist/src/runtime/impl/Context.js';
import type * as Values from '@informalsystems/quint/dist/src/runtime/impl/runtimeValue.js';
import type * as Trace from '@informalsystems/quint/dist/src/runtime/trace.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';

/**
 * The one supported version of Quint. Quint does not export its evaluator, so Assay loads internal files, which another
 * version may move.
 */
export const QUINT_VERSION = '0.33.1';
const PACKAGE = '@informalsystems/quint';
/**
 * The version of Quint's dependency antlr4ts to install. It is pinned because Quint's own range also matches 0.5.0-dev,
 * which cannot be loaded.
 */
const ANTLR_VERSION = '0.5.0-alpha.4';
const INSTALL = `npm install --save-dev --save-exact ${PACKAGE}@${QUINT_VERSION} antlr4ts@${ANTLR_VERSION}`;

/** The parts of Quint that Assay uses. */
export type QuintApi = typeof Parser &
  typeof Files &
  typeof Ids &
  typeof Analyzer &
  typeof Visitor &
  typeof Trace &
  typeof Builder &
  typeof Context &
  typeof Values;

const FILES = [
  'parsing/quintParserFrontend',
  'parsing/sourceResolver',
  'idGenerator',
  'quintAnalyzer',
  'ir/IRVisitor',
  'runtime/trace',
  'runtime/impl/builder',
  'runtime/impl/Context',
  'runtime/impl/runtimeValue',
];

/**
 * Loads Quint, resolved from the first of `importers` that finds the right version.
 *
 * @param importers paths or URLs of files, which need not exist
 * @throws AssayError `plugin` if Quint is missing, has another version, or cannot be loaded
 */
export function loadQuint(importers: readonly string[]): QuintApi {
  const installed = importers.flatMap((importer) => installedFor(importer, PACKAGE) ?? []);
  const [any] = installed;
  if (any === undefined) {
    throw new AssayError('plugin', `the npm package ${PACKAGE} is not installed`, `Install it: ${INSTALL}`);
  }
  const manifest = installed.find(({ version }) => version === QUINT_VERSION)?.manifest;
  if (manifest === undefined) {
    throw new AssayError(
      'plugin',
      `${dirname(any.manifest)} is version ${any.version} of Quint, but Assay works only with ${QUINT_VERSION}`,
      `Install that version: ${INSTALL}`,
    );
  }
  try {
    const load = createRequire(manifest);
    return Object.assign({}, ...FILES.map((file) => load(`./dist/src/${file}.js`)));
  } catch (cause) {
    const antlr = installedFor(manifest, 'antlr4ts')?.version ?? ANTLR_VERSION;
    if (antlr === ANTLR_VERSION) {
      const message = `Quint in ${dirname(manifest)} cannot be loaded: ${messageOf(cause)}`;
      throw new AssayError('plugin', message, `Install it again: ${INSTALL}`, { cause });
    }
    throw new AssayError(
      'plugin',
      `Quint cannot be loaded with version ${antlr} of its dependency antlr4ts`,
      `Run: ${INSTALL}\nWith Yarn, add "resolutions": { "antlr4ts": "${ANTLR_VERSION}" } to package.json; with pnpm, add the same entry to "overrides".`,
      { cause },
    );
  }
}

/** The files from which Quint is resolved: the specification, the working directory's package, and Assay itself. */
export function resolutionRootsFor(specification: string): string[] {
  return [resolve(specification), resolve('package.json'), import.meta.url];
}

function installedFor(importer: string, name: string): { manifest: string; version: string } | undefined {
  const load = createRequire(importer);
  const manifest = tryOrUndefined(() => load.resolve(`${name}/package.json`));
  return manifest === undefined ? undefined : tryOrUndefined(() => ({ manifest, version: load(manifest).version }));
}
