import { describe, expect, it } from 'vitest';
import type { RunOptions } from '../../../../src/results/store/run-record.js';
import { parseOptions } from '../../../../src/run/catalogue/parse-options.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { validateRunOptions } from '../../../../src/run/plan/validate-run-options.js';
import etcd from '../../../../src/systems/etcd.js';
import pbft from '../../../../src/systems/pbft.js';
import raft from '../../../../src/systems/raft.js';

const SYSTEMS = { etcd, pbft, raft };

function plan(system: keyof typeof SYSTEMS, systemOptions: Record<string, unknown>, run: Partial<RunOptions> = {}) {
  const { name, options } = SYSTEMS[system];
  const backend = system === 'etcd' ? 'docker' : 'sim';
  validateRunOptions(
    SYSTEMS[system],
    parseOptions(`system ${name}`, options, systemOptions),
    runOptions({ system, backend, ...run }),
  );
}

describe('options with which no cluster could pass are rejected with the reason', () => {
  it.each([
    [
      'raft',
      { heartbeatMs: 0 },
      {},
      /"heartbeatMs" of system raft cannot be 0ms: a leader would do nothing but send heartbeats/,
    ],
    [
      'raft',
      { electionTimeoutMs: 5, heartbeatMs: 1 },
      {},
      /cannot be 5ms: collecting votes takes longer than this timeout on a simulated network/,
    ],
    [
      'raft',
      { electionTimeoutMs: 50, heartbeatMs: 10 },
      { backend: 'docker' },
      /collecting votes takes longer than this timeout on a real network/,
    ],
    ['raft', { electionTimeoutMs: '2000s' }, {}, /cannot be 2000000ms: the run ends after 60.00 s/],
    [
      'raft',
      { electionTimeoutMs: '5s' },
      {},
      /may take 20.00 s, but the cluster must serve again within 15.00 s after the/,
    ],
    ['raft', {}, { recoveryMs: 1000 }, /"electionTimeoutMs" of system raft cannot be 500ms: two elections may take/],
    ['raft', { reads: 'lease', clockDriftBound: 5 }, {}, /a lease of 100 ms would end before the next heartbeat/],
    ['pbft', { statusMs: 0 }, {}, /"statusMs" of system pbft cannot be 0ms/],
    ['pbft', { retryMs: '5s' }, {}, /clients give up after 5000ms/],
    ['pbft', { batchIntervalMs: '3s' }, {}, /may have to wait for two batch intervals/],
    ['pbft', { viewChangeTimeoutMs: '10s' }, {}, /two elections may take 40.00 s/],
    ['etcd', { heartbeat: '0.5ms' }, {}, /etcd accepts only whole milliseconds/],
    [
      'etcd',
      { heartbeat: '10ms', election: '50ms' },
      {},
      /collecting votes takes longer than this timeout on a real network/,
    ],
    ['etcd', { election: '51s' }, { recoveryMs: 1e6, timeLimitMs: 1e6 }, /more than 50 s/],
    ['etcd', {}, { operationTimeoutMs: 14_000 }, /clients may wait 14000ms for a lost answer/],
    ['raft', {}, { operationTimeoutMs: 10 }, /on a simulated network operations take longer/],
    ['raft', {}, { operationTimeoutMs: 400, backend: 'docker' }, /on a real network operations take longer/],
    ['raft', {}, { rate: 0 }, /the run's rate cannot be 0/],
    ['raft', {}, { recoveryMs: -1 }, /the run's recoveryMs cannot be -1/],
    ['raft', {}, { concurrency: 1.5 }, /the run's concurrency cannot be 1.5/],
  ] as const)('%s with %o in a run of %o', (system, options, run, reason) => {
    expect(() => plan(system, options, run)).toThrow(reason);
  });
});

it.each([
  ['raft', {}, {}],
  ['raft', { electionTimeoutMs: '2000' }, {}],
  ['raft', { electionTimeoutMs: 10, heartbeatMs: 5 }, {}],
  ['raft', { reads: 'read-index', clockDriftBound: 1000 }, {}],
  ['raft', {}, { timeLimitMs: 1000 }],
  ['pbft', {}, {}],
  ['pbft', { viewChangeTimeoutMs: 10 }, {}],
  ['etcd', {}, {}],
] as const)('%s with %o is accepted', (system, options, run) => {
  expect(() => plan(system, options, run)).not.toThrow();
});

it('the options under which each known bug shows are accepted', () => {
  const given = { recoveryMs: 10_000, operationTimeoutMs: 2000, timeLimitMs: 30_000 };
  for (const system of ['raft', 'pbft'] as const) {
    const { mutants = [] } = SYSTEMS[system];
    expect(mutants.length).toBeGreaterThan(0);
    for (const { kill } of mutants) plan(system, kill.options ?? {}, { ...given, ...kill.load });
  }
});
