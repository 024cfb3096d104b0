import type { RunEvent } from '../../core/history/events.js';
import { ResultsStore } from '../../results/store/results.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { doubtOf } from '../../results/verdict/doubt.js';
import { leadOf } from '../../results/verdict/findings.js';
import type { RunEnvironment } from '../environment.js';
import { executeRun } from '../execute-run.js';
import { type RunPlan, workloadsFor } from '../plan/plan-run.js';
import type { Scratch } from './scratch.js';
import { type Finding, failed, ok, type Step, skipped, unknown } from './step.js';

const SHORT_RUN = { timeLimitMs: 2000, rate: 30, concurrency: 3 } as const;
/** The time limit of a second run, if the first shows too little. */
const LONGER_MS = 10_000;

type Environment = RunEnvironment & { readonly scratch: Scratch };

/**
 * Tries operations whose right answers only a workload's checkers know, in a short run without faults for each
 * workload.
 */
export async function tryOtherOperations(
  plan: RunPlan,
  operations: readonly string[],
  environment: Environment,
  report: (step: Step) => void,
): Promise<void> {
  const left = new Set(operations);
  for (const { name, needs, uses = [] } of workloadsFor(plan.system, environment.catalogue)) {
    const own = [...needs, ...uses].filter((f) => left.delete(f));
    if (own.length === 0) continue;
    const finding = await tryWorkload({ ...plan.options, ...SHORT_RUN, workload: name }, own, environment);
    report({ name: own.join(', '), ...finding });
    if (finding.result === 'failed') return;
  }
  if (left.size > 0 && !plan.system.ownWorkloads)
    report({ name: [...left].join(', '), ...skipped('no workload that fits this system invokes these operations') });
}

async function tryWorkload(
  options: RunOptions,
  operations: readonly string[],
  environment: Environment,
): Promise<Finding> {
  const { scratch } = environment;
  const succeeded = new Set<string>();
  const errors = new Map<string, string>();
  const onEvent = (event: RunEvent) => {
    if (event.kind === 'ok') succeeded.add(event.f);
    else if (event.kind === 'fail' || event.kind === 'info') errors.set(event.f, `${event.error}`);
  };
  const record = await executeRun(options, { ...environment, store: new ResultsStore(scratch.path), onEvent });
  const unserved = operations.filter((each) => !succeeded.has(each));
  const f = unserved.find((each) => errors.has(each));
  const isThin = record.verdict === 'valid' ? f !== undefined : doubtOf(record)?.reason === 'thin-evidence';
  if (isThin && options.timeLimitMs < LONGER_MS)
    return tryWorkload({ ...options, timeLimitMs: LONGER_MS }, operations, environment);
  if (record.verdict === 'valid' && f === undefined) {
    // A workload may use an operation only with certain options.
    const run = `a short run of the workload ${options.workload}`;
    if (unserved.length === operations.length) return skipped(`${run} does not invoke these operations`);
    return ok(`${run} is valid${unserved.length > 0 ? `; not invoked: ${unserved.join(', ')}` : ''}`);
  }
  const again = `Repeat the run: ${record.replay}`;
  const lead = leadOf(record).join(' ');
  if (record.verdict === 'invalid' || record.error) return scratch.keepRun(record, failed(lead, again));
  return scratch.keepRun(record, unknown(f === undefined ? lead : `no ${f} succeeded: ${errors.get(f)}`, again));
}
