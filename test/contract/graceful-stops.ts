import { expect, it } from 'vitest';
import type { Backend } from '../../src/backends/cluster.js';
import type { System } from '../../src/core/contracts/system.js';
import { Random } from '../../src/core/kernel/random.js';
import { stopSignalsIn } from '../../src/core/ports/probe.js';

/** What the puppet does at SIGTERM, and what the backend must report. Without an order, it has no handler. */
const CASES: readonly (readonly [order: string, expected: string])[] = [
  ['', ''],
  ['exit 0\nbye', ''],
  ['exit 143\nbye', ''],
  ['exit 143\nhalf a message', ''],
  // The codes with which wrapper scripts end.
  ['exit 130\nbye', 'shutdown'],
  ['exit 137\nbye', 'shutdown'],
  ['exit 1\nhttp: Server closed', 'shutdown'],
  ['exit 2\npanic: close of closed channel\n\ngoroutine 1 [running]:\nmain.stop()', 'crash'],
  ['abort\nstopping', 'crash'],
  ['lives\nnot now', 'SIGKILL for n1'],
];

/** The same at SIGINT, if that is the node's stop signal. */
const CASES_OF_SIGINT: typeof CASES = [
  ['', ''],
  ['exit 130\nbye', ''],
  ['abort\nstopping', 'crash'],
];

export function itStopsGracefully(title: string, backend: Backend, system: System, hasSignals = true): void {
  it(`SIGTERM ends ${title}, which crashes only by failing on the way`, () =>
    expectStops(backend, system, hasSignals ? CASES : CASES.slice(0, 1), 'SIGTERM'));
  if (!hasSignals) return;
  const node = { ...system.node, gracefulStop: { signal: 'int' } };
  it(`the adapter's signal ends ${title}`, () => expectStops(backend, { ...system, node }, CASES_OF_SIGINT, 'SIGINT'));
}

async function expectStops(backend: Backend, system: System, cases: typeof CASES, signal: string): Promise<void> {
  const nodes = ['n1'];
  const reports: string[] = [];
  await using cluster = await backend.start({
    system,
    systemOptions: {},
    nodes,
    kinds: ['kill'],
    random: new Random(1),
    onCrash: ({ cause }) => reports.push(['exit', 'panic', 'crash'].includes(cause) ? 'crash' : cause),
    onNote: (_, excuse) => excuse && reports.push(excuse),
    onProgress: () => {},
    signal: new AbortController().signal,
  });
  await cluster.run(async () => {
    for (const [order, expected] of cases) {
      const body = {
        operation: {
          f: 'write',
          value: `${signal === 'SIGTERM' ? 'T' : 'I'}${Buffer.from(`${order}\n`).toString('hex')}`,
        },
      };
      if (order) await cluster.requests.request('n1', { method: 'POST', path: '/', body, timeoutMs: 30_000 });
      await cluster.requests.request('n1', { method: 'GET', path: '/status', timeoutMs: 30_000 });
      const graceMs = order.startsWith('lives') ? 100 : 60_000;
      const { probe, undo } = await cluster.faults.inject({ kind: 'kill', nodes, graceMs });
      expect(stopSignalsIn(probe, nodes)).toEqual([signal]);
      if (probe.forced) reports.push(`SIGKILL for ${probe.forced}`);
      expect([probe, await undo()], order).toMatchObject([{ confirmed: true }, { confirmed: true }]);
      expect(reports.splice(0).join(), order).toBe(expected);
    }
  });
}
