import { count, enumerated } from '../../core/kernel/count.js';
import { describePlace } from '../../core/ports/places.js';
import type { CampaignRecord, FoundFailure } from '../store/campaign-record.js';
import { nameOf, sameFailure } from '../verdict/failure.js';
import { type CountedFailure, occurrenceOfFailure, sharedStaleFiles } from '../verdict/occurrences.js';
import { countRuns } from '../verdict/tally.js';
import { neededTriggerOf } from '../verdict/triggers.js';

/** What came with a failure: its trigger, and the violations that followed it in its first run. */
export function describeAlsoFound({ failure, signs }: CountedFailure, record: CampaignRecord): string[] {
  const seen = occurrenceOfFailure(failure, record);
  const trigger = seen && seen.times > 1 && neededTriggerOf(seen, failure);
  // An entry with `after` or another place may have missed for that reason.
  const known = record.known?.failures.find(
    (entry) => entry.with?.length && !entry.after && entry.place === failure.place && sameFailure(entry, failure),
  );
  const alsoFound = (failure.alsoFound ?? []).filter((each) => !signs.some((sign) => sameFailure(sign, each)));
  const names = enumerated(alsoFound.map((each) => `${nameOf(each)} (${each.checker})`));
  return [
    trigger && `This failure occurred ${count(seen.times, 'time')}, each time with ${trigger}.`,
    known?.with &&
      `This failure is listed as known only with ${enumerated(known.with)}, and this occurrence does not meet that condition. If it is the same bug, remove "with" from its entry.`,
    alsoFound.length > 0 &&
      `The first run with this failure also had ${names}, which may be ${alsoFound.length === 1 ? 'a consequence' : 'consequences'}.`,
  ].filter((sentence) => typeof sentence === 'string');
}

/** Names a failure that is counted under another. */
export function describeSymptom(sign: FoundFailure, cause: FoundFailure, record: CampaignRecord): string {
  const [file] = sharedStaleFiles(occurrenceOfFailure(sign, record), occurrenceOfFailure(cause, record));
  const why = file
    ? `Both always followed a power failure that undid the rename to ${file}`
    : `It never occurred without ${nameOf(cause)}`;
  return `Counted as the same failure: ${nameOf(sign)} (${sign.checker}) in ${count(sign.runs, 'run')}. ${why}.`;
}

/** "To find other failures, the hunt left restart out of 12 runs." Undefined if nothing was. */
export function describeAvoided({ hunt }: CampaignRecord): string | undefined {
  const parts = Object.entries(hunt?.avoided ?? {}).map(
    ([trigger, runs]) => `${describePlace(trigger)} out of ${count(runs, 'run')}`,
  );
  return parts.length > 0 ? `To find other failures, the hunt left ${enumerated(parts)}.` : undefined;
}

/** Says how many runs gave up a wait. Undefined if none did. */
export function describeGivenUp({ tally }: CampaignRecord): string | undefined {
  const runs = countRuns(tally, ({ reason }) => reason === 'gave-up');
  if (runs === 0) return undefined;
  return `To save time, ${count(runs, 'run')} gave up a wait like that of a stored failure, and got no verdict. Another bug may be behind such a wait, so hunt again after your fix.`;
}

/** The further stored runs of a failure and of its signs. */
export function describeVariants({ failure, signs }: CountedFailure): { text: string; runId: string }[] {
  return [failure, ...signs].flatMap((each) =>
    (each.variants ?? []).map(({ closest, runId }) => ({
      text: `Another run had ${nameOf(each)} after ${describePlace(closest)}. That may be a different bug.`,
      runId,
    })),
  );
}
