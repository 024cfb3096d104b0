import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { SearchOptions } from '../../../src/campaign/loop/search.js';
import { type Pool, RunPool } from '../../../src/campaign/runs/pool/run-pool.js';
import type { RunRequest } from '../../../src/campaign/runs/run-request.js';
import { type RunSummary, summaryOfUnstarted } from '../../../src/campaign/runs/run-summary.js';
import { shrinkFailure } from '../../../src/campaign/shrink/shrink-failure.js';
import { certify } from '../../../src/campaign/strategies/certify/certify.js';
import type { ProfileName } from '../../../src/campaign/strategies/certify/profiles.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import { LOAD_OPTIONS } from '../../../src/results/store/campaign-record.js';
import { ResultsStore } from '../../../src/results/store/results.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import type { Catalogue } from '../../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../../src/run/execution/trial.js';
import { RUN_DEFAULTS, runOptions } from '../../../src/run/plan/defaults.js';
import { BUILT_IN_SCENARIOS } from '../../../src/scenarios/index.js';
import { huntedRequest, inMemory } from '../../support/campaign-runs.js';
import type { Simulated } from './rows.js';

export interface Search extends Omit<Simulated, 'kind'> {
  readonly seed: number;
  readonly traces: boolean;
  /** The search gives up after this much CPU time, or after this many runs. */
  readonly budgetS: number;
  readonly mostRuns?: number;
  /** The names of the scenarios that the hunt leaves out. Default: none. */
  readonly withoutScenarios?: readonly string[];
  /** The size of the cluster, further options that are no part of the bug, and the faults to leave out. */
  readonly setting?: Partial<Pick<SearchOptions, 'nodes' | 'systemOptions' | 'without'>>;
  /** Makes the simulated runs of a certification with this profile, in place of a hunt. */
  readonly profile?: ProfileName;
}

/** The first invalid run of a search. */
export interface Kill {
  readonly checker: string;
  readonly rule: string;
  readonly replay: string;
  /** Whether the same run is invalid without traces, too. */
  readonly showsWithoutTraces: boolean;
  /** Whether the same run is invalid without the bug, too. */
  readonly isFalseAlarm: boolean;
  /** Absent in older journals. Their kills cannot be shrunk to a story. */
  readonly run?: { readonly options: RunOptions };
}

/** The result and the cost of shrinking the run that killed a mutant. */
export interface Story {
  /** Absent if no schedule repeated the violation in time. */
  readonly events?: number;
  readonly cpuS: number;
}

export interface Effort {
  readonly runs: number;
  readonly cpuS: number;
  readonly kill?: Kill;
  /** The first run that could not be performed, and why. */
  readonly error?: string;
  /** Why the search had to be ended: a run did not end, or its process died. */
  readonly cutOff?: string;
}

/** How much CPU time a run may use beyond the budget before it is aborted. */
export const OVERTIME_S = 10;

/** CPU time for shrinking one kill to a story. */
const STORY_S = 30;

/**
 * Performs the runs of `assay hunt`, one at a time, until the first violation. Counts the CPU time of the whole
 * process.
 */
export class Hunter {
  private pool: Pool;
  private readonly warm = new Set<string>();

  /** @param threads with 0, the calling thread makes the runs, and another process must end one that hangs */
  constructor(
    private readonly catalogue: Catalogue,
    private readonly threads: 0 | 1 = 1,
  ) {
    this.pool = new RunPool(threads, catalogue);
  }

