import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { RunRecord } from '../../src/results/store/run-record.js';
import { compileTo } from '../support/compile.js';
import { NATIVE_GUESTS } from '../support/linux-guests.js';
import { lacksSupervisor } from '../support/native.js';
import { nightly } from '../support/nightly.js';
import { PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

/** A user's project with the server of test/guests/native/dies, optimized and without frame pointers. */
function newProject() {
  const folder = temporaryFolder();
  cpSync(join(PACKAGE_ROOT, NATIVE_GUESTS, 'dies'), folder, { recursive: true });
  return {
    path: (...names: string[]) => join(folder, ...names),
    async build(how: string): Promise<void> {
      const args = ['-g', '-O2', '-Wall', '-Werror', `-DHOW="${how}"`, 'dies.c'];
      rmSync(join(folder, 'dies'), { force: true });
      await compileTo(join(folder, 'dies'), { compiler: 'cc', args, folder: 'native/dies' });
    },
    /** The exit code, and then the output in one line. */
    async assay(line: string): Promise<string> {
      const { exitCode, stdout, stderr } = await quickAssay(folder, line.split(' '));
      return `${exitCode}: ${stdout} ${stderr}`.replace(/\s+/g, ' ');
    },
  };
}

const RUN = 'run dies --workload counter --rate 20 --seed 1 --recovery 2s';
const HUNT = 'hunt dies --workload counter --nemesis none --runs 1 --bugs bugs --jobs 1 --fail-fast --seed';

describe.skipIf(await lacksSupervisor())('a crash without a panic', () => {
  it.each([
    ['asserts-1', /^apply: !IS\("asserts-1"\) \|\| updates < 3$/],
    ['exits-1', /^leave from apply: exit code 1$/],
    ['exits-2', /^leave from commit: exit code 1$/],
    ['aborts', /^apply from main: SIGABRT$/],
    ['checks', /^check_committed from commit from main: SIGABRT$/],
    ['faults-2', /^commit: SIGSEGV$/],
    ['returns-1', /^an unknown cause \(exit code 1\)$/],
  ])('that %s is named %s', async (how, name) => {
    const project = newProject();
    await project.build(how);
    expect(await project.assay(`${RUN} --nemesis none --time-limit 1s`)).toMatch(/^1: /);
    const { checks } = JSON.parse(readFileSync(project.path('results/latest/run.json'), 'utf8')) as RunRecord;
    expect(checks[0]?.anomalies[0]?.place).toMatch(name);
  });

  async function withAccepted(how: string) {
    const project = newProject();
    await project.build(how);
    expect(await project.assay(`${HUNT} 1`)).toMatch(/^1: Bugs: 1 new/);
    const bug = readdirSync(project.path('bugs')).find((name) => !name.endsWith('.json')) ?? '';
    writeFileSync(project.path('bugs', bug, 'reason.txt'), 'Later.');
    expect(await project.assay('replay bugs')).toMatch(/^0: /);
    return project;
  }

  nightly(it)('does not cover another assertion if it is accepted', async () => {
    const project = await withAccepted('asserts-1');
    await project.build('asserts-2');
    expect(await project.assay('replay bugs')).toMatch(/^1: .*updates > 3/);
  });

  it('stays accepted under a name with offsets, as earlier releases wrote it', async () => {
    const project = await withAccepted('aborts');
    const textOf = (...names: string[]) => readFileSync(project.path(...names), 'utf8');
    const runs = readdirSync(project.path('results')).filter((name) => name.includes('-dies-sim-'));
    const [former] =
      /apply\S*\+0x\w+ from main\+0x\w+: SIGABRT/.exec(textOf('results', `${runs[0]}`, 'run.json')) ?? [];
    expect(former).toBeDefined();
    for (const file of readdirSync(project.path('bugs'), { recursive: true, encoding: 'utf8' }))
      if (file.endsWith('.json'))
        writeFileSync(
          project.path('bugs', file),
          textOf('bugs', file).replaceAll('apply from main: SIGABRT', `${former}`),
        );
    expect(await project.assay('replay bugs')).toMatch(/^0: .*An older version of Assay named this bug/);
  });

  it('covers no crash of another run if it is accepted, and its cause is unknown', async () => {
    const project = await withAccepted('returns-1');
    expect(await project.assay(`${HUNT} 2`)).toMatch(/^1: Bugs: 1 new.*Assay cannot tell the cause/);
  });

  it('is allowed on a stalled disk if the adapter says so, and the node comes back', async () => {
    const project = newProject();
    await project.build('watches');
    const run = `${RUN} --nemesis disk:kind=slow,delay=300ms,interval=1s,duration=1s --time-limit 6s`;
    expect(await project.assay(run)).toMatch(/^1: .*add the line .* `diskStallLines`/);
    const adapter = readFileSync(project.path('systems/dies.ts'), 'utf8');
    const declared = adapter.replace('leaderless: true', "leaderless: true, diskStallLines: ['disk stall']");
    writeFileSync(project.path('systems/allowed.ts'), declared.replace("name: 'dies'", "name: 'allowed'"));
    expect(await project.assay(`${run.replace('dies', 'allowed')} --verbose`)).toMatch(
      /^0: .* stops or panics on a stalled disk/,
    );
  });
});
