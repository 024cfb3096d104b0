import type { Verdict } from '../../core/contracts/checker.js';
import { count, grouped } from '../../core/kernel/count.js';
import { type CampaignRecord, type CampaignRun, type TallyRow, UNKNOWN_REASONS } from '../store/campaign-record.js';
import type { UnknownReason } from './unknown-reason.js';
import { mayBeBug, mayRepeat, UNKNOWN_POLICIES } from './unknowns.js';

/** Every run that a campaign made. Runs that ended in the same way share a row. */
export type RunTally = readonly TallyRow[];

/** What a tally needs to know of a run. */
export type CountedRun = Pick<CampaignRun, 'title' | 'verdict' | 'doubt'> & {
  readonly replay?: string | undefined;
  readonly runId?: string | undefined;
};

/** The row for one run. */
export function tallyRowOf({ title, verdict, doubt, replay, runId }: CountedRun, role: TallyRow['role']): TallyRow {
  const row = { verdict, role, runs: 1 };
  if (verdict !== 'unknown' || doubt === undefined) return row;
  const { reason, checker, summary, isSafety } = doubt;
  return {
    ...row,
    reason,
    ...(checker !== undefined && { checker }),
    ...(isSafety && { isSafety }),
    first: { title, summary, ...(replay !== undefined && { replay }) },
    ...(runId !== undefined && { runIds: [runId] }),
  };
}

/** Joins the rows of runs that ended in the same way. */
export function sumOf(rows: Iterable<TallyRow>): TallyRow[] {
  const sums = new Map<string, TallyRow>();
  for (const row of rows) {
    const key = `${row.verdict} ${row.role} ${row.reason} ${row.checker} ${row.isSafety}`;
    const sum = sums.get(key);
    const runIds = [...(sum?.runIds ?? []), ...(row.runIds ?? [])];
    sums.set(key, sum ? { ...sum, runs: sum.runs + row.runs, ...(runIds.length > 0 && { runIds }) } : row);
  }
  return [...sums.values()];
}

/** The tally of a campaign that lists each run. */
export function tallyOfLists(campaign: Pick<CampaignRecord, 'runs' | 'replaced' | 'varied' | 'profile'>): TallyRow[] {
  const { runs, replaced = [], varied = [], profile } = campaign;
  // A proof only needs enough clean runs, so extra runs that were inconclusive by bad luck do not count against it.
  const isSpare = (run: CampaignRun) =>
    (profile === 'prove-fix' && mayRepeat(run.doubt, { virtualTime: false })) ||
    // A run that the budget stopped is not required either. It is listed with the runs that were skipped for lack of
    // time.
    run.stoppedBy === 'budget' ||
    isUncountedSample(run);
  return sumOf([
    ...runs.map((run) => tallyRowOf(run, isSpare(run) ? 'drawn' : 'required')),
    ...replaced.map((run) => tallyRowOf(run, 'replaced')),
    ...varied.map((run) => tallyRowOf({ ...run, replay: run.doubt?.replay }, 'drawn')),
  ]);
}

/**
 * Whether the run was to gather episodes, was inconclusive, and counts as a varied run does: other runs give the evidence,
 * unless its reason is one that `preventsValidVerdict` holds against any run.
 */
export function isUncountedSample({ episodes, doubt }: CampaignRun): boolean {
  return episodes !== undefined && doubt !== undefined && !mayBeBug(doubt);
}

/** Total number of runs in the rows for which `has` is true. */
export function countRuns(tally: RunTally, has: (row: TallyRow) => boolean = () => true): number {
  return tally.reduce((sum, row) => sum + (has(row) ? row.runs : 0), 0);
}

export function byVerdict(tally: RunTally): Record<Verdict, number> {
  const having = (verdict: Verdict) => countRuns(tally, (row) => row.verdict === verdict);
  return { valid: having('valid'), invalid: having('invalid'), unknown: having('unknown') };
}

/** The unknown runs by reason, the most frequent first. */
export function byReason(tally: RunTally): { readonly reason: UnknownReason['reason']; readonly runs: number }[] {
  return UNKNOWN_REASONS.map((reason) => ({ reason, runs: countRuns(tally, (row) => row.reason === reason) }))
    .filter(({ runs }) => runs > 0)
    .sort((left, right) => right.runs - left.runs);
}

/** "3 with too little evidence, 1 cut off" */
export function describeReasons(tally: RunTally): string {
  return byReason(tally)
    .map(({ reason, runs }) => `${grouped(runs)} ${UNKNOWN_POLICIES[reason].words}`)
    .join(', ');
}

/** "149 runs were made: 120 valid, 0 invalid, 29 unknown (28 with too little evidence, 1 with a failed probe). 1 of the unknown runs was repeated." */
export function describeTally(tally: RunTally): string {
  const { valid, invalid, unknown } = byVerdict(tally);
  const all = countRuns(tally);
  return (
    `${count(all, 'run')} ${all === 1 ? 'was' : 'were'} made: ${grouped(valid)} valid, ${grouped(invalid)} invalid, ${grouped(unknown)} unknown` +
    `${unknown > 0 ? ` (${describeReasons(tally)})` : ''}.` +
    describeRepeated(tally)
  );
}

/** Completes a headline that gives the number of all runs: "2 of them were unknown (2 with too little evidence)." */
export function describeUnknown(tally: RunTally): string | undefined {
  const { unknown } = byVerdict(tally);
  if (unknown === 0) return undefined;
  return `${grouped(unknown)} of them ${unknown === 1 ? 'was' : 'were'} unknown (${describeReasons(tally)}).${describeRepeated(tally)}`;
}

function describeRepeated(tally: RunTally): string {
  const replaced = countRuns(tally, ({ role }) => role === 'replaced');
  return replaced > 0 ? ` ${grouped(replaced)} of the unknown runs ${replaced === 1 ? 'was' : 'were'} repeated.` : '';
}

/**
 * Says when an unfinished campaign was stopped, without repeating the number of runs made: "with 3 runs still to make".
 */
export function describeStop(campaign: CampaignRecord): string {
  const { progress } = campaign;
  if (progress === undefined) return `after ${count(countRuns(campaign.tally), 'run')}`;
  return progress.of > progress.done ? `with ${count(progress.of - progress.done, 'run')} remaining` : 'before its end';
}
