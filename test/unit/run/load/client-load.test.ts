import { describe, expect, it } from 'vitest';
import { HarnessClock } from '../../../../src/backends/sim/clocks.js';
import { World } from '../../../../src/backends/sim/world.js';
import type { Answer, Client } from '../../../../src/core/contracts/system.js';
import type { OperationEvent, RunEvent } from '../../../../src/core/history/events.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { sleep } from '../../../../src/core/ports/clock.js';
import { ClientLoad } from '../../../../src/run/load/client-load.js';
import { Recorder } from '../../../../src/run/record/recorder.js';

const SECOND_US = 1_000_000;

/** Runs a load in virtual time against clients that answer as `answer` says, and returns the history. */
async function historyOf(options: {
  answer: (clock: HarnessClock, operation: number) => Promise<Answer>;
  ratePerSecond: number;
  concurrency: number;
  seconds: number;
  expire?: boolean;
}): Promise<{ events: OperationEvent[]; dropped: number; clients: number; closed: number }> {
  const world = new World();
  const clock = new HarnessClock(world);
  const events: OperationEvent[] = [];
  const observe = (event: RunEvent) => {
    if (event.kind === 'invoke' || event.kind === 'ok' || event.kind === 'fail' || event.kind === 'info')
      events.push(event);
  };
  let clients = 0;
  let closed = 0;
  let operations = 0;
  const newClient = (): Client => {
    clients++;
    return { invoke: () => options.answer(clock, operations++), close: () => void closed++ };
  };
  const load = new ClientLoad({
    clock,
    recorder: new Recorder({ hashed: false, checkers: [], observers: [{ observe }] }),
    concurrency: options.concurrency,
    operationTimeoutMs: 1000,
    newClient,
    onOutcome: () => {},
  });
  await world.run(async () => {
    load.start({
      ratePerSecond: options.ratePerSecond,
      random: new Random(1),
      nextOperation: () => ({ f: 'read', key: 'k' }),
    });
    for (let second = 0; second < options.seconds; second++) {
      await sleep(clock, SECOND_US);
      if (options.expire) load.expireOverdue();
    }
    if (!options.expire) await load.stop();
  }, new AbortController().signal);
  load.close();
  return { events, dropped: load.dropped, clients, closed };
}

const after = (durationUs: number, answer: Answer) => async (clock: HarnessClock) => {
  await sleep(clock, durationUs);
  return answer;
};

describe('ClientLoad', () => {
  it('keeps the requested rate, however fast the replies are', async () => {
    const { events } = await historyOf({
      answer: after(1000, { type: 'ok' }),
      ratePerSecond: 500,
      concurrency: 10,
      seconds: 10,
    });
    const invoked = events.filter(({ kind }) => kind === 'invoke').length;
    expect(invoked).toBeGreaterThan(4700);
    expect(invoked).toBeLessThan(5300);
  });

  it('has one operation outstanding per process, and completes every operation', async () => {
    const { events } = await historyOf({
      answer: after(30_000, { type: 'ok' }),
      ratePerSecond: 500,
      concurrency: 5,
      seconds: 5,
    });
    const open = new Set<number>();
    for (const { kind, process } of events) {
      expect(open.has(process)).toBe(kind !== 'invoke');
      if (kind === 'invoke') open.add(process);
      else open.delete(process);
    }
    expect(open.size).toBe(0);
  });

  it('retires a process after an unknown outcome: its id is never used again', async () => {
    let count = 0;
    const { events, clients } = await historyOf({
      answer: async (clock) => {
        await sleep(clock, 1000);
        return ++count % 7 === 0 ? { type: 'info', error: 'lost' } : { type: 'ok' };
      },
      ratePerSecond: 200,
      concurrency: 3,
      seconds: 5,
    });
    const retired = new Set<number>();
    for (const { kind, process } of events) {
      expect(retired.has(process)).toBe(false);
      if (kind === 'info') retired.add(process);
    }
    expect(retired.size).toBeGreaterThan(100);
    expect(clients).toBe(3 + retired.size);
  });

  it('keeps its schedule behind slow replies: late operations record when they were due, dropped ones are counted', async () => {
    const { events, dropped } = await historyOf({
      answer: after(100_000, { type: 'ok' }),
      ratePerSecond: 200,
      concurrency: 10,
      seconds: 10,
    });
    const invokes = events.filter((event) => event.kind === 'invoke');
    const late = invokes.filter((event) => event.dueUs !== undefined && event.timeUs - event.dueUs > 500_000);
    expect(late.length).toBeGreaterThan(500);
    expect(invokes.length + dropped).toBeGreaterThan(1700);
    expect(dropped).toBeGreaterThan(500);
  });

  it('ends an operation whose client does not answer, and ignores a late answer', async () => {
    const { events } = await historyOf({
      answer: after(3.5 * SECOND_US, { type: 'ok', value: 1 }),
      ratePerSecond: 50,
      concurrency: 2,
      seconds: 8,
      expire: true,
    });
    expect(events.some(({ kind }) => kind === 'info')).toBe(true);
    expect(events.some(({ kind }) => kind === 'ok')).toBe(false);
  });

  it('closes every client, those of retired processes too', async () => {
    const answer = after(1000, { type: 'info', error: 'lost' });
    const { clients, closed } = await historyOf({ answer, ratePerSecond: 20, concurrency: 2, seconds: 1 });
    expect(clients).toBeGreaterThan(10);
    expect(closed).toBe(clients);
  });

  it('records an unknown outcome if a client throws', async () => {
    const { events } = await historyOf({
      answer: async () => {
        throw new Error('boom');
      },
      ratePerSecond: 50,
      concurrency: 1,
      seconds: 1,
    });
    const info = events.find(({ kind }) => kind === 'info');
    expect(info).toMatchObject({ error: 'the client threw: boom' });
  });
});
