import type { DoubtReason, Verdict } from '../core/contracts/checker.js';
import { AssayError, isWrongInput } from '../core/kernel/errors.js';
import type { CampaignRecord } from '../results/store/campaign-record.js';
import { verdictForCi } from '../results/verdict/known.js';

/** Exit codes of `assay`: one for each verdict, and two for commands that end without one. */
export const EXIT = {
  valid: 0,
  invalid: 1,
  unknown: 2,
  badArguments: 254,
  harnessFailure: 255,
} as const satisfies Record<Verdict | 'badArguments' | 'harnessFailure', number>;

/** With this code of `replay --bisect`, git skips the commit. */
export const BISECT_SKIP = 125;

export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

export const EXIT_MEANINGS: Readonly<Record<keyof typeof EXIT, string>> = {
  valid: 'valid: no violation was found, and the evidence is sufficient',
  invalid: 'invalid: a violation was found',
  unknown: 'unknown: too little evidence, or a checker ran out of time',
  badArguments: 'wrong command line, option, file or plugin',
  harnessFailure: 'Assay or its environment failed, or the run was interrupted',
};

/** The exit codes as `assay --help` lists them. */
export function exitCodesHelp(): string {
  const names = Object.keys(EXIT) as (keyof typeof EXIT)[];
  return ['Exit codes:', ...names.map((name) => `  ${String(EXIT[name]).padEnd(4)} ${EXIT_MEANINGS[name]}`)].join('\n');
}

/** The exit code of an error that leaves no run to judge. Before a run, a plugin, a spinning guest or a backend's limit is wrong input too. */
export function exitCodeOfError(error: unknown): ExitCode {
  const isUsers =
    error instanceof AssayError && (isWrongInput(error) || ['plugin', 'spun', 'unsupported'].includes(error.code));
  return isUsers ? EXIT.badArguments : EXIT.harnessFailure;
}

/**
 * The exit code of a run. A violation takes precedence over wrong input or a harness failure, and those over the other
 * verdicts. A spinning guest is not a harness failure.
 */
export function exitCodeOfRun(run: {
  readonly verdict: Verdict;
  readonly error?: { readonly code: string } | undefined;
  readonly checks?: readonly { readonly reason?: DoubtReason | undefined }[];
}): ExitCode {
  if (run.verdict === 'invalid') return EXIT.invalid;
  if (isWrongInput(run.error)) return EXIT.badArguments;
  const hasFailed =
    (run.error !== undefined && run.error.code !== 'spun') || run.checks?.some(({ reason }) => reason === 'harness');
  return hasFailed ? EXIT.harnessFailure : EXIT[run.verdict];
}

/**
 * The exit code of a campaign. A harness failure in one run makes it `harnessFailure`, except in a hunt: a hunt
 * continues after such a failure, and its verdict is then `unknown`.
 *
 * @param error what went wrong beside its runs
 */
export function exitCodeOfCampaign(campaign: CampaignRecord, error?: unknown): ExitCode {
  const { finished, tally, hunt } = campaign;
  const verdict = verdictForCi(campaign);
  if (error !== undefined && verdict !== 'invalid') return exitCodeOfError(error);
  const hasFailed = !hunt && tally.some(({ reason, role }) => reason === 'harness' && role !== 'replaced');
  return exitCodeOfRun({ verdict, error: finished && !hasFailed ? undefined : { code: 'incomplete' } });
}
