import { describe, expect, it } from 'vitest';
import { DESIGNS } from '../../../../spec/quorum/designs.js';
import quorum from '../../../../spec/quorum/protocol.js';
import { quorumInvariants } from '../../../../spec/quorum/rules.js';
import { explore } from '../../../../spec/search/explore.js';
import { simulate } from '../../../../spec/search/simulate.js';
import { QUORUM_RULES, QUORUM_WORDS, quorumProperty } from '../../../../src/core/contracts/quorum-properties.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { nightly, sized } from '../../../support/nightly.js';
import { counterexample, RULES_AND_DEFECTS } from './counterexample.js';

describe('the rules of all quorum protocols', () => {
  it('are the properties that results show', () => {
    const shown = QUORUM_RULES.map((rule) => [
      rule,
      quorumProperty(rule, { ...QUORUM_WORDS.paxos, epoch: 'epoch' }).statement,
    ]);
    expect(quorumInvariants().map(({ name, statement }) => [name, statement])).toEqual(shown);
  });

  it('hold in every state of Multi-Paxos with two nodes, two campaigns and a restart', () => {
    const { verdict, coverage } = explore(quorum.specification({ nodes: 2, terms: 2, log: 1, restarts: 1 }));
    expect(verdict).toBe('valid');
    expect(coverage.filter(({ distinct }) => distinct === 0)).toEqual([]);
  });

  nightly(it)('hold in every state of three nodes, whose quorums differ', () => {
    expect(explore(quorum.specification(quorum.defaults)).verdict).toBe('valid');
  });

  describe.each(Object.keys(DESIGNS))('with the design %s', (design) => {
    const [features, log] = [[design], design === 'promises-in-parts' ? 2 : 1];

    it('hold in every state of two nodes with two campaigns', () => {
      const restarts = Number(design === 'recovery');
      expect(explore(quorum.specification({ nodes: 2, terms: 2, log, restarts, features })).verdict).toBe('valid');
    });

    it('hold in long behaviours of four nodes, which take every step', () => {
      const random = new Random(1);
      const walks = { walks: sized(15, 5000), steps: 150, random: () => random.float() };
      const model = quorum.specification({ nodes: 4, terms: 4, log: 2, restarts: 2, features });
      const { violation, coverage } = simulate(model, walks);
      expect(violation).toBeUndefined();
      expect(coverage.filter(({ distinct }) => distinct === 0)).toEqual([]);
    });
  });

  // Promises in parts need two slots, with which three nodes have too many states.
  nightly(
    it.each([
      ['accepts-without-promise', {}],
      ['flexible-quorums', {}],
      ['commits-in-promises', {}],
      ['broadcast-acceptances', { terms: 1 }],
      ['hand-over', { terms: 1 }],
      ['recovery', { terms: 1, restarts: 1 }],
      ['reconfiguration', { terms: 1 }],
    ]),
  )('hold in every state of three nodes with the design %s', (design, bounds) => {
    expect(explore(quorum.specification({ ...quorum.defaults, ...bounds, features: [design] })).verdict).toBe('valid');
  });

  it('refuse nodes without disks if one of them could commit alone', () => {
    expect(() => quorum.specification({ ...quorum.defaults, features: ['recovery', 'flexible-quorums'] })).toThrow(
      'a commit would rest on 1 of the nodes',
    );
  });

  it.each(RULES_AND_DEFECTS)('%s is broken by the defect %s', (rule, defect) => {
    expect(counterexample(rule, defect).violation?.rule).toBe(rule);
  });
});
