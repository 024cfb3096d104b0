import { describe, expect, it } from 'vitest';
import { STILL_CRASHED_FACT } from '../../../../src/checkers/liveness/availability.js';
import {
  type Anomaly,
  type Checker,
  type CheckResult,
  idleChecker,
  JUDGED_BY,
  LIKELY_CAUSE,
} from '../../../../src/core/contracts/checker.js';
import type { EarlyEnd } from '../../../../src/results/store/run-record.js';
import { applyReasons } from '../../../../src/results/verdict/apply-reasons.js';
import { explainsAnswers, explainsOutage } from '../../../../src/results/verdict/client-failures.js';
import {
  isFindingOf,
  keyFailuresOf,
  mainFindingOf,
  nameOf,
  sameFailure,
  showsFailure,
} from '../../../../src/results/verdict/failure.js';
import {
  causeNameOf,
  describeRecurrence,
  describeSpecificationUse,
  findingsOf,
  NOT_REPRODUCED_NOTE,
  openingSentences,
  THIN_EVIDENCE_NOTE,
} from '../../../../src/results/verdict/findings.js';
import { setAsideKnownFailures } from '../../../../src/results/verdict/known-findings.js';
import { withLateStartsExcused } from '../../../../src/results/verdict/slow-service.js';
import { CRASH, RUN } from '../../campaign/bugs/sample-bugs.js';
import { anomaly, check, runWith } from './sample-runs.js';

const SECOND = 1_000_000;
const operations = [{ process: 0, invokeUs: 0 }];
const at = (seconds: number, kind: string, more: Partial<Anomaly> = {}) =>
  anomaly(kind, { fromUs: seconds * SECOND, toUs: seconds * SECOND, ...more });
const having = (checker: string, ...anomalies: Anomaly[]) => check(checker, { anomalies });

describe('a failure', () => {
  it('matches by any spelling, by the function of a crash, and by the names of older versions', () => {
    const detailed = { ...CRASH, place: 'main.load: no file' };
    expect(
      [{ ...CRASH, rule: 'Panic' }, detailed, { ...CRASH, checker: 'own' }, { ...CRASH, place: 'main.loader' }].map(
        (each) => sameFailure(CRASH, each),
      ),
    ).toEqual([true, true, false, false]);
    expect(sameFailure({ ...CRASH, checker: 'own-assertions' }, { ...detailed, checker: 'own-assertions' })).toBe(
      false,
    );
    const former = { place: 'new', formerKind: CRASH.rule, formerPlaces: ['older', CRASH.place] };
    expect(isFindingOf(CRASH, { checker: CRASH.checker, anomaly: anomaly('exit', former) })).toBe(true);
    expect(nameOf({ ...CRASH, place: CRASH.rule })).toBe('panic');
  });

  it('is the first, the worst of that checker, the first that clients saw, or the one of its schedule', () => {
    const run = runWith([
      having('clients', at(5, 'wrong', { operations }), at(4, 'Worst')),
      having('trace', at(3, 'Worst'), at(1, 'First'), at(2, 'Minor')),
    ]);
    expect(keyFailuresOf(run).map(({ rule }) => rule)).toEqual(['First', 'Worst', 'wrong']);
    const shows = { rule: 'Minor', checker: 'trace' };
    expect(
      [run, { ...run, options: { ...RUN, schedule: { shows, faults: [] } } }].map(
        (each) => mainFindingOf(each)?.anomaly.kind,
      ),
    ).toEqual(['First', 'Minor']);
    const [bare, own] = [runWith([check('own', { verdict: 'invalid' })]), { rule: 'own', checker: 'own' }];
    expect([keyFailuresOf(bare), keyFailuresOf(runWith([]))]).toEqual([[own], []]);
    expect([showsFailure(run, shows), showsFailure(bare, own), showsFailure(run, own)]).toEqual([true, true, false]);
  });

  it("of a rule is as frequent as its checker's count says", () => {
    const findings = findingsOf([
      { ...having('trace', anomaly('late'), at(1, 'Rule'), at(2, 'Other')), facts: { Rule: 7, late: 7, Other: '9' } },
    ]);
    expect(findings.map(({ anomaly: { kind }, times }) => `${kind} ${times}`)).toEqual(['Rule 7', 'Other 1', 'late 1']);
  });
});

