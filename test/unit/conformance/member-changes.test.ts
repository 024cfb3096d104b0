import { describe, expect, it } from 'vitest';
import { checkServerLogs } from '../../../src/conformance/server-logs.js';
import type { Anomaly, Checker, CheckResult } from '../../../src/core/contracts/checker.js';
import type { MemberChanges } from '../../../src/core/contracts/member-changes.js';
import type { LogStep } from '../../../src/core/contracts/server-logs.js';
import type { FaultEvent } from '../../../src/core/history/events.js';
import type { PartialStep } from '../../../src/core/history/raft/schema.js';
import type { TraceEvent } from '../../../src/core/history/trace.js';
import type { Fault } from '../../../src/core/ports/faults.js';
import { changesIn, MemberChangeTracker } from '../../../src/run/context/trackers/changed-members.js';
import etcd from '../../../src/systems/etcd.js';
import { defineSystem } from '../../../src/systems/plugin/define-system.js';
import { allowingForChanges, type MembershipSupport } from '../../../src/systems/plugin/unknown-changes.js';

const NODES = ['n1', 'n2', 'n3', 'n4'];
const RECORDED = ['starts', 'roles', 'votes'] as const;

type Step = PartialStep & { readonly node: string };

const start = (node: string, term: number): Step => ({ node, name: 'InitState', term });
const election = (node: string, term: number, ...voters: string[]): Step[] => [
  { node, name: 'BecomeCandidate', term },
  { node, name: 'Durable', term, votedFor: node },
  ...voters.map(
    (from): Step => ({ node, name: 'Receive', from, message: { type: 'RequestVoteResponse', term, granted: true } }),
  ),
  { node, name: 'BecomeLeader', term },
];
const STARTS = NODES.map((node) => start(node, 0));

const changed = (fewestVoters: number, ...wiped: string[]): MemberChanges => ({
  firstUs: 100,
  fewestVoters,
  wipes: wiped.map((node) => ({ node, timeUs: 200 })),
});

async function inLogs(
  steps: readonly Step[],
  memberChanges?: MemberChanges,
  replicas = NODES.length,
): Promise<CheckResult> {
  const numbered = steps.map((step, index): LogStep => ({ ...step, line: index + 1 }));
  const system = { ...etcd, logSteps: () => ({ recorded: RECORDED, steps: numbered, replicas }) };
  const logs = new Map(NODES.map((node) => [node, { lines: [], isCutOff: false }]));
  return checkServerLogs({ system, systemOptions: {}, nodes: NODES, logs, memberChanges }) as CheckResult;
}

async function inTrace(steps: readonly Step[], changes?: MemberChanges): Promise<CheckResult> {
  const system = defineSystem({ ...etcd, specification: { name: 'raft', recorded: RECORDED } });
  const options = etcd.options.parse({});
  const [checker] = system.traceCheckers({ nodes: NODES, options, inOrder: true, memberChanges: () => changes });
  for (const [timeUs, step] of steps.entries()) checker?.observe({ kind: 'trace', timeUs, ...step } as TraceEvent);
  return (await checker?.conclude(1000)) as CheckResult;
}

it('a group of three replicas among four servers may have two voters after a removal', async () => {
  const steps = [...STARTS, ...election('n1', 1, 'n2')];
  expect((await inLogs(steps, changed(3), 3)).facts['fewest voters']).toBe('2');
});

