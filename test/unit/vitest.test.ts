import { describe, expect, it } from 'vitest';
import { casRegister } from '../../src/checkers/linearizability-checker/index.js';
import '../../src/vitest.js';

const write = { input: { f: 'write', value: 1 }, call: 0, return: 10 } as const;
const read = (output: number | null) => ({ input: { f: 'read' }, output, call: 20, return: 30 }) as const;

describe('toBeLinearizable', () => {
  it('accepts a linearizable history and names the operations that contradict each other in another', () => {
    expect([write, read(1)]).toBeLinearizable(casRegister());
    expect([write, read(null)]).not.toBeLinearizable(casRegister());
    expect(() => expect([write, read(null)]).toBeLinearizable(casRegister())).toThrow(
      /contradict.*\n {2}0: .*\n {2}1: /,
    );
  });

  it('fails if the checker could not decide', () => {
    const overdue = {
      timeoutMs: 1,
      now: (
        (ms) => () =>
          (ms += 10)
      )(0),
    };
    expect(() => expect([write, read(1)]).toBeLinearizable(casRegister(), overdue)).toThrow('reached its limit');
    expect(() => expect([write, read(1)]).not.toBeLinearizable(casRegister(), overdue)).toThrow('reached its limit');
  });
});
