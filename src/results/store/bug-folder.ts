import { createHash } from 'node:crypto';
import { accessSync, constants, existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { AssayError } from '../../core/kernel/errors.js';
import { getOrThrow, groupBy } from '../../core/kernel/maps.js';
import { lossyTextOf } from '../../core/reading/encoding.js';
import { isFile, isFolder, makeFolder } from '../../core/reading/files.js';
import { readText } from '../../core/reading/read-text.js';
import { type Bug, type BugSchedule, bugFileSchema, type NightlyHistory, nightsFileSchema } from './bugs.js';
import { parseEditedJson, refuseMergeConflict } from './edited-json.js';
import { FORMATS } from './formats.js';
import { withWriteErrors, writeFileAtomically } from './results.js';
import { readScheduleFile, type ScheduledRun, scheduleText } from './schedule-file.js';

/** Assay never writes a reason or the confirmation of a fix, so they may be kept in git while a CI cache has the other files. */
export const BUG_FILES = {
  nights: 'nights.json',
  bug: 'bug.json',
  reason: 'reason.txt',
  confirmation: 'fix.txt',
} as const;

/** The name of the folder's copy in a campaign's folder. */
export const BUGS_COPY_FOLDER = 'bugs';

const OWN_SCHEDULE = /^[\da-f]{8}\.schedule\.json(\.tmp)?$/;

/** How deep users may sort their bugs into folders. The limit also ends a circle of links. */
const MOST_LEVELS = 4;

/** What a folder of bugs holds. */
export interface BugFolder {
  /** As the user gave it. */
  readonly path: string;
  readonly bugs: readonly Bug[];
  /** By the name of their file, which is a hash of their first text. */
  readonly schedules: ReadonlyMap<string, ScheduledRun>;
  /** Undefined before the first night. */
  readonly history: NightlyHistory | undefined;
  /** The names of the last night's bugs that are no longer there. */
  readonly missing?: readonly string[];
  /** Whether its files still have a former name of the system. */
  readonly isRenamed?: boolean | undefined;
}

/** The subfolder of a bug in this folder of bugs. */
export function pathOfBug(folder: string, { group = '', name }: Pick<Bug, 'group' | 'name'>): string {
  return join(folder, group, name);
}

/** What is played for this schedule of a bug. */
export function runOfBug({ schedules }: BugFolder, { file, migrated }: BugSchedule): ScheduledRun {
  return getOrThrow(schedules, migrated ?? file);
}

/** The name of a schedule's file, from its first text. */
export function nameOfSchedule(text: string): string {
  return `${createHash('sha256').update(text).digest('hex').slice(0, 8)}.schedule.json`;
}

/** Whether the path is a folder of bugs, or one bug in it. */
export function isBugFolder(path: string): boolean {
  if (!isFolder(path)) return false;
  return isFile(join(path, BUG_FILES.nights)) || isBug(path) || bugsIn(path).length > 0;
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
  const folder = await read(path, existsSync(path) ? bugsIn(path) : []);
  const named = Object.keys(folder.history?.nights.at(-1)?.states ?? {});
  const missing = named.filter((name) => folder.bugs.every((bug) => bug.name !== name));
  return missing.length > 0 ? { ...folder, missing } : folder;
}

/** As {@link readBugFolder}, but the path may also be that of one bug. */
export function readBugs(path: string): Promise<BugFolder> {
  if (!isBug(path)) return readBugFolder(path);
  const above = Array.from({ length: MOST_LEVELS }, (_, level) => join(path, '../'.repeat(level), '..'));
  const folder = above.find((each) => isFile(join(each, BUG_FILES.nights))) ?? join(path, '..');
  return read(folder, [relative(folder, path)]);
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
export function writeBugFolder({ path, bugs, schedules, history, isRenamed }: BugFolder): void {
  guarded(path, () => {
    makeFolder(path);
    // New entries come first: one may have been split from an older one.
    const isOld = (bug: Bug) => Number(isBug(pathOfBug(path, bug)));
    for (const { name, group, reason: _, confirmation: __, ...bug } of bugs.toSorted(
      (left, right) => isOld(left) - isOld(right),
    )) {
      const folder = pathOfBug(path, { name, group });
      const files = bug.schedules.flatMap(filesOf);
      makeFolder(folder);
      for (const file of files)
        if (isRenamed || !isFile(join(folder, file)))
          replace(join(folder, file), scheduleText(getOrThrow(schedules, file)));
      replace(join(folder, BUG_FILES.bug), asJson(bugFileSchema.parse({ format: FORMATS.bugs, ...bug })));
      for (const file of readdirSync(folder))
        if (OWN_SCHEDULE.test(file) && !files.includes(file)) rmSync(join(folder, file));
    }
    if (history)
      replace(join(path, BUG_FILES.nights), asJson(nightsFileSchema.parse({ format: FORMATS.bugs, ...history })));
  });
}

/** Deletes a bug, unless the user has written into its folder. @throws AssayError if that fails */
export function removeBug(path: string, name: string): void {
  const folder = join(path, name);
  guarded(path, () => {
    if (!isBug(folder) || readdirSync(folder).some((file) => file !== BUG_FILES.bug && !OWN_SCHEDULE.test(file)))
      return;
    // Without this file the folder is no bug, so it is readable wherever this stops.
    rmSync(join(folder, BUG_FILES.bug));
    rmSync(folder, { recursive: true });
  });
}

async function read(path: string, subfolders: readonly string[]): Promise<BugFolder> {
  const copies = subfolders.map(
    (each): Bug => ({ ...readBug(join(path, each)), ...(dirname(each) !== '.' && { group: dirname(each) }) }),
  );
  const bugs = [...groupBy(copies, ({ name }) => name).values()].map((alike) => alike.reduce(newerCopy));
  bugs.sort((left, right) => left.firstSeen.at.localeCompare(right.firstSeen.at));
  const schedules = new Map<string, ScheduledRun>();
  for (const bug of bugs)
    for (const file of bug.schedules.flatMap(filesOf))
      schedules.set(file, await readScheduleFile(join(pathOfBug(path, bug), file)));
  const file = join(path, BUG_FILES.nights);
  const words = {
    kind: 'bugs' as const,
    what: 'a list of nights',
    wayOut: 'Restore the file, or delete it. The stored bugs are kept either way.',
  };
  const history = isFile(file) ? parseEditedJson(file, readText(file), nightsFileSchema, words) : undefined;
  return { path, bugs, schedules, history };
}

/** A cache of CI brings a bug back to the folder from which the user has moved it. The user's files count in either copy. */
function newerCopy(one: Bug, other: Bug): Bug {
  const changedAt = ({ fixed, lastSeen }: Bug): string => (fixed ?? lastSeen).at;
  const [newer, older] = changedAt(one) >= changedAt(other) ? [one, other] : [other, one];
  return { ...newer, reason: newer.reason ?? older.reason, confirmation: newer.confirmation ?? older.confirmation };
}

function readBug(folder: string): Bug {
  const [file, reasonFile] = [join(folder, BUG_FILES.bug), join(folder, BUG_FILES.reason)];
  const wayOut = `Restore the file, or delete ${dirname(file)} to forget the bug. To accept the bug as known, write a reason into ${reasonFile}.`;
  const { format: _, ...bug } = parseEditedJson(file, readText(file), bugFileSchema, {
    kind: 'bugs',
    what: 'a bug',
    wayOut,
  });
  return {
    ...bug,
    name: basename(folder),
    reason: readNote(reasonFile),
    confirmation: readNote(join(folder, BUG_FILES.confirmation)),
  };
}

/** Undefined if the file is missing or empty. */
function readNote(file: string): string | undefined {
  const text = isFile(file) ? readText(file, lossyTextOf) : '';
  refuseMergeConflict(file, text);
  return text.trim().replace(/\s+/g, ' ') || undefined;
}

function filesOf({ file, migrated }: BugSchedule): string[] {
  return migrated ? [file, migrated] : [file];
}

function guarded(path: string, write: () => void): void {
  withWriteErrors(path, write, '--bugs');
}

function isBug(path: string): boolean {
  return isFile(join(path, BUG_FILES.bug));
}

/** The subfolders that are bugs. One with its own list of nights is another folder of bugs, such as a campaign's copy. */
function bugsIn(path: string, levels = MOST_LEVELS): string[] {
  return readdirSync(path)
    .sort()
    .flatMap((name) => {
      const inner = join(path, name);
      if (isBug(inner)) return name;
      const isGroup =
        levels > 1 &&
        !/^(\.|node_modules$|lost\+found$)/.test(name) &&
        isFolder(inner) &&
        !isFile(join(inner, BUG_FILES.nights));
      return isGroup ? bugsIn(inner, levels - 1).map((each) => join(name, each)) : [];
    });
}

function replace(file: string, text: string): void {
  if (!isFile(file) || readFileSync(file, 'utf8') !== text) writeFileAtomically(file, text, { flush: true });
}

function asJson(content: object): string {
  return `${JSON.stringify(content, null, 2)}\n`;
}
