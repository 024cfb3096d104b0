import { expect, it } from 'vitest';
import { performRequest } from '../../../src/campaign/runs/perform-request.js';
import type { RunRequest } from '../../../src/campaign/runs/run-request.js';
import { requestOfTry } from '../../../src/campaign/runs/try-request.js';
import type { Checker } from '../../../src/core/contracts/checker.js';
import { ResultsStore } from '../../../src/results/store/results.js';
import { findPlugin, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { temporaryFolder } from '../../support/program.js';

const all = await loadCatalogue('.');
const options = runOptions({
  system: 'raft',
  nodes: 3,
  nemeses: [],
  timeLimitMs: 1100,
  rate: 30,
  checkBudgetMs: 1000,
  seed: 1,
});

/** Performs a run of a campaign, with a check of safety that needs this much time. */
async function perform(request: RunRequest, neededMs: number, others: readonly Checker[] = []) {
  const budgetsMs: number[] = [];
  const slow: Checker = {
    name: 'slow',
    reads: 'trace',
    class: 'safety',
    observe() {},
    conclude(budgetMs) {
      budgetsMs.push(budgetMs);
      return {
        checker: 'slow',
        verdict: budgetMs < neededMs ? 'unknown' : 'valid',
        summary: '',
        anomalies: [],
        facts: {},
      };
    },
  };
  const raft = { ...findPlugin('system', 'raft', all.systems), traceCheckers: () => [slow, ...others] };
  const catalogue = { ...all, systems: new Map([['raft', raft]]) };
  const store = new ResultsStore(temporaryFolder());
  const { signal } = new AbortController();
  const { verdict, doubt } = await performRequest(request, { catalogue, store, signal, onProgress() {} });
  return { verdict, doubt, budgetsMs: [...new Set(budgetsMs)] };
}

it.each([
  ['failed', 1000, 'valid', [1000]],
  ['failed', 5000, 'valid', [1000, 10_000]],
  ['failed', 20_000, 'unknown', [1000, 10_000]],
  ['always', 5000, 'valid', [10_000]],
] as const)(
  'a run that keeps %s, with a check that needs %i ms, is %s',
  async (keeps, neededMs, verdict, budgetsMs) => {
    expect(await perform({ title: 'a run', options, keeps }, neededMs)).toMatchObject({ verdict, budgetsMs });
  },
);

it("a replay of a bug's schedule gets the longer check, also if its slow service is excused", async () => {
  const request = requestOfTry({ checker: 'slow', rule: 'stale-read' }, options, 'an attempt');
  expect(await perform(request, 5000)).toMatchObject({ verdict: 'valid', budgetsMs: [1000, 10_000] });
  const anomalies = [{ kind: 'outage', title: 'nobody was served', story: [], operations: [] }];
  const outage: Checker = {
    name: 'availability',
    reads: 'trace',
    observe() {},
    conclude: () => ({ checker: 'availability', verdict: 'invalid', summary: '', anomalies, facts: {} }),
  };
  expect(await perform(request, 5000, [outage])).toMatchObject({
    doubt: { reason: 'excused' },
    budgetsMs: [1000, 10_000],
  });
});
