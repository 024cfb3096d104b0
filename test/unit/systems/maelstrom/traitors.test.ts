import { describe, expect, it } from 'vitest';
import { toleranceOf } from '../../../../src/core/contracts/tolerance.js';
import type { Body } from '../../../../src/systems/maelstrom/message.js';
import maelstrom from '../../../../src/systems/maelstrom.js';
import { ScriptedNodes } from '../../../support/scripted-nodes.js';

const WRITE = { f: 'write', key: 'k1', value: 1 };

function withFour(options: Record<string, unknown>, main: (cluster: ScriptedNodes) => Promise<void>): Promise<void> {
  const cluster = new ScriptedNodes({ nodes: 4, options });
  cluster.script = ({ src, body }) => (src.startsWith('c') ? { type: `${body.type}_ok` } : undefined);
  return cluster.play(async () => {
    await cluster.start();
    await main(cluster);
  });
}

/** Who reads the messages that have been sent since the last call. */
async function readers(cluster: ScriptedNodes): Promise<string[]> {
  await cluster.wait(1);
  return cluster.received.splice(0).map(({ reader }) => reader);
}

const resultOf = ({ exchange }: ScriptedNodes, name: string) =>
  exchange.conclude().find(({ checker }) => checker === name);

it('--traitors makes the promise', () => {
  const promised = (given: object) => toleranceOf(maelstrom, maelstrom.options.parse(given), 4);
  expect(promised({ traitors: '1', durable: true })).toEqual({ traitors: 1, quorum: 3, durable: true });
  expect([promised({}), promised({ traitors: '0' })]).toEqual([undefined, undefined]);
});

describe('a twin', () => {
  it("is greeted under its node's name, and talks only with its side", () =>
    withFour({}, async (cluster) => {
      await cluster.split('n0', ['n1']);
      expect(cluster.received.splice(0)).toMatchObject([{ reader: 'n0′', dest: 'n0', body: { node_id: 'n0' } }]);
      for (const node of cluster.nodes) cluster.send('n0′', node, { type: 'hello' });
      expect(await readers(cluster)).toEqual(['n0′', 'n1']);
      for (const node of cluster.nodes) cluster.send('n0', node, { type: 'hello' });
      expect(await readers(cluster)).toEqual(['n0', 'n2', 'n3']);
      for (const node of ['n1', 'n2']) cluster.send(node, 'n0', { type: 'hello', in_reply_to: 0 });
      expect(await readers(cluster)).toEqual(['n0′', 'n0']);
      const journal = cluster.saved.map((line) => JSON.parse(line));
      expect(journal).toContainEqual(expect.objectContaining({ writer: 'n0′', src: 'n0', dest: 'n1' }));
      expect(journal).toContainEqual(expect.objectContaining({ event: 'receive', reader: 'n0′' }));
      expect(resultOf(cluster, 'figures')?.facts).toMatchObject({ serverMessages: 6 });
    }));

  it('gets the replies to its own requests, even after a change of sides', () =>
    withFour({}, async (cluster) => {
      await cluster.split('n0', ['n1']);
      cluster.send('n0′', 'n1', { type: 'ask', msg_id: 7 });
      cluster.send('n0', 'n2', { type: 'ask', msg_id: 7 });
      await cluster.split('n0', ['n2']);
      await readers(cluster);
      for (const node of ['n1', 'n2']) cluster.send(node, 'n0', { type: 'ask_ok', in_reply_to: 7 });
      expect(await readers(cluster)).toEqual(['n0′', 'n0']);
      for (const machine of ['n0′', 'n0']) cluster.send(machine, 'lin-tso', { type: 'ts', msg_id: 8 });
      expect(await readers(cluster)).toEqual(['n0′', 'n0']);
    }));

  it("talks with another traitor's twin, and neither gets the replies to its original", () =>
    withFour({}, async (cluster) => {
      for (const node of ['n0', 'n1']) await cluster.split(node, ['n3']);
      await readers(cluster);
      for (const machine of ['n0′', 'n0']) cluster.send(machine, 'n1', { type: 'ask', msg_id: 7 });
      expect(await readers(cluster)).toEqual(['n1′', 'n1']);
      for (const machine of ['n1′', 'n1']) cluster.send(machine, 'n0', { type: 'ask_ok', in_reply_to: 7 });
      expect(await readers(cluster)).toEqual(['n0′', 'n0']);
    }));

  it('forwards a request only once over a duplicating network, as its node does', () =>
    withFour({}, async (cluster) => {
      await cluster.split('n0', ['n1']);
      cluster.script = () => undefined;
      void cluster.perform('n0', WRITE);
      expect(await readers(cluster)).toEqual(['n0′', 'n0′']);
      cluster.copies = () => 2;
      cluster.send('n0′', 'n1', { type: 'forward', encoded: 'w k1 1' });
      expect(await readers(cluster)).toEqual(['n1']);
    }));

  it('says the same as its node if only the ids differ', () => {
    const { exchange } = new ScriptedNodes();
    const gist = exchange.gistOf({ type: 'vote', for: 'a', msg_id: 1 });
    expect(exchange.gistOf({ type: 'vote', for: 'a', msg_id: 2, in_reply_to: 3 })).toBe(gist);
    expect(exchange.gistOf({ type: 'vote', for: 'b', msg_id: 1 })).not.toBe(gist);
  });
});

