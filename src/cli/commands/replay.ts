import type { Command } from 'commander';
import pc from 'picocolors';
import { scheduleFor } from '../../campaign/shrink/elsewhere.js';
import { MOST_AT_ONCE } from '../../campaign/shrink/side-by-side.js';
import { mostlyWaits } from '../../core/contracts/traits.js';
import { enumerated } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { ResultsStore } from '../../results/store/results.js';
import type { RunOptions, RunRecord } from '../../results/store/run-record.js';
import { type Failure, firstFailureOf } from '../../results/verdict/failure.js';
import { type Catalogue, find, traitsOf } from '../../run/catalogue/catalogue.js';
import { changeOfArchitecture } from '../../run/record/architecture.js';
import { correctedSince } from '../../run/record/corrections.js';
import { performTrial } from '../../run/trial.js';
import { resultsFlag } from '../flags/results-flag.js';
import { integerFlag } from '../flags/typed-flags.js';
import { loadReplay } from '../load-replay.js';
import { withProgress } from '../output/with-progress.js';
import { performReplays } from '../perform-replays.js';
import { performRun, showRun } from '../perform-run.js';
import type { Session } from '../session.js';

const TIMES_ELSEWHERE = 5;

/** `assay replay <run>`: repeats a run. In the simulator, the events are the same to the byte. */
export function addReplay(program: Command, session: Session): void {
  program
    .command('replay <run>')
    .addOption(
      integerFlag(
        'times',
        `number of replays of a failure in real time (default: ${MOST_AT_ONCE} of processes, 1 in Docker, ${TIMES_ELSEWHERE} with --backend)`,
        { min: 1, max: 10_000 },
      ),
    )
    .option(
      '--backend <name>',
      "play a simulated failure's faults in this backend, such as docker, and count how often it recurs",
    )
    .addOption(resultsFlag())
    .option('--json', "print the new run's record as JSON")
    .action(async (run: string, flags: { results: string; times?: number; backend?: string }) => {
      const store = new ResultsStore(flags.results);
      /**
       * Replays the run several times if it runs in real time or moves to another backend. Returns false, having done
       * nothing, if a single replay will do.
       */
      const replayedOften = async (options: RunOptions, failure: Failure | undefined, catalogue: Catalogue) => {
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
        if (flags.times)
          session.noteUnused('--times', failure ? 'the seed gives the same run each time' : 'the run had no violation');
        return false;
      };
      const loaded = await loadReplay(run, store, session);
      if (loaded.kind === 'schedule') {
        const { options, catalogue } = loaded;
        if (await replayedOften(options, options.schedule?.shows, catalogue)) return;
        const played = await performRun(options, catalogue, store, session);
        noteMissingViolation(played, session);
        const change = changeOfProgram(options.schedule.programHash, played);
        if (change) session.print(pc.yellow(`Since this schedule was made, ${change}.`));
        const corrected = options.schedule.shows && corrections(options.schedule.revision, played);
        if (corrected)
          session.print(pc.yellow(`Since this schedule was made, ${corrected}, so its events may differ.`));
        return;
      }
      const { options, catalogue, earlier } = loaded;
      if (await replayedOften(options, earlier.options.schedule?.shows ?? firstFailureOf(earlier), catalogue)) return;
      const limits = { repeats: await cutToRepeat(earlier, options, catalogue, session) };
      const again = await showRun(options, { catalogue, store, limits }, session);
      session.printJson(again);
      noteMissingViolation(again, session);
      if (earlier.cutOff && !again.cutOff) {
        session.print(pc.dim(`${earlier.id} was cut off. This run ran to the end, so the events are not compared.`));
        const corrected = corrections(earlier.revision, again);
        if (corrected) session.print(pc.yellow(`Since then, ${corrected}, so its events may differ.`));
        return;
      }
      if (earlier.streamHash === undefined && again.streamHash !== undefined) {
        session.print(pc.yellow(whyNotCompared(earlier)));
        const other = changeOfProgram(earlier.facts.programHash, again);
        if (other) session.print(pc.yellow(`Since then, ${other}.`));
        return;
      }
      if (earlier.streamHash === undefined || again.streamHash === undefined) {
        session.print(pc.dim('The options and the seed are the same, but in real time no run repeats exactly.'));
        return;
      }
      const change = changeOfProgram(earlier.facts.programHash, again);
      session.print(
        earlier.streamHash === again.streamHash
          ? pc.dim(`The events are the same as in ${earlier.id}, to the byte${change ? `, although ${change}` : ''}.`)
          : pc.yellow(`The events differ from ${earlier.id}: ${whatChanged(earlier, again)}.`),
      );
    });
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
      `To look for it in the simulator: assay hunt ${options.system} --backend sim.`,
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

function noteMissingViolation({ options, story, error }: RunRecord, session: Session): void {
  const rule = options.schedule?.shows?.rule;
  if (rule === undefined || story !== undefined || error) return;
  session.print(`This schedule did not lead to ${rule}. Other timing still may: search again to confirm a fix.`);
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
function whatChanged(earlier: RunRecord, again: RunRecord): string {
  const known = [
    // Only Linux programs depend on the processor.
    earlier.facts.processor && changeOfArchitecture(earlier.facts),
    changeOfProgram(earlier.facts.programHash, again),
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
