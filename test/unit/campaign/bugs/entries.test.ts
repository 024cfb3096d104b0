import { describe, expect, it } from 'vitest';
import { bugsAfterNight } from '../../../../src/campaign/bugs/after-night.js';
import type { Bug, BugReplay, BugSchedule, BugsState, Occurrence } from '../../../../src/results/store/bugs.js';
import { failureOf } from '../../../../src/results/verdict/failure.js';
import { bug, CRASH, LOST, RUN, schedule, stateWith } from './sample-bugs.js';

const RARE = { rate: { failed: 4, reached: 20, diverted: 0 } };
const [POWER, CUT] = [schedule(1, ['power']), schedule(2, ['isolation'])];
const [OCCURS, GONE] = [{ conclusion: 'occurs' }, { conclusion: 'gone' }] as const;
const stale = (needs: string[]) => ({ shows: { ...LOST, rule: 'stale-read', needs } });
const seen = (near: string[], more: Partial<Occurrence> = {}): Occurrence => ({
  key: '',
  failure: LOST,
  headline: '',
  near,
  runs: 1,
  ...more,
});
const shrunk = (own: BugSchedule, more = {}) =>
  seen([], { failure: failureOf(own.shows), examined: { schedule: own, options: RUN }, ...more });

/** One bug after a night. Each replay is of the schedule with its index. */
function after(
  schedules: BugSchedule[],
  given: Partial<BugReplay>[],
  occurrences: Occurrence[] = [],
  own: Partial<Bug> = {},
  more: Partial<BugsState> = {},
) {
  const replays = given.map(
    (each, at): BugReplay => ({
      file: schedules[at]?.file ?? '',
      rate: schedules[at]?.rate,
      conclusion: 'undecided',
      tries: 2,
      ...each,
    }),
  );
  const { news, bugs, unexplained } = bugsAfterNight(
    { bugs: [bug('a', schedules, own)], history: undefined },
    stateWith({ replays, occurrences, ...more }),
  );
  const kept = bugs
    .map((each) =>
      each.schedules.map(({ file, alsoShows }) => [file[0], ...alsoShows.map(({ rule }) => rule)].join('+')).join(' '),
    )
    .join(' | ');
  return { ...news[0], kept, unexplained };
}

