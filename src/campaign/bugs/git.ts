import { execFileSync } from 'node:child_process';
import { shellQuote } from '../../core/kernel/quote.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import type { BugUpdate } from '../../results/store/bugs.js';
import { shortCommit } from '../../results/words/describe-bugs.js';
import type { SystemOptions } from '../changed/given-options.js';
import { canProveFix } from './rates.js';

/** The commit of the working folder. An image or a job of CI may have no repository, but a variable. */
export function currentCommit(): string | undefined {
  const { ASSAY_COMMIT, GITHUB_SHA, CI_COMMIT_SHA } = process.env;
  const isCommit = (commit = ''): boolean => /^[\da-f]{7,64}$/.test(commit);
  return isCommit(ASSAY_COMMIT) ? ASSAY_COMMIT : [git('rev-parse', 'HEAD'), GITHUB_SHA, CI_COMMIT_SHA].find(isCommit);
}

/**
 * The command with which git finds the commit that brought a bug. Undefined if no commit without it is known, or none could be called good.
 *
 * @param replay the command that plays the bug
 */
export function bisectCommand(
  { lastSeen, lastWithout, schedules }: BugUpdate,
  replay: string,
  options: SystemOptions,
): string | undefined {
  if (!lastSeen.commit || !lastWithout?.commit || !schedules.some(canProveFix)) return undefined;
  const program = options.source ?? options.bin;
  const needsNoBuild = typeof program === 'string' && git('ls-files', '--', program);
  // Without Assay, `npx --no` exits with 1, which git takes for a bad commit. 255 ends the search.
  const steps = [
    ...(needsNoBuild ? [] : ['make || exit 125']),
    'npx --no assay docs >/dev/null || exit 255',
    `${replay} --bisect`,
  ];
  const test = `sh -c ${shellQuote(steps.join('; '))}`;
  return `git bisect start ${shortCommit(lastSeen.commit)} ${shortCommit(lastWithout.commit)} && git bisect run ${test}`;
}

function git(...words: readonly string[]): string | undefined {
  return tryOrUndefined(() =>
    execFileSync('git', words, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }).trim(),
  );
}
