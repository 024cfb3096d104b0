import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { activeFault } from '../../../../src/backends/active-fault.js';
import { delayableRequests } from '../../../../src/backends/network/delayable-requests.js';
import type { LinkFault } from '../../../../src/backends/network/link-faults.js';
import { RequestDelays } from '../../../../src/backends/network/request-delays.js';
import { MessageCarrier } from '../../../../src/backends/process/carrier.js';
import { RealScheduler } from '../../../../src/backends/process/scheduler.js';
import { Random } from '../../../../src/core/kernel/random.js';
import type { Clock } from '../../../../src/core/ports/clock.js';
import { EXAMPLES } from '../../../contract/examples.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** @param lateMs by how much each timer is late, as on a busy machine */
function clockOf(lateMs = 0): Clock {
  const originMs = Date.now();
  return {
    nowUs: () => 1000 * (Date.now() - originMs),
    wallMs: () => Date.now(),
    setTimer: (afterUs, fire) => setTimeout(fire, Math.ceil(afterUs / 1000) + lateMs),
    clearTimer: (handle) => clearTimeout(handle as NodeJS.Timeout),
  };
}

async function settled<T>(work: Promise<T>): Promise<T> {
  await vi.runAllTimersAsync();
  return await work;
}

function network(clock = clockOf()) {
  const scheduler = new RealScheduler(clock, (error) => expect.unreachable(String(error)));
  const sent: unknown[] = [];
  const options = { nodes: ['n1', 'n2'], random: new Random(1) };
  const carrier = new MessageCarrier(
    scheduler,
    { ...options, onSend: (_, __, content) => sent.push(content) },
    1_000_000,
  );
  return {
    carrier,
    sent,
    inject: (fault: LinkFault) =>
      settled(carrier.disturb(fault).then(async (active) => activeFault(await active.confirm(), active.undo))),
    /** Sends a message for each latency. Returns their indexes in the order of arrival, and the time of the last. */
    async send(latenciesMs: readonly number[], link = { from: 'n1', to: 'n2' }, size = 1) {
      const [order, startUs] = [[] as number[], clock.nowUs()];
      let tookMs = 0;
      latenciesMs.forEach((latencyMs, index) => {
        const arrive = () => {
          order.push(index);
          tookMs = Math.floor((clock.nowUs() - startUs) / 1000);
        };
        carrier.carry(link, { content: index, size, latencyUs: 1000 * latencyMs, arrive });
      });
      await vi.runAllTimersAsync();
      return { order, tookMs };
    },
  };
}

const AT_ONCE = Array<number>(50).fill(0);
const IN_ORDER = [...AT_ONCE.keys()];

it('a link has no delay of its own and keeps the order, unless latencies vary', async () => {
  const { send, sent } = network();
  expect(await send(AT_ONCE)).toEqual({ order: IN_ORDER, tookMs: 0 });
  expect(sent).toEqual(IN_ORDER);
  expect(await send([100, 100, 30])).toEqual({ order: [2, 0, 1], tookMs: 100 });
});

it('a cut stops one direction until it is undone', async () => {
  const { send, inject } = network();
  const cut = await inject(EXAMPLES.cut);
  expect((await send([0])).order).toEqual([]);
  expect((await send([0], { from: 'n2', to: 'n1' })).order).toEqual([0]);
  await settled(cut.undo());
  expect((await send([0])).order).toEqual([0]);
});

it('messages are delayed, lost, duplicated and reordered', async () => {
  const under = async (fault: LinkFault) => {
    const { send, inject } = network();
    await inject(fault);
    return await send(AT_ONCE);
  };
  expect((await under(EXAMPLES.delay)).tookMs).toBeGreaterThanOrEqual(80);
  expect((await under(EXAMPLES.loss)).order.length).toBeLessThan(40);
  expect((await under(EXAMPLES.duplicate)).order.length).toBeGreaterThan(60);
  const { order } = await under(EXAMPLES.reorder);
  expect(order).not.toEqual(IN_ORDER);
  expect(order.sort((left, right) => left - right)).toEqual(IN_ORDER);
});

