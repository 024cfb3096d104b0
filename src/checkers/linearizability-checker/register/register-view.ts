import type { Scalar } from '../models/operations.js';

/**
 * An operation, if its object is viewed as a register:
 *
 * - `read`: the register held this value.
 * - `write`: it holds this value from now on.
 * - `cas`: it held `expected` and holds `value` from now on. If the result is unknown, this happened only if it held
 *   `expected`.
 * - `not`: the register held another value than this.
 */
export type RegisterAction =
  | { readonly kind: 'read' | 'write' | 'not'; readonly value: Scalar }
  | { readonly kind: 'cas'; readonly expected: Scalar; readonly value: Scalar };

/** Describes a model's objects as registers, so that the algorithms for registers can decide them. */
export interface RegisterView<State, Input, Output> {
  /** The register's value in this state. */
  valueOf(state: State): Scalar;
  /** The state in which the register holds this value. */
  stateOf(value: Scalar): State;
  /** Returns `undefined` if a register has no such operation. `output` is `undefined` if the result is unknown. */
  action(input: Input, output: Output | undefined): RegisterAction | undefined;
}
