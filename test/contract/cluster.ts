import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Backend, Cluster } from '../../src/backends/cluster.js';
import type { Client, System } from '../../src/core/contracts/system.js';
import type { Operation } from '../../src/core/history/events.js';
import { nodeIds } from '../../src/core/kernel/ids.js';
import { Random } from '../../src/core/kernel/random.js';
import { sleep } from '../../src/core/ports/clock.js';
import { FAULT_KINDS } from '../../src/core/ports/fault-kinds.js';
import type { Fault, FaultKind } from '../../src/core/ports/faults.js';
import { nightly } from '../support/nightly.js';
import { EXAMPLES } from './examples.js';

const SECOND_US = 1_000_000;

/**
 * Tests what every backend promises with a real cluster: the cluster serves clients, each supported fault and its undo
 * are confirmed by a probe, and nothing is left behind.
 */
export function describeClusterContract(
  backend: Backend,
  system: System,
  leftovers: () => Promise<readonly string[]>,
  kinds: readonly FaultKind[] = FAULT_KINDS,
): void {
  describe(`a cluster of ${system.name} on ${backend.name}`, async () => {
    const abilities = await backend.abilities(system);
    let cluster: Cluster;
    let before: readonly string[];
    const stop = new AbortController();

    beforeAll(async () => {
      before = await leftovers();
      cluster = await backend.start({
        system,
        systemOptions: system.options.parse({}),
        nodes: nodeIds(Math.max(3, system.leastNodes ?? 1)),
        random: new Random(1),
        onNote: () => {},
        onProgress: () => {},
        onTrace: () => {},
        signal: stop.signal,
      });
    });

    afterAll(async () => {
      await cluster?.[Symbol.asyncDispose]();
    });

    function client(id: string): Client {
      const { nodes, requests, address, clock, identities } = cluster;
      return system.client({
        options: system.options.parse({}),
        nodes,
        requests,
        address,
        clock,
        random: new Random(2).fork(id),
        id,
        timeoutMs: 2000,
        ...(identities && { identities }),
      });
    }

    /** Repeats the operation until it succeeds, for at most 10 s of the cluster's time. */
    async function eventually(operation: Operation): Promise<unknown> {
      const until = cluster.clock.nowUs() + 10 * SECOND_US;
      const session = client(`eventually ${operation.f} ${until}`);
      for (;;) {
        const answer = await session.invoke(operation);
        if (answer.type === 'ok') return answer.value;
        if (cluster.clock.nowUs() > until) throw new Error(`${operation.f} never succeeded: ${answer.error}`);
        await sleep(cluster.clock, SECOND_US / 10);
      }
    }

    it('returns a written value', () =>
      cluster.run(async () => {
        await eventually({ f: 'write', key: 'contract', value: 1 });
        expect(await eventually({ f: 'read', key: 'contract' })).toBe(1);
      }));

    it('has exactly one leader', () =>
      cluster.run(async () => {
        const statuses = await Promise.all(
          cluster.nodes.map((node) => system.status(cluster.requests, node, cluster.nodes, cluster.address)),
        );
        expect(statuses.filter(({ role }) => role === 'leader')).toHaveLength(1);
      }));

    it('has a clock whose sleeps take the requested time', () =>
      cluster.run(async () => {
        const began = cluster.clock.nowUs();
        await sleep(cluster.clock, SECOND_US / 2);
        const slept = cluster.clock.nowUs() - began;
        expect(slept).toBeGreaterThanOrEqual(SECOND_US / 2);
        expect(slept).toBeLessThan(2 * SECOND_US);
      }));

    it('gives a reason for each kind of fault that is not supported', () => {
      for (const kind of FAULT_KINDS) {
        const ability = abilities[kind];
        if (!ability.able) expect(ability.reason.length).toBeGreaterThan(10);
      }
    });

    for (const kind of kinds) {
      const ability = abilities[kind];
      if (!ability.able) {
        it(`refuses ${kind}, and gives the reason`, async () => {
          const attempt = cluster.run(() => cluster.faults.inject(EXAMPLES[kind]));
          await expect(attempt).rejects.toMatchObject({
            code: 'unsupported',
            message: expect.stringContaining(ability.reason),
          });
        });
        continue;
      }
      it(`confirms ${kind} and its undo, and serves clients again`, async () => {
        await cluster.run(async () => {
          const injected = await cluster.faults.inject(EXAMPLES[kind]);
          expect(injected.probe, injected.probe.detail).toMatchObject({ confirmed: true });
          const healed = await injected.undo();
          expect(healed, healed.detail).toMatchObject({ confirmed: true });
          await injected.undo();
          await eventually({ f: 'write', key: 'contract', value: kind });
          expect(await eventually({ f: 'read', key: 'contract' })).toBe(kind);
        });
      });
    }

    // These do not depend on the system, so one system for each backend is enough.
    const itOfLinks = kinds.includes('cut') ? it : nightly(it);

    itOfLinks('opens a link with two cuts only when both are undone', () =>
      cluster.run(async () => {
        const first = await cluster.faults.inject(EXAMPLES.cut);
        const second = await cluster.faults.inject(EXAMPLES.cut);
        expect(first.probe.confirmed && second.probe.confirmed).toBe(true);
        await first.undo();
        const third = await cluster.faults.inject(EXAMPLES.cut);
        expect(third.probe.confirmed).toBe(true);
        await third.undo();
        expect(await second.undo()).toMatchObject({ confirmed: true });
      }),
    );

    itOfLinks('confirms faults of a link while other faults of the same link begin and end', () =>
      cluster.run(async () => {
        const comeAndGo = async (fault: Fault) => {
          const probes = [];
          for (let round = 0; round < 4; round++) {
            const injected = await cluster.faults.inject(fault);
            probes.push(injected.probe, await injected.undo());
          }
          return probes;
        };
        const probes = await Promise.all([EXAMPLES.cut, EXAMPLES.loss].map(comeAndGo));
        expect(probes.flat().filter(({ confirmed }) => !confirmed)).toEqual([]);
      }),
    );

    it('refuses requests to a killed node and answers them again after the undo', () =>
      cluster.run(async () => {
        const injected = await cluster.faults.inject(EXAMPLES.kill);
        expect((await system.status(cluster.requests, 'n1', cluster.nodes, cluster.address)).up).toBe(false);
        await injected.undo();
        expect((await system.status(cluster.requests, 'n1', cluster.nodes, cluster.address)).up).toBe(true);
      }));

    if (abilities.byzantine.able) {
      it('makes a traitor lie again after a kill and restart, unless the fault ended in between', async () => {
        const behaviour = async () =>
          (await system.status(cluster.requests, 'n1', cluster.nodes, cluster.address)).behaviour;
        await cluster.run(async () => {
          const traitor = await cluster.faults.inject(EXAMPLES.byzantine);
          const killed = await cluster.faults.inject(EXAMPLES.kill);
          await killed.undo();
          expect(await behaviour()).toBe('silent');
          const killedAgain = await cluster.faults.inject(EXAMPLES.kill);
          expect(await traitor.undo()).toMatchObject({ confirmed: true });
          await killedAgain.undo();
          expect(await behaviour()).toBeUndefined();
        });
      });
    }

    it('leaves nothing behind, and can be removed twice', async () => {
      await cluster[Symbol.asyncDispose]();
      await cluster[Symbol.asyncDispose]();
      expect(await leftovers()).toEqual(before);
    });
  });
}
