import type { Operation } from '../../linearizability-checker/index.js';

/** How an operation ended for its client. `pending`: it had not ended when the history did. */
export type OperationOutcome = 'ok' | 'fail' | 'info' | 'pending';

/** An operation as the checker keeps it, with what the stories say about its client. */
export interface ClientOperation<Input, Output> extends Operation<Input, Output> {
  readonly process: number;
  readonly end: OperationOutcome;
  /** The node that acknowledged it, if the history says so. */
  readonly node?: string | undefined;
}