it('some duplicates come seconds late, and others right behind their original', async () => {
  const { send, inject } = network();
  await inject({ ...EXAMPLES.duplicate, probability: 1 });
  const { order, tookMs } = await send(AT_ONCE);
  expect(order.toSorted((left, right) => left - right)).toEqual(IN_ORDER.flatMap((index) => [index, index]));
  expect(order.filter((index, at) => order[at - 1] === index).length).toBeGreaterThan(15);
  expect(tookMs).toBeGreaterThan(2000);
});

it.each([
  ['reorder', [0]],
  ['delay', []],
] as const)('a message that is late by %s when its link is cut: %j arrive after the cut', async (kind, expected) => {
  const { carrier, inject } = network();
  await inject(kind === 'delay' ? EXAMPLES.delay : { ...EXAMPLES.reorder, probability: 1 });
  const order: number[] = [];
  carrier.carry({ from: 'n1', to: 'n2' }, { content: 0, size: 1, latencyUs: 0, arrive: () => order.push(0) });
  await vi.advanceTimersByTimeAsync(5);
  const cut = await inject(EXAMPLES.cut);
  expect(order).toEqual([]);
  await settled(cut.undo());
  expect(order).toEqual(expected);
});

it('the probes of a cut do not wait for messages that another fault holds back', async () => {
  const clock = clockOf();
  const { carrier, inject } = network(clock);
  await inject({ ...EXAMPLES.reorder, byMs: 10_000 });
  const probes = carrier.disturb(EXAMPLES.cut).then(async (cut) => [await cut.confirm(), await cut.undo()]);
  const startUs = clock.nowUs();
  expect(await settled(probes.then((results) => [...results, clock.nowUs() - startUs < 100_000]))).toMatchObject([
    { confirmed: true },
    { confirmed: true },
    true,
  ]);
});

it.each(['cut', 'delay', 'loss', 'duplicate', 'reorder'] as const)(
  'the probes of %s measure the same if every timer is 3 s late',
  async (kind) => {
    const probesWith = async (clock: Clock) => {
      const fault = await network(clock).inject(EXAMPLES[kind]);
      return [fault.probe, await settled(fault.undo())];
    };
    const late = await probesWith(clockOf(3000));
    // A reordering's probe stops as soon as it sees one, so its result depends on timing and is not compared.
    if (kind !== 'reorder') expect(late).toEqual(await probesWith(clockOf()));
    expect(late.map((probe) => probe.confirmed)).toEqual([true, true]);
  },
);

it('has no room while too much is under way, and names the sender', async () => {
  const { send, carrier } = network();
  expect([carrier.hasRoom(), carrier.findings()]).toEqual([true, []]);
  const sending = send([100, 100], { from: 'n2', to: 'n1' }, 600_000);
  expect(carrier.hasRoom()).toBe(false);
  expect((await sending).order).toEqual([0, 1]);
  expect(carrier.hasRoom()).toBe(true);
  expect(carrier.findings()).toMatchObject([{ makesUnknown: true, text: expect.stringMatching(/^n2 sent 1.2 MB/) }]);
});

it('a late request reaches its node after its client has given up', async () => {
  const [clock, late] = [clockOf(), new RequestDelays(new Random(1))];
  const request = vi.fn(async () => ({ kind: 'answered', status: 200, body: null }) as const);
  late.inject({ kind: 'late-requests', nodes: ['n1'], probability: 1, byMs: 1000 });
  const ask = (node: string, timeoutMs: number) =>
    delayableRequests({ request }, late, clock).request(node, { method: 'GET', path: '/', timeoutMs });
  const reply = ask('n1', 100);
  await vi.advanceTimersByTimeAsync(100);
  expect([(await reply).kind, request.mock.calls.length]).toEqual(['lost', 0]);
  await vi.runAllTimersAsync();
  expect(request).toHaveBeenCalledOnce();
  expect((await ask('n2', 100)).kind).toBe('answered');
  expect((await settled(ask('n1', 5000))).kind).toBe('answered');
});
