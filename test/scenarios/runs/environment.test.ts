import { expect, it } from 'vitest';
import { executeRun, loadCatalogue, type RunEnvironment, type RunRecord, runOptions } from '../../../src/index.js';

const catalogue = await loadCatalogue(undefined);

it("a run calls the methods of its caller's environment on that very object", async () => {
  class Counting implements RunEnvironment {
    readonly catalogue = catalogue;
    readonly signal = new AbortController().signal;
    events = 0;
    #records = 0;

    onProgress(): void {}

    onEvent(): void {
      this.events++;
    }

    amend(record: RunRecord): RunRecord {
      return { ...record, id: `record ${++this.#records}` };
    }
  }
  const environment = new Counting();
  const record = await executeRun(runOptions({ system: 'raft', nodes: 3, timeLimitMs: 2000, rate: 5 }), environment);
  expect(record.id).toBe('record 1');
  expect(environment.events).toBeGreaterThan(record.counts.traceEvents);
});
