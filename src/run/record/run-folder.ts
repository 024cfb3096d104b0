import { RAFT_STEPS } from '../../core/contracts/raft-steps.js';
import type { System } from '../../core/contracts/system.js';
import { type ResultsStore, type RunFolder, timeStamp } from '../../results/store/results.js';
import type { RunOptions, RunRecord } from '../../results/store/run-record.js';
import { SCHEDULE_FILE, scheduleText } from '../../results/store/schedule-file.js';
import { workloadNamesOf } from '../../results/store/workload-choice.js';
import { replayCommand, replayFileCommand } from './replay-command.js';

/** `20261123T140501-raft-sim-register-42`: sorts by start time. */
function runName(options: RunOptions, startedAt: Date): string {
  const { length } = workloadNamesOf(options);
  const workload = length > 1 ? `${length}-workloads` : options.workload;
  return `${timeStamp(startedAt)}-${options.system}-${options.backend}-${workload}-${options.seed}`;
}

/** Creates the folder of a run, with its schedule if it has one. */
export function createFolder(store: ResultsStore, options: RunOptions, startedAt: Date): RunFolder {
  const folder = store.create(runName(options, startedAt));
  writeSchedule(folder, options);
  return folder;
}

export function writeSchedule(folder: RunFolder, options: RunOptions): void {
  const { schedule } = options;
  if (schedule) folder.write(SCHEDULE_FILE, scheduleText({ ...options, schedule }));
}

/** The fields of a run's record that depend on its folder. */
export function folderFields(
  options: RunOptions,
  system: System | undefined,
  startedAt: Date,
  folder?: RunFolder,
): Pick<RunRecord, 'id' | 'replay'> {
  return {
    id: folder?.id ?? runName(options, startedAt),
    replay: options.schedule
      ? replayFileCommand(folder?.file(SCHEDULE_FILE) ?? SCHEDULE_FILE)
      : // Several scripts would fill the screen.
        folder && options.nemeses.filter(({ name }) => name === RAFT_STEPS).length > 1
        ? replayFileCommand(folder.path)
        : replayCommand(options, system),
  };
}
