import { describe, expect, it } from 'vitest';
import { imported } from './import.js';

const operation = (client: number, call: number, returned: number, error = '') =>
  JSON.stringify({
    ClientId: client,
    Input: { Type: 'range', Range: { Start: `k${call}`, End: '', Limit: 0, Revision: 0 } },
    Call: call,
    Output: { Range: { KVs: [], Count: 0 }, Revision: 1, Error: error },
    Return: returned,
  });

const told = (text: string) =>
  imported(text).events.map((event) =>
    event.kind === 'invoke' || event.kind === 'ok' ? `${event.timeUs} ${event.process} ${event.kind} ${event.f}` : '',
  );

describe('operations.json of etcd', () => {
  it('may have its objects on one line or several; they are sorted by time', () => {
    const expected = ['1 1 invoke range', '2 2 invoke range', '3 1 ok range', '4 2 ok range'];
    expect(told(`${operation(2, 2000, 4000)}\n${operation(1, 1000, 3000)}\n`)).toEqual(expected);
    expect(told(operation(2, 2000, 4000) + operation(1, 1000, 3000))).toEqual(expected);
  });

  it('gives an operation with an error an unknown outcome, and its client a new process number', () => {
    expect(told(operation(1, 1000, 0, 'timeout') + operation(1, 5000, 6000))).toEqual([
      '1 1 invoke range',
      '5 2 invoke range',
      '6 2 ok range',
    ]);
  });

  it('names the fields that it does not use, unless they are null', () => {
    const notes = (Metadata: unknown) =>
      imported(JSON.stringify({ ...JSON.parse(operation(1, 1000, 2000)), Metadata })).notes;
    expect([notes(null), notes('n1')]).toEqual([[], ['did not use these fields of the records: Metadata']]);
  });

  it('is rejected with the place of a malformed object', () => {
    expect(() => imported(`${operation(1, 1000, 2000)}\n{"ClientId":1,"Call":5}`)).toThrow(/line 2, column 1: .*Input/);
    expect(() => imported(operation(1, 5000, 2000))).toThrow(/not earlier than its Call/);
  });
});
