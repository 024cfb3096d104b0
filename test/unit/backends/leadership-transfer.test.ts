import { describe, expect, it } from 'vitest';
import { sleep } from '../../../src/core/ports/clock.js';
import raft from '../../../src/systems/raft.js';
import { startCluster } from './sim/cluster.js';

const SECOND_US = 1_000_000;
const to = (node: string) => ({ kind: 'transfer-leadership', nodes: [node] }) as const;

/** A cluster of raft in which n1, n2 and n3 have had time to elect a leader. */
async function withLeader(
  act: (cluster: Awaited<ReturnType<typeof startCluster>>['cluster'], leader: string, other: string) => Promise<void>,
): Promise<void> {
  const { cluster } = await startCluster(1, { system: raft });
  await cluster.run(async () => {
    await sleep(cluster.clock, 5 * SECOND_US);
    const leader = await leaderOf(cluster);
    const other = cluster.nodes.find((node) => node !== leader);
    if (leader === undefined || other === undefined) throw new Error('no leader');
    await act(cluster, leader, other);
  });
}

async function leaderOf(cluster: Awaited<ReturnType<typeof startCluster>>['cluster']): Promise<string | undefined> {
  for (const node of cluster.nodes) if ((await cluster.status(node)).role === 'leader') return node;
  return undefined;
}

describe('a transfer of leadership', () => {
  it('makes the target the leader within a few messages', () =>
    withLeader(async (cluster, leader, other) => {
      const { probe, undo } = await cluster.faults.inject(to(other));
      expect(probe).toEqual({ confirmed: true, detail: `${leader} made way for ${other}` });
      await sleep(cluster.clock, SECOND_US / 20);
      expect(await leaderOf(cluster)).toBe(other);
      expect(await undo()).toMatchObject({ confirmed: true });
      expect(await leaderOf(cluster)).toBe(other);
    }));

  it('to a node that is down leaves the leader in place, and is accepted but not confirmed', () =>
    withLeader(async (cluster, leader, other) => {
      await cluster.faults.inject({ kind: 'kill', nodes: [other] });
      const { probe } = await cluster.faults.inject(to(other));
      expect(probe).toEqual({
        confirmed: false,
        accepted: true,
        detail: `${leader} was asked, but ${other} did not take over`,
      });
      expect(await leaderOf(cluster)).toBe(leader);
    }));

  it('waits until there is a leader to ask', () =>
    withLeader(async (cluster, leader, other) => {
      const killed = await cluster.faults.inject({
        kind: 'kill',
        nodes: cluster.nodes.filter((node) => node !== other),
      });
      const transfer = cluster.faults.inject(to(leader));
      await sleep(cluster.clock, 3 * SECOND_US);
      await killed.undo();
      expect((await transfer).probe).toMatchObject({ confirmed: true });
    }));

  it('is not confirmed if no node leads for 30 s', () =>
    withLeader(async (cluster, _, other) => {
      await cluster.faults.inject({ kind: 'kill', nodes: cluster.nodes.filter((node) => node !== other) });
      const { probe } = await cluster.faults.inject(to(other));
      expect(probe).toEqual({ confirmed: false, detail: 'no node leads (Assay gave up after 30.00 s)' });
    }));
});
