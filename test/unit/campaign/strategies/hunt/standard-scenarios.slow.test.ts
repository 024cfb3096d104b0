import { expect, it } from 'vitest';
import type { SearchEnvironment, SearchOptions } from '../../../../../src/campaign/loop/search.js';
import type { RunRequest } from '../../../../../src/campaign/runs/run-request.js';
import type { RunSummary } from '../../../../../src/campaign/runs/run-summary.js';
import { hunt } from '../../../../../src/campaign/strategies/hunt/hunt.js';
import { mergeShards } from '../../../../../src/campaign/strategies/merge-shards.js';
import type { FaultKind } from '../../../../../src/core/ports/faults.js';
import { countEpisodes, episodeOf, type RunOptions } from '../../../../../src/results/store/run-record.js';
import { describeHuntCoverage } from '../../../../../src/results/words/describe-hunt-coverage.js';
import { findPlugin, loadCatalogue } from '../../../../../src/run/catalogue/catalogue.js';
import { EVEN_SPLIT, STANDARD_SCENARIOS } from '../../../../../src/scenarios/standard.js';
import { imaginaryPool, withImaginaryServers } from '../../../../support/campaign-runs.js';
import { smallEnvironment } from '../../../../support/small-campaign.js';

const catalogue = await loadCatalogue('.');
const SERVERS = withImaginaryServers(catalogue);
const ETCD = { system: 'etcd', backend: 'sim', nodes: 3, workload: { name: 'register', options: {} } };

const ON_THREE_NODES = STANDARD_SCENARIOS.filter((each) => each !== EVEN_SPLIT);

const KINDS = [...new Set(STANDARD_SCENARIOS.flatMap(({ confirmedBy }) => confirmedBy))];

/** The counts of a run with one confirmed fault of each of these kinds. */
function countsWith(kinds: readonly FaultKind[]): RunSummary['counts'] {
  const faults = Object.fromEntries(kinds.map((kind) => [kind, { injected: 1, confirmed: 1 }]));
  return { ok: 100, fail: 0, info: 0, shed: 0, okDuringFaults: 0, leaderChanges: 0, traceEvents: 0, faults };
}

async function hunted(
  options: Partial<SearchOptions>,
  more: Partial<SearchEnvironment>,
  played: (request: RunRequest) => Partial<RunSummary> = () => ({}),
) {
  const requests: RunRequest[] = [];
  const pool = imaginaryPool(
    1,
    () => 'valid',
    (_, request) => {
      requests.push(request);
      const pace = request.measures && { calibration: { answerMs: 7, electionMs: 400 } };
      return { counts: countsWith(KINDS), ...pace, ...played(request) };
    },
  );
  const environment = await smallEnvironment({ catalogue, pool, ...more });
  const campaign = await hunt({ system: 'raft', systemOptions: {}, seed: 1, ...options }, environment);
  return { ...campaign, store: environment.store, requests, lines: describeHuntCoverage(campaign.record) };
}

const crashesOf = ({ nemeses }: RunOptions) =>
  nemeses.filter(({ name, options }) => options.after === 'episode' && name !== 'disk');

it('a hunt plays the standard scenarios first, in the same order for every seed, and says what it tested', async () => {
  const firstFaults = async (seed: number) =>
    (await hunted({ seed }, { runs: 4 })).requests.map(({ options: { nemeses } }) => nemeses[0]?.name);
  expect(await firstFaults(1)).toEqual(['partition', 'power', 'kill', 'pause']);
  expect(await firstFaults(2)).toEqual(await firstFaults(1));
  expect((await hunted({}, { runs: 12 })).lines).toEqual([
    expect.stringMatching(
      /^Tested: 1,200 operations and 96 confirmed faults \(12 cut, 12 delay, .*, 12 remove-member\)\.$/,
    ),
    expect.stringMatching(
      /^Standard fault scenarios that did not run: thread pauses \(not possible here\)\. All other scenarios ran by run 12, after \d/,
    ),
  ]);
});

it('a hunt names the standard scenarios that it did not reach, was told to leave out, or lost to its budget', async () => {
  const cutOff = ({ number }: RunRequest) => (number === 1 ? { stoppedBy: 'budget' as const } : {});
  const { lines } = await hunted({ without: ['kill'] }, { runs: 10 }, cutOff);
  expect(lines[1]).toBe(
    'Standard fault scenarios that did not run: a cut-off leader, failed writes (the hunt ended first); a kill of all nodes, thread pauses (left out by --without, or not supported).',
  );
});

