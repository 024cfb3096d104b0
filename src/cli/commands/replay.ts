import { type Command, Option } from 'commander';
import { TryWatch } from '../../campaign/changed/one-try.js';
import { tryLimitsFor } from '../../campaign/runs/try-request.js';
import { realTimeScheduleFor } from '../../campaign/shrink/real-time-schedule.js';
import { MAX_CONCURRENT_TRIES } from '../../campaign/shrink/side-by-side.js';
import { isConcurrentRealTime } from '../../core/contracts/traits.js';
import { AssayError } from '../../core/kernel/errors.js';
import { isBugFolder } from '../../results/store/bug-folder.js';
import { ResultsStore } from '../../results/store/results.js';
import type { RunOptions, RunRecord } from '../../results/store/run-record.js';
import { SCHEDULE_FILE } from '../../results/store/schedule-file.js';
import { type FailureId, firstFailureOf, showsFailure } from '../../results/verdict/failure.js';
import { type Catalogue, findPlugin, traitsOf } from '../../run/catalogue/catalogue.js';
import { LONGER_CHECK } from '../../run/context/run-limiter.js';
import { performTrial } from '../../run/execution/trial.js';
import { quotedPath, systemArguments } from '../../run/record/replay-command.js';
import { compareReplay, mayDifferByMachine, OTHER_VIOLATION_MESSAGE } from '../compare-replay.js';
import { concludeReplay } from '../conclude-replay.js';
import { confirmFixFlag, knownFailuresFlag } from '../flags/campaign-flags.js';
import { resultsFlag } from '../flags/results-flag.js';
import { type PackFlags, packFileFlag, packSecretFlag, secretsFlag } from '../flags/secrets-flags.js';
import { trustFlag } from '../flags/trust-flag.js';
import { integerFlag } from '../flags/typed-flags.js';
import { verboseFlag } from '../flags/verbose-flag.js';
import { isOfOtherSimulator, type LoadedReplay, loadReplay } from '../load-replay.js';
import { withProgress } from '../output/with-progress.js';
import { performReplays } from '../perform-replays.js';
import { runAndPrint } from '../perform-run.js';
import type { Session } from '../session.js';

const TIMES_ELSEWHERE = 5;

/** The replay and the nearby tries of a schedule that no longer fails with other options, or on another machine. */
const TIMES_NEARBY = 6;

interface ReplayFlags extends PackFlags {
  readonly results: string;
  readonly bisect?: boolean;
  readonly onBase?: boolean;
  readonly confirmFix?: boolean;
  readonly known?: unknown;
  readonly times?: number;
  readonly backend?: string;
  readonly pack?: string;
}

