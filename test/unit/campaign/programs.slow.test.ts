import { describe, expect, it } from 'vitest';
import type { Backend } from '../../../src/backends/cluster.js';
import { abilitiesFor } from '../../../src/backends/process/abilities.js';
import { processBackend } from '../../../src/backends/process/backend.js';
import { RunDrawer } from '../../../src/campaign/drawing/draw-run.js';
import type { RunRequest } from '../../../src/campaign/runs/run-request.js';
import type { RunSummary } from '../../../src/campaign/runs/run-summary.js';
import { ScheduleRecorder } from '../../../src/campaign/shrink/schedule-recorder.js';
import type { CertifyOptions } from '../../../src/campaign/strategies/certify/options.js';
import { planCampaign } from '../../../src/campaign/strategies/certify/plan-campaign.js';
import { explore } from '../../../src/campaign/strategies/explore/explore.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import { mergeShards } from '../../../src/campaign/strategies/merge-shards.js';
import { traitsByName } from '../../../src/core/contracts/traits.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { findPlugin, loadCatalogue, pluginFilesOf } from '../../../src/run/catalogue/catalogue.js';
import { createLivenessChecks } from '../../../src/run/checks/liveness-of.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { planRun } from '../../../src/run/plan/plan-run.js';
import { imaginaryPool } from '../../support/campaign-runs.js';
import { requestsOf, SMALL, smallEnvironment } from '../../support/small-campaign.js';

const all = await loadCatalogue(undefined);
/** The process backend, declared to support clock jumps even on a machine without a compiler. */
const backend: Backend = { ...processBackend, abilities: async () => abilitiesFor(undefined) };
const catalogue = { ...all, backends: new Map([['process', backend]]) };
const NODE = { system: 'maelstrom', systemOptions: { bin: process.execPath }, backend: 'process' };
const RUN = runOptions({ ...NODE, workload: 'lin-kv' });
const withOptions = (more: object) => ({ systemOptions: { ...NODE.systemOptions, ...more } });
const nemesesOf = (runs: readonly RunOptions[]) =>
  [...new Set(runs.flatMap(({ nemeses }) => nemeses.map(({ name }) => name)))].sort();

describe('faults that a correct node need not survive', () => {
  it.each([
    [{}, true, ['pause']],
    [{}, false, ['kill', 'pause']],
    [{ durable: true }, true, ['kill', 'pause']],
    [{ durable: true, availability: 'total' }, true, []],
  ])('with %j, and kill and pause as defaults (%s), the run has %j', async (more, ifPossible, left) => {
    const nemeses = ['kill', 'pause'].map((name) => ({ name, options: {}, ifPossible }));
    expect(nemesesOf([(await planRun({ ...RUN, ...withOptions(more), nemeses }, catalogue)).options])).toEqual(left);
  });

  it.each([
    [
      { kind: 'clock-jump', nodes: ['n1'], byMs: -60_000 },
      { verdict: 'valid', caveat: 'warning' },
    ],
    [{ kind: 'cut', links: [] }, { verdict: 'invalid' }],
  ] as const)('no recovery after %j is %j', async (fault, result) => {
    const judged = {
      system: findPlugin('system', 'maelstrom', all.systems),
      workload: findPlugin('workload', 'register', all.workloads),
    };
    const options = runOptions({ system: 'maelstrom', nodes: 3, recoveryMs: 1 });
    const run = { ...judged, systemOptions: {}, options, traits: traitsByName('process') };
    const { liveness, checkers } = createLivenessChecks(run, false);
    const checker = checkers.find(({ name }) => name === 'availability');
    const common = {
      kind: 'fault',
      timeUs: 0,
      id: 1,
      nemesis: 'any',
      fault,
      probe: { confirmed: true, detail: '' },
    } as const;
    const events: RunEvent[] = [
      ...[{ ...common, phase: 'inject' } as const, { ...common, phase: 'heal' } as const],
      { kind: 'phase', timeUs: 0, phase: 'recovery' },
      { kind: 'invoke', timeUs: 1, process: 0, f: 'read' },
      { kind: 'phase', timeUs: 5000, phase: 'final' },
    ];
    for (const event of events) for (const each of [liveness, checker]) each?.observe(event);
    expect(await checker?.conclude(1000)).toMatchObject(result);
  });
});

