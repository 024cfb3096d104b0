// Which of the costly tests a commit runs: a tenth of all, and those in the files that it changes.
import { spawnSync } from 'node:child_process';

export const TURNS = 10;

/** The variables in which GitHub, GitLab, Buildkite, CircleCI and Jenkins count their runs. */
const RUN_NUMBERS = [
  'GITHUB_RUN_NUMBER',
  'CI_PIPELINE_IID',
  'BUILDKITE_BUILD_NUMBER',
  'CIRCLE_BUILD_NUM',
  'BUILD_NUMBER',
];

/** The turn of this test run. `npm test` and `.ci/run` set that of their commit. Other commands run `all`. */
export function currentTurn() {
  return process.env.ASSAY_TURN || 'all';
}

/**
 * The turn that `ASSAY_TURN` names (0 to 9, or `all`), or else that of the checked-out commit. A commit has the turn after
 * its parent's, so any ten in a row run everything. A shallow clone cannot count commits, and takes CI's run number.
 * The hash is the last resort, because ten hashes miss a third of the turns.
 * @returns {string}
 */
export function turnOfCommit(folder = '.', named = process.env.ASSAY_TURN, environment = process.env) {
  if (named) {
    if (/^(\d|all)$/.test(named)) return named;
    throw new Error(`ASSAY_TURN is "${named}". Set it to a number from 0 to ${TURNS - 1}, or to "all".`);
  }
  if (git(folder, 'rev-parse', '--is-shallow-repository') !== 'true')
    return String(Number(git(folder, 'rev-list', '--count', '--first-parent', 'HEAD')) % TURNS);
  const runNumber = RUN_NUMBERS.map((name) => environment[name] ?? '').find((value) => /^\d+$/.test(value));
  return String(Number(runNumber ?? `0x${git(folder, 'rev-parse', 'HEAD').slice(0, 8)}`) % TURNS);
}

/**
 * The test files that the checked-out commit or the working tree changes, by their paths from the top. A clone of depth
 * 1 lacks the commit's parent, and so knows only the changes of the working tree.
 * @returns {{ files: string[], knowsParent: boolean }}
 */
export function changedTests(folder = '.') {
  const parent = git(folder, 'rev-parse', '--quiet', '--verify', 'HEAD^');
  const lists = [
    ['diff', '--name-only', '--relative', '--diff-filter=d', parent || 'HEAD'],
    ['ls-files', '--others', '--exclude-standard'],
  ].map((command) => git(folder, ...command, '-z', '--', 'test/*.test.ts'));
  return { files: lists.flatMap((list) => list.split('\0')).filter(Boolean), knowsParent: parent !== '' };
}

function git(folder, ...args) {
  return spawnSync('git', args, { cwd: folder, encoding: 'utf8' }).stdout?.trim() ?? '';
}
