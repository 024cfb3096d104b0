import { setMaxListeners } from 'node:events';
import { type Catalogue, find } from '../../../catalogue/catalogue.js';
import { asWritten } from '../../../catalogue/parse-options.js';
import type { Verdict } from '../../../contracts/checker.js';
import { AssayError } from '../../../kernel/errors.js';
import { hash32 } from '../../../kernel/hash.js';
import type { ScheduledRun } from '../../../store/schedule-file.js';
import type { Failure } from '../../../verdict/failure.js';
import type { RunPool } from '../../pool/run-pool.js';
import { type ExploredRun, type Perform, performExplored } from './explored-run.js';
import { BEGINNING, type Position } from './position.js';
import { type Starts, startsOf } from './starts.js';
import { type Complete, cannotContinue } from './systematic.js';
import { type Step, type Turn, turnsOf } from './turns.js';

export interface ExploreOptions {
  readonly system: string;
  /** They are the same in every run. */
  readonly systemOptions: Readonly<Record<string, unknown>>;
  /** Default: three, or the least that the system needs. */
  readonly nodes?: number | undefined;
  readonly seed: number;
  /** Tries all schedules with up to this many faults, and no others. */
  readonly faults?: number | undefined;
  /** The search ends after this many runs, or after this time, not counting an earlier one. Default: no limit. */
  readonly runs?: number | undefined;
  readonly budgetMs?: number | undefined;
}

export interface ExploreEnvironment {
  readonly catalogue: Catalogue;
  readonly signal: AbortSignal;
  /** Threads that perform the runs. Their number does not change the result. Default: the calling thread. */
  readonly pool?: Pick<RunPool, 'size' | 'explore'> | undefined;
  /** An exploration to continue. Its system, options, nodes and seed must be those of this one. */
  readonly earlier?: Exploration | undefined;
  /** Called at the start and after each run, with a state from which the search can continue. */
  readonly onProgress?: (exploration: Exploration) => void;
  /** Called for the first run that breaks a rule. The search waits, and the time does not count. */
  readonly onViolation: (violation: Failure, run: ScheduledRun) => void | Promise<void>;
}

export interface Exploration {
  verdict: Verdict;
  readonly nodes: number;
  readonly runs: Record<Verdict, number>;
  complete?: Complete | undefined;
  readonly violations: (Failure & { readonly firstRun: number })[];
  /** The first failure of the harness, such as a plugin that threw. */
  error?: string | undefined;
  position: Position;
}

/** Faults that overlap spoil a probe now and then. With more undecided runs, the search has tested too little. */
const VALID_PER_UNKNOWN = 20;

/** Turns under way for each thread, so that none is idle while the oldest turn is a long dive. */
const TURNS_PER_THREAD = 8;

/**
 * Injects faults into a small simulated cluster at exact moments: right after a step, or when a message leaves. It tries all
 * schedules with few faults, and in turn random ones with more faults and other options.
 *
 * @throws AssayError for unknown names, bad options, a system that does not run in the simulator, or one that has changed
 * since the earlier exploration
 */
export async function explore(options: ExploreOptions, environment: ExploreEnvironment): Promise<Exploration> {
  const system = find('system', options.system, environment.catalogue.systems);
  if (system.node.kind !== 'hosted') {
    const wayOut = `Try \`assay hunt ${system.name}\` or \`assay certify ${system.name} --backend docker\`.`;
    throw new AssayError('unsupported', `${system.name} does not run in the simulator`, wayOut);
  }
  const nodes = options.nodes ?? Math.max(3, system.leastNodes ?? 1);
  const systemOptions = asWritten(system.options, options.systemOptions);
  const starts = await startsOf(system, { systemOptions, nodes, seed: options.seed }, environment.catalogue);
  return await new Explorer(starts, options, environment).run();
}

class Explorer {
  private readonly result: Exploration;
  /** Ends the runs that are still under way when the search is over. */
  private readonly over = new AbortController();
  private readonly signal: AbortSignal;
  private runsLeft: number;
  private untilMs: number;