describe('a certification of programs', () => {
  async function planned(more: Partial<CertifyOptions>) {
    const options = { ...SMALL, ...NODE, backends: ['process'], variedRuns: undefined, ...more };
    return { ...(await planCampaign(options, catalogue)), steps: await requestsOf(options, catalogue) };
  }

  it('kills only durable nodes, and otherwise says first that it did not', async () => {
    const [plain, durable] = [await planned({}), await planned(withOptions({ durable: true }))];
    expect(nemesesOf(plain.steps.map(({ options }) => options))).toEqual(['clock', 'packet', 'partition', 'pause']);
    expect(plain.leftOut[0]).toMatch(/^kill .*--durable/);
    expect(nemesesOf(durable.steps.map(({ options }) => options))).toContain('kill');
    expect(durable.leftOut.join()).not.toContain('--durable');
  });

  it('gives the chosen workload to every run and to its command', async () => {
    const { steps, command } = await planned({ onlyWorkload: { name: 'broadcast', options: { rest: '3s' } } });
    // Imagined runs lack some faults, so the campaign adds runs after these.
    expect(steps.slice(0, 14)).toMatchObject(
      Array(14).fill({ options: { workload: 'broadcast', workloadOptions: { rest: '3s' } } }),
    );
    expect(command).toContain('--workload broadcast:rest=3s');
  });

  it('can give its runs to other threads', () => {
    expect(pluginFilesOf(RUN, all)?.systems).toHaveLength(1);
  });
});

