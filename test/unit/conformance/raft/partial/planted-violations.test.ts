import { describe, expect, it } from 'vitest';
import { PARTIAL_RULES } from '../../../../../src/conformance/raft/partial/rules.js';
import { brokenRules, judgePartial, judgeTrusted } from '../../../../support/partial-traces.js';
import { inTurn } from '../../../../support/turns.js';
import { LEGAL, PLANTED } from './planted-traces.js';
import { allSteps, traceKinds } from './trace-kinds.js';

/** `ASSAY_TRACE_PARTS=5` tries all subsets of events, which takes some minutes. */
const KINDS = [...traceKinds(Number(process.env.ASSAY_TRACE_PARTS ?? 1))];
const CASES = Object.entries(PLANTED).flatMap(([rule, planted]) =>
  Object.entries(planted).map(([what, steps]) => [rule, what, [...LEGAL, ...steps]] as const),
);

describe('a violation in a partial trace', () => {
  it('is planted for every rule', () => {
    expect(Object.keys(PLANTED).sort()).toEqual(
      Object.values(PARTIAL_RULES)
        .map(({ name }) => name)
        .sort(),
    );
  });

  inTurn(it)('is neither found nor excused in any kind of the legal trace', () => {
    const accused = KINDS.flatMap(([name, kind]) => {
      const { anomalies, caveat, summary } = judgePartial(kind(LEGAL));
      return anomalies.length > 0 || caveat !== undefined ? [`${name}: ${summary}`] : [];
    });
    expect(accused).toEqual([]);
  });

  it('has a rule that counts as checked if all steps are recorded', () => {
    const unchecked = Object.keys(judgePartial(allSteps(LEGAL)).facts).filter((fact) => fact.startsWith('not checked'));
    // The legal trace has no restart, no second leader and no installed snapshot.
    expect(unchecked.map((fact) => fact.slice('not checked: '.length))).toEqual([
      'InstallSnapshot',
      'DurableSurvivesRestart',
      'LeaderCompleteness',
    ]);
  });

  it.each(CASES)('fails if all steps are recorded: %s, %s', (rule, _, lines) => {
    expect(brokenRules(judgePartial(allSteps(lines)))).toContain(rule);
  });

  inTurn(it).each(CASES)('fails, or its rule is listed as not checked: %s, %s', (rule, _, lines) => {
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
