import { existsSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { z } from 'zod';
import { wordsOf } from '../../core/contracts/node-words.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { type Calibration, calibrationText } from '../../results/store/calibration.js';
import {
  CAMPAIGN_FILES,
  type CampaignRecord,
  campaignRecordSchema,
  type Shard,
  storedRunsOf,
  type TallyRow,
} from '../../results/store/campaign-record.js';
import type { Change } from '../../results/store/change.js';
import { copyRun } from '../../results/store/copy-run.js';
import type { NightLog } from '../../results/store/night-log.js';
import { readCampaign } from '../../results/store/open-campaign.js';
import { parseRecord } from '../../results/store/parse-record.js';
import type { ResultKind, ResultsStore, RunFolder } from '../../results/store/results.js';
import { type ChosenNemesis, type ChosenWorkload, searchSchema } from '../../results/store/strategy-states.js';
import { byVerdict, countRuns } from '../../results/verdict/tally.js';
import { type Catalogue, findPlugin } from '../../run/catalogue/catalogue.js';
import { usersSystem } from '../../run/catalogue/overridden-plugins.js';
import { asCommandLineOptions, optionsAtDefault, parseOptions } from '../../run/catalogue/parse-options.js';
import { RUN_DEFAULTS } from '../../run/plan/defaults.js';
import { commandLine, type Flag, ownFlagName } from '../../run/record/replay-command.js';
import type { CampaignEnvironment } from '../runs/environment.js';
import type { InitialCampaignRecord } from './campaign-files.js';
import { requireSameKnownFailures } from './ledgers/known-ledger.js';

/** What the user chooses for a hunt or an exploration. */
export interface SearchOptions {
  readonly system: string;
  /** The system options that the user gave. They are the same in every run. */
  readonly systemOptions: Readonly<Record<string, unknown>>;
  readonly nodes?: number | undefined;
  readonly seed: number;
  /** Hunts only. Default: the simulator if the system runs there, otherwise Docker. */
  readonly backend?: string | undefined;
  /** Hunts only. Default: each run draws a workload that the system can run. */
  readonly workload?: ChosenWorkload | undefined;
  /** Hunts only. If false, runs are judged as if the system recorded no traces. */
  readonly traces?: boolean | undefined;
  /** Hunts only: the only nemeses of all runs, with the options that stay fixed. Default: any. */
  readonly nemeses?: readonly ChosenNemesis[] | undefined;
  /** Hunts only: nemeses, kinds of fault and kinds of damage to exclude from all runs. */
  readonly without?: readonly string[] | undefined;
  /** Hunts of guests only: the number of traitors, whatever the system promises. */
  readonly withTraitors?: number | undefined;
  /** Hunts only. If true, power failures may damage files in every way that POSIX allows. */
  readonly posixDisk?: boolean | undefined;
  /** Hunts only: the change whose functions the summary lists. */
  readonly change?: Change | undefined;
  /** Hunts of servers only: figures that override the measured ones, and the start timeout. */
  readonly calibration?: Calibration | undefined;
  readonly startTimeoutMs?: number | undefined;
}

export interface SearchEnvironment extends CampaignEnvironment {
  /** The search to continue, in a new folder. Its options must be those of this one. */
  readonly earlier?: CampaignRecord | undefined;
  /** Hunts only: the log to begin with, which has the memory of an earlier night. Default: that of the folder of bugs. */
  readonly repeated?: NightLog | undefined;
}

/**
 * The record with which a search begins: empty, or a copy of the earlier one.
 *
 * @param flags the command's own flags that choose its runs
 */
export function initialSearchRecord(
  profile: 'hunt' | 'explore',
  {
    system: name,
    systemOptions: given,
    nodes,
    seed,
    backend,
    workload,
    nemeses,
    without,
    withTraitors,
    posixDisk,
    change,
    calibration,
    startTimeoutMs,
  }: SearchOptions & { readonly backend: string },
  flags: readonly Flag[],
  { catalogue, earlier, runs, budgetMs, known, shard = earlier?.shard }: SearchEnvironment,
): InitialCampaignRecord {
  if (earlier) requireSameKnownFailures(earlier, known);
  const system = findPlugin('system', name, catalogue.systems);
  const systemOptions = asCommandLineOptions(system.options, given);
  const parsed = parseOptions(`system ${name}`, system.options, given);
  const words = wordsOf(system, parsed);
  const atDefault = optionsAtDefault(system.options, given, parsed);
  const before = (shard && earlier?.hunt?.lastRun) ?? countRuns(earlier?.tally ?? []);
  const limits = {
    runs: runs === undefined ? undefined : before + runs,
    budget: budgetMs && `${budgetMs + (earlier?.wallMs ?? 0)}ms`,
    nodes,
    seed,
  };
  const all = [
    ...flags,
    ...Object.entries(limits).flatMap(([flag, value]): Flag[] => (value === undefined ? [] : [[flag, String(value)]])),
  ];
  const command = commandLine(
    profile,
    { system: name, systemOptions },
    all.map(([flag, ...value]): Flag => [ownFlagName(flag, system), ...value]),
  );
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
      ...earlier?.search,
      systemOptions,
      nodes,
      ...(workload && { workload }),
      ...(nemeses && { nemeses: [...nemeses] }),
      ...(without && { without: [...without] }),
      ...(withTraitors && { withTraitors }),
      ...(posixDisk && { posixDisk }),
      ...(change && { change }),
      ...(calibration && { calibration }),
      ...(startTimeoutMs && { startTimeoutMs }),
      runLimit: limits.runs,
      continues: earlier?.id,
    },
  };
}

