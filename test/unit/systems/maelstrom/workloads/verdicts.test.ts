import { describe, expect, it } from 'vitest';
import type { Value } from '../../../../../src/core/history/events.js';
import type { Body } from '../../../../../src/systems/maelstrom/message.js';
import { create, error, judge, type Line } from './script.js';

const verdictOf = async (...given: Parameters<typeof judge>) => (await judge(...given)).verdict;

describe('lin-kv', () => {
  const write: Line = [{ f: 'write', key: 'k1', value: 1 }, {}];
  const read = (answer: Body): Line => [{ f: 'read', key: 'k1' }, answer];
  const cas = (from: number, answer: Body): Line => [{ f: 'cas', key: 'k1', value: [from, 2] }, answer];

  it('takes error 20 for a read of nothing, also if the system promises less', async () => {
    expect(await verdictOf('lin-kv', [read(error(20)), write, read({ value: 1 })])).toBe('valid');
    expect(await verdictOf('lin-kv', [write, read(error(20))])).toBe('invalid');
    expect(await verdictOf('lin-kv', [write, read(error(11)), read({ value: 1 })])).toBe('valid');
  });

  it.each([20, 22])('takes error %i of a cas to say only that the key did not hold its value', async (code) => {
    const refused = cas(7, error(code));
    expect(await verdictOf('lin-kv', [refused, write, refused, read({ value: 1 })])).toBe('valid');
    expect(await verdictOf('lin-kv', [write, cas(1, error(code))])).toBe('invalid');
  });

  it('lets a cas take effect after an indefinite error, but not after a definite one', async () => {
    expect(await verdictOf('lin-kv', [write, cas(1, error(13)), read({ value: 2 })])).toBe('valid');
    expect(await verdictOf('lin-kv', [write, cas(1, error(30)), read({ value: 2 })])).toBe('invalid');
  });

  it('refuses the answer to a read that has no value', async () => {
    await expect(judge('lin-kv', [read({})])).rejects.toThrow('no `value`');
  });
});

describe('echo', () => {
  const echo = (answer: Body): Line => [{ f: 'echo', value: 'a' }, answer];

  it('counts requests without an answer, and rejects another text', async () => {
    expect(await judge('echo', [echo({ echo: 'a' }), echo(error(13))])).toMatchObject({
      verdict: 'valid',
      summary: '1 answer repeated what was sent. 1 request got an error or no answer.',
    });
    expect(await verdictOf('echo', [echo(error(13))])).toBe('unknown');
    expect((await judge('echo', [echo({ echo: 'A' })])).summary).toMatch('sent "a" and got "A" back');
    expect(await verdictOf('echo', [echo({ echo: { echo: 'a' } })])).toBe('invalid');
  });
});

describe('broadcast', () => {
  const add = (value: number, answer: Body = {}): Line => [{ f: 'broadcast', value }, answer];
  const read = (messages: Value, node = 'n0'): Line => [{ f: 'read', node }, { messages }];
  const finals = (first: Value, second: Value): Line[] => ['final', read(first), read(second, 'n1')];
  /** A read lacks 0 when its add was acknowledged 290 ms ago, and a read lacks 1 after 90 ms. */
  const STALE = [add(0), add(1), read(null), read([1]), add(2), add(3, error(0)), ...finals([0, 1, 2, 2], [2, 1, 0])];

  it("only measures stale reads, with Maelstrom's figures", async () => {
    const { verdict, summary, facts } = await judge('broadcast', STALE);
    expect(verdict).toBe('valid');
    expect(summary).toMatch(
      'Of 4 elements: 0 lost, 2 stale, 1 never read, 1 duplicated. Stable latencies: min 0 ms, median 90 ms, 95% 290 ms, 99% 290 ms, max 290 ms.',
    );
    expect(facts).toMatchObject({ stable: 3, stableMedianMs: 90, stableMaxMs: 290 });
  });

  it('is invalid above a limit on the latencies', async () => {
    expect(await verdictOf('broadcast', STALE, { maxMedian: '90ms', maxLatency: '290ms' })).toBe('valid');
    for (const [limit, sentence] of [
      [{ maxMedian: '0ms' }, 'the median stable latency is 90 ms, above the limit of 0 ms'],
      [{ maxLatency: '289ms' }, 'the longest stable latency is 290 ms, above the limit of 289 ms'],
    ] as const) {
      const summary = expect.stringContaining(sentence);
      expect(await judge('broadcast', STALE, limit)).toMatchObject({ verdict: 'invalid', summary });
    }
  });

  it('names the node that lacks an element in the end, also if a later final read has it', async () => {
    expect(await judge('broadcast', [add(0), ...finals([], [0])])).toMatchObject({
      verdict: 'invalid',
      summary: expect.stringMatching(/^The final read on n0 is wrong: the set lost 0:/),
      anomalies: [{ kind: 'lost-element', nodes: ['n0'] }],
      facts: { lost: 1 },
    });
  });

  it('demands an element without acknowledgement only if it was read before the rest', async () => {
    const unsure = [add(0), add(1, error(0))];
    expect(await judge('broadcast', [...unsure, ...finals([0, 1], [0])])).toMatchObject({
      verdict: 'valid',
      facts: { lost: 0 },
    });
    expect(await verdictOf('broadcast', [...unsure, read([1]), ...finals([0], [0, 1])])).toBe('invalid');
  });

  it('rejects an element that nobody sent', async () => {
    expect(await verdictOf('broadcast', [add(0), read([5]), ...finals([0], [0])])).toBe('invalid');
  });

  it('is undecided without the final read of every node', async () => {
    expect(await judge('broadcast', [add(0), 'final', read([0]), [{ f: 'read', node: 'n1' }, error(0)]])).toMatchObject(
      {
        verdict: 'unknown',
        summary: expect.stringContaining('The final state of n1 is unknown'),
      },
    );
    expect(await verdictOf('broadcast', [add(0), read([])])).toBe('unknown');
  });
});

