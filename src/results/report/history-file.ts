// The file that `assay check --report` writes.
import { randomUUID } from 'node:crypto';
import { accessSync, constants, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { AssayError } from '../../core/kernel/errors.js';
import { readPart, statOf } from '../../core/reading/files.js';
import { explainWriteErrors } from '../../core/reading/output-file.js';

export const CHECK_GENERATOR = 'assay check';

const OPTION = '--report';
const EXAMPLE = 'Name the page after the option, and the history apart: assay check history.edn --report report.html';

/**
 * Makes sure that a report can be written to this path, and replaces nothing but an earlier report of `assay check`.
 *
 * @throws AssayError `bad-argument`
 */
export function requireReportPath(path: string): void {
  const refuse = (problem: string) => new AssayError('bad-argument', `${OPTION} ${problem}`, EXAMPLE);
  if (path === '' || path.startsWith('-')) throw refuse(`needs the name of a file, not "${path}"`);
  explainWriteErrors(OPTION, path, () => {
    const found = statOf(path);
    if (found?.isDirectory() || /[/\\]$/.test(path)) throw refuse(`needs the name of a file, but ${path} is a folder`);
    if (found?.isFile() && found.size > 0 && !readPart(path, 0, 200).includes(`content="${CHECK_GENERATOR}"`))
      throw refuse(`would overwrite ${path}, which is not a report of \`assay check\``);
    if (found) accessSync(path, constants.W_OK);
    if (!found || found.isFile()) writeAside(path, '', () => {});
  });
}

/**
 * Replaces the file at once, so that a full disk leaves no half of a page.
 *
 * @throws AssayError `bad-argument`
 */
export function writeReport(path: string, page: string): void {
  requireReportPath(path);
  explainWriteErrors(OPTION, path, () => {
    // A pipe or a device cannot be replaced.
    if (statOf(path)?.isFile() === false) writeFileSync(path, page);
    else writeAside(path, page, renameSync);
  });
}

/** Writes a temporary file beside the target, which a link may lead to, and removes it unless `use` has moved it. */
function writeAside(path: string, text: string, use: (aside: string, target: string) => void): void {
  const target = statOf(path) ? realpathSync(path) : join(realpathSync(dirname(path)), basename(path));
  const aside = join(dirname(target), `.assay-${randomUUID()}.tmp`);
  try {
    writeFileSync(aside, text, { mode: statOf(target)?.mode ?? 0o666 });
    use(aside, target);
  } finally {
    if (statOf(aside)) rmSync(aside);
  }
}
