import type { RunOptions } from '../../store/run-record.js';
import type { ScheduledRun } from '../../store/schedule-file.js';
import { type ExploredRun, notExplored } from '../strategies/exact/explored-run.js';
import { type HuntedRun, notPerformed } from '../strategies/random/hunted-run.js';
import type { ExploredJob, HuntedJob } from './jobs.js';
import { type JobOptions, ThreadPool } from './thread-pool.js';

/**
 * Real time after which a run is given up. Nodes of a faulty system may send each other messages without end while virtual
 * time stands still. Long enough for a busy machine.
 */
const LONGEST_RUN_MS = 300_000;

/** Performs simulated runs side by side, without files. */
export class RunPool extends ThreadPool {
  constructor(
    size: number,
    private readonly settings: Omit<HuntedJob, 'kind' | 'options'>,
  ) {
    super(size);
  }

  /**
   * Performs a run as soon as a thread is free. Never rejects: if the run cannot be performed, the result has an `error`.
   * After {@link close}, it stays pending. Undefined if {@link dropWaiting} was called before the run began.
   *
   * @param urgent whether the run goes before those that wait
   */
  async run(options: RunOptions, urgent = false): Promise<HuntedRun | undefined> {
    const job: HuntedJob = { kind: 'hunted', options, ...this.settings };
    const outcome = await this.perform(job, { urgent, limitMs: LONGEST_RUN_MS });
    if (outcome.kind === 'dropped') return undefined;
    return outcome.kind === 'done' ? outcome.result : notPerformed(outcome.reason);
  }

  /** Like {@link run}, for a run of an exploration. */
  async explore(options: ScheduledRun, how: Pick<JobOptions, 'urgent' | 'signal'>): Promise<ExploredRun | undefined> {
    const job: ExploredJob = { kind: 'explored', options, ...this.settings };
    const outcome = await this.perform(job, { ...how, limitMs: LONGEST_RUN_MS });
    if (outcome.kind === 'dropped') return undefined;
    return outcome.kind === 'done' ? outcome.result : notExplored(outcome.reason);
  }
}