describe('a run opens', () => {
  const cause = { facts: { [LIKELY_CAUSE]: 'Likely.' } };
  const circumstances = { answers: 'Answers.', faults: 'Faults.', logs: 'Logs.' };
  const unknown = ['a', 'b'].map((name) => check(name, { verdict: 'unknown', ...(name === 'a' && cause) }));
  const error = { code: 'harness', message: 'no engine. \nIts log' };

  it.each([
    [runWith([check('a', cause)]), ['No violation was found, and the evidence is sufficient.'], undefined],
    [
      runWith([check('a', { facts: { [THIN_EVIDENCE_NOTE]: 1 } })]),
      [expect.stringContaining('tested little')],
      undefined,
    ],
    [runWith([check('c'), ...unknown]), [expect.stringContaining('too little evidence'), 'Of a.', 'Likely.'], 'a'],
    [runWith(unknown, { error }), ['The run did not finish.', 'Assay stopped: no engine.'], 'an early stop'],
    [
      runWith([], { error: { code: 'bad-option', message: 'no' } }),
      ['The run did not finish.', 'Assay cannot run this configuration: no.'],
      'an early stop',
    ],
    [
      runWith(
        unknown.map((each) => ({ ...each, verdict: 'invalid' })),
        { error, reproduced: false },
      ),
      ['Of a.', 'Likely.', NOT_REPRODUCED_NOTE],
      'a',
    ],
    [
      runWith([having('a', at(1, 'step', { title: 'n1 at 1.0 s' }), at(2, 'step')), ...unknown.slice(1)]),
      ['n1 at 1.0 s.'],
      'step',
    ],
    [
      runWith([having('a', at(1, 'worse'), at(0, 'step', { toUs: SECOND }))]),
      ['At 1.000 s, a step.', 'Also: a worse.'],
      'step',
    ],
    [
      runWith([having('a', at(1, 'read', { operations, circumstances }), at(3, 'cas', { operations, circumstances }))]),
      ['A read.', 'Answers.', 'Faults.', '2.00 s later: a cas.'],
      'read',
    ],
    [
      runWith([
        having('a', at(1, 'step', { circumstances: { faults: 'Faults.', logs: 'Logs.' } })),
        having('availability', anomaly('outage', { operations, circumstances })),
      ]),
      ['At 1.000 s, a step.', 'Faults.', 'Also: a outage.', 'Answers.', 'Logs.'],
      'step',
    ],
  ])('with its cause and what came with that (%#)', (record, sentences, name) => {
    expect([openingSentences(record), causeNameOf(record)]).toEqual([sentences, name]);
  });

  it('with who judged it, and how often its failure came back', () => {
    expect(describeSpecificationUse([check('a'), check('b', { facts: { [JUDGED_BY]: 'Yours.' } })])).toEqual([
      'Yours.',
    ]);
    expect([1, 0].map((failed) => describeRecurrence({ failed, runs: 2 }).includes('still counts'))).toEqual([
      false,
      true,
    ]);
  });
});

describe('after a known failure of n1 at 1 s', () => {
  const of = (...nodes: string[]) => ({ nodes });
  const [STEP, PANIC] = ['trace', 'crashes'].map((checker) =>
    having(checker, at(1, 'known', { ...of('n1'), place: 'Append' })),
  ) as [CheckResult, CheckResult];
  const outage = (seconds: number, ...nodes: string[]) => having('availability', at(seconds, 'outage', of(...nodes)));

  it.each<[string, CheckResult[], string]>([
    ['the same step', [STEP, having('other', at(1, 'B', { ...of('n1'), place: 'Append' }))], 'known'],
    ['that step of another node', [STEP, having('other', at(1, 'B', { ...of('n2'), place: 'Append' }))], 'new'],
    ['that step later', [STEP, having('other', at(2, 'B', { ...of('n1'), place: 'Append' }))], 'new'],
    ['a rule of its checker within a second', [STEP, having('trace', at(2, 'B', of('n1')))], 'after-known'],
    ['a rule of its checker after that', [STEP, having('trace', at(2.000001, 'B', of('n1')))], 'new'],
    ['an outage within 30 s', [STEP, outage(31)], 'after-known'],
    ['an outage after that', [STEP, outage(31.000001, 'n1', 'n2')], 'new'],
    ['an outage soon after such a one', [STEP, outage(31), outage(61)], 'after-known'],
    ['a late outage of that node', [STEP, outage(99, 'n1')], 'after-known'],
    ['a late outage of another', [STEP, outage(99, 'n2')], 'new'],
    ['a late outage after its restart', [PANIC, outage(99, 'n1')], 'new'],
    [
      'a late outage while it is down',
      [PANIC, { ...outage(99), facts: { [STILL_CRASHED_FACT]: 'n3, n1' } }],
      'after-known',
    ],
    ['a stuck majority after a step', [STEP, having('healed-majority', at(2, 'B'))], 'after-known'],
    ['a stuck majority after a crash', [PANIC, having('healed-majority', at(2, 'B'))], 'new'],
    [
      'an outage after a wrong answer',
      [having('trace', at(1, 'known', { operations, place: 'Append' })), outage(2)],
      'new',
    ],
  ])('%s is marked or new', (_, checks, mark) => {
    const { checks: judged, after } = setAsideKnownFailures(checks, [
      { rule: 'known', checker: checks[0]?.checker ?? '', place: 'Append' },
    ]);
    expect([judged.at(-1)?.marked?.[0]?.reason ?? 'new', after]).toEqual([
      mark,
      mark === 'new' ? 'known at Append' : undefined,
    ]);
  });
});

