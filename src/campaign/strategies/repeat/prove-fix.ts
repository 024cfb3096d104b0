import { worstVerdict } from '../../../contracts/checker.js';
import { count, grouped } from '../../../kernel/count.js';
import { hash32 } from '../../../kernel/hash.js';
import { executeRun } from '../../../run/execute-run.js';
import { performTrial } from '../../../run/trial.js';
import type { CampaignEvidence, CampaignRecord, CampaignRun, VariedRun } from '../../../store/campaign-record.js';
import { type RunFolder, timeStamp } from '../../../store/results.js';
import type { RunOptions } from '../../../store/run-record.js';
import { hasViolation } from '../../campaign-run.js';
import { lacksOnlyEvidence } from '../../only-evidence.js';
import { cellOf, summaryOfRun } from '../../summary-of-run.js';
import { type Campaign, type CertifyEnvironment, writeCampaign } from '../matrix/certify.js';
import { CONFIDENCE, chanceOfLuck, cleanRunsNeeded, type FailureRate } from './clean-runs.js';
import { AGAIN, type SeenFailure, type SeenRun } from './seen-failure.js';

export interface ProofPlan {
  readonly failure: SeenFailure;
  readonly rate: FailureRate;
  /** Clean runs that give 99 % confidence. */
  readonly needed: number;
  /** Runs with new seeds that are made. */
  readonly runs: number;
  /** Whether to continue after a violation, in order to measure how often it occurs. */
  readonly measures: boolean;
  readonly seed: number;
}

/** A run with too little evidence is replaced by another one, until there are this many times as many runs as planned. */
const MOST_REPLACED = 4;

/** Assumed share of runs that fail, if only one run is known. */
export const ASSUMED_RATE = 0.1;

/**
 * Plans the runs that show whether a failure is gone.
 *
 * @param given.rate share of runs that fail, if it is known better than from the failure
 * @param given.runs number of runs with new seeds, instead of as many as are needed
 */
export function planProof(
  failure: SeenFailure,
  given: { readonly rate?: number | undefined; readonly runs?: number | undefined; readonly seed: number },
): ProofPlan {
  const rate = given.rate === undefined && failure.seen ? failure.seen : { assumed: given.rate ?? ASSUMED_RATE };
  const needed = cleanRunsNeeded(rate);
  return {
    failure,
    rate,
    needed,
    runs: given.runs ?? needed,
    measures: given.runs !== undefined,
    seed: given.seed,
  };
}

/**
 * Repeats the failed runs with their own seeds, and then makes runs with new seeds. It ends at the first violation, unless
 * the plan measures. The runs are stored as a campaign.
 */
export async function proveFix(
  plan: ProofPlan,
  environment: Pick<CertifyEnvironment, 'catalogue' | 'store' | 'signal' | 'onProgress' | 'onRun'>,
): Promise<Campaign> {
  const { measures } = plan;
  const { catalogue, store, signal } = environment;
  const startedAt = new Date();
  const drawStep = stepDrawer(plan);
  const steps = [
    ...plan.failure.failed.map((options): Step => ({ title: `${AGAIN}${titleOf(options)}`, options })),
    ...Array.from({ length: plan.runs }, drawStep),
  ];
  const most = steps.length + (MOST_REPLACED - 1) * plan.runs;
  const runs: CampaignRun[] = [];
  const excused: VariedRun[] = [];
  let folder: RunFolder | undefined;
  const write = (): Campaign => {
    const [{ options }] = steps as [Step];
    // Created after the first run, so that a run that is refused leaves no empty folder.
    folder ??= store.create(`${timeStamp(startedAt)}-prove-fix-${options.system}-${plan.seed}`);
    const seenAgain = runs.some(({ verdict }) => verdict === 'invalid');
    const finished = !signal.aborted && (runs.length + excused.length === steps.length || (seenAgain && !measures));
    const evidence = finished ? evidenceOf(plan, runs) : undefined;
    if (evidence && excused.length > 0)
      evidence.summary += ` Not counted: ${count(excused.length, 'varied run')} with slow service, which the campaign did not judge either.`;
    const record: CampaignRecord = {
      format: 1,
      id: folder.id,
      system: options.system,
      ...wordsOf(catalogue, options.system),
      backends: [...new Set(steps.map((step) => step.options.backend))],
      profile: 'prove-fix',
      seed: plan.seed,
      startedAt: startedAt.toISOString(),
      finished,
      progress: {
        done: runs.filter(({ stoppedBy }) => stoppedBy !== 'user').length + excused.length,
        of: steps.length,
      },
      wallMs: Date.now() - startedAt.getTime(),
      // A run that tested too little proves nothing, but does not weaken what the clean runs prove.
      verdict: worstVerdict([
        ...runs.filter((run) => !lacksOnlyEvidence(run)).map(({ verdict }) => verdict),
        evidence?.verdict ?? 'unknown',
      ]),
      runs,
      ...(excused.length > 0 && { varied: excused }),
      ...(evidence && { evidence }),
      leftOut: [],
      command: commandOf(plan),
    };
    return { record: writeCampaign(folder, record, store), folder: folder.path };
  };
  const replace = (title: string): void => {
    if (!title.startsWith(AGAIN) && !measures && steps.length < most) steps.push(drawStep());
  };
  // The list grows while it is read.
  for (const [index, { title, options: seen }] of steps.entries()) {
    if (signal.aborted) break;
    const { judgesService = true, ...options } = seen;
    if (!judgesService && (await isOnlySlow(options, environment))) {
      excused.push({ title, verdict: 'unknown', options, judgesService });
      replace(title);
      continue;
    }
    const run = await executeRun(options, {
      catalogue,
      store,
      signal,
      dropReplayableTrace: true,
      onProgress: (progress) => environment.onProgress(progress, { number: index + 1, of: steps.length, title }),
    });
    const summary = summaryOfRun(run, title, signal.aborted);
    runs.push({ ...summary, ...(!judgesService && { judgesService }) });
    if (lacksOnlyEvidence(summary)) replace(title);
    environment.onRun(run, title);
    write();
    if (run.verdict === 'invalid' && !measures) break;
  }
  return write();
}

