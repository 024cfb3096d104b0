import { expect, it } from 'vitest';
import type { System } from '../../../src/core/contracts/system.js';
import type { Workload } from '../../../src/core/contracts/workload.js';
import type { FaultEvent, RunEvent } from '../../../src/core/history/events.js';
import { run } from '../../../src/index.js';
import { headlineStatistics } from '../../../src/results/report/head-figures.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { ignoreMachineLoad } from '../../support/machine-load.js';
import { unreliable } from '../../support/unreliable-backend.js';

ignoreMachineLoad();

const all = await loadCatalogue(undefined);
const backends = new Map([...all.backends, ['real', unreliable(() => false)]]);
const raft = all.systems.get('raft') as System;
const register = all.workloads.get('register') as Workload;
const resting: Workload = { ...register, create: (context) => ({ ...register.create(context), quietMs: () => 1000 }) };

async function runWith(changes: Partial<System>, options: Partial<RunOptions>) {
  const events: RunEvent[] = [];
  const systems = new Map([['raft', { ...raft, ...changes }]]);
  const record = await run(
    { system: 'raft', nodes: 3, nemeses: [], timeLimitMs: 3000, rate: 30, seed: 1, ...options },
    {
      catalogue: { ...all, backends, systems, workloads: new Map([['register', resting]]) },
      onEvent: (event) => events.push(event),
    },
  );
  return { record, events, faults: events.filter((event): event is FaultEvent => event.kind === 'fault') };
}

it.each([
  ['after', 2_500_000, true],
  ['before', 0, false],
])('a fault that the system does not survive: a violation %s it blames it or not', async (_, fromUs, isBlamed) => {
  const client: System['client'] = (context) => {
    const real = raft.client(context);
    const isWrong = ({ f }: { f: string }) => f === 'read' && context.clock.nowUs() > fromUs;
    return { invoke: async (operation) => (isWrong(operation) ? { type: 'ok', value: -1 } : real.invoke(operation)) };
  };
  const mayFailUnder = () => ({ kill: { treatment: 'left-out', reason: 'forgets', blame: 'It was killed.' } }) as const;
  const nemeses = [{ name: 'kill', options: { interval: '2s', duration: '100ms' } }];
  const { record } = await runWith({ client, mayFailUnder }, { nemeses });
  expect([record.verdict, record.narrative.includes('It was killed.')]).toEqual(['invalid', isBlamed]);
});

it('the rest before the final reads begins when a clock that was ahead has come back to that time', async () => {
  const mayFailUnder = () => ({ 'clock-jump': { treatment: 'safety-only', reason: 'waits' } }) as const;
  const nemeses = [{ name: 'clock', options: { kind: 'jump', jump: '10s', interval: '200ms', duration: '200ms' } }];
  const { events, faults } = await runWith({ mayFailUnder }, { nemeses });
  const shownUs = faults.map(({ timeUs, fault }) => timeUs + 1000 * ('byMs' in fault ? fault.byMs : 0));
  const final = events.find((event) => event.kind === 'phase' && event.phase === 'final');
  expect(final?.timeUs).toBe(Math.max(...shownUs) + 1_000_000);
});

it('in real time too, the final reads wait for the rest that the workload asks for', async () => {
  const { events } = await runWith({}, { backend: 'real', timeLimitMs: 1000 });
  const finalUs = events.find((event) => event.kind === 'phase' && event.phase === 'final')?.timeUs ?? 0;
  const last = events.findLast(({ kind, timeUs }) => kind === 'invoke' && timeUs < finalUs);
  expect(last?.timeUs).toBeLessThanOrEqual(finalUs - 1_000_000);
});

it('a cut that follows the leader moves to each new one, without a moment between', async () => {
  const options = { shape: 'isolate-leader', follow: '300ms', interval: '100ms', duration: '8s' };
  const { record, faults } = await runWith({}, { nemeses: [{ name: 'partition', options }], timeLimitMs: 8000 });
  const beginnings = (phase: string) => faults.filter((each) => each.phase === phase).map(({ beganUs }) => beganUs);
  expect(beginnings('inject').length).toBeGreaterThan(3);
  expect(beginnings('heal').slice(0, -1)).toEqual(beginnings('inject').slice(1));
  expect(record.counts.leaderChanges).toBeGreaterThanOrEqual(beginnings('inject').length - 1);
  expect(faults.filter(({ probe }) => !probe.confirmed)).toEqual([]);
});

it('a result says so if its leaders are guesses', async () => {
  const { record } = await runWith({ guessesRoles: () => true }, { timeLimitMs: 1500 });
  expect(headlineStatistics(record).map(({ label }) => label)).toContain('guessed leader changes');
  expect(record.checks.find(({ checker }) => checker === 'evidence')?.facts).toHaveProperty('leaderChanges');
});
