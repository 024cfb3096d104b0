import type { KeyObject } from 'node:crypto';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { AssayError } from '../../core/kernel/errors.js';
import { differsAtAll } from '../../core/kernel/program-hash.js';
import { sumByName } from '../../core/kernel/sum-by-name.js';
import { sumOfProperties } from '../../results/properties/count.js';
import { joinTallies } from '../../results/store/assertion-tally.js';
import {
  CAMPAIGN_FILES,
  type CampaignRecord,
  type FoundFailure,
  storedRunsOf,
} from '../../results/store/campaign-record.js';
import { copyRun } from '../../results/store/copy-run.js';
import { sumOfGrids } from '../../results/store/fault-grid.js';
import { sumOfFileOperations } from '../../results/store/file-operations.js';
import { joinCoverage } from '../../results/store/function-coverage.js';
import { knownFailuresText } from '../../results/store/known-failures.js';
import { readCampaign } from '../../results/store/open-campaign.js';
import { asWriteError, type ResultsStore } from '../../results/store/results.js';
import { SCHEDULE_FILE } from '../../results/store/schedule-file.js';
import { sumOfSources } from '../../results/store/sources.js';
import { joinSuites } from '../../results/store/suite.js';
import { sumOfTimes } from '../../results/store/time-spent.js';
import { sumOfCaveats } from '../../results/verdict/caveats.js';
import { sameFailure } from '../../results/verdict/failure.js';
import { addPlaces, verdictForCi } from '../../results/verdict/known.js';
import { neverTakenInAll } from '../../results/verdict/never-taken.js';
import { sumOfOccurrences } from '../../results/verdict/occurrences.js';
import { sumReadRunCounts } from '../../results/verdict/read-messages.js';
import { sumOf } from '../../results/verdict/tally.js';
import { replayFileCommand } from '../../run/record/replay-command.js';
import { withMemoryFlag } from '../bugs/memory-flag.js';
import { mergeBugStates } from '../bugs/record-night.js';
import { mergedBuild } from '../certificate/one-build.js';
import { createCampaign, finishCampaign, judgeCampaign } from '../loop/campaign-files.js';
import { mergeKnownFailures } from '../loop/ledgers/known-ledger.js';
import { identityOfSearch, optionsOfSearch } from '../loop/search.js';
import type { CampaignRules } from '../loop/strategy.js';
import type { StoredCampaign } from '../runs/environment.js';
import { joinedVariants } from '../runs/variants.js';
import { addSigns } from '../unusual/tally.js';
import { CERTIFICATION_RULES } from './certify/conclude-campaign.js';
import { EXPLORATION_RULES } from './explore/explore.js';
import { largestEstimate } from './hunt/hunt-goals.js';
import { HUNT_RULES } from './hunt/hunt-rules.js';
import { PROOF_RULES } from './prove-fix/conclude-proof.js';

interface ShardOnDisk {
  /** The results folder that holds the shard's campaign and its runs. */
  readonly results: string;
  readonly path: string;
  readonly campaign: CampaignRecord;
}

export interface MergedCampaign extends StoredCampaign {
  /** Numbers of the shards that are missing. The campaign is then unfinished. */
  readonly missing: readonly number[];
  /** The total number of shards, including the missing ones. */
  readonly shards: number;
  /** The given folders that have no shard. */
  readonly withoutShards: readonly string[];
}

/**
 * Joins the shards of one campaign. The verdict is that of the same campaign on one machine. The runs are copied into
 * the store, so that the campaign's page can link to them.
 *
 * @param folders results folders of the shards, or folders above them
 * @param signKey Ed25519 private key that signs the certificate
 * @param bugFolder the folder of bugs to update. Default: the one that the shards were given.
 * @throws AssayError if there is no shard, if one is there twice, or if they belong to different campaigns. The shards of
 *   a certification must also have tested one build.
 */
