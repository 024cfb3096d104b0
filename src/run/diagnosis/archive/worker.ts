// Plays a run and packs what it uses. In a fresh thread, no cache hides a file.

import { parentPort, workerData } from 'node:worker_threads';
import { AssayError } from '../../../core/kernel/errors.js';
import { COMPRESSED_SUFFIX, HISTORY_FILE, RUN_RECORD_FILE } from '../../../core/reading/recorded-file.js';
import { ARCHIVE_PARTS, hostAccess } from '../../../guests/archive/host.js';
import { projectFolder } from '../../../guests/linux/project.js';
import { FORMATS } from '../../../results/store/formats.js';
import { LIVENESS_FILE } from '../../../results/store/liveness-file.js';
import { ResultsStore } from '../../../results/store/results.js';
import { SCHEDULE_FILE } from '../../../results/store/schedule-file.js';
import { loadPluginFiles } from '../../catalogue/catalogue.js';
import { isBuiltInFile } from '../../catalogue/plugin-files.js';
import { executeRun } from '../../execution/execute-run.js';
import { assayBuild } from '../../record/assay-build.js';
import { FileTree } from './file-tree.js';
import { watchReads } from './harness-reads.js';
import { leaveOut } from './left-out.js';
import type { PackingReply, PackingRequest, PackResult } from './pack.js';
import { UsedFiles } from './used-files.js';
import { writeArchive } from './write-archive.js';

async function playAndPack(request: PackingRequest): Promise<PackResult> {
  const { options, repeats, plugins, scratch, draft, named } = request;
  // First, so that the files which this reads are not packed.
  const assay = assayBuild().version;
  const project = projectFolder();
  const used = new UsedFiles(project, scratch);
  hostAccess.observer = used;
  watchReads(used.onHarnessUse);
  for (const file of Object.values(plugins).flat()) if (!isBuiltInFile(file)) used.onProgram(file);
  const store = new ResultsStore(scratch);
  const record = await executeRun(options, {
    catalogue: await loadPluginFiles(plugins),
    store,
    limits: { repeats },
    signal: new AbortController().signal,
    onProgress: () => {},
  });
  const { trees, ...collected } = used.collect();
  const { answers, ...omissions } = leaveOut({ project, trees, ...collected, options: record.options }, named);
  const { leftOut } = omissions;
  const run = new FileTree(store.open(record.id).path);
  for (const name of [
    RUN_RECORD_FILE,
    SCHEDULE_FILE,
    HISTORY_FILE,
    HISTORY_FILE + COMPRESSED_SUFFIX,
    LIVENESS_FILE,
    LIVENESS_FILE + COMPRESSED_SUFFIX,
  ])
    run.add(`/${name}`, 'read');
  const files = await writeArchive(draft, new Map([[ARCHIVE_PARTS.run, run], ...trees]), {
    format: FORMATS.archive,
    assay,
    system: options.system,
    architecture: record.facts.processor && process.arch,
    project,
    workingFolder: process.cwd(),
    leftOut,
    answers,
  });
  const variables = new Set(Object.values(answers).flatMap((answer) => Object.keys(Object(answer).env ?? {})));
  for (const name of leftOut.variables) variables.delete(name);
  return { record, project, files, variables: [...variables], ...omissions };
}

const reply: PackingReply = await playAndPack(workerData).catch((error: unknown) => {
  if (!(error instanceof AssayError)) throw error;
  return { code: error.code, message: error.message, wayOut: error.wayOut };
});
parentPort?.postMessage(reply);
