import { expect, it } from 'vitest';
import type { Cluster } from '../../../../src/backends/cluster.js';
import { HarnessClock } from '../../../../src/backends/sim/clocks.js';
import { World } from '../../../../src/backends/sim/world.js';
import { reportedStatusChecker } from '../../../../src/checkers/nodes/status/reported-status.js';
import type { NodeStatus } from '../../../../src/core/history/events.js';
import { nodeIds } from '../../../../src/core/kernel/ids.js';
import { type Clock, sleep } from '../../../../src/core/ports/clock.js';
import { DigestPoller } from '../../../../src/run/cluster/digest-poller.js';
import { StatusPoller } from '../../../../src/run/cluster/status-poller.js';

const nodes = nodeIds(4);
const traitors = new Set(['n1']);

function simulated<Result>(play: (clock: Clock) => Promise<Result>): Promise<Result> {
  const world = new World();
  return world.run(() => play(new HarnessClock(world)), new AbortController().signal);
}

/** Who leads if the traitor n1 and the other nodes answer so. */
function leaderIf(ofTraitor: Partial<NodeStatus>, ofOthers: Partial<NodeStatus>) {
  return simulated(async (clock) => {
    const status = async (node: string) => ({ up: true, ...(node === 'n1' ? ofTraitor : ofOthers) });
    const poller = new StatusPoller({ nodes, clock, traitors, status, onStatus: () => {} });
    const watching = poller.watch();
    await sleep(clock, 100_000);
    poller.stop();
    await watching;
    return poller.leader();
  });
}

it('a traitor leads if the honest nodes say so, whatever its twins say', async () => {
  expect(await leaderIf({ role: 'candidate' }, { role: 'follower', leader: 'n1' })).toBe('n1');
  expect(await leaderIf({ role: 'leader', term: 9 }, { leader: 'n2', term: 2 })).toBe('n2');
  // Faults must aim somewhere if no status names a leader.
  expect(await leaderIf({ role: 'leader' }, { role: 'follower' })).toBe('n1');
});

it('two honest nodes are compared where the earlier has stopped, although a third has stopped before they split', async () => {
  const logs: Record<string, string> = { n2: 'ab', n3: 'abcde', n4: 'abXYZZZ' };
  const judge = reportedStatusChecker(undefined, undefined, undefined, { nodes, quorum: 3, losses: [] });
  await simulated((clock) => {
    const stateDigest = async (_: unknown, node: string, index = logs[node]?.length ?? 0) => {
      await sleep(clock, 1000);
      const digest = logs[node]?.slice(0, index) ?? '';
      return { index: digest.length, digest };
    };
    const cluster = { nodes, clock } as unknown as Cluster;
    return new DigestPoller({
      system: { stateDigest },
      cluster,
      judge,
      traitors,
      record: (event) => judge.observe(event),
    }).compareAtRest();
  });
  expect(judge.conclude().anomalies).toMatchObject([{ title: 'n3 and n4 had different digests at index 5' }]);
});
