// The parent of the guests' workers. Only a parent's event loop hears that a worker has died, and the simulator's is blocked
// while it waits for one.
import { parentPort, type Worker } from 'node:worker_threads';
import { Channel, SIDE } from './channel.js';
import type { Order, Setup } from './messages.js';
import { sampleStack } from './sample-stack.js';
import { startWorker } from './start-worker.js';

const workers = new Map<number, Worker>();

parentPort?.on('message', ({ id, setup, stackTo }: Order) => {
  if (setup) start(id, setup);
  else if (stackTo) void tellStack(id, new Channel(stackTo));
  else void workers.get(id)?.terminate();
});

async function tellStack(id: number, channel: Channel): Promise<void> {
  const stack = await sampleStack(workers.get(id)?.threadId ?? -1).catch(() => '');
  channel.add(stack.slice(0, 100_000));
  channel.handTo(SIDE.simulator);
}

function start(id: number, setup: Setup): void {
  const channel = new Channel(setup.shared);
  const worker = startWorker('worker', {
    workerData: setup,
    transferList: [setup.port],
    execArgv: ['--experimental-vm-modules', '--no-warnings'],
    resourceLimits: { maxOldGenerationSizeMb: setup.memoryMiB, maxYoungGenerationSizeMb: 12 },
  });
  workers.set(id, worker);
  worker.on('exit', () => workers.delete(id));
  worker.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'ERR_WORKER_OUT_OF_MEMORY') return channel.handTo(SIDE.outgrown);
    channel.add(String(error.stack ?? error));
    channel.handTo(SIDE.broken);
  });
}
