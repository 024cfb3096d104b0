import { describe, expect, it } from 'vitest';
import { agreedLeader, describeAnswers } from '../../../../src/backends/docker/readiness.js';
import type { NodeStatus } from '../../../../src/core/history/events.js';

const statuses = (...all: Omit<NodeStatus, 'up'>[]) =>
  new Map(all.map((status, index) => [`n${index + 1}`, { up: true, ...status }]));

describe('a cluster that starts', () => {
  it('has a leader that all nodes name', () => {
    expect(agreedLeader(statuses({ leader: 'n2' }, { leader: 'n2' }))).toBe('n2');
    expect(agreedLeader(statuses({ leader: 'n2' }, { leader: 'n1' }))).toBeUndefined();
  });

  it('has a leader that is the only one to report so, if no node names another', () => {
    expect(agreedLeader(statuses({ role: 'leader' }, { role: 'follower' }, {}))).toBe('n1');
    expect(agreedLeader(statuses({ role: 'leader' }, { role: 'follower', leader: 'n1' }))).toBe('n1');
    expect(agreedLeader(statuses({ role: 'leader' }, { role: 'follower', leader: 'n2' }))).toBeUndefined();
    expect(agreedLeader(statuses({ role: 'leader' }, { role: 'leader' }))).toBeUndefined();
    expect(agreedLeader(statuses({ role: 'follower' }, { role: 'follower' }))).toBeUndefined();
  });

  it('has no leader while a node does not answer', () => {
    expect(
      agreedLeader(new Map([...statuses({ role: 'leader', leader: 'n1' }), ['n2', { up: false }]])),
    ).toBeUndefined();
  });

  it('is described as naming no leader if `leader` is empty', () => {
    expect(describeAnswers(statuses({ leader: '' }))).toBe('n1: no role, names no leader');
  });

  it('is described by what each node answered', () => {
    const answers = new Map([
      ...statuses({ role: 'leader', term: 2 }, { role: 'follower', leader: 'n3', term: 2 }, {}),
      ['n4', { up: false }] as const,
    ]);
    expect(describeAnswers(answers)).toBe(
      'n1: leader, term 2; n2: follower, names n3, term 2; n3: no role, names no leader; n4: no answer',
    );
  });
});
