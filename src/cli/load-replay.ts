import { dirname } from 'node:path';
import type { Command } from 'commander';
import { type Examination, readExamination } from '../results/store/examination.js';
import { type ResultsStore, RunFolder } from '../results/store/results.js';
import type { RunOptions, RunRecord } from '../results/store/run-record.js';
import { isScheduleFile, readScheduleFile, type ScheduledRun } from '../results/store/schedule-file.js';
import { type Catalogue, find } from '../run/catalogue/catalogue.js';
import { catalogueFor, catalogueForRun } from '../run/catalogue/namesakes.js';
import { changeOfArchitecture } from '../run/record/architecture.js';
import { optionsToRepeat, relocated } from '../run/record/relocated.js';
import { replayCommand } from '../run/record/replay-command.js';
import { flagsOfStoredSystem, givenSystemOptions } from './flags/system-flags.js';
import { loadPlugins } from './load-plugins.js';
import type { Session } from './session.js';

interface GivenOptions {
  readonly catalogue: Catalogue;
  /** The flags that have replaced options of the system, such as `--bin ./fixed`. */
  readonly flags: readonly string[];
}

/** What it takes to play a stored run or a schedule file again. */
export type LoadedReplay = GivenOptions &
  (
    | {
        readonly kind: 'schedule';
        readonly options: ScheduledRun;
        readonly file: string;
        readonly folder: RunFolder | undefined;
      }
    | { readonly kind: 'run'; readonly options: RunOptions; readonly earlier: RunRecord; readonly folder: RunFolder }
  );

/**
 * Loads what `assay replay` and `assay debug` play.
 *
 * @param name a run's id, its folder, `latest`, or a schedule file
 * @param command has the system's options that replace the stored ones
 */
export async function loadReplay(
  name: string,
  store: ResultsStore,
  session: Session,
  command: Command,
): Promise<LoadedReplay> {
  if (isScheduleFile(name)) {
    const beside = await recordBeside(name);
    const options = relocated(await readScheduleFile(name), beside);
    noteArchitecture(beside, session);
    const catalogue = await loadPlugins(session, (all) => catalogueFor(name, options.usersPlugins, all));
    const folder = 'id' in beside ? new RunFolder(dirname(name)) : undefined;
    return { kind: 'schedule', ...withGivenOptions(options, catalogue, command), file: name, folder };
  }
  const folder = store.open(name);
  const earlier = await folder.readRecord();
  const catalogue = await loadPlugins(session, (all) => catalogueForRun(earlier, all));
  const loaded = withGivenOptions(relocated(optionsToRepeat(earlier), earlier), catalogue, command);
  const repeating = earlier.options.schedule ? earlier.replay : replayCommand(optionsToRepeat(earlier));
  const how = loaded.flags.length > 0 ? ` with ${loaded.flags.join(' ')}` : `: ${repeating}`;
  session.note(`Replaying ${earlier.id}${how}`);
  noteArchitecture(earlier, session);
  return { kind: 'run', ...loaded, earlier, folder };
}

export type Debugged = LoadedReplay | (GivenOptions & Examination & { readonly kind: 'examination' });

/** Like {@link loadReplay}, but it also takes the steps that `assay doctor` has kept. */
export async function loadDebugged(
  name: string,
  store: ResultsStore,
  session: Session,
  command: Command,
): Promise<Debugged> {
  const examination = await readExamination(store, name);
  if (!examination) return await loadReplay(name, store, session, command);
  const { options, step } = examination;
  const catalogue = await loadPlugins(session, (all) => catalogueFor(name, options.usersPlugins, all));
  session.note(`Replaying the doctor's steps with ${options.system}, of which "${step}" failed`);
  return { kind: 'examination', ...examination, ...withGivenOptions(options, catalogue, command) };
}

/** Replaces the system's stored options by those of the command line. */
export function withGivenOptions<Options extends RunOptions>(options: Options, catalogue: Catalogue, command: Command) {
  const given = givenSystemOptions(command, find('system', options.system, catalogue.systems));
  const systemOptions = { ...options.systemOptions, ...given };
  return { options: { ...options, systemOptions }, flags: flagsOfStoredSystem(command, given), catalogue };
}

/** The record of the run whose folder holds the schedule. It is optional: the schedule also works without it. */
function recordBeside(file: string): Promise<Pick<RunRecord, 'workingFolder' | 'facts'>> {
  return new RunFolder(dirname(file)).readRecord().catch(() => ({ facts: {} }));
}

/** Said before the replay starts, because the run's program may be refused on this machine. */
function noteArchitecture({ facts }: Pick<RunRecord, 'facts'>, session: Session): void {
  const change = changeOfArchitecture(facts);
  if (change === undefined) return;
  const effect = facts.processor ? ' A Linux program needs a build for each, and its events differ between them.' : '';
  session.note(`The architecture differs: ${change}.${effect}`);
}
