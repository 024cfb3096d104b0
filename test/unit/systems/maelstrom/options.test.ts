import fc from 'fast-check';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { nodeIdsOfRun } from '../../../../src/core/kernel/ids.js';
import { shellQuote } from '../../../../src/core/kernel/quote.js';
import { wordsOf } from '../../../../src/systems/maelstrom/arguments.js';
import { neighboursIn, TOPOLOGIES } from '../../../../src/systems/maelstrom/topology.js';
import { MAELSTROM_WORKLOADS } from '../../../../src/systems/maelstrom/workloads/index.js';

it('--args is split as a shell does', () => {
  expect(wordsOf(` --bug  'a b'"c \\" d" e\\ f '' `)).toEqual(['--bug', 'a bc " d', 'e f', '']);
  expect(() => wordsOf("it's")).toThrow("--args has an unmatched ' at character 3");
  fc.assert(
    fc.property(fc.array(fc.string()), (words) => {
      expect(wordsOf(words.map(shellQuote).join(' '))).toEqual(words);
    }),
  );
});

it("the topologies are Maelstrom's", () => {
  const nodes = nodeIdsOfRun({ nodes: 5, firstNode: 0 });
  expect(neighboursIn('grid', nodes)).toEqual({
    n0: ['n3', 'n1'],
    n1: ['n4', 'n2', 'n0'],
    n2: ['n1'],
    n3: ['n0', 'n4'],
    n4: ['n1', 'n3'],
  });
  expect(TOPOLOGIES.map((topology) => neighboursIn(topology, nodes).n1?.join(' ')).slice(1)).toEqual([
    'n0 n2',
    'n0 n2 n3 n4',
    'n0 n3 n4',
    'n0 n3 n4',
    'n0 n4',
    'n0',
  ]);
});

it.each(TOPOLOGIES)('the topology %s connects all nodes, in both directions', (topology) => {
  for (let count = 1; count <= 26; count++) {
    const neighbours = neighboursIn(topology, nodeIdsOfRun({ nodes: count }));
    const reached = new Set(['n1']);
    for (const node of reached) {
      for (const other of neighbours[node] ?? []) {
        expect(neighbours[other]).toContain(node);
        reached.add(other);
      }
    }
    expect(reached.size).toBe(count);
  }
});

it('a hunt draws no workload less rest than correct nodes need', () => {
  const rests = MAELSTROM_WORKLOADS.flatMap(({ workload }) => workload.options.shape.rest ?? []);
  expect(rests.map((rest) => z.toJSONSchema(rest, { io: 'input', unrepresentable: 'any' }).drawn)).toEqual(
    Array(5).fill(false),
  );
});
