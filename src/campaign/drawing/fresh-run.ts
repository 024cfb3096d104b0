import { areGuests, nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { Range, RunPreferences, ScenarioStep, Steps } from '../../core/contracts/scenario-steps.js';
import { variedAmong } from '../../core/contracts/system-groups.js';
import { hasOnlyTransactions, type Workload } from '../../core/contracts/workload.js';
import type { Random } from '../../core/kernel/random.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { EARLY_BREAK_NAME } from '../../core/ports/faults.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { combineWorkloads, type WorkloadChoice } from '../../results/store/workload-choice.js';
import { isBuiltInNemesis } from '../../run/catalogue/catalogue.js';
import { RUN_DEFAULTS } from '../../run/plan/defaults.js';
import { drawOffered } from '../../run/plan/offers.js';
import { BASELINE_MS } from '../calibration/server-limits.js';
import { chosenEntryFor } from './chosen-nemeses.js';
import type { DrawRanges } from './draw-ranges.js';
import { drawNemesis } from './draw-steps.js';
import { damageChoices } from './left-out.js';
import { drawLifetimes } from './lifetimes.js';
import {
  drawLogUniform,
  drawOptions,
  formatMs,
  NARROW_SPREAD,
  type OptionSpread,
  onlyDrawableOptions,
  onlyKnownOptions,
  optionMsOf,
} from './option-space.js';
import type { TargetSystem } from './target.js';

/** The spread of a system's numbers, such as limits on logs and batches. A run reaches small limits soonest. */
const SYSTEM_NUMBERS: OptionSpread = { shorter: 8, longer: 2.5 };

/** The share of the runs that has each of these. */
const SHARES = {
  /** The register workload finds most bugs, and its histories are the fastest to check. */
  register: 0.4,
  /** The system has the options that the schedule favours. */
  favoured: 0.75,
  /** The workload uses boundary values, if the system accepts any JSON. */
  boundaryValues: 0.35,
} as const;

/** The share of the partitions that break connections early, and after which stalls. */
const EARLY_BREAKS = { share: 0.3, after: ['400ms', '1500ms', '3s'] } as const;

/** The nemesis `disk` refuses less. That would stall a fast cluster for a whole run, but an episode is soon over. */
const LEAST_DISK_DELAY_MS = 20;

/** A rate so low that parts of a system fall idle, in operations per second. */
const QUIET_RATE = 6;

/** A run, and what it was drawn from. */
export interface DrawnRun {
  readonly run: RunOptions;
  /** Absent if the run repeats the faults of another, so that no scenario gets credit for it. */
  readonly scenarios?: readonly string[];
  /** The steps of those scenarios. The run lacks any that are impossible with its options. */
  readonly steps?: Steps;
  /** Whether its system's limits are so small that a node soon needs a snapshot. */
  readonly hasTinyLimits?: boolean | undefined;
}

export function withRunOptions(drawn: DrawnRun, options: Partial<RunOptions>): DrawnRun {
  return { ...drawn, run: { ...drawn.run, ...options } };
}

/** The parts of a run that are chosen first. */
export interface RunOutline {
  readonly nodes: number;
  readonly workload: Workload;
  /** Whether a run with episodes has only this workload. Default: it has all that can share a cluster with it. */
  readonly isAlone?: boolean | undefined;
  readonly schedule: Steps;
  /** Whether the system's options keep their defaults. */
  readonly hasDefaults: boolean;
  /** Whether at least its timeouts do. Default: false. */
  readonly keepsTempo?: boolean;
  readonly hasTinyLimits: boolean;
}

export function drawWorkload({ workloads }: TargetSystem, random: Random): Workload {
  const register = workloads.find(({ name }) => name === RUN_DEFAULTS.workload);
  return register && random.chance(SHARES.register) ? register : random.pick(workloads);
}

export function runPreferencesOf(schedule: Steps): RunPreferences {
  return Object.assign({}, ...schedule.toReversed());
}

/** Draws the rest of a run: the times of its faults, the options of its system and workload, and its load. */
export function freshRun(target: TargetSystem, outline: RunOutline, random: Random): RunOptions {
  const { system, givenOptions, scale } = target;
  const { schedule, workload } = outline;
  const wishes = runPreferencesOf(schedule);
  const hasDefaults = outline.hasDefaults || wishes.fixes !== undefined;
  const tempo =
    hasDefaults || outline.keepsTempo
      ? { system: 1, faults: 1 }
      : scale.tempo(random.fork('tempo'), () => target.electionMs());
  const drawn = target.isVariable && !hasDefaults ? drawSystemOptions(target, outline, tempo.system, random) : {};
  const systemOptions = { ...variedAmong(system, drawn), ...givenOptions.systemOptions };
  const faultTempo = tempo.faults * target.slowdownWith(systemOptions);
  const load = random.fork('load');
  const wishedRate = Math.round(drawLogUniform(load, scale.rates));
  const wishedMs = tempo.system * drawLogUniform(random.fork('time'), scale.runMs);
  const usualMs = Math.max(scale.runMs.least, Math.min(wishedMs, (1000 * scale.mostOperations) / wishedRate));
  const { nemeses, neededMs = usualMs } = drawFaults(
    target,
    schedule,
    faultTempo,
    random.fork('nemeses'),
    systemOptions,
  );
  const timeLimitMs = Math.round(Math.min(scale.runMs.to, Math.max(scale.runMs.least, neededMs)));
  const rate = Math.max(scale.rates.from, Math.round(wishedRate * Math.min(1, usualMs / timeLimitMs)));
  const timeoutMs = wishes.isWaitedOut ? Math.min(...scale.operationTimeoutsMs) : load.pick(scale.operationTimeoutsMs);
  const waits =
    target.judgesHeals && !hasDefaults && (wishes.mayStick ?? random.fork('heal').chance(scale.shares.majorityFirst));
  const isBusy = wishes.isBusy && takesHighestRate(workload);
  const group =
    givenOptions.episodes && !outline.isAlone && target.workloadGroups.find((all) => all.includes(workload));
  const parts = (group || [workload]).map((each) =>
    drawWorkloadOptions(target, each, { isBusy, hasDefaults, faultTempo }, group ? random.fork(each.name) : random),
  );
  // The run with the defaults is the last resort, so no scenario may make it too small.
  const leastNodes = outline.hasDefaults ? (system.leastNodes ?? 1) : 1;
  return {
    system: system.name,
    systemOptions,
    backend: target.backend,
    nodes: target.drawsSizes ? target.nearestSize(Math.max(leastNodes, wishes.nodes ?? outline.nodes)) : outline.nodes,
    ...combineWorkloads(parts),
    nemeses,
    timeLimitMs,
    recoveryMs: scale.recoveryMs,
    ...(waits && { heal: 'majority-first' }),
    concurrency: Math.round(drawLogUniform(load, scale.clients)),
    rate: wishes.isQuiet ? QUIET_RATE : isBusy ? (scale.highestRate ?? rate) : rate,
    operationTimeoutMs: Math.max(timeoutMs, timeoutUnder(nemeses, scale)),
    ...(wishes.sparse && sparseLoad(random.fork('sparse'), wishes.sparse, faultTempo)),
    checkBudgetMs: target.hasOwnSpecification ? RUN_DEFAULTS.checkBudgetMs : scale.checkBudgetMs,
    ...target.startLimit,
    ...scale.limits,
    ...wishes.fixes,
    seed: 0,
  };
}

function drawWorkloadOptions(
  { system, scale, givenOptions }: TargetSystem,
  workload: Workload,
  { isBusy, hasDefaults, faultTempo }: { isBusy: boolean | undefined; hasDefaults: boolean; faultTempo: number },
  random: Random,
): WorkloadChoice {
  const hasBoundaries = system.takesAnyJson && !hasDefaults && random.fork('values').chance(SHARES.boundaryValues);
  // Any run with episodes may have a busy one.
  const isRacing = isBusy || (givenOptions.episodes && random.fork('racing').chance(0.5));
  const variety = { share: scale.workloadShare, durations: NARROW_SPREAD, numbers: NARROW_SPREAD };
  const pace = { electionMs: faultTempo * BASELINE_MS, recoveryMs: scale.recoveryMs };
  return {
    workload: workload.name,
    workloadOptions: {
      ...drawOffered(workload, system, random.fork('offered')),
      ...(isRacing && workload.atHighestRate),
      ...drawOptions(workload.options, random.fork('workload options'), variety),
      ...drawLifetimes(workload, pace, random.fork('lives')),
      ...onlyKnownOptions(workload.options, scale.workloadOptions),
      ...(hasBoundaries && onlyKnownOptions(workload.options, { values: 'boundary' })),
      ...givenOptions.workload?.options,
    },
  };
}

/** @returns the nemeses, and the time that the first of them with a number of rounds needs */
export function drawFaults(
  target: TargetSystem,
  schedule: Steps,
  tempo: number,
  random: Random,
  systemOptions: RunOptions['systemOptions'] = target.givenOptions.systemOptions,
): { nemeses: RunOptions['nemeses']; neededMs: number | undefined } {
  const { outageFactor, longestDelayMs = Infinity, jumpMs, slowSyncMs, damagesFiles } = target.scale;
  const stretch = { tempo, outageFactor, longestMs: longestDelayMs };
  let neededMs: number | undefined;
  const nemeses = schedule.map((nemesis, index) => {
    const { name, options, durationMs, intervalMs } = drawNemesis(withSlowSync(nemesis, slowSyncMs), random, stretch);
    if (nemesis.rounds !== undefined) neededMs ??= nemesis.rounds * (intervalMs + durationMs);
    const jump = jumpMs && name === 'clock' && { jump: formatMs(jumpMs * Math.min(2, tempo)) };
    const damage = damagesFiles && drawDamage(target, name, options.damage, random.fork('damage'));
    const breaks = name === 'partition' && drawBreaks(target, systemOptions, random.fork(`breaks ${index}`));
    const isTooFast =
      target.givenOptions.episodes &&
      name === 'disk' &&
      isBuiltInNemesis(name, target.catalogue) &&
      optionMsOf(options.delay) < LEAST_DISK_DELAY_MS;
    const delay = isTooFast && { delay: formatMs(LEAST_DISK_DELAY_MS) };
    const given = chosenEntryFor(nemesis, target.givenOptions.nemeses)?.options;
    return { name, options: { ...options, ...jump, ...delay, ...damage, ...breaks, ...given }, ifPossible: true };
  });
  return { nemeses, neededMs };
}

function drawBreaks(
  target: TargetSystem,
  systemOptions: RunOptions['systemOptions'],
  random: Random,
): Record<string, string> {
  const { system, traits, catalogue, givenOptions } = target;
  const isAllowed = isBuiltInNemesis('partition', catalogue) && !givenOptions.without?.includes(EARLY_BREAK_NAME);
  if (!isAllowed || !areGuests(system, traits) || !random.chance(EARLY_BREAKS.share)) return {};
  const { program } = nodeTraitsOf(system);
  const hasTcp = !program || tryOrUndefined(() => program.program(system.options.parse(systemOptions)).hasConnections);
  return hasTcp ? { breaks: random.pick(EARLY_BREAKS.after) } : {};
}

function withSlowSync(nemesis: ScenarioStep, delay: Range | undefined): ScenarioStep {
  const { name, options } = nemesis;
  const isSlowEverywhere = name === 'disk' && options.kind === 'slow' && options.target === 'all';
  return delay && isSlowEverywhere && !nemesis.isUnscaled ? { ...nemesis, options: { ...options, delay } } : nemesis;
}

/** @param wished the damage that the schedule names */
function drawDamage(
  target: TargetSystem,
  nemesis: string,
  wished: string | undefined,
  random: Random,
): Record<string, string> {
  const plugin = target.catalogue.nemeses.get(nemesis);
  if (!plugin?.damagesFiles) return {};
  const { without = [], posixDisk = false } = target.givenOptions;
  const drawn = onlyKnownOptions(plugin.options, random.pick(damageChoices(without, posixDisk)));
  if (wished === 'unsynced' && posixDisk) return { ...drawn, damage: 'posix-unsynced' };
  return wished === undefined ? drawn : { ...drawn, damage: without.includes(wished) ? 'none' : wished };
}

function drawSystemOptions(
  { system, scale }: TargetSystem,
  { schedule, hasTinyLimits }: RunOutline,
  tempo: number,
  random: Random,
): Record<string, string> {
  const drawn = drawOptions(system.options, random.fork('system'), {
    share: random.fork('share').pick(scale.optionShares),
    isTiny: hasTinyLimits,
    durations: scale.systemDurations,
    numbers: SYSTEM_NUMBERS,
    least: 0.15,
    tempo,
  });
  const isFavoured = random.fork('favours').chance(SHARES.favoured);
  return isFavoured ? { ...drawn, ...onlyDrawableOptions(system.options, runPreferencesOf(schedule).favours) } : drawn;
}

/** The checkers of other workloads may fail to decide such long histories. */
function takesHighestRate(workload: Workload): boolean {
  return workload.name === RUN_DEFAULTS.workload || hasOnlyTransactions(workload);
}

/** The operation timeout that clients need on a slow network. */
function timeoutUnder(nemeses: RunOptions['nemeses'], { timeoutDelays = 0 }: DrawRanges): number {
  const delaysMs = nemeses.map(({ options }) => (options.kind === 'delay' && optionMsOf(options.delay)) || 0);
  return Math.min(RUN_DEFAULTS.operationTimeoutMs, timeoutDelays * Math.max(0, ...delaysMs));
}

/** The operation timeout in a sparse scenario. It spans several elections of up to a second each. */
const PATIENCE_MS = { usual: 3000, least: 1500 } as const;

/**
 * The load of a sparse scenario. Clients wait long, because a deposed leader may answer long after the request. There
 * are enough clients even if every request waits that long.
 */
function sparseLoad(
  random: Random,
  [from, to]: Range,
  tempo: number,
): Pick<RunOptions, 'rate' | 'concurrency' | 'operationTimeoutMs'> {
  const rate = Math.max(1, Math.round(drawLogUniform(random, { from, to }) / tempo));
  const waitsMs = PATIENCE_MS.usual * tempo;
  const operationTimeoutMs = Math.round(Math.max(PATIENCE_MS.least, waitsMs));
  return { rate, operationTimeoutMs, concurrency: Math.ceil((rate * waitsMs) / 1000) };
}