  constructor(
    private readonly starts: Starts,
    private readonly options: ExploreOptions,
    private readonly environment: ExploreEnvironment,
  ) {
    this.result = structuredClone(environment.earlier) ?? {
      verdict: 'unknown',
      nodes: starts.plain.run.nodes,
      runs: { valid: 0, invalid: 0, unknown: 0 },
      violations: [],
      position: BEGINNING,
    };
    this.signal = AbortSignal.any([environment.signal, this.over.signal]);
    // Every thread listens.
    setMaxListeners(0, this.signal);
    this.runsLeft = options.runs ?? Number.POSITIVE_INFINITY;
    this.untilMs = performance.now() + (options.budgetMs ?? Number.POSITIVE_INFINITY);
  }

  async run(): Promise<Exploration> {
    try {
      await this.requireSameRuns();
      this.report();
      for await (const step of this.stepsInOrder()) {
        if (step.outcome === undefined || this.runsLeft <= 0) break;
        await this.count(step, step.outcome);
        if (--this.runsLeft === 0 || this.signal.aborted) break;
      }
      return this.result;
    } finally {
      this.over.abort();
    }
  }

  private async requireSameRuns(): Promise<void> {
    const { result } = this;
    const plain = await this.perform(this.starts.plain.run, true);
    if (plain === undefined) return;
    const fingerprint = hash32(JSON.stringify(plain.moments), 0);
    if (fingerprint !== (result.position.fingerprint ?? fingerprint)) throw cannotContinue(plain.error);
    result.position = { ...result.position, fingerprint };
  }

  /** In the order in which one thread would take them, whichever ends first. */
  private async *stepsInOrder(): AsyncGenerator<Step> {
    const { pool } = this.environment;
    const ahead = pool && pool.size > 1 ? pool.size * TURNS_PER_THREAD : 1;
    const underWay: Turn[] = [];
    for await (const turn of turnsOf(this.starts, this.result.position, this.options.faults, this.perform)) {
      underWay.push(turn);
      if (underWay.length >= Math.min(ahead, this.runsLeft)) yield* await (underWay.shift() as Turn).steps;
    }
    for (const { steps } of underWay) yield* await steps;
  }

  private readonly perform: Perform = async (run, urgent) => {
    const { signal } = this;
    const { pool, catalogue } = this.environment;
    if (signal.aborted || performance.now() >= this.untilMs) return undefined;
    const outcome = await (pool ? pool.explore(run, { urgent, signal }) : performExplored(run, catalogue, signal));
    return signal.aborted ? undefined : outcome;
  };

  private async count({ run, position, complete }: Step, { verdict, broken, error }: ExploredRun): Promise<void> {
    const { result } = this;
    const { runs, violations } = result;
    runs[verdict]++;
    result.position = { ...result.position, ...position };
    if (complete) result.complete = complete;
    if (error !== undefined) result.error ??= error;
    for (const each of broken) {
      if (violations.some(({ rule, checker }) => rule === each.rule && checker === each.checker)) continue;
      violations.push({ ...each, firstRun: runs.valid + runs.invalid + runs.unknown });
      const leftMs = this.untilMs - performance.now();
      // The dives that are under way go on meanwhile.
      this.untilMs = Number.POSITIVE_INFINITY;
      await this.environment.onViolation(each, run);
      this.untilMs = performance.now() + leftMs;
    }
    this.report();
  }

  private report(): void {
    const { result } = this;
    const { runs, error, complete } = result;
    // Without a complete search, nothing can be said about what was tried.
    const isEnough =
      runs.valid > VALID_PER_UNKNOWN * runs.unknown &&
      error === undefined &&
      (complete?.faults ?? 0) >= (this.options.faults ?? 1);
    result.verdict = runs.invalid > 0 ? 'invalid' : isEnough ? 'valid' : 'unknown';
    this.environment.onProgress?.(result);
  }
}
