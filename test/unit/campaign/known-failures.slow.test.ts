import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { CampaignEnvironment, StoredCampaign } from '../../../src/campaign/runs/environment.js';
import { performRequest } from '../../../src/campaign/runs/perform-request.js';
import { RunPool } from '../../../src/campaign/runs/pool/run-pool.js';
import type { RunRequest } from '../../../src/campaign/runs/run-request.js';
import { certify } from '../../../src/campaign/strategies/certify/certify.js';
import { explore } from '../../../src/campaign/strategies/explore/explore.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import { mergeShards } from '../../../src/campaign/strategies/merge-shards.js';
import { exitCodeOfCampaign } from '../../../src/cli/exit-codes.js';
import { printCampaign } from '../../../src/cli/output/print-campaign.js';
import type { Session } from '../../../src/cli/session.js';
import type { HostedNode, System } from '../../../src/core/contracts/system.js';
import {
  KNOWN_FAILURES_FILE,
  type KnownFailures,
  readKnownFailures,
} from '../../../src/results/store/known-failures.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { findPlugin } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { type Ending, imaginaryPool } from '../../support/campaign-runs.js';
import { SMALL, smallCatalogue, smallEnvironment } from '../../support/small-campaign.js';

const FORGETFUL = { system: 'raft', systemOptions: { mutant: 'persist-nothing' }, nodes: 3, seed: 1 };

function printed(campaign: StoredCampaign): string {
  const lines: string[] = [];
  printCampaign(campaign, { print: (line: string) => lines.push(line) } as unknown as Session);
  return lines.join('\n');
}

/** Accepts a campaign's proposed file of known failures as a user would: fills in the reasons, and reads it. */
function accepted({ folder }: StoredCampaign): KnownFailures {
  const file = join(folder, KNOWN_FAILURES_FILE);
  expect(() => readKnownFailures(file)).toThrow(/failures.\d.reason, in line \d+: must say why/);
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll('"reason": ""', '"reason": "no disk yet"'));
  return readKnownFailures(file);
}

const OLD = { rule: 'panic', checker: 'crashes' };
const KNOWN_OLD = { file: 'known.json', failures: [{ ...OLD, reason: 'no time yet' }] };

/** Every third run has the known failure. */
function poolWith(otherwise: (hash: number) => Ending) {
  return imaginaryPool(
    2,
    (hash) => (hash % 3 === 0 ? OLD : otherwise(hash)),
    (hash) => (hash % 3 === 0 ? { known: [0], isKnown: true, failures: [] } : {}),
  );
}

describe('known failures', () => {
  it('are counted by a hunt and its shards, which fail only for another bug', async () => {
    const environment = await smallEnvironment({
      runs: 20,
      known: KNOWN_OLD,
      failFast: true,
      pool: poolWith(() => 'valid'),
    });
    const campaign = await hunt(FORGETFUL, environment);
    const { record, folder } = campaign;
    expect([record.verdict, record.failures, exitCodeOfCampaign(record)]).toEqual(['invalid', undefined, 0]);
    expect(printed(campaign)).toMatch(
      /valid except for known failures.*no new violation in 20 runs.*known: .* runs: no time yet/s,
    );
    expect(record.command).toMatch(/ --known known.json$/);
    expect(readFileSync(join(folder, 'junit.xml'), 'utf8')).not.toContain('<failure');
    expect(readFileSync(join(folder, 'campaign.html'), 'utf8')).toContain('no time yet');

    const part = async (index: number) => (await hunt(FORGETFUL, { ...environment, shard: { index, of: 2 } })).folder;
    const merged = await mergeShards([await part(1), await part(2)], environment.store);
    expect(merged.record.known).toMatchObject({ runs: record.known?.runs, verdict: 'valid' });
    const resumed = hunt(FORGETFUL, { ...environment, earlier: record, known: { ...KNOWN_OLD, failures: [] } });
    await expect(resumed).rejects.toThrow('had different known failures');

    const other = await hunt(FORGETFUL, { ...environment, pool: poolWith(() => ({ ...OLD, rule: 'new' })) });
    expect(exitCodeOfCampaign(other.record)).toBe(1);
    const fixed = await hunt(FORGETFUL, { ...environment, pool: imaginaryPool(2, () => 'valid') });
    expect(printed(fixed)).toContain('did not occur in 20 runs');
  });

  it('are avoided by the shards of a hunt just as by the whole, once it has learned their cause', async () => {
    const kills = ({ nemeses }: RunOptions) => nemeses.some(({ name }) => name === 'kill');
    const runsOf = async (more: Partial<CampaignEnvironment>) => {
      const made = new Map<number, RunOptions>();
      const pool = imaginaryPool(
        2,
        (_, { options }) => (kills(options) ? OLD : 'valid'),
        (hash, { options, number = 0 }) => {
          made.set(number, options);
          return kills(options) ? { known: [0], isKnown: true, failures: [] } : { situations: [`${hash}`] };
        },
      );
      await hunt(FORGETFUL, await smallEnvironment({ runs: 200, known: KNOWN_OLD, pool, ...more }));
      return [...made].sort(([left], [right]) => left - right).map(([, options]) => options);
    };
    const whole = await runsOf({});
    expect(await runsOf({ shard: { index: 2, of: 4 } })).toEqual(whole.filter((_, index) => index % 4 === 1));
    // One of the eight lanes, long after it has learned. Every second run avoids the cause, and has a third of the kills.
    const late = (await runsOf({ runs: 8 * 400, shard: { index: 1, of: 8 } })).slice(40);
    const killsIn = (half: number) => late.filter((run, index) => index % 2 === half && kills(run)).length;
    expect(killsIn(0)).toBeLessThan(0.7 * killsIn(1));
  });

  it('limit the time of the runs of a hunt, once it knows how long they take', async () => {
    const patienceWith = async (known?: KnownFailures) => {
      const limits: (number | undefined)[] = [];
      const pool = imaginaryPool(1, (_, { patienceMs }) => {
        limits.push(patienceMs);
        return 'valid';
      });
      await hunt(FORGETFUL, await smallEnvironment({ runs: 8, pool, ...(known && { known }) }));
      return [limits[0], limits.at(-1)];
    };
    expect(await patienceWith(KNOWN_OLD)).toEqual([undefined, expect.any(Number)]);
    expect(await patienceWith()).toEqual([undefined, undefined]);
  });

  it('come from the file that a campaign offers, and leave a certificate invalid', async () => {
    // The bug shows without a fault, so one run will do.
    const environment = await smallEnvironment({ catalogue: { ...(await smallCatalogue()), nemeses: new Map() } });
    const options = { ...SMALL, systemOptions: FORGETFUL.systemOptions };
    const known = accepted(await certify(options, { ...environment, failFast: true }));
    const campaign = await certify(options, { ...environment, known });
    expect(campaign.record.runs[0]).toMatchObject({ verdict: 'invalid', isKnown: true });
    const certificate = JSON.parse(readFileSync(join(campaign.folder, 'certificate.json'), 'utf8'));
    expect(certificate).toMatchObject({ verdict: 'invalid' });
    expect(printed(campaign)).toContain('The certificate is invalid.');
  });

  it('that an exploration offers have their places, and so match its next runs', async () => {
    const environment = await smallEnvironment({ runs: 1, pool: new RunPool(0, await smallCatalogue()) });
    const known = accepted(await explore(FORGETFUL, environment));
    const { record } = await explore(FORGETFUL, { ...environment, known });
    expect(record.known?.failures[0]).toMatchObject({ place: expect.any(String), runs: 1 });
  });
});