describe('the schedules of an entry', () => {
  const four = [POWER, CUT, schedule(3, ['clock'], RARE), schedule(4, ['delay'])];

  it.each<[string, BugSchedule[], BugSchedule, string]>([
    ['the same file once', [{ ...POWER, ...RARE }], POWER, '1'],
    ['no second of a reliable kind', [POWER], schedule(9, ['power']), '1'],
    ['the rule of such a second', [CUT, POWER], schedule(9, [], stale(['power'])), '2 1+stale-read'],
    ['a second of a weak kind', [{ ...POWER, ...RARE }], schedule(9, ['power']), '1 9'],
    ['no unshrunk second', [{ ...POWER, ...RARE }], schedule(9, [], { ...stale(['power']), isUnshrunk: true }), '1'],
    [
      'a third in place of the weakest',
      [{ ...POWER, ...RARE }, schedule(2, [], { ...stale(['power']), rate: undefined })],
      schedule(9, ['power']),
      '1 9+stale-read',
    ],
    [
      'a shrunk one in place of its whole run',
      [schedule(1, ['power', 'isolation'], { isUnshrunk: true })],
      schedule(9, ['isolation']),
      '9',
    ],
    ['an unshrunk one of the same check', [POWER], schedule(9, ['clock'], { isUnshrunk: true }), '1 9'],
    ['a fourth kind', four.slice(0, 3), schedule(9, [], { build: '1' }), '1 2 3 9'],
    ['only the rule of a fifth kind', four, schedule(9, [], { build: '1' }), '1+lost-write 2 3 4'],
    [
      'that rule with the same fault',
      four,
      schedule(9, [], { shows: { ...CRASH, needs: ['delay'] }, build: '1' }),
      '1 2 3 4+panic',
    ],
    ['a fifth in place of a weak one', four, schedule(9, ['clock']), '1 2 4 9'],
  ])('include %s', (_, schedules, found, kept) => {
    expect(
      after(
        schedules,
        schedules.map(() => OCCURS),
        [shrunk(found)],
      ).kept,
    ).toBe(kept);
  });

  it('take the present name of their failure, unless it is accepted', () => {
    const night = (own = {}) =>
      after([POWER], [{ ...OCCURS, renamed: CRASH }], [seen(['power'], { failure: CRASH })], own);
    expect(night()).toMatchObject({ unexplained: [], schedules: [{ shows: CRASH }] });
    expect(night({ reason: 'Later.' }).schedules).toMatchObject([{ shows: LOST }]);
    expect(night({ reason: 'Later.' }).notes).toEqual([expect.stringContaining('may also accept other failures')]);
  });

  it('that pass while another still fails need no confirmation later', () => {
    expect(after([POWER, CUT], [OCCURS, { hiddenBy: 'assay' }]).schedules?.[1]).toMatchObject({
      hiddenBy: undefined,
      rate: undefined,
    });
  });

  it('that the configuration hides still need a confirmation, although another fails', () => {
    const { schedules } = after([POWER, CUT], [OCCURS, { hiddenBy: 'configuration' }]);
    expect(schedules?.[1]).toMatchObject({ hiddenBy: 'configuration', rate: CUT.rate });
  });

  it('gain no rule while it is accepted', () => {
    const found = shrunk(schedule(9, ['power'], { alsoShows: [{ ...CRASH, needs: [] }] }));
    expect(after([{ ...POWER, ...RARE }], [OCCURS], [found], { reason: 'Later.' }).kept).toBe('1 9');
    expect(after([{ ...POWER, ...RARE }], [OCCURS], [found]).kept).toBe('1 9+panic');
    expect(after([POWER], [OCCURS], [shrunk(schedule(9, [], stale(['power'])))], { reason: 'Later.' }).kept).toBe('1');
  });

  it('take a similar failure while it is undecided, and the same one when it was fixed', () => {
    const [similar, same] = [schedule(9, ['power', 'clock']), schedule(9, ['power'])].map((each) => [shrunk(each)]);
    const fixed = { fixed: { at: 'May' } };
    expect(
      [after([POWER], [{}], similar), after([POWER], [], similar, fixed), after([POWER], [], same, fixed)].map(
        ({ kept }) => kept,
      ),
    ).toEqual(['1 9', '1 | 9', '1 9']);
    expect(after([POWER], [OCCURS], [shrunk(CUT)], fixed).kept).toBe('1 2');
  });
});

it('an accepted bug explains an unshrunk violation while it may occur, or if a shrunk one was like it', () => {
  const unexplained = (replay: Partial<BugReplay>, ...all: Occurrence[]) =>
    after([POWER], [replay], all, { reason: 'Later.' }).unexplained.length;
  expect([{}, GONE].map((each) => unexplained(each, seen(['power'], { isKnown: true })))).toEqual([0, 1]);
  const twin = shrunk(schedule(9, ['power']), { near: ['cut'] });
  expect([['cut', 'power'], ['power']].map((near) => unexplained(OCCURS, twin, seen(near)))).toEqual([0, 1]);
});

describe('the state of an entry', () => {
  it('stays fixed unless its replays are undecided, or a later merge of that night finds it', () => {
    const stateOf = (replay: Partial<BugReplay>, at = 'May') =>
      after([POWER], [replay], [], { state: 'fixed', fixed: { at } }).state;
    expect([stateOf({ tries: 0 }), stateOf({ conclusion: 'passed' }), stateOf({}), stateOf(OCCURS, 'now')]).toEqual([
      'fixed',
      'fixed',
      'undecided',
      'open',
    ]);
    expect(after([POWER], [OCCURS], [], { state: 'new', lastSeen: { at: 'now' } }).state).toBe('new');
  });

  it('is fixed if a schedule without a rate has only passed, beside one that is gone', () => {
    const clean = (diverted: number) => ({ rate: undefined, clean: { reached: 0, diverted, wide: 0 } });
    const nights = [
      [GONE, clean(1)],
      [GONE, clean(0)],
      [GONE, { rate: undefined }],
      [clean(1), clean(1)],
      [GONE, { ...clean(1), ...RARE }],
    ];
    expect(nights.map((replays) => after([POWER, CUT], replays).state)).toEqual([
      'fixed',
      ...Array(4).fill('undecided'),
    ]);
  });

  it('is accepted if --known lists all its failures, and is then not fixed either', () => {
    const known = { ...OCCURS, knownAs: 'Listed.' };
    const told = [
      after([POWER], [known]),
      after([POWER, CUT], [known, OCCURS]),
      after([POWER], [known], [seen(['power']), shrunk(POWER)]),
      after([POWER], [known], [], { fixed: { at: 'May' } }),
    ];
    expect(told.map(({ reason }) => reason)).toEqual(['Listed.', undefined, undefined, undefined]);
    expect(after([POWER], [GONE], [], {}, { listed: [LOST] }).state).toBe('undecided');
  });
});

