import type { Verdict } from '../../core/contracts/checker.js';
import { storedRunsOf } from '../store/campaign-record.js';
import { type ListEntry, recordOf, verdictOf } from './list-results.js';

/** A campaign with its stored runs, or a result that belongs to no campaign. */
export interface ListGroup {
  readonly head: ListEntry;
  readonly runs: readonly ListEntry[];
}

/** The order of the list. */
export const FAILURES_FIRST: readonly Verdict[] = ['invalid', 'unknown', 'valid'];

/**
 * Puts each run under its campaign, and failures first. A run that several campaigns name goes under the newest.
 *
 * @param entries newest first. Entries with the same verdict keep that order.
 */
export function groupResults(entries: readonly ListEntry[]): ListGroup[] {
  const runs = new Map(entries.filter((entry) => !isCampaign(entry)).map((entry) => [entry.id, entry]));
  const take = (id: string): ListEntry[] => {
    const run = runs.get(id);
    runs.delete(id);
    return run ? [run] : [];
  };
  const owned = new Map(entries.map((entry) => [entry, runIdsOf(entry).flatMap(take)]));
  const byVerdict = (left: ListEntry, right: ListEntry): number =>
    FAILURES_FIRST.indexOf(listedVerdictOf(left)) - FAILURES_FIRST.indexOf(listedVerdictOf(right));
  return entries
    .filter((entry) => isCampaign(entry) || runs.has(entry.id))
    .sort(byVerdict)
    .map((head) => ({ head, runs: owned.get(head)?.sort(byVerdict) ?? [] }));
}

/** An unfinished result is unknown, unless it has found a violation already. */
export function listedVerdictOf(entry: ListEntry): Verdict {
  const verdict = verdictOf(entry);
  return verdict === 'valid' && entry.kind !== 'broken' && !recordOf(entry).finished ? 'unknown' : verdict;
}

export function runIdsOf(entry: ListEntry): string[] {
  return entry.kind === 'campaign' ? storedRunsOf(entry.campaign) : [];
}

function isCampaign({ kind }: ListEntry): boolean {
  return kind === 'campaign';
}
