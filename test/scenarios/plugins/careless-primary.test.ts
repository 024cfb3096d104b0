import { describe, expect, it } from 'vitest';
import type { System } from '../../../src/core/contracts/system.js';
import type { RunRecord } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { executeRun } from '../../../src/run/execution/execute-run.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import carelessPrimary from './careless-primary.js';

async function run(system: System): Promise<RunRecord> {
  const ours = await loadCatalogue('test');
  return await executeRun(runOptions({ system: system.name, nodes: 3, nemeses: [], timeLimitMs: 5000, seed: 1 }), {
    catalogue: { ...ours, systems: new Map([...ours.systems, [system.name, system]]) },
    signal: new AbortController().signal,
    onProgress: () => {},
  });
}

describe("a user's own system without consensus", () => {
  it('is found to return stale reads, even without faults', async () => {
    const record = await run(carelessPrimary);
    expect(record.error).toBeUndefined();
    expect(record.verdict).toBe('invalid');
    expect(record.checks[0]?.anomalies[0]?.kind).toBe('stale-read');
  });
  it('is reported to have thrown an error, with its place', async () => {
    const { node } = carelessPrimary;
    if (node.kind !== 'hosted') throw new Error('not a hosted node');
    const create: typeof node.create = (context) => {
      const core = node.create(context);
      let writes = 0;
      const step: typeof core.step = (input, nowUs) => {
        if (context.id === 'n1' && input.kind === 'request' && ++writes > 200) throw new RangeError('no slot 201');
        return core.step(input, nowUs);
      };
      return { start: (...args) => core.start(...args), step, status: () => core.status() };
    };
    const record = await run({ ...carelessPrimary, node: { ...node, create } });
    expect(record.verdict).toBe('invalid');
    const invalid = record.checks.filter(({ verdict }) => verdict === 'invalid').map(({ checker }) => checker);
    expect(invalid).toEqual(['crashes', 'linearizability', 'availability']);
    expect(record.narrative).toContainEqual(expect.stringMatching(/^n1 panicked at \S+ s: no slot 201\.$/));
    expect(record.checks[0]?.anomalies[0]?.story[1]).toMatch(
      /^Log of n1:\nRangeError: no slot 201\n {4}at \S+ \(careless-primary\.test\.ts:\d+:\d+\)$/,
    );
  });
});
