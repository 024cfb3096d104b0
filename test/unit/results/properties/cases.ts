// For each built-in property: results of the real checkers in which it is broken, and in which it holds.
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { executeRun, type RunOptions, type RunRecord, runOptions } from 'assay';
import { checkEvents } from '../../../../src/checkers/common/check-events.js';
import { endedLeases } from '../../../../src/checkers/history/coordination/ended-leases.js';
import { guarantee } from '../../../../src/checkers/history/guarantees/checker.js';
import { echoes } from '../../../../src/checkers/history/guarantees/echo.js';
import { lostElements } from '../../../../src/checkers/history/guarantees/lost-elements.js';
import { survivingWrites } from '../../../../src/checkers/history/guarantees/surviving-writes.js';
import { uniqueIds } from '../../../../src/checkers/history/guarantees/unique-ids.js';
import { kafkaLogs } from '../../../../src/checkers/history/kafka/checker.js';
import { ledgers } from '../../../../src/checkers/history/ledgers/checker.js';
import { linearizability } from '../../../../src/checkers/history/linearizability/checker.js';
import { transactions } from '../../../../src/checkers/history/transactions/checker.js';
import { HealedMajorityChecker } from '../../../../src/checkers/liveness/healed-majority.js';
import { HealthTracker } from '../../../../src/checkers/liveness/health.js';
import { AssertionChecker } from '../../../../src/checkers/nodes/assertions/checker.js';
import { crashChecker } from '../../../../src/checkers/nodes/crashes/crashes.js';
import { exitCodeChecker } from '../../../../src/checkers/test-commands/exit-codes.js';
import { parsePluginSpecs } from '../../../../src/cli/flags/parse-plugins.js';
import { MULTI_RAFT_MUTANTS } from '../../../../src/consensus/mutants/multiraft.js';
import { PARALLEL_RAFT_MUTANTS } from '../../../../src/consensus/mutants/parallel-raft.js';
import { PBFT_MUTANTS } from '../../../../src/consensus/mutants/pbft.js';
import { RAFT_MUTANTS } from '../../../../src/consensus/mutants/raft.js';
import type { Checker } from '../../../../src/core/contracts/checker.js';
import type { Mutant } from '../../../../src/core/contracts/mutant.js';
import type { Property } from '../../../../src/core/contracts/property.js';
import {
  DETAILS,
  OF_CLIENTS,
  OF_CLUSTER,
  OF_MULTIRAFT,
  OF_PARALLEL_RAFT,
  OF_PBFT,
  OF_RAFT,
  OF_RAFT_MESSAGES,
} from '../../../../src/core/contracts/property-catalogue.js';
import type { RunEvent, Value } from '../../../../src/core/history/events.js';
import { Random } from '../../../../src/core/kernel/random.js';
import type { JudgedRun } from '../../../../src/results/properties/claim.js';
import { findPlugin } from '../../../../src/run/catalogue/catalogue.js';
import { ProtocolViolations } from '../../../../src/systems/maelstrom/violations.js';
import { catalogue } from '../../../mutants/known-bugs.js';
import { PLANTED_BUGS } from '../../../support/coordination/planted-bugs.js';
import { simulateRun } from '../../../support/coordination/simulated-run.js';
import { CORRUPTIONS } from '../../../support/etcd-reports/corrupt.js';
import { generate } from '../../../support/etcd-reports/generate.js';
import { judge } from '../../../support/etcd-reports/judge.js';
import { runHint } from '../../../support/mutants.js';
import { fail, invoke, ok, phase } from '../../checkers/events.js';
import { fault, judged, killed, status } from '../../checkers/nodes/status/reports.js';
import { judge as judgeRaft, PROLOGUE } from '../../conformance/raft/trace.js';
import type { Bug } from '../../systems/maelstrom/raft/threaded-raft.js';
import { judgePeers } from '../../systems/raft-messages/peers.js';

type Source = () => JudgedRun | Promise<JudgedRun>;

interface Case {
  readonly property: Property;
  readonly broken: Source;
  /** A correct run, and its row. Absent for a check that gives a result only if it finds something. */
  readonly sound?: readonly [Source, row: string | RegExp];
}

/** Cases share runs. */
function once<Result>(perform: () => Result): () => Result {
  let result: Result | undefined;
  return () => (result ??= perform());
}

