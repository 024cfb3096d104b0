import { describe, expect, it } from 'vitest';
import type { Anomaly, CheckResult, Verdict } from '../../../../src/core/contracts/checker.js';
import { firstFailureOf } from '../../../../src/results/verdict/failure.js';
import {
  describeTimes,
  findingsOf,
  openingSentences,
  verdictSentences,
} from '../../../../src/results/verdict/findings.js';

const check = (checker: string, verdict: Verdict, anomalies: readonly Anomaly[] = []): CheckResult => ({
  checker,
  verdict,
  summary: `${checker} is ${verdict}.`,
  anomalies,
  facts: {},
});

/** An anomaly in a node's trace. */
const step = (kind: string, title: string, fromUs: number): Anomaly => ({
  kind,
  title,
  story: [],
  operations: [],
  fromUs,
  toUs: fromUs,
});

/** A stale read that a client saw. It spans from the first write that proves it stale to the read. */
const read = (title: string, fromUs: number, toUs: number): Anomaly => ({
  kind: 'stale-read',
  title,
  story: [],
  operations: [{ process: 3, invokeUs: toUs - 1 }],
  fromUs,
  toUs,
});

const stale = read('process 3 read k4 = 1, but 2 had been acknowledged', 500_000, 50_000_000);
const commit = step('CommitQuorum', 'n3 committed index 1 with 2 of the 3 copies that it needs', 1_000_000);

describe('a run', () => {
  const crash = (atUs: number) => check('crashes', 'invalid', [step('panic', 'n2 panicked', atUs)]);
  const lost = { ...read('the write of 7 was lost', 0, 60e6), kind: 'lost-write' };

  it.each([1, 70])('leads with lost data, and also tells a crash at %i s', (seconds) => {
    const checks = [crash(seconds * 1e6), check('linearizability', 'invalid', [stale, lost])];
    expect(openingSentences({ verdict: 'invalid', checks })).toEqual([
      'The write of 7 was lost.',
      `Also: ${stale.title}.`,
      `At ${seconds}.000 s, n2 panicked.`,
    ]);
    expect(firstFailureOf({ checks })?.rule).toBe(seconds === 1 ? 'panic' : 'stale-read');
  });

  it('leads with the rule that broke first, and then tells the wrong answer that followed', () => {
    const checks = [check('raft-safety', 'invalid', [commit]), check('linearizability', 'invalid', [stale])];
    expect(openingSentences({ verdict: 'invalid', checks }).join(' ')).toMatch(
      /^At 1.000 s, .* breaks CommitQuorum\. 49.00 s later: process 3 read /,
    );
  });
});

describe('the first sentences of a report', () => {
  it('name the cause and what clients saw of it, although the proof begins with earlier operations', () => {
    const checks = [check('linearizability', 'invalid', [stale]), check('raft-safety', 'invalid', [commit])];
    expect(verdictSentences({ verdict: 'invalid', checks })).toEqual([
      'At 1.000 s, n3 committed index 1 with 2 of the 3 copies that it needs, which breaks CommitQuorum.',
      '49.00 s later: process 3 read k4 = 1, but 2 had been acknowledged.',
    ]);
  });

  it('name the worst violation of the same checker if clients saw nothing', () => {
    const vote = step('VoteOnce', 'n5 voted twice in term 13', 2_000_000);
    const leaders = step('ElectionSafety', 'n3 and n5 were both leaders of term 13', 2_010_000);
    expect(
      verdictSentences({ verdict: 'invalid', checks: [check('raft-safety', 'invalid', [leaders, vote])] }),
    ).toEqual([
      'At 2.000 s, n5 voted twice in term 13, which breaks VoteOnce.',
      '10.0 ms later: n3 and n5 were both leaders of term 13.',
    ]);
  });

  it('date a contradiction by its second half, and a standstill by its start', () => {
    const lasting = (kind: string, title: string) => [{ ...step(kind, title, 5e6), toUs: 21e6 }];
    const leaders = check('reported-status', 'invalid', lasting('two-leaders', 'n3 and n1 both led'));
    expect(
      verdictSentences({ verdict: 'invalid', checks: [leaders, check('linearizability', 'invalid', [stale])] }),
    ).toEqual([
      'At 21.000 s, n3 and n1 both led.',
      '29.00 s later: process 3 read k4 = 1, but 2 had been acknowledged.',
    ]);
    const outage = check('availability', 'invalid', lasting('not-recovered', 'nobody served'));
    expect(verdictSentences({ verdict: 'invalid', checks: [outage] })).toEqual(['At 5.000 s, nobody served.']);
  });

  it('are those of the checker if it names no anomaly', () => {
    expect(verdictSentences({ verdict: 'invalid', checks: [check('mine', 'invalid')] })).toEqual(['mine is invalid.']);
  });

  it('say what is missing if the verdict is unknown', () => {
    const checks = [check('linearizability', 'valid'), check('evidence', 'unknown')];
    expect(verdictSentences({ verdict: 'unknown', checks })[1]).toBe('evidence is unknown.');
    const error = { code: 'not-ready', message: 'n2 ended.\nThe last lines:' };
    expect(verdictSentences({ verdict: 'unknown', checks, error })[1]).toBe('Assay stopped: n2 ended.');
  });
});

describe('the findings of a run', () => {
  it('are in the order of time, and name each kind once', () => {
    const later = step('CommitQuorum', 'n3 committed index 2 too early', 3_000_000);
    const undated: Anomaly = { kind: 'odd', title: 'something is odd', story: [], operations: [] };
    const checks = [
      check('mine', 'invalid', [undated]),
      check('linearizability', 'invalid', [stale]),
      check('raft-safety', 'invalid', [later, commit]),
    ];
    expect(findingsOf(checks).map(({ anomaly, others }) => [anomaly, ...others])).toEqual([
      [commit, later],
      [stale],
      [undated],
    ]);
  });

  it('have an exact count only if their checker has counted them all', () => {
    const counted = { ...check('raft-safety', 'invalid', [commit]), facts: { [commit.kind]: 74 } };
    const findings = findingsOf([counted, check('linearizability', 'invalid', [stale, stale, stale])]);
    expect(findings.map((each) => describeTimes(each))).toEqual(['74 times', 'at least 3 times']);
  });
});

it('a violation is followed by the node that strained its streams', () => {
  const checks = [
    check('streams', 'unknown'),
    check('availability', 'invalid', [step('not-recovered', 'nobody served', 0)]),
  ];
  expect(verdictSentences({ verdict: 'invalid', checks })).toEqual([
    'At 0.000 s, nobody served.',
    'streams is unknown.',
  ]);
});