describe.each([
  ["the servers' logs", inLogs],
  ['a partial trace', inTrace],
])('a check of %s', (_, check) => {
  const broken = async (steps: readonly Step[], changes?: MemberChanges) =>
    (await check([...STARTS, ...steps], changes)).anomalies.map(({ kind }) => kind);

  it('accepts a leader with two votes of four only if Assay has removed a member, and says so', async () => {
    const steps = election('n1', 1, 'n2');
    expect(await broken(steps)).toEqual(['BecomeLeader']);
    const { verdict, summary } = await check([...STARTS, ...steps], changed(3));
    expect(verdict).toBe('valid');
    expect(summary).toContain('Assay changed the membership, so a majority of 3 voters counted as a quorum.');
  });

  it('still rejects a leader without a majority of the fewest voters', async () => {
    expect(await broken(election('n1', 1), changed(3))).toEqual(['BecomeLeader']);
  });

  it('counts by the voters that the nodes record', async () => {
    const voters: Step = { node: 'n1', name: 'State', voters: [NODES] };
    expect(await broken([voters, ...election('n1', 1, 'n2')], changed(3))).toEqual(['BecomeLeader']);
  });

  it('lets each wipe explain one loss of a term, and only on its own node', async () => {
    const forgets = (term: number) => [...election('n1', term, 'n2', 'n3'), start('n1', 0)];
    expect(await broken(forgets(5), changed(3, 'n1'))).toEqual([]);
    expect(await broken(forgets(5), changed(3, 'n2'))).toEqual(['DurableSurvivesRestart']);
    expect(await broken([...forgets(5), ...forgets(6)], changed(3, 'n1'))).toEqual(['DurableSurvivesRestart']);
  });

  it('lets no wipe explain a start that has kept its term, but lost its vote', async () => {
    const steps: Step[] = [
      ...election('n1', 5, 'n2', 'n3'),
      { node: 'n1', name: 'InitState', term: 5, votedFor: null },
    ];
    expect(await broken(steps, changed(3, 'n1'))).toEqual(['DurableSurvivesRestart']);
  });

  it('lets a wiped node vote again in a term', async () => {
    const steps = [...election('n1', 1, 'n2', 'n3'), ...election('n4', 1, 'n3').slice(0, -1)];
    expect(await broken(steps)).toEqual(['VoteOnce']);
    const excused = await check([...STARTS, ...steps], changed(3, 'n3'));
    expect(excused).toMatchObject({
      verdict: 'valid',
      summary: expect.stringContaining('Not counted as violations: 1 second vote'),
    });
  });
});

describe('a violation of a specification that may not know of a change', () => {
  async function judged(knows: MembershipSupport, node: string, fromUs: number): Promise<CheckResult> {
    const anomaly: Anomaly = { kind: 'Rule', title: 'it broke', story: [], operations: [], nodes: [node], fromUs };
    const result = { checker: 'own', verdict: 'invalid', summary: 'Broken.', anomalies: [anomaly], facts: {} } as const;
    const checker: Checker = { name: 'own', reads: 'trace', observe() {}, conclude: () => result };
    return await allowingForChanges(checker, knows, () => changed(3, 'n1')).conclude(0);
  }

  it.each([
    ['nothing', 'n2', 50, 'invalid', 'Broken.'],
    ['nothing', 'n2', 150, 'unknown', 'The specification has a fixed set of members. That may be why it broke.'],
    ['steps', 'n1', 50, 'invalid', 'Broken.'],
    ['steps', 'n1', 250, 'unknown', 'Assay wiped the disk of n1'],
    ['steps', 'n2', 250, 'invalid', 'The specification must have steps for membership changes.'],
    ['all', 'n1', 250, 'invalid', 'Broken.'],
  ] as const)('if it knows %s, on %s at %i µs, is %s', async (knows, node, fromUs, verdict, words) => {
    expect(await judged(knows, node, fromUs)).toMatchObject({ verdict, summary: expect.stringContaining(words) });
  });
});

describe('the changes of members in a run', () => {
  const removal = (node: string, wipe = false): Fault => ({ kind: 'remove-member', nodes: [node], wipe });

  it('count from the request on, and overlap until a node is known to be back', () => {
    const members = new MemberChangeTracker(5, {});
    members.begin(1, { kind: 'kill', nodes: ['n1'] }, 5);
    expect(members.changes).toBeUndefined();
    members.begin(2, removal('n1'), 10);
    members.end(2);
    members.begin(3, removal('n2', true), 20);
    expect(members.changes).toEqual({ firstUs: 10, fewestVoters: 4, wipes: [{ node: 'n2', timeUs: 20 }] });
    members.begin(4, removal('n3'), 30);
    expect(members.changes?.fewestVoters).toBe(3);
  });

  it('are read from the history of an older run, in which a fault is recorded only after its probe', () => {
    const event = (id: number, phase: FaultEvent['phase'], beganUs: number, timeUs: number): FaultEvent => ({
      kind: 'fault',
      id,
      phase,
      beganUs,
      timeUs,
      nemesis: 'membership',
      fault: removal(`n${id}`, id === 2),
      probe: { confirmed: true, detail: '' },
    });
    const first = [event(1, 'inject', 10, 20), event(1, 'heal', 30, 40)];
    const wipes = [{ node: 'n2', timeUs: 35 }];
    expect(changesIn([...first, event(2, 'inject', 35, 50)], 5, {})).toEqual({ firstUs: 10, fewestVoters: 3, wipes });
    expect(changesIn([...first, event(2, 'inject', 45, 50)], 5, {})?.fewestVoters).toBe(4);
  });

  it('include a wipe for each removal if the servers can only return empty', () => {
    const members = new MemberChangeTracker(3, { returnsEmpty: true });
    members.begin(1, removal('n1'), 10);
    expect(members.changes?.wipes).toEqual([{ node: 'n1', timeUs: 10 }]);
  });
});
