import { expect, it } from 'vitest';
import type { RunEvent } from '../../../../src/core/history/events.js';
import type { Fault } from '../../../../src/core/ports/faults.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { LivelockWatch } from '../../../../src/run/checks/livelock-watch.js';
import { createLivenessChecks } from '../../../../src/run/checks/liveness-of.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { planRun } from '../../../../src/run/plan/plan-run.js';

const options = runOptions({ system: 'raft', nodes: 3, operationTimeoutMs: 1000, seed: 1 });
const plan = await planRun(options, await loadCatalogue('.'));

interface Exchange {
  /** The time between two answers of n2. */
  readonly gapUs?: number;
  readonly commitIndexAt?: (timeUs: number) => number;
  readonly requestAt?: (timeUs: number) => object;
  readonly silentFromUs?: number;
  readonly hasOperations?: boolean;
  readonly fault?: Fault;
  readonly catchUpMs?: number;
}

/** The summary of the livelock, if n2 answers n1 like this for 15 s while the others are at commit index 900. */
function judged(exchange: Exchange): string | undefined {
  const { gapUs = 5000, commitIndexAt = () => 7, requestAt = () => ({ type: 'offer' }), fault } = exchange;
  const { liveness } = createLivenessChecks(
    { ...plan, system: { ...plan.system, catchUpMs: () => exchange.catchUpMs ?? 10_000 } },
    false,
  );
  const watch = new LivelockWatch(options, liveness, () => {});
  const observe = (event: RunEvent) => {
    liveness.observe(event);
    watch.observe(event);
  };
  const probe = { confirmed: true, detail: '' };
  if (fault) observe({ kind: 'fault', timeUs: 0, id: 1, nemesis: 'any', phase: 'inject', fault, probe });
  for (let timeUs = 0; timeUs < 15e6; timeUs += gapUs) {
    for (const [node, commitIndex] of Object.entries({ n1: 900, n2: commitIndexAt(timeUs) }))
      if (timeUs < (exchange.silentFromUs ?? 15e6))
        observe({ kind: 'status', timeUs, node, status: { up: true, commitIndex } });
    if (exchange.hasOperations) observe({ kind: 'invoke', timeUs, process: 0, f: 'read' });
    watch.onSend(timeUs, { from: 'n1', to: 'n2' }, requestAt(timeUs));
    watch.onSend(timeUs, { from: 'n2', to: 'n1' }, { type: 'answer' });
  }
  return watch.check?.summary;
}

it('a node that stays behind and gives one answer as fast as it can is in a livelock, also while a minority is down', () => {
  const told = 'n2 stayed behind at commit index 7 for 10.00 s, and sent n1 the same message 2,000 times.';
  expect(judged({})).toBe(told);
  expect(judged({ fault: { kind: 'kill', nodes: ['n3'] } })).toBe(told);
});

it('while members change, only a loop that never waits is one', () => {
  const fault: Fault = { kind: 'remove-member', nodes: ['n2', 'n3'], wipe: false };
  expect(judged({ fault, gapUs: 1000 })).toContain('n2 stayed behind');
  expect(judged({ fault })).toBeUndefined();
});

it.each<[string, Exchange]>([
  ['has caught up', { commitIndexAt: () => 900 }],
  ['advances slowly', { commitIndexAt: (timeUs) => Math.floor(timeUs / 6e6) }],
  ['receives a snapshot in many parts', { requestAt: (offset) => ({ type: 'part', offset }) }],
  ['is no longer asked for its status', { silentFromUs: 4e6 }],
  ['may take longer to catch up', { catchUpMs: 20_000 }],
  ['answers heartbeats', { gapUs: 25_000 }],
  ['is asked once for each operation', { hasOperations: true }],
  ['has a slow disk', { fault: { kind: 'disk-slow', nodes: ['n2'], byMs: 100 } }],
])('a node that %s is in none', (_, exchange) => {
  expect(judged(exchange)).toBeUndefined();
});
