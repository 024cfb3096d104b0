import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { RunDrawer } from '../../../src/campaign/drawing/draw-run.js';
import type { SearchEnvironment, SearchOptions } from '../../../src/campaign/loop/search.js';
import { Suite } from '../../../src/campaign/planner/suite.js';
import type { RunRequest } from '../../../src/campaign/runs/run-request.js';
import { maySizeBeAtFault } from '../../../src/campaign/runs/unstarted-size.js';
import { certify } from '../../../src/campaign/strategies/certify/certify.js';
import { planCampaign } from '../../../src/campaign/strategies/certify/plan-campaign.js';
import { PROFILES } from '../../../src/campaign/strategies/certify/profiles.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import type { System } from '../../../src/core/contracts/system.js';
import { traitsByName } from '../../../src/core/contracts/traits.js';
import { run } from '../../../src/library.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { type Catalogue, findPlugin, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import raft from '../../../src/systems/raft.js';
import { imaginaryPool, withImaginaryServers } from '../../support/campaign-runs.js';
import { SMALL, smallEnvironment } from '../../support/small-campaign.js';

const all = await loadCatalogue('.');
const only = <Plugin>(plugins: ReadonlyMap<string, Plugin>, ...names: string[]) =>
  new Map([...plugins].filter(([name]) => names.includes(name)));

/** The reference Raft under an adapter that has `defaultNodes: 3`, and says nothing else about sizes. */
function withAdapter(fields: object = {}): Catalogue {
  const system = {
    ...raft,
    defaultNodes: 3,
    varies: undefined,
    intolerable: undefined,
    ...fields,
  } as unknown as System;
  return {
    ...all,
    systems: new Map([['raft', system]]),
    workloads: only(all.workloads, 'register'),
    nemeses: only(all.nemeses, 'partition', 'kill', 'raft-script'),
  };
}

/** Its nodes refuse to start in the clusters for which this is true. */
function refusing(isRefused: (size: number) => boolean): Catalogue {
  const { node } = raft as unknown as { node: { create(context: { nodes: string[] }): unknown } };
  const create = (context: { nodes: string[] }): unknown => {
    if (isRefused(context.nodes.length)) throw new Error('unsupported number of peers');
    return node.create(context);
  };
  return withAdapter({ node: { ...node, create } });
}

const ANY_SIZE = { ...SMALL, nodes: undefined };
const RAFT = { system: 'raft', systemOptions: {}, seed: 1 };

const splitSizes = (runs: readonly { readonly options: Partial<RunOptions> }[]) =>
  runs.flatMap(({ options }) => (options.nemeses?.some((each) => each.options.shape === 'tie') ? options.nodes : []));
const untestedSizes = ({ leftOut }: { readonly leftOut: readonly string[] }) =>
  leftOut.filter((text) => text.startsWith('a cluster of'));

async function planned(options: Partial<SearchOptions>, catalogue: Catalogue, runs: number) {
  const requests: RunRequest[] = [];
  const pool = imaginaryPool(
    1,
    () => 'valid',
    (_, request) => {
      requests.push(request);
      return request.measures ? { calibration: { answerMs: 7, electionMs: 400 } } : {};
    },
  );
  const { record } = await hunt({ ...RAFT, ...options }, await smallEnvironment({ catalogue, pool, runs }));
  return { record, requests };
}

const hunted = async (catalogue: Catalogue, more: Partial<SearchEnvironment>, options: Partial<SearchOptions> = {}) =>
  await hunt({ ...RAFT, ...options }, await smallEnvironment({ catalogue, ...more }));

describe('an even cluster is split in half', () => {
  it.each([
    [{}, 4],
    [{ defaultNodes: 5 }, 4],
    [{ defaultNodes: 5, leastNodes: 5 }, 6],
    [{ mostNodes: 3 }, 2],
    [{ defaultNodes: 6, varies: false }, 6],
  ])('by every profile, and within the first runs of a hunt, with the adapter %j', async (fields, size) => {
    const catalogue = withAdapter(fields);
    for (const profile of PROFILES)
      expect(splitSizes((await planCampaign({ ...ANY_SIZE, profile }, catalogue)).steps)).toEqual([size]);
    const { record, requests } = await planned({}, catalogue, 5);
    expect(splitSizes(requests)).toEqual([size]);
    expect(untestedSizes(record)).toEqual([]);
  });

  it('in the third run of a simulated server, and in a certification in Docker', async () => {
    const catalogue = withImaginaryServers(all);
    const { requests } = await planned({ system: 'etcd', backend: 'sim' }, catalogue, 3);
    expect(splitSizes(requests.slice(2))).toEqual([4]);
    const docker = {
      ...findPlugin('backend', 'sim', catalogue.backends),
      name: 'docker',
      traits: traitsByName('docker'),
    };
    const backends = new Map([['docker', docker]]);
    const plan = await planCampaign({ ...ANY_SIZE, system: 'etcd', backends: ['docker'] }, { ...catalogue, backends });
    expect(splitSizes(plan.steps)).toEqual([4]);
  });

  it.each([
    [{ leastNodes: 3, mostNodes: 3 }, undefined, 'the adapter has `mostNodes: 3`'],
    [{ varies: false }, undefined, 'the adapter has `varies: false`'],
    [{}, 3, 'you passed --nodes 3'],
  ])('unless the adapter %j or --nodes %s forbids it, and that is listed as not tested', async (fields, nodes, why) => {
    const catalogue = withAdapter(fields);
    const plan = await planCampaign({ ...SMALL, nodes }, catalogue);
    const { record, requests } = await planned({ nodes }, catalogue, 20);
    expect(new Set([...plan.steps, ...requests].map(({ options }) => options.nodes))).toEqual(new Set([3]));
    for (const each of [plan, record])
      expect(untestedSizes(each)).toEqual([`a cluster of an even size, split in half (${why})`]);
  });

  it('so a quorum of half the nodes fails a certification without randomized runs or cases', async () => {
    const catalogue = withAdapter();
    const verdictsWith = async (systemOptions: Record<string, string>) => {
      const plugins = { ...catalogue, nemeses: only(all.nemeses, 'partition') };
      const { record } = await certify({ ...ANY_SIZE, systemOptions }, await smallEnvironment({ catalogue: plugins }));
      return [record.verdict, ...record.runs.flatMap(({ title, verdict }) => (verdict === 'valid' ? [] : title))];
    };
    expect(await verdictsWith({})).toEqual(['valid']);
    expect(await verdictsWith({ mutant: 'commit-quorum-peers-half' })).toEqual([
      'invalid',
      'register × an even split (sim)',
    ]);
  });
});

