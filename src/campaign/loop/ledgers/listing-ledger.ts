import { BrokenInvariant } from '../../../core/kernel/errors.js';
import { type CampaignRecord, type CampaignRun, campaignRunSchema } from '../../../results/store/campaign-record.js';
import type { CampaignEnvironment } from '../../runs/environment.js';
import type { RunRequest } from '../../runs/run-request.js';
import { isInterrupted, isRepeatedByResume, type RunSummary } from '../../runs/run-summary.js';
import type { RunLedger } from './ledger.js';

/** Lists each run of a certification or a proof. A run replaces an earlier one with the same title. */
export class ListingLedger implements RunLedger {
  constructor(
    private readonly record: CampaignRecord,
    private readonly environment: Pick<CampaignEnvironment, 'onRun'>,
  ) {}

  prepare(request: RunRequest): RunRequest {
    return request;
  }

  count(run: RunSummary): void {
    const { record } = this;
    const { runId, record: stored, options, title, verdict, judgesService, doubt, replay, counts, judgedSteps } = run;
    if (runId === undefined && isInterrupted(run)) return;
    const index = record.runs.findIndex((each) => each.title === title);
    const [earlier] = index < 0 ? [] : record.runs.splice(index, 1);
    if (earlier && !isInterrupted(earlier)) record.replaced = [...(record.replaced ?? []), earlier];
    if (runId === undefined) {
      if (verdict === 'invalid') throw new BrokenInvariant(`${title} found a violation, but has no folder`);
      record.varied ??= [];
      const more = { ...(judgedSteps && { judgedSteps }), ...(doubt && { doubt: { ...doubt, replay } }) };
      // A proof has each of its schedules once, not for every try.
      const { schedule: _, ...plain } = options;
      const shown = run.cases && run.exampleId !== undefined && { runId: run.exampleId };
      record.varied.push({ ...shown, title, verdict, options: plain, judgesService, counts, ...more });
    } else record.runs.push(entryOf(run));
    if (stored && runId !== undefined) this.environment.onRun?.(stored, title);
  }

  made(): number {
    const { runs, replaced = [], varied = [] } = this.record;
    return runs.length + replaced.length + varied.length;
  }

  async settle(): Promise<void> {}
}

/** The fields of a run that a campaign stores. */
function entryOf(run: RunSummary): CampaignRun {
  return Object.fromEntries(Object.entries(run).filter(([name]) => name in campaignRunSchema.shape)) as CampaignRun;
}

/** The titles of the runs that are done, which a resumed campaign skips. */
export function finishedRunTitles({ runs, varied = [] }: CampaignRecord, isOpen = isRepeatedByResume): Set<string> {
  return new Set([...runs.filter((run) => !isOpen(run)), ...varied].map(({ title }) => title));
}