const MUTANTS: Readonly<Record<string, readonly Mutant[]>> = {
  raft: RAFT_MUTANTS,
  pbft: PBFT_MUTANTS,
  multiraft: MULTI_RAFT_MUTANTS,
  'parallel-raft': PARALLEL_RAFT_MUTANTS,
};

/** The short run that is known to show a mutant's bug. */
export function mutant(system: string, name: string, correct?: 'correct'): () => Promise<RunRecord> {
  return once(() => {
    const file = new URL(`../../../mutants/short-runs/${system}.json`, import.meta.url);
    const [seed, timeLimitMs, rate] = JSON.parse(readFileSync(file, 'utf8'))[name];
    const found = MUTANTS[system]?.find((each) => each.name === name);
    if (!found) throw new Error(`${system} has no mutant ${name}`);
    const load = { ...found.kill.load, timeLimitMs, ...(rate && { rate }) };
    return runHint(catalogue, system, { ...found, kill: { ...found.kill, load } }, seed, correct);
  });
}

export function simulated(system: string, nemesis: string, more: Partial<RunOptions> = {}): () => Promise<RunRecord> {
  const nemeses = parsePluginSpecs('nemesis', nemesis);
  const options = runOptions({ system, nemeses, timeLimitMs: 3000, rate: 20, seed: 1, ...more });
  return once(() => executeRun(options, { catalogue, signal: new AbortController().signal, onProgress() {} }));
}

export const KILLS_LEADER = 'kill:target=leader,duration=1500ms,interval=500ms';

const raft = simulated('raft', KILLS_LEADER, { nodes: 3 });
const parallelRaft = simulated('parallel-raft', KILLS_LEADER, { nodes: 3 });
const pbft = simulated('pbft', KILLS_LEADER, { nodes: 4, systemOptions: { checkpointInterval: 4 } });
const reusesIndex = mutant('raft', 'repl-leader-reuses-index-after-failed-disk-write');
const noMerge = mutant('parallel-raft', 'parallel-no-merge');
const dropsPrepared = mutant('pbft', 'pbft-vc-drops-prepared');

/** The tick with a positive number of this unit. */
const some = (unit: string): RegExp => new RegExp(`^holds: [1-9][\\d,]* ${unit}$`);

/** An operation with its argument and result, or any event. */
type Step = readonly [f: string, value?: Value, result?: Value] | RunEvent;

function history(create: () => Checker, steps: readonly Step[]): Source {
  const events = steps.flatMap((step, at): RunEvent[] => {
    if ('kind' in step) return [{ ...step, timeUs: at * 100_000 }];
    const [f, value = null, result = value] = step;
    return [invoke(at * 100, 1, f, { key: 'k', value }), ok(at * 100 + 10, 1, f, { key: 'k', value: result })];
  });
  return async () => ({ checks: await checkEvents([events], [create()], 10_000) });
}

/** The property holds after the `sound` steps, and the `wrong` ones then break it. */
function ofHistory(
  property: Property,
  create: () => Checker,
  sound: readonly Step[],
  evidence: string,
  ...wrong: readonly Step[]
): Case {
  return {
    property,
    broken: history(create, [...sound, ...wrong]),
    sound: [history(create, sound), `holds: ${evidence}`],
  };
}

function ofPlantedBug(property: Property, name: string, unit: string): Case {
  const bug = PLANTED_BUGS[name];
  if (!bug) throw new Error(`no planted bug ${name}`);
  const workload = findPlugin('workload', bug.workload, catalogue.workloads);
  const run = (given: object) => ({ checks: [simulateRun(workload, 1, { ...given, isCalm: true }).result] });
  return { property, broken: () => run({ proxy: bug.proxy() }), sound: [() => run({}), some(unit)] };
}

function etcdWatches(corrupt?: (typeof CORRUPTIONS)[keyof typeof CORRUPTIONS]): Source {
  return async () => {
    const shape = { operations: 40, timedOut: 0, outages: 0, keys: 2, clients: 2, versions: true, watches: 2 };
    const report = generate({ ...shape, traffic: 'puts' }, 1);
    corrupt?.(report, new Random(1));
    const { watches } = await judge([...report.operations, ...report.watches]);
    return { checks: watches ? [watches] : [] };
  };
}