describe('the notes of an entry', () => {
  const passes = (reached: number, diverted: number) => ({
    ...GONE,
    clean: { reached, diverted, wide: 0 },
    notes: [`${reached + diverted} passes.`],
  });
  const waiting = { why: 'it waits', needsConfirmation: true, notes: ['Changed.'] };

  it.each<[string, () => ReturnType<typeof after>, string[]]>([
    ['occurs', () => after([POWER, CUT], [OCCURS, waiting], [], { reason: 'Later.' }), []],
    ['was not replayed', () => after([POWER], [{ tries: 0, why: 'no time' }]), ['were not replayed']],
    ['is fixed', () => after([POWER, CUT], [passes(2, 7), passes(8, 0)]), ['in 4 replays', '8 passes']],
    [
      'needs a confirmation',
      () => after([POWER, CUT], [passes(1, 0), { ...waiting, tries: 1 }]),
      ['in 3 replays', 'because it waits.', 'Changed.', 'the fix in fix.txt'],
    ],
    [
      'needs a new one',
      () => after([POWER], [{ needsConfirmation: true, tries: 1 }], [], { confirmation: 'Old.' }),
      ['in 1 replay', 'in a new fix.txt'],
    ],
    ['may have occurred', () => after([POWER], [GONE], [seen(['power'])]), ['in 2 replays', 'a similar violation']],
    [
      'was found again',
      () => after([POWER], [GONE], [shrunk(schedule(9, ['power']))], { reason: 'Later.' }),
      ['in 2 replays', 'seems to be this bug', 'no longer accepted'],
    ],
    [
      'had more violations',
      () => after([POWER], [OCCURS], [shrunk(POWER), seen(['power'])]),
      ['did not shrink 1 other violation'],
    ],
    [
      'is new and long',
      () => after([POWER], [GONE], [shrunk({ ...CUT, isUnshrunk: true, rate: undefined })]),
      ['not shrunk yet', 'too rarely'],
    ],
  ])('that %s say so', (_, night, notes) => {
    expect(night().notes).toEqual(notes.map((note) => expect.stringContaining(note)));
  });

  it("come with tonight's story", () => {
    const told = { headline: 'Tonight.', story: ['Line 9.'] };
    expect(after([CUT, POWER], [{}, { ...OCCURS, told }]).schedules).toMatchObject([
      { file: POWER.file, ...told },
      { story: [] },
    ]);
  });
});

it('a failed replay stays with the bug of its schedule, although another bug has the same symptom', () => {
  const twin = schedule(2, ['power']);
  const replays = [POWER, twin].map(({ file, rate }): BugReplay => ({ file, rate, tries: 1, ...OCCURS }));
  const again = shrunk(schedule(3, ['power'], { alsoShows: [{ ...CRASH, needs: ['power'] }] }), { tryOf: twin.file });
  const { bugs } = bugsAfterNight(
    { bugs: [bug('a', [POWER]), bug('b', [twin])], history: undefined },
    stateWith({ replays, occurrences: [again] }),
  );
  const learned = bugs.filter(({ schedules }) => schedules.some(({ alsoShows }) => alsoShows.length > 0));
  expect(learned.map(({ name }) => name)).toEqual(['b']);
});
