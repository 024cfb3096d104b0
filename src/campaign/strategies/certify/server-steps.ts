import { areGuests } from '../../../core/contracts/node-traits.js';
import type { Abilities, System } from '../../../core/contracts/system.js';
import { runsServers } from '../../../core/contracts/traits.js';
import type { Workload } from '../../../core/contracts/workload.js';
import { Random } from '../../../core/kernel/random.js';
import { FAULT_KINDS } from '../../../core/ports/fault-kinds.js';
import type { Calibration } from '../../../results/store/calibration.js';
import type { LoadOption } from '../../../results/store/campaign-record.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { type Catalogue, findSystem, originOf, traitsOf } from '../../../run/catalogue/catalogue.js';
import { type UserOverrides, withSufficientTimeLimit } from '../../calibration/calibrate.js';
import { serverLimitsOf } from '../../calibration/server-limits.js';
import { steadyFaults } from '../../drawing/steady-faults.js';
import { withoutLeader } from '../../drawing/without-leader.js';
import type { RequiredRun } from '../../planner/requirement.js';
import { stepFor } from './campaign-step.js';
import type { CertifyOptions } from './options.js';
import { offeredWorkloads, type PlannedRun } from './run-matrix.js';
import { FAULT_PAIRS_LABEL, faultPairNemeses, type ServerRun, serverRunsOf } from './server-runs.js';

/** The system on one backend. */
export interface SystemOnBackend {
  readonly system: System;
  /** The faults to inject. */
  readonly abilities: Abilities;
  readonly catalogue: Catalogue;
  /** The workload that the user chose for all runs, if any. */
  readonly chosen: Workload | undefined;
}

/** The runs of a certification on a backend of servers. */
export function serverSteps(options: CertifyOptions, backend: string, place: SystemOnBackend): RequiredRun[] {
  const { system, catalogue } = place;
  const isSimulated = sharesWithSimulator(options, place);
  const workloads = offeredWorkloads(system, catalogue, place.chosen).filter(
    (workload, index) => !isSimulated || index === 0 || originOf(workload) === 'folder',
  );
  const nodes = options.nodes ?? system.defaultNodes;
  return serverRunsOf(options.profile, { ...place, nodes, workloads, isSimulated }).map((run) => ({
    ...pacedStep(options, backend, place, run),
    alone: run.isAtHighestRate,
  }));
}

/**
 * Plans the run that combines every fault with every other, if the simulator takes it over from the servers (see {@link
 * sharesWithSimulator}). Empty for any other backend.
 */
export function simulatedSteps(options: CertifyOptions, backend: string, place: SystemOnBackend): RequiredRun[] {
  const { system, abilities, catalogue } = place;
  const [workload] = offeredWorkloads(system, catalogue, place.chosen);
  if (!workload || !traitsOf(backend, catalogue).virtualTime || !sharesWithSimulator(options, place)) return [];
  const faults = faultPairNemeses(abilities, catalogue, new Random(options.seed).fork('meetings'));
  const run = { workload: workload.name, label: FAULT_PAIRS_LABEL, repetition: 0, ...faults };
  return faults.nemeses.length > 0 ? [simulatedStep(options, backend, place, run)] : [];
}

/** How many of the lasting faults get a run where runs are costly. Elsewhere all do. */
const STEADY_RUNS = { real: 1, quickGuests: 3 } as const;

/**
 * Plans the runs in which a fault lasts long enough for the check `steady-service` to judge an outage. On servers, such a
 * run has the machine to itself, because a stall of the machine ends the period that the check can judge.
 */
