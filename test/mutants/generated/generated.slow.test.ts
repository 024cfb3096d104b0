import { readFileSync } from 'node:fs';
import { transformSync } from 'esbuild';
import { describe, expect, it, onTestFinished } from 'vitest';
import { applyPatch } from '../../../src/consensus/patches/apply.js';
import { nightly, sized } from '../../support/nightly.js';
import type { Entry } from '../catalogue/journal.js';
import type { Label } from './labels.js';
import { CORES, type Generated, mutantsIn, mutantsOf, sample } from './mutants.js';
import { SupervisedHunter } from './supervised-hunter.js';
import { tablesOf } from './tables.js';

const SEARCH = { system: 'raft', options: {}, seed: 1, traces: true, budgetS: 15 };

const SOURCE = `function vote(term) {
  if (term > node.term)
    node.term = term + 1;
  node.counters.votes++;
  node.trace({ name: 'Vote', isFirst: term === 1 });
}`;

describe('generated mutants', () => {
  const mutants = mutantsIn('raft', 'src/f.ts', SOURCE);

  it('change a comparison, a constant or a condition, or drop a statement, but no trace and no counter', () => {
    const changed = mutants.map(({ kind, patch }) => {
      const lines =
        applyPatch(patch, () => SOURCE)
          .get('src/f.ts')
          ?.split('\n') ?? [];
      return `${kind}: ${lines
        .filter((line) => !SOURCE.includes(line))
        .join()
        .trim()}`;
    });
    expect(changed).toEqual([
      'condition: if (true)',
      'condition: if (false)',
      'comparison: if (term >= node.term)',
      'statement: {}',
      'constant: node.term = term + 2;',
      'constant: node.term = term + 0;',
    ]);
  });

  it('keep their ids and their place in a sample when other lines change', () => {
    const moved = mutantsIn('raft', 'src/f.ts', `// A comment.\n${SOURCE}\n`.replaceAll('\n', '\r\n')).reverse();
    const ids = (some: readonly Generated[]) => some.map(({ id }) => id);
    expect(ids(mutants)[0]).toMatch(/^raft\/f\.vote-\w{6}$/);
    expect(ids(sample(moved, 1, 3))).toEqual(ids(sample(mutants, 1, 6)).slice(0, 3));
    expect(ids(sample(mutants, 2, 6))).not.toEqual(ids(sample(mutants, 1, 6)));
  });

  it.each(CORES)('of %s have different ids, and patches that apply and compile', (core) => {
    const all = mutantsOf(core);
    expect(all.length).toBeGreaterThan(1000);
    expect(new Set(all.map(({ id }) => id)).size).toBe(all.length);
    for (const { file, patch } of sample(all, 1, sized(20, all.length))) {
      const text = readFileSync(file, 'utf8');
      const changed = applyPatch(patch, () => text).get(file) ?? '';
      expect(changed).not.toBe(text);
      transformSync(changed, { loader: 'ts' });
    }
  });

  it('count as harmful unless a label says otherwise, and as killed only by a true violation within the budget', () => {
    const kill = { checker: 'c', rule: 'r', replay: '', showsWithoutTraces: false, isFalseAlarm: false };
    const hunted = (entry: Partial<Entry>, label?: Label) => {
      return { mutant: mutants[0] as Generated, entry: { ...SEARCH, runs: 7, cpuS: 2, ...entry }, label };
    };
    const table = tablesOf([
      hunted({ kill }),
      hunted({ kill, cpuS: 16 }),
      hunted({ kill: { ...kill, isFalseAlarm: true } }),
      hunted({ cutOff: 'run 8 did not end' }),
      hunted({}, { miss: 'no fault reaches it' }),
      hunted({}, { harmless: 'a || b holds anyway' }),
      { ...hunted({}, { harmless: 'nothing reads it' }), entry: undefined },
    ]);
    expect(table).toContain('| raft | 7 | 1 | 2 | 2 | 2 | 1 | 1 of 5, 20 % | 2.0 |');
    expect(table).toContain('survives 7 runs | harmless: a \\|\\| b holds anyway |');
  });
});

nightly(it)('a mutant that hangs or fills the memory does not stop the hunts after it', async () => {
  const planted = Object.entries({
    hangs: 'for (;;);',
    fills: 'for (const all = []; ; ) all.push(Array(1e6).fill(0.5));',
    forgets: 'this.nowUs = nowUs; this.votedFor = null;',
    same: 'this.nowUs = nowUs;',
  }).map(([id, code]) => {
    const patch = `--- src/consensus/raft/raft.ts\n@@\n-    this.nowUs = nowUs;\n+    ${code}`;
    return { id, system: 'raft', change: code, patch } as const;
  });
  const hunter = new SupervisedHunter(planted, { overtimeS: 8, heapMb: 300 });
  onTestFinished(() => hunter.close());
  const hunt = (mutant: string, budgetS = 1000) =>
    hunter.search({ ...SEARCH, options: { mutant }, budgetS, mostRuns: 2 });
  expect(await hunt('hangs', 1)).toMatchObject({ cutOff: 'run 1 did not end' });
  expect(await hunt('fills')).toMatchObject({ cutOff: 'run 1 ran out of memory' });
  expect(await hunt('same')).toEqual({ runs: 2, cpuS: expect.any(Number) });
  expect(await hunt('forgets')).toMatchObject({ kill: { isFalseAlarm: false } });
});
