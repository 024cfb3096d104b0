import { dirname } from 'node:path';
import type { HistoryFormat } from '../../../checkers/importers/formats.js';
import { count } from '../../../core/kernel/count.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { headOf } from '../../../core/reading/decompress.js';
import {
  type CandidateFile,
  CLIENT_OPERATIONS_FILE,
  CLIENT_WATCHES_FILE,
  folderOf,
  HISTORY_FILE_FORMS,
  nameOf,
  type RunHistoryFiles,
  runsAmong,
} from './runs.js';

export interface HistoryChoice {
  /** The format that the user named. Of a run's files, one in this format is preferred. */
  readonly format?: HistoryFormat;
  /** Receives a sentence about the files that are not read. */
  readonly note?: (text: string) => void;
}

const FORMS_IN: Partial<Record<HistoryFormat, readonly string[]>> = {
  'jepsen-edn': ['history.edn'],
  'jepsen-log': ['history.txt', 'jepsen.log'],
};
const MAY_BE_A_HISTORY = /\.(edn|json|ndjson|jsonl|txt|log)$/;
const HOLDS_RECORDS = /\.(edn|json|ndjson|jsonl)$/;
/** Matches files that tools store next to histories, and that are not histories themselves. */
const IS_NONE = /^(results|test|config|options|package|run|trace|watch|kv)\b|^(README|LICENSE|\._)/i;
const ARCHIVE = /\.(tar|tgz|zip)$/;
/** Matches the name of a folder that belongs to one client. */
const OF_A_CLIENT = /client|worker|process/i;
/** Only files up to this many bytes are tested for being empty. */
const SMALL = 256;
/** How many names a sentence lists at most. */
const LISTED = 8;

/**
 * Chooses the files with the history of one run from all files of a folder or an archive. A run may store its history
 * in several files with the same content, or in one file for each client or key.
 *
 * @throws AssayError `bad-file` if there is no history, or more than one run
 */
export async function historyAmong(
  files: readonly CandidateFile[],
  where: string,
  choice: HistoryChoice,
): Promise<readonly CandidateFile[]> {
  const [run, ...others] = usedRuns(files);
  if (run !== undefined && others.length > 0) throw severalRuns(where, [run, ...others]);
  const unnamed = files.filter(({ path, size }) => size > 0 && isNamedLike(MAY_BE_A_HISTORY, path));
  // If history.edn is empty and exactly one other file holds records, that file is the history.
  const isOther =
    run === undefined || (isBlank(run) && unnamed.length === 1 && isNamedLike(HOLDS_RECORDS, unnamed[0]?.path));
  const watches = files.filter(
    ({ path }) => nameOf(path) === CLIENT_WATCHES_FILE && OF_A_CLIENT.test(nameOf(folderOf(path))),
  );
  if (run === undefined && unnamed.length <= 1 && watches.length > 0)
    return noted([...unnamed, ...watches], files, choice);
  if (isOther && unnamed.length !== 1) throw noHistory(where, unnamed, files);
  return noted(isOther ? unnamed : await filesOfRun(run, choice), files, choice);
}

/**
 * Chooses the files to join from several files and folders that the user named, for example with a shell's `*`. The
 * other files in a run's folder are left out: they hold the same history in other formats, or none.
 *
 * @throws AssayError `bad-file` if they belong to several runs
 */
export async function filesOfOneRun(
  files: readonly CandidateFile[],
  choice: HistoryChoice,
): Promise<readonly CandidateFile[]> {
  const runs = usedRuns(files);
  if (runs.length > 1 && !runs.every(({ folder }) => OF_A_CLIENT.test(nameOf(folder)))) {
    throw severalRuns('The command line', runs);
  }
  const chosen: CandidateFile[] = [];
  for (const run of runs) chosen.push(...(await filesOfRun(run, choice)));
  const isFurther = ({ path, named }: CandidateFile) => {
    if (!named || [...HISTORY_FILE_FORMS, CLIENT_OPERATIONS_FILE].includes(nameOf(path))) return false;
    const run = runs.find(({ folder }) => path.startsWith(`${folder}/`));
    return run === undefined || (isNamedLike(HOLDS_RECORDS, path) && folderOf(path) !== run.folder);
  };
  return noted(
    [...chosen, ...files.filter((file) => !chosen.some(({ path }) => path === file.path) && isFurther(file))],
    files,
    choice,
  );
}

/** The runs among the files. Runs with only empty files count only if there is no other run. */
function usedRuns(files: readonly CandidateFile[]): readonly RunHistoryFiles[] {
  const runs = runsAmong(files);
  return runs.every(isBlank) ? runs : runs.filter((run) => !isBlank(run));
}

const isBlank = ({ files }: RunHistoryFiles): boolean => files.every(({ size }) => size === 0);

