import { type CheckResult, NEVER_TAKEN } from '../../core/contracts/checker.js';
import { enumerated } from '../../core/kernel/count.js';
import type { CampaignRecord } from '../store/campaign-record.js';

/** The specification's actions that a run's trace did not take. Undefined if no check knows them. */
export function actionsNeverTakenIn(checks: readonly Pick<CheckResult, 'facts'>[]): string[] | undefined {
  const names = checks.map(({ facts }) => facts[NEVER_TAKEN]).find((each) => each !== undefined);
  return names === undefined ? undefined : String(names).split(', ').filter(Boolean);
}

/** The actions that none of several runs or shards took. */
export function neverTakenInAll(lists: readonly (readonly string[] | undefined)[]): string[] | undefined {
  const [first, ...others] = lists.filter((each) => each !== undefined);
  return first?.filter((action) => others.every((list) => list.includes(action)));
}

export function describeNeverTaken({ neverTaken = [] }: Pick<CampaignRecord, 'neverTaken'>): string | undefined {
  return neverTaken.length === 0
    ? undefined
    : `Specification actions that occur in no trace: ${enumerated(neverTaken)}.`;
}
