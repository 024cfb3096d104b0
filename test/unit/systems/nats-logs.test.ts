import { readFileSync } from 'node:fs';
import { fullNats, nats } from 'assay/systems';
import { describe, expect, it } from 'vitest';
import { checkServerLogs } from '../../../src/conformance/server-logs.js';

const NODES = ['n1', 'n2', 'n3'];
/** The ids of n2 and n3 in the logs. */
const [N2, N3] = ['44jzkV9D', 'BXScrY9i'];
const STREAM = 'S-R3F-KcFETM3c';

/** An edit of the one line of a node's log that contains `line`. */
interface Edit {
  readonly node: string;
  readonly line: string;
  readonly from: string;
  readonly to: string;
}

/**
 * Checks what the Raft groups of nats-server 2.9.10 logged in 50 s under kills and a pause, after some edits. In the
 * stream's group, n1 leads terms 2 and 3, and n2 campaigns in term 3 in vain.
 */
function checkLogs(reword: (text: string) => string, edits: readonly Edit[]) {
  const logs = NODES.map((node) => {
    const texts = readFileSync(new URL(`nats-logs/${node}.txt`, import.meta.url), 'utf8')
      .trimEnd()
      .split('\n');
    for (const { line, from, to } of edits.filter((edit) => edit.node === node)) {
      const found = [...texts.entries()].filter(([, text]) => text.includes(`${STREAM}] ${line}`));
      expect(found).toHaveLength(1);
      for (const [index, text] of found) texts[index] = text.replace(from, to);
    }
    return [
      node,
      { lines: texts.flatMap((text) => text.split('\n')).map((text) => ({ text: reword(text) })), isCutOff: false },
    ] as const;
  });
  const result = checkServerLogs({ system: nats, systemOptions: {}, nodes: NODES, logs: new Map(logs) });
  if (result === undefined) throw new Error('nothing was checked');
  return { ...result, kinds: [...new Set(result.anomalies.map(({ kind }) => kind))].sort() };
}

/** How each release words a line of 2.9. */
const WORDINGS = Object.entries({
  '2.9': (text: string) => text,
  '2.14': (text: string) =>
    text.replace(/\] Started$/, '$& (cluster size 3, quorum 2)').replace(/granted:\w+/, '$& empty:false'),
});

describe.each(WORDINGS)('the debug logs of NATS %s as traces of its Raft groups', (_, reword) => {
  const check = (...edits: readonly Edit[]) => checkLogs(reword, edits);

  it('accepts what a real cluster logged, although its terms fall', () => {
    const { verdict, summary, facts } = check();
    expect(verdict).toBe('valid');
    expect(summary).toMatch(
      /^The servers' logs agree with Raft's specification \(2 Raft groups, \d+ steps, \d rules?\)\. Not checked, or only in part: \d+ rules\.$/,
    );
    for (const rule of ['VoteOnce', 'ElectionSafety']) expect(facts).toHaveProperty(`checked ${rule}`);
    // The logs of the meta group do not record its votes, so BecomeLeader is checked only in part.
    expect(facts).toHaveProperty('in part: BecomeLeader');
    expect(facts).not.toHaveProperty('checked BecomeLeader');
  });

  it('finds a node that votes twice in a term, so that the term has two leaders', () => {
    const answer = 'Received a voteResponse &{term:3 peer:BXScrY9i granted:false}';
    const { kinds, summary } = check(
      { node: 'n3', line: 'Sending a voteResponse &{term:3', from: 'granted:false', to: 'granted:true' },
      {
        node: 'n2',
        line: answer,
        from: 'granted:false}',
        to: `granted:true}\n[877] [DBG] RAFT [${N2} - ${STREAM}] Switching to leader`,
      },
    );
    expect(kinds).toEqual(expect.arrayContaining(['ElectionSafety', 'VoteOnce']));
    expect(summary).toContain(`in group ${STREAM}, `);
  });

  it('finds a leader that counted the vote of an earlier election', () => {
    // n2 voted for n1 in term 2, but not in term 3.
    const late = { node: 'n1', line: `Received a voteResponse &{term:2 peer:${N3}`, from: N3, to: N2 };
    expect(check(late).kinds).toEqual(['BecomeLeader']);
  });
});

it('a stream of five replicas needs three votes, although it has moved among seven servers', () => {
  const nodes = [...NODES, 'n4', 'n5', 'n6', 'n7'];
  const request = 'voteRequest {term:1 lastTerm:0 lastIndex:0 candidate:n1}';
  const vote = (voter: string) => `voteResponse &{term:1 peer:${voter} granted:true}`;
  const violationsWith = (voters: readonly string[]) => {
    const textsOf = (node: string): string[] => {
      if (node !== 'n1') return voters.includes(node) ? [`Received a ${request}`, `Sending a ${vote(node)}`] : [];
      return [`Sending out ${request}`, ...voters.map((voter) => `Received a ${vote(voter)}`), 'Switching to leader'];
    };
    const linesOf = (node: string) =>
      ['Started', ...textsOf(node)].map((text) => ({ text: `[DBG] RAFT [${node} - S-R5F-H1K0H8k7] ${text}` }));
    const logs = new Map(nodes.map((node) => [node, { lines: linesOf(node), isCutOff: false }]));
    const memberChanges = { firstUs: 0, fewestVoters: 6, wipes: [] };
    const result = checkServerLogs({ system: fullNats, systemOptions: {}, nodes, logs, memberChanges });
    return result?.anomalies.map(({ kind }) => kind);
  };
  expect(violationsWith(['n2', 'n3'])).toEqual([]);
  expect(violationsWith(['n2'])).toEqual(['BecomeLeader']);
});
