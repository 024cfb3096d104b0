import { describe, expect, it } from 'vitest';
import {
  type LinearizabilityOptions,
  linearizability,
} from '../../../../src/checkers/history/linearizability/checker.js';
import type { StateMachine } from '../../../../src/checkers/models/state-machine.js';
import type { CheckResult } from '../../../../src/core/contracts/checker.js';
import type { RunEvent, Value } from '../../../../src/core/history/events.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { outcomes } from '../../../../src/systems/clients/outcomes.js';
import { done, fail, info, invoke, ok } from '../events.js';

/** A stack of at most two values. It changes the state that it gets. */
const STACK: StateMachine<unknown[]> = {
  initial: [],
  refusals: ['full'],
  apply(stack, { f, value }) {
    if (f === 'read') return outcomes.ok(stack);
    if (f === 'pop') return outcomes.ok(stack.pop());
    return stack.push(value) > 2 ? outcomes.fail('full') : outcomes.ok();
  },
};

async function judge<State extends object>(
  model: LinearizabilityOptions<State>['model'],
  events: RunEvent[],
  options: Partial<LinearizabilityOptions<State>> = {},
): Promise<CheckResult> {
  const checker = linearizability({ model, ...options });
  for (const event of events.toSorted((left, right) => left.timeUs - right.timeUs)) checker.observe(event);
  return await checker.conclude(10_000);
}

const verdictOf = async (...events: RunEvent[][]) => (await judge(STACK, events.flat())).verdict;
const push = (atMs: number, value: Value, key = 'k') => done(atMs, atMs + 1, 1, 'push', { key, value });
const answer = (atMs: number, f: string, value: Value, key = 'k') => [
  invoke(atMs, 2, f, { key }),
  ok(atMs + 1, 2, f, { key, value }),
];
const ended = (end: typeof fail, atMs: number, error: string) => [
  invoke(atMs, 3, 'push', { key: 'k', value: 'x' }),
  end(atMs + 1, 3, 'push', { key: 'k', value: 'x', error }),
];

