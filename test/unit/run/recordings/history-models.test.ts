import { describe, expect, it } from 'vitest';
import { POSSIBLE_GUARANTEES } from '../../../../src/checkers/history/infer-model.js';
import type { RunEvent, Value } from '../../../../src/core/history/events.js';
import { checkerFor, MODELS, type ModelName } from '../../../../src/run/recordings/history-models.js';
import { done } from '../../checkers/events.js';

type Step = readonly [f: string, value?: Value, answer?: Value];

/** A history of sequential operations. */
const events = (steps: readonly Step[]): RunEvent[] =>
  steps.flatMap(([f, value = null, answer], index) => {
    const [begin, end] = done(10 * index, 10 * index + 5, 0, f, { value });
    return [begin as RunEvent, { ...(end as RunEvent), value: answer ?? value } as RunEvent];
  });

async function judge(model: ModelName, steps: readonly Step[], assumed = true) {
  const checker = await checkerFor(model, { functions: steps.map(([f]) => f), assumed });
  for (const event of events(steps)) checker.observe(event);
  const { verdict, summary } = await checker.conclude(5000);
  return { verdict, summary, as: checker.judgedAs ?? model };
}

const QUEUED: readonly Step[] = [
  ['enqueue', 1],
  ['enqueue', 2],
];
const COUNTED: readonly Step[] = [
  ['add', 3],
  ['add', 2],
];
const read = (answer: Value): Step => ['read', null, answer];

describe('a history whose model was guessed', () => {
  it('is judged by the strongest model that it satisfies', async () => {
    expect(await judge('fifo-queue', [...QUEUED, ['dequeue', null, 1]])).toMatchObject({
      verdict: 'valid',
      as: 'fifo-queue',
      summary: expect.not.stringContaining('which guarantee applies'),
    });
  });

  it('is valid if it satisfies the model that such tests usually require, and the stronger one is named', async () => {
    const unordered = await judge('fifo-queue', [...QUEUED, ['dequeue', null, 2]]);
    expect(unordered).toMatchObject({ verdict: 'valid', as: 'unordered-queue' });
    expect(unordered.summary).toContain('It violates the stronger fifo-queue. To see why, pass --model fifo-queue.');
    const total = await judge('fifo-queue', [
      ...QUEUED,
      ['dequeue', null, 2],
      ['dequeue', null, 2],
      ['drain', null, [1]],
    ]);
    expect(total).toMatchObject({ verdict: 'valid', as: 'total-queue' });
    expect(await judge('counter', [...COUNTED, read(3), ['final-read', null, 5]])).toMatchObject({ as: 'final-reads' });
    expect(await judge('set', [['broadcast', 1], read([]), read([1])])).toMatchObject({
      verdict: 'valid',
      as: 'set-full',
    });
  });

  it('is unknown if nothing tells which of two models is required', async () => {
    const stale = await judge('counter', [...COUNTED, read(3), read(5)]);
    expect(stale.verdict).toBe('unknown');
    expect(stale.summary).toMatch(/It satisfies final-reads but violates bounded-counter: .* --model final-reads or/);
    expect((await judge('set', [['add', 1], read([]), read([1])])).verdict).toBe('unknown');
    expect((await judge('bank-totals', [read({ a: 4, b: 0 }), read({ a: 5, b: -1 })])).verdict).toBe('unknown');
  });

  it('is unknown, not invalid, if the weakest model could not be checked', async () => {
    const unread = await judge('counter', [...COUNTED, read(3), ['add', 1]]);
    expect(unread.verdict).toBe('unknown');
    expect(unread.summary).toMatch(/could not decide whether the history satisfies final-reads/);
  });

  it('is judged only by models that have all its operations', async () => {
    expect((await judge('set', [['add', 1], ['remove', 1], read([1])])).verdict).toBe('invalid');
    expect((await judge('set', [['add', 1], ['remove', 1], read([])])).verdict).toBe('valid');
  });

  it('is judged even if it is long', async () => {
    const many = Array.from({ length: 150_000 }, (): Step => ['add', 1]);
    expect(await judge('final-reads', [...many, read(150_000)], false)).toMatchObject({ verdict: 'valid' });
  });

  it('is invalid if it satisfies no model', async () => {
    expect((await judge('fifo-queue', [...QUEUED, ['dequeue', null, 7]])).verdict).toBe('invalid');
    expect((await judge('fifo-queue', [...QUEUED, ['drain', null, [2]]])).verdict).toBe('invalid');
    expect((await judge('counter', [...COUNTED, read(9)])).verdict).toBe('invalid');
    expect((await judge('set', [['add', 1], read([1]), read([])])).verdict).toBe('invalid');
    expect((await judge('bank-totals', [read({ a: 4, b: 0 }), read({ a: 5, b: 0 })])).verdict).toBe('invalid');
  });

  it('is judged by the named model alone if there is one', async () => {
    expect((await judge('fifo-queue', [...QUEUED, ['dequeue', null, 2]], false)).verdict).toBe('invalid');
    expect((await judge('counter', [...COUNTED, read(3), read(5)], false)).verdict).toBe('invalid');
    expect((await judge('bank', [read({ a: 4, b: 0 }), read({ a: 4, b: 0 })], false)).verdict).toBe('valid');
  });

  it('is judged only by models that --model can name', () => {
    for (const { guarantees } of Object.values(POSSIBLE_GUARANTEES))
      for (const name of guarantees) expect(MODELS.has(name)).toBe(true);
  });
});
