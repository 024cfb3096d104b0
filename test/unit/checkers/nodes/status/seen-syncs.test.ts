import { describe, expect, it } from 'vitest';
import type { NodeStatus, RunEvent } from '../../../../../src/core/history/events.js';
import { fault, judged, killed, status } from './reports.js';

type Step = readonly [seconds: number, step: 'write' | 'sync', path?: string];

const STORED: Step[] = [
  [1.94, 'write'],
  [1.945, 'sync'],
];

describe.each<[string, Partial<NodeStatus>, Partial<NodeStatus>]>([
  ['its term', { term: 51 }, { term: 31 }],
  ['entries', { commitIndex: 216, lastIndex: 216 }, { commitIndex: 0, lastIndex: 121 }],
])('a node that is killed 50 ms after a report, and loses %s', (_, before, after) => {
  function findingAfter(steps: readonly Step[], faults: RunEvent[] = []) {
    const report = (seconds: number, fields: Partial<NodeStatus>) => status(seconds, 'n2', { leader: 'n1', ...fields });
    const judge = judged([report(1.95, before), killed(2, 'n2'), faults]);
    for (const [seconds, step, path = '/data/state'] of steps) judge.observeDisk(1e6 * seconds, 'n2', step, path);
    for (const seconds of [3, 3.1]) judge.observe(report(seconds, after));
    return judge.conclude().marked?.[0];
  }

  it('is not excused if it had synced, whatever it has logged since', () => {
    expect(findingAfter([...STORED, [1.99, 'write', '/data/server.log'], [2.8, 'write']])).toMatchObject({
      reason: 'unacknowledged',
      story: expect.arrayContaining([expect.stringContaining('n2 completed a sync at 1.945 s')]),
    });
  });

  it.each<[string, Step[]]>([
    ['had not synced for a while', [[1.5, 'sync']]],
    ['was still storing', [...STORED, [1.96, 'write']]],
    ['was still storing, and synced that file after its restart', [...STORED, [1.96, 'write'], [2.8, 'sync']]],
  ])('is excused if it %s', (_, steps) => {
    expect(findingAfter(steps)?.reason).toBe('unsynced');
  });

  it('is excused if a thread was paused, which may be the one that stores', () => {
    const pause = fault(1.5, 2.2, { kind: 'pause', nodes: ['n2'], oneThread: true });
    expect(findingAfter(STORED, pause)?.reason).toBe('unsynced');
  });
});
