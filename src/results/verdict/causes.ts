import { traitsByName } from '../../core/contracts/traits.js';
import type { CampaignRecord, CampaignRun } from '../store/campaign-record.js';
import { nameOf, sameFailure } from './failure.js';
import { STOPPED_EARLY_CAUSE } from './findings.js';

/** The runs of a campaign that have the same cause for their verdict. */
export interface RunsWithCause {
  readonly name: string;
  readonly verdict: CampaignRun['verdict'];
  readonly runs: readonly CampaignRun[];
  /** The run that is easiest to repeat and to read. */
  readonly shortest: CampaignRun;
}

/** Groups the runs that were not valid by cause: violations first, the most frequent cause first. */
export function causesOf(runs: readonly CampaignRun[]): RunsWithCause[] {
  const groups: CampaignRun[][] = [];
  for (const run of runs.filter(({ verdict }) => verdict !== 'valid')) {
    const alike = groups.find(([first]) => first && haveSameCause(first, run));
    if (alike) alike.push(run);
    else groups.push([run]);
  }
  const causes = groups.map((alike): RunsWithCause => {
    const shortest = alike.reduce((best, run) => (bySimplicity(run, best) < 0 ? run : best));
    const { failure, verdict } = shortest;
    return { name: failure ? nameOf(failure) : causeOf(shortest), verdict, runs: alike, shortest };
  });
  const rank = ({ verdict }: RunsWithCause) => (verdict === 'invalid' ? 0 : 1);
  return causes.sort((left, right) => rank(left) - rank(right) || right.runs.length - left.runs.length);
}

/**
 * Orders runs from simple to complex: simulated runs first, because their seeds replay them exactly; then by the number
 * of faults, then by duration. Wall-clock time is not used. It would favour the run with the most faults, whose cluster
 * does the least work, and would differ between machines.
 */
function bySimplicity(left: CampaignRun, right: CampaignRun): number {
  const faultsOf = ({ counts }: CampaignRun) =>
    Object.values(counts.faults).reduce((sum, { injected }) => sum + injected, 0);
  return (
    Number(traitsByName(right.backend).replayable) - Number(traitsByName(left.backend).replayable) ||
    faultsOf(left) - faultsOf(right) ||
    left.durationUs - right.durationUs
  );
}

/** Runs without a `failure`, such as unknown ones, are compared by the name of their cause. */
export function haveSameCause(left: Omit<CampaignRun, 'runId'>, right: Omit<CampaignRun, 'runId'>): boolean {
  if (left.failure && right.failure) return sameFailure(left.failure, right.failure);
  return (
    left.verdict === right.verdict && causeOf(left) === causeOf(right) && left.doubt?.reason === right.doubt?.reason
  );
}

/** The rules that the runs broke first, the most frequent cause first. */
export function brokenRules(runs: readonly CampaignRun[]): string[] {
  return [
    ...new Set(causesOf(runs).flatMap(({ verdict, shortest }) => (verdict === 'invalid' ? [causeOf(shortest)] : []))),
  ];
}

export function causeOf({ cause = STOPPED_EARLY_CAUSE }: Pick<CampaignRun, 'cause'>): string {
  return cause;
}

/** Which violations are new, gone or still there since an earlier campaign of the same kind. */
export function changesSince(
  earlier: CampaignRecord,
  runs: readonly CampaignRun[],
): NonNullable<CampaignRecord['since']> {
  const before = brokenRules(earlier.runs);
  const now = brokenRules(runs);
  return {
    id: earlier.id,
    new: now.filter((name) => !before.includes(name)),
    still: now.filter((name) => before.includes(name)),
    gone: before.filter((name) => !now.includes(name)),
  };
}

/** "Since 20261220T…: CommitQuorum is new, VoteOnce is gone." Undefined if neither campaign found a violation. */
export function describeChanges({ id, ...changes }: NonNullable<CampaignRecord['since']>): string | undefined {
  const words = { new: 'new', still: 'still there', gone: 'not found again' } as const;
  const parts = (['new', 'still', 'gone'] as const).flatMap((kind) => {
    const names = changes[kind];
    return names.length === 0 ? [] : [`${names.join(', ')} ${names.length === 1 ? 'is' : 'are'} ${words[kind]}`];
  });
  return parts.length === 0 ? undefined : `Compared with ${id}: ${parts.join('; ')}.`;
}
