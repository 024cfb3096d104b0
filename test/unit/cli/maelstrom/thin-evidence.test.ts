import { describe, expect, it } from 'vitest';
import { excuseThinEvidence } from '../../../../src/cli/maelstrom/thin-evidence.js';
import { run } from '../../../../src/index.js';
import type { RunRecord } from '../../../../src/results/store/run-record.js';

const thin = await run({ system: 'raft', nodes: 1, nemeses: [], timeLimitMs: 3000, rate: 1, seed: 1 });
const withCheck = (check: Pick<RunRecord['checks'][number], 'verdict' | 'reason'>): RunRecord => ({
  ...thin,
  checks: [...thin.checks, { checker: 'other', summary: '', anomalies: [], facts: {}, ...check }],
});

describe('too little evidence', () => {
  it('becomes a warning, and the first sentence says so', () => {
    expect(thin.verdict).toBe('unknown');
    const { verdict, narrative, checks } = excuseThinEvidence(thin);
    expect([verdict, narrative[0]]).toEqual(['valid', expect.stringContaining('tested little')]);
    expect(checks.find(({ checker }) => checker === 'evidence')).toMatchObject({ verdict: 'valid', caveat: 'warning' });
  });

  it.each<[string, RunRecord]>([
    ['a violation', withCheck({ verdict: 'invalid' })],
    ['a checker that could not decide', withCheck({ verdict: 'unknown' })],
    ['a node that did not come back', withCheck({ verdict: 'unknown', reason: 'node-not-back' })],
    ['a failure of the harness', { ...thin, error: { code: 'harness', message: 'interrupted' } }],
    ['requests of which none succeeded', { ...thin, counts: { ...thin.counts, ok: 0, info: 3 } }],
  ])('is not excused beside %s', (_, record) => {
    expect(excuseThinEvidence(record)).toBe(record);
  });
});
