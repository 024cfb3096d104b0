import { expect, it } from 'vitest';
import type { SearchEnvironment, SearchOptions } from '../../../../../src/campaign/loop/search.js';
import { TOPICS } from '../../../../../src/campaign/planner/change/topics.js';
import type { RunRequest } from '../../../../../src/campaign/runs/run-request.js';
import type { RunSummary } from '../../../../../src/campaign/runs/run-summary.js';
import { hunt } from '../../../../../src/campaign/strategies/hunt/hunt.js';
import { HUNT_RULES } from '../../../../../src/campaign/strategies/hunt/hunt-rules.js';
import { pointOfFunction } from '../../../../../src/campaign/unusual/points.js';
import { listedPlacesOf } from '../../../../../src/core/ports/functions.js';
import { renderCampaignHtml } from '../../../../../src/results/report/campaign-html.js';
import { renderSummary } from '../../../../../src/results/report/summary-markdown.js';
import { EMPTY_MEMORY } from '../../../../../src/results/store/hunt-memory.js';
import { emptyNightLog } from '../../../../../src/results/store/night-log.js';
import {
  countEpisodes,
  episodeNumbers,
  episodeOf,
  type RunOptions,
} from '../../../../../src/results/store/run-record.js';
import { changeLines } from '../../../../../src/results/words/describe-change.js';
import { hasTestedLittle } from '../../../../../src/results/words/describe-result.js';
import { loadCatalogue } from '../../../../../src/run/catalogue/catalogue.js';
import { BUILT_IN_SCENARIOS } from '../../../../../src/scenarios/index.js';
import { imaginaryPool, withImaginaryServers } from '../../../../support/campaign-runs.js';
import { smallEnvironment } from '../../../../support/small-campaign.js';

type Nemeses = RunOptions['nemeses'];

/** For each changed function: whether it runs under these faults. */
type Program = Readonly<Record<string, (faults: Nemeses) => boolean>>;

const catalogue = withImaginaryServers(await loadCatalogue('.'));
const ETCD: SearchOptions = {
  system: 'etcd',
  systemOptions: {},
  backend: 'sim',
  workload: { name: 'register', options: {} },
  seed: 1,
  change: { since: 'pull.diff', files: [{ path: 'server.go', blocks: [] }] },
};

const needs = (nemesis: string) => (faults: Nemeses) => faults.some(({ name }) => name === nemesis);
const episodesOf = (run: RunOptions): Nemeses[] =>
  (countEpisodes(run) > 0 ? episodeNumbers(run) : [0]).map((episode) =>
    run.nemeses.filter((each) => episodeOf(each) === episode),
  );
const faultsAt = (place: string, episodes: readonly Nemeses[]): Set<string> =>
  new Set(episodes.flat().flatMap(({ name, options }) => (listedPlacesOf(options.at)?.includes(place) ? name : [])));

/** @param program undefined if Assay sees no functions */
async function hunted(program: Program | undefined, environment: Partial<SearchEnvironment>, options = ETCD) {
  const runs: RunOptions[] = [];
  const perform = (_: number, { options: run, measures, changedFiles }: RunRequest): Partial<RunSummary> => {
    runs.push(run);
    const names = Object.keys(program ?? {});
    const byEpisode = episodesOf(run).map((faults) => names.filter((name) => program?.[name]?.(faults)));
    const functions = names.map((name) => {
      const episodes = byEpisode.filter((ran) => ran.includes(name)).length;
      const reach = episodes > 0 ? ('faults' as const) : name === 'main.main' ? ('calm' as const) : ('never' as const);
      return {
        name,
        file: 'server.go',
        line: 1,
        weight: 2,
        words: '',
        places: [name],
        callees: [],
        reach,
        episodes,
        faults: 0,
      };
    });
    return {
      ...(measures && { calibration: { answerMs: 7, electionMs: 400 } }),
      ...(program && changedFiles && { changed: { episodes: byEpisode.length, functions, byEpisode } }),
    };
  };
  const pool = imaginaryPool(1, () => 'valid', perform);
  const { record } = await hunt(options, await smallEnvironment({ catalogue, pool, ...environment }));
  return { record, runs, aimed: runs.slice(1).flatMap(episodesOf) };
}

