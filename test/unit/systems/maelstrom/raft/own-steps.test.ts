import type { Wires } from 'assay/plugin';
import { describe, expect, it } from 'vitest';
import { raftJudges } from '../../../../../src/systems/maelstrom/raft/judges.js';
import { THREE } from './wire.js';

/** A step of a node. A line without a step is the node's restart. */
type Line = readonly [node: string, step?: object];

function judge(...lines: Line[]) {
  const saved: string[] = [];
  const wires = { nodes: THREE, workload: 'lin-kv', save: (_file: string, line: string) => void saved.push(line) };
  const observers = raftJudges({ mapping: 'none', durable: false }, () => '')(wires as unknown as Wires);
  for (const [time, [node, step]] of [...THREE.map((node): Line => [node]), ...lines].entries()) {
    for (const observer of observers) {
      if (step === undefined) observer.started?.(time, node);
      else observer.traced?.(time, node, { kind: 'trace', ...step });
    }
  }
  return { results: observers.flatMap((observer) => observer.conclude?.() ?? []), saved };
}

const state = (node: string, role: string, commitIndex = 0): Line => [
  node,
  { name: 'State', role, term: 1, commitIndex },
];
const ELECTED = [state('n0', 'leader', 2), state('n1', 'follower', 2), state('n2', 'follower')];

describe('steps that nodes write themselves', () => {
  it('get no check and no file if there are none', () => {
    expect(judge()).toEqual({ results: [], saved: [] });
  });

  it('are invalid at the line that breaks a rule', () => {
    expect(judge(...ELECTED).results).toMatchObject([{ checker: 'raft-partial', verdict: 'valid' }]);
    const { results, saved } = judge(...ELECTED, state('n1', 'follower', 1));
    expect(results[0]?.anomalies).toMatchObject([{ kind: 'CommitMonotonic' }]);
    expect(results[0]?.anomalies[0]?.story[0]).toContain('raft-steps.ndjson, line 8');
    expect(JSON.parse(saved[7] ?? '')).toMatchObject({ node: 'n1', commitIndex: 1 });
  });

  it('need not record a restart', () => {
    const [result] = judge(...ELECTED, ['n1'], state('n1', 'follower', 1)).results;
    expect([result?.verdict, result?.caveat]).toEqual(['valid', undefined]);
  });

  it('get no tick if they tell too little', () => {
    expect(judge(state('n0', 'follower')).results).toMatchObject([{ verdict: 'valid', caveat: 'not-judged' }]);
  });

  it.each([
    [{ name: 'State', role: 'king' }, 'role: there is no role "king"'],
    [{ name: 'Vote', node: 'n2' }, 'node: must be "n1" or be left out'],
    [{ name: 'Send', to: 'n0' }, 'message: '],
  ])('are named with node and text if they are malformed: %j', (step, problem) => {
    const text = JSON.stringify({ kind: 'trace', ...step });
    expect(judge(...ELECTED, ['n1', step]).results).toMatchObject([
      {
        verdict: 'invalid',
        anomalies: [{ kind: 'malformed-step', title: expect.stringContaining(`n1 wrote ${text} (${problem}`) }],
      },
    ]);
  });
});
