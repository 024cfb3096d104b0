import { describe, expect, it } from 'vitest';
import { PARTIAL_RULES } from '../../../../../src/conformance/raft/partial/rules.js';
import { brokenRules, judgePartial } from '../../../../support/partial-traces.js';
import { LEGAL, PLANTED } from './planted-traces.js';
import { CASES } from './planted-violations.setup.js';
import { allSteps } from './trace-kinds.js';

describe('a violation in a partial trace', () => {
  it('is planted for every rule', () => {
    expect(Object.keys(PLANTED).sort()).toEqual(
      Object.values(PARTIAL_RULES)
        .map(({ name }) => name)
        .sort(),
    );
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
});