it('every scenario that a topic names exists', () => {
  const names = BUILT_IN_SCENARIOS.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(TOPICS.flatMap(({ scenarios }) => scenarios)));
});

it('a hunt looks for the scenario of a changed function, repeats it, and pauses and crashes nodes there', async () => {
  const program = {
    'raft.applyConfChange': needs('membership'),
    'raft.appendEntry': () => true,
    'main.main': () => false,
    'main.usage': () => false,
  };
  const { record, aimed } = await hunted(program, { runs: 8 });
  expect(aimed.slice(0, 4).filter(needs('membership'))).not.toHaveLength(0);
  expect([...faultsAt('raft.applyConfChange', aimed.filter(needs('membership')))]).toEqual(
    expect.arrayContaining(['stall', 'power']),
  );
  expect(faultsAt('raft.appendEntry', aimed)).toContain('stall');
  expect(record.sources?.bySource['changed-code']?.episodes).toBe(aimed.length);
  expect(hasTestedLittle(record)).toBe(false);
  expect(record.command).toContain('--changed-since pull.diff');

  const lines = [
    'The change in pull.diff touches 4 functions, of which 2 ran under faults.',
    'Never ran: main.usage.',
    'Ran only without faults: main.main.',
    'Ran under faults: raft.applyConfChange, raft.appendEntry.',
  ];
  expect(changeLines(record, 5)).toEqual(lines);
  expect(renderSummary(record)).toContain(lines.join('\n\n'));
  expect(renderCampaignHtml(record)).toMatch(/The change.*main\.usage.*Never ran/s);
  expect(HUNT_RULES.merge?.([record, record], true).hunt?.changed?.episodes).toBe(
    2 * (record.hunt?.changed?.episodes ?? NaN),
  );

  const resumed = await hunted(program, { runs: 1, earlier: record });
  expect(resumed.record.sources?.bySource['changed-code']?.episodes).toBeGreaterThan(aimed.length);
});

it('a hunt first plays the remembered episode that has reached a changed function', async () => {
  const nemeses = [{ name: 'clock', options: { duration: '500ms', interval: '50ms' } }];
  const episode = { id: 'episode a', nodes: 3, workload: 'register', nemeses, reached: [pointOfFunction('main.odd')] };
  const repeated = { ...emptyNightLog(), memory: { ...EMPTY_MEMORY, nights: 1, episodes: [episode] } };
  const { aimed } = await hunted({ 'raft.appendEntry': () => true, 'main.odd': needs('clock') }, { runs: 2, repeated });
  expect(aimed[0]?.[0]?.name).toBe('clock');
});

it('a hunt without episodes aims before its standard scenarios', async () => {
  const options = { ...ETCD, system: 'raft' };
  const { record, aimed } = await hunted({ 'raft.applyConfChange': needs('membership') }, { runs: 4 }, options);
  expect(aimed.filter(needs('membership'))).toHaveLength(3);
  expect(record.hunt?.changed?.functions).toMatchObject([{ reach: 'faults', episodes: 3 }]);
});

it.each([
  [{}, 'The change in pull.diff touches no function that the nodes run, so the hunt was not aimed.'],
  [undefined, 'Assay saw no functions of these nodes, so the hunt was not aimed.'],
])('a hunt without changed functions says so, and makes the usual runs', async (program, sentence) => {
  const { record, runs } = await hunted(program, { runs: 3 });
  expect(changeLines(record, 5)[0]).toBe(sentence);
  expect(runs).toEqual((await hunted(program, { runs: 3 }, { ...ETCD, change: undefined })).runs);
});
