import { count } from '../core/kernel/count.js';
import { formatDuration, usFromMs } from '../core/kernel/units.js';
import type { ResultsStore } from '../results/store/results.js';
import type { RunOptions, RunRecord } from '../results/store/run-record.js';
import { unknownReasonOf } from '../results/verdict/unknown-reason.js';
import type { RunEnvironment } from '../run/context/environment.js';
import { executeRun } from '../run/execution/execute-run.js';
import { nextRun } from '../run/plan/next-run.js';
import { exitCodeOfRun } from './exit-codes.js';
import { printRun } from './output/print-run.js';
import { suggestSimulator } from './output/suggest-simulator.js';
import { withProgress } from './output/with-progress.js';
import type { Session } from './session.js';

type Stored = Omit<RunEnvironment, 'signal' | 'onProgress'> & { readonly store: ResultsStore };

/** Executes a run with live progress, prints its verdict and sets the exit code. The caller prints the JSON document. */
export async function runAndPrint(options: RunOptions, environment: Stored, session: Session): Promise<RunRecord> {
  const record = await runWithProgress(options, environment, session);
  printVerdict(record, environment, session);
  return record;
}

/** Like {@link runAndPrint}, but a run that is unknown by bad luck is followed by another. The last gives the verdict. */
export async function runUntilConclusive(
  options: RunOptions,
  environment: Stored,
  session: Session,
  earlier: readonly RunRecord[] = [],
): Promise<RunRecord> {
  const record = await runWithProgress(options, environment, session);
  const next = nextRun(options, record, earlier);
  if (next) {
    const why = unknownReasonOf(record);
    const lack = why?.reason === 'thin-evidence' ? 'tested too little' : 'is inconclusive';
    session.note(`Run ${record.id} found no violation, but ${lack}. ${why?.summary}`);
    const time = formatDuration(usFromMs(next.timeLimitMs));
    const pace = next.rate < options.rate ? `, at ${count(next.rate, 'operation')} a second` : '';
    session.note(next === options ? 'Running again.' : `Running again with a time limit of ${time}${pace}.`);
    return runUntilConclusive(next, environment, session, [...earlier, record]);
  }
  printVerdict(record, environment, session);
  return record;
}

function printVerdict(record: RunRecord, { catalogue, store }: Stored, session: Session): void {
  const { system, backend } = record.options;
  session.exitCode = exitCodeOfRun(record);
  printRun(record, store.open(record.id), session);
  if (!record.error) suggestSimulator(catalogue.systems.get(system), [backend], session);
}

/** Announces a run, and executes it with live progress. @param plays what the announcement names. Default: the faults */
export function runWithProgress(
  options: RunOptions,
  environment: Stored,
  session: Session,
  plays?: string,
): Promise<RunRecord> {
  let announced = false;
  return withProgress(session, (signal, view) =>
    executeRun(options, {
      ...environment,
      signal,
      onProgress: (progress) => {
        // Announce the run only at its first progress report, so that nothing is announced if its options are rejected.
        if (!announced) session.noteBesideProgress(announcement(options, progress.nemeses, plays));
        announced = true;
        view.update(progress);
      },
    }),
  );
}

function announcement(
  { system, backend, nodes, workload, schedule, seed }: RunOptions,
  nemeses: readonly string[] = [],
  plays?: string,
): string {
  const names = schedule && !schedule.scripts ? [...new Set(schedule.faults.map(({ fault }) => fault.kind))] : nemeses;
  const faults = names.length === 0 ? 'no faults' : `faults ${names.join(', ')}`;
  return `Running ${system} in ${backend}: ${count(nodes, 'node')}, workload ${workload}, ${plays ?? faults}, seed ${seed}`;
}
