import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RunPool } from '../../../src/campaign/pool/run-pool.js';
import { hunt } from '../../../src/campaign/strategies/random/hunt.js';
import type { HuntedOptions, HuntedRun } from '../../../src/campaign/strategies/random/hunted-run.js';
import { SHRINKING, STORY_RUNS } from '../../../src/campaign/strategies/random/simulated-runs.js';
import { type Catalogue, find } from '../../../src/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/defaults.js';
import { replayCommand } from '../../../src/run/replay-command.js';
import { type FailingRun, shrink } from '../../../src/shrink/shrink-options.js';
import { shrinkSimulated } from '../../../src/shrink/shrink-run.js';
import { ResultsStore } from '../../../src/store/results.js';
import type { RunOptions } from '../../../src/store/run-record.js';
import { sameFailure } from '../../../src/verdict/failure.js';
import type { Simulated } from './rows.js';

export interface Search extends Omit<Simulated, 'kind'> {
  readonly seed: number;
  readonly traces: boolean;
  /** The search gives up after this much CPU time, or after this many runs. */
  readonly budgetS: number;
  readonly mostRuns?: number;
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
  /** Absent in older journals, whose kills get no story. */
  readonly run?: FailingRun;
}

/** What shrinking a kill gave, and what it took. */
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
}

/** CPU time beyond the budget after which a run that has not ended is given up. */
const OVERTIME_S = 10;

/** CPU time for a story. The search for simpler options may use half of it, and the schedule gets the rest. */
const STORY_S = 30;

/** Makes the runs of `assay hunt`, one at a time, until the first violation. Counts the CPU time of the whole process. */
export class Hunter {
  private pool = newPool();
  private readonly warm = new Set<string>();

  constructor(private readonly catalogue: Catalogue) {}

  async search({
    system,
    options,
    seed,
    traces,
    budgetS,
    mostRuns = Number.MAX_SAFE_INTEGER,
  }: Search): Promise<Effort> {
    await this.warmUp(system);
    const beganS = cpuSeconds();
    let effort: Effort = { runs: 0, cpuS: 0 };
    // A hunt ends at the first run without a result. So it never learns of the violation, and shrinks nothing.
    const perform = async (drawn: RunOptions): Promise<HuntedRun | undefined> => {
      if (effort.kill || effort.cpuS >= budgetS) return undefined;
      const run = await this.runUntil(beganS + budgetS + OVERTIME_S, drawn);
      const error = run === undefined ? 'the run did not end' : run.error;
      effort = {
        ...(error && { error: `${error}: ${replayCommand(drawn)}` }),
        ...effort,
        runs: effort.runs + 1,
        cpuS: cpuSeconds() - beganS,
      };
      if (run?.violation === undefined) return run;
      const { checker, rule, atUs } = run.violation;
      const examined = await this.examine(drawn, Object.keys(options));
      effort = { ...effort, kill: { checker, rule, run: { options: drawn, atUs }, ...examined } };
      return undefined;
    };
    let last: Promise<HuntedRun | undefined> = Promise.resolve(undefined);
    const run = (drawn: RunOptions): typeof last => {
      last = last.then(() => perform(drawn));
      return last;
    };
    const folder = mkdtempSync(join(tmpdir(), 'assay-mutants-'));
    try {
      await hunt(
        { system, systemOptions: options, seed, traces, runs: mostRuns },
        {
          catalogue: this.catalogue,
          store: new ResultsStore(folder),
          signal: new AbortController().signal,
          pool: { run, dropWaiting: () => {} },
          onProgress: () => {},
          onFailure: () => {},
        },
      );
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
    return effort;
  }

  /** Shrinks a kill as `assay hunt` does: first its options, then its schedule. */
  async tell({ system, options }: Search, { rule, checker }: Kill, found: FailingRun): Promise<Story> {
    const { catalogue } = this;
    await this.warmUp(system);
    const beganS = cpuSeconds();
    const halfTimeS = beganS + STORY_S / 2;
    let attempts = 0;
    const smallest = await shrink(found, {
      attempt: async (simpler) => {
        attempts++;
        const violation = (await this.runUntil(halfTimeS, simpler))?.violation;
        return sameFailure({ rule, checker }, violation) ? { options: simpler, atUs: violation?.atUs } : undefined;
      },
      keptOptions: Object.keys(options),
      leastNodes: find('system', system, catalogue.systems).leastNodes ?? 1,
      mayContinue: () => attempts < SHRINKING.attempts && cpuSeconds() < halfTimeS,
    });
    const late = new AbortController();
    const watch = setInterval(() => cpuSeconds() > beganS + STORY_S && late.abort(), 50);
    const limits = { signal: late.signal, mostRuns: STORY_RUNS, budgetMs: Number.POSITIVE_INFINITY };
    try {
      const run = await shrinkSimulated(smallest.options, { rule, checker }, { catalogue, ...limits });
      return { ...(run?.story && { events: run.story.length }), cpuS: cpuSeconds() - beganS };
    } finally {
      clearInterval(watch);
    }
  }

  close(): Promise<void> {
    return this.pool.close();
  }

  /** Repeats an invalid run without traces, and without the options that make the bug. */
  private async examine(run: HuntedOptions, ofBug: readonly string[]): Promise<Omit<Kill, 'checker' | 'rule'>> {
    const fails = async (changes: Partial<HuntedOptions>) =>
      (await this.pool.run({ ...run, ...changes }))?.verdict === 'invalid';
    const others = Object.entries(run.systemOptions).filter(([name]) => !ofBug.includes(name));
    return {
      replay: replayCommand(run),
      showsWithoutTraces: run.traces === false || (await fails({ traces: false })),
      isFalseAlarm: await fails({ systemOptions: Object.fromEntries(others) }),
    };
  }

  /** The first run of a system loads and compiles the program, which does not count. */
  private async warmUp(system: string): Promise<void> {
    if (!this.warm.has(system)) await this.pool.run(runOptions({ system, timeLimitMs: 3000, seed: 1 }));
    this.warm.add(system);
  }

  /** Undefined if the run is given up: faulty nodes may send each other messages without end. */
  private async runUntil(deadlineS: number, options: RunOptions): Promise<HuntedRun | undefined> {
    let watch: NodeJS.Timeout | undefined;
    const late = new Promise<undefined>((resolve) => {
      watch = setInterval(() => cpuSeconds() > deadlineS && resolve(undefined), 1000);
    });
    const run = await Promise.race([this.pool.run(options), late]);
    clearInterval(watch);
    if (run !== undefined) return run;
    await this.close();
    this.pool = newPool();
    this.warm.clear();
    return undefined;
  }
}

function newPool(): RunPool {
  return new RunPool(1, { folder: process.cwd() });
}

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}
