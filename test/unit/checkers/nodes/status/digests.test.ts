import { describe, expect, it } from 'vitest';
import type { NodeStatus, RunEvent } from '../../../../../src/core/history/events.js';
import type { Fault } from '../../../../../src/core/ports/faults.js';
import { findPlugin, loadCatalogue } from '../../../../../src/run/catalogue/catalogue.js';
import { createLivenessChecks } from '../../../../../src/run/checks/liveness-of.js';
import { fault, judged, killed, markAfter, status } from './reports.js';

const once = (seconds: number, node: string, index: number, digest: string) =>
  status(seconds, node, { applied: { index, digest } });

function twice(seconds: number, node: string, digest: string, more: Partial<NodeStatus> = {}): RunEvent[] {
  return [seconds, seconds + 0.01].map((each) => status(each, node, { applied: { index: 9, digest }, ...more }));
}

const DIFFERENT = [twice(1, 'n1', 'a'), twice(3, 'n2', 'b')];

describe('the digests of the replicas', () => {
  it('are a violation if they differ, which names the first index since they were equal', () => {
    const torn = [once(0.1, 'n1', 2, 'v'), once(0.1, 'n2', 2, 'w')];
    const equal = [once(0.2, 'n1', 4, 'x'), once(0.2, 'n2', 4, 'x')];
    const first = [once(0.3, 'n1', 7, 'y'), once(0.3, 'n2', 7, 'z')];
    const { verdict, anomalies } = judged([torn, equal, first, ...DIFFERENT]).conclude();
    expect(verdict).toBe('invalid');
    expect(anomalies).toMatchObject([
      { kind: 'replicas-differ', title: 'n1 and n2 had different digests at index 7', nodes: ['n1', 'n2'] },
    ]);
    expect(anomalies[0]?.story[0]).toBe(
      'The states first differ at one of the indexes 5 to 7: the digests were still equal at index 4.',
    );
  });

  it('name the very index if they were equal just before it, and the updates of that time', () => {
    const operation = (process: number, seconds: number, kind: 'ok' | 'fail' | 'info', f = 'write'): RunEvent[] => [
      { kind: 'invoke', timeUs: seconds * 1e6, process, f, key: 'k', value: process },
      { kind, timeUs: seconds * 1e6 + 1000, process, f },
    ];
    const equal = [once(0.5, 'n1', 8, 'x'), once(0.6, 'n2', 8, 'x')];
    const between = [operation(2, 0.6, 'ok'), operation(3, 0.7, 'fail'), operation(4, 0.8, 'info')];
    const others = [
      once(0.1, 'n1', 1, 'w'),
      operation(1, 0.2, 'ok'),
      operation(5, 0.9, 'ok', 'read'),
      operation(6, 2, 'ok'),
    ];
    const { anomalies } = judged([equal, ...between, ...others, ...DIFFERENT]).conclude();
    expect(anomalies[0]?.story.slice(0, 2)).toEqual([
      'The states first differ at index 9: the digests were still equal at index 8.',
      'From 0.500 s to 1.000 s, when these indexes were first reported, clients had 1 update acknowledged: write k 2. The outcome of 1 more update is unknown.',
    ]);
    expect(judged(DIFFERENT).conclude().anomalies[0]?.story[0]).toMatch(
      /^The states first differ at index 9 or before/,
    );
  });

  it('are compared across a restart of one node', () => {
    const { summary } = judged([twice(1, 'n1', 'a'), killed(2, 'n1'), twice(3, 'n1', 'b')]).conclude();
    expect(summary).toContain('n1 had a different digest at index 9 after its restart than before');
  });

  it('only warn, and want to be asked again, if one may have been read apart from its index', () => {
    const judge = judged([twice(1, 'n1', 'a'), once(3, 'n2', 9, 'b')]);
    expect(judge.conclude()).toMatchObject({ verdict: 'valid', caveat: 'warning', suspect: { node: 'n2' } });
    expect([judge.takeDispute(), judge.takeDispute()]).toEqual([true, false]);
    const held = fault(2, 4, { kind: 'pause', nodes: ['n2'], oneThread: true });
    expect(markAfter([...DIFFERENT, held])).toBe('warning');
    expect(markAfter([...DIFFERENT, held, once(5, 'n2', 9, 'a')])).toBe('valid');
    expect(markAfter([...DIFFERENT, held, once(5, 'n2', 9, 'b')])).toBe('replicas-differ');
  });

  it('must be repeated after 50 ms if a node has changed its state before its index', () => {
    const torn = [once(0.1, 'n3', 2, 'v'), once(0.101, 'n3', 2, 'w')];
    expect(markAfter([torn, ...DIFFERENT])).toBe('warning');
    expect(markAfter([torn, ...DIFFERENT, once(1.1, 'n1', 9, 'a'), once(3.1, 'n2', 9, 'b')])).toBe('replicas-differ');
  });

  it('need no second reading if they are atomic, whatever repairs the state later', () => {
    const events = [once(1, 'n1', 9, 'a'), once(1, 'n3', 9, 'a'), twice(3, 'n2', 'b')];
    const atomic = { atomicDigests: true };
    expect(markAfter(events)).toBe('warning');
    for (const index of [9, 20])
      expect(markAfter([...events, once(4, 'n2', index, 'a')], atomic)).toBe('replicas-differ');
    expect(judged(events, atomic).takeDispute()).toBe(true);
    expect(markAfter([...events, killed(2, 'n3')], { ...atomic, losses: ['kill'] })).not.toBe('replicas-differ');
  });

  it.each(['hashicorp-raft', 'etcd-raft', 'openraft'])('are atomic in a run of %s', async (name) => {
    const system = findPlugin('system', name, (await loadCatalogue('.')).systems);
    const run = {
      system,
      systemOptions: system.options.parse({}),
      options: { nodes: 3, nemeses: [] },
      traits: {},
      workload: {},
    };
    const judge = createLivenessChecks(run as never, false).checkers.find((each) => each.name === 'reported-status');
    for (const event of [once(1, 'n1', 9, 'a'), once(2, 'n2', 9, 'b')]) judge?.observe(event);
    expect(await judge?.conclude(1000)).toMatchObject({ verdict: 'invalid' });
  });

  it('are not compared across scopes or versions, and the result says so', () => {
    const scoped = twice(3, 'n2', 'b', { applied: { index: 9, digest: 'b', scope: 'compacted at 5' } });
    const versions = [twice(1, 'n1', 'a', { version: '1' }), twice(3, 'n2', 'b', { version: '2' })];
    for (const events of [[twice(1, 'n1', 'a'), scoped], versions]) {
      expect(judged(events).conclude()).toMatchObject({
        caveat: 'not-judged',
        summary: expect.stringContaining('No states were compared: no two of 2 digests had the same index and scope.'),
      });
    }
  });

  it.each([
    { kind: 'upgrade', nodes: ['n2'], options: { version: 'next' } },
    { kind: 'remove-member', nodes: ['n2'], wipe: true },
    { kind: 'bit-flip', nodes: ['n2'] },
    { kind: 'byzantine', nodes: ['n2'], behaviour: 'silent', against: [] },
  ] as Fault[])('may differ under $kind, also before its event is recorded', (given) => {
    for (const from of [2, 2.95])
      expect(judged([...DIFFERENT, fault(from, 4, given)]).conclude().anomalies).toEqual([]);
    expect(markAfter([...DIFFERENT, fault(1.5, 2, given)]) === 'replicas-differ').toBe(given.kind !== 'byzantine');
  });

  it('must agree only at rest after a fault that the system is not designed for', () => {
    expect(markAfter([...DIFFERENT, killed(2, 'n3')], { losses: ['power'] })).toBe('replicas-differ');
    const judge = judged([...DIFFERENT, killed(2, 'n3')], { losses: ['kill'] });
    expect(judge.conclude()).toMatchObject({ verdict: 'valid', summary: expect.stringContaining('Some differed') });
    judge.observeAtRest({ kind: 'digest', timeUs: 9e6, node: 'n1', applied: [{ index: 9, digest: 'a' }] });
    judge.observeAtRest({ kind: 'digest', timeUs: 9e6, node: 'n2', applied: [{ index: 9, digest: 'b' }] });
    expect(judge.conclude().verdict).toBe('invalid');
  });

  it('are counted once each, and a node that was left out is named', () => {
    const { summary, facts } = judged([twice(1, 'n1', 'a'), twice(3, 'n2', 'a'), once(3, 'n3', 8, 'c')]).conclude();
    expect(summary).toContain(
      '2 digests of their states were compared, at 1 index, and were equal. No digest from n3 was',
    );
    expect(facts).toMatchObject({ digests: 3, digestsCompared: 2 });
  });

  it('are not looked for in fields of that name that mean something else', () => {
    const others = [7, 'yes', { index: 9 }, { index: '9', digest: 'a' }, [1, 2], null];
    const events = others.map((applied, index) => status(index, 'n1', { applied, digest: index } as never));
    expect(judged(events).conclude()).toEqual(judged(others.map((_, index) => status(index, 'n1', {}))).conclude());
  });
});

