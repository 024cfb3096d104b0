import { readFileSync } from 'node:fs';
import { etcd } from 'assay/systems';
import { describe, expect, it } from 'vitest';
import { checkServerLogs } from '../../../src/conformance/server-logs.js';
import type { MemberChanges } from '../../../src/core/contracts/member-changes.js';

const NODES = ['n1', 'n2', 'n3'];
/** The members' ids in the logs. */
const [N1, N2, N3] = ['edd3cfa7a03e4ef1', '78ba0da21f9ac8fc', '42417638a17b08a4'];

/** What etcd 3.4.23 logged about Raft in 17 s: n1 is elected in terms 2 and 6, and n3 restarts in term 4. */
function recorded(): Map<string, string[]> {
  const read = (node: string) => readFileSync(new URL(`etcd-logs/${node}.ndjson`, import.meta.url), 'utf8');
  return new Map(NODES.map((node) => [node, read(node).trimEnd().split('\n')]));
}

/** The line of a node's log with this text. Fails if there is not exactly one. */
function lineOf(lines: readonly string[] | undefined, text: string): number {
  const found = [...(lines ?? []).entries()].filter(([, line]) => line.includes(text)).map(([index]) => index);
  expect(found).toHaveLength(1);
  return found[0] ?? -1;
}

function edited(node: string, edits: readonly (readonly [from: string, to: string])[]): Map<string, string[]> {
  const logs = recorded();
  const lines = logs.get(node) ?? [];
  for (const [from, to] of edits) {
    const index = lineOf(lines, from);
    lines[index] = lines[index]?.replace(from, to) ?? '';
  }
  return logs;
}

function check(
  logs: ReadonlyMap<string, readonly string[]>,
  cutOff: readonly string[] = [],
  memberChanges?: MemberChanges,
) {
  const timed = [...logs].map(([node, texts]) => {
    const lines = texts.map((text, index) => ({ text, timeUs: 1000 * index }));
    return [node, { lines, isCutOff: cutOff.includes(node) }] as const;
  });
  const result = checkServerLogs({
    system: etcd,
    systemOptions: {},
    nodes: NODES,
    logs: new Map(timed),
    memberChanges,
  });
  if (result === undefined) throw new Error('nothing was checked');
  return result;
}

