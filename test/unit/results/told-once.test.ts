import { expect, it } from 'vitest';
import { withViolationOnce } from '../../../src/results/story/told-once.js';

const VIOLATION = '0.443 s: n3 granted its vote in term 1 to n1 before the vote was durable, which breaks Durable.';

it.each([
  '0.443 s: it granted its vote in term 1 to n1. After a crash it could vote again.',
  'What happened: n3 granted its vote in term 1 to n1.',
])('a first story tells its violation once, without "%s"', (step) => {
  expect(withViolationOnce(['n3 had synced no term.', step, VIOLATION])).toEqual(['n3 had synced no term.', VIOLATION]);
});

it('a like event at another time stays, and so does another event at the same time', () => {
  const story = ['0.100 s: n3 granted its vote in term 1 to n2.', '0.443 s: n1 asks for votes in term 1.', VIOLATION];
  expect(withViolationOnce(story)).toEqual(story);
});
