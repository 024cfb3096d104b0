import { describe, expect, it } from 'vitest';
import { BugShrinkBacklog } from '../../../../src/campaign/bugs/bug-backlog.js';
import { performRequest } from '../../../../src/campaign/runs/perform-request.js';
import { ShrinkQueue } from '../../../../src/campaign/runs/shrink-queue.js';
import { TimeBudget } from '../../../../src/campaign/runs/time-budget.js';
import type { Bug, Occurrence } from '../../../../src/results/store/bugs.js';
import { AdmissionControl } from '../../../../src/run/context/machine/admission-control.js';
import { executeRun } from '../../../../src/run/execution/execute-run.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { smallEnvironment } from '../../../support/small-campaign.js';
import { campaignWith, runWith } from '../../results/verdict/sample-runs.js';
import { bug, CRASH, LOST, schedule, stateWith } from './sample-bugs.js';

const POWER = schedule(1, ['power']);

const seen = (runId: string | undefined, near: string[] = [], more: Partial<Occurrence> = {}): Occurrence => ({
  key: '',
  failure: LOST,
  headline: '',
  near,
  runs: 1,
  runId,
  ...more,
});

/** With a budget of 1,000 s, of which `spentMs` is gone. */
async function backlogOf(bugs: Bug[], occurrences: Occurrence[], spentMs = 0) {
  const replays = bugs.flatMap(({ schedules }) =>
    schedules.map(({ file, rate }) => ({ file, rate, conclusion: 'occurs' as const, tries: 1 })),
  );
  const [state, stored] = [stateWith({ replays, occurrences }), new Set<string>()];
  const record = campaignWith({ search: { systemOptions: { reads: 'follower' }, operations: 0, faults: 0 } });
  const budget = new TimeBudget({ budgetMs: 1_000_000, startedMs: 0, nowMs: () => spentMs });
  const environment = { ...(await smallEnvironment()), budget, headroom: new AdmissionControl(1), onProgress() {} };
  const backlog = new BugShrinkBacklog(record, state, bugs, {
    ...environment,
    perform: (request) => performRequest(request, environment),
    onStored: (id) => stored.add(id),
  });
  return { backlog, state, stored, environment, queue: new ShrinkQueue(backlog, record, environment) };
}

async function order(bugs: Bug[], occurrences: Occurrence[]): Promise<string> {
  const { backlog } = await backlogOf(bugs, occurrences);
  let ids = '';
  while (backlog.needsTime()) ids += backlog.take()?.runId;
  return ids;
}

describe('a campaign shrinks', () => {
  it('eight unexplained violations and three more, the first of each run first', async () => {
    expect(await order([], [seen(undefined), seen('a', [], { isLater: true }), seen('b')])).toBe('ba');
    expect(
      await order(
        [],
        [...'abcdefghijklm'].map((id) => seen(id)),
      ),
    ).toBe('abcdefghijk');
  });

  it('only three consequences if another bug fails it anyway', async () => {
    const later = [...'abcde'].map((id) => seen(id, [], { failure: CRASH, isLater: true }));
    expect(await order([bug('a', [POWER])], later)).toBe('abc');
    expect(await order([bug('a', [POWER], { reason: 'Later.' })], later)).toBe('abcde');
  });

  it('what looks like a bug only if it has other faults, or the bug is weak or accepted', async () => {
    const alike = [
      seen('a', ['power']),
      seen('b', ['power', 'cut']),
      seen('c', ['cut', 'power']),
      seen('d', ['cut', 'power'], { isLater: true }),
    ];
    expect(await order([bug('a', [POWER])], alike)).toBe('cb');
    expect(await order([bug('a', [{ ...POWER, rate: undefined }])], alike)).toBe('abc');
    expect(
      await order(
        [bug('a', [POWER], { reason: 'Later.' })],
        alike.map((each) => ({ ...each, isKnown: true })),
      ),
    ).toBe('cdb');
  });

  it('for 30 % of its budget, and a new bug for up to 90 s beyond that', async () => {
    const timeOf = async (bugs: Bug[], shareMs: number, spentMs = 0) =>
      (await backlogOf(bugs, [seen('a', ['cut', 'power'])], spentMs)).backlog.take()?.timeMs(shareMs, runWith([]));
    expect([await timeOf([], 300_000), await timeOf([], 0), await timeOf([], 0, 1_030_000)]).toEqual([
      150_000, 90_000, 60_000,
    ]);
    expect([await timeOf([bug('a', [POWER])], 1), await timeOf([bug('a', [POWER])], 0)]).toEqual([1, undefined]);
    const { queue, environment } = await backlogOf([], [seen('a')]);
    queue.reserveTime();
    expect(environment.budget.reservedMs).toBe(300_000);
  });
});

describe('a stale read that came with a needless fault', () => {
  const failure = { ...LOST, rule: 'stale-read' };

  async function examined(spentMs: number) {
    const occurrence = seen(undefined, ['pause'], { failure });
    const { queue, state, stored, environment } = await backlogOf([], [occurrence, seen(undefined)], spentMs);
    const nemeses = [{ name: 'pause', options: { interval: '100ms', duration: '100ms', rounds: '1' } }];
    const options = runOptions({
      system: 'raft',
      systemOptions: { reads: 'follower' },
      nodes: 3,
      nemeses,
      timeLimitMs: 1000,
      rate: 100,
      workloadOptions: { keys: '1' },
      seed: 1,
    });
    occurrence.runId = (await executeRun(options, environment)).id;
    await queue.shrinkAll();
    expect(state.occurrences.map((each) => each === occurrence)).toEqual([false, true]);
    expect([...stored]).toEqual(expect.arrayContaining(environment.store.names()));
    return occurrence.examined;
  }

  it('gets a schedule without that fault, a story and a rate', async () => {
    const { schedule: own, options } = (await examined(0)) ?? {};
    expect(own).toMatchObject({
      file: expect.stringMatching(/^[\da-f]{8}\.schedule\.json$/),
      shows: { ...failure, needs: [] },
      alsoShows: [],
      given: ['reads'],
    });
    expect(own?.story.at(-1)).toMatch(/read k\d/);
    expect(own?.rate?.failed).toBeGreaterThan(2);
    expect([own?.isUnshrunk, options?.schedule?.faults]).toEqual([undefined, []]);
  });

  it('keeps its whole schedule, and what its fault met, if no time is left', async () => {
    const { schedule: own, options } = (await examined(1_090_000)) ?? {};
    expect(own).toMatchObject({ isUnshrunk: true, shows: { ...failure, needs: ['isolation'] } });
    expect(own?.rate).toBeUndefined();
    expect(options?.schedule?.faults).toMatchObject([{ met: { leader: expect.any(String) } }]);
  });
});
