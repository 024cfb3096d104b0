import { expect, it } from 'vitest';
import type { NodeStatus } from '../../../../../src/core/history/events.js';
import { startAdvice } from '../../../../../src/run/diagnosis/doctor/start-advice.js';

it.each<[string, Partial<NodeStatus>[], string]>([
  ['a node is down', [{ leader: 'n1' }, { up: false }], '--start-timeout'],
  ['no node leads', [{ leader: '' }, {}], '`leaderless: true`'],
  ['the leader is named by its address', [{ leader: 'n1:7000' }, { leader: 'n1:7000' }], 'instead of "n1:7000"'],
  ['a node has not joined', [{ leader: 'n1' }, { leader: '' }], '`setUp`'],
  ['each node leads a cluster of its own', [{ role: 'leader' }, { role: 'leader' }], '`setUp`'],
])('the doctor says what to change if %s', (_, answers, advice) => {
  const statuses = new Map(answers.map((answer, index) => [`n${index + 1}`, { up: true, ...answer }]));
  expect(startAdvice(statuses)).toContain(advice);
});
