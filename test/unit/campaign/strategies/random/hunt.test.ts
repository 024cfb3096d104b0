import { describe, expect, it } from 'vitest';
import { PATIENCE_MS } from '../../../../../src/backends/patience.js';
import { simBackend } from '../../../../../src/backends/sim/backend.js';
import { RunDrawer } from '../../../../../src/campaign/strategies/random/draw-run.js';
import { type HuntEnvironment, type HuntOptions, hunt } from '../../../../../src/campaign/strategies/random/hunt.js';
import type { HuntFailure, HuntRecord } from '../../../../../src/campaign/strategies/random/hunt-record.js';
import { type HuntedRun, performHunted } from '../../../../../src/campaign/strategies/random/hunted-run.js';
import { SIMULATED } from '../../../../../src/campaign/strategies/random/scales.js';
import { find, loadCatalogue } from '../../../../../src/catalogue/catalogue.js';
import type { Checker } from '../../../../../src/contracts/checker.js';
import { executeRun } from '../../../../../src/run/execute-run.js';
import { ResultsStore } from '../../../../../src/store/results.js';
import type { RunOptions } from '../../../../../src/store/run-record.js';
import { temporaryFolder } from '../../../../support/program.js';

const catalogue = await loadCatalogue('.');
const { signal } = new AbortController();

/** Performs each run on this thread. */
const here: HuntEnvironment['pool'] = {
  run: (options) => performHunted(options, catalogue),
  dropWaiting() {},
};

/** Performs no run. Each run ends after a time of its own, and reaches what follows from its options. */
function imaginary(delayMs: (options: RunOptions) => number): HuntEnvironment['pool'] {
  return {
    async run(options): Promise<HuntedRun> {
      await new Promise((resolve) => setTimeout(resolve, delayMs(options)));
      const { seed, nodes, workload, rate } = options;
      return { verdict: 'valid', reached: [`${nodes} ${workload}`, `${seed % 50}`], operations: rate, faults: 1 };
    },
    dropWaiting() {},
  };
}

async function hunted(given: Partial<HuntOptions>, more: Partial<HuntEnvironment> = {}) {
  const store = new ResultsStore(temporaryFolder());
  const failures: HuntFailure[] = [];
  const { record } = await hunt(
    { system: 'raft', systemOptions: {}, seed: 1, ...given },
    {
      ...{ catalogue, store, signal, pool: here },
      onProgress: () => {},
      onFailure: (failure) => failures.push(failure),
      ...more,
    },
  );
  return { record, store, failures };
}

/** What a hunt did, without times and names of folders. */
function deeds({ runs, operations, faults, reached, leads }: HuntRecord) {
  return { runs, operations, faults, reached, leads };
}