it('`defaultNodes` keeps no case of the suite from its cluster', async () => {
  const suite = await Suite.of(new RunDrawer({ system: 'raft', systemOptions: {} }, withAdapter()));
  expect(new Set(suite?.all().map(({ nodes }) => nodes))).toEqual(new Set([3, 4, 5]));
});

describe('a size in which the cluster does not start', () => {
  const NOT_TESTED = [
    expect.stringMatching(/^a cluster of 4 nodes \(it does not start: .*unsupported number of peers/),
  ];
  const WITHOUT_CASES = { without: ['conformance'] };

  it('is not tested, and leaves a hunt valid and without a stored run', async () => {
    const told: unknown[] = [];
    const environment = { runs: 5, onFound: (found: unknown) => told.push(found) };
    const { record, folder } = await hunted(
      refusing((size) => size === 4),
      environment,
      WITHOUT_CASES,
    );
    expect(record).toMatchObject({
      verdict: 'valid',
      hunt: { classics: { impossible: expect.arrayContaining(['an even split']) } },
    });
    expect(untestedSizes(record)).toEqual(NOT_TESTED);
    expect(told).toEqual([]);
    const stored = readdirSync(join(folder, '..')).filter((name) => name.includes('-sim-'));
    const sizeOf = (name: string) =>
      JSON.parse(readFileSync(join(folder, '..', name, 'run.json'), 'utf8')).options.nodes;
    expect(stored.map(sizeOf)).not.toContain(4);
  });

  it('is not tested, and leaves a certification valid', async () => {
    const catalogue = { ...refusing((size) => size === 4), nemeses: only(all.nemeses, 'partition') };
    const { record } = await certify(ANY_SIZE, await smallEnvironment({ catalogue }));
    expect(record).toMatchObject({ verdict: 'valid', finished: true });
    expect(untestedSizes(record)).toEqual(NOT_TESTED);
  });

  it('does not excuse a rule that broke before the first success', async () => {
    const record = await run({
      ...RAFT,
      nodes: 4,
      systemOptions: { mutant: 'persist-ack-before-fsync' },
      timeLimitMs: 2000,
    });
    const request = { options: record.options, usualCluster: { ...record.options, nodes: 3 } } as RunRequest;
    const unserved = { ...record, counts: { ...record.counts, ok: 0 } };
    expect([record.verdict, maySizeBeAtFault(request, unserved)]).toEqual(['invalid', false]);
    for (const checker of ['crashes', 'own-assertions']) {
      const checks = record.checks.map((check) => ({ ...check, checker }));
      expect(maySizeBeAtFault(request, { ...unserved, checks }), checker).toBe(true);
    }
  });

  it('leaves its cases not reached, with the reason', async () => {
    const drawer = new RunDrawer(RAFT, withAdapter());
    const suite = (await Suite.of(drawer)) as Suite;
    drawer.target.unstartedSizes.add(4);
    suite.learn([], { verdict: 'valid' });
    expect(suite.rowOf('half-of-the-votes')).toMatchObject({
      result: 'not-reached',
      reason: 'it needs 4 nodes, and the cluster does not start in that size',
    });
    expect(new Set(suite.open().map(({ nodes }) => nodes))).toEqual(new Set([3, 5]));
  });

  it('is not blamed if the user chose it, or if no size starts', async () => {
    const chosen = await hunted(
      refusing((size) => size === 4),
      { runs: 1 },
      { nodes: 4 },
    );
    const broken = await certify(
      ANY_SIZE,
      await smallEnvironment({ catalogue: { ...refusing(() => true), nemeses: only(all.nemeses, 'partition') } }),
    );
    for (const { record } of [chosen, broken]) {
      expect(record.verdict).not.toBe('valid');
      expect(untestedSizes(record)).toEqual([]);
    }
  });
});
