import {
  type CheckOptions,
  type CheckResult,
  check,
  type Model,
} from '../../../src/checkers/linearizability-checker/index.js';
import { generate } from '../../support/history-families/generate.js';
import { nameOf, type Shape } from '../../support/history-families/shape.js';
import type { Subject } from '../../support/history-families/subject.js';

/** One row of the table. */
export interface Row {
  readonly name: string;
  /** Absent if the verdict is not known. Any verdict is then accepted. */
  readonly expected?: 'legal' | 'illegal';
  readonly operations: number;
  readonly clients?: number;
  /** Limits of time and memory. */
  readonly limit: Limit;
  /** Generates the history to measure, or a small similar one for the warm-up. */
  prepare(seed: number, size: 'full' | 'small'): Prepared;
}

export interface Limit {
  readonly ms: number;
  readonly megabytes: number;
}

/** A history that is ready to be checked. */
export interface Prepared {
  readonly operations: number;
  check(options: CheckOptions): CheckResult;
}

/** Default limit of a row. */
export const GENERAL_LIMIT: Limit = { ms: 60_000, megabytes: 2048 };

const SMALL = 2000;

/** Makes a row for a generated family. */
export function row<State, Input, Output>(
  subject: Subject<Input, Output>,
  model: Model<State, Input, Output>,
  shape: Shape,
  limit: Partial<Limit> = {},
): Row {
  const { operations, clients, fault, crashed } = shape;
  const small = Math.min(operations, SMALL);
  const smallShape = { ...shape, operations: small, ...(crashed && { crashed: Math.min(crashed, small / 20) }) };
  return {
    name: nameOf(subject, shape),
    operations,
    clients,
    ...(fault !== 'subtle' && { expected: fault === undefined ? 'legal' : 'illegal' }),
    limit: { ...GENERAL_LIMIT, ...limit },
    prepare(seed, size) {
      const history = generate(subject, size === 'small' ? smallShape : shape, seed);
      return { operations: history.length, check: (options) => check(model, history, options) };
    },
  };
}
