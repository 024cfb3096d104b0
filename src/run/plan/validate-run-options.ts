import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { System } from '../../core/contracts/system.js';
import { byzantinePromiseOf } from '../../core/contracts/tolerance.js';
import { traitsByName } from '../../core/contracts/traits.js';
import { AssayError } from '../../core/kernel/errors.js';
import { countEpisodes, type RunOptions, runOptionsSchema } from '../../results/store/run-record.js';
import { givenBin } from '../catalogue/bin-option.js';
import { asCommandLineOptions } from '../catalogue/parse-options.js';

/** Shortest operation timeout, by network: a shorter one ends operations that a correct cluster would answer. */
const MIN_OPERATION_TIMEOUT_MS = { simulated: 100, real: 500 };

/**
 * Rejects options with which even a correct cluster would fail the run, such as an election timeout longer than the
 * time to recover.
 *
 * @throws AssayError `bad-argument` or `bad-option`, naming the option and the reason
 */
export function validateRunOptions(
  system: System,
  systemOptions: Record<string, unknown>,
  options: RunOptions,
  { virtualTime } = traitsByName(options.backend),
): void {
  requireWellFormed(options);
  if (givenBin(system, options.systemOptions) !== undefined) requireProgram(system, options.backend, virtualTime);
  byzantinePromiseOf(system, systemOptions, options.nodes);
  const { timeLimitMs, recoveryMs, operationTimeoutMs } = options;
  if (options.heal === 'majority-first' && !virtualTime) {
    const message = '--heal majority-first needs the simulator: a busy machine would look like a stuck cluster';
    throw new AssayError('bad-argument', message, 'Try --backend sim, or leave out --heal.');
  }
  if (options.audits && !options.schedule && countEpisodes(options) === 0) {
    const wayOut = 'Give each nemesis its episode, as in --nemesis partition:episode=1,kill:episode=2.';
    throw new AssayError('bad-argument', '--audit needs episodes', wayOut);
  }
  const place = virtualTime ? 'simulated' : 'real';
  const minimumMs = MIN_OPERATION_TIMEOUT_MS[place];
  if (operationTimeoutMs < minimumMs) {
    throw new AssayError(
      'bad-argument',
      `--operation-timeout cannot be ${operationTimeoutMs}ms: on a ${place} network operations take longer`,
      `Pass ${minimumMs}ms or more.`,
    );
  }
  const unfit = system.unfit?.(systemOptions, { timeLimitMs, recoveryMs, operationTimeoutMs, place });
  if (unfit === undefined) return;
  const { option, reason } = unfit;
  const value = asCommandLineOptions(system.options, { [option]: systemOptions[option] })[option];
  throw new AssayError(
    'bad-option',
    `option "${option}" of system ${system.name} cannot be ${value}: ${reason}`,
    'See `assay list --verbose` for the options and their defaults.',
  );
}

/** Otherwise a run with `--bin` would pass for a test of a file that it has never started. */
function requireProgram(system: System, backend: string, virtualTime: boolean): void {
  const { guest, program } = nodeTraitsOf(system);
  if (program || (guest && virtualTime)) return;
  const why = guest ? `${backend} does not run that program` : 'the adapter has no `program` with these options';
  const wayOut = guest ? 'Pass --backend sim, or leave out --bin.' : 'Leave out --bin.';
  throw new AssayError('bad-option', `--bin replaces the \`program\` of ${system.name}, but ${why}`, wayOut);
}

/** Validates the options, because library callers can pass any values. The command line has checked its own. */
function requireWellFormed(options: RunOptions): void {
  const issue = runOptionsSchema.safeParse(options).error?.issues[0];
  if (issue === undefined) return;
  const name = issue.path.join('.');
  const value = options[issue.path[0] as keyof RunOptions];
  throw new AssayError('bad-argument', `the run's ${name} cannot be ${JSON.stringify(value)}: ${issue.message}`);
}
