import { once } from 'node:events';
import { mkdtempSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { AssayError, invariant } from '../../../core/kernel/errors.js';
import { startWorker } from '../../../core/modules/start-worker.js';
import { makeFolder, statOf } from '../../../core/reading/files.js';
import { explainWriteErrors, requireNewFile } from '../../../core/reading/output-file.js';
import { openedArchivePart } from '../../../guests/archive/host.js';
import type { RunOptions, RunRecord } from '../../../results/store/run-record.js';
import { type Catalogue, type PluginFiles, pluginFilesOf, traitsOf } from '../../catalogue/catalogue.js';
import { systemArguments } from '../../record/replay-command.js';
import { isArchive } from './is-archive.js';
import type { Named, Omissions } from './left-out.js';
import type { PackedFile } from './write-archive.js';

const OPTION = '--pack';

export interface PackResult extends Omissions {
  /** The run that was played for the archive. */
  readonly record: RunRecord;
  readonly project: string;
  readonly files: readonly PackedFile[];
  /** The names of the variables of its images whose values it has. */
  readonly variables: readonly string[];
}

interface Packing {
  readonly catalogue: Catalogue;
  readonly signal: AbortSignal;
  /** Where to cut the run off. */
  readonly repeats?: RunRecord['cutOff'];
  readonly named: Named;
}

export interface PackingRequest extends Pick<Packing, 'repeats' | 'named'> {
  readonly options: RunOptions;
  readonly plugins: PluginFiles;
  readonly scratch: string;
  readonly draft: string;
}

export type PackingReply =
  | PackResult
  | { readonly code: AssayError['code']; readonly message: string; readonly wayOut: string | undefined };

/** @throws AssayError if {@link packRun} would refuse the run or the file */
export function requirePackable(options: RunOptions, file: string, catalogue: Catalogue): void {
  if (!traitsOf(options.backend, catalogue).replayable) {
    const wayOut = `Find the failure in the simulator: assay hunt ${systemArguments(options)} --backend sim.`;
    throw new AssayError(
      'bad-argument',
      `${OPTION} needs a run in the simulator, but this one was in ${options.backend}`,
      wayOut,
    );
  }
  if (process.platform === 'win32')
    throw new AssayError('unsupported', `${OPTION} does not work on Windows`, 'Run Assay in WSL.');
  if (openedArchivePart('machine'))
    throw new AssayError('bad-argument', `${OPTION} cannot pack an archive again`, 'Copy that file.');
  if (file.endsWith('/') || statOf(resolve(file))?.isFile() === false)
    throw new AssayError(
      'bad-argument',
      `${OPTION} needs a file, and "${file}" is not a file`,
      'Give a name such as failure.tar.gz.',
    );
  if (!isArchive(file)) requireNewFile(OPTION, file);
}

/**
 * Plays a simulated run once, and writes it into an archive with the files that it has used and that may be passed on,
 * whatever its verdict. Creates the file's folder, and replaces an older archive. A failure leaves the file as it was.
 *
 * @example await packRun(await readScheduleFile('schedule.json'), 'out/bug.tar.gz', { catalogue, signal, named });
 * @throws AssayError as {@link requirePackable} and `executeRun` do; `bad-argument` if the file cannot be written
 */
export async function packRun(
  options: RunOptions,
  file: string,
  { catalogue, signal, repeats, named }: Packing,
): Promise<PackResult> {
  requirePackable(options, file, catalogue);
  const plugins = pluginFilesOf(options, catalogue);
  invariant(plugins, () => `a plugin of ${options.system} has no file`);
  const folder = dirname(resolve(file));
  explainWriteErrors(OPTION, file, () => makeFolder(folder));
  const scratch = explainWriteErrors(OPTION, file, () => mkdtempSync(join(folder, `.${basename(file)}-`)));
  const order: PackingRequest = { options, repeats, named, plugins, scratch, draft: join(scratch, 'draft') };
  const worker = startWorker(new URL('./worker.js', import.meta.url), { workerData: order });
  try {
    const [reply] = (await once(worker, 'message', { signal })) as [PackingReply];
    if ('code' in reply) throw new AssayError(reply.code, reply.message, reply.wayOut);
    renameSync(order.draft, file);
    return reply;
  } catch (error) {
    signal.throwIfAborted();
    return explainWriteErrors(OPTION, file, () => {
      throw error;
    });
  } finally {
    await worker.terminate();
    rmSync(scratch, { recursive: true, force: true });
  }
}
