import { declaredElectionMs } from '../../../core/contracts/election-time.js';
import type { System } from '../../../core/contracts/system.js';
import { variesOptions } from '../../../core/contracts/system-groups.js';
import { hash32 } from '../../../core/kernel/hash.js';
import type { Calibration } from '../../../results/store/calibration.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import type { ScheduledRun } from '../../../results/store/schedule-file.js';
import { type Catalogue, findPlugin, originOf, withPlugins } from '../../../run/catalogue/catalogue.js';
import { parseOptions } from '../../../run/catalogue/parse-options.js';
import { RUN_DEFAULTS, runOptions } from '../../../run/plan/defaults.js';
import { describeFaultyLimit } from '../../../run/plan/most-faulty.js';
import { planRun, workloadsFor } from '../../../run/plan/plan-run.js';
import { sparedFaults } from '../../../run/plan/unsupported-faults.js';
import { RunDrawer } from '../../drawing/draw-run.js';
import { type GuestMeasurement, type MeasuringEnvironment, measureGuests } from '../../drawing/measure-guests.js';
import type { TargetSystem } from '../../drawing/target.js';
import { FAULT_MOVES, type FaultMove, GUEST_MOVES } from './moves.js';

/** The starting point to which a search adds faults. */
export interface BaseRun {
  /** A run without faults. */
  readonly run: ScheduledRun;
  /** The moves that a correct cluster tolerates. */
  readonly moves: readonly FaultMove[];
  /** How long a run continues after its last fault. */
  readonly horizonMs: number;
}

export interface BaseRuns {
  readonly target: TargetSystem;
  /** The start of the systematic search: the user's options, and defaults for the others. */
  readonly plain: BaseRun;
  /** The start of a dive. It depends only on the seed and the dive's number. */
  drawn(dive: number): Promise<BaseRun>;
  /** What no run has, although the system's promise is about it. */
  readonly leftOut: readonly string[];
}

/**
 * How long a run continues after its last fault: a number of elections, or `ms` if the system does not say how long an
 * election takes.
 */
const HORIZON = { elections: 2.5, ms: 2500, leastMs: 500, mostMs: 60_000 } as const;

/** The number of operations per horizon. It is small, so that the nodes' logs differ by single entries. */
const OPERATIONS = 8;

/** @throws AssayError for bad options */
export async function baseRunsOf(
  system: System,
  { systemOptions, nodes, seed }: Pick<RunOptions, 'systemOptions' | 'nodes' | 'seed'>,
  catalogue: Catalogue,
  measuring?: MeasuringEnvironment,
): Promise<BaseRuns> {
  const givenOptions = { system: system.name, systemOptions, nodes, backend: RUN_DEFAULTS.backend };
  const drawer = new RunDrawer(givenOptions, withOwnWorkloads(catalogue, system));
  const { name, needs } = findPlugin('workload', RUN_DEFAULTS.workload, catalogue.workloads);
  const isOffered = !system.ownWorkloads && needs.every((f) => system.offers.includes(f));
  const workload = isOffered ? name : (await drawer.draw(seed)).workload;
  const guests = drawer.kind === 'guests' ? await measureGuests(drawer, seed, { ...measuring, catalogue }) : undefined;
  const { options: named } = guests ? await planRun(runOptions({ ...givenOptions, workload }), catalogue) : {};
  // Keep the planned node numbering, which may start at n0, because moves refer to nodes by name.
  const names = named?.firstNode === 0 ? ({ firstNode: 0 } as const) : {};
  const mostFaulty = drawer.target.mostFaulty();
  const limit = mostFaulty !== undefined && { mostFaulty };
  const plain = startOf(system, runOptions({ ...givenOptions, ...names, ...limit, seed, workload }), guests);
  await planRun(plain.run, catalogue);
  // Keep the user's system options unless the adapter declares with `varies` that others are safe.
  const kept = variesOptions(system) ? {} : { systemOptions };
  return {
    target: drawer.target,
    plain,
    leftOut: [
      ...(mostFaulty ? ['traitors (`assay hunt` tests them)'] : []),
      ...(mostFaulty && drawer.target.limitsCrashes ? [describeFaultyLimit(mostFaulty)] : []),
    ],
    drawn: async (dive) =>
      startOf(system, { ...(await drawer.draw(hash32(`dive ${dive}`, seed))), ...names, ...kept }, guests),
  };
}

function startOf(system: System, { heal: _, ...options }: RunOptions, guests: GuestMeasurement | undefined): BaseRun {
  const parsed = parseOptions(`system ${system.name}`, system.options, options.systemOptions);
  const horizonMs = horizonOf(system, parsed, options, guests?.timing);
  const spared = sparedFaults(system, parsed);
  const rate = Math.ceil((1000 * OPERATIONS) / horizonMs);
  const load = { rate, concurrency: 3, workloadOptions: {}, recoveryMs: recoveryAfter(horizonMs) };
  return {
    run: { ...options, ...load, timeLimitMs: horizonMs, nemeses: [], schedule: { faults: [] } },
    moves: (guests ? GUEST_MOVES : FAULT_MOVES).filter(({ kind }) => !spared.has(kind)),
    horizonMs,
  };
}

/** Leaves out the plugins of the working folder, which may be experiments, unless the system can run no other workload. */
function withOwnWorkloads(all: Catalogue, system: System): Catalogue {
  const own = withPlugins(all, (plugin) => originOf(plugin) !== 'folder');
  return workloadsFor(system, own).length > 0 ? own : all;
}

function horizonOf(
  system: System,
  parsed: Record<string, unknown>,
  { nodes, operationTimeoutMs }: RunOptions,
  timing: Calibration | undefined,
): number {
  // Estimate the longest election as 1.5 times the measured one, which is a typical election.
  const measuredMs = timing?.electionMs !== undefined && !timing.leaderless ? 1.5 * timing.electionMs : undefined;
  const electionMs = declaredElectionMs(system, parsed, nodes) ?? measuredMs;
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

/**
 * The time for recovery. It is generous, because at this low rate it may take long until both a read and an update have
 * succeeded after the faults.
 */
function recoveryAfter(horizonMs: number): number {
  return Math.max(60_000, 30 * horizonMs);
}
