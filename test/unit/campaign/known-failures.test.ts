import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { StoredCampaign } from '../../../src/campaign/campaign-files.js';
import type { CampaignEnvironment } from '../../../src/campaign/environment.js';
import { mergeShards } from '../../../src/campaign/merge-shards.js';
import { performRequest } from '../../../src/campaign/perform-request.js';
import { RunPool } from '../../../src/campaign/pool/run-pool.js';
import type { RunRequest } from '../../../src/campaign/run-request.js';
import { certify } from '../../../src/campaign/strategies/certify/certify.js';
import { explore } from '../../../src/campaign/strategies/explore/explore.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import { crashChecker } from '../../../src/checkers/crashes.js';
import { exitCodeOfCampaign } from '../../../src/cli/exit-codes.js';
import { printCampaign } from '../../../src/cli/output/print-campaign.js';
import type { Session } from '../../../src/cli/session.js';
import type { Checker } from '../../../src/core/contracts/checker.js';
import type { HostedNode, System } from '../../../src/core/contracts/system.js';
import {
  KNOWN_FAILURES_FILE,
  type KnownFailures,
  readKnownFailures,
} from '../../../src/results/store/known-failures.js';
import type { RunOptions, RunRecord } from '../../../src/results/store/run-record.js';
import { findingOf, sameFailure } from '../../../src/results/verdict/failure.js';
import { setAsideKnownFailures } from '../../../src/results/verdict/known-findings.js';
import { findPlugin } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { type Ending, imaginaryPool } from '../../support/campaign-runs.js';
import { temporaryFolder } from '../../support/program.js';
import { SMALL, smallCatalogue, smallEnvironment } from '../../support/small-campaign.js';
import { inTurn } from '../../support/turns.js';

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
  inTurn(it)('are counted by a hunt and its shards, which fail only for another bug', async () => {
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

  inTurn(it)('are avoided by the shards of a hunt just as by the whole, once it has learned their cause', async () => {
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
    expect(whole.slice(-50).filter(kills).length).toBeLessThan(0.7 * whole.slice(0, 50).filter(kills).length);
    expect(await runsOf({ shard: { index: 2, of: 4 } })).toEqual(whole.filter((_, index) => index % 4 === 1));
  });

  inTurn(it)('limit the time of the runs of a hunt, once it knows how long they take', async () => {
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

  inTurn(it)('come from the file that a campaign offers, and leave a certificate invalid', async () => {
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

  inTurn(it)('that an exploration offers have their places, and so match its next runs', async () => {
    const environment = await smallEnvironment({ runs: 1, pool: new RunPool(0, await smallCatalogue()) });
    const known = accepted(await explore(FORGETFUL, environment));
    const { record } = await explore(FORGETFUL, { ...environment, known });
    expect(record.known?.failures[0]).toMatchObject({ place: expect.any(String), runs: 1 });
  });

  it.each(['utf8', 'utf16le'] as const)('are read as people save them, in %s', (encoding) => {
    const file = join(temporaryFolder(), KNOWN_FAILURES_FILE);
    const reason = 'see https://example.org/1 /* or "2",] */';
    const entry = `{ "rule": "panic", "checker": "crashes", /* why: */ "reason": ${JSON.stringify(reason)}, }`;
    writeFileSync(file, `\uFEFF{ "failures": [\r\n${entry},\r\n// { "rule": "fixed }\r\n] }\r\n`, encoding);
    expect(readKnownFailures(file).failures).toEqual([{ ...OLD, reason }]);
  });
});

describe('a run that takes too long', () => {
  const options = runOptions({ system: 'raft', nodes: 3, timeLimitMs: 1000, seed: 1 });
  const request = { title: 'run', options, keeps: 'never', known: KNOWN_OLD.failures } as const;

  inTurn(it)('is repeated in full if it has no violation', async () => {
    const { catalogue, store, signal } = await smallEnvironment();
    const environment = { catalogue, store, signal, onProgress: () => {} };
    const { counts, checks } = await performRequest(request, environment);
    expect(counts.ok).toBeGreaterThan(0);
    expect(await performRequest({ ...request, patienceMs: 0 }, environment)).toMatchObject({ counts, checks });
  });

  it('stays cut off if it has one', async () => {
    const { catalogue, store, signal } = await smallEnvironment();
    const broken: Checker = {
      name: 'broken',
      reads: 'trace',
      isSafety: true,
      observe: () => {},
      conclude: () => ({ checker: 'broken', verdict: 'invalid', summary: '', anomalies: [], facts: {} }),
    };
    const raft = { ...findPlugin('system', 'raft', catalogue.systems), traceCheckers: () => [broken] };
    const environment = {
      catalogue: { ...catalogue, systems: new Map([['raft', raft]]) },
      store,
      signal,
      onProgress: () => {},
    };
    const run = await performRequest({ ...request, patienceMs: 0 }, environment);
    expect([run.verdict, run.counts.ok, run.stoppedBy]).toEqual(['invalid', 0, undefined]);
  });
});

describe('a run with a known failure', () => {
  const KNOWN = { rule: 'panic', checker: 'crashes', place: 'apply', reason: 'old' };
  type Seen = [checker: string, kind: string, place?: string];

  /**
   * Sets aside the known failures among these anomalies, which happen in this order. Returns those that are left, and
   * `after`.
   */
  function newIn(seen: Seen[], list = [KNOWN as KnownFailures['failures'][number]], judgesService = true) {
    const checks = seen.map(([checker, kind, place], fromUs): RunRecord['checks'][number] => ({
      checker,
      verdict: 'invalid',
      summary: '',
      facts: {},
      anomalies: [{ kind, ...(place && { place }), title: '', story: [], operations: [], fromUs }],
    }));
    const { checks: left, after } = setAsideKnownFailures(checks, list, judgesService);
    return [left.flatMap(({ anomalies }) => anomalies.map(({ kind, place }) => place ?? kind)), after];
  }
  const PANIC: Seen = ['crashes', 'panic', 'apply'];
  const STALE: Seen = ['linearizability', 'stale-read'];
  const OUTAGE: Seen = ['catch-up', 'lagging'];

  it('still shows other crashes and what clients saw, but not the outage that followed', () => {
    const seen: Seen[] = [PANIC, OUTAGE, ['crashes', 'panic', 'vote'], STALE];
    expect(newIn(seen)).toEqual([['vote', 'stale-read'], 'panic at apply']);
    expect(newIn([OUTAGE, PANIC])).toEqual([['lagging'], undefined]);
  });

  it.each(['catch-up', 'healed-majority'])(
    'left-behind of %s covers the loop of a laggard, but no other',
    (checker) => {
      const checksOf = (former: object): RunRecord['checks'] => {
        const anomalies = [{ kind: 'livelock', ...former, title: '', story: [], operations: [] }];
        return [{ checker: 'livelock', verdict: 'invalid', summary: '', facts: {}, anomalies }];
      };
      const known = [{ formerKind: 'left-behind', formerCheckers: ['catch-up', 'healed-majority'] }, {}].map(
        (former) => setAsideKnownFailures(checksOf(former), [{ rule: 'left-behind', checker }]).known,
      );
      expect(known).toEqual([[0], []]);
    },
  );

  it('keeps its excuse for slow service', () => {
    expect(newIn([OUTAGE, PANIC], [KNOWN], false)[0]).toEqual([]);
    expect(newIn([OUTAGE, PANIC, STALE], [KNOWN], false)[0]).toContain('stale-read');
  });

  it('shows another crash after a hundred known ones, and shrinking can find it', async () => {
    const checker = crashChecker();
    for (const [timeUs, reason] of [...Array<string>(100).fill('apply'), 'vote'].entries())
      checker.observe({ kind: 'crash', timeUs, node: 'n1', cause: 'panic', log: [], reason });
    const checks = [await checker.conclude(1000)] as RunRecord['checks'];
    expect(setAsideKnownFailures(checks, [KNOWN]).checks).toMatchObject([{ anomalies: [{ place: 'vote' }] }]);
    expect(findingOf(checks, { ...OLD, place: 'vote' })?.anomaly.fromUs).toBe(100);
  });

  it('has a harm that is known only after its cause', () => {
    const list = [KNOWN, { rule: 'stale-read', checker: 'linearizability', after: 'panic at apply', reason: 'harm' }];
    expect(newIn([PANIC, STALE], list)[0]).toEqual([]);
    expect(newIn([STALE, PANIC], list)[0]).toEqual(['stale-read']);
  });

  it('still shows what the same checker finds, except at that node right afterwards', () => {
    const at = (kind: string, node: string, fromUs: number) => ({
      kind,
      nodes: [node],
      fromUs,
      title: '',
      story: [],
      operations: [],
    });
    const anomalies = [at('Known', 'n1', 0), at('Wake', 'n1', 9), at('OtherNode', 'n2', 10), at('Later', 'n1', 2e6)];
    const check = { checker: 'steps', verdict: 'invalid', summary: '', facts: {} } as const;
    const { checks } = setAsideKnownFailures([{ ...check, anomalies }], [{ rule: 'Known', checker: 'steps' }]);
    expect(checks[0]?.anomalies.map(({ kind }) => kind)).toEqual(['OtherNode', 'Later']);
  });

  it('is covered by an entry that names only the function of its crash', async () => {
    const checker = crashChecker();
    const reason = "node: log.c:12: apply: Assertion `i < n' failed.";
    checker.observe({ kind: 'crash', timeUs: 1, node: 'n1', cause: 'panic', log: [reason], reason });
    const checks = [await checker.conclude(1000)] as RunRecord['checks'];
    expect(checks[0]?.anomalies[0]?.place).toBe('apply: i < n');
    expect(setAsideKnownFailures(checks, [KNOWN]).known).toEqual([0]);
    // A resumed hunt has only the names to go by.
    expect(['apply: i < n', 'applyAll'].map((place) => sameFailure(KNOWN, { ...KNOWN, place }))).toEqual([true, false]);
  });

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

  inTurn(it)('goes on with its crashed node, and shows the next crash', async () => {
    const run = await withTwoCrashes('restarting');
    expect([run.failures, run.later]).toMatchObject([[{ place: 'first' }], [{ failure: { place: 'second' } }]]);
    expect(run.replay).toContain('--restart-crashed');
  });

  inTurn(it)('leaves a crashed node down if the user or the system allows no restart', async () => {
    const runs = [
      await withTwoCrashes('as-it-is'),
      await withTwoCrashes('restarting', { intolerable: () => ['kill'] }),
    ];
    expect(runs.map(({ failures, counts }) => [failures[0]?.place, counts.faults])).toEqual(
      Array(2).fill(['first', {}]),
    );
  });

  it('is not covered by an entry without its place', () => {
    expect(newIn([PANIC], [{ rule: 'panic', checker: 'crashes', reason: 'any' }])[0]).toEqual(['apply']);
  });
});
