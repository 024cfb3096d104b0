import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkEvents } from '../../../../../src/checkers/common/check-events.js';
import { leasedLocks } from '../../../../../src/checkers/history/coordination/locks.js';
import { watchedEvents } from '../../../../../src/checkers/history/coordination/watches.js';
import type { Workload } from '../../../../../src/core/contracts/workload.js';
import { Random } from '../../../../../src/core/kernel/random.js';
import { readKnownFailures } from '../../../../../src/results/store/known-failures.js';
import lock from '../../../../../workloads/lock.js';
import registry from '../../../../../workloads/registry.js';
import watch from '../../../../../workloads/watch.js';
import { PLANTED_BUGS } from '../../../../support/coordination/planted-bugs.js';
import { simulateRun } from '../../../../support/coordination/simulated-run.js';
import { sized } from '../../../../support/nightly.js';
import { done } from '../../events.js';

const WORKLOADS: Readonly<Record<string, Workload>> = { registry, watch, lock };

/** The number of random schedules of a correct server. */
const SCHEDULES = Number(process.env.ASSAY_SCHEDULES ?? sized(15, 50));

describe.each([
  ['registry', ['registered', 'renewals', 'discoveries', 'ended']],
  ['watch', ['events', 'compactions', 'compacted']],
  ['lock', ['acquired', 'refused', 'renewals']],
])('the checker of workload %s', (workload, situations) => {
  it('accepts a correct server, whatever the delays, lost answers, pauses and leader changes', () => {
    const reached = new Map(situations.map((situation) => [situation, 0]));
    fc.assert(
      fc.property(fc.nat(), (seed) => {
        const { result } = simulateRun(WORKLOADS[workload] as Workload, seed);
        expect(result).toMatchObject({ verdict: 'valid', anomalies: [] });
        for (const [situation, times] of reached) reached.set(situation, times + Number(result.facts[situation]));
      }),
      { numRuns: SCHEDULES },
    );
    for (const [situation, times] of reached) expect(times, situation).toBeGreaterThan(SCHEDULES);
  });

  it('blames no correct server in a run that is cut off', async () => {
    const { create, options } = WORKLOADS[workload] as Workload;
    const isSound = fc.asyncProperty(fc.nat(), fc.nat(), async (seed, cut) => {
      const { events } = simulateRun(WORKLOADS[workload] as Workload, seed);
      const checkers = create({ options: options.parse({}), random: new Random(1), concurrency: 1 }).checkers();
      const checks = await checkEvents([events.slice(0, cut % events.length)], checkers, 1000);
      expect(checks.flatMap(({ anomalies }) => anomalies)).toEqual([]);
    });
    await fc.assert(isSound, { numRuns: SCHEDULES });
  });
});

describe.each(Object.entries(PLANTED_BUGS))('a server that %s', (_, { workload, kind, proxy }) => {
  it('is found out, with a story that ends at the violation', () => {
    for (let seed = 1; seed <= sized(4, 10); seed++) {
      const { result } = simulateRun(WORKLOADS[workload] as Workload, seed, { proxy: proxy() });
      expect(result.verdict).toBe('invalid');
      expect(result.anomalies[0]).toMatchObject({ kind });
      for (const { story, operations, violating = operations.length - 1 } of result.anomalies)
        expect(story[violating]).toContain('This is the violation.');
    }
  });
});

it("the nightly job's known failures of etcd name checkers and rules that exist", () => {
  const { failures: all } = readKnownFailures('.github/etcd-known-failures.json');
  // No workload shows this one. scenarios/runs/operators.slow.test.ts matches its entry against a whole run.
  const failures = all.filter(({ checker, rule }) => `${checker} ${rule}` !== 'membership refused-while-healthy');
  const reported = failures.map(({ rule }) => {
    const bug = Object.values(PLANTED_BUGS).find(({ kind }) => kind === rule);
    if (!bug) return `no planted bug breaks the rule ${rule}`;
    const { result } = simulateRun(WORKLOADS[bug.workload] as Workload, 1, { proxy: bug.proxy() });
    return { checker: result.checker, rule: result.anomalies[0]?.kind };
  });
  expect(reported).toEqual(failures.map(({ checker, rule }) => ({ checker, rule })));
});

it('a second holder of a lock is one violation, however often the first renews its lease', async () => {
  const lease = (token: number) => ({ key: 'l', value: { lease: `l${token}`, token, ttlMs: 2000 } });
  const renewals = [30, 40, 50].flatMap((ms) => done(ms, ms + 1, 0, 'renew', lease(1)));
  const acquires = (ms: number, token: number) => done(ms, ms + 1, token, 'acquire', lease(token));
  const [check] = await checkEvents(
    [[...acquires(0, 1), ...acquires(10, 2), ...renewals, ...acquires(90, 3)]],
    [leasedLocks()],
    0,
  );
  expect(check?.anomalies.map(({ title }) => /with token \d/.exec(title)?.[0])).toEqual([
    'with token 2',
    'with token 3',
  ]);
});

describe('a client that stands still for longer than its lease', () => {
  it('relies on a lock that another client has acquired, and the report says why', () => {
    const { result } = simulateRun(lock, 1, { options: { hold: 4000, locks: 1 } });
    expect(result.verdict).toBe('invalid');
    const [breach] = result.anomalies;
    expect(breach).toMatchObject({
      kind: 'outlived-lease',
      title: expect.stringContaining('two clients held the lock'),
    });
    expect(breach?.story.join('\n')).toContain('lasts 2.00 s: it could expire from');
  });

  it('does no harm if it stands still for a shorter time', () => {
    const { result } = simulateRun(lock, 1, { options: { hold: 500 }, isCalm: true });
    expect(result.verdict).toBe('valid');
  });
});

it('two updates with one revision are told as updates, not as a watch', async () => {
  const checker = watchedEvents();
  for (const process of [1, 2]) {
    const common = { timeUs: process * 1e6, process, f: 'publish', key: 't' };
    checker.observe({ ...common, kind: 'invoke', value: { a: process } });
    checker.observe({ ...common, kind: 'ok', value: { revision: 7, changed: ['a'] } });
  }
  expect((await checker.conclude(0)).anomalies.map(({ title }) => title)).toEqual([
    'process 2, which updated t at 2.000 s, got revision 7, but so did another update, by process 1',
  ]);
});
