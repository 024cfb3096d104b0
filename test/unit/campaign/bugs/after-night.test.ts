import { describe, expect, it } from 'vitest';
import { bugsAfterNight } from '../../../../src/campaign/bugs/after-night.js';
import { neededFaultOf } from '../../../../src/campaign/changed/symptoms.js';
import {
  type Bug,
  type BugReplay,
  type BugSchedule,
  isFixConfirmed,
  type NightlyResult,
  type Occurrence,
} from '../../../../src/results/store/bugs.js';
import { failureOf } from '../../../../src/results/verdict/failure.js';
import { testedLittle } from '../../../../src/results/words/describe-bugs.js';
import { bug, CRASH, LOST, RUN, schedule } from './sample-bugs.js';

const [POWER, CUT] = [schedule(1, ['power']), schedule(2, ['isolation'])];
const ACCEPTED = bug('a', [POWER], { reason: 'Later.' });

let clock = 0;

function seen(near: string[], failure = LOST): Occurrence {
  return { key: '', failure, headline: '', near, runs: 1 };
}

function shrunk(own: BugSchedule): Occurrence {
  return { ...seen([], failureOf(own.shows)), examined: { schedule: own, options: RUN } };
}

function nightWith(states: NightlyResult['states'], operations = 100): NightlyResult {
  return { at: '', number: 1, campaign: '', verdict: 'invalid', runs: 1, episodes: 0, operations, states };
}

/** @param conclusions one for each schedule of the bugs */
function after(
  bugs: Bug[],
  conclusions: BugReplay['conclusion'][],
  occurrences: Occurrence[] = [],
  nights: NightlyResult[] = [],
) {
  const replays = bugs
    .flatMap(({ schedules }) => schedules)
    .map(({ file, rate }, at) => ({ file, rate, tries: 9, conclusion: conclusions[at] ?? 'undecided' }));
  const history = { system: 'raft', systemOptions: {}, nights };
  const result = bugsAfterNight({ bugs, history }, { at: `${++clock}`, replays, occurrences });
  return { ...result, told: result.news.map(({ state, verdict }) => `${state} ${verdict}`) };
}

