import { msFromUs } from '../../core/kernel/units.js';
import type { Calibration } from '../../results/store/calibration.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { isOnlySlow } from '../../results/verdict/slow-service.js';
import { performTrial } from '../../run/execution/trial.js';
import { RUN_DEFAULTS } from '../../run/plan/defaults.js';
import type { Progress } from '../../run/record/progress.js';
import { withSufficientTimeLimit } from '../calibration/calibrate.js';
import { leaderLoss } from '../calibration/measuring-faults.js';
import type { CampaignEnvironment } from '../runs/environment.js';
import { calibrationObserver } from '../runs/observers/timing.js';
import { allowsAnyOptions } from './chosen-nemeses.js';
import type { RunDrawer } from './draw-run.js';
import { withRunOptions } from './fresh-run.js';
import type { DrawAttempt } from './possible-runs.js';

/**
 * The first measuring run is `haste` times as fast as usual, so it can measure only elections below `belowMs`. Slower
 * elections need a second run.
 */
const FAST = { belowMs: 1000, haste: 4 } as const;

/** The length of the measuring run for a leaderless system. It is short, because there is no election to wait for. */
const LEADERLESS_MS = 3000;

export type MeasuringEnvironment = Pick<CampaignEnvironment, 'catalogue' | 'budget' | 'onProgress'> &
  Partial<Pick<CampaignEnvironment, 'signal'>>;

/** What a run has cost. */
export interface RunCost {
  readonly nodes: number;
  readonly operations: number;
  readonly forMs: number;
  readonly wallMs: number;
}

export interface GuestMeasurement {
  /** Undefined if the nodes never served a client. */
  readonly timing: Calibration | undefined;
  readonly programHash: string | undefined;
  readonly cost: RunCost;
  /** A measuring run that was invalid, or that the harness could not finish. The campaign must make it again, and count it. */
  readonly failing: RunOptions | undefined;
}

/** A run that cuts off one leader after another, to measure elections. `haste` speeds up everything in it. */
export async function measuringRun(drawer: RunDrawer, seed: number, haste = 1): Promise<RunOptions> {
  const pace = { duration: `${6 / haste}s`, interval: `${3 / haste}s` };
  const measuring = {
    // The cluster may not start in another size.
    nodes: drawer.target.plain(seed).nodes,
    nemeses: allowsAnyOptions('partition', drawer.target.givenOptions.nemeses) ? [leaderLoss(pace)] : [],
    timeLimitMs: 20_000 / haste,
    rate: 25 * haste,
    // Enough clients that one is free even while all the others wait for the former leader.
    concurrency: 135,
    operationTimeoutMs: RUN_DEFAULTS.operationTimeoutMs / haste,
  };
  const drawing: DrawAttempt = async (random) =>
    withRunOptions(await drawer.fresh(random, { table: [], hasDefaults: true }), measuring);
  // Only a partition shows how long an election takes, so this run has one even with `--without partition`.
  return (await (await drawer.possible()).first(seed, drawing, [])).run;
}

/**
 * Measures how fast guests are, and scales the drawer accordingly. It takes one or two in-memory runs that depend only
 * on the seed, so every shard and every resumed campaign gets the same figures, if it has the time.
 *
 * @param leftMs the time left for measuring, after which the figures so far are used. Default: the budget's remaining
 * time
 */
export async function measureGuests(
  drawer: RunDrawer,
  seed: number,
  { catalogue, signal = new AbortController().signal, budget, onProgress }: MeasuringEnvironment,
  leftMs = budget?.leftMs,
): Promise<GuestMeasurement> {
  const environment = {
    catalogue,
    signal,
    limits: { leftMs, endsAtViolation: true },
    onProgress: (progress: Progress) => onProgress?.(progress, { number: 0, of: 0, title: 'measuring the nodes' }),
  };
  const measure = async (options: RunOptions) => {
    const { conclude, ...meter } = calibrationObserver({ options });
    const fromMs = budget?.spentMs() ?? 0;
    const record = await performTrial(options, { ...environment, ...meter });
    const timing = drawer.target.paceIn({ ...conclude(record), options });
    const failing = record.verdict === 'invalid' || record.error ? options : undefined;
    const { ok, fail, info } = record.counts;
    const cost = {
      nodes: options.nodes,
      operations: ok + fail + info,
      forMs: msFromUs(record.durationUs),
      wallMs: (budget?.spentMs() ?? 0) - fromMs,
    };
    return { timing, cost, programHash: record.facts.programHash, failing, isOnlySlow: isOnlySlow(record) };
  };
  const hasty = await measuringRun(drawer, seed, FAST.haste);
  const fast = drawer.target.declaresNoLeader(hasty) ? undefined : await measure(hasty);
  const isFast = fast?.timing && (fast.timing.electionMs ?? FAST.belowMs) < FAST.belowMs;
  // Decide whether the fast run's result is final. If its only failure is slow service, measure again at normal speed:
  // the fast run may have overloaded correct nodes.
  const stands = fast && (fast.failing ? !fast.isOnlySlow : isFast || (leftMs?.() ?? 1) <= 0);
  const usual = async () => {
    const options = await measuringRun(drawer, seed);
    return measure(fast ? options : withSufficientTimeLimit({ ...options, timeLimitMs: LEADERLESS_MS }, catalogue));
  };
  const { timing, programHash, cost, failing } = stands ? fast : await usual();
  if (timing) drawer.target.adapt(timing);
  return { timing, programHash, cost, failing };
}
