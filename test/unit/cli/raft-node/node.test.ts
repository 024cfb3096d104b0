import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { MaelstromNode } from '../../../../src/cli/raft-node/node.js';
import { RealClock } from '../../../../src/consensus/node/ports/clock.js';
import { hostedNodeOf } from '../../../../src/consensus/node/start.js';
import { Random } from '../../../../src/core/kernel/random.js';
import type { Disk } from '../../../../src/core/ports/disk.js';
import type { Body, Message } from '../../../../src/systems/maelstrom/message.js';
import raft from '../../../../src/systems/raft.js';

const NODES = ['n0', 'n1', 'n2'];
const EMPTY_DISK: Disk = {
  read: () => undefined,
  append: () => {},
  truncate: () => {},
  sync: (_file, done) => void setTimeout(done, 1),
  replace: (_file, _write, done) => void setTimeout(done, 1),
};

/** Three nodes in virtual time. */
class Cluster {
  /** Maps each message between nodes to the messages that arrive instead: none to drop it, two to duplicate it. */
  network: (message: Message) => Message[] = (message) => [message];
  private readonly answers = new Map<unknown, Body>();
  private lastId = 0;
  private readonly nodes = new Map(NODES.map((id) => [id, this.newNode()]));

  constructor(private readonly options = {}) {
    for (const id of NODES) this.request(id, { type: 'init', node_id: id, node_ids: NODES });
  }

  deliver(message: Message): void {
    this.nodes.get(message.dest)?.receive(JSON.parse(JSON.stringify(message)));
  }

  async ask(node: string, body: Body, waitMs = 50): Promise<Body | undefined> {
    const id = this.request(node, body);
    await vi.advanceTimersByTimeAsync(waitMs);
    return this.answers.get(id);
  }

  async elect(): Promise<{ leader: string; follower: string }> {
    await vi.advanceTimersByTimeAsync(3000);
    const leader = String((await this.ask('n0', { type: 'status' }))?.leader);
    return { leader, follower: NODES.find((node) => node !== leader) ?? '' };
  }

  private request(node: string, body: Body): number {
    this.deliver({ src: 'c0', dest: node, body: { ...body, msg_id: ++this.lastId } });
    return this.lastId;
  }

  private newNode(): MaelstromNode {
    const fail = (error: Error) => expect.unreachable(error.stack);
    return new MaelstromNode({
      incarnation: 'first',
      write: (message) => {
        const { in_reply_to: id, ...answer } = message.body;
        if (message.dest === 'c0') this.answers.set(id, answer);
        else for (const copy of this.network(message)) setTimeout(() => this.deliver(copy), 1);
      },
      open: (id, nodes) => ({
        protocol: hostedNodeOf(raft).create({ id, nodes, random: new Random(1).fork(id), options: this.options }),
        ports: { clock: new RealClock(), disk: EMPTY_DISK, refuse: fail, fatal: fail },
      }),
    });
  }
}

