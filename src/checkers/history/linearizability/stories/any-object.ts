import type { Anomaly } from '../../../../core/contracts/checker.js';
import { type Micros, showTime } from '../../../../core/kernel/units.js';
import { closingSentence, describeInterval, NO_ORDER_SENTENCE } from './shared-sentences.js';
import type { ClassifiedViolation } from './violation-kinds.js';

/** One operation in the words of its model. */
export interface DescribedOperation {
  readonly process: number;
  /** The operation as text, such as "dequeue() = 3". */
  readonly text: string;
  readonly call: Micros;
  /** Absent if its outcome is unknown. */
  readonly return?: Micros;
  /** Whether it only helps the reader: the others contradict each other whatever its outcome was. */
  readonly isContext?: boolean;
}

export interface ObjectViolation {
  readonly key: string;
  /** Whether no smaller set of the operations is a contradiction. Absent: the story does not say. */
  readonly minimal?: boolean;
  /** Operations that contradict each other, and those that produced the values which they found, in call order. */
  readonly operations: readonly DescribedOperation[];
  /** What is wrong with the operation that returned last, if the model can tell. */
  readonly classified?: ClassifiedViolation | undefined;
}

/** Describes a violation for any model, by listing the operations that cannot all have had their recorded results. */
export function describeObjectViolation({ key, minimal, operations, classified }: ObjectViolation): Anomaly {
  // Blame the operation that returned last: the history became illegal when its result arrived.
  const needed = operations.filter(({ isContext }) => !isContext);
  const violating = needed.reduce((last, each) => ((each.return ?? 0) > (last.return ?? 0) ? each : last));
  const where = key === '' ? '' : ` on ${key}`;
  const { observed, because, ...kinds } = classified ?? {
    kind: 'not-linearizable',
    observed: `no order of the operations explains process ${violating.process}'s ${violating.text}${where}`,
    because: '',
  };
  return {
    ...kinds,
    title: `${observed} at ${showTime(violating.return ?? violating.call)}${because}`,
    story: [
      ...operations.map((each) => {
        if (classified && each === violating) return `${describeInterval(each)}: ${observed}${because}.`;
        const unknown = each.return === undefined ? ', outcome unknown' : '';
        const wrong = each === violating ? ', which no order explains' : '';
        return `${describeInterval(each)}: process ${each.process}: ${each.text}${unknown}${wrong}.`;
      }),
      minimal === undefined ? NO_ORDER_SENTENCE : closingSentence(minimal),
    ],
    operations: operations.map(({ process, call }) => ({ process, invokeUs: call })),
    ...(operations.at(-1) !== violating && { violating: operations.indexOf(violating) }),
    fromUs: Math.min(...operations.map(({ call }) => call)),
    toUs: Math.max(...needed.map((operation) => operation.return ?? operation.call)),
  };
}
