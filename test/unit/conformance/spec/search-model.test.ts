import { checkModel, defineProtocol, defineSpecification, simulateModel } from 'assay/spec';
import { describe, expect, it } from 'vitest';
import { type Definition, relay } from './relay.js';

describe('checkModel and simulateModel', () => {
  it('explore the model of the given bounds', () => {
    expect(checkModel(relay(), { bounds: { laps: 1 } })).toMatchObject({ verdict: 'valid', distinct: 5 });
    expect(checkModel(relay(), { bounds: { laps: 0 } }).neverHappened).toEqual(['Pass', 'Take']);
    expect(checkModel(relay(), { bounds: { laps: 9 }, maxStates: 10 }).verdict).toBe('unknown');
    expect(simulateModel(relay(), { walks: 10 }).verdict).toBe('valid');
    expect(simulateModel(relay(), { defect: 'keeps' }).violation?.rule).toBe('OneHolder');
  });

  it('tell a counterexample without any words from the specification', () => {
    expect(checkModel(relay(), { defect: 'keeps' }).report.split('\n')).toEqual([
      'OneHolder: At most one node has the baton.',
      '  Violation: two have it. A shortest path to it has 2 steps:',
      '',
      '  1. n1 Pass to n2, laps 1',
      '       laps 0 → 1, gaveTo [] → [n2]',
      '       sends Baton to n2: laps 1',
      '  2. n2 Take on Baton from n1: laps 1',
      '       holds false → true, laps 0 → 1',
    ]);
  });

  it('refuse a misspelt bound or defect', () => {
    expect(() => checkModel(relay(), { defect: 'keep' })).toThrow('no defect "keep"; it has keeps');
    expect(() => checkModel(relay(), { bounds: { lap: 1 } as never })).toThrow('no bound "lap"');
  });
});

describe('a mistake in a specification is an error, and no verdict', () => {
  const effect = (run: Definition['actions'][number]['effect']) => relay({ effect: run });
  const invariant = (violation: () => unknown) =>
    relay({}, { invariants: [{ name: 'Odd', statement: '', violation: violation as never }] });
  const runner = { holds: true, laps: 0, gaveTo: [] };

  it.each([
    [
      /effect of Pass \(search-model.test.ts:\d+\) changes a value in place/,
      effect((node) => (node.gaveTo as number[]).push(1)),
    ],
    [/after Pass, gaveTo has a Set/, effect((node) => Object.assign(node, { gaveTo: new Set([1]) }))],
    [/after Pass, laps has NaN/, effect((node, { missing }) => Object.assign(node, { laps: missing + 1 }))],
    [/must assign to the node's variables, and not return them/, effect((node) => ({ ...node, holds: false }))],
    [/numbers from 0 to 2/, effect((_, __, { sends }) => sends.push({ type: 'Baton', from: 0, to: 3, laps: 1 }))],
    [
      /the guard Odd \(search-model.test.ts:\d+\) threw/,
      relay({ guards: [{ name: 'Odd', statement: '', holds: (_, { a }) => a.b }] }),
    ],
    [/the choices of Pass .* threw: Invalid array length/, relay({ choices: () => Array(-1) })],
    [/Odd must return undefined if it holds/, invariant(() => true)],
    [/more than one action or handler is called Take/, relay({ name: 'Take' })],
    [/no step can be called Send/, relay({ name: 'Send' })],
    [/Pass needs a function effect/, relay({ effect: undefined as never })],
    [/the length 3, to match bounds.nodes, but has the length 1/, relay({}, { initial: { nodes: [runner] } })],
    [/relay has no invariants/, relay({}, { invariants: [] })],
    [
      /must return what defineSpecification/,
      defineProtocol({ name: 'x', bounds: { nodes: 3, laps: 1 }, specification: () => ({}) as never }),
    ],
  ])('%s', (message, protocol) => {
    expect(() => checkModel(protocol)).toThrow(message);
  });
});

it.each([checkModel, simulateModel])('a search that never leaves the initial state is unknown', (search) => {
  const stuck = defineProtocol({
    name: 'stuck',
    bounds: { nodes: 1 },
    specification: () =>
      defineSpecification({
        initial: { nodes: [{ term: 0 }] },
        actions: [{ name: 'Never', statement: '', choices: () => [], guards: [], effect() {} }],
        handlers: [],
        invariants: [{ name: 'Always', statement: '', violation: () => undefined }],
      }),
  });
  expect(search(stuck)).toMatchObject({ verdict: 'unknown', report: expect.stringContaining('no step leaves') });
});