describe('a run that takes too long', () => {
  const options = runOptions({ system: 'raft', nodes: 3, timeLimitMs: 1000, seed: 1 });
  const request = { title: 'run', options, keeps: 'never', known: KNOWN_OLD.failures } as const;

  it('is repeated in full if it has no violation', async () => {
    const { catalogue, store, signal } = await smallEnvironment();
    const environment = { catalogue, store, signal, onProgress: () => {} };
    const { counts, checks } = await performRequest(request, environment);
    expect(counts.ok).toBeGreaterThan(0);
    expect(await performRequest({ ...request, patienceMs: 0 }, environment)).toMatchObject({ counts, checks });
  });
});

describe('a run with a known failure', () => {
  /** A run in which n1 crashes in its first and second life. */
  async function withTwoCrashes(goesOn: RunRequest['goesOn'], declared: Partial<System> = {}) {
    const { catalogue, store, signal } = await smallEnvironment();
    const raft = findPlugin('system', 'raft', catalogue.systems);
    const node = raft.node as HostedNode;
    const crashIn = (name: string) => Object.assign(new Error(name), { stack: '' });
    let starts = 0;
    const create: HostedNode['create'] = (context) => {
      const real = node.create(context);
      const life = context.id === 'n1' ? starts++ % 3 : 2;
      let steps = 0;
      const step: typeof real.step = (input, nowUs) => {
        if (life < 2 && ++steps > 100) throw crashIn(life === 0 ? 'first' : 'second');
        return real.step(input, nowUs);
      };
      return { start: (...given) => real.start(...given), status: () => real.status(), step };
    };
    const systems = new Map([['raft', { ...raft, ...declared, node: { ...node, create } }]]);
    const options = runOptions({ system: 'raft', nodes: 3, nemeses: [], timeLimitMs: 4000, seed: 1 });
    return performRequest(
      { title: 'run', options, keeps: 'never', endsEarly: true, goesOn },
      { catalogue: { ...catalogue, systems }, store, signal, onProgress: () => {} },
    );
  }

  it('goes on with its crashed node, and shows the next crash', async () => {
    const run = await withTwoCrashes('restarting');
    expect([run.failures, run.later]).toMatchObject([[{ place: 'first' }], [{ failure: { place: 'second' } }]]);
    expect(run.replay).toContain('--restart-crashed');
  });

  it('leaves a crashed node down if the user or the system allows no restart', async () => {
    const runs = [
      await withTwoCrashes('as-it-is'),
      await withTwoCrashes('restarting', { intolerable: () => ['kill'] }),
    ];
    expect(runs.map(({ failures, counts }) => [failures[0]?.place, counts.faults])).toEqual(
      Array(2).fill(['first', {}]),
    );
  });
});
