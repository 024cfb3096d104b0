import { lstatSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import { AssayError } from '../../../core/kernel/errors.js';
import { archiveKind, headOf } from '../../../core/reading/decompress.js';
import { isFile, isFolder } from '../../../core/reading/files.js';
import { unreadableFileError } from '../../../core/reading/read-error.js';
import { filesOfOneRun, type HistoryChoice, historyAmong } from './choose-history.js';
import { type CandidateFile, JEPSEN_LINKS, runsAmong } from './runs.js';
import { type ByteSource, fileSource, standardInput } from './source.js';

/** Levels of sub-folders that are searched. */
const DEPTH = 6;

/** One name on the command line. */
interface Target {
  readonly name: string;
  /** The file itself, or all files below the folder. */
  readonly files: readonly CandidateFile[];
}

/**
 * Finds the files of one run's history from what the user typed: files, a folder, an archive, or `-` for standard
 * input. It reports every skipped file to `choice.note`.
 *
 * @throws AssayError `not-found` or `bad-file`, with what was found instead
 */
export async function findHistory(
  names: readonly string[],
  choice: HistoryChoice = {},
): Promise<readonly ByteSource[]> {
  if (names.length === 0) throw new AssayError('bad-argument', 'no history was given', 'Name a file or a folder.');
  // Skip dangling `latest` and `current` links. A shell's `store/*` names a run by its folder and by these links, which
  // may dangle in a copied store.
  const isBrokenLink = (name: string) => JEPSEN_LINKS.includes(basename(name)) && isEntry(name) && !isFolder(name);
  const broken = names.every(isBrokenLink) ? [] : names.filter(isBrokenLink);
  for (const name of broken) choice.note?.(`skipped ${name}, which is not a link to an existing folder`);
  const seen = new Set<string>();
  const targets = names.filter((name) => !broken.includes(name)).map((name) => targetOf(name, seen, choice));
  const all = targets.flatMap(({ files }) => files);
  const chosen: CandidateFile[] = [];
  if (targets.length > 1 && runsAmong(all).length > 0) chosen.push(...(await filesOfOneRun(all, choice)));
  else {
    for (const { name, files } of targets) {
      if (files.length === 0 && targets.length > 1)
        choice.note?.(`skipped ${name}, which has no additional file to check`);
      else chosen.push(...(files[0]?.named ? files : await historyAmong(files, name, choice)));
    }
  }
  const found: CandidateFile[] = [];
  for (const file of chosen) found.push(...(file.named ? await opened(file, choice) : [file]));
  const hasArchives = found.some((file) => !chosen.includes(file));
  if (!hasArchives || chosen.length === 1) return found;
  return filesOfOneRun(
    found.map((file) => ({ ...file, named: true })),
    choice,
  );
}

/** @param seen the paths of the files and folders that were found before. They are left out. */
function targetOf(name: string, seen: Set<string>, choice: HistoryChoice): Target {
  if (name === '-') {
    const isNew = seen.size < seen.add(name).size;
    return { name, files: isNew ? [{ ...standardInput(), path: name, named: true }] : [] };
  }
  try {
    if (isFolder(name)) return { name, files: filesBelow(name, seen, choice) };
    return { name, files: fileOnce(name, seen).map((file) => ({ ...file, named: true })) };
  } catch (error) {
    throw unreadableFileError(name, error);
  }
}

/** The file itself, or the history that it contains if it is an archive. */
async function opened(file: CandidateFile, choice: HistoryChoice): Promise<readonly CandidateFile[]> {
  try {
    const kind = archiveKind(await headOf(file.bytes()));
    if (kind === undefined) return [file];
    const { filesOfArchive } = await import('./archives.js');
    const entries = await filesOfArchive(file, kind, Number.isFinite(file.size) ? file.name : undefined);
    const inside = entries.map((entry) => ({
      ...entry,
      name: `${file.name}:${entry.name}`,
      path: `${file.path}:/${entry.name.replace(/^(\.?\/)+/, '')}`,
    }));
    return await historyAmong(inside, file.name, choice);
  } catch (error) {
    throw unreadableFileError(file.name, error);
  }
}

/**
 * Lists the files below a folder. Links are followed last, so that a file with several paths is listed under its real
 * name.
 */
function filesBelow(top: string, seen: Set<string>, { note }: HistoryChoice): CandidateFile[] {
  const files: CandidateFile[] = [];
  const links: (readonly [path: string, depth: number])[] = [];
  let tooDeep: string | undefined;
  const search = (folder: string, depth: number): void => {
    if (depth > DEPTH) tooDeep ??= folder;
    if (depth > DEPTH || seen.size === seen.add(realPath(folder)).size) return;
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const path = join(folder, entry.name);
      if (entry.isSymbolicLink()) links.push([path, depth + 1]);
      else if (entry.isDirectory()) search(path, depth + 1);
      else if (entry.isFile()) files.push(...fileOnce(path, seen));
    }
  };
  search(top, 0);
  for (const [path, depth] of links) {
    // Skip links to an ancestor folder, which would lead to the other runs of a store.
    if (isFolder(path) && !`${realPath(top)}/`.startsWith(`${realPath(path)}/`.replace('//', '/'))) search(path, depth);
    else if (isFile(path)) files.push(...fileOnce(path, seen));
  }
  if (tooDeep !== undefined) note?.(`did not search more than ${DEPTH} folders deep, as in ${tooDeep}`);
  return files;
}

function fileOnce(name: string, seen: Set<string>): CandidateFile[] {
  // Resolve links in the folder only. The file keeps its own name even if it is a link, because the name says what it
  // holds.
  const path = `${realPath(dirname(name))}/${basename(name)}`;
  return seen.size < seen.add(path).size ? [{ ...fileSource(name), path }] : [];
}

const realPath = (path: string): string => realpathSync(path).replaceAll(sep, '/');
const isEntry = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false }) !== undefined;
