import { describe, expect, it } from 'vitest';
import { NEVER_TAKEN } from '../../../../src/core/contracts/checker.js';
import type { BugsState, BugUpdate } from '../../../../src/results/store/bugs.js';
import type {
  CampaignRecord,
  CampaignRun,
  FoundFailure,
  TallyRow,
} from '../../../../src/results/store/campaign-record.js';
import type { FailureOccurrence } from '../../../../src/results/store/occurrences.js';
import { causesOf, changesSince, describeChanges } from '../../../../src/results/verdict/causes.js';
import { caveatsOfRun, lacksExample, sumOfCaveats } from '../../../../src/results/verdict/caveats.js';
import {
  addPlaces,
  describeKnown,
  describeKnownRuns,
  listedFailures,
  suggestedKnownEntries,
  verdictWithoutKnown,
} from '../../../../src/results/verdict/known.js';
import {
  actionsNeverTakenIn,
  describeNeverTaken,
  neverTakenInAll,
} from '../../../../src/results/verdict/never-taken.js';
import {
  causeAmong,
  hasNewTrigger,
  occurrenceOfFailure,
  sumOfOccurrences,
} from '../../../../src/results/verdict/occurrences.js';
import { countTriggers, triggerOf, usuallyCameWith } from '../../../../src/results/verdict/triggers.js';
import { runsOfUnaccepted, withBugs } from '../../../../src/results/verdict/with-bugs.js';
import { bug, CRASH, LOST, schedule, stateWith } from '../../campaign/bugs/sample-bugs.js';
import { readAsFormat1 } from '../report/sample-campaign.js';
import { anomaly, COUNTS, campaignWith, check, listed } from './sample-runs.js';

const rows = (valid: number, invalid: number): TallyRow[] =>
  (
    [
      ['valid', valid],
      ['invalid', invalid],
    ] as const
  ).flatMap(([verdict, runs]) => (runs ? { verdict, runs, role: 'drawn' } : []));
const broken = (rule: string, more: Partial<CampaignRun> = {}) =>
  listed([check('own', { anomalies: [anomaly(rule)] })], more);
const found = (more: Partial<FoundFailure> = {}): FoundFailure => ({
  ...LOST,
  headline: 'Lost.',
  runs: 1,
  firstRun: 1,
  afterMs: 0,
  ...more,
});

describe('the causes of runs', () => {
  it('are violations first, then by frequency, with unknown runs told apart by their reason', () => {
    const open = (reason: 'thin-evidence' | 'probe-failed') =>
      listed([check('evidence', { verdict: 'unknown', reason })]);
    const runs = [
      listed([check('a')]),
      open('probe-failed'),
      ...Array(3).fill(open('thin-evidence')),
      broken('A'),
      broken('B'),
      broken('B', { failure: undefined }),
      broken('A', { failure: { ...CRASH, rule: 'A' } }),
    ];
    expect(causesOf(runs).map(({ name, runs: own }) => `${name} ${own.length}`)).toEqual([
      'B 2',
      'A 1',
      'A at main.load 1',
      'evidence 3',
      'evidence 1',
    ]);
    expect(
      [{ cause: 'the harness stopped' }, { cause: undefined }, { cause: undefined, checks: [] }].map(
        (old) => readAsFormat1(campaignWith({ runs: [broken('A', old)] })).runs[0]?.cause,
      ),
    ).toEqual(['an early stop', 'own', 'an early stop']);
  });

  it('are shown by the first simulated run with the fewest faults and the least time', () => {
    const sizes = [
      ['docker', 0, 1],
      ['sim', 2, 1],
      ['sim', 1, 3],
      ['sim', 1, 2],
      ['sim', 1, 2],
    ] as const;
    const runs = sizes.map(([backend, injected, durationUs]) =>
      broken('A', { backend, durationUs, counts: { ...COUNTS, faults: { kill: { injected, confirmed: 0 } } } }),
    );
    expect(causesOf(runs)[0]?.shortest).toBe(runs[3]);
  });

  it('are compared with an earlier campaign', () => {
    const since = (before: string, now: string) =>
      describeChanges(
        changesSince(campaignWith({ runs: [...before].map((rule) => broken(rule)) }), [
          ...[...now].map((rule) => broken(rule)),
          listed([]),
        ]),
      );
    expect([since('AB', 'BCD'), since('', '')]).toEqual([
      'Compared with campaign: C, D are new; B is still there; A is not found again.',
      undefined,
    ]);
  });
});

