import { beforeAll, describe, expect, it } from 'vitest';
import { eventsOfItf } from '../../../../src/conformance/follow/itf.js';
import { checkQuintTrace } from '../../../../src/conformance/quint/check-quint-trace.js';
import { checkEvents } from '../../../../src/conformance/quint/checker.js';
import { QuintSpecification } from '../../../../src/conformance/quint/specification.js';
import { simulate } from '../../spec/quint.js';
import { COMMIT, inUtf16, written } from './support.js';

const checked = (text: string | Buffer) => checkQuintTrace(written({ log: text }), { spec: COMMIT, main: 'two' });

describe('a file of events', () => {
  const EVENTS = [
    { action: 'vote', args: ['a'], node: 1 },
    { action: 'decide', args: null },
  ];
  const LINES = EVENTS.map((event) => JSON.stringify(event));

  it.each([
    ['a byte order mark, CRLF and blank lines', `\uFEFF${LINES.join('\r\n\r\n')}\r\n\r\n`],
    ['UTF-16', inUtf16(LINES.join('\n'))],
    ['one array on many lines', JSON.stringify(EVENTS, null, 2)],
  ])('may have %s', async (_, text) => {
    expect(await checked(text)).toMatchObject({ verdict: 'valid', events: 2, nodes: ['1'], notes: [] });
  });

  it('may name its nodes by numbers of 64 bits', async () => {
    const { nodes } = await checked('{"action":"vote","args":["a"],"node":10276657743932975437}');
    expect(nodes).toEqual(['10276657743932975437']);
  });

  it('is checked against a specification in UTF-16, with its imports', async () => {
    const [spec = '', , log = ''] = written({
      'my.qnt': inUtf16(
        `module my {\nimport lib.* from "./lib"\nvar x: int\naction init = x' = N\naction keep = x' = x\n}`,
      ),
      'lib.qnt': inUtf16('module lib { pure val N = 3 }'),
      log: '{"action":"keep","state":{"x":3}}',
    });
    expect(await checkQuintTrace([log], { spec })).toMatchObject({ verdict: 'valid' });
  });

  it('has notes on what was not used', async () => {
    const { notes } = await checked('{"action": "decide", "vars": {}}\n{"action": "le');
    expect(notes).toEqual([expect.stringContaining('is cut off'), expect.stringMatching(/ignored fields.*: vars \(/)]);
  });

  it('is an error with its line if that is not JSON', async () => {
    await expect(checked(`${LINES[0]}\n\nvote b\n${LINES[1]}\n`)).rejects.toThrow('log, line 3 is not JSON');
  });
});

describe('traces that Quint has made', () => {
  type Itf = { readonly states: readonly Readonly<Record<string, unknown>>[] };
  const specification = new QuintSpecification(COMMIT, { main: 'two' });
  const verdictOf = (states: Itf['states'], notes: string[] = []) =>
    checkEvents(specification, [eventsOfItf('itf', states, 'init', 'step')], { invariants: ['Agreement'] }, notes)
      .verdict;
  let traces: readonly Itf[];

  beforeAll(async () => {
    traces = (await simulate(COMMIT, { traces: 10, maxSteps: 6, seed: 1, main: 'two' })).traces as Itf[];
  });

  it('are valid, with and without the actions and picks', async () => {
    expect(traces).toHaveLength(10);
    const notes: string[] = [];
    for (const { states } of traces) {
      const bare = states.map(({ 'mbt::actionTaken': _, 'mbt::nondetPicks': __, ...state }) => state);
      expect([verdictOf(states, notes), verdictOf(bare)]).toEqual(['valid', 'valid']);
    }
    expect(notes).toEqual([]);
    expect(await checked(JSON.stringify(traces[0], null, 2))).toMatchObject({ verdict: 'valid', events: 7 });
  });

  it('are invalid without their first step, or with another action', () => {
    for (const { states } of traces) {
      expect(verdictOf(states.slice(1))).toBe('invalid');
      expect(verdictOf(states.with(1, { ...states[1], 'mbt::actionTaken': 'learn' }))).toBe('invalid');
    }
  });

  it('have a note if only other picks fit', () => {
    const [{ states }] = traces as [Itf];
    const notes: string[] = [];
    const picks = { self: { tag: 'Some', value: 'nobody' } };
    expect(verdictOf(states.with(1, { ...states[1], 'mbt::nondetPicks': picks }), notes)).toBe('valid');
    expect(notes).toEqual([
      '1 state in the trace can be reached only with "picks" that differ from the recorded values (first: itf, state 1)',
    ]);
  });
});