it('merged shards have played the standard scenarios of each', async () => {
  const shards = [];
  for (const index of [1, 2]) shards.push(await hunted({}, { runs: 12, shard: { index, of: 2 } }));
  expect(shards[0]?.lines[1]).toContain('the hunt ended first');
  const { store } = await smallEnvironment({});
  const { record } = await mergeShards(
    shards.map(({ folder }) => folder),
    store,
  );
  // No shard has had them all, so no time is known.
  const whole = (await hunted({}, { runs: 12 })).lines;
  expect(describeHuntCoverage(record)).toEqual(whole.map((line) => line.replace(/ All other scenarios ran .*/, '')));
});

it('a server gets each standard scenario once and briefly in two runs, and the hunt says when it had them all', async () => {
  const { requests, lines, record } = await hunted(ETCD, { catalogue: SERVERS, runs: 3 });
  expect(lines[1]).toMatch(/^All standard fault scenarios ran by run 2, after \d/);
  expect(record.hunt?.classics?.completed?.wallMs).toBeLessThanOrEqual(record.wallMs);
  const opening = requests.slice(0, 2).map(({ options }) => options);
  // The leader is cut off twice, to measure the election, once under reads alone, and once for long.
  expect(opening.reduce((sum, run) => sum + countEpisodes(run), 0)).toBe(ON_THREE_NODES.length + 3);
});

it.each([
  [true, ['rare 10', 'own-code 150']],
  [false, ['own-code 150', 'rare 10']],
])('the costly thread pauses come last only if messages are read (%s)', async (traces, expected) => {
  const { requests } = await hunted({ ...ETCD, traces }, { catalogue: SERVERS, runs: 2 });
  const holds = requests.flatMap(({ options }) => options.nemeses.filter(({ name }) => name === 'stall'));
  expect(holds.map(({ options }) => `${options.at} ${options.rounds}`)).toEqual(expected);
});

const endsEarly = ({ number, options }: RunRequest) =>
  number === 2 ? { options: { ...options, nemeses: options.nemeses.filter((each) => episodeOf(each) <= 2) } } : {};

it('the standard scenarios that a run has left out come first in the next', async () => {
  const { lines } = await hunted(ETCD, { catalogue: SERVERS, runs: 3 }, endsEarly);
  expect(lines[1]).toMatch(/^All standard fault scenarios ran by run 3, /);
});

it('a run that avoids a known failure counts its other standard scenarios as played', async () => {
  const failures = [{ rule: 'panic', checker: 'crashes', with: ['disk-error' as const], reason: 'old' }];
  const more = { catalogue: SERVERS, runs: 3, known: { file: 'known.json', failures } };
  const { record } = await hunted(ETCD, more, (request) => ({ ...endsEarly(request), known: [0] }));
  expect(record.hunt?.classics?.unplayed).toEqual(['failed writes']);
});

it.each([
  ['a server', ETCD, { catalogue: SERVERS, runs: 2 }],
  ['a reference', {}, { runs: 12 }],
])('a resumed hunt of %s plays the standard scenarios that were left over', async (_, options, more) => {
  const cutOff = ({ number }: RunRequest) => (number === more.runs ? { stoppedBy: 'budget' as const } : {});
  const { record: earlier } = await hunted(options, more, cutOff);
  expect(earlier.hunt?.classics?.unplayed).toContain('failed writes');
  const { record } = await hunted(options, { ...more, earlier, runs: 1 });
  expect(record.hunt?.classics?.completed?.run).toBe(more.runs + 1);
});

it('the episodes that a run has left out count as not played', async () => {
  const twoEpisodes = ({ options }: RunRequest) => ({
    options: { ...options, nemeses: options.nemeses.filter((each) => episodeOf(each) <= 2) },
  });
  const { lines } = await hunted(ETCD, { catalogue: SERVERS, runs: 1 }, twoEpisodes);
  expect(lines[1]).toMatch(/^Standard fault scenarios that did not run: a power failure of all nodes, /);
});

it('a standard scenario that injected no fault counts as not played, although its audits crashed the nodes', async () => {
  const withoutHolds = ({ number }: RunRequest) =>
    number === 2 ? { counts: countsWith(KINDS.filter((kind) => kind !== 'pause')) } : {};
  const { lines } = await hunted(ETCD, { catalogue: SERVERS, runs: 2 }, withoutHolds);
  expect(lines[1]).toBe(
    'Standard fault scenarios that did not run: thread pauses in failovers, thread pauses (the faults had no effect, or were avoided).',
  );
});

it('no audit has a fault under which the system may fail, because that would excuse every run', async () => {
  const power = { treatment: 'safety-only', reason: 'it may not start again' } as const;
  const etcd = { ...findPlugin('system', 'etcd', SERVERS.systems), mayFailUnder: () => ({ power }) };
  const { requests } = await hunted(ETCD, { catalogue: { ...SERVERS, systems: new Map([['etcd', etcd]]) }, runs: 4 });
  expect(new Set(requests.flatMap(({ options }) => crashesOf(options).map(({ name }) => name)))).toEqual(
    new Set(['kill']),
  );
});