describe('known failures', () => {
  const entry = { ...LOST, reason: 'Later.', runs: 0 };
  const known = { runs: 2, verdict: 'valid' as const, failures: [entry, { ...entry, bug: 'a' }] };

  it('leave the verdict to the other runs, and say so', () => {
    expect(
      [rows(1, 2), rows(1, 3), rows(0, 2)].map((tally) => verdictWithoutKnown(known, tally, { finished: true })),
    ).toEqual(['valid', 'invalid', 'unknown']);
    const campaigns = [
      {},
      { known, tally: rows(1, 2) },
      { known: { ...known, cutOff: 1 }, tally: rows(0, 2), plan: {} as never },
    ];
    expect(campaigns.map((each) => describeKnownRuns(campaignWith({ verdict: 'invalid', ...each })))).toEqual([
      undefined,
      '2 of 3 runs had only known failures. Without those runs, the verdict is valid.',
      expect.stringMatching(
        /failures\. 1 of those runs ended early.* No run was left .* The certificate is invalid\.$/,
      ),
    ]);
    expect(listedFailures({ known })).toEqual([entry]);
  });

  it('are counted, or compared with a new failure that is spelled almost alike', () => {
    expect(describeKnown({ ...entry, runs: 1, with: ['power'], after: 'panic' }, campaignWith({}))).toBe(
      'lost-write (linearizability) with power after panic in 1 run',
    );
    const told = (run: CampaignRun) => describeKnown(entry, campaignWith({ runs: [run] }));
    expect(told(broken('lostwrites'))).toMatch(
      /^lost-write \(linearizability\) did not occur in 1 run; lostwrites \(own\) did occur/,
    );
    for (const run of [broken('lastwrites'), broken('lostwrites', { isKnown: true })])
      expect(told(run)).toContain('this does not prove a fix');
  });

  it('are offered once for each new failure and place, after those that are known', () => {
    const placed = found();
    for (const places of [['b'], ['a', 'b']]) addPlaces(placed, places);
    const bare = found({ rule: 'Bare' });
    addPlaces(bare);
    const later = [{ failure: CRASH, after: 'A', headline: 'Then.' }];
    const runs = [broken('A', { later, headline: 'First.' }), broken('A'), broken('B', { isKnown: true }), listed([])];
    expect(suggestedKnownEntries(campaignWith({ known, runs, failures: [placed, bare] }))).toMatchObject([
      ...known.failures,
      { place: 'a' },
      { place: 'b' },
      { rule: 'Bare' },
      { rule: 'A', example: 'First.', reason: '' },
      { ...CRASH, after: 'A' },
    ]);
    expect(suggestedKnownEntries(campaignWith({ known }))).toEqual([]);
  });
});

