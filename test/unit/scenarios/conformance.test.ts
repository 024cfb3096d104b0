import { expect, it } from 'vitest';
import { DEFECTS, type DefectOfRaft } from '../../../spec/raft/defects.js';
import { CONFORMANCE_CASES } from '../../../src/scenarios/conformance/index.js';

/** Why no case covers a defect, by its name or its feature. The manual lists the features. */
const WITHOUT_CASE: Readonly<Record<string, string>> = {
  leases: 'the steps change no clock',
  transfer: 'no step transfers the leadership',
  'joint-consensus': 'no step halts a change of members',
  sessions: "no step repeats a client's request",
  'pre-vote-raises-terms': 'it harms only availability',
  'campaigns-without-pre-votes': 'it harms only availability',
  'compacts-uncommitted': 'no step makes a node with uncommitted entries take a snapshot',
  'installs-older-snapshot': 'it needs a snapshot that later entries of its own term overtake',
  'snapshot-keeps-conflicting-suffix': 'it needs more waiting clients than a snapshot has entries',
  'snapshot-discards-suffix': 'it needs a snapshot that ends within a matching log',
  'removed-leader-counts-itself': 'the removed leader must then lose an election to one of two others',
  'snapshot-omits-configuration': 'no case has both a snapshot and a change of members',
  'uses-committed-configuration': 'its harm needs a change that is committed without the next leader knowing so',
};

it('each defect of the specification has a case, or a reason why it has none', () => {
  const covered = CONFORMANCE_CASES.flatMap(({ covers = [] }) => covers);
  const excused = Object.entries<DefectOfRaft>(DEFECTS).flatMap(([name, { of = '' }]) =>
    (WITHOUT_CASE[name] ?? WITHOUT_CASE[of]) ? [name] : [],
  );
  expect([...covered, ...excused].sort()).toEqual(Object.keys(DEFECTS).sort());
});

it('each type of message arrives late at a node in each role', () => {
  const late = CONFORMANCE_CASES.filter(({ name }) => /^late-.*-at-/.test(name));
  expect(late).toHaveLength(4 * 3);
  for (const { name, script } of late)
    expect(script).toContain(`release to a ${name.split('-').at(-1)} of a later term`);
});

it('the cases have distinct names, and three, four and five nodes', () => {
  expect(new Set(CONFORMANCE_CASES.map(({ name }) => name)).size).toBe(CONFORMANCE_CASES.length);
  expect(new Set(CONFORMANCE_CASES.map(({ nodes }) => nodes))).toEqual(new Set([3, 4, 5]));
});
