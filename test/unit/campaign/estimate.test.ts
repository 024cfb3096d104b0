import { describe, expect, it } from 'vitest';
import { TimeLeftReporter } from '../../../src/campaign/loop/time-left.js';
import type { RunRequest } from '../../../src/campaign/runs/run-request.js';
import { summaryOfUnstarted } from '../../../src/campaign/runs/run-summary.js';
import { TimeBudget } from '../../../src/campaign/runs/time-budget.js';
import type { DurationEstimate } from '../../../src/campaign/runs/time-range.js';
import { describeEstimate } from '../../../src/cli/output/describe-estimate.js';
import type { CampaignRecord } from '../../../src/results/store/campaign-record.js';
import { runOptions } from '../../../src/run/plan/defaults.js';

const MINUTE = 60_000;
const EPISODES = 8;

const nemeses = Array.from({ length: EPISODES }, (_, index) => ({
  name: 'kill',
  options: { episode: `${index + 1}` },
}));
const requestOf = (number: number): RunRequest => ({
  title: `run ${number}`,
  options: runOptions({ system: 'etcd', nemeses }),
  keeps: 'never',
});

interface Played {
  /** The time of each episode. */
  readonly episodesMs: readonly number[];
  readonly kind: 'certification' | 'search' | 'search with --runs';
  readonly budgetMs?: number;
}

/** Plays runs of eight episodes on a clock of its own, and returns the estimates with the times at which they came. */
function estimatesOf({ episodesMs, kind, budgetMs }: Played): (DurationEstimate & { atMs: number })[] {
  let [nowMs, runs] = [0, 0];
  const told: (DurationEstimate & { atMs: number })[] = [];
  const isSearch = kind !== 'certification';
  const record = { ...(isSearch && { search: {} }) } as CampaignRecord;
  const nothing = { leastMs: 0, mostMs: 0 };
  const forecast = { began() {}, end() {}, left: () => nothing, roughly: () => 0 };
  const strategy = {
    ...(!isSearch && { forecast, episodesLeft: () => episodesMs.length - EPISODES * runs }),
  };
  const keeper = new TimeLeftReporter(
    record,
    strategy,
    new TimeBudget({ nowMs: () => nowMs, budgetMs }),
    { signal: new AbortController().signal, onEstimate: (estimate) => told.push({ ...estimate, atMs: nowMs }) },
    () => (kind === 'search with --runs' ? episodesMs.length / EPISODES - runs : Number.POSITIVE_INFINITY),
  );
  for (const [index, ms] of episodesMs.entries()) {
    const [request, begun] = [requestOf(runs), (index % EPISODES) + 1];
    if (begun === 1) keeper.began(request);
    const progress = { phase: 'load', elapsedUs: 1, totalUs: 1, ok: 0, fail: 0, info: 0, faults: [] } as const;
    for (let tenth = 0; tenth < 10; tenth++) {
      nowMs += ms / 10;
      keeper.advanced(request, { ...progress, steps: { begun, of: EPISODES } });
    }
    if (begun < EPISODES) continue;
    keeper.ended(request, summaryOfUnstarted(request, '', false));
    runs++;
  }
  return told;
}

const each = (length: number, ms: number) => Array<number>(length).fill(ms);

describe('a campaign says how long it will take', () => {
  it.each(['certification', 'search with --runs'] as const)(
    'a %s does so once, before its first run has ended',
    (kind) => {
      const told = estimatesOf({ episodesMs: each(80, 6000), kind });
      expect(told).toHaveLength(1);
      expect(told[0]?.atMs).toBeLessThan(30_000);
      expect((told[0]?.neededMs ?? 0) / (8 * MINUTE)).toBeCloseTo(1, 0.7);
    },
  );

  it('says so again if later episodes are much slower', () => {
    const told = estimatesOf({ episodesMs: [...each(24, 1200), ...each(96, 5000)], kind: 'certification' });
    expect(told.length).toBeGreaterThan(1);
    expect((told.at(-1)?.neededMs ?? 0) / (509 * 1000)).toBeGreaterThan(1 / 1.5);
  });

  it('says nothing if it ends soon', () => {
    expect(estimatesOf({ episodesMs: each(16, 1000), kind: 'certification' })).toEqual([]);
  });

  it('says nothing once its budget has run out', () => {
    expect(estimatesOf({ episodesMs: each(16, 1600), kind: 'search', budgetMs: 25_000 })).toEqual([]);
  });

  it('a search that cannot tell when it has a verdict promises none', () => {
    const [first] = estimatesOf({ episodesMs: each(16, 2000), kind: 'search', budgetMs: MINUTE });
    expect(first && describeEstimate(first)).toBe('This search will use the budget of 1 min.');
  });
});

it.each([
  [Number.POSITIVE_INFINITY, ''],
  [20 * MINUTE, ' So the budget of 20 min is enough.'],
  [7 * MINUTE, ' So the budget of 7 min should be just enough.'],
  [5 * MINUTE, ' So the budget of 5 min is not enough. Pass --budget 9m, or continue later with --resume.'],
])('an estimate is compared with a budget of %d ms', (budgetMs, sentence) => {
  const estimate = { neededMs: 6 * MINUTE, isRough: false, isEndless: false, budgetMs };
  expect(describeEstimate(estimate)).toBe(`This campaign needs about 6 min in total.${sentence}`);
});

it('a short estimate has half minutes', () => {
  const estimate = { neededMs: 145_000, isRough: true, isEndless: false, budgetMs: Number.POSITIVE_INFINITY };
  expect(describeEstimate(estimate)).toBe('This campaign needs roughly 2 min 30 s in total.');
});
