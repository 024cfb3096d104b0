import { expect, it } from 'vitest';
import { TimingFindings } from '../../../src/conformance/timing-findings.js';

it('a late timer at the very end of a trace is unproven, because the record of a fault may be missing', () => {
  const findings = new TimingFindings();
  for (const toUs of [500_000, 999_000])
    findings.add({ nodes: ['n1'], fromUs: 0, toUs }, () => ({ title: `late at ${toUs}`, story: [] }));
  expect(findings.take(1_000_000)).toMatchObject([{ title: 'late at 500000' }]);
  expect(findings.marked).toMatchObject([{ title: 'late at 999000', reason: 'unrecorded', times: 1 }]);
});
