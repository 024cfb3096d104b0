import { describe, expect, it } from 'vitest';
import { Leaderships } from '../../../../../src/conformance/raft/reach/leaderships.js';
import { TermCoverage } from '../../../../../src/conformance/raft/reach/terms.js';

/** Largest error between the times of two nodes. */
const CLOCK_ERROR_US = 10_000;

describe('overlapping leaderships', () => {
  /** Counts the overlaps among these leaderships, which end in the given order. */
  const overlapping = (
    ...led: readonly (readonly [term: number, nodeIndex: number, fromUs: number, toUs: number])[]
  ) => {
    const leaderships = new Leaderships();
    const begun = led.map(([term, nodeIndex, fromUs]) => leaderships.begin(nodeIndex, term, 1, fromUs));
    for (const [index, leadership] of begun.entries()) leaderships.end(leadership, led[index]?.[3] ?? 0);
    return leaderships.overlapping;
  };

  it('count if they overlap for longer than the clocks may differ', () => {
    expect(overlapping([1, 0, 0, 100_000 + CLOCK_ERROR_US], [2, 1, 100_000, 900_000])).toBe(0);
    expect(overlapping([1, 0, 0, 100_001 + CLOCK_ERROR_US], [2, 1, 100_000, 900_000])).toBe(1);
    expect(overlapping([2, 1, 100_000, 900_000], [1, 0, 0, 100_001 + CLOCK_ERROR_US])).toBe(1);
    // The leadership of the later term may end first.
    expect(overlapping([2, 1, 100_000, 100_001 + CLOCK_ERROR_US], [1, 0, 0, 900_000])).toBe(1);
    expect(overlapping([2, 1, 100_000, 100_000 + CLOCK_ERROR_US], [1, 0, 0, 900_000])).toBe(0);
    expect(overlapping([1, 0, 0, 100_000], [2, 1, 500_000, 900_000])).toBe(0);
  });

  it('are of different nodes and different terms', () => {
    expect(overlapping([1, 0, 0, 900_000], [2, 0, 100_000, 900_000])).toBe(0);
    expect(overlapping([1, 0, 0, 900_000], [1, 1, 100_000, 900_000])).toBe(0);
  });

  it('count once each, even if they overlap with several', () => {
    const all = [1, 2, 3].map((term) => [term, term, 0, 900_000] as const);
    expect(overlapping(...all)).toBe(2);
    expect(overlapping(...all.toReversed())).toBe(2);
  });

  it('are compared only when both have ended', () => {
    const leaderships = new Leaderships();
    leaderships.begin(0, 1, 1, 0);
    leaderships.end(leaderships.begin(1, 2, 1, 0), 900_000);
    expect(leaderships.overlapping).toBe(0);
  });

  it('are searched among the latest 256', () => {
    const after = (count: number) => {
      const leaderships = new Leaderships();
      const lead = (nodeIndex: number, term: number, fromUs: number) =>
        leaderships.end(leaderships.begin(nodeIndex, term, 1, fromUs), fromUs + 100_000);
      lead(0, 1, 0);
      for (let other = 0; other < count; other++) lead(1, 2 + other, 1_000_000 * (other + 1));
      lead(2, 1000, 0);
      return leaderships.overlapping;
    };
    expect(after(254)).toBe(1);
    expect(after(255)).toBe(0);
  });
});

describe('candidates that lack a committed entry', () => {
  /** Counts stale candidates, given one candidate with this term and log. Index 5 was committed in term 2. */
  const stale = (term: number, lastIndex: number, lastTerm: number, more: (terms: TermCoverage) => void = () => {}) => {
    const terms = new TermCoverage(3);
    terms.candidate(term, lastIndex, lastTerm);
    terms.committed(2, 5);
    more(terms);
    terms.conclude();
    return terms.staleCandidates;
  };

  it('have a log that ends before that entry', () => {
    expect(stale(3, 4, 2)).toBe(1);
    expect(stale(3, 5, 2)).toBe(0);
    expect(stale(3, 9, 1)).toBe(1);
    expect(stale(4, 1, 3)).toBe(0);
  });

  it('campaign in a later term than that of the commit', () => {
    expect(stale(2, 1, 1)).toBe(0);
    expect(stale(1, 1, 0)).toBe(0);
  });

  it('are compared with the highest commit of earlier terms', () => {
    expect(stale(3, 4, 2, (terms) => terms.committed(2, 3))).toBe(1);
    expect(stale(3, 5, 2, (terms) => terms.committed(2, 6))).toBe(1);
    expect(stale(4, 6, 2, (terms) => terms.committed(3, 7))).toBe(1);
    expect(stale(3, 5, 2, (terms) => terms.committed(3, 7))).toBe(0);
    // The leader of term 3 commits nothing.
    expect(stale(4, 4, 2, (terms) => terms.committed(3, 0))).toBe(1);
  });

  it('count once each, even in the same term', () => {
    expect(stale(3, 4, 2, (terms) => terms.candidate(3, 3, 2))).toBe(2);
    expect(stale(3, 4, 2, (terms) => terms.candidate(3, 5, 2))).toBe(1);
  });
});

describe('split votes', () => {
  const split = (votes: Readonly<Record<string, string>>, more: (terms: TermCoverage) => void = () => {}, size = 3) => {
    const terms = new TermCoverage(size);
    for (const [voter, candidate] of Object.entries(votes)) terms.vote(2, voter, candidate);
    terms.enters(0, 3);
    more(terms);
    terms.conclude();
    return terms.splitVotes;
  };

  it('have two or more candidates, and none with a majority', () => {
    expect(split({ n1: 'n1', n2: 'n2' })).toBe(1);
    expect(split({ n1: 'n1', n2: 'n2', n3: 'n3' })).toBe(1);
    expect(split({ n1: 'n1' })).toBe(0);
    expect(split({ n1: 'n1', n2: 'n2', n3: 'n1' })).toBe(0);
    expect(split({ n1: 'n1', n2: 'n2', n3: 'n1', n4: 'n2' }, undefined, 5)).toBe(1);
  });

  it('happen in past terms without a leader', () => {
    const votes = { n1: 'n1', n2: 'n2' };
    expect(split(votes, (terms) => terms.led(2))).toBe(0);
    expect(split(votes, (terms) => terms.led(1))).toBe(1);
    expect(split(votes, (terms) => terms.enters(1, 2))).toBe(1);
    const last = new TermCoverage(3);
    last.vote(2, 'n1', 'n1');
    last.vote(2, 'n2', 'n2');
    last.enters(0, 2);
    last.conclude();
    expect(last.splitVotes).toBe(0);
  });

  it('count the latest vote of a node, because it may vote again after a crash', () => {
    expect(split({ n1: 'n1', n2: 'n2' }, (terms) => terms.vote(2, 'n2', 'n1'))).toBe(0);
  });

  it('do not count in forgotten terms', () => {
    const terms = new TermCoverage(1);
    for (let term = 1; term <= 1025; term++) {
      terms.enters(0, term);
      terms.led(term);
    }
    terms.vote(512, 'n1', 'n1');
    terms.vote(512, 'n2', 'n2');
    terms.vote(513, 'n1', 'n1');
    terms.conclude();
    expect(terms.splitVotes).toBe(0);
  });
});
