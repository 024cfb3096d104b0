import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { lacksSupervisor } from '../support/native.js';
import { StoreProject } from '../support/nights.js';
import { PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { afterFirstNight, LIMITS, night, outcome } from './nights.setup.js';

describe.skipIf(await lacksSupervisor())('a folder of bugs', () => {
  it('follows a bug that comes, stays, is fixed and returns, and sees a second one of its rule beside it', async () => {
    const project = new StoreProject(temporaryFolder());
    const good = project.commit();
    expect(await night(project, 1)).toEqual([0, 'Bugs: none.']);

    const bad = project.commit('UNSYNCED');
    expect(await night(project, 2)).toEqual([1, 'Bugs: 1 new.']);
    const name = project.news()[0]?.name;
    expect(project.news()).toMatchObject([{ firstSeen: { commit: bad }, lastWithout: { commit: good } }]);
    expect(project.read('results/latest/summary.md')).toMatch(/^## Bugs: 1 new\n.*loses power.*git bisect run/s);
    expect(project.read('results/latest/junit.xml')).toMatch(new RegExp(`name="bug ${name}".*\\s+<failure`));

    expect(await night(project, 3)).toEqual([1, 'Bugs: 1 open.']);

    project.write(`bugs/${name}/reason.txt`, 'We sync from the next release on.');
    project.commit();
    expect(await night(project, 4)).toEqual([0, 'Bugs: 1 fixed.']);

    project.commit('UNSYNCED');
    expect(await night(project, 5)).toEqual([1, 'Bugs: 1 returned.']);

    project.write(`bugs/${name}/reason.txt`, 'Syncs were too slow.');
    project.commit('UNSYNCED', 'CARELESS');
    // Without the list, so few runs seldom fail a write. If values repeat, a lost write can look like a stale read.
    const failingWrites = `${LIMITS} --nemesis disk:kind=write-error,power,kill --workload register:values=unique`;
    expect(await night(project, 6, 3, failingWrites)).toEqual([1, 'Bugs: 1 new, 1 open (1 accepted).']);
    expect(project.news().map(({ schedules }) => schedules[0]?.shows)).toMatchObject([
      { rule: 'lost-write', needs: ['disk-error'] },
      { rule: 'lost-write', needs: ['power'] },
    ]);
    expect(project.news()[1]?.name).toBe(name);
  });

  it('prints the command with which git finds the commit', async () => {
    const project = new StoreProject(temporaryFolder());
    project.commit();
    await night(project, 1);
    project.commit();
    const guilty = project.commit('UNSYNCED');
    project.commit('UNSYNCED');
    await night(project, 2);
    const { bisect = '' } = project.news()[0] ?? {};
    // Like `npx --no` without Assay, `false` exits with 1.
    const uninstalled = await project.shell(bisect.replace('make', 'true').replaceAll('npx --no assay', 'false'));
    expect([uninstalled.exitCode !== 0, uninstalled.stdout.includes('first bad commit')]).toEqual([true, false]);
    expect((await project.shell(bisect.replace('make', 'sh build'))).stdout).toContain(
      `${guilty} is the first bad commit`,
    );
  });

  it('is replayed without a change, and an accepted bug fails neither that nor a night', async () => {
    const project = await afterFirstNight();
    const { name, runId } = project.news()[0] ?? {};
    const again = await quickAssay(project.folder, ['replay', 'results/latest']);
    expect(again).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(`Replaying ${runId}`) });
    expect(await outcome(project, 'replay bugs')).toEqual([1, 'Bugs: 1 open.']);
    expect(project.read('results/latest/junit.xml')).toContain('tests="1" failures="1"');

    project.write(`bugs/${name}/reason.txt`, 'Later.');
    expect(await outcome(project, 'replay bugs')).toEqual([0, 'Bugs: 1 open (1 accepted).']);
    expect(await night(project, 6, 3)).toEqual([0, 'Bugs: 1 open (1 accepted).']);
    expect(project.read('results/latest/junit.xml')).not.toMatch(/<(failure|error)/);
    await outcome(project, 'serve --static');
    expect(project.read('results/index.html')).toMatch(
      /Bugs of store: 1 open.*>N<.*>o<.*Operations.*except for known/s,
    );
    expect(project.read('results/index.html')).not.toContain('data-delete="');

    const entry = project.read(`bugs/${name}/bug.json`);
    project.commit();
    expect(await outcome(project, 'replay bugs')).toEqual([0, 'Bugs: 1 fixed.']);
    expect(project.read(`bugs/${name}/bug.json`)).toBe(entry);
  });

  it('is updated by the script of the Kubernetes job when its last shard has ended', async () => {
    const project = new StoreProject(temporaryFolder());
    project.commit('UNSYNCED');
    const job = parse(readFileSync(join(PACKAGE_ROOT, 'docker/ci/kubernetes-job.yaml'), 'utf8'));
    const [template] = job.spec.template.spec.containers[0].args;
    const script = template.replace('NAME', 'store').replace('--budget 30m', `--runs 2 ${LIMITS}`);
    const pod = (index: string) =>
      project.shell(script, { JOB: 'one', VOLUME: '.', PARTS: '2', CORES: '1', JOB_COMPLETION_INDEX: index });
    expect((await pod('0')).exitCode).toBe(0);
    expect(existsSync(join(project.folder, 'bugs'))).toBe(false);
    expect(await pod('1')).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('the folder was lost') });
    expect(project.read('one/bugs/nights.json')).toBe(project.read('bugs/nights.json'));
    const news = project.news('one/results');
    expect(news).toMatchObject([{ state: 'new' }]);
    expect(readdirSync(join(project.folder, 'one/results/archives'))).toEqual([`${news[0]?.name}.tar.gz`]);
    expect(await outcome(project, 'merge one/parts')).toEqual([1, 'Bugs: 1 new.']);
    expect(JSON.parse(project.read('bugs/nights.json')).nights).toHaveLength(1);
    const history = JSON.parse(project.read('bugs/nights.json'));
    history.nights.push({ ...history.nights[0], at: new Date().toISOString() });
    project.write('bugs/nights.json', JSON.stringify(history));
    expect((await quickAssay(project.folder, ['merge', 'one/parts'])).stderr).toContain(
      'was already updated by the later campaign',
    );
  });
});