describe('clients', () => {
  it('give twins their share of all operations in turns, and believe neither', () =>
    withFour({ availability: 'total' }, async (cluster) => {
      await cluster.split('n0', ['n1']);
      const answers = [];
      for (let client = 0; client < 8; client++) answers.push(await cluster.perform('n1', WRITE, `c${client}`));
      expect(answers.filter(({ type }) => type !== 'ok')).toEqual([
        { type: 'info', node: 'n0', error: 'the answer rests on the traitor n0′' },
        { type: 'info', node: 'n0', error: 'the answer rests on the traitor n0' },
      ]);
      expect(resultOf(cluster, 'protocol')?.summary).toContain('Clients ignored 2 answers of the traitor n0.');
      expect(resultOf(cluster, 'figures')).toMatchObject({ verdict: 'valid', facts: { operationsAtTraitors: 2 } });
    }));

  it('leave a traitor, but none that has seen its state goes on elsewhere', () =>
    withFour({}, async (cluster) => {
      await cluster.perform('n3', WRITE, 'c3');
      cluster.exchange.distrust('n3');
      expect(await cluster.perform('n3', WRITE, 'c3')).toMatchObject({ type: 'info', node: 'n3' });
      for (const _ of [1, 2])
        expect(await cluster.perform('n3', WRITE, 'c7')).toMatchObject({ type: 'ok', node: 'n0' });
    }));

  it.each([
    [1, 'ok'],
    [0, 'fail'],
  ])('with --traitors %d, an honest node that a traitor answers for gives %s', (traitors, type) =>
    withFour({ traitors }, async (cluster) => {
      cluster.exchange.distrust('n0');
      const answer = cluster.perform('n1', WRITE, 'c1');
      cluster.send('n0', 'c1', { type: 'error', code: 11, in_reply_to: 1 });
      expect(await answer).toMatchObject({ type });
    }),
  );
});

it('a malformed line counts only while its writer is honest', () =>
  withFour({}, async (cluster) => {
    await cluster.split('n0', ['n1']);
    for (const machine of ['n0', 'n0′']) cluster.exchange.read(machine, 'panic');
    expect(resultOf(cluster, 'protocol')).toMatchObject({ verdict: 'valid', facts: { violationsOfTraitors: 2 } });
    cluster.exchange.read('n1', 'panic');
    expect(resultOf(cluster, 'protocol')?.verdict).toBe('invalid');
  }));

it.each([
  [false, 'invalid'],
  [true, 'valid'],
])("with a traitor (%s), two leaders in one term of Raft's messages are %s", async (hasTraitor, verdict) => {
  const cluster = new ScriptedNodes({ judgesRaft: true });
  const beat: Body = { type: 'append_entries', term: 1, prev_log_index: 0, prev_log_term: 0, leader_commit: 0 };
  const elect = async (leader: string) => {
    cluster.send(leader, 'n2', { type: 'request_vote', term: 1, last_log_index: 0, last_log_term: 0, msg_id: 1 });
    await cluster.wait(1);
    cluster.send('n2', leader, { type: 'request_vote_res', term: 1, vote_granted: true, in_reply_to: 1 });
    await cluster.wait(1);
    cluster.send(leader, 'n2', { ...beat, entries: [], msg_id: 2 });
    await cluster.wait(1);
    cluster.send('n2', leader, { type: 'append_entries_res', term: 1, success: true, in_reply_to: 2 });
  };
  await cluster.play(async () => {
    await cluster.start();
    await elect('n0');
    if (hasTraitor) cluster.exchange.distrust('n2');
    await elect('n1');
  });
  const result = resultOf(cluster, 'raft-messages');
  expect(result?.verdict).toBe(verdict);
  expect(result?.summary.includes('when n2 became a traitor')).toBe(hasTraitor);
});
