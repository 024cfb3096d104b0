import { raft } from 'assay/systems';
import { expect, it } from 'vitest';
import { RunDrawer } from '../../../src/campaign/drawing/draw-run.js';
import { ownDefaultsOf } from '../../../src/run/plan/defaults.js';
import { only, runOf } from './runs.js';

const SLOW = { electionTimeoutMs: '30s', heartbeatMs: '3s' };

it('a cluster with slow elections recovers within the default limits', async () => {
  const nemeses = [{ name: 'kill', options: { target: 'all', interval: '8s', duration: '5s', rounds: '1' } }];
  const record = await runOf(
    { ...raft, unfit: () => undefined },
    { systemOptions: SLOW, nemeses, timeLimitMs: 12_000, rate: 5 },
  );
  expect(record.checks.filter(({ verdict }) => verdict !== 'valid')).toEqual([]);
  expect(record.checks.find(({ checker }) => checker === 'availability')?.facts.recoveryMs).toBeGreaterThan(15_000);
});

it('only slow elections lengthen the defaults of runs and hunts', () => {
  expect(ownDefaultsOf(raft)).toEqual({ backend: 'sim', nodes: 5 });
  const limits = { recoveryMs: 300_000, operationTimeoutMs: 30_000, startTimeoutMs: 180_000, timeLimitMs: 360_000 };
  expect(ownDefaultsOf(raft, SLOW)).toMatchObject(limits);
  const { scale, startLimit } = new RunDrawer({ system: 'raft', systemOptions: SLOW }, only(raft)).target;
  expect(scale.recoveryMs).toBeGreaterThanOrEqual(limits.recoveryMs);
  expect([Math.min(...scale.operationTimeoutsMs), startLimit.startTimeoutMs]).toEqual([30_000, 180_000]);
});
