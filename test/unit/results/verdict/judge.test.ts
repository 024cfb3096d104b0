import { describe, expect, it } from 'vitest';
import { assessRun } from '../../../../src/campaign/runs/run-assessment.js';
import { hunt } from '../../../../src/campaign/strategies/hunt/hunt.js';
import { exitCodeOfCampaign } from '../../../../src/cli/exit-codes.js';
import { type CheckResult, idleChecker } from '../../../../src/core/contracts/checker.js';
import type { CampaignRun, TallyRow } from '../../../../src/results/store/campaign-record.js';
import { applyReasons } from '../../../../src/results/verdict/apply-reasons.js';
import { decidingRun, overallVerdict } from '../../../../src/results/verdict/judge.js';
import { worstFirst } from '../../../../src/results/verdict/run-verdict.js';
import { describeStop, describeTally, describeUnknown } from '../../../../src/results/verdict/tally.js';
import { unknownReasonOf } from '../../../../src/results/verdict/unknown-reason.js';
import { mayRepeat } from '../../../../src/results/verdict/unknowns.js';
import { imaginaryPool } from '../../../support/campaign-runs.js';
import { smallEnvironment } from '../../../support/small-campaign.js';
import { RUN } from '../../campaign/bugs/sample-bugs.js';
import { readAsFormat1 } from '../report/sample-campaign.js';
import { anomaly, COUNTS, campaignWith, check, listed, runWith } from './sample-runs.js';

const VALID: TallyRow = { verdict: 'valid', role: 'drawn', runs: 1 };
const unknown = (checker: string, more: Partial<CheckResult> = {}) => check(checker, { verdict: 'unknown', ...more });
const [THIN, NOT_BACK] = [
  unknown('evidence', { reason: 'thin-evidence' }),
  unknown('evidence', { reason: 'node-not-back' }),
];
const GAVE_UP = unknown('linearizability', { isSafety: true });

it.each([
  ['harness', 'unknown', []],
  ['not-deterministic', 'unknown', []],
  ['spun', 'unknown', []],
  ['node-not-back', 'unknown', []],
  ['cut-off', 'valid', []],
  ['undecided', 'valid', []],
  ['excused', 'valid', []],
  ['probe-failed', 'valid', ['docker']],
  ['overloaded', 'valid', ['sim', 'docker']],
  ['thin-evidence', 'valid', ['sim', 'docker']],
] as const)('a run that ends with %s leaves a sample %s, and is repeated in %j', (reason, verdict, backends) => {
  const verdictAs = (role: TallyRow['role']) =>
    overallVerdict([VALID, { verdict: 'unknown', role, runs: 1, reason }], { finished: true }).verdict;
  expect([verdictAs('drawn'), verdictAs('required'), verdictAs('replaced')]).toEqual([verdict, 'unknown', 'valid']);
  expect(['sim', 'docker'].filter((each) => mayRepeat({ reason }, { virtualTime: each === 'sim' }))).toEqual(backends);
});