/** n3 restarts at 2.5 s and then reports this commit index, while the others are at 50. */
export function healed(commitIndex: number, ...more: readonly RunEvent[]): JudgedRun {
  const health = new HealthTracker();
  const checker = new HealedMajorityChecker(health, {
    cluster: { nodes: ['n1', 'n2', 'n3'], quorum: 2 },
    patienceMs: 1000,
    operationTimeoutMs: 1000,
    backsOff: false,
    judgesLaggards: () => true,
    isExcused: () => false,
  });
  const events = [
    phase(0, 'load'),
    status(1, 'n3', { commitIndex: 7 }),
    ...[1, 3, 100].flatMap((seconds) => ['n1', 'n2'].map((node) => status(seconds, node, { commitIndex: 50 }))),
    ...killed(2, 'n3'),
    invoke(3000, 0, 'write', { key: 'k', value: 1 }),
    ok(3100, 0, 'write'),
    ...[4, 100].map((seconds) => status(seconds, 'n3', { commitIndex })),
    phase(101_000, 'heal'),
    ...more,
  ];
  for (const event of events.sort((left, right) => left.timeUs - right.timeUs))
    for (const each of [health, checker]) each.observe(event);
  return { checks: [checker.conclude()] };
}

const N2_STAYS_DOWN = fault(1.5, 200, { kind: 'kill', nodes: ['n2'] }).slice(0, 1);

function lines(isMalformed: boolean): JudgedRun {
  const violations = new ProtocolViolations(() => false);
  if (isMalformed) violations.add({ kind: 'malformed-line', timeUs: 1, node: 'n1', what: 'wrote no JSON', text: 'hi' });
  return { checks: [violations.conclude(3)] };
}

const assertion = (outcome: 'true' | 'false'): RunEvent => ({
  kind: 'assertion',
  timeUs: 0,
  node: 'n1',
  type: 'Always',
  message: 'terms never fall',
  outcome,
});

const reporting = (...terms: readonly number[]): JudgedRun => ({
  checks: [judged(terms.map((term, at) => status(at, 'n1', { term, commitIndex: at }))).conclude()],
});

const twoLeaders: Source = async () => ({
  checks: [await judgeRaft([...PROLOGUE, ['n3', { name: 'BecomeLeader', term: 1, voters: ['n3', 'n2'] }]])],
});

const servers =
  (bug?: Bug): Source =>
  async () => ({ checks: [judgePeers(2, bug)] });

const read = (result: Value): Step => ['read', null, result];
const txn = (...steps: Value[]): Step => ['txn', steps];
const poll = (...pairs: Value[]): Step => ['poll', null, { msgs: { k: pairs } }];
const register = (promise?: 'sequential' | 'eventual') => () => linearizability({ model: 'cas-register', promise });
const FINAL = phase(0, 'final');
const COMMAND = { key: 'check', value: 'n1' };
const LEASE = { lease: 'a' };

