import type { KeyObject } from 'node:crypto';
import { cpSync, existsSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { issueCertificate } from '../certificate/issue-certificate.js';
import { AssayError } from '../kernel/errors.js';
import { CAMPAIGN_FILES, type CampaignRecord } from '../store/campaign-record.js';
import { readCampaign } from '../store/open-campaign.js';
import { type ResultsStore, RUN_RECORD_FILE, timeStamp } from '../store/results.js';
import { CampaignCoverage } from './strategies/matrix/campaign-coverage.js';
import { type Campaign, writeCampaign } from './strategies/matrix/certify.js';
import { concludeCampaign } from './strategies/matrix/conclude-campaign.js';

interface ShardOnDisk {
  /** The results folder that holds the shard's campaign and its runs. */
  readonly results: string;
  readonly path: string;
  readonly campaign: CampaignRecord;
}

export interface MergedCampaign extends Campaign {
  /** Numbers of the shards that are missing. The campaign is then unfinished. */
  readonly missing: readonly number[];
  /** Number of all shards. */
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
 * @throws AssayError if there is no shard, if one is there twice, or if they belong to different campaigns
 */
export async function mergeShards(
  folders: readonly string[],
  store: ResultsStore,
  signKey?: KeyObject,
): Promise<MergedCampaign> {
  const shards = [...new Set(folders.flatMap((folder) => campaignFiles(folder)))].flatMap((file): ShardOnDisk[] => {
    const campaign = readCampaign(file);
    const path = dirname(file);
    return campaign.shard === undefined ? [] : [{ results: dirname(path), path, campaign }];
  });
  const [first] = shards;
  if (first === undefined) {
    throw new AssayError(
      'not-found',
      `there is no shard of a campaign in ${folders.join(', ')}`,
      'Name the results folders that `assay certify --shard 1/8` and the others wrote.',
    );
  }
  const { plan, shard, system, words, usersPlugins, leftOut, command } = first.campaign;
  if (plan === undefined || shard === undefined) throw new AssayError('bad-file', `${first.path} has no plan`);
  for (const other of shards) refuseStranger(first, other);
  refuseTwins(shards);
  const runs = shards.flatMap(({ campaign }) => campaign.runs);
  const coverage = new CampaignCoverage();
  for (const { campaign } of shards) if (campaign.reach) coverage.addAll(campaign.reach);
  const startMs = Math.min(...shards.map(({ campaign }) => Date.parse(campaign.startedAt)));
  const endMs = Math.max(...shards.map(({ campaign }) => Date.parse(campaign.startedAt) + campaign.wallMs));
  const budgets = shards.flatMap(({ campaign }) => campaign.budget ?? []);
  const startedAt = new Date(startMs);
  const { profile, seed } = plan.options;
  // Before the campaign's folder is created, so that a run that is refused leaves no empty folder.
  for (const { results, campaign } of shards) {
    for (const { runId } of [...campaign.runs, ...(campaign.replaced ?? [])]) copyRun(results, runId, store);
  }
  const folder = store.create(`${timeStamp(startedAt)}-certify-${system}-${profile}-${seed}`);
  const record = concludeCampaign(
    {
      id: folder.id,
      system,
      ...(words && { words }),
      startedAt: startedAt.toISOString(),
      plan,
      ...(usersPlugins && { usersPlugins }),
      leftOut,
      command,
    },
    {
      runs,
      replaced: shards.flatMap(({ campaign }) => campaign.replaced ?? []),
      varied: shards.flatMap(({ campaign }) => campaign.varied ?? []),
      reach: coverage.summary(),
      wallMs: endMs - startMs,
      ...(budgets.length > 0 && {
        budget: {
          limitMs: Math.max(...budgets.map(({ limitMs }) => limitMs)),
          leftOut: budgets.flatMap(({ leftOut: titles }) => titles),
        },
      }),
    },
  );
  const present = new Set(shards.map(({ campaign }) => campaign.shard?.index));
  const missing = Array.from({ length: shard.of }, (_, index) => index + 1).filter((index) => !present.has(index));
  const written = writeCampaign(folder, record, store);
  await issueCertificate(folder, written, store.path, signKey);
  const isShard = (file: string) => shards.some(({ path }) => path === dirname(file));
  const withoutShards = folders.filter((given) => !campaignFiles(given).some(isShard));
  return { record: written, folder: folder.path, missing, shards: shard.of, withoutShards };
}

/** How deep below a named folder the campaigns may lie: CI systems download each shard into a folder of its own. */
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
  const identity = ({ campaign: { plan, shard, usersPlugins = [] } }: ShardOnDisk) =>
    JSON.stringify([plan, shard?.of, usersPlugins.filter(({ replacesBuiltIn }) => replacesBuiltIn)]);
  if (identity(first) === identity(other)) return;
  const describe = ({ path, campaign }: ShardOnDisk) => `${path}: ${campaign.command} --shard x/${campaign.shard?.of}`;
  throw new AssayError(
    'bad-argument',
    `these are shards of different campaigns:\n  ${describe(first)}\n  ${describe(other)}`,
    'Give all shards the same options, the same seed, and the same version of Assay and its plugins.',
  );
}

/** Taking only one of two would let a repeated shard hide a violation. */
function refuseTwins(shards: readonly ShardOnDisk[]): void {
  const seen = new Map<number | undefined, string>();
  for (const { path, campaign } of shards) {
    const index = campaign.shard?.index;
    const twin = seen.get(index);
    if (twin !== undefined) {
      throw new AssayError(
        'bad-argument',
        `shard ${index} is there twice: ${twin} and ${path}`,
        'Name only one of them. `assay certify --resume` continues a shard that was stopped.',
      );
    }
    seen.set(index, path);
  }
}

/** Does nothing if only the records of a shard were kept, or if the run is in the store already. */
function copyRun(results: string, runId: string, store: ResultsStore): void {
  // The record may come from another machine: its names must not lead out of the folder.
  if (basename(runId) !== runId) throw new AssayError('bad-file', `"${runId}" in ${results} is not the id of a run`);
  const from = join(results, runId);
  const to = join(store.path, runId);
  if (from === to || !existsSync(join(from, RUN_RECORD_FILE))) return;
  if (!existsSync(to)) {
    // Renamed at the end, so that an interrupted copy is not taken for the run.
    const aside = `${to}.tmp`;
    rmSync(aside, { recursive: true, force: true });
    cpSync(from, aside, { recursive: true });
    renameSync(aside, to);
  }
  const record = (folder: string) => readFileSync(join(folder, RUN_RECORD_FILE), 'utf8');
  if (record(from) !== record(to)) {
    throw new AssayError('bad-argument', `${to} is another run than ${from}`, 'Name an empty folder with --results.');
  }
}