/** `assay replay <run>`: repeats a run. In the simulator, the events are the same to the byte. */
export function addReplayCommand(program: Command, session: Session): void {
  program
    .command('replay <run>')
    .addOption(
      integerFlag(
        'times',
        `how many times to replay a failure. A simulated schedule gets slightly different timing each time (default: ${MAX_CONCURRENT_TRIES} for child processes; ${TIMES_ELSEWHERE} with --backend; up to ${TIMES_NEARBY} if the failure disappears with new system options or on another machine, and more to migrate a schedule of another version of Assay; otherwise 1)`,
        { min: 1, max: 10_000 },
      ),
    )
    .option(
      '--backend <name>',
      'replay the faults of a failed simulated run in this backend, such as docker, and count how often the failure recurs',
    )
    .addOption(
      new Option(
        '--pack <file>',
        'also write an archive (.tar.gz) that replays on another machine without your project; for a folder of bugs, write a folder of archives',
      ).conflicts('backend'),
    )
    .addOption(packFileFlag())
    .addOption(packSecretFlag())
    .addOption(trustFlag().conflicts('backend'))
    .addOption(secretsFlag())
    .addOption(
      new Option(
        '--bisect',
        'for `git bisect run`: exit with 1 if the failure occurs, 0 if it is gone, and 125 if undecided',
      ).conflicts(['pack', 'trust']),
    )
    .addOption(
      new Option(
        '--on-base',
        'for a hunt with --changed-since and --bugs, once you have built the commit before the change: exit with 0 only if that build has all the bugs that failed the hunt',
      ).conflicts(['bisect', 'pack', 'trust', 'times', 'backend', 'confirmFix', 'json']),
    )
    .addOption(confirmFixFlag())
    .addOption(knownFailuresFlag())
    .addOption(resultsFlag())
    .addOption(verboseFlag('run'))
    .option('--json', "print the new run's record as JSON")
    .action(async (run: string, flags: ReplayFlags, command: Command) => {
      const store = new ResultsStore(flags.results);
      if (flags.packFile && flags.pack === undefined) session.noteUnused('--pack-file', 'it needs --pack');
      if (flags.packSecret && flags.pack === undefined) session.noteUnused('--pack-secret', 'it needs --pack');
      if (flags.onBase) return await (await import('../replay-bugs.js')).replayOnBase(run, store, session, command);
      if (flags.bisect || isBugFolder(run)) {
        const { replayFolder, replayForBisect } = await import('../replay-bugs.js');
        for (const flag of ['times', 'backend'] as const)
          if (flags[flag])
            session.noteUnused(
              `--${flag}`,
              'Assay chooses the number of attempts for each schedule, and replays each schedule in its original backend',
            );
        if (flags.confirmFix)
          session.noteUnused('--confirm-fix', "a stored bug's fix is confirmed by fix.txt in its folder");
        return await (flags.bisect ? replayForBisect : replayFolder)(run, store, session, command);
      }
      if (flags.known) session.noteUnused('--known', 'this flag applies only when you replay a folder of bugs');
      const loaded = await loadReplay(run, store, session, command);
      const failure =
        loaded.options.schedule?.shows ?? (loaded.kind === 'run' ? firstFailureOf(loaded.earlier) : undefined);
      const { pack } = flags;
      if (pack !== undefined)
        (await import('../../run/diagnosis/archive/pack.js')).requirePackable(loaded.options, pack, loaded.catalogue);
      if (await replayedOften(loaded, failure, flags, store, session)) return;
      const shown = await replayOnce(loaded, failure, flags, store, session);
      if (failure && shown.options.schedule && isOfOtherSimulator(loaded) && showsFailure(shown, failure))
        session.print(
          `The schedule is migrated to this version of Assay. Keep ${quotedPath(store.open(shown.id).file(SCHEDULE_FILE))}.`,
        );
      if (pack !== undefined)
        await (await import('../perform-pack.js')).performPack(
          shown,
          { ...flags, file: pack },
          loaded.catalogue,
          session,
        );
      session.printJson(shown);
    });
}

/**
 * Replays the run several times if it runs in real time or moves to another backend. Returns false, having done nothing,
 * if a single replay will do.
 */
async function replayedOften(
  loaded: LoadedReplay,
  failure: FailureId | undefined,
  flags: ReplayFlags,
  store: ResultsStore,
  session: Session,
): Promise<boolean> {
  const { options, catalogue } = loaded;
  if (flags.backend !== undefined && flags.backend !== options.backend) {
    const { backend, times = TIMES_ELSEWHERE } = flags;
    const simulated = { options, failure: failureToMove(options, failure, backend, catalogue) };
    const { scheduled, changes } = await withProgress(
      session,
      (signal) => realTimeScheduleFor(backend, simulated, { catalogue, signal }),
      `preparing the run for the backend ${backend}`,
    );
    for (const change of changes) session.note(change);
    await performReplays(scheduled, { failure: simulated.failure, times }, { catalogue, store, session });
    return true;
  }
  const traits = traitsOf(options.backend, catalogue);
  const { times = isConcurrentRealTime(traits) ? MAX_CONCURRENT_TRIES : 1 } = flags;
  if (times === 1) return false;
  if (failure && !traits.replayable) {
    concludeReplay(await performReplays(options, { failure, times }, { catalogue, store, session }), loaded, session);
    return true;
  }
  if (flags.times && !failure) session.noteUnused('--times', 'the run had no violation');
  return false;
}

