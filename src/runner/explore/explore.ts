import type { Verdict } from '../../contracts/checker.js';
import type { System } from '../../contracts/system.js';
import { AssayError } from '../../kernel/errors.js';
import { hash32 } from '../../kernel/hash.js';
import { nodeIds } from '../../kernel/ids.js';
import { Random } from '../../kernel/random.js';
import { usFromMs } from '../../kernel/units.js';
import { findingsOf, provenAtUs } from '../../report/findings.js';
import type { RunOptions, RunRecord } from '../../store/run-record.js';
import type { BrokenRule } from '../../store/schedule.js';
import type { ScheduledRun } from '../../store/schedule-file.js';
import { RunDrawer } from '../hunt/draw-run.js';
import { type Catalogue, find, originOf, withPlugins } from '../plugins/catalogue.js';
import { asWritten, parseOptions } from '../plugins/parse-options.js';
import { RUN_DEFAULTS, runOptions } from '../run/defaults.js';
import { performTrial } from '../schedules/trial.js';
import { type Moment, Moments } from './moments.js';
import { MOVES } from './moves.js';
import { dive, type Search, type Start, systematic } from './searches.js';

export interface ExploreOptions {
  readonly system: string;
  /** They are the same in every run. */
  readonly systemOptions: Readonly<Record<string, unknown>>;
  /** Default: three, or the least that the system needs. */
  readonly nodes?: number | undefined;
  readonly seed: number;
  /** Tries all schedules with up to this many faults, and no others. */
  readonly faults?: number | undefined;
  /** The search ends after this many runs, or after this time. Default: no limit. */
  readonly runs?: number | undefined;
  readonly budgetMs?: number | undefined;
}

export interface ExploreEnvironment {
  readonly catalogue: Catalogue;
  readonly signal: AbortSignal;
  readonly onProgress?: (exploration: Exploration) => void;
  /** Called for the first run that breaks a rule. The search waits, and the time does not count. */
  readonly onViolation: (violation: BrokenRule, run: ScheduledRun) => void | Promise<void>;
}

export interface Exploration {
  verdict: Verdict;
  readonly nodes: number;
  readonly runs: Record<Verdict, number>;
  /** All schedules with up to this many faults were tried. */
  complete?: { readonly faults: number; readonly schedules: number };
  readonly violations: (BrokenRule & { readonly firstRun: number })[];
  /** The first failure of the harness, such as a plugin that threw. */
  error?: string;
}

/** How long a run goes on after its last fault: in elections, and for a system that does not say how long they take. */
const HORIZON = { elections: 2.5, ms: 2500, leastMs: 500, mostMs: 60_000 } as const;

/** Operations within one horizon. Few, so that logs differ by single entries. */
const OPERATIONS = 8;

/** Faults that overlap spoil a probe now and then. With more undecided runs, the search has tested too little. */
const VALID_PER_UNKNOWN = 20;

/** Systematic runs for each dive, which has about six. */
const SYSTEMATIC_RUNS = 2;

/**
 * Injects faults into a small simulated cluster at exact moments: right after a step, or when a message leaves. It tries all
 * schedules with few faults, and in turn random ones with more faults and other options.
 *
 * @throws AssayError for unknown names, bad options, or a system that does not run in the simulator
 */
export async function explore(options: ExploreOptions, environment: ExploreEnvironment): Promise<Exploration> {
  const system = find('system', options.system, environment.catalogue.systems);
  if (system.node.kind !== 'hosted') {
    const wayOut = `Try \`assay certify ${system.name} --backend docker\`.`;
    throw new AssayError('unsupported', `${system.name} does not run in the simulator`, wayOut);
  }
  return await new Explorer(system, options, environment).run();
}

class Explorer {
  private readonly result: Exploration;
  private performed = 0;
  private untilMs: number;

  constructor(
    private readonly system: System,
    private readonly options: ExploreOptions,
    private readonly environment: ExploreEnvironment,
  ) {
    const nodes = options.nodes ?? Math.max(3, system.leastNodes ?? 1);
    this.result = { verdict: 'unknown', nodes, runs: { valid: 0, invalid: 0, unknown: 0 }, violations: [] };
    this.untilMs = performance.now() + (options.budgetMs ?? Number.POSITIVE_INFINITY);
  }

  async run(): Promise<Exploration> {
    const { system, result } = this;
    const { seed, faults } = this.options;
    const systemOptions = asWritten(system.options, this.options.systemOptions);
    const quarry = { system: system.name, systemOptions, nodes: result.nodes };
    const drawer = new RunDrawer(quarry, withOwnWorkloads(this.environment.catalogue, system));
    // Only an adapter with `intolerable` has said which options are safe.
    const kept = system.intolerable ? {} : { systemOptions };
    const plain = runOptions({ ...quarry, seed, workload: await this.plainWorkload(drawer) });
    const nextInOrder = this.stepsOf(
      systematic(this.startOf(plain), faults, (depth, schedules) => {
        result.complete = { faults: depth, schedules };
      }),
    );
    if (faults !== undefined) while (await nextInOrder());
    for (let number = 1; faults === undefined && this.mayContinue(); number++) {
      for (let runs = 0; runs < SYSTEMATIC_RUNS; runs++) await nextInOrder();
      const drawn = await drawer.draw(hash32(`dive ${number}`, seed));
      const nextDeeper = this.stepsOf(dive(this.startOf({ ...drawn, ...kept }), new Random(drawn.seed).fork('dive')));
      while (await nextDeeper());
    }
    // Without a complete search, nothing can be said about what was tried.
    const isEnough =
      result.runs.valid > VALID_PER_UNKNOWN * result.runs.unknown &&
      !result.error &&
      (result.complete?.faults ?? 0) >= (faults ?? 1);
    result.verdict = result.runs.invalid > 0 ? 'invalid' : isEnough ? 'valid' : 'unknown';
    return result;
  }

