import type { Backend } from '../../backends/cluster.js';
import { hasGroups } from '../../core/contracts/adapter/groups.js';
import { areGuests, nodeTraitsOf, replayableBackendOf } from '../../core/contracts/node-traits.js';
import { withImpliedOptions, withOptionChanges } from '../../core/contracts/program-options.js';
import { declaredQuorums } from '../../core/contracts/quorums.js';
import type { Abilities, System } from '../../core/contracts/system.js';
import { runsTestCommands, TEST_COMMANDS_NAME } from '../../core/contracts/test-commands.js';
import { byzantinePromiseOf } from '../../core/contracts/tolerance.js';
import type { BackendTraits } from '../../core/contracts/traits.js';
import type { OptionValues } from '../../core/contracts/upgrades.js';
import type { Workload } from '../../core/contracts/workload.js';
import { count } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { majority } from '../../core/kernel/ids.js';
import type { FaultKind } from '../../core/ports/faults.js';
import type { RunOptions } from '../../results/store/run-record.js';
import {
  type Catalogue,
  findPlugin,
  findSystem,
  findWorkload,
  ownWorkloadsOf,
  pluginNamesOf,
  traitsOf,
} from '../catalogue/catalogue.js';
import { partsOf } from '../catalogue/combined/combined-workload.js';
import { usersPluginsAmong } from '../catalogue/overridden-plugins.js';
import { asCommandLineOptions, parseOptions } from '../catalogue/parse-options.js';
import { fileOf, isBuiltInFile, systemWithOptions } from '../catalogue/plugin-files.js';
import { requireFitForCommands } from './command-refusals.js';
import { mostFaultyFor } from './most-faulty.js';
import { commonOffers } from './offers.js';
import { planFaults } from './plan-faults.js';
import {
  isAuditNemesis,
  leavesBareQuorum,
  type PlannedNemesis,
  type SkippedFault,
  skippedFaultsOf,
} from './plan-nemesis.js';
import { planProcessors } from './plan-processors.js';
import { pausesThreads, scheduledFaults } from './plan-schedule.js';
import { whyNotRunnable } from './unsupported-faults.js';
import { validateRunOptions } from './validate-run-options.js';

/** Everything that a run is made of, looked up by name and checked: the run can start. */
export interface RunPlan {
  /** Options as the user gave them, for the record and the replay command; durations have their unit. */
  readonly options: RunOptions;
  readonly backend: Backend;
  readonly traits: BackendTraits;
  readonly system: System;
  readonly systemOptions: Record<string, unknown>;
  /** The system's offers that the workload may use in this run. */
  readonly offers: readonly string[];
  readonly workload: Workload;
  readonly workloadOptions: Record<string, unknown>;
  readonly nemeses: readonly PlannedNemesis[];
  /** Faults that the run skips, because the backend cannot inject them. */
  readonly leftOut: readonly SkippedFault[];
}

/**
 * Looks up everything that the options name, and checks that the run is possible.
 *
 * @throws AssayError `unknown-name`, `bad-argument`, `bad-option`, `unsupported` or `no-engine`, each with a way out
 */
