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
  const arrivals = async (body: Body, options = {}, dests = ['n1']): Promise<number[]> => {
    let counts: number[] = [];
    await withStarted({ options }, async (cluster) => {
      await cluster.perform('n0', WRITE);
      cluster.copies = () => 2;
      for (const dest of dests) cluster.send('n0', dest, body);
      await cluster.wait(1);
      counts = [cluster.received.length - 1, Number(figuresOf(cluster)?.facts.duplicateRequestsWithheld ?? 0)];
    });
    return counts;
  };

  it.each([
    [{ type: 'write' }],
    [{ type: 'op', f: 'write' }],
    [{ type: 'wrap', op: { type: 'write' } }],
    [{ type: 'forward', request: { src: 'c0', body: { type: 'write' } } }],
  ])('delivers the forwarded request %j once, also to all nodes, and counts the duplicate', async (body) => {
    expect(await arrivals(body, {}, ['n1', 'n2'])).toEqual([2, 2]);
    expect(await arrivals(body, { duplicateRequests: true })).toEqual([2, 0]);
  });

  it('duplicates the entries of a log', async () => {
    expect(await arrivals({ type: 'append_entries', entries: [{ op: { type: 'write' } }] }, {}, ['n1', 'n2'])).toEqual([
      4, 0,
    ]);
  });

  it('duplicates the answer to a forwarded request', async () => {
    expect(await arrivals({ type: 'propose_ok', f: 'write', in_reply_to: 3 })).toEqual([2, 0]);
  });
});

describe.each([
  ['a type of their own', (what: string) => ({ type: what, cmd: { Write: { k: 1 } } })],
  ['one type for all messages', (what: string) => ({ type: 'rpc', payload: { [what]: { k: 1 } } })],
  ['an encoded request', (what: string) => ({ type: what, data: 'AAEC' })],
])('nodes that forward with %s', (_, bodyOf) => {
  /**
   * Scripts a cluster led by n1, which replicates each request at once. No answer between nodes has `in_reply_to`. n0
   * and n2 forward each request twice.
   */
  const serve = async (cluster: ScriptedNodes) => {
    const is = (body: Body, what: string) => JSON.stringify(body).includes(`"${what}"`);
    const others = ['n0', 'n2'];
    const later = (us: number, act: () => void) => cluster.clock.setTimer(us, act);
    cluster.script = ({ src, dest, body }) => {
      if (is(body, 'entries')) later(10, () => cluster.send(dest, src, bodyOf('ack')));
      else if (dest === 'n1' && !is(body, 'ack')) {
        for (const other of others) later(10, () => cluster.send(dest, other, bodyOf('entries')));
      } else if (body.type === 'write')
        for (const us of [10, 500]) later(us, () => cluster.send(dest, 'n1', bodyOf('exec')));
      if (body.type === 'write')
        later(900, () => cluster.send(dest, src, { type: 'error', code: 11, in_reply_to: body.msg_id }));
      return undefined;
    };
    for (let round = 0; round < 9; round++) await cluster.perform(`n${round % 3}`, WRITE);
    await cluster.wait(1);
    return (what: string) => cluster.received.filter(({ body }) => is(body, what)).length;
  };

  it('get no duplicate of a request, but of entries and their answers', () =>
    withStarted({}, async (cluster) => {
      cluster.copies = () => 2;
      const received = await serve(cluster);
      expect(received('exec')).toBe(12);
      expect(received('entries')).toBe(2 * 2 * 15);
      expect(received('ack')).toBe(2 * 60);
    }));

  it('are not taken for leaders', () =>
    withStarted({}, async (cluster) => {
      await serve(cluster);
      expect(await cluster.status('n1')).toMatchObject({ role: 'leader' });
      await cluster.wait(3000);
      cluster.script = ({ dest, body }) => {
        if (body.type === 'write') cluster.send(dest, 'n1', bodyOf('exec'));
        return { type: 'error', code: 11 };
      };
      await cluster.perform('n0', WRITE);
      expect(await cluster.status('n1')).toMatchObject({ role: 'leader' });
    }));
});

describe('a program for another workload', () => {
  const after = async (seconds: number, script: ScriptedNodes['script']) => {
    const cluster = new ScriptedNodes();
    await cluster.play(async () => {
      await cluster.start();
      cluster.script = script;
      for (let second = 0; second < seconds; second++) {
        await Promise.all([
          cluster.perform('n0', WRITE),
          cluster.perform('n0', { f: 'read', key: 'k1' }, 'c1'),
          cluster.wait(1000),
        ]);
      }
    });
    return { stop: cluster.stops[0]?.message, cause: cluster.exchange.conclude()[0]?.facts.likelyCause };
  };
  const ADVICE = 'If the program is not written for lin-kv, name its workload with --workload.';
  const onlyReads: ScriptedNodes['script'] = ({ body }) =>
    body.type === 'read' ? { type: 'read_ok', value: 0 } : { type: 'error', code: 10 };

  it('ends the run once it has refused all updates for 8 s', async () => {
    expect(await after(3, onlyReads)).toEqual({ cause: `The nodes do not support \`write\`. ${ADVICE}` });
    expect(await after(10, onlyReads)).toMatchObject({ stop: 'the nodes do not support `write`' });
  });

  it('is suspected if it never answers, but not if it only has no leader', async () => {
    expect(await after(10, () => undefined)).toEqual({ cause: expect.stringContaining(ADVICE) });
    expect(await after(10, () => ({ type: 'error', code: 11 }))).toEqual({});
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

  it('is in real time no candidate that asks once and loses', () =>
    withStarted({ inRealTime: true }, async (cluster) => {
      await lead(cluster, ['n1'], 2);
      expect(await leaderOf(cluster)).toEqual(['n1']);
      for (let election = 0; election < 2; election++) {
        await cluster.wait(3000);
        await lead(cluster, ['n2'], 1);
        expect(await leaderOf(cluster)).toEqual(['n1']);
      }
      await lead(cluster, ['n2'], 1);
      expect(await leaderOf(cluster)).toEqual(['n2']);
    }));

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
