import { describe, expect, it } from 'vitest';
import { bugsAfterNight } from '../../../../src/campaign/bugs/after-night.js';
import { BugShrinkBacklog } from '../../../../src/campaign/bugs/bug-backlog.js';
import { isDueForShrinking, resumedIn } from '../../../../src/campaign/bugs/unfinished.js';
import { performRequest } from '../../../../src/campaign/runs/perform-request.js';
import { ShrinkQueue } from '../../../../src/campaign/runs/shrink-queue.js';
import { TimeBudget } from '../../../../src/campaign/runs/time-budget.js';
import { readBugFolder, writeBugFolder } from '../../../../src/results/store/bug-folder.js';
import type { Bug, NightlyResult, Occurrence } from '../../../../src/results/store/bugs.js';
import { AdmissionControl } from '../../../../src/run/context/machine/admission-control.js';
import { executeRun } from '../../../../src/run/execution/execute-run.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { smallEnvironment } from '../../../support/small-campaign.js';
import { campaignWith } from '../../results/verdict/sample-runs.js';
import { MadeUpProject } from './made-up-project.js';
import { bug, LOST, RUN, schedule, stateWith } from './sample-bugs.js';

/** Shrinking never finishes here. It reaches the stored run `smaller`, or else gains nothing. */
const shrinking = { smaller: undefined as string | undefined };

const EXAMINER: ConstructorParameters<typeof BugShrinkBacklog>[4] = {
  shrinkOccurrence: async (_, found) => ({
    schedule: schedule(2, [], { shows: { ...STALE, needs: [] }, isUnshrunk: true }),
    options: RUN,
    runId: shrinking.smaller ?? found.id,
  }),
  measureOldBuild: async () => [],
};

const STALE = { ...LOST, rule: 'stale-read' };
const LONG = schedule(1, [], { shows: { ...STALE, needs: ['power'] }, isUnshrunk: true });

const seen = (runId: string, more: Partial<Occurrence> = {}): Occurrence => ({
  ...{ key: runId, failure: STALE, headline: '', near: ['power'], runs: 1, runId },
  ...more,
});

/** The backlog of the fifth night, in which the replay of the bug has failed. */
async function nightOf(own: Bug, occurrences: Occurrence[]) {
  const nights: NightlyResult[] = [
    { at: '4', number: 4, campaign: '', verdict: 'invalid', runs: 1, operations: 1, episodes: 0, states: {} },
  ];
  const state = stateWith({ replays: [{ file: LONG.file, conclusion: 'occurs', tries: 1 }], occurrences, nights });
  const record = campaignWith({ search: { systemOptions: {}, operations: 0, faults: 0 } });
  const budget = new TimeBudget({ budgetMs: 1_000_000, startedMs: 0, nowMs: () => 0 });
  const environment = { ...(await smallEnvironment()), budget, headroom: new AdmissionControl(1), onProgress() {} };
  const backlog = new BugShrinkBacklog(
    record,
    state,
    [own],
    {
      ...environment,
      perform: (request) => performRequest(request, environment),
      onStored() {},
    },
    EXAMINER,
  );
  const history = { system: 'raft', systemOptions: {}, nights };
  const after = () => bugsAfterNight({ bugs: [own], history }, state);
  return { backlog, environment, after, queue: new ShrinkQueue(backlog, record, environment) };
}

it('the gaps between the tries of an unfinished schedule double up to 16 nights', () => {
  const tried: number[] = [];
  for (let night = 2, own = LONG; night <= 64; night++)
    if (isDueForShrinking(own, night)) {
      tried.push(night);
      own = { ...own, resumed: resumedIn(night, own) };
    }
  expect(tried).toEqual([2, 4, 8, 16, 32, 48, 64]);
  expect(isDueForShrinking({ ...LONG, resumed: { times: 3, night: 8 } }, 1)).toBe(true);
});

describe('of an unfinished bug, a night shrinks', () => {
  async function order(own: Bug, occurrences: Occurrence[]): Promise<string> {
    const { backlog } = await nightOf(own, occurrences);
    let ids = '';
    while (backlog.needsTime()) ids += backlog.take()?.runId;
    return ids;
  }

  it('its stored schedule first, and once', async () => {
    const replays = ['b', 'c'].map((id) => seen(id, { tryOf: LONG.file }));
    expect(await order(bug('a', [LONG]), [seen('a'), ...replays])).toBe('ba');
  });

  it('only what may be another bug, if its next try is not due', async () => {
    const resting = [{ ...LONG, resumed: { times: 1, night: 4 } }];
    expect(await order(bug('a', resting), [seen('a'), seen('b', { near: ['cut', 'power'] })])).toBe('b');
    expect(await order(bug('a', resting, { reason: 'Later.' }), [seen('a', { isKnown: true })])).toBe('a');
  });
});

describe('a night that cannot finish a schedule', () => {
  async function resumed(gains: boolean, more: Partial<Bug> = {}) {
    const occurrence = seen('', { tryOf: LONG.file, isKnown: more.reason !== undefined });
    const { queue, environment, after } = await nightOf(bug('a', [LONG], more), [occurrence]);
    const stored = async (nodes: number) => {
      const given = { system: 'raft', systemOptions: { reads: 'follower' }, nemeses: [], timeLimitMs: 1000, seed: 1 };
      return (await executeRun(runOptions({ ...given, nodes }), environment)).id;
    };
    occurrence.runId = await stored(5);
    shrinking.smaller = gains ? await stored(3) : undefined;
    await queue.shrinkAll();
    return after();
  }
  const ONCE = { isUnshrunk: true, resumed: { times: 1, night: 5 } };

  it('keeps the smaller one in its place, and says when it goes on', async () => {
    const { bugs, news } = await resumed(true);
    expect(bugs).toMatchObject([{ schedules: [{ file: schedule(2, []).file, shows: { needs: [] }, ...ONCE }] }]);
    expect(news[0]?.notes.join(' ')).toContain('2 campaigns from now');
  });

  it('does not change what is accepted', async () => {
    const { bugs } = await resumed(true, { reason: 'Later.' });
    expect(bugs).toMatchObject([{ schedules: [{ file: schedule(2, []).file, shows: LONG.shows, ...ONCE }] }]);
  });

  it('counts the try even if it gained nothing', async () => {
    expect((await resumed(false)).bugs).toMatchObject([{ schedules: [{ file: LONG.file, ...ONCE }] }]);
  });
});

it.each([
  ['a folder of an earlier version', undefined, true],
  ['a night that is too early', { times: 1, night: 1 }, false],
])('the replay of an unfinished schedule is offered for shrinking, or not: %s', async (_, resumed, isOffered) => {
  const project = new MadeUpProject(await smallEnvironment());
  project.flaws = [0];
  await project.night('whole', [0]);
  const folder = await readBugFolder(project.path);
  for (const each of folder.bugs.flatMap(({ schedules }) => schedules))
    Object.assign(each, { isUnshrunk: true, resumed });
  writeBugFolder(folder);
  const { record } = await project.night('whole', []);
  expect(record.bugs?.replays.map(({ conclusion }) => conclusion)).toEqual(['occurs']);
  expect(record.bugs?.occurrences.some(({ tryOf }) => tryOf)).toBe(isOffered);
  expect((await project.bugs())[0]?.schedules[0]?.resumed).toEqual(resumed);
});
