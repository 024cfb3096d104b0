import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { FEATURES, type Feature } from '../../../../spec/raft/features.js';
import { raft } from '../../../../spec/raft/raft.js';

const root = new URL('../../../../', import.meta.url);
const read = (path: string) => readFileSync(new URL(path, root), 'utf8');
const core = readdirSync(new URL('../../../../src/consensus/raft', import.meta.url))
  .map((name) => read(`src/consensus/raft/${name}`))
  .join('');
const raftPart =
  read('spec/README.md')
    .split(/^## /m)
    .find((part) => part.startsWith('Raft: rules')) ?? '';
/** The sections on plain Raft and on its features. */
const [plain = '', ofFeatures = ''] = raftPart.split(/^### Features$/m);

interface Row {
  readonly name: string;
  readonly section: string;
}

/**
 * The rows of the tables: a rule, its section, and the functions that implement it. A rule that the core lacks has no
 * functions.
 */
function rows(text: string): (Row & { readonly functions: string[] })[] {
  return [...text.matchAll(/^\| `(\w+)` *\| ([^|]*?) *\| ((?:`[^|]*?)?) *\|$/gm)].map(
    ([, name = '', section = '', functions = '']) => ({
      name,
      section,
      functions: [...functions.matchAll(/`(\w+)`/g)].map(([, each = '']) => each),
    }),
  );
}

function rulesWith(features: readonly Feature[]): Row[] {
  const bounds = { servers: 3, elections: 1, values: 1, restarts: 0, features };
  const { actions, handlers, invariants, stepInvariants } = raft(bounds);
  return [...actions, ...handlers, ...invariants, ...stepInvariants].map(({ name, section }) => ({ name, section }));
}

function told(text: string): Row[] {
  return rows(text).map(({ name, section }) => ({ name, section }));
}

describe("the specification's README", () => {
  it('lists every action and invariant of Raft with its section, and no other', () => {
    expect(told(plain)).toEqual(rulesWith([]));
  });

  it('lists every feature, every rule that it adds, and what it leaves out', () => {
    const listed = [...ofFeatures.matchAll(/^\| `([\w-]+)` *\|([^|]*)\| *\S[^|]*\|$/gm)].map(
      ([, feature, rules = '']) => ({
        feature,
        rules: [...rules.matchAll(/`(\w+)`/g)].map(([, name]) => name),
      }),
    );
    const added = (Object.keys(FEATURES) as Feature[]).map((feature) => {
      const before = new Set(rulesWith(feature === 'chunks' ? ['snapshots'] : []).map(({ name }) => name));
      return { feature, rules: rulesWith([feature]).flatMap(({ name }) => (before.has(name) ? [] : name)) };
    });
    expect(listed).toEqual(added);
  });

  it('names existing functions of the core', () => {
    const functions = new Set(rows(plain).flatMap((row) => row.functions));
    expect(functions.size).toBeGreaterThan(20);
    expect([...functions].filter((name) => !new RegExp(`^  (private )?${name}\\(`, 'm').test(core))).toEqual([]);
  });
});
