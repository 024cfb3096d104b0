import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { PACKAGE_ROOT } from '../../support/program.js';

const read = (file: string): string => readFileSync(join(PACKAGE_ROOT, file), 'utf8');

it.each(['github-actions.yml', 'gitlab-ci.yml'])('%s lets npm 12 install Assay from a git URL', (name) => {
  expect(new Set(read(`docker/ci/${name}`).match(/npm ci.*/g))).toEqual(new Set(['npm ci --allow-git=root']));
});

it('one job tests Node 20, another the newest, and no other job or image uses Node 20', () => {
  const versionsIn = (file: string): string[] =>
    [...read(file).matchAll(/\bnode(?:-version)?: ?(\d+|latest)\b/g)].map(([, version = '']) => version);
  expect(versionsIn('.github/workflows/ci.yml')).toEqual(expect.arrayContaining(['20', 'latest']));
  const others = [
    '.github/workflows/nightly.yml',
    'docker/ci/github-actions.yml',
    'docker/ci/gitlab-ci.yml',
    'docker/Dockerfile',
    'src/backends/docker/containers/images.ts',
  ];
  expect(new Set(others.flatMap(versionsIn))).toEqual(new Set(['24']));
});
