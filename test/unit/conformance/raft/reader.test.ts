import { describe, expect, it } from 'vitest';
import { RaftReader } from '../../../../src/conformance/raft/reader.js';
import { NO_INDEX } from '../../../../src/conformance/trace-reader.js';
import type { RunEvent } from '../../../../src/core/history/events.js';

const event = (name: string, over: object = {}, node = 'n1') =>
  ({ kind: 'trace', timeUs: 7, node, name, ...over }) as unknown as RunEvent;
const passes = (name: 'Send' | 'Receive', peer: string, message: unknown) =>
  event(name, { [name === 'Send' ? 'to' : 'from']: peer, message });

describe('RaftReader', () => {
  const reader = new RaftReader(['n1', 'n2']);
  const read = (observed: RunEvent) => {
    expect(reader.read(observed)).toBe(observed);
    return reader;
  };

  it('reads the time of an event and the place of its node', () => {
    expect([read(event('Durable')).node, reader.timeUs]).toEqual([0, 7]);
    expect(read(event('Durable', { timeUs: 9 }, 'n2')).node).toBe(1);
    expect(reader.timeUs).toBe(9);
    expect(read(event('Durable', {}, 'n9')).node).toBe(-1);
  });

  it.each(['Send', 'Receive'] as const)('reads peer, type and term of the message of a %s', (name) => {
    const message = { type: 'AppendEntries', term: 3 };
    read(passes(name, 'n2', message));
    expect([reader.peer, reader.type, reader.term, reader.message]).toEqual([1, 'AppendEntries', 3, message]);
    read(passes(name, 'n9', { type: 7, term: '3' }));
    expect([reader.peer, reader.type, reader.term]).toEqual([-1, '', NO_INDEX]);
    read(passes(name, 'n1', 'a text'));
    expect([reader.peer, reader.type, reader.term, reader.message]).toEqual([0, '', NO_INDEX, {}]);
  });

  it('reads an event once, and keeps its fields until the next one', () => {
    const first = passes('Send', 'n2', { type: 'AppendEntries', term: 3 });
    read(first);
    read(first);
    expect([reader.node, reader.peer, reader.term]).toEqual([0, 1, 3]);
    let looks = 0;
    const counted = new Proxy(event('Durable'), {
      get: (target, field) => {
        if (field === 'timeUs') looks++;
        return Reflect.get(target, field);
      },
    });
    read(counted);
    read(counted);
    expect(looks).toBe(1);
  });

  it('ignores events that are not from a trace', () => {
    expect(reader.read({ kind: 'note', timeUs: 1, text: 'begun' } as unknown as RunEvent)).toBeUndefined();
  });
});
