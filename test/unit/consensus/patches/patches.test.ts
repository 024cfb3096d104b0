import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { applyPatch } from '../../../../src/consensus/patches/apply.js';
import { fromPrecompiled, fromSources, precompile } from '../../../../src/consensus/patches/compiled-modules.js';
import { markAsPatched } from '../../../../src/consensus/patches/effects.js';
import { loadPatched } from '../../../../src/consensus/patches/load.js';
import { createRaft, DEFAULT_RAFT_OPTIONS } from '../../../../src/consensus/raft/index.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { ALL_MUTANTS, patchWith } from '../../../support/patches.js';

const ROOT = new URL('../../../../', import.meta.url);
const read = (file: string): string => readFileSync(new URL(file, ROOT), 'utf8');
const RAFT = 'src/consensus/raft/index.ts';

describe('a patch', () => {
  const applied = (patch: string, text: string) => applyPatch(patch, () => text).get('f');

  it('replaces the one place that has its lines, also in a file with CRLF', () => {
    const patch = '\n--- f\n@@ second\n b\n\n-a\n+c\n+d\n';
    expect(applied(patch, 'a\nb\n\na\n')).toBe('a\nb\n\nc\nd\n');
    expect(applied(patch, 'a\r\nb\r\n\r\na\r\n')).toBe('a\nb\n\nc\nd\n');
  });

  it.each([
    ['--- f\n@@\n-x', 'f must contain these lines exactly once, but has them 0 times:\nx'],
    ['--- f\n@@\n-a', 'f must contain these lines exactly once, but has them 2 times'],
    ['--- f\n-b', 'malformed at this line: -b'],
    ['--- f\n@@\nb', 'malformed at this line: b'],
  ])('%j is refused', (patch, message) => {
    expect(() => applied(patch, 'a\nb\na')).toThrow(message);
  });
});

describe('the known bugs', () => {
  it.each(ALL_MUTANTS)('$name applies to the source and changes it', ({ patch }) => {
    const texts = applyPatch(patch, read);
    expect(texts.size).toBeGreaterThan(0);
    for (const [file, text] of texts) expect(text).not.toBe(read(file));
  });

  it('have different names and different patches', () => {
    expect(new Set(ALL_MUTANTS.map(({ name }) => name)).size).toBe(ALL_MUTANTS.length);
    expect(new Set(ALL_MUTANTS.map(({ patch }) => patch)).size).toBe(ALL_MUTANTS.length);
  });

  it('are named in no file of a core or of the host', () => {
    const cores = readdirSync(new URL('src/consensus', ROOT), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts') && !/^(mutants|patches|node)\//.test(file))
      .map((file) => `src/consensus/${file}`);
    expect(cores.length).toBeGreaterThan(50);
    const naming = new RegExp(
      [/mutant|\bbugs?\b(?! in single-server)|bug[A-Z]|tookEffect/.source, ...ALL_MUTANTS.map(({ name }) => name)].join(
        '|',
      ),
      'i',
    );
    const found = [
      ...cores,
      'src/consensus/node/host.ts',
      'src/consensus/node/wal.ts',
      'src/systems/pbft/client.ts',
    ].flatMap((file) =>
      // Allow `bugEffects`: the host only passes this count on from a protocol's status.
      read(file)
        .split('\n')
        .flatMap((line) => (naming.test(line.replaceAll('bugEffects', '')) ? `${file}: ${line}` : [])),
    );
    expect(found).toEqual([]);
  });
});

describe('patched modules', () => {
  const patch = patchWith('elect-identical-timeouts');
  const node = (given: string | undefined) => {
    const context = { id: 'n1', nodes: ['n1', 'n2'], random: new Random(1), options: DEFAULT_RAFT_OPTIONS };
    return markAsPatched(loadPatched({ createRaft }, RAFT, given).createRaft(context), given);
  };

  it('are loaded once, and not at all without a patch', () => {
    expect(loadPatched({ createRaft }, RAFT, undefined).createRaft).toBe(createRaft);
    const first = loadPatched({ createRaft }, RAFT, patch).createRaft;
    expect(first).not.toBe(createRaft);
    expect(loadPatched({ createRaft }, RAFT, patch).createRaft).toBe(first);
  });

  it('are shared by patches that change neither them nor their imports', () => {
    const copies = (file: string) =>
      new Set([patch, patchWith('elect-double-vote')].map((each) => loadPatched({}, file, each))).size;
    expect([copies('src/consensus/node/host.ts'), copies(RAFT)]).toEqual([1, 2]);
  });

  it('run beside the correct ones, and each process counts its own effects', () => {
    const [first, second, correct] = [node(patch), node(patch), node(undefined)];
    const shortest = { kind: 'set-timer', timer: 'election', afterUs: 500_000 };
    expect(first.start([], 0)).toContainEqual(shortest);
    expect(second.start([], 0)).toContainEqual(shortest);
    expect(correct.start([], 0)).not.toContainEqual(shortest);
    first.step({ kind: 'timer', timer: 'election' }, 500_000);
    expect([first, second, correct].map((each) => each.status().bugEffects)).toEqual([2, 1, undefined]);
  });

  it('are the same from a build as from the sources', () => {
    const several = patchWith('repl-leader-reuses-index-after-failed-disk-write') ?? '';
    const precompiled = JSON.parse(JSON.stringify(precompile(ROOT, [several])));
    const [built, compiled] = [fromPrecompiled(precompiled, several), fromSources(ROOT, several)];
    for (const file of Object.keys(precompiled.correct)) expect(built(file)).toBe(compiled(file));
    expect(built('src/consensus/node/host.ts')).toContain('dropUnwritten');
    expect(() => fromPrecompiled(precompiled, 'another')).toThrow('does not contain the patch');
  });
});