describe('the triggers of a failure', () => {
  const counts = (near: number, closest: number, name = 'cut') => ({ times: 12, triggers: [{ name, near, closest }] });
  const occurrence = (rule: string, more: Partial<FailureOccurrence> = {}): FailureOccurrence => ({
    rule,
    checker: 'own',
    headline: '',
    runs: 2,
    beside: [],
    behind: [],
    atOnce: [],
    ...counts(12, 12),
    ...more,
  });

  it('count as the closest if they come first, or are the restart of the first', () => {
    const anomalies = [
      ['power', 'restart'],
      ['cut', 'restart', 'power'],
    ].map((triggers) => anomaly('a', { circumstances: { triggers } as never }));
    expect(countTriggers(anomalies)).toEqual({
      times: 2,
      triggers: [
        { name: 'power', near: 2, closest: 1 },
        { name: 'restart', near: 2, closest: 1 },
        { name: 'cut', near: 1, closest: 1 },
      ],
    });
  });

  it('set it apart if they are always near it, and the closest in a third', () => {
    const two = { times: 12, triggers: [counts(12, 4), counts(12, 5, 'power')].flatMap(({ triggers }) => triggers) };
    expect([counts(12, 4), counts(12, 3), counts(11, 11), two].map((each) => triggerOf(each))).toEqual([
      'cut',
      undefined,
      undefined,
      'power',
    ]);
    expect([6, 5].map((near) => usuallyCameWith(counts(near, 0), 'cut'))).toEqual([true, false]);
    const [own, other] = [occurrence('A'), occurrence('B', counts(5, 5))];
    expect([
      hasNewTrigger(own, [other]),
      hasNewTrigger(own, [own]),
      hasNewTrigger(own, []),
      hasNewTrigger(other, [own]),
    ]).toEqual([true, false, false, false]);
  });

  it('lead to the first cause, and count less than what came right before at its node', () => {
    const last = occurrence('D', { runs: 1, beside: ['A', 'C'], atOnce: ['C'] });
    const all = [occurrence('A'), occurrence('B'), occurrence('C', { beside: ['B'] }), last];
    expect(causeAmong(last, all)?.rule).toBe('B');
    expect(causeAmong({ ...last, runs: 3 }, all)).toBeUndefined();
  });

  it('are kept apart for each place, and must cover all its runs', () => {
    const occurrences = sumOfOccurrences([occurrence('A'), occurrence('A', { place: 'x' }), occurrence('A')]);
    expect(occurrences.map(({ runs }) => runs)).toEqual([4, 2]);
    expect(
      [occurrence('A', { runs: 4 }), occurrence('A', { runs: 5 }), occurrence('A', { place: 'x' })].map(
        (each) => occurrenceOfFailure(each, { sightings: occurrences })?.runs,
      ),
    ).toEqual([4, undefined, 2]);
  });

  it('or an earlier failure make its offered entry specific', () => {
    const offered = (own: Partial<FailureOccurrence>, failure?: Partial<FoundFailure>, first = {}) => {
      const occurrences = [occurrence('A', { runs: 9, ...first }), occurrence('B', { behind: ['A'], ...own })];
      const entry = suggestedKnownEntries(
        campaignWith({
          sightings: occurrences,
          failures: failure && [found({ rule: 'B', checker: 'own', ...failure })],
        }),
      ).at(-1);
      return [entry?.after, entry?.with, entry?.reason && 'explained'].filter(Boolean).join(' ');
    };
    expect([{ runs: 2 }, { runs: 3 }, { atOnce: ['A'] }].map((each) => offered({ beside: ['A'], ...each }))).toEqual([
      'A',
      'A explained',
      'A explained',
    ]);
    expect([offered({}), offered({ times: 1 }, { after: 'A' }), offered({ triggers: [] }, { after: 'A' })]).toEqual([
      'A',
      'A',
      'A',
    ]);
    expect([
      offered({ times: 1 }, {}),
      offered({ times: 2 }, { after: 'A' }),
      offered({}, undefined, counts(0, 0)),
    ]).toEqual(['cut', 'cut', 'cut']);
  });
});

