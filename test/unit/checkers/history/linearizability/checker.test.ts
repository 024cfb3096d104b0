import { describe, expect, it } from 'vitest';
import { checkEvents } from '../../../../../src/checkers/common/check-events.js';
import { linearizability } from '../../../../../src/checkers/history/linearizability/checker.js';
import type { CheckResult } from '../../../../../src/core/contracts/checker.js';
import type { RunEvent } from '../../../../../src/core/history/events.js';
import { done, fail, info, invoke, ok } from '../../events.js';

async function judge(model: 'cas-register' | 'append-list', ...events: RunEvent[]): Promise<CheckResult> {
  const ordered = events.sort((left, right) => left.timeUs - right.timeUs);
  const [result] = await checkEvents([ordered], [linearizability({ model })], 10_000);
  if (!result) throw new Error('no result');
  return result;
}
const register = (...events: RunEvent[]) => judge('cas-register', ...events);
const list = (...events: RunEvent[]) => judge('append-list', ...events);
const key = 'k2';
const write = (from: number, to: number, process: number, value: number) =>
  done(from, to, process, 'write', { key, value });
const read = (from: number, to: number, process: number, value: number | null) => [
  invoke(from, process, 'read', { key }),
  ok(to, process, 'read', { key, value }),
];
const append = (from: number, to: number, process: number, value: number) =>
  done(from, to, process, 'append', { key, value });
const readAll = (from: number, to: number, process: number, value: number[]) => [
  invoke(from, process, 'read', { key }),
  ok(to, process, 'read', { key, value }),
];

