import { expect, it } from 'vitest';
import { independentTimings, wideTimings } from '../../../../src/campaign/changed/nearby.js';
import { judgeTry, playTry } from '../../../../src/campaign/changed/one-try.js';
import type { RunEvent } from '../../../../src/core/history/events.js';
import { nodesOf } from '../../../../src/core/ports/faults.js';
import type { ScheduledFault } from '../../../../src/results/store/schedule.js';
import { performTrial } from '../../../../src/run/execution/trial.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { RunEvents } from '../../../../src/run/record/run-events.js';
import { smallCatalogue } from '../../../support/small-campaign.js';

const FAILURE = { rule: 'stale-read', checker: 'linearizability' };
const environment = { catalogue: await smallCatalogue(), signal: new AbortController().signal };

function pause(node: string, fromUs: number, met: ScheduledFault['met']): ScheduledFault {
  return { fromUs, untilUs: 3_500_000, nemesis: 'pause', fault: { kind: 'pause', nodes: [node] }, met };
}

function runWith(...faults: ScheduledFault[]) {
  const operations = [{ atUs: 100_000, operation: { f: 'read', key: 'k1', node: 'n1' } }];
  const schedule = { shows: FAILURE, faults, operations };
  return { ...runOptions({ system: 'raft', nodes: 3, nemeses: [], seed: 1, timeLimitMs: 4000 }), schedule };
}

it('with other timings, an operation and a fault that met the leader meet whoever leads', async () => {
  const leaders = new Set<unknown>();
  for (let number = 1; number <= 4; number++) {
    const runEvents = new RunEvents();
    const answered: unknown[] = [];
    const onEvent = (event: RunEvent) => {
      runEvents.onEvent(event);
      if (event.kind === 'ok') answered.push(event.node);
    };
    const run = independentTimings(runWith(pause('n1', 500_000, { leader: 'n1' })), number);
    await performTrial(run, { ...environment, onEvent });
    const leader = runEvents.leaders.at(runEvents.startUs);
    expect([answered[0], ...runEvents.injections.flatMap(({ fault }) => nodesOf(fault))]).toEqual([leader, leader]);
    leaders.add(leader);
  }
  expect(leaders.size).toBeGreaterThan(1);
});

it('a try reaches its moment only after the election and the operation that the failure had', async () => {
  const tried = async (...faults: ScheduledFault[]) => {
    const { outcome, why } = await playTry(independentTimings(runWith(...faults), 1), FAILURE, environment);
    return `${outcome} ${why}`;
  };
  const first = pause('n1', 500_000, { leader: 'n1', done: [100_000] });
  expect(await tried(first, pause('n2', 3_000_000, { leader: 'n2' }))).toMatch(/^passed/);
  expect(await tried(first, pause('n3', 510_000, { leader: 'n2' }))).toMatch(/^diverted .*no new leader/);
  // It waits for the first pause to end, and by then its node no longer leads.
  expect(await tried(first, pause('n2', 510_000, { leader: 'n2' }))).toMatch(/^diverted .*did not hit the leader/);
  expect(await tried({ ...first, fromUs: 100_001 })).toMatch(/^diverted .*the read of k1 .* had not succeeded/);
});

it('a try says nothing if one of its faults did not come', async () => {
  const runEvents = new RunEvents();
  const record = await performTrial(runWith(), { ...environment, onEvent: runEvents.onEvent });
  expect(judgeTry(record, runEvents, FAILURE)).toEqual({ outcome: 'passed' });
  expect(judgeTry({ ...record, options: runWith(pause('n1', 500_000, {})) }, runEvents, FAILURE)).toEqual({
    outcome: 'missed',
    why: expect.stringMatching(/^the fault "pause .*" did not happen$/),
  });
});

it('a wide try stretches faults and operations alike, and aims at no bytes', () => {
  const lost = [{ node: 'n1', path: '/log', bytes: 3 }];
  const { schedule, timeLimitMs } = wideTimings(runWith({ ...pause('n1', 500_000, { done: [100_000] }), lost }), 2);
  expect(timeLimitMs).toBe(10_000);
  expect(schedule.operations[0]?.atUs).toBe(250_000);
  expect(schedule.faults).toEqual([{ ...pause('n1', 1_250_000, {}), untilUs: 8_750_000 }]);
});
