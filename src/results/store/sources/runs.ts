import { groupBy } from '../../../core/kernel/maps.js';
import type { ByteSource } from './source.js';

/** A file that may hold a history. */
export interface CandidateFile extends ByteSource {
  /** Where the file really is: absolute, with `/` between the folders and without links. */
  readonly path: string;
  /** Whether the user named the file itself, not a folder or an archive that holds it. */
  readonly named?: boolean;
}

/** The files in which one run stored its history. */
export interface RunHistoryFiles {
  readonly folder: string;
  /**
   * `forms`: each file holds the whole history, the most detailed comes first. `clients`: one file for each client.
   * `keys`: one file for each key.
   */
  readonly kind: 'forms' | 'clients' | 'keys';
  readonly files: readonly CandidateFile[];
}

/** Files in which tools store a run's history, most detailed first. A run may have several of them. */
export const HISTORY_FILE_FORMS = ['history.ndjson', 'history.edn', 'history.txt', 'jepsen.log'];
/** The file with the operations of one client of etcd's robustness tests. Each client has its own folder. */
export const CLIENT_OPERATIONS_FILE = 'operations.json';
/** The file with the watches of the same client. */
export const CLIENT_WATCHES_FILE = 'watch.json';
/** Files that only the top folder of a run has. */
const MARKS_OF_A_RUN = ['jepsen.log', 'test.jepsen', 'test.fressian', 'run.json'];
/** Jepsen's folder that repeats a run's history key by key. */
const KEYS = 'independent';
/** Jepsen's links to a run. Copying or packing a store often turns them into folders. */
export const JEPSEN_LINKS = ['latest', 'current'];
const PACKED = /\.(gz|zst|xz|bz2|lz4)$/;

/** Groups the files into runs. A folder that duplicates a run, or part of one, does not count as a run. */
export function runsAmong(files: readonly CandidateFile[]): RunHistoryFiles[] {
  const marked = new Set(files.filter((file) => MARKS_OF_A_RUN.includes(nameOf(file.path))).map(folderOfFile));
  const forms = groupBy(
    HISTORY_FILE_FORMS.flatMap((form) => files.filter(({ path }) => nameOf(path) === form)),
    folderOfFile,
  );
  const holdsParts = (folder: string) =>
    nameOf(folder) === KEYS ? forms.has(folderOf(folder)) : marked.has(folder) && forms.has(folder);
  const isKey = (folder: string) => !marked.has(folder) && nameOf(folderOf(folder)) === KEYS;
  const own = [...forms].filter(([folder]) => marked.has(folder) || !foldersAbove(folder).some(holdsParts));
  const whole = new Map(own.filter(([folder]) => !isKey(folder)));
  const keys = own.filter(([folder]) => isKey(folder));
  const runs = (kind: RunHistoryFiles['kind'], found: Iterable<readonly [string, readonly CandidateFile[]]>) =>
    [...found].map(([folder, inside]): RunHistoryFiles => ({ folder, kind, files: inside }));
  const keyed = new Set([...forms.keys()].filter(isKey).map((folder) => folderOf(folderOf(folder))));
  const allResults = groupBy(
    files.filter(({ path }) => nameOf(path) === 'results.edn'),
    folderOfFile,
  );
  const withNeighbours = ([folder, inside]: readonly [string, CandidateFile[]]) => {
    const [results] = allResults.get(folder) ?? [];
    const beside = { ...(keyed.has(folder) && { hasKeys: true }), ...(results && { results }) };
    return [folder, keyed.has(folder) || results ? inside.map((file) => ({ ...file, ...beside })) : inside] as const;
  };
  const twoUp = (file: CandidateFile) => folderOf(folderOfFile(file));
  const ofKeys = keys.flatMap(([, inside]) => inside.slice(0, 1));
  const ofClients = files.filter((file) => nameOf(file.path) === CLIENT_OPERATIONS_FILE && !whole.has(twoUp(file)));
  const reports = new Set(ofClients.map(twoUp));
  const watches = files.filter((file) => nameOf(file.path) === CLIENT_WATCHES_FILE && reports.has(twoUp(file)));
  return withoutCopies([
    ...runs('forms', [...whole].map(withNeighbours)),
    ...runs('keys', groupBy(ofKeys, twoUp)),
    ...runs('clients', groupBy([...ofClients, ...watches], twoUp)),
  ]);
}

/** Drops each `latest` and `current` whose files have the same names and sizes as those of another run. */
function withoutCopies(runs: readonly RunHistoryFiles[]): RunHistoryFiles[] {
  const isLink = ({ folder }: RunHistoryFiles) => JEPSEN_LINKS.includes(nameOf(folder));
  const shape = ({ files }: RunHistoryFiles) => files.map(({ path, size }) => `${nameOf(path)} ${size}`).join();
  const kept = runs.filter((run) => !isLink(run));
  for (const link of runs.filter(isLink)) if (!kept.some((run) => shape(run) === shape(link))) kept.push(link);
  return kept;
}

function foldersAbove(path: string): string[] {
  const folders: string[] = [];
  for (let folder = folderOf(path); folder !== ''; folder = folderOf(folder)) folders.push(folder);
  return folders;
}

const folderOfFile = ({ path }: CandidateFile): string => folderOf(path);

export function folderOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')));
}

/** The last part of a path, without the suffix of a compressed file. */
export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1).replace(PACKED, '');
}
