import { expect, it } from 'vitest';
import type { Effect, Protocol } from '../../../../src/core/contracts/protocol.js';
import type { System } from '../../../../src/core/contracts/system.js';
import { sleep } from '../../../../src/core/ports/clock.js';
import { startCluster } from './cluster.js';
import { primaryBackup } from './primary-backup.js';

/** n1 sends `first` messages to n2. Each message is answered `answers` times, until the answers are `depth` deep. */
async function echo(first: number, answers: number, depth: number) {
  let received = 0;
  const sends = (count: number, to: string, message: number): Effect<number>[] =>
    Array.from({ length: count }, () => ({ kind: 'send', to, message }));
  const create = ({ id }: { readonly id: string }): Protocol<number> => ({
    start: () => (id === 'n1' ? [{ kind: 'set-timer', timer: 'first', afterUs: 1000 }] : []),
    step(input) {
      if (input.kind !== 'receive') return sends(first, 'n2', 0);
      received++;
      return input.message < depth ? sends(answers, input.from, input.message + 1) : [];
    },
    status: () => ({ up: true, metrics: {} }),
  });
  const system = { ...primaryBackup, node: { kind: 'hosted', create } } as System;
  const { cluster, crashes } = await startCluster(1, { system, nodes: 2 });
  await cluster.run(() => sleep(cluster.clock, 2_000_000));
  return { received, crashes };
}

it('nodes that answer each message with two are ended, and the simulation goes on', async () => {
  const { crashes } = await echo(1, 2, Number.POSITIVE_INFINITY);
  expect(crashes).toHaveLength(1);
  expect(crashes[0]?.reason).toMatch(/storm of messages: it sent 50005 within a second .* caused only 1 /);
});

it('as many answers are no storm if a timer has caused them', async () => {
  expect(await echo(30_000, 2, 1)).toEqual({ received: 90_000, crashes: [] });
});

it('a node whose timer fires without end at one moment is ended too', async () => {
  const again: Effect<number>[] = [{ kind: 'set-timer', timer: 'again', afterUs: 0 }];
  const create = (): Protocol<number> => ({
    start: () => again,
    step: () => again,
    status: () => ({ up: true, metrics: {} }),
  });
  const system = { ...primaryBackup, node: { kind: 'hosted', create } } as System;
  const { cluster, crashes } = await startCluster(1, { system, nodes: 1 });
  await cluster.run(() => sleep(cluster.clock, 10_000));
  expect(crashes.map(({ reason }) => reason)).toEqual([expect.stringContaining('100000 times at one moment')]);
});
