import type { WorkloadPart } from '../../../core/contracts/workload.js';
import type { RunEvent } from '../../../core/history/events.js';
import { ResultsStore } from '../../../results/store/results.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { verdictSentences } from '../../../results/verdict/findings.js';
import { unknownReasonOf } from '../../../results/verdict/unknown-reason.js';
import type { RunEnvironment } from '../../context/environment.js';
import { executeRun } from '../../execution/execute-run.js';
import { offeredOptions, optionalPartsOf } from '../../plan/offers.js';
import { type RunPlan, workloadsFor } from '../../plan/plan-run.js';
import type { ScratchFolder } from './scratch.js';
import { failed, ok, type StepReport, type StepResult, skipped, unknown } from './step.js';

const SHORT_RUN = { timeLimitMs: 2000, rate: 30, concurrency: 3 } as const;
/** The optional parts of a workload get only a small share of its operations. */
const RATE_WITH_PARTS = 60;
/** The time limit of a second run, if the first shows too little. */
const LONGER_MS = 10_000;

type Environment = RunEnvironment & { readonly scratch: ScratchFolder };

/**
 * Tries operations whose right answers only a workload's checkers know, in a short run without faults for each
 * workload.
 */
export async function tryOtherOperations(
  plan: RunPlan,
  operations: readonly string[],
  environment: Environment,
  report: (step: StepReport) => void,
): Promise<void> {
  const left = new Set(operations);
  for (const workload of workloadsFor(plan.system, environment.catalogue)) {
    const { name, needs, uses = [] } = workload;
    const own = [...needs, ...uses].filter((f) => left.delete(f));
    const parts = optionalPartsOf(workload).flatMap(({ offer }) => (left.delete(offer) ? offer : []));
    if (own.length + parts.length === 0) continue;
    const workloadOptions = offeredOptions(workload, plan.system);
    const load = parts.length > 0 ? { ...SHORT_RUN, rate: RATE_WITH_PARTS, workloadOptions } : SHORT_RUN;
    const finding = await tryWorkload(
      { ...plan.options, ...load, workload: name },
      [...own, ...parts],
      optionalPartsOf(workload),
      environment,
    );
    report({ name: [...own, ...parts].join(', '), ...finding });
    if (finding.result === 'failed') return;
  }
  if (left.size > 0 && !plan.system.ownWorkloads)
    report({ name: [...left].join(', '), ...skipped('no workload that fits this system invokes these operations') });
}

async function tryWorkload(
  options: RunOptions,
  operations: readonly string[],
  parts: readonly WorkloadPart[],
  environment: Environment,
): Promise<StepResult> {
  const { scratch } = environment;
  const succeeded = new Set<string>();
  const errors = new Map<string, string>();
  const onEvent = (event: RunEvent) => {
    if (event.kind !== 'ok' && event.kind !== 'fail' && event.kind !== 'info') return;
    for (const name of [event.f, ...parts.flatMap(({ offer, isUsedBy }) => (isUsedBy?.(event) ? offer : []))]) {
      if (event.kind === 'ok') succeeded.add(name);
      else errors.set(name, `${event.error}`);
    }
  };
  const record = await executeRun(options, { ...environment, store: new ResultsStore(scratch.path), onEvent });
  const unserved = operations.filter((each) => !succeeded.has(each));
  const f = unserved.find((each) => errors.has(each));
  const isThin = record.verdict === 'valid' ? f !== undefined : unknownReasonOf(record)?.reason === 'thin-evidence';
  if (isThin && options.timeLimitMs < LONGER_MS)
    return tryWorkload({ ...options, timeLimitMs: LONGER_MS }, operations, parts, environment);
  if (record.verdict === 'valid' && f === undefined) {
    // A workload may use an operation only with certain options.
    const run = `a short run of the workload ${options.workload}`;
    if (unserved.length === operations.length) return skipped(`${run} does not invoke these operations`);
    return ok(`${run} is valid${unserved.length > 0 ? `; not invoked: ${unserved.join(', ')}` : ''}`);
  }
  const again = `Repeat the run: ${record.replay}`;
  const lead = verdictSentences(record).join(' ');
  if (record.verdict === 'invalid' || record.error) return scratch.keepRun(record, failed(lead, again));
  return scratch.keepRun(record, unknown(f === undefined ? lead : `no ${f} succeeded: ${errors.get(f)}`, again));
}
