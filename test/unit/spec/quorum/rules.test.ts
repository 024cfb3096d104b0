import { describe, expect, it } from 'vitest';
import quorum from '../../../../spec/quorum/protocol.js';
import { QUORUM_INVARIANTS } from '../../../../spec/quorum/rules.js';
import { explore } from '../../../../spec/search/explore.js';
import { QUORUM_RULES, QUORUM_WORDS, quorumProperty } from '../../../../src/core/contracts/quorum-properties.js';
import { nightly } from '../../../support/nightly.js';
import { counterexample, RULES_AND_DEFECTS } from './counterexample.js';

describe('the rules of all quorum protocols', () => {
  it('are the properties that results show', () => {
    const shown = QUORUM_RULES.map((rule) => [
      rule,
      quorumProperty(rule, { ...QUORUM_WORDS.paxos, epoch: 'epoch' }).statement,
    ]);
    expect(QUORUM_INVARIANTS.map(({ name, statement }) => [name, statement])).toEqual(shown);
  });

  it('hold in every state of Multi-Paxos with two nodes, two campaigns and a restart', () => {
    const { verdict, coverage } = explore(quorum.specification({ nodes: 2, terms: 2, log: 1, restarts: 1 }));
    expect(verdict).toBe('valid');
    expect(coverage.filter(({ distinct }) => distinct === 0)).toEqual([]);
  });

  nightly(it)('hold in every state of three nodes, whose quorums differ', () => {
    expect(explore(quorum.specification(quorum.defaults)).verdict).toBe('valid');
  });

  it.each(RULES_AND_DEFECTS)('%s is broken by the defect %s', (rule, defect) => {
    expect(counterexample(rule, defect)?.rule).toBe(rule);
  });
});
