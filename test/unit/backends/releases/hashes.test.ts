// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are the properties of Maven
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect, it, vi } from 'vitest';
import { hashOfFiles, hashOfValue } from '../../../../src/backends/build/file-hashes.js';
import { hashOfInputs, hashOfRelease } from '../../../../src/backends/releases/hashes.js';
import { maven } from '../../../../src/backends/releases/maven.js';
import { sourcesOf } from '../../../../src/backends/releases/sources.js';
import { temporaryFolder } from '../../../support/program.js';

function withFiles(files: Record<string, string>, folder = temporaryFolder()): string {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

const programIn = (folder: string) => ({ folder, package: 'lib', release: '1.0.0' });

it('a Maven module needs its parent and `.mvn`, but nothing that builds and runs have left', () => {
  const needed = { '.mvn/maven.config': '', 'node/README.md': '', 'node/pom.xml': '<parent></parent>', 'pom.xml': '' };
  const others = { 'node/target/a.jar': '', 'node/.git/HEAD': '', 'node/results/1/run.json': '', 'other/A.java': '' };
  const top = withFiles({ ...needed, ...others });
  const { root, copied } = sourcesOf(join(top, 'node'), maven);
  expect([root, copied.map((file) => relative(top, file)).sort()]).toEqual([top, Object.keys(needed)]);
});

it.each([
  ['MAVEN_ARGS', true],
  ['FLAVOUR', true],
  ['UNRELATED', false],
])("the variable %s changes the key of Maven's build: %s", (name, changes) => {
  const folder = withFiles({ 'pom.xml': '<flavour>${env.FLAVOUR}</flavour>' });
  const key = () => hashOfInputs(programIn(folder), maven, sourcesOf(folder, maven));
  const before = key();
  vi.stubEnv(name, '-Pother');
  expect(key() !== before).toBe(changes);
});

it("a program's stored hash covers its documentation only if it embeds that", () => {
  const folder = withFiles({ 'Cargo.toml': '', 'src/main.rs': '', 'README.md': 'a', '.idea/workspace.xml': '' });
  const code = ['Cargo.toml', 'src/main.rs'].map((file) => join(folder, file));
  expect(hashOfRelease(programIn(folder))).toBe(hashOfValue(['lib', '1.0.0', hashOfFiles(folder, code)]));
  const before = hashOfRelease(programIn(withFiles({ 'src/main.rs': 'include_str!("../README.md")' }, folder)));
  expect(hashOfRelease(programIn(withFiles({ 'README.md': 'other' }, folder)))).not.toBe(before);
});
