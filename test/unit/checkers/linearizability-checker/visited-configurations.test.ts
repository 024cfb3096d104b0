import { describe, expect, it } from 'vitest';
import { MemoryBudget } from '../../../../src/checkers/linearizability-checker/budget/memory-budget.js';
import { VisitedConfigurations } from '../../../../src/checkers/linearizability-checker/visited-configurations.js';
import { Random } from '../../../../src/core/kernel/random.js';

interface Configuration {
  readonly pending: number[];
  readonly state: number;
  readonly uses: number[];
}

/** A random configuration. There are only a few different ones, so many are already known. */
function configuration(random: Random, kinds: number): Configuration {
  const pending = Array.from({ length: random.int(0, 3) }, () => random.int(0, 4));
  return { pending, state: random.int(-3, 3), uses: Array.from({ length: kinds }, () => random.int(0, 3)) };
}

/** A simple reference implementation, based on a list. */
class List {
  private readonly members: Configuration[] = [];

  add(added: Configuration): boolean {
    const known = this.members.some(
      ({ pending, state, uses }) =>
        state === added.state &&
        pending.length === added.pending.length &&
        pending.every((op, index) => op === added.pending[index]) &&
        uses.every((count, index) => count <= (added.uses[index] as number)),
    );
    if (!known) this.members.push(added);
    return !known;
  }
}

describe('visited configurations', () => {
  it('include every added one, and those that differ only by more uses of lost operations', () => {
    for (const kinds of [0, 1, 2]) {
      const random = new Random(kinds + 1);
      const visited = new VisitedConfigurations();
      const list = new List();
      let added = 0;
      for (let index = 0; index < 2500; index++) {
        const each = configuration(random, kinds);
        const wanted = list.add(each);
        if (wanted) added++;
        expect(visited.add(each.pending, each.state, each.uses), `${kinds} kinds, number ${index}`).toBe(wanted);
      }
      // More configurations than the initial table and array can hold.
      expect(added).toBeGreaterThan(600);
    }
  });

  it('can be cleared', () => {
    const visited = new VisitedConfigurations();
    const states = Array.from({ length: 300 }, (_, state) => state);
    const add = () => states.map((state) => visited.add([1], state, [0]));
    expect(new Set(add())).toEqual(new Set([true]));
    expect(new Set(add())).toEqual(new Set([false]));
    visited.clear();
    expect(new Set(add())).toEqual(new Set([true]));
    expect(new Set(add())).toEqual(new Set([false]));
  });

  it('are distinguished even if their hashes are equal', () => {
    // There are enough configurations that some have equal 32-bit hashes.
    const visited = new VisitedConfigurations();
    let known = 0;
    for (let index = 0; index < 400_000; index++) {
      const pending = [Math.imul(index, 0x9e37_79b1) >>> 1, Math.imul(index ^ 0x5555, 0x2545_f491) >>> 1];
      if (!visited.add(pending, 0, [])) known++;
    }
    expect(known).toBe(0);
  });

  it('can have any size', () => {
    for (let length = 0; length < 6; length++) {
      for (let kinds = 0; kinds < 8; kinds++) {
        const visited = new VisitedConfigurations();
        const add = (state: number, used: number) =>
          visited.add(Array(length).fill(state), state, Array(kinds).fill(used));
        const states = [...Array(400).keys()];
        const added = [2, 1, 1].map((used) => states.filter((state) => add(state, used)).length);
        // A configuration with fewer uses counts as new if uses are counted.
        expect(added, `${length} pending, ${kinds} kinds`).toEqual([400, kinds > 0 ? 400 : 0, 0]);
      }
    }
  });

  it('are all kept when the memory is full', () => {
    for (let bytes = 6_000; bytes < 26_000; bytes += 100) {
      const visited = new VisitedConfigurations(new MemoryBudget(bytes));
      let added = 0;
      const fill = () => {
        while (visited.add([added], 0, [])) added++;
      };
      expect(fill).toThrow('out of memory');
      expect(added).toBeGreaterThan(50);
      const forgotten = Array.from({ length: added }, (_, op) => visited.add([op], 0, [])).indexOf(true);
      expect(forgotten, `${bytes} bytes`).toBe(-1);
    }
  });
});
