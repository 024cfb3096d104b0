import { describe, expect, it } from 'vitest';
import { VotersFactory } from '../../../../src/conformance/raft/voters.js';

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const configurations = new VotersFactory(NODES);
const of = (voters: string[], next?: string[], learners?: string[]) => configurations.of({ voters, next, learners });
const having = (nodes: string[]) => (nodeIndex: number) => nodes.includes(NODES[nodeIndex] ?? '');

describe('voters', () => {
  it('are all nodes until the configuration changes', () => {
    expect(configurations.of(undefined)).toBe(configurations.initial);
    expect(configurations.initial.lacking(having([]))).toBe(3);
    expect(configurations.initial.equals(of(['n5', 'n4', 'n3', 'n2', 'n1']))).toBe(true);
    expect(configurations.initial.equals(of(['n1', 'n2', 'n3', 'n4'], undefined, ['n5']))).toBe(false);
  });

  it('need a majority, in joint consensus of both lists', () => {
    expect(of(['n1', 'n2', 'n3']).lacking(having(['n1', 'n4', 'n5']))).toBe(1);
    expect(of(['n1', 'n2', 'n3']).lacking(having(['n1', 'n3']))).toBe(0);
    const joint = of(['n1', 'n2', 'n3'], ['n3', 'n4', 'n5']);
    expect(joint.lacking(having(['n1', 'n2']))).toBe(2);
    expect(joint.lacking(having(['n1', 'n3', 'n5']))).toBe(0);
  });

  it('are described with their names unless all nodes vote', () => {
    const joint = of(['n1', 'n2', 'n3'], ['n3'], ['n4']);
    expect(configurations.initial.tally('votes', having(['n1']))).toBe('1 of the 3 votes that it needs');
    expect(of(['n1', 'n2']).tally('votes', having(['n1', 'n3']))).toBe('1 of the 2 votes that it needs from n1, n2');
    expect(joint.tally('votes', having(['n1', 'n2']))).toBe(
      '2 of the 2 votes that it needs from n1, n2, n3, and 0 of the 1 that it needs from n3',
    );
    expect(joint.describe()).toBe('the voters n1, n2, n3, changing to the voter n3, and the learner n4');
  });
});
