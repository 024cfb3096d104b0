import { cpSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { compileTo } from '../support/compile.js';
import { NATIVE_GUESTS } from '../support/linux-guests.js';
import { buildFolder, lacksSupervisor } from '../support/native.js';
import { PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

/** A user's project with the store of test/guests/native/fixes. */
class Project {
  constructor(
    readonly folder: string,
    from = join(PACKAGE_ROOT, NATIVE_GUESTS, 'fixes'),
  ) {
    cpSync(from, folder, { recursive: true, verbatimSymlinks: true });
  }

  copy(): Project {
    return new Project(temporaryFolder(), this.folder);
  }

  async build(macros: readonly string[], file = 'store', flags: readonly string[] = []): Promise<void> {
    const args = ['-g', '-pthread', '-Wall', '-Werror', ...flags, ...macros.map((macro) => `-D${macro}`), 'store.c'];
    rmSync(this.path(file), { force: true });
    await compileTo(this.path(file), { compiler: 'cc', args, folder: 'native/fixes' });
  }

  /** The exit code, and then the output in one line. */
  async assay(line: string): Promise<string> {
    const { exitCode, stdout, stderr } = await quickAssay(this.folder, line.split(' '));
    return `${exitCode}: ${stdout} ${stderr}`.replace(/\s+/g, ' ');
  }

  editAdapter(before: string, after: string): void {
    const file = this.path('systems/store.ts');
    writeFileSync(file, readFileSync(file, 'utf8').replace(before, after));
  }

  get bug(): string {
    return readdirSync(this.path('bugs')).find((name) => !name.endsWith('.json')) ?? '';
  }

  get schedule(): string {
    const folder = join('bugs', this.bug);
    return join(folder, readdirSync(this.path(folder)).find((name) => name.endsWith('.schedule.json')) ?? '');
  }

  path(...names: string[]): string {
    return join(this.folder, ...names);
  }
}

const NIGHT = '--bugs bugs --seed 1 --jobs 1 --fail-fast';
const isSkipped = await lacksSupervisor();

describe.skipIf(isSkipped)('a broken assertion', () => {
  const found = new Project(buildFolder());
  const night = `${NIGHT} --nemesis none --runs 1`;
  const prove = (project: Project, flags = '') =>
    project.assay(`prove-fix ${project.schedule} --seed 1 --jobs 1${flags}`);

  beforeAll(async () => {
    await found.build(['OVERFLOWS']);
    expect(await found.assay(`hunt store ${night}`)).toMatch(/^1: Bugs: 1 new/);
  });

  describe('that another simulator has stored', () => {
    function older(): Project {
      const project = found.copy();
      const file = project.path(project.schedule);
      const text = readFileSync(file, 'utf8').replace(/("revision": ?)\d+/g, (_, name) => `${name}31`);
      writeFileSync(file, text.replace('"format": 2,', '"format": 1, "thrifty": true, "pinsHost": true,'));
      return project;
    }

    it('is never called fixed, and the output says why', async () => {
      const project = older();
      await project.build([]);
      writeFileSync(project.path('bugs', project.bug, 'fix.txt'), 'The queue has a limit.');
      const unknown = /^2: .*Assay has changed.*replay it with the build that had the bug/;
      expect(await project.assay(`replay ${project.schedule} --times 3 --confirm-fix`)).toMatch(unknown);
      expect(await project.assay('replay latest --times 1')).toMatch(unknown);
      expect(await prove(project, ' --failure-rate 90% --runs 2 --confirm-fix')).toMatch(unknown);
      expect(await project.assay('replay bugs')).toMatch(unknown);
    });

    it('is migrated beside its original, and can then be shown to be fixed', async () => {
      const project = older();
      const original = project.path(project.schedule);
      const text = readFileSync(original, 'utf8');
      expect(await project.assay('replay bugs')).toMatch(/^1: Bugs: 1 open, 1 schedule migrated/);
      expect(readdirSync(project.path('bugs', project.bug))).toHaveLength(3);
      expect(await project.assay(`hunt store ${night}`)).not.toContain('migrated');
      await project.build([]);
      expect(await project.assay(`hunt store ${night}`)).toMatch(/Bugs: 1 fixed/);
      expect(readFileSync(original, 'utf8')).toBe(text);
    });

    it('is migrated by a night', async () => {
      const project = older();
      expect(await project.assay(`hunt store ${night}`)).toMatch(/^1: Bugs: 1 open, 1 schedule migrated/);
      const { schedules } = JSON.parse(readFileSync(project.path('bugs', project.bug, 'bug.json'), 'utf8'));
      expect(await project.assay(`replay bugs/${project.bug}/${schedules[0].migrated}`)).toMatch(
        /^1: (?!.*has changed)/,
      );
    });

    it('is proved gone if the old program fails on this simulator', async () => {
      const project = older();
      await project.build([], 'fixed');
      expect(await prove(project, ' --bin ./fixed')).toMatch(/^0: .*is gone/);
    });
  });

  it('is gone when a tenth of its old rate is ruled out', async () => {
    const project = found.copy();
    await project.build([], 'fixed');
    const proof = await prove(project, ' --bin ./fixed');
    expect(proof).toMatch(/44 attempts must reach the situation that triggered the bug, without failing/);
    expect(proof).toContain('Before the change, the failure occurred in');
    expect(proof).toMatch(
      /^0: .* is gone\. 44 attempts .* less than 10 % of such attempts\. That rules out a tenth .* since the failure: the program\./,
    );
  });

  it('is still there if it has only become five times rarer', async () => {
    const project = found.copy();
    await project.build(['OVERFLOWS', 'RARELY'], 'fixed');
    expect(await prove(project, ' --bin ./fixed')).toMatch(/^1: .* is still there/);
  });

  it('is undecided in every command if the build lacks its assertions', async () => {
    const project = found.copy();
    expect(await project.assay('run store --nemesis none --time-limit 1s --rate 20 --seed 1')).toMatch(/^1/);
    await project.build(['OVERFLOWS', 'NO_ASSERTIONS']);
    const unknown = /^2: .*the assertion "the count fits" was never evaluated/;
    expect(await project.assay('prove-fix latest --seed 1 --jobs 1')).toMatch(unknown);
    expect(await prove(project)).toMatch(unknown);
    expect(await project.assay(`replay ${project.schedule}`)).toMatch(unknown);
    expect(await project.assay('replay bugs')).toMatch(unknown);
  });

  // With one of the two, the replay itself passes, and only another timing crashes.
  it.each([0, 1])('fails its replay if the fix crashes with some timings (%i)', async (half) => {
    const project = found.copy();
    await project.build([`CRASHES=${half}`], 'fixed');
    expect(await project.assay(`replay ${project.schedule} --bin ./fixed --times 12`)).toMatch(/^1: .*SIGSEGV/);
  });

  it('is fixed by a change of the adapter only if the user confirms that', async () => {
    const project = found.copy();
    project.editAdapter(' --count', '');
    const unknown =
      /^2: .*only the configuration has changed.*command line \(now without `--count`\)\. The program is the same/;
    expect(await prove(project, ' --failure-rate 90% --runs 2')).toMatch(unknown);
    expect(await prove(project, ' --failure-rate 90% --runs 2 --confirm-fix')).toMatch(
      /^0: .* no longer occurs at its old rate/,
    );
    expect(await project.assay('replay bugs')).toMatch(unknown);
    expect(await project.assay(`replay ${project.schedule}`)).toMatch(
      /^2: .*only the configuration.*add --confirm-fix/,
    );
    expect(await project.assay(`replay ${project.schedule} --confirm-fix`)).toMatch(/^0/);
    writeFileSync(project.path('bugs', project.bug, 'fix.txt'), 'Nobody may use --count.');
    expect(await project.assay('replay bugs')).toMatch(/^0: Bugs: 1 fixed/);
  });

  it('is found in a subfolder, and is said to be missing if it is moved elsewhere', async () => {
    const project = found.copy();
    const { bug } = project;
    mkdirSync(project.path('bugs/disk'));
    renameSync(project.path('bugs', bug), project.path('bugs/disk', bug));
    expect(await project.assay(`hunt store ${night}`)).toMatch(
      new RegExp(`^1: Bugs: 1 open.* replay bugs/disk/${bug}`),
    );
    expect(await project.assay('replay bugs')).toMatch(/^1: Bugs: 1 open\./);
    expect(await project.assay(`replay bugs/disk/${bug}`)).toMatch(/^1: Bugs: 1 open\./);
    renameSync(project.path('bugs/disk'), project.path('disk'));
    expect(await project.assay('replay bugs')).toMatch(new RegExp(`Bugs: 1 missing.* not replayed: ${bug}`));
  });

  it('stays with an adapter that gives its former name', async () => {
    const [silent, renamed] = [found.copy(), found.copy()];
    silent.editAdapter("name: 'store'", "name: 'shop'");
    for (const line of ['replay bugs', `hunt shop ${night}`])
      expect(await silent.assay(line)).toMatch(/^254: .*add `formerNames: \['store'\]`/);
    renamed.editAdapter("name: 'store'", "name: 'shop', formerNames: ['store']");
    for (const line of ['replay bugs', `hunt shop ${night}`])
      expect(await renamed.assay(line)).toMatch(/^1: Bugs: 1 open/);
    expect(await renamed.assay(`replay ${renamed.schedule}`)).toMatch(/^1: .*Running shop/);
  });
});

describe.skipIf(isSkipped)('a race between two locks', () => {
  const found = new Project(buildFolder());
  const night = `hunt store ${NIGHT} --workload register:keys=1 --nemesis stall:at=compare_and_set#lock2 --runs 6`;

  beforeAll(async () => {
    await found.build(['RACES', 'NO_ASSERTIONS']);
    expect(await found.assay(night)).toMatch(/^1: Bugs: 1 new.*takes lock 2 in `compare_and_set`/);
  });

  it('is fixed by removing a lock, and returns with the old build', async () => {
    const project = found.copy();
    const later = `hunt store ${NIGHT} --nemesis none --runs 1`;
    await project.build(['NO_ASSERTIONS']);
    expect(await project.assay(later)).toMatch(/^0: Bugs: 1 fixed.*no longer reaches `compare_and_set#lock2`/);
    expect(await project.assay('replay bugs')).toMatch(/^0: Bugs: 1 still fixed/);
    await project.build(['RACES', 'NO_ASSERTIONS']);
    expect(await project.assay(later)).toMatch(/^1: Bugs: 1 returned/);
  });

  it('is still found by every command when its function is renamed', async () => {
    const project = found.copy();
    await project.build(['RACES', 'NO_ASSERTIONS', 'compare_and_set=exchange']);
    expect(await project.assay('replay bugs')).toMatch(/^1: Bugs: 1 open/);
    expect(await project.assay(`replay ${project.schedule}`)).toMatch(/^1: .*takes lock 2 in `exchange`/);
    expect(await project.assay(`prove-fix ${project.schedule} --seed 1 --jobs 1`)).toMatch(/^1: .* is still there/);
  });
});

it.skipIf(isSkipped)("a sanitizer's report is fixed only by a build that still has the sanitizer", async () => {
  const project = new Project(temporaryFolder());
  await project.build(['SHIFTS'], 'store', ['-fsanitize=undefined']);
  expect(await project.assay(`hunt store ${NIGHT} --nemesis none --runs 1`)).toMatch(/^1: Bugs: 1 new/);
  await project.build(['SHIFTS']);
  expect(await project.assay('replay bugs')).toMatch(/^2: .*this build lacks UndefinedBehaviorSanitizer/);
  await project.build([], 'store', ['-fsanitize=undefined']);
  expect(await project.assay('replay bugs')).toMatch(/^0: Bugs: 1 fixed/);
});

it.skipIf(isSkipped)('an accepted `assert` does not cover another one of its file', async () => {
  const project = new Project(temporaryFolder());
  const hunt = `hunt store ${NIGHT} --nemesis none --runs 1`;
  await project.build(['ABORTS=1']);
  expect(await project.assay(hunt)).toMatch(/^1: Bugs: 1 new/);
  writeFileSync(project.path('bugs', project.bug, 'reason.txt'), 'Later.');
  expect(await project.assay('replay bugs')).toMatch(/^0: /);
  await project.build(['ABORTS=2']);
  expect(await project.assay('replay bugs')).toMatch(/^1: .*\|\| updates/);
  expect(await project.assay(hunt)).toMatch(/^1: Bugs: 1 new/);
});
