import { join } from 'node:path';
import { traitsOf } from '../../../catalogue/catalogue.js';
import { hash32 } from '../../../kernel/hash.js';
import { renderBriefHtml } from '../../../report/brief-html.js';
import type { CampaignPlan, CampaignRecord } from '../../../store/campaign-record.js';
import { REPORT_FILE, RunFolder, TRACE_FILE } from '../../../store/results.js';
import { causesOf } from '../../../verdict/causes.js';
import { type CampaignEnvironment, isOfShard } from '../../campaign.js';
import { titlesMade } from '../../ledgers/listing-ledger.js';
import { isRepeatedByResume, type RunSummary } from '../../run-summary.js';
import { oneRun, type Strategy, type Turn } from '../../strategy.js';
import { reachOf, sumOfReaches } from './campaign-coverage.js';
import { MATRIX } from './conclude-campaign.js';
import { nextForEvidence } from './more-evidence.js';
import { type CampaignStep, isVaried, type PlannedCampaign } from './plan-campaign.js';
import { VARIED_RUNS } from './profiles.js';

/** Makes the planned runs of a certification, and further ones if these tested too little. */
export class MatrixStrategy implements Strategy {
  readonly rules = MATRIX;
  /** The steps of this shard. */
  private readonly steps: readonly CampaignStep[];

  constructor(
    private readonly record: CampaignRecord,
    private readonly planned: PlannedCampaign,
    private readonly environment: Pick<CampaignEnvironment, 'store' | 'budgetMs'>,
  ) {
    const { budgetMs } = environment;
    this.steps = planned.steps.filter((_, index) => isOfShard(index, record.shard));
    record.budget = budgetMs === undefined ? undefined : { limitMs: budgetMs, leftOut: [] };
  }

  isComplete(): boolean {
    const made = titlesMade(this.record);
    const isOpen = this.record.runs.some(isRepeatedByResume) || this.steps.some(({ title }) => !made.has(title));
    return !isOpen && this.forEvidence(true).next().done === true;
  }

  *turns(): Generator<Turn | 'wait'> {
    const { record, steps } = this;
    const made = titlesMade(record);
    const noTime = record.budget?.leftOut;
    const varied = steps.filter(isVaried);
    // Varied runs find most bugs, and soonest. But many of them must not use up the budget before each combination was tried.
    const first = noTime ? varied.slice(0, VARIED_RUNS.quick) : varied;
    for (const step of new Set([...first, ...(noTime ? broadFirst(steps, record.seed) : steps)])) {
      if (made.has(step.title)) continue;
      yield this.turnOf(step, () => noTime?.push(step.title));
      // Repeats an inconclusive run now: after the last planned run, the budget may be used up.
      if (noTime) yield* this.forEvidence(false);
    }
    yield 'wait';
    yield* this.forEvidence(!noTime?.length);
  }

  /** @param isAllMade whether no planned run is left that could test a kind of fault */
  private *forEvidence(isAllMade: boolean): Generator<Turn | 'wait'> {
    const { record, planned, steps } = this;
    const faults: CampaignPlan['faults'] = isAllMade && !record.shard ? planned.faults : [];
    for (let hasTime = true; hasTime; ) {
      const step = nextForEvidence(steps, faults, record, planned.catalogue);
      if (step === undefined) return;
      yield this.turnOf(step, () => {
        hasTime = false;
      });
      yield 'wait';
    }
  }

  private turnOf({ repetition: _, ...request }: CampaignStep, leaveOut: () => void): Turn {
    return { propose: oneRun(() => request), leaveOut, learn: ([run]) => run && this.learn(run, isVaried(request)) };
  }

  private learn(run: RunSummary, wasVaried: boolean): void {
    const { record } = this;
    const { runId, doubt } = run;
    if (run.record === undefined) return;
    // A run that will be repeated must not count twice. What a varied run reached was tested only if all its checkers decided.
    const counts = runId === undefined ? doubt === undefined || doubt.checker === 'evidence' : !isRepeatedByResume(run);
    if (counts) record.reach = sumOfReaches([record.reach, reachOf(run.record.checks, runId, wasVaried)]);
    const cause =
      runId === undefined
        ? undefined
        : causesOf(record.runs).find(({ runs }) => runs.some((each) => each.runId === runId));
    if (runId === undefined || cause === undefined || cause.runs.length === 1) return;
    if (!traitsOf(run.backend, this.planned.catalogue).replayable || run.reproduced === false) return;
    // The first run with a cause keeps its trace. Later ones add nothing that a replay could not restore.
    const folder = new RunFolder(join(this.environment.store.path, runId));
    folder.remove(TRACE_FILE);
    // A common bug fails most varied runs. The page of the campaign links to the simplest, which keeps its full report.
    const isBrief = wasVaried && run.verdict === 'invalid' && cause.shortest.runId !== runId;
    if (isBrief) folder.write(REPORT_FILE, renderBriefHtml(run.record));
  }
}

/**
 * An order for a campaign that may run out of time: every combination once, mixed, and then further seeds. So even a
 * small budget tries many workloads, nemeses and backends.
 */
function broadFirst(steps: readonly CampaignStep[], seed: number): CampaignStep[] {
  const place = ({ title }: CampaignStep) => hash32(title, seed % 0x1_0000_0000);
  return steps.toSorted((left, right) => left.repetition - right.repetition || place(left) - place(right));
}
