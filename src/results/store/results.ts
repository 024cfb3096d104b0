import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { WriteBuffer } from '../../core/kernel/write-buffer.js';
import { isFile, makeFolder } from '../../core/reading/files.js';
import { COMPRESSED_SUFFIX, RUN_RECORD_FILE } from '../../core/reading/recorded-file.js';
import { readRecordFile } from './parse-record.js';
import type { RunRecord } from './run-record.js';
import { storedRunSchema } from './upgrade/run.js';

export { HISTORY_FILE, RUN_RECORD_FILE, TRACE_FILE } from '../../core/reading/recorded-file.js';

const CAMPAIGN_FILE = 'campaign.json';
/** Older versions stored a hunt or an exploration only in these files. Assay reads them, and writes neither. */
export const HUNT_FILE = 'hunt.json';
export const EXPLORATION_FILE = 'exploration.json';
const EXAMPLE_FILE = 'example.txt';
export const REPORT_FILE = 'report.html';

/** Marks a folder as in use. This works because any folder with a `.tmp` file counts as unfinished. */
const IN_USE_FILE = 'in-use.tmp';

/** Formats a time as `20261123T140501`. Every folder's name begins with this, so that folders sort by time. */
export function timeStamp(time: Date): string {
  return time.toISOString().replace(/[-:]/g, '').slice(0, 15);
}

/** One run's folder. */
export class RunFolder {
  constructor(readonly path: string) {}

  get id(): string {
    return basename(this.path);
  }

  file(name: string): string {
    return join(this.path, name);
  }

  /**
   * Writes to a temporary file and renames it, so that a reader never sees half a record.
   *
   * @throws AssayError `no-space` when the disk is full
   */
  writeRecord(record: RunRecord): void {
    this.write(RUN_RECORD_FILE, `${JSON.stringify(record, null, 2)}\n`);
  }

  write(name: string, text: string): void {
    withWriteErrors(this.path, () => writeFileAtomically(this.file(name), text));
  }

  /** Keeps `assay serve` and `assay clean` from deleting the folder during `work`, even if its record says that it is finished. */
  async whileInUse<Result>(work: () => Promise<Result>): Promise<Result> {
    this.write(IN_USE_FILE, '');
    try {
      return await work();
    } finally {
      this.remove(IN_USE_FILE);
    }
  }

  /** Removes a file, whether it is compressed or not. */
  remove(name: string): void {
    for (const file of [name, name + COMPRESSED_SUFFIX]) rmSync(this.file(file), { force: true });
  }

  /** @throws AssayError `not-found` or `bad-file` */
  async readRecord(): Promise<RunRecord> {
    return readRun(this.path);
  }
}

/** Reads the record in a run's folder. @throws AssayError `not-found` or `bad-file` */
export function readRun(folder: string): RunRecord {
  const file = join(folder, RUN_RECORD_FILE);
  if (!isFile(file)) throw new AssayError('not-found', `${folder} holds no run: there is no ${file}`, LIST_RUNS);
  return readRecordFile(file, storedRunSchema, { kind: 'run', what: 'a run record', wayOut: LIST_RUNS });
}

const LIST_RUNS = '`assay serve` lists all runs.';

/** What a folder of the store can hold: a run, a campaign, a hunt. */
export interface ResultKind {
  readonly noun: string;
  /** The file that marks such a folder. */
  readonly file: string;
  /** A campaign with this profile is of the kind too, without that file. */
  readonly profile?: string;
  /** The command that makes one. */
  readonly command: string;
}

const RUNS: ResultKind = { noun: 'run', file: RUN_RECORD_FILE, command: 'run' };

function isOfKind(folder: string, { file, profile }: ResultKind): boolean {
  if (existsSync(join(folder, file))) return true;
  const record = join(folder, CAMPAIGN_FILE);
  if (profile === undefined || !existsSync(record)) return false;
  // A damaged record counts, so that it is reported, and `latest` does not silently mean an older campaign.
  return (tryOrUndefined(() => JSON.parse(readFileSync(record, 'utf8')).profile) ?? profile) === profile;
}

/** The folder of all results: a sub-folder for each run and campaign, and `latest`, a link to the newest. */
export class ResultsStore {
  readonly path: string;

  constructor(path: string) {
    this.path = resolve(path);
  }

  /** Creates the results folder, unless it exists. */
  prepare(): void {
    withWriteErrors(this.path, () => makeFolder(this.path));
  }

  /**
   * Creates the folder of a new run. If the name is taken, it adds a number, so that two harnesses never share a
   * folder.
   */
  create(name: string): RunFolder {
    this.prepare();
    return withWriteErrors(this.path, () => {
      for (let attempt = 1; ; attempt++) {
        const path = join(this.path, attempt === 1 ? name : `${name}-${attempt}`);
        try {
          mkdirSync(path);
        } catch (error) {
          if (isCode(error, 'EEXIST')) continue;
          throw error;
        }
        this.linkLatest(path);
        return new RunFolder(path);
      }
    });
  }

