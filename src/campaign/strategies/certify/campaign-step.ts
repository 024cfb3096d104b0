import type { System } from '../../../core/contracts/system.js';
import { isConcurrentRealTime, traitsByName } from '../../../core/contracts/traits.js';
import { hash32 } from '../../../core/kernel/hash.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { type Catalogue, findWorkload } from '../../../run/catalogue/catalogue.js';
import { parseOptions } from '../../../run/catalogue/parse-options.js';
import { mostFaultyFor } from '../../../run/plan/most-faulty.js';
import { offeredOptions } from '../../../run/plan/offers.js';
import { pluginArgument } from '../../../run/record/replay-command.js';
import { roundClientsToNodes } from '../../drawing/even-clients.js';
import type { RequiredRun } from '../../planner/requirement.js';
import type { CertifyOptions } from './options.js';
import type { PlannedRun } from './run-matrix.js';

/** @param label the run's faults, for its title. Default: its nemeses */
export function stepFor(
  options: CertifyOptions,
  system: System,
  backend: string,
  run: PlannedRun,
  label = labelOf(backend, run),
): RequiredRun {
  const { workload, repetition } = run;
  const title = `${workload} × ${label} (${backend}${repetition > 0 ? `, seed ${repetition + 1}` : ''})`;
  return { title, repetition, options: optionsOf(options, system, backend, run, title), keeps: 'always' };
}

function optionsOf(
  options: CertifyOptions,
  system: System,
  backend: string,
  run: PlannedRun,
  title: string,
): RunOptions {
  const nodes = options.nodes ?? system.defaultNodes;
  const { startTimeoutMs = system.runDefaults?.startTimeoutMs } = options;
  const isFree = options.drawnLoad?.includes('concurrency');
  const mostFaulty = mostFaultyFor(
    system,
    parseOptions(`system ${system.name}`, system.options, options.systemOptions),
    nodes,
  );
  return {
    system: options.system,
    systemOptions: { ...options.systemOptions },
    backend,
    nodes,
    workload: run.workload,
    workloadOptions: { ...options.onlyWorkload?.options },
    nemeses: [...run.nemeses],
    ...(mostFaulty !== undefined && { mostFaulty }),
    timeLimitMs: run.timeLimitMs,
    recoveryMs: options.recoveryMs,
    concurrency: isFree
      ? roundClientsToNodes(system, traitsByName(backend), options.concurrency, nodes)
      : options.concurrency,
    rate: options.rate,
    operationTimeoutMs: options.operationTimeoutMs,
    ...(startTimeoutMs && { startTimeoutMs }),
    checkBudgetMs: options.checkBudgetMs,
    seed: seedOf(`${title} #${run.repetition}`, options),
  };
}

/** A run's seed depends only on its title and the campaign's seed, so that adding a workload or nemesis changes no other run. */
export function seedOf(title: string, campaign: { readonly seed: number }): number {
  return hash32(title, campaign.seed % 0x1_0000_0000);
}

/** Turns on the optional parts of the step's workload. A step that needs the whole machine gets no costly part. */
export function withOfferedOptions(
  step: RequiredRun,
  { system, catalogue }: { readonly system: System; readonly catalogue: Catalogue },
): RequiredRun {
  const { options, paced, alone } = step;
  const workload = findWorkload(system, options.workload, catalogue);
  const offered = offeredOptions(workload, system, ({ share = 1 }) => share === 1 || !alone);
  const added = (run: RunOptions): RunOptions => ({ ...run, workloadOptions: { ...offered, ...run.workloadOptions } });
  return {
    ...step,
    options: added(options),
    ...(paced && { paced: { ...paced, optionsFor: (calibration) => added(paced.optionsFor(calibration)) } }),
  };
}

function labelOf(backend: string, { nemeses }: PlannedRun): string {
  const isPlain = isConcurrentRealTime(traitsByName(backend));
  return (
    nemeses.map(({ name, options }) => (isPlain ? name : pluginArgument(name, options))).join(' + ') || 'no faults'
  );
}

/** Returns the name of a workload in a stored plan, without the options that follow the colon. */
export function workloadNameOf({ workload }: { readonly workload: string }): string {
  return workload.replace(/:.*/, '');
}
