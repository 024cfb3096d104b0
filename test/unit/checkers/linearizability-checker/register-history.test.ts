import { describe, expect, it } from 'vitest';
import {
  casRegister,
  type RegisterInput,
  type Scalar,
} from '../../../../src/checkers/linearizability-checker/index.js';
import { NEVER } from '../../../../src/checkers/linearizability-checker/model.js';
import { partitionHistory } from '../../../../src/checkers/linearizability-checker/partition-history.js';
import {
  CAS,
  eventsByRank,
  FAILED_CAS,
  NO_OP,
  READ,
  registerHistory as viewOf,
  WRITE,
} from '../../../../src/checkers/linearizability-checker/register/register-history.js';
import type { RegisterHistory } from './histories.js';

/** The register view of a history. It keeps operations that change nothing and have no result. */
function seen(history: RegisterHistory, pulse?: () => void) {
  const { readOnly: _, ...model } = casRegister();
  const view = viewOf(partitionHistory(model, history, Int32Array.from(history.keys())), casRegister(), pulse);
  if (view === undefined) throw new Error('a register is none');
  return view;
}

const done = (input: RegisterInput, output: Scalar | boolean, call: number) => ({
  input,
  output,
  call,
  return: call + 1,
});
const write = (value: Scalar, call = 0) => done({ f: 'write', value }, null, call);
const cas = (expected: Scalar, value: Scalar, output: boolean, call = 0) =>
  done({ f: 'cas', expected, value }, output, call);

describe('a history in the form for registers', () => {
  it('tells which value each operation found and wrote', () => {
    const history = [
      write('a'),
      done({ f: 'read' }, 'b', 0),
      cas('a', 'b', true),
      cas('a', 'b', false),
      cas('b', 'b', true),
      { input: { f: 'cas', expected: 'b', value: 'c' } as const, call: 0 },
      { input: { f: 'cas', expected: 'c', value: 'c' } as const, call: 0 },
      { input: { f: 'write', value: 'd' } as const, call: 0 },
    ];
    expect(new Set([READ, WRITE, CAS, FAILED_CAS, NO_OP]).size).toBe(5);
    const { kinds, values, expected, refused, returnRank, valueCount } = seen(history);
    expect([...kinds]).toEqual([WRITE, READ, CAS, FAILED_CAS, READ, CAS, NO_OP, WRITE]);
    // The numbers are 0 for null, 1 for a, 2 for b, 3 for c and 4 for d.
    expect([...values]).toEqual([1, 2, 2, 1, 2, 3, 3, 4]);
    expect([expected[2], expected[5]]).toEqual([1, 2]);
    // The fourth operation is an update that was refused, which was not yet known while it was running.
    expect([...refused]).toEqual([0, 0, 0, 1, 0, 0, 0, 0]);
    expect([...returnRank.subarray(5)]).toEqual([NEVER, NEVER, NEVER]);
    expect(valueCount).toBe(5);
  });

  it('numbers values by their first appearance, whatever they are', () => {
    const values: Scalar[] = [5, 'x', 0, 1, '1', -1, 1.5, 40, 41, 1e9, true, false, '', Number.NaN];
    // Add values on both sides of the boundary at which the lookup array for small numbers ends.
    values.push(...Array.from({ length: 60 }, (_, index) => 290 + index));
    const view = seen([...values, null, ...values].map((value) => write(value)));
    const numbers = values.map((_, index) => index + 1);
    expect([...view.values]).toEqual([...numbers, 0, ...numbers]);
    expect(view.valueCount).toBe(values.length + 1);
    const history = [write(0), write(1), write(0)];
    expect([
      ...(viewOf(partitionHistory(casRegister(0), history, Int32Array.of(0, 1, 2)), casRegister(0))?.values ?? []),
    ]).toEqual([0, 1, 0]);
  });

  it('lists its events by rank', () => {
    const history = [
      { input: { f: 'write', value: 1 } as const, call: 0, return: 9 },
      { input: { f: 'read' } as const, output: 1, call: 2, return: 4 },
      { input: { f: 'cas', expected: 2, value: 2 } as const, call: 3 },
      { input: { f: 'write', value: 2 } as const, call: 10 },
    ];
    // The third operation changes nothing and has no result. The last one has only a call.
    expect([...eventsByRank(seen(history))]).toEqual([1, 2, 0, -2, -1, 4]);
    expect([...eventsByRank(seen(history.slice(0, 3)))]).toEqual([1, 2, 0, -2, -1]);
    expect([...eventsByRank(seen([]))]).toEqual([]);
  });

  it('checks the time limit regularly, but not at every operation', () => {
    let pulses = 0;
    seen(
      Array.from({ length: 40_000 }, (_, index) => write(index, index)),
      () => pulses++,
    );
    expect(pulses).toBe(20);
  });

  it('does not exist for other objects, or for a model with operations that no register has', () => {
    const problem = partitionHistory(casRegister(), [write(1)], Int32Array.of(0));
    const { register: _, ...plain } = casRegister();
    expect(viewOf(problem, plain)).toBe(undefined);
    const { register } = casRegister();
    if (register === undefined) throw new Error('a register is none');
    expect(viewOf(problem, { ...casRegister(), register: { ...register, action: () => undefined } })).toBe(undefined);
  });
});
