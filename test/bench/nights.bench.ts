import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import type { CampaignRecord } from '../../src/results/store/campaign-record.js';
import { scenarioOutcomesOf } from '../../src/results/verdict/scenario-outcomes.js';
import { hashOfBuild, measureProgram, WORKING_TREE } from './measure-program.js';
import { loadBugs } from './released/bug.js';
import { type CampaignRequest, type MeasuredCampaign, measureCampaign } from './released/campaign.js';
import { scoreOf } from './released/score.js';

const OPTIONS = {
  system: { type: 'string', default: 'etcd' },
  release: { type: 'string', default: '3.7.4' },
  nights: { type: 'string', default: '5' },
  /** Of each night, with all its shards. */
  minutes: { type: 'string', default: '2' },
  shards: { type: 'string', default: '1' },
  seed: { type: 'string', default: '1' },
  /** Another built checkout of Assay, which then makes the nights. */
  checkout: { type: 'string', default: WORKING_TREE },
  /** Hunts that this folder has are not made again. */
  results: { type: 'string' },
} as const;

/** Compares short nights that share a folder of bugs with one hunt of their total time. Each needs a core for itself. */
export default async function nights(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({ args: [...args], options: OPTIONS });
  const { system, release } = values;
  const [count, shards, seed] = [Number(values.nights), Number(values.shards), Number(values.seed)];
  const nightS = 60 * Number(values.minutes);
  const checkout = resolve(values.checkout);
  const results = resolve(values.results ?? join(WORKING_TREE, 'results', 'nights', hashOfBuild(WORKING_TREE)));
  const common = { mode: 'hunt', system, release } as const;
  const ofNights = join(results, `${system}-${release}-${count}x${nightS}s-${shards}-${seed}-${hashOfBuild(checkout)}`);
  const made: MeasuredCampaign[] = [];
  for (let night = 1; night <= count; night++) {
    made.push(
      ...(await oneNight({ ...common, checkout, seed: seed + night, limitS: nightS / shards }, shards, ofNights)),
    );
    console.log(`After night ${night}: ${await describe(made, common)}`);
  }
  const request = {
    ...common,
    checkout: WORKING_TREE,
    seed,
    limitS: count * nightS,
    night: { name: 'alone', flags: [] },
  };
  const alone = [await measureCampaign(request, results)];
  console.log(`One hunt: ${await describe(alone, common)}`);
  console.log(`The nights tried ${Math.round((100 * scenariosIn(made)) / scenariosIn(alone))} % as many scenarios.`);
}

async function oneNight(request: CampaignRequest, shards: number, results: string): Promise<MeasuredCampaign[]> {
  const bugs = ['--bugs', join(results, 'bugs')];
  const parts: MeasuredCampaign[] = [];
  for (let index = 1; index <= shards; index++) {
    const flags = shards > 1 ? [...bugs, '--shard', `${index}/${shards}`] : bugs;
    parts.push(await measureCampaign({ ...request, night: { name: `${index}`, flags } }, results));
  }
  if (shards > 1)
    await measureProgram(
      ['merge', ...parts.map(({ folder }) => join(folder, 'results')), ...bugs],
      results,
      request.checkout,
    );
  return parts;
}

async function describe(
  campaigns: readonly MeasuredCampaign[],
  { system, release }: Pick<CampaignRequest, 'system' | 'release'>,
): Promise<string> {
  const bugs = (await loadBugs()).filter((bug) => bug.system === system && bug.bad === release);
  const reported: string[] = [];
  for (const bug of bugs) {
    const scores = await Promise.all(campaigns.map((campaign) => scoreOf(bug, campaign)));
    if (scores.some(({ reportedS }) => reportedS !== undefined)) reported.push(bug.name);
  }
  const cpuS = campaigns.reduce((sum, each) => sum + each.cpuS, 0);
  const found = bugs.length > 0 ? `, ${reported.length} of ${bugs.length} bugs [${reported.join(', ')}]` : '';
  return `${scenariosIn(campaigns)} different scenarios in ${cpuS.toFixed(0)} CPU s${found}`;
}

/** Those that took effect in a run with a verdict. */
function scenariosIn(campaigns: readonly MeasuredCampaign[]): number {
  return new Set(campaigns.flatMap(({ record }) => playedIn(record))).size;
}

function playedIn(record: CampaignRecord): string[] {
  const { bySource = {}, tried = {}, inconclusive = {} } = record.sources ?? {};
  return [
    ...scenarioOutcomesOf(record).flatMap(({ name, outcome }) => (outcome === 'ran' ? name : [])),
    ...Object.values(bySource)
      .flatMap(({ scenarios }) => scenarios)
      .filter((name) => (tried[name] ?? 0) > (inconclusive[name] ?? 0)),
  ];
}
