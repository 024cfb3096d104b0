import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { defineScenario, kill } from 'assay/plugin';
import { describe, expect, it } from 'vitest';
import { openBugFolder } from '../../../src/campaign/bugs/open-folder.js';
import { RunDrawer } from '../../../src/campaign/drawing/draw-run.js';
import { casesNamed } from '../../../src/campaign/drawing/one-scenario.js';
import type { GivenOptions } from '../../../src/campaign/drawing/target.js';
import type { SearchEnvironment, SearchOptions } from '../../../src/campaign/loop/search.js';
import { warningsToFollow } from '../../../src/campaign/planner/follow-ups/continuations.js';
import { Suite } from '../../../src/campaign/planner/suite.js';
import type { RunRequest } from '../../../src/campaign/runs/run-request.js';
import type { RunSummary, RunWithWarning } from '../../../src/campaign/runs/run-summary.js';
import { certify } from '../../../src/campaign/strategies/certify/certify.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import { mergeShards } from '../../../src/campaign/strategies/merge-shards.js';
import { countProperties } from '../../../src/results/properties/count.js';
import { propertiesOfCampaign } from '../../../src/results/properties/table.js';
import type { CampaignRecord } from '../../../src/results/store/campaign-record.js';
import { countEpisodes, type RunOptions } from '../../../src/results/store/run-record.js';
import { joinSuites, suiteSchema } from '../../../src/results/store/suite.js';
import { describeDepartures, describeSuite } from '../../../src/results/words/describe-suite.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { ALL_CASES, CONFORMANCE_CASES } from '../../../src/scenarios/conformance/index.js';
import { casesIn, imaginaryPool, withImaginaryServers } from '../../support/campaign-runs.js';
import { DURABLE_RAFT } from '../../support/durable-raft.js';
import { SMALL, smallEnvironment } from '../../support/small-campaign.js';

const REFERENCES = await loadCatalogue('.');
/** An imaginary server has the abilities of the reference, which has no maintenance action. */
const IMAGINED = {
  ...(REFERENCES.systems.get('etcd') as never as object),
  runMaintenance: undefined,
  maintenanceActions: undefined,
};
const SERVERS: typeof REFERENCES = {
  ...withImaginaryServers(REFERENCES, { areSteered: true }),
  systems: new Map([...REFERENCES.systems, ['etcd', IMAGINED as never]]),
};
const RAFT = { system: 'raft', systemOptions: {}, seed: 1 };
const ETCD = { system: 'etcd', systemOptions: {}, backend: 'sim', seed: 1 };
const NAMES = CONFORMANCE_CASES.map(({ name }) => name);
const POSSIBLE = CONFORMANCE_CASES.filter(({ needs }) => !needs.includes('maintenance'));
const PLAYABLE = POSSIBLE.map(({ name }) => name);
const FIRST = CONFORMANCE_CASES[0] as (typeof CONFORMANCE_CASES)[number];
const ROWS = (await suiteFor({})).state.cases;
const LOT = 'by lot';

/** Enough for a server's first run, and those of all cases. */
const UP_TO_LOT = 2 + (await suiteFor({})).batchesOf(POSSIBLE).length;
/** Leaves room for the cases that need another run. */
const ENOUGH = UP_TO_LOT + 6;

/** What a run confirms if its messages or steps were checked. */
const CHECKED = [...new Set(ROWS.flatMap(({ properties }) => properties))].flatMap((name) =>
  countProperties({
    checks: [
      {
        ...{ checker: 'raft-messages', verdict: 'valid', summary: '', anomalies: [], facts: {} },
        properties: [{ name, statement: '', evidence: { count: 5, unit: 'election' } }],
      },
    ],
  }).filter((each) => each.name === name),
);

type Change = (names: readonly string[], request: RunRequest) => Partial<RunSummary>;

/** A pool whose runs pass their cases, unless `change` says otherwise. Each episode costs the same. */
function poolOf(made: RunOptions[], change: Change = () => ({}), width = 1) {
  return imaginaryPool(
    width,
    () => 'valid',
    (_, request) => {
      // A preview of the first run counts as no run.
      if (request.keeps !== 'never') made.push(request.options);
      const episodes = Array(countEpisodes(request.options)).fill({ work: 1000, wallMs: 1, reached: [], failures: [] });
      return {
        properties: CHECKED,
        ...(request.tellsYields && { yields: { start: { work: 100, reached: [] }, episodes } }),
        ...(request.measures && { calibration: { answerMs: 7, electionMs: 400 } }),
        ...change(casesIn(request.options), request),
      };
    },
  );
}