describe('each separate occurrence of damage', () => {
  /** Each word has the digests of n1 to n3 at the next index. */
  const reports = (words: string, repeats = [0, 0.1]) =>
    words
      .split(' ')
      .flatMap((word, index) =>
        [...word].flatMap((digest, node) =>
          repeats.map((later) => once(index + later, `n${node + 1}`, index + 1, digest)),
        ),
      );
  const told = (words: string) =>
    judged(reports(words))
      .conclude()
      .anomalies.map(({ title }) => Number(title.split(' ').at(-1)));

  it('is told once', () => {
    expect(told('aaa aab aab aab')).toEqual([2]);
    expect(told('aaa aab aab aaa aab aab')).toEqual([2, 5]);
    expect(told('aab aab acb acb')).toEqual([1, 3]);
  });

  it('is told also in the middle of a long run', () => {
    expect(told(`${'ab '.repeat(70)}aa ${'ab '.repeat(70)}aa`)).toEqual([1, 72]);
  });

  it('makes the run ask again', () => {
    const asks = (words: string) =>
      judged([reports(words), once(8, 'n1', 9, 'a'), once(8, 'n2', 9, 'b')]).takeDispute();
    expect([asks('ab ab'), asks('ab aa')]).toEqual([false, true]);
  });

  it('is marked if the node had a flipped bit, and counts if it outlasts that', () => {
    const events = [...DIFFERENT, fault(2, 4, { kind: 'bit-flip', nodes: ['n2'] })];
    expect(judged(events).conclude().marked).toMatchObject([{ kind: 'replicas-differ', reason: 'bad-disk' }]);
    expect(markAfter([...events, twice(5, 'n2', 'b')])).toBe('replicas-differ');
  });
});