describe('the runs of a hunt', () => {
  it('depend on the seed only', async () => {
    const drawer = () => new RunDrawer({ system: 'raft', systemOptions: {} }, catalogue);
    const [first, again] = [drawer(), drawer()];
    await again.draw(7);
    expect(await again.draw(8)).toEqual(await first.draw(8));
    expect(await again.draw(9)).not.toEqual({ ...(await first.draw(8)), seed: 9 });
  });

  it('keep what the user chose and differ in the rest', async () => {
    const drawer = new RunDrawer({ system: 'raft', systemOptions: { reads: 'lease' }, nodes: 5 }, catalogue);
    const runs = await Promise.all(Array.from({ length: 30 }, (_, seed) => drawer.draw(seed)));
    expect(new Set(runs.map(({ nodes, systemOptions }) => `${nodes} ${systemOptions.reads}`))).toEqual(
      new Set(['5 lease']),
    );
    expect(new Set(runs.map(({ workload }) => workload)).size).toBeGreaterThan(3);
    expect(new Set(runs.flatMap(({ nemeses }) => nemeses.map(({ name }) => name))).size).toBeGreaterThan(5);
  });

  it('sometimes have a fault that outlasts the time for which the harness waits for a change of the members', async () => {
    const long: RunOptions[] = [];
    const run: HuntEnvironment['pool']['run'] = async (options) => {
      if (options.timeLimitMs > SIMULATED.runMs.to) long.push(options);
      return { verdict: 'valid', reached: [`${options.seed}`], operations: 1, faults: 1 };
    };
    const { record } = await hunted({ runs: 500 }, { pool: { run, dropWaiting() {} } });
    // Each run has reached something new, but variations of the long ones would slow the hunt down.
    expect(record.leads).toHaveLength(500 - long.length);
    expect(long.length).toBeLessThan(20);
    const durationsMs = long
      .filter(({ nemeses }) => nemeses[0]?.name === 'membership')
      .map(({ nemeses }) => Number.parseInt(String(nemeses[1]?.options.duration), 10));
    expect(Math.max(...durationsMs)).toBeGreaterThan(PATIENCE_MS.membership);
  });

  it('often have traitors if the system tolerates them', async () => {
    const drawer = new RunDrawer({ system: 'pbft', systemOptions: {} }, catalogue);
    const runs = await Promise.all(Array.from({ length: 150 }, (_, seed) => drawer.draw(seed)));
    expect(runs.filter(({ nemeses }) => nemeses.some(({ name }) => name === 'byzantine')).length).toBeGreaterThan(50);
  });

  it('have no more clients than a slow system can serve before they give up', async () => {
    const systemOptions = { batchRequests: 1, batchIntervalMs: 100 };
    const drawer = new RunDrawer({ system: 'pbft', systemOptions }, catalogue);
    const runs = await Promise.all(Array.from({ length: 30 }, (_, seed) => drawer.draw(seed)));
    const abandonedPerSecond = runs.map((run) => (1000 * run.concurrency) / run.operationTimeoutMs);
    expect(Math.max(...abandonedPerSecond)).toBe(5);
  });

  it('never combine what a correct system does not tolerate: leases and clocks of different speeds', async () => {
    const drawer = new RunDrawer(
      { system: 'raft', systemOptions: { reads: 'lease', clockDriftBound: 1.1 } },
      catalogue,
    );
    for (let seed = 0; seed < 60; seed++) {
      const { nemeses } = await drawer.draw(seed);
      expect(nemeses.filter(({ name, options }) => name === 'clock' && options.kind !== 'jump')).toEqual([]);
    }
  });
});