describe('a hunt of programs', () => {
  function drawn(electionMs: number, more: object = {}, runs = 40): Promise<RunOptions[]> {
    const drawer = new RunDrawer({ ...NODE, ...withOptions(more) }, catalogue);
    drawer.target.adapt({ electionMs, answerMs: 20 });
    return Promise.all(Array.from({ length: runs }, (_, seed) => drawer.draw(seed)));
  }

  it('draws the number of nodes, but no option of the system, and kills only durable nodes', async () => {
    const runs = await drawn(2500);
    expect(new Set(runs.map(({ nodes }) => nodes))).toEqual(new Set([3, 4, 5]));
    expect(runs.map(({ systemOptions }) => systemOptions)).toEqual(runs.map(() => NODE.systemOptions));
    expect(nemesesOf(runs)).not.toContain('kill');
    expect(nemesesOf(await drawn(2500, { durable: true }))).toContain('kill');
  });

  it.each([250, 2500])('cuts off leaders for about as long as elections of %i ms need', async (electionMs) => {
    const cuts = (await drawn(electionMs))
      .flatMap(({ nemeses }) =>
        nemeses.filter(({ options }) => String(options.shape).includes('leader') && !options.follow),
      )
      .map(({ options }) => Number.parseInt(String(options.duration), 10) / electionMs)
      .sort((left, right) => left - right);
    const median = cuts[Math.floor(cuts.length / 2)];
    expect(median).toBeGreaterThan(1);
    expect(median).toBeLessThan(4);
  });

  it('pursues leaders in many runs, but not where there are none', async () => {
    const pursuits = (runs: readonly RunOptions[]) =>
      runs.filter(({ nemeses }) => nemeses.some(({ options }) => options.follow)).length;
    expect(pursuits(await drawn(2500, {}, 400))).toBeGreaterThan(120);
    const gossip = new RunDrawer({ ...NODE, workload: { name: 'g-set', options: {} } }, catalogue);
    expect(pursuits(await Promise.all(Array.from({ length: 20 }, (_, seed) => gossip.draw(seed))))).toBe(0);
  });

  const TIMING = { electionMs: 250, answerMs: 20 };
  const WARNING = { checker: 'messages', verdict: 'valid', caveat: 'warning', summary: 'Odd.' } as const;

  /** Hunts with fake runs. If `warns` is set, the runs with a `pause` nemesis get a warning. */
  async function hunted(warns: boolean, more: object = {}) {
    const requests: RunRequest[] = [];
    const pool = imaginaryPool(
      4,
      () => 'valid',
      (_, request): Partial<RunSummary> => {
        requests.push(request);
        if (request.observes === 'calibration')
          return { calibration: request.number === 18 ? { ...TIMING, electionMs: 5000 } : TIMING };
        const isWarned = warns && nemesesOf([request.options]).includes('pause');
        return { situations: [], ...(isWarned && { checks: [WARNING] }) };
      },
    );
    const environment = await smallEnvironment({ catalogue, pool, runs: 80, ...more });
    return { ...(await hunt({ ...NODE, seed: 1 }, environment)), requests, store: environment.store };
  }

  it('measures the nodes three times, and keeps that when it is continued and merged', async () => {
    const { record, requests, folder, store } = await hunted(false, { runs: 40, shard: { index: 2, of: 2 } });
    const continued = await hunted(false, { runs: 10, earlier: record });
    const measuring = [...requests, ...continued.requests].filter(({ observes }) => observes === 'calibration');
    expect(measuring.map(({ number }) => number)).toEqual([2, 18, 34]);
    expect(Math.max(...continued.requests.map(({ options }) => options.timeLimitMs))).toBeLessThan(15_000);
    expect((await mergeShards([folder], store)).record.hunt?.timing).toEqual(TIMING);
    expect(record.leftOut).toEqual([expect.stringMatching(/^kill .*--durable/)]);
  });

  it('follows up a warning with like runs, and with leaders that get hardly any request', async () => {
    const [warned, calm] = [await hunted(true, { runs: 300 }), await hunted(false, { runs: 300 })];
    // No run reaches anything new, so only follow-ups have the faults of an earlier run: about thirty of them.
    const repeats = (requests: readonly RunRequest[]) => {
      const paused = requests.filter(({ options }) => nemesesOf([options]).includes('pause'));
      return paused.length - new Set(paused.map(({ options }) => JSON.stringify(options.nemeses))).size;
    };
    // Only the clients of a sparse load wait so long.
    const starved = ({ options: { nemeses, operationTimeoutMs } }: RunRequest) =>
      operationTimeoutMs > 1000 && nemeses.length === 1 && 'follow' in (nemeses[0]?.options ?? {});
    expect(repeats(warned.requests)).toBeGreaterThan(repeats(calm.requests) + 8);
    expect([warned.requests.some(starved), calm.requests.some(starved)]).toEqual([true, false]);
  });
});

it('the schedule of a run in real time names who led at each fault', () => {
  const recorder = new ScheduleRecorder();
  const fault = { kind: 'pause', nodes: ['n2'] } as const;
  recorder.observe({ kind: 'status', timeUs: 1, node: 'n2', status: { up: true, role: 'leader' } });
  recorder.observe({
    kind: 'fault',
    timeUs: 2,
    id: 1,
    nemesis: 'pause',
    phase: 'inject',
    fault,
    probe: { confirmed: true, detail: '' },
  });
  recorder.observe({ kind: 'status', timeUs: 3, node: 'n0', status: { up: true, role: 'leader' } });
  const leaderOn = (name: string) =>
    recorder.scheduled({ ...RUN, backend: name }, { rule: 'any', checker: 'any' }).schedule.faults[0]?.leader;
  expect(['process', 'docker', 'sim'].map(leaderOn)).toEqual(['n2', 'n2', undefined]);
});

it('an exploration of programs is refused, with the commands that work', async () => {
  await expect(explore({ ...NODE, seed: 1 }, await smallEnvironment({ catalogue }))).rejects.toMatchObject({
    message: 'maelstrom does not run in the simulator',
    wayOut: expect.stringContaining('assay hunt maelstrom'),
  });
});
