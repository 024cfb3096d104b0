import { execFileSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { extname, join } from 'node:path';
import { AssayError, messageOf } from '../../../../core/kernel/errors.js';
import { tryOrUndefined } from '../../../../core/kernel/thrown.js';
import { lossyTextOf } from '../../../../core/reading/encoding.js';
import type { Change, ChangedBlock, ChangedFile } from '../../../../results/store/change.js';
import { changedBlocksOf } from './changed-blocks.js';
import { changedFilesIn, isSourceFile } from './parse-diff.js';

/** Whole files as context, and a format that no setting of the user's changes. */
const DIFF = [
  ...['-c', 'diff.relative=false', 'diff', '--unified=1000000', '--find-renames', '--submodule=diff'],
  ...['--no-color', '--no-ext-diff', '--no-textconv', '--src-prefix=a/', '--dst-prefix=b/'],
];

const MOST_BYTES = 500e6;

/**
 * The change that `--changed-since` names: a file with a diff, or else a revision. That is compared with the working tree,
 * from the commit at which the two branches parted.
 *
 * @throws AssayError `bad-file` or `bad-argument`
 */
export async function readChange(given: string, note: (text: string) => void): Promise<Change> {
  // A branch may have the name of a folder.
  if (tryOrUndefined(() => statSync(given))?.isDirectory() === false) return await changeInFile(given);
  const since = baseOf(given, note);
  try {
    const files = await changedFilesIn(git(...DIFF, since, '--'));
    // The attribute `-diff` hides the lines of a source. `--text` for all files would print every binary too.
    const hidden = files.flatMap(({ path, blocks }) => (blocks.length > 0 ? [] : `:(top)*${extname(path)}`));
    const shown = hidden.length > 0 ? await changedFilesIn(git(...DIFF, '--text', since, '--', ...hidden)) : [];
    const tracked = files.map((file) => shown.find(({ path }) => path === file.path) ?? file);
    return { since, files: [...tracked, ...untrackedFiles()] };
  } catch (error) {
    const message = `--changed-since ${given}: git cannot list the changes: ${messageOf(error)}`;
    throw new AssayError('bad-argument', message, 'Pass a file with a unified diff instead.', { cause: error });
  }
}

async function changeInFile(path: string): Promise<Change> {
  try {
    // A diff quotes each file in that file's own encoding.
    return { since: path, files: await changedFilesIn(lossyTextOf(readFileSync(path)), blocksOfNew) };
  } catch (error) {
    throw new AssayError(
      'bad-file',
      `--changed-since ${path}: cannot read that file as a unified diff: ${messageOf(error)}`,
      'Write it with `git diff OLD NEW`, `git format-patch` or `diff -ruN`, or pass a git revision.',
      { cause: error },
    );
  }
}

function baseOf(revision: string, note: (text: string) => void): string {
  const refusal = (why: string, wayOut: string): AssayError =>
    new AssayError('bad-argument', `--changed-since ${revision}: there is no such file, and ${why}`, wayOut);
  let isShallow: boolean;
  try {
    isShallow = git('rev-parse', '--is-shallow-repository').trim() === 'true';
  } catch (error) {
    const said = String((error as { stderr?: unknown }).stderr ?? '').split('\n')[0] || messageOf(error);
    throw refusal(
      `git cannot read a repository here (${said})`,
      'Hunt in your repository, or pass a file with a unified diff.',
    );
  }
  if (/\.\.(?!\/)/.test(revision))
    throw refusal(
      'a range is not a revision',
      'Pass only its first revision. Assay compares that with the working tree.',
    );
  const commit = /^[^-]/.test(revision) && gitLine('rev-parse', '--verify', '--quiet', `${revision}^{commit}`);
  if (!commit) {
    const remote =
      gitLine('rev-parse', '--verify', '--quiet', `origin/${revision}^{commit}`) && `Try origin/${revision}.`;
    const deeper =
      'This clone is shallow. Run `git fetch --unshallow`, or set fetch-depth (GitHub) or GIT_DEPTH (GitLab) to 0.';
    const usual = 'Pass a branch, a tag, a commit, or a file with a unified diff.';
    throw refusal('git knows no such revision', remote || (isShallow ? deeper : usual));
  }
  const parted = gitLine('merge-base', commit, 'HEAD');
  if (!parted)
    note(
      `${revision} and HEAD have no common commit${isShallow ? ' in this shallow clone' : ''}, so all differences between them count as the change.`,
    );
  return parted ?? commit;
}

/** The new sources that git neither tracks nor ignores. */
function untrackedFiles(): ChangedFile[] {
  const top = git('rev-parse', '--show-toplevel').trim();
  const paths = git('-C', top, 'ls-files', '--others', '--exclude-standard', '-z').split('\0');
  return paths
    .filter((path) => isSourceFile(path) && !/(^|\/)node_modules\//.test(path))
    .map((path) => ({ path, blocks: blocksOfNew(join(top, path)) }))
    .filter(({ blocks }) => blocks.length > 0);
}

function blocksOfNew(path: string): ChangedBlock[] {
  const lines = (tryOrUndefined(() => readFileSync(path, 'utf8')) ?? '').split(/\r?\n/);
  return changedBlocksOf({ newStart: 1, lines: lines.map((line) => `+${line}`) });
}

function git(...words: readonly string[]): string {
  return execFileSync('git', words, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'], maxBuffer: MOST_BYTES });
}

function gitLine(...words: readonly string[]): string | undefined {
  return tryOrUndefined(() => git(...words).trim());
}