export async function mergeShards(
  folders: readonly string[],
  store: ResultsStore,
  signKey?: KeyObject,
  bugFolder?: string,
): Promise<MergedCampaign> {
  const all = [...new Set(folders.flatMap((folder) => campaignFiles(folder)))].flatMap((file): ShardOnDisk[] => {
    const campaign = readCampaign(file);
    const path = dirname(file);
    return campaign.shard === undefined ? [] : [{ results: dirname(path), path, campaign }];
  });
  // Skip a shard that was resumed later: the resumed search includes all its runs.
  const shards = all.filter(
    ({ campaign }) =>
      !all.some((other) => other.campaign !== campaign && other.campaign.search?.continues === campaign.id),
  );
  const [first] = shards;
  if (first === undefined) {
    throw new AssayError(
      'not-found',
      `there is no shard of a campaign in ${folders.join(', ')}`,
      'Name the results folders that `assay certify --shard 1/8` and the other shards wrote.',
    );
  }
  const { shard, plan, search, proof } = first.campaign;
  if (shard === undefined || !(plan ?? search ?? proof)) throw new AssayError('bad-file', `${first.path} has no plan`);
  for (const other of shards) refuseStranger(first, other);
  refuseTwins(shards);
  const build = plan && (await mergedBuild(shards));
  const parts = shards.map(({ campaign }) => campaign);
  const present = new Set(parts.map((part) => part.shard?.index));
  const missing = Array.from({ length: shard.of }, (_, index) => index + 1).filter((index) => !present.has(index));
  const rules = RULES[first.campaign.profile] ?? CERTIFICATION_RULES;
  const startMs = Math.min(...parts.map(({ startedAt }) => Date.parse(startedAt)));
  const endMs = Math.max(...parts.map(({ startedAt, wallMs }) => Date.parse(startedAt) + wallMs));
  const bugs = await mergeBugStates(parts, bugFolder);
  const joined = rules.merge?.(parts, missing.length === 0);
  // The shards of a hunt may have tested different builds. A case counts only for the build that the record names.
  const ofBuild = parts.filter(
    ({ hunt }) =>
      !differsAtAll(hunt?.programHash, joined?.hunt?.programHash) && hunt?.harnessHash === joined?.hunt?.harnessHash,
  );
  const whole = {
    ...first.campaign,
    ...joinedRuns(parts),
    ...(first.campaign.known && { known: mergeKnownFailures(parts) }),
    ...(bugs && { bugs }),
    ...(build && { build }),
    ...joined,
    caveats: sumOfCaveats(parts.map(({ caveats }) => caveats)),
    ...(parts.some(({ properties }) => properties) && {
      properties: sumOfProperties(parts.map(({ properties = [] }) => properties)),
    }),
    fileOperations: sumOfFileOperations(parts.map(({ fileOperations }) => fileOperations)),
    neverTaken: neverTakenInAll(parts.map(({ neverTaken }) => neverTaken)),
    ...(parts.some(({ sources }) => sources) && { sources: sumOfSources(parts.map(({ sources }) => sources)) }),
    conformance: joinSuites(ofBuild.map(({ conformance }) => conformance)),
    assertions: joinTallies(parts.map(({ assertions }) => assertions)),
    functions: joinCoverage(parts.map(({ functions }) => functions)),
    signs: parts.reduce<CampaignRecord['signs']>((sum, { signs }) => (signs ? addSigns(sum, signs) : sum), undefined),
    shard: undefined,
    wallMs: endMs - startMs,
    leftOut: [...new Set(parts.flatMap(({ leftOut }) => leftOut))],
    finished: missing.length === 0 && parts.every(({ finished }) => finished),
  };
  const merged = await storeMerged(whole, shards, rules, { store, signKey, startMs }).catch((error: unknown) => {
    const record = judgeCampaign(whole, rules, store);
    if (verdictForCi(record) !== 'invalid') throw asWriteError(store.path, error);
    return { record, folder: store.path, error: asWriteError(store.path, error) };
  });
  const isShard = (file: string) => all.some(({ path }) => path === dirname(file));
  const withoutShards = folders.filter((given) => !campaignFiles(given).some(isShard));
  return { ...merged, missing, shards: shard.of, withoutShards };
}

