import { type Verdict, worstVerdict } from '../../core/contracts/checker.js';
import { count, grouped } from '../../core/kernel/count.js';
import type { CampaignEvidence, TallyRow } from '../store/campaign-record.js';
import type { RunRecord } from '../store/run-record.js';
import { countRuns, describeReasons, type RunTally, tallyRowOf } from './tally.js';
import { unknownReasonOf } from './unknown-reason.js';
import { isTolerated } from './unknowns.js';

/** What a campaign demands of its runs, besides that none finds a violation. */
export interface CampaignRequirements {
  /** An unfinished campaign cannot be valid, because its remaining runs could have found a violation. */
  readonly finished: boolean;
  /** Whether the runs together tested what the campaign set out to test. If absent, there is no such requirement. */
  readonly evidence?: CampaignEvidence | undefined;
  /** The minimum share of runs that must be valid. Default: 0. */
  readonly leastValid?: number;
  /** Whether it is valid to have made no run. Default: false. */
  readonly mayBeEmpty?: boolean;
  /** What the user should do if fewer runs are valid. */
  readonly wayToMoreValid?: string | undefined;
}

export const REPLAY_ADVICE = 'Replay the first inconclusive run to see why it has no verdict.';

/**
 * The verdict of all runs that a command has made. One violation makes it invalid. Otherwise it is unknown if a run
 * {@link preventsValidVerdict}, too few runs are valid, the evidence is insufficient, or the command is unfinished.
 */
export function overallVerdict(
  tally: RunTally,
  { finished, evidence, leastValid = 0, mayBeEmpty, wayToMoreValid = REPLAY_ADVICE }: CampaignRequirements,
): { readonly verdict: Verdict; readonly evidence: CampaignEvidence | undefined } {
  if (tally.some(({ verdict }) => verdict === 'invalid')) return { verdict: 'invalid', evidence };
  const all = countRuns(tally);
  const valid = countRuns(tally, ({ verdict }) => verdict === 'valid');
  if (valid < leastValid * all) {
    const summary = `Inconclusive: only ${grouped(valid)} of ${count(all, 'run')} could show that the system is valid, but ${Math.round(100 * leastValid)} % are needed. The others: ${describeReasons(tally)}.`;
    const wayOut = [wayToMoreValid, evidence?.wayOut ?? []].flat().join(' ');
    return {
      verdict: 'unknown',
      evidence: { verdict: 'unknown', summary: `${summary} ${evidence?.summary ?? ''}`.trim(), wayOut },
    };
  }
  const isOpen = !finished || (all === 0 && !mayBeEmpty) || tally.some(preventsValidVerdict);
  return { verdict: worstVerdict([isOpen ? 'unknown' : 'valid', evidence?.verdict ?? 'valid']), evidence };
}

/** Whether these runs keep their campaign from being valid. */
export function preventsValidVerdict(row: TallyRow): boolean {
  return row.verdict === 'unknown' && (row.role === 'required' || (row.role === 'drawn' && !isTolerated(row)));
}

/** The first run that has the verdict of all these together, for a command that shows one of its runs. */
export function decidingRun<Run extends Pick<RunRecord, 'verdict' | 'checks' | 'error'>>(
  required: readonly Run[],
  drawn: readonly Run[] = [],
): Run | undefined {
  const runs = [...required, ...drawn];
  const tally = runs.map((run, index) =>
    tallyRowOf(
      { title: '', verdict: run.verdict, doubt: unknownReasonOf(run) },
      index < required.length ? 'required' : 'drawn',
    ),
  );
  const { verdict } = overallVerdict(tally, { finished: true });
  return runs[tally.findIndex((row) => (verdict === 'unknown' ? preventsValidVerdict(row) : row.verdict === verdict))];
}
