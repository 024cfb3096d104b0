import { dirname } from 'node:path';
import type { z } from 'zod';
import { wordsOf } from '../../core/contracts/node-words.js';
import type { System } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';
import { calibrationText } from '../../results/store/calibration.js';
import { type CampaignRecord, type Shard, storedRunsOf } from '../../results/store/campaign-record.js';
import { copyRun } from '../../results/store/copy-run.js';
import type { NightLog } from '../../results/store/night-log.js';
import { campaignFileIn, readCampaign } from '../../results/store/open-campaign.js';
import type { ResultKind, ResultsStore } from '../../results/store/results.js';
import { searchFileSchema } from '../../results/store/search-files.js';
import { type SearchChoices, searchChoicesSchema } from '../../results/store/strategy-states.js';
import { byVerdict, countRuns } from '../../results/verdict/tally.js';
import type { Catalogue } from '../../run/catalogue/catalogue.js';
import { usersSystem } from '../../run/catalogue/overridden-plugins.js';
import { asCommandLineOptions, optionsAtDefault } from '../../run/catalogue/parse-options.js';
import {
  commandLine,
  type Flag,
  ownFlagName,
  pluginArgument,
  workloadArgument,
} from '../../run/record/replay-command.js';
import type { CampaignEnvironment } from '../runs/environment.js';
import type { InitialCampaignRecord } from './campaign-files.js';
import { requireSameKnownFailures } from './ledgers/known-ledger.js';

/** What the user chooses for a hunt or an exploration. */
export interface SearchOptions extends Readonly<SearchChoices> {
  readonly system: string;
  readonly seed: number;
  /** Hunts only. Default: the simulator if the system runs there, otherwise Docker. */
  readonly backend?: string | undefined;
  /** Hunts only. If false, runs are judged as if the system recorded no traces. */
  readonly traces?: boolean | undefined;
  /** Explorations only: all schedules with up to this many faults are tried, and no random ones. */
  readonly faults?: number | undefined;
}

type GivenForSearch = Omit<SearchOptions, 'seed'> & { readonly seed?: number | undefined };

/** The options with which a stored search was made. */
export function optionsOfSearch({ system, seed, backends, search, hunt, exploration }: CampaignRecord): SearchOptions {
  const choices = searchChoicesSchema.parse({ systemOptions: {}, ...search });
  return { ...choices, system, seed, backend: backends[0], traces: hunt?.traces, faults: exploration?.faults };
}

/** The text of each flag that chooses a search's runs, in the order of its command. True for a switch that is on. */
export function flagsOfSearch(options: GivenForSearch): Record<string, string | true | undefined> {
  const { workload, nemeses, calibration, startTimeoutMs } = options;
  return {
    backend: options.backend,
    workload: workload && workloadArgument({ workload: workload.name, workloadOptions: workload.options }),
    'without-traces': options.traces === false || undefined,
    nemesis: nemeses && (nemeses.map((each) => pluginArgument(each.name, each.options)).join(',') || 'none'),
    without: options.without?.join(',') || undefined,
    'with-traitors': options.withTraitors?.toString(),
    'posix-disk': options.posixDisk || undefined,
    'changed-since': options.change?.since,
    'start-timeout': startTimeoutMs ? `${startTimeoutMs}ms` : undefined,
    calibration: calibration && calibrationText(calibration),
    faults: options.faults?.toString(),
  };
}

/** What must be the same in a search and its continuation, or in its shards, by the name under which the user gave it. */
export function identityOfSearch(options: GivenForSearch, shard?: Shard): Record<string, unknown> {
  // A revision may have several names, and a name may have moved.
  const flags = {
    nodes: options.nodes,
    ...flagsOfSearch(options),
    'changed-since': JSON.stringify(options.change?.files),
    seed: options.seed,
    shard: JSON.stringify(shard),
  };
  return Object.fromEntries([
    ['the system', options.system],
    ...Object.entries(options.systemOptions).map(([option, value]) => [`the option ${option}`, value]),
    ...Object.entries(flags).map(([flag, value]) => [`--${flag}`, value]),
  ]);
}

export interface SearchEnvironment extends CampaignEnvironment {
  /** The search to continue, in a new folder. Its options must be those of this one. */
  readonly earlier?: CampaignRecord | undefined;
  /** Hunts only: the log to begin with, which has the memory of an earlier night. Default: that of the folder of bugs. */
  readonly repeated?: NightLog | undefined;
}

