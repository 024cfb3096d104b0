import { isLargeValue } from '../../../core/generator/large-values.js';
import type { Operation } from '../../../core/history/events.js';
import type { Asked, RestEvent } from '../../../core/history/liveness-events.js';
import { count } from '../../../core/kernel/count.js';
import { formatDuration, type Micros } from '../../../core/kernel/units.js';
import { serviceOf } from '../availability.js';
import type { Goal, Lack, Pending } from './pending.js';
import { isWritingTransaction, type Kind, nameOf, UNCONDITIONAL } from './unserved.js';

/** The rule that a cluster breaks if it does not serve even without load. */
export const STUCK = 'stuck';
export const NEVER_SUCCEEDED = 'never-succeeded';

/** Whether the cluster has had enough time by `nowUs` for a request that was first made at `sinceUs`. */
export type Patience = (sinceUs: Micros, nowUs: Micros) => boolean;

/**
 * An operation that must succeed counts as permanently refused after `times` refusals that span at least `elections`
 * election times. A correct cluster refuses it only during an election, or at a follower.
 */
const REFUSED = { times: 60, elections: 3 } as const;

/** Minimum number of tries for a warning that a kind of operation never succeeded. Fewer failures may be bad luck. */
export const NOTABLE_TRIES = 20;

interface KindLimits {
  readonly patience: Patience;
  readonly electionUs: Micros;
  /** Whether the workload is built in. A correct cluster may always refuse an operation of a user's workload. */
  readonly knowsOperations: boolean;
}

interface Demand {
  readonly pending: Pending;
  readonly concerns: (operation: Operation) => boolean;
  readonly isServed: (asked: Asked) => boolean;
  /** Undefined while the cluster still has time. */
  readonly lack: (attempts: Attempts) => Lack | undefined;
}

interface Attempts {
  readonly sinceUs: Micros;
  readonly untilUs: Micros;
  readonly refusals: number;
  readonly error: string | undefined;
}

/** A goal for which a single client retries a request until it is served. */
class ServiceGoal implements Goal {
  private attempts: Attempts | undefined;
  private isMet = false;

  constructor(private readonly demand: Demand) {}

  observe(event: RestEvent): void {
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

  pending(): Pending | undefined {
    return this.isMet || this.lack() ? undefined : this.demand.pending;
  }

  lack(): Lack | undefined {
    return this.isMet || !this.attempts ? undefined : this.demand.lack(this.attempts);
  }
}

/**
 * The goal that the cluster now serves an operation that failed or timed out during the run. If a correct cluster may
 * refuse the operation, as with `cas`, a refusal counts as served.
 */
export function repeated(operation: Operation, patience: Patience): Goal {
  const { f, key } = operation;
  const name = nameOf(operation);
  return new ServiceGoal({
    pending: { kind: 'operations', operations: [operation] },
    concerns: (asked) => asked.f === f && nameOf(asked) === name,
    isServed: ({ answer: { type } }) => type === 'ok' || (type === 'fail' && !UNCONDITIONAL.has(f)),
    lack: stuckAfter(patience, key === undefined ? f : `${f} of ${key}`),
  });
}

/**
 * The goal that some new update succeeds. Repeating old updates is not enough: their refusal counts as served, and a
 * broken cluster would refuse them too.
 */
export function anyUpdate(patience: Patience): Goal {
  return new ServiceGoal({
    pending: { kind: 'update' },
    concerns: () => true,
    isServed: ({ operation, answer }) => answer.type === 'ok' && serviceOf(operation) === 'update',
    lack: stuckAfter(patience, 'update'),
  });
}

/**
 * The goal that a writing transaction succeeds. `availability` counts every transaction as an update, so it would pass
 * a cluster that has become read-only.
 */
export function writingTransaction(patience: Patience): Goal {
  return new ServiceGoal({
    pending: { kind: 'update' },
    concerns: isWritingTransaction,
    isServed: ({ answer }) => answer.type === 'ok',
    lack: stuckAfter(patience, 'transaction that writes'),
  });
}

function stuckAfter(patience: Patience, what: string): Demand['lack'] {
  return ({ sinceUs, untilUs, error }) => {
    if (!patience(sinceUs, untilUs)) return undefined;
    const tried = `although a single client tried for ${formatDuration(untilUs - sinceUs)}`;
    return { rule: STUCK, weight: 'invalid', said: `no ${what} succeeded ${tried}${error ? ` (${error})` : ''}` };
  };
}

/**
 * Each kind of operation must succeed at least once, as in Maelstrom: a node that refuses every `cas` is linearizable,
 * but useless. For each kind that never succeeded, the harness sends an operation that must succeed. If it cannot
 * construct one, the failure is only a warning.
 */
export function everyKind(
  kinds: ReadonlyMap<string, Kind>,
  { patience, electionUs, knowsOperations }: KindLimits,
): Goal[] {
  return [...kinds].flatMap(([f, { tries, failed, served }]): Goal[] => {
    if (served || !failed) return [];
    const never = `no ${f} ever succeeded: ${count(tries, 'attempt')} failed`;
    const operations = knowsOperations ? sureToSucceed(failed.operation, kinds) : undefined;
    if (!operations) {
      const lack = { rule: NEVER_SUCCEEDED, weight: 'warning', said: `${never} (${failed.error})` } as const;
      return tries < NOTABLE_TRIES ? [] : [{ observe() {}, pending: () => undefined, lack: () => lack }];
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
        return { rule: NEVER_SUCCEEDED, weight: 'invalid', said: `${never} under load, ${alone} (${error})` };
      },
    });
    return [goal];
  });
}

function sureToSucceed(failed: Operation, kinds: ReadonlyMap<string, Kind>): Operation[] | undefined {
  if (UNCONDITIONAL.has(failed.f)) return [failed];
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
