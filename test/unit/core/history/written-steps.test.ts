import { describe, expect, it } from 'vitest';
import { mergeCausally } from '../../../../src/core/history/causal-merge.js';
import type { TraceEvent } from '../../../../src/core/history/trace.js';
import { StepsFileParser } from '../../../../src/core/history/written-steps.js';

function reader(hostNames: Readonly<Record<string, string[]>> = { n1: [], n2: [] }) {
  const events: TraceEvent[] = [];
  return { events, steps: new StepsFileParser(new Map(Object.entries(hostNames)), (event) => events.push(event)) };
}

describe('a written step', () => {
  it('gets the node and the time of the run, and ids in place of host names', () => {
    const { steps, events } = reader({ n1: ['a'], n2: ['b'] });
    steps.read('n1', 7, '{"kind":"header","format":"assay-trace/1"}');
    steps.read('n1', 8, '{"node":"a","timeUs":1,"name":"BecomeLeader","voters":["a","b"]}');
    expect(events).toEqual([{ kind: 'trace', timeUs: 8, node: 'n1', name: 'BecomeLeader', voters: ['n1', 'n2'] }]);
  });

  it('of Quint keeps its names and its large numbers', () => {
    const { steps, events } = reader({ n1: ['a'] });
    steps.read('n1', 1, '{"action":"vote","args":["a",12345678901234567890]}');
    expect(events).toMatchObject([{ name: 'vote', args: ['a', { '#bigint': '12345678901234567890' }] }]);
  });

  it('of etcd-io/raft names the node that has told this number, even later', () => {
    const { steps, events } = reader();
    const event = (nid: string, name: string, vote = '0') =>
      `12:00 DEBUG ${JSON.stringify({ tag: 'trace', event: { name, nid, state: { term: 1, vote, commit: 0 }, role: 'StateFollower', log: 0 } })}`;
    steps.read('n1', 1, event('2', 'Ready', '9372538179322589801'));
    steps.read('n1', 2, 'another line of the log');
    expect(events).toEqual([]);
    steps.read('n2', 3, event('9372538179322589801', 'Ready', '2'));
    steps.read('n2', 4, event('9372538179322589801', 'Dance'));
    expect(events).toMatchObject([
      { node: 'n1', name: 'EtcdFormat' },
      { node: 'n1', name: 'State', votedFor: 'n2', timeUs: 1 },
      { node: 'n2', name: 'EtcdFormat' },
      { node: 'n2', name: 'State', votedFor: 'n1' },
      { node: 'n2', name: 'UnreadableLine' },
    ]);
  });
});

describe('steps with inexact times', () => {
  const send = (timeUs: number, term: number) => ({ node: 'n1', name: 'Send', to: 'n2', timeUs, message: { term } });
  const receive = (timeUs: number, term: number) => ({
    node: 'n2',
    name: 'Receive',
    from: 'n1',
    timeUs,
    message: { term },
  });
  const merged = (...events: object[]) =>
    [...mergeCausally(events as TraceEvent[])].map(({ name, timeUs }) => `${name} ${timeUs}`);

  it('are merged so that a message is sent before it is received', () => {
    expect(merged(send(5, 1), send(9, 2), receive(4, 1), receive(6, 1))).toEqual([
      'Send 5',
      'Receive 5',
      'Receive 6',
      'Send 9',
    ]);
  });

  it('keep a message that nobody sent at its time', () => {
    expect(merged(send(5, 1), receive(4, 2))).toEqual(['Receive 4', 'Send 5']);
  });
});