describe('with a folder of bugs', () => {
  const own = schedule(1, []);
  const news = (more: Partial<BugUpdate>): BugUpdate => ({ ...bug('a', [own]), verdict: 'valid', notes: [], ...more });
  const played = (conclusion: 'occurs' | 'passed') => [{ file: own.file, conclusion, tries: 1 }];
  const REPLAY = { profile: 'replay' };

  it.each<[string, Partial<BugsState>, Partial<CampaignRecord>, string]>([
    ['an accepted bug in a replay', { news: [news({})], replays: played('occurs') }, {}, 'invalid valid'],
    ['an accepted bug in a run', {}, { verdict: 'invalid', tally: rows(1, 1) }, 'invalid valid'],
    ['only runs with accepted bugs', {}, { verdict: 'invalid', tally: rows(0, 1) }, 'invalid unknown'],
    ['an unexplained violation', { unexplained: ['a'] }, {}, 'invalid invalid'],
    ['a bug before it was resumed', { wasInvalid: true }, {}, 'invalid invalid'],
    ['a fixed bug that a night skipped', { news: [news({})] }, {}, 'valid valid'],
    ['a fixed bug that a replay skipped', { news: [news({})] }, REPLAY, 'unknown unknown'],
    [
      'a fixed bug that is undecided',
      { news: [news({ state: 'undecided' })], replays: played('passed') },
      REPLAY,
      'unknown unknown',
    ],
    [
      'an accepted bug that a replay skipped',
      { news: [news({ reason: 'Later.' })] },
      { ...REPLAY, tally: [] },
      'valid valid',
    ],
    [
      'an attempt whose node hung',
      {},
      { ...REPLAY, tally: [{ verdict: 'unknown', role: 'drawn', runs: 1, reason: 'node-not-back' }] },
      'unknown unknown',
    ],
  ])('%s decides the verdicts', (_, bugs, more, verdicts) => {
    const record = withBugs(campaignWith({ bugs: stateWith(bugs), ...more }), more.tally ?? rows(1, 0), {
      finished: true,
    });
    expect(`${record.verdict} ${record.bugs?.verdict}`).toBe(verdicts);
  });

  it('the runs to look at are those of unaccepted bugs and unexplained violations', () => {
    const occurrences = [
      {},
      { runId: 'known', isKnown: true },
      { runId: 'crash', failure: CRASH },
      { runId: 'lost' },
    ].map((each) => ({ key: '', failure: LOST, headline: '', near: [], runs: 1, ...each }));
    const all = [
      news({ runId: 'accepted' }),
      news({ verdict: 'invalid' }),
      news({ verdict: 'invalid', runId: 'open' }),
    ];
    expect(
      runsOfUnaccepted(
        stateWith({ news: all, occurrences, unexplained: ['lost-write (linearizability)', 'other (own)'] }),
      ),
    ).toEqual({ ofBugs: ['open'], others: ['lost'] });
  });
});

it('caveats add up, also from older records, and want one stored run unless nothing was judged', () => {
  const [warned, idle] = [check('a', { caveat: 'warning' }), check('b', { caveat: 'not-judged' })];
  const warnings = [{ checker: 'a', runs: 2, title: '', summary: '', replay: '' }];
  const search = { systemOptions: {}, operations: 0, faults: 0, warnings };
  const sum = readAsFormat1({
    ...campaignWith({ runs: [listed([warned, idle])] }),
    search,
    caveats: undefined,
  }).caveats;
  expect(sum).toMatchObject({
    checked: { a: 3, b: 1 },
    counts: [
      { times: 3, runs: 3, example: { runId: 'run' } },
      { times: 1, example: { runId: undefined } },
    ],
  });
  expect(sumOfCaveats([sum, caveatsOfRun([warned], { title: '', runId: 'later' })]).counts[0]?.example.runId).toBe(
    'run',
  );
  const unstored = caveatsOfRun([warned], { title: '' }).counts;
  expect([lacksExample([], [idle]), lacksExample(sum.counts, [warned]), lacksExample(unstored, [warned])]).toEqual([
    false,
    false,
    true,
  ]);
});

it('an action is never taken if no run that knows the actions took it', () => {
  const lists = ['A, B', undefined, 'B, C'].map((names) =>
    actionsNeverTakenIn([check('a'), check('b', names ? { facts: { [NEVER_TAKEN]: names } } : {})]),
  );
  expect(describeNeverTaken({ neverTaken: neverTakenInAll(lists) })).toBe(
    'Specification actions that occur in no trace: B.',
  );
  expect(describeNeverTaken({})).toBeUndefined();
});
