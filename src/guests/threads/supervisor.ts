// The thread that starts the guests' workers and reports their deaths. It is needed because only a parent's event loop
// learns that a worker has died, and the simulator's own loop is blocked while it waits for a worker.
import { parentPort, type Worker } from 'node:worker_threads';
import { startWorker } from '../../core/modules/start-worker.js';
import { Channel, TURN_OWNER } from './channel.js';
import type { SupervisorCommand, WorkerLaunch } from './commands.js';
import { sampleStack } from './sample-stack.js';

const workers = new Map<number, Worker>();

parentPort?.on('message', (order: SupervisorCommand) => {
  if (order.kind === 'start') start(order.id, order.shared, order.launch);
  else if (order.kind === 'sample') void tellStack(order.id, new Channel(order.shared));
  else void workers.get(order.id)?.terminate();
});

async function tellStack(id: number, channel: Channel): Promise<void> {
  const stack = await sampleStack(workers.get(id)?.threadId ?? -1).catch(() => '');
  channel.add(stack.slice(0, 100_000));
  channel.handTo(TURN_OWNER.simulator);
}

function start(id: number, shared: SharedArrayBuffer, { program, data, ...options }: WorkerLaunch): void {
  const channel = new Channel(shared);
  const worker = startWorker(new URL(program), { ...options, workerData: { ...data, shared } }, 'require');
  workers.set(id, worker);
  worker.on('exit', () => workers.delete(id));
  worker.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'ERR_WORKER_OUT_OF_MEMORY') return channel.handTo(TURN_OWNER.outgrown);
    channel.add(String(error.stack ?? error));
    channel.handTo(TURN_OWNER.broken);
  });
}
