import { isLargeValue } from '../../../core/generator/large-values.js';
import type { Operation } from '../../../core/history/events.js';
import type { LoneRequest, QuiescenceEvent } from '../../../core/history/liveness-events.js';
import { count } from '../../../core/kernel/count.js';
import { formatDuration, type Micros } from '../../../core/kernel/units.js';
import { readOrUpdateOf } from '../availability.js';
import type { ConvergenceGoal, PendingRequest, UnmetGoal } from './pending.js';
import {
  isWritingTransaction,
  type OperationKindStats,
  operationNameOf,
  UNCONDITIONAL_OPERATIONS,
} from './unserved.js';

/** The rule that a cluster breaks if it does not serve even without load. */
export const STUCK_RULE = 'stuck';
export const NEVER_SUCCEEDED_RULE = 'never-succeeded';

/** Whether the cluster has had enough time by `nowUs` for a request that was first made at `sinceUs`. */
export type IsOverdue = (sinceUs: Micros, nowUs: Micros) => boolean;

/**
 * An operation that must succeed counts as permanently refused after `times` refusals that span at least `elections`
 * election times. A correct cluster refuses it only during an election, or at a follower.
 */
const REFUSED = { times: 60, elections: 3 } as const;

/** Minimum number of tries for a warning that a kind of operation never succeeded. Fewer failures may be bad luck. */
export const MIN_TRIES_FOR_WARNING = 20;

interface KindLimits {
  readonly patience: IsOverdue;
  readonly electionUs: Micros;
  /** Whether the workload is built in. A correct cluster may always refuse an operation of a user's workload. */
  readonly knowsOperations: boolean;
}

interface Demand {
  readonly pending: PendingRequest;
  readonly concerns: (operation: Operation) => boolean;
  readonly isServed: (asked: LoneRequest) => boolean;
  /** Undefined while the cluster still has time. */
  readonly lack: (attempts: Attempts) => UnmetGoal | undefined;
}

interface Attempts {
  readonly sinceUs: Micros;
  readonly untilUs: Micros;
  readonly refusals: number;
  readonly error: string | undefined;
}

/** A goal for which a single client retries a request until it is served. */
class ServiceGoal implements ConvergenceGoal {
  private attempts: Attempts | undefined;
  private isMet = false;

  constructor(private readonly demand: Demand) {}

  observe(event: QuiescenceEvent): void {
    if (event.kind !== 'asked' || !this.pending() || !this.demand.concerns(event.operation)) return;
    this.isMet = this.demand.isServed(event);
    const { sinceUs = event.sinceUs, refusals = 0, error } = this.attempts ?? {};
    const { answer, timeUs } = event;
    this.attempts = {
      sinceUs,
      untilUs: timeUs,
      refusals: refusals + Number(answer.type === 'fail'),
      error: answer.type === 'ok' ? error : answer.error,
    };
  }

  pending(): PendingRequest | undefined {
    return this.isMet || this.lack() ? undefined : this.demand.pending;
  }

  lack(): UnmetGoal | undefined {
    return this.isMet || !this.attempts ? undefined : this.demand.lack(this.attempts);
  }
}

/**
 * The goal that the cluster now serves an operation that failed or timed out during the run. If a correct cluster may
 * refuse the operation, as with `cas`, a refusal counts as served.
 */
export function retryGoal(operation: Operation, patience: IsOverdue): ConvergenceGoal {
  const { f, key } = operation;
  const name = operationNameOf(operation);
  return new ServiceGoal({
    pending: { kind: 'operations', operations: [operation] },
    concerns: (asked) => asked.f === f && operationNameOf(asked) === name,
    isServed: ({ answer: { type } }) => type === 'ok' || (type === 'fail' && !UNCONDITIONAL_OPERATIONS.has(f)),
    lack: stuckAfter(patience, key === undefined ? f : `${f} of ${key}`),
  });
}

