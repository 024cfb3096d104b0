import { usersSystem } from '../../../catalogue/namesakes.js';
import { performTrial } from '../../../run/trial.js';
import { shrinkSimulated } from '../../../shrink/shrink-run.js';
import { EXPLORATION_FILE, type ResultsStore, type RunFolder, timeStamp } from '../../../store/results.js';
import type { ScheduledRun } from '../../../store/schedule-file.js';
import type { Failure } from '../../../verdict/failure.js';
import type { ExplorationFailure, ExplorationRecord } from './exploration-record.js';
import { type Exploration, type ExploreEnvironment, type ExploreOptions, explore } from './explore.js';

export interface StoringEnvironment extends Omit<ExploreEnvironment, 'earlier' | 'onViolation'> {
  readonly store: ResultsStore;
  readonly earlier?: ExplorationRecord | undefined;
  /** Called once for each new violation, when its run is stored. */
  readonly onFailure: (failure: Omit<ExplorationFailure, 'firstRun'>) => void;
}

/** The most runs with which one violation is shrunk. Its schedule is small from the start. */
const SHRINKING_RUNS = 1000;

/** Time between two writes of the record. */
const WRITE_MS = 5000;

/**
 * Explores, stores a shrunk run for each violation, and keeps a record from which the search can continue.
 *
 * @throws AssayError as {@link explore} does
 */
export async function exploreAndStore(
  options: ExploreOptions,
  environment: StoringEnvironment,
): Promise<{ record: ExplorationRecord; folder: string }> {
  const { system, systemOptions, seed, faults } = options;
  const { store, signal, earlier } = environment;
  const startedAt = new Date();
  const stories = earlier?.failures.map(({ story }) => story) ?? [];
  let folder: RunFolder | undefined;
  let dueMs = 0;
  const write = ({ violations, ...state }: Exploration, finished: boolean) => {
    // Not created earlier, so that a wrong option leaves no empty folder.
    folder ??= store.create(`${timeStamp(startedAt)}-explore-${system}-${seed}`);
    const record: ExplorationRecord = {
      ...state,
      format: 1,
      id: folder.id,
      system,
      systemOptions,
      ...usersSystem(system, environment.catalogue),
      seed,
      faults,
      startedAt: startedAt.toISOString(),
      finished,
      wallMs: (earlier?.wallMs ?? 0) + Date.now() - startedAt.getTime(),
      failures: violations.map((violation, index) => ({ ...violation, story: stories[index] })),
    };
    folder.write(EXPLORATION_FILE, `${JSON.stringify(record, null, 2)}\n`);
    dueMs = Date.now() + WRITE_MS;
    return { record, folder: folder.path };
  };
  const result = await explore(options, {
    ...environment,
    earlier: earlier && { ...earlier, violations: earlier.failures },
    onProgress(current) {
      if (Date.now() >= dueMs) write(current, false);
      environment.onProgress?.(current);
    },
    async onViolation(broken, run) {
      const story = await storeShrunk(broken, run, options, environment);
      stories.push(story);
      dueMs = 0;
      environment.onFailure({ ...broken, story });
    },
  });
  return write(result, !signal.aborted);
}

async function storeShrunk(
  broken: Failure,
  run: ScheduledRun,
  { systemOptions, nodes }: ExploreOptions,
  { catalogue, store, signal }: StoringEnvironment,
): Promise<ExplorationFailure['story']> {
  const drawnOptions = Object.keys(run.systemOptions).filter((name) => !(name in systemOptions));
  const limits = { drawnOptions, leastNodes: nodes, mostRuns: SHRINKING_RUNS };
  const { id, replay, story, narrative } =
    (await shrinkSimulated(run, broken, { catalogue, store, signal, ...limits })) ??
    // Has a signal of its own: what was found is also stored when the user stops the search.
    (await performTrial(run, { catalogue, store, signal: new AbortController().signal }));
  return { runId: id, replay, events: story ?? narrative.slice(0, 1) };
}
