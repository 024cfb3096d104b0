import type { Operation } from '../model.js';

/**
 * An algorithm that decides one key, event by event. An operation's result is already known when its call is passed in.
 */
export interface OnlineDecider<State, Input, Output> {
  readonly name: string;
  readonly visited: number;
  /** The state, if it is certain and no operation is running. */
  readonly onlyState: State | undefined;
  /** Returns a slot that identifies the operation from then on. After `gave up`, another algorithm must decide. */
  call(operation: Operation<Input, Output>): number | 'gave up';
  return_(slot: number): 'legal' | 'illegal' | 'gave up';
  /** Ends the history. Returns `gave up` if a part of it could not be decided. */
  end(): 'legal' | 'gave up';
}
