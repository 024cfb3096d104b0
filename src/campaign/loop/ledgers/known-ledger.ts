import { AssayError } from '../../../core/kernel/errors.js';
import { shellQuote } from '../../../core/kernel/quote.js';
import { acceptanceReasonOf, BUG_REPLAY_PROFILE, type Bug, symptomsOf } from '../../../results/store/bugs.js';
import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import {
  type KnownFailure,
  type KnownFailures,
  type KnownFailuresState,
  knownFailuresText,
} from '../../../results/store/known-failures.js';
import { CUT_OFF_CHECK } from '../../../results/verdict/cut-off-checks.js';
import { failureOf } from '../../../results/verdict/failure.js';
import { listedFailures } from '../../../results/verdict/known.js';
import { ownFlagName } from '../../../run/record/replay-command.js';
import type { CampaignEnvironment } from '../../runs/environment.js';
import type { RunSummary } from '../../runs/run-summary.js';

/**
 * Copies the known failures and the accepted bugs into a new campaign's record, and adds their flags to its command. A
 * resumed campaign keeps the list that it already has.
 */
export function recordKnownFailures(
  record: CampaignRecord,
  { known: given, bugs, catalogue }: CampaignEnvironment,
): void {
  const entries = [...(given?.failures ?? []), ...(bugs?.bugs.flatMap(entriesOf) ?? [])];
  if (given || entries.length > 0)
    record.known ??= {
      file: given?.file,
      runs: 0,
      verdict: 'unknown',
      failures: entries.map((entry) => ({ ...entry, runs: 0 })),
    };
  if (record.profile === BUG_REPLAY_PROFILE) return;
  for (const [flag, path] of Object.entries({ known: record.known?.file, bugs: bugs?.path }))
    if (path) record.command += ` --${ownFlagName(flag, catalogue.systems.get(record.system))} ${shellQuote(path)}`;
}

function entriesOf(bug: Bug): KnownFailure[] {
  const reason = acceptanceReasonOf(bug);
  if (reason === undefined) return [];
  return symptomsOf(bug).map(({ trigger, ...failure }) => ({
    ...failureOf(failure),
    ...(trigger && { with: [trigger] }),
    reason,
    bug: bug.name,
  }));
}

/** @throws AssayError `bad-argument` if a resumed campaign is given a different list of known failures */
export function requireSameKnownFailures({ id, known }: CampaignRecord, given: KnownFailures | undefined): void {
  if (
    given === undefined ||
    knownFailuresText(given.failures) === (known && knownFailuresText(listedFailures({ known })))
  )
    return;
  throw new AssayError(
    'bad-argument',
    `${id} had different known failures from those that ${given.file} lists`,
    'Leave out --known to continue that campaign, or leave out --resume to begin again.',
  );
}

export function countKnownFailures({ known }: CampaignRecord, run: RunSummary): void {
  if (known === undefined) return;
  if (run.isKnown) known.runs++;
  if (run.isKnown && run.checks.some(({ checker }) => checker === CUT_OFF_CHECK))
    known.cutOff = (known.cutOff ?? 0) + 1;
  for (const entry of known.failures.filter((_, at) => run.known?.includes(at))) {
    entry.runs++;
    // Keep a replay command only for runs without a schedule. Replaying a schedule needs a file, and none is stored.
    if (!run.options.schedule) entry.replay ??= run.replay;
  }
}

/** Adds up the known failures of shards, which all have the same list. */
export function mergeKnownFailures(parts: readonly CampaignRecord[]): KnownFailuresState | undefined {
  const [first, ...others] = parts.flatMap(({ known }) => known ?? []);
  if (first === undefined) return undefined;
  const failures = first.failures.map((own, at) => {
    const all = [own, ...others.flatMap((other) => other.failures[at] ?? [])];
    return {
      ...own,
      runs: all.reduce((sum, { runs }) => sum + runs, 0),
      replay: all.find((each) => each.replay)?.replay,
    };
  });
  const cutOff = parts.reduce((sum, { known }) => sum + (known?.cutOff ?? 0), 0);
  const runs = others.reduce((sum, other) => sum + other.runs, first.runs);
  return { ...first, failures, runs, ...(cutOff > 0 && { cutOff }) };
}
