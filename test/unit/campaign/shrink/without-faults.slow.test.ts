import { expect, it } from 'vitest';
import { attemptToReproduce } from '../../../../src/campaign/shrink/attempt.js';
import { shrinkSchedule } from '../../../../src/campaign/shrink/shrink-run.js';
import { failingWithoutFaults } from '../../../../src/campaign/shrink/without-faults.js';
import { linksBetween } from '../../../../src/core/ports/faults.js';
import type { Schedule } from '../../../../src/results/store/schedule.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';

const catalogue = await loadCatalogue(undefined);
const settings = { catalogue, signal: new AbortController().signal, keptOptions: ['reads'], mostRuns: 30 };
const STALE = { rule: 'stale-read', checker: 'linearizability' };

/** n3 is cut off, and answers a read a second after a write. Without the cut, it would have the write by then. */
const schedule: Schedule = {
  shows: STALE,
  faults: [
    {
      fromUs: 0,
      untilUs: 3e6,
      nemesis: 'partition',
      fault: { kind: 'cut', links: linksBetween(['n3'], ['n1', 'n2']) },
    },
  ],
  operations: [
    ...['n1', 'n2'].map((node, at) => ({ atUs: 1.5e6 + at, operation: { f: 'write', key: 'k', value: at, node } })),
    { atUs: 2.5e6, operation: { f: 'read', key: 'k', node: 'n3' } },
  ],
};
const options = runOptions({
  system: 'raft',
  systemOptions: { reads: 'follower' },
  nodes: 3,
  timeLimitMs: 3000,
  rate: 10,
});
const found = (await attemptToReproduce({ ...options, schedule }, STALE, settings)) ?? expect.unreachable();

it('drops a fault that only these operations need for the failure', async () => {
  const steps: string[] = [];
  const shrunk = await shrinkSchedule(found, { ...settings, onStep: ({ name }) => steps.push(name) });
  expect(steps[0]).toBe('no faults and other operations');
  expect(shrunk?.options.schedule).toMatchObject({ shows: STALE, faults: [] });
  expect(shrunk?.options.schedule?.operations?.length).toBeLessThan(50);
});

it('finds nothing in a system that does not fail without a fault', async () => {
  const scheduled = { ...found.scheduled, systemOptions: {} };
  expect(await failingWithoutFaults({ ...found, scheduled }, settings)).toBeUndefined();
});

it('keeps the fault if the two violations only once had the same name', async () => {
  const checks = found.record.checks.map((check) => ({
    ...check,
    anomalies: check.anomalies.map((anomaly) => ({ ...anomaly, kind: 'other', formerKind: anomaly.kind })),
  }));
  expect(await failingWithoutFaults({ ...found, record: { ...found.record, checks } }, settings)).toBeUndefined();
});
