// Carries out the templates of docker/ci as GitHub and GitLab document it: their conditions, caches and artifacts.
import { cpSync, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { parse } from 'yaml';
import { PACKAGE_ROOT, temporaryFolder } from './program.js';
import { quickShell } from './quick-shell.js';

export interface Trigger {
  readonly event: 'night' | 'by hand' | 'request';
  readonly branch?: string;
  /** The command in place of `BUILD`. */
  readonly build: string;
  /** The runs of a hunt, in place of its budget. Default: 1. */
  readonly runs?: number;
}

export interface Pipeline {
  isGreen: boolean;
  /** The names of the jobs that have failed it. */
  readonly failed: string[];
  log: string;
  /** A folder with all artifacts, at their paths in the project. */
  readonly published: string;
}

export abstract class CiService {
  /** A folder with the newest cache. */
  cache: string | undefined;

  /** @param hunt the system and the flags in place of `NAME`. A hunt has one shard. */
  constructor(
    private readonly repository: string,
    private readonly hunt: string,
  ) {}

  abstract run(trigger: Trigger): Promise<Pipeline>;

  protected template<Content>(name: string, { build, runs = 1 }: Trigger): Content {
    const text = readFileSync(join(PACKAGE_ROOT, 'docker/ci', name), 'utf8')
      .replace(/hunt NAME(.*) --budget \d+m/g, `hunt ${this.hunt} --runs ${runs}$1`)
      .replace(/\$\{\{ matrix.part }}\/4/, '1/1')
      .replace(/BUILD(?=\)|$)/gm, build)
      .replace(/npm ci.*|sudo sysctl.*/g, 'echo');
    return parse(text);
  }

  protected checkOut(): string {
    return copy(this.repository, ['**/*'], temporaryFolder());
  }
}

function copy(from: string | undefined, patterns: readonly string[], to: string): string {
  if (from === undefined) return to;
  const sources = patterns.map((pattern) =>
    pattern.replace(/\*\*\/|\*|\/$/g, (part) => ({ '**/': '(.*/)?', '*': '[^/]*' })[part] ?? '/.*'),
  );
  const wanted = new RegExp(`^(${sources.join('|')})$`);
  for (const name of readdirSync(from, { recursive: true, encoding: 'utf8' }))
    if (wanted.test(name) && !name.includes('/latest/') && statSync(join(from, name)).isFile())
      cpSync(join(from, name), join(to, name));
  return to;
}

async function succeeds(
  script: string,
  cwd: string,
  env: Record<string, string>,
  pipeline: Pipeline,
): Promise<boolean> {
  const { all, exitCode } = await quickShell(cwd, `set -e\n${script}`, env, 'bash');
  pipeline.log += `${all}\n`;
  return exitCode === 0;
}

interface Step {
  readonly id?: string;
  readonly if?: string;
  readonly run?: string;
  readonly uses?: string;
  readonly with?: { readonly path?: string; readonly name?: string };
}

interface Workflow {
  readonly env: Record<string, string>;
  readonly jobs: Record<string, { readonly if: string; readonly steps: Step[] }>;
}