async function hunted(options: SearchOptions, limits: Partial<SearchEnvironment>, change?: Change, width = 1) {
  const made: RunOptions[] = [];
  const catalogue = options.system === 'etcd' ? SERVERS : REFERENCES;
  const environment = await smallEnvironment({ catalogue, pool: poolOf(made, change, width) });
  // Varied cases have tests of their own.
  const without = options.system === 'etcd' ? [...(options.without ?? []), 'decisive-steps'] : options.without;
  const stored = await hunt({ ...options, without }, { ...environment, ...limits });
  return { ...stored, made, played: made.flatMap(casesIn).filter((name) => name !== LOT) };
}

const namesWith = ({ conformance }: CampaignRecord, wanted: string): string[] =>
  conformance?.cases.flatMap(({ name, result }) => (result === wanted ? name : [])) ?? [];

const partly = (record: CampaignRecord): string[] =>
  propertiesOfCampaign(record).flatMap(({ name, status }) => (status === 'partly' ? name : []));

const stalling: Change = (names) => ({
  cases: names.map((name) =>
    name === FIRST.name
      ? { name, result: 'not-reached', step: 'S1 is elected', reason: 'nobody voted', elections: 0 }
      : { name, result: 'passed', elections: 2 },
  ),
});

const unread: Change = (names) => ({
  cases: names.map((name) => ({ name, result: 'not-reached', noMessages: true, elections: 0 })),
});

function serversOf(build: string): typeof SERVERS {
  const sim = { ...(SERVERS.backends.get('sim') as never as object), programHash: async () => build };
  return { ...SERVERS, backends: new Map([['sim', sim as never]]) };
}

async function suiteFor(given: Partial<GivenOptions>): Promise<Suite> {
  return (await Suite.of(new RunDrawer({ ...RAFT, ...given }, REFERENCES))) as Suite;
}

