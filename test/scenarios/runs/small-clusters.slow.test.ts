import { describe, expect, it } from 'vitest';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import type { FaultEvent } from '../../../src/core/history/events.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { findPlugin, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { executeRun } from '../../../src/run/execution/execute-run.js';
import { RUN_DEFAULTS, runOptions } from '../../../src/run/plan/defaults.js';

const catalogue = await loadCatalogue('.');
const environment = { catalogue, signal: new AbortController().signal, onProgress: () => {} };

function optionsOf(nodes: number, names: string, more: Partial<RunOptions> = {}): RunOptions {
  const nemeses = parsePluginSpecs('nemesis', names).map((spec) => ({ ...spec, ifPossible: true }));
  return runOptions({ system: 'raft', nodes, nemeses, timeLimitMs: 40_000, rate: 20, ...more });
}

describe('a cluster that cannot serve under its faults', () => {
  it.each([
    [1, RUN_DEFAULTS.nemeses, ['kill', 'pause']],
    [1, 'power:target=all', ['power']],
    [2, RUN_DEFAULTS.nemeses, ['cut', 'kill', 'pause']],
    [2, 'partition:shape=halves', ['cut']],
    [3, 'kill:target=all', ['kill']],
  ])('is valid with %i nodes under %s, by what it does afterwards', async (nodes, names, kinds) => {
    const { verdict, counts } = await executeRun(optionsOf(nodes, names), environment);
    expect([verdict, Object.keys(counts.faults).sort()]).toEqual(['valid', kinds]);
  });

  it('gets a pause between the rounds of different nemeses', async () => {
    const faults: FaultEvent[] = [];
    const onEvent = (event: { kind: string }) => void (event.kind === 'fault' && faults.push(event as FaultEvent));
    await executeRun(optionsOf(1, 'kill,power'), { ...environment, onEvent });
    const pausesUs = faults.flatMap(({ phase, timeUs }, at) =>
      phase === 'inject' && at > 0 ? timeUs - (faults[at - 1] as FaultEvent).timeUs : [],
    );
    expect(pausesUs.length).toBeGreaterThan(2);
    expect(Math.min(...pausesUs)).toBeGreaterThan(1_900_000);
  });

  it('is unknown if no fault took effect', async () => {
    const { verdict } = await executeRun(optionsOf(1, 'kill:interval=100s', { timeLimitMs: 3000 }), environment);
    expect(verdict).toBe('unknown');
  });
});

describe('a leadership transfer', () => {
  const raft = findPlugin('system', 'raft', catalogue.systems);
  const terse = { ...raft, transferLeadership: async () => ({ confirmed: true, detail: 'asked' }) };

  it.each([
    ['to a node that is up', 'available', raft, true],
    ['to a node that is down', 'down', raft, false],
    ['that only the adapter confirms', 'available', terse, false],
  ])('%s is recorded by its outcome, and is no failed probe', async (_, to, system, confirmed) => {
    const transfers: FaultEvent[] = [];
    const { checks } = await executeRun(optionsOf(3, `transfer:to=${to},rounds=1`, { timeLimitMs: 8000 }), {
      ...environment,
      catalogue: { ...catalogue, systems: new Map([['raft', system]]) },
      onEvent(event) {
        if (event.kind === 'fault' && event.fault.kind === 'transfer-leadership') transfers.push(event);
      },
    });
    expect(transfers[0]?.probe.confirmed).toBe(confirmed);
    expect(checks.find(({ checker }) => checker === 'evidence')?.facts.failedProbes).toBe(0);
  });
});