async function storeMerged(
  whole: CampaignRecord,
  shards: readonly ShardOnDisk[],
  rules: CampaignRules,
  { store, signKey, startMs }: { store: ResultsStore; signKey: KeyObject | undefined; startMs: number },
): Promise<StoredCampaign> {
  // Copy the runs before creating the campaign's folder, so that a failed copy leaves no empty folder behind.
  const needed = new Set(storedRunsOf(whole));
  for (const { results, campaign } of shards) {
    for (const runId of storedRunsOf(campaign)) if (needed.has(runId)) copyRun(results, runId, store);
  }
  // Update the replay commands of schedules: they name a file in the shard's folder, which may have been on another
  // machine.
  for (const { story, smallest } of whole.failures ?? []) {
    for (const run of [story, smallest?.options.schedule && smallest]) {
      const file = join(store.path, run?.runId ?? '', SCHEDULE_FILE);
      if (run && existsSync(file)) run.replay = replayFileCommand(file);
    }
  }
  const { folder, record } = createCampaign(store, whole, new Date(startMs));
  record.command = withMemoryFlag(record, folder.path);
  return await finishCampaign(folder, record, rules, { store, signKey });
}

/** The rules for each `profile` of a record. Any other profile belongs to a certification. */
const RULES: Readonly<Record<string, CampaignRules>> = {
  hunt: HUNT_RULES,
  explore: EXPLORATION_RULES,
  'prove-fix': PROOF_RULES,
};

/** Merges the ledger entries of all shards. */
function joinedRuns(parts: readonly CampaignRecord[]): Partial<CampaignRecord> {
  const search = parts[0]?.search;
  if (search === undefined) {
    const unlessEmpty = <Run>(runs: Run[]) => (runs.length > 0 ? runs : undefined);
    return {
      runs: parts.flatMap(({ runs }) => runs),
      replaced: unlessEmpty(parts.flatMap(({ replaced = [] }) => replaced)),
      varied: unlessEmpty(parts.flatMap(({ varied = [] }) => varied)),
    };
  }
  const failures: FoundFailure[] = [];
  for (const seen of parts
    .flatMap((part) => part.failures ?? [])
    .sort((left, right) => left.firstRun - right.firstRun)) {
    const known = failures.find((each) => sameFailure(each, seen));
    if (known && known.after !== seen.after) delete known.after;
    if (known?.awaitsShrinking && seen.story && !seen.awaitsShrinking) {
      const { smallest, story, headline, gaveUp, unstored, keptOptions, keptTriggers, closest } = seen;
      Object.assign(known, {
        smallest,
        story,
        headline,
        gaveUp,
        unstored,
        keptOptions,
        keptTriggers,
        closest,
        variants: joinedVariants(seen, known),
        awaitsShrinking: undefined,
      });
    } else if (known) known.variants = joinedVariants(known, seen);
    if (known) addPlaces(known, seen.places);
    if (known) known.runs += seen.runs;
    else failures.push(seen);
  }
  const messages = sumReadRunCounts(parts.map((part) => part.search?.messages));
  const total = (figure: 'operations' | 'faults' | 'twice' | 'laterSchedules' | 'episodes' | 'spared') =>
    parts.reduce((sum, part) => sum + (part.search?.[figure] ?? 0), 0);
  const occurrences = sumOfOccurrences(parts.flatMap((part) => part.sightings ?? []));
  const faultKinds = sumByName(parts.map((part) => part.search?.faultKinds));
  return {
    failures,
    ...(occurrences.length > 0 && { sightings: occurrences }),
    tally: sumOf(parts.flatMap(({ tally }) => tally)),
    search: {
      ...search,
      operations: total('operations'),
      faults: total('faults'),
      grid: sumOfGrids(parts.map((part) => part.search?.grid)),
      estimate: largestEstimate(parts.map((part) => part.search?.estimate)),
      spentMs: sumOfTimes(parts.map((part) => part.search?.spentMs)),
      ...(total('laterSchedules') > 0 && { laterSchedules: total('laterSchedules') }),
      ...(total('episodes') > 0 && { episodes: total('episodes') }),
      ...(Object.keys(faultKinds).length > 0 && { faultKinds }),
      ...(search.ownNemeses && { ownNemeses: sumByName(parts.map((part) => part.search?.ownNemeses)) }),
      ...(search.ownScenarios && { ownScenarios: sumByName(parts.map((part) => part.search?.ownScenarios)) }),
      ...(search.ownWorkloads && { ownWorkloads: sumByName(parts.map((part) => part.search?.ownWorkloads)) }),
      ...(total('spared') > 0 && { spared: total('spared') }),
      ...(total('twice') > 0 && { twice: total('twice') }),
      ...(messages && { messages }),
      continues: undefined,
    },
  };
}

