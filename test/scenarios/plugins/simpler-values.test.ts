import { describe, expect, it } from 'vitest';
import { attemptToReproduce } from '../../../src/campaign/shrink/attempt.js';
import { shrinkSchedule } from '../../../src/campaign/shrink/shrink-run.js';
import { scheduleSchema } from '../../../src/results/store/schedule.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import {
  arbitraryOperations,
  defineWorkload,
  fastCheck,
  linearizability,
  outcomes,
  type StateMachine,
  z,
} from '../../../src/systems/plugin/index.js';

const fc = await fastCheck();

/** It differs from Raft's store, which keeps numbers of any size. */
const BYTES: StateMachine<unknown[]> = {
  initial: [],
  apply(queue, { f, value }) {
    if (f === 'dequeue') return outcomes.ok(queue.shift());
    queue.push(Number(value) % 256);
    return outcomes.ok();
  },
};

const bytes = defineWorkload({
  name: 'bytes',
  description: 'A queue of bytes.',
  options: z.object({}),
  needs: ['enqueue', 'dequeue'],
  create: ({ random }) => ({
    ...arbitraryOperations(
      random,
      fc.record({ f: fc.constant('enqueue'), key: fc.constant('q'), value: fc.noBias(fc.nat(1000)) }),
    ),
    finalReads: () => [{ f: 'dequeue', key: 'q' }],
    checkers: () => [linearizability({ model: BYTES })],
  }),
});

describe('shrinking a workload that draws from fast-check', () => {
  it('ends with the least value that fails, in a schedule that JSON keeps', async () => {
    const own = await loadCatalogue(undefined);
    const catalogue = { ...own, workloads: new Map([['bytes', bytes]]) };
    const environment = { catalogue, signal: new AbortController().signal, keptOptions: [], mostRuns: 16 };
    const failure = { rule: 'not-linearizable', checker: 'linearizability' };
    const short = { nodes: 1, concurrency: 1, rate: 5, timeLimitMs: 1000, schedule: { faults: [], operations: [] } };
    const found = await attemptToReproduce(
      runOptions({ system: 'raft', workload: 'bytes', nemeses: [], ...short }),
      failure,
      environment,
    );
    expect(found?.record.checks[0]?.summary).toMatch(/dequeue\(\) = (?!256)\d{3}/);

    const { options } = (found && (await shrinkSchedule(found, environment))) ?? expect.fail('nothing was shrunk');
    const schedule = scheduleSchema.parse(JSON.parse(JSON.stringify(options.schedule)));
    const replayed = await attemptToReproduce({ ...options, schedule }, failure, environment);
    expect(replayed?.record.story?.join('\n')).toMatch(/invokes enqueue q 256,.*dequeue\(\) = 256 /s);
  });
});
