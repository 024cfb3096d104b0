import type { Command, Option } from 'commander';
import {
  earlierSearch,
  optionsOfSearch,
  type SearchEnvironment,
  type SearchOptions,
} from '../../campaign/loop/search.js';
import { withImpliedOptions } from '../../core/contracts/program-options.js';
import type { System } from '../../core/contracts/system.js';
import type { Change } from '../../results/store/change.js';
import { type ResultKind, ResultsStore } from '../../results/store/results.js';
import type { Catalogue } from '../../run/catalogue/catalogue.js';
import { addCampaignFlags, type CampaignFlags, knownFailuresFlag, requireSameShards } from './campaign-flags.js';
import { limitsOf } from './campaign-limits.js';
import { randomSeed } from './load-flags.js';
import { givenSystemOptions } from './system-flags.js';
import { integerFlag } from './typed-flags.js';

/** The duration of a search if no flag limits it. */
const DEFAULT_BUDGET_MS = 5 * 60_000;

export interface SearchFlags
  extends CampaignFlags,
    Omit<SearchOptions, 'system' | 'systemOptions' | 'seed' | 'nemeses' | 'traces' | 'startTimeoutMs' | 'change'> {
  readonly runs?: number;
  /** Hunts only. */
  readonly nemesis?: SearchOptions['nemeses'];
  readonly withoutTraces?: boolean;
  readonly startTimeout?: number;
  readonly memoryOf?: string;
}

/**
 * Adds the flags that `assay hunt` and `assay explore` share.
 *
 * @param defaultNodes the default of `--nodes`, in words
 * @param own the command's own flags about its runs
 */
export function addSearchFlags(
  command: Command,
  { noun }: ResultKind,
  defaultNodes: string,
  own: readonly Option[],
): Command {
  command
    .optionsGroup('Runs:')
    .addOption(integerFlag('runs', `end the ${noun} after this many runs`, { min: 1, max: 1_000_000_000 }))
    .addOption(integerFlag('nodes', `number of nodes (default: ${defaultNodes})`, { min: 1, max: 99 }));
  for (const flag of own) command.addOption(flag);
  return addCampaignFlags(command, noun, ` (default: ${DEFAULT_BUDGET_MS / 60_000}m)`).addOption(knownFailuresFlag());
}

/** The search that the command line asks for: a new one, or an earlier one with its own options. */
export function chosenSearch(
  command: Command,
  kind: ResultKind,
  system: System,
  catalogue: Catalogue,
  change?: Change,
): {
  options: SearchOptions;
  limits: Pick<SearchEnvironment, 'earlier' | 'runs' | 'budgetMs' | 'shrinks'>;
} {
  const flags = command.opts<SearchFlags>();
  const { resume, nodes, seed, backend, workload, shard } = flags;
  requireSameShards(flags);
  const traces = flags.withoutTraces ? false : undefined;
  const given = {
    system: system.name,
    systemOptions: givenSystemOptions(command, system),
    nodes,
    seed,
    backend,
    workload,
    traces,
    nemeses: flags.nemesis,
    without: flags.without,
    withTraitors: flags.withTraitors,
    posixDisk: flags.posixDisk,
    change,
    calibration: flags.calibration,
    startTimeoutMs: flags.startTimeout,
  };
  const store = new ResultsStore(flags.results);
  const earlier =
    resume === undefined ? undefined : earlierSearch(resume, kind, { ...given, shard }, { store, catalogue });
  const kept = earlier && optionsOfSearch(earlier);
  const { faults = kept?.faults } = flags;
  const { runs, budgetMs: limitMs } = limitsOf(flags, earlier);
  const budgetMs = limitMs ?? ((runs ?? faults) === undefined ? DEFAULT_BUDGET_MS : undefined);
  const systemOptions = withImpliedOptions(system.options, kept?.systemOptions ?? given.systemOptions);
  return {
    options: { ...given, seed: seed ?? randomSeed(), ...kept, systemOptions, faults },
    limits: { earlier, runs, budgetMs, shrinks: true },
  };
}
