import { LIVENESS_CHECKS } from '../../checkers/liveness/checks.js';
import { nodeIdsOfRun } from '../../core/kernel/ids.js';
import { usFromMs } from '../../core/kernel/units.js';
import type { ScheduledOperation } from '../../results/store/schedule.js';
import type { ScheduledRun } from '../../results/store/schedule-file.js';
import { findingOf } from '../../results/verdict/failure.js';
import type { FailingRun } from './attempt.js';
import { fewerWorkloads } from './fewer-workloads.js';
import { minTimeLimitMs } from './involved.js';
import type { ShrinkEnvironment } from './shrinker.js';
import { CandidateRunner } from './tries.js';

// Dropping a fault from a schedule keeps operations that fail only with that fault: it may have sent a client to a
// follower, or made a lag of milliseconds last for seconds. So only other operations show whether the failure needs a fault.

/** The operations come this close together, so that some fall into the usual lag of a replica. */
const LOAD = { operations: 200, gapUs: 5000, leastClients: 10 } as const;

/** The run may take this share of the time that is left. */
const TIME_SHARE = 1 / 4;

/**
 * A short run with the same failure and no fault. Undefined if it does not fail, or if the failure is not one of wrong
 * answers after a fault.
 */
export async function failingWithoutFaults(
  found: FailingRun,
  environment: ShrinkEnvironment,
): Promise<FailingRun<ScheduledRun> | undefined> {
  const { failure, scheduled, atUs, involved } = found;
  const isOfAnswers = involved.invokedUs.length > 0 && !LIVENESS_CHECKS.includes(failure.checker);
  if (!isOfAnswers || !scheduled.schedule.faults.some(({ fromUs }) => fromUs <= atUs)) return undefined;
  const limits = { keptOptions: [], leastNodes: 1 };
  const [alone = scheduled] = fewerWorkloads<ScheduledRun>().candidates({ ...found, options: scheduled }, limits);
  const once = { budgetMs: Number.POSITIVE_INFINITY, mostRuns: 1 };
  const tries = new CandidateRunner(scheduled.backend, failure, once, withShareOfTime(environment));
  const failing = await tries.firstFailing([busyRun(alone)], { each: 1 });
  // A former name is not enough: a stale read that was once called a lost write would replace a real one.
  const ruleOf = ({ record }: FailingRun) => findingOf(record.checks, failure)?.anomaly.kind;
  if (!failing || ruleOf(failing) !== ruleOf(found)) return undefined;
  return tries.keep('no faults and other operations', failing);
}

/** A burst of the workload's operations. Clients tend to stay with the leader, so every other one asks the next node. */
function busyRun(run: ScheduledRun): ScheduledRun {
  const { lean: _, audits: _audits, schedule, ...options } = run;
  const { shows, programHash, revision } = schedule;
  const nodes = nodeIdsOfRun(run);
  const operations = Array.from({ length: LOAD.operations }, (_, number): ScheduledOperation => {
    const node = number % 2 === 1 ? nodes[(number >> 1) % nodes.length] : undefined;
    return { atUs: number * LOAD.gapUs, number, ...(node !== undefined && { node }) };
  });
  const timeLimitMs = minTimeLimitMs(run);
  return {
    ...options,
    timeLimitMs,
    concurrency: Math.max(run.concurrency, LOAD.leastClients),
    schedule: {
      ...(shows && { shows }),
      faults: [],
      operations: operations.filter(({ atUs }) => atUs < usFromMs(timeLimitMs)),
      ...(programHash !== undefined && { programHash }),
      ...(revision !== undefined && { revision }),
    },
  };
}

function withShareOfTime(environment: ShrinkEnvironment): ShrinkEnvironment {
  const wholeMs = environment.limits?.leftMs;
  if (!wholeMs || !Number.isFinite(wholeMs())) return environment;
  const heldMs = (1 - TIME_SHARE) * wholeMs();
  return { ...environment, limits: { ...environment.limits, leftMs: () => wholeMs() - heldMs } };
}
