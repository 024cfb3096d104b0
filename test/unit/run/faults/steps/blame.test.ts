import { expect, it } from 'vitest';
import type { Anomaly } from '../../../../../src/core/contracts/checker.js';
import type { QuorumProtocol } from '../../../../../src/core/contracts/quorum-facts.js';
import { parseScripts, type Script } from '../../../../../src/core/contracts/raft-steps.js';
import type { Attempt } from '../../../../../src/run/faults/steps/player.js';
import { casesOf } from '../../../../../src/run/faults/steps/results.js';
import { ALL_CASES, type ConformanceCase, stepsOfCase } from '../../../../../src/scenarios/conformance/index.js';

const CAST = ['n1', 'n2', 'n3', 'n4', 'n5'];

interface Seen {
  /** The step during which the violation came. Default: it came after all steps. */
  readonly during?: RegExp;
  readonly nodes?: readonly string[];
  /** Whether another node has answered the read. */
  readonly isStray?: boolean;
  readonly wrongAt?: Attempt['wrongAt'];
  readonly protocol?: QuorumProtocol;
}

/** The result of a case whose first way takes a second for each step. */
function resultOf(name: string, checker: string, kind: string, seen: Seen) {
  const { during, nodes = [], isStray, wrongAt, protocol } = seen;
  const known = ALL_CASES.find((each) => each.name === name && !each.protocols === !protocol) as ConformanceCase;
  const text = String(stepsOfCase(known, [])[0]?.options.script);
  const way = parseScripts(text)[0] as Script;
  const all = [...way.steps, ...way.harm];
  const steps = all.map((step, at) => ({ text: step.text, timeUs: at * 1e6 }));
  const roles = [way.decisive, way.steps.at(-1)].flatMap((step) => step?.roles ?? []);
  const decisive = {
    timeUs: all.indexOf(way.decisive) * 1e6,
    nodes: CAST.filter((_, role) => roles.includes(role)),
  };
  const endedUs = steps.length * 1e6;
  const atUs = 1000 + (during ? Number(steps.findLast((step) => during.test(step.text))?.timeUs) : endedUs);
  const operations = checker === 'linearizability' ? [{ process: 0, invokeUs: atUs }] : [];
  const anomaly: Anomaly = { kind, title: '', story: [], operations, nodes, fromUs: atUs, toUs: atUs };
  const attempts = [
    { steps, cast: CAST, decisive, endedUs, strayReadsUs: isStray ? [atUs] : [], ...(wrongAt && { wrongAt }) },
  ];
  const checks = [{ checker, verdict: 'invalid' as const, summary: '', facts: {}, anomalies: [anomaly] }];
  const [result] = casesOf([{ name, text, attempts, elections: 1 }], checks, { protocol });
  expect(result?.rule).toBe(known.rule);
  return result?.result;
}

const AT_READ = { during: /^read/ };

it.each([
  'read-at-follower',
  'uncommitted-after-crash',
  'heartbeat-at-conflicting-log',
  'retry-at-new-leader',
  'read-with-minority',
  'snapshot-of-uncommitted-entries',
  'snapshot-meets-conflict',
  'old-snapshot',
  'snapshot-before-apply',
])('a stale read fails %s only if its steps asked that node for it', (name) => {
  expect(resultOf(name, 'linearizability', 'stale-read', AT_READ)).toBe('failed');
  expect(resultOf(name, 'linearizability', 'stale-read', { ...AT_READ, isStray: true })).toBe('not-reached');
  expect(resultOf(name, 'linearizability', 'stale-read', {})).toBe('not-reached');
});

it.each([
  ['old-snapshot', 'n3'],
  ['snapshot-within-log', 'n3'],
  ['snapshot-before-apply', 'n1'],
  ['late-acknowledgement-of-replaced-entries', 'n2'],
])('a standstill fails %s only at %s', (name, node) => {
  expect(resultOf(name, 'catch-up', 'lagging-node', { nodes: [node] })).toBe('failed');
  for (const nodes of [[], ['n4'], CAST])
    expect(resultOf(name, 'availability', 'not-recovered', { nodes })).toBe('not-reached');
});

it.each<[string, string, string, Seen]>([
  ['shorter-log', 'crashes', 'panic', { wrongAt: 'hasRefused' }],
  ['shorter-log', 'raft-messages', 'LeaderCompleteness', { nodes: ['n3'] }],
  ['change-after-restart', 'raft-safety', 'ConfigurationInUse', { during: /removes S5/, nodes: ['n5'] }],
  ['read-at-follower', 'raft-safety', 'ReadFreshness', { ...AT_READ, nodes: ['n3'] }],
  ['figure-8', 'linearizability', 'lost-write', AT_READ],
  ['snapshot-meets-conflict', 'linearizability', 'lost-write', AT_READ],
  ['snapshot-after-power-failure', 'crashes', 'unexpected-exit', { nodes: ['n3'] }],
  ['read-at-leaving-leader', 'crashes', 'panic', { nodes: ['n1'] }],
  ['interrupted-transfer', 'at-rest', 'failed-change', { wrongAt: 'recovers' }],
  ['interrupted-transfer', 'healed-majority', 'outage', { during: /recovers/ }],
  ['entry-after-crash', 'quorum-messages', 'ChosenKept', { protocol: 'paxos' }],
  ['longer-older-log', 'quorum-messages', 'ChosenKept', { protocol: 'paxos' }],
])('%s fails if %s finds %s, with %o', (...given) => {
  expect(resultOf(...given)).toBe('failed');
});

it.each<[string, string, string, Seen]>([
  ['shorter-log', 'crashes', 'panic', {}],
  ['shorter-log', 'at-rest', 'failed-change', {}],
  ['shorter-log', 'linearizability', 'stale-read', AT_READ],
  ['shorter-log', 'raft-messages', 'ElectionSafety', {}],
  ['shorter-log', 'raft-messages', 'LeaderCompleteness', { during: /commits/, nodes: ['n3'] }],
  ['shorter-log', 'raft-messages', 'LeaderCompleteness', { nodes: ['n1'] }],
  ['read-at-follower', 'raft-safety', 'ReadFreshness', { ...AT_READ, nodes: ['n1'] }],
  ['figure-8', 'linearizability', 'lost-write', {}],
  ['snapshot-after-power-failure', 'crashes', 'unexpected-exit', { nodes: ['n2'] }],
  ['interrupted-transfer', 'at-rest', 'failed-change', {}],
  ['interrupted-transfer', 'crashes', 'panic', { wrongAt: 'recovers' }],
  // A shared case is blamed only for the first of its properties.
  ['longer-older-log', 'quorum-messages', 'Agreement', { protocol: 'paxos' }],
])('%s is not blamed if %s finds %s, with %o', (...given) => {
  expect(resultOf(...given)).toBe('not-reached');
});