  /** Names of all folders, oldest first. */
  names(): string[] {
    if (!existsSync(this.path)) return [];
    return readdirSync(this.path, { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map((entry) => entry.name)
      .sort();
  }

  /**
   * Opens a run, or a result of another kind, by its id, a unique prefix of its id, its path, or `latest`.
   *
   * @throws AssayError `not-found`, with names of existing results
   */
  open(name: string, kind: ResultKind = RUNS): RunFolder {
    const asPath = resolve(name);
    if (isOfKind(asPath, kind)) return new RunFolder(asPath);
    if (existsSync(asPath) && isOfKind(dirname(asPath), kind)) return new RunFolder(dirname(asPath));
    // After a campaign, the link is that campaign. It still names the newest run for a command that needs a run.
    const link = [asPath, dirname(asPath)].find(
      (path) => basename(path) === 'latest' && existsSync(join(path, CAMPAIGN_FILE)),
    );
    if (link && name.includes('latest') && name !== 'latest')
      return new ResultsStore(dirname(link)).open('latest', kind);
    const found = this.named(name, kind);
    const [only] = found;
    if (only !== undefined && (found.length === 1 || only === name)) return new RunFolder(join(this.path, only));
    const choice = (found.length > 1 ? found : this.all(kind)).slice(-5);
    throw new AssayError(
      'not-found',
      found.length > 1
        ? `"${name}" is a prefix of ${found.length} ${kind.noun}s`
        : `there is no ${kind.noun} "${name}" in ${this.path}`,
      choice.length > 0
        ? `Try one of: ${choice.join(', ')}`
        : `Start ${/^[aeiou]/.test(kind.noun) ? 'an' : 'a'} ${kind.noun} with \`assay ${kind.command} raft\`.`,
    );
  }

  /** The results whose ids begin with `name`, oldest first. For `latest`, only the newest. */
  named(name: string, kind: ResultKind = RUNS): string[] {
    const all = this.all(kind);
    return name === 'latest' ? this.newest(all) : all.filter((each) => each.startsWith(name));
  }

  private newest(names: readonly string[]): string[] {
    const newest = names.findLast((name) => !existsSync(join(this.path, name, EXAMPLE_FILE)));
    return newest === undefined ? names.slice(-1) : [newest];
  }

  /** Makes `latest` pass over a run that is not what its campaign failed for: after a hunt, it means the failure. */
  markAsExample(id: string): void {
    if (!this.names().includes(id)) return;
    new RunFolder(join(this.path, id)).write(
      EXAMPLE_FILE,
      'A campaign kept this run as an example of a finding that was not counted as a violation, of conformance cases, or of an additional bug.\n',
    );
    if (this.latest() === id) this.relinkLatest();
  }

  /** Name of the folder that the link `latest` points to. */
  latest(): string | undefined {
    return tryOrUndefined(() => basename(readlinkSync(join(this.path, 'latest'))));
  }

  private all(kind: ResultKind): string[] {
    return this.names().filter((each) => isOfKind(join(this.path, each), kind));
  }

  /** Points `latest` to the newest folder, after its target was deleted. */
  relinkLatest(): void {
    this.linkLatest(this.newest(this.names().filter((name) => /^\d{8}T\d{6}-/.test(name)))[0]);
  }

  /** Points the link `latest` to a folder of this store. */
  linkLatest(path: string | undefined): void {
    const link = join(this.path, 'latest');
    try {
      // A file with this name is the user's.
      if (!isFile(link)) rmSync(link, { force: true });
      if (path !== undefined) symlinkSync(basename(path), link);
    } catch {
      // Ignore the error: some file systems have no symbolic links, and the link is only a convenience.
    }
  }
}

const NEWLINE = Uint8Array.of(0x0a);

/**
 * Appends lines to a file so that they survive a crash of the harness. `immediate` passes each line to the OS at once,
 * so a SIGKILL loses nothing. `buffered` buffers 64 KiB, and is used for traces.
 */
export class LineWriter {
  private readonly descriptor: number;
  private readonly pending = new WriteBuffer((bytes) => this.append(bytes));

  constructor(
    private readonly path: string,
    private readonly mode: 'immediate' | 'buffered',
  ) {
    this.descriptor = withWriteErrors(path, () => openSync(path, 'a'));
  }

  /** @throws AssayError `no-space` when the disk is full */
  write(line: string | Uint8Array): void {
    this.pending.add(typeof line === 'string' ? Buffer.from(line) : line);
    this.pending.add(NEWLINE);
    if (this.mode === 'immediate') this.pending.flush();
  }

  close(): void {
    try {
      this.pending.flush();
    } finally {
      closeSync(this.descriptor);
    }
  }

  private append(bytes: Uint8Array): void {
    withWriteErrors(this.path, () => {
      for (let offset = 0; offset < bytes.length; ) offset += writeSync(this.descriptor, bytes, offset);
    });
  }
}

/** Replaces the file at once, so that a reader never sees a part of it. */
export function writeFileAtomically(file: string, text: string, options: { readonly flush?: boolean } = {}): void {
  const aside = `${file}.tmp`;
  try {
    writeFileSync(aside, text, options);
    renameSync(aside, file);
  } catch (error) {
    rmSync(aside, { force: true });
    throw error;
  }
}

/** Runs `write`, and throws what {@link asWriteError} makes of its error. */
export function withWriteErrors<T>(path: string, write: () => T, option?: string): T {
  try {
    return write();
  } catch (error) {
    throw asWriteError(path, error, option);
  }
}

/** Gives the errors of a full or read-only disk a clear message. */
export function asWriteError(path: string, error: unknown, option = '--results'): unknown {
  if (isCode(error, 'ENOSPC') || isCode(error, 'EDQUOT')) {
    const wayOut = `Free some space, or name another folder with ${option}.`;
    return new AssayError('no-space', `the disk is full: cannot write ${path}`, wayOut, { cause: error });
  }
  const isNoFolder = error instanceof Error && 'syscall' in error && error.syscall === 'mkdir';
  if (isNoFolder || ['EACCES', 'EROFS', 'ENOTDIR', 'EEXIST'].some((code) => isCode(error, code))) {
    const wayOut = `Name a folder that you can write to with ${option}.`;
    return new AssayError('bad-argument', `cannot write ${path}: ${messageOf(error)}`, wayOut, { cause: error });
  }
  return error;
}

function isCode(error: unknown, code: string): boolean {
  return error instanceof Error && 'code' in error && error.code === code;
}
