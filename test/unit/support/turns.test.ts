import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { describe, expect, it } from 'vitest';
import { changedTests, turnOfCommit } from '../../../.tooling/turn.mjs';
import { PACKAGE_ROOT, temporaryFolder } from '../../support/program.js';
import { inTurn, restInTurn } from '../../support/turns.js';

const TURNS = [...'0123456789'];

/** The titles of the tests that run, and of those that are skipped, if it is this turn. */
function defined(turn: string, always?: number): { run: string[]; skipped: string[] } {
  const [run, skipped]: [string[], string[]] = [[], []];
  const into = (titles: string[]) => {
    const each = (cases: readonly number[]) => (title: string) => void titles.push(title.replace('%d', `${cases}`));
    return Object.assign((title: string) => void titles.push(title), { each, for: each });
  };
  const plain = Object.assign(into(run), { skip: into(skipped) });
  if (always !== undefined) {
    restInTurn(plain, always, turn).for(TURNS.map(Number))('case %d');
    return { run, skipped };
  }
  const test = inTurn(plain, turn);
  for (const title of ['one', 'two', 'three']) test(title);
  test.each(Array.from({ length: 20 }, (_, index) => index))('case %d');
  return { run, skipped };
}

function repository(): { folder: string; git: (...args: string[]) => string } {
  const folder = temporaryFolder();
  const settings = ['-c', 'user.name=a', '-c', 'user.email=a@example.com', '-c', 'commit.gpgsign=false'];
  const git = (...args: string[]) => execaSync('git', [...settings, ...args], { cwd: folder }).stdout;
  git('init');
  return { folder, git };
}

describe('tests that take turns', () => {
  it('run once in ten turns, are skipped in the others, and name their turn', () => {
    const all = defined('all').run;
    expect(all).toHaveLength(23);
    expect(TURNS.flatMap((turn) => defined(turn).run).sort()).toEqual(all.toSorted());
    for (const turn of TURNS) {
      const { run, skipped } = defined(turn);
      expect(run.length + skipped.length).toBe(23);
      expect(run.filter((title) => title.startsWith('case'))).toHaveLength(2);
      expect(run).toEqual(all.filter((title) => title.endsWith(`[turn ${turn}]`)));
    }
  });

  it('may follow cases that run at every commit', () => {
    const runs = TURNS.map((turn) => defined(turn, 2).run);
    for (const run of runs) expect(run[0]).toBe('case 0,1');
    expect(runs.flatMap((run) => run.slice(1)).sort()).toEqual(defined('all', 2).run.slice(1));
    expect(defined('all', 2).run).toHaveLength(9);
  });

  it("have all turns in ten commits, and in a shallow clone the turn of CI's run number, or else of the hash", () => {
    const { folder, git } = repository();
    const turns = TURNS.map((message) => {
      git('commit', '--allow-empty', '-m', message);
      return turnOfCommit(folder, '', { GITHUB_RUN_NUMBER: '7' });
    });
    expect(turns.sort()).toEqual(TURNS);
    git('clone', '--depth', '1', `file://${folder}`, 'shallow');
    const shallow = (environment: NodeJS.ProcessEnv) => turnOfCommit(join(folder, 'shallow'), '', environment);
    expect(TURNS.map((turn) => shallow({ GITHUB_RUN_NUMBER: `41${turn}` }))).toEqual(TURNS);
    expect(shallow({ CI_PIPELINE_IID: '23' })).toBe('3');
    const hash = Number.parseInt(git('rev-parse', 'HEAD').slice(0, 8), 16);
    expect(shallow({ BUILD_NUMBER: 'v1.2' })).toBe(String(hash % 10));
    expect(changedTests(join(folder, 'shallow'))).toEqual({ files: [], knowsParent: false });
  });

  inTurn(it)('all run in the files that the commit or the working tree changes', () => {
    const { folder, git } = repository();
    const support = (name: string) => JSON.stringify(join(PACKAGE_ROOT, 'test/support', name));
    const save = (name: string, title: string) =>
      writeFileSync(
        join(folder, `test/deep/${name}.test.ts`),
        `import { inTurn } from ${support('turns.ts')}; inTurn(it).each([${TURNS}])('${title} %d', () => {});`,
      );
    mkdirSync(join(folder, 'test/deep'), { recursive: true });
    for (const name of ['same', 'committed', 'edited']) save(name, 'old');
    git('add', '.');
    git('commit', '-m', 'first');
    save('committed', 'new');
    git('commit', '-am', 'second');
    for (const name of ['edited', 'untracked']) save(name, 'new');
    writeFileSync(
      join(folder, 'vitest.config.mjs'),
      `export default { test: { globals: true, isolate: false, maxWorkers: 1,
        globalSetup: [${support('announce-turn.ts')}], setupFiles: [${support('turn-of-file.ts')}] } };`,
    );
    const vitest = join(PACKAGE_ROOT, 'node_modules/vitest/vitest.mjs');
    const { stdout } = execaSync(process.execPath, [vitest, 'run'], { cwd: folder, env: { ASSAY_TURN: '4' } });
    expect(stdout).toContain('31 passed | 9 skipped');
    expect(stdout).toMatch(/These files changed.*committed.*edited.*untracked/);
  });

  it('refuse a turn that does not exist', () => {
    expect(() => turnOfCommit('.', '10')).toThrow('ASSAY_TURN is "10". Set it to a number from 0 to 9, or to "all".');
  });
});