describe("a user's state machine", () => {
  it('may change its state, and each key has its own', async () => {
    expect(await verdictOf(push(0, 'a'), push(2, 'b', 'other'), answer(4, 'read', ['a']))).toBe('valid');
    expect(STACK.initial).toEqual([]);
  });

  it('warns of refusals that it does not list, but not of a node that was down', async () => {
    const { refusals: _, ...without } = STACK;
    const after = (model: StateMachine<unknown[]>, error: string) =>
      judge(model, [...answer(0, 'read', []), ...ended(fail, 2, error)]);
    for (const result of [await after(without, 'full'), await after(STACK, 'FULL')])
      expect(result).toMatchObject({
        caveat: 'warning',
        summary: expect.stringMatching(/Assay did not check the refusals "full"/i),
      });
    expect((await after(without, 'connection refused')).caveat).toBeUndefined();
  });

  it.each([
    'no answer within the time limit',
    'no answer within 1s',
    'n2 did not execute it: "BUSY"',
    'Unexpected end of JSON input, from status 200: no body',
    'Unexpected token, after the answer "?"',
    'the client program is not running',
  ])('does not take Assay\'s own "%s" for a refusal', async (error) => {
    expect((await judge(STACK, [...answer(0, 'read', []), ...ended(fail, 2, error)])).caveat).toBeUndefined();
  });

  it('takes null for no result, but no other', async () => {
    expect(await verdictOf(answer(0, 'pop', null))).toBe('valid');
    expect(await verdictOf(answer(0, 'pop', 'ghost'))).toBe('invalid');
  });

  it('compares results whatever the order of their fields', async () => {
    expect(await verdictOf(push(0, { a: 1, b: 2 }), answer(2, 'pop', { b: 2, a: 1 }))).toBe('valid');
  });

  it('lets an unknown operation happen at any later time, once or never', async () => {
    const unknown = ended(info, 0, 'timeout');
    expect(await verdictOf(unknown, answer(2, 'read', []))).toBe('valid');
    expect(await verdictOf(unknown, answer(2, 'read', []), answer(4, 'read', ['x']))).toBe('valid');
    expect(await verdictOf(unknown, answer(2, 'read', ['x', 'x']))).toBe('invalid');
  });

  it('must agree with a refusal, which changes nothing, and learns nothing from another failure', async () => {
    const full = [...push(0, 'a'), ...push(2, 'b')];
    expect(await verdictOf(full, ended(fail, 4, 'full'), answer(6, 'read', ['a', 'b']))).toBe('valid');
    expect(await verdictOf(full, push(4, 'c'))).toBe('invalid');
    expect(await verdictOf(push(0, 'a'), ended(fail, 4, 'full'))).toBe('invalid');
    expect(await verdictOf(push(0, 'a'), ended(fail, 4, 'not the leader'))).toBe('valid');
    expect(await verdictOf(ended(fail, 0, 'not the leader'), answer(2, 'read', ['x']))).toBe('invalid');
  });

  it('tells the updates before a wrong result, and the result that it expected', async () => {
    const { anomalies } = await judge(STACK, [...push(0, 'a,b'), ...answer(2, 'pop', 'a')]);
    expect(anomalies[0]?.story).toEqual([
      '0.000 s to 0.001 s: process 1: push("a,b").',
      '0.002 s to 0.003 s: process 2: pop() = "a", which no order explains.',
      'No order of these operations explains all their results.',
      'Before 0.003 s, the history of k was linearizable: 1 operation had returned. In one valid order, k then was ["a,b"]. In that state, the model returns pop() = "a,b".',
    ]);
  });

  it('is unknown, with the way out, if time runs out', async () => {
    const checker = linearizability({ model: STACK });
    for (const event of [...push(0, 'a'), ...answer(2, 'pop', 'a')]) checker.observe(event);
    expect(await checker.conclude(0)).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining('fewer operations'),
    });
  });

  it('allows a stale read if the system promises only sequential consistency', async () => {
    const stale = [...push(0, 'a'), ...answer(2, 'read', [])];
    expect((await judge(STACK, stale)).verdict).toBe('invalid');
    expect((await judge(STACK, stale, { promise: 'sequential' })).verdict).toBe('valid');
    expect((await judge(STACK, answer(2, 'read', ['b']), { promise: 'sequential' })).verdict).toBe('invalid');
  });

  it('may be an instance with maps and shared parts, whose order tells states apart', async () => {
    class Names {
      private readonly all = new Map<unknown, number>();
      private readonly same = this.all;
      add(name: unknown): void {
        this.all.set(name, 0);
      }
      list(): unknown[] {
        return [...this.same.keys()];
      }
    }
    const model: StateMachine<Names> = {
      initial: new Names(),
      apply: (names, { f, value }) => outcomes.ok(f === 'read' ? names.list() : names.add(value)),
    };
    const both = [...done(0, 5, 1, 'add', { key: 'k', value: 'a' }), ...done(1, 5, 3, 'add', { key: 'k', value: 'b' })];
    const verdicts = ['ab', 'ba', 'a'].map(
      async (names) => (await judge(model, [...both, ...answer(6, 'read', [...names])])).verdict,
    );
    expect(await Promise.all(verdicts)).toEqual(['valid', 'valid', 'invalid']);
  });

  it('judges random histories of a register as the built-in model does, also as a stream', async () => {
    const register: StateMachine<{ held: unknown }> = {
      initial: { held: null },
      refusals: ['cas-mismatch'],
      apply(state, { f, value }) {
        if (f === 'read') return outcomes.ok(state.held);
        const [expected, next] = f === 'cas' ? (value as Value[]) : [state.held, value];
        if (expected !== state.held) return outcomes.casMismatch();
        state.held = next;
        return outcomes.ok();
      },
    };
    const random = new Random(1);
    const seen = new Set<string>();
    for (let round = 0; round < 40; round++) {
      const events = Array.from({ length: 5 }, (_, process) => {
        const [atMs, f, number] = [random.int(0, 20), random.pick(['read', 'write', 'cas']), random.int(1, 2)];
        const value = f === 'cas' ? [number, 3 - number] : number;
        const end = random.pick([ok, ok, ok, info, fail]);
        const error = f === 'cas' ? 'cas-mismatch' : 'no leader';
        return [invoke(atMs, process, f, f === 'read' ? {} : { value }), end(atMs + 8, process, f, { value, error })];
      }).flat();
      const { verdict } = await judge('cas-register', events);
      expect((await judge(register, events, round % 2 ? { kept: 2 } : {})).verdict).toBe(verdict);
      seen.add(verdict);
    }
    expect([...seen]).toEqual(expect.arrayContaining(['valid', 'invalid']));
  });
});

describe('a state machine that breaks its contract gives no verdict, but an error', () => {
  function boom(): never {
    throw new Error('boom');
  }
  let outside = 0;
  class Secret {
    #count = 0;
    add(): number {
      return ++this.#count;
    }
  }

  it.each<[string, object]>([
    ['threw "boom" for push("a") in the state []', { apply: boom }],
    ['returned no outcome for push("a")', { apply: async () => outcomes.ok() }],
    ['refused with "busy"', { apply: () => outcomes.fail('busy') }],
    ['gave two different answers', { apply: () => outcomes.ok(outside++) }],
    ['changed its state for push("a")', { reads: ['push'] }],
    ['must be JSON, not a Map or a Set', { apply: () => outcomes.ok(new Set()) }],
    ['holds a function', { initial: { next: () => 1 } }],
    ['holds an instance of Date', { initial: [new Date(0)] }],
    ['private member', { initial: new Secret(), apply: (secret: Secret) => outcomes.ok(secret.add()) }],
    ['needs an `initial` object', { initial: 0 }],
  ])('%s', async (message, change) => {
    await expect(judge({ ...STACK, ...change } as StateMachine, push(0, 'a'))).rejects.toMatchObject({
      code: 'plugin',
      message: expect.stringContaining(message),
      wayOut: expect.any(String),
    });
  });
});

it('the story of a counter that is too high shows the increments before the read', async () => {
  const increments = [0, 2, 9].flatMap((ms) => done(ms, ms + 1, 1, 'increment', { key: 'k', value: 1 }));
  const [anomaly] = (await judge('counter', [...increments, ...answer(4, 'read', 3)])).anomalies;
  expect(anomaly?.title).toContain('read() = 3');
  expect(anomaly?.operations.map(({ invokeUs }) => invokeUs)).toEqual([0, 2000, 4000]);
});
