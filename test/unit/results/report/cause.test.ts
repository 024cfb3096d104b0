import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { SAFETY_RULES } from '../../../../src/conformance/raft/safety/rules.js';
import type { CheckResult } from '../../../../src/core/contracts/checker.js';
import type { QuorumFacts, QuorumProtocol } from '../../../../src/core/contracts/quorum-facts.js';
import {
  QUORUM_PAPERS,
  QUORUM_RULES,
  QUORUM_WORDS,
  quorumProperty,
  quoteQuorumRule,
} from '../../../../src/core/contracts/quorum-properties.js';
import type { TraceEvent } from '../../../../src/core/history/trace.js';
import type { CausePictures } from '../../../../src/results/report/cause/cause-pictures.js';
import { readCausePictures } from '../../../../src/results/report/cause/read-statements.js';
import { logsFigure, sequenceFigure } from '../../../../src/results/report/page/cause-figures.js';
import { causeOfRun, ruleSentenceOf } from '../../../../src/results/story/cause.js';
import { describeCaseSteps, describeFailedCase, failedCaseOf } from '../../../../src/results/story/failed-case.js';
import { stepsByImportance } from '../../../../src/results/story/key-steps.js';
import { describeLag } from '../../../../src/results/story/raft-events.js';
import { worstFindingsFirst } from '../../../../src/results/verdict/findings.js';
import { openingSentencesOf } from '../../../../src/results/words/describe-reproduced.js';
import { narrate } from '../../../../src/run/ending/narrative.js';
import { casesOf } from '../../../../src/run/faults/steps/results.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { ALL_CASES, stepsOfCase } from '../../../../src/scenarios/conformance/index.js';

const folder = mkdtempSync(join(tmpdir(), 'assay-cause-'));
afterAll(() => rmSync(folder, { recursive: true }));

type Sent = readonly [link: string, facts: QuorumFacts<number>, isLost?: 'lost'];
const NODES = ['n1', 'n2', 'n3'];

const anomaly = (kind: string, seconds: number, more = {}) => ({
  ...{ kind, title: `${kind} happened`, story: [], operations: [], fromUs: seconds * 1e6, toUs: seconds * 1e6 },
  ...more,
});
const invalid = (anomalies: CheckResult['anomalies'], more = {}): CheckResult[] => [
  { checker: 'c', verdict: 'invalid', summary: '', facts: {}, anomalies, ...more },
];