  private async plainWorkload(drawer: RunDrawer): Promise<string> {
    const { name, needs } = find('workload', RUN_DEFAULTS.workload, this.environment.catalogue.workloads);
    return needs.every((f) => this.system.offers.includes(f)) ? name : (await drawer.draw(this.options.seed)).workload;
  }

  private mayContinue(): boolean {
    const { runs = Number.POSITIVE_INFINITY } = this.options;
    return !this.environment.signal.aborted && this.performed < runs && performance.now() < this.untilMs;
  }

  /** @returns a function that performs the search's next run, and says whether there was one */
  private stepsOf(search: Search): () => Promise<boolean> {
    let next = search.next();
    return async () => {
      if (next.done || !this.mayContinue()) return false;
      const moments = await this.perform(next.value);
      // An interrupted run must not complete the search.
      if (!this.environment.signal.aborted) next = search.next(moments);
      return true;
    };
  }

  private startOf(options: RunOptions): Start {
    const { system } = this;
    const parsed = parseOptions(`system ${system.name}`, system.options, options.systemOptions);
    const horizonMs = horizonOf(system, parsed, options);
    const intolerable = system.intolerable?.(parsed) ?? [];
    const rate = Math.ceil((1000 * OPERATIONS) / horizonMs);
    const load = { rate, concurrency: 3, workloadOptions: {}, recoveryMs: recoveryAfter(horizonMs) };
    return {
      run: { ...options, ...load, timeLimitMs: horizonMs, nemeses: [], schedule: { faults: [] } },
      moves: MOVES.filter(({ kind }) => intolerable === 'any' || !intolerable.includes(kind)),
      horizonMs,
    };
  }

  private async perform(run: ScheduledRun): Promise<readonly Moment[]> {
    const { result } = this;
    const { catalogue, signal, onProgress, onViolation } = this.environment;
    const afterUs = (run.schedule.faults.at(-1)?.fromUs ?? 0) + 1;
    const moments = new Moments(nodeIds(run.nodes), afterUs, usFromMs(run.timeLimitMs));
    const { onEvent, onSend } = moments;
    const record = await performTrial(run, { catalogue, signal, onEvent, onSend });
    if (signal.aborted) return [];
    this.performed++;
    result.runs[record.verdict]++;
    if (record.error) result.error ??= record.error.message;
    for (const broken of causeAndHarm(record)) {
      if (result.violations.some(({ rule, checker }) => rule === broken.rule && checker === broken.checker)) continue;
      result.violations.push({ ...broken, firstRun: this.performed });
      const beganMs = performance.now();
      await onViolation(broken, run);
      this.untilMs += performance.now() - beganMs;
    }
    onProgress?.(result);
    const cause = findingsOf(record.checks)[0]?.anomaly;
    if (cause?.nodes?.[0] !== undefined) moments.addViolation(provenAtUs(cause), cause.nodes[0]);
    return moments.all;
  }
}

/** Leaves out the plugins of the working folder, which may be experiments, unless the system can run no other workload. */
function withOwnWorkloads(all: Catalogue, { offers }: System): Catalogue {
  const own = withPlugins(all, (plugin) => originOf(plugin) !== 'folder');
  return [...own.workloads.values()].some(({ needs }) => needs.every((f) => offers.includes(f))) ? own : all;
}

function horizonOf(system: System, parsed: Record<string, unknown>, { nodes, operationTimeoutMs }: RunOptions): number {
  const electionMs = system.steadiness?.(parsed, nodes)?.electionMs;
  const isTooShort = (timeLimitMs: number) =>
    system.unfit?.(parsed, {
      timeLimitMs,
      recoveryMs: recoveryAfter(timeLimitMs),
      operationTimeoutMs,
      place: 'simulated',
    });
  let ms = Math.max(HORIZON.leastMs, Math.round(electionMs ? HORIZON.elections * electionMs : HORIZON.ms));
  while (ms < HORIZON.mostMs && isTooShort(ms / HORIZON.elections)) ms *= 2;
  return ms;
}

/** So few operations may need long to include a read and an update, which both must succeed after the faults. */
function recoveryAfter(horizonMs: number): number {
  return Math.max(60_000, 30 * horizonMs);
}

/** The rule that was broken first, the worst that its checker saw later, and what clients saw. */
function causeAndHarm({ checks }: RunRecord): BrokenRule[] {
  const findings = findingsOf(checks);
  const [cause] = findings;
  if (cause === undefined) {
    return checks.filter(({ verdict }) => verdict === 'invalid').map(({ checker }) => ({ rule: checker, checker }));
  }
  const worst = checks.find(({ checker }) => checker === cause.checker)?.anomalies[0];
  const seen = findings.find(({ anomaly }) => anomaly.operations.length > 0);
  return findings
    .filter(
      (each) =>
        each === cause || each === seen || (each.checker === cause.checker && each.anomaly.kind === worst?.kind),
    )
    .map(({ checker, anomaly }) => ({ rule: anomaly.kind, checker }));
}
