import { describe, expect, it } from 'vitest';
import type { Body } from '../../../../src/systems/maelstrom/message.js';
import { ScriptedNodes } from '../../../support/scripted-nodes.js';

type Setting = ConstructorParameters<typeof ScriptedNodes>[0];

function withStarted(setting: Setting, main: (cluster: ScriptedNodes) => Promise<void>): Promise<void> {
  const cluster = new ScriptedNodes(setting);
  return cluster.play(async () => {
    await cluster.start();
    await main(cluster);
  });
}

const WRITE = { f: 'write', key: 'k1', value: 1 };
const typesIn = ({ received }: ScriptedNodes) => received.map(({ body }) => body.type);
const figuresOf = ({ exchange }: ScriptedNodes) => exchange.conclude().find(({ checker }) => checker === 'figures');

describe('the greeting', () => {
  it('gives up after 10 s, names the likely cause, and still takes a later answer', async () => {
    const cluster = new ScriptedNodes();
    cluster.script = () => undefined;
    await cluster.play(async () => {
      const started = cluster.exchange.started('n0');
      cluster.exchange.read('n0', "{'type': 'init_ok'}");
      expect(await started).toEqual({
        confirmed: false,
        detail: "did not answer `init` within 10 s; it wrote a line that is not JSON: {'type': 'init_ok'}",
      });
      expect(await cluster.perform('n0', WRITE)).toMatchObject({ type: 'fail', error: 'n0 is not running' });
      cluster.send('n0', cluster.received[0]?.src ?? '', { type: 'init_ok', in_reply_to: 1 });
      await cluster.wait(1);
      expect(await cluster.status('n0')).toEqual({ up: true });
    });
  });

  it('tells a restarted broadcast node its topology before any gossip, and drops what its predecessor was sent', () =>
    withStarted({ workload: 'broadcast', options: { latency: 5 } }, async (cluster) => {
      cluster.send('n1', 'n0', { type: 'old' });
      cluster.exchange.ended('n0');
      const { script } = cluster;
      cluster.script = () => undefined;
      const started = cluster.exchange.started('n0');
      cluster.send('n1', 'n0', { type: 'new' });
      await cluster.wait(100);
      cluster.script = script;
      cluster.send('n0', cluster.received[0]?.src ?? '', { type: 'init_ok', in_reply_to: 1 });
      await started;
      expect(typesIn(cluster)).toEqual(['init', 'topology', 'new']);
    }));

  it('lets nodes ask each other while they handle init', async () => {
    const cluster = new ScriptedNodes({ nodes: 2 });
    cluster.script = () => undefined;
    await cluster.play(async () => {
      for (const node of cluster.nodes) void cluster.exchange.started(node);
      cluster.send('n0', 'n1', { type: 'hello' });
      cluster.send('n1', 'n0', { type: 'hello' });
      await cluster.wait(1);
      expect(typesIn(cluster)).toEqual(['init', 'init', 'hello', 'hello']);
    });
  });
});

describe('latency', () => {
  it.each([
    ['constant', 100, 100],
    ['uniform', 0, 200],
    ['exponential', 0, 2000],
  ])('is %s, with the given mean', (latencyDist, leastMs, mostMs) =>
    withStarted({ options: { latency: 100, latencyDist } }, async (cluster) => {
      const sentUs = cluster.clock.nowUs();
      for (let sent = 0; sent < 2000; sent++) cluster.send('n0', 'n1', {});
      await cluster.wait(3000);
      const delays = cluster.received.map(({ timeUs }) => (timeUs - sentUs) / 1000);
      expect(delays.reduce((sum, ms) => sum + ms) / 2000).toBeCloseTo(100, -1);
      expect(Math.min(...delays)).toBeCloseTo(leastMs, -1);
      expect(Math.max(...delays)).toBeLessThanOrEqual(mostMs);
      expect(Math.max(...delays) > 200).toBe(latencyDist === 'exponential');
    }),
  );

  it('delays the way to a service and back, but nothing under the name of a client', () =>
    withStarted({ options: { latency: 100 } }, async (cluster) => {
      const sentUs = cluster.clock.nowUs();
      cluster.send('n0', 'lin-tso', { type: 'ts', msg_id: 1 });
      void cluster.perform('n0', WRITE);
      cluster.send('n0', 'n1', { type: 'write' }, 'c0');
      await cluster.wait(300);
      expect(cluster.received.map(({ timeUs }) => (timeUs - sentUs) / 1000)).toEqual([0, 0, 200]);
    }));
});

describe('a duplicating network', () => {
  const arrivals = async (body: Body, options = {}): Promise<number[]> => {
    let counts: number[] = [];
    await withStarted({ options }, async (cluster) => {
      await cluster.perform('n0', WRITE);
      cluster.copies = () => 2;
      cluster.send('n0', 'n1', body);
      await cluster.wait(1);
      counts = [cluster.received.length - 1, Number(figuresOf(cluster)?.facts.duplicateRequestsWithheld ?? 0)];
    });
    return counts;
  };

  it.each([
    [{ type: 'write' }],
    [{ type: 'op', f: 'write' }],
    [{ type: 'ForwardOp', op: 1 }],
    [{ type: 'wrap', op: { type: 'write' } }],
    [{ type: 'forward', request: { src: 'c0', body: { type: 'write' } } }],
  ])('delivers the forwarded request %j once, and counts the duplicate', async (body) => {
    expect(await arrivals(body)).toEqual([1, 1]);
    expect(await arrivals(body, { duplicateRequests: true })).toEqual([2, 0]);
  });

  it('duplicates the entries of a log', async () => {
    expect(await arrivals({ type: 'append_entries', entries: [{ op: { type: 'write' } }] })).toEqual([2, 0]);
  });
});