describe('an undecided check', () => {
  it('is one of safety by the class of its checker, unless it had too little to check or says otherwise', () => {
    const checkers = [idleChecker('safe', ''), { ...idleChecker('live', ''), class: 'liveness' as const }];
    const isSafety = (own: CheckResult, ok = 1) =>
      unknownReasonOf(runWith(applyReasons([own], { checkers }), { counts: { ...COUNTS, ok } }))?.isSafety;
    expect([unknown('safe'), unknown('crashes')].map((each) => isSafety(each))).toEqual([true, true]);
    for (const each of [unknown('live'), unknown('safe', { isSafety: false }), { ...THIN, checker: 'safe' }])
      expect(isSafety(each)).toBeUndefined();
    expect(isSafety(unknown('safe'), 0)).toBeUndefined();
  });

  it('of safety is not hidden by another, and its run is stored', () => {
    const run = runWith([THIN, unknown('live'), GAVE_UP]);
    expect(unknownReasonOf(run)?.checker).toBe('linearizability');
    expect(unknownReasonOf(runWith([GAVE_UP, NOT_BACK]))?.reason).toBe('node-not-back');
    const request = { title: '', options: RUN, keeps: { unless: [] } };
    expect([run, runWith([NOT_BACK]), runWith([THIN])].map((each) => assessRun(each, request, false).isKept)).toEqual([
      true,
      true,
      false,
    ]);
  });

  it('of safety in one of many runs gives a hunt the exit code 2, and a link to that run', async () => {
    const gaveUp = { verdict: 'unknown', doubt: unknownReasonOf(runWith([GAVE_UP])), runId: 'stored' } as const;
    const pool = imaginaryPool(
      1,
      () => 'valid',
      (_, { number }) => (number === 2 ? gaveUp : {}),
    );
    const { record } = await hunt(
      { system: 'raft', systemOptions: {}, seed: 1 },
      await smallEnvironment({ pool, runs: 5 }),
    );
    expect(exitCodeOfCampaign(record)).toBe(2);
    expect(record.tally).toContainEqual(expect.objectContaining({ isSafety: true, runIds: ['stored'] }));
  });
});

it('an error is the reason of a run, unless overload made its start late', () => {
  const late = unknown('start', { reason: 'overloaded' });
  const reasonOf = (code: string) => unknownReasonOf(runWith([THIN, late], { error: { code, message: code } }));
  expect(['spun', 'harness', 'not-ready'].map(reasonOf)).toEqual([
    { reason: 'spun', summary: 'spun' },
    { reason: 'harness', summary: 'harness' },
    { reason: 'overloaded', checker: 'start', summary: 'Of start.' },
  ]);
  expect(unknownReasonOf(runWith([]))).toEqual({ reason: 'harness', summary: 'the run did not finish' });
  expect(unknownReasonOf(runWith([check('a')]))).toBeUndefined();
});

it('the run that decides is a violation, or else an unknown one that is not tolerated', () => {
  const [valid, thin, hung, crashed] = [
    runWith([check('a')]),
    runWith([THIN]),
    runWith([NOT_BACK]),
    runWith([check('crashes', { anomalies: [anomaly('crash')] })]),
  ];
  expect(decidingRun([valid], [thin, hung, crashed])).toBe(crashed);
  expect(decidingRun([valid], [thin, hung])).toBe(hung);
  expect(decidingRun([valid], [thin])).toBe(valid);
  expect(decidingRun([valid, thin])).toBe(thin);
  expect(worstFirst([valid, thin, crashed])).toEqual([crashed, thin, valid]);
});

it('a sample needs a run, its end, its evidence and its share of valid runs', () => {
  const thin: TallyRow = { verdict: 'unknown', role: 'drawn', runs: 1, reason: 'thin-evidence' };
  const evidence = { verdict: 'unknown', summary: 'Few faults.', wayOut: 'Add some.' } as const;
  const judged = [
    overallVerdict([], { finished: true }),
    overallVerdict([VALID], { finished: false }),
    overallVerdict([VALID], { finished: true, evidence }),
  ];
  expect(judged.map(({ verdict }) => verdict)).toEqual(['unknown', 'unknown', 'unknown']);
  expect(overallVerdict([], { finished: true, mayBeEmpty: true }).verdict).toBe('valid');
  expect(overallVerdict([VALID, thin], { finished: true, leastValid: 0.5 }).verdict).toBe('valid');
  const summary =
    'Inconclusive: only 1 of 2 runs could show that the system is valid, but 95 % are needed. The others: 1 with too little evidence.';
  const strict = { finished: true, leastValid: 0.95, wayToMoreValid: 'Look.' };
  expect(overallVerdict([VALID, thin], strict).evidence).toEqual({ verdict: 'unknown', summary, wayOut: 'Look.' });
  expect(overallVerdict([VALID, thin], { ...strict, evidence }).evidence).toMatchObject({
    summary: `${summary} Few faults.`,
    wayOut: 'Look. Add some.',
  });
});

