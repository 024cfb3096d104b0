// A harness for a test to kill. It starts two nodes, pauses one, and prints the lines that they wrote.
// Usage: node --import tsx harness.mjs process|thread SCRIPT LINES. A line on stdin ends the thread.
import { isMainThread, Worker } from 'node:worker_threads';

const [place, script, count] = process.argv.slice(2);

if (place === 'thread' && isMainThread) {
  const worker = new Worker(new URL(import.meta.url), { argv: process.argv.slice(2), execArgv: [] });
  process.stdin.on('data', () => worker.terminate());
} else {
  if (!isMainThread) (await import('tsx/esm/api')).register();
  const { resolveCommand } = await import('../../src/backends/process/command.ts');
  const { startCluster } = await import('../../src/backends/process/start-cluster.ts');
  const { Random } = await import('../../src/core/kernel/random.ts');
  const lines = [];
  const exchange = {
    requests: {},
    started: async () => ({ confirmed: true }),
    read: (_, line) => lines.push(line),
    ended() {},
  };
  const cluster = await startCluster(
    {
      system: { node: { kind: 'program' } },
      nodes: ['n1', 'n2'],
      kinds: [],
      random: new Random(1),
      signal: new AbortController().signal,
      onProgress() {},
    },
    resolveCommand({ file: '/bin/sh', args: ['-c', script] }),
    { connect: () => exchange },
  );
  while (lines.length < 2 * Number(count)) await new Promise((resolve) => setTimeout(resolve, 10));
  await cluster.faults.inject({ kind: 'pause', nodes: ['n1'] });
  console.log(JSON.stringify(lines));
}
