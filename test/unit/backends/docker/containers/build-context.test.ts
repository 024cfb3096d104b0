import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import dockerignore from '@balena/dockerignore';
import { describe, expect, it } from 'vitest';
import { buildContextOf } from '../../../../../src/backends/docker/containers/build-context.js';
import { tryOrUndefined } from '../../../../../src/core/kernel/thrown.js';
import { temporaryFolder } from '../../../../support/program.js';

const FILES = ['.env', 'A.md', 'a.log', 'd/.env', 'd/b.log', 'd/e/keep'];

function folderWith(more: Readonly<Record<string, string>>): string {
  const folder = temporaryFolder();
  for (const [name, text] of [...FILES.map((name) => [name, ''] as const), ...Object.entries(more)]) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

function leftOut(more: Readonly<Record<string, string>>): string {
  const names = buildContextOf(join(folderWith(more), 'Dockerfile')).map(({ name }) => name);
  return FILES.filter((name) => !names.includes(name)).join(' ');
}

describe('the context of a build', () => {
  it.each([
    ['.env', '.env'],
    ['\uFEFF /.env \r\n\r\n# a.log\r\n', '.env'],
    ['**/.env', '.env d/.env'],
    ['*.log\na.md', 'a.log'],
    ['**.log', 'a.log d/b.log'],
    ['*/*.log', 'd/b.log'],
    ['./d/../d/e/', 'd/e/keep'],
    ['d/**\n!d/.env', 'd/b.log d/e/keep'],
    ['d/*.log\n!d', 'd/b.log'],
    ['*\n! **/keep\n![A-Z].m?', '.env a.log d/.env d/b.log'],
    ['!a.log\n[^A].*\n\\A.md', 'A.md a.log'],
  ])('lacks what %j excludes', (text, expected) => {
    expect(leftOut({ '.dockerignore': text })).toBe(expected);
  });

  // When the library passes this, it can replace `Dockerignore`.
  it.each([
    ['**.log', 'a.log'],
    ['a(1).env', 'a(1).env'],
    ['c++.key', 'c++.key'],
  ])('lacks what %j excludes, which @balena/dockerignore would send or refuse', (pattern, file) => {
    const names = buildContextOf(join(folderWith({ '.dockerignore': pattern, [file]: '' }), 'Dockerfile'));
    expect(names.map(({ name }) => name)).not.toContain(file);
    expect(tryOrUndefined(() => dockerignore.default({ ignorecase: false }).add(pattern).ignores(file))).not.toBe(true);
  });

  it("follows the Dockerfile's own list in place of the folder's", () => {
    expect(leftOut({ '.dockerignore': '.env', 'Dockerfile.dockerignore': 'a.log' })).toBe('a.log');
  });

  it.each(['[a', '!', 'a\\'])('is refused for the pattern %j', (pattern) => {
    expect(() => leftOut({ '.dockerignore': `a\n${pattern}` })).toThrow(
      `.dockerignore:2: "${pattern}" is not a valid pattern`,
    );
  });

  it('keeps links, except those to files outside it', () => {
    const folder = folderWith({});
    const links = { inside: 'b.log', dangling: '/no/such/file', outside: '../a.log', up: '..' };
    for (const [name, target] of Object.entries(links)) symlinkSync(target, join(folder, 'd', name));
    const entries = buildContextOf(join(folder, 'd', 'Dockerfile')).filter(({ name }) => name in links);
    expect(Object.fromEntries(entries.map(({ name, link }) => [name, link]))).toEqual({ ...links, outside: undefined });
  });
});
