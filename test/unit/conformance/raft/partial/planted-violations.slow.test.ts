import { describe, expect, it } from 'vitest';
import { judgePartial, judgeTrusted } from '../../../../support/partial-traces.js';
import { LEGAL } from './planted-traces.js';
import { CASES } from './planted-violations.setup.js';
import { traceKinds } from './trace-kinds.js';

/** `ASSAY_TRACE_PARTS=5` tries all subsets of events, which takes some minutes. */
const KINDS = [...traceKinds(Number(process.env.ASSAY_TRACE_PARTS ?? 1))];

describe('a violation in a partial trace', () => {
  it('is neither found nor excused in any kind of the legal trace', () => {
    const accused = KINDS.flatMap(([name, kind]) => {
      const { anomalies, caveat, summary } = judgePartial(kind(LEGAL));
      return anomalies.length > 0 || caveat !== undefined ? [`${name}: ${summary}`] : [];
    });
    expect(accused).toEqual([]);
  });

  it.each(CASES)('fails, or its rule is listed as not checked: %s, %s', (rule, _, lines) => {
    const hidden = KINDS.filter(([, kind]) => {
      const { verdict, facts, summary } = judgeTrusted(kind(lines));
      const isListed = /^needs ./.test(String(facts[`not checked: ${rule}`])) && !(`checked ${rule}` in facts);
      return (
        verdict !== 'invalid' &&
        !(
          isListed &&
          summary
            .split(/Not checked:|Checked only in part:/)[1]
            ?.split(/\W+/)
            .includes(rule)
        )
      );
    });
    expect(hidden.map(([name]) => name)).toEqual([]);
  });
});
