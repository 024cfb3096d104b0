import { describe, expect, it } from 'vitest';
import { ClusterFacts } from '../../../../../src/conformance/raft/partial/cluster.js';

describe('facts about the whole cluster', () => {
  it('name the first leader of a term when a second one is recorded', () => {
    const cluster = new ClusterFacts();
    expect(cluster.leads(2, 'a')).toBeUndefined();
    expect(cluster.leads(2, 'a')).toBeUndefined();
    expect(cluster.leads(2, 'b')).toBe('a');
    expect(cluster.leads(2, 'a')).toBeUndefined();
    expect(cluster.leads(3, 'b')).toBeUndefined();
  });

  it('find an entry of an earlier term that a new leader lacks', () => {
    const cluster = new ClusterFacts();
    cluster.committed(2, 5, 'a');
    expect(cluster.lackedBy(3, 4)).toEqual({ index: 5, term: 2, node: 'a' });
    expect(cluster.lackedBy(3, 5)).toBeUndefined();
    expect(cluster.lackedBy(2, 4)).toBeUndefined();
    expect(cluster.lackedBy(1, 4)).toBeUndefined();
  });

  it('find a later leader that lacks a committed entry', () => {
    const cluster = new ClusterFacts();
    cluster.leads(4, 'b');
    // The length of b's log is unknown, so b is not reported.
    expect(cluster.lacking(2, 5)).toBeUndefined();
    cluster.leads(3, 'a');
    cluster.leaders.set(3, { node: 'a', lastIndex: 4 });
    expect(cluster.lacking(2, 5)).toEqual({ term: 3, node: 'a', lastIndex: 4 });
    expect(cluster.lacking(2, 4)).toBeUndefined();
    expect(cluster.lacking(3, 5)).toBeUndefined();
    expect(cluster.lacking(4, 5)).toBeUndefined();
  });
});
