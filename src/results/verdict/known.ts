import { distance } from 'fastest-levenshtein';
import type { Verdict } from '../../core/contracts/checker.js';
import { FAILURE_TRIGGERS } from '../../core/contracts/triggers.js';
import { count, enumerated, grouped } from '../../core/kernel/count.js';
import type { CampaignRecord, FoundFailure } from '../store/campaign-record.js';
import type { KnownFailure, KnownFailuresState } from '../store/known-failures.js';
import type { FailureOccurrence } from '../store/occurrences.js';
import { failureOf, nameOf, sameFailure } from './failure.js';
import { type CampaignRequirements, overallVerdict } from './judge.js';
import { causeAmong, hasNewTrigger, occurrenceOfFailure } from './occurrences.js';
import { byVerdict, countRuns, type RunTally } from './tally.js';
import { neededTriggerOf } from './triggers.js';

/** The verdict without the runs that had only known failures. It is unknown if no other run is left. */
export function verdictWithoutKnown(
  known: Pick<KnownFailuresState, 'runs'>,
  tally: RunTally,
  standard: CampaignRequirements,
): Verdict {
  if (byVerdict(tally).invalid > known.runs) return 'invalid';
  const others = tally.filter(({ verdict }) => verdict !== 'invalid');
  return overallVerdict(others, standard).verdict;
}

/** The verdict that CI acts on: it ignores known failures and accepted bugs. */
export function verdictForCi({ verdict, known, bugs }: Pick<CampaignRecord, 'verdict' | 'known' | 'bugs'>): Verdict {
  return (bugs ?? known)?.verdict ?? verdict;
}

/** The entries of the file that `--known` gave. */
export function listedFailures({ known }: Pick<CampaignRecord, 'known'>): KnownFailuresState['failures'] {
  return (known?.failures ?? []).filter(({ bug }) => bug === undefined);
}

/** "12 of 61 runs had only known failures. Without those runs, the verdict is valid." Undefined if none had. */
export function describeKnownRuns(campaign: CampaignRecord): string | undefined {
  const { known, plan } = campaign;
  if (!known?.runs) return undefined;
  const all = countRuns(campaign.tally);
  const rest =
    known.runs < all
      ? `Without those runs, the verdict is ${verdictForCi(campaign)}.`
      : 'No run was left that could show new failures.';
  const unread = known.cutOff
    ? `${grouped(known.cutOff)} of those runs ended early, so their final reads may have missed lost data. `
    : '';
  return `${grouped(known.runs)} of ${count(all, 'run')} had only known failures. ${unread}${rest}${plan ? ' The certificate is invalid.' : ''}`;
}

/** "panic at raft.NewRaft (crashes) in 3 runs", or that it did not occur. */
export function describeKnown(entry: KnownFailuresState['failures'][number], campaign: CampaignRecord): string {
  const name = `${nameOf(entry)} (${entry.checker})${entry.with?.length ? ` with ${enumerated(entry.with)}` : ''}${entry.after ? ` after ${entry.after}` : ''}`;
  if (entry.runs > 0) return `${name} in ${count(entry.runs, 'run')}`;
  const seen = [
    ...(campaign.failures ?? []),
    ...campaign.runs.flatMap(({ failure, isKnown }) => (failure && !isKnown ? failure : [])),
  ];
  const near = seen.find(({ rule }) => distance(rule.toLowerCase(), entry.rule.toLowerCase()) <= 2);
  const advice = near
    ? `${nameOf(near)} (${near.checker}) did occur: is the entry meant for that failure?`
    : 'this does not prove a fix. To track fixes, use `--bugs`';
  return `${name} did not occur in ${count(countRuns(campaign.tally), 'run')}; ${advice}`;
}

/** Records places of an exploration's failure. An entry for `--known` matches only with its place. */
export function addPlaces(failure: FoundFailure, places: readonly string[] = []): void {
  if (places.length > 0) failure.places = [...new Set([...(failure.places ?? []), ...places])].sort();
}

/**
 * The entries to offer for `--known`: the known failures, plus an entry for each new one. With them, no run of the
 * campaign has a new failure. Empty if there is no new one.
 */
export function suggestedKnownEntries(record: CampaignRecord): KnownFailure[] {
  const { known, failures = [], sightings: occurrences = [], runs } = record;
  const listed = runs.flatMap(({ failure, after, headline, isKnown, later = [] }) =>
    (failure && !isKnown ? [{ failure, after, headline }, ...later] : []).map((each) => ({
      ...each.failure,
      after: each.after,
      headline: each.headline,
    })),
  );
  const uncounted = failures.filter((failure) => !occurrenceOfFailure(failure, record));
  const placed = uncounted.flatMap((failure) => failure.places?.map((place) => ({ ...failure, place })) ?? failure);
  const offered = new Map<string, KnownFailure>();
  for (const { after, headline, ...found } of [...placed, ...listed]) {
    const entry = { ...failureOf(found), ...(after && { after }) };
    const key = JSON.stringify(entry);
    if (!offered.has(key)) offered.set(key, { ...entry, reason: '', example: headline });
  }
  const counted = occurrences.filter((seen) => !uncounted.some((failure) => sameFailure(failure, seen)));
  const entries = [...offered.values(), ...counted.map((seen) => entryOf(seen, record))];
  return entries.length === 0 ? [] : [...(known?.failures ?? []), ...entries];
}

const LEAST_RUNS_TOGETHER = 3;

/** An entry that covers all occurrences of a hunt's failure, and little else. Only the other signs of a cause get a reason. */
function entryOf(
  seen: FailureOccurrence,
  { failures = [], sightings: occurrences = [] }: CampaignRecord,
): KnownFailure {
  const entry = { ...failureOf(seen), reason: '', example: seen.headline };
  const cause = causeAmong(seen, occurrences);
  if (cause && seen.behind.includes(nameOf(cause))) {
    // A shared trigger may be chance, because audits put a restart before most violations. The user must judge that.
    const isClose = seen.atOnce.includes(nameOf(cause)) || seen.runs >= LEAST_RUNS_TOGETHER;
    return {
      ...entry,
      after: nameOf(cause),
      ...(isClose && { reason: `This failure seems to follow from ${nameOf(cause)}.` }),
    };
  }
  const earlier = occurrences.filter((other) => seen.behind.includes(nameOf(other)));
  const [first] = seen.behind;
  const found = failures.find((failure) => sameFailure(failure, seen));
  const trigger = FAILURE_TRIGGERS.find((each) => each === neededTriggerOf(seen, found));
  const after = found && !found.after ? undefined : first;
  const standsAlone = hasNewTrigger(seen, earlier) || (found !== undefined && trigger !== undefined && seen.times > 1);
  return after && !standsAlone ? { ...entry, after } : { ...entry, ...(trigger && { with: [trigger] }) };
}