/** @returns the run that decides the exit code */
async function replayOnce(
  loaded: LoadedReplay,
  failure: FailureId | undefined,
  flags: ReplayFlags,
  store: ResultsStore,
  session: Session,
): Promise<RunRecord & { readonly measured?: unknown }> {
  const { options, catalogue } = loaded;
  const { replayable } = traitsOf(options.backend, catalogue);
  const repeats = loaded.kind === 'run' ? await cutToRepeat(loaded.earlier, options, catalogue, session) : undefined;
  const watch = failure && new TryWatch(options, failure);
  const wasDecided = loaded.kind === 'run' ? loaded.earlier.verdict !== 'unknown' : failure !== undefined;
  const limits = { repeats, checkBudgetFactor: wasDecided ? LONGER_CHECK : 1 };
  const mustStrikeLeader = loaded.kind === 'run' && loaded.earlier.mustStrikeLeader === true;
  const environment = { catalogue, store, limits, mustStrikeLeader };
  const again = await runAndPrint(options, { ...environment, ...watch?.listeners }, session);
  await compareReplay(loaded, again, store.open(again.id), session);

  let shown = again;
  const isLost =
    failure && !again.error && (options.schedule ? !showsFailure(again, failure) : again.verdict !== 'invalid');
  const isMigrating = failure !== undefined && isOfOtherSimulator(loaded);
  const isElsewhere = isLost && (isMigrating || (await mayDifferByMachine(loaded, again)));
  if ((flags.times ?? 1) > 1 && failure && !options.schedule && !isElsewhere)
    session.noteUnused('--times', 'the seed gives the same run each time');
  if (again.archive && again.verdict === 'invalid' && !(failure && showsFailure(again, failure)))
    session.print(OTHER_VIOLATION_MESSAGE);
  const first = watch && { ...watch.conclude(again), record: again };
  if (isLost && first && replayable) {
    // A plain replay of a changed program asks about that very run, and scripts rely on its exit code.
    const usual = isElsewhere || loaded.flags.length > 0 ? TIMES_NEARBY : 1;
    const { times = isMigrating ? tryLimitsFor(options, loaded).migration : usual } = flags;
    const triesNearby = isMigrating || (again.verdict !== 'invalid' && (options.schedule || isElsewhere));
    const tries = triesNearby ? times - 1 : 0;
    const { examineUnreproduced } = await import('../unreproduced-failure.js');
    shown = await examineUnreproduced({ loaded, failure, first, runEvents: watch.runEvents, tries }, store, session);
  } else if (isLost && first) {
    const advice = `This schedule did not lead to ${failure.rule}. Different timing may still trigger the bug. To confirm a fix, use \`assay prove-fix\`.`;
    concludeReplay([first], loaded, session, () => options.schedule && session.print(advice));
  } else if (failure && options.schedule && !again.error && (flags.times ?? 1) > 1) {
    const { printFailureRate } = await import('../failure-rate.js');
    const measured = await printFailureRate(loaded, failure, (flags.times ?? 1) - 1, session);
    return { ...shown, measured };
  }
  return shown;
}

/** @throws AssayError `bad-argument` unless a simulated failure is to be played in real time */
function failureToMove(
  options: RunOptions,
  failure: FailureId | undefined,
  backend: string,
  catalogue: Catalogue,
): FailureId {
  findPlugin('backend', backend, catalogue.backends);
  if (!traitsOf(options.backend, catalogue).replayable) {
    throw new AssayError(
      'bad-argument',
      `--backend replays a simulated failure in another backend, but this run was in ${options.backend}`,
      `To look for the failure in the simulator: assay hunt ${systemArguments(options)} --backend sim.`,
    );
  }
  if (failure) return failure;
  throw new AssayError(
    'bad-argument',
    '--backend replays a failure, but this run had none',
    'Remove --backend, or use `assay run` with that flag.',
  );
}

/**
 * Where to cut off the replay of a run that was cut off. A trial run checks whether a violation still occurs by that
 * point; if so, the replay stops there too. Otherwise it runs in full, because only a whole run can be valid after a
 * fix.
 */
async function cutToRepeat(
  { cutOff }: RunRecord,
  options: RunOptions,
  catalogue: Catalogue,
  session: Session,
): Promise<RunRecord['cutOff']> {
  if (cutOff === undefined || !traitsOf(options.backend, catalogue).replayable) return undefined;
  const { verdict } = await withProgress(
    session,
    (signal) => performTrial(options, { catalogue, signal, limits: { repeats: cutOff } }),
    'replaying up to the point where the stored run was cut off',
  );
  return verdict === 'invalid' ? cutOff : undefined;
}
