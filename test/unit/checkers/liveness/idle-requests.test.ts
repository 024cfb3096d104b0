import { expect, it } from 'vitest';
import { IdleRequestChecker } from '../../../../src/checkers/liveness/rest/idle-requests.js';
import { LatestStatuses } from '../../../../src/checkers/liveness/rest/statuses.js';

const ALL = ['n1', 'n2', 'n3', 'n4'];

/** Each try has a request to all nodes, which these nodes do not answer. */
function afterTries(...tries: string[][]): IdleRequestChecker {
  const checker = new IdleRequestChecker(new LatestStatuses(ALL), { spareNodes: 1, promisesEachAnswer: true });
  for (const silent of tries) {
    checker.observe({ kind: 'try', exam: 'operations', timeUs: 0 });
    for (const node of silent) checker.observe({ kind: 'lost', node, request: 'a read', isToMany: true, timeUs: 0 });
    checker.observe({ kind: 'tried', timeUs: 0 });
  }
  return checker;
}

it('a silent node that the cluster can spare is named in a warning', () => {
  expect(afterTries(['n2']).warning).toMatch(/^n2 did not answer/);
});

it('one try in which a request waits for a new view is repeated without a warning, but three are a violation', () => {
  expect(afterTries(ALL, [])).toMatchObject({ warning: undefined, isViolated: false });
  expect(afterTries(ALL, ALL, ALL).isViolated).toBe(true);
});
