import { accessSync, constants, existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { AssayError } from '../../core/kernel/errors.js';
import { lookUp } from '../../core/kernel/maps.js';
import { isFile, isFolder, makeFolder } from '../../core/reading/files.js';
import { readText } from '../../core/reading/read-text.js';
import { type Bug, bugFileSchema, type Nights, nightsFileSchema } from './bugs.js';
import { parseEditedJson, refuseConflict } from './edited-json.js';
import { guardSpace, writeFileAside } from './results.js';
import { readScheduleFile, type ScheduledRun, scheduleText } from './schedule-file.js';

/** Assay never writes a reason, so it may be kept in git while a CI cache has the other files. */
export const BUG_FILES = { nights: 'nights.json', bug: 'bug.json', reason: 'reason.txt' } as const;

/** The name of the folder's copy in a campaign's folder. */
export const BUGS_COPY = 'bugs';

const OWN_SCHEDULE = /^[\da-f]{8}\.schedule\.json(\.tmp)?$/;

/** What a folder of bugs holds. */
export interface BugFolder {
  /** As the user gave it. */
  readonly path: string;
  readonly bugs: readonly Bug[];
  /** By the name of their file, which is a hash of their first text. */
  readonly schedules: ReadonlyMap<string, ScheduledRun>;
  /** Undefined before the first night. */
  readonly history: Nights | undefined;
}

/** Whether the path is a folder of bugs, or one bug in it. */
export function isBugFolder(path: string): boolean {
  if (!isFolder(path)) return false;
  return isFile(join(path, BUG_FILES.nights)) || isBug(path) || namesIn(path).length > 0;
}

/**
 * Reads all bugs. A folder that does not exist has none.
 *
 * @throws AssayError `bad-argument`, or `bad-file` with the file and the line
 */
export async function readBugFolder(path: string): Promise<BugFolder> {
  if (path === '' || (existsSync(path) && !isFolder(path)))
    throw new AssayError(
      'bad-argument',
      `--bugs needs a folder, and "${path}" is not a folder`,
      'To pass a file of known failures, use --known.',
    );
  if (isBug(path))
    throw new AssayError(
      'bad-argument',
      `${path} is a single bug, not a folder of bugs`,
      'Pass its parent folder to --bugs.',
    );
  return await read(path, existsSync(path) ? namesIn(path) : []);
}

/** As {@link readBugFolder}, but the path may also be that of one bug. */
export function readBugs(path: string): Promise<BugFolder> {
  return isBug(path) ? read(join(path, '..'), [basename(resolve(path))]) : readBugFolder(path);
}

/** Creates the folder. @throws AssayError if it cannot be written */
export function requireWritable(path: string): void {
  guarded(path, () => {
    makeFolder(path);
    accessSync(path, constants.W_OK);
  });
}

/**
 * Writes the files that have changed. Each is replaced at once, and a schedule exists for as long as an entry names it.
 * So the folder is readable wherever this stops.
 *
 * @throws AssayError if the folder cannot be written
 */
export function writeBugFolder({ path, bugs, schedules, history }: BugFolder): void {
  guarded(path, () => {
    makeFolder(path);
    // New entries come first: one may have been split from an older one.
    const isOld = ({ name }: Bug) => Number(isBug(join(path, name)));
    for (const { name, reason: _, ...bug } of bugs.toSorted((left, right) => isOld(left) - isOld(right))) {
      const folder = join(path, name);
      const files = bug.schedules.map(({ file }) => file);
      makeFolder(folder);
      for (const file of files)
        if (!isFile(join(folder, file))) replace(join(folder, file), scheduleText(lookUp(schedules, file)));
      replace(join(folder, BUG_FILES.bug), asJson(bugFileSchema.parse({ format: 1, ...bug })));
      for (const file of readdirSync(folder))
        if (OWN_SCHEDULE.test(file) && !files.includes(file)) rmSync(join(folder, file));
    }
    if (history) replace(join(path, BUG_FILES.nights), asJson(nightsFileSchema.parse({ format: 1, ...history })));
  });
}

async function read(path: string, names: readonly string[]): Promise<BugFolder> {
  const bugs = names.map((name) => readBug(join(path, name)));
  bugs.sort((left, right) => left.firstSeen.at.localeCompare(right.firstSeen.at));
  const schedules = new Map<string, ScheduledRun>();
  for (const { name, schedules: own } of bugs)
    for (const { file } of own) schedules.set(file, await readScheduleFile(join(path, name, file)));
  const file = join(path, BUG_FILES.nights);
  const words = {
    what: 'a list of nights',
    wayOut: 'Restore the file, or delete it. The stored bugs are kept either way.',
  };
  const history = isFile(file) ? parseEditedJson(file, readText(file), nightsFileSchema, words) : undefined;
  return { path, bugs, schedules, history };
}

function readBug(folder: string): Bug {
  const [file, reasonFile] = [join(folder, BUG_FILES.bug), join(folder, BUG_FILES.reason)];
  const wayOut = `Restore the file, or delete ${dirname(file)} to forget the bug. To accept the bug as known, write a reason into ${reasonFile}.`;
  const { format: _, ...bug } = parseEditedJson(file, readText(file), bugFileSchema, { what: 'a bug', wayOut });
  const reason = isFile(reasonFile) ? readText(reasonFile) : '';
  refuseConflict(reasonFile, reason);
  return { ...bug, name: basename(folder), reason: reason.trim().replace(/\s+/g, ' ') || undefined };
}

function guarded(path: string, write: () => void): void {
  guardSpace(path, write, '--bugs');
}

function isBug(path: string): boolean {
  return isFile(join(path, BUG_FILES.bug));
}

function namesIn(path: string): string[] {
  return readdirSync(path)
    .filter((name) => isBug(join(path, name)))
    .sort();
}

function replace(file: string, text: string): void {
  if (!isFile(file) || readFileSync(file, 'utf8') !== text) writeFileAside(file, text, { flush: true });
}

function asJson(content: object): string {
  return `${JSON.stringify(content, null, 2)}\n`;
}