describe('the figures', () => {
  /** Four operations, of which three succeed, and ten messages between servers. */
  const figuresWith = async (options: Record<string, unknown>) => {
    let figures: ReturnType<typeof figuresOf>;
    await withStarted({ options }, async (cluster) => {
      cluster.script = ({ dest, body }) => (dest === 'n0' && body.type === 'write' ? { type: 'write_ok' } : undefined);
      for (const node of ['n0', 'n0', 'n0', 'n1']) await cluster.perform(node, WRITE);
      for (let sent = 0; sent < 8; sent++) cluster.send('n0', 'n1', {});
      cluster.send('n0', 'lin-tso', { type: 'ts' });
      await cluster.status('n2');
      figures = figuresOf(cluster);
    });
    return figures;
  };

  it('count messages to and from services as those of servers, and leave out the status', async () => {
    expect(await figuresWith({ status: true, maxMsgsPerOp: 2.5, availability: 0.75 })).toMatchObject({
      verdict: 'valid',
      facts: { msgsPerOp: 2.5, okFraction: 0.75, serverMessages: 10, clientMessages: 13 },
    });
  });

  it.each([
    [{ maxMsgsPerOp: '2.4' }, 'servers sent 2.5 messages per operation, but --max-msgs-per-op allows 2.4'],
    [{ availability: 'total' }, '3 of 4 operations succeeded (75 %), but --availability demands 100 %'],
  ])('are invalid beyond the limit %j', async (options, title) => {
    expect(await figuresWith(options)).toMatchObject({ verdict: 'invalid', anomalies: [{ title }] });
  });
});

describe('the guessed leader', () => {
  const leaderOf = async (cluster: ScriptedNodes) => {
    const statuses = await Promise.all(cluster.nodes.map((node) => cluster.status(node)));
    return cluster.nodes.filter((_, at) => statuses[at]?.role === 'leader');
  };
  const lead = async (cluster: ScriptedNodes, leaders: readonly string[], rounds: number) => {
    for (let round = 0; round < rounds; round++) {
      for (const leader of leaders) {
        for (const other of cluster.nodes)
          if (other !== leader) cluster.send(leader, other, { type: 'beat', msg_id: 1 });
      }
      await cluster.wait(100);
    }
  };

  it.each([true, false])('is who sends to all, and after a cut who reaches the most (answers marked: %s)', (marked) =>
    withStarted({}, async (cluster) => {
      cluster.script = ({ src, dest, body }) => {
        if (body.type === 'beat') cluster.send(dest, src, { type: 'beaten', ...(marked && { in_reply_to: 1 }) });
        return undefined;
      };
      await lead(cluster, ['n1'], 5);
      expect(await leaderOf(cluster)).toEqual(['n1']);
      cluster.copies = (from, to) => (from === 'n1' || to === 'n1' ? 0 : 1);
      await lead(cluster, ['n1'], 20);
      expect(await leaderOf(cluster)).toEqual(['n1']);
      await lead(cluster, ['n1', 'n2'], 2);
      expect(await leaderOf(cluster)).toEqual(['n2']);
    }),
  );

  it('is who serves clients, if nodes do not talk', () =>
    withStarted({}, async (cluster) => {
      cluster.script = ({ dest }) => (dest === 'n2' ? { type: 'write_ok' } : { type: 'error', code: 11 });
      for (const node of ['n2', 'n1', 'n0']) await cluster.perform(node, WRITE);
      expect(await leaderOf(cluster)).toEqual(['n2']);
    }));

  it('gives way to what the nodes say, with --status', () =>
    withStarted({ options: { status: true } }, async (cluster) => {
      const answers: Record<string, Body> = {
        n0: { type: 'status_ok', role: 'Leader', term: 3, leader: null, commit_index: 7 },
        n1: { type: 'error', code: 10 },
      };
      cluster.script = ({ dest }) => answers[dest];
      expect(await Promise.all(cluster.nodes.map((node) => cluster.status(node)))).toEqual([
        { up: true, role: 'leader', term: 3, commitIndex: 7 },
        { up: true },
        { up: false },
      ]);
      expect(cluster.notes).toEqual(['n1 refuses `status` (not-supported): leave out --status']);
    }));
});

it('the journal has each message with its writer, and its arrivals', () =>
  withStarted({ nodes: 2 }, async (cluster) => {
    cluster.saved.length = 0;
    cluster.send('n0', 'n1', { type: 'hello' }, 'n1');
    await cluster.wait(1);
    expect(cluster.saved.map((line) => JSON.parse(line))).toMatchObject([
      { event: 'send', id: 4, writer: 'n0', src: 'n1', dest: 'n1', body: { type: 'hello' } },
      { event: 'receive', id: 4 },
    ]);
  }));
