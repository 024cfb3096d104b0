import { describe, expect, it } from 'vitest';
import { Pace } from '../../../src/campaign/loop/pace.js';
import type { Goal } from '../../../src/campaign/loop/strategy.js';
import { TimeLeftReporter } from '../../../src/campaign/loop/time-left.js';
import type { DurationEstimate, EstimatedGoal, TimeLeft } from '../../../src/campaign/runs/estimate.js';
import type { RunRequest } from '../../../src/campaign/runs/run-request.js';
import { summaryOfUnstarted } from '../../../src/campaign/runs/run-summary.js';
import { TimeBudget } from '../../../src/campaign/runs/time-budget.js';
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

const finished = (request: RunRequest) => ({ ...summaryOfUnstarted(request, '', false), stoppedBy: undefined });

interface Played {
  /** The time of each episode. */
  readonly episodesMs: readonly number[];
  readonly kind: 'certification' | 'search' | 'search with --runs' | 'systematic search';
  readonly budgetMs?: number;
  /** The runs of another kind that a certification has left. */
  readonly otherRuns?: number;
  readonly onOutlook?: (outlook: TimeLeft | undefined) => void;
}

/** Plays runs of eight episodes on a clock of its own, and returns the estimates with the times at which they came. */
function estimatesOf({
  episodesMs,
  kind,
  budgetMs,
  otherRuns = 0,
  onOutlook = () => {},
}: Played): (DurationEstimate & { atMs: number })[] {
  let [nowMs, runs] = [0, 0];
  const told: (DurationEstimate & { atMs: number })[] = [];
  const isSearch = kind !== 'certification';
  const record = {
    ...(isSearch && { search: {} }),
    ...(kind === 'systematic search' && { exploration: { faults: 1 } }),
  } as CampaignRecord;
  const goals = (): Goal[] => [
    {
      name: 'runs',
      left: [
        { amount: episodesMs.length - EPISODES * runs, unit: 'schedules' },
        { amount: otherRuns, unit: 'runs', kind: 'docker' },
      ],
    },
  ];
  const keeper = new TimeLeftReporter(
    record,
    isSearch ? {} : { goals },
    new TimeBudget({ nowMs: () => nowMs, budgetMs }),
    {
      signal: new AbortController().signal,
      onOutlook,
      onEstimate: (estimate) => told.push({ ...estimate, atMs: nowMs }),
    },
    () => (kind === 'search with --runs' ? episodesMs.length / EPISODES - runs : Number.POSITIVE_INFINITY),
  );
  const requests = episodesMs.map((_, number) => requestOf(number));
  for (const [index, ms] of episodesMs.entries()) {
    const [request, begun] = [requests[runs] as RunRequest, (index % EPISODES) + 1];
    if (begun === 1) keeper.began(request);
    const progress = { phase: 'load', elapsedUs: 1, totalUs: 1, ok: 0, fail: 0, info: 0, faults: [] } as const;
    for (let tenth = 0; tenth < 10; tenth++) {
      nowMs += ms / 10;
      keeper.advanced(request, { ...progress, steps: { begun, of: EPISODES } });
    }
    if (begun < EPISODES) continue;
    keeper.ended(request, finished(request));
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
      expect((told[0]?.goals[0]?.neededMs ?? 0) / (8 * MINUTE)).toBeCloseTo(1, 0.7);
    },
  );

  it('says so again if later episodes are much slower', () => {
    const told = estimatesOf({ episodesMs: [...each(24, 1200), ...each(96, 5000)], kind: 'certification' });
    expect(told.length).toBeGreaterThan(1);
    expect((told.at(-1)?.goals[0]?.neededMs ?? 0) / (509 * 1000)).toBeGreaterThan(1 / 1.5);
  });

  it('says nothing if it ends soon', () => {
    expect(estimatesOf({ episodesMs: each(16, 1000), kind: 'certification' })).toEqual([]);
  });

  it('says nothing once its budget has run out', () => {
    expect(estimatesOf({ episodesMs: each(16, 1600), kind: 'search', budgetMs: 25_000 })).toEqual([]);
  });

  it('gives only a least time, and no time left, while a kind of run has not begun', () => {
    const outlooks = new Set<TimeLeft | undefined>();
    const played = { episodesMs: each(40, 6000), otherRuns: 3, budgetMs: 20 * MINUTE };
    const [first] = estimatesOf({ ...played, kind: 'certification', onOutlook: (left) => outlooks.add(left) });
    expect(first && describeEstimate(first)).toMatch(/ needs at least [^.]* in total\.$/);
    expect([...outlooks]).toEqual([undefined]);
  });

  it.each([
    ['search', 2 * MINUTE, 2 * MINUTE],
    ['search with --runs', 2 * MINUTE, 2 * MINUTE],
    ['search with --runs', 20 * MINUTE, 4 * MINUTE],
  ] as const)('the time left of a %s with a budget of %d ms ends at %d ms', (kind, budgetMs, endMs) => {
    const endsMs: number[] = [];
    const onOutlook = (left?: TimeLeft) => left && left.spentMs > MINUTE && endsMs.push(left.spentMs + left.leftMs);
    estimatesOf({ episodesMs: each(40, 6000), kind, budgetMs, onOutlook });
    expect(endsMs.length).toBeGreaterThan(0);
    for (const ms of endsMs) expect(ms / endMs).toBeCloseTo(1, 1);
  });

  it('a systematic search does not claim that it will use its budget', () => {
    expect(estimatesOf({ episodesMs: each(16, 2000), kind: 'systematic search', budgetMs: MINUTE })).toEqual([]);
  });

  it('a search that cannot tell when it has a verdict promises none', () => {
    const [first] = estimatesOf({ episodesMs: each(16, 2000), kind: 'search', budgetMs: MINUTE });
    expect(first && describeEstimate(first)).toBe('This search will use the budget of 1 min.');
  });
});

