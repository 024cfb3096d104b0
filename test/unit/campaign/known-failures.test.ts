import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { performRequest } from '../../../src/campaign/runs/perform-request.js';
import { crashChecker } from '../../../src/checkers/nodes/crashes/crashes.js';
import type { Checker } from '../../../src/core/contracts/checker.js';
import {
  KNOWN_FAILURES_FILE,
  type KnownFailures,
  readKnownFailures,
} from '../../../src/results/store/known-failures.js';
import type { RunRecord } from '../../../src/results/store/run-record.js';
import { findingOf, sameFailure } from '../../../src/results/verdict/failure.js';
import { setAsideKnownFailures } from '../../../src/results/verdict/known-findings.js';
import { findPlugin } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { temporaryFolder } from '../../support/program.js';
import { smallEnvironment } from '../../support/small-campaign.js';

const OLD = { rule: 'panic', checker: 'crashes' };
const KNOWN_OLD = { file: 'known.json', failures: [{ ...OLD, reason: 'no time yet' }] };

describe('known failures', () => {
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

  it('stays cut off if it has one', async () => {
    const { catalogue, store, signal } = await smallEnvironment();
    const broken: Checker = {
      name: 'broken',
      reads: 'trace',
      class: 'safety',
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

  it('is not covered by an entry without its place', () => {
    expect(newIn([PANIC], [{ rule: 'panic', checker: 'crashes', reason: 'any' }])[0]).toEqual(['apply']);
  });
});