describe('a run of cases', () => {
  it('has up to twelve cases of one size, only the options that they ask for, many patient clients and no other fault', async () => {
    const suite = await suiteFor({});
    const batches = suite.batchesOf(suite.all());
    expect(batches.flatMap((batch) => batch.map(({ name }) => name)).sort()).toEqual(PLAYABLE.toSorted());
    expect(batches[0]?.[0]).toBe(FIRST);
    for (const batch of batches) {
      const run = await suite.runOf(batch, 1);
      expect(casesIn(run)).toEqual(batch.map(({ name }) => name));
      expect(countEpisodes(run)).toBe(batch.length);
      expect(batch.length).toBeLessThanOrEqual(12);
      expect(new Set(batch.map(({ nodes }) => nodes))).toEqual(new Set([run.nodes]));
      const outrunsLog = batch.every(({ settings }) => settings?.outrunsLog);
      expect('snapshotEntries' in run.systemOptions).toBe(outrunsLog);
      for (const [option, value] of Object.entries(outrunsLog ? {} : run.systemOptions))
        for (const { settings } of batch) expect(settings?.favours?.[option]?.split('|')).toContain(value);
      if (batch[0]?.settings?.favours?.reads?.startsWith('lease')) expect(run.systemOptions.reads).toBe('lease');
      expect(run.concurrency).toBeGreaterThanOrEqual(16);
      expect(run.heal).toBeUndefined();
      const others = run.nemeses.filter(({ name, options }) => name !== 'raft-script' && options.until !== 'evidence');
      expect(others).toEqual([]);
    }
  });

  it('does not reach the cases of other sizes, or those that need an excluded fault, each with its reason', async () => {
    const { state } = await suiteFor({ nodes: 3, without: ['kill'] });
    for (const { name, nodes, needs } of POSSIBLE) {
      const row = state.cases.find((each) => each.name === name);
      if (nodes !== 3) expect(row?.reason).toBe(`it needs ${nodes} nodes, and you passed --nodes 3`);
      else if (needs.includes('kill')) expect(row?.reason).toBe('your choice of faults rules out kill');
      expect(row?.result).toBe(nodes !== 3 || needs.includes('kill') ? 'not-reached' : 'unplayed');
    }
  });

  it('rules out the cases that need what the adapter cannot do', () => {
    const others = ROWS.filter(({ name }) => !PLAYABLE.includes(name));
    expect(others).not.toEqual([]);
    for (const row of others)
      expect(row).toMatchObject({ result: 'ruled-out', reason: 'the adapter cannot ask for a snapshot' });
  });

  it('says that Docker cannot stage the cases', async () => {
    const suite = await suiteFor({ backend: 'docker' });
    expect(suite.all()).toEqual([]);
    expect(describeSuite(suite.state)).toBe('Conformance suite: Docker cannot stage the cases; try --backend sim.');
  });

  it('is not for a system that nothing can steer', async () => {
    expect(await suiteFor({ system: 'pbft' })).toBeUndefined();
  });

  it("gives way to a user's scenario of the same name", () => {
    expect(casesNamed(FIRST.name, REFERENCES)).toEqual(ALL_CASES.filter(({ name }) => name === FIRST.name));
    expect(casesNamed('conformance', REFERENCES)).toEqual(ALL_CASES);
    const own = defineScenario({ name: FIRST.name, steps: [kill()] });
    expect(casesNamed(FIRST.name, { ...REFERENCES, scenarios: new Map([[own.name, own]]) })).toEqual([]);
  });

  it('gives nothing up for silent nodes, if another run or shard has steered them', async () => {
    const [steered, silent] = [await suiteFor({}), await suiteFor({})];
    steered.learn([FIRST], { verdict: 'invalid', cases: [{ name: FIRST.name, result: 'failed', elections: 1 }] });
    for (const suite of [steered, silent]) suite.learn([], { verdict: 'valid', ...unread([LOT], {} as RunRequest) });
    expect(silent.state.noMessages).toBe(true);
    for (const state of [steered.state, joinSuites([silent.state, steered.state])])
      expect(describeSuite(state)).toMatch(
        new RegExp(`1 failed, \\d+ ruled out, ${PLAYABLE.length - 1} still to play`),
      );
  });

  describe('in which another violation ends a case', () => {
    const ENDED = { result: 'not-reached', reason: 'another violation ended it (panic)', runId: 'crashed' } as const;

    async function suiteWith(result: 'passed' | 'failed' | 'not-reached'): Promise<Suite> {
      const suite = await suiteFor({});
      const ended = result !== 'passed' && { reason: 'another violation ended it', steps: [] };
      const cases = [{ name: FIRST.name, result, elections: 1, ...ended }];
      suite.learn(
        [FIRST],
        ended ? { verdict: 'invalid', cause: 'panic', runId: 'crashed', cases } : { verdict: 'valid', cases },
      );
      return suite;
    }

    it('leaves it not reached, names that violation, and gives it no second try, even after a resume', async () => {
      const suite = await suiteWith('not-reached');
      const stored = suiteSchema.parse(JSON.parse(JSON.stringify(suite.state)));
      for (const each of [suite, await Suite.of(new RunDrawer(RAFT, REFERENCES), stored)]) {
        expect(each?.rowOf(FIRST.name)).toMatchObject(ENDED);
        expect(each?.open().map(({ name }) => name)).toEqual(PLAYABLE.slice(1));
      }
    });

    it("outweighs another shard's pass, but not its failure", async () => {
      const { state } = await suiteWith('not-reached');
      expect(joinSuites([(await suiteWith('passed')).state, state])?.cases[0]).toMatchObject(ENDED);
      expect(joinSuites([state, (await suiteWith('failed')).state])?.cases[0]?.result).toBe('failed');
    });

    it('shows that the nodes can be steered', async () => {
      const suite = await suiteWith('not-reached');
      suite.learn([], { verdict: 'valid', ...unread([LOT], {} as RunRequest) });
      expect(suite.state.noMessages).toBeUndefined();
    });
  });

  describe('in which a node departs from the rule without harm', () => {
    const name = FIRST.name;
    const departed = { name, result: 'departed', step: 'S2 does not lead', reason: 'S2 leads', elections: 2 } as const;

    it.each([
      ['passed', 'departed'],
      ['not-reached', 'departed'],
      ['departed', 'departed'],
      ['failed', 'failed'],
    ] as const)(
      'is followed by one run of that case alone. If that has %s, the case has %s',
      async (second, result) => {
        const suite = await suiteFor({});
        suite.learn([FIRST], { verdict: 'valid', cases: [departed] });
        expect(suite.batchesOf(suite.open())[0]).toEqual([FIRST]);
        suite.learn([FIRST], { verdict: 'valid', cases: [{ name, result: second, elections: 1 }] });
        expect(suite.rowOf(name).result).toBe(result);
        expect(suite.open()).not.toContain(FIRST);
      },
    );

    it('warns of a cluster that did not recover, and lets no second try undo that', async () => {
      const [suite, step] = [await suiteFor({}), 'the cluster recovers'];
      const stuck = { name, result: 'not-reached', step, departure: step, elections: 1 } as const;
      suite.learn([FIRST], { verdict: 'valid', cases: [stuck] });
      expect(suite.open()).not.toContain(FIRST);
      const other = await suiteFor({});
      other.learn([FIRST], { verdict: 'valid', cases: [{ name, result: 'passed', elections: 1 }] });
      expect(describeDepartures(joinSuites([other.state, suite.state]))).toEqual([
        expect.stringContaining(`objected in the case ${name}`),
      ]);
    });

    it("makes a hunt play that case alone, warn, and withhold its ticks, whatever another shard's result", async () => {
      const departing: Change = (names) => ({
        cases: names.map((each) => (each === name ? departed : { name: each, result: 'passed', elections: 2 })),
      });
      const { record, made } = await hunted(ETCD, { runs: UP_TO_LOT + 2 }, departing);
      expect(made.map(casesIn).filter((names) => names.includes(name))[1]).toEqual([name]);
      expect(partly(record).toSorted()).toEqual(ROWS[0]?.properties.toSorted());
      const other = await suiteFor({});
      other.learn([FIRST], { verdict: 'valid', cases: [{ name, result: 'passed', elections: 1 }] });
      expect(describeDepartures(joinSuites([other.state, record.conformance]))).toEqual([
        `warning: a node departed from the rule of the case ${name} (at "S2 does not lead": S2 leads). ${FIRST.rule}`,
      ]);
    });
  });

  it('passes no case if a check of safety was undecided', async () => {
    const suite = await suiteFor({});
    const doubt = { reason: 'undecided', summary: 'Out of time.', isSafety: true } as const;
    const cases = [{ name: FIRST.name, result: 'passed', elections: 2 } as const];
    suite.learn([FIRST], { verdict: 'unknown', doubt, cases });
    expect(suite.rowOf(FIRST.name)).toMatchObject({ result: 'not-reached', reason: 'its run was unknown (undecided)' });
  });
});