export async function planRun(given: RunOptions, catalogue: Catalogue): Promise<RunPlan> {
  const adapter = findPlugin('system', given.system, catalogue.systems);
  const schema = adapter.options;
  const options = { ...given, systemOptions: withImpliedOptions(schema, given.systemOptions) };
  const system = findSystem(options, catalogue);
  requireFlat(system);
  const backend = findPlugin('backend', options.backend, catalogue.backends);
  const traits = traitsOf(options.backend, catalogue);
  const workload = findWorkload(system, options.workload, catalogue);
  const systemOptions = parseOptions(`system ${system.name}`, system.options, options.systemOptions);
  const workloadOptions = parseOptions(`workload ${workload.name}`, workload.options, options.workloadOptions);
  for (const part of partsOf(workload)) requireOfferedFunctions(system, part, catalogue);
  requireSize(system, options.nodes);
  validateRunOptions(system, systemOptions, options, traits);

  requireRunnable(system, backend, await backend.abilities(system));
  const names = system.firstNode?.(systemOptions) === 0 ? ({ firstNode: 0 } as const) : {};
  const { planned, abilities } = await planFaults({ ...options, ...names }, { system, systemOptions }, catalogue);
  const nemeses = planned.filter(({ kinds, leftOut }) => kinds.length > 0 || leftOut.length === 0);
  requireFitForCommands(options, runsTestCommands({ system, workload }), nemeses);
  const unavailable = await backend.unavailable();
  if (unavailable) {
    // Advise only a backend that needs nothing from this one: the simulator gets an image from the engine too.
    const other = nodeTraitsOf(system).image ? undefined : replayableBackendOf(system, systemOptions);
    const orElse =
      other === undefined || other === backend.name
        ? ''
        : ` Or leave out ${backend.name}: ${system.name} also runs in ${other}.`;
    throw new AssayError('no-engine', unavailable.reason, `${unavailable.wayOut}${orElse}`);
  }
  await backend.requireStartable?.(system, systemOptions);
  const path = fileOf(system);
  const file = path === undefined ? undefined : { path, isBuiltIn: isBuiltInFile(path) };
  const standIn = await backend.standIn?.(system, systemOptions, file);
  const { usersPlugins: _, firstNode: _first, ...asked } = options;
  const specs = nemeses.map(({ spec }) => spec);
  const usersPlugins = usersPluginsAmong(pluginNamesOf({ ...options, nemeses: specs }, catalogue), catalogue);
  const hasDefaults = options.nemeses.some(({ ifPossible }) => ifPossible);
  const { mostFaulty = hasDefaults ? mostFaultyFor(system, systemOptions, options.nodes) : undefined } = options;
  const hasGuests = areGuests(system, traits);
  // The race that bare quorums show needs competing requests.
  const wholeLoad = hasGuests && nemeses.some(leavesBareQuorum) && { sparesRequests: false };
  const upgraded = upgradesOf({ nemeses, options }).map((changes) =>
    systemWithOptions(adapter, withOptionChanges(schema, systemOptions, changes)),
  );
  return {
    options: {
      ...wholeLoad,
      ...asked,
      systemOptions: asCommandLineOptions(system.options, options.systemOptions),
      workloadOptions: asCommandLineOptions(workload.options, options.workloadOptions),
      nemeses: options.schedule ? [] : specs,
      ...names,
      ...(mostFaulty !== undefined && { mostFaulty }),
      ...((hasGuests || options.nemeses.some(restrictsLoad)) && { readsFirst: true }),
      ...(nemeses.some(({ episode }) => episode) && { lean: true }),
      ...(nemeses.some(isAuditNemesis) && { audits: true }),
      ...planProcessors(options, nemeses, abilities),
      ...(pausesThreads(options, nemeses) && { holdsThreads: true }),
      ...(usersPlugins.length > 0 && { usersPlugins }),
    },
    backend,
    traits,
    system: standIn ?? system,
    systemOptions,
    offers: commonOffers(workload, system, upgraded),
    workload,
    workloadOptions,
    nemeses,
    leftOut: planned.flatMap(skippedFaultsOf),
  };
}

/** A user's nemesis may have an option `load` of its own. */
function restrictsLoad({ options: { load } }: RunOptions['nemeses'][number]): boolean {
  return load === 'reads' || load === 'updates' || load === 'none';
}

/** The options that the run's upgrades change. */
export function upgradesOf({ nemeses, options }: Pick<RunPlan, 'nemeses' | 'options'>): OptionValues[] {
  return [
    ...nemeses.flatMap(({ upgrade }) => (upgrade === undefined ? [] : [upgrade])),
    ...scheduledFaults(options).flatMap((fault) => (fault.kind === 'upgrade' ? [fault.options] : [])),
  ];
}

/** The kinds of fault that the run may inject. */
export function plannedKinds({ nemeses, options }: RunPlan): FaultKind[] {
  return [...nemeses.flatMap(({ kinds }) => kinds), ...scheduledFaults(options).map(({ kind }) => kind)];
}