describe('a hunt', () => {
  it('finds a known bug and stores the smallest run that shows it', async () => {
    const { record, failures, store } = await hunted({
      runs: 3,
      nodes: 3,
      systemOptions: { mutant: 'persist-ack-before-fsync' },
    });
    expect(record.verdict).toBe('invalid');
    const [failure] = failures;
    const runId = failure?.smallest?.runId ?? 'none';
    const stored = await store.open(runId).readRecord();
    expect(stored).toMatchObject({
      verdict: 'invalid',
      options: { systemOptions: { mutant: 'persist-ack-before-fsync' } },
    });
    const again = await executeRun(stored.options, { catalogue, signal, onProgress: () => {}, hashed: true });
    expect(again.streamHash).toBe(stored.streamHash);
  });

  it('finds nothing in the correct Raft', async () => {
    const { record } = await hunted({ runs: 12, nodes: 3, seed: 3 });
    expect(record.failures).toEqual([]);
    expect(record.verdict).toBe('valid');
    expect(record.faults).toBeGreaterThan(12);
  });

  it('names a checker that could not decide, but not runs that only tested too little', async () => {
    const short = { systemOptions: {}, nemeses: [], timeLimitMs: 2000, rate: 1 };
    const raft = find('system', 'raft', catalogue.systems);
    const undecided = {
      checker: 'oracle',
      verdict: 'unknown',
      summary: 'Out of time.',
      anomalies: [],
      facts: {},
    } as const;
    const oracle = { name: 'oracle', reads: 'trace', observe() {}, conclude: () => undecided } as const;
    const poolWith = (traceCheckers: () => Checker[]): HuntEnvironment['pool'] => ({
      ...here,
      run: (options) =>
        performHunted(
          { ...options, ...short },
          { ...catalogue, systems: new Map([['raft', { ...raft, traceCheckers }]]) },
        ),
    });
    const { record: brief } = await hunted({ runs: 3, nodes: 3 }, { pool: poolWith(() => []) });
    expect(brief.runs.unknown).toBe(3);
    expect([brief.doubts, brief.error]).toEqual([undefined, undefined]);
    const { record } = await hunted({ runs: 3, nodes: 3 }, { pool: poolWith(() => [oracle]) });
    expect(record.doubts).toEqual([
      { checker: 'oracle', runs: 3, summary: 'Out of time.', replay: expect.stringContaining('npx assay run raft') },
    ]);
  });

  it('has no doubts about a single node, although its trace has no messages', async () => {
    const { record } = await hunted({ runs: 2, nodes: 1 });
    expect([record.runs.unknown, record.doubts, record.error]).toEqual([2, undefined, undefined]);
  });

  it('keeps a violation that the last run finds after the time is up', async () => {
    const violation = { rule: 'lost-write', checker: 'linearizability', headline: 'A write is lost.' };
    const late = imaginary(() => 50);
    let begun = false;
    const pool: HuntEnvironment['pool'] = {
      async run(options) {
        if (begun) return undefined;
        begun = true;
        await late.run(options);
        return { verdict: 'invalid', violation, reached: [], operations: 1, faults: 1 };
      },
      dropWaiting() {},
    };
    const { record } = await hunted({ budgetMs: 1, nodes: 3 }, { pool });
    expect(record).toMatchObject({ verdict: 'invalid', failures: [{ rule: 'lost-write', runs: 1 }] });
  });

  it('tells violations of one rule apart by their place, also from those of a record without places', async () => {
    const places = ['Append', 'InstallSnapshot', 'Append'];
    let runs = 0;
    const pool: HuntEnvironment['pool'] = {
      async run(_, urgent) {
        if (urgent) return undefined;
        const violation = { rule: 'LogMatching', checker: 'raft-safety', place: places[runs++ % 3], headline: '' };
        return { verdict: 'invalid', violation, reached: [], operations: 1, faults: 1 };
      },
      dropWaiting() {},
    };
    const { record } = await hunted({ runs: 3, nodes: 3 }, { pool });
    expect(record.failures).toMatchObject([
      { place: 'Append', runs: 2 },
      { place: 'InstallSnapshot', runs: 1 },
    ]);
    const earlier = { ...record, failures: record.failures.slice(0, 1).map(({ place: _, ...failure }) => failure) };
    expect((await hunted({ runs: 3, nodes: 3 }, { pool, earlier })).record.failures).toMatchObject([{ runs: 5 }]);
  });

  it('tells the story of the run itself if no schedule repeats its violation', async () => {
    const raft = find('system', 'raft', catalogue.systems);
    const mutant = { mutant: 'persist-nothing' };
    // Only the first cluster that starts outside the threads has the bug: that of the stored run.
    let clusters = 0;
    const start: typeof simBackend.start = (options) =>
      simBackend.start({ ...options, systemOptions: raft.options.parse(clusters++ === 0 ? mutant : {}) });
    const once = { ...catalogue, backends: new Map([['sim', { ...simBackend, start }]]) };
    const { record } = await hunted(
      { runs: 1, nodes: 3, systemOptions: mutant },
      { catalogue: once, tellsStories: true },
    );
    const { story, smallest, rule } = record.failures[0] ?? {};
    expect(story?.runId).toBe(smallest?.runId);
    expect(story?.events.at(-1)).toContain(rule);
  });

  it('stores a run with a violation that an earlier hunt was killed before storing', async () => {
    const violation = { rule: 'lost-write', checker: 'linearizability', headline: 'A write is lost.' };
    const pool: HuntEnvironment['pool'] = {
      run: async (_, urgent) =>
        urgent ? undefined : { verdict: 'invalid', violation, reached: [], operations: 1, faults: 1 },
      dropWaiting() {},
    };
    const { record } = await hunted({ runs: 1, nodes: 3 }, { pool });
    const killed = { ...record, failures: record.failures.map(({ smallest: _, ...failure }) => failure) };
    const { record: resumed } = await hunted({ runs: 1, nodes: 3 }, { pool, earlier: killed });
    expect(resumed.failures).toMatchObject([{ runs: 2, smallest: { runId: expect.any(String) } }]);
  });

  it('makes the same runs however many run at a time, and when it is resumed', async () => {
    const atOnce = imaginary(() => 0);
    const { record: whole } = await hunted({ runs: 200 }, { pool: atOnce });
    const { record: half } = await hunted({ runs: 130 }, { pool: imaginary(({ seed }) => seed % 7) });
    const { record: resumed } = await hunted({ runs: 70 }, { pool: atOnce, earlier: half });
    expect(whole.leads.length).toBeGreaterThan(50);
    expect(deeds(resumed)).toEqual(deeds(whole));
  });
});