describe('an accepted bug', () => {
  it('takes a failure that needs its fault', () => {
    expect(
      after([ACCEPTED], ['occurs'], [shrunk(schedule(3, ['power'])), { ...seen(['cut', 'power']), isKnown: true }]),
    ).toMatchObject({
      told: ['open valid'],
      unexplained: [],
    });
  });

  it.each([
    ['another fault', schedule(3, ['restart'])],
    ['no fault', schedule(3, [])],
    ['a further fault', schedule(3, ['power', 'isolation'])],
    ['another rule', schedule(3, [], { shows: { ...CRASH, needs: ['power'] }, build: POWER.build })],
  ])('leaves a failure with %s to a new entry', (_, other) => {
    expect(after([ACCEPTED], ['occurs'], [shrunk(other)]).told).toEqual(['new invalid', 'open valid']);
  });

  it('explains no unshrunk violation that its run has called new', () => {
    for (const other of [seen(['cut']), seen(['cut', 'power']), seen(['power'], { ...LOST, rule: 'stale-read' })])
      expect(after([ACCEPTED], ['occurs'], [other]).unexplained).toHaveLength(1);
  });

  it('that reads stale values takes no lost write', () => {
    const stale = schedule(1, [], { shows: { ...LOST, rule: 'stale-read', needs: ['isolation'] } });
    expect(after([{ ...ACCEPTED, schedules: [stale] }], ['occurs'], [shrunk(CUT)]).told).toEqual([
      'new invalid',
      'open valid',
    ]);
  });

  it('that reads stale values takes no other history that is not linearizable, shrunk or not', () => {
    const other = shrunk(schedule(3, [], { shows: { ...LOST, rule: 'not-linearizable', needs: [] } }));
    for (const isUnshrunk of [false, true]) {
      const stale = schedule(1, [], { shows: { ...LOST, rule: 'stale-read', needs: [] }, isUnshrunk });
      const { told } = after([{ ...ACCEPTED, schedules: [stale] }], ['occurs'], [{ ...other, tryOf: stale.file }]);
      expect(told).toEqual(['new invalid', 'open valid']);
    }
  });

  it.each(['occurs', 'undecided'] as const)(
    'keeps its schedule and its symptom from a new bug if its replay is: %s',
    (replayed) => {
      const fresh = schedule(2, [], { shows: { ...CRASH, needs: ['power'] }, alsoShows: [POWER.shows] });
      const { news } = after(
        [ACCEPTED],
        [replayed],
        [shrunk(fresh), shrunk(schedule(3, ['power'], { build: fresh.build }))],
      );
      expect(news).toMatchObject([
        { state: 'new', schedules: [{ file: fresh.file, alsoShows: [] }] },
        { name: 'a', state: 'open', verdict: 'valid' },
      ]);
    },
  );

  it('keeps a schedule that has its fault and another one apart from a new bug of the same build', () => {
    const both = [CUT, schedule(3, ['power', 'isolation'], { build: CUT.build })];
    for (const found of [both, both.toReversed()])
      expect(after([ACCEPTED], ['occurs'], found.map(shrunk)).told).toEqual([
        'new invalid',
        'new invalid',
        'open valid',
      ]);
  });

  it('that is not shrunk takes only what its own schedule shrinks to', () => {
    const bugs = [{ ...ACCEPTED, schedules: [schedule(1, ['power', 'isolation'], { isUnshrunk: true })] }];
    expect(after(bugs, ['occurs'], [shrunk(CUT)]).told).toEqual(['new invalid', 'open valid']);
    expect(after(bugs, ['occurs'], [{ ...shrunk(CUT), tryOf: POWER.file }]).bugs).toMatchObject([{ schedules: [CUT] }]);
  });

  it('loses its reason if only a new schedule fails', () => {
    expect(after([ACCEPTED], ['gone'], [shrunk(schedule(3, ['power']))]).told).toEqual(['open invalid']);
  });

  it('fails each night after its return, until it has a new reason', () => {
    const returned = after(after([ACCEPTED], ['gone']).bugs, ['occurs']);
    expect(returned.told).toEqual(['returned invalid']);
    expect(after(returned.bugs, ['occurs']).told).toEqual(['open invalid']);
    expect(
      after(
        returned.bugs.map((each) => ({ ...each, reason: 'Again.' })),
        ['occurs'],
      ).told,
    ).toEqual(['open valid']);
  });
});

