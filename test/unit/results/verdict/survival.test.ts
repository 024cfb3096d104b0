// The checkers of workloads and traces meet the same property in test/mutants/harness/checkers.test.ts.
import { loadCatalogue, runOptions } from 'assay';
import { expect, it } from 'vitest';
import { AssertionChecker } from '../../../../src/checkers/assertions/checker.js';
import { echoes } from '../../../../src/checkers/echo.js';
import { afterFinalReads } from '../../../../src/checkers/guarantees/after-final-reads.js';
import { guarantee } from '../../../../src/checkers/guarantees/checker.js';
import { drainedQueue } from '../../../../src/checkers/guarantees/drained-queue.js';
import { survivingWrites } from '../../../../src/checkers/guarantees/surviving-writes.js';
import { kafkaLogs } from '../../../../src/checkers/kafka/checker.js';
import type { Checker } from '../../../../src/core/contracts/checker.js';
import type { RunEvent, Value } from '../../../../src/core/history/events.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { IsolatedChecker } from '../../../../src/run/judge/isolated-checker.js';
import { createWorkloadAndCheckers } from '../../../../src/run/judge/run-checkers.js';
import { planRun } from '../../../../src/run/plan/plan-run.js';
import { expectToSurvive } from '../../../support/later-trouble.js';
import { invoke, ok, phase } from '../../checkers/events.js';

function call(atMs: number, f: string, value: Value, answer = value): RunEvent[] {
  return [invoke(atMs, 0, f, { key: 'k', value }), ok(atMs + 1, 0, f, { key: 'k', value: answer })];
}

const read = (atMs: number, value: Value) => call(atMs, 'read', null, value);
const ADD = call(0, 'add', 1);
const BROKEN = { kind: 'assertion', timeUs: 5, node: 'n1', type: 'Always', message: 'small', outcome: 'false' };

it.each<[string, Checker, RunEvent[]]>([
  ['a wrong echo', echoes(), call(0, 'echo', 'a', 'b')],
  ['a broken assertion', new AssertionChecker(), [BROKEN as RunEvent]],
  ['a sum out of bounds', guarantee('bounded-counter'), [...ADD, ...read(5, 0)]],
  ['a number that shrinks', guarantee('monotonic'), [...ADD, ...read(5, 1), ...read(9, 0)]],
  ['a balance below zero', guarantee('bank-totals'), [...read(5, { a: 1, b: 1 }), ...read(9, { a: 3, b: -1 })]],
  ['an element that nobody added', afterFinalReads(guarantee('set-full')), [...ADD, ...read(5, [7])]],
  ['a sum that nobody added', afterFinalReads(guarantee('final-reads')), [...ADD, ...read(5, 7)]],
  ['a value that nobody enqueued', drainedQueue(), call(0, 'dequeue', null, 7)],
  ['an empty final read', survivingWrites(), [...call(0, 'write', 1), phase(3, 'final'), ...read(5, null)]],
  ['two messages at one offset', kafkaLogs(), [...call(0, 'send', 1, 0), ...call(5, 'send', 2, 0)]],
])('%s survives all later trouble', (_, checker, events) => expectToSurvive(checker, events));

it('every built-in checker declares its class', async () => {
  const catalogue = await loadCatalogue(process.cwd());
  const random = new Random(1);
  const checkers = [...catalogue.workloads.values()].flatMap((workload) =>
    workload.create({ options: workload.options.parse({}), random, concurrency: 1 }).checkers(),
  );
  for (const system of ['raft', 'pbft', 'multiraft', 'parallel-raft']) {
    const plan = await planRun(runOptions({ system, heal: 'majority-first' }), catalogue);
    checkers.push(...createWorkloadAndCheckers(plan, random).checkers);
  }
  expect(checkers.length).toBeGreaterThan(30);
  expect(checkers.filter((checker) => !checker.class).map(({ name }) => name)).toEqual([]);
});

it('a misspelt class is refused', () => {
  expect(() => new IsolatedChecker({ ...kafkaLogs(), class: 'Safety' as never })).toThrow('unknown class "Safety"');
});