describe('registers', () => {
  it('a linearizable history is valid', async () => {
    const result = await register(
      ...write(0, 10, 1, 41),
      ...read(5, 15, 2, 41),
      ...write(20, 30, 1, 42),
      ...read(25, 35, 2, 41),
    );
    expect(result.verdict).toBe('valid');
    expect(result.summary).toBe('4 operations over 1 key are linearizable.');
  });

  it('a stale read is explained with the writes that determine the state', async () => {
    const result = await register(
      ...write(0, 10, 1, 41),
      ...write(11_240, 11_260, 1, 42),
      ...read(11_300, 11_310, 2, 42),
      ...read(12_280, 12_310, 3, 41),
    );
    expect(result.verdict).toBe('invalid');
    const [anomaly] = result.anomalies;
    expect(anomaly?.kind).toBe('stale-read');
    expect(anomaly?.title).toMatch(/^process 3 read k2 = 41 at 12\.310 s, but /);
    expect(anomaly?.story.join('\n')).toMatch(/^12\.280 s to 12\.310 s: process 3 read k2 = 41, but /m);
    expect(anomaly?.story.join('\n')).toMatch(/process 1 wrote 42 to k2|process 2 read k2 = 42/);
    expect(anomaly?.operations).toContainEqual({ process: 3, invokeUs: 12_280_000 });
  });

  it('an anomaly has the states of the register up to the answer that no order explains', async () => {
    const result = await register(
      ...write(0, 10, 1, 41),
      ...write(20, 30, 1, 42),
      ...read(22, 28, 2, 42),
      ...read(40, 50, 3, 41),
    );
    const states = result.anomalies[0]?.states;
    expect(states).toMatchObject({ object: 'k2', before: 'nothing' });
    expect(states?.steps.map(({ atUs, operation, state }) => [atUs, operation, state])).toEqual([
      [0, 'write(41)', '41'],
      [20_000, 'write(42)', '42'],
      [22_000, 'read() = 42', '42'],
    ]);
    expect(states?.refused).toEqual({ atUs: 50_000, process: 3, operation: 'read() = 41' });
  });

  it('an acknowledged write that no later read returns is a lost write', async () => {
    const result = await register(...write(0, 10, 1, 41), ...write(20, 30, 1, 42), ...read(40, 50, 3, 41));
    expect(result.anomalies[0]?.kind).toBe('lost-write');
    expect(result.anomalies[0]?.title).toBe(
      'process 3 read k2 = 41 at 0.050 s, but 42 had been written and acknowledged at 0.030 s, and no later operation finds it',
    );
  });

  it('reads of a value that was never written, whose write failed, or that was written later are distinguished', async () => {
    expect((await register(...write(0, 10, 1, 1), ...read(20, 30, 2, 7))).anomalies[0]?.kind).toBe('impossible-read');
    expect(
      (
        await register(
          invoke(0, 1, 'write', { key, value: 7 }),
          fail(5, 1, 'write', { key, value: 7, error: 'not-leader' }),
          ...read(20, 30, 2, 7),
        )
      ).anomalies[0]?.kind,
    ).toBe('aborted-read');
    expect((await register(...read(0, 10, 2, 7), ...write(20, 30, 1, 7))).anomalies[0]?.kind).toBe('future-read');
  });

  it('a story does not say that a refused compare-and-set found another value', async () => {
    const cas = { key, value: [1, 7] };
    const refused = [invoke(12, 1, 'cas', cas), fail(15, 1, 'cas', { ...cas, error: 'busy' })];
    const { anomalies } = await register(...write(0, 10, 1, 1), ...refused, ...read(20, 30, 2, 7));
    expect(anomalies[0]?.story.join(' ')).toContain('tried to change k2 from 1 to 7, which failed');
  });

  it('a write with an unknown outcome may take effect later or never', async () => {
    const crashed = [invoke(0, 1, 'write', { key, value: 1 }), info(10, 1, 'write', { key, value: 1 })];
    expect((await register(...crashed, ...read(20, 30, 2, null), ...read(40, 50, 2, 1))).verdict).toBe('valid');
    expect((await register(...crashed, ...read(20, 30, 2, 1), ...read(40, 50, 2, null))).verdict).toBe('invalid');
  });

  it('a write that was still open at the end may take effect or not', async () => {
    const result = await register(invoke(0, 1, 'write', { key, value: 1 }), ...read(20, 30, 2, 1));
    expect(result.verdict).toBe('valid');
  });

  it('a failed compare-and-set shows another value only if its error says so', async () => {
    const failed = (error: string) => [
      ...write(0, 10, 1, 1),
      invoke(20, 2, 'cas', { key, value: [1, 2] }),
      fail(30, 2, 'cas', { key, value: [1, 2], error }),
    ];
    expect((await register(...failed('cas-mismatch'))).anomalies[0]?.kind).toBe('impossible-cas-failure');
    expect((await register(...failed('no-leader'))).verdict).toBe('valid');
  });

  it('two compare-and-sets cannot both replace the same value', async () => {
    const cas = (process: number, value: number) => done(20, 30 + process, process, 'cas', { key, value: [1, value] });
    const result = await register(...write(0, 10, 1, 1), ...cas(2, 2), ...cas(3, 3));
    expect(result.anomalies[0]?.kind).toBe('double-cas');
  });

  it('a compare-and-set that failed without a reason counts as an answer of the register', async () => {
    const failed = (error: string) =>
      register(invoke(0, 1, 'cas', { key, value: [1, 2] }), fail(10, 1, 'cas', { key, error }));
    expect((await failed('failed')).verdict).toBe('valid');
    expect((await failed('no-leader')).verdict).toBe('unknown');
  });

  it('a history without an acknowledged operation is unknown', async () => {
    expect((await register(invoke(0, 1, 'read', { key }), info(10, 1, 'read', { key }))).verdict).toBe('unknown');
  });
});

