import { describe, expect, it } from 'vitest';
import { checkerStoryOf } from '../../../../src/results/story/checker-story.js';
import type { Finding } from '../../../../src/results/verdict/findings.js';

const TWO = [1, 2].map((process) => ({ process, invokeUs: process * 1e6 }));

function told(checker: string, anomaly: Partial<Finding['anomaly']>, form?: 'brief') {
  return checkerStoryOf({ checker, anomaly: { kind: 'bad', title: '', story: [], operations: [], ...anomaly } }, form);
}

describe('the last step of a story states the failure', () => {
  const write = '1.000 s to 1.100 s: process 1 wrote 2.';
  const read = '2.000 s to 2.100 s: process 2 read 1, but it held 2.';
  const stale = { title: 'process 2 read 1 at 2.100 s, but it held 2', operations: TWO, toUs: 2_100_000 };

  it('after a wrong answer, and the conclusions follow without numbers', () => {
    expect(told('linearizability', { ...stale, story: [write, read, 'No order explains it.'] })).toEqual({
      steps: [write, read],
      remarks: ['No order explains it.'],
    });
  });

  it('if the wrong operation began before another, also in the brief story', () => {
    expect(told('linearizability', { ...stale, story: [], brief: [read, write, 'So.'] }, 'brief')).toEqual({
      steps: [read, write, '2.100 s: process 2 read 1, but it held 2.'],
      remarks: ['So.'],
    });
  });

  it.each<[string, Partial<Finding['anomaly']>, string]>([
    [
      'raft-safety',
      { kind: 'VoteOnce', title: 'n1 voted twice', story: ['0.500 s: n1 voted twice.'], toUs: 500_000 },
      '0.500 s: n1 voted twice, which breaks VoteOnce.',
    ],
    ['crashes', { title: 'n2 panicked', story: ['Log of n2:\nboom'], fromUs: 1000 }, '0.001 s: n2 panicked.'],
    [
      'availability',
      { title: 'no read succeeded', story: [write, 'None did later.'], operations: TWO, toUs: 9e6 },
      '9.000 s: no read succeeded.',
    ],
    ['at-rest', { title: 'n3 lags', story: ['30.000 s: Assay gave up.'], toUs: 9e6 }, 'In the end, n3 lags.'],
    ['a-lock', { title: 'two owners', story: [write, 'Then both wrote.'], operations: TWO }, 'In the end, two owners.'],
    ['a-plugin', { title: 'two owners' }, 'In the end, two owners.'],
  ])('of %s, after all steps of the checker', (checker, anomaly, last) => {
    expect(told(checker, anomaly)).toEqual({ steps: [...(anomaly.story ?? []), last], remarks: [] });
  });
});
