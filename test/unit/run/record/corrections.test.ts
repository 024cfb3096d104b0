import { expect, it } from 'vitest';
import { parsePluginSpecs } from '../../../../src/cli/flags/parse-plugins.js';
import { REVISIONS, runHas, SWITCHES } from '../../../../src/core/contracts/revisions.js';
import type { RunOptions, RunRecord } from '../../../../src/results/store/run-record.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { withNewerDefaults } from '../../../../src/run/plan/newer-defaults.js';
import { correctedSince, REVISION, revisionOfSchedule } from '../../../../src/run/record/corrections.js';

function stored(nemesis: string, more: object = {}): RunRecord {
  const options = runOptions({ system: 'raft', nodes: 3, nemeses: parsePluginSpecs('nemesis', nemesis) });
  const faults = nemesis.includes('membership') ? { 'remove-member': {} } : {};
  return { options, virtualTime: true, facts: {}, checks: [], counts: { faults }, ...more } as unknown as RunRecord;
}

const OF_GUEST = { facts: { programHash: 'a' } };
const OF_USER = { options: { nemeses: [], usersPlugins: [{ kind: 'system' }] } };
const OF_LINUX = { facts: { systemCalls: '1' } };

function scheduled(revision?: number): RunOptions {
  return {
    ...stored('kill').options,
    schedule: { faults: [], shows: { checker: 'crashes' }, revision },
  } as unknown as RunOptions;
}

it.each([
  [2, stored('membership:after=calm'), 'which node a scripted scenario removes'],
  [2, stored('kill', { ...OF_LINUX, options: scheduled(2) }), 'files without a name'],
  [9, stored('kill', { ...OF_LINUX, options: scheduled(10) }), 'an idle Go program'],
  [21, stored('membership', { durationUs: 38_000_000 }), 'a membership change that keeps failing'],
  [15, stored('power', { ...OF_GUEST, counts: { faults: { power: {} } } }), 'what a power failure loses'],
  [20, stored('kill', { ...OF_USER, counts: { leaderChanges: 0, faults: { kill: {} } } }), 'before its first start'],
  [17, stored('kill', OF_LINUX), 'a JVM'],
  [2, stored('membership', OF_GUEST), 'a crash during a removal'],
  [3, stored('membership,pause:after=calm,until=served'), 'waits for service'],
  [32, stored('raft-script'), 'a script that stalls'],
  [30, stored('kill:after=calm,until=end,kill:after=heal,until=served'), 'stopped too many nodes'],
  [3, stored('kill', { ...OF_GUEST, checks: [{ checker: 'catch-up', verdict: 'invalid' }] }), 'a stuck cluster'],
  [6, stored('kill', { options: runOptions({ system: 'pysyncobj' }) }), "PySyncObj's node"],
])('a replay of revision %i names the one correction that concerns its run (%#)', (revision, run, what) => {
  expect(correctedSince(revision, run)).toEqual([expect.stringContaining(what)]);
  expect(correctedSince(REVISION, run)).toEqual([]);
});

it('a change to faults at functions explains no difference in faults at files', () => {
  const corrected = (options: object) =>
    correctedSince(17, stored('kill', { options: { ...stored('kill').options, ...options } }));
  const drawn = (at: string) => ({ nemeses: [{ name: 'kill', options: { at } }] });
  const listed = (name: string) => ({ schedule: { faults: [{ at: { function: name } }] } });
  for (const runWith of [drawn, listed]) {
    expect(corrected(runWith('save'))).toContainEqual(expect.stringContaining('when a fault at a function begins'));
    expect(corrected(runWith('rename:state.json'))).toEqual([]);
  }
});

it('a plain run has none', () => {
  expect(correctedSince(1, stored('kill,membership'))).toEqual([]);
});

it('a schedule has the behaviours up to its revision, and passes them on to one that is recorded from it', () => {
  const namesIn = (options: RunOptions) => REVISIONS.map(({ name }) => name).filter((name) => runHas(options, name));
  const gained: Record<number, string[]> = {
    10: ['skipsIdleWakeups'],
    12: ['sdkTools'],
    15: ['newerLinux'],
    16: ['ext4Disk', 'certificateDates', 'adapterDefaults'],
    18: ['asyncRust', 'preparesJvms', 'promptFaults'],
    21: ['earlyKills'],
    22: ['variedPauses'],
    23: ['steadyHeartbeats', 'leavesKeys'],
    24: ['stopSignals'],
    25: ['confirmsDigests', 'finalRefusals'],
    27: ['awaitsCommits'],
    29: ['dropsBlanks'],
    30: ['asksLeader'],
    33: ['repeatsChanges'],
  };
  const expected: string[] = [];
  expect(namesIn(scheduled())).toEqual([]);
  for (let revision = 1; revision <= REVISION; revision++) {
    expected.push(...(gained[revision] ?? []));
    expect(namesIn(scheduled(revision))).toEqual(expected);
    expect(namesIn(scheduled(revisionOfSchedule(scheduled(revision))))).toEqual(expected);
  }
  for (const options of [{}, { schedule: { faults: [] } }]) expect(revisionOfSchedule(options)).toBe(REVISION);
});

it('a schedule lacks the switches that it does not name, but has three of them until it shows a failure', () => {
  const namesIn = (options: RunOptions) => SWITCHES.filter((name) => runHas(withNewerDefaults(options, true), name));
  expect(namesIn(stored('kill').options)).toEqual(SWITCHES);
  expect(namesIn({ ...scheduled(), schedule: { faults: [] } })).toEqual([
    'judgesChanges',
    'pacesFinalReads',
    'assertions',
  ]);
  for (const name of SWITCHES) expect(namesIn({ ...scheduled(REVISION), [name]: true })).toEqual([name]);
});
