import { renderView } from '../report/run-html.js';
import { buildRunView } from '../report/run-view/build-run-view.js';
import type { RunOutline } from '../report/run-view/kept-events.js';
import { storyText } from '../report/story/storyteller.js';
import { compress } from '../store/compress.js';
import {
  HISTORY_FILE,
  REPORT_FILE,
  type ResultsStore,
  type RunFolder,
  TRACE_FILE,
  timeStamp,
} from '../store/results.js';
import type { RunOptions, RunRecord } from '../store/run-record.js';
import { SCHEDULE_FILE, STORY_FILE, scheduleText } from '../store/schedule-file.js';
import { replayCommand, replayFileCommand } from './replay-command.js';

/** `20261123T140501-raft-sim-register-42`: sorts by start time. */
function runName(options: RunOptions, startedAt: Date): string {
  return `${timeStamp(startedAt)}-${options.system}-${options.backend}-${options.workload}-${options.seed}`;
}

/** Creates the folder of a run, with its schedule if it has one. */
export function createFolder(store: ResultsStore, options: RunOptions, startedAt: Date): RunFolder {
  const folder = store.create(runName(options, startedAt));
  const { schedule } = options;
  if (schedule) folder.write(SCHEDULE_FILE, scheduleText({ ...options, schedule }));
  return folder;
}

/** The fields of a run's record that depend on its folder. */
export function placeOf(options: RunOptions, startedAt: Date, folder?: RunFolder): Pick<RunRecord, 'id' | 'replay'> {
  return {
    id: folder?.id ?? runName(options, startedAt),
    replay: options.schedule ? replayFileCommand(folder?.file(SCHEDULE_FILE) ?? SCHEDULE_FILE) : replayCommand(options),
  };
}

/** Adds record, story and report to a folder that has the run's events, and compresses these. */
export async function completeFolder(
  folder: RunFolder,
  record: RunRecord,
  { dropsTrace = false, outline }: { readonly dropsTrace?: boolean; readonly outline?: RunOutline | undefined } = {},
): Promise<void> {
  folder.writeRecord(record);
  if (record.story) folder.write(STORY_FILE, storyText(record.story));
  const kept = dropsTrace ? [HISTORY_FILE] : [HISTORY_FILE, TRACE_FILE];
  // The report is rendered meanwhile, from the original files.
  const compressed = Promise.all(kept.map((name) => compress(folder.file(name))));
  try {
    folder.write(REPORT_FILE, await renderView(await buildRunView(folder.path, {}, outline)));
    if (dropsTrace) folder.remove(TRACE_FILE);
  } finally {
    for (const replaceOriginal of await compressed) replaceOriginal();
  }
}
