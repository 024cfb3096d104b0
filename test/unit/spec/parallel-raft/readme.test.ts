import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parallelRaft } from '../../../../spec/parallel-raft/parallel-raft.js';

it("the specification's README lists every rule of ParallelRaft with its section, and no other", () => {
  const readme = readFileSync(new URL('../../../../spec/README.md', import.meta.url), 'utf8');
  const part = readme.split(/^## /m).find((text) => text.startsWith('ParallelRaft: rules')) ?? '';
  const rows = [...part.matchAll(/^\| `(\w+)` *\| ([^|]*?) *\|/gm)].map(([, name, section]) => [name, section]);
  const { actions, handlers, invariants, stepInvariants } = parallelRaft({ nodes: 3, window: 1 });
  const rules = [...actions, ...handlers, ...invariants, ...stepInvariants];
  expect(rows).toEqual(rules.map(({ name, section }) => [name, section]));
});