describe('the initial value of a register', () => {
  const judged = async (events: RunEvent[], options: { initial?: number; isOfFile?: boolean }) => {
    const ordered = events.sort((left, right) => left.timeUs - right.timeUs);
    const [result] = await checkEvents([ordered], [linearizability({ model: 'cas-register', ...options })], 10_000);
    return result;
  };
  const early = (value: number) => [...read(0, 10, 1, value), ...write(20, 30, 2, 5)];

  it('is suggested if it explains the history', async () => {
    expect(await judged(early(0), {})).toMatchObject({
      verdict: 'invalid',
      summary: expect.stringContaining(
        'With the initial value 0, the history is linearizable: set it with --initial 0.',
      ),
    });
    expect((await judged(early(0), { initial: 0 }))?.verdict).toBe('valid');
    expect((await judged(early(5), { isOfFile: true }))?.verdict).toBe('invalid');
  });

  it('is mentioned in addition to another violation if no client wrote it', async () => {
    const stale = [...early(0), ...read(40, 50, 1, 0)];
    const result = await judged(stale, { isOfFile: true });
    expect(result?.verdict).toBe('invalid');
    expect(result?.summary).toContain('If the initial value is 0, set it with --initial 0');
    const written = [...read(0, 10, 1, 0), ...write(20, 30, 2, 0), ...write(32, 34, 2, 1), ...read(40, 50, 1, 0)];
    expect((await judged(written, { isOfFile: true }))?.summary).not.toContain('--initial');
  });
});

describe('lists', () => {
  it('a linearizable history is valid', async () => {
    const result = await list(...append(0, 10, 1, 1), ...append(5, 15, 2, 2), ...readAll(20, 30, 3, [2, 1]));
    expect(result.verdict).toBe('valid');
  });

  it('duplicate, missing and vanished elements are distinguished', async () => {
    const kind = async (...events: RunEvent[]) => (await list(...events)).anomalies[0]?.kind;
    expect(await kind(...append(0, 10, 1, 1), ...readAll(20, 30, 3, [1, 1]))).toBe('duplicate-append');
    expect(await kind(...append(0, 10, 1, 1), ...readAll(20, 30, 3, []))).toBe('lost-write');
    expect(await kind(...append(0, 10, 1, 1), ...readAll(20, 30, 3, [1]), ...readAll(40, 50, 3, []))).toBe(
      'stale-read',
    );
    expect(
      await kind(
        ...append(0, 10, 1, 1),
        ...append(0, 10, 2, 2),
        ...readAll(20, 30, 3, [1, 2]),
        ...readAll(40, 50, 3, [2, 1]),
      ),
    ).toBe('reordered-appends');
  });
});

describe('malformed histories', () => {
  it('are rejected with the time and the process', async () => {
    await expect(register(invoke(0, 1, 'read', { key }), invoke(5, 1, 'read', { key }))).rejects.toThrow(
      /at 5000 µs.*process 1 still has an open operation, invoked at 0 µs/,
    );
    await expect(register(ok(5, 1, 'read', { key }))).rejects.toThrow(/process 1 has no open operation/);
    await expect(
      register(invoke(0, 1, 'read', { key }), info(5, 1, 'read', { key }), invoke(6, 1, 'read', { key })),
    ).rejects.toThrow(/must not continue after/);
  });
});

describe('a history that is too long to keep in memory', () => {
  const long = (wrong: number | undefined): RunEvent[] =>
    Array.from({ length: 400 }, (_, index) => [
      ...write(30 * index, 30 * index + 25, 1, index),
      ...read(30 * index + 10, 30 * index + 28, 2, index === wrong ? index - 5 : index),
    ]).flat();
  const judgeLong = async (events: RunEvent[]) => {
    const ordered = events.sort((left, right) => left.timeUs - right.timeUs);
    const checker = linearizability({ model: 'cas-register', kept: 100 });
    const [result] = await checkEvents([ordered], [checker], 10_000);
    return { result, details: checker.details() };
  };

  it('is checked while it is read', async () => {
    const { result } = await judgeLong(long(undefined));
    expect(result?.verdict).toBe('valid');
    expect(result?.facts.operations).toBe(800);
  });

  it('gets the same explanation of a violation', async () => {
    const { result, details } = await judgeLong(long(390));
    expect(result?.verdict).toBe('invalid');
    expect(result?.anomalies[0]?.title).toContain('process 2 read k2 = 385');
    expect(details?.partitions[0]?.violation?.operations.map(({ text }) => text)).toContain('read() = 385');
  });
});

