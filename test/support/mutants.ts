import { type Catalogue, executeRun, type RunRecord, runOptions } from 'assay';
import { parsePluginSpec, parsePluginSpecs } from '../../src/cli/flags/parse-plugins.js';
import type { KillHint, Mutant } from '../../src/core/contracts/mutant.js';
import { IS_NIGHTLY } from './nightly.js';

/** How long the load lasts if a hint does not say. */
export const HINT_LOAD_MS = 30_000;

/** The checker of `system` that `noticedBy` means. */
export function checkerOf(system: string, noticedBy: KillHint['noticedBy']): string {
  switch (noticedBy) {
    case 'history':
      return 'linearizability';
    case 'trace':
      return `${system}-safety`;
    case 'steps':
      return `${system}-steps`;
    case 'availability':
    case 'steady-service':
    case 'catch-up':
    case 'membership':
    case 'at-rest':
      return noticedBy;
  }
}

/** Runs a mutant in the simulator, under the faults and options of its hint. `correct` switches its bug off. */
export function runHint(
  catalogue: Catalogue,
  system: string,
  { kill, name }: Mutant,
  seed: number,
  correct?: 'correct',
  environment: Partial<Parameters<typeof executeRun>[1]> = {},
): Promise<RunRecord> {
  const nodes = kill.nodes ?? catalogue.systems.get(system)?.defaultNodes;
  const workload = parsePluginSpec('workload', kill.workload ?? 'register');
  const options = runOptions({
    system,
    systemOptions: { ...kill.options, ...(correct === undefined && { mutant: name }) },
    ...(nodes !== undefined && { nodes }),
    workload: workload.name,
    workloadOptions: workload.options,
    nemeses: parsePluginSpecs('nemesis', kill.nemesis),
    timeLimitMs: HINT_LOAD_MS,
    recoveryMs: 10_000,
    operationTimeoutMs: 2000,
    checkBudgetMs: 5000,
    ...kill.load,
    seed,
  });
  const { signal } = new AbortController();
  const needsOnlyVerdict = !correct && !IS_NIGHTLY;
  return executeRun(options, { catalogue, signal, onProgress: () => {}, needsOnlyVerdict, ...environment });
}

/** Keeps one mutant for each hint. Without the bug, mutants that share a hint would repeat the same run. */
export function oneForEachHint<M extends Mutant>(mutants: readonly M[]): M[] {
  const hints = mutants.map((mutant) => {
    const { nemesis, options, nodes, workload, load } = mutant.kill;
    return [JSON.stringify({ nemesis, options, nodes, workload, load }), mutant] as const;
  });
  return [...new Map(hints).values()];
}

/** The checkers that found a violation. */
export function violated(record: RunRecord): string[] {
  return record.checks.filter(({ verdict }) => verdict === 'invalid').map(({ checker }) => checker);
}

/** The rules that a checker found to be violated. */
export function rulesBroken(record: RunRecord, checker: string): string[] {
  const found = record.checks.find((check) => check.checker === checker)?.anomalies ?? [];
  return [...new Set(found.map(({ kind }) => kind))];
}

/** How often the mutant's bug took effect, over all nodes. */
export function effectsOf(record: RunRecord): number {
  return Object.values(record.counts.bugEffects ?? {}).reduce((sum, times) => sum + times, 0);
}