/** A letter for each run: `c` has cases, and `l` steps by lot. */
const kindsOf = (made: readonly RunOptions[]): string =>
  made.map((run) => (casesIn(run).includes(LOT) ? 'l' : casesIn(run).length > 0 ? 'c' : '-')).join('');

describe("a server's hunt", () => {
  it('plays each case once right after measuring, each size early, then the lot, which later gets its share', async () => {
    const { record, made, played } = await hunted(ETCD, { runs: UP_TO_LOT + 33 });
    expect(played.toSorted()).toEqual(namesWith(record, 'passed').toSorted());
    expect(namesWith(record, 'unplayed')).toEqual([]);
    expect(kindsOf(made)).toMatch(/^-c+l--(-+l)+-*$/);
    expect(new Set(made.slice(1, 7).map(({ nodes }) => nodes))).toEqual(new Set([3, 4, 5]));
    expect(made.slice(1, 4).flatMap(casesIn)).toEqual(expect.arrayContaining(['vote-after-crash', 'figure-8']));
    const sizes = made.filter((run) => casesIn(run).includes(LOT)).map(({ nodes }) => nodes);
    expect(sizes.slice(0, 3)).toEqual([3, 3, 5]);
    // Until their work is measured, the sources' episodes count at their declared costs.
    const { 'by-lot': lot, storms } = record.sources?.bySource ?? {};
    expect((5 * Number(lot?.episodes)) / (2 * Number(storms?.episodes))).toSatisfy(
      (ratio) => ratio > 0.2 && ratio < 0.5,
    );
    expect(partly(record)).toEqual([]);
  });

  describe('whose cases are costly', () => {
    const isOfSuite = (run: RunOptions) => casesIn(run).some((name) => name !== LOT);
    const costing =
      (workOfEach: (run: RunOptions, episodes: number) => number, wallMs = 1): Change =>
      (names, request) => {
        const length = countEpisodes(request.options);
        const work = workOfEach(request.options, length);
        const episodes = Array(length).fill({ work, ownWork: work, wallMs, reached: [], failures: [] });
        return { ...stalling(names, request), yields: { start: { work: 100, reached: [] }, episodes } };
      };
    /** Each run of cases costs more than the suite may take at once, and each other run four times as much. */
    const costly = costing((run, episodes) => (isOfSuite(run) ? 700_000 : 2_800_000) / episodes);

    it.each([
      [5000, 5000, 'all cases and the lot', /^-c{5,}l--c-/],
      [5000, 10_000, 'one run of cases', /^-c--(c-)+/],
      [15_000, 15_000, 'no case', /^---(c-)+/],
    ])(
      'at a work of %i for an episode and %i for a case, plays %s before the standard scenarios',
      async (own, ofCase, _, kinds) => {
        const change = costing((run) => (isOfSuite(run) ? ofCase : own));
        expect(kindsOf((await hunted(ETCD, { runs: ENOUGH }, change)).made)).toMatch(kinds);
      },
    );

    it('plays only the first cases while the other runs are few', async () => {
      const { played } = await hunted(
        ETCD,
        { runs: 10 },
        costing(() => 15_000),
      );
      expect(played.length).toSatisfy((cases) => cases > 20 && cases < 33);
    });

    it('goes on to the lot and the standard scenarios when the cases have had half of the budget', async () => {
      const hourMs = 3_600_000;
      const slow = costing(() => 1000, hourMs);
      const { made, played } = await hunted(ETCD, { runs: 8, jobs: 1, budgetMs: 26 * hourMs }, slow);
      expect(kindsOf(made)).toMatch(/^-c{2,3}l-+$/);
      expect(played.length).toSatisfy((cases) => cases >= 13 && cases < 13 + 12);
    });

    it('lets them wait for their allowance, gives no second try before all first ones, and draws the same other runs', async () => {
      // Results teach only 36 turns later.
      const runs = 4 * UP_TO_LOT;
      const [one, many] = [await hunted(ETCD, { runs }, costly), await hunted(ETCD, { runs: runs + 2 }, costly, 8)];
      expect(one.made.map((run) => (isOfSuite(run) ? 'c' : '-')).join('')).toMatch(/^---c(-{1,3}c)+-*$/);
      expect(namesWith(one.record, 'unplayed')).toEqual([]);
      expect(one.played.slice(0, -1).toSorted()).toEqual([FIRST.name, ...namesWith(one.record, 'passed')].toSorted());
      expect(one.played.at(-1)).toBe(FIRST.name);
      const drawn = ({ made }: typeof one) => made.filter((run) => !isOfSuite(run));
      expect(drawn(many)).toEqual(expect.arrayContaining(drawn(one)));
    });
  });

  it('makes the same runs on any number of threads', async () => {
    const [one, many] = [
      await hunted(ETCD, { runs: UP_TO_LOT + 10 }, stalling),
      await hunted(ETCD, { runs: UP_TO_LOT + 10 }, stalling, 4),
    ];
    const sorted = (runs: RunOptions[]) => runs.toSorted((left, right) => left.seed - right.seed);
    expect(sorted(many.made)).toEqual(sorted(one.made));
  });

  it('plays a case once more if it was not reached, which costs its properties their ticks and no more', async () => {
    const { record, played } = await hunted(ETCD, { runs: UP_TO_LOT + 20 }, stalling);
    expect(played.filter((name) => name === FIRST.name)).toHaveLength(2);
    expect(record.conformance?.cases[0]).toMatchObject({ result: 'not-reached', step: 'S1 is elected', tries: 2 });
    expect(partly(record).toSorted()).toEqual(ROWS[0]?.properties.toSorted());
    expect(record.verdict).toBe('valid');
  });

  it('gives another run to the cases after a failed one, which costs an unbroken property its tick', async () => {
    const failing: Change = ([name]) =>
      name === FIRST.name ? { cases: [{ name, result: 'failed', elections: 1 }] } : {};
    const { record, made, played } = await hunted(ETCD, { runs: UP_TO_LOT + 10 }, failing);
    expect(kindsOf(made)).toMatch(/^-c+l[-l]+$/);
    expect(namesWith(record, 'failed')).toEqual([FIRST.name]);
    expect(played.filter((name) => name === FIRST.name)).toHaveLength(1);
    expect(namesWith(record, 'unplayed')).toEqual([]);
    const row = propertiesOfCampaign(record).find(({ name }) => name === ROWS[0]?.properties[0]);
    expect(row?.status).toBe('partly');
    expect(row?.summary).toMatch(/; of its \d+ cases, 1 ended by a violation$/);
  });

  it('leaves out the scenarios of elections only while both the suite and the lot play', async () => {
    const hasElections = async (without: string[], change?: Change) => {
      const { record } = await hunted({ ...ETCD, without }, { runs: UP_TO_LOT + 15 }, change);
      return (record.sources?.bySource['leader-changes']?.episodes ?? 0) > 0;
    };
    expect(await hasElections([])).toBe(false);
    expect(await hasElections(['by-lot'])).toBe(true);
    expect(await hasElections(['conformance'])).toBe(true);
    expect(await hasElections([], unread)).toBe(true);
  });

  it('leaves out the compound scenarios that cases replace, and keeps the others', async () => {
    const compoundOf = async (without: string[]) =>
      (await hunted({ ...ETCD, without }, { runs: 2 })).record.sources?.bySource['compound-faults']?.scenarios;
    const [steered, written] = [await compoundOf([]), await compoundOf(['conformance'])];
    expect(written).toContain('two crashes while a node catches up');
    expect(steered).not.toContain('two crashes while a node catches up');
    expect(steered).toContain('restarts while a snapshot is sent');
  });

  it('earns no tick with --without conformance, and still plays the lot', async () => {
    const { record, made, played } = await hunted({ ...ETCD, without: ['conformance'] }, { runs: 14 });
    expect(played).toEqual([]);
    expect(made.flatMap(casesIn)).toContain(LOT);
    expect(partly(record).toSorted()).toEqual(CHECKED.map(({ name }) => name).toSorted());
  });

  it('loses the ticks of the cases that a flag forbids', async () => {
    const { record } = await hunted({ ...ETCD, nodes: 3 }, { runs: 30 });
    expect(namesWith(record, 'not-reached')).toContain('half-of-the-votes');
    expect(partly(record)).toContain('Election Safety');
    expect(partly(record)).not.toContain('One vote in a term');
  });

  it('stops steering nodes whose messages are unread', async () => {
    const { record, made } = await hunted(ETCD, { runs: 10 }, unread);
    expect(made.filter((run) => casesIn(run).length > 0)).toHaveLength(1);
    expect(namesWith(record, 'not-reached')).toEqual(PLAYABLE);
  });

  it.each([
    ['the size of the cluster', { nodes: 7 }, undefined],
    ['unread messages', {}, unread],
  ])('earns no tick if no case is reached because of %s', async (_, options, change) => {
    const { record } = await hunted({ ...ETCD, ...options }, { runs: 4 }, change);
    expect(namesWith(record, 'not-reached')).toEqual(PLAYABLE);
    expect(partly(record).toSorted()).toEqual(CHECKED.map(({ name }) => name).toSorted());
  });

  it('plays a case once more in any of nine shards', async () => {
    const played: string[] = [];
    for (let index = 1; index <= 9; index++)
      played.push(...(await hunted(ETCD, { runs: 90, shard: { index, of: 9 } }, stalling)).played);
    expect(played.filter((name) => name === FIRST.name)).toHaveLength(2);
  });

  it('counts no case that a shard has passed on another build', async () => {
    const shardOf = (index: number) =>
      hunted(ETCD, { runs: ENOUGH, shard: { index, of: 2 }, catalogue: serversOf(`build ${index}`) });
    const shards = [await shardOf(1), await shardOf(2)];
    const { record } = await mergeShards(
      shards.map(({ folder }) => folder),
      (await smallEnvironment()).store,
    );
    const named = shards.find((shard) => shard.record.hunt?.programHash === record.hunt?.programHash);
    expect(namesWith(record, 'passed').toSorted()).toEqual(named?.played.toSorted());
    expect(namesWith(record, 'unplayed')).not.toEqual([]);
  });

  it('follows no departure from Raft, but still an unusual error', () => {
    const { target } = new RunDrawer(ETCD, SERVERS);
    const warned = [{ kind: 'Vote', isDeparture: true }, { kind: 'error' }] as RunWithWarning[];
    expect(warningsToFollow(warned, target)).toEqual(warned);
    target.isSteered = true;
    expect(warningsToFollow(warned, target)).toEqual([{ kind: 'error' }]);
  });
});

