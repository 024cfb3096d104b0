import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Backend, Cluster } from '../../src/backends/cluster.js';
import type { System } from '../../src/core/contracts/system.js';
import { type NodeId, nodeIds } from '../../src/core/kernel/ids.js';
import { Random } from '../../src/core/kernel/random.js';
import { sleep } from '../../src/core/ports/clock.js';
import { FAULT_KINDS } from '../../src/core/ports/fault-kinds.js';
import { allLinks, type Fault, type FaultKind, type Link, nodesOf } from '../../src/core/ports/faults.js';
import { EXAMPLES } from './examples.js';
import type { Testimony } from './witness/testimony.js';

const SECOND_US = 1_000_000;

/** What a correct node may rely on under each fault, from the table in src/manual/19-faults.md. */
const PROMISES = new Map(
  [...readFileSync('src/manual/19-faults.md', 'utf8').matchAll(/^\| `([a-z-]+)` +\| (a node.*?) *\|$/gm)].map(
    ([, kind, promise]) => [kind as FaultKind, promise],
  ),
);

/** Without the faults that act on the protocol: a witness only observes its environment. */
const WITNESSED = FAULT_KINDS.filter(
  (kind) => !['byzantine', 'transfer-leadership', 'remove-member', 'slow-apply', 'maintenance'].includes(kind),
);

/** Faults that end a node's process. The process restarts when the fault is undone, or earlier. */
const RESTARTS: readonly FaultKind[] = ['kill', 'power', 'disk-full', 'disk-unreadable', 'bit-flip', 'disk-error'];

/** Checks that a backend keeps these promises. The nodes of `witness` observe their environment and report problems. */
export function describePromises(backend: Backend, witness: System): void {
  describe(`under a fault of ${backend.name}`, async () => {
    const abilities = await backend.abilities(witness);
    let cluster: Cluster;

    beforeAll(async () => {
      cluster = await startWitnesses(backend, witness);
    });
    afterAll(async () => {
      await cluster?.[Symbol.asyncDispose]();
    });

    it('the manual says what a node may rely on', () => {
      expect(WITNESSED.filter((kind) => !PROMISES.has(kind))).toEqual([]);
    });

    for (const kind of WITNESSED.filter((each) => abilities[each].able)) {
      it(`${kind}: ${PROMISES.get(kind)}`, () => expectPromisesKept(cluster, witness, EXAMPLES[kind]));
    }
  });
}

export function startWitnesses(backend: Backend, witness: System): Promise<Cluster> {
  return backend.start({
    system: witness,
    systemOptions: {},
    nodes: nodeIds(3),
    random: new Random(3),
    onNote: () => {},
    onProgress: () => {},
    signal: new AbortController().signal,
  });
}

/** Injects and undoes the fault, and checks what the nodes noticed. The backend's own probes are ignored. */
export async function expectPromisesKept(cluster: Cluster, witness: System, fault: Fault): Promise<void> {
  /** Asks a node for its testimony. Retries, because the node may still be starting. */
  async function testify(node: NodeId): Promise<Testimony> {
    const client = witness.client({
      options: {},
      nodes: [node],
      requests: cluster.requests,
      address: cluster.address,
      clock: cluster.clock,
      random: new Random(1),
      id: node,
      timeoutMs: 2000,
    });
    const untilUs = cluster.clock.nowUs() + 20 * SECOND_US;
    for (;;) {
      const answer = await client.invoke({ f: 'read' });
      if (answer.type === 'ok') return answer.value as unknown as Testimony;
      if (cluster.clock.nowUs() > untilUs) throw new Error(`${node} does not answer: ${answer.error}`);
      await sleep(cluster.clock, SECOND_US / 20);
    }
  }

  function heardOver(links: readonly Link[]): Promise<number[]> {
    return Promise.all(links.map(async ({ from, to }) => (await testify(to)).heard[from] ?? 0));
  }

  /** Waits until a new message has arrived over each of these links, for at most 20 s of the cluster's time. */
  async function untilHeard(links: readonly Link[]): Promise<void> {
    const before = await heardOver(links);
    const untilUs = cluster.clock.nowUs() + 20 * SECOND_US;
    for (;;) {
      const silent = (await heardOver(links)).flatMap((count, index) =>
        count > (before[index] ?? 0) ? [] : [links[index]],
      );
      if (silent.length === 0) return;
      if (cluster.clock.nowUs() > untilUs) throw new Error(`nothing passes ${JSON.stringify(silent)}`);
      await sleep(cluster.clock, SECOND_US / 20);
    }
  }

  const restarted = RESTARTS.includes(fault.kind) ? nodesOf(fault) : [];
  await cluster.run(async () => {
    const all = allLinks(cluster.nodes);
    // Only hosted nodes are checked for silence. In real time, a busy node may read a message long after it arrived.
    const mute = witness.node.kind === 'hosted' ? mutedBy(fault, all) : [];
    await untilHeard(all);
    const before = new Map(await Promise.all(cluster.nodes.map(async (node) => [node, await testify(node)] as const)));
    const injected = await cluster.faults.inject(fault);
    await sleep(cluster.clock, SECOND_US / 2);
    const heardAtFirst = await heardOver(mute);
    await untilHeard(all.filter((link) => !silences(fault, link)));
    await sleep(cluster.clock, SECOND_US / 2);
    expect(await heardOver(mute), 'messages that passed the fault').toEqual(heardAtFirst);
    await injected.undo();
    await untilHeard(all);
    for (const node of cluster.nodes) {
      const { wrong, starts, synced, ticks, overtaken = 0 } = await testify(node);
      const earlier = before.get(node);
      if (earlier === undefined) throw new Error(`${node} did not answer`);
      expect(wrong, node).toEqual([]);
      if (fault.kind === 'cut') expect(overtaken, 'messages out of order').toBe(earlier.overtaken ?? 0);
      expect(synced, node).toBeGreaterThanOrEqual(earlier.synced);
      expect(starts, node).toBe(earlier.starts + (restarted.includes(node) ? 1 : 0));
      if (!restarted.includes(node)) expect(ticks, node).toBeGreaterThan(earlier.ticks);
    }
  });
}

/** Links on which nothing may arrive during the fault, and whose receivers are still running to report it. */
function mutedBy(fault: Fault, all: readonly Link[]): readonly Link[] {
  if (fault.kind === 'cut') return fault.links;
  if (fault.kind !== 'kill' && fault.kind !== 'pause' && fault.kind !== 'power') return [];
  return all.filter(({ from, to }) => fault.nodes.includes(from) && !fault.nodes.includes(to));
}

/** Whether the fault may silence this link. A cut in one direction may silence both, because TCP needs both. */
function silences(fault: Fault, { from, to }: Link): boolean {
  switch (fault.kind) {
    case 'cut':
    case 'loss':
      return fault.links.some((cut) => [cut.from, cut.to].includes(from) && [cut.from, cut.to].includes(to));
    case 'kill':
    case 'pause':
    case 'power':
    case 'disk-full':
    case 'disk-error':
    case 'disk-unreadable':
    case 'bit-flip':
      return fault.nodes.includes(from) || fault.nodes.includes(to);
    case 'disk-slow':
    case 'clock-jump':
    case 'clock-rate':
    case 'transfer-leadership':
    case 'remove-member':
    case 'upgrade':
    case 'byzantine':
    case 'delay':
    case 'duplicate':
    case 'reorder':
    case 'late-requests':
    case 'slow-apply':
    case 'maintenance':
    case 'reset':
      return false;
  }
}
