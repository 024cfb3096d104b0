import { isConcurrentRealTime } from '../../../core/contracts/traits.js';
import { hash32 } from '../../../core/kernel/hash.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { findWorkload } from '../../../run/catalogue/catalogue.js';
import { ownDefaultsOf } from '../../../run/plan/defaults.js';
import { offeredOptions } from '../../../run/plan/offers.js';
import { pluginArgument } from '../../../run/record/replay-command.js';
import { roundClientsToNodes } from '../../drawing/even-clients.js';
import { drawSeedOf } from '../draw-seed.js';
import type { RequiredRun } from './required-runs.js';
import type { PlannedRun } from './run-matrix.js';
import type { SystemOnBackend } from './system-on-backend.js';

/** The planned run with its title, its seed and the user's options. */
export function stepFor(place: SystemOnBackend, run: PlannedRun): RequiredRun {
  const { options: given, system, catalogue, backend, traits, nodes, mostFaulty } = place;
  const { workload, repetition = 0, label = labelOf(run, place), alone = false } = run;
  const title = `${workload} × ${label} (${backend}${repetition > 0 ? `, seed ${repetition + 1}` : ''})`;
  const { concurrency, startTimeoutMs = ownDefaultsOf(system, given.systemOptions, nodes).startTimeoutMs } = given;
  const isFree = given.drawnLoad?.includes('concurrency');
  // The optional parts of the workload are on. A run that needs the whole machine gets no costly part.
  const offered = offeredOptions(
    findWorkload(system, workload, catalogue),
    system,
    ({ share = 1 }) => share === 1 || !alone,
  );
  const options: RunOptions = {
    system: given.system,
    systemOptions: { ...given.systemOptions },
    backend,
    nodes,
    workload,
    workloadOptions: { ...offered, ...run.workloadOptions, ...given.onlyWorkload?.options },
    nemeses: [...run.nemeses],
    ...(mostFaulty !== undefined && { mostFaulty }),
    timeLimitMs: run.timeLimitMs,
    recoveryMs: given.recoveryMs,
    concurrency: isFree ? roundClientsToNodes(system, traits, concurrency, nodes) : concurrency,
    rate: given.rate,
    operationTimeoutMs: given.operationTimeoutMs,
    ...(startTimeoutMs && { startTimeoutMs }),
    checkBudgetMs: given.checkBudgetMs,
    seed: seedOf(`${title} #${repetition}`, given),
  };
  return { title, repetition, options, keeps: 'always', mustStrikeLeader: true, ...(alone && { alone }) };
}

/** A run's seed depends only on its title and the campaign's seed, so that adding a workload or nemesis changes no other run. */
export function seedOf(title: string, campaign: { readonly seed: number }): number {
  return hash32(title, drawSeedOf(campaign) % 0x1_0000_0000);
}

function labelOf({ nemeses }: PlannedRun, { traits }: SystemOnBackend): string {
  const isPlain = isConcurrentRealTime(traits);
  return (
    nemeses.map(({ name, options }) => (isPlain ? name : pluginArgument(name, options))).join(' + ') || 'no faults'
  );
}