describe.each([
  ['a server', ETCD, 4, ENOUGH],
  ['the reference', RAFT, 14, UP_TO_LOT + 22],
])('the suite of %s', (_, options, few, enough) => {
  it('goes on in a resumed hunt', async () => {
    const first = await hunted(options, { runs: few });
    expect(namesWith(first.record, 'unplayed').length).toBeGreaterThan(0);
    expect(describeSuite(first.record.conformance)).toMatch(/: [1-9]\d* of \d+ cases passed, .*\d+ still to play\.$/);
    const second = await hunted(options, { runs: enough, earlier: first.record });
    expect(second.played.toSorted()).toEqual(namesWith(first.record, 'unplayed').toSorted());
  });

  it('is divided among shards', async () => {
    const shards = [];
    for (const index of [1, 2, 3]) shards.push(await hunted(options, { runs: enough, shard: { index, of: 3 } }));
    const { store } = await smallEnvironment();
    const { record } = await mergeShards(
      shards.map(({ folder }) => folder),
      store,
    );
    expect(shards.filter(({ played }) => played.length > 0).length).toBeGreaterThan(1);
    expect(shards.flatMap(({ played }) => played).toSorted()).toEqual(namesWith(record, 'passed').toSorted());
    expect(namesWith(record, 'unplayed')).toEqual([]);
  });
});