describe('the logs of etcd as a trace of Raft', () => {
  it('accepts what a real cluster logged', () => {
    const { verdict, summary, facts } = check(recorded());
    expect(verdict).toBe('valid');
    expect(summary).toMatch(
      /^The servers' logs agree with Raft's specification \(\d+ steps, \d+ rules\)\. Not checked, or only in part: \d+ rules\.$/,
    );
    expect(facts).toMatchObject({ 'step InitState': 4, 'step BecomeLeader': 2, 'step Vote': 3 });
    for (const rule of ['VoteOnce', 'ElectionSafety', 'TermMonotonic']) {
      expect(facts).toHaveProperty(`checked ${rule}`);
    }
    expect(facts).toHaveProperty('in part: DurableSurvivesRestart');
  });

  it.each([
    ['a new id', '1234567890abcdef'],
    ['its old id', N3],
  ])('accuses no server that Assay has wiped, and that returned under %s', (_, id) => {
    const logs = recorded();
    const lines = logs.get('n3') ?? [];
    const firstStart = lines.slice(0, lines.findIndex((line) => line.includes('newRaft')) + 1);
    logs.set('n3', [...lines, ...firstStart.map((line) => line.replaceAll(N3, id))]);
    expect(check(logs).anomalies.map(({ kind }) => kind)).toEqual(['DurableSurvivesRestart']);
    const { verdict, summary } = check(logs, [], { firstUs: 0, fewestVoters: 2, wipes: [{ node: 'n3', timeUs: 0 }] });
    expect(verdict).toBe('valid');
    expect(summary).toContain('Assay wiped disks, so 1 start could not be compared with the state before.');
  });

  it('finds a second vote in a term', () => {
    const logs = recorded();
    const lines = logs.get('n2') ?? [];
    const vote = `vote: 0] cast MsgVote for ${N1} [logterm: 2, index: 140] at term 6`;
    const index = lineOf(lines, vote);
    lines.splice(
      index + 1,
      0,
      (lines[index] ?? '').replace(`for ${N1}`, `for ${N3}`).replace('vote: 0', `vote: ${N1}`),
    );
    const { verdict, anomalies, summary } = check(logs);
    expect(verdict).toBe('invalid');
    expect(anomalies.map(({ kind }) => kind)).toEqual(['VoteOnce']);
    expect(summary).toMatch(/^The servers' logs show a violation of Raft \(VoteOnce\): n2 voted for n3 /);
    expect(anomalies[0]?.story[0]).toContain(`nodes/n2.log, line ${index + 2}, at 0.0${index + 1} s)`);
    expect(anomalies[0]?.fromUs).toBe(1000 * (index + 1));
  });

  it('finds a vote that two candidates received', () => {
    const { verdict, anomalies } = check(
      edited('n2', [
        [`${N2} received MsgVoteResp from ${N2} at term 4`, `${N2} received MsgVoteResp from ${N3} at term 2`],
      ]),
    );
    expect(verdict).toBe('invalid');
    expect(anomalies.map(({ kind }) => kind)).toEqual(['VoteOnce']);
  });

  it('finds two leaders in a term', () => {
    const logs = recorded();
    const lines = logs.get('n2') ?? [];
    const index = lineOf(lines, `${N2} became candidate at term 5`);
    lines[index] = (lines[index] ?? '').replace('term 5', 'term 6');
    lines.splice(index + 1, 0, (lines[index] ?? '').replace('candidate', 'leader'));
    const { verdict, anomalies } = check(logs);
    expect(verdict).toBe('invalid');
    expect(anomalies.map(({ kind }) => kind)).toContain('ElectionSafety');
  });

  it('finds a term that falls after a restart', () => {
    const { verdict, anomalies } = check(
      edited('n3', [['term: 4, commit: 137, applied: 0', 'term: 1, commit: 137, applied: 0']]),
    );
    expect(verdict).toBe('invalid');
    expect(anomalies.map(({ kind }) => kind)).toEqual(['DurableSurvivesRestart']);
    expect(anomalies[0]?.title).toContain('n3 started in term 1');
  });

  it('finds a vote for a candidate with a shorter log', () => {
    const vote = `cast MsgVote for ${N1} [logterm: 2, index: 140] at term 6`;
    const { verdict, anomalies } = check(edited('n2', [[vote, vote.replace('140', '136')]]));
    expect(verdict).toBe('invalid');
    expect(anomalies.map(({ kind }) => kind)).toEqual(['HandleRequestVoteRequest']);
    expect(anomalies[0]?.story.join(' ')).toContain('whose log is less up-to-date');
  });

  it('finds a leader without the votes of a majority', () => {
    const { verdict, anomalies } = check(
      edited('n1', [
        [`received MsgVoteResp from ${N2} at term 6`, `received MsgVoteResp rejection from ${N2} at term 6`],
      ]),
    );
    expect(verdict).toBe('invalid');
    expect(anomalies.map(({ kind }) => kind)).toEqual(['BecomeLeader']);
  });

  it('does not take a follower that names a wrong leader for two leaders', () => {
    const { verdict, anomalies } = check(
      edited('n2', [[`elected leader ${N1} at term 6`, `elected leader ${N3} at term 6`]]),
    );
    expect(verdict).toBe('invalid');
    expect(anomalies.map(({ kind, title }) => `${kind}: ${title}`)).toEqual([
      expect.stringContaining('BecomeFollower: n2 followed n3 in term 6, but n3 was not the leader of that term'),
    ]);
  });

  it('expects no votes from a node without a log', () => {
    for (const node of NODES) {
      const logs = recorded();
      logs.delete(node);
      const { verdict, summary } = check(logs);
      expect(verdict, summary).toBe('valid');
    }
  });

  it('finds a second vote after a restart that forgot the first', () => {
    const logs = edited('n3', [['term: 4, commit: 137, applied: 0', 'term: 2, commit: 137, applied: 0']]);
    const lines = logs.get('n3') ?? [];
    const vote = lines[lineOf(lines, `vote: 0] cast MsgVote for ${N1}`)] ?? '';
    lines.splice(lineOf(lines, 'commit: 137, applied: 0') + 1, 0, vote.replace(`for ${N1}`, `for ${N2}`));
    const { verdict, anomalies } = check(logs);
    expect(verdict).toBe('invalid');
    expect(anomalies[0]?.kind).toBe('VoteOnce');
  });

  it('accepts a lower term after a restart if no other node had heard of the higher one', () => {
    const logs = edited('n3', [['term: 4, commit: 137, applied: 0', 'term: 3, commit: 137, applied: 0']]);
    expect(check(logs).verdict).toBe('valid');
  });

  it('judges no node by the beginning that its log lacks', () => {
    const logs = new Map([...recorded()].map(([node, lines]) => [node, node === 'n1' ? lines.slice(22) : lines]));
    const { verdict, summary, facts } = check(logs, ['n1']);
    expect(verdict).toBe('valid');
    expect(summary).toContain('The beginning of the log is missing on n1.');
    expect(facts).toMatchObject({ 'logs without their beginning': 'n1' });
  });

  const silent = new Map(NODES.map((node) => [node, ['starting']]));

  it('is unknown if whole logs show no step', () => {
    expect(check(silent)).toMatchObject({ verdict: 'unknown', summary: expect.stringContaining('found no step') });
  });

  it('stays valid and says so if the logs tell too little, because Assay has dropped a part', () => {
    const { verdict, summary } = check(silent, ['n1']);
    expect(verdict).toBe('valid');
    expect(summary).toContain(
      "The servers' logs contain too little information to check them against Raft's specification.",
    );
  });

  it('accepts logs that begin at any line', () => {
    for (const node of NODES) {
      const whole = recorded();
      const lines = whole.get(node) ?? [];
      for (let from = 1; from <= lines.length; from++) {
        const { verdict, summary } = check(new Map(whole).set(node, lines.slice(from)), [node]);
        expect(verdict, `${node} from line ${from}: ${summary}`).toBe('valid');
      }
    }
  });
});
