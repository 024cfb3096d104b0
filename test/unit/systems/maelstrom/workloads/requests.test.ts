import { describe, expect, it } from 'vitest';
import { drawOptions } from '../../../../../src/campaign/drawing/option-space.js';
import { Random } from '../../../../../src/core/kernel/random.js';
import type { Body } from '../../../../../src/systems/maelstrom/message.js';
import { plainClient } from '../../../../../src/systems/maelstrom/workloads/index.js';
import { keyInRequest } from '../../../../../src/systems/maelstrom/workloads/keys.js';
import { create, dialect, error, NODES, perform } from './script.js';

async function requestsOf(name: string, options = {}): Promise<Body[]> {
  const run = create(name, options);
  const operations = Array.from({ length: 400 }, () => run.next());
  const performed = operations.map((operation) => perform(dialect(name).client, operation, error(11)));
  return (await Promise.all(performed)).flatMap(({ requests }) => requests);
}

/** The request as JSON, with N for each integer. */
const shapeOf = (request: unknown) => JSON.stringify(request).replaceAll(/-?\d+/g, 'N').replaceAll('"', '');
const stepsOf = (requests: Body[]) => requests.flatMap(({ txn }) => txn as [string, number, number | null][]);

describe("the requests of Maelstrom's workloads", () => {
  it.each([
    ['lin-kv', '{type:cas,key:N,from:N,to:N} {type:read,key:N} {type:write,key:N,value:N}'],
    ['echo', '{type:echo,echo:Please echo N}'],
    ['unique-ids', '{type:generate}'],
    ['broadcast', '{type:broadcast,message:N} {type:read}'],
    ['g-set', '{type:add,element:N} {type:read}'],
    ['g-counter', '{type:add,delta:N} {type:read}'],
    ['pn-counter', '{type:add,delta:N} {type:read}'],
  ])('of %s have the fields and types that typed nodes expect', async (name, shapes) => {
    expect([...new Set((await requestsOf(name)).map(shapeOf))].sort().join(' ')).toBe(shapes);
  });

  it.each([
    ['g-counter', 0],
    ['pn-counter', -5],
  ])('of %s add %i to 4', async (name, least) => {
    const deltas = (await requestsOf(name)).flatMap(({ delta }) => (delta === undefined ? [] : [delta as number]));
    expect([Math.min(...deltas), Math.max(...deltas)]).toEqual([least, 4]);
  });

  it.each([
    ['txn-list-append', 'append'],
    ['txn-rw-register', 'w'],
  ])('of %s keep to the limits on steps and on writes to a key', async (name, write) => {
    const requests = await requestsOf(name, { steps: '6', uses: '5', keys: '3' });
    const steps = stepsOf(requests);
    expect(new Set(steps.map(shapeOf))).toEqual(new Set(['[r,N,null]', `[${write},N,N]`]));
    expect(Math.max(...requests.map((request) => stepsOf([request]).length))).toBe(6);
    const written = steps.filter(([f]) => f === write).map(([, key]) => key);
    expect(Math.max(...written.map((key) => written.filter((other) => other === key).length))).toBe(5);
    expect(new Set(written.map((key) => key % 1000))).toEqual(new Set([1, 2, 3]));
  });

  it('give different keys different numbers', () => {
    const keys = ['k1', 'k1.1', 'k999.12', 'k1001', 'k01', 'k1.0', 'x', 7];
    expect(keys.map(keyInRequest)).toEqual([1, 1001, 12_999, 'k1001', 'k01', 'k1.0', 'x', 7]);
  });

  it.each(['broadcast', 'g-set', 'g-counter', 'pn-counter'])('of %s end with rest and a read on every node', (name) => {
    expect(create(name).quietMs?.()).toBe(10_000);
    expect(create(name, { rest: '300ms' }).quietMs?.()).toBe(300);
    expect(create(name).finalReads()).toEqual(NODES.map((node) => ({ f: 'read', node })));
  });

  it('never get a rest, a limit or an isolation level from a hunt', () => {
    const spread = { shorter: 2, longer: 2 };
    const drawn = (name: string) =>
      Object.keys(
        drawOptions(dialect(name).workload.options, new Random(1), { share: 1, durations: spread, numbers: spread }),
      );
    expect(['broadcast', 'pn-counter', 'txn-rw-register'].map(drawn)).toEqual([[], [], ['keys', 'steps', 'uses']]);
  });
});

describe('the client for other workloads', () => {
  it('sends an operation that Maelstrom does not have as a message of that type', async () => {
    expect(await perform(plainClient, { f: 'enqueue', key: 'k2', value: 5 }, { value: 1, more: 2 })).toEqual({
      requests: [{ type: 'enqueue', key: 2, value: 5 }],
      outcome: { type: 'ok', value: 1 },
    });
  });

  it('reads in place of a cas that expects a missing key', async () => {
    const operation = { f: 'cas', key: 'k1', value: [null, 2] };
    expect(await perform(plainClient, operation, { value: 1 })).toEqual({
      requests: [{ type: 'read', key: 1 }],
      outcome: { type: 'fail', error: 'cas-mismatch' },
    });
    const { outcome } = await perform(plainClient, operation, error(20));
    expect(outcome).toEqual({ type: 'fail', error: 'a cas cannot create a key' });
  });
});