describe("the reference's hunt", () => {
  it('varies no run of cases, plays no lot, and keeps its scenarios of elections', async () => {
    const { record, made } = await hunted(RAFT, { runs: UP_TO_LOT + 10 });
    expect(namesWith(record, 'passed')).toEqual(PLAYABLE);
    expect(record.hunt?.leads.flatMap(({ options }) => casesIn(options))).toEqual([]);
    expect(made.flatMap(casesIn)).not.toContain(LOT);
    expect((await suiteFor({})).replacesScenarios).toBe(false);
  });
});

describe('nights', () => {
  it('continue the suite, and play it again on a new build', async () => {
    const path = join((await smallEnvironment()).store.path, 'bugs');
    mkdirSync(path);
    const night = async (seed: number, runs: number, build: string) => {
      const catalogue = serversOf(build);
      return hunted({ ...ETCD, seed }, { runs, catalogue, bugs: await openBugFolder(path, { name: ETCD.system }) });
    };
    const first = await night(1, 4, 'one');
    const second = await night(2, ENOUGH, 'one');
    expect(second.played.toSorted()).toEqual(namesWith(first.record, 'unplayed').toSorted());
    expect(describeSuite(second.record.conformance)).toContain(`(${first.played.length} on earlier nights)`);
    const third = await night(3, ENOUGH, 'two');
    expect(third.played.toSorted()).toEqual([...first.played, ...second.played].toSorted());
  });

  it('let no remembered pass replace the violation that ended a case, when resumed or on the next night', async () => {
    const { store } = await smallEnvironment();
    const bugsIn = (name: string) => {
      mkdirSync(join(store.path, name), { recursive: true });
      return openBugFolder(join(store.path, name), { name: ETCD.system });
    };
    const ending: Change = ([name]) =>
      name === FIRST.name ? { cases: [{ name, result: 'not-reached', steps: [], elections: 1 }] } : {};
    const night = { ...ETCD, seed: 2 };
    await hunted(ETCD, { runs: 4, bugs: await bugsIn('remembers') });
    // The second shard lacks the memory, so it plays the case.
    const folders = [];
    for (const [at, name] of ['remembers', 'lacks'].entries()) {
      const limits = { runs: 4, shard: { index: at + 1, of: 2 }, bugs: await bugsIn(name) };
      folders.push((await hunted(night, limits, ending)).folder);
    }
    const { record: earlier } = await mergeShards(folders, store);
    const ended = { name: FIRST.name, result: 'not-reached', isCutShort: true };
    expect(earlier.conformance?.cases[0]).toMatchObject(ended);
    const { record, played } = await hunted(night, { runs: 4, earlier, bugs: await bugsIn('remembers') });
    expect(record.conformance?.cases[0]).toMatchObject(ended);
    expect(played).not.toContain(FIRST.name);
    const next = await hunted({ ...ETCD, seed: 3 }, { runs: 40, bugs: await bugsIn('remembers') });
    expect(next.played).toContain(FIRST.name);
  });

  it('play the suite again after a change of the adapter, and so does a resumed one', async () => {
    const path = join((await smallEnvironment()).store.path, 'bugs');
    mkdirSync(path);
    const withAdapter = (settings: string): typeof SERVERS => {
      const servers = serversOf('one');
      const etcd = { ...(servers.systems.get('etcd') as never as object), settingsHash: () => settings };
      return { ...servers, systems: new Map([['etcd', etcd as never]]) };
    };
    const night = async (seed: number, settings: string) => {
      const bugs = await openBugFolder(path, { name: ETCD.system });
      return hunted({ ...ETCD, seed }, { runs: ENOUGH, catalogue: withAdapter(settings), bugs });
    };
    const first = await night(1, 'one');
    expect(first.played).not.toEqual([]);
    expect((await night(2, 'one')).played).toEqual([]);
    expect((await night(3, 'two')).played.toSorted()).toEqual(first.played.toSorted());
    const { record: earlier } = await hunted(ETCD, { runs: ENOUGH, catalogue: withAdapter('one') });
    const resumed = await hunted(ETCD, { runs: 60, catalogue: withAdapter('two'), earlier });
    expect(resumed.played.toSorted()).toEqual(first.played.toSorted());
  });

  it('play the suite again with other options of the system', async () => {
    const path = join((await smallEnvironment()).store.path, 'bugs');
    mkdirSync(path);
    const night = async (seed: number, systemOptions: SearchOptions['systemOptions']) =>
      hunted(
        { ...RAFT, seed, systemOptions },
        { runs: UP_TO_LOT + 22, bugs: await openBugFolder(path, { name: RAFT.system }) },
      );
    expect((await night(1, {})).played).toHaveLength(PLAYABLE.length);
    expect((await night(2, {})).played).toEqual([]);
    expect((await night(3, { preVote: false })).played).toHaveLength(PLAYABLE.length);
  });
});