  async search(search: Search, onRun?: (run: RunSummary, effort: Effort) => void): Promise<Effort> {
    const {
      system,
      options,
      seed,
      traces,
      budgetS,
      mostRuns = Number.MAX_SAFE_INTEGER,
      withoutScenarios = [],
    } = search;
    await this.warmUp(system);
    const beganS = cpuSeconds();
    let effort: Effort = { runs: 0, cpuS: 0 };
    const stop = new AbortController();
    const perform = async (request: RunRequest): Promise<RunSummary> => {
      const run = await this.runUntil(beganS + budgetS + OVERTIME_S, { ...request, keeps: 'never' });
      effort = {
        ...(run.stoppedBy && { error: `${run.doubt?.summary ?? run.headline}: ${run.replay}` }),
        ...effort,
        runs: effort.runs + 1,
        cpuS: cpuSeconds() - beganS,
      };
      onRun?.(run, effort);
      if (run.failure) {
        const { checker, rule } = run.failure;
        const examined = await this.examine(run.options, traces, Object.keys(options));
        effort = { ...effort, kill: { checker, rule, replay: run.replay, run: { options: run.options }, ...examined } };
      }
      if (effort.kill || effort.cpuS >= budgetS) stop.abort();
      return run;
    };
    const pool = { width: () => 1, perform, async close() {} };
    const environment = { catalogue: this.catalogue, signal: stop.signal, pool, runs: mostRuns };
    if (search.profile) {
      const { concurrency, rate, operationTimeoutMs, recoveryMs, checkBudgetMs } = RUN_DEFAULTS;
      const load = { concurrency, rate, operationTimeoutMs, recoveryMs, checkBudgetMs, drawnLoad: LOAD_OPTIONS };
      const given = { ...load, system, systemOptions: options, seed, profile: search.profile, backends: ['sim'] };
      // A certification lists a failed run by its folder, and these runs have none.
      const listing = async (request: RunRequest): Promise<RunSummary> => {
        const run = await perform({ ...request, traces });
        return run.verdict === 'invalid' ? summaryOfUnstarted(request, run.headline, true) : run;
      };
      await withStore((store) => certify(given, { ...environment, store, pool: { ...pool, perform: listing } }));
      return effort;
    }
    const table = BUILT_IN_SCENARIOS.filter(({ name }) => !withoutScenarios.includes(name));
    const { setting } = search;
    const givenOptions = { ...setting, system, systemOptions: { ...setting?.systemOptions, ...options }, seed, traces };
    // A hunt of guests measures them first, outside the pool.
    const watch = setInterval(() => cpuSeconds() > beganS + budgetS && effort.runs === 0 && stop.abort(), 1000);
    await withStore((store) => hunt(givenOptions, { ...environment, store }, table)).finally(() =>
      clearInterval(watch),
    );
    return effort;
  }

  /** Shrinks a kill as `assay hunt` does: first its options, then its schedule. */
  async tell({ options }: Search, { rule, checker }: Kill, found: NonNullable<Kill['run']>): Promise<Story> {
    const { catalogue } = this;
    const beganS = cpuSeconds();
    const late = new AbortController();
    const watch = setInterval(() => cpuSeconds() > beganS + STORY_S && late.abort(), 50);
    const { story } = await withStore(async (store) => {
      const environment = { catalogue, store, signal: late.signal };
      const settings = { ...environment, keptOptions: Object.keys(options), tellsStory: true };
      return shrinkFailure(await performTrial(found.options, environment), { rule, checker }, settings);
    }).finally(() => clearInterval(watch));
    return { ...(story && { events: story.events.length }), cpuS: cpuSeconds() - beganS };
  }

  close(): Promise<void> {
    return this.pool.close();
  }

  /** Repeats an invalid run twice: once without traces, and once without the options that enable the bug. */
  private async examine(
    run: RunOptions,
    traces: boolean,
    ofBug: readonly string[],
  ): Promise<Pick<Kill, 'showsWithoutTraces' | 'isFalseAlarm'>> {
    const fails = async (request: RunRequest) => (await this.perform(request)).verdict === 'invalid';
    const others = Object.entries(run.systemOptions).filter(([name]) => !ofBug.includes(name));
    return {
      showsWithoutTraces: !traces || (await fails(huntedRequest(run, false))),
      isFalseAlarm: await fails(huntedRequest({ ...run, systemOptions: Object.fromEntries(others) }, traces)),
    };
  }

  /** Performs an unmeasured first run of a system, which loads and compiles the code. */
  private async warmUp(system: string): Promise<void> {
    if (!this.warm.has(system)) await this.perform(huntedRequest(runOptions({ system, timeLimitMs: 3000, seed: 1 })));
    this.warm.add(system);
  }

  private perform(request: RunRequest): Promise<RunSummary> {
    return this.pool.perform(request, inMemory(this.catalogue));
  }

  /** Performs a run, but aborts it at the deadline: faulty nodes may send each other messages forever. */
  private async runUntil(deadlineS: number, request: RunRequest): Promise<RunSummary> {
    if (this.threads === 0) return this.perform(request);
    let watch: NodeJS.Timeout | undefined;
    const late = new Promise<undefined>((resolve) => {
      watch = setInterval(() => cpuSeconds() > deadlineS && resolve(undefined), 1000);
    });
    const run = await Promise.race([this.perform(request), late]);
    clearInterval(watch);
    if (run !== undefined) return run;
    await this.close();
    this.pool = new RunPool(this.threads, this.catalogue);
    this.warm.clear();
    return summaryOfUnstarted(request, 'the run did not end', false);
  }
}

async function withStore<Result>(work: (store: ResultsStore) => Promise<Result>): Promise<Result> {
  const folder = mkdtempSync(join(tmpdir(), 'assay-mutants-'));
  try {
    return await work(new ResultsStore(folder));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}
