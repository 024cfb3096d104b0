import { describe, expect, it } from 'vitest';
import { LogIndexMap } from '../../../../../src/conformance/raft/partial/by-index.js';

describe('LogIndexMap', () => {
  const letters = () => {
    const values = new LogIndexMap<string>();
    [...'abcde'].forEach((letter, index) => {
      values.set(index, letter);
    });
    return values;
  };
  const all = (values: LogIndexMap<string>) => [0, 1, 2, 3, 4, 5].map((index) => values.get(index) ?? '-').join('');

  it('forgets the values before an index and keeps the others', () => {
    const values = letters();
    values.forget(2);
    expect(all(values)).toBe('--cde-');
    values.forget(4);
    expect(all(values)).toBe('----e-');
  });

  it('ignores new values at forgotten indexes', () => {
    const values = letters();
    values.forget(2);
    values.set(1, 'B');
    values.set(2, 'C');
    values.set(5, 'F');
    expect(all(values)).toBe('--CdeF');
  });

  it('stays as it is when told to forget less than before', () => {
    const values = letters();
    values.forget(3);
    values.forget(1);
    values.forget(3);
    expect(all(values)).toBe('---de-');
  });
});
