import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { buildOfCampaign } from '../../../../src/campaign/certificate/current-build.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { buildOfSources } from '../../../../src/run/record/assay-build.js';
import { PACKAGE_ROOT, temporaryFolder } from '../../../support/program.js';

const shell = (cwd: string, script: string): string =>
  execFileSync('sh', ['-ec', script], { cwd, encoding: 'utf8' }).trim();

const COMMIT = 'git init -q; git add -A; git -c user.name=a -c user.email=a@example.org commit -q --no-gpg-sign -m a';

function write(folder: string, path: string, text: string): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}

/** A small repository with Assay's own settings for archives. */
function checkout(): { readonly folder: string; readonly commit: string } {
  const folder = temporaryFolder();
  write(folder, 'package.json', '{ "version": "2.3.4" }');
  write(folder, 'src/raft.ts', 'one');
  for (const file of ['.gitattributes', '.gitignore']) copyFileSync(join(PACKAGE_ROOT, file), join(folder, file));
  // If these tests run in an archive themselves, git has already replaced the placeholder.
  const archived = readFileSync(join(PACKAGE_ROOT, '.tooling/archived-commit'), 'utf8');
  write(
    folder,
    '.tooling/archived-commit',
    archived.replace(/^[\da-f]{40,}/, () => '$Format:%H$'),
  );
  return { folder, commit: shell(folder, `${COMMIT}; git rev-parse HEAD`).slice(0, 9) };
}

it('a checkout names its commit, also after npm and the build have written into it', () => {
  const { folder, commit } = checkout();
  const { hash } = buildOfSources(folder);
  for (const file of ['package-lock.json', 'dist/main.js']) write(folder, file, '');
  expect(buildOfSources(folder)).toEqual({ version: `2.3.4+${commit}`, hash });
});

it('each change of the sources gives another version, which says that the commit was modified', () => {
  const { folder, commit } = checkout();
  const builds = [buildOfSources(folder)];
  for (const file of ['spec/new.ts', 'src/raft.ts']) {
    write(folder, file, 'two');
    builds.push(buildOfSources(folder));
  }
  expect(new Set(builds.map(({ hash }) => hash)).size).toBe(3);
  for (const { version, hash } of builds.slice(1)) expect(version).toBe(`2.3.4+${commit}.modified.${hash.slice(0, 8)}`);
});

it('an archive of a commit is the same build as its checkout', () => {
  const { folder } = checkout();
  shell(folder, 'git archive --prefix=unpacked/ HEAD | tar x');
  expect(buildOfSources(join(folder, 'unpacked'))).toEqual(buildOfSources(folder));
});

it("a copy inside another project's repository names no commit, and has the same hash", () => {
  const [{ folder }, project] = [checkout(), temporaryFolder()];
  shell(project, `cp -R '${folder}' assay; rm -rf assay/.git; ${COMMIT}`);
  const { hash } = buildOfSources(folder);
  expect(buildOfSources(join(project, 'assay'))).toEqual({ version: `2.3.4+unknown.${hash.slice(0, 8)}`, hash });
});

it("a certification of a reference names the hash of Assay's sources as its program", async () => {
  const certified = { system: 'raft', systemOptions: {}, backends: ['sim'] };
  const parts = await buildOfCampaign(certified, await loadCatalogue(temporaryFolder()));
  expect(parts['the program in Assay']).toBe(buildOfSources(PACKAGE_ROOT).hash);
});
