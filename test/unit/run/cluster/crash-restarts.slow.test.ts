import { expect, it } from 'vitest';
import type { HostedNode } from '../../../../src/core/contracts/system.js';
import type { RunOptions } from '../../../../src/results/store/run-record.js';
import { findPlugin, loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../../../src/run/execution/trial.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';

const catalogue = await loadCatalogue('.');
const raft = findPlugin('system', 'raft', catalogue.systems);
const node = raft.node as HostedNode;
const TIME_LIMIT_MS = 1500;

/** A run in which n1 crashes once, too shortly before the end of the load for a restart. */
async function withLateCrash(options: RunOptions) {
  let crashUs = Number.POSITIVE_INFINITY;
  const create: HostedNode['create'] = (context) => {
    const real = node.create(context);
    const step: typeof real.step = (input, nowUs) => {
      if (context.id !== 'n1' || nowUs < crashUs) return real.step(input, nowUs);
      crashUs = Number.POSITIVE_INFINITY;
      throw new Error('late');
    };
    return { start: (...given) => real.start(...given), status: () => real.status(), step };
  };
  const events: string[] = [];
  const record = await performTrial(options, {
    catalogue: { ...catalogue, systems: new Map([['raft', { ...raft, node: { ...node, create } }]]) },
    signal: new AbortController().signal,
    onEvent: (event) => {
      events.push(`${event.timeUs} ${event.kind}`);
      if (event.kind === 'phase' && event.phase === 'load') crashUs = event.timeUs + 1000 * (TIME_LIMIT_MS - 100);
    },
  });
  return { ...record, events };
}

it('the recorded options repeat a run whose restart was still due when its load ended', async () => {
  const options = runOptions({
    system: 'raft',
    nodes: 3,
    nemeses: [],
    timeLimitMs: TIME_LIMIT_MS,
    recoveryMs: 3000,
    seed: 1,
  });
  const first = await withLateCrash({ ...options, restartsCrashed: true });
  const second = await withLateCrash(first.options);
  expect([first.verdict, first.counts.faults]).toEqual(['invalid', {}]);
  expect(second.events).toEqual(first.events);
});
