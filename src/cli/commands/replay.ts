import type { Command } from 'commander';
import { scheduleFor } from '../../campaign/shrink/elsewhere.js';
import { MOST_AT_ONCE } from '../../campaign/shrink/side-by-side.js';
import { mostlyWaits } from '../../core/contracts/traits.js';
import { enumerated } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { pc } from '../../results/report/terminal-colours.js';
import { ResultsStore } from '../../results/store/results.js';
import type { RunOptions, RunRecord } from '../../results/store/run-record.js';
import type { Schedule } from '../../results/store/schedule.js';
import { type Failure, firstFailureOf, showsFailure } from '../../results/verdict/failure.js';
import { type Catalogue, find, traitsOf } from '../../run/catalogue/catalogue.js';
import { changeOfArchitecture } from '../../run/record/architecture.js';
import { correctedSince } from '../../run/record/corrections.js';
import { Course } from '../../run/record/course.js';
import { systemWords } from '../../run/record/replay-command.js';
import { performTrial } from '../../run/trial.js';
import { resultsFlag } from '../flags/results-flag.js';
import { integerFlag } from '../flags/typed-flags.js';
import { type LoadedReplay, loadReplay } from '../load-replay.js';
import { withProgress } from '../output/with-progress.js';
import { performReplays } from '../perform-replays.js';
import { showRun } from '../perform-run.js';
import type { Session } from '../session.js';

const TIMES_ELSEWHERE = 5;

/** The replay and the nearby tries of a schedule that no longer fails with other options of its system. */
const TIMES_NEARBY = 6;

interface ReplayFlags {
  readonly results: string;
  readonly times?: number;
  readonly backend?: string;
}

/** `assay replay <run>`: repeats a run. In the simulator, the events are the same to the byte. */
export function addReplay(program: Command, session: Session): void {
  program
    .command('replay <run>')
    .addOption(
      integerFlag(
        'times',
        `number of replays of a failure in real time (default: ${MOST_AT_ONCE} of processes, 1 in Docker, ${TIMES_ELSEWHERE} with --backend), or of a simulated schedule, with other timings (default: 1, or up to ${TIMES_NEARBY} if options of the system end its failure)`,
        { min: 1, max: 10_000 },
      ),
    )
    .option(
      '--backend <name>',
      "play a simulated failure's faults in this backend, such as docker, and count how often it recurs",
    )
    .addOption(resultsFlag())
    .option('--json', "print the new run's record as JSON")
    .action(async (run: string, flags: ReplayFlags, command: Command) => {
      const store = new ResultsStore(flags.results);
      const loaded = await loadReplay(run, store, session, command);
      const failure =
        loaded.options.schedule?.shows ?? (loaded.kind === 'run' ? firstFailureOf(loaded.earlier) : undefined);
      if (!(await replayedOften(loaded, failure, flags, store, session)))
        await replayOnce(loaded, failure, flags, store, session);
    });
}

/**
 * Replays the run several times if it runs in real time or moves to another backend. Returns false, having done nothing,
 * if a single replay will do.
 */
async function replayedOften(
  { options, catalogue }: LoadedReplay,
  failure: Failure | undefined,
  flags: ReplayFlags,
  store: ResultsStore,
  session: Session,
): Promise<boolean> {
  if (flags.backend !== undefined && flags.backend !== options.backend) {
    const { backend, times = TIMES_ELSEWHERE } = flags;
    const simulated = { options, failure: failureToMove(options, failure, backend, catalogue) };
    const { scheduled, changes } = await withProgress(session, (signal) =>
      scheduleFor(backend, simulated, { catalogue, signal }),
    );
    for (const change of changes) session.note(change);
    await performReplays(scheduled, { failure: simulated.failure, times }, { catalogue, store, session });
    return true;
  }
  const traits = traitsOf(options.backend, catalogue);
  const { times = mostlyWaits(traits) ? MOST_AT_ONCE : 1 } = flags;
  if (times === 1) return false;
  if (failure && !traits.replayable) {
    await performReplays(options, { failure, times }, { catalogue, store, session });
    return true;
  }
  if (flags.times && !(failure && options.schedule))
    session.noteUnused('--times', failure ? 'the seed gives the same run each time' : 'the run had no violation');
  return false;
}

async function replayOnce(
  loaded: LoadedReplay,
  failure: Failure | undefined,
  flags: ReplayFlags,
  store: ResultsStore,
  session: Session,
): Promise<void> {
  const { options, catalogue } = loaded;
  const { replayable } = traitsOf(options.backend, catalogue);
  const repeats = loaded.kind === 'run' ? await cutToRepeat(loaded.earlier, options, catalogue, session) : undefined;
  const course = new Course();
  const listeners = failure && replayable && { onEvent: course.onEvent, onDiskLoss: course.onDiskLoss };
  const again = await showRun(options, { catalogue, store, limits: { repeats }, ...listeners }, session);
  if (loaded.kind === 'run') compareEvents(loaded.earlier, again, loaded.flags, session);
  else noteChanges(loaded.options.schedule, again, session);

  let shown = again;
  const isLost =
    failure && !again.error && (options.schedule ? !showsFailure(again, failure) : again.verdict !== 'invalid');
  if (isLost && replayable) {
    // A plain replay asks about that very run, and scripts rely on its exit code.
    const { times = loaded.flags.length > 0 ? TIMES_NEARBY : 1 } = flags;
    const tries = again.verdict === 'invalid' ? 0 : times - 1;
    const { examineLostFailure } = await import('../lost-failure.js');
    shown = (await examineLostFailure({ loaded, failure, again, course, tries }, store, session)) ?? again;
  } else if (isLost && options.schedule) {
    session.print(
      `This schedule did not lead to ${failure.rule}. Other timing still may: \`assay prove-fix\` confirms a fix.`,
    );
  } else if (failure && options.schedule && !again.error && (flags.times ?? 1) > 1) {
    const { tellHowOften } = await import('../how-often.js');
    const measured = await tellHowOften(loaded, failure, (flags.times ?? 1) - 1, session);
    return session.printJson({ ...shown, measured });
  }
  session.printJson(shown);
}