async function filesOfRun(
  { kind, files }: RunHistoryFiles,
  { format, note }: HistoryChoice,
): Promise<readonly CandidateFile[]> {
  if (kind === 'clients') return files;
  if (kind === 'keys') {
    const keyed = files.map((file) => ({ ...file, key: nameOf(folderOf(file.path)) }));
    note?.(
      `checked only ${keyed.length === 1 ? `the key ${keyed[0]?.key}` : count(keyed.length, 'key')} in independent/; the history of the whole run is in the parent folder`,
    );
    return keyed.length === 1 ? files : keyed;
  }
  const wanted = files.filter(({ path }) => format !== undefined && FORMS_IN[format]?.includes(nameOf(path)));
  const forms = wanted.length > 0 ? wanted : files;
  // Use the first form that is not empty. A run that crashed leaves its history.edn empty, but its log has the
  // operations.
  const log = files.find(({ path }) => nameOf(path) === 'jepsen.log');
  for (const file of forms) if (!(await isEmpty(file))) return [{ ...file, ...(log && { log }) }];
  return forms.slice(0, 1);
}

async function isEmpty({ size, bytes }: CandidateFile): Promise<boolean> {
  return size <= SMALL && /^[\s[\]()]*(nil\s*)?$/.test(new TextDecoder().decode(await headOf(bytes())));
}

function isNamedLike(pattern: RegExp, path = ''): boolean {
  return pattern.test(nameOf(path)) && !IS_NONE.test(nameOf(path));
}

/**
 * Returns `chosen`, and notes which other files are not read. The note lists possible histories first, and names a
 * folder instead of its files.
 */
function noted(
  chosen: readonly CandidateFile[],
  all: readonly CandidateFile[],
  { note }: HistoryChoice,
): readonly CandidateFile[] {
  const read = new Set(chosen.map(({ path }) => path));
  const others = all.filter(({ path }) => !read.has(path));
  if (others.length === 0) return chosen;
  const top = commonFolder(all);
  const holdsChosen = (folder: string) => chosen.some(({ path }) => path.startsWith(`${top}/${folder}/`));
  const shown = ({ path }: CandidateFile) => {
    const parts = path.slice(top.length + 1).split('/');
    const last = parts.findIndex((_, index) => !holdsChosen(parts.slice(0, index + 1).join('/')));
    return parts.slice(0, last + 1).join('/') + (last < parts.length - 1 ? '/' : '');
  };
  const rank = ({ path }: CandidateFile) =>
    isNamedLike(HOLDS_RECORDS, path) ? 0 : MAY_BE_A_HISTORY.test(nameOf(path)) ? 1 : 2;
  const names = new Set(others.sort((left, right) => rank(left) - rank(right)).map(shown));
  note?.(`did not read ${count(others.length, 'other file')}: ${listed([...names])}`);
  return chosen;
}

function commonFolder(files: readonly CandidateFile[]): string {
  let folder = folderOf(files[0]?.path ?? '');
  for (const { path } of files) while (folder !== '' && !path.startsWith(`${folder}/`)) folder = folderOf(folder);
  return folder;
}

function listed(names: readonly string[]): string {
  return `${names.slice(0, LISTED).join(', ')}${names.length > LISTED ? ', …' : ''}`;
}

function noHistory(where: string, unnamed: readonly CandidateFile[], all: readonly CandidateFile[]): AssayError {
  if (unnamed.length > 0) {
    return new AssayError(
      'bad-file',
      `${where} holds ${unnamed.length} files that may be histories: ${listed(unnamed.map(({ name }) => name))}`,
      'Name one of them, or all files of one run: assay check client-1.json client-2.json',
    );
  }
  const archive = all.find(({ path }) => ARCHIVE.test(nameOf(path)));
  return new AssayError(
    'bad-file',
    `${where} holds no history`,
    archive === undefined
      ? `Assay finds ${HISTORY_FILE_FORMS.join(', ')} and client-*/${CLIENT_OPERATIONS_FILE}. If the history has another name, pass the path of its file.`
      : `Assay does not open an archive within a folder or another archive. Pass ${archive.name} directly, after extracting it if necessary.`,
  );
}

function severalRuns(where: string, runs: readonly RunHistoryFiles[]): AssayError {
  // Suggest the newest run. Run folders are named by time, so it has the greatest name.
  const { kind, files } = runs.reduce((newest, run) => (nameOf(run.folder) > nameOf(newest.folder) ? run : newest));
  const folder = dirname(files[0]?.name ?? '');
  const isPacked = files[0]?.path.includes(':/', 3);
  return new AssayError(
    'bad-file',
    `${where} holds the histories of ${runs.length} runs`,
    isPacked
      ? 'Check one run at a time: extract the archive, and name the folder of a run.'
      : `Check one run at a time: assay check ${kind === 'forms' ? folder : dirname(folder)}`,
  );
}
