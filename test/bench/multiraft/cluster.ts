import { createMultiRaft, DEFAULT_MULTI_RAFT_OPTIONS } from '../../../src/consensus/multiraft/index.js';
import type { Bundle } from '../../../src/consensus/multiraft/messages.js';
import type { Input, Protocol } from '../../../src/core/contracts/protocol.js';
import type { System } from '../../../src/core/contracts/system.js';
import { nodeIds } from '../../../src/core/kernel/ids.js';
import { Random } from '../../../src/core/kernel/random.js';
import { usFromMs } from '../../../src/core/kernel/units.js';
import { sleep } from '../../../src/core/ports/clock.js';
import { simBackend } from '../../../src/guests/sim-backend.js';
import multiraft from '../../../src/systems/multiraft.js';
import { BusyNode } from './busy-node.js';

export interface Load {
  readonly nodes: number;
  readonly groups: number;
  /** Clients that send one write after another. */
  readonly clients: number;
  /** Time that a node needs for a request of a client or a message of Raft. */
  readonly workUs: number;
  readonly settleMs: number;
  readonly measuredMs: number;
}

export interface Measured {
  readonly writesPerS: number;
  readonly messagesPerS: number;
}

/** Runs a cluster without faults in virtual time. Counts writes and messages between nodes, once leaders are elected. */
export async function measure({ nodes, groups, clients, workUs, settleMs, measuredMs }: Load): Promise<Measured> {
  let messages = 0;
  let writes = 0;
  const costUs = (input: Input<Bundle>) => (input.kind === 'receive' ? workUs * input.message.messages.length : workUs);
  const system: System = {
    ...multiraft,
    node: {
      kind: 'hosted',
      create({ id, nodes: ids, random }) {
        const options = { ...DEFAULT_MULTI_RAFT_OPTIONS, groups, rebalanceMs: 0 };
        const node = createMultiRaft({ id, nodes: ids, random, options });
        const counting: Protocol<Bundle> = {
          start: (recovered, nowUs) => node.start(recovered, nowUs),
          status: () => node.status(),
          step(input, nowUs) {
            if (input.kind === 'receive') messages++;
            return node.step(input, nowUs);
          },
        };
        return (workUs > 0 ? new BusyNode(counting, costUs) : counting) as Protocol<unknown>;
      },
    },
  };
  const random = new Random(1);
  const systemOptions = multiraft.options.parse({ groups, rebalanceMs: 0 });
  await using cluster = await simBackend.start({
    system,
    systemOptions,
    nodes: nodeIds(nodes),
    random,
    onNote: () => {},
    onProgress: () => {},
    signal: new AbortController().signal,
  });
  await cluster.run(async () => {
    const { clock, requests, address } = cluster;
    await sleep(clock, usFromMs(settleMs));
    let isOver = false;
    const loops = Array.from({ length: clients }, async (_, index) => {
      const id = `c${index}`;
      const context = { options: systemOptions, nodes: cluster.nodes, requests, address, clock };
      const client = multiraft.client({ ...context, random: random.fork(id), id, timeoutMs: 10_000 });
      for (let value = 1; !isOver; value++) {
        const { type } = await client.invoke({ f: 'write', key: id, value });
        if (type === 'ok') writes++;
      }
    });
    // Do not count the first writes, with which the clients discover the leaders.
    if (clients > 0) await sleep(clock, usFromMs(500));
    writes = 0;
    messages = 0;
    await sleep(clock, usFromMs(measuredMs));
    const counted = { writes, messages };
    isOver = true;
    await Promise.all(loops);
    ({ writes, messages } = counted);
  });
  const perS = 1000 / measuredMs;
  return { writesPerS: writes * perS, messagesPerS: messages * perS };
}
