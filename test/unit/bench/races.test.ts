import { describe, expect, it } from 'vitest';
import { editedFiles, type Variant } from '../../bench/races/build.js';
import { choose } from '../../bench/races/choice.js';

describe('the planted races', () => {
  it.each(choose([]).races)('$name fits its store, and only the widened build has an added sleep', (race) => {
    const sleeps = (variant: Variant): boolean =>
      /parkNanos|time::sleep/.test([...editedFiles(race, variant).values()].join());
    expect([sleeps('planted'), sleeps('widened')]).toEqual([false, true]);
  });

  it('are chosen by language or by name', () => {
    expect(choose(['--races', 'java,java-1,rust-2']).races).toHaveLength(6);
    expect(() => choose(['--races', 'go'])).toThrow('There is no race "go"');
  });
});