describe('a reason', () => {
  it('changes the summary of a check if it covers its worst finding', () => {
    const summaryWith = (...kinds: string[]) =>
      applyReasons([having('a', anomaly('x'), anomaly('y'))], { isKnown: (_, { kind }) => kinds.includes(kind) })[0]
        ?.summary;
    expect([summaryWith('y'), summaryWith('x'), summaryWith('x', 'y')]).toEqual([
      'Of a.',
      'a y.',
      'Not counted, because it is listed as a known failure: Of a.',
    ]);
  });

  it('of overload comes after the refusal that kept a node out', () => {
    const summary = 'n1 refused to add n2.';
    const check = {
      checker: 'evidence',
      verdict: 'unknown',
      reason: 'node-not-back',
      anomalies: [],
      facts: {},
    } as const;
    expect(withLateStartsExcused({ checks: [{ ...check, summary }] }, 'it lost 2 s')[0]?.summary).toBe(
      `${summary} The machine was overloaded (it lost 2 s), which may explain this.`,
    );
  });

  it('of overload needs as much lost time as the service was late', () => {
    const judged = (byUs: number, lostUs: number) =>
      applyReasons([having('a', anomaly('x', { late: { fromUs: SECOND, toUs: 5 * SECOND, byUs } }))], {
        machine: { lostUs: () => lostUs },
      })[0];
    expect(judged(SECOND, SECOND)).toMatchObject({
      reason: 'overloaded',
      summary: 'The machine was overloaded (it lost 1.00 s of 4.00 s), which may explain this: Of a.',
    });
    expect([judged(9, 8), judged(0, 0), judged(0, 1)].map((each) => each?.verdict)).toEqual([
      'invalid',
      'invalid',
      'unknown',
    ]);
    const checks = [check('a', { reason: 'node-not-back' }), check('b')];
    const reasons = ['not-ready', 'harness'].map((code) =>
      withLateStartsExcused({ checks, error: { code, message: '' } }, '').map(({ reason }) => reason),
    );
    expect(reasons).toEqual([
      ['overloaded', 'overloaded', undefined],
      ['overloaded', undefined],
    ]);
  });

  it('of a cut keeps only safety, or also the standstill that ended the run', () => {
    const checks = [
      having('healed-majority', anomaly('x')),
      having('safe', anomaly('y')),
      having('catch-up', anomaly('z')),
      check('steady-service'),
    ];
    const cutBy = (reason: EarlyEnd['reason'], ...more: Checker[]) => {
      const checkers = checks.map(
        ({ checker }): Checker => ({ ...idleChecker(checker, ''), class: checker === 'safe' ? 'safety' : 'liveness' }),
      );
      const [cut, ...others] = applyReasons(checks, {
        cut: { reason, events: 1, atUs: 0 },
        checkers: [...checkers, ...more],
      });
      return [
        others.map(({ verdict, caveat }) => caveat ?? verdict).join(' '),
        cut?.summary.replace(/.*?because .*?\. /, ''),
      ];
    };
    const { class: _, ...undeclared } = idleChecker('own', '');
    const unconfirmed = 'The run was cut off, so this finding is not confirmed: Of';
    expect(cutBy('time')).toEqual([
      'unknown invalid unknown not-judged',
      `The run was checked only for safety. ${unconfirmed} healed-majority. ${unconfirmed} catch-up.`,
    ]);
    expect(cutBy('standstill', undeclared)).toEqual([
      'invalid invalid unknown not-judged',
      expect.stringMatching(/^Apart from that, .* no `class`: own\.$/),
    ]);
  });

  it('of the client program needs its failure at that time, or its count in an older run', () => {
    const client = (kind: string, clients = 2) =>
      check('client', { facts: { clients }, marked: [{ ...at(2, kind), reason: 'of-client' }] });
    expect([1, 2, 3].map((seconds) => explainsOutage(client('exit', 9), 'a', at(seconds, 'x')))).toEqual([
      false,
      true,
      false,
    ]);
    expect([2, 3].map((clients) => explainsOutage(client('late', clients), 'a', at(2, 'x')))).toEqual([true, false]);
    expect(
      [at(1, 'x', { operations }), at(2, 'x', { operations }), at(2, 'x')].map((each) =>
        explainsAnswers(client('contradiction'), each),
      ),
    ).toEqual([false, true, false]);
    const old = (contradictions: number) =>
      check('client', { facts: { lapses: 1, lapsesAfterLoad: 0, contradictions } });
    expect(['a', 'availability'].map((checker) => explainsOutage(old(0), checker, anomaly('x')))).toEqual([
      true,
      false,
    ]);
    expect([old(1), old(0), client('exit')].map((each) => explainsAnswers(each, at(2, 'x', { operations })))).toEqual([
      true,
      false,
      false,
    ]);
  });
});
