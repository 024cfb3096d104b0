import { find } from '../../../catalogue/catalogue.js';
import { Storyteller } from '../../../report/story/storyteller.js';
import { executeRun } from '../../../run/execute-run.js';
import { type FailingRun, shrink } from '../../../shrink/shrink-options.js';
import { shrinkSimulated } from '../../../shrink/shrink-run.js';
import type { RunOptions } from '../../../store/run-record.js';
import { failureOf, sameFailure } from '../../../verdict/failure.js';
import type { RunPool } from '../../pool/run-pool.js';
import type { HuntFailure } from './hunt-record.js';
import { type EndedRun, type HuntRuns, MOST_STORIES, type RunsContext } from './hunt-runs.js';
import type { HuntedOptions, HuntedRun } from './hunted-run.js';

export type HuntPool = Pick<RunPool, 'run' | 'dropWaiting'>;

/** Limits of the search for a smaller run with the same violation. */
export const SHRINKING = { attempts: 200, ms: 30_000 } as const;

/** Later violations are mostly consequences of the first ones, so their runs are stored as they are. */
const MOST_SHRUNK = 8;

/** The most runs for one story. These runs use the main thread. */
export const STORY_RUNS = 1000;

/** Performs a hunt's runs on the threads of a pool. They leave no files, because a seed repeats them. */
export class SimulatedRuns implements HuntRuns {
  readonly ahead = 64;
  readonly varied = 0.5;
  readonly lateMs = 10_000;

  constructor(
    private readonly context: RunsContext,
    private readonly pool: HuntPool,
  ) {}

  perform(options: RunOptions, urgent = false): Promise<HuntedRun | undefined> {
    const hunted: HuntedOptions = this.context.traces ? options : { ...options, traces: false };
    return this.pool.run(hunted, urgent);
  }

  stop(): void {
    this.pool.dropWaiting();
  }

  discard(): void {}

  async keep(failure: HuntFailure, run: EndedRun, rank: number): Promise<void> {
    const { catalogue, store, signal, quarry, tellsStories } = this.context;
    const found = { options: run.options, atUs: run.violation?.atUs };
    const { options } = rank < MOST_SHRUNK ? await this.shrink(failure, found) : found;
    // Has a signal of its own: what was found is also stored when the user stops the hunt.
    const storing = { catalogue, store, signal: new AbortController().signal, onProgress: () => {} };
    const { words } = find('system', quarry.system, catalogue.systems);
    const teller = tellsStories && rank < MOST_STORIES ? new Storyteller(failureOf(failure), words) : undefined;
    const stored = await executeRun(options, { ...storing, onEvent: (event) => teller?.observe(event) });
    failure.smallest = { options: stored.options, runId: stored.id, replay: stored.replay };
    if (teller === undefined) return;
    const limits = { mostRuns: STORY_RUNS, leastNodes: quarry.nodes };
    const told = await shrinkSimulated(options, failureOf(failure), { catalogue, store, signal, ...limits });
    // A schedule does not keep the order of events within a microsecond, so it may miss a rare violation. Then the stored run is told.
    const { id: runId, replay } = told ?? stored;
    const events = told ? told.story : teller.tell(stored.checks);
    if (events) failure.story = { runId, replay, events };
  }

  private shrink(failure: HuntFailure, found: FailingRun): Promise<FailingRun> {
    const { signal, catalogue, quarry } = this.context;
    const startedMs = Date.now();
    let attempts = 0;
    const stopped = new Promise<undefined>((resolve) => {
      signal.addEventListener('abort', () => resolve(undefined), { once: true });
    });
    return shrink(found, {
      attempt: async (options) => {
        attempts++;
        const run = await Promise.race([this.perform(options, true), stopped]);
        if (run?.violation === undefined || !sameFailure(failure, run.violation)) return undefined;
        failure.headline = run.violation.headline;
        return { options, atUs: run.violation.atUs };
      },
      keptOptions: Object.keys(quarry.systemOptions),
      leastNodes: quarry.nodes ?? find('system', quarry.system, catalogue.systems).leastNodes ?? 1,
      mayContinue: () => !signal.aborted && attempts < SHRINKING.attempts && Date.now() - startedMs < SHRINKING.ms,
    });
  }
}