function noteChanges({ programHash, shows, revision }: Schedule, played: RunRecord, session: Session): void {
  const change = changeOfProgram(programHash, played);
  if (change) session.print(pc.yellow(`Since this schedule was made, ${change}.`));
  const corrected = shows && corrections(revision, played);
  if (corrected) session.print(pc.yellow(`Since this schedule was made, ${corrected}, so its events may differ.`));
}

/** @param flags those that have replaced options of the system */
function compareEvents(earlier: RunRecord, again: RunRecord, flags: readonly string[], session: Session): void {
  const change = changeOfProgram(earlier.facts.programHash, again);
  if (earlier.cutOff && !again.cutOff) {
    session.print(pc.dim(`${earlier.id} was cut off. This run ran to the end, so the events are not compared.`));
    const corrected = corrections(earlier.revision, again);
    if (corrected) session.print(pc.yellow(`Since then, ${corrected}, so its events may differ.`));
  } else if (earlier.streamHash === undefined && again.streamHash !== undefined) {
    session.print(pc.yellow(whyNotCompared(earlier)));
    if (change) session.print(pc.yellow(`Since then, ${change}.`));
  } else if (earlier.streamHash === undefined || again.streamHash === undefined) {
    const same = flags.length > 0 ? 'The seed is the same' : 'The options and the seed are the same';
    session.print(pc.dim(`${same}, but in real time no run repeats exactly.`));
  } else if (earlier.streamHash === again.streamHash) {
    session.print(
      pc.dim(`The events are the same as in ${earlier.id}, to the byte${change ? `, although ${change}` : ''}.`),
    );
  } else session.print(pc.yellow(`The events differ from ${earlier.id}: ${whatChanged(earlier, again, flags)}.`));
}

/** @throws AssayError `bad-argument` unless a simulated failure is to be played in real time */
function failureToMove(
  options: RunOptions,
  failure: Failure | undefined,
  backend: string,
  catalogue: Catalogue,
): Failure {
  find('backend', backend, catalogue.backends);
  if (!traitsOf(options.backend, catalogue).replayable) {
    throw new AssayError(
      'bad-argument',
      `--backend replays a simulated failure in another backend, but this run was in ${options.backend}`,
      `To look for it in the simulator: assay hunt ${systemWords(options)} --backend sim.`,
    );
  }
  if (failure) return failure;
  throw new AssayError(
    'bad-argument',
    '--backend replays a failure, but this run had none',
    'Leave it out, or give it to `assay run`.',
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
  const { verdict } = await withProgress(session, (signal) =>
    performTrial(options, { catalogue, signal, limits: { repeats: cutOff } }),
  );
  return verdict === 'invalid' ? cutOff : undefined;
}

/** Explains why the events are not compared, for a replayable run that has no hash of them. */
function whyNotCompared({ id, finished, error }: RunRecord): string {
  if (!finished || error) return `${id} did not finish, so the events are not compared.`;
  return `The seed of ${id} gave different events each time, so this replay does not refute it: its folder has what was seen. Nodes and clients must take time and randomness only from their context.`;
}

/** Reports that the hash of the guests' program has changed. Undefined if it has not. */
function changeOfProgram(before: string | undefined, { facts: { programHash: now } }: RunRecord): string | undefined {
  if (!before || !now || before === now) return undefined;
  const short = (hashes: string) => hashes.replace(/\b([\da-f]{12})[\da-f]+/g, '$1');
  return `the program has changed (its hash was ${short(before)} and is now ${short(now)})`;
}

/** Names the corrections after a revision that concern this run. Undefined if there is none. */
function corrections(revision: number | undefined, run: RunRecord): string | undefined {
  const corrected = correctedSince(revision, run);
  return corrected.length > 0 ? `Assay has corrected ${enumerated(corrected)}` : undefined;
}

/** Why the same seed gave other events. */
function whatChanged(earlier: RunRecord, again: RunRecord, flags: readonly string[]): string {
  const known = [
    // Only Linux programs depend on the processor.
    earlier.facts.processor && changeOfArchitecture(earlier.facts),
    changeOfProgram(earlier.facts.programHash, again) ?? (flags.length > 0 && `this run has ${flags.join(' ')}`),
    corrections(earlier.revision, again),
  ].filter(Boolean);
  if (known.length > 0) return known.join(', and ');
  const changed = ['assay', 'node', 'librariesHash', 'processor', 'pageSize'].filter(
    (fact) => earlier.facts[fact] !== again.facts[fact],
  );
  if (changed.length === 0)
    return 'the code of Assay or of a plugin has changed since, or a node or client takes time or randomness from outside its context';
  return changed.map((fact) => `${fact} was ${earlier.facts[fact]} and is now ${again.facts[fact]}`).join(', ');
}