/**
 * The goal that some new update succeeds. Repeating old updates is not enough: their refusal counts as served, and a
 * broken cluster would refuse them too.
 */
export function anyUpdateGoal(patience: IsOverdue): ConvergenceGoal {
  return new ServiceGoal({
    pending: { kind: 'update' },
    concerns: () => true,
    isServed: ({ operation, answer }) => answer.type === 'ok' && readOrUpdateOf(operation) === 'update',
    lack: stuckAfter(patience, 'update'),
  });
}

/**
 * The goal that a writing transaction succeeds. `availability` counts every transaction as an update, so it would pass
 * a cluster that has become read-only.
 */
export function writingTransactionGoal(patience: IsOverdue): ConvergenceGoal {
  return new ServiceGoal({
    pending: { kind: 'update' },
    concerns: isWritingTransaction,
    isServed: ({ answer }) => answer.type === 'ok',
    lack: stuckAfter(patience, 'transaction that writes'),
  });
}

function stuckAfter(patience: IsOverdue, what: string): Demand['lack'] {
  return ({ sinceUs, untilUs, error }) => {
    if (!patience(sinceUs, untilUs)) return undefined;
    const tried = `although a single client tried for ${formatDuration(untilUs - sinceUs)}`;
    return { rule: STUCK_RULE, weight: 'invalid', said: `no ${what} succeeded ${tried}${error ? ` (${error})` : ''}` };
  };
}

/**
 * Each kind of operation must succeed at least once, as in Maelstrom: a node that refuses every `cas` is linearizable,
 * but useless. For each kind that never succeeded, the harness sends an operation that must succeed. If it cannot
 * construct one, the failure is only a warning.
 */
export function everyKindSucceeds(
  kinds: ReadonlyMap<string, OperationKindStats>,
  { patience, electionUs, knowsOperations }: KindLimits,
): ConvergenceGoal[] {
  return [...kinds].flatMap(([f, { tries, failed, served }]): ConvergenceGoal[] => {
    if (served || !failed) return [];
    const never = `no ${f} ever succeeded: ${count(tries, 'attempt')} failed`;
    const operations = knowsOperations ? sureToSucceed(failed.operation, kinds) : undefined;
    if (!operations) {
      const lack = { rule: NEVER_SUCCEEDED_RULE, weight: 'warning', said: `${never} (${failed.error})` } as const;
      return tries < MIN_TRIES_FOR_WARNING ? [] : [{ observe() {}, pending: () => undefined, lack: () => lack }];
    }
    const ofValue = f === 'cas' ? ' of the value that it had just written' : '';
    const goal = new ServiceGoal({
      pending: { kind: 'operations', operations },
      concerns: () => true,
      isServed: ({ operation, answer }) => operation.f === f && answer.type === 'ok',
      lack({ sinceUs, untilUs, refusals, error }) {
        const isRefused = refusals >= REFUSED.times && untilUs - sinceUs >= REFUSED.elections * electionUs;
        if (!isRefused && !patience(sinceUs, untilUs)) return undefined;
        const alone = `and a single client's ${f}${ofValue} also failed for ${formatDuration(untilUs - sinceUs)}`;
        return { rule: NEVER_SUCCEEDED_RULE, weight: 'invalid', said: `${never} under load, ${alone} (${error})` };
      },
    });
    return [goal];
  });
}

function sureToSucceed(failed: Operation, kinds: ReadonlyMap<string, OperationKindStats>): Operation[] | undefined {
  if (UNCONDITIONAL_OPERATIONS.has(failed.f)) return [failed];
  const { key, value: written } = kinds.get('write')?.served ?? {};
  const wanted: unknown = failed.value;
  if (failed.f !== 'cas' || key === undefined || written == null || !Array.isArray(wanted)) return undefined;
  // Large values are only written and read.
  const value = isLargeValue(written) ? 0 : written;
  return [
    { f: 'write', key, value },
    { f: 'cas', key, value: [value, wanted[1]] },
  ];
}