/** One message a second. The last one breaks a rule. */
async function draw(protocol: QuorumProtocol, messages: readonly Sent[], ids = [...messages.keys()], type = 'M') {
  const lines = messages.flatMap(([[from, to], facts, isLost], id) => [
    { id, from: `n${from}`, to: `n${to}`, sentUs: id * 1e6, type, facts },
    ...(isLost ? [] : [{ delivered: id, timeUs: id * 1e6 + 1 }]),
  ]);
  writeFileSync(join(folder, 'quorum-messages.ndjson'), lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  const first = { checker: 'c', anomaly: anomaly('Rule', messages.length - 1, { messages: { protocol, ids } }) };
  return (await readCausePictures(folder, NODES, { first, effects: [] })) as CausePictures;
}

/** The last panel. `-`: no entry, `!`: committed. */
function lastLogs({ panels }: CausePictures): string[] | undefined {
  return panels.at(-1)?.rows.map(({ cells }) =>
    cells
      .map((cell) => {
        const text = cell.kind === 'entry' ? `${cell.epoch}${cell.value ?? ''}` : cell.kind === 'none' ? '-' : '?';
        return cell.isCommitted ? `${text}!` : text;
      })
      .join(' '),
  );
}

const propose = (epoch: number, value: number, slot = 1) => ({ epoch, proposed: { slot, values: [value] } });

describe('the picture of the logs', () => {
  it.each<[string, Sent[], string[]]>([
    ['slot 0 is like any other', [['12', propose(1, 7, 0), 'lost']], ['1', '-', '-']],
    ['a lost proposal leaves no entry', [['12', propose(1, 7), 'lost']], ['1', '-', '-']],
    [
      'an entry that has arrived is unknown until it is acknowledged',
      [
        ['12', propose(1, 7)],
        ['13', propose(1, 7)],
        ['31', { epoch: 1, accepted: { slot: 1 } }],
      ],
      ['1', '?', '1'],
    ],
    [
      'two values for a slot get letters, and only the node that says so has committed',
      [
        ['12', propose(1, 7)],
        ['21', { epoch: 1, accepted: { slot: 1 } }],
        ['12', { committed: { slot: 1 } }],
        ['31', propose(2, 8), 'lost'],
      ],
      ['1a!', '1a', '2b'],
    ],
    [
      'with holes, a commit of all slots up to one does not say which of two values was chosen',
      [
        ['12', propose(1, 7), 'lost'],
        ['32', propose(2, 8)],
        ['23', { epoch: 2, accepted: { slot: 1 } }],
        ['12', { epoch: 3, promised: true, committed: { upTo: 1 } }],
      ],
      ['?!', '2b', '2b'],
    ],
    [
      'a promise that leaves an entry out removes it',
      [
        ['12', propose(1, 7)],
        ['21', { epoch: 1, accepted: { slot: 1 } }],
        ['32', { epoch: 2, asked: true, fromSlot: 1 }],
        ['23', { epoch: 2, promised: true, entries: [] }],
      ],
      ['1', '-', '-'],
    ],
    [
      'guesses and other instances are left out',
      [
        ['21', { ...propose(3, 9), isGuess: true }],
        ['31', { ...propose(2, 8), instance: 2 }],
        ['12', propose(1, 7), 'lost'],
      ],
      ['1', '-', '-'],
    ],
  ])('shows that %s', async (_, messages, logs) => {
    expect(lastLogs(await draw('paxos', messages))).toEqual(logs);
  });

  it('has the zxids of Zab, and nothing between two epochs', async () => {
    const [first, second] = [2 ** 32 + 1, 2 ** 33 + 1];
    const pictures = await draw('zab', [
      ['12', propose(1, 7, first)],
      ['21', { epoch: 1, accepted: { upTo: first } }],
      ['23', propose(2, 8, second)],
      ['32', { epoch: 2, accepted: { upTo: second } }],
    ]);
    expect(lastLogs(pictures)).toEqual(['1 -', '1 2', '? 2']);
    expect(logsFigure(pictures)?.text).toMatch(/zxid.*0x100000001.*0x200000001/);
  });
});

describe('the sequence diagram', () => {
  it('has the cited messages with their requests, and no others', async () => {
    const messages: Sent[] = [
      ['13', propose(1, 6, 2)],
      ['12', propose(1, 7)],
      ['13', { epoch: 1 }],
      ['21', { epoch: 1, accepted: { slot: 1 } }],
    ];
    const { sequence } = await draw('paxos', messages, [3]);
    expect(sequence.map(({ step, breaks }) => [step.label, breaks])).toEqual([
      ['proposes slot 1 in ballot 1', undefined],
      ['accepts slot 1 in ballot 1', 'Rule'],
    ]);
  });

  it('has at most twelve, among them the one that breaks the rule, and escapes their types', async () => {
    const messages = Array.from({ length: 30 }, (_, at): Sent => ['12', propose(1, at, at)]);
    const pictures = await draw('paxos', messages, undefined, '<img>');
    expect([pictures.sequence.length, pictures.sequence.at(-1)?.breaks]).toEqual([12, 'Rule']);
    expect(sequenceFigure(pictures).text + logsFigure(pictures)?.text).not.toContain('<img>');
  });

  it('is left out if the file is gone', async () => {
    const first = { checker: 'raft-safety', anomaly: anomaly('Rule', 1, { nodes: ['n1'] }) };
    expect(await readCausePictures(folder, NODES, { first, effects: [] })).toBeUndefined();
  });
});

describe('the cause of a run', () => {
  const lost = anomaly('lost-write', 12, { operations: [{ process: 0, invokeUs: 0 }] });
  const afterVote = (title: string, seconds = 9) =>
    invalid([anomaly('Rule', 10, { title: 'n2 leads term 3 without entry 4' })], {
      marked: [anomaly('Departure', seconds, { title, reason: 'no-safety-property' })],
    });
  const kindsOf = (checks: CheckResult[]) => {
    const cause = causeOfRun({ checks });
    return cause && [cause.first, ...cause.effects].map((each) => each.anomaly.kind);
  };

  it('is followed by the rules that broke before the harm', () => {
    const rules = [anomaly('First', 10), anomaly('SameStep', 10), anomaly('Next', 11), anomaly('Later', 13)];
    expect(kindsOf(invalid([lost, ...rules]))).toEqual(['First', 'Next', 'lost-write']);
    expect(kindsOf(invalid([lost, anomaly('Later', 13)]))).toBeUndefined();
  });

  it.each([
    [9, ['Departure', 'Rule']],
    [1, ['Rule']],
    [11, ['Rule']],
  ])('is a departure at %d s only if that came shortly before the violation', (seconds, kinds) => {
    expect(kindsOf(afterVote('n1 voted for n2 in term 3', seconds))).toEqual(kinds);
  });

  it('is not a departure that shares only the term of an entry with the violation', () => {
    expect(kindsOf(afterVote('n2 sent entry 4 of term 3 in term 2'))).toEqual(['Rule']);
    expect(kindsOf(afterVote('n2 sent entry 4 of term 2 in term 3'))).toEqual(['Departure', 'Rule']);
  });

  it.each(['n1 voted for n2 in term 2', 'n1 voted for n3 in term 3'])(
    'is not that %s, which is told later',
    (title) => {
      const checks = afterVote(title);
      expect(kindsOf(checks)).toEqual(['Rule']);
      expect(openingSentencesOf({ verdict: 'invalid', checks })).toEqual([
        expect.stringContaining('which breaks Rule'),
        `Earlier, at 9.000 s, ${title}, which departs from Departure. That may be unrelated.`,
      ]);
    },
  );

  it('is a departure from a rule that the failed case tests, in the narrative too', () => {
    const steps = [{ text: '', timeUs: 0 }];
    const cases = [{ name: 'own', result: 'failed' as const, steps, rules: ['Departure'], elections: 1 }];
    const run = { verdict: 'invalid' as const, checks: afterVote('n1 voted'), cases };
    const lead = openingSentencesOf(run);
    expect(lead[0]).toBe('At 9.000 s, n1 voted, which breaks Departure.');
    const rest = { options: runOptions({ system: 'raft', seed: 1 }), counts: { ok: 0, fail: 0, info: 0, shed: 0 } };
    expect(narrate({ ...run, ...Object(rest) }, 0).slice(0, lead.length)).toEqual(lead);
  });

  it('is no anomaly of transactions, so lost data comes first', () => {
    const checks = invalid([{ ...lost, ...anomaly('G1c', 1), operations: lost.operations }, lost]);
    expect(worstFindingsFirst({ checks }).map((each) => each.anomaly.kind)).toEqual(['lost-write', 'G1c']);
  });
});

describe('the sentence of a rule', () => {
  it.each(Object.entries(SAFETY_RULES))('%s of raft-safety has its section', (_, { section }) => {
    expect(section).toMatch(/^(after )?((thesis )?§\d|Figure \d)/);
  });

  it('does not credit the paper with a bound in heartbeat intervals', () => {
    const bounded = Object.values(SAFETY_RULES).filter(({ statement }) => statement.includes('heartbeat interval'));
    expect(new Set(bounded.map(({ section }) => section.split(' ')[0]))).toEqual(new Set(['after']));
  });

  it.each(['paxos', 'vsr', 'zab'] as const)('of %s has its place in the paper, and is quoted once', (protocol) => {
    const { paper, sections } = QUORUM_PAPERS[protocol];
    for (const rule of QUORUM_RULES) {
      expect(sections[rule]).toMatch(/^(§\d|Phases? \d|property \w)/);
      const story = [quoteQuorumRule(rule, protocol)];
      const broken = anomaly(rule, 1, { story, messages: { protocol, ids: [] } });
      expect(ruleSentenceOf({ checker: 'c', anomaly: broken })).toBe(
        `${rule} (${paper} ${sections[rule]}): ${quorumProperty(rule, QUORUM_WORDS[protocol]).statement}`,
      );
    }
  });
});

describe('a failed case', () => {
  const steps = [
    { text: 'S1 commits 1 with S2', timeUs: 1e6 },
    { text: 'S2 has refused S3', timeUs: 2e6, isStalled: true },
  ];
  const [text = '', ofPaxos = ''] = ALL_CASES.filter(({ name }) => name === 'shorter-log').map((each) =>
    String(stepsOfCase(each, [])[0]?.options.script),
  );
  const told = (...args: Parameters<typeof casesOf>) => {
    const failed = failedCaseOf({ cases: casesOf(...args) });
    return failed && describeFailedCase(failed);
  };
  const attempt = { steps, cast: ['n3', 'n1', 'n2'], decisive: { timeUs: 1e6, nodes: ['n1', 'n2'] } };
  const script = { name: 'shorter-log', text, attempts: [attempt], elections: 1 };
  const losses = 'The disk of n2 lost the rename to db.';
  const circumstances = { faults: `No fault was active. ${losses}`, losses, staleFiles: ['db'] };
  const operations = [{ process: 0, invokeUs: 1.5e6 }];
  const renamed = invalid([anomaly('replicas-differ', 3, { circumstances })]);

  it('has its rule, and its steps with the real nodes', () => {
    const failed = failedCaseOf({ cases: casesOf([script], invalid([anomaly('LeaderCompleteness', 3)])) });
    expect(failed && [describeFailedCase(failed), ...describeCaseSteps(failed, 9)]).toEqual([
      expect.stringMatching(/^The case shorter-log \(§5.4.1\) failed. Its rule: A node refuses/),
      '1.000 s: n3 commits 1 with n1',
      '2.000 s: n1 has refused n2 (this did not happen)',
    ]);
  });

  it('is not blamed for a lost rename, unless a witness has seen a wrong decision', () => {
    const lost = invalid([anomaly('lost-write', 3, { circumstances, operations })]);
    expect(casesOf([script], lost)[0]?.result).toBe('not-reached');
    const attempts = [{ ...attempt, wrongAt: 'hasRefused' } as const];
    expect(casesOf([{ ...script, attempts }], lost)[0]?.result).toBe('failed');
  });

  it.each([
    ['hasRefused', 'departed'],
    ['recovers', undefined],
  ] as const)('that the run has cut short after a wrong %s is %s', (wrongAt, result) => {
    const text = wrongAt === 'recovers' ? 'the cluster recovers' : 'S2 has refused S3';
    const attempts = [{ ...attempt, wrongAt, steps: [{ text, timeUs: 1e6, isStalled: true as const }] }];
    expect(casesOf([{ ...script, attempts }], [])[0]?.result).toBe(result);
  });

  it('has not departed from its rule if half of the nodes commit, and the other half elect nobody', () => {
    const marked = [{ ...anomaly('CommitByHalf', 2), reason: 'no-safety-property' as const }];
    const played = { ...script, rules: ['CommitByHalf'], outcome: { result: 'passed' }, endedUs: 3e6 } as const;
    expect(
      casesOf(
        [played],
        invalid([]).map((check) => ({ ...check, verdict: 'valid', marked })),
      ),
    ).toMatchObject([{ result: 'not-reached', reason: expect.stringContaining('declare `quorums`') }]);
  });

  it('is not excused by a lost rename after its violation', () => {
    const checks = invalid([
      anomaly('lost-write', 3, { operations }),
      anomaly('replicas-differ', 4, { circumstances }),
    ]);
    expect(casesOf([script], checks)[0]?.result).toBe('failed');
  });

  it("has the rule of its protocol, and a user's script of the same name has none", () => {
    const checks = invalid([anomaly('ChosenKept', 3)]);
    expect(told([{ ...script, text: ofPaxos }], checks, { protocol: 'paxos' })).toMatch(
      /\(ChosenKept\) failed. Its rule: A new leader/,
    );
    expect(told([{ ...script, text: 'S1 crashes' }], checks)).toBe(
      'The violation came during the script "shorter-log".',
    );
  });

  it('is not said to have failed for a crash, and has no steps after it', () => {
    const checks = invalid([anomaly('crash', 1.5)]);
    expect(told([script], checks)).toMatch(/^The violation came during the case shorter-log/);
    expect(casesOf([script], checks)[0]?.steps).toHaveLength(1);
  });

  it('gives a lost rename a sentence of its own', () => {
    const cases = casesOf([script], renamed);
    expect(openingSentencesOf({ verdict: 'invalid', checks: renamed, cases })).toContain(losses);
  });
});

it("a stale reader's lag is told only if all reads of its node at that time had one index", () => {
  const trace = [
    { name: 'AdvanceCommit', node: 'n1', timeUs: 0, commitIndex: 9 },
    { name: 'ServeRead', node: 'n2', timeUs: 2, index: 7 },
    { name: 'ServeRead', node: 'n2', timeUs: 4, index: 8 },
  ] as TraceEvent[];
  expect(describeLag(trace, 'n2', { invokeUs: 1, answerUs: 3 })).toMatch(/^n2 read its state at index 7,/);
  expect(describeLag(trace, 'n2', { invokeUs: 1, answerUs: 5 })).toBeUndefined();
});

it('a short screen prefers steps with a time to general sentences', () => {
  const story = [
    '1.000 s: n1 had 5.',
    '2.000 s: n2 had 6.',
    'Equal entries give equal states.',
    'In the end, they differ.',
  ];
  expect(stepsByImportance(story)).toEqual([3, 1, 0, 2]);
});
