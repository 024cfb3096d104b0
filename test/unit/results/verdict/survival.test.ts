// The checkers of workloads and traces meet the same property in test/mutants/harness/checkers.slow.test.ts, and that of a
// user's Raft in test/scenarios/plugins/named-specification.slow.test.ts.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadCatalogue, runOptions } from 'assay';
import { expect, it } from 'vitest';
import { checkEvents } from '../../../../src/checkers/common/check-events.js';
import { afterFinalReads } from '../../../../src/checkers/history/guarantees/after-final-reads.js';
import { guarantee } from '../../../../src/checkers/history/guarantees/checker.js';
import { drainedQueue } from '../../../../src/checkers/history/guarantees/drained-queue.js';
import { echoes } from '../../../../src/checkers/history/guarantees/echo.js';
import { lostElements } from '../../../../src/checkers/history/guarantees/lost-elements.js';
import { survivingWrites } from '../../../../src/checkers/history/guarantees/surviving-writes.js';
import { kafkaLogs } from '../../../../src/checkers/history/kafka/checker.js';
import { linearizability } from '../../../../src/checkers/history/linearizability/checker.js';
import { AssertionChecker } from '../../../../src/checkers/nodes/assertions/checker.js';
import { exitCodeChecker } from '../../../../src/checkers/test-commands/exit-codes.js';
import type { Checker } from '../../../../src/core/contracts/checker.js';
import { TEST_COMMAND_F } from '../../../../src/core/contracts/test-commands.js';
import type { RunEvent, Value } from '../../../../src/core/history/events.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { applyReasons } from '../../../../src/results/verdict/apply-reasons.js';
import { IsolatedChecker } from '../../../../src/run/checks/isolated-checker.js';
import { createWorkloadAndCheckers } from '../../../../src/run/checks/run-checkers.js';
import { planRun } from '../../../../src/run/plan/plan-run.js';
import { MAELSTROM_WORKLOADS } from '../../../../src/systems/maelstrom/workloads/index.js';
import { fileChecker, parseFile } from '../../../../src/systems/plugin/file-specification.js';
import { expectToSurvive, failedClient } from '../../../support/later-trouble.js';
import { temporaryFolder } from '../../../support/program.js';
import { fail, invoke, ok, phase } from '../../checkers/events.js';

function call(atMs: number, f: string, value: Value, answer = value): RunEvent[] {
  return [invoke(atMs, 0, f, { key: 'k', value }), ok(atMs + 1, 0, f, { key: 'k', value: answer })];
}

const read = (atMs: number, value: Value) => call(atMs, 'read', null, value);
const ADD = call(0, 'add', 1);
const BROKEN = { kind: 'assertion', timeUs: 5, node: 'n1', type: 'Always', message: 'small', outcome: 'false' };
const COMMAND = { key: 'main/anytime_a', value: 'n1' };
const FAILED = [
  invoke(0, 0, TEST_COMMAND_F, COMMAND),
  fail(1, 0, TEST_COMMAND_F, { ...COMMAND, error: 'exited with 1' }),
];
const SHRINKS = [...call(0, 'write', 1), ...call(3, 'write', 2), ...read(6, 1)];

it.each<[string, Checker, RunEvent[]]>([
  ['a wrong echo', echoes(), call(0, 'echo', 'a', 'b')],
  ['a broken assertion', new AssertionChecker(), [BROKEN as RunEvent]],
  ['a failed test command', exitCodeChecker(), FAILED],
  ["a read of a client's own older write", linearizability({ model: 'cas-register', promise: 'sequential' }), SHRINKS],
  ['a read of what nobody wrote', guarantee('long-fork'), call(0, 'txn', [['r', 'x', null]], [['r', 'x', 7]])],
  ['a sum out of bounds', guarantee('bounded-counter'), [...ADD, ...read(5, 0)]],
  ['a number that shrinks', guarantee('monotonic'), [...ADD, ...read(5, 1), ...read(9, 0)]],
  ['a balance below zero', guarantee('bank-totals'), [...read(5, { a: 1, b: 1 }), ...read(9, { a: 3, b: -1 })]],
  ['an element that nobody added', afterFinalReads(guarantee('set-full')), [...ADD, ...read(5, [7])]],
  ['a sum that nobody added', afterFinalReads(guarantee('final-reads')), [...ADD, ...read(5, 7)]],
  ['a value that nobody enqueued', drainedQueue(), call(0, 'dequeue', null, 7)],
  ['an empty final read', survivingWrites(), [...call(0, 'write', 1), phase(3, 'final'), ...read(5, null)]],
  ['two messages at one offset', kafkaLogs(), [...call(0, 'send', 1, 0), ...call(5, 'send', 2, 0)]],
])('%s survives all later trouble', (_, checker, events) => expectToSurvive(checker, events));

it('a step that Quint refuses survives all later trouble', () => {
  const quint = join(temporaryFolder(), 'stuck.qnt');
  const actions = ["init = x' = 0", "turn = all { x > 0, x' = 0 }", 'step = turn'];
  writeFileSync(quint, ['module stuck {', 'var x: int', ...actions.map((each) => `action ${each}`), '}'].join('\n'));
  const turn = { kind: 'trace', timeUs: 5, node: 'n1', action: 'turn' } as unknown as RunEvent;
  return expectToSurvive(fileChecker(parseFile({ quint }, 'mine'), { nodes: ['n1'], inOrder: true }), [turn]);
});

it('a loss is inconclusive if the client program gave two answers to the read that shows it', async () => {
  const lost = await checkEvents([[...ADD, phase(3, 'final'), ...read(5, [])]], [lostElements()], 1000);
  expect(applyReasons([...lost, failedClient('contradiction', 5000)], {})[0]?.verdict).toBe('unknown');
});

it('every built-in checker declares its class', async () => {
  const catalogue = await loadCatalogue(process.cwd());
  const random = new Random(1);
  const checkers = [...catalogue.workloads.values(), ...MAELSTROM_WORKLOADS.map(({ workload }) => workload)].flatMap(
    (workload) =>
      workload.create({ options: workload.options.parse({}), random, concurrency: 1, nodes: ['n1'] }).checkers(),
  );
  for (const system of ['raft', 'pbft', 'multiraft', 'parallel-raft']) {
    const plan = await planRun(runOptions({ system, heal: 'majority-first' }), catalogue);
    checkers.push(...createWorkloadAndCheckers(plan, random).checkers);
  }
  expect(checkers.length).toBeGreaterThan(30);
  expect(checkers.filter((checker) => !checker.class).map(({ name }) => name)).toEqual([]);
});

it.each([true, false])(
  'a checker with `isSafety: %s` is refused, and not silently skipped in a run that ends early',
  (isSafety) => {
    expect(() => new IsolatedChecker(Object.assign(kafkaLogs(), { isSafety }))).toThrow('has `isSafety`');
  },
);

it('a misspelt class is refused', () => {
  expect(() => new IsolatedChecker({ ...kafkaLogs(), class: 'Safety' as never })).toThrow('unknown class "Safety"');
});