export class GitHub extends CiService {
  async run(trigger: Trigger): Promise<Pipeline> {
    const { env, jobs } = this.template<Workflow>('github-actions.yml', trigger);
    const pipeline = { isGreen: true, failed: [] as string[], log: '', published: temporaryFolder() };
    const parts = temporaryFolder();
    const values: Record<string, string> = {
      'github.event_name': { night: 'schedule', 'by hand': 'workflow_dispatch', request: 'pull_request' }[
        trigger.event
      ],
      'github.ref_name': trigger.branch ?? 'main',
      'github.event.repository.default_branch': 'main',
    };
    const holds = (condition: string): boolean => {
      const code = condition
        .replace(/\$\{\{|}}/g, '')
        .replace(/(github|steps)\.[\w.-]+/g, (name) => `'${values[name] ?? ''}'`);
      return runInNewContext(code, { cancelled: () => false, always: () => true });
    };
    for (const [job, { steps }] of Object.entries(jobs).filter(([, each]) => holds(each.if))) {
      const [folder, RUNNER_TEMP] = [this.checkOut(), temporaryFolder()];
      const [GITHUB_OUTPUT, GITHUB_STEP_SUMMARY] = [join(RUNNER_TEMP, 'output'), join(RUNNER_TEMP, 'summary')];
      const variables = { ...env, RUNNER_TEMP, GITHUB_OUTPUT, GITHUB_STEP_SUMMARY, GITHUB_RUN_NUMBER: '2' };
      let hasFailed = false;
      for (const { id, if: condition = 'true', run, uses = '', with: { path = '', name = '' } = {} } of steps) {
        if (!holds(condition) || (hasFailed && !/(always|cancelled)\(\)/.test(condition))) continue;
        const paths = path.split('\n');
        writeFileSync(GITHUB_OUTPUT, uses.includes('cache/restore') && this.cache ? 'cache-matched-key=key' : '');
        if (run && !(await succeeds(run, folder, variables, pipeline))) hasFailed = true;
        if (uses.includes('cache/restore')) copy(this.cache, paths, folder);
        if (uses.includes('cache/save') && existsSync(join(folder, 'bugs')))
          this.cache = copy(folder, paths, temporaryFolder());
        if (uses.includes('upload-artifact'))
          copy(folder, paths, name.startsWith('part-') ? parts : pipeline.published);
        if (uses.includes('download-artifact')) copy(parts, ['**/*'], join(folder, path));
        for (const [, output, value = ''] of readFileSync(GITHUB_OUTPUT, 'utf8').matchAll(/(.+)=(.*)/g))
          values[`steps.${id}.outputs.${output}`] = value;
      }
      pipeline.isGreen &&= !hasFailed;
      if (hasFailed) pipeline.failed.push(job);
    }
    return pipeline;
  }
}

interface Job {
  readonly rules: { readonly if: string }[];
  readonly script: string[];
  readonly stage?: string;
  readonly when?: string;
  readonly dependencies?: readonly string[];
  readonly allow_failure?: boolean;
  readonly cache: { readonly paths: string[]; readonly policy: string; readonly when?: string };
  readonly artifacts?: { readonly paths: string[]; readonly when?: string };
}

export class GitLab extends CiService {
  async run(trigger: Trigger): Promise<Pipeline> {
    const { '.assay': base, workflow: _, ...jobs } = this.template<Record<string, Job>>('gitlab-ci.yml', trigger);
    const pipeline = { isGreen: true, failed: [] as string[], log: '', published: temporaryFolder() };
    const variables = {
      CI_PIPELINE_SOURCE: { night: 'schedule', 'by hand': 'web', request: 'merge_request_event' }[trigger.event],
      CI_COMMIT_BRANCH: trigger.branch ?? 'main',
      CI_DEFAULT_BRANCH: 'main',
      CI_MERGE_REQUEST_DIFF_BASE_SHA: 'HEAD^',
      CI_PIPELINE_IID: '2',
      CI_NODE_INDEX: '1',
      CI_NODE_TOTAL: '1',
    };
    for (const [job, own] of Object.entries(jobs)) {
      const { rules, script, stage, when, allow_failure: mayFail = false, artifacts } = { ...base, ...own };
      const cache = { ...base?.cache, ...own.cache };
      if (!rules.some((rule) => runInNewContext(rule.if.replaceAll('$', ''), { ...variables }))) continue;
      if (stage && !pipeline.isGreen && when !== 'always') continue;
      const folder = this.checkOut();
      if (cache.policy.includes('pull')) copy(this.cache, cache.paths, folder);
      if (stage && own.dependencies?.length !== 0) copy(pipeline.published, ['**/*'], folder);
      const isOk = await succeeds(script.join('\n'), folder, variables, pipeline);
      if (cache.policy.includes('push') && (isOk || cache.when === 'always'))
        this.cache = copy(folder, cache.paths, temporaryFolder());
      if (artifacts && (isOk || artifacts.when === 'always')) copy(folder, artifacts.paths, pipeline.published);
      pipeline.isGreen &&= isOk || mayFail;
      if (!isOk && !mayFail) pipeline.failed.push(job);
    }
    return pipeline;
  }
}