const error = (code: number) => ({ type: 'error', code, text: expect.any(String) });

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe('the reference Raft as a Maelstrom node', () => {
  const transcripts: Record<string, readonly (readonly [request: Body, answer: Body])[]> = {
    'lin-kv': [
      [{ type: 'read', key: 1 }, error(20)],
      [{ type: 'cas', key: 1, from: 0, to: 2 }, error(20)],
      [{ type: 'write', key: 1, value: 0 }, { type: 'write_ok' }],
      [{ type: 'read', key: '1' }, error(20)],
      [{ type: 'cas', key: 1, from: 3, to: 2 }, error(22)],
      [{ type: 'cas', key: 1, from: 0, to: 2 }, { type: 'cas_ok' }],
      [
        { type: 'read', key: 1 },
        { type: 'read_ok', value: 2 },
      ],
    ],
    transactions: [
      [
        { type: 'txn', txn: JSON.parse('[["r",1,null],["append",1,5],["w",2,6],["r",1,null]]') },
        { type: 'txn_ok', txn: JSON.parse('[["r",1,null],["append",1,5],["w",2,6],["r",1,[5]]]') },
      ],
      [{ type: 'txn', txn: [['append', 2, 1]] }, error(14)],
    ],
    'unique-ids': [1, 2].map((id) => [{ type: 'generate' }, { type: 'generate_ok', id }]),
    'g-set': [
      [{ type: 'read' }, error(11)],
      [{ type: 'add', element: 4 }, { type: 'add_ok' }],
      [{ type: 'read' }, { type: 'read_ok', value: [4] }],
    ],
    'pn-counter': [
      [{ type: 'add', delta: -4 }, { type: 'add_ok' }],
      [{ type: 'add', delta: 0 }, { type: 'add_ok' }],
      [{ type: 'read' }, { type: 'read_ok', value: -4 }],
    ],
    broadcast: [
      [{ type: 'topology', topology: {} }, { type: 'topology_ok' }],
      [{ type: 'broadcast', message: 4 }, { type: 'broadcast_ok' }],
      [{ type: 'read' }, { type: 'read_ok', messages: [4] }],
    ],
    'wrong requests': [
      [{ type: 'poll' }, error(10)],
      [{ type: 'constructor' }, error(10)],
      [{ type: 'write', key: 1 }, error(12)],
      [{ type: 'init', node_id: 'n7', node_ids: NODES }, error(12)],
    ],
  };

  it.each(Object.entries(transcripts))('a follower answers %s', async (_name, transcript) => {
    const cluster = new Cluster();
    const { follower } = await cluster.elect();
    for (const [request, answer] of transcript) expect(await cluster.ask(follower, request)).toEqual(answer);
  });

  it('refuses for certain while it knows no leader, and tells its status', async () => {
    const cluster = new Cluster();
    expect(await cluster.ask('n0', { type: 'write', key: 1, value: 1 })).toEqual(error(11));
    const { leader } = await cluster.elect();
    const status = { type: 'status_ok', role: 'leader', term: 1, leader, commit_index: 1 };
    expect(await cluster.ask(leader, { type: 'status' })).toEqual(status);
  });

  it.each([
    [undefined, 1],
    ['session-no-dedup', 2],
  ])('with the mutant %s, a duplicated request is executed %d times', async (mutant, value) => {
    const cluster = new Cluster({ mutant });
    const { follower } = await cluster.elect();
    cluster.network = (message) => [message, message];
    await cluster.ask(follower, { type: 'add', delta: 1 });
    expect(await cluster.ask(follower, { type: 'read' })).toEqual({ type: 'read_ok', value });
  });

  it('does not call a forwarded request failed, because a copy of it may still be executed', async () => {
    const cluster = new Cluster();
    const { leader, follower } = await cluster.elect();
    const other = NODES.find((node) => node !== leader && node !== follower) ?? '';
    const late: Message[] = [];
    cluster.network = (message) => {
      if (message.body.type !== 'Forward') return [message];
      late.push(message);
      return [{ ...message, dest: other }];
    };
    expect(await cluster.ask(follower, { type: 'write', key: 1, value: 1 })).toEqual(error(13));
    for (const message of late) cluster.deliver(message);
    await vi.advanceTimersByTimeAsync(50);
    expect(await cluster.ask(leader, { type: 'read', key: 1 })).toEqual({ type: 'read_ok', value: 1 });
  });

  it('goes on after a forwarded request was lost', async () => {
    const cluster = new Cluster();
    const { follower } = await cluster.elect();
    cluster.network = (message) => (message.body.type === 'Forward' ? [] : [message]);
    expect(await cluster.ask(follower, { type: 'add', delta: 1 }, 5100)).toEqual(error(13));
    cluster.network = (message) => [message];
    expect(await cluster.ask(follower, { type: 'add', delta: 2 })).toEqual({ type: 'add_ok' });
  });
});