describe('the story of a violation', () => {
  it('says up to when the history was linearizable, and which weaker models it satisfies', async () => {
    const result = await register(...write(0, 10, 1, 41), ...write(20, 30, 1, 42), ...read(40, 50, 3, 41));
    const story = result.anomalies[0]?.story ?? [];
    expect(story).toContain(
      'Before 0.050 s, the history of k2 was linearizable: 2 operations had returned. In one valid order, k2 then held 42.',
    );
    expect(story.at(-1)).toMatch(/^The history still satisfies: sequential consistency of all keys, /);
    expect(story.at(-1)).toContain('monotonic reads');
  });
});

describe('a long story', () => {
  it('starts where the state is certain, and is complete in the JSON', async () => {
    // Other clients wait for the lock all the time.
    const turns = Array.from({ length: 60 }, (_, turn) => [
      ...done(Math.max(0, 100 * turn - 290), 100 * turn + 10, turn % 4, 'acquire'),
      ...done(100 * turn + 20, 100 * turn + 30, turn % 4, 'release'),
    ]).flat();
    const last = [...done(0, 6110, 4, 'acquire'), ...done(0, 6130, 5, 'acquire')];
    const events = [...turns, ...last].sort((left, right) => left.timeUs - right.timeUs);
    const [result] = await checkEvents([events], [linearizability({ model: 'mutex' })], 10_000);
    const [anomaly] = result?.anomalies ?? [];
    expect(anomaly?.story.length).toBeGreaterThan(60);
    expect(anomaly?.brief?.slice(0, 4)).toEqual([
      "At 5.930 s, after 120 operations, the object was free. The full story is in the output of --json and in a run's report.",
      '0.000 s to 6.110 s: process 4: acquire().',
      '0.000 s to 6.130 s: process 5: acquire(), which no order explains.',
      'From that state on, no order of these operations explains all their results.',
    ]);
  });

  it('has no second version if it is short', async () => {
    const result = await register(...write(0, 10, 1, 41), ...read(40, 50, 3, 42));
    expect(result.anomalies[0]).not.toHaveProperty('brief');
  });
});

describe('a linearization', () => {
  /** Replays a linearization with a simple register, from the texts of the report alone. */
  function replays(order: readonly { text: string; callUs: number; returnUs?: number }[]): boolean {
    let value = 'null';
    let latestCall = 0;
    for (const { text, callUs, returnUs } of order) {
      if ((returnUs ?? Number.POSITIVE_INFINITY) < latestCall) return false;
      latestCall = Math.max(latestCall, callUs);
      const [, f, argument, answer] = /^(\w+)\((.*)\)(?: = (.*))?$/.exec(text) ?? [];
      if (f === 'read' && answer !== value) return false;
      if (f === 'write') value = argument ?? '';
      if (f === 'cas') {
        const [expected, replacement] = (argument ?? '').split(', ');
        if ((expected === value) !== (answer === 'true')) return false;
        if (expected === value) value = replacement ?? '';
      }
    }
    return true;
  }

  it('can be replayed without the checker', async () => {
    const checker = linearizability({ model: 'cas-register' });
    const cas = [invoke(40, 4, 'cas', { key, value: [42, 43] }), ok(55, 4, 'cas', { key, value: [42, 43] })];
    const events = [
      ...write(0, 10, 1, 41),
      ...read(5, 35, 2, 42),
      ...write(8, 30, 3, 42),
      ...cas,
      ...read(50, 60, 1, 43),
    ];
    await checkEvents([events.sort((left, right) => left.timeUs - right.timeUs)], [checker], 10_000);
    const { order = [] } = JSON.parse(JSON.stringify(checker.details())).partitions[0];
    expect(order).toHaveLength(5);
    expect(replays(order)).toBe(true);
    expect(replays([...order].reverse())).toBe(false);
  });
});
