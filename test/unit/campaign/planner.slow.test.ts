import { defineScenario, inOrder, kill, partition, repeated, type Scenario } from 'assay/plugin';
import { describe, expect, it } from 'vitest';
import { RunDrawer } from '../../../src/campaign/drawing/draw-run.js';
import { isDrawn } from '../../../src/campaign/drawing/scenario-table.js';
import type { SearchOptions } from '../../../src/campaign/loop/search.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { type Catalogue, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { BUILT_IN_SCENARIOS } from '../../../src/scenarios/index.js';
import { STANDARD_SCENARIOS, type StandardScenario } from '../../../src/scenarios/standard.js';
import { casesIn, imaginaryPool, withImaginaryServers } from '../../support/campaign-runs.js';
import { DURABLE_RAFT } from '../../support/durable-raft.js';
import { smallEnvironment } from '../../support/small-campaign.js';

const catalogue = await loadCatalogue('.');
const RAFT = { system: 'raft', systemOptions: {}, seed: 1 };
const ETCD = { system: 'etcd', systemOptions: {}, backend: 'sim', seed: 1 };

/** No built-in scenario has this many rounds. */
const MARK = '77';
const marked = (more: Partial<Scenario> = {}): Scenario =>
  defineScenario({ name: 'mine', steps: [kill({ target: 'one', rounds: MARK })], ...more });
const isMarked = ({ nemeses }: RunOptions): boolean => nemeses.some(({ options }) => options.rounds === MARK);
const withScenario = (scenario: Scenario, base = catalogue): Catalogue => ({
  ...base,
  scenarios: new Map([[scenario.name, scenario]]),
});

async function hunted(options: SearchOptions, own: Catalogue, runs: number, table?: readonly Scenario[]) {
  const made: RunOptions[] = [];
  const pool = imaginaryPool(
    1,
    () => 'valid',
    (_, request) => {
      made.push(request.options);
      return { situations: [], ...(request.measures && { calibration: { answerMs: 7, electionMs: 400 } }) };
    },
  );
  const { record } = await hunt(options, await smallEnvironment({ catalogue: own, pool, runs }), table);
  return { record, made, numbers: made.flatMap((run, index) => (isMarked(run) ? index + 1 : [])) };
}

describe('the planner', () => {
  const usual = defineScenario({ name: 'usual', steps: [partition()] });

  it('gives a turn to a scenario that random runs do not draw, unless the cluster cannot have it', async () => {
    const numbersWith = async (more: Partial<Scenario>, without: string[] = []) =>
      (await hunted({ ...RAFT, without }, catalogue, 26, [usual, marked({ source: 'bad-disks', ...more })])).numbers;
    expect(await numbersWith({ drawnIn: ['servers'] })).toEqual([8, 20]);
    expect(await numbersWith({ needs: ['no-leader'] })).toEqual([]);
    expect(await numbersWith({ weight: 0 }, ['other-scenarios'])).toEqual([]);
  });

  it('gives varied storms to a simulated program with a disk', async () => {
    const guest = { system: 'maelstrom', backend: 'sim', systemOptions: { bin: DURABLE_RAFT, durable: true }, seed: 1 };
    const table = BUILT_IN_SCENARIOS.filter(({ source }) => source === 'storms');
    const { made } = await hunted({ ...guest, without: ['other-scenarios'] }, catalogue, 40, [usual, ...table]);
    const faults = made.map(({ nemeses }) => nemeses.map(({ name }) => name)).filter(({ length }) => length > 2);
    expect(new Set(faults.map(String)).size).toBeGreaterThan(3);
  });

  it("gives a server's standard scenarios all workloads, whichever comes first", async () => {
    const drawer = new RunDrawer({ ...ETCD, episodes: true }, withImaginaryServers(catalogue));
    const first = STANDARD_SCENARIOS.find(({ prefers }) => prefers === 'append') as StandardScenario;
    expect((await drawer.drawScenarios([first], 1)).run.workload).toMatch(/register,.*append/);
    expect((await drawer.drawScenarios([{ ...first, isAlone: true }], 1)).run.workload).toBe('append');
  });

  it('keeps the scenarios that a cluster draws if the other scenarios are left out', () => {
    const { table } = new RunDrawer({ system: 'pbft', systemOptions: {}, without: ['other-scenarios'] }, catalogue);
    expect(table.map(({ name }) => name)).toContain('traitors');
  });

  it("plays a user's scenario right after the standard ones and the suite, and counts its runs", async () => {
    const { record, numbers, made } = await hunted(RAFT, withScenario(marked()), 32);
    const { all = [], impossible = [] } = record.hunt?.classics ?? {};
    const ofCases = made.filter((run) => casesIn(run).length > 0);
    expect(numbers[0]).toBe(all.length - impossible.length + ofCases.length + 1);
    expect(record.search?.ownScenarios).toEqual({ mine: numbers.length });
  });

  it("leaves out a user's scenarios with --without your-scenarios", async () => {
    expect((await hunted({ ...RAFT, without: ['your-scenarios'] }, withScenario(marked()), 32)).numbers).toEqual([]);
  });

  it("gives a user's scenario the first episode after a server's opening, with all its repetitions", async () => {
    const steps = repeated(2, inOrder([kill({ target: 'one', victim: '3' })]));
    const own = withScenario(defineScenario({ name: 'mine', steps }), withImaginaryServers(catalogue));
    const { record, made } = await hunted(ETCD, own, 4);
    const first = made[3]?.nemeses.filter(({ options }) => options.episode === '1' && options.victim === '3');
    expect(first).toHaveLength(2);
    expect(record.search?.ownScenarios).toEqual({ mine: 1 });
  });

  it.each([
    ['a library', 'program', 'crash-points'],
    ['servers in Docker', 'servers', 'compound-faults'],
  ])('draws for %s, a cluster with the trait %s, from the source %s', async (_, trait, source) => {
    const drawer = new RunDrawer(RAFT, catalogue);
    const cluster = { has: (each: string) => [trait, 'successor'].includes(each), possible: await drawer.possible() };
    expect(drawer.table.filter((each) => isDrawn(each, cluster)).map((each) => each.source)).toContain(source);
  });
});
