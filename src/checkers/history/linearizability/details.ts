import type { Checker, CheckResult } from '../../../core/contracts/checker.js';
import type { WeakerModelResult } from '../../linearizability-checker/weaker-models/result.js';
import type { ClientOperation, OperationOutcome } from './client-operation.js';
import type { LinearizabilityResult } from './result.js';

export interface LinearizabilityChecker extends Checker {
  /** The complete result. Undefined before `conclude`. */
  details(): LinearizabilityDetails | undefined;
  /** Verdicts on other parts of the history, after `conclude`: the watches in a report of etcd's tests. */
  further?(): readonly CheckResult[];
}

/** The complete result, for programs: `assay check --json` prints it. */
export interface LinearizabilityDetails {
  /** The model's name. */
  readonly model: string;
  readonly verdict: LinearizabilityResult<unknown>['verdict'];
  readonly effort: LinearizabilityResult<unknown>['effort'];
  /** One for each key. */
  readonly partitions: readonly PartitionDetails[];
  /** Which weaker models the history satisfies. Present if it is not linearizable. */
  readonly weakerModels?: readonly WeakerModelResult[];
}

type PartitionDetails = Omit<LinearizabilityResult<unknown>['partitions'][number], 'violation' | 'order'> & {
  /** A linearization: an order of the operations that explains every result. Absent if there is none or it is too long. */
  readonly order?: readonly OperationDetails[];
  readonly violation?: {
    /** Whether no smaller set of these operations is a contradiction. */
    readonly minimal: boolean;
    /** If present, the operations contradict each other whatever the object held at this time. */
    readonly sinceUs?: number;
    /** Operations that contradict each other: they cannot all have had their recorded results. */
    readonly operations: readonly OperationDetails[];
    /** Updates outside `operations` that wrote the values which `operations` observed. */
    readonly origins: readonly OperationDetails[];
    /** The operation whose return made the history not linearizable. */
    readonly failedAt?: OperationDetails;
    /** Number of operations that returned before `failedAt`. Up to that point the history is linearizable. */
    readonly linearizablePrefix?: number;
    /** The object's state after one linearization of that prefix. */
    readonly stateBefore?: unknown;
  };
};

interface OperationDetails {
  readonly process: number;
  /** The operation as text, such as "cas(1, 2) = true". */
  readonly text: string;
  readonly callUs: number;
  readonly returnUs?: number;
  readonly outcome: OperationOutcome;
}

/** Longer linearizations are left out of the details. */
const MAX_ORDER = 10_000;

/** @param describe an operation in the words of its model: "read() = 3" */
export function detailsOf<Recorded extends ClientOperation<unknown, unknown>>(
  { verdict, effort, partitions }: LinearizabilityResult<Recorded>,
  model: string,
  describe: (operation: Recorded) => string,
): LinearizabilityDetails {
  const operationDetails = (operation: Recorded): OperationDetails => ({
    process: operation.process,
    text: describe(operation),
    callUs: operation.call,
    ...(operation.return !== undefined && { returnUs: operation.return }),
    outcome: operation.end,
  });
  return {
    model,
    verdict,
    effort,
    partitions: partitions.map(({ violation, order, ...partition }) => ({
      ...partition,
      ...(order && order.length <= MAX_ORDER && { order: order.map(operationDetails) }),
      ...(violation && {
        violation: {
          minimal: violation.minimal,
          ...(violation.since !== undefined && { sinceUs: violation.since }),
          operations: violation.forced.map(operationDetails),
          origins: violation.origins.map(operationDetails),
          ...(violation.failedAt && { failedAt: operationDetails(violation.failedAt) }),
          ...(violation.prefix && {
            linearizablePrefix: violation.prefix.operations,
            stateBefore: violation.prefix.state,
          }),
        },
      }),
    })),
  };
}
