import { expect, it } from 'vitest';
import { FarBehindChecker } from '../../../../src/checkers/liveness/far-behind.js';
import { HealthTracker } from '../../../../src/checkers/liveness/health.js';
import { Convergence } from '../../../../src/checkers/liveness/rest/convergence.js';
import { farBehindGoal } from '../../../../src/checkers/liveness/rest/node-goals.js';
import type { RunEvent } from '../../../../src/core/history/events.js';
import type { MachineLagEvent } from '../../../../src/core/history/liveness-events.js';
import type { Fault } from '../../../../src/core/ports/faults.js';
import { ok, phase } from '../events.js';

const NODES = ['n1', 'n2', 'n3', 'n4'];

interface Case {
  /** What n4 reports in each second, if anything. Default: it stays at 9. */
  readonly laggard?: (second: number) => number | undefined;
  readonly others?: (second: number) => number;
  readonly before?: readonly (RunEvent | MachineLagEvent)[];
  readonly witnesses?: readonly string[];
}

/** The checker after this many seconds with ten operations each. */
function checkerAfter(seconds: number, given: Case): FarBehindChecker {
  const { laggard = () => 9, others = (second) => 10 * second, before = [], witnesses = [] } = given;
  const health = new HealthTracker({ traitors: 1, quorum: 3, durable: false });
  const limits = { patienceUs: 30e6, electionUs: () => 1e6, comparesCommits: () => true, isExcused: () => false };
  const checker = new FarBehindChecker(health, { nodes: NODES, witnesses, ...limits });
  for (const event of before) health.observe(event);
  for (let second = 1; second <= seconds; second++) {
    for (let each = 0; each < 10; each++) checker.observe(ok(1000 * second, 1, 'write'));
    for (const node of NODES) {
      const commitIndex = node === 'n4' ? laggard(second) : others(second);
      const status = commitIndex === undefined ? { up: false } : { up: true, commitIndex };
      checker.observe({ kind: 'status', timeUs: 1e6 * second, node, status });
    }
  }
  return checker;
}

const isLeftBehind = (given: Case): boolean => checkerAfter(200, given).violation !== undefined;

const event = (phase: 'inject' | 'heal', fault: Fault): RunEvent => ({
  ...{ kind: 'fault', timeUs: 0, id: 1, nemesis: 'x', phase, fault },
  probe: { confirmed: true, detail: '' },
});
const KILL: Fault = { kind: 'kill', nodes: ['n4'] };

it('a node that stands still for minutes under load is left behind', () => expect(isLeftBehind({})).toBe(true));

it.each<[string, Case]>([
  ['takes 100 s for a snapshot', { laggard: (second) => (second < 100 ? 9 : 10 * second) }],
  ['has overcome a standstill of a quarter the length', { laggard: (second) => (second < 45 ? 9 : 400) }],
  ['has stopped answering', { laggard: (second) => (second < 5 ? 9 : undefined) }],
  ['reports only rare snapshots, as the others do', { others: (second) => (second < 50 ? 10 : 5000) }],
  ['is a witness', { witnesses: ['n4'] }],
  [
    'is a learner',
    { before: [event('inject', { kind: 'remove-member', nodes: ['n4'], wipe: false, staysAt: 'learner' })] },
  ],
  ['counts as faulty since its restart', { before: [event('inject', KILL), event('heal', KILL)] }],
  ['had a twin', { before: [{ kind: 'note', timeUs: 0, text: '', traitors: ['n4'] }] }],
  ['runs on a busy machine', { before: [{ kind: 'lag', sinceUs: 0, timeUs: 200e6, lostUs: 100e6 }] }],
])('a node is not left behind if it %s', (_, given) => expect(isLeftBehind(given)).toBe(false));

it('a stored last phase that did not wait for a lagging node is complete, and leaves that node unchecked', () => {
  const checker = checkerAfter(5, {});
  checker.observe(phase(5000, 'final'));
  const convergence = new Convergence([
    farBehindGoal(
      checker,
      () => 5e6,
      () => 600e6,
    ),
  ]);
  expect(convergence.pending()).toBeDefined();
  convergence.observe({ kind: 'rested', timeUs: 6e6 });
  expect([convergence.pending(), convergence.failure]).toEqual([undefined, undefined]);
  expect(checker.complete(undefined, undefined)).toMatchObject({
    caveat: 'not-judged',
    summary: expect.stringContaining('n4 had not reached'),
  });
});