describe('the pace', () => {
  const TEN_RUNS = { amount: 10, unit: 'runs' } as const;

  it('is faster with parallel runs, and leaves out the time without any', () => {
    const pace = new Pace();
    const requests = [1, 2].map(requestOf);
    for (const request of requests) pace.began(request, 50_000);
    for (const request of requests) pace.ended(request, finished(request), 54_000);
    expect(pace.timeFor(TEN_RUNS, 90_000)).toBe(20_000);
    expect(pace.timeFor({ amount: EPISODES, unit: 'schedules' }, 90_000)).toBe(2000);
  });

  it('is unknown after a run that was cut off before its load', () => {
    const [pace, request] = [new Pace(), requestOf(1)];
    pace.began(request, 0);
    pace.ended(request, { ...finished(request), stoppedBy: 'budget' }, 9000);
    expect(pace.timeFor(TEN_RUNS, 9000)).toBeUndefined();
  });
});

const allRunsIn = (neededMs: number): EstimatedGoal[] => [
  { name: 'runs', neededMs, isReached: false, isPartial: false },
];

it.each([
  [Number.POSITIVE_INFINITY, ''],
  [20 * MINUTE, ' So the budget of 20 min should be enough.'],
  [7 * MINUTE, ' So the budget of 7 min may be too short. Pass --budget 9m, or continue later with --resume.'],
  [5 * MINUTE, ' So the budget of 5 min is too short. Pass --budget 9m, or continue later with --resume.'],
])('an estimate is compared with a budget of %d ms', (budgetMs, sentence) => {
  expect(describeEstimate({ goals: allRunsIn(6 * MINUTE), budgetMs })).toBe(
    `At the pace so far, this campaign needs roughly 6 min in total.${sentence}`,
  );
});

it('a short estimate has half minutes', () => {
  expect(describeEstimate({ goals: allRunsIn(145_000), budgetMs: Infinity })).toContain('roughly 2 min 30 s in total.');
});
