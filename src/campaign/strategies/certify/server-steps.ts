import { areGuests } from '../../../core/contracts/node-traits.js';
import { runsServers } from '../../../core/contracts/traits.js';
import { Random } from '../../../core/kernel/random.js';
import { FAULT_KINDS } from '../../../core/ports/fault-kinds.js';
import type { Calibration } from '../../../results/store/calibration.js';
import type { LoadOption } from '../../../results/store/campaign-record.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { type Catalogue, findSystem } from '../../../run/catalogue/catalogue.js';
import { type UserOverrides, withSufficientTimeLimit } from '../../calibration/calibrate.js';
import { serverLimitsOf } from '../../calibration/server-limits.js';
import { steadyFaults } from '../../drawing/steady-faults.js';
import { withoutLeader } from '../../drawing/without-leader.js';
import { drawSeedOf } from '../draw-seed.js';
import { stepFor } from './campaign-step.js';
import type { CertifyOptions } from './options.js';
import type { RequiredRun } from './required-runs.js';
import type { PlannedRun } from './run-matrix.js';
import { FAULT_PAIRS_LABEL, faultPairNemeses, type ServerRun, serverRunsOf } from './server-runs.js';
import { type SystemOnBackend, sharesWithSimulator } from './system-on-backend.js';

/** The runs of a certification on a backend of servers. */
export function serverSteps(place: SystemOnBackend): RequiredRun[] {
  return serverRunsOf(place).map((run) => pacedStep(place, run));
}

/**
 * Plans the run that combines every fault with every other, if the simulator takes it over from the servers (see {@link
 * sharesWithSimulator}). Empty for any other backend.
 */
export function simulatedSteps(place: SystemOnBackend): RequiredRun[] {
  const [workload] = place.workloads;
  if (!workload || !place.traits.virtualTime || !sharesWithSimulator(place)) return [];
  const faults = faultPairNemeses(place, new Random(drawSeedOf(place.options)).fork('meetings'));
  const run = { workload: workload.name, label: FAULT_PAIRS_LABEL, ...faults };
  return faults.nemeses.length > 0 ? [simulatedStep(place, run)] : [];
}

/** How many of the lasting faults get a run where runs are costly. Elsewhere all do. */
const STEADY_RUNS = { real: 1, quickGuests: 3 } as const;

/**
 * Plans the runs in which a fault lasts long enough for the check `steady-service` to judge an outage. On servers, such a
 * run has the machine to itself, because a stall of the machine ends the period that the check can judge.
 */
export function steadyServiceSteps(place: SystemOnBackend): RequiredRun[] {
  const { options, system, catalogue, traits } = place;
  const isReal = !traits.virtualTime;
  const [workload] = place.workloads;
  if (!workload || workload.leaderless) return [];
  if (isReal && (!runsServers(traits) || sharesWithSimulator(place))) return [];
  const kinds = FAULT_KINDS.filter((kind) => place.abilities[kind].able);
  const faults = steadyFaults({ ...place, kinds, isReal });
  const isCostly = areGuests(system, traits) && options.profile === 'quick';
  const most = isReal ? STEADY_RUNS.real : isCostly ? STEADY_RUNS.quickGuests : faults.length;
  return faults.slice(0, most).map(({ label, run: faultsFor }): RequiredRun => {
    const run = { workload: workload.name, label };
    if (!isReal) return simulatedStep(place, { ...run, ...faultsFor(options.operationTimeoutMs) });
    const { operationTimeoutMs } = userOverridesIn(options, catalogue);
    const faults = (each: Calibration) => faultsFor(operationTimeoutMs ?? serverLimitsOf(each).operationTimeoutMs);
    return pacedStep(place, { ...run, faults, alone: true });
  });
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

/** A run whose faults need no calibration. */
export function simulatedStep(place: SystemOnBackend, run: PlannedRun): RequiredRun {
  const step = stepFor(place, run);
  return { ...step, options: withSufficientTimeLimit(step.options, place.catalogue) };
}

/** A run on servers, whose faults, limits and rate follow from their calibration. */
export function pacedStep(place: SystemOnBackend, run: ServerRun): RequiredRun {
  const { options: given, catalogue } = place;
  const step = stepFor(place, { ...run, nemeses: [], timeLimitMs: 0 });
  const base = step.options;
  const chosen = userOverridesIn(given, catalogue);
  const optionsFor = (calibration: Calibration): RunOptions => {
    const pace = serverLimitsOf(calibration);
    const options: RunOptions = {
      ...base,
      ...run.faults(calibration, new Random(base.seed).fork('sequences')),
      rate: chosen.rate ?? (run.isAtHighestRate ? pace.highestRate : Math.min(base.rate, pace.rate)),
      operationTimeoutMs: chosen.operationTimeoutMs ?? Math.max(base.operationTimeoutMs, pace.operationTimeoutMs),
      recoveryMs: chosen.recoveryMs ?? Math.max(base.recoveryMs, pace.recoveryMs),
      startTimeoutMs: chosen.startTimeoutMs ?? Math.max(base.startTimeoutMs ?? 0, pace.startTimeoutMs),
      nodeClients: chosen.nodeClients ?? pace.nodeClients,
    };
    return withSufficientTimeLimit(run.hasNoSuccessor ? withoutLeader(options, catalogue) : options, catalogue);
  };
  return { ...step, options: optionsFor({}), paced: { label: run.label, optionsFor } };
}
