import { type ProgramNode, Random, type Wires } from 'assay/plugin';
import { describe, expect, it } from 'vitest';
import { optionsSchema } from '../../../../../src/systems/maelstrom/options.js';
import maelstrom from '../../../../../src/systems/maelstrom.js';
import { THREE } from './wire.js';

/** Two nodes lead term 1 with messages of this type, and one writes a step. Returns the verdicts of Raft's checks. */
function verdicts(type: string, mapping?: string): string[] {
  const clock = { nowUs: () => 0 };
  const wires = { nodes: THREE, workload: 'lin-kv', clock, random: new Random(1), carry: () => {}, save: () => {} };
  const readText = (path: string) => JSON.stringify({ AppendEntries: { type: path.replace('.json', '') } });
  const protocol = (maelstrom.node as ProgramNode).protocol(optionsSchema.parse({ mapping }), readText);
  const exchange = protocol.connect(wires as unknown as Wires);
  for (const src of ['n0', 'n1']) {
    exchange.read(src, JSON.stringify({ src, dest: 'n2', body: { type, term: 1, entries: [] } }));
  }
  exchange.read('n0', '{"kind":"trace","name":"State","term":1}');
  const checks = exchange.conclude().filter(({ checker }) => checker.startsWith('raft-'));
  return checks.map(({ checker, verdict, caveat }) => `${checker} ${caveat ?? verdict}`);
}

describe('--mapping', () => {
  it.each([
    [undefined, 'append_entries', 'invalid'],
    [undefined, 'push', 'not-judged'],
    ['tutorial', 'push', 'unknown'],
    ['push.json', 'push', 'invalid'],
  ])('%s calls two leaders that send %s %s', (mapping, type, verdict) => {
    expect(verdicts(type, mapping)).toEqual([`raft-messages ${verdict}`, 'raft-partial not-judged']);
  });

  it("none leaves only the nodes' own steps", () => {
    expect(verdicts('append_entries', 'none')).toEqual(['raft-partial not-judged']);
  });
});
