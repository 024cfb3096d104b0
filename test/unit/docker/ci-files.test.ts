import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { PACKAGE_ROOT } from '../../support/program.js';

const read = (file: string): string => readFileSync(join(PACKAGE_ROOT, file), 'utf8');

it.each(['github-actions.yml', 'gitlab-ci.yml'])('%s lets npm 11.11 and 12 install Assay from a git URL', (name) => {
  expect(new Set(read(`docker/ci/${name}`).match(/npm ci.*/g))).toEqual(new Set(['npm ci --allow-git=all']));
});

it('a push starts one pipeline in GitLab, also with an open merge request', () => {
  const rules: { if?: string; when?: string }[] = parse(read('docker/ci/gitlab-ci.yml')).workflow.rules;
  const starts = (source: string, branch: string, requests: string): boolean => {
    const variables = {
      CI_PIPELINE_SOURCE: source,
      CI_COMMIT_BRANCH: branch,
      CI_OPEN_MERGE_REQUESTS: requests,
      CI_DEFAULT_BRANCH: 'main',
    };
    const rule = rules.find((each) => runInNewContext(each.if?.replaceAll('$', '') ?? 'true', variables));
    return rule !== undefined && rule.when !== 'never';
  };
  expect([starts('merge_request_event', '', 'a!1'), starts('push', 'topic', 'a!1')]).toEqual([true, false]);
  expect([starts('push', 'topic', ''), starts('push', '', ''), starts('schedule', 'main', 'a!1')]).not.toContain(false);
});

it('the pods in Kubernetes request what they may use, and size their pool by it', () => {
  const [{ resources, env, args }] = parse(read('docker/ci/kubernetes-job.yaml')).spec.template.spec.containers;
  expect(Object.keys(resources.requests)).toEqual(['cpu', 'memory']);
  expect(resources.limits).toEqual(resources.requests);
  expect(env).toContainEqual({ name: 'CORES', valueFrom: { resourceFieldRef: { resource: 'limits.cpu' } } });
  expect(args[0]).toMatch(/assay hunt .* --jobs "\$CORES"/);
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
