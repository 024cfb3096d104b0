import { describe, expect, it } from 'vitest';
import {
  casRegister,
  fifoQueue,
  LinearizabilityStream,
  type Model,
  type Operation,
  type RegisterInput,
  type RegisterOutput,
  stack,
} from '../../../../src/checkers/linearizability-checker/index.js';
import { Frontier } from '../../../../src/checkers/linearizability-checker/streaming/frontier.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { registerHistory, spoilRegister } from './histories.js';
import { lossy, lossyHistory } from './lossy-register.js';
import { follow } from './online.js';

const write = (value: number) => ({ input: { f: 'write', value } as const, output: null, call: 0, return: 1 });
const read = (value: number) => ({ input: { f: 'read' } as const, output: value, call: 0, return: 1 });

describe('the frontier', () => {
  it('tells at every return whether the history is linearizable so far, and whether the state is certain', () => {
    const seen = { illegal: 0, certain: 0, uncertain: 0, gaveUp: 0 };
    for (let seed = 1; seed <= 1200; seed++) {
      const random = new Random(seed);
      const shape = { operations: random.int(3, 8), clients: random.int(2, 4), times: random.int(4, 30) };
      const rates = { crashes: random.pick([0, 0.1, 0.3]), values: random.int(1, 3), cas: random.pick([0, 0.3]) };
      const history = spoilRegister(seed, registerHistory(seed, { ...shape, ...rates }));
      follow(casRegister(), new Frontier(casRegister(), null, 1000), history, seen, `seed ${seed}`);
    }
    expect(Math.min(seen.illegal, seen.certain, seen.uncertain)).toBeGreaterThan(250);
    expect(seen.gaveUp).toBe(0);
  });

  it('does the same for a model that compares its states', () => {
    const seen = { illegal: 0, certain: 0, uncertain: 0, gaveUp: 0 };
    for (let seed = 1; seed <= 400; seed++)
      follow(lossy, new Frontier(lossy, lossy.init, 1000), lossyHistory(seed), seen, `seed ${seed}`);
    expect(seen.illegal).toBeGreaterThan(15);
    expect(seen.certain).toBeGreaterThan(15);
  });

  it('gives up if more than 31 operations run at once', () => {
    const full = (size: number) => {
      const frontier = new Frontier(casRegister(), null, 10);
      return Array.from({ length: size }, () =>
        frontier.call({ input: { f: 'read' }, output: null, call: 0, return: 1 }),
      );
    };
    expect(full(31)).toEqual([...Array(31).keys()]);
    expect(full(32).at(-1)).toBe('gave up');
  });

  it('reuses the slots of finished operations, and needs none for lost ones', () => {
    const frontier = new Frontier(casRegister(), null, 100);
    for (let round = 0; round < 100; round++) {
      frontier.call({ input: { f: 'write', value: 7 }, call: 0 });
      expect(frontier.return_(frontier.call(write(1)) as number)).toBe('legal');
    }
    const quiet = new Frontier(casRegister(), null, 100);
    quiet.call({ input: { f: 'read' }, call: 0 });
    expect(quiet.onlyState).toBe(null);
    expect([frontier.visited > 100, quiet.visited]).toEqual([true, 0]);
  });

  it('lets a running or lost operation take effect at most once', () => {
    const told = (...operations: Operation<RegisterInput, RegisterOutput>[]) => {
      const frontier = new Frontier(casRegister(), null, 100);
      let judged: string = 'legal';
      for (const operation of operations) {
        const slot = frontier.call(operation) as number;
        // An operation that returns at 9 is still running at the end.
        if (operation.return === 1 && judged === 'legal') judged = frontier.return_(slot);
      }
      return judged;
    };
    const lost = { input: { f: 'write', value: 1 }, call: 0 } as const;
    expect(told(lost, read(1), write(2), read(1))).toBe('illegal');
    expect(told(lost, lost, read(1), write(2), read(1))).toBe('legal');
    expect(told(lost, lost, read(1), write(2), read(1), write(3), read(1))).toBe('illegal');
    expect(told(lost, { ...lost, input: write(2).input }, read(2), read(1), read(2))).toBe('illegal');
    expect(told({ ...write(1), return: 9 }, read(1), write(2), read(2))).toBe('legal');
    expect(told({ ...write(1), return: 9 }, read(1), write(2), read(1))).toBe('illegal');
  });

  it('lets a lost operation take effect only if the model allows it', () => {
    const tokens: Model<{ readonly left: number }, 'take' | 'give', null> = {
      name: 'tokens',
      init: { left: 0 },
      step: ({ left }, input) => (input === 'give' ? { left: left + 1 } : left > 0 ? { left: left - 1 } : undefined),
    };
    const frontier = new Frontier(tokens, tokens.init, 100);
    frontier.call({ input: 'take', call: 0 });
    const judged = (['give', 'take', 'take'] as const).map((input) =>
      frontier.return_(frontier.call({ input, output: null, call: 0, return: 1 }) as number),
    );
    expect(judged).toEqual(['legal', 'legal', 'illegal']);
  });

  it('keeps both ways to one state if a later operation may need either', () => {
    const made = [
      { f: 'write', value: 1 },
      { f: 'cas', expected: null, value: 1 },
    ] as const;
    for (const inputs of [made, made.toReversed()]) {
      const frontier = new Frontier(casRegister(), null, 100);
      for (const input of inputs) frontier.call({ input, call: 0 });
      // The compare-and-set must explain the first read of 1, because the write is needed for the second.
      for (const operation of [read(1), write(2), read(1)]) {
        expect(frontier.return_(frontier.call(operation) as number)).toBe('legal');
      }
    }
    const other = new Frontier(casRegister(), null, 100);
    const running = other.call(read(1)) as number;
    other.call({ input: { f: 'write', value: 1 }, call: 0 });
    expect(other.return_(other.call(write(2)) as number)).toBe('legal');
    expect(other.return_(running)).toBe('legal');
    // The read took effect before 2 was written.
    expect(other.return_(other.call(read(2)) as number)).toBe('legal');
  });

  it('gives up early if there are more configurations than the limit', () => {
    const judged = (limit: number, values: number) => {
      const frontier = new Frontier(casRegister(), null, limit);
      const slots = Array.from({ length: values }, (_, value) => frontier.call(write(value)) as number);
      return [frontier.return_(slots[0] as number), frontier.visited < 1000];
    };
    // The first of four writes takes effect at its return. Before it, any subset of the other three may have taken
    // effect.
    expect(judged(8, 4)).toEqual(['legal', true]);
    expect(judged(7, 4)).toEqual(['gave up', true]);
    expect(judged(100, 14)).toEqual(['gave up', true]);
  });
});

// States of a queue or stack may have equal hashes, as [0] and [] do.
it('a lost removal can change the state even if the hash stays the same', () => {
  const queue = new LinearizabilityStream(fifoQueue());
  queue.return(queue.call({ f: 'enqueue', value: 0 }, 0, undefined), null, 1);
  queue.lose(queue.call({ f: 'dequeue' }, 2, undefined));
  queue.return(queue.call({ f: 'dequeue' }, 3, undefined), null, 4);
  expect(queue.conclude().verdict).toBe('legal');

  const pile = new LinearizabilityStream(stack());
  pile.return(pile.call({ f: 'push', value: 0 }, 0, undefined), null, 1);
  pile.lose(pile.call({ f: 'pop' }, 2, undefined));
  pile.return(pile.call({ f: 'pop' }, 3, undefined), null, 4);
  expect(pile.conclude().verdict).toBe('legal');
});