/** How deep to search for campaigns below a given folder. CI systems download each shard into its own subfolder. */
const MAX_DEPTH = 3;

function campaignFiles(folder: string, depth = 0): string[] {
  if (!existsSync(folder) || !statSync(folder).isDirectory()) {
    if (depth > 0) return [];
    throw new AssayError('not-found', `${folder} is not a folder`, 'Name the results folder of each shard.');
  }
  const file = join(folder, CAMPAIGN_FILES.json);
  if (existsSync(file)) return [file];
  if (depth === MAX_DEPTH) return [];
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => campaignFiles(join(folder, name), depth + 1))
    .sort();
}

function refuseStranger(first: ShardOnDisk, other: ShardOnDisk): void {
  const identity = ({ campaign }: ShardOnDisk) => {
    const { system, backends, profile, seed, plan, proof, search, exploration, shard, usersPlugins = [] } = campaign;
    const known = campaign.known && knownFailuresText(campaign.known.failures);
    const namesakes = usersPlugins.filter(({ replacesBuiltIn }) => replacesBuiltIn);
    const ofProof = proof && { ...proof, tried: proof.tried?.map(({ failure, options }) => [failure, options.seed]) };
    // Each machine may need its own figures and its own time to start.
    const options = search && { ...optionsOfSearch(campaign), calibration: undefined, startTimeoutMs: undefined };
    const ofSearch = options && [identityOfSearch(options), exploration?.position.fingerprint];
    return JSON.stringify([
      system,
      backends,
      profile,
      seed,
      plan,
      ofProof,
      ofSearch,
      shard?.of,
      namesakes,
      known,
      !campaign.bugs,
    ]);
  };
  if (identity(first) === identity(other)) return;
  const describe = ({ path, campaign }: ShardOnDisk) => `${path}: ${campaign.command} --shard x/${campaign.shard?.of}`;
  throw new AssayError(
    'bad-argument',
    `these are shards of different campaigns:\n  ${describe(first)}\n  ${describe(other)}`,
    'Give all shards the same options, the same seed, and the same version of Assay and its plugins.',
  );
}

/** Rejects duplicate shards. Silently picking one of them could hide a violation in the other. */
function refuseTwins(shards: readonly ShardOnDisk[]): void {
  const seen = new Map<number | undefined, string>();
  for (const { path, campaign } of shards) {
    const index = campaign.shard?.index;
    const twin = seen.get(index);
    if (twin !== undefined) {
      throw new AssayError(
        'bad-argument',
        `shard ${index} appears twice: ${twin} and ${path}`,
        'Pass only one copy of each shard. `--resume` continues a shard that was stopped.',
      );
    }
    seen.set(index, path);
  }
}
