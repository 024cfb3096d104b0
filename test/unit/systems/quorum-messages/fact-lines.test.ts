import { expect, it } from 'vitest';
import { namedBody } from '../../../../src/systems/decoders/named.js';
import { factsOf, typeOf } from '../../../../src/systems/messages/facts/fact-lines.js';
import { Transcript } from '../../conformance/quorum/transcript.js';

const view = { view: 3 };

it.each<[unknown, string | undefined, string, string | undefined]>([
  [{ Request: view }, undefined, 'Request', undefined],
  [{ from: 1, msg: { Reply: view } }, '/peer', '/peer/Reply', '/peer'],
  [{ Request: { op: 'get' } }, undefined, 'Request/get', 'get'],
  [{ Prepare: { ...view, request: { key: 1 } } }, undefined, 'Prepare', 'Prepare'],
  [{ msg: view }, undefined, 'no type', undefined],
])('%j, sent to %s, is a %s for the facts and a %s for Raft', (value, name, forFacts, forRaft) => {
  const body = namedBody(value, name);
  expect([typeOf(body, undefined), body.type]).toEqual([forFacts, forRaft]);
});

it.each(['Request/answer', 'Reply'])('the line %s fits a Reply that answers a Request', (key) => {
  const [request, body] = [namedBody({ Request: view }), namedBody({ Reply: view })];
  const lines = { Request: () => ({}), [key]: ({ view: epoch }: typeof view) => ({ epoch }) };
  expect(factsOf(lines, typeOf(body, request), body, { from: 'n1', to: 'n2', request })).toEqual([{ epoch: 3 }]);
});

it('the judge gets a Request that a server passes on as JSON', () => {
  const cluster = new Transcript(3, { facts: { Request: () => ({}) } });
  expect(cluster.send('n1', 'n2', { type: undefined, Request: view }).result.facts.judged).toBe(1);
});
