import { AssayError } from '../../core/kernel/errors.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import { type KnownFailures, type KnownState, knownFailuresText } from '../../results/store/known-failures.js';
import { CUT_OFF } from '../../results/verdict/cut-off-checks.js';
import type { Catalogue } from '../../run/catalogue/catalogue.js';
import { ownFlagName, quote } from '../../run/record/replay-command.js';
import type { RunSummary } from '../run-summary.js';

/**
 * Copies the known failures into a new campaign's record, and adds `--known` to its command. A resumed campaign keeps
 * the list that it already has.
 */
export function enterKnown(record: CampaignRecord, given: KnownFailures | undefined, { systems }: Catalogue): void {
  if (given)
    record.known ??= {
      file: given.file,
      runs: 0,
      verdict: 'unknown',
      failures: given.failures.map((entry) => ({ ...entry, runs: 0 })),
    };
  if (record.known === undefined) return;
  record.command += ` --${ownFlagName('known', systems.get(record.system))} ${quote(record.known.file)}`;
}

/** @throws AssayError `bad-argument` if a resumed campaign is given a different list of known failures */
export function requireSameKnown({ id, known }: CampaignRecord, given: KnownFailures | undefined): void {
  if (given === undefined || knownFailuresText(given.failures) === (known && knownFailuresText(known.failures))) return;
  throw new AssayError(
    'bad-argument',
    `${id} had different known failures from those that ${given.file} lists`,
    'Leave out --known to continue it, or leave out --resume to begin again.',
  );
}

export function countKnown({ known }: CampaignRecord, run: RunSummary): void {
  if (known === undefined) return;
  if (run.isKnown) known.runs++;
  if (run.isKnown && run.checks.some(({ checker }) => checker === CUT_OFF)) known.cutOff = (known.cutOff ?? 0) + 1;
  for (const entry of known.failures.filter((_, at) => run.known?.includes(at))) {
    entry.runs++;
    // Keep a replay command only for runs without a schedule. Replaying a schedule needs a file, and none is stored.
    if (!run.options.schedule) entry.replay ??= run.replay;
  }
}

/** Adds up the known failures of shards, which all have the same list. */
export function sumOfKnown(parts: readonly CampaignRecord[]): KnownState | undefined {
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
