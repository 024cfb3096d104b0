import { join } from 'node:path';
import { execaSync } from 'execa';
import { describe, expect, it } from 'vitest';
import { turnOfCommit } from '../../../.tooling/turn.mjs';
import { temporaryFolder } from '../../support/program.js';
import { inTurn, restInTurn } from '../../support/turns.js';

const TURNS = [...'0123456789'];

/** The titles of the tests that run, and of those that are skipped, if it is this turn. */
function defined(turn: string, always?: number): { run: string[]; skipped: string[] } {
  const [run, skipped]: [string[], string[]] = [[], []];
  const into = (titles: string[]) =>
    Object.assign((title: string) => void titles.push(title), {
      each: (cases: readonly number[]) => (title: string) => void titles.push(title.replace('%d', `${cases}`)),
    });
  const plain = Object.assign(into(run), { skip: into(skipped) });
  if (always !== undefined) {
    restInTurn(plain, always, turn).each(TURNS.map(Number))('case %d');
    return { run, skipped };
  }
  const test = inTurn(plain, turn);
  for (const title of ['one', 'two', 'three']) test(title);
  test.each(Array.from({ length: 20 }, (_, index) => index))('case %d');
  return { run, skipped };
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

  it('have all turns in ten commits, and in a shallow clone the turn of the hash', () => {
    const folder = temporaryFolder();
    const git = (...args: string[]) =>
      execaSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.com', '-c', 'commit.gpgsign=false', ...args], {
        cwd: folder,
      }).stdout;
    git('init');
    const turns = TURNS.map((message) => {
      git('commit', '--allow-empty', '-m', message);
      return turnOfCommit(folder, '');
    });
    expect(turns.sort()).toEqual(TURNS);
    git('clone', '--depth', '1', `file://${folder}`, 'shallow');
    const hash = Number.parseInt(git('rev-parse', 'HEAD').slice(0, 8), 16);
    expect(turnOfCommit(join(folder, 'shallow'), '')).toBe(String(hash % 10));
  });

  it('refuse a turn that does not exist', () => {
    expect(() => turnOfCommit('.', '10')).toThrow('ASSAY_TURN is "10". Set it to a number from 0 to 9, or to "all".');
  });
});
