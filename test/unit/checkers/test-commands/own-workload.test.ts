import { expect, it } from 'vitest';
import { OwnWorkloadEvidence } from '../../../../src/checkers/test-commands/own-workload.js';

it.each([
  ['client', 0],
  ['n1', 1],
])('an assertion of %s leaves %i reasons to doubt that a workload runs', (node, unknownReasons) => {
  const own = new OwnWorkloadEvidence('each', ['client']);
  own.observe({ kind: 'assertion', timeUs: 0, node, type: 'Sometimes', message: 'elected', outcome: 'true' });
  expect(own.unknownReasons()).toHaveLength(unknownReasons);
});