export const CASES: readonly Case[] = [
  ofHistory(OF_CLIENTS.linearizability, register(), [['write', 1], ['write', 2], read(2)], '3 operations', read(1)),
  ofHistory(
    OF_CLIENTS.linearizability,
    () => linearizability({ model: 'set' }),
    [['add', 1], read([1])],
    '2 operations',
    read([]),
  ),
  ofHistory(
    OF_CLIENTS.sequential,
    register('sequential'),
    [['write', 1], ['write', 2], read(2)],
    '3 operations',
    read(1),
  ),
  ofHistory(OF_CLIENTS.eventual, register('eventual'), [['write', 1], ['write', 2], read(1)], '3 operations', read(7)),
  ofHistory(
    OF_CLIENTS.isolation,
    () => transactions({ model: 'list-append', isolation: 'strict-serializable' }),
    [txn(['append', 'x', 1]), txn(['r', 'x', [1]])],
    '2 transactions',
    txn(['r', 'x', []]),
  ),
  ofHistory(
    OF_CLIENTS.transfers,
    ledgers,
    [['open', { a: 10, b: 0 }], ['transfer', { from: 'a', to: 'b', amount: 4 }], read({ a: 6, b: 4 })],
    '2 operations',
    read({ a: 2, b: 8 }),
  ),
  {
    property: OF_CLIENTS.elements,
    broken: history(lostElements, [['add', 1], FINAL, read([])]),
    sound: [history(lostElements, [['add', 1], FINAL, read([1])]), 'holds: 1 operation'],
  },
  ofHistory(OF_CLIENTS.elements, () => guarantee('set-full'), [['add', 1], read([1])], '2 operations', read([])),
  ofHistory(OF_CLIENTS.writes, survivingWrites, [['write', 1], FINAL, read(1)], '1 final read', read(null)),
  ofHistory(
    OF_CLIENTS.delivery,
    () => guarantee('total-queue'),
    [
      ['enqueue', 1],
      ['drain', null, [1]],
    ],
    '2 operations',
    ['enqueue', 2],
    ['drain', null, []],
  ),
  ofHistory(OF_CLIENTS.counters, () => guarantee('bounded-counter'), [['add', 2], read(2)], '2 operations', read(1)),
  ofHistory(
    OF_CLIENTS.convergence,
    () => guarantee('final-reads'),
    [
      ['add', 3],
      ['final-read', null, 3],
    ],
    '2 operations',
    ['final-read', null, 2],
  ),
  ofHistory(
    OF_CLIENTS.totals,
    () => guarantee('bank-totals'),
    [read({ 1: 10, 2: 0 }), ['transfer', { from: 1, to: 2, amount: 4 }], read({ 1: 6, 2: 4 })],
    '3 operations',
    read({ 1: 6, 2: 0 }),
  ),
  ofHistory(
    OF_CLIENTS.noFork,
    () => guarantee('long-fork'),
    [txn(['w', 1, 1]), txn(['w', 2, 1]), txn(['r', 1, 1], ['r', 2, null]), txn(['r', 1, 1], ['r', 2, 1])],
    '4 transactions',
    txn(['r', 1, null], ['r', 2, 1]),
  ),
  ofHistory(
    OF_CLIENTS.monotonic,
    () => guarantee('monotonic'),
    [read({ x: 1, y: 0 }), read({ x: 1, y: 2 })],
    '2 operations',
    read({ x: 2, y: 1 }),
  ),
  ofHistory(
    OF_CLIENTS.ids,
    uniqueIds,
    [
      ['generate', null, 1],
      ['generate', null, 2],
    ],
    '2 ids',
    ['generate', null, 1],
  ),
  ofHistory(OF_CLIENTS.echo, echoes, [['echo', 'a']], '1 request', ['echo', 'b', 'c']),
  ofHistory(
    OF_CLIENTS.logs,
    kafkaLogs,
    [['send', 10, 0], ['send', 11, 1], poll([0, 10], [1, 11])],
    '2 sends',
    poll([1, 12]),
  ),
  ofPlantedBug(OF_CLIENTS.discovery, 'drops an instance whose lease lives', 'lookups'),
  ofPlantedBug(OF_CLIENTS.exclusion, 'lets two clients hold a lock', 'acquisitions'),
  ofPlantedBug(OF_CLIENTS.watches, 'skips an event', 'events'),
  {
    property: OF_CLIENTS.watches,
    broken: etcdWatches(CORRUPTIONS['skipped event']),
    sound: [etcdWatches(), some('events')],
  },
  ofHistory(
    OF_CLIENTS.leases,
    endedLeases,
    [
      ['release', LEASE],
      ['renew', LEASE, { ttlMs: 0 }],
    ],
    '1 late renewal',
    ['renew', LEASE, { ttlMs: 2000 }],
  ),
  ofHistory(
    OF_CLIENTS.commands,
    exitCodeChecker,
    [invoke(0, 1, 'test-command', COMMAND), ok(0, 1, 'test-command', COMMAND)],
    '1 command',
    invoke(0, 1, 'test-command', COMMAND),
    fail(0, 1, 'test-command', { ...COMMAND, error: 'exit code 1' }),
  ),
  ofHistory(OF_CLIENTS.assertions, () => new AssertionChecker(), [assertion('true')], '1 run', assertion('false')),

  { property: OF_RAFT.ElectionSafety, broken: twoLeaders, sound: [raft, some('elections')] },
  { property: OF_RAFT.LeaderAppendOnly, broken: reusesIndex, sound: [raft, some('committed entries')] },
  { property: OF_RAFT.LogMatching, broken: reusesIndex, sound: [raft, some('committed entries')] },
  { property: OF_RAFT.LeaderCompleteness, broken: reusesIndex, sound: [raft, some('leader logs?')] },
  { property: OF_RAFT.StateMachineSafety, broken: reusesIndex, sound: [raft, some('committed entries')] },
  {
    property: OF_RAFT_MESSAGES.CommitQuorum,
    broken: servers('commits with a minority'),
    sound: [servers(), some('commits')],
  },
  { property: OF_RAFT_MESSAGES.VoteOnce, broken: servers('votes twice'), sound: [servers(), some('votes')] },

  {
    property: OF_MULTIRAFT.ownership,
    broken: mutant('multiraft', 'multi-serves-released-range'),
    sound: [mutant('multiraft', 'multi-serves-released-range', 'correct'), some('answers')],
  },

  {
    property: OF_PARALLEL_RAFT.ElectionSafety,
    broken: mutant('parallel-raft', 'parallel-own-vote-unsynced'),
    sound: [parallelRaft, some('elections')],
  },
  { property: OF_PARALLEL_RAFT.LeaderCompleteness, broken: noMerge, sound: [parallelRaft, some('leader logs?')] },
  { property: OF_PARALLEL_RAFT.StateMachineSafety, broken: noMerge, sound: [parallelRaft, some('executions')] },
  {
    property: OF_PARALLEL_RAFT.ConflictsInOrder,
    broken: mutant('parallel-raft', 'parallel-conflict-ignored'),
    sound: [parallelRaft, some('executions')],
  },

  { property: OF_PBFT.Agreement, broken: dropsPrepared, sound: [pbft, some('sequence numbers')] },
  {
    property: OF_PBFT.Validity,
    broken: mutant('pbft', 'pbft-digest-not-checked'),
    sound: [pbft, /^partly: [1-9]\d* sequence numbers; signatures not recorded$/],
  },
  {
    property: OF_PBFT.ExactlyOnce,
    broken: mutant('pbft', 'pbft-request-replay'),
    sound: [pbft, some('sequence numbers')],
  },
  { property: OF_PBFT.NewViewJustified, broken: dropsPrepared, sound: [pbft, some('accepted new views')] },
  {
    property: OF_PBFT.StableCheckpointCert,
    broken: mutant('pbft', 'pbft-ckpt-state-transfer-unverified'),
    sound: [pbft, some('stable checkpoints')],
  },

  { property: OF_CLUSTER.conformance, broken: reusesIndex, sound: [raft, some('steps')] },
  { property: OF_CLUSTER.conformance, broken: noMerge, sound: [parallelRaft, some('steps')] },
  { property: OF_CLUSTER.conformance, broken: dropsPrepared, sound: [pbft, some('steps')] },
  ofHistory(OF_CLUSTER.noCrashes, crashChecker, [status(0, 'n1', {}), read(1)], '1 run', {
    kind: 'crash',
    timeUs: 0,
    node: 'n1',
    cause: 'panic',
    exitCode: 2,
    log: ['panic: broken'],
  }),
  {
    property: OF_CLUSTER.recovery,
    broken: mutant('raft', 'repl-optimistic-next-never-retried'),
    sound: [raft, 'holds: 1 run'],
  },
  {
    property: OF_CLUSTER.service,
    broken: mutant('raft', 'elect-check-quorum-any-follower'),
    sound: [
      simulated('raft', 'kill:target=one,duration=1m,interval=500ms', {
        nodes: 3,
        timeLimitMs: 12_000,
        rate: 10,
        operationTimeoutMs: 1000,
      }),
      'holds: 1 run',
    ],
  },

  { property: DETAILS.catchUp, broken: mutant('raft', 'snap-chunk-never-resent'), sound: [raft, 'holds: 1 run'] },
  {
    property: DETAILS.majority,
    broken: () => healed(7, ...N2_STAYS_DOWN),
    sound: [() => healed(50, ...N2_STAYS_DOWN), 'holds: 1 recovery'],
  },
  {
    property: DETAILS.membership,
    broken: mutant('raft', 'member-learner-never-caught-up'),
    sound: [mutant('raft', 'member-learner-never-caught-up', 'correct'), some('changes?')],
  },
  {
    property: DETAILS.atRest,
    broken: mutant('raft', 'repl-skipped-heartbeat-outlasts-timeout'),
    sound: [raft, 'holds: 1 run'],
  },
  {
    property: DETAILS.noLivelock,
    broken: simulated('maelstrom', 'none', {
      systemOptions: { bin: resolve('test/guests/javascript/looping-echo.cjs'), args: 'loop' },
      workload: 'echo',
      nodes: 2,
      recoveryMs: 30_000,
      operationTimeoutMs: 1000,
    }),
  },
  {
    property: DETAILS.status,
    broken: () => reporting(1, 2, 2, 1, 1),
    sound: [() => reporting(1, 2), 'holds: 2 reports'],
  },
  { property: DETAILS.messages, broken: () => lines(true), sound: [() => lines(false), 'holds: 3 lines'] },
];
