import type { Anomaly, CheckResult, Verdict } from '../../../core/contracts/checker.js';
import type { Consistency } from '../../../core/contracts/consistency.js';
import { count } from '../../../core/kernel/count.js';
import type { WeakerModelResult } from '../../linearizability-checker/weaker-models/result.js';
import { type DescribedOperation, describeObjectViolation } from './stories/any-object.js';

type Weaker = Exclude<Consistency, 'linearizable'>;

/**
 * Judges a system that promises less than linearizability. A linearizable history satisfies every promise. For other
 * histories:
 *
 * - `sequential` requires sequential consistency of each key.
 * - `eventual` requires only that some order of the updates explains every read, however stale. Satisfying any one
 *   session guarantee proves this.
 */
export function judgedByWeakerModel(
  promise: Weaker,
  linearizability: CheckResult,
  weaker: readonly WeakerModelResult[],
  operationAt: (index: number) => DescribedOperation,
): CheckResult {
  const facts = { ...linearizability.facts, promise };
  if (linearizability.verdict !== 'invalid') {
    return {
      ...linearizability,
      summary: `${linearizability.summary} The system promises a weaker model: ${promise}.`,
      facts,
    };
  }
  const relevant = weaker.filter(({ model, scope }) =>
    promise === 'sequential'
      ? model === 'sequential consistency' && scope === 'each key'
      : model !== 'sequential consistency',
  );
  const verdict = verdictOn(relevant);
  const name = `${promise} consistency, which the system promises`;
  if (verdict === 'valid') {
    const summary = `The history satisfies ${name}. It is not linearizable.`;
    return { ...linearizability, verdict, summary, anomalies: [], facts };
  }
  const [first] = relevant;
  if (verdict === 'unknown' || first === undefined) {
    const why = relevant.find((each) => each.verdict === 'unknown')?.reason ?? 'the history is too long for that check';
    const summary = `Not linearizable, and it is undecided whether the history satisfies ${name}: ${why}.`;
    return { ...linearizability, verdict: 'unknown', summary, anomalies: [], facts };
  }
  const anomalies = [anomalyOf(promise, first, operationAt)];
  return { ...linearizability, verdict, summary: `The history violates ${name}: ${first.reason}.`, anomalies, facts };
}

/** Valid if any one of the models holds, invalid only if all are violated. */
function verdictOn(results: readonly WeakerModelResult[]): Verdict {
  if (results.some(({ verdict }) => verdict === 'holds')) return 'valid';
  return results.length > 0 && results.every(({ verdict }) => verdict === 'violated') ? 'invalid' : 'unknown';
}

function anomalyOf(
  promise: Weaker,
  { reason, key = '', operations = [], core, minimal = false }: WeakerModelResult,
  operationAt: (index: number) => DescribedOperation,
): Anomaly {
  const kind = `not-${promise}`;
  if (operations.length === 0) return { kind, title: reason, story: [`${reason}.`], operations: [] };
  const described = describeObjectViolation({ key, minimal, operations: operations.map(operationAt) });
  if (core === undefined) return { ...described, kind, title: reason };
  const few = describeObjectViolation({ key, minimal, operations: core.map(operationAt) }).story.slice(0, -1);
  const rest = `No order explains these results together with the results of ${count(operations.length - core.length, 'more operation')}.`;
  return { ...described, kind, title: reason, brief: [...few, rest] };
}