/** Whether the run's nodes have no leader at which a fault could aim. */
export function isLeaderless({ system, workload }: Pick<RunPlan, 'system' | 'workload'>): boolean {
  return system.lacksStatus === true || (workload.leaderless ?? system.leaderless === true);
}

/** Whether the nodes themselves say who leads, so that a run can wait for a leader and expect another. */
export function reportsLeader(plan: Pick<RunPlan, 'system' | 'systemOptions' | 'workload'>): boolean {
  return !isLeaderless(plan) && !plan.system.guessesRoles?.(plan.systemOptions);
}

/**
 * The quorum that nemeses spare, and by which a run's counts tell an outage. Hosted nodes that tolerate traitors keep a
 * majority, because it decides the events of their stored runs.
 */
export function quorumForFaults({ system, systemOptions, options: { nodes } }: RunPlan): number {
  const keepsMajority = nodeTraitsOf(system).hosted && byzantinePromiseOf(system, systemOptions, nodes);
  return keepsMajority ? majority(nodes) : declaredQuorums(system, systemOptions, nodes).serving;
}

/** Whether every node's clock shows the run's time. */
export function hasSteadyClocks(plan: RunPlan): boolean {
  return plan.traits.virtualTime && !plannedKinds(plan).includes('clock-rate');
}

/**
 * Rejects a system that was put into a catalogue without `defineSystem`, because its groups or its specification would
 * be ignored.
 */
function requireFlat(system: System): void {
  const names = (system as { readonly specification?: unknown }).specification !== undefined;
  const hasProgram = typeof system.client === 'object';
  if (!hasGroups(system) && !names && !hasProgram) return;
  const what = names ? 'names a specification' : hasProgram ? 'has a program as `client`' : 'has groups of fields';
  throw new AssayError('plugin', `the system ${system.name} ${what}`, 'Pass it through `defineSystem`.');
}

function requireSize({ name, leastNodes = 1, mostNodes = Infinity, defaultNodes }: System, nodes: number): void {
  if (nodes > mostNodes) {
    throw new AssayError(
      'bad-argument',
      `${name} has at most ${count(mostNodes, 'node')}, not ${nodes}`,
      `Pass --nodes ${mostNodes} or fewer. The default is ${defaultNodes}.`,
    );
  }
  if (nodes >= leastNodes) return;
  throw new AssayError(
    'bad-argument',
    `${name} needs at least ${leastNodes} nodes, not ${nodes}`,
    `Pass --nodes ${leastNodes} or more. The default is ${defaultNodes}.`,
  );
}

/**
 * The workloads whose functions the system's client offers. If the system has its own workloads, only its default one.
 */
export function workloadsFor(system: System, catalogue: Catalogue): Workload[] {
  const { offers, ownWorkloads, lacksClient } = system;
  if (lacksClient) return [findWorkload(system, TEST_COMMANDS_NAME, catalogue)];
  if (ownWorkloads) return ownWorkloads.slice(0, 1);
  return [...catalogue.workloads.values()].filter(({ needs }) => needs.every((f) => offers.includes(f)));
}

function requireOfferedFunctions(system: System, workload: Workload, catalogue: Catalogue): void {
  const missing = workload.needs.filter((f) => !system.offers.includes(f));
  if (missing.length === 0 || ownWorkloadsOf(system).includes(workload)) return;
  const possible = system.ownWorkloads ?? workloadsFor(system, catalogue);
  const hidesCommands = system.testCommands && workload.name === TEST_COMMANDS_NAME;
  throw new AssayError(
    'unsupported',
    `workload ${workload.name} needs ${missing.join(', ')}, which the client of ${system.name} does not offer`,
    hidesCommands
      ? `Rename your workload, which hides the test commands of ${system.name}.`
      : `Workloads for ${system.name}: ${possible.map(({ name }) => name).join(', ')}.`,
  );
}

/** @throws AssayError `unsupported` if the backend cannot run the system at all */
export function requireRunnable(system: System, backend: Backend, abilities: Abilities): void {
  const reason = whyNotRunnable(abilities);
  if (reason !== undefined) {
    throw new AssayError('unsupported', `backend ${backend.name} cannot run ${system.name}: ${reason}`);
  }
}
