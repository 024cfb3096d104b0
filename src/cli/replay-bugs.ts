import { statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Command } from 'commander';
import { NeedsContainerError } from '../backends/needs-container.js';
import { failingSchedulesOf, isProgramOfHunt } from '../campaign/bugs/for-change.js';
import { storeMigrations } from '../campaign/bugs/migrations.js';
import { adviceOnRenaming, withSystemRenamed } from '../campaign/bugs/open-folder.js';
import { scheduleWithOptions } from '../campaign/changed/given-options.js';
import { faultsOf, symptomOf } from '../campaign/changed/symptoms.js';
import type { BugsToPlay } from '../campaign/runs/environment.js';
import { scheduleUntilViolation } from '../campaign/shrink/until-violation.js';
import { failureInFile, failureInRun } from '../campaign/strategies/prove-fix/tried-failures.js';
import { replayBugs } from '../campaign/strategies/replay-bugs.js';
import { withOptionChanges } from '../core/contracts/program-options.js';
import { enumerated } from '../core/kernel/count.js';
import { AssayError } from '../core/kernel/errors.js';
import { BUGS_COPY_FOLDER, type BugFolder, isBugFolder, readBugs } from '../results/store/bug-folder.js';
import type { Bug, BugsState } from '../results/store/bugs.js';
import { openCampaign } from '../results/store/open-campaign.js';
import type { ResultsStore } from '../results/store/results.js';
import { isScheduleFile, SCHEDULE_FILE } from '../results/store/schedule-file.js';
import { nameOf } from '../results/verdict/failure.js';
import { describeUnexplained } from '../results/words/describe-bugs.js';
import { type Catalogue, findPlugin } from '../run/catalogue/catalogue.js';
import { catalogueFor } from '../run/catalogue/overridden-plugins.js';
import { planRun } from '../run/plan/plan-run.js';
import { replayFileCommand } from '../run/record/replay-command.js';
import { BISECT_SKIP, EXIT } from './exit-codes.js';
import type { PackFlags } from './flags/secrets-flags.js';
import { flagsOfStoredSystem, givenSystemOptions } from './flags/system-flags.js';
import { loadPlugins } from './load-plugins.js';
import { performCampaign } from './perform-campaign.js';
import type { Session } from './session.js';

/** `assay replay DIR`: plays a folder of bugs, or one bug in it. With `--pack`, each that occurs gets an archive. */
export async function replayFolder(
  path: string,
  store: ResultsStore,
  session: Session,
  command: Command,
): Promise<void> {
  const { news, replays, catalogue } = await play(path, await readBugs(path), session, command);
  try {
    // A night may have changed the folder meanwhile.
    if (replays.some(({ migration }) => migration)) storeMigrations(await readBugs(path), replays);
  } catch (error) {
    // The verdict stands, also in a read-only checkout.
    if (!(error instanceof AssayError)) throw error;
    session.note(`The migrated schedules were not stored: ${error.message}.`);
  }
  const { pack, ...flags } = command.opts<PackFlags & { pack?: string }>();
  if (pack === undefined) return;
  const { performPack } = await import('./perform-pack.js');
  const shown = news.flatMap(({ name, runId }) => (runId ? { name, runId } : []));
  if (shown.length === 0) session.noteUnused('--pack', 'no stored bug occurred again, so there is nothing to pack');
  for (const { name, runId } of shown) {
    const played = await store.open(runId).readRecord();
    const file = shown.length === 1 && /\.(tar\.gz|tgz)$/.test(pack) ? pack : join(pack, `${name}.tar.gz`);
    if (played.virtualTime)
      await performPack(played, { ...flags, file }, catalogue, session).catch((error: unknown) => session.fail(error));
    else session.note(`${name} gets no archive, because it does not run in the simulator.`);
  }
}

/**
 * `assay replay --bisect`: asks whether this build has a bug, whatever its state or its reason, and whatever else fails.
 *
 * @param name a bug, a folder of them, a schedule file or a run
 */
export async function replayForBisect(
  name: string,
  store: ResultsStore,
  session: Session,
  command: Command,
): Promise<void> {
  const folder = isBugFolder(name) ? await readBugs(name) : await asBugFolder(name, store);
  if (folder.bugs.length === 0)
    throw new AssayError('bad-argument', `${name} has no bug`, 'Name a bug, a schedule or a run.');
  const bugs = folder.bugs.map((bug) => ({ ...bug, fixed: undefined, reason: undefined }));
  const played = await play(name, { ...folder, bugs, bisects: true }, session, command).catch((error: unknown) => {
    // This commit may lack the adapter or the program. Git then tries another.
    if (!(error instanceof AssayError) || error instanceof NeedsContainerError) throw error;
    session.fail(error);
  });
  const states = played?.news.map(({ state }) => state) ?? ['undecided'];
  if (states.includes('open')) session.exitCode = EXIT.invalid;
  else if (session.signal.aborted) session.exitCode = EXIT.harnessFailure;
  else session.exitCode = states.includes('undecided') ? BISECT_SKIP : EXIT.valid;
}

/**
 * `assay replay --on-base`: asks whether this build has all that failed the hunt of a change. Whatever is not shown to occur
 * here counts against the change.
 */