describe('a hunt of Maelstrom nodes', () => {
  const nodes = { system: 'maelstrom', backend: 'sim', systemOptions: { bin: DURABLE_RAFT, durable: true }, seed: 1 };

  it('keeps the scenarios of elections until a case shows that the nodes speak Raft', async () => {
    const suite = (await Suite.of(new RunDrawer(nodes, REFERENCES))) as Suite;
    expect([suite.hasLot, suite.replacesScenarios]).toEqual([true, false]);
    const cases = [{ name: FIRST.name, result: 'passed', elections: 2 } as const];
    suite.learn([FIRST], { verdict: 'valid', cases });
    expect(suite.replacesScenarios).toBe(true);
  });
});

describe('a certification', () => {
  async function certified(change?: Change) {
    const made: RunOptions[] = [];
    const environment = await smallEnvironment({ pool: poolOf(made, change) });
    const nemeses = new Map(
      [...REFERENCES.nemeses].filter(([name]) =>
        ['kill', 'pause', 'power', 'disk', 'membership', 'clock', 'transfer', 'raft-script'].includes(name),
      ),
    );
    const catalogue = { ...environment.catalogue, nemeses };
    const { record, folder } = await certify({ ...SMALL, nodes: undefined }, { ...environment, catalogue });
    return { record, made, read: (file: string) => readFileSync(join(folder, file), 'utf8') };
  }

  it('begins with the suite, and lists each case in all forms of its certificate', async () => {
    const { record, made, read } = await certified();
    expect(casesIn(made[0] as RunOptions)).toContain(FIRST.name);
    expect(namesWith(record, 'unplayed')).toEqual([]);
    expect(partly(record)).toEqual([]);
    expect(JSON.parse(read('certificate.json')).conformance.cases).toHaveLength(NAMES.length);
    for (const file of ['certificate.html', 'certificate.txt', 'summary.md'])
      for (const name of NAMES) expect(read(file)).toContain(name);
  });

  it('stays valid if a case is never reached, and says why', async () => {
    const { record, made, read } = await certified(stalling);
    expect(made.flatMap(casesIn).filter((name) => name === FIRST.name)).toHaveLength(2);
    expect(record.verdict).toBe((await certified()).record.verdict);
    expect(partly(record).toSorted()).toEqual(ROWS[0]?.properties.toSorted());
    expect(read('certificate.txt')).toContain('at "S1 is elected": nobody voted');
    expect(read('certificate.txt')).toMatch(/◐ .*1 not reached/);
  });
});

describe('the ticks of a system that is not checked as Raft', () => {
  it('do not need the cases', async () => {
    const properties = CHECKED.map((each) => ({ ...each, checks: ['linearizability'] }));
    const { record } = await hunted(ETCD, { runs: 1 }, () => ({ properties }));
    expect(namesWith(record, 'unplayed').length).toBeGreaterThan(0);
    expect(partly(record)).toEqual([]);
  });
});