describe('an entry', () => {
  it('keeps a schedule for each need of one build, and is split when a change fixes one', () => {
    const first = after([], [], [shrunk(POWER), shrunk({ ...CUT, build: POWER.build })]);
    expect(first.bugs).toMatchObject([{ name: 'lost-write-1aaa', schedules: [POWER, { file: CUT.file }] }]);
    expect(after(first.bugs, ['gone', 'occurs']).news).toMatchObject([
      { name: 'lost-write-1aaa', state: 'open', schedules: [{ file: CUT.file }] },
      { name: 'lost-write-1aaa-2', state: 'fixed', splitFrom: 'lost-write-1aaa', schedules: [{ file: POWER.file }] },
    ]);
  });

  it('is not split if the clean schedule is like one that fails', () => {
    expect(after([bug('a', [POWER, schedule(3, ['power'])])], ['gone', 'occurs']).told).toEqual(['open invalid']);
  });

  it('does not take a failure of a later build that needs another fault', () => {
    expect(after([bug('a', [POWER])], ['occurs'], [shrunk(CUT)]).told).toEqual(['new invalid', 'open invalid']);
  });

  it('is not fixed while one schedule is undecided, or if the hunt finds it again', () => {
    expect(after([bug('a', [POWER, CUT])], ['gone', 'undecided']).told).toEqual(['undecided unknown']);
    expect(after([bug('a', [POWER])], ['gone'], [shrunk(schedule(3, ['power']))]).told).toEqual(['open invalid']);
  });

  it('is not fixed in a night with an unshrunk violation like it', () => {
    expect(after([bug('a', [POWER])], ['gone'], [seen(['power'])]).told).toEqual(['undecided unknown']);
  });

  it('forgets the rate of a schedule that stayed clean while the bug was there', () => {
    const [stale, found] =
      after([bug('a', [POWER])], ['gone'], [shrunk(schedule(3, ['power']))]).bugs[0]?.schedules ?? [];
    expect([stale?.rate, found?.rate]).toEqual([undefined, POWER.rate]);
  });

  it('does not take an unshrunk violation of another check', () => {
    const crash = schedule(3, [], { shows: { ...CRASH, needs: ['power'] }, isUnshrunk: true });
    expect(after([bug('a', [POWER])], ['occurs'], [shrunk(crash)]).told).toEqual(['new invalid', 'open invalid']);
  });

  it('is fixed although a related rule is broken with its fault', () => {
    const stale = schedule(3, [], { shows: { ...LOST, rule: 'stale-read', needs: ['power'] } });
    expect(after([bug('a', [POWER])], ['gone'], [shrunk(stale)]).told).toEqual(['new invalid', 'fixed valid']);
  });

  it('is shown as one with another of its rule that the same change has fixed', () => {
    expect(after([bug('a', [POWER]), bug('b', [CUT])], ['gone', 'gone']).news[1]?.partOf).toBe('a');
    const apart = [bug('a', [POWER], { fixed: { at: 'May' } }), bug('b', [CUT], { fixed: { at: 'June' } })];
    expect(after(apart, ['passed', 'passed']).news[1]?.partOf).toBeUndefined();
  });

  it('is shown as one with one of another rule only if they came and went together', () => {
    const bugs = [bug('a', [POWER]), bug('b', [schedule(2, [], { shows: { ...CRASH, needs: [] } })])];
    const parts = (...nights: NightlyResult['states'][]) =>
      after(
        bugs,
        ['gone', 'gone'],
        [],
        nights.map((states) => nightWith(states)),
      ).news.map(({ partOf }) => partOf);
    expect(parts({ a: 'new', b: 'new' })).toEqual([undefined, 'a']);
    expect(parts({ a: 'new' }, { a: 'open', b: 'new' })).toEqual([undefined, undefined]);
    expect(parts({ a: 'new', b: 'new' }, { a: 'fixed', b: 'open' })).toEqual([undefined, undefined]);
  });
});

it("a returned bug tells and stores tonight's story, and its fix is no longer confirmed", () => {
  const fixed = bug('a', [CUT, { ...POWER, story: ['Line 7.'] }], { fixed: { at: 'May' }, confirmation: 'We sync.' });
  const told = { headline: 'Tonight.', story: ['Line 9.'] };
  const replays = [{ file: POWER.file, conclusion: 'occurs' as const, tries: 1, runId: 'run', told }];
  const { news, bugs } = bugsAfterNight(
    { bugs: [fixed], history: undefined },
    { at: 'June', replays, occurrences: [] },
  );
  expect(news).toMatchObject([
    { state: 'returned', runId: 'run', schedules: [{ file: POWER.file, ...told }, { story: [] }] },
  ]);
  expect(bugs[0]?.schedules).toMatchObject([{ story: [] }, told]);
  expect([fixed, ...bugs].map(isFixConfirmed)).toEqual([true, false]);
});

it('a night with a tenth of the usual operations stands out', () => {
  const nights = [100, 10, 60].map((operations) => nightWith({}, operations));
  expect(nights.map((night) => testedLittle(night, nights))).toEqual([false, true, false]);
});

it('a power failure that loses nothing counts as a restart', () => {
  const power = { fromUs: 0, untilUs: 1, nemesis: 'power', fault: { kind: 'power', nodes: ['n1'] } } as const;
  const losses = [[], [{ node: 'n1', path: 'log', bytes: 1 }], undefined];
  expect(losses.map((lost) => neededFaultOf({ ...power, lost }))).toEqual(['restart', 'power', 'power']);
});