describe('the tally of a campaign that lists its runs', () => {
  const roleOf = (run: CampaignRun, profile = 'quick') => campaignWith({ profile, runs: [run] }).tally[0]?.role;

  it('lets other episodes replace a run only if that cannot have had a bug', () => {
    const roles = [THIN, GAVE_UP, NOT_BACK, check('a')].map((each) => roleOf(listed([each], { episodes: 1 })));
    expect(roles).toEqual(['drawn', 'required', 'required', 'required']);
  });

  it('requires an unlucky run, except in a proof or if the budget stopped it', () => {
    const unlucky = listed([unknown('evidence', { reason: 'probe-failed' })]);
    expect([roleOf(unlucky), roleOf(listed([GAVE_UP]), 'prove-fix')]).toEqual(['required', 'required']);
    expect([roleOf(unlucky, 'prove-fix'), roleOf({ ...unlucky, stoppedBy: 'budget' })]).toEqual(['drawn', 'drawn']);
  });

  it('infers the reasons that older versions did not store', () => {
    const old = (checks: CheckResult[], more = {}) =>
      readAsFormat1(campaignWith({ runs: [listed(checks, { doubt: undefined, ...more })] })).runs[0]?.doubt;
    expect([
      old([THIN]),
      old([THIN], { probeFailed: true }),
      old([GAVE_UP, THIN]),
      old([GAVE_UP, NOT_BACK]),
      old([THIN], { stoppedBy: 'harness' }),
      old([]),
      old([check('a')]),
    ]).toMatchObject([
      { reason: 'thin-evidence', checker: 'evidence' },
      { reason: 'probe-failed' },
      { reason: 'undecided', checker: 'linearizability' },
      { reason: 'node-not-back', checker: 'evidence' },
      { reason: 'harness' },
      { reason: 'harness' },
      undefined,
    ]);
    const varied = [undefined, 'evidence', 'other'].map((checker) => ({
      title: '',
      verdict: 'unknown' as const,
      options: RUN,
      doubt: checker ? { checker, summary: '', replay: '' } : undefined,
    }));
    expect(readAsFormat1({ ...campaignWith({}), varied, tally: undefined }).tally.map(({ reason }) => reason)).toEqual([
      'thin-evidence',
      'node-not-back',
      'undecided',
    ]);
  });

  it('joins equal endings, and is told with the most frequent reason first', () => {
    const replaced = ['a', 'b'].map((runId) => listed([THIN], { runId }));
    const tally = campaignWith({ runs: [listed([check('a')]), listed([NOT_BACK])], replaced }).tally;
    expect(tally[2]).toEqual({
      ...{ verdict: 'unknown', role: 'replaced', runs: 2, reason: 'thin-evidence', checker: 'evidence' },
      ...{ runIds: ['a', 'b'], first: { title: 'title', summary: 'Of evidence.', replay: 'replay' } },
    });
    const reasons =
      'unknown (2 with too little evidence, 1 with a node that did not come back). 2 of the unknown runs were repeated.';
    expect([describeTally(tally), describeUnknown(tally)]).toEqual([
      `4 runs were made: 1 valid, 0 invalid, 3 ${reasons}`,
      `3 of them were ${reasons}`,
    ]);
    expect([describeTally([VALID]), describeUnknown([VALID])]).toEqual([
      '1 run was made: 1 valid, 0 invalid, 0 unknown.',
      undefined,
    ]);
    const one = campaignWith({ replaced: replaced.slice(1) }).tally;
    expect(describeUnknown(one)).toBe(
      '1 of them was unknown (1 with too little evidence). 1 of the unknown runs was repeated.',
    );
    expect(describeTally(one)).toContain('1 unknown (1 with');
  });

  it('says where an unfinished campaign stopped', () => {
    const stops = [undefined, { done: 1, of: 3 }, { done: 3, of: 3 }].map((progress) =>
      describeStop(campaignWith({ tally: [VALID], progress })),
    );
    expect(stops).toEqual(['after 1 run', 'with 2 runs remaining', 'before its end']);
  });
});
