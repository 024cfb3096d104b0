import { checkEvents, defineProtocol, defineSpecification, type WrittenEvent } from 'assay/spec';
import { describe, expect, it } from 'vitest';
import { passing, relay } from './relay.js';

const ROUND = [...passing('a', 'b', 1), ...passing('b', 'c', 2), ...passing('c', 'a', 3)];
const [PASS, , RECEIVE] = passing('a', 'b', 1);
const check = (events: readonly WrittenEvent[]) => checkEvents(relay(), events);

describe('checkEvents', () => {
  it('accepts steps beyond the bounds, with or without their sends, in any order of the nodes', () => {
    const byNode = ['c', 'b', 'a'].flatMap((id) => ROUND.filter(({ node }) => node === id));
    for (const events of [ROUND, byNode, byNode.filter(({ name }) => name !== 'Send')]) {
      expect(check(events)).toMatchObject({ verdict: 'valid', facts: { cuts: 7, unobserved: 0 } });
    }
  });

  it('numbers the nodes as given, and otherwise sorted', () => {
    const events = passing('n10', 'n9', 1);
    expect(check(events).verdict).toBe('invalid');
    expect(checkEvents(relay(), events, { nodes: ['n10', 'n9'] }).verdict).toBe('valid');
    expect(check([{ node: 1, name: 'Pass', to: 2, laps: 1, state: { gaveTo: [2] } }]).verdict).toBe('valid');
    expect(() => checkEvents(relay(), ROUND, { nodes: ['a', 'b'] })).toThrow(
      'events[3]: c is not one of the nodes a, b',
    );
  });

  it('names the place of a refused event, and the guard', () => {
    const { report } = check([...ROUND, { ...PASS, node: 'c' }]);
    expect(report).toContain(
      'Before event 4 of c, at events[9], it was in the state holds = false, laps = 3, gaveTo = [a].',
    );
    expect(report).toContain('The guard that failed is Holds');
  });

  it.each([
    [true, 'refused', 'unknown', /Both Accept and Refuse accept a message Offer/],
    [true, 'accepted', 'valid', /are steps of the specification/],
    [false, 'refused', 'invalid', /Not steps of/],
  ])('with a second handler that is enabled (%s), a node that has %s is %s', (mayRefuse, answer, verdict, summary) => {
    const handler = (name: string, answer: string, holds: boolean) => ({
      name,
      statement: `A node has ${answer} the offer.`,
      on: ['Offer'],
      guards: [{ name: 'May', statement: 'The node may do so.', holds: () => holds }],
      effect: (node: { answer: string }) => void Object.assign(node, { answer }),
    });
    const specification = () =>
      defineSpecification<{ answer: string }, { type: string; from: number; to: number }>({
        initial: { nodes: [{ answer: '' }, { answer: '' }] },
        actions: [
          {
            name: 'Offer',
            statement: 'A node makes an offer.',
            effect: (_, __, { self, sends }) => void sends.push({ type: 'Offer', from: self, to: 1 - self }),
          },
        ],
        handlers: [handler('Accept', 'accepted', true), handler('Refuse', 'refused', mayRefuse)],
        invariants: [],
      });
    const events = [
      { node: 'a', name: 'Offer' },
      { node: 'b', name: 'Receive', from: 'a', message: { type: 'Offer' }, state: { answer } },
    ];
    const result = checkEvents(defineProtocol({ name: 'offers', bounds: { nodes: 2 }, specification }), events);
    expect([result.verdict, result.summary]).toEqual([verdict, expect.stringMatching(summary)]);
  });

  it('compares the state of a receipt and of a State', () => {
    expect(check([PASS, { ...RECEIVE, state: { laps: 2 } }]).summary).toContain('recorded the state {"laps":2}');
    expect(check([PASS, { node: 'a', name: 'State', state: { holds: false } }]).verdict).toBe('valid');
    expect(check([PASS, { node: 'a', name: 'State', state: { holds: true } }]).verdict).toBe('invalid');
  });

  it.each([
    [{ laps: undefined }, 'the event lacks the parameter laps'],
    [{ laps: '1' }, 'laps is "1", but the specification expects a number'],
    [{ laps: 'a' }, 'If the value names a node, list laps in nodeFields'],
    [{ to: 1 }, 'to is 1, but the nodes are a, b'],
    [{ state: { hold: false } }, 'state has hold, but the variables are holds, laps, gaveTo'],
    [{ state: { laps: '1' } }, 'laps is "1", but the specification expects a number'],
    [{ state: 'holder' }, 'state must be an object'],
    [{ name: 'Send' }, 'a Send needs a "message"'],
    [{ name: 'Send', message: {} }, 'the message needs a "type"'],
    [{ node: '' }, 'needs the name of a node in "node"'],
  ])('gives no verdict on an event with %j', (fields, message) => {
    const judge = () => checkEvents(relay(), [{ ...PASS, ...fields }], { nodes: ['a', 'b'] });
    expect(judge).toThrow(message);
    expect(judge).toThrow('events[0]');
  });

  it('refuses a message that was never sent, with the state before it, unless its sender may have been cut off', () => {
    const forged = { ...RECEIVE, message: { type: 'Baton', laps: 9 } };
    expect(check([PASS, forged, { node: 'a', name: 'State', state: {} }]).report).toMatch(/ReceivedWasSent.*laps = 0/s);
    const byNode = [PASS, forged, RECEIVE];
    expect(check(byNode).anomalies[0]?.kind).toBe('ReceivedWasSent');
    expect(check([PASS, forged])).toMatchObject({ verdict: 'unknown', summary: expect.stringContaining('events[1]') });
  });

  it('does not accept a receipt that causes its own send', () => {
    const events = [passing('c', 'b', 2)[2], passing('b', 'c', 1)[0], passing('b', 'c', 1)[2], passing('c', 'b', 2)[0]];
    const { verdict, summary } = checkEvents(relay({}, { invariants: [] }), events, { nodes: ['a', 'b', 'c'] });
    expect([verdict, summary]).toEqual(['unknown', expect.stringContaining('no order')]);
  });

  it('does not accept a trace that matched nothing', () => {
    expect(check([]).verdict).toBe('unknown');
    expect(check([{ node: 'a', name: 'State', state: {} }]).verdict).toBe('unknown');
    expect(check([PASS, { node: 'a', name: 'Rest' }]).summary).toContain('(Rest at events[1])');
  });

  it('refuses no step that an earlier event with an unknown name may explain', () => {
    const [pass] = passing('b', 'c', 2);
    const misnamed = { ...RECEIVE, name: 'Recv' };
    expect(check([PASS, misnamed, pass])).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringMatching(/Recv at events\[1\].*seems to break Pass: b recorded Pass/),
    });
    expect(check([{ ...PASS, name: 'pass' }, RECEIVE, { node: 'a', name: 'State', state: {} }]).verdict).toBe(
      'unknown',
    );
    expect(check([PASS, pass, misnamed]).verdict).toBe('invalid');
    expect(check([PASS, { ...misnamed, node: 'a' }, pass]).verdict).toBe('invalid');
  });

  it.each([
    [{ guard: [] }, {}, 'Pass has "guard", but the field is called "guards"'],
    [{}, { invariant: [] }, 'has "invariant", but the field is called "invariants"'],
    [{ guards: [{ name: 'Late', statement: '', holds: async () => false }] }, {}, 'the guard Late must not be async'],
  ])('gives no verdict by a specification whose rule would be overlooked: %j %j', (pass, whole, message) => {
    expect(() => checkEvents(relay(pass as never, whole as never), ROUND)).toThrow(message);
  });

  it('refuses a wrong send after many that the trace left out', () => {
    const laps = Array.from({ length: 300 }, (_, lap) => [
      ...passing('a', 'b', 2 * lap),
      ...passing('b', 'a', 2 * lap + 1),
    ]);
    const events = laps.flat().filter(({ name }) => name !== 'Send');
    expect(check([...events, passing('a', 'b', 0)[1]]).verdict).toBe('valid');
    expect(check([...events, passing('a', 'b', 1)[1]]).verdict).toBe('invalid');
  });

  it('finds a violation that lasts for one step of a long trace', () => {
    const laps = (lap: number) => (lap % 2 === 1 ? passing('a', 'b', lap) : passing('b', 'a', lap));
    const events = Array.from({ length: 3000 }, (_, lap) => laps(lap + 1)).flat();
    for (const lap of [2990, 2991, 2992]) {
      const violation = ({ nodes }: { nodes: readonly { holds: boolean; laps: number }[] }) =>
        nodes.some((node) => node.holds && node.laps === lap) ? 'unlucky' : undefined;
      const protocol = relay({}, { invariants: [{ name: 'Lucky', statement: '', violation }] });
      expect(checkEvents(protocol, events).summary).toContain(`unlucky (events[${3 * lap - 1}])`);
    }
  });
});
