import { expect, it } from 'vitest';
import { anomalySpan } from '../../../../src/results/report/run-view/anomaly-span.js';
import type { RunView } from '../../../../src/results/report/run-view/run-view.js';

it('the report shows the end of the timeline for an anomaly of the last phase', () => {
  const view = { endUs: 5e6, operations: {} } as RunView;
  expect(anomalySpan(view, { fromUs: 8e6, toUs: 8e6 }, [])).toEqual({ fromUs: 4.5e6, toUs: 5e6 });
});