export function steadyServiceSteps(
  options: CertifyOptions,
  backend: string,
  place: SystemOnBackend & { readonly systemOptions: Record<string, unknown> },
): RequiredRun[] {
  const { system, catalogue } = place;
  const traits = traitsOf(backend, catalogue);
  const isReal = !traits.virtualTime;
  const [workload] = offeredWorkloads(system, catalogue, place.chosen);
  if (!workload || workload.leaderless) return [];
  if (isReal && (!runsServers(traits) || sharesWithSimulator(options, place))) return [];
  const kinds = FAULT_KINDS.filter((kind) => place.abilities[kind].able);
  const faults = steadyFaults({ ...place, kinds, isReal, nodes: options.nodes ?? system.defaultNodes });
  const isCostly = areGuests(system, traits) && options.profile === 'quick';
  const most = isReal ? STEADY_RUNS.real : isCostly ? STEADY_RUNS.quickGuests : faults.length;
  return faults.slice(0, most).map(({ label, run: faultsFor }): RequiredRun => {
    const run = { workload: workload.name, label, repetition: 0, isAtHighestRate: false, hasNoSuccessor: false };
    if (!isReal) return simulatedStep(options, backend, place, { ...run, ...faultsFor(options.operationTimeoutMs) });
    const { operationTimeoutMs } = userOverridesIn(options, catalogue);
    const faults = (each: Calibration) => faultsFor(operationTimeoutMs ?? serverLimitsOf(each).operationTimeoutMs);
    return { ...pacedStep(options, backend, place, { ...run, faults }), alone: true };
  });
}

/**
 * Whether the simulator takes over the other workloads and the run with the most restarts. It does in a quick
 * certification that includes the simulator.
 */
export function sharesWithSimulator(
  { profile, backends, nodes }: CertifyOptions,
  { system, catalogue, chosen }: SystemOnBackend,
): boolean {
  const traits = backends.map((name) => traitsOf(name, catalogue));
  const hasBoth = traits.some(({ virtualTime }) => virtualTime) && traits.some(runsServers);
  const hasSuccessor =
    (nodes ?? system.defaultNodes) > 2 && !system.lacksStatus && !(chosen?.leaderless ?? system.leaderless);
  return profile === 'quick' && hasBoth && hasSuccessor;
}

/**
 * Collects the limits and rates that override the calibration: those that the user gave, and the adapter's own
 * defaults. The adapter's default rate is an exception: it only caps the usual rate.
 */
export function userOverridesIn(options: CertifyOptions, catalogue: Catalogue): UserOverrides {
  const { runDefaults = {} } = findSystem(options, catalogue);
  const { drawnLoad = [], calibration, nodeClients, startTimeoutMs = runDefaults.startTimeoutMs } = options;
  const given = (name: Exclude<LoadOption, 'concurrency'>) =>
    drawnLoad.includes(name) && (name === 'rate' || !(name in runDefaults)) ? {} : { [name]: options[name] };
  return {
    ...given('rate'),
    ...given('operationTimeoutMs'),
    ...given('recoveryMs'),
    calibration,
    nodeClients,
    startTimeoutMs,
  };
}

function simulatedStep(
  options: CertifyOptions,
  backend: string,
  { system, catalogue }: SystemOnBackend,
  run: PlannedRun & { readonly label: string },
): RequiredRun {
  const step = stepFor(options, system, backend, run, run.label);
  return { ...step, options: withSufficientTimeLimit(step.options, catalogue) };
}

/** A run on servers, whose faults, limits and rate follow from their calibration. */
function pacedStep(
  given: CertifyOptions,
  backend: string,
  { system, catalogue }: SystemOnBackend,
  run: ServerRun,
): RequiredRun {
  const step = stepFor(given, system, backend, { ...run, nemeses: [], timeLimitMs: 0 }, run.label);
  const base = step.options;
  const chosen = userOverridesIn(given, catalogue);
  const optionsFor = (calibration: Calibration): RunOptions => {
    const pace = serverLimitsOf(calibration);
    const options: RunOptions = {
      ...base,
      workloadOptions: { ...run.workloadOptions, ...base.workloadOptions },
      ...run.faults(calibration, new Random(base.seed).fork('sequences')),
      rate: chosen.rate ?? (run.isAtHighestRate ? pace.highestRate : Math.min(base.rate, pace.rate)),
      operationTimeoutMs: chosen.operationTimeoutMs ?? pace.operationTimeoutMs,
      recoveryMs: chosen.recoveryMs ?? pace.recoveryMs,
      startTimeoutMs: chosen.startTimeoutMs ?? pace.startTimeoutMs,
      nodeClients: chosen.nodeClients ?? pace.nodeClients,
    };
    return withSufficientTimeLimit(run.hasNoSuccessor ? withoutLeader(options, catalogue) : options, catalogue);
  };
  return { ...step, options: optionsFor({}), paced: { label: run.label, optionsFor } };
}