export async function replayOnBase(
  name: string,
  store: ResultsStore,
  session: Session,
  command: Command,
): Promise<void> {
  const { record, folder: own } = await openCampaign(store, name);
  if (!record.search?.change || record.bugs?.verdict !== 'invalid' || record.shard)
    throw new AssayError(
      'bad-argument',
      `--on-base needs a hunt with --changed-since and --bugs that has found a bug, but ${record.id} is not one`,
      'Name the results of such a hunt. Merge its shards first.',
    );
  const path = own.file(BUGS_COPY_FOLDER);
  const folder = failingSchedulesOf(record.bugs, await readBugs(path));
  const { bugs } = folder;
  const absent = new Set<string>();
  for (const bug of bugs) {
    const { replays } = await play(path, { ...folder, bugs: [bug], bisects: true }, session, command);
    const failed = replays.find(({ conclusion }) => conclusion === 'occurs');
    if (!failed) absent.add(bug.name);
    else if (record.hunt?.changed?.functions.length && isProgramOfHunt(failed, bug, folder))
      throw new AssayError(
        'bad-argument',
        '--on-base has replayed the same program that the hunt tested, although the change touches its functions',
        'Check out the commit before the change, and build it. If you have, look at why your build kept the old program.',
      );
  }
  const shared = [...new Set(bugs.map((bug) => bug.name))].filter((each) => !absent.has(each));
  const unexplained = describeUnexplained({ ...record.bugs, missing: undefined });
  const isCleared = bugs.length > 0 && absent.size === 0 && !unexplained;
  const sentences = [
    shared.length > 0 && `The base commit also has ${enumerated(shared)}.`,
    absent.size > 0 && `The base commit did not show all failures of ${enumerated([...absent])}.`,
    unexplained,
    isCleared ? 'So the hunt found no bug that only the change has.' : 'So the change may have brought a bug.',
  ];
  session.print(`\n${sentences.filter(Boolean).join(' ')}`);
  session.exitCode = isCleared ? EXIT.valid : EXIT.invalid;
}

async function play(
  name: string,
  stored: BugsToPlay,
  session: Session,
  command: Command,
): Promise<Pick<BugsState, 'news' | 'replays'> & { readonly catalogue: Catalogue }> {
  let folder = stored;
  const catalogue = await loadPlugins(session, async (all) => {
    folder = withPresentName(stored, all);
    const plugins = [...folder.schedules.values()].flatMap(({ usersPlugins = [] }) => usersPlugins);
    return folder.schedules.size > 0 ? catalogueFor(name, plugins, all) : all;
  });
  const system = systemOf(folder);
  if (!catalogue.systems.has(system)) session.note(adviceOnRenaming(system));
  const tested = findPlugin('system', system, catalogue.systems);
  const given = givenSystemOptions(command, tested);
  const bugs = { ...folder, systemOptions: withOptionChanges(tested.options, lastOptionsOf(folder), given) };
  const [first] = folder.bugs.flatMap(({ schedules }) => schedules);
  // A wrong option or a missing program is then one error, and not one in each try.
  if (first) await planRun(scheduleWithOptions(bugs.systemOptions, first, folder, catalogue), catalogue);
  const words = [replayFileCommand(name), folder.bisects ? '--bisect' : [], flagsOfStoredSystem(command, given)];
  const { record } = await performCampaign(
    { session, command, catalogue, earlier: undefined, documentOf: (each) => each },
    (environment) => replayBugs({ system, command: words.flat().join(' ') }, { ...environment, jobs: 1, bugs }),
  );
  return { news: record.bugs?.news ?? [], replays: record.bugs?.replays ?? [], catalogue };
}

function systemOf({ schedules, history }: BugFolder): string {
  return ([...schedules.values()][0] ?? history)?.system ?? '';
}

function withPresentName(folder: BugsToPlay, { systems }: Catalogue): BugsToPlay {
  const renamed = [...systems.values()].find(({ formerNames }) => formerNames?.includes(systemOf(folder)));
  return renamed ? withSystemRenamed(renamed, folder) : folder;
}

/** The system's options of the last night. A bug that was copied out of its folder has those that it was found with. */
function lastOptionsOf({ history, bugs, schedules }: BugFolder): Record<string, unknown> {
  const { file = '', given = [] } = bugs.at(-1)?.schedules.at(-1) ?? {};
  return (
    history?.systemOptions ?? Object.fromEntries(given.map((name) => [name, schedules.get(file)?.systemOptions[name]]))
  );
}

/** A folder in memory whose one bug is the failure of a schedule file or a run. */
async function asBugFolder(name: string, store: ResultsStore): Promise<BugFolder> {
  if (isScheduleFile(name) && isBugFolder(dirname(name))) {
    const folder = await readBugs(dirname(name));
    const bugs = folder.bugs.map((bug) => ({
      ...bug,
      schedules: bug.schedules.filter(({ file, migrated }) => [file, migrated].includes(basename(name))),
    }));
    if (bugs.length === 1 && bugs[0]?.schedules.length) return { ...folder, bugs };
  }
  const { failure, options } = await (isScheduleFile(name) ? failureInFile(name) : failureInRun(store.open(name)));
  if (!failure) throw new AssayError('bad-argument', `${name} has no violation to bisect`, 'Name a run that failed.');
  const run = options.schedule
    ? { ...options, schedule: options.schedule }
    : await scheduleUntilViolation(store.open(name), failure);
  const shows = symptomOf(failure, faultsOf(run.schedule));
  const schedule = {
    file: SCHEDULE_FILE,
    headline: nameOf(failure),
    story: [],
    shows,
    alsoShows: [],
    given: [],
    build: '',
  };
  const now = { at: statSync(isScheduleFile(name) ? name : store.open(name).path).mtime.toISOString() };
  const bug: Bug = { name: nameOf(failure), state: 'open', firstSeen: now, lastSeen: now, schedules: [schedule] };
  return { path: name, bugs: [bug], schedules: new Map([[SCHEDULE_FILE, run]]), history: undefined };
}
