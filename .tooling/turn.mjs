// Which tenth of the costly tests a commit runs.
import { spawnSync } from 'node:child_process';

export const TURNS = 10;

/** The turn of this test run. `npm test` and `.ci/run` set that of their commit. Other commands run `all`. */
export function currentTurn() {
  return process.env.ASSAY_TURN || 'all';
}

/**
 * The turn that `ASSAY_TURN` names (0 to 9, or `all`), or else that of the checked-out commit. A commit has the turn after
 * its parent's, so any ten in a row run everything; ten drawn from their hashes would miss a third. A shallow clone
 * knows no parents, and draws from the hash.
 * @returns {string}
 */
export function turnOfCommit(folder = '.', named = process.env.ASSAY_TURN) {
  if (named) {
    if (/^(\d|all)$/.test(named)) return named;
    throw new Error(`ASSAY_TURN is "${named}". Set it to a number from 0 to ${TURNS - 1}, or to "all".`);
  }
  const git = (...args) => spawnSync('git', args, { cwd: folder, encoding: 'utf8' }).stdout?.trim() ?? '';
  const number =
    git('rev-parse', '--is-shallow-repository') === 'true'
      ? Number.parseInt(git('rev-parse', 'HEAD').slice(0, 8), 16)
      : Number(git('rev-list', '--count', '--first-parent', 'HEAD'));
  return String(number % TURNS);
}