describe('pn-counter', () => {
  const read = (value: Value, node = 'n0'): Line => [{ f: 'read', node }, { value }];
  const ADDED: Line[] = [
    [{ f: 'add', value: 4 }, {}],
    [{ f: 'add', value: -3 }, error(0)],
    [{ f: 'add', value: 2 }, error(11)],
  ];

  it.each([
    [0, 4, 1, 'valid'],
    [0, 2, 4, 'invalid'],
    [0, 4, 6, 'invalid'],
    [9, 4, 4, 'invalid'],
  ])('with a read of %i and final reads of %i and %i is %s', async (early, first, second, verdict) => {
    const lines: Line[] = [...ADDED, read(early), 'final', read(first), read(second, 'n1')];
    expect(await verdictOf('pn-counter', lines)).toBe(verdict);
  });
});

describe('transactions', () => {
  const txn = (value: Value, answer: Value): Line => [{ f: 'txn', value }, { txn: answer }];
  const write = (f: string) => txn([[f, 'k1.2', 1]], [[f, 2001, 1]]);
  const read = (found: Value) => txn([['r', 'k1.2', null]], [['r', 2001, found]]);

  it('are strictly serializable unless the option says otherwise, and need not converge at weak levels', async () => {
    for (const [name, f] of [
      ['txn-list-append', 'append'],
      ['txn-rw-register', 'w'],
    ] as const) {
      const lost: Line[] = [write(f), 'final', read(null)];
      expect(await verdictOf(name, [write(f), read(f === 'w' ? 1 : [1])])).toBe('valid');
      expect(await verdictOf(name, lost)).toBe('invalid');
      expect(await verdictOf(name, lost, { isolation: 'read-committed' })).toBe('valid');
    }
  });

  it.each([
    ['no steps', 'null'],
    ['a dropped step', '[["r",1,null]]'],
    ['an added step', '[["r",1,null],["w",2,5],["r",2,5]]'],
    ['another key', '[["r",1,null],["w",3,5]]'],
    ['another value', '[["r",1,null],["w",2,6]]'],
    ['a write without its value', '[["r",1,null],["w",2,null]]'],
    ['another order', '[["w",2,5],["r",1,null]]'],
  ])('must not be answered with %s', async (_, answer) => {
    const line = txn(JSON.parse('[["r","k1",null],["w","k2",5]]'), JSON.parse(answer));
    const { anomalies } = await judge('txn-rw-register', [line], { isolation: 'read-uncommitted' });
    expect(anomalies.map(({ kind }) => kind)).toEqual(['wrong-answer']);
  });

  it('must not read a number from a list', async () => {
    await expect(judge('txn-list-append', [read(1)])).rejects.toThrow('a read must return a list or null');
  });

  /**
   * Parses a transaction such as "w1 r2": write 1, then read 2. The key is 1 unless a colon gives another, as in
   * "w1:2".
   */
  const steps = (text: string): Line => {
    const answer = text.split(' ').map((step) => {
      const [value, key = 1] = step.slice(1).split(':').map(Number);
      return [step[0] as string, key, value as number] as const;
    });
    return txn(
      answer.map(([f, key, value]) => [f, `k${key}`, f === 'r' ? null : value]),
      answer,
    );
  };
  const uncommitted = (...texts: string[]) =>
    judge('txn-rw-register', texts.map(steps), { isolation: 'read-uncommitted' });

  it('must not overwrite each other at read uncommitted', async () => {
    const { verdict, anomalies } = await uncommitted('w1 r10 w2 w3 r3', 'r1 w10 r3 w11');
    expect([verdict, anomalies[0]?.kind]).toEqual(['invalid', 'G0']);
    expect(anomalies[0]?.story.join('\n')).toMatch(/read k1 = 10, which T\d had written, and overwrote it with 3/);
    expect((await uncommitted('w1 r2:2 w3:2', 'w2:2 r1 w4')).verdict).toBe('invalid');
  });

  it("may read each other's writes at read uncommitted, and have a late write dropped", async () => {
    expect((await uncommitted('w1 r2:2', 'w2:2 r1')).verdict).toBe('valid');
    expect((await uncommitted('w1 r10 w2 r10', 'r1 w10 r10')).verdict).toBe('valid');
  });

  it.each([
    ['read-committed,serializable', 'serializable'],
    ['snapshot-isolation+repeatable-read', 'serializable'],
    ['strong-serializable', 'strict serializable'],
    ['PL-2', 'read committed'],
  ])('take the models %s for %s', async (isolation, level) => {
    expect((await judge('txn-list-append', [read(null)], { isolation })).facts.isolation).toBe(level);
  });

  it('refuse a model that has no check', () => {
    expect(() => create('txn-list-append', { isolation: 'read-committed,read-atomic' })).toThrow(
      /no check for "read-atomic", only for read-uncommitted, /,
    );
  });
});
