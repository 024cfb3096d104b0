import { expect, it } from 'vitest';
import { parsePluginSpecs } from '../../../../src/cli/flags/parse-plugins.js';
import type { RunOptions, RunRecord } from '../../../../src/results/store/run-record.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import {
  correctedSince,
  keepsOlderLinux,
  keepsOldPace,
  predatesRevision18,
  REVISION,
  revisionOfSchedule,
} from '../../../../src/run/record/corrections.js';

function stored(nemesis: string, more: object = {}): RunRecord {
  const options = runOptions({ system: 'raft', nodes: 3, nemeses: parsePluginSpecs('nemesis', nemesis) });
  const faults = nemesis.includes('membership') ? { 'remove-member': {} } : {};
  return { options, virtualTime: true, facts: {}, checks: [], counts: { faults }, ...more } as unknown as RunRecord;
}

const OF_GUEST = { facts: { programHash: 'a' } };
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
  [15, stored('kill', { ...OF_LINUX, options: scheduled(16) }), 'mapped and preallocated files'],
  [17, stored('kill', OF_LINUX), 'a JVM'],
  [2, stored('membership', OF_GUEST), 'a crash during a removal'],
  [3, stored('membership,pause:after=calm,until=served'), 'waits for service'],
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

it.each([
  ['a fresh run', stored('kill').options, false],
  ["a campaign's own schedule", { schedule: { faults: [] } }, false],
  ['a new schedule', scheduled(REVISION), false],
  ['an older schedule', scheduled(9), true],
  ['a schedule without a revision', scheduled(), true],
])('%s passes its pace on to the schedule that is recorded from it', (_, options, isOld) => {
  expect(keepsOldPace(options)).toBe(isOld);
  expect(keepsOldPace(scheduled(revisionOfSchedule(options)))).toBe(isOld);
});

it.each([
  [14, true],
  [REVISION, false],
])('a schedule of revision %i passes its Linux on', (revision, isOld) => {
  expect(keepsOlderLinux(scheduled(revisionOfSchedule(scheduled(revision))))).toBe(isOld);
});

it.each([
  [17, true],
  [REVISION, false],
])('a schedule of revision %i passes on how its JVMs start', (revision, isOld) => {
  expect(predatesRevision18(scheduled(revisionOfSchedule(scheduled(revision))))).toBe(isOld);
});
