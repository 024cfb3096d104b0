import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { checkTlaModel } from '../../../src/conformance/tla/check-model.js';
import { checkTlaTrace } from '../../../src/conformance/tla/check-tla-trace.js';
import { lacksTlc, lacksTraceModules } from '../../support/tla.js';
import { told, written } from '../../unit/conformance/quint/support.js';
import { checked, moduleWith, traceFile } from '../../unit/conformance/tla/support.js';

const SHOP = fileURLToPath(new URL('Shop.tla', import.meta.url));
const isSkipped = await lacksTlc();
const lacksJson = isSkipped || lacksTraceModules();

const order = (client: string, size: number, more = {}) => ({ action: 'Order', args: [client, size], ...more });
const serve = (state = {}) => ({ action: 'Serve', state });

describe.skipIf(isSkipped)('a trace against TLA+', () => {
  it('has model values, sets, sequences, records and bags as plain JSON, and any text as data', async () => {
    const item = { from: 'a', size: 7 };
    const text = '"}>> \\* é\n==== Assert(FALSE, 1)';
    const result = await checked(SHOP, [
      { action: 'Init', state: { coin: 1, owner: null, stock: [] } },
      order('a', 7, { state: { queue: [item] } }),
      { action: 'Order', args: { c: 'a', n: { '#bigint': '7' } }, state: { 'queue[2].size': 7 } },
      serve({ owner: 'a', stock: [[item, 1]] }),
      serve({ stock: [item, item], steps: 4 }),
      { action: 'Tag', args: [[30, 2], text], state: { tags: [[[2, 30], text]] } },
    ]);
    expect(result.summary).toMatch(
      /^All 5 steps .* match the specification: 10. Small holds in every state. Never taken: Flip and Peek.$/,
    );
  });

  it.each([
    [[serve()], /^The guard `queue # <<>>` \(Shop.tla, line 12\) is false: queue is <<>>\.$/],
    [[order('c', 1)], /^c = "c" is not in the set `Client` \(Shop.tla, line 20\)/],
    [[order('a', -1)], /^n = -1 is not in the set `Nat`/],
    [[order('a', 1), serve(), order('a', 1)], /^Next does not reach this call. The guard `c # owner`/],
    [[order('a', 1, { state: { queue: [{ from: 'a', size: 2 }] } })], /queue\[1\].size is 2 in the trace, but 1 in/],
    [[order('a', 1, { state: { queue: [{ from: 'a' }] } })], /queue\[1\].size is 1 in the specification, but does not/],
    [[order('a', 1), serve({ stock: [] })], /stock\[.*\] is 1 in the specification, but does not exist/],
    [[order('a', 1, { state: { 'queue[2]': 1 } })], /but does not exist/],
    [[{ action: 'Flip', picks: { side: 1 }, state: { coin: 0 } }], /coin is 0 in the trace, but 1/],
    [[{ action: 'Init', state: { coin: 2 } }], /coin is 2 in the trace/],
  ])('%j is refused at its last event, with the reason', async (events, reason) => {
    const [title, first] = told(await checked(SHOP, events));
    expect(title).toContain(`line ${events.length}:`);
    expect(first).toMatch(reason);
  });

  it('keeps all states that fit, and tells them apart', async () => {
    const { verdict, facts } = await checked(SHOP, [{ action: 'Flip' }, order('a', 1, { state: { coin: 2 } })]);
    expect([verdict, facts.mostStates]).toEqual(['valid', 3]);
    expect((await checked(SHOP, [{ action: 'Flip' }], { maxStates: 2 })).summary).toContain('limit of 2 states');
  });

  it('gets the false conjunct and the steps to a broken invariant', async () => {
    const story = told(await checked(SHOP, [order('a', 1), order('b', 100)]));
    expect(story[1]).toBe(
      'The condition `queue[i].size < 100` (Shop.tla, line 27) is false for i = 2: queue[i].size is 100.',
    );
    expect(story.join('\n')).toMatch(/2\. .*line 2: Order\(b, 100\)\s+(steps = 2\s+)?queue\[2\] = \[.*size \|-> 100/);
  });

  it('must satisfy the properties of steps', async () => {
    const [config] = written({ 'P.cfg': 'CONSTANTS Client = {a, b} Nil = Nil PROPERTY KeepsOwner' });
    const { anomalies } = await checked(SHOP, [order('a', 1), order('b', 1), serve(), serve()], { config });
    expect(anomalies).toMatchObject([{ kind: 'KeepsOwner', title: expect.stringContaining('line 4') }]);
  });

  it('is unknown if an invariant depends on a hidden choice, or TLC cannot evaluate a step', async () => {
    const open = await checked(SHOP, [{ action: 'Flip' }], { invariants: ['TwoSided'] });
    expect(open).toMatchObject({ verdict: 'unknown', summary: expect.stringContaining('TwoSided may be violated') });
    expect((await checked(SHOP, [{ action: 'Peek' }])).summary).toMatch(
      /TLC cannot evaluate `queue\[9\].size = 1` \(.*line 18\)/,
    );
    expect((await checked(SHOP, [order('a', 2 ** 40)])).summary).toContain('32 bits');
  });

  it('may have unrecorded steps up to a bound, also before an event that does not need them', async () => {
    const events = [order('a', 1), order('b', 1), order('b', 2), serve({ queue: [] })];
    const verdictWith = async (trace: object[], maxUnrecorded: number) =>
      (await checked(SHOP, trace, { unrecorded: ['Serve'], maxUnrecorded })).verdict;
    const full = events.with(2, order('b', 2, { state: { steps: 3 } }));
    expect([await verdictWith(full, 1), await verdictWith(full, 2)]).toEqual(['invalid', 'valid']);
    expect(await verdictWith(events, 1)).toBe('valid');
  });

  it("is searched for an order of the nodes' files, and is unknown if one is empty", async () => {
    const check = async (...files: object[][]) => (await checkTlaTrace(files.map(traceFile), { spec: SHOP })).checks[0];
    const served = [serve({ owner: 'b' }), serve({ owner: 'a' })];
    expect((await check(served, [order('a', 1)], [order('b', 1)]))?.summary).toContain('in at least one order');
    expect((await check(served, [order('a', 1)]))?.verdict).toBe('invalid');
    expect((await check(served, [order('a', 1)], []))?.verdict).toBe('unknown');
  });

  it('follows actions of instances, and those that are arguments', async () => {
    const inner = "---- MODULE Inner ----\nEXTENDS Naturals\nVARIABLE n\nAdd(k) == k > n /\\ n' = n + k\n====";
    const body = `VARIABLES x, y\nX == INSTANCE Inner WITH n <- x\nKeeping(A, v) == A /\\ UNCHANGED v
Init == x = 0 /\\ y = 0\nNext == \\E <<k, l>> \\in {<<1, 2>>} : Keeping(X!Add(k), y)`;
    const add = { action: 'Add', args: [1] };
    const [title, reason] = told(await checked(moduleWith(body, { 'Inner.tla': inner }), [add, add]));
    expect(`${title} ${reason}`).toMatch(/line 2: .*`k > n` \(Inner.tla, line 4\) is false: k is 1, and n is 1/);
  });

  it.each([
    ['VARIABLE x\nInit == x = = 0\nNext == TRUE', /My\.tla: .*line 3, col/],
    ["VARIABLE x\nInit == x = y\nNext == x' = x", /My\.tla, line 3, column 13 Unknown operator: `y'/],
    ["CONSTANT N\nVARIABLE x\nInit == x = N\nNext == x' = x", /N is not assigned a value/],
    ["ASSUME FALSE\nVARIABLE x\nInit == x = 0\nNext == x' = x", /the assumption `FALSE` .*line 2\) is false/],
  ])('is an error with the place in %j', async (body, message) => {
    await expect(checked(moduleWith(body), [{ action: 'Next' }])).rejects.toThrow(message);
  });
});

describe.skipIf(isSkipped)('a model in TLA+', () => {
  const COUNTER = `EXTENDS Naturals\nVARIABLE x\nInit == x = 0\nAdd(k) == x < 4 /\\ x' = x + k
Next == \\E k \\in {1, 2} : Add(k)\nSpec == Init /\\ [][Next]_x\nLow == x < 4\nEnds == <>(x > 3)`;
  const check = (config: string) =>
    checkTlaModel(moduleWith(COUNTER, { 'My.cfg': `SPECIFICATION Spec ${config}` }), {});

  it.each([
    ['INVARIANT Low', 'Low', /`x < 4` .* is false: x is 4.*1\. Add\(2\)\s+x = 2\s+2\. Add\(2\)/s],
    ['', 'deadlock', /2\. Add\(2\)\s+x = 4/],
    ['PROPERTY Ends CHECK_DEADLOCK FALSE', 'liveness', /Then the model takes no further step/],
  ])('with %j has a counterexample of the kind %s', async (config, kind, story) => {
    const result = await check(config);
    expect(result.anomalies[0]?.kind).toBe(kind);
    expect(told(result).join('\n')).toMatch(story);
  });

  it('is unknown if it does not end in time, and an error if it does not parse', async () => {
    const endless = moduleWith("EXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == x' = x + 1");
    expect(await checkTlaModel(endless, { timeoutMs: 500 })).toMatchObject({ verdict: 'unknown' });
    await expect(checkTlaModel(moduleWith('Init == = 0'), {})).rejects.toThrow(/My\.tla: .*line 2, col/);
  });
});

describe.skipIf(lacksJson)('a module that reads the trace by itself', () => {
  const walker = (position: string, config = '') =>
    moduleWith(
      `EXTENDS Naturals, Sequences, Json, TLC\nVARIABLES x, l\nLog == ndJsonDeserialize("log.ndjson")
Init == x = 0 /\\ l = 1\nLow == x < 5
Next == l <= Len(Log) /\\ l' = l + 1 /\\ Log[${position}].x > x /\\ x' = Log[${position}].x`,
      { 'My.cfg': `INIT Init NEXT Next ${config}` },
    );
  const rising = (...values: number[]) => values.map((x) => ({ name: 'Raise', x }));

  it.each(['l', 'TLCGet("level")'])(
    'at %s must match every event, also if it does not demand that',
    async (position) => {
      expect((await checked(walker(position), rising(1, 2, 3))).summary).toMatch(/^All 3 steps/);
      const [title, reason] = told(await checked(walker(position), rising(1, 2, 2)));
      expect(`${title} ${reason}`).toMatch(
        /line 3: Raise is not .*\.x > x` \(My.tla, line 7\) is false: .* is 2, and x is 2/,
      );
    },
  );

  it('may pick its steps with an action constraint', async () => {
    const spec = moduleWith(
      `EXTENDS Naturals, Json, TLC\nVARIABLE x\nLog == ndJsonDeserialize("log.ndjson")\nInit == x = 0\nNext == x' = x + 1
Fits == TLCGet("level") \\in DOMAIN Log /\\ x' = Log[TLCGet("level")].x`,
      { 'My.cfg': 'INIT Init NEXT Next ACTION_CONSTRAINT Fits' },
    );
    expect(told(await checked(spec, rising(1, 3))).join(' ')).toMatch(/line 2: .* is false: x' is 2, and .* is 3/);
  });

  it('gets the steps to a broken invariant', async () => {
    const story = told(await checked(walker('l', 'INVARIANT Low'), rising(1, 7, 8))).join('\n');
    expect(story).toMatch(
      /line 2: Raise leads to a state that violates Low.*`x < 5`.*line 1: Raise\s+(l = 2\s+)?x = 1/s,
    );
  });
});