interface Step {
  readonly title: string;
  readonly options: SeenRun;
}

/** Tries the run in memory, so that no folder calls a run invalid that does not count. */
async function isOnlySlow(
  options: RunOptions,
  { catalogue, signal }: Pick<CertifyEnvironment, 'catalogue' | 'signal'>,
): Promise<boolean> {
  const tried = await performTrial(options, { catalogue, signal });
  return tried.verdict === 'invalid' && !hasViolation(tried, { judgesService: false });
}

function titleOf(options: RunOptions): string {
  const { workload, nemesis, backend } = cellOf(options, '');
  return `${workload} × ${nemesis.replaceAll(',', ' + ')} (${backend}, seed ${options.seed})`;
}

/** Each call of the result gives another run with a new seed. */
function stepDrawer({ failure, seed }: ProofPlan): () => Step {
  // In a random order, because fewer runs than the campaign had must still be a fair sample of it.
  const order = failure.population
    .map((options, index) => ({ options, place: hash32(`${index} ${options.seed}`, seed) }))
    .sort((left, right) => left.place - right.place);
  let index = 0;
  return () => {
    const { options } = order[index % order.length] as (typeof order)[number];
    const renewed = { ...options, seed: hash32(`prove-fix #${index}`, seed) };
    index++;
    return { title: titleOf(renewed), options: renewed };
  };
}

/** The command that makes the same runs again. */
function commandOf({ failure, rate, runs, measures, seed }: ProofPlan): string {
  const isDefaultRate = !('assumed' in rate) || (failure.seen === undefined && rate.assumed === ASSUMED_RATE);
  const flags = [
    ...(isDefaultRate ? [] : [`--failure-rate ${rate.assumed}`]),
    ...(measures ? [`--runs ${runs}`] : []),
    `--seed ${seed}`,
  ];
  return `npx assay prove-fix ${failure.id} ${flags.join(' ')}`;
}

function wordsOf(catalogue: CertifyEnvironment['catalogue'], system: string): Pick<CampaignRecord, 'words'> {
  const words = catalogue.systems.get(system)?.words;
  return words ? { words } : {};
}

function evidenceOf({ rate, needed, failure }: ProofPlan, runs: readonly CampaignRun[]): CampaignEvidence {
  const drawn = runs.filter(({ title }) => !title.startsWith(AGAIN));
  const failed = runs.filter(({ verdict }) => verdict === 'invalid');
  if (failed.length > 0) {
    const names = new Set(failed.map(({ cause = 'violation' }) => cause));
    const old = failure.causes.filter((name) => names.has(name));
    const what =
      old.length > 0
        ? `The failure is still there: ${old.join(', ')}`
        : `There is another violation: ${[...names].join(', ')}`;
    const failedAnew = drawn.filter(({ verdict }) => verdict === 'invalid').length;
    const extent =
      drawn.length === 0
        ? 'The failed run showed it again, with its own seed.'
        : `It was seen in ${grouped(failedAnew)} of ${count(drawn.length, 'run')} with new seeds.`;
    return { verdict: 'invalid', summary: `${what}. ${extent}` };
  }
  const clean = drawn.filter(({ verdict }) => verdict === 'valid').length;
  const confidence = `${(Math.floor((1 - chanceOfLuck(rate, clean)) * 1000) / 10).toFixed(1)} %`;
  const condition = 'assumed' in rate ? `, if it used to occur in ${percent(rate.assumed)} of all runs or more` : '';
  const summary = `${count(clean, 'clean run')} with new seeds give a confidence of ${confidence} that the failure is gone${condition}.`;
  if (clean >= needed) return { verdict: 'valid', summary };
  return {
    verdict: 'unknown',
    summary,
    wayOut: `For ${percent(CONFIDENCE)}, ${count(needed, 'clean run')} are needed.`,
  };
}

/** "10 %", "0.5 %". */
export function percent(share: number): string {
  return `${Number((share * 100).toPrecision(3))} %`;
}
