import { type Catalogue, find } from '../catalogue/catalogue.js';
import { AssayError } from '../kernel/errors.js';
import { planRun } from '../run/plan-run.js';
import type { Progress } from '../run/progress.js';
import { performTrial } from '../run/trial.js';
import { readEvents } from '../store/event-reader.js';
import { recordedFile } from '../store/recorded-file.js';
import { HISTORY_FILE, type ResultsStore, type RunFolder } from '../store/results.js';
import type { RunOptions, RunRecord } from '../store/run-record.js';
import type { ScheduledRun } from '../store/schedule-file.js';
import type { Failure } from '../verdict/failure.js';
import { findingsOf } from '../verdict/findings.js';
import { ScheduleRecorder } from './schedule-recorder.js';
import { Shrinker, type ShrinkStep } from './shrinker.js';
import * as simpler from './simplifications.js';
import { type FailingSchedule, failingSchedule } from './trial.js';

export interface ShrinkEnvironment {
  readonly catalogue: Catalogue;
  /** Gets the smallest run. Runs in containers are all stored, because they cannot be repeated exactly. */
  readonly store?: ResultsStore;
  readonly signal: AbortSignal;
  /** Real time after which no further run begins. Default: {@link SHRINK_BUDGET_MS}. */
  readonly budgetMs?: number | undefined;
  /** The same as a number of runs, which gives the same result on every machine. Default: no limit. */
  readonly mostRuns?: number;
  /** Asked before each run in containers. Unlike the signal, it interrupts none. */
  readonly hasTime?: () => boolean;
  /** Options of the system that may get their defaults. Default: none. */
  readonly drawnOptions?: readonly string[];
  /** Smallest cluster to try. Default: three nodes, because a story of fewer shows no majority, or what the system needs. */
  readonly leastNodes?: number | undefined;
  readonly onStep?: (step: ShrinkStep) => void;
  readonly onProgress?: (progress: Progress) => void;
  /** Called with each run that was stored on the way. */
  readonly onStored?: (record: RunRecord) => void;
}

export const SHRINK_BUDGET_MS = { simulated: 30_000, real: 30 * 60_000 } as const;

/** How often a schedule is tried before it counts as harmless: the recorded one, and each simpler one. */
const TRIES = { simulated: { recorded: 50, simpler: 12 }, real: { recorded: 3, simpler: 2 } } as const;

/**
 * The schedule of a stored run that found a violation.
 *
 * @param rule the violation to show. Default: the first one
 * @throws AssayError if the run is unreadable or has no such violation
 */
export async function scheduleOfStored(folder: RunFolder, rule?: string): Promise<ScheduledRun> {
  const record = await folder.readRecord();
  const shows = ruleToShow(record, rule);
  const recorder = new ScheduleRecorder();
  for await (const event of readEvents(recordedFile(folder.file(HISTORY_FILE)))) recorder.observe(event);
  return recorder.scheduled(record.options, shows);
}

/** Like {@link shrinkRun}, for a simulated run that is not stored. It is repeated to record its schedule. */
export async function shrinkSimulated(
  options: RunOptions,
  shows: Failure,
  environment: ShrinkEnvironment,
): Promise<RunRecord | undefined> {
  const { catalogue, signal } = environment;
  const recorder = new ScheduleRecorder();
  await performTrial(options, { catalogue, signal, onEvent: recorder.observe });
  return shrinkRun(recorder.scheduled(options, shows), environment);
}

/**
 * Finds a small run that breaks the same rule: in the simulator if the system runs there and the violation shows there,
 * otherwise on the run's own backend. Undefined if not even the given schedule shows the violation again.
 */
export async function shrinkRun(found: ScheduledRun, environment: ShrinkEnvironment): Promise<RunRecord | undefined> {
  const { catalogue, store } = environment;
  const { node, leastNodes = 1 } = find('system', found.system, catalogue.systems);
  const simulated =
    node.kind === 'hosted'
      ? await inSimulator(found, environment.leastNodes ?? Math.max(3, leastNodes), environment)
      : undefined;
  if (simulated === undefined) {
    // Throws the reason if the run is not possible at all.
    await planRun(found, catalogue);
    return found.backend === 'sim' ? undefined : inRealTime(found, environment);
  }
  // Stored also after Ctrl-C, so that the work is not lost.
  const { signal } = new AbortController();
  return store ? performTrial(simulated.options, { catalogue, store, signal }) : simulated.record;
}

async function inSimulator(
  found: ScheduledRun,
  leastNodes: number,
  environment: ShrinkEnvironment,
): Promise<FailingSchedule | undefined> {
  const { store: _store, onProgress: _onProgress, ...inMemory } = environment;
  const shrinker = shrinkerFor('simulated', inMemory);
  const exact = { ...found, backend: 'sim' };
  const candidates = [exact, withAllOperations(exact)];
  const failing = await shrinker.reproduce('repeated in sim', candidates, TRIES.simulated.recorded);
  const ways = [
    ...[simpler.earlierEnd(1), simpler.fewerNemeses, simpler.lessTime, simpler.fewerFaults],
    ...[simpler.fewerNodes(leastNodes), simpler.fewerOperations, simpler.fewerOptions(environment.drawnOptions ?? [])],
    simpler.milderFaults,
  ];
  return failing && shrinker.shrink(failing, ways, TRIES.simulated.simpler);
}

async function inRealTime(found: ScheduledRun, environment: ShrinkEnvironment): Promise<RunRecord | undefined> {
  const shrinker = shrinkerFor('real', environment);
  const candidates = [withAllOperations(found)];
  const failing = await shrinker.reproduce(`repeated in ${found.backend}`, candidates, TRIES.real.recorded);
  const ways = [simpler.earlierEnd(3000), simpler.fewerNemeses, simpler.fewerFaults];
  return failing && (await shrinker.shrink(failing, ways, TRIES.real.simpler)).record;
}

function shrinkerFor(place: keyof typeof TRIES, environment: ShrinkEnvironment): Shrinker {
  const { signal, onStep, budgetMs = SHRINK_BUDGET_MS[place], mostRuns = Number.POSITIVE_INFINITY } = environment;
  const untilMs = performance.now() + budgetMs;
  const hasTime = () => place === 'simulated' || environment.hasTime?.() !== false;
  return new Shrinker({
    attempt: (options) => failingSchedule(options, environment),
    mayContinue: (runs) =>
      !signal.aborted && hasTime() && runs < mostRuns && (runs === 0 || performance.now() < untilMs),
    onStep,
  });
}

function withAllOperations({ schedule: { operations: _, ...schedule }, ...options }: ScheduledRun): ScheduledRun {
  return { ...options, schedule };
}

function ruleToShow({ id, checks, options }: RunRecord, wanted: string | undefined): Failure {
  const broken = findingsOf(checks).map(({ checker, anomaly }) => ({ rule: anomaly.kind, checker }));
  const [first] = broken;
  if (first === undefined) {
    throw new AssayError('bad-argument', `${id} has no anomaly`, 'Name a run whose verdict is invalid.');
  }
  const chosen = broken.find(({ rule }) => rule === (wanted ?? options.schedule?.shows?.rule));
  if (chosen || wanted === undefined) return chosen ?? first;
  const rules = [...new Set(broken.map(({ rule }) => rule))];
  throw new AssayError('bad-argument', `${id} did not break ${wanted}`, `Give --rule one of: ${rules.join(', ')}.`);
}
