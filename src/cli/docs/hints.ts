import type { CheckResult } from '../../core/contracts/checker.js';
import type { ErrorCode } from '../../core/kernel/errors.js';
import { findTopics, readManual } from './manual.js';

/** Errors that get no pointer to the manual, because their message already names the choices or `--help`. */
const SELF_EXPLAINING: readonly ErrorCode[] = ['bad-argument', 'bad-option', 'unknown-name', 'not-found'];

/** The line that points from an error to its entry in the manual. */
export function docsHintForError(code: ErrorCode): string | undefined {
  return SELF_EXPLAINING.includes(code) ? undefined : pointer([code]);
}

/** The line that points from the checks that did not pass to their entries in the manual. */
export function docsHintForChecks(checks: readonly Pick<CheckResult, 'checker' | 'verdict'>[]): string | undefined {
  const invalid = checks.filter(({ verdict }) => verdict === 'invalid');
  const failed = invalid.length > 0 ? invalid : checks.filter(({ verdict }) => verdict === 'unknown');
  return docsHintForCheckers(failed.map(({ checker }) => checker));
}

/** Like {@link docsHintForChecks}, for names of checkers. A user's own checkers have no entry. */
export function docsHintForCheckers(checkers: readonly string[]): string | undefined {
  if (checkers.length === 0) return undefined;
  const manual = readManual();
  const names = [...new Set(checkers)].filter((name) => findTopics(manual, name).length > 0);
  return names.length > 0 ? pointer(names) : undefined;
}

function pointer(topics: readonly string[]): string {
  return `Explain: npx --no assay docs ${topics.join(' ')}`;
}
