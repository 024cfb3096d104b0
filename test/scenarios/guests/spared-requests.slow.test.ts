import { expect, it } from 'vitest';
import type { RunEvent } from '../../../src/core/history/events.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { DURABLE_RAFT } from '../../support/durable-raft.js';
import { played } from '../runs/played.js';

const RUN = runOptions({
  system: 'maelstrom',
  backend: 'sim',
  systemOptions: { bin: DURABLE_RAFT },
  nodes: 3,
  seed: 1,
  rate: 20,
  concurrency: 100,
  operationTimeoutMs: 3000,
  timeLimitMs: 1000,
  nemeses: [{ name: 'kill', options: { target: 'all', after: 'calm', interval: '3s', duration: '5s', episode: '1' } }],
});

function requestsIn(events: readonly RunEvent[]) {
  const killUs = events.find(({ kind }) => kind === 'fault')?.timeUs ?? 0;
  const within = (wanted: RunEvent['kind'], fromUs: number, toUs: number) =>
    events.filter(({ kind, timeUs }) => kind === wanted && killUs + fromUs <= timeUs && timeUs < killUs + toUs);
  return {
    calmOperations: within('invoke', -2e6, 0).length,
    calmClients: new Set(within('invoke', -2e6, 0).map((event) => 'process' in event && event.process)).size,
    earlyInOutage: within('invoke', 0, 3e6).length,
    lateInOutage: within('invoke', 3.5e6, 5e6).length,
  };
}

it('an episode spares requests, but a long outage gets the whole load, and its schedule repeats it', async () => {
  const { events, record, recorder } = await played(RUN);
  const spared = requestsIn(events);
  const all = requestsIn((await played({ ...RUN, sparesRequests: false })).events);
  expect(spared.earlyInOutage).toBeLessThan(all.earlyInOutage / 3);
  expect(spared.calmClients).toBeLessThan(0.8 * all.calmClients);
  expect(spared.calmOperations).toBeGreaterThan(0.8 * all.calmOperations);
  expect(spared.lateInOutage).toBeGreaterThan(0.8 * all.lateInOutage);
  expect((await played(recorder.scheduled(record.options, { rule: 'any', checker: 'any' }))).events).toEqual(events);
});

it('a succession keeps the requests that are to meet a leader in its first moment', async () => {
  const step = { until: 'next', duration: '1ms', interval: '1ms', episode: '1' };
  const nemeses = [
    { name: 'kill', options: { ...step, target: 'majority', after: 'calm' } },
    { name: 'partition', options: { ...step, shape: 'leader-minority', after: 'leader' } },
  ];
  const { events } = await played({ ...RUN, nemeses, audits: true });
  const killUs = events.find(({ kind }) => kind === 'fault')?.timeUs ?? 0;
  const asked = events.filter(({ kind, timeUs }) => kind === 'invoke' && timeUs > killUs + 20_000);
  // Five may be outstanding, and they are 30 ms apart. A thinned load would leave more than 50 ms after the fourth.
  const gapsUs = asked.slice(1, 5).map(({ timeUs }, index) => timeUs - (asked[index]?.timeUs ?? 0));
  expect(gapsUs).toHaveLength(4);
  expect(Math.max(...gapsUs)).toBeLessThan(45_000);
});