/** The fields that hunts and explorations share in the output of `--json`, and in the files of older versions. */
export const searchFileSchema = campaignRecordSchema
  .pick({
    format: true,
    id: true,
    system: true,
    usersPlugins: true,
    seed: true,
    startedAt: true,
    finished: true,
    wallMs: true,
    verdict: true,
  })
  .extend(searchSchema.pick({ systemOptions: true, nodes: true }).shape)
  .extend({ runs: z.object({ valid: z.number().int(), invalid: z.number().int(), unknown: z.number().int() }) });

type SearchFile = z.infer<typeof searchFileSchema>;

export function searchFileOf(
  record: CampaignRecord,
): SearchFile & Pick<CampaignRecord, 'tally' | 'evidence' | 'shard' | 'known' | 'caveats' | 'bugs'> {
  const { tally = [], evidence, shard, search, known, caveats, bugs } = record;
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
 * Converts a search file that an older version of Assay wrote into a campaign record.
 *
 * @param unknownReasons the unknown runs for which the file gives a reason. The other unknown runs had too little evidence.
 */
export function campaignOfFile(
  { runs, systemOptions, nodes, ...file }: SearchFile,
  profile: string,
  unknownReasons: readonly TallyRow[],
): CampaignRecord {
  const thin = {
    reason: 'thin-evidence',
    checker: 'evidence',
    runs: runs.unknown - countRuns(unknownReasons),
  } as const;
  const tally: TallyRow[] = [
    { verdict: 'valid', role: 'drawn', runs: runs.valid },
    { verdict: 'invalid', role: 'drawn', runs: runs.invalid },
    { verdict: 'unknown', role: 'drawn', ...thin },
    ...unknownReasons,
  ];
  const search = { systemOptions, nodes, operations: 0, faults: 0 };
  return {
    ...file,
    profile,
    backends: [RUN_DEFAULTS.backend],
    runs: [],
    leftOut: [],
    command: '',
    search,
    tally: tally.filter((row) => row.runs > 0),
  };
}

export interface SearchKind extends ResultKind {
  /** Reads the file of an older version. */
  migrate(content: unknown): CampaignRecord;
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
  kind: SearchKind,
  given: Omit<SearchOptions, 'seed'> & { readonly seed?: number | undefined; readonly shard?: Shard | undefined },
  { store, catalogue }: { readonly store: ResultsStore; readonly catalogue: Catalogue },
): CampaignRecord {
  const { noun } = kind;
  const folder = store.open(name, kind);
  const record = readSearch(folder, kind);
  const wasUsers = record.usersPlugins !== undefined;
  const [isUsers] = usersSystem(given.system, catalogue).usersPlugins ?? [];
  if (given.system === record.system && (wasUsers ? !isUsers : isUsers?.replacesBuiltIn)) {
    throw new AssayError(
      'bad-argument',
      `the ${noun} ${record.id} tested ${wasUsers ? "a user's" : "Assay's own"} system "${record.system}", but here the name means ${wasUsers ? "Assay's own system" : 'your plugin'}`,
      `Resume the ${noun} in a folder ${wasUsers ? 'with' : 'without'} that plugin, or leave out --resume to start a new ${noun}.`,
    );
  }
  const choices: [what: string, now: unknown, before: unknown][] = [
    ['the system', given.system, record.system],
    ...Object.entries(given.systemOptions).map(([option, value]): [string, unknown, unknown] => [
      `the option ${option}`,
      value,
      record.search?.systemOptions[option],
    ]),
    ['--nodes', given.nodes, record.search?.nodes],
    ['--workload', JSON.stringify(given.workload), JSON.stringify(record.search?.workload)],
    ['--nemesis', JSON.stringify(given.nemeses), JSON.stringify(record.search?.nemeses)],
    ['--without', given.without?.join(), record.search?.without?.join()],
    ['--with-traitors', given.withTraitors, record.search?.withTraitors],
    ['--posix-disk', given.posixDisk, record.search?.posixDisk],
    ['--changed-since', JSON.stringify(given.change?.files), JSON.stringify(record.search?.change?.files)],
    ['--backend', given.backend, record.backends[0]],
    [
      '--calibration',
      given.calibration && calibrationText(given.calibration),
      calibrationText(record.search?.calibration ?? {}),
    ],
    ['--start-timeout', given.startTimeoutMs, record.search?.startTimeoutMs],
    ['--seed', given.seed, record.seed],
    ['--shard', JSON.stringify(given.shard), JSON.stringify(record.shard)],
    ['--without-traces', given.traces, record.hunt?.traces],
  ];
  const changed = choices.filter(([, now, before]) => now !== undefined && now !== before).map(([what]) => what);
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

function readSearch(folder: RunFolder, kind: SearchKind): CampaignRecord {
  if (existsSync(folder.file(CAMPAIGN_FILES.json))) return readCampaign(folder.file(CAMPAIGN_FILES.json));
  const file = folder.file(kind.file);
  try {
    return kind.migrate(parseRecord(readFileSync(file, 'utf8')));
  } catch (error) {
    const message = `${file} is not a valid ${kind.noun} record: ${messageOf(error)}`;
    throw new AssayError('bad-file', message, `Start a new ${kind.noun}.`, { cause: error });
  }
}
