import type { Cluster, ClusterOptions } from '../../src/backends/cluster.js';
import { withTimeLimit } from '../../src/backends/time-limit.js';
import { Random } from '../../src/core/kernel/random.js';
import { sleep } from '../../src/core/ports/clock.js';
import type { ProgramEnd, ProgramRunner } from '../../src/core/ports/programs.js';
import { simBackend } from '../../src/guests/sim-backend.js';
import { defineSystem } from '../../src/systems/plugin/define-system.js';
import { REGISTERS } from './short-adapters.js';

export const SECOND = 1_000_000;

/** Runs `main` in a simulated cluster of two nodes, whose adapter has these fields. */
export async function withCluster<T>(
  fields: object,
  main: (cluster: Cluster) => Promise<T>,
  more: Partial<ClusterOptions> = {},
): Promise<T> {
  await using cluster = await simBackend.start({
    system: defineSystem({ ...REGISTERS, ...fields }),
    systemOptions: {},
    nodes: ['n1', 'n2'],
    random: new Random(1),
    onNote: () => {},
    onProgress: () => {},
    signal: new AbortController().signal,
    ...more,
  });
  return await cluster.run(async () => {
    await sleep(cluster.clock, 10_000);
    return main(cluster);
  });
}

/** Starts a program. Its `result` is `late` after two seconds, and `ended` waits for any time. */
export function start({ programs, clock }: Cluster, machine: string, args: string[], env?: Record<string, string>) {
  const seen = { stdout: '', stderr: '' };
  let onEnd: (end: ProgramEnd) => void = () => {};
  const end = new Promise<ProgramEnd>((resolve) => {
    onEnd = resolve;
  });
  const running = (programs as ProgramRunner).start(machine, {
    args,
    env,
    onOutput: (to, bytes) => {
      seen[to] += Buffer.from(bytes).toString();
    },
    onEnd,
  });
  const result = async () => ({
    ...(await withTimeLimit<object>(clock, 2 * SECOND, end, () => ({ kind: 'late' }))),
    ...seen,
  });
  const write = (bytes: Uint8Array) => running.write(bytes);
  return { write, kill: () => running.kill(), result, ended: end, output: seen };
}
