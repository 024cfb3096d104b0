import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadQuint, QUINT_VERSION } from '../../../../src/conformance/quint/library.js';
import { QuintSpecification } from '../../../../src/conformance/quint/specification.js';
import { PACKAGE_ROOT, temporaryFolder } from '../../../support/program.js';
import { COMMIT, check, specified, told, written } from './support.js';

const failure = (message: string, wayOut = '') =>
  expect.objectContaining({ message: expect.stringContaining(message), wayOut: expect.stringContaining(wayOut) });

describe('a specification', () => {
  const COUNTER = `module counter {
    const MOST: int
    var n: int
    action init = n' = 0
    action up = all { n < MOST, n' = n + 1 }
    action stay = n' = n
  }`;

  it('imports other files, also with a byte order mark and CRLF, and tells instances apart', () => {
    const [main = ''] = written({
      'main.qnt': `\uFEFFmodule main {
        import counter(MOST = 1) as A from "./counter"
        import counter(MOST = 2) as B from "./counter"
        action init = all { A::init, B::init }
        action step = any { all { A::up, B::stay }, all { B::up, A::stay } }
      }`,
      'counter.qnt': `\uFEFF${COUNTER.replaceAll('\n', '\r\n')}`,
    });
    const specification = new QuintSpecification(main);
    const events = [{ action: 'B::up' }, { action: 'A::up' }, { action: 'B::up', state: { 'B::n': 2 } }];
    expect(check(specification, events)).toMatchObject({ verdict: 'valid', facts: { mostStates: 1 } });
    expect(told(check(specification, [...events, { action: 'A::up' }]))[1]).toBe(
      'The guard `n < MOST` (counter.qnt, line 5) is false: n is 1, and MOST is 1.',
    );
    expect(() => check(specification, [{ action: 'A::up', state: { n: 1 } }])).toThrow(
      'several variables are called n',
    );
  });

  it('takes an action that its main module cannot name through step', () => {
    const [file = ''] = written({
      'main.qnt': `${COUNTER}
        module system { import counter(MOST = 1) as C  action init = C::init  action step = C::up }
        module main { import system.* }`,
    });
    const specification = new QuintSpecification(file);
    expect(check(specification, [{ action: 'C::up' }]).verdict).toBe('valid');
    expect(check(specification, [{ action: 'C::up' }, { action: 'C::up' }]).verdict).toBe('invalid');
  });

  it('gets its constants and bounds from the options', () => {
    const withC = new QuintSpecification(COMMIT, { constants: { PARTICIPANTS: 'Set("c")' } });
    expect(check(withC, [{ action: 'vote', args: ['c'] }]).verdict).toBe('valid');
    const bounded = "pure val MOST = 0 var n: int action init = n' = 0 action up = all { n < MOST, n' = n + 1 }";
    expect(check(specified(bounded), [{ action: 'up' }]).verdict).toBe('invalid');
    expect(check(specified(bounded, { constants: { MOST: '1' } }), [{ action: 'up' }]).verdict).toBe('valid');
  });

  it.each([
    [{}, 'needs a value for PARTICIPANTS', '--main two'],
    [{ main: 'tow' }, 'has no module "tow"', 'Did you mean "two"?'],
    [{ constants: { PARTICIPANT: '1' } }, 'declares no const or pure val of this name', '"PARTICIPANTS"'],
    [{ constants: { PARTICIPANTS: 'Set(' } }, 'Set( is not a Quint expression', 'quote it'],
    [{ constants: { PARTICIPANTS: '3' } }, '--const PARTICIPANTS', ''],
  ])('says what is wrong with the choice %j', (choice, message, wayOut) => {
    expect(() => new QuintSpecification(COMMIT, choice)).toThrow(failure(message, wayOut));
  });

  it.each([
    ['module my {\n val x = (1 +\n}', 'my.qnt, line 3: '],
    ['module my {\n val x = y\n}', "my.qnt, line 2: Name 'y' not found"],
    ['module my {\n\n val x = 1 + "a"\n}', "my.qnt, line 3: Couldn't unify int and str"],
    ['module my {\n import gone.* from "./gone"\n}', "my.qnt, line 2: import ... from './gone': could not load"],
    ['module my { import broken.* from "./broken" }', 'broken.qnt, line 2: '],
    ['module a {} module b {}', 'has the modules a and b'],
    ['', 'my.qnt, line 1: '],
  ])('names file and line of an error: %j', (text, message) => {
    const [file = ''] = written({ 'my.qnt': text, 'broken.qnt': 'module broken {\n val = 1 }' });
    expect(() => new QuintSpecification(file)).toThrow(failure(message));
  });
});

describe('the package of Quint', () => {
  /** A project with packages that have only these versions. */
  function project(versions: Readonly<Record<string, string>>): string {
    const folder = temporaryFolder();
    for (const [name, version] of Object.entries(versions)) {
      mkdirSync(join(folder, 'node_modules', name), { recursive: true });
      writeFileSync(join(folder, 'node_modules', name, 'package.json'), JSON.stringify({ version }));
    }
    return join(folder, 'my.qnt');
  }

  it('is an optional peer that hinders no installation, and the version that is loaded is the one that is tested', () => {
    const manifest = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'package.json'), 'utf8'));
    const name = '@informalsystems/quint';
    expect([manifest.peerDependencies[name], manifest.devDependencies[name]]).toEqual(['*', QUINT_VERSION]);
    expect(manifest.peerDependenciesMeta[name]).toEqual({ optional: true });
    expect(readFileSync(join(PACKAGE_ROOT, 'src/manual/26-models.md'), 'utf8')).toContain(`${name}@${QUINT_VERSION}`);
  });

  it('must have that version, and the version of antlr4ts that works', () => {
    const other = project({ '@informalsystems/quint': '0.32.0' });
    expect(() => loadQuint([])).toThrow(failure('is not installed', `quint@${QUINT_VERSION}`));
    expect(() => loadQuint([other])).toThrow(failure('is version 0.32.0 of Quint', `quint@${QUINT_VERSION}`));
    expect(
      loadQuint([other, import.meta.url])
        .rv.mkInt(1)
        .toInt(),
    ).toBe(1n);
    expect(() => loadQuint([project({ '@informalsystems/quint': QUINT_VERSION, antlr4ts: '0.5.0-dev' })])).toThrow(
      failure('version 0.5.0-dev of its dependency antlr4ts', 'antlr4ts@0.5.0-alpha.4'),
    );
  });
});