/** The record with which a search begins: empty, or a copy of the earlier one. */
export function initialSearchRecord(
  profile: 'hunt' | 'explore',
  options: SearchOptions,
  {
    system,
    chosenOptions,
    backend,
  }: { readonly system: System; readonly chosenOptions: Record<string, unknown>; readonly backend: string },
  { catalogue, earlier, runs, budgetMs, known, shard = earlier?.shard }: SearchEnvironment,
): InitialCampaignRecord {
  if (earlier) requireSameKnownFailures(earlier, known);
  const { system: name, nodes, seed } = options;
  const systemOptions = asCommandLineOptions(system.options, options.systemOptions);
  const words = wordsOf(system, chosenOptions);
  const atDefault = optionsAtDefault(system.options, options.systemOptions, chosenOptions);
  const before = (shard && earlier?.hunt?.lastRun) ?? countRuns(earlier?.tally ?? []);
  const runLimit = runs === undefined ? undefined : before + runs;
  const flags = Object.entries<string | number | true | undefined>({
    ...flagsOfSearch({ ...options, backend: profile === 'hunt' ? backend : undefined }),
    runs: runLimit,
    budget: budgetMs && `${budgetMs + (earlier?.wallMs ?? 0)}ms`,
    nodes,
    seed,
  }).flatMap(([flag, value]): Flag[] => {
    if (value === undefined) return [];
    return [value === true ? [ownFlagName(flag, system)] : [ownFlagName(flag, system), String(value)]];
  });
  const command = commandLine(profile, { system: name, systemOptions }, flags);
  return {
    ...structuredClone(earlier),
    system: name,
    backends: [backend],
    profile,
    seed,
    command,
    ...usersSystem(name, catalogue),
    ...(atDefault && { optionsAtDefault: atDefault }),
    ...(words && { words }),
    ...(shard && { shard }),
    search: {
      operations: 0,
      faults: 0,
      ...searchChoicesSchema.parse(options),
      ...earlier?.search,
      systemOptions,
      nodes,
      runLimit,
      continues: earlier?.id,
    },
  };
}

export function searchFileOf(
  record: CampaignRecord,
): z.infer<typeof searchFileSchema> &
  Pick<CampaignRecord, 'tally' | 'evidence' | 'shard' | 'known' | 'caveats' | 'bugs'> {
  const { tally, evidence, shard, search, known, caveats, bugs } = record;
  return {
    ...searchFileSchema.parse({ ...record, ...search, runs: byVerdict(tally) }),
    tally,
    evidence,
    shard,
    caveats,
    ...(known && { known }),
    ...(bugs && { bugs }),
  };
}

/**
 * Finds the hunt or exploration to continue by its id, a prefix of its id, its folder, or `latest`. If it is in another
 * results folder, its runs are copied into the store, so that the new page can link to them.
 *
 * @param given the options of the new search, which must match the earlier ones
 * @throws AssayError `not-found`, `bad-file`, or `bad-argument` if the searches differ
 */
export function earlierSearch(
  name: string,
  kind: ResultKind,
  given: Omit<GivenForSearch, 'faults'> & { readonly shard?: Shard | undefined },
  { store, catalogue }: { readonly store: ResultsStore; readonly catalogue: Catalogue },
): CampaignRecord {
  const { noun } = kind;
  const folder = store.open(name, kind);
  const record = readCampaign(campaignFileIn(folder.path) as string);
  const wasUsers = record.usersPlugins !== undefined;
  const [isUsers] = usersSystem(given.system, catalogue).usersPlugins ?? [];
  if (given.system === record.system && (wasUsers ? !isUsers : isUsers?.replacesBuiltIn)) {
    throw new AssayError(
      'bad-argument',
      `the ${noun} ${record.id} tested ${wasUsers ? "a user's" : "Assay's own"} system "${record.system}", but here the name means ${wasUsers ? "Assay's own system" : 'your plugin'}`,
      `Resume the ${noun} in a folder ${wasUsers ? 'with' : 'without'} that plugin, or leave out --resume to start a new ${noun}.`,
    );
  }
  const before = identityOfSearch(optionsOfSearch(record), record.shard);
  const now = identityOfSearch(given, given.shard);
  const changed = Object.keys(now).filter((what) => now[what] !== undefined && now[what] !== before[what]);
  if (changed.length > 0) {
    throw new AssayError(
      'bad-argument',
      `the ${noun} ${record.id} had a different value for ${changed.join(', ')}`,
      `Leave these options out to continue the ${noun}, or leave out --resume to start a new ${noun}.`,
    );
  }
  for (const runId of storedRunsOf(record)) copyRun(dirname(folder.path), runId, store);
  return record;
}
